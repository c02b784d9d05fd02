// Copyright 2026 The Raftwire Authors
// SPDX-License-Identifier: Apache-2.0
package io.raftwire.raft.node.internal.snapshot;

import static java.util.Objects.requireNonNull;

import com.google.protobuf.ByteString;
import io.netty.buffer.ByteBuf;
import io.raftwire.MemberId;
import io.raftwire.internal.LogLimiter;
import io.raftwire.raft.node.internal.concurrent.Permits;
import io.raftwire.raft.node.internal.foreign.ClusterMode;
import io.raftwire.raft.node.internal.peers.Peers;
import io.raftwire.raft.node.internal.peers.RaftState;
import io.raftwire.raft.node.internal.proto.Notice;
import io.raftwire.raft.node.internal.runtime.NodeContext;
import io.raftwire.raft.node.internal.runtime.Volume;
import io.raftwire.raft.node.spi.Environment;
import io.raftwire.raft.node.spi.NodeRecorder;
import io.raftwire.raft.storage.internal.snapshot.Inventory;
import io.raftwire.raft.storage.internal.snapshot.SnapshotDirectory;
import io.raftwire.raftpb.ConfState;
import io.raftwire.raftpb.Message;
import io.raftwire.raftpb.Snapshot;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;
import reactor.core.publisher.Flux;

/**
 * Sends snapshots to the members that need one, and keeps the log that follows for them. A transfer
 * starts only with one of the host's permits, so no timeout runs while it waits for one. Before
 * each attempt, a Raftwire member is asked for its {@link Inventory}. Accessed on the Raft thread.
 */
public final class SnapshotReplicator {

  private static final Logger log = LoggerFactory.getLogger(SnapshotReplicator.class);

  // The election timeouts that a member may go without progress after a snapshot, as in etcd.
  private static final int CATCH_UP_TIME = 30;
  private static final int MAX_FAILED_ATTEMPTS = 3;

  // In election timeouts: the longest delay after a failed transfer.
  private static final int MAX_BACKOFF = 16;

  /**
   * When a transfer asks for its permit. The snapshot of a store is a copy beside that store, so a
   * host would fill its volume if each group took one and then waited for its turn.
   */
  enum Turn {
    AFTER_SNAPSHOT,
    BEFORE_SNAPSHOT,
    /** Also before the snapshot, and only one such transfer of a host runs at a time. */
    EXCLUSIVE,
    /** This member's state differs from a majority's. */
    NEVER
  }

  private record Transfer(long index, AtomicLong bytes, long startedAt) {}

  /** Keeps the log for a member, from the start of a transfer until the member has caught up. */
  private static final class Hold {
    // The snapshot, until it has arrived.
    @Nullable Snapshot unfinished;
    // The member needs the entries after this index.
    long index;
    long progressAt;
    long lagAtArrival;
    Retention retention = Retention.KEEP;
  }

  private static final class Recipient {
    // The MsgSnap that waits to be sent.
    @Nullable Message waiting;
    // The permit is held until the end of the transfer.
    Permits.@Nullable Permit permit;
    @Nullable Transfer transfer;
    @Nullable Hold hold;
    // The consecutive failures to take or to send a snapshot for this member.
    int failures;
    // The delay after the last transfer, or 0 if that succeeded, and the time of its failure.
    long backoffNanos;
    long failedAt;
    // When the inventory for the next attempt was requested, and the response.
    @Nullable Long askedAt;
    @Nullable ByteString inventory;
    // The bytes in the last inventory, and whether they were fewer than before.
    long heldBytes;
    boolean discarded;

    void releasePermit() {
      if (permit != null) {
        permit.release();
        permit = null;
      }
    }
  }

  private final NodeContext node;
  private final ClusterMode clusterMode;
  private final Peers peers;

  private final Permits permits;
  private final LogLimiter remoteLines;
  private final Volume volume;
  private final RaftState state;
  private final SnapshotDirectory directory;
  private final Runnable onPermit;
  private final Map<Long, Recipient> recipients = new TreeMap<>();

