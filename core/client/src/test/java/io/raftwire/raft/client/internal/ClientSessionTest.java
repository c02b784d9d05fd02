// Copyright 2026 The Raftwire Authors
// SPDX-License-Identifier: Apache-2.0
package io.raftwire.raft.client.internal;

import static org.assertj.core.api.Assertions.assertThat;

import com.google.protobuf.ByteString;
import io.raftwire.group.GroupRequest;
import io.raftwire.group.GroupRequest.Head;
import io.raftwire.group.GroupRequest.Kind;
import io.raftwire.group.GroupRequest.Session;
import io.raftwire.group.GroupResponse;
import io.raftwire.group.GroupResponse.Status;
import io.raftwire.group.QueryConsistency.Level;
import java.time.Duration;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.List;
import java.util.Queue;
import java.util.StringJoiner;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import reactor.core.publisher.Flux;
import reactor.core.publisher.Sinks;
import reactor.test.scheduler.VirtualTimeScheduler;

class ClientSessionTest {

  private static final GroupResponse OK = parse("OK");

  private final VirtualTimeScheduler time = VirtualTimeScheduler.create();
  private final ClientSession session =
      new ClientSession(7, this::route, time, Duration.ofSeconds(10), Long.MAX_VALUE);
  // The responses to the next commands. Later ones succeed.
  private final Queue<Flux<GroupResponse>> script = new ArrayDeque<>();
  private final List<Session> sent = new ArrayList<>();
  private final List<GroupResponse> responses = new ArrayList<>();
  private final Queue<Flux<GroupResponse>> locations = new ArrayDeque<>();
  private final List<GroupRequest.Query> queries = new ArrayList<>();
  private long located;

  private Flux<GroupResponse> route(GroupRequest request) {
    if (request.kind() == Kind.LOCATE) {
      GroupResponse found = new GroupResponse(Status.OK, false, null, ++located, 0, null);
      return locations.isEmpty() ? Flux.just(found) : locations.remove().defaultIfEmpty(found);
    }
    if (request instanceof GroupRequest.Query query) {
      queries.add(query);
      return Flux.just(OK);
    }
    sent.add(
        request instanceof GroupRequest.Close close
            ? close.session()
            : ((GroupRequest.Command) request).session());
    return script.isEmpty() ? Flux.just(OK) : script.remove();
  }

  /** Parses a status, which a question mark makes indeterminate. */
  private static GroupResponse parse(String text) {
    return GroupResponse.failure(Status.valueOf(text.replace("?", "")), text.endsWith("?"), "");
  }

  private Flux<GroupResponse> command() {
    return session.exchange(new GroupRequest.Command(Head.of(0), ByteString.EMPTY, 0, "", null));
  }

  /** One command is subscribed twice. */
  @ParameterizedTest(name = "{0}")
  @CsvSource({
    "OK,                       OK OK,                                  1",
    "COMMAND_REJECTED,         COMMAND_REJECTED COMMAND_REJECTED,      1",
    "REQUEST_ID_REUSED,        REQUEST_ID_REUSED REQUEST_ID_REUSED,    1",
    "RESULT_UNAVAILABLE?,      RESULT_UNAVAILABLE? RESULT_UNAVAILABLE?, 1",
    "OVERLOADED OK,            OVERLOADED OK,                          1 2",
    "TIMEOUT? OK,              TIMEOUT? OK,                            1 1",
    "TIMEOUT? OVERLOADED,      TIMEOUT? OVERLOADED?,                   1 1",
    "TIMEOUT? SESSION_EXPIRED, TIMEOUT? RESULT_UNAVAILABLE?,           1 1",
    "SESSION_EXPIRED?,         RESULT_UNAVAILABLE? RESULT_UNAVAILABLE?, 1",
    "SESSION_EXPIRED OK,       OK OK,                                  1 2"
  })
  void outcomes(String attempts, String expected, String sequences) {
    for (String attempt : attempts.split(" ", -1)) {
      script.add(Flux.just(parse(attempt)));
    }
    StringJoiner outcomes = new StringJoiner(" ");
    command()
        .repeat(1)
        .subscribe(each -> outcomes.add(each.status() + (each.indeterminate() ? "?" : "")));

    assertThat(outcomes).hasToString(expected);
    assertThat(sent)
        .extracting(each -> String.valueOf(each.sequence()))
        .containsExactly(sequences.split(" ", -1));
  }

