// Copyright 2026 The Raftwire Authors
// SPDX-License-Identifier: Apache-2.0
package io.raftwire.group;

import com.google.protobuf.ByteString;
import io.raftwire.CheckReturnValue;
import io.raftwire.InternalApi;
import java.time.Duration;
import java.util.Map;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;
import reactor.core.publisher.Flux;
import reactor.core.publisher.FluxSink;

/**
 * An application's request to a group, from a client or forwarded by a host. It is not part of
 * etcd's protocol. The transport carries it, and the {@link GroupService} validates it.
 */
public sealed interface GroupRequest {

  /** What a request asks for. */
  enum Kind {
    /** Whether the process can serve, and the client URLs of its cluster. */
    PING,
    /** The leader of a group and a committed index, and the client URLs of the cluster. */
    LOCATE,
    /** To apply a command, and its result. */
    COMMAND,
    /** The result of a query. */
    QUERY,
    /** The result of a query now, and again whenever it changes. */
    WATCH,
    /** To release what a group stores for a session. Its commands are not applied afterwards. */
    CLOSE,
    /** The commands that have taken effect from a position on, in pages. */
    FEED;

    /** Returns whether such a request has responses until one of them is a failure. */
    public boolean isStream() {
      return this == WATCH || this == FEED;
    }

    /** Returns whether such a request reaches the application, and so needs its authorization. */
    public boolean needsAuthorization() {
      return this == COMMAND || this == QUERY || isStream();
    }

    /**
     * Returns the responses that a sender emits into a sink.
     *
     * @hidden
     */
    @InternalApi
    public Flux<GroupResponse> responses(Consumer<FluxSink<GroupResponse>> sender) {
      // Only the values of a stream can race with its end, and so need a sink that serializes them.
      return switch (this) {
        // Even with demand, LATEST can replace a value that another thread has yet to emit.
        case FEED -> Flux.create(sender, FluxSink.OverflowStrategy.BUFFER);
        case WATCH -> Flux.create(sender, FluxSink.OverflowStrategy.LATEST);
        default -> Flux.push(sender, FluxSink.OverflowStrategy.LATEST);
      };
    }
  }

  /**
   * Identifies a command, so that a group applies it at most once (Raft thesis, section 6.3).
   *
   * @param id random for each start of the sender
   * @param sequence counts the sender's commands for this group, from 1
   * @param floor the lowest sequence number whose outcome the sender may still need
   * @param issuedAt an index that was committed before the command was first sent
   * @param after the sequence number of a command that must have been applied before, or 0
   */
  record Session(long id, long sequence, long floor, long issuedAt, long after) {

    /** The bound on {@code sequence - floor}, and so on the outcomes that a group stores. */
    public static final int WINDOW = 1 << 16;

    /** How long a group keeps a session after its last command, by the replicated time. */
    public static final Duration TIMEOUT = Duration.ofMinutes(10);

    /**
     * The same in a group that is short of memory; about twice the default request timeout.
     *
     * @hidden
     */
    @InternalApi public static final Duration MIN_TIMEOUT = Duration.ofSeconds(15);

    /** Creates the number of a command that may be applied in any order. */
    public Session(long id, long sequence, long floor, long issuedAt) {
      this(id, sequence, floor, issuedAt, 0);
    }

    /**
     * Returns a copy with another predecessor.
     *
     * @hidden
     */
    @InternalApi
    public Session withAfter(long next) {
      return new Session(id, sequence, floor, issuedAt, next);
    }
  }

  /**
   * What all requests have.
   *
   * @param group the group's id; 0 in a single node's cluster, and for a {@link Ping}
   * @param cluster the id of the cluster that the sender expects at this address, or 0 for any
   * @param retried whether the sender tries again by itself, so that the receiver must not wait for
   *     a leader
   * @param trace the headers that continue a trace, such as {@code traceparent}
   */
  record Head(long group, long cluster, boolean retried, Map<String, String> trace) {

    /** Returns a head without options. */
    public static Head of(long group) {
      return new Head(group, 0, false, Map.of());
    }
  }

  /** A request with a command or a query of the application. */
  sealed interface Encoded extends GroupRequest {

    /** Returns the encoded command or query. */
    ByteString body();

    /** Returns the lowest version that understands the body, by the sender's codec; or 0. */
    int applicationVersion();
  }

  /** See {@link Kind#PING}. */
  record Ping(Head head) implements GroupRequest {}

  /** See {@link Kind#LOCATE}. */
  record Locate(Head head) implements GroupRequest {}

  /**
   * See {@link Kind#COMMAND}.
   *
   * @param requestId the idempotency key, or empty
   * @param session null unless the sender numbers its commands
   */
  record Command(
      Head head,
      ByteString body,
      int applicationVersion,
      String requestId,
      @Nullable Session session)
      implements Encoded {

    /** Returns a copy with a session. */
    @CheckReturnValue
    public Command withSession(Session next) {
      return new Command(head, body, applicationVersion, requestId, next);
    }

    /** Returns a copy with another request id. */
    @CheckReturnValue
    public Command withRequestId(String next) {
      return new Command(head, body, applicationVersion, next, session);
    }
  }

  /**
   * See {@link Kind#QUERY}.
   *
   * @param minIndex an index that the state must include if the query is stale, or 0
   */
  record Query(
      Head head,
      ByteString body,
      int applicationVersion,
      QueryConsistency consistency,
      long minIndex)
      implements Encoded {

    /** Returns a copy with another min index. */
    @CheckReturnValue
    public Query withMinIndex(long next) {
      return new Query(head, body, applicationVersion, consistency, next);
    }
  }

  /** See {@link Kind#WATCH}. */
  record Watch(Head head, ByteString body, int applicationVersion) implements Encoded {}

  /** See {@link Kind#CLOSE}. Only the id of the session matters. */
  record Close(Head head, Session session) implements GroupRequest {}

  /**
   * See {@link Kind#FEED}.
   *
   * @param position the first one that the feed needs, or 0 if it starts with the next command
   */
  record Feed(Head head, long position) implements GroupRequest {}

  /** Returns what all requests have. */
  Head head();

  /** Returns the group's id. */
  default long group() {
    return head().group();
  }

  /** Returns the constant for this type of request. */
  default Kind kind() {
    return switch (this) {
      case Command _ -> Kind.COMMAND;
      case Query _ -> Kind.QUERY;
      case Feed _ -> Kind.FEED;
      case Watch _ -> Kind.WATCH;
      case Ping _ -> Kind.PING;
      case Locate _ -> Kind.LOCATE;
      case Close _ -> Kind.CLOSE;
    };
  }

  /**
   * Returns a copy for one attempt of a sender that tries again by itself.
   *
   * @hidden
   */
  @InternalApi
  default GroupRequest asAttempt(long expectedCluster) {
    return withHead(new Head(group(), expectedCluster, true, head().trace()));
  }

  /** Returns a copy with other trace headers. */
  @CheckReturnValue
  default GroupRequest withTrace(Map<String, String> headers) {
    return withHead(new Head(group(), head().cluster(), head().retried(), headers));
  }

  private GroupRequest withHead(Head next) {
    return switch (this) {
      case Command(_, var body, int version, String id, var session) ->
          new Command(next, body, version, id, session);
      case Query(_, var body, int version, var consistency, long minIndex) ->
          new Query(next, body, version, consistency, minIndex);
      case Feed(_, long position) -> new Feed(next, position);
      case Watch(_, var body, int version) -> new Watch(next, body, version);
      case Ping _ -> new Ping(next);
      case Locate _ -> new Locate(next);
      case Close(_, var session) -> new Close(next, session);
    };
  }
}
