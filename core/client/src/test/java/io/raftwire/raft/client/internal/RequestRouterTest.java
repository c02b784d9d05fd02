// Copyright 2026 The Raftwire Authors
// SPDX-License-Identifier: Apache-2.0
package io.raftwire.raft.client.internal;

import static org.assertj.core.api.Assertions.assertThat;

import com.google.protobuf.ByteString;
import io.raftwire.PeerUrl;
import io.raftwire.group.GroupRequest;
import io.raftwire.group.GroupRequest.Head;
import io.raftwire.group.GroupRequest.Kind;
import io.raftwire.group.GroupResponse;
import io.raftwire.group.GroupResponse.Status;
import io.raftwire.group.QueryConsistency.Level;
import java.io.IOException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Random;
import java.util.Set;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;
import reactor.core.Disposable;
import reactor.core.publisher.Flux;
import reactor.test.StepVerifier;
import reactor.test.publisher.TestPublisher;
import reactor.test.scheduler.VirtualTimeScheduler;

/** A router with a timeout of 10 s, and the processes "a" and "b". */
class RequestRouterTest implements RequestRouter.Destinations {

  private static final GroupResponse OK = GroupResponse.ok(ByteString.EMPTY);
  private static final GroupResponse DOWN =
      GroupResponse.failure(Status.NOT_RUNNING, false, "refused");
  private static final GroupResponse CUT_OFF =
      GroupResponse.failure(Status.NO_LEADER, false, "cut off");

  private final VirtualTimeScheduler time = VirtualTimeScheduler.create();
  private final RequestRouter router =
      new RequestRouter(this, time, new Random(1), Duration.ofSeconds(10));
  private final Map<String, Flux<GroupResponse>> processes = new HashMap<>();
  private final Map<String, GroupResponse> pingResponses = new HashMap<>();
  private final Set<String> silent = new HashSet<>();
  private final List<String> attempts = new ArrayList<>();
  private final List<GroupResponse> responses = new ArrayList<>();
  private List<String> names = List.of("a", "b");
  private Duration pingDelay = Duration.ZERO;
  private int pings;

  @Override
  public List<PeerUrl> urls(GroupRequest request, long leader) {
    return names.stream().map(name -> PeerUrl.parse("http://" + name + ":1")).toList();
  }

  @Override
  public Flux<GroupResponse> send(PeerUrl url, GroupRequest request) {
    if (request.kind() == Kind.PING) {
      pings++;
      Flux<GroupResponse> response =
          silent.contains(url.host())
              ? Flux.never()
              : Flux.just(pingResponses.getOrDefault(url.host(), OK));
      return pingDelay.isZero() ? response : response.delayElements(pingDelay, time);
    }
    attempts.add(url.host());
    return processes.getOrDefault(url.host(), Flux.never());
  }

  private void request(Kind kind) {
    router.exchange(of(kind)).subscribe(responses::add);
  }

  private void advance(long seconds) {
    time.advanceTimeBy(Duration.ofSeconds(seconds));
  }

  private static Flux<GroupResponse> behavior(String name) {
    return switch (name) {
      case "reset" -> Flux.error(new IOException("reset"));
      case "slow" -> Flux.never();
      case "empty" -> Flux.empty();
      default -> Flux.just(GroupResponse.failure(Status.valueOf(name), false, name));
    };
  }

