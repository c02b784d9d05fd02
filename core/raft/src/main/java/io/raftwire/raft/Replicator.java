// Copyright 2026 The Raftwire Authors
// SPDX-License-Identifier: Apache-2.0
package io.raftwire.raft;

import com.google.protobuf.ByteString;
import io.raftwire.raft.PeerProgress.State;
import io.raftwire.raft.internal.event.RaftEvent.AppendRejected;
import io.raftwire.raft.internal.event.RaftEvent.PeerUnreachable;
import io.raftwire.raft.internal.event.RaftEvent.ProbedEarlier;
import io.raftwire.raft.internal.event.RaftEvent.SnapshotEnded;
import io.raftwire.raft.internal.event.RaftEvent.SnapshotOutcome;
import io.raftwire.raft.internal.event.RaftEvent.SnapshotPostponed;
import io.raftwire.raft.internal.event.RaftEvent.SnapshotSent;
import io.raftwire.raftpb.Entry;
import io.raftwire.raftpb.Message;
import io.raftwire.raftpb.MessageType;
import io.raftwire.raftpb.Snapshot;
import java.util.List;
import java.util.Optional;
import java.util.OptionalLong;

/** Replicates the leader's log to a member (Raft paper, sections 5.3 and 7). */
final class Replicator {

  private final RaftCore core;
  private final RaftLog log;

  Replicator(RaftCore core) {
    this.core = core;
    this.log = core.log();
  }

  /** Sends the member's missing entries, or only the commit index if it is up to date. */
  void send(long to, Progress peer) {
    send(to, peer, true);
  }

  /** Like {@link #send}, after a commit. With piggyback, a later message may carry the index. */
  void sendCommit(long to, Progress peer) {
    send(
        to,
        peer,
        !core.config().piggyback() || peer.state() != State.REPLICATE || peer.isAwaitingCommit());
  }

  /** Sends as many non-empty appends as flow control allows. */
  void sendAll(long to, Progress peer) {
    while (send(to, peer, false)) {}
  }

  /** Sends the entries that a thrifty leader has held back, and new ones until the next commit. */
  void sendDeferred(long to, Progress peer) {
    boolean waited = peer.isDeferred();
    peer.setDeferred(false);
    if (waited) {
      sendAll(to, peer);
    }
  }

  /**
   * Sends one message, unless replication to the member is paused or deferred.
   *
   * @param evenIfEmpty whether to send the commit index even without entries
   * @return whether a message was sent
   */
  boolean send(long to, Progress peer, boolean evenIfEmpty) {
    if (peer.isPaused() || peer.isDeferred()) {
      return false;
    }
    long previous = peer.next() - 1;
    OptionalLong previousTerm = log.term(previous);
    if (previousTerm.isEmpty()) {
      return sendSnapshot(to, peer);
    }
    List<Entry> entries = List.of();
    long maxBytes = maxBytes(to, peer);
    if (maxBytes >= 0) {
      try {
        entries = log.entries(peer.next(), maxBytes);
      } catch (CompactedException e) {
        return evenIfEmpty && sendSnapshot(to, peer);
      }
      if (entries.isEmpty() && !peer.hasBacklog() && Unsigned.less(previous, log.lastIndex())) {
        // The storage does not have the entries in memory, so the pacer must read them.
        peer.noteBacklog(log.lastIndex(), peer.appendBytes());
        return send(to, peer, evenIfEmpty);
      }
    }
    if (entries.isEmpty() && !evenIfEmpty) {
      return false;
    }
    append(to, peer, previousTerm.getAsLong(), entries);
    return true;
  }

  /** Sends entries that were read earlier and continues after them, unless they no longer fit. */
  void sendBacklog(long to, Progress peer, List<Entry> entries) {
    OptionalLong previousTerm = log.term(peer.next() - 1);
    // If the last entry is in this log, so are the others (Log Matching Property).
    if (!peer.isPaused()
        && maySendEntries(peer)
        && previousTerm.isPresent()
        && entries.get(0).getIndex() == peer.next()
        && log.contains(EntryId.of(entries.get(entries.size() - 1)))) {
      append(to, peer, previousTerm.getAsLong(), entries);
      sendAll(to, peer);
    }
  }

  private void append(long to, Progress peer, long previousTerm, List<Entry> entries) {
    core.send(
        Message.newBuilder()
            .setType(MessageType.MsgApp)
            .setTo(to)
            .setIndex(peer.next() - 1)
            .setLogTerm(previousTerm)
            .addAllEntries(entries)
            .setCommit(log.committed()));
    long bytes = Entries.payloadSize(entries);
    peer.sentEntries(entries.size(), bytes);
    if (!entries.isEmpty()) {
      peer.noteBacklog(log.lastIndex(), bytes);
    }
    if (isProbedWithoutEntries(peer)) {
      peer.pause();
    }
    peer.sentCommit(log.committed());
  }

  private boolean maySendEntries(Progress peer) {
    return peer.canSendEntries() && !isProbedWithoutEntries(peer);
  }

  private boolean isProbedWithoutEntries(Progress peer) {
    return peer.state() == State.PROBE && core.config().emptyProbes();
  }

