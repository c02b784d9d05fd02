// Copyright 2026 The Raftwire Authors
// SPDX-License-Identifier: Apache-2.0
package io.raftwire.raft.node.internal.time;

import static org.assertj.core.api.Assertions.assertThat;

import com.google.protobuf.ByteString;
import io.raftwire.MemberId;
import io.raftwire.internal.LogLimiter;
import io.raftwire.raft.client.Codec;
import io.raftwire.raft.internal.concurrent.ElasticPool;
import io.raftwire.raft.node.Member;
import io.raftwire.raft.node.Members;
import io.raftwire.raft.node.StateMachine;
import io.raftwire.raft.node.internal.TestReplica;
import io.raftwire.raft.node.internal.apply.Applier;
import io.raftwire.raft.node.internal.apply.Item;
import io.raftwire.raft.node.internal.apply.UserCode;
import io.raftwire.raft.node.internal.peers.HostTransport;
import io.raftwire.raft.node.internal.peers.KnownUrls;
import io.raftwire.raft.node.internal.peers.Peers;
import io.raftwire.raft.node.internal.peers.RaftState;
import io.raftwire.raft.node.internal.proto.MemberReport;
import io.raftwire.raft.node.internal.proto.Notice;
import io.raftwire.raft.node.internal.runtime.HostConfig;
import io.raftwire.raft.node.internal.runtime.HostMemory;
import io.raftwire.raft.node.internal.runtime.HostMonitor;
import io.raftwire.raft.node.internal.runtime.RaftWorker;
import io.raftwire.raft.node.internal.runtime.RunningClock;
import io.raftwire.raft.node.internal.runtime.RunningGroups;
import io.raftwire.raft.node.internal.session.SessionBudget;
import io.raftwire.raft.node.spi.Environment;
import io.raftwire.raftpb.Entry;
import java.lang.reflect.Proxy;
import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import reactor.core.publisher.Mono;

/**
 * The replicated time on a leader, in milliseconds. The clocks are those of the voters, the
 * leader's first, and stand still; "?" is unknown. In a script, "log" applies an earlier leader's
 * timestamp, and a number lets monotonic time pass. The events are the appended timestamps, and the
 * responses.
 */
class TimekeeperTest implements StateMachine<Long, Long> {

  private final TestReplica replica = new TestReplica(1L, 2L, 3L);
  private final RaftState state = replica.state;
  private final HostConfig config = replica.node.settings();
  private final HostTransport transport =
      (HostTransport)
          Proxy.newProxyInstance(
              getClass().getClassLoader(),
              new Class<?>[] {HostTransport.class},
              (proxy, method, arguments) -> method.getReturnType() == long.class ? 0L : null);
  private final RunningGroups groups = new RunningGroups();
  private final HostMonitor monitor =
      new HostMonitor(
          config, List.of(new RaftWorker(config, new RunningClock(config), 0)), groups, null);
  private final Peers peers = new Peers(replica.node, transport, null, KnownUrls.NONE);
  private final Applier<Long, Long> applier =
      new Applier<>(
          replica.node,
          new Applier.Threads(
              config
                  .environment()
                  .newPool(
                      Environment.Pool.APPLY,
                      new ElasticPool.Limits(1, 1, Duration.ofDays(1), Duration.ofDays(1))),
              Runnable::run,
              Runnable::run),
          new SessionBudget(replica.node, new HostMemory(config, () -> 1), new LogLimiter()),
          groups.pace(),
          true,
          new UserCode<>(this, Codec.LONG, Codec.LONG),
          Mono.never(),
          Throwable::printStackTrace);
  private final Timekeeper timekeeper =
      new Timekeeper(
          replica.node, state, peers, new ClockWatch(config, monitor, groups), applier, true);
  private final List<Entry> unapplied = new ArrayList<>();
  private final List<String> events = new ArrayList<>();
  private Instant fired;
  private Optional<Instant> deadline = Optional.empty();

