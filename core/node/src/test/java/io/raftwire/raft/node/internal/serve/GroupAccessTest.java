// Copyright 2026 The Raftwire Authors
// SPDX-License-Identifier: Apache-2.0
package io.raftwire.raft.node.internal.serve;

import static io.raftwire.raft.node.internal.lifecycle.ScriptedReplica.Call.PENDING;
import static io.raftwire.raft.node.internal.serve.ScriptedDirectory.REMOTE;
import static org.assertj.core.api.Assertions.assertThat;

import com.google.protobuf.ByteString;
import io.raftwire.MemberId;
import io.raftwire.PeerUrl;
import io.raftwire.group.GroupRequest;
import io.raftwire.group.GroupRequest.Kind;
import io.raftwire.group.GroupRequest.Session;
import io.raftwire.group.GroupResponse;
import io.raftwire.group.GroupResponse.Status;
import io.raftwire.raft.client.CommandTooLargeException;
import io.raftwire.raft.client.RaftGroup;
import io.raftwire.raft.client.RequestException.Reason;
import io.raftwire.raft.node.internal.lifecycle.ScriptedReplica;
import io.raftwire.raft.node.internal.lifecycle.ScriptedReplica.Call;
import io.raftwire.testkit.GroupRequests;
import java.io.IOException;
import java.util.List;
import java.util.Map;
import java.util.stream.Stream;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;
import reactor.core.publisher.Flux;
import reactor.core.publisher.Mono;

/** The host has a replica of group 0, and none of group 1. */
class GroupAccessTest {

  // This many requests exceed each of the limits.
  private static final int FLOOD = 5000;

  @AutoClose private final ScriptedReplica replica = new ScriptedReplica().onHost();
  private final ScriptedDirectory directory = new ScriptedDirectory(replica);
  private final GroupAccess access = newAccess();

  // ---- where a request is served

  @Test
  void aHandleUsesTheLocalReplicaAndValidatesItsRequests() {
    replica.lead();
    String large = "x".repeat(replica.host().config.maxCommandBytes() + 1);

    assertThat(replica.call(handle(access, 0).propose("a")).outcome()).isEqualTo("a");
    assertThat(replica.call(handle(access, 0).proposeAll(Flux.just("b", "c"))).values)
        .containsExactly("b", "c");
    assertThat(replica.call(handle(access, 1).propose(large)).outcome())
        .isEqualTo(CommandTooLargeException.class);
    assertThat(directory.forwarded).isEmpty();
  }

  @Test
  void eachStartHasASessionOfItsOwn() {
    replica.lead();

    replica.call(handle(access, 0).propose("a"));
    replica.call(handle(newAccess(), 0).propose("b"));

    assertThat(replica.machine.applied).containsExactly("a", "b");
  }

  @ParameterizedTest
  @CsvSource({
    "ready,      0, false",
    "ready,      1, true",
    "leaderless, 0, true",
    "full,       0, true",
    "slow,       0, true"
  })
  void aRequestIsForwardedUnlessTheLocalReplicaIsFit(String state, long group, boolean forwarded) {
    replica.reportOf(2).setShortOfSpace(state.equals("full"));
    replica.follow();
    replica.heartbeats = !state.equals("leaderless");
    applyForLong(state.equals("slow"));
    GroupRequest request = request(Kind.LOCATE, group);

    assertThat(status(access.serveClient(request))).isEqualTo(Status.OK);
    assertThat(directory.forwarded)
        .isEqualTo(forwarded ? List.of(request.asAttempt(7)) : List.of());
  }

  @ParameterizedTest
  @CsvSource({"false, OK", "true, NOT_RUNNING"})
  void aCommandMovesOnFromAReplicaThatStopsUnlessItsSenderRetries(boolean retried, Status status) {
    replica.follow();
    GroupRequest command = request(Kind.COMMAND, 0);
    var call = replica.call(access.serveClient(retried ? command.asAttempt(7) : command));

    replica.call(replica.node().kill());

    assertThat(call.value().status()).isEqualTo(status);
  }

