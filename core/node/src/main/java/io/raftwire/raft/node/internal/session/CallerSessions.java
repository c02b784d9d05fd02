// Copyright 2026 The Raftwire Authors
// SPDX-License-Identifier: Apache-2.0
package io.raftwire.raft.node.internal.session;

import com.google.protobuf.ByteString;
import io.raftwire.group.GroupRequest;
import io.raftwire.raft.node.Positions;
import io.raftwire.raft.node.internal.proto.OutcomeRecord;
import io.raftwire.raft.node.internal.proto.SessionRecord;
import io.raftwire.raft.node.internal.proto.SnapshotHeader;
import io.raftwire.raft.node.internal.session.SessionCommand.Caller;
import java.util.BitSet;
import java.util.Collections;
import java.util.Comparator;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.TreeMap;
import org.jspecify.annotations.Nullable;

/**
 * The sessions of clients and of the hosts' handles (Raft thesis, section 6.3). They depend only on
 * the log, whose entries carry the time and the {@link SessionCommand.Limits}. Accessed on the
 * apply thread.
 *
 * <p>Beyond the limit of outcomes, the group's oldest one is dropped, and only a bit still filters
 * its command. Beyond the limit of sessions, the {@linkplain Caller#owner owner} that has the most
 * loses its least recently used one. So no principal can displace the sessions of another one. The
 * timeout of the latest command applies to all sessions, so a full group sheds its idle ones.
 */
public final class CallerSessions {

  static final int TIMEOUT_MILLIS = (int) GroupRequest.Session.TIMEOUT.toMillis();

  // A command that this many successors have overtaken counts as applied, with a lost outcome.
  private static final int MAX_DROPPED = 8192;

  private static final Outcome EXPIRED =
      Outcome.of(OutcomeRecord.Kind.CALLER_EXPIRED, ByteString.EMPTY);

  private static final class Session {
    // A command that was issued earlier may have been applied in an evicted session with this id.
    final long minIssuedAt;
    final SequenceMap<Applied> outcomes = new SequenceMap<>();
    // The applied commands whose outcomes were dropped, counted from the floor.
    BitSet dropped = new BitSet(0);
    long floor;
    long lastUsed;
    long usedMillis;

    Session(long minIssuedAt) {
      this.minIssuedAt = minIssuedAt;
    }
  }

  /** The sessions of one owner, which has at least one. */
  private static final class Owner {
    // In the order of their last use. A lookup on one member must not change it.
    final Map<Long, Session> sessions = LinkedHashMap.newLinkedHashMap(1);
    // The last index at which one of its evicted sessions was used.
    long evictedThrough;

    Owner(long evictedThrough) {
      this.evictedThrough = evictedThrough;
    }

    Map.Entry<Long, Session> oldest() {
      return sessions.entrySet().iterator().next();
    }
  }

  private record Applied(
      Session session, long sequence, long position, ResultCache.Stored stored) {}

  private final ResultCache results;
  // Sorted, so that all members choose the same one among equals.
  private final Map<Integer, Owner> owners = new TreeMap<>();
  private final SequenceMap<Applied> byPosition = new SequenceMap<>();
  // That of the owners that have no session.
  private long evictedThrough;
  private int sessionCount;
  private int timeoutMillis;
  // Not a part of the replicated state.
  private boolean evictedEarly;

