// Copyright 2026 The Raftwire Authors
// SPDX-License-Identifier: Apache-2.0
package io.raftwire.integration.client;

import static io.raftwire.integration.testkit.ClusterFixture.assertFails;
import static io.raftwire.integration.testkit.ClusterFixture.await;
import static io.raftwire.integration.testkit.ClusterFixture.get;
import static io.raftwire.integration.testkit.ClusterFixture.id;
import static org.assertj.core.api.Assertions.assertThat;

import io.raftwire.RaftwireException;
import io.raftwire.group.GroupRequest.Kind;
import io.raftwire.group.GroupResponse;
import io.raftwire.integration.testkit.ClusterFixture;
import io.raftwire.integration.testkit.HostFixture;
import io.raftwire.integration.testkit.Sum;
import io.raftwire.raft.client.Codec;
import io.raftwire.raft.client.Codecs;
import io.raftwire.raft.client.CommandRejectedException;
import io.raftwire.raft.client.CommandTooLargeException;
import io.raftwire.raft.client.RaftClient;
import io.raftwire.raft.client.RaftGroup;
import io.raftwire.raft.client.ReadConsistency;
import io.raftwire.raft.client.RequestException.Reason;
import io.raftwire.raft.client.UnknownGroupException;
import java.io.IOException;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.concurrent.atomic.AtomicInteger;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import reactor.core.Disposable;
import reactor.core.publisher.Flux;
import reactor.core.publisher.Mono;

/** The handle of group 0, whose replicas are on the first three of five hosts. */
@Tag("long")
public class RaftGroupTest extends HostFixture {

  public static final Codecs<Long, Long, Long, Long> CODECS =
      new Codecs<>(Codec.LONG, Codec.LONG, Codec.LONG, Codec.LONG);

  private void startFive() {
    start(1, 2, 3, 4, 5);
    create(1, 1, 2, 3);
  }

  private RaftGroup<Long, Long, Long, Long> handle(int host) {
    return host(host).group(0);
  }

  @Test
  void aWriteAfterTheCreationIsNeverLost() {
    start(1, 2, 3, 4, 5);

    for (int group = 0; group < 10; group++) {
      Mono<Long> write = host(1 + group % 5).createGroup(group).flatMap(each -> each.propose(5L));
      assertThat(get(write)).isEqualTo(5);
      assertThat(get(host(5).<Long, Long>group(group).read(1L))).isEqualTo(5);
    }
  }

  @Test
  void aRequestMeansTheSameOnAReplicaOnAnotherHostAndInAClient() {
    clientPorts = true;
    startFive();
    try (RaftClient<Long, Long, Long, Long> client =
        RaftClient.builder(CODECS)
            .urls(clientUrl(5))
            .connector(network.connector())
            .requestTimeout(Duration.ofSeconds(40))
            .build()) {
      long sum = 0;
      for (RaftGroup<Long, Long, Long, Long> group :
          List.of(handle(1), handle(4), client.group(0))) {
        Mono<Long> once = group.propose(2L);
        sum += 2;
        assertThat(get(once)).isEqualTo(sum).isEqualTo(get(once));
        assertThat(get(group.propose("first", 0L))).isEqualTo(2);
        assertFails(group.propose("first", 1L)).isInstanceOf(CommandRejectedException.class);
        assertFails(group.propose(Sum.REJECTED))
            .isInstanceOf(CommandRejectedException.class)
            .hasMessage("number: -1 (expected: any other)");
        assertFails(group.propose(TOO_DEEP))
            .isInstanceOf(IllegalArgumentException.class)
            .hasMessageContaining("too deep");

        assertThat(get(group.read(1L))).isEqualTo(sum);
        assertThat(get(group.read(ReadConsistency.LEASE, 1L))).isEqualTo(sum);
        assertThat(get(group.read(ReadConsistency.STALE, 1L))).isEqualTo(sum);
        assertThat(get(group.watch(1L).next())).isEqualTo(sum);
        assertFails(group.read(Sum.REJECTED)).isInstanceOf(CommandRejectedException.class);
        for (Mono<Long> failing : List.of(group.read(0L), group.watch(0L).last())) {
          assertFails(failing)
              .isExactlyInstanceOf(RaftwireException.class)
              .hasMessageContaining("by zero");
        }
      }
    }
  }