  @ParameterizedTest(name = "{0}: {1}, then {2}")
  @CsvSource({
    "COMMAND, NO_LEADER,   OK,               OK,               false, ab",
    "COMMAND, NOT_RUNNING, OVERLOADED,       OVERLOADED,       false, ab",
    "COMMAND, OVERLOADED,  OK,               OVERLOADED,       false, a",
    "COMMAND, HOST_OVERLOADED, OK,           OK,               false, ab",
    "WATCH,   HOST_OVERLOADED, INVALID,      INVALID,          false, ab",
    "COMMAND, reset,       REQUEST_ID_REUSED, REQUEST_ID_REUSED, false, ab",
    "COMMAND, TIMEOUT,     OK,               TIMEOUT,          false, a",
    "COMMAND, FORBIDDEN,   OK,               FORBIDDEN,        false, a",
    "COMMAND, empty,       OVERLOADED,       OVERLOADED,       true,  ab",
    "COMMAND, reset,       OK,               OK,               false, ab",
    "COMMAND, reset,       COMMAND_REJECTED, COMMAND_REJECTED, false, ab",
    "COMMAND, reset,       OVERLOADED,       OVERLOADED,       true,  ab",
    "QUERY,   reset,       OVERLOADED,       OVERLOADED,       false, ab",
    "COMMAND, slow,        OK,               TIMEOUT,          true,  a",
    "QUERY,   slow,        OK,               TIMEOUT,          false, a",
    "WATCH,   slow,        OK,               TIMEOUT,          false, a"
  })
  void outcomes(Kind kind, String a, String b, Status status, boolean indeterminate, String tried) {
    processes.put("a", behavior(a));
    processes.put("b", behavior(b));
    request(kind);
    advance(10);

    assertThat(responses).extracting(GroupResponse::status).containsExactly(status);
    assertThat(responses.get(0).indeterminate()).isEqualTo(indeterminate);
    assertThat(String.join("", attempts)).isEqualTo(tried);
  }

  @ParameterizedTest
  @CsvSource({"COMMAND", "LOCATE", "WATCH"})
  void aResponseThatRacesWithTheTimeoutIsDropped(Kind kind) {
    TestPublisher<GroupResponse> late = TestPublisher.create();
    processes.put("a", late.flux());
    router
        .exchange(of(kind))
        .subscribe(
            response -> {
              responses.add(response);
              if (!response.isOk()) {
                late.next(OK);
              }
            });
    advance(11);

    assertThat(responses).extracting(GroupResponse::status).containsExactly(Status.TIMEOUT);
  }

  @Test
  void noRequestWaitsForAProcessThatHasNeverResponded() {
    silent.add("a");
    processes.put("b", Flux.just(OK));
    request(Kind.COMMAND);

    assertThat(attempts).containsExactly("b");
    assertThat(responses).containsExactly(OK);
  }

  @Test
  void aProcessWhoseConnectionHasFailedIsAvoidedUntilItResponds() {
    processes.put("a", behavior("reset"));
    processes.put("b", Flux.just(OK));
    request(Kind.COMMAND);
    pingResponses.put("a", DOWN);
    advance(3);
    request(Kind.COMMAND);
    assertThat(attempts).containsExactly("a", "b", "b");

    pingResponses.clear();
    advance(1);
    request(Kind.COMMAND);
    assertThat(attempts).startsWith("a", "b", "b", "a");
  }

  @ParameterizedTest
  @CsvSource({"INVALID", "NOT_RUNNING", "NO_LEADER", "HOST_OVERLOADED", "TIMEOUT"})
  void theFailureOfOneRequestSaysNothingAboutItsProcess(String failure) {
    processes.put("a", behavior(failure));
    processes.put("b", Flux.just(OK));
    request(Kind.COMMAND);
    attempts.clear();
    request(Kind.COMMAND);

    assertThat(attempts).startsWith("a");
  }

  @Test
  void allRequestsShareTheBackoffOfAProcess() {
    pingResponses.putAll(Map.of("a", DOWN, "b", DOWN));
    for (int i = 0; i < 200; i++) {
      request(Kind.WATCH);
    }
    advance(8);
    assertThat(attempts).isEmpty();
    assertThat(pings).isBetween(16, 40);

    pingResponses.remove("b");
    advance(1);
    assertThat(attempts).hasSize(200).containsOnly("b");
  }

  @Test
  void ifAllProcessesStayFullTheRequestFailsAsOverloaded() {
    processes.put("a", behavior("HOST_OVERLOADED"));
    processes.put("b", behavior("HOST_OVERLOADED"));
    request(Kind.WATCH);
    advance(10);

    assertThat(responses).extracting(GroupResponse::status).containsExactly(Status.HOST_OVERLOADED);
  }

