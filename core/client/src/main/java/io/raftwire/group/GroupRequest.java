// Copyright 2026 The Raftwire Authors
// SPDX-License-Identifier: Apache-2.0
package io.raftwire.group;

import com.google.protobuf.ByteString;
import io.raftwire.CheckReturnValue;
import io.raftwire.InternalApi;
import java.nio.ByteBuffer;
import java.time.Duration;
import java.util.Map;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;
import reactor.core.publisher.Flux;
import reactor.core.publisher.FluxSink;

/**
 * An application's request to a group, from a client or forwarded by a host. It is not part of
 * etcd's protocol. The transport carries the fields, and the {@link GroupService} validates them.
 *
 * @param kind what is requested
 * @param group the group's id; 0 in a single node's cluster, and for a {@code PING}
 * @param body the encoded command or query, the {@link #position} of a {@code FEED}, or else empty
 * @param consistency that of a {@code QUERY}: "linearizable", which may be empty; "positioned",
 *     which also returns the state's position; "lease"; "stale"; or one with a max age, such as
 *     "stale-500ms"
 * @param minIndex an index that the state of a stale {@code QUERY} must include, or 0
 * @param requestId the idempotency key of a {@code COMMAND}, or empty
 * @param session null unless the sender numbers its commands
 * @param cluster the id of the cluster that the sender expects at this address, or 0 for any
 * @param retried whether the sender tries again by itself, so that the receiver must not wait for a
 *     leader
 * @param trace the headers that continue a trace, such as {@code traceparent}
 * @param applicationVersion the lowest one that understands the body, according to the sender's
 *     codec; or 0
 */
public record GroupRequest(
    Kind kind,
    long group,
    ByteString body,
    String consistency,
    long minIndex,
    String requestId,
    @Nullable Session session,
    long cluster,
    boolean retried,
    Map<String, String> trace,
    int applicationVersion) {

  /** What a request asks for. */
  public enum Kind {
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
  public record Session(long id, long sequence, long floor, long issuedAt, long after) {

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

  /** Returns a request without options. */
  public static GroupRequest of(Kind kind, long group, ByteString body) {
    return new GroupRequest(kind, group, body, "", 0, "", null, 0, false, Map.of(), 0);
  }

  /**
   * Returns the first position that a {@code FEED} needs, or 0 if it starts with the next command.
   * Its body is that number in eight bytes, big-endian.
   */
  public long position() {
    return body.asReadOnlyByteBuffer().getLong();
  }

  /** Returns a copy of a {@code FEED} with another {@link #position}. */
  @CheckReturnValue
  public GroupRequest withPosition(long next) {
    return withBody(ByteString.copyFrom(ByteBuffer.allocate(Long.BYTES).putLong(next).array()));
  }

  /** Returns whether this is a stale {@code QUERY}, with or without a max age. */
  public boolean isStale() {
    return kind == Kind.QUERY && consistency.startsWith("stale");
  }

  /** Returns a copy with another body. */
  @CheckReturnValue
  public GroupRequest withBody(ByteString next) {
    return new GroupRequest(
        kind,
        group,
        next,
        consistency,
        minIndex,
        requestId,
        session,
        cluster,
        retried,
        trace,
        applicationVersion);
  }

  /** Returns a copy with another min index. */
  @CheckReturnValue
  public GroupRequest withMinIndex(long next) {
    return new GroupRequest(
        kind,
        group,
        body,
        consistency,
        next,
        requestId,
        session,
        cluster,
        retried,
        trace,
        applicationVersion);
  }

  /** Returns a copy with a session. */
  @CheckReturnValue
  public GroupRequest withSession(Session next) {
    return new GroupRequest(
        kind,
        group,
        body,
        consistency,
        minIndex,
        requestId,
        next,
        cluster,
        retried,
        trace,
        applicationVersion);
  }

  /** Returns a copy with another request id. */
  @CheckReturnValue
  public GroupRequest withRequestId(String next) {
    return new GroupRequest(
        kind,
        group,
        body,
        consistency,
        minIndex,
        next,
        session,
        cluster,
        retried,
        trace,
        applicationVersion);
  }

  /**
   * Returns a copy for one attempt of a sender that tries again by itself.
   *
   * @hidden
   */
  @InternalApi
  public GroupRequest asAttempt(long expectedCluster) {
    return new GroupRequest(
        kind,
        group,
        body,
        consistency,
        minIndex,
        requestId,
        session,
        expectedCluster,
        true,
        trace,
        applicationVersion);
  }

  /** Returns a copy with other trace headers. */
  @CheckReturnValue
  public GroupRequest withTrace(Map<String, String> headers) {
    return new GroupRequest(
        kind,
        group,
        body,
        consistency,
        minIndex,
        requestId,
        session,
        cluster,
        retried,
        headers,
        applicationVersion);
  }
}
