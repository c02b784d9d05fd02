// Copyright 2026 The Raftwire Authors
// SPDX-License-Identifier: Apache-2.0
package io.raftwire.examples.etcd.server.replica;

import static org.assertj.core.api.Assertions.assertThat;

import com.google.protobuf.ByteString;
import io.raftwire.MemberId;
import io.raftwire.examples.etcd.etcdserverpb.InternalRaftRequest;
import io.raftwire.examples.etcd.etcdserverpb.Request;
import io.raftwire.raftpb.Message;
import org.junit.jupiter.api.Test;

class PublicationTest {

  private static final MemberId A = MemberId.parse("ffffffffffffffff");
  private static final MemberId B = MemberId.of(2);

  private static ByteString published(String clusterVersion) {
    Message proposal = Publication.proposal(B, A, "b", clusterVersion).orElseThrow();
    return proposal.getEntries(0).getData();
  }

  @Test
  void namesArePublishedInTheFormOfTheOldestMember() throws Exception {
    assertThat(Request.parseFrom(published("3.4.0")).getPath())
        .isEqualTo("/0/members/2/attributes");
    assertThat(InternalRaftRequest.parseFrom(published("3.5.0")).hasClusterMemberAttrSet())
        .isTrue();
    assertThat(Publication.proposal(B, A, "b", "not_decided")).isEmpty();
  }
}
