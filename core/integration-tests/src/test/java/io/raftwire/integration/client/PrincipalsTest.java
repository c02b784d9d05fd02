// Copyright 2026 The Raftwire Authors
// SPDX-License-Identifier: Apache-2.0
package io.raftwire.integration.client;

import static io.raftwire.integration.client.RaftGroupTest.CODECS;
import static io.raftwire.integration.testkit.ClusterFixture.assertFails;
import static io.raftwire.integration.testkit.ClusterFixture.await;
import static io.raftwire.integration.testkit.ClusterFixture.get;
import static org.assertj.core.api.Assertions.assertThat;

import com.google.protobuf.ByteString;
import io.raftwire.PeerUrl;
import io.raftwire.group.ClientPort;
import io.raftwire.group.GroupRequest;
import io.raftwire.group.GroupRequest.Head;
import io.raftwire.group.GroupRequest.Kind;
import io.raftwire.group.GroupRequest.Session;
import io.raftwire.group.GroupResponse;
import io.raftwire.group.GroupResponse.Status;
import io.raftwire.group.GroupService;
import io.raftwire.integration.testkit.HostFixture;
import io.raftwire.integration.testkit.Sum;
import io.raftwire.multiplex.GroupMessage;
import io.raftwire.multiplex.MultiplexTransport.Frame;
import io.raftwire.raft.client.AccessDeniedException;
import io.raftwire.raft.client.Codec;
import io.raftwire.raft.client.Codecs;
import io.raftwire.raft.client.RaftClient;
import io.raftwire.raft.client.RaftGroup;
import io.raftwire.raft.client.RequestIdReusedException;
import io.raftwire.raft.node.spi.NodeRecorder;
import io.raftwire.raftpb.MessageType;
import io.raftwire.testkit.GroupRequests;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.Predicate;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;
import org.junit.jupiter.params.provider.ValueSource;
import reactor.core.publisher.Flux;
import reactor.core.publisher.Mono;
import reactor.test.StepVerifier;

/** What a client can and cannot do to group 0. Host 1 has its replica, and host 2 forwards. */
class PrincipalsTest extends HostFixture {

  private static final Duration WAIT = Duration.ofSeconds(60);
  private static final long INTERNAL = 1_000_000;

  private final Map<Long, ClientPort.Services> ports = new ConcurrentHashMap<>();
  private final List<RaftClient<?, ?, ?, ?>> clients = new CopyOnWriteArrayList<>();
  private final AtomicLong millis = new AtomicLong(1_000_000);
  private ClientPort.Authorizer authorizer =
      (principal, group, kind, request) -> !principal.equals("eve") && (Long) request != INTERNAL;
  private int retainedRequestIds = 100_000;
  private long memoryBytes = 64 << 20;
  private Duration electionTimeout = Duration.ofMillis(200);

  @AfterEach
  void closeClients() {
    clients.forEach(RaftClient::close);
  }

  private void startTwo() {
    settings =
        builder ->
            builder
                .electionTimeout(electionTimeout)
                .retainedRequestIds(retainedRequestIds)
                .memoryBytes(memoryBytes)
                .clock(() -> Instant.ofEpochMilli(millis.get()))
                .clientPort(
                    context -> {
                      ports.put(context.id().value(), context.services());
                      PeerUrl url = PeerUrl.parse(clientUrl((int) context.id().value()));
                      return Mono.just(new ClientPort.Listener(url, Mono.empty()));
                    });
    start(1, 2);
    create(1, 1);
  }

  private GroupService service(String principal, int host) {
    return ports.get((long) host).of(principal, authorizer);
  }

  private RaftClient<Long, Long, Long, Long> client(GroupService service) {
    RaftClient<Long, Long, Long, Long> client =
        RaftClient.builder(CODECS)
            .urls("http://balancer:1")
            .discovery(false)
            .connector((url, request) -> service.exchange(request))
            .requestTimeout(WAIT)
            .build();
    clients.add(client);
    return client;
  }

  private RaftGroup<Long, Long, Long, Long> group(String principal, int host) {
    return client(service(principal, host)).group(0);
  }

