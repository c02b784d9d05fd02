// Copyright 2026 The Raftwire Authors
// SPDX-License-Identifier: Apache-2.0
package io.raftwire.raft.node.internal.apply;

import com.google.protobuf.ByteString;
import io.raftwire.GroupRequest;
import io.raftwire.raft.node.internal.apply.SessionCommand.Caller;
import io.raftwire.raft.node.internal.apply.Sessions.Outcome;
import io.raftwire.raft.node.internal.proto.OutcomeRecord;
import io.raftwire.raft.node.internal.proto.SessionRecord;
import io.raftwire.raft.node.internal.proto.SnapshotHeader;
import io.raftwire.raft.node.internal.support.SequenceMap;
import java.util.LinkedHashMap;
import java.util.Map;
import java.util.Objects;
import java.util.TreeMap;
import org.jspecify.annotations.Nullable;

/**
 * The sessions of clients and of the hosts' handles (Raft thesis, section 6.3). They depend only on
 * the log, whose entries carry the time and the {@link SessionCommand.Limits}. Accessed on the
 * apply thread.
 *
 * <p>Beyond the limit of outcomes, the group's oldest one is dropped, and its session's floor rises
 * above it. Beyond the limit of sessions, the least recently used one is evicted. An entry adds at
 * most one of each, so no caller can displace what the latest entries of the others have stored.
 */
final class CallerSessions {

  private static final Outcome EXPIRED =
      Outcome.of(OutcomeRecord.Kind.CALLER_EXPIRED, ByteString.EMPTY);

  private static final class Session {
    final long id;
    // A command that was issued earlier may have been applied in an evicted session with this id.
    final long minIssuedAt;
    final SequenceMap<Applied> outcomes = new SequenceMap<>();
    long floor;
    long lastUsed;
    long expiresMillis;

    Session(long id, long minIssuedAt) {
      this.id = id;
      this.minIssuedAt = minIssuedAt;
    }
  }

  private record Applied(Session session, long sequence, long index, ResultCache.Stored stored) {}

  private final ResultCache results;
  // In the order of their last use. A lookup on one member must not change it.
  private final Map<Long, Session> sessions = new LinkedHashMap<>();
  private final SequenceMap<Applied> byIndex = new SequenceMap<>();
  private long evictedThrough;

  CallerSessions(ResultCache results, SnapshotHeader header) {
    this.results = results;
    evictedThrough = header.getClientsEvictedThrough();
    Map<Long, Applied> sorted = new TreeMap<>();
    for (SessionRecord stored : header.getClientsList()) {
      Session session = new Session(stored.getId(), stored.getMinIssuedAt());
      session.floor = stored.getFloor();
      session.lastUsed = stored.getLastUsed();
      session.expiresMillis = stored.getExpiresMillis();
      sessions.put(session.id, session);
      for (OutcomeRecord one : stored.getOutcomesList()) {
        sorted.put(
            one.getIndex(), add(session, one.getSequence(), one.getIndex(), Outcome.of(one)));
      }
    }
    sorted.forEach(byIndex::put);
  }

  /** Returns the outcome that a command gets instead of being applied, or null if it is new. */
  @Nullable Outcome find(GroupRequest.Session number) {
    Session session = sessions.get(number.id());
    if (session == null) {
      return number.issuedAt() < evictedThrough ? EXPIRED : null;
    } else if (number.sequence() < session.floor) {
      return Outcome.UNAVAILABLE;
    }
    Applied earlier = session.outcomes.get(number.sequence());
    if (earlier != null) {
      return earlier.stored().outcome;
    }
    return number.issuedAt() < session.minIssuedAt ? EXPIRED : null;
  }

  /** Stores the outcome of a new command, given the index and the time of its entry. */
  void record(Caller caller, long index, long millis, Outcome outcome) {
    GroupRequest.Session number = caller.number();
    Session session = sessions.remove(number.id());
    if (session == null) {
      session = new Session(number.id(), evictedThrough);
    }
    sessions.put(session.id, session);
    session.lastUsed = index;
    session.expiresMillis = millis + caller.limits().timeoutMillis();
    raiseFloor(session, number.floor());
    byIndex.put(index, add(session, number.sequence(), index, outcome));
    while (byIndex.size() > caller.limits().outcomes()) {
      Applied oldest = Objects.requireNonNull(byIndex.get(byIndex.firstKey()));
      raiseFloor(oldest.session(), oldest.sequence() + 1);
    }
    while (sessions.size() > caller.limits().sessions()) {
      evictOldest();
    }
  }

  private Applied add(Session session, long sequence, long index, Outcome outcome) {
    Applied applied = new Applied(session, sequence, index, results.retain(outcome));
    session.outcomes.put(sequence, applied);
    return applied;
  }

  private void raiseFloor(Session session, long floor) {
    session.floor = Math.max(session.floor, floor);
    SequenceMap<Applied> outcomes = session.outcomes;
    while (!outcomes.isEmpty() && outcomes.firstKey() < session.floor) {
      Applied dropped = Objects.requireNonNull(outcomes.remove(outcomes.firstKey()));
      byIndex.remove(dropped.index());
      results.release(dropped.stored());
    }
  }

  /**
   * Drops a session's outcomes, and filters its further commands. The session stays until it
   * expires, because its eviction would expire the first commands of all new sessions in flight.
   */
  void close(long id) {
    Session session = sessions.get(id);
    if (session != null) {
      raiseFloor(session, Long.MAX_VALUE);
    }
  }

  boolean isOpen(long id) {
    Session session = sessions.get(id);
    return session != null && session.floor != Long.MAX_VALUE;
  }

  /** Returns when the least recently used session expires, or {@link Long#MAX_VALUE}. */
  long nextExpiryMillis() {
    return sessions.isEmpty() ? Long.MAX_VALUE : oldest().expiresMillis;
  }

  /** Evicts the sessions that have expired by a replicated time. */
  void expire(long millis) {
    while (!sessions.isEmpty() && oldest().expiresMillis <= millis) {
      evictOldest();
    }
  }

  private Session oldest() {
    return sessions.values().iterator().next();
  }

  private void evictOldest() {
    Session evicted = oldest();
    raiseFloor(evicted, Long.MAX_VALUE);
    sessions.remove(evicted.id);
    evictedThrough = Math.max(evictedThrough, evicted.lastUsed);
  }

  int sessionCount() {
    return sessions.size();
  }

  int outcomeCount() {
    return byIndex.size();
  }

  void capture(SnapshotHeader.Builder header) {
    header.setClientsEvictedThrough(evictedThrough);
    for (Session session : sessions.values()) {
      SessionRecord.Builder stored =
          SessionRecord.newBuilder()
              .setId(session.id)
              .setFloor(session.floor)
              .setLastUsed(session.lastUsed)
              .setMinIssuedAt(session.minIssuedAt)
              .setExpiresMillis(session.expiresMillis);
      session.outcomes.forEach(
          (one, sequence) ->
              stored.addOutcomes(
                  one.stored().outcome.toRecord().setSequence(sequence).setIndex(one.index())));
      header.addClients(stored);
    }
  }
}
