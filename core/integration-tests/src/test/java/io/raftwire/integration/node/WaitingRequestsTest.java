// Copyright 2026 The Raftwire Authors
// SPDX-License-Identifier: Apache-2.0
package io.raftwire.integration.node;

import static io.raftwire.integration.testkit.ClusterFixture.await;
import static io.raftwire.integration.testkit.ClusterFixture.get;
import static org.assertj.core.api.Assertions.assertThat;

import com.google.protobuf.ByteString;
import io.raftwire.PeerUrl;
import io.raftwire.group.ClientPort;
import io.raftwire.group.GroupRequest;
import io.raftwire.group.GroupResponse;
import io.raftwire.group.GroupService;
import io.raftwire.integration.testkit.HostFixture;
import io.raftwire.raft.client.Codec;
import io.raftwire.testkit.GroupRequests;
import java.io.IOException;
import java.time.Duration;
import java.util.Queue;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.concurrent.atomic.AtomicReference;
import org.junit.jupiter.api.Test;
import reactor.core.publisher.Flux;
import reactor.core.publisher.Mono;

class WaitingRequestsTest extends HostFixture {

  private static final int MAX_WAITING = 4096;

  // A host repeats each waiting request on a Raft thread, and a LOCATE needs no permission.
  @Test
  void aHostLetsOnlySomeRequestsOfItsClientsWaitForAReplica() throws IOException {
    AtomicReference<GroupService> port = new AtomicReference<>();
    ClientPort clientPort =
        context -> {
          port.set(context.services().of("", null));
          return Mono.just(new ClientPort.Listener(PeerUrl.parse(clientUrl(1)), Mono.empty()));
        };
    settings = builder -> builder.requestTimeout(Duration.ofHours(1)).clientPort(clientPort);
    start(1);
    create(1, 1);
    GroupRequest locate = GroupRequests.of(GroupRequest.Kind.LOCATE, 0, ByteString.EMPTY);

    // A watch that has emitted a value does not wait, and must not keep a place.
    ByteString query = Codec.LONG.encode(1L);
    AtomicBoolean watching = new AtomicBoolean();
    port.get()
        .exchange(GroupRequests.of(GroupRequest.Kind.WATCH, 0, query))
        .subscribe(value -> watching.set(value.isOk()));
    await(watching::get);

    // The second round needs the places that the first one has taken.
    for (int round = 0; round < 2; round++) {
      get(host(1).stopGroup(0));
      Queue<GroupResponse> responses = new ConcurrentLinkedQueue<>();
      Flux.range(0, MAX_WAITING + 10)
          .flatMap(n -> port.get().exchange(locate), Integer.MAX_VALUE)
          .subscribe(responses::add);
      await(() -> responses.size() >= 10);

      get(host(1).startGroup(0));

      await(() -> responses.size() == MAX_WAITING + 10);
      assertThat(responses).filteredOn(GroupResponse::isOk).hasSize(MAX_WAITING);
    }
  }
}