  private static GroupRequest request(Kind kind, long number) {
    return GroupRequests.of(
        kind, 0, ByteString.copyFrom(ByteBuffer.allocate(8).putLong(0, number)));
  }

  private GroupResponse call(String principal, GroupRequest request) {
    return get(service(principal, 1).exchange(request).single());
  }

  @ParameterizedTest
  @ValueSource(booleans = {false, true})
  void aNewCommandIsRefusedAlthoughTheCodecOfTheReplicaDoesNotKnowItAsNew(boolean authorized) {
    startTwo();
    Codec<Long> upgraded =
        new Codec<>() {
          @Override
          public ByteString encode(Long command) throws IOException {
            // The replica's codec can decode only the first of these.
            return command == 1 ? CODECS.commands().encode(command) : ByteString.EMPTY;
          }

          @Override
          public Long decode(ByteString bytes) throws IOException {
            return CODECS.commands().decode(bytes);
          }

          @Override
          public int applicationVersion(Long command) {
            return 2;
          }
        };
    RaftGroup<Long, Long, Long, Long> group =
        client(ports.get(2L).of("alice", authorized ? authorizer : null))
            .group(0, new Codecs<>(upgraded, Codec.LONG, Codec.LONG, Codec.LONG));

    Flux<String> outcomes =
        Flux.just(group.propose(1L), group.proposeAll(Mono.just(1L)).single(), group.propose(2L))
            .flatMap(
                command ->
                    command.thenReturn("applied").onErrorResume(e -> Mono.just(e.getMessage())));

    assertThat(get(outcomes.collectList()))
        .hasSize(3)
        .allMatch(text -> text.contains("version: 2 (expected: at most 0"));
  }

  // Host 2 authorizes with a release that does not know what the number 7 means to host 1.
  @ParameterizedTest
  @EnumSource(names = {"COMMAND", "QUERY", "WATCH"})
  void aNewRequestCannotPassTheAuthorizerOfAnOlderRelease(Kind kind) {
    releases = host -> host == 1 ? 2 : 0;
    versions = (host, number) -> host == 1 && number == 7 ? 2 : 0;
    startTwo();
    await(() -> node(1, 0).status().members().minApplicationVersion() == 2);
    GroupRequest omitting = request(kind, 7);
    GroupRequest declaring = GroupRequests.of(kind, Head.of(0), GroupRequests.body(omitting), 2);

    assertThat(get(service("alice", 2).exchange(omitting).next()).message())
        .contains("version: 0 (expected: at least 2");
    assertThat(get(service("alice", 2).exchange(declaring).next()).message())
        .contains("version: 2 (expected: at most 0");
    assertThat(sum(1, 0).applyCalls).isZero();
    assertThat(get(service("alice", 1).exchange(declaring).next()).isOk()).isTrue();
  }

  @ParameterizedTest
  @ValueSource(ints = {1, 2})
  void theAuthorizerSeesARequestBeforeTheLog(int host) {
    startTwo();

    assertFails(group("alice", host).propose(INTERNAL)).isInstanceOf(AccessDeniedException.class);
    assertFails(group("eve", host).propose(1L)).isInstanceOf(AccessDeniedException.class);
    assertFails(group("eve", host).read(1L)).isInstanceOf(AccessDeniedException.class);
    assertFails(group("eve", host).watch(1L).next()).isInstanceOf(AccessDeniedException.class);
    assertThat(sum(1, 0).applyCalls).isZero();
    assertThat(get(group("alice", host).propose(1L))).isEqualTo(1);
    assertThat(get(host(host).group(0).propose(INTERNAL))).isEqualTo(INTERNAL + 1);
  }

  // The authorizer does not see these, and they would be forwarded with their bodies.
  @Test
  void anAuthorizerThatThrowsDenies() {
    authorizer =
        (principal, group, kind, request) -> {
          throw new AssertionError("secret");
        };
    startTwo();

    assertFails(group("alice", 1).propose(1L))
        .isInstanceOf(AccessDeniedException.class)
        .hasMessageNotContaining("secret");
  }

