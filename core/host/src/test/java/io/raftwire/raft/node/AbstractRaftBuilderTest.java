// Copyright 2026 The Raftwire Authors
// SPDX-License-Identifier: Apache-2.0
package io.raftwire.raft.node;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatIllegalArgumentException;

import com.google.protobuf.ByteString;
import io.raftwire.MemberId;
import io.raftwire.PeerUrls;
import io.raftwire.raft.client.Codec;
import io.raftwire.raft.host.RaftHost;
import io.raftwire.raft.host.RaftHostBuilder;
import io.raftwire.raft.node.internal.lifecycle.ScriptedReplica.Machine;
import org.junit.jupiter.api.Test;

class AbstractRaftBuilderTest {

  private final Codec<String> text = Codec.of(ByteString::copyFromUtf8, ByteString::toStringUtf8);
  private final RaftHostBuilder<String, String, Machine> builder =
      RaftHost.builder(MemberId.of(1), group -> new Machine(), text, text);

  @Test
  void theDocumentedLimitsAreInclusive() {
    builder.clusterName("a".repeat(128)).retainedRequestIds(1).retainedRequestIds(1_000_000);

    assertThatIllegalArgumentException().isThrownBy(() -> builder.clusterName("a".repeat(129)));
    assertThatIllegalArgumentException().isThrownBy(() -> builder.retainedRequestIds(0));
    assertThatIllegalArgumentException().isThrownBy(() -> builder.retainedRequestIds(1_000_001));
  }

  @Test
  void theIdsOfTheInitialMembersAreCheckedLikeTheOwnOne() {
    assertThatIllegalArgumentException()
        .isThrownBy(() -> builder.initialMembers("1=http://a:1,1000000000000=http://b:1"))
        .withMessageContaining("host id");
  }

  @Test
  void aMemberWithoutAnIdIsLabelledWithItsPort() {
    PeerUrls urls = PeerUrls.parse("http://a:2380");

    assertThat(AbstractRaftBuilder.label(MemberId.of(1), urls)).isEqualTo("1");
    assertThat(AbstractRaftBuilder.label(null, urls)).isEqualTo("port2380");
  }
}