  private Flux<GroupResponse> after(long seconds, GroupResponse... responses) {
    return Flux.just(responses).delaySubscription(Duration.ofSeconds(seconds), time);
  }

  @Test
  void concurrentCommandsLocateTheirGroupOnce() {
    locations.add(after(1));
    Flux.range(0, 256).flatMap(each -> command()).subscribe(responses::add);
    time.advanceTimeBy(Duration.ofSeconds(1));

    assertThat(responses).hasSize(256).containsOnly(OK);
    assertThat(located).isEqualTo(1);
  }

  @Test
  void commandsThatHaveNoTimeLeftDoNotLocateTheirGroupAgain() {
    locations.add(after(10, parse("NO_LEADER")));
    command().mergeWith(command()).subscribe(responses::add);
    time.advanceTimeBy(Duration.ofSeconds(10));

    assertThat(responses).hasSize(2).containsOnly(parse("NO_LEADER"));
    assertThat(located).isEqualTo(1);
  }

  @ParameterizedTest
  @CsvSource({"8, OK", "10, NO_LEADER"})
  void aCommandThatJoinsARequestForTheIndexHasItsOwnTimeout(long seconds, Status expected) {
    locations.add(after(10, parse("NO_LEADER")));
    locations.add(after(seconds));
    command().subscribe(responses::add);
    time.advanceTimeBy(Duration.ofSeconds(9));
    command().subscribe(responses::add);
    time.advanceTimeBy(Duration.ofSeconds(10));

    assertThat(responses)
        .extracting(GroupResponse::status)
        .containsExactly(Status.NO_LEADER, expected);
  }

  @Test
  void aSubscriptionAfterACancellationJoinsTheAttempt() {
    Sinks.One<GroupResponse> pending = Sinks.one();
    script.add(pending.asMono().flux());
    Flux<GroupResponse> command = command();
    command.subscribe().dispose();
    command.subscribe(responses::add);
    pending.tryEmitValue(OK).orThrow();

    assertThat(sent).hasSize(1);
    assertThat(responses).containsExactly(OK);
  }

  @Test
  void aCallerThatCannotReturnReleasesItsCommandWhenItCancels() {
    Sinks.One<GroupResponse> pending = Sinks.one();
    script.add(pending.asMono().flux());
    session
        .exchangeOnce(new GroupRequest.Command(Head.of(0), ByteString.EMPTY, 0, "", null))
        .subscribe()
        .dispose();
    command().subscribe();

    assertThat(pending.currentSubscriberCount()).isZero();
    assertThat(sent.get(1).floor()).isEqualTo(2);
  }

  @Test
  void anOldIndexIsRenewedOnlyForANewCommand() {
    script.add(Flux.just(parse("TIMEOUT?")));
    Flux<GroupResponse> first = command();
    first.subscribe();
    time.advanceTimeBy(Session.TIMEOUT);
    command().subscribe();
    first.subscribe();
    command().subscribe();

    assertThat(sent)
        .containsExactly(
            new Session(7, 1, 1, 1),
            new Session(7, 2, 1, 2),
            new Session(7, 1, 1, 1),
            new Session(7, 3, 3, 2));
  }

  @Test
  void aResponseRenewsTheIndex() {
    script.add(Flux.just(withIndex(Status.OK, 40)));
    command().subscribe();
    command().subscribe();

    assertThat(sent).extracting(Session::issuedAt).containsExactly(1L, 40L);
  }

  @Test
  void aSessionIsRenewedOnlyAFewTimesForOneCommand() {
    IntStream.range(0, 10).forEach(i -> script.add(Flux.just(parse("SESSION_EXPIRED"))));
    command().subscribe(responses::add);

    assertThat(sent).hasSize(4);
    assertThat(responses).extracting(GroupResponse::status).containsExactly(Status.SESSION_EXPIRED);
  }