  @Test
  void aPrincipalsBacklogAtTheAuthorizerDelaysNoOther() {
    AtomicInteger denied = new AtomicInteger();
    CompletableFuture<Integer> deniedBeforeAlice = new CompletableFuture<>();
    authorizer =
        (principal, group, kind, request) -> {
          if (principal.equals("alice")) {
            return deniedBeforeAlice.complete(denied.get());
          }
          denied.incrementAndGet();
          // No request is finished before alice's is queued, and each one outlasts a turn.
          Mono.fromCallable(() -> gate.await(1, TimeUnit.MINUTES)).block();
          Mono.delay(Duration.ofMillis(deniedBeforeAlice.isDone() ? 0 : 11)).block();
          return false;
        };
    startTwo();
    ByteString body = GroupRequests.body(request(Kind.COMMAND, 1));
    // The hash codes of both names select the same queue.
    Flux.range(0, 320)
        .flatMap(i -> service("oscar", 1).exchange(GroupRequests.of(Kind.COMMAND, i, body)), 320)
        .subscribe();

    service("alice", 1).exchange(request(Kind.COMMAND, 1)).subscribe();
    gate.countDown();

    assertThat(get(Mono.fromFuture(deniedBeforeAlice))).isLessThanOrEqualTo(2);
  }

  @Test
  void aWatchDoesNotKeepALargeQueryDecoded() {
    startTwo();
    ByteString padding = ByteString.copyFrom(new byte[1000]);
    GroupRequest large =
        GroupRequests.of(Kind.WATCH, 0, GroupRequests.body(request(Kind.WATCH, 1)).concat(padding));
    authorizer = null;

    StepVerifier.create(service("alice", 1).exchange(large))
        .expectNextMatches(GroupResponse::isOk)
        .then(() -> add(1, 0, 5))
        .expectNextMatches(GroupResponse::isOk)
        .thenCancel()
        .verify(WAIT);

    assertThat(decodedQueries).hasValueGreaterThan(1);
  }

  @Test
  @Tag("long")
  void aSecondCopyAfterASnapshotAndTheEndOfItsSessionIsNotSentAnew() {
    Set<MessageType> lost = ConcurrentHashMap.newKeySet();
    Predicate<GroupMessage> arrives =
        one ->
            one.group() != 0
                || one.message().getTo() != 3
                || !lost.contains(one.message().getType());
    frames =
        inbound ->
            inbound.map(
                frame ->
                    new Frame(frame.host(), frame.messages().stream().filter(arrives).toList()));
    settings =
        builder ->
            builder
                .snapshotCatchUpEntries(0)
                .requestTimeout(Duration.ofMinutes(2))
                .clock(() -> Instant.ofEpochMilli(millis.get()));
    start(1, 2, 3);
    create(1, 1, 2, 3);
    moveLeaders(1);
    RaftGroup<Long, Long, Long, Long> group = host(3).group(0);
    get(group.propose(0L));
    sum(3, 0).beforeRestore = gate::await;

    lost.addAll(List.of(MessageType.MsgApp, MessageType.MsgSnap));
    CompletableFuture<?> outcome = group.propose(5L).materialize().toFuture();
    await(() -> sum(1, 0).value == 5);
    lost.addAll(List.of(MessageType.values()));
    moveLeaders(2);
    long applied = node(2, 0).status().commitIndex();
    await(
        () -> {
          millis.addAndGet(Session.TIMEOUT.toMillis());
          return add(2, 0, 0) == 5 && node(2, 0).status().commitIndex() > applied + 10;
        });
    get(node(2, 0).snapshot());
    long covered = node(2, 0).status().commitIndex();
    lost.clear();
    await(() -> node(3, 0).status().commitIndex() >= covered);
    add(2, 0, 0);
    await(() -> node(3, 0).status().commitIndex() >= node(2, 0).status().commitIndex());
    gate.countDown();

    outcome.join();
    assertThat(read(2, 0)).isEqualTo(5);
  }

