// Copyright 2026 The Raftwire Authors
// SPDX-License-Identifier: Apache-2.0
package io.raftwire.raft.node.internal.apply;

import com.google.protobuf.ByteString;
import io.raftwire.GroupRequest;
import io.raftwire.raft.client.Codec;
import io.raftwire.raft.client.CommandRejectedException;
import io.raftwire.raft.client.RequestException;
import io.raftwire.raft.node.internal.proto.OutcomeRecord;
import io.raftwire.raft.node.internal.proto.SessionRecord;
import io.raftwire.raft.node.internal.proto.SnapshotHeader;
import io.raftwire.raft.node.internal.proto.StreamRecord;
import io.raftwire.raft.node.internal.support.SequenceMap;
import io.raftwire.raft.node.spi.NodeRecorder;
import java.nio.ByteBuffer;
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
 * Filters duplicate commands (Raft thesis, section 6.3). Each start of a node is a client session.
 * A command may also have the session of a caller that fails over between replicas, a request id,
 * or a stream id. Accessed on the apply thread.
 *
 * <p>Which commands count as duplicates depends only on the log, and on no clock. Their results are
 * a local cache: one may be dropped to save memory, or be lost when a durable state machine is
 * ahead of the latest snapshot.
 */
public final class Sessions {

  private static final int MIN_SESSIONS = 8;
  private static final int MAX_SESSIONS = 8192;
  // Clients that never advance their floors could otherwise fill the memory of all replicas.
  private static final int MAX_OUTCOMES = 1 << 18;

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

    /** Returns the position of a stream, given the outcome of a fence. */
    long position() {
      return data.asReadOnlyByteBuffer().getLong();
    }

    /** Returns the result, or throws the exception that the proposer receives. */
    public <R> @Nullable R decode(Codec<R> results) {
      try {
        return switch (kind) {
          case VALUE -> results.decode(data);
          case NULL -> null;
          case REJECTED -> throw new CommandRejectedException(data.toStringUtf8());
          case FENCED ->
              throw new RequestException(
                  RequestException.Reason.REJECTED,
                  false,
                  "the stream was fenced, or has a later subscription",
                  null);
          case CALLER_EXPIRED -> throw new SessionExpiredException();
          default -> throw unavailable(null);
        };
      } catch (CommandRejectedException | RequestException | SessionExpiredException e) {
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

  /**
   * A stored outcome. While it has data, it is linked into the queue that {@code withData} heads.
   */
  private static final class Stored {
    Outcome outcome;
    Stored previous = this;
    Stored next = this;

    Stored(Outcome outcome) {
      this.outcome = outcome;
    }
  }

  private static final class Session {
    final SequenceMap<Stored> outcomes = new SequenceMap<>();
    long floor;
    long lastUsed;
  }

  private final LongSupplier maxResultBytes;
  // In the order of their last use.
  private final LinkedHashMap<Long, Session> sessions = new LinkedHashMap<>(16, 0.75f, true);
  private final LinkedHashMap<ByteString, Stored> requests = new LinkedHashMap<>();
  // In the order of their last change.
  private final LinkedHashMap<ByteString, StreamRecord> streams = new LinkedHashMap<>();
  // The head of a circular queue, oldest first. Without it, dropping a result would visit all the
  // request ids whose results are gone already.
  private final Stored withData = new Stored(Outcome.UNAVAILABLE);
  private long evictedThrough;
  private long resultBytes;
  private int storedOutcomes;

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
      storedOutcomes += session.outcomes.size();
    }
    header
        .getRequestsList()
        .forEach(one -> requests.put(one.getRequestId(), retain(Outcome.of(one))));
    header.getStreamsList().forEach(one -> streams.put(one.getId(), one));
  }

