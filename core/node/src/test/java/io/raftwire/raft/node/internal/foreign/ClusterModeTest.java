// Copyright 2026 The Raftwire Authors
// SPDX-License-Identifier: Apache-2.0
package io.raftwire.raft.node.internal.foreign;

import static io.raftwire.raft.node.internal.NodeContexts.unused;
import static io.raftwire.raft.node.internal.foreign.ClusterMode.NATIVE;
import static org.assertj.core.api.Assertions.assertThat;

import com.google.protobuf.ByteString;
import io.raftwire.ClusterId;
import io.raftwire.raft.node.internal.NodeContexts;
import io.raftwire.raft.node.internal.runtime.HostConfig;
import io.raftwire.raft.node.internal.session.SessionCommand;
import io.raftwire.raft.node.spi.ForeignCluster;
import io.raftwire.raft.node.spi.MemberFormat;
import io.raftwire.raft.node.spi.ProposalFormat;
import io.raftwire.raftpb.Entry;
import java.util.Collections;
import java.util.Map;
import org.junit.jupiter.api.Test;

class ClusterModeTest {

  private final ClusterMode foreign =
      new ClusterMode.Foreign(
          new ForeignCluster(
              ClusterId.of(7),
              unused(ProposalFormat.class),
              unused(MemberFormat.class),
              Map.of(),
              0,
              () -> 42,
              null));

  @Test
  void aForeignClusterGetsNoneOfTheExtensions() {
    HostConfig settings = NodeContexts.withClock(() -> 0).settings();

    assertThat(NATIVE.hasSessions()).isTrue();
    assertThat(NATIVE.promiseNanos(settings)).isPositive();
    assertThat(foreign.isNative()).isFalse();
    assertThat(foreign.hasSessions()).isFalse();
    assertThat(foreign.hasTime()).isFalse();
    assertThat(foreign.promiseNanos(settings)).isZero();
  }

  @Test
  void onlyTheApplicationOfAForeignClusterRetainsTheLog() {
    assertThat(NATIVE.retainLogFrom()).isEqualTo(Long.MAX_VALUE);
    assertThat(foreign.retainLogFrom()).isEqualTo(42);
  }

  @Test
  void aForeignMemberStartsOneTickBeforeItsElectionTimeout() {
    assertThat(foreign.initialTicks(10)).isEqualTo(9);
  }

  @Test
  void onlyANativeMemberIsAdvisedToReplaceItself() {
    assertThat(NATIVE.remedy()).contains("replaces itself");
    assertThat(foreign.remedy()).startsWith("remove this member");
  }

  @Test
  void onlyAForeignClusterAcceptsAnEntryOfAnotherFormat() {
    Entry entry = Entry.newBuilder().setData(ByteString.copyFromUtf8("?")).build();

    assertThat(NATIVE.isValid(entry, 100)).isFalse();
    assertThat(foreign.isValid(entry, 100)).isTrue();
  }

  @Test
  void aForwardedEntryMayExceedTheLargestCommandByItsHeader() {
    // This is above what every member accepts. The parts share their bytes.
    int max = 512 << 20;
    ByteString largest =
        ByteString.copyFrom(Collections.nCopies(512, ByteString.copyFrom(new byte[1 << 20])));
    ByteString data =
        new SessionCommand(1, 1, 1, 1, 1, ByteString.EMPTY, 0, null, largest).encode();
    Entry entry = Entry.newBuilder().setData(data).build();
    int least = data.size() - SessionCommand.MAX_HEADER_BYTES;

    assertThat(NATIVE.isValid(entry, max)).isTrue();
    assertThat(NATIVE.isValid(entry, least)).isTrue();
    assertThat(NATIVE.isValid(entry, least - 1)).isFalse();
  }
}
