// Copyright 2026 The Raftwire Authors
// SPDX-License-Identifier: Apache-2.0
package io.raftwire.raft.driver;

import static org.assertj.core.api.Assertions.assertThat;

import com.google.protobuf.ByteString;
import io.raftwire.MemberId;
import io.raftwire.PeerUrls;
import io.raftwire.Raft.SnapshotStatus;
import io.raftwire.raft.LogWrite;
import io.raftwire.raft.MemoryStorage;
import io.raftwire.raft.RaftConfig;
import io.raftwire.raft.RaftRole;
import io.raftwire.raft.RaftStatus;
import io.raftwire.raftpb.Message;
import io.raftwire.raftpb.MessageType;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collection;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import java.util.function.Consumer;
import java.util.function.Predicate;
import reactor.core.Disposable;
import reactor.core.publisher.Flux;
import reactor.core.publisher.Mono;
import reactor.core.scheduler.Scheduler;
import reactor.test.scheduler.VirtualTimeScheduler;

/** Members that are composed as in the guide, in virtual time. Their state counts the commands. */
final class VirtualCluster {

  static final ByteString DATA = ByteString.copyFromUtf8("data");

  final VirtualTimeScheduler time = VirtualTimeScheduler.create();
  Consumer<RaftConfig.Builder> settings = config -> {};
  long catchUpEntries;
  boolean usesCommands;
  Predicate<Message> lost = message -> false;

  final Map<MemberId, PeerUrls> founders = new TreeMap<>();
  private final Map<Long, Member> members = new TreeMap<>();

  private final List<Runnable> overdue = new ArrayList<>();
  private boolean paused;

  // The timers that become due during a pause all fire after it, as on a real executor.
  private final Scheduler threads =
      new Scheduler() {
        @Override
        public Disposable schedule(Runnable task) {
          return time.schedule(task);
        }

        @Override
        public Disposable schedule(Runnable task, long delay, TimeUnit unit) {
          return time.schedule(() -> due(task), delay, unit);
        }

        @Override
        public Disposable schedulePeriodically(
            Runnable task, long delay, long period, TimeUnit unit) {
          return time.schedulePeriodically(() -> due(task), delay, period, unit);
        }

        @Override
        public Worker createWorker() {
          throw new UnsupportedOperationException();
        }
      };

  private void due(Runnable task) {
    if (paused) {
      overdue.add(task);
    } else {
      task.run();
    }
  }

  /** Lets time pass while no member runs. */
  void pauseAll(long millis) {
    paused = true;
    pass(millis);
    paused = false;
    overdue.forEach(time::schedule);
    overdue.clear();
  }

  static PeerUrls url(long id) {
    return PeerUrls.of("http://member-" + id + ":1");
  }

  /** Founds the cluster, and returns member 1, which has the shortest election timeout. */
  Member elect(int size) {
    found(size);
    pass(2_000);
    assertThat(get(1).leads()).isTrue();
    return get(1);
  }

  void found(int size) {
    for (long id = 1; id <= size; id++) {
      founders.put(MemberId.of(id), url(id));
    }
    founders.keySet().forEach(id -> get(id.value()).start());
    get(1).raft.found(founders).subscribe();
  }

  /** Returns a member, which is not started if it is new. */
  Member get(long id) {
    return members.computeIfAbsent(id, Member::new);
  }

  Collection<Member> all() {
    return members.values();
  }

  void pass(long millis) {
    time.advanceTimeBy(Duration.ofMillis(millis));
  }

  final class Member {
    final MemberId id;
    MemoryStorage storage = new MemoryStorage();
    final List<Message> sent = new ArrayList<>();
    final List<LogWrite> saved = new ArrayList<>();
    final List<Committed> applied = new ArrayList<>();
    RaftDriver raft;
    Commands<String, Long> commands;
    final List<String> values = new ArrayList<>();
    final List<Long> positions = new ArrayList<>();
    CompletableFuture<Void> running;
    Commands.Decoder<String> decoder = ByteString::toStringUtf8;
    long count;
    int restores;

