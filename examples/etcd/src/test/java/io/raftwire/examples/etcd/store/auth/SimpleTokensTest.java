// Copyright 2026 The Raftwire Authors
// SPDX-License-Identifier: Apache-2.0
package io.raftwire.examples.etcd.store.auth;

import static org.assertj.core.api.Assertions.assertThat;

import com.google.protobuf.ByteString;
import io.raftwire.examples.etcd.protocol.Quirk;
import java.time.Duration;
import java.util.EnumSet;
import java.util.Set;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Tests simple tokens. */
class SimpleTokensTest {

  private static final ByteString ANN = ByteString.copyFromUtf8("ann");

  private final Set<Quirk> quirks = EnumSet.noneOf(Quirk.class);
  private final Tokens tokens = new SimpleTokens(() -> 0, Duration.ofMinutes(5), quirks);

  @ParameterizedTest
  @ValueSource(strings = {"", "x", ".", ".1", ".7", "x.1", "abc", "abc.", "abc.8", "abc.7.7"})
  void onlyAnIssuedTokenIsValid(String forged) {
    tokens.assign(ANN, "", 7, 1); // The login of a member that uses JWTs.
    String issued = tokens.assign(ANN, "abc", 7, 1);

    assertThat(tokens.caller(issued, 2)).isEqualTo(new Caller(ANN, 2));
    assertThat(tokens.caller(forged, 2)).isNull();
  }

  @Test
  void olderMembersIssueTheNextIndex() {
    tokens.assign(ANN, "abc", 7, 1);
    quirks.addAll(Quirk.of(4, 23));

    assertThat(tokens.caller("abc.8", 2)).isEqualTo(new Caller(ANN, 2));
  }
}