  @Test
  void aClientThatAllProcessesDenyFailsAtOnce() {
    GroupResponse denial = GroupResponse.failure(Status.FORBIDDEN, false, "bad certificate");
    pingResponses.putAll(Map.of("a", denial, "b", denial));
    request(Kind.COMMAND);

    assertThat(responses).extracting(GroupResponse::status).containsExactly(Status.FORBIDDEN);
    assertThat(responses.get(0).message()).contains("bad certificate");
  }

  @ParameterizedTest
  @CsvSource({
    "FORBIDDEN, FORBIDDEN, NOT_RUNNING, FORBIDDEN",
    "FORBIDDEN, NOT_RUNNING, NOT_RUNNING, NO_LEADER",
    "FORBIDDEN, FORBIDDEN, OK, OK",
  })
  void aClientIsDeniedIfMostProcessesDenyItAndNoneIsUp(
      Status a, Status b, Status c, Status result) {
    names = List.of("a", "b", "c");
    Map.of("a", a, "b", b, "c", c)
        .forEach((name, status) -> pingResponses.put(name, behavior(status.name()).blockLast()));
    processes.put("c", Flux.just(OK));
    request(Kind.COMMAND);
    advance(10);

    assertThat(responses).extracting(GroupResponse::status).containsExactly(result);
  }

  @Test
  void aDenialWaitsForAProcessThatWasDownBeforeTheRequest() {
    names = List.of("a", "b", "c");
    GroupResponse denial = GroupResponse.failure(Status.FORBIDDEN, false, "bad certificate");
    pingResponses.putAll(Map.of("a", denial, "b", denial, "c", DOWN));
    request(Kind.COMMAND);
    advance(1);
    responses.clear();

    silent.add("c");
    request(Kind.COMMAND);
    advance(9);
    assertThat(responses).isEmpty();

    advance(2);
    assertThat(responses).extracting(GroupResponse::status).containsExactly(Status.FORBIDDEN);
  }

  @Test
  void aPingMovesOnWhenItsProcessBeginsToDenyIt() {
    request(Kind.PING);
    pingResponses.put("a", GroupResponse.failure(Status.FORBIDDEN, false, "bad certificate"));
    request(Kind.PING);

    assertThat(responses).extracting(GroupResponse::status).containsExactly(Status.OK, Status.OK);
  }

  @ParameterizedTest
  @ValueSource(ints = {0, 50})
  void aRequestWithNewCredentialsIsNotFailedByAnEarlierDenial(int pingMillis) {
    pingDelay = Duration.ofMillis(pingMillis);
    GroupResponse denial = GroupResponse.failure(Status.FORBIDDEN, false, "expired token");
    pingResponses.putAll(Map.of("a", denial, "b", denial));
    request(Kind.COMMAND);
    time.advanceTimeBy(Duration.ofMillis(1));

    pingResponses.clear();
    processes.put("a", Flux.just(OK));
    processes.put("b", Flux.just(OK));
    request(Kind.COMMAND);
    advance(1);

    assertThat(responses)
        .extracting(GroupResponse::status)
        .containsExactly(Status.FORBIDDEN, Status.OK);
  }

  @Test
  void aWatchRequestsValuesAndResumesOnlyOnDemand() {
    TestPublisher<GroupResponse> first = TestPublisher.create();
    processes.put("a", first.flux());
    processes.put("b", Flux.just(OK).concatWith(Flux.never()));

    StepVerifier.create(router.exchange(of(Kind.WATCH)), 1)
        .then(() -> first.next(OK).assertMaxRequested(0).error(new IOException("reset")))
        .expectNext(OK)
        .then(() -> pingResponses.put("a", DOWN))
        .then(() -> advance(60))
        .then(() -> assertThat(attempts).containsExactly("a"))
        .thenRequest(1)
        .expectNext(OK)
        .thenCancel()
        .verify();
  }

  @Test
  void requestsShareOneTimerWhichStopsWithTheLastOne() {
    for (int i = 0; i < 100; i++) {
      request(Kind.QUERY);
    }
    assertThat(time.getScheduledTaskCount()).isEqualTo(1);
    advance(11);
    long scheduled = time.getScheduledTaskCount();
    advance(10);

    assertThat(responses).hasSize(100);
    assertThat(time.getScheduledTaskCount()).isEqualTo(scheduled);
  }

