// Copyright 2026 The Raftwire Authors
// SPDX-License-Identifier: Apache-2.0
package io.raftwire.raft.client.internal;

import static org.assertj.core.api.Assertions.assertThat;

import com.google.protobuf.ByteString;
import io.raftwire.group.GroupRequest;
import io.raftwire.group.GroupRequest.Head;
import io.raftwire.group.GroupRequest.Session;
import io.raftwire.group.GroupResponse;
import io.raftwire.group.GroupResponse.Status;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.concurrent.atomic.AtomicInteger;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import reactor.core.Disposable;
import reactor.core.publisher.Flux;
import reactor.core.publisher.Sinks;
import reactor.core.scheduler.Schedulers;
import reactor.test.scheduler.VirtualTimeScheduler;

/**
 * A step lets the producer emit letters ("+abc"), responds to a letter's attempt ("a=OK"), or waits
 * some milliseconds. A question mark means indeterminate. The events are the attempts, as
 * "letter#sequence&lt;predecessor", and the subscriber's signals in capitals.
 */
class OrderedCommandsTest {

  private final VirtualTimeScheduler time = VirtualTimeScheduler.create();
  private final ClientSession session =
      new ClientSession(7, this::route, time, Duration.ofSeconds(8), Long.MAX_VALUE);
  private final Sinks.Many<GroupRequest.Command> producer =
      Sinks.many().unicast().onBackpressureBuffer();
  private final Map<String, Sinks.One<GroupResponse>> pending = new HashMap<>();
  private final List<String> events = new ArrayList<>();

  @ParameterizedTest(name = "{0}")
  @CsvSource(
      delimiter = '|',
      textBlock =
          """
          the window doubles          | +abcdefg a=OK b=OK c=OK          | a#1 A b#2 c#3<2 B d#4<3 e#5<4 C f#6<5 g#7<6
          but not with slow results   | +abcd 1000 a=OK 999 b=OK         | a#1 A b#2 B c#3 d#4<3
          and then it shrinks         | +abcde a=OK 1000 b=OK c=OK       | a#1 A b#2 c#3<2 B C d#4
          results keep their order    | +abc a=OK c=OK b=OK end          | a#1 A b#2 c#3<2 B C done
          a result ends the reference | +a a=OK +b                       | a#1 A b#2
          an overtaker is renumbered  | +abcd a=OK c=OUT_OF_ORDER b=OK c=OK | a#1 A b#2 c#3<2 B c#4 C d#5
          even after a doubt          | +abc a=OK c=TIMEOUT? b=OK c=OUT_OF_ORDER c=OK | a#1 A b#2 c#3<2 B c#3 c#4 C
          and after a failover        | +a a=OUT_OF_ORDER? a=TIMEOUT     | a#1 a#2 TIMEOUT
          an overload pauses          | +abc a=OK b=OVERLOADED c=OUT_OF_ORDER 49 note 1 b=OK | a#1 A b#2 c#3<2 note b#4 B c#5
          after all have responded    | +abc a=OK b=HOST_OVERLOADED 99 note c=OUT_OF_ORDER 50 | a#1 A b#2 c#3<2 note b#4
          a doubt keeps its number    | +a a=OVERLOADED? 50              | a#1 a#1
          a result is not requested twice | +abc a=OK c=OK b=OVERLOADED? 50 b=OK | a#1 A b#2 c#3<2 b#2 B C
          only the oldest times out   | +abc a=OK c=TIMEOUT? b=OK c=TIMEOUT? +d | a#1 A b#2 c#3<2 B c#3 TIMEOUT?
          a failure needs no others   | +abcd a=OK b=FORBIDDEN c=OUT_OF_ORDER | a#1 A b#2 c#3<2 FORBIDDEN
          a lost outcome is final     | +abcd a=OK c=RESULT_UNAVAILABLE? b=OK | a#1 A b#2 c#3<2 B RESULT_UNAVAILABLE?
          a rejection comes last      | +ab a=COMMAND_REJECTED +c b=OK   | a#1 b#2 B COMMAND_REJECTED
          also before a failure       | +abc a=COMMAND_REJECTED b=OK c=OUT_OF_ORDER c=NO_LEADER | a#1 b#2 c#3<2 B c#4 COMMAND_REJECTED
          unless that is in doubt     | +ab a=COMMAND_REJECTED b=TIMEOUT? | a#1 b#2 TIMEOUT?
          the producer's error is last | +ab fail a=OK b=OK              | a#1 A b#2 B error
          but not before a rejection  | +a fail a=COMMAND_REJECTED       | a#1 COMMAND_REJECTED
          a stop fails an idle stream | +a a=OK stop                     | a#1 A NOT_RUNNING
          and ends a pause            | +a a=OVERLOADED stop a=NOT_RUNNING | a#1 a#2 NOT_RUNNING
          but spares a finished one   | +a end stop a=OK                 | a#1 A done
          a cancellation sends no more | +ab cancel a=OK                 | a#1
          """)
  void sends(String name, String steps, String expected) {
    Disposable subscription = subscribe();
    for (String step : steps.split(" +", -1)) {
      switch (step) {
        case "end" -> producer.tryEmitComplete().orThrow();
        case "fail" -> producer.tryEmitError(new IllegalStateException()).orThrow();
        case "stop" -> session.stop();
        case "cancel" -> subscription.dispose();
        case "note" -> events.add(step);
        default -> run(step);
      }
    }

    assertThat(String.join(" ", events)).isEqualTo(expected);
  }