  /**
   * Returns null if a command is new and not fenced; it must then be applied and passed to {@link
   * #record}.
   */
  @Nullable Outcome findDuplicate(SessionCommand command, long index, NodeRecorder recorder) {
    Session session = sessions.get(command.session());
    Outcome earlier = use(session, command.sequence(), index);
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
    SessionCommand.StreamTag stream = command.stream();
    if (earlier == null && stream != null) {
      Outcome instead = advance(stream, command.retained());
      if (instead != null) {
        recordInSession(command, index, instead);
      }
      return instead;
    }
    GroupRequest.Session caller = command.caller();
    if (earlier == null && caller != null) {
      earlier = use(sessions.get(keyOf(caller)), caller.sequence(), index);
      if (earlier == null && caller.issuedAt() < evictedThrough) {
        recorder.event(NodeRecorder.Event.SESSION_EXPIRED);
        earlier = Outcome.of(OutcomeRecord.Kind.CALLER_EXPIRED, ByteString.EMPTY);
      }
      if (earlier != null) {
        store(command.session(), command.sequence(), command.floor(), index, earlier);
        evict(command.retained());
      }
    }
    if (earlier == null && !command.requestId().isEmpty()) {
      earlier = outcome(requests.get(command.requestId()));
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

  /** Returns the outcome of a session's command, or null if that is new. */
  private static @Nullable Outcome use(@Nullable Session session, long sequence, long index) {
    if (session == null) {
      return null;
    }
    session.lastUsed = index;
    return sequence < session.floor ? Outcome.UNAVAILABLE : outcome(session.outcomes.get(sequence));
  }

  // The ids of the nodes' sessions are positive, so no client can use one of those.
  private static long keyOf(GroupRequest.Session caller) {
    return caller.id() | Long.MIN_VALUE;
  }

  /** Counts a command of a stream and returns null, or returns the outcome that it gets instead. */
  private @Nullable Outcome advance(SessionCommand.StreamTag tag, int retained) {
    StreamRecord stream = streams.get(tag.id());
    if (!tag.fence() && (stream == null || stream.getToken() != tag.token())) {
      return Outcome.of(OutcomeRecord.Kind.FENCED, ByteString.EMPTY);
    }
    long position = (stream == null ? 0 : stream.getPosition()) + (tag.fence() ? 0 : 1);
    streams.remove(tag.id());
    streams.put(
        tag.id(),
        StreamRecord.newBuilder()
            .setId(tag.id())
            .setToken(tag.token())
            .setPosition(position)
            .build());
    while (streams.size() > retained) {
      removeFirst(streams);
    }
    return tag.fence()
        ? Outcome.of(
            OutcomeRecord.Kind.POSITION,
            ByteString.copyFrom(ByteBuffer.allocate(Long.BYTES).putLong(0, position)))
        : null;
  }

  // A rejected command counts as applied, because a member that has lost the result cannot
  // distinguish the two cases.
  private static boolean wasApplied(@Nullable Session session, long sequence) {
    Outcome outcome = session == null ? null : outcome(session.outcomes.get(sequence));
    return outcome != null && outcome.kind() != OutcomeRecord.Kind.SKIPPED;
  }

  void record(SessionCommand command, long index, Outcome outcome) {
    while (resultBytes > maxResultBytes.getAsLong()) {
      Stored oldest = withData.next;
      release(oldest);
      oldest.outcome =
          new Outcome(
              OutcomeRecord.Kind.UNAVAILABLE, ByteString.EMPTY, oldest.outcome.commandCrc());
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
    store(command.session(), command.sequence(), command.floor(), index, outcome);
    GroupRequest.Session caller = command.caller();
    if (caller != null) {
      store(keyOf(caller), caller.sequence(), caller.floor(), index, outcome);
    }
    evict(command.retained());
  }

  private void store(long key, long sequence, long floor, long index, Outcome outcome) {
    Session session = sessions.computeIfAbsent(key, id -> new Session());
    session.lastUsed = index;
    session.floor = Math.max(session.floor, floor);
    int before = session.outcomes.size();
    while (!session.outcomes.isEmpty() && session.outcomes.firstKey() < session.floor) {
      release(Objects.requireNonNull(session.outcomes.remove(session.outcomes.firstKey())));
    }
    session.outcomes.put(sequence, retain(outcome));
    storedOutcomes += session.outcomes.size() - before;
  }

  private void evict(int retained) {
    while (sessions.size() > MIN_SESSIONS
        && (sessions.size() > Math.min(MAX_SESSIONS, retained) || storedOutcomes > MAX_OUTCOMES)) {
      Session evicted = removeFirst(sessions);
      storedOutcomes -= evicted.outcomes.size();
      evicted.outcomes.values().forEach(this::release);
      evictedThrough = Math.max(evictedThrough, evicted.lastUsed);
    }
  }

  /** Returns the outcome of a request id, for a member that has lost it. */
  Outcome find(ByteString requestId, int commandCrc) {
    Outcome outcome = outcome(requests.get(requestId));
    return outcome != null && outcome.commandCrc() == commandCrc ? outcome : Outcome.UNAVAILABLE;
  }

  /** Returns the outcome of a session's command, or null if it has not been applied so far. */
  public @Nullable Outcome find(long id, long sequence, long issuedAt) {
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

  private Stored retain(Outcome outcome) {
    Stored stored = new Stored(outcome);
    if (!outcome.data().isEmpty()) {
      resultBytes += outcome.data().size();
      stored.previous = withData.previous;
      stored.next = withData;
      withData.previous.next = stored;
      withData.previous = stored;
    }
    return stored;
  }

  private void release(Stored stored) {
    resultBytes -= stored.outcome.data().size();
    stored.previous.next = stored.next;
    stored.next.previous = stored.previous;
    stored.previous = stored;
    stored.next = stored;
  }

  private static <V> V removeFirst(Map<?, V> map) {
    Iterator<V> values = map.values().iterator();
    V first = values.next();
    values.remove();
    return first;
  }

  /** Adds the state to a header; the supplier encodes the request ids later, on any thread. */
  Supplier<ByteString> capture(SnapshotHeader.Builder header) {
    header.setEvictedThrough(evictedThrough).addAllStreams(streams.values());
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
    List<ByteString> ids = new ArrayList<>(requests.keySet());
    List<Outcome> outcomes = requests.values().stream().map(one -> one.outcome).toList();
    return () -> {
      for (int i = 0; i < ids.size(); i++) {
        header.addRequests(outcomes.get(i).toRecord().setRequestId(ids.get(i)));
      }
      return header.build().toByteString();
    };
  }
}