  @Test
  void theErrorNamesWhyASkippedProcessRefusesPings() {
    pingResponses.put("a", GroupResponse.failure(Status.NO_LEADER, false, "another cluster"));
    processes.put("b", behavior("NOT_RUNNING"));
    request(Kind.COMMAND);
    advance(10);

    assertThat(responses.get(0).message()).contains("http://a:1: another cluster");
  }

  @ParameterizedTest(name = "pings {0} {1}, attempts {2} {3}")
  @CsvSource({
    "OK,          OK,              NO_LEADER,   NOT_RUNNING, NO_LEADER,       ms: http://a:1: NO_LEADER",
    "OK,          OK,              NOT_RUNNING, NO_LEADER,   NO_LEADER,       ms: http://b:1: NO_LEADER",
    "OK,          OK,              NOT_RUNNING, NOT_RUNNING, NO_LEADER,       ms: http://a:1: NOT_RUNNING",
    "OK,          OK,              NO_LEADER,   slow,        TIMEOUT,         at http://a:1: NO_LEADER",
    "NOT_RUNNING, HOST_OVERLOADED, OK,          OK,          HOST_OVERLOADED, ms: http://b:1: HOST_OVERLOADED",
    "slow,        HOST_OVERLOADED, OK,          OK,          HOST_OVERLOADED, ms: http://b:1: HOST_OVERLOADED",
    "slow,        slow,            OK,          OK,          NO_LEADER,       ms: http://a:1 has not responded",
    "FORBIDDEN,   NOT_RUNNING,     OK,          OK,          NO_LEADER,       ms: http://a:1: FORBIDDEN"
  })
  void aRequestThatExpiresNamesTheCauseThatExplainsMost(
      String pingOfA, String pingOfB, String a, String b, Status status, String cause) {
    Map.of("a", pingOfA, "b", pingOfB)
        .forEach(
            (name, ping) -> {
              if (ping.equals("slow")) {
                silent.add(name);
              } else {
                pingResponses.put(name, behavior(ping).blockLast());
              }
            });
    processes.putAll(Map.of("a", behavior(a), "b", behavior(b)));
    request(Kind.COMMAND);
    advance(10);

    assertThat(responses).extracting(GroupResponse::status).containsExactly(status);
    assertThat(responses.get(0).message()).contains("within 10000 ms").endsWith(cause);
  }

  @Test
  void aRequestStartsAsSoonAsAProcessRespondsToItsPing() {
    pingDelay = Duration.ofMillis(1);
    request(Kind.COMMAND);
    time.advanceTimeBy(pingDelay);

    assertThat(attempts).containsExactly("a");
  }

  @Test
  void aQuickAttemptCausesNoPing() {
    processes.put("a", Flux.just(OK).delayElements(Duration.ofMillis(500), time));
    for (int i = 0; i < 5; i++) {
      request(Kind.QUERY);
      advance(2);
    }

    assertThat(responses).hasSize(5).containsOnly(OK);
    assertThat(pings).isEqualTo(1);
  }

  @Test
  void aProcessThatIsCutOffMayServeARequestIfNoneIsUp() {
    pingResponses.putAll(Map.of("a", CUT_OFF, "b", CUT_OFF));
    processes.put("a", Flux.just(OK).delayElements(Duration.ofMillis(500), time));
    request(Kind.QUERY);
    advance(1);

    assertThat(attempts).containsExactly("a");
    assertThat(responses).containsExactly(OK);
  }

  @Test
  void aProcessThatIsCutOffIsAvoidedWhileAnotherIsUp() {
    pingResponses.put("b", CUT_OFF);
    processes.put("a", behavior("NO_LEADER"));
    request(Kind.COMMAND);
    advance(10);

    assertThat(attempts).containsOnly("a");
  }