  public SnapshotReplicator(
      NodeContext node,
      ClusterMode clusterMode,
      Peers peers,
      Permits permits,
      LogLimiter remoteLines,
      Volume volume,
      RaftState state,
      SnapshotDirectory directory,
      Runnable onPermit) {
    this.clusterMode = clusterMode;
    this.peers = peers;

    this.permits = permits;
    this.remoteLines = remoteLines;
    this.volume = volume;
    this.node = node;
    this.state = state;
    this.directory = directory;
    this.onPermit = onPermit;
  }

  /** Queues a MsgSnap. The snapshot that is sent for it may differ from the message's. */
  void add(Message message) {
    Recipient recipient = recipients.computeIfAbsent(message.getTo(), to -> new Recipient());
    recipient.waiting = message;
  }

  /** Sends the latest snapshot to those that it suits, and returns whether one needs a new one. */
  boolean serve(Snapshot latest, Supplier<Turn> turn) {
    boolean needsNew = false;
    for (Map.Entry<Long, Recipient> entry : recipients.entrySet()) {
      follow(entry.getKey(), entry.getValue());
      needsNew |= !serve(entry.getKey(), entry.getValue(), latest, turn.get());
    }
    if (!recipients.isEmpty()) {
      recipients
          .entrySet()
          .removeIf(entry -> entry.getValue().transfer == null && !isMember(entry.getKey()));
    }
    return needsNew;
  }

  /** Moves a hold along with its member, and releases it once the member has caught up. */
  private void follow(long to, Recipient recipient) {
    Hold hold = recipient.hold;
    if (hold == null) {
      return;
    }
    long match = state.raft.match(to);
    if (!state.isLeader() || match >= state.commitIndex) {
      recipient.hold = null;
    } else if (match > hold.index) {
      hold.unfinished = null;
      hold.index = match;
      hold.progressAt = node.now();
    }
  }

  private boolean isMember(long id) {
    return peers.members().all().containsKey(MemberId.of(id));
  }

  private boolean serve(long to, Recipient recipient, Snapshot latest, Turn turn) {
    Message message = recipient.waiting;
    if (message == null) {
      return true;
    }
    boolean obsolete =
        !state.isLeader() || message.getTerm() != state.term || !isMember(to) || turn == Turn.NEVER;
    if (obsolete) {
      recipient.waiting = null;
      state.raft.reportSnapshot(to, false);
    }
    if (recipient.transfer != null) {
      return true;
    }
    if (obsolete) {
      recipient.releasePermit();
      recipient.askedAt = null;
      recipient.inventory = null;
      return true;
    }
    // These waits precede the request for a snapshot, or a checkpoint could replace each one first.
    if (recipient.backoffNanos > 0 && node.now() - recipient.failedAt < recipient.backoffNanos) {
      return true;
    }
    if (clusterMode.isNative() && recipient.inventory == null) {
      requestInventory(to, recipient);
      return true;
    }
    // A broken transfer can only be resumed with the same snapshot.
    Snapshot unfinished = unfinished(recipient);
    Snapshot snapshot = unfinished != null && suits(unfinished, to) ? unfinished : latest;
    boolean suits = suits(snapshot, to);
    node.probe(
        "SNAPSHOT_PREDATES_MEMBER", !suits && directory.hasData(snapshot.getMetadata().getIndex()));
    if (!suits && turn == Turn.AFTER_SNAPSHOT) {
      recipient.releasePermit();
      return false;
    }
    if (recipient.permit == null) {
      MemberId member = MemberId.of(to);
      // Repairs that a full host refuses would otherwise starve the move that frees its space.
      boolean urgent = isRepair(member) && !keepsFailing(member);
      recipient.permit =
          turn == Turn.EXCLUSIVE
              ? permits.requestExclusive(urgent, onPermit)
              : permits.request(node.settings().addressing().hostOf(member), urgent, onPermit);
    }
    if (!recipient.permit.isGranted()) {
      return true;
    }
    if (suits) {
      transfer(recipient, message, snapshot);
    }
    return suits;
  }

  /** Returns whether the group lacks a working voter until a member has its snapshot. */
  private boolean isRepair(MemberId to) {
    List<MemberId> voters = peers.voters();
    return voters.contains(to)
        || voters.size() % 2 == 0
        || voters.stream().anyMatch(id -> !id.equals(node.id()) && !peers.isActive(id));
  }

