// Copyright 2026 The Raftwire Authors
// SPDX-License-Identifier: Apache-2.0
package io.raftwire.raft.node.internal.session;

import com.google.protobuf.ByteString;
import io.raftwire.internal.Digests;
import io.raftwire.raft.node.Positions;
import io.raftwire.raft.node.internal.proto.OutcomeRecord;
import io.raftwire.raft.node.internal.proto.SessionRecord;
import io.raftwire.raft.node.internal.proto.SnapshotHeader;
import io.raftwire.raft.node.internal.session.ResultCache.Stored;
import io.raftwire.raft.node.spi.NodeRecorder;
import java.util.Iterator;
import java.util.LinkedHashMap;
import java.util.Map;
import java.util.function.LongSupplier;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/**
 * Filters duplicate commands (Raft thesis, section 6.3). Each start of a node has a session. A
 * command may also belong to one of the {@link CallerSessions}, which then stores its outcome, and
 * may have one of the {@link RequestIds}. Accessed on the apply thread.
 *
 * <p>Which commands count as duplicates depends only on the log, and on no clock. Their results are
 * a local cache: one may be dropped to save memory, or be lost when a durable state machine is
 * ahead of the latest snapshot.
 */
public final class Sessions {

  private static final int MIN_SESSIONS = 8;
  private static final int MAX_SESSIONS = 8192;
  // Members that never advance their floors could otherwise fill the memory of all replicas.
  private static final int MAX_OUTCOMES = 1 << 18;

  // A member with a smaller heap than its leader's could otherwise never receive a snapshot.
  private static final int MAX_SNAPSHOT_RESULT_BYTES = 16 << 20;

  private static final class Session {
    final SequenceMap<Stored> outcomes = new SequenceMap<>();
    final long id;
    long floor;
    long lastUsed;

    Session(long id) {
      this.id = id;
    }
  }

  private final ResultCache results;
  private final CallerSessions callers;
  private final RequestIds requests;
  // In the order of their last use.
  private final LinkedHashMap<Long, Session> sessions = new LinkedHashMap<>(2, 0.75f, true);
  // The last one of the sessions, which is never evicted. Most commands are of that one.
  private @Nullable Session latest;
  private long evictedThrough;
  private int storedOutcomes;

  public Sessions(LongSupplier maxResultBytes, SnapshotHeader header) {
    results = new ResultCache(maxResultBytes);
    callers = new CallerSessions(results, header);
    evictedThrough = header.getEvictedThrough();
    for (SessionRecord stored : header.getSessionsList()) {
      Session session = add(stored.getId());
      session.floor = stored.getFloor();
      session.lastUsed = stored.getLastUsed();
      stored
          .getOutcomesList()
          .forEach(one -> session.outcomes.put(one.getSequence(), results.retain(Outcome.of(one))));
      storedOutcomes += session.outcomes.size();
    }
    requests = new RequestIds(results, header);
  }

  public CallerSessions callers() {
    return callers;
  }

  public RequestIds requestIds() {
    return requests;
  }

  public long resultBytes() {
    return results.bytes();
  }

  /** Returns when a caller's session or a request id expires next, or {@link Long#MAX_VALUE}. */
  public long nextExpiryMillis() {
    return Math.min(callers.nextExpiryMillis(), requests.nextExpiryMillis());
  }

  public void expire(long millis) {
    callers.expire(millis);
    requests.expire(millis);
  }

  /**
   * Returns null if a command is new and in order; it must then be applied and passed to {@link
   * #record}.
   */
  public @Nullable Outcome findDuplicate(
      SessionCommand command, long position, long millis, NodeRecorder recorder) {
    long index = Positions.entryIndex(position);
    Session session = touch(command.session());
    Outcome earlier = use(session, command.sequence(), index);
    if (earlier == null && command.issuedAt() < evictedThrough) {
      // An evicted session was used after this command was issued, possibly for this command.
      recorder.event(NodeRecorder.Event.SESSION_EXPIRED);
      return Outcome.of(OutcomeRecord.Kind.EXPIRED, ByteString.EMPTY);
    }
    SessionCommand.Caller caller = command.caller();
    if (earlier == null && caller != null) {
      if (caller.closes()) {
        callers.close(caller.number().id());
        store(command, index, null);
        return Outcome.of(OutcomeRecord.Kind.NULL, ByteString.EMPTY);
      }
      earlier = callers.find(caller.number());
      if (earlier != null && earlier.kind() == OutcomeRecord.Kind.CALLER_EXPIRED) {
        recorder.event(NodeRecorder.Event.SESSION_EXPIRED);
      }
      if (earlier != null) {
        store(command, index, null);
      } else if (!callers.isInOrder(caller.number())) {
        // The refusal is stored, so that a delayed duplicate is refused too. The caller retries
        // with a new number.
        recordInSession(command, position, millis, Outcome.OUT_OF_ORDER);
        return Outcome.OUT_OF_ORDER;
      }
    }
    if (earlier == null && !command.requestId().isEmpty()) {
      earlier = requests.find(command.requestId());
      if (earlier != null) {
        if (!earlier.digest().equals(Digests.of(command.command()))) {
          earlier = Outcome.of(OutcomeRecord.Kind.REUSED, ByteString.EMPTY);
        }
        // The request id may expire before the node's own retry arrives.
        recordInSession(command, position, millis, earlier);
      }
    }
    if (earlier != null) {
      recorder.event(NodeRecorder.Event.DUPLICATE_FILTERED);
    }
    return earlier;
  }