  @Test
  void anAttemptIsCancelledInTimeIfItsProcessIsCutOffOrItsCallerCancels() {
    TestPublisher<GroupResponse> first = TestPublisher.create();
    TestPublisher<GroupResponse> second = TestPublisher.create();
    processes.putAll(Map.of("a", first.flux(), "b", second.flux()));
    Disposable call =
        new RequestRouter(this, time, new Random(1), Duration.ofMillis(700))
            .exchange(of(Kind.COMMAND))
            .subscribe();

    pingResponses.put("a", CUT_OFF);
    time.advanceTimeBy(Duration.ofMillis(350));
    first.assertCancelled();
    second.assertSubscribers(1);

    call.dispose();
    second.assertCancelled();
  }

  @ParameterizedTest
  @ValueSource(strings = {"reset", "TIMEOUT"})
  void aWatchWhoseProcessFailsOrLagsHasAWholeTimeoutToFindAnother(String failure) {
    TestPublisher<GroupResponse> first = TestPublisher.create();
    processes.put("a", first.flux().concatWith(behavior(failure)));
    request(Kind.WATCH);
    first.next(OK, OK);
    advance(60);

    first.complete();
    advance(9);
    assertThat(responses).containsExactly(OK, OK);

    advance(2);
    assertThat(responses).extracting(GroupResponse::status).endsWith(Status.TIMEOUT);
  }

  @Test
  void waitingRequestsShareTheirPings() {
    for (int i = 0; i < 100; i++) {
      request(Kind.COMMAND);
    }
    advance(10);

    assertThat(attempts).hasSize(100);
    assertThat(pings).isBetween(1, 10);
  }

  @Test
  void withoutALeaderTheAttemptsSlowDownAndFailDefinitely() {
    processes.put("a", behavior("NO_LEADER"));
    processes.put("b", behavior("NOT_RUNNING"));
    pingDelay = Duration.ofMillis(1);
    request(Kind.COMMAND);
    time.advanceTimeBy(pingDelay);
    assertThat(attempts).hasSize(2);
    advance(10);

    assertThat(attempts).hasSizeBetween(10, 50);
    assertThat(responses).extracting(GroupResponse::status).containsExactly(Status.NO_LEADER);
    assertThat(responses.get(0).indeterminate()).isFalse();
  }

  @Test
  void aReceiverTriesEachProcessOnce() {
    processes.put("a", behavior("NO_LEADER"));
    processes.put("b", behavior("NO_LEADER"));
    router.exchange(of(Kind.COMMAND).asAttempt(0)).subscribe(responses::add);

    assertThat(attempts).containsExactly("a", "b");
    assertThat(responses).extracting(GroupResponse::status).containsExactly(Status.NO_LEADER);
    assertThat(responses.get(0).message()).isEqualTo("http://b:1: NO_LEADER");
  }

  @Test
  void aWatchOutlivesTheTimeoutAndContinuesElsewhereUntilTheRouterCloses() {
    processes.put("a", Flux.just(OK).concatWith(Flux.never()));
    processes.put("b", Flux.just(OK).concatWith(Flux.never()));
    request(Kind.WATCH);
    advance(60);
    assertThat(attempts).containsExactly("a");

    pingResponses.put("a", CUT_OFF);
    advance(60);
    router.close();

    assertThat(attempts).containsExactly("a", "b");
    assertThat(responses)
        .extracting(GroupResponse::status)
        .containsExactly(Status.OK, Status.OK, Status.NOT_RUNNING);
  }

  private static GroupRequest of(Kind kind) {
    Head head = Head.of(0);
    return switch (kind) {
      case COMMAND -> new GroupRequest.Command(head, ByteString.EMPTY, 0, "", null);
      case QUERY -> new GroupRequest.Query(head, ByteString.EMPTY, 0, Level.LINEARIZABLE, 0);
      case WATCH -> new GroupRequest.Watch(head, ByteString.EMPTY, 0);
      case FEED -> new GroupRequest.Feed(head, 1);
      case PING -> new GroupRequest.Ping(head);
      case LOCATE -> new GroupRequest.Locate(head);
      case CLOSE -> new GroupRequest.Close(head, new GroupRequest.Session(1, 1, 1, 0));
    };
  }
}