  private @Nullable Snapshot unfinished(Recipient recipient) {
    Hold hold = recipient.hold;
    return hold != null && hasLogAfter(hold) ? hold.unfinished : null;
  }

  private boolean hasLogAfter(Hold hold) {
    return state.raft.termAt(hold.index).isPresent();
  }

  private void requestInventory(long to, Recipient recipient) {
    if (recipient.askedAt == null) {
      recipient.askedAt = node.now();
      peers.send(
          MemberId.of(to),
          state.term,
          Notice.newBuilder().setInventoryRequest(maxInventoryBytes()));
    } else if (node.now() - recipient.askedAt >= node.electionNanos()) {
      node.probe("INVENTORY_TIMED_OUT", true);
      // The attempt fails, since a transfer without the inventory would discard what has arrived.
      recipient.waiting = null;
      sent(to, false);
    }
  }

  int maxInventoryBytes() {
    return (int) Math.min(Integer.MAX_VALUE, node.settings().maxMessageBytes() / 2);
  }

  /** Accepts the response to any request, since on a slow link each may be late. */
  void inventoryReceived(long from, ByteString inventory) {
    Recipient recipient = recipients.get(from);
    if (recipient == null || recipient.waiting == null || recipient.transfer != null) {
      return;
    }
    long bytes = Inventory.parse(inventory).bytes();
    // An attempt that has made progress is no reason to slow down or to give up.
    if (bytes > recipient.heldBytes && recipient.hold != null) {
      recipient.failures = 0;
      recipient.backoffNanos = 0;
      recipient.hold.progressAt = node.now();
    }
    recipient.inventory = inventory;
    recipient.discarded |= bytes < recipient.heldBytes;
    recipient.heldBytes = bytes;
  }

  // A member rejects a snapshot from before it was added.
  private boolean suits(Snapshot snapshot, long to) {
    ConfState members = snapshot.getMetadata().getConfState();
    return directory.hasData(snapshot.getMetadata().getIndex())
        && (members.getVotersList().contains(to)
            || members.getVotersOutgoingList().contains(to)
            || members.getLearnersList().contains(to));
  }

  private void transfer(Recipient recipient, Message message, Snapshot snapshot) {
    long index = snapshot.getMetadata().getIndex();
    log.atLevel(node.routine())
        .log(
            "{}: sending the snapshot at index {} to {}",
            node,
            index,
            MemberId.of(message.getTo()));
    AtomicLong bytes = new AtomicLong(recipient.heldBytes);
    recipient.waiting = null;
    recipient.transfer = new Transfer(index, bytes, node.now());
    recipient.hold = hold(message.getTo(), recipient.hold, snapshot);
    if (recipient.discarded) {
      recipient.discarded = false;
      // The damage may be here, and no upload verifies a file that is sent in parts.
      read(index, Inventory.EMPTY).onErrorComplete().subscribe(ByteBuf::release);
    }
    Message.Builder head = message.toBuilder().setSnapshot(snapshot);
    if (recipient.inventory != null) {
      head.setContext(recipient.inventory);
    }
    peers.sendSnapshot(
        head.build(),
        read(index, Inventory.parse(head.getContext()))
            .doOnNext(chunk -> bytes.addAndGet(chunk.readableBytes())));
  }

  private Flux<ByteBuf> read(long index, Inventory omitted) {
    return directory.read(
        index, clusterMode.snapshotEncoding(), omitted, node.scheduler(Environment.Pool.IO));
  }

  /** Returns the hold for a transfer, and warns if an earlier snapshot was in vain. */
  private Hold hold(long to, @Nullable Hold earlier, Snapshot snapshot) {
    if (earlier != null && snapshot.equals(earlier.unfinished)) {
      node.probe("TRANSFER_CONTINUED", true);
      return earlier;
    }
    if (earlier != null && earlier.retention != Retention.KEEP) {
      remoteLines.warn(
          log,
          "{}: member {} needs another snapshot, because {}",
          node,
          MemberId.of(to),
          earlier.retention.cause);
    }
    Hold hold = new Hold();
    hold.unfinished = snapshot;
    hold.index = snapshot.getMetadata().getIndex();
    hold.progressAt = node.now();
    return hold;
  }