  CallerSessions(ResultCache results, SnapshotHeader header) {
    this.results = results;
    evictedThrough = header.getClientsEvictedThrough();
    timeoutMillis =
        header.hasClientsTimeoutMillis() ? header.getClientsTimeoutMillis() : TIMEOUT_MILLIS;
    header.getOwnersEvictedThroughMap().forEach((tag, index) -> owners.put(tag, new Owner(index)));
    Map<Long, Applied> sorted = new TreeMap<>();
    for (SessionRecord stored : header.getClientsList()) {
      Session session = new Session(stored.getMinIssuedAt());
      session.floor = stored.getFloor();
      session.lastUsed = stored.getLastUsed();
      session.usedMillis = stored.getExpiresMillis() - timeoutMillis;
      session.dropped = BitSet.valueOf(stored.getDropped().toByteArray());
      owner(stored.getId()).sessions.put(stored.getId(), session);
      sessionCount++;
      for (OutcomeRecord one : stored.getOutcomesList()) {
        sorted.put(
            one.getPosition(), add(session, one.getSequence(), one.getPosition(), Outcome.of(one)));
      }
    }
    sorted.forEach(byPosition::put);
  }

  private Owner owner(long id) {
    return owners.computeIfAbsent(Caller.owner(id), tag -> new Owner(evictedThrough));
  }

  private @Nullable Session session(long id) {
    Owner owner = owners.get(Caller.owner(id));
    return owner == null ? null : owner.sessions.get(id);
  }

  /** Returns the outcome that a command gets instead of being applied, or null if it is new. */
  @Nullable Outcome find(GroupRequest.Session number) {
    Session session = session(number.id());
    if (session == null) {
      Owner owner = owners.get(Caller.owner(number.id()));
      return number.issuedAt() < (owner == null ? evictedThrough : owner.evictedThrough)
          ? EXPIRED
          : null;
    }
    long offset = number.sequence() - session.floor;
    if (offset < 0 || (offset < MAX_DROPPED && session.dropped.get((int) offset))) {
      return Outcome.UNAVAILABLE;
    }
    Applied earlier = session.outcomes.get(number.sequence());
    if (earlier != null) {
      return earlier.stored().outcome;
    }
    return number.issuedAt() < session.minIssuedAt ? EXPIRED : null;
  }

  /**
   * Returns whether a command has no predecessor, or one that is known to be applied. A rejected
   * one counts as applied, because a member that has lost the result cannot distinguish the two
   * cases.
   */
  boolean isInOrder(GroupRequest.Session number) {
    if (number.after() == 0) {
      return true;
    }
    Session session = session(number.id());
    Applied previous = session == null ? null : session.outcomes.get(number.after());
    return previous != null && previous.stored().outcome.kind() != OutcomeRecord.Kind.OUT_OF_ORDER;
  }

  /** Stores the outcome of a new command, given its position and its time. */
  void record(Caller caller, long position, long millis, Outcome outcome) {
    GroupRequest.Session number = caller.number();
    Owner owner = owner(number.id());
    Session session = owner.sessions.remove(number.id());
    if (session == null) {
      session = new Session(owner.evictedThrough);
      sessionCount++;
    }
    owner.sessions.put(number.id(), session);
    session.lastUsed = Positions.entryIndex(position);
    session.usedMillis = millis;
    timeoutMillis = caller.limits().timeoutMillis();
    raiseFloor(session, number.floor());
    byPosition.put(position, add(session, number.sequence(), position, outcome));
    while (byPosition.size() > caller.limits().outcomes()) {
      drop(Objects.requireNonNull(byPosition.get(byPosition.firstKey())));
    }
    while (sessionCount > caller.limits().sessions()) {
      evictOldest(
          Collections.max(
              owners.values(),
              Comparator.<Owner>comparingInt(one -> one.sessions.size())
                  .thenComparingLong(one -> -one.oldest().getValue().lastUsed)),
          millis);
    }
  }

  private Applied add(Session session, long sequence, long position, Outcome outcome) {
    Applied applied = new Applied(session, sequence, position, results.retain(outcome));
    session.outcomes.put(sequence, applied);
    return applied;
  }

  private void remove(Applied applied) {
    applied.session().outcomes.remove(applied.sequence());
    byPosition.remove(applied.position());
    results.release(applied.stored());
  }

