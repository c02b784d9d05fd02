// Copyright 2026 The Raftwire Authors
// SPDX-License-Identifier: Apache-2.0
package io.raftwire.group;

import io.raftwire.CheckReturnValue;
import io.raftwire.InternalApi;
import io.raftwire.MemberId;
import io.raftwire.PeerUrl;
import io.raftwire.TransportRecorder;
import org.jspecify.annotations.Nullable;
import reactor.core.publisher.Mono;

/**
 * The port at which a node or a host serves processes that are not members. It offers nothing but a
 * {@link GroupService}, so a client cannot join, and sees no other caller's commands unless the
 * port {@linkplain #allowsFeeds allows feeds}.
 */
@FunctionalInterface
public interface ClientPort {

  /**
   * A key in the context of the subscriber of {@link #bind}. Its value is the {@code peerTrust()}
   * of the owner's transport, so that the port can refuse credentials that would also open that.
   *
   * @hidden
   */
  @InternalApi String PEER_TRUST = "io.raftwire.client.peerTrust";

  /** Binds the port. If that fails, nothing stays open. Does not block. */
  @CheckReturnValue
  Mono<Listener> bind(Context context);

  /**
   * Returns whether clients may subscribe to feeds, which show the commands of all callers. If so,
   * the authorizer decides about each. By default they may not.
   */
  default boolean allowsFeeds() {
    return false;
  }

  /** The services of a port's owner. */
  @FunctionalInterface
  interface Services {

    /**
     * Returns the service for a principal, which has request ids and sessions of its own.
     *
     * @param principal the name that the port has authenticated; empty for an anonymous client
     * @param authorizer null to allow all requests
     */
    GroupService of(String principal, @Nullable Authorizer authorizer);
  }

  /**
   * Decides which commands, queries, watches and feeds of clients are served. It sees a command
   * before the log does, so it can also validate it, and keep internal commands from clients:
   *
   * <pre>{@code
   * (principal, group, kind, request) -> !(request instanceof Credit)
   * }</pre>
   *
   * <p>Only the host that the client has reached calls its authorizer. A host to which the request
   * is forwarded does not. The first host may run an older release, so if a new field needs a new
   * permission, let the codec name an application version for that field.
   *
   * <p>A request is decoded on an apply thread before it is authorized. So even a denied principal
   * can delay each turn of a state machine by one decoding, whose size {@code maxCommandBytes} and
   * the codec's {@code maxRequestBytes} limit. Decoding runs your constructors. Check a
   * collection's size there before you call {@code Set.copyOf} or {@code Map.copyOf}, which take
   * quadratic time if the hash codes are equal.
   */
  @FunctionalInterface
  interface Authorizer {

    /**
     * Returns whether a request is allowed. A watch or a feed is checked when it starts or resumes.
     * The method is called on the apply threads, concurrently for different principals, and must
     * not block. An exception is logged, and denies the request.
     *
     * @param principal the name that the port has authenticated; empty for an anonymous client
     * @param group the group's id, which may not exist; 0 in a single node's cluster
     * @param kind {@code COMMAND}, {@code QUERY}, {@code WATCH} or {@code FEED}
     * @param request the command or the query, as the group's codec has decoded it; for a feed, its
     *     first position as a {@link Long}, or 0 if it starts with the next command
     */
    boolean allows(String principal, long group, GroupRequest.Kind kind, Object request);
  }

  /**
   * What a port gets from its owner.
   *
   * @param id that of the node or the host
   * @param services serve the requests
   * @param recorder receives the bytes of the connections, like those of the owner's transport
   * @param requests receives the responses, and the use of the limits
   * @param maxBodyBytes the size of the largest command or query
   */
  record Context(
      MemberId id,
      Services services,
      TransportRecorder recorder,
      ClientRecorder requests,
      int maxBodyBytes) {

    /**
     * Only Raftwire creates instances.
     *
     * @hidden
     */
    @InternalApi
    public Context {}
  }

  /**
   * A port that is bound.
   *
   * @param url where clients reach it
   * @param close closes the port and its connections, and completes when that is done
   */
  record Listener(PeerUrl url, @CheckReturnValue Mono<Void> close) {}

  /** What a port has a limit for. At a limit, it sends clients to another host. */
  enum Resource {
    /** The connections that have carried an authorized request. */
    CONNECTIONS,
    /** The running watches and feeds. */
    WATCHES,
    /** The bytes of the pending requests, and of the responses that are not written yet. */
    BYTES
  }
}