  /** Returns a session and moves it to the end of the order of eviction, or returns null. */
  private @Nullable Session touch(long id) {
    if (latest == null || latest.id != id) {
      latest = sessions.get(id);
    }
    return latest;
  }

  private Session add(long id) {
    latest = new Session(id);
    sessions.put(id, latest);
    return latest;
  }

  /** Returns the outcome of a session's command, or null if that is new. */
  private static @Nullable Outcome use(@Nullable Session session, long sequence, long index) {
    if (session == null) {
      return null;
    }
    session.lastUsed = index;
    return sequence < session.floor ? Outcome.UNAVAILABLE : outcome(session.outcomes.get(sequence));
  }

  public void record(SessionCommand command, long position, long millis, Outcome outcome) {
    recordInSession(command, position, millis, outcome);
    if (!command.requestId().isEmpty()) {
      requests.record(command, millis, outcome);
    }
  }

  private void recordInSession(
      SessionCommand command, long position, long millis, Outcome outcome) {
    // Duplicates count too, or a repeated request id would multiply its result in each snapshot.
    results.trim();
    SessionCommand.Caller caller = command.caller();
    store(command, Positions.entryIndex(position), caller == null ? outcome : null);
    if (caller != null) {
      callers.record(caller, position, millis, outcome);
    }
  }

  /** Advances the floor of the proposer's session, and adds an outcome unless that is null. */
  private void store(SessionCommand command, long index, @Nullable Outcome outcome) {
    Session session = touch(command.session());
    if (session == null) {
      session = add(command.session());
    }
    session.lastUsed = index;
    session.floor = Math.max(session.floor, command.floor());
    int before = session.outcomes.size();
    session.outcomes.removeBelow(session.floor, results::release);
    if (outcome != null) {
      session.outcomes.put(command.sequence(), results.retain(outcome));
    }
    storedOutcomes += session.outcomes.size() - before;
    evict(command.retained());
  }

  private void evict(int retained) {
    while (sessions.size() > MIN_SESSIONS
        && (sessions.size() > Math.min(MAX_SESSIONS, retained) || storedOutcomes > MAX_OUTCOMES)) {
      Session evicted = removeFirst(sessions);
      storedOutcomes -= evicted.outcomes.size();
      evicted.outcomes.values().forEach(results::release);
      evictedThrough = Math.max(evictedThrough, evicted.lastUsed);
    }
  }

  /** Returns the outcome of a request id, for a member that has lost it. */
  public Outcome find(ByteString requestId, ByteString digest) {
    Outcome outcome = requests.find(requestId);
    return outcome != null && outcome.digest().equals(digest) ? outcome : Outcome.UNAVAILABLE;
  }

  /** Returns the outcome of a session's command, or null if it has not been applied so far. */
  public @Nullable Outcome find(
      long id, long sequence, long issuedAt, SessionCommand.@Nullable Caller caller) {
    Outcome shared = caller == null ? null : callers.find(caller.number());
    if (shared != null) {
      // The command may have been applied before its session was evicted.
      return shared.kind() == OutcomeRecord.Kind.CALLER_EXPIRED ? Outcome.UNAVAILABLE : shared;
    }
    // A call of get would change the order of eviction on this member only.
    for (Map.Entry<Long, Session> entry : sessions.entrySet()) {
      if (entry.getKey() == id) {
        Session session = entry.getValue();
        Outcome outcome =
            sequence < session.floor
                ? Outcome.UNAVAILABLE
                : outcome(session.outcomes.get(sequence));
        if (outcome != null) {
          return outcome;
        }
      }
    }
    return issuedAt < evictedThrough ? Outcome.UNAVAILABLE : null;
  }

  private static @Nullable Outcome outcome(@Nullable Stored stored) {
    return stored == null ? null : stored.outcome;
  }

  private static <V> V removeFirst(Map<?, V> map) {
    Iterator<V> values = map.values().iterator();
    V first = values.next();
    values.remove();
    return first;
  }

  /** Adds the state to a header; the supplier encodes the request ids later, on any thread. */
  public Supplier<ByteString> capture(SnapshotHeader.Builder header) {
    results.trimTo(MAX_SNAPSHOT_RESULT_BYTES);
    header.setEvictedThrough(evictedThrough);
    callers.capture(header);
    sessions.forEach(
        (id, session) -> {
          SessionRecord.Builder stored =
              SessionRecord.newBuilder()
                  .setId(id)
                  .setFloor(session.floor)
                  .setLastUsed(session.lastUsed);
          session.outcomes.forEach(
              (one, sequence) -> stored.addOutcomes(one.outcome.toRecord().setSequence(sequence)));
          header.addSessions(stored);
        });
    Runnable addRequests = requests.capture(header);
    return () -> {
      addRequests.run();
      return header.build().toByteString();
    };
  }
}