  @Test
  void aRequestIdBelongsToItsPrincipalAndItsCommand() {
    startTwo();

    assertThat(get(group("alice", 1).propose("key", 5L))).isEqualTo(5);
    assertThat(get(group("bob", 2).propose("key", 5L))).isEqualTo(10);
    assertThat(get(group("", 2).propose("key", 5L))).isEqualTo(15);
    assertThat(get(group("alice", 2).propose("key", 5L))).isEqualTo(5);
    assertFails(group("alice", 2).propose("key", 7L)).isInstanceOf(RequestIdReusedException.class);
    // That is how the ids of principals start.
    assertFails(group("", 1).propose("\0key", 5L)).isInstanceOf(IllegalArgumentException.class);
    assertThat(read(1, 0)).isEqualTo(15);
  }

  @Test
  void aSessionBelongsToItsPrincipalAndOnlyThatOneCanCloseIt() {
    startTwo();
    Session first = new Session(1, 1, 1, 0);
    GroupRequest command = ((GroupRequest.Command) request(Kind.COMMAND, 5)).withSession(first);
    GroupRequest close = new GroupRequest.Close(Head.of(0), first);

    GroupResponse result = call("alice", command);
    assertThat(call("bob", command).body()).isNotEqualTo(result.body());
    GroupResponse closed = get(service("eve", 1).exchange(close).repeat(20).last());
    assertThat(closed.isOk()).isTrue();
    assertThat(closed.index()).as("the log after eve's requests").isLessThan(result.index() + 20);
    assertThat(call("alice", command).body()).isEqualTo(result.body());
    assertThat(read(1, 0)).isEqualTo(10);
  }

  @Test
  void theRequestsToCloseOfAClientWithoutRightsCannotFillAGroupsMemory() {
    // The blocked replica must not count as lagging, for which it would refuse the requests too.
    electionTimeout = Duration.ofMinutes(1);
    startTwo();
    CountDownLatch applying = new CountDownLatch(1);
    sum(1, 0).beforeApply =
        () -> {
          applying.countDown();
          gate.await();
        };
    node(1, 0).propose(1L).onErrorComplete().subscribe();
    await(() -> applying.getCount() == 0);
    GroupRequest close = GroupRequests.of(Kind.CLOSE, 0, ByteString.EMPTY).asAttempt(0);

    GroupService eve = service("eve", 1);
    int flood = 20_000;
    GroupResponse first = get(Flux.range(0, flood).flatMap(i -> eve.exchange(close), flood).next());

    // The group itself would refuse with OVERLOADED, and then refuse its own clients too.
    assertThat(first.status()).isEqualTo(Status.HOST_OVERLOADED);
    gate.countDown();
    await(() -> call("alice", close).isOk());
  }

  @Test
  void closingAClientReleasesItsOutcomesAndFiltersItsLateCommands() {
    startTwo();
    List<GroupRequest> sent = new CopyOnWriteArrayList<>();
    RaftClient<Long, Long, Long, Long> client =
        client(
            request -> {
              sent.add(request);
              return service("alice", 2).exchange(request);
            });
    get(client.group(0).propose(5L));
    GroupRequest copy =
        sent.stream().filter(one -> one.kind() == Kind.COMMAND).findAny().orElseThrow();
    assertThat(call("alice", copy).isOk()).isTrue();

    get(client.closeGracefully());

    assertThat(call("alice", copy).status()).isEqualTo(Status.RESULT_UNAVAILABLE);
    assertThat(read(1, 0)).isEqualTo(5);
  }

  @Test
  void aSessionExpiresByTheReplicatedTimeWithoutAFurtherCommand() {
    startTwo();
    GroupRequest command =
        ((GroupRequest.Command) request(Kind.COMMAND, 5)).withSession(new Session(1, 1, 1, 0));
    call("alice", command);
    millis.addAndGet(Session.TIMEOUT.toMillis() - 1);
    long index = call("alice", command).index();

    millis.addAndGet(2000);
    await(() -> node(1, 0).status().appliedIndex() > index);

    assertThat(call("alice", command).status()).isEqualTo(Status.SESSION_EXPIRED);
    assertThat(read(1, 0)).isEqualTo(5);
  }

