// Copyright 2026 The Raftwire Authors
// SPDX-License-Identifier: Apache-2.0
package io.raftwire.examples.etcd.server.replica;

import com.google.protobuf.ByteString;
import io.raftwire.MemberId;
import io.raftwire.examples.etcd.etcdserverpb.InternalRaftRequest;
import io.raftwire.examples.etcd.etcdserverpb.Request;
import io.raftwire.examples.etcd.etcdserverpb.RequestHeader;
import io.raftwire.examples.etcd.membershippb.Attributes;
import io.raftwire.examples.etcd.membershippb.ClusterMemberAttrSetRequest;
import io.raftwire.examples.etcd.store.membership.JsonObject;
import io.raftwire.http.config.ProtocolVersion;
import io.raftwire.raftpb.Entry;
import io.raftwire.raftpb.Message;
import io.raftwire.raftpb.MessageType;
import java.util.Optional;
import java.util.concurrent.ThreadLocalRandom;

/**
 * Builds the proposal that publishes a member's name, the only proposal a learner makes. Members
 * before 3.5 support only the v2 form and fail on the v3 form, so the cluster version (that of the
 * oldest member) selects the form. Nothing is proposed while that version is unknown.
 */
final class Publication {

  private static final ProtocolVersion FIRST_V3 = new ProtocolVersion(3, 5, 0);

  private Publication() {}

  /**
   * Returns the message that proposes the name to the leader; empty if the cluster version is
   * unknown.
   */
  static Optional<Message> proposal(
      MemberId self, MemberId leader, String name, String clusterVersion) {
    ProtocolVersion version;
    try {
      version = ProtocolVersion.parse(clusterVersion);
    } catch (IllegalArgumentException e) {
      return Optional.empty();
    }
    long request = ThreadLocalRandom.current().nextLong(1, Long.MAX_VALUE);
    ByteString data =
        version.compareMajorMinor(FIRST_V3) < 0 ? v2(request, self, name) : v3(request, self, name);
    return Optional.of(
        Message.newBuilder()
            .setType(MessageType.MsgProp)
            .setFrom(self.value())
            .setTo(leader.value())
            .addEntries(Entry.newBuilder().setData(data))
            .build());
  }

  private static ByteString v3(long request, MemberId self, String name) {
    return InternalRaftRequest.newBuilder()
        .setHeader(RequestHeader.newBuilder().setID(request))
        .setClusterMemberAttrSet(
            ClusterMemberAttrSetRequest.newBuilder()
                .setMemberID(self.value())
                .setMemberAttributes(Attributes.newBuilder().setName(name)))
        .build()
        .toByteString();
  }

  private static ByteString v2(long request, MemberId self, String name) {
    String attributes = new JsonObject().put("name", name).toString();
    return Request.newBuilder()
        .setID(request)
        .setMethod("PUT")
        .setPath("/0/members/" + self + "/attributes")
        .setVal(attributes)
        .build()
        .toByteString();
  }
}
