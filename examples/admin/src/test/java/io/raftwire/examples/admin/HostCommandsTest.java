// Copyright 2026 The Raftwire Authors
// SPDX-License-Identifier: Apache-2.0
package io.raftwire.examples.admin;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatIllegalArgumentException;

import io.raftwire.MemberId;
import io.raftwire.PeerUrls;
import java.util.Map;
import org.junit.jupiter.api.Test;

class HostCommandsTest {

  @Test
  void aUrlNamesNoHostIfTwoAreRecordedAtIt() {
    Map<MemberId, PeerUrls> hosts =
        Map.of(
            MemberId.of(1), PeerUrls.of("http://a:1"),
            MemberId.of(2), PeerUrls.of("http://b:1"),
            MemberId.of(3), PeerUrls.of("http://b:1"));

    assertThat(HostCommands.onlyAt(hosts, "http://a:1")).contains(MemberId.of(1));
    assertThat(HostCommands.onlyAt(hosts, "3")).contains(MemberId.of(3));
    assertThatIllegalArgumentException()
        .isThrownBy(() -> HostCommands.onlyAt(hosts, "http://b:1"))
        .withMessageContaining("one of the ids");
  }
}
