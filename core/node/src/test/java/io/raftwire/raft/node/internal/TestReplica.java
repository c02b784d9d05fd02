// Copyright 2026 The Raftwire Authors
// SPDX-License-Identifier: Apache-2.0
package io.raftwire.raft.node.internal;

import io.raftwire.MemberId;
import io.raftwire.PeerUrls;
import io.raftwire.internal.LogLimiter;
import io.raftwire.raft.MemoryStorage;
import io.raftwire.raft.RaftConfig;
import io.raftwire.raft.RawNode;
import io.raftwire.raft.Ready;
import io.raftwire.raft.node.internal.concurrent.SupervisedEnvironment;
import io.raftwire.raft.node.internal.peers.RaftState;
import io.raftwire.raft.node.internal.runtime.Addressing;
import io.raftwire.raft.node.internal.runtime.HostConfig;
import io.raftwire.raft.node.internal.runtime.NodeContext;
import io.raftwire.raft.node.internal.runtime.OwnId;
import io.raftwire.raft.node.spi.Environment;
import io.raftwire.raft.node.spi.HostRecorder;
import io.raftwire.raft.node.spi.NodeRecorder;
import io.raftwire.raftpb.HardState;
import io.raftwire.raftpb.Message;
import io.raftwire.raftpb.MessageType;
import io.raftwire.raftpb.Snapshot;
import io.raftwire.raftpb.SnapshotMetadata;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.SplittableRandom;
import java.util.concurrent.TimeUnit;
import java.util.function.Consumer;
import java.util.random.RandomGenerator;
import org.slf4j.event.Level;
import reactor.core.scheduler.Scheduler;
import reactor.test.scheduler.VirtualTimeScheduler;

/** Member 1 without threads or I/O. A tick is 100 ms, and the election timeout is one second. */
public final class TestReplica implements Environment, NodeRecorder {

  public final List<Event> events = new ArrayList<>();
  public final MemoryStorage storage = new MemoryStorage();
  public final Map<String, Integer> limits = new HashMap<>();
  public final VirtualTimeScheduler timers = VirtualTimeScheduler.create();
  public final NodeContext node;
  public final RaftState state;
  public Consumer<Ready> onReady = ready -> {};
  public long wallMillis;
  private final RandomGenerator random = new SplittableRandom(1);
  // The clock overflows after half a second, as System.nanoTime() may.
  private long now = Long.MAX_VALUE - TimeUnit.MILLISECONDS.toNanos(500);

  /** Creates a follower that has applied index 1, or one without a log if there are no voters. */
  public TestReplica(Long... voters) {
    this(10, false, voters);
  }

  /** Creates such a follower with another election timeout, or one that may fall asleep. */
  public TestReplica(int electionTicks, boolean quiescence, Long... voters) {
    this(electionTicks, quiescence, 1000, voters);
  }

  private TestReplica(int electionTicks, boolean quiescence, int requestIds, Long[] voters) {
    node = context(electionTicks, quiescence, requestIds);
    SnapshotMetadata.Builder snapshot = SnapshotMetadata.newBuilder();
    if (voters.length > 0) {
      snapshot.setIndex(1).setTerm(1).getConfStateBuilder().addAllVoters(List.of(voters));
      storage.applySnapshot(Snapshot.newBuilder().setMetadata(snapshot).build());
      storage.setHardState(HardState.newBuilder().setTerm(1).setCommit(1).build());
    }
    RaftConfig raft =
        RaftConfig.builder(1, storage, bound -> 0)
            .electionTicks(electionTicks)
            .applied(snapshot.getIndex())
            .build();
    state = new RaftState(new RawNode(raft), storage.hardState(), snapshot.build());
  }

  /** Returns a member without a log that has a setting of retainedRequestIds. */
  public static TestReplica retaining(int requestIds) {
    return new TestReplica(10, false, requestIds, new Long[0]);
  }

  /** Follows another leader, 2 or 3, in the next term. */
  public void follow() {
    receive(MessageType.MsgHeartbeat, state.leader == 2 ? 3 : 2, state.term + 1, 0);
  }

  /** Becomes the leader, with the vote of member 2. */
  public void lead() {
    follow();
    receive(MessageType.MsgTimeoutNow, state.leader, state.term, 0);
    receive(MessageType.MsgVoteResp, 2, state.term, 0);
  }

  public void receive(MessageType type, long from, long term, long index) {
    state.raft.step(
        Message.newBuilder()
            .setType(type)
            .setFrom(from)
            .setTo(1)
            .setTerm(term)
            .setIndex(index)
            .build());
    process();
  }

  public void process() {
    while (state.raft.hasReady()) {
      Ready ready = state.raft.ready();
      state.update(ready);
      storage.append(ready.entries());
      onReady.accept(ready);
      state.raft.advance();
    }
  }

  private NodeContext context(int electionTicks, boolean quiescence, int requestIds) {
    OwnId id = OwnId.of(MemberId.of(1));
    HostConfig config =
        new HostConfig(
            id,
            "host",
            Level.DEBUG,
            new LogLimiter(),
            Addressing.BY_HOST,
            Path.of("unused"),
            null,
            urls(1),
            "test",
            0,
            Duration.ofMillis(100),
            Duration.ofMillis(100L * electionTicks),
            Duration.ofSeconds(5),
            1 << 20,
            64 << 20,
            4 << 20,
            requestIds,
            1000,
            Duration.ZERO,
            100,
            Duration.ZERO,
            64 << 20,
            1,
            1,
            true,
            false,
            quiescence,
            HostRecorder.NONE,
            null,
            null,
            new SupervisedEnvironment(this, "test"));
    return new NodeContext(
        config, 0, id, urls(1), 1, this, member -> Path.of("unused"), "replace it");
  }

  public static PeerUrls urls(long address) {
    return PeerUrls.parse("http://host" + address + ":2380");
  }

  public void advance(long millis) {
    now += TimeUnit.MILLISECONDS.toNanos(millis);
  }

  @Override
  public long nanoTime() {
    return now;
  }

  @Override
  public Scheduler scheduler(Pool pool) {
    return timers;
  }

  @Override
  public long currentTimeMillis() {
    return wallMillis;
  }

  @Override
  public int limit(String name, int usual) {
    return limits.getOrDefault(name, usual);
  }

  @Override
  public RandomGenerator random() {
    return random;
  }

  @Override
  public void event(Event event) {
    events.add(event);
  }
}