  @Test
  void anOversizedCommandIsRefused() {
    settings = builder -> builder.maxCommandBytes(1024);
    startFive();

    padding = 1024;
    assertFails(handle(4).propose(1L)).isInstanceOf(CommandTooLargeException.class);
    assertThat(get(handle(4).read(1L))).isZero();
  }

  @Test
  void anUnknownOrDeletedGroupIsAnError() {
    startFive();
    RaftGroup<Long, Long, Long, Long> unknown = host(4).group(9);
    assertFails(unknown.propose(1L)).isInstanceOf(UnknownGroupException.class);
    assertFails(unknown.watch(1L).next()).isInstanceOf(UnknownGroupException.class);

    get(handle(4).propose(1L));
    get(host(4).admin().deleteGroup(0));
    assertFails(handle(4).propose(1L)).isInstanceOf(UnknownGroupException.class);
    assertFails(handle(4).read(1L)).isInstanceOf(UnknownGroupException.class);
  }

  @Test
  void aCommandWhoseResponseIsLostIsAppliedOnce() {
    startFive();
    AtomicBoolean lose = new AtomicBoolean(true);
    forwards =
        (request, responses) ->
            responses.concatMap(
                response ->
                    request.kind() == Kind.COMMAND && response.isOk() && lose.getAndSet(false)
                        ? Mono.error(new IOException("connection reset"))
                        : Mono.just(response));

    assertThat(get(handle(4).propose(5L))).isEqualTo(5);
    assertThat(lose).isFalse();
    assertThat(get(handle(5).read(1L))).isEqualTo(5);
  }

  @Test
  void anOverloadIsNotRetried() {
    startFive();
    AtomicInteger attempts = new AtomicInteger();
    forwards =
        (request, responses) -> {
          if (request.kind() != Kind.COMMAND) {
            return responses;
          }
          attempts.incrementAndGet();
          return Flux.just(GroupResponse.failure(GroupResponse.Status.OVERLOADED, false, "full"));
        };

    assertThat(assertFails(handle(4).propose(5L), Reason.OVERLOADED).isIndeterminate()).isFalse();
    assertThat(attempts).hasValue(1);
  }

  @Test
  void aWatchAndTheCommandsFollowAMovedReplicaAndAvoidAPartition() {
    startFive();
    List<Long> local = new CopyOnWriteArrayList<>();
    List<Long> remote = new CopyOnWriteArrayList<>();
    Disposable first = handle(1).watch(1L).subscribe(local::add);
    Disposable second = handle(5).watch(1L).subscribe(remote::add);
    get(handle(1).propose(1L));
    await(() -> local.contains(1L) && remote.contains(1L));

    get(ClusterFixture.change(host(5).admin().moveReplica(0, id(1), id(4))));
    awaitPlaced(0, 2, 3, 4);
    long sum = 1;
    for (int cut = 2; cut <= 4; cut++) {
      network.partition(id(cut));
      long expected = ++sum;
      assertThat(get(handle(1).propose(1L))).isEqualTo(expected);
      await(() -> local.contains(expected) && remote.contains(expected));
      network.heal();
    }

    assertThat(local).isSorted().doesNotHaveDuplicates();
    assertThat(remote).isSorted().doesNotHaveDuplicates();
    first.dispose();
    second.dispose();
  }

  @Test
  void aHostThatIsNotRunningFailsItsRequests() {
    assertFails(builder(9).build().group(0).propose(1L), Reason.NOT_RUNNING);
    startFive();

    assertFails(
        handle(4).watch(1L).doOnNext(value -> host(4).kill().subscribe()).last(),
        Reason.NOT_RUNNING);
    assertThat(assertFails(handle(4).propose(1L), Reason.NOT_RUNNING).isIndeterminate()).isFalse();
  }
}