  @ParameterizedTest(name = "{0}")
  @CsvSource(
      delimiter = '|',
      textBlock =
          """
          the leader prefers its clock   | 6000 5000 5000       | lead, command                          | 6000
          unless it is ahead             | 6001 5000 4000       | lead, command                          | 5000
          or slow                        | 3999 5000 9000       | lead, command                          | 5000
          half is no majority            | 9000 9000 5000 4000  | lead, command                          | 5000
          an unknown clock counts as slow | 9000 5000 ?         | lead, command                          | 5000
          a majority must be known       | 5000 5000 ? ?        | lead, apply, command, reset            | waits WAIT
          but not to a follower          | 5000 ? ?             | follow, command                        | ''
          the time never goes back       | 5000 5000 5000       | log 9000, log 7000, lead, apply, time, command | =9000 9000
          it goes on, a tenth slower     | 5000 5000 5000       | log 9000, lead, apply, 1000, command   | 9900
          a late entry loses no time     | 5000 5000 5000       | log 9000, 1000, log 9100, lead, apply, time, command | =9100 9900
          a later one gains it           | 5000 5000 5000       | log 9000, 1000, log 9950, lead, apply, command | 9950
          a new leader applies its log first | 5000 5000 5000   | log 6001, lead, command, apply, command | waits 6001
          unless the clocks are near it  | 5000 5000 5000       | log 6000, lead, command                | 5000
          a deadline is not early        | 5000 5000 5000       | deadline 5001, lead, apply, tick       | ''
          it has one entry at a time     | 5000 5000 5000       | deadline 5000, lead, apply, tick, tick, command, apply, tick | due@5000 5000 due@5000
          in each term                   | 5000 5000 5000       | deadline 5000, lead, apply, tick, lead, ready, tick | due@5000 due@5000
          only a ready leader appends it | 5000 5000 5000       | deadline 5000, log 1, follow, tick, lead, tick | ''
          a wrong clock does not fire it | 9000 5000 5000       | deadline 8000, lead, apply, tick       | ''
          a reset sets the time back     | 5000 5000 5000       | log 6001, lead, apply, reset, reset, command, apply, reset, time, command | PROPOSED reset@5000 WAIT waits DONE =5000 5000
          unless it is near the clocks   | 5000 5000 5000       | log 6000, lead, apply, reset           | DONE
          a slow minority does not count | 9000 9000 1000       | log 9000, lead, apply, reset           | DONE
          a majority must agree          | 5000 3999 ?          | log 9000, lead, apply, reset           | WAIT
          within the tolerance           | 5000 4000 ?          | log 9000, lead, apply, reset           | PROPOSED reset@4000
          a transfer delays a reset      | 5000 5000 5000       | log 9000, lead, apply, transfer, reset | WAIT
          """)
  void script(String name, String clocks, String script, String expected) {
    monitor.start(transport);
    replica.onReady = ready -> ready.entries().forEach(this::appended);
    for (String step : script.split(", ", -1)) {
      report(clocks.split(" ", -1));
      String[] words = step.split(" ", 2);
      run(words[0], words[words.length - 1]);
      replica.process();
    }

    assertThat(String.join(" ", events)).isEqualTo(expected);
  }

  private void report(String[] clocks) {
    replica.wallMillis = Long.parseLong(clocks[0]);
    Map<MemberId, Member> voters = new TreeMap<>();
    for (int i = 0; i < clocks.length; i++) {
      MemberId id = MemberId.of(i + 1L);
      voters.put(id, Member.of(id, TestReplica.urls(id.value()), true));
      if (i > 0 && !clocks[i].equals("?")) {
        MemberReport.Builder report =
            MemberReport.newBuilder().setClockMillis(Long.parseLong(clocks[i]));
        monitor.add(id);
        monitor.receive(id, Notice.newBuilder().setReport(report).build());
      }
    }
    peers.update(new Members(voters, Set.of()), 1);
  }

  private void run(String action, String number) {
    switch (action) {
      case "follow" -> replica.follow();
      case "lead" -> replica.lead();
      case "transfer" -> state.raft.transferLeadership(2);
      case "ready" -> state.appliedTerm = state.term;
      case "log" ->
          apply(
              Entry.newBuilder()
                  .setIndex(1)
                  .setData(Timestamps.add(Long.parseLong(number), ByteString.EMPTY))
                  .build());
      case "apply" -> {
        unapplied.forEach(this::apply);
        unapplied.clear();
        state.appliedTerm = state.term;
      }
      case "command" -> {
        if (timekeeper.prepare()) {
          state.raft.propose(ByteString.copyFromUtf8("command"));
        } else {
          events.add("waits");
        }
      }
      case "deadline" -> deadline = Optional.of(Instant.ofEpochMilli(Long.parseLong(number)));
      case "tick" -> timekeeper.propose();
      case "reset" -> events.add(timekeeper.reset().getStatus().name());
      case "time" -> {
        run("deadline", "0");
        run("log", "0");
        events.add("=" + fired.toEpochMilli());
      }
      default -> replica.advance(Long.parseLong(action));
    }
  }

  private void appended(Entry entry) {
    unapplied.add(entry);
    ByteString data = entry.getData();
    if (!data.isEmpty()) {
      events.add(
          (Timestamps.isReset(data) ? "reset@" : Timestamps.isAlone(data) ? "due@" : "")
              + Timestamps.read(data));
    }
  }

  // The pool expects its task to start after the call that submits it.
  private void apply(Entry entry) {
    replica.timers.schedule(() -> applier.apply(List.of(new Item.Deadline(entry)), done -> {}));
  }

  @Override
  public Optional<Instant> nextDeadline() {
    return deadline;
  }

  @Override
  public void onDeadline(Context context) {
    fired = context.time();
  }

  @Override
  public Long apply(Long command, Context context) {
    return command;
  }

  @Override
  public SnapshotWriter snapshot() {
    return target -> {};
  }

  @Override
  public void restore(Path snapshot) {}
}