  @Test
  void aForwardedRequestIsValidatedAndNeverForwardedAgain() {
    replica.lead();

    assertThat(status(access.serveHost(request(Kind.COMMAND, 0)))).isEqualTo(Status.OK);
    assertThat(status(access.serveHost(request(Kind.PING, 1)))).isEqualTo(Status.OK);
    assertThat(status(access.serveHost(request(Kind.COMMAND, 1)))).isEqualTo(Status.NOT_RUNNING);
    assertThat(status(access.serveHost(new GroupRequest.Feed(GroupRequest.Head.of(0), -1))))
        .isEqualTo(Status.INVALID);

    replica.call(replica.node().kill());
    assertThat(status(access.serveHost(request(Kind.COMMAND, 0)))).isEqualTo(Status.NO_LEADER);
    assertThat(directory.forwarded).isEmpty();
  }

  // ---- pings and clusters

  @ParameterizedTest(name = "{0} for {1}")
  @CsvSource({"0, 7, OK", "7, 7, OK", "8, 7, NO_LEADER", "8, 0, NOT_RUNNING"})
  void aRequestForAnotherClusterIsRefused(long expected, long own, Status status) {
    replica.lead();
    directory.cluster = own;
    GroupRequest request = request(Kind.LOCATE, 0).asAttempt(expected);

    assertThat(status(access.serveClient(request))).isEqualTo(status);
    assertThat(status(access.serveHost(request))).isEqualTo(status);
  }

  @ParameterizedTest
  @CsvSource({"PING, 0, 0", "LOCATE, 4, 1"})
  void aClientLearnsTheUrlsOfTheCluster(Kind kind, long index, long leader) {
    replica.reportOf(2).setClientUrl("http://c:1");
    replica.lead();
    var cluster = new GroupResponse.Cluster(7, Map.of(MemberId.of(2), PeerUrl.parse("http://c:1")));

    assertThat(replica.call(access.serveClient(request(kind, 0))).values)
        .containsExactly(new GroupResponse(Status.OK, false, null, index, leader, cluster));
  }

  @Test
  void aHostThatIsCutOffOrStoppingSendsItsClientsAway() {
    replica.lead();
    directory.cutOff = true;
    assertThat(status(access.serveClient(request(Kind.PING, 0)))).isEqualTo(Status.NO_LEADER);

    directory.cutOff = false;
    replica.host().running.markStopping();
    assertThat(status(access.serveClient(request(Kind.PING, 0)))).isEqualTo(Status.NO_LEADER);
    assertThat(status(access.serveClient(request(Kind.LOCATE, 0)))).isEqualTo(Status.NOT_RUNNING);
  }

  @ParameterizedTest
  @CsvSource({"false, OK", "true, NO_LEADER"})
  void aSlowHostRefusesPingsOnlyOnceItHasResigned(boolean slow, Status afterwards) {
    replica.lead();
    applyForLong(slow);
    assertThat(status(access.serveClient(request(Kind.PING, 0)))).isEqualTo(Status.OK);
    assertThat(status(access.serveClient(request(Kind.LOCATE, 0)))).isEqualTo(Status.OK);
    assertThat(directory.forwarded).isEmpty();

    replica.follow();

    assertThat(status(access.serveClient(request(Kind.PING, 0)))).isEqualTo(afterwards);
    assertThat(status(access.serveHost(request(Kind.PING, 0)))).isEqualTo(afterwards);
    assertThat(status(access.serveHost(request(Kind.LOCATE, 0)))).isEqualTo(Status.OK);
  }

  // ---- unknown groups

  @ParameterizedTest
  @CsvSource({"finds it, OK", "finds nothing, UNKNOWN_GROUP", "fails, NOT_RUNNING"})
  void anUnknownGroupIsLookedUpFirst(String refresh, Status status) {
    replica.start();
    directory.known = false;
    directory.refresh =
        refresh.equals("fails")
            ? Mono.error(new IOException("no catalog"))
            : Mono.fromRunnable(() -> directory.known = refresh.equals("finds it"));

    assertThat(status(access.serveClient(request(Kind.LOCATE, 1)))).isEqualTo(status);
  }