  @Test
  void theWindowHasALimit() {
    subscribe();
    for (int i = 0; i < 1000; i++) {
      producer.tryEmitNext(command(String.valueOf(i))).orThrow();
    }
    for (int i = 0; i < 400; i++) {
      run(i + "=OK");
    }

    assertThat(pending).hasSize(256);
  }

  @Test
  void theProducerWaitsWhileItsCommandsExceedFourMebibytes() {
    AtomicInteger taken = new AtomicInteger();
    Flux<GroupRequest.Command> commands =
        Flux.range(0, 100)
            .doOnNext(any -> taken.incrementAndGet())
            .map(number -> command(large(number)));
    session.exchangeAll(commands, Schedulers.immediate()).subscribe();
    assertThat(taken).hasValue(5);

    for (int i = 0; i < 5; i++) {
      pending.remove(large(i)).tryEmitValue(GroupResponse.ok(null)).orThrow();
    }
    assertThat(taken).hasValue(10);
  }

  private static String large(int number) {
    return String.valueOf(number % 10).repeat(1 << 20);
  }

  private Disposable subscribe() {
    return session
        .exchangeAll(producer.asFlux(), Schedulers.immediate())
        .doOnNext(one -> events.add(describe(one)))
        .last()
        .subscribe(
            last -> {
              if (last.isOk()) {
                events.add("done");
              }
            },
            error -> events.add("error"));
  }

  private static String describe(GroupResponse response) {
    return response.isOk()
        ? response.message().toUpperCase(Locale.ROOT)
        : response.status() + (response.indeterminate() ? "?" : "");
  }

  private void run(String step) {
    String[] parts = step.split("=", 2);
    if (parts.length == 2) {
      Status status = Status.valueOf(parts[1].replace("?", ""));
      pending
          .remove(parts[0])
          .tryEmitValue(GroupResponse.failure(status, step.endsWith("?"), parts[0]))
          .orThrow();
    } else if (step.startsWith("+")) {
      // A producer that was cancelled ignores its values.
      step.chars().skip(1).forEach(c -> producer.tryEmitNext(command(Character.toString(c))));
    } else {
      time.advanceTimeBy(Duration.ofMillis(Long.parseLong(step)));
    }
  }

  private static GroupRequest.Command command(String name) {
    return new GroupRequest.Command(Head.of(0), ByteString.copyFromUtf8(name), 0, "", null);
  }

  private Flux<GroupResponse> route(GroupRequest request) {
    if (!(request instanceof GroupRequest.Command command)) {
      return Flux.just(new GroupResponse(Status.OK, false, null, 1, 0, null));
    }
    Session number = command.session();
    String name = command.body().toStringUtf8();
    events.add(name + "#" + number.sequence() + (number.after() == 0 ? "" : "<" + number.after()));
    Sinks.One<GroupResponse> response = Sinks.one();
    pending.put(name, response);
    return response.asMono().flux();
  }
}