  @Test
  void retainedRequestIdsDoesNotLimitTheClients() {
    retainedRequestIds = 1;
    startTwo();

    get(
        Flux.range(0, 50)
            .map(each -> group("alice", 1))
            .flatMap(group -> Flux.range(0, 5).concatMap(each -> group.propose(1L)))
            .then());

    assertThat(read(1, 0)).isEqualTo(250);
    assertThat(count(NodeRecorder.Event.SESSION_EXPIRED)).isZero();
  }

  @Test
  @Tag("long")
  void theRequestIdsOfClientsStayWithinTheirMemory() {
    memoryBytes = 1 << 20;
    startTwo();
    RaftGroup<Long, Long, Long, Long> group = group("alice", 1);
    for (int first = 0; first < 3000; first += 1000) {
      // The earlier ids are then old enough to be forgotten.
      millis.addAndGet(31_000);
      get(Flux.range(first, 1000).flatMap(id -> group.propose("key-" + id, 1L), 16).then());
    }

    get(group.propose("key-2100", 1L));
    assertThat(read(1, 0)).isEqualTo(3000);
    get(group.propose("key-0", 1L));
    assertThat(read(1, 0)).isEqualTo(3001);
  }

  @ParameterizedTest
  @ValueSource(ints = {1, 2})
  void aStalledWatchHoldsNoValueAndThenGetsTheLatest(int host) {
    AtomicInteger queries = new AtomicInteger();
    machines =
        group ->
            new Sum() {
              @Override
              public Long query(Long divisor) {
                queries.addAndGet(divisor == 1 ? 1 : 0);
                return super.query(divisor);
              }
            };
    startTwo();

    StepVerifier.create(service("alice", host).exchange(request(Kind.WATCH, 1)), 1)
        .expectNextCount(1)
        .then(() -> List.of(2L, 2L, 2L).forEach(number -> add(1, 0, number)))
        // The pass that gives another watch its value would also have run the stalled one.
        .then(
            () -> {
              CompletableFuture<Long> other =
                  group("bob", 1)
                      .watch(2L)
                      .doOnNext(half -> node(1, 0).propose(half == 3 ? 2L : 0L).subscribe())
                      .filter(half -> half == 4)
                      .next()
                      .toFuture();
              assertThat(other.join()).isEqualTo(4);
              assertThat(queries).hasValue(1);
            })
        .thenRequest(1)
        .expectNextMatches(value -> value.body().equals(GroupRequests.body(request(Kind.WATCH, 8))))
        .thenCancel()
        .verify(WAIT);
  }

  @ParameterizedTest
  @ValueSource(ints = {1, 2})
  void aClientLearnsThatAGroupHasFailedAndNothingAboutTheHosts(int host) {
    startTwo();
    sum(1, 0).beforeApply =
        () -> {
          throw new IllegalStateException("cannot read " + directory(1));
        };

    GroupRequest command = request(Kind.COMMAND, 1).asAttempt(0);
    for (int i = 0; i < 2; i++) {
      // A host reports no replica while that releases its resources, or while a report is late.
      await(
          () -> {
            String message = get(service("alice", host).exchange(command).single()).message();
            assertThat(message)
                .doesNotContain(root.toString(), "host-1", ":2380", "raftwire-admin");
            return message.contains("has failed");
          });
      await(() -> host(1).replica(0).isEmpty());
    }
  }

  @Test
  void anInvalidRequestIsRefusedBeforeItIsForwarded() {
    startTwo();
    AtomicInteger forwarded = new AtomicInteger();
    forwards = (request, responses) -> responses.doOnSubscribe(any -> forwarded.incrementAndGet());
    GroupRequest invalid =
        ((GroupRequest.Command) request(Kind.COMMAND, 1))
            .withRequestId("%".repeat(4000))
            .asAttempt(0);

    assertThat(get(service("alice", 2).exchange(invalid).single()).status())
        .isEqualTo(Status.INVALID);
    assertThat(forwarded).hasValue(0);
  }
}
