// Copyright 2026 The Raftwire Authors
// SPDX-License-Identifier: Apache-2.0
package io.raftwire.raft.node.internal.apply;

import com.google.protobuf.ByteString;
import io.raftwire.raft.node.Codec;
import io.raftwire.raft.node.CommandRejectedException;
import io.raftwire.raft.node.RequestException;
import io.raftwire.raft.node.internal.proto.OutcomeRecord;
import io.raftwire.raft.node.internal.proto.SessionRecord;
import io.raftwire.raft.node.internal.proto.SnapshotHeader;
import io.raftwire.raft.node.internal.support.SequenceMap;
import io.raftwire.raft.node.spi.NodeRecorder;
import java.util.ArrayList;
import java.util.Iterator;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.function.LongSupplier;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/**
 * Filters duplicate commands (Raft thesis, section 6.3). Each start of a node is a client session,
 * and callers may add their own request ids. Accessed on the apply thread.
 *
 * <p>Which commands count as duplicates depends only on the log, and on no clock. Their results are
 * a local cache: one may be dropped to save memory, or be lost when a durable state machine is
 * ahead of the latest snapshot.
 */
public final class Sessions {

  private static final int MIN_SESSIONS = 8;
  private static final int MAX_SESSIONS = 1024;

  /** What a duplicate receives instead of being applied. */
  public record Outcome(OutcomeRecord.Kind kind, ByteString data, int commandCrc) {

    static final Outcome SKIPPED = of(OutcomeRecord.Kind.SKIPPED, ByteString.EMPTY);
    static final Outcome UNAVAILABLE = of(OutcomeRecord.Kind.UNAVAILABLE, ByteString.EMPTY);

    public static Outcome of(OutcomeRecord.Kind kind, ByteString data) {
      return new Outcome(kind, data, 0);
    }

    public static Outcome of(OutcomeRecord stored) {
      return stored.getKind() == OutcomeRecord.Kind.UNRECOGNIZED
          ? new Outcome(OutcomeRecord.Kind.UNAVAILABLE, ByteString.EMPTY, stored.getCommandCrc())
          : new Outcome(stored.getKind(), stored.getData(), stored.getCommandCrc());
    }

    static Outcome rejected(String message) {
      return of(OutcomeRecord.Kind.REJECTED, ByteString.copyFromUtf8(message));
    }

    OutcomeRecord.Builder toRecord() {
      return OutcomeRecord.newBuilder().setKind(kind).setData(data).setCommandCrc(commandCrc);
    }

    /** Returns the result, or throws the exception that the proposer receives. */
    public <R> @Nullable R decode(Codec<R> results) {
      try {
        return switch (kind) {
          case VALUE -> results.decode(data);
          case NULL -> null;
          case REJECTED -> throw new CommandRejectedException(data.toStringUtf8());
          default -> throw unavailable(null);
        };
      } catch (CommandRejectedException | RequestException e) {
        throw e;
      } catch (Throwable e) {
        throw unavailable(e);
      }
    }

    private static RequestException unavailable(@Nullable Throwable cause) {
      return new RequestException(
          RequestException.Reason.RESULT_UNAVAILABLE,
          true,
          "the command may have been applied earlier, but its result is no longer available",
          cause);
    }
  }

  private static final class Session {
    final SequenceMap<Outcome> outcomes = new SequenceMap<>();
    long floor;
    long lastUsed;
  }

  private final LongSupplier maxResultBytes;
  // In the order of their last use.
  private final LinkedHashMap<Long, Session> sessions = new LinkedHashMap<>(16, 0.75f, true);
  private final LinkedHashMap<ByteString, Outcome> requests = new LinkedHashMap<>();
  private long evictedThrough;
  private long resultBytes;

  Sessions(LongSupplier maxResultBytes, SnapshotHeader header) {
    this.maxResultBytes = maxResultBytes;
    evictedThrough = header.getEvictedThrough();
    for (SessionRecord stored : header.getSessionsList()) {
      Session session = new Session();
      session.floor = stored.getFloor();
      session.lastUsed = stored.getLastUsed();
      stored
          .getOutcomesList()
          .forEach(one -> session.outcomes.put(one.getSequence(), retain(Outcome.of(one))));
      sessions.put(stored.getId(), session);
    }
    header
        .getRequestsList()
        .forEach(one -> requests.put(one.getRequestId(), retain(Outcome.of(one))));
  }

  /** Returns null if a command is new; it must then be applied and passed to {@link #record}. */
  @Nullable Outcome findDuplicate(SessionCommand command, long index, NodeRecorder recorder) {
    Session session = sessions.get(command.session());
    Outcome earlier = null;
    if (session != null) {
      session.lastUsed = index;
      earlier =
          command.sequence() < session.floor
              ? Outcome.UNAVAILABLE
              : session.outcomes.get(command.sequence());
    }
    if (earlier == null && command.issuedAt() < evictedThrough) {
      // An evicted session was used after this command was issued, possibly for this command.
      recorder.event(NodeRecorder.Event.SESSION_EXPIRED);
      return Outcome.of(OutcomeRecord.Kind.EXPIRED, ByteString.EMPTY);
    }
    if (earlier == null && command.after() != 0 && !wasApplied(session, command.after())) {
      // The skip is recorded, so that a delayed duplicate is skipped too. The proposer retries with
      // a new number.
      recordInSession(command, index, Outcome.SKIPPED);
      return Outcome.SKIPPED;
    }
    if (earlier == null && !command.requestId().isEmpty()) {
      earlier = requests.get(command.requestId());
      if (earlier != null) {
        if (earlier.commandCrc() != command.commandCrc()) {
          earlier =
              Outcome.rejected(
                  "request id: \"%s\" was used for a different command (expected: a new id)"
                      .formatted(command.requestId().toStringUtf8()));
        }
        // The request id may expire before the node's own retry arrives.
        recordInSession(command, index, earlier);
      }
    }
    if (earlier != null) {
      recorder.event(NodeRecorder.Event.DUPLICATE_FILTERED);
    }
    return earlier;
  }