    // The faults. A stage waits for its Mono before each call.
    Mono<?> beforeSave = Mono.empty();
    Mono<?> beforeApply = Mono.empty();
    Mono<?> transfer = Mono.empty();
    long commandMillis;
    long saveMillisPerEntry;
    boolean partitioned;
    int snapshotEvery = Integer.MAX_VALUE;

    private long snapshotIndex;

    private Member(long id) {
      this.id = MemberId.of(id);
    }

    Member start() {
      RaftDriver.Builder builder =
          RaftDriver.builder(id, storage)
              .scheduler(threads)
              .snapshotCatchUpEntries(catchUpEntries)
              .config(config -> config.electionJitter(bound -> 2 * (int) id.value() - 1))
              .config(settings);
      raft = builder.build();
      commands = usesCommands ? Commands.create(raft, decoder) : null;
      count = 0;
      running =
          Mono.when(
                  raft.messages().doOnNext(this::send),
                  raft.saveWith(write -> beforeSave.then(save(write))),
                  raft.applyWith(
                      work ->
                          beforeApply.then(commandDelay(work)).then(Mono.defer(() -> apply(work)))))
              .toFuture();
      return this;
    }

    Member restartEmpty() {
      stop();
      storage = new MemoryStorage();
      snapshotIndex = 0;
      return start();
    }

    private Mono<?> commandDelay(Committed work) {
      return commandMillis == 0 ? Mono.empty() : delay(commandMillis * work.commandCount());
    }

    private Mono<Void> save(LogWrite write) {
      Mono<?> latency =
          saveMillisPerEntry == 0
              ? Mono.empty()
              : delay(saveMillisPerEntry * write.entries().size());
      return latency.then(storage.save(write)).doOnSuccess(done -> saved.add(write));
    }

    private Mono<Void> apply(Committed work) {
      applied.add(work);
      if (work.snapshot().isPresent()) {
        count = Long.parseLong(work.snapshot().get().read().toStringUtf8());
        restores++;
      }
      if (commands == null) {
        count += work.commands().size();
      } else {
        for (Command<String, Long> command : commands.in(work)) {
          values.add(command.value());
          positions.add(command.position());
          command.complete(++count);
        }
      }
      return work.index() - snapshotIndex < snapshotEvery ? Mono.empty() : snapshot();
    }

    Mono<Void> snapshot() {
      Committed last = applied.get(applied.size() - 1);
      snapshotIndex = last.index();
      return storage.createSnapshot(last.checkpoint(), ByteString.copyFromUtf8("" + count));
    }

    private void send(Message message) {
      sent.add(message);
      Member to = get(message.getTo());
      boolean dropped = partitioned || to.partitioned || to.raft == null || lost.test(message);
      Mono<Void> delivery = dropped ? Mono.empty() : Mono.defer(() -> to.raft.process(message));
      if (message.getType() == MessageType.MsgSnap) {
        to.transfer
            .then(delivery)
            .subscribe(
                null,
                failed -> raft.reportSnapshot(to.id, SnapshotStatus.FAILURE),
                () -> raft.reportSnapshot(to.id, SnapshotStatus.FINISH));
      } else {
        delivery.onErrorComplete().subscribe();
      }
    }

    Mono<Long> delay(long millis) {
      return Mono.delay(Duration.ofMillis(millis), time);
    }

    /** Proposes commands at a rate of 100 per second. */
    void write(int commands) {
      for (int i = 0; i < commands; i++) {
        raft.propose(DATA).toFuture();
        pass(10);
      }
    }

    /** Proposes commands at once. */
    void burst(int commands) {
      time.schedule(
          () -> Flux.range(0, commands).flatMap(i -> raft.propose(DATA), commands).subscribe());
    }

    long sent(MessageType type) {
      return sent.stream().filter(message -> message.getType() == type).count();
    }

    RaftStatus status() {
      return raft.status().block();
    }

    boolean leads() {
      return status().softState().role() == RaftRole.LEADER;
    }

    ClusterMembers members() {
      return raft.members().blockFirst();
    }

    void stop() {
      raft.stop().block();
    }
  }
}
