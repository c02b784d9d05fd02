// Copyright 2026 The Raftwire Authors
// SPDX-License-Identifier: Apache-2.0
package io.raftwire.raft.client;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatIllegalArgumentException;

import java.time.Duration;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class RaftClientBuilderTest {

  private final RaftClient.Builder<Long, Long, Void, Void> builder =
      RaftClient.builder(Codecs.withoutQueries(Codec.LONG, Codec.LONG));

  @ParameterizedTest
  @CsvSource({"PT0.01S, -1", "P1D, 1"})
  void theRequestTimeoutMayReachItsBoundsButNotPassThem(Duration bound, long outwards) {
    assertThat(builder.requestTimeout(bound)).isSameAs(builder);
    assertThatIllegalArgumentException()
        .isThrownBy(() -> builder.requestTimeout(bound.plusNanos(outwards)));
  }

  @Test
  void aMissingSettingIsNamed() {
    assertThatIllegalArgumentException().isThrownBy(builder::build).withMessageStartingWith("urls");

    builder.urls("http://a:1");
    assertThatIllegalArgumentException()
        .isThrownBy(builder::build)
        .withMessageStartingWith("connector");
  }
}