  @Test
  void onlyAStaleQueryWaitsForTheLatestResult() {
    query(Level.STALE);
    script.add(Flux.just(withIndex(Status.OK, 40)));
    script.add(Flux.just(withIndex(Status.OK, 30)));
    script.add(Flux.just(withIndex(Status.NO_LEADER, 50)));
    Flux.defer(this::command).repeat(2).subscribe();
    query(Level.STALE);
    query(Level.LEASE);

    assertThat(queries).extracting(GroupRequest.Query::minIndex).containsExactly(0L, 40L, 0L);
  }

  private void query(Level consistency) {
    session
        .exchange(new GroupRequest.Query(Head.of(0), ByteString.EMPTY, 0, consistency, 0))
        .subscribe();
  }

  private static GroupResponse withIndex(Status status, long index) {
    return new GroupResponse(status, false, null, index, 0, null);
  }

  @Test
  void aCommandThatIsNeverRetriedReleasesTheFloor() {
    script.add(Flux.just(parse("TIMEOUT?")));
    Flux.defer(this::command).repeat(Session.WINDOW).subscribe();

    assertThat(sent.get(Session.WINDOW / 2 + 1).floor()).isEqualTo(1);
    assertThat(sent.get(Session.WINDOW / 2 + 2).floor()).isEqualTo(Session.WINDOW / 2 + 3);
    assertThat(sent.get(Session.WINDOW).floor()).isEqualTo(Session.WINDOW + 1);
  }

  @Test
  void aRetryThatIsRunningKeepsTheFloor() {
    script.add(Flux.just(parse("TIMEOUT?")));
    script.add(Flux.never());
    command().repeat(1).subscribe();
    Flux.defer(this::command).repeat(Session.WINDOW * 3 / 4).subscribe();

    assertThat(sent).extracting(Session::floor).containsOnly(1L);
  }

  @Test
  void aLateRetryDoesNotLowerTheFloorAgain() {
    script.add(Flux.just(parse("TIMEOUT?")));
    Flux<GroupResponse> first = command();
    first.subscribe();
    Flux.defer(this::command).repeat(Session.WINDOW / 2 + 1).subscribe();
    script.add(Flux.never());
    first.subscribe();
    command().subscribe();

    Session last = sent.get(sent.size() - 1);
    assertThat(last.floor()).isEqualTo(last.sequence());
  }

  @Test
  void aPendingCommandLimitsItsSuccessors() {
    script.add(Flux.never());
    command().subscribe();
    Flux.defer(this::command).repeat(Session.WINDOW - 1).last().subscribe(responses::add);

    assertThat(sent).hasSize(Session.WINDOW);
    assertThat(responses).extracting(GroupResponse::status).containsExactly(Status.OVERLOADED);
  }

  @Test
  void pendingCommandsHaveAMaxSizeWhichASingleOneMayExceed() {
    ClientSession bounded = new ClientSession(7, this::route, time, Duration.ofSeconds(10), 10);
    GroupRequest large =
        new GroupRequest.Command(Head.of(0), ByteString.copyFrom(new byte[11]), 0, "", null);
    Flux<GroupResponse> unknown = bounded.exchange(large);
    script.add(Flux.just(parse("TIMEOUT?")));
    unknown.subscribe();
    Sinks.One<GroupResponse> slow = Sinks.one();
    script.add(slow.asMono().flux());
    bounded.exchange(large).subscribe();

    bounded.exchange(large).subscribe(responses::add);
    unknown.subscribe(responses::add);
    slow.tryEmitValue(OK);
    bounded.exchange(large).subscribe(responses::add);

    assertThat(responses)
        .extracting(one -> one.status() + (one.indeterminate() ? "?" : ""))
        .containsExactly("OVERLOADED", "OVERLOADED?", "OK");
    assertThat(sent).extracting(Session::sequence).containsExactly(1L, 2L, 3L);
  }
}