  // To raise the floor above the command would also filter the earlier ones that are still in
  // flight.
  private void drop(Applied applied) {
    Session session = applied.session();
    remove(applied);
    raiseFloor(session, applied.sequence() - MAX_DROPPED + 1);
    session.dropped.set((int) (applied.sequence() - session.floor));
  }

  private void raiseFloor(Session session, long floor) {
    if (floor <= session.floor) {
      return;
    } else if (!session.dropped.isEmpty()) {
      session.dropped =
          session.dropped.get((int) Math.min(MAX_DROPPED, floor - session.floor), MAX_DROPPED);
    }
    session.floor = floor;
    SequenceMap<Applied> outcomes = session.outcomes;
    while (!outcomes.isEmpty() && outcomes.firstKey() < floor) {
      remove(Objects.requireNonNull(outcomes.get(outcomes.firstKey())));
    }
  }

  /**
   * Drops a session's outcomes, and filters its further commands. The session stays until it
   * expires, because its eviction would expire the first commands of all new sessions in flight.
   */
  void close(long id) {
    Session session = session(id);
    if (session != null) {
      raiseFloor(session, Long.MAX_VALUE);
    }
  }

  public boolean isOpen(long id) {
    Session session = session(id);
    return session != null && session.floor != Long.MAX_VALUE;
  }

  /** Returns when the next session expires, or {@link Long#MAX_VALUE}. */
  public long nextExpiryMillis() {
    long next = Long.MAX_VALUE;
    for (Owner owner : owners.values()) {
      next = Math.min(next, expiryOf(owner.oldest().getValue()));
    }
    return next;
  }

  private long expiryOf(Session session) {
    return session.usedMillis + timeoutMillis;
  }

  /** Evicts the sessions that have expired by a replicated time. */
  void expire(long millis) {
    for (Owner owner : List.copyOf(owners.values())) {
      while (!owner.sessions.isEmpty() && expiryOf(owner.oldest().getValue()) <= millis) {
        evictOldest(owner, millis);
      }
    }
  }

  private void evictOldest(Owner owner, long millis) {
    long id = owner.oldest().getKey();
    Session evicted = Objects.requireNonNull(owner.sessions.remove(id));
    sessionCount--;
    evictedEarly |= evicted.floor != Long.MAX_VALUE && millis - evicted.usedMillis < TIMEOUT_MILLIS;
    raiseFloor(evicted, Long.MAX_VALUE);
    owner.evictedThrough = Math.max(owner.evictedThrough, evicted.lastUsed);
    if (owner.sessions.isEmpty()) {
      owners.remove(Caller.owner(id));
      evictedThrough = Math.max(evictedThrough, owner.evictedThrough);
    }
  }

  /** Returns whether an open session was evicted for lack of memory since the last call. */
  boolean takeEvictedEarly() {
    boolean evicted = evictedEarly;
    evictedEarly = false;
    return evicted;
  }

  int sessionCount() {
    return sessionCount;
  }

  int outcomeCount() {
    return byPosition.size();
  }

  void capture(SnapshotHeader.Builder header) {
    header.setClientsEvictedThrough(evictedThrough).setClientsTimeoutMillis(timeoutMillis);
    owners.forEach(
        (tag, owner) -> {
          header.putOwnersEvictedThrough(tag, owner.evictedThrough);
          owner.sessions.forEach((id, session) -> header.addClients(toRecord(session).setId(id)));
        });
  }

  private SessionRecord.Builder toRecord(Session session) {
    SessionRecord.Builder stored =
        SessionRecord.newBuilder()
            .setFloor(session.floor)
            .setLastUsed(session.lastUsed)
            .setMinIssuedAt(session.minIssuedAt)
            .setExpiresMillis(expiryOf(session))
            .setDropped(ByteString.copyFrom(session.dropped.toByteArray()));
    session.outcomes.forEach(
        (one, sequence) ->
            stored.addOutcomes(
                one.stored().outcome.toRecord().setSequence(sequence).setPosition(one.position())));
    return stored;
  }
}
