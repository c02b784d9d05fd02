// Copyright 2026 The Raftwire Authors
// SPDX-License-Identifier: Apache-2.0
package io.raftwire.raft.node.internal.apply;

import static org.assertj.core.api.Assertions.assertThat;

import io.raftwire.raft.client.RequestException;
import io.raftwire.raft.internal.concurrent.SerialExecutor;
import io.raftwire.raft.node.internal.TestReplica;
import java.time.Duration;
import java.util.ArrayDeque;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Queue;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import reactor.core.Disposable;
import reactor.core.publisher.Flux;

/**
 * Watches of a number that starts at 0. In a script, a number lets milliseconds pass, and "cost"
 * sets those of a query. A watch is stale after 50 ticks. The events are the signals; the letter of
 * a watch alone is a query that gave none, and a slash separates two turns of the apply thread.
 */
class WatchesTest {

  private final TestReplica replica = new TestReplica();
  private final Queue<Runnable> turns = new ArrayDeque<>();
  private final SerialExecutor thread =
      new SerialExecutor(turns::add, () -> this.watches.run(), Throwable::printStackTrace);
  private final Watches watches = new Watches(replica.node, thread, cause -> {});
  private final Map<String, Disposable> subscriptions = new HashMap<>();
  private final StringBuilder events = new StringBuilder();
  private int value;
  private int cost;

  @ParameterizedTest(name = "{0}")
  @CsvSource(
      delimiter = '|',
      textBlock =
          """
          only changes are emitted        | add a, set 1, set 1, set 2                     | a=0 / a=1 / a / a=2
          quick queries share a turn      | add a b, set 1                                 | a=0 b=0 / a=1 b=1
          slow ones let commands pass     | add a b, cost 1, set 1, 9                      | a=0 b=0 / a=1 / b=1
          they rest nine times as long    | add a b, cost 1, set 1, 8, add c, 1            | a=0 b=0 / a=1 / c=1 / b=1
          but at most for a tick          | add a b, cost 50, set 1, 100                   | a=0 b=0 / a=1 / b=1
          a change in a pass is not lost  | add a b, cost 1, set 1, set 2, cost 0, 9       | a=0 b=0 / a=1 / b=2 / a=2
          a change in a rest is not lost  | add a, cost 1, set 1, set 2, set 3, 9, 9       | a=0 / a=1 / a=3
          a cancelled one no longer runs  | add a b c, cost 1, set 1, cancel b, 9          | a=0 b=0 c=0 / a=1 / c=1
          a failure ends only its watch   | add a, set -1, set 1, add b                    | a=0 / a!NullPointerException / b=1
          a member may lag for a while    | add a, lagging 50, ready 1, lagging 50, set 1  | a=0 / a=1
          but not for longer              | add a, lagging 51, add b, lagging 50           | a=0 / !TIMEOUT / b=0
          nor be without a leader         | add a, alone 51                                | a=0 / !NO_LEADER
          closing also fails later ones   | add a, close, add b                            | a=0 / !NOT_RUNNING / !NOT_RUNNING
          """)
  void script(String name, String script, String expected) {
    for (String step : script.split(", ", -1)) {
      String[] words = step.split(" ", 2);
      run(words[0], words[words.length - 1]);
      events.append(" /");
      while (!turns.isEmpty()) {
        turns.remove().run();
        events.append(" /");
      }
    }

    assertThat(events.toString().replaceAll("( /)+", " /").replaceAll("^( /)? | /$", ""))
        .isEqualTo(expected);
  }

  private void run(String action, String argument) {
    switch (action) {
      case "add" -> List.of(argument.split(" ", -1)).forEach(this::add);
      case "cancel" -> subscriptions.get(argument).dispose();
      case "set" -> {
        value = Integer.parseInt(argument);
        watches.changed();
        thread.wake();
      }
      case "cost" -> cost = Integer.parseInt(argument);
      case "ready", "lagging", "alone" -> {
        for (int i = Integer.parseInt(argument); i > 0; i--) {
          watches.tick(!action.equals("alone"), action.equals("ready"));
        }
      }
      case "close" ->
          watches.close(new RequestException(RequestException.Reason.NOT_RUNNING, false, "", null));
      default -> {
        replica.advance(Long.parseLong(action));
        replica.timers.advanceTimeBy(Duration.ofMillis(Long.parseLong(action)));
      }
    }
  }

  private void add(String name) {
    Flux<Integer> values = Flux.create(sink -> watches.add(sink, () -> query(name)));
    subscriptions.put(
        name,
        values.subscribe(
            next -> events.append("=").append(next),
            e ->
                events.append(
                    e instanceof RequestException known
                        ? " !" + known.reason()
                        : "!" + e.getClass().getSimpleName())));
  }

  private Integer query(String name) {
    events.append(" ").append(name);
    replica.advance(cost);
    return value < 0 ? null : value;
  }
}