  void sent(long to, boolean received) {
    Recipient recipient = recipients.computeIfAbsent(to, key -> new Recipient());
    Transfer transfer = recipient.transfer;
    recipient.transfer = null;
    recipient.askedAt = null;
    recipient.inventory = null;
    recipient.heldBytes = received ? 0 : recipient.heldBytes;
    recipient.releasePermit();
    recipient.failures = received ? 0 : recipient.failures + 1;
    // The transport logs each failure, so the backoff also limits the rate of its warnings.
    long doubled =
        2 * Math.max(recipient.backoffNanos, node.settings().heartbeatInterval().toNanos());
    recipient.backoffNanos = received ? 0 : Math.min(doubled, MAX_BACKOFF * node.electionNanos());
    recipient.failedAt = node.now();
    if (received) {
      node.recorder().event(NodeRecorder.Event.SNAPSHOT_SENT);
    }
    Hold hold = recipient.hold;
    // A member that refuses each snapshot at once must not keep the log.
    if (hold != null && transfer != null && (received || hasProgressed(transfer))) {
      hold.progressAt = node.now();
    }
    if (hold != null && received) {
      hold.unfinished = null;
      hold.lagAtArrival = state.commitIndex - hold.index;
    }
    if (recipient.waiting == null && received && transfer != null) {
      state.raft.reportSnapshotReceived(to, transfer.index());
    } else if (recipient.waiting == null) {
      state.raft.reportSnapshot(to, received);
    }
  }

  private boolean hasProgressed(Transfer transfer) {
    return transfer.bytes().get() > 0 && node.now() - transfer.startedAt() > node.electionNanos();
  }

  /** Notes that a snapshot could not be taken. */
  void notTaken() {
    recipients.values().stream().filter(one -> one.waiting != null).forEach(one -> one.failures++);
  }

  /** Returns whether the last attempts to take or send a snapshot for a member have all failed. */
  public boolean keepsFailing(MemberId member) {
    Recipient recipient = recipients.get(member.value());
    return recipient != null && recipient.failures >= MAX_FAILED_ATTEMPTS;
  }

  /** Returns the bytes that a member had before its transfer plus those read since, or 0. */
  public long bytesSent(MemberId to) {
    // The usual case does not box the id, since it occurs at each tick.
    Recipient recipient = recipients.isEmpty() ? null : recipients.get(to.value());
    return recipient == null || recipient.transfer == null ? 0 : recipient.transfer.bytes().get();
  }

  /** Decides for whom the log is kept, and returns the first such entry, or else the maximum. */
  long retain() {
    long first = Long.MAX_VALUE;
    for (Recipient recipient : recipients.values()) {
      Hold hold = recipient.hold;
      // Once the entries are gone, the decision stands, and is the cause of the next snapshot.
      if (hold != null && hasLogAfter(hold)) {
        hold.retention =
            Retention.decide(
                recipient.transfer != null
                    || node.now() - hold.progressAt < CATCH_UP_TIME * node.electionNanos(),
                volume.canRetainLog(),
                hold.unfinished != null ? 0 : state.commitIndex - hold.index - hold.lagAtArrival);
        first = hold.retention == Retention.KEEP ? Math.min(first, hold.index + 1) : first;
        node.probe("RETENTION_ENDED", hold.retention != Retention.KEEP);
      }
    }
    node.probe("LOG_RETAINED", first != Long.MAX_VALUE);
    return first;
  }

  /** Returns the indexes of the snapshots whose transfer is running, or optionally is broken. */
  Set<Long> inTransfer(boolean orBroken) {
    Set<Long> indexes = new HashSet<>();
    for (Recipient recipient : recipients.values()) {
      if (recipient.transfer != null) {
        indexes.add(recipient.transfer.index());
      } else if (orBroken && unfinished(recipient) != null) {
        indexes.add(requireNonNull(recipient.hold).index);
      }
    }
    return indexes;
  }

  /** Returns whether a transfer is running, or waits for its permit or its snapshot. */
  boolean hasPermit() {
    return recipients.values().stream().anyMatch(one -> one.permit != null);
  }

  boolean isIdle() {
    return recipients.isEmpty()
        || recipients.values().stream()
            .allMatch(one -> one.waiting == null && one.transfer == null);
  }

  /** Returns the permits to the host. */
  void release() {
    recipients.values().forEach(Recipient::releasePermit);
  }
}
