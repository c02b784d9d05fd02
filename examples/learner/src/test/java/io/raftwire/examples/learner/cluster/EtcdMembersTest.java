// Copyright 2026 The Raftwire Authors
// SPDX-License-Identifier: Apache-2.0
package io.raftwire.examples.learner.cluster;

import static org.assertj.core.api.Assertions.assertThat;

import com.google.protobuf.ByteString;
import io.raftwire.MemberId;
import io.raftwire.PeerUrls;
import io.raftwire.examples.etcd.replication.EtcdMemberFormat;
import io.raftwire.examples.etcd.store.membership.Member;
import io.raftwire.raft.node.Members;
import io.raftwire.raftpb.ConfState;
import io.raftwire.raftpb.Snapshot;
import io.raftwire.raftpb.SnapshotMetadata;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.function.UnaryOperator;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class EtcdMembersTest {

  private static final MemberId A = MemberId.parse("ffffffffffffffff");
  private static final MemberId B = MemberId.of(2);
  private static final String URL_A = "http://127.0.0.1:1";
  private static final String URL_B = "http://127.0.0.1:2";

  private final EtcdMemberFormat format = new EtcdMemberFormat(UnaryOperator.identity(), 1);

  @Test
  void aSnapshotHasTheMembersInTheV2StoresForm() {
    String json =
        "{\"Root\":{\"Path\":\"/\",\"Children\":{\"0\":{\"Path\":\"/0\",\"Children\":{"
            + "\"members\":{\"Children\":{\"2\":{\"Children\":{"
            + "\"raftAttributes\":{\"Value\":\"{\\\"peerURLs\\\":[\\\""
            + URL_B
            + "\\\"]}\"},\"attributes\":{\"Value\":\"{\\\"name\\\":\\\"b\\\"}\"}}}}},"
            + "\"removed_members\":{\"Children\":{\"ffffffffffffffff\":{}}}}}}}}";

    Snapshot snapshot =
        Snapshot.newBuilder()
            .setData(ByteString.copyFromUtf8(json))
            .setMetadata(
                SnapshotMetadata.newBuilder().setConfState(ConfState.newBuilder().addVoters(2)))
            .build();

    assertThat(format.read(snapshot))
        .isEqualTo(
            new Members(
                Map.of(B, io.raftwire.raft.node.Member.of(B, PeerUrls.of(URL_B), true)),
                Set.of(A)));
  }

  @Test
  void knownMembersArePersisted(@TempDir Path directory) {
    var member =
        io.raftwire.examples.etcd.etcdserverpb.Member.newBuilder()
            .setID(A.value())
            .addPeerURLs(URL_A)
            .build();
    KnownMembers known = KnownMembers.of(List.of(member), 17);
    known.write(directory);

    assertThat(KnownMembers.read(directory)).isEqualTo(known);
    assertThat(known.urls()).containsExactly(Map.entry(A, PeerUrls.of(URL_A)));
  }

  @Test
  void membersAreShownAsEtcdShowsThem() {
    assertThat(Member.text(List.of(new Member(A.value(), List.of(URL_A), false, "a", List.of()))))
        .isEqualTo(
            "[{\"id\":18446744073709551615,\"peerURLs\":[\"" + URL_A + "\"],\"name\":\"a\"}]\n");
  }
}