  @ParameterizedTest
  @CsvSource({
    "NO_LEADER,  false, true,  UNKNOWN_GROUP",
    "NO_LEADER,  false, false, NO_LEADER",
    "NO_LEADER,  true,  true,  NO_LEADER",
    "OVERLOADED, false, true,  OVERLOADED"
  })
  void aCommandThatNoReplicaHasTakenLearnsThatItsGroupWasDeleted(
      Status remote, boolean indeterminate, boolean deleted, Status status) {
    replica.start();
    directory.deleted = deleted;
    directory.remote = request -> Flux.just(GroupResponse.failure(remote, indeterminate, ""));

    assertThat(status(access.serveClient(request(Kind.COMMAND, 1).asAttempt(7)))).isEqualTo(status);
  }

  // ---- limits

  @ParameterizedTest
  @CsvSource({"CLOSE, true", "QUERY, false"})
  void fewRequestsMayCloseASessionOrLookUpAGroupAtATime(Kind kind, boolean known) {
    replica.start();
    directory.known = known;
    directory.refresh = Mono.never();
    directory.remote = request -> Flux.never();
    GroupRequest request = request(kind, 1).asAttempt(7);

    List<Call<GroupResponse>> flood = flood(request);
    assertThat(flood.get(0).outcome()).isEqualTo(PENDING);
    assertThat(status(access.serveClient(request))).isEqualTo(Status.HOST_OVERLOADED);

    flood.get(0).cancel();
    assertThat(replica.call(access.serveClient(request)).outcome()).isEqualTo(PENDING);
  }

  @ParameterizedTest
  @CsvSource({"waiting, false", "cancelled, true", "served, true", "retried, true"})
  void aRequestWaitsForALeaderUnlessTooManyOthersWait(String others, boolean waits) {
    replica.start();
    directory.remote =
        request ->
            others.equals("served") ? Flux.<GroupResponse>never().startWith(REMOTE) : Flux.never();
    GroupRequest watch = request(Kind.WATCH, 1);
    List<Call<GroupResponse>> flood = flood(others.equals("retried") ? watch.asAttempt(7) : watch);
    if (others.equals("cancelled")) {
      flood.forEach(Call::cancel);
    }

    directory.remote = request -> Flux.just(GroupResponse.failure(Status.NO_LEADER, false, ""));

    assertThat(replica.call(access.serveClient(watch)).values.isEmpty()).isEqualTo(waits);
  }

  @ParameterizedTest
  @ValueSource(booleans = {false, true})
  void closingFailsACommandOrAStreamThatWaits(boolean stream) {
    replica.start();
    Flux<GroupResponse> waiting =
        stream ? Flux.just(GroupResponse.failure(Status.OVERLOADED, false, "")) : Flux.never();
    directory.remote = request -> request.kind() == Kind.LOCATE ? Flux.just(REMOTE) : waiting;
    var group = handle(access, 1);
    var call = replica.call(stream ? group.proposeAll(Flux.just("a")) : group.propose("a"));
    assertThat(call.outcome()).isEqualTo(PENDING);

    access.close();
    replica.run();

    assertThat(call.outcome()).isEqualTo(Reason.NOT_RUNNING);
  }

  private GroupAccess newAccess() {
    replica.node();
    return new GroupAccess(replica.host(), directory);
  }

  private RaftGroup<String, String, String, String> handle(GroupAccess of, long group) {
    return of.handle(group, directory.codecs(group));
  }

  private static GroupRequest request(Kind kind, long group) {
    GroupRequest request = GroupRequests.of(kind, group, ByteString.EMPTY);
    return request instanceof GroupRequest.Command command
        ? command.withSession(new Session(9, 1, 1, 4))
        : request;
  }

  private Status status(Flux<GroupResponse> responses) {
    return replica.call(responses).value().status();
  }

  private List<Call<GroupResponse>> flood(GroupRequest request) {
    return Stream.generate(() -> replica.call(access.serveClient(request))).limit(FLOOD).toList();
  }

  /**
   * Applies a command in each tick for five election timeouts. Host 2 needs a microsecond for each.
   */
  private void applyForLong(boolean slowly) {
    replica.reportOf(2).putCommandNanos(0, 1000);
    var meter = replica.host().running.pace().meter(0);
    for (int i = 0; i < 50; i++) {
      meter.applied(1, slowly ? ScriptedReplica.TICK.toNanos() : 1000);
      replica.tick();
    }
  }
}
