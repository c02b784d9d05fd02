// Copyright 2026 The Raftwire Authors
// SPDX-License-Identifier: Apache-2.0
package io.raftwire.examples.etcd.replication;

import static org.assertj.core.api.Assertions.assertThat;

import com.google.protobuf.ByteString;
import io.raftwire.examples.etcd.etcdserverpb.InternalRaftRequest;
import io.raftwire.examples.etcd.etcdserverpb.RequestHeader;
import org.junit.jupiter.api.Test;

class EtcdProposalsTest {

  private final EtcdProposals format = new EtcdProposals();

  @Test
  void idIsMergedIntoTheHeader() throws Exception {
    RequestHeader header = RequestHeader.newBuilder().setAuthRevision(3).build();
    ByteString request = InternalRaftRequest.newBuilder().setHeader(header).build().toByteString();

    ByteString entry = format.entry(-9, request);

    assertThat(format.id(entry)).isEqualTo(-9);
    assertThat(InternalRaftRequest.parseFrom(entry).getHeader())
        .isEqualTo(header.toBuilder().setID(-9).build());
    assertThat(format.id(request)).isZero();
  }
}