  /** Returns the size limit of the next append's entries, or -1 if it must have none. */
  private long maxBytes(long to, Progress peer) {
    if (!maySendEntries(peer)) {
      return -1;
    }
    long paced =
        peer.hasBacklog()
            ? core.pacer().acquire(to, peer.next(), peer.appendBytes())
            : Long.MAX_VALUE;
    return paced == 0 ? -1 : Math.min(paced, core.config().maxAppendBytes());
  }

  private boolean sendSnapshot(long to, Progress peer) {
    if (!peer.isRecentActive()) {
      core.emit(new SnapshotPostponed(to, true));
      return false;
    }
    Optional<Snapshot> snapshot =
        log.snapshot().filter(found -> found.getMetadata().getIndex() != 0);
    if (snapshot.isEmpty()) {
      core.emit(new SnapshotPostponed(to, false));
      return false;
    }
    EntryId id = EntryId.of(snapshot.get().getMetadata());
    PeerProgress before = peer.view();
    peer.becomeSnapshot(id.index());
    core.emit(new SnapshotSent(to, id, log.firstIndex(), log.committed(), before, peer.view()));
    core.send(
        Message.newBuilder().setType(MessageType.MsgSnap).setTo(to).setSnapshot(snapshot.get()));
    return true;
  }

  /**
   * Sends a heartbeat with the commit index, capped at the member's match index.
   *
   * @param context echoed in the response; may be empty
   */
  void sendHeartbeat(long to, Progress peer, ByteString context) {
    long commit = Unsigned.min(peer.match(), log.committed());
    Message.Builder heartbeat =
        Message.newBuilder().setType(MessageType.MsgHeartbeat).setTo(to).setCommit(commit);
    core.send(context.isEmpty() ? heartbeat : heartbeat.setContext(context));
    peer.sentHeartbeat();
    peer.sentCommit(commit);
  }

  /**
   * Sends a new commit index to a member that has its entry, in a heartbeat whose reject flag means
   * that it gets no response.
   */
  void sendCommitNotice(long to, Progress peer) {
    long commit = log.committed();
    if (!Unsigned.less(peer.match(), commit) && peer.canBumpCommit(commit)) {
      core.send(
          Message.newBuilder()
              .setType(MessageType.MsgHeartbeat)
              .setTo(to)
              .setCommit(commit)
              .setReject(true));
      peer.sentCommit(commit);
    }
  }

  /**
   * Handles a successful append response up to an index.
   *
   * @return false if the response is stale
   */
  boolean accepted(long from, Progress peer, long index) {
    boolean advanced = peer.acknowledge(index);
    if (!advanced && !(peer.state() == State.PROBE && peer.match() == index)) {
      return false;
    }
    switch (peer.state()) {
      case PROBE -> {
        // If earlier appends are still being acknowledged, those after them must not be repeated.
        if (!isProbedWithoutEntries(peer) || peer.match() + 1 == peer.next()) {
          peer.becomeReplicate();
        }
      }
      case REPLICATE -> peer.freeInflights(index);
      case SNAPSHOT -> {
        // Regardless of which snapshot the member restored, it can continue from this log.
        if (!Unsigned.less(peer.match() + 1, log.firstIndex())) {
          core.emit(new SnapshotEnded(from, SnapshotOutcome.CAUGHT_UP, peer.view()));
          peer.becomeReplicate();
        }
      }
    }
    return true;
  }

  /** Handles an append that the member rejected because it lacks the previous entry. */
  void rejected(long from, Progress peer, Message message) {
    EntryId hint = new EntryId(message.getLogTerm(), message.getRejectHint());
    core.emit(new AppendRejected(from, message.getIndex(), hint));
    // Terms never decrease within a log, so entries with a higher term than the hint cannot match.
    // Skipping them limits probing to one message per term.
    long probe =
        hint.term() == 0 ? hint.index() : log.findConflict(hint.index(), hint.term()).index();
    if (peer.reject(message.getIndex(), probe)) {
      core.emit(new ProbedEarlier(from, peer.view()));
      if (peer.state() == State.REPLICATE) {
        peer.becomeProbe();
      }
      send(from, peer);
    }
  }

  /** Handles the result of a snapshot transfer, as reported by the application. */
  void snapshotReported(long from, Progress peer, Message status) {
    if (peer.state() != State.SNAPSHOT) {
      return;
    }
    if (status.getIndex() != 0) {
      peer.becomeSnapshot(status.getIndex());
    }
    boolean failed = status.getReject();
    if (failed) {
      peer.snapshotFailed();
    } else {
      peer.becomeProbe();
    }
    core.emit(
        new SnapshotEnded(
            from, failed ? SnapshotOutcome.FAILED : SnapshotOutcome.RECEIVED, peer.view()));
    // Wait for the member's append response or, after a failure, its next heartbeat response.
    peer.pause();
  }

  /** Falls back to probing, since the in-flight appends are probably lost. */
  void unreachable(long from, Progress peer) {
    if (peer.state() == State.REPLICATE && core.config().emptyProbes()) {
      peer.probeAfterInflights();
    } else if (peer.state() == State.REPLICATE) {
      peer.becomeProbe();
    }
    core.emit(new PeerUnreachable(from, peer.view()));
  }
}