  // A rejected command counts as applied, because a member that has lost the result cannot
  // distinguish the two cases.
  private static boolean wasApplied(@Nullable Session session, long sequence) {
    Outcome outcome = session == null ? null : session.outcomes.get(sequence);
    return outcome != null && outcome.kind() != OutcomeRecord.Kind.SKIPPED;
  }

  void record(SessionCommand command, long index, Outcome outcome) {
    if (resultBytes > maxResultBytes.getAsLong()) {
      for (Session session : sessions.values()) {
        session.outcomes.forEach((one, sequence) -> session.outcomes.put(sequence, shrink(one)));
      }
      requests.replaceAll((id, one) -> shrink(one));
    }
    recordInSession(command, index, outcome);
    if (!command.requestId().isEmpty()) {
      requests.put(
          command.requestId(),
          retain(new Outcome(outcome.kind(), outcome.data(), command.commandCrc())));
      while (requests.size() > command.retained()) {
        release(removeFirst(requests));
      }
    }
  }

  private void recordInSession(SessionCommand command, long index, Outcome outcome) {
    Session session = sessions.computeIfAbsent(command.session(), id -> new Session());
    session.lastUsed = index;
    session.floor = Math.max(session.floor, command.floor());
    while (!session.outcomes.isEmpty() && session.outcomes.firstKey() < session.floor) {
      release(Objects.requireNonNull(session.outcomes.remove(session.outcomes.firstKey())));
    }
    session.outcomes.put(command.sequence(), retain(outcome));
    while (sessions.size() > Math.max(MIN_SESSIONS, Math.min(MAX_SESSIONS, command.retained()))) {
      Session evicted = removeFirst(sessions);
      evicted.outcomes.values().forEach(this::release);
      evictedThrough = Math.max(evictedThrough, evicted.lastUsed);
    }
  }

  /** Returns the outcome of a request id, for a member that has lost it. */
  Outcome find(ByteString requestId, int commandCrc) {
    Outcome outcome = requests.get(requestId);
    return outcome != null && outcome.commandCrc() == commandCrc ? outcome : Outcome.UNAVAILABLE;
  }

  /** Returns the outcome of a session's command, or null if it has not been applied so far. */
  @Nullable Outcome find(long id, long sequence, long issuedAt) {
    // A call of get would change the order of eviction on this member only.
    for (Map.Entry<Long, Session> entry : sessions.entrySet()) {
      if (entry.getKey() == id) {
        Session session = entry.getValue();
        Outcome outcome =
            sequence < session.floor ? Outcome.UNAVAILABLE : session.outcomes.get(sequence);
        if (outcome != null) {
          return outcome;
        }
      }
    }
    return issuedAt < evictedThrough ? Outcome.UNAVAILABLE : null;
  }

  private Outcome retain(Outcome outcome) {
    resultBytes += outcome.data().size();
    return outcome;
  }

  private void release(Outcome outcome) {
    resultBytes -= outcome.data().size();
  }

  // Results are dropped until a quarter of the budget is free, so that the scan is rare.
  private Outcome shrink(Outcome outcome) {
    if (outcome.data().isEmpty() || resultBytes <= maxResultBytes.getAsLong() / 4 * 3) {
      return outcome;
    }
    release(outcome);
    return new Outcome(OutcomeRecord.Kind.UNAVAILABLE, ByteString.EMPTY, outcome.commandCrc());
  }

  private static <V> V removeFirst(Map<?, V> map) {
    Iterator<V> values = map.values().iterator();
    V first = values.next();
    values.remove();
    return first;
  }

  /** Captures the state; the supplier encodes the request ids later, on any thread. */
  Supplier<ByteString> capture(long lastCommandIndex) {
    SnapshotHeader.Builder header =
        SnapshotHeader.newBuilder()
            .setLastCommandIndex(lastCommandIndex)
            .setEvictedThrough(evictedThrough);
    sessions.forEach(
        (id, session) -> {
          SessionRecord.Builder stored =
              SessionRecord.newBuilder()
                  .setId(id)
                  .setFloor(session.floor)
                  .setLastUsed(session.lastUsed);
          session.outcomes.forEach(
              (one, sequence) -> stored.addOutcomes(one.toRecord().setSequence(sequence)));
          header.addSessions(stored);
        });
    List<ByteString> ids = new ArrayList<>(requests.keySet());
    List<Outcome> outcomes = new ArrayList<>(requests.values());
    return () -> {
      for (int i = 0; i < ids.size(); i++) {
        header.addRequests(outcomes.get(i).toRecord().setRequestId(ids.get(i)));
      }
      return header.build().toByteString();
    };
  }
}
