// Copyright 2026 The Raftwire Authors
// SPDX-License-Identifier: Apache-2.0
package io.raftwire.integration.node;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatIllegalArgumentException;

import com.google.protobuf.ByteString;
import io.raftwire.TransportFactory;
import io.raftwire.integration.testkit.ClusterFixture;
import io.raftwire.raft.node.internal.proto.ControlRequest;
import io.raftwire.raft.node.internal.proto.ControlResponse;
import io.raftwire.raft.node.internal.proto.MemberRecord;
import io.raftwire.raft.node.internal.proto.Operation;
import io.raftwire.testing.MemoryNetwork;
import java.util.Collections;
import java.util.concurrent.atomic.AtomicReference;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import reactor.core.publisher.Mono;

/** Control requests from a client that is no member. */
class HostileControlTest extends ClusterFixture {

  private final AtomicReference<TransportFactory.Context> context = new AtomicReference<>();

  @BeforeEach
  void startALoneFounder() {
    cluster
        .configure(
            (id, builder) ->
                builder.transport(
                    created -> {
                      context.set(created);
                      return new MemoryNetwork().create(created);
                    }))
        .start(1);
  }

  @Test
  @Tag("long")
  void aRequestThatWouldExpandIsRefusedBeforeItWaitsForTheLeader() {
    assertThatIllegalArgumentException()
        .isThrownBy(() -> send(join(2000)))
        .withMessage("control request: 2000 members (expected: at most 1)");
    assertThatIllegalArgumentException()
        .isThrownBy(() -> send(join(50_000)))
        .withMessageEndingWith("bytes (expected: at most 65536)");
  }

  @Test
  void aHelloAddsNoPeer() {
    for (long cluster : new long[] {0, 5, context.get().clusterId().value()}) {
      for (long id : new long[] {0, 1, 2, -1}) {
        MemberRecord.Builder sender = MemberRecord.newBuilder().setId(id).setUrls("http://x:1");
        send(ControlRequest.newBuilder().setClusterId(cluster).setHello(sender));
      }
    }
    assertThat(add(1, 1)).isEqualTo(1);

    ControlRequest.Builder hello =
        ControlRequest.newBuilder()
            .setClusterId(context.get().clusterId().value())
            .setHello(MemberRecord.getDefaultInstance());
    assertThat(respond(hello).getHello().getPeerUrlsList()).isEmpty();
  }

  @Test
  void aJoinCannotTakeThePlaceOfTheLeader() {
    get(node(1).readIndex());
    ControlRequest.Builder request =
        ControlRequest.newBuilder().setClusterId(context.get().clusterId().value());
    request
        .getOperationBuilder()
        .setKind(Operation.Kind.JOIN)
        .addMembersBuilder()
        .setId(2)
        .setDirectoryId(7)
        .setUrls(cluster.urls(1).toString());
    request.getOperationBuilder().setTicket(respond(request).getTicket());

    assertThat(respond(request).getMessage()).contains("is active");
    assertThat(add(1, 1)).isEqualTo(1);
    assertThat(node(1).status().members().all()).containsOnlyKeys(id(1));
  }

  private ControlResponse respond(ControlRequest.Builder request) {
    return get(Mono.fromCallable(() -> ControlResponse.parseFrom(send(request))));
  }

  private static ControlRequest.Builder join(int members) {
    return ControlRequest.newBuilder()
        .setOperation(
            Operation.newBuilder()
                .setKind(Operation.Kind.JOIN)
                .addAllMembers(Collections.nCopies(members, MemberRecord.getDefaultInstance())));
  }

  private ByteString send(ControlRequest.Builder request) {
    return get(context.get().controlHandler().apply(request.build().toByteString()).single());
  }
}
