// Copyright 2026 The Raftwire Authors
// SPDX-License-Identifier: Apache-2.0
package io.raftwire.http.client.internal;

import io.netty.channel.Channel;
import io.netty.channel.EventLoop;
import io.netty.handler.codec.http.HttpResponseStatus;
import io.raftwire.group.ClientRecorder;
import io.raftwire.group.GroupRequest;
import io.raftwire.group.GroupRequest.Kind;
import io.raftwire.group.GroupResponse;
import io.raftwire.group.GroupResponse.Status;
import io.raftwire.group.GroupService;
import io.raftwire.http.internal.netty.Failures;
import io.raftwire.http.internal.server.AcceptedConnection;
import io.raftwire.http.internal.server.Quota;
import io.raftwire.http.internal.server.Refusal;
import java.security.cert.X509Certificate;
import java.time.Duration;
import java.util.Collections;
import java.util.Objects;
import java.util.Set;
import java.util.concurrent.RejectedExecutionException;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.BiFunction;
import java.util.function.Function;
import java.util.function.ToLongFunction;
import org.jspecify.annotations.Nullable;
import reactor.core.publisher.Flux;
import reactor.core.publisher.Mono;

/**
 * What a request passes on its way to the service, whether it is a single POST or a frame: the
 * authentication, and the limits that the principals share. An anonymous connection counts as a
 * principal of its own for those limits.
 *
 * @param services returns the service of a principal
 * @param authenticator returns the principal of a certificate and an {@code Authorization} header,
 *     or null to deny it; it does not throw
 * @param proofs returns the result of {@code PeerTls.proveSecret} for a connection, or 0
 * @param feeds their share of the bytes
 * @param refusals counts the refusals that are not yet written, which the bytes do not cover
 * @param recorder gets the statuses of the responses
 * @param timeout the interval of a single watch's keepalives. A client may be silent for twice as
 *     long, and may leave a response unread for twelve times as long.
 * @param maxAge that of an exchange or a connection, before the jitter; null for none
 */
public record Gate(
    Function<String, GroupService> services,
    BiFunction<@Nullable X509Certificate, @Nullable String, @Nullable String> authenticator,
    ToLongFunction<Channel> proofs,
    Quota connections,
    Quota watches,
    Quota bytes,
    FeedShare feeds,
    Quota refusals,
    FloodLimiter floods,
    long maxBodyBytes,
    ClientRecorder recorder,
    Duration timeout,
    @Nullable Duration maxAge) {

  private static final String UNAUTHENTICATED = "the client's credentials are not accepted";

  /** Returns a limit of connections whose uncharged memory is a fraction of the heap. */
  public static int defaultMaxConnections() {
    return (int) Math.max(1024, Math.min(16384, Runtime.getRuntime().maxMemory() / (128 << 10)));
  }

  /** Returns a limit of watches whose uncharged memory is a fraction of the heap. */
  public static int defaultMaxWatches() {
    return (int) Math.max(1024, Math.min(65536, Runtime.getRuntime().maxMemory() / (32 << 10)));
  }

  /** Returns an eighth of the heap, or what the largest request needs. */
  public static long defaultBytes(long maxBodyBytes) {
    return Math.max(Runtime.getRuntime().maxMemory() / 8, 2 * maxBodyBytes + (1 << 20));
  }

  /** Returns a limit of unwritten refusals whose memory is about a third of a budget in bytes. */
  public static Quota refusalsFor(long bytes) {
    return new Quota(Math.max(512, bytes / 1024));
  }

  /**
   * Returns the sender of an HTTP request. Called on the connection's event loop.
   *
   * @throws Refusal if it is not authenticated, or if it has no capacity for another connection
   */
  Caller admit(Channel channel, @Nullable String authorization) {
    X509Certificate certificate = AcceptedConnection.clientCertificate(channel);
    String principal = authenticator.apply(certificate, authorization);
    if (principal == null) {
      throw new Refusal(HttpResponseStatus.UNAUTHORIZED, UNAUTHENTICATED);
    }
    Caller caller = new Caller(AcceptedConnection.of(channel), certificate, principal);
    // A load balancer reuses its connections. A principal that is denied everything could otherwise
    // hold them at the expense of the others, until those are refused.
    caller.connection.usedBy(caller.owner);
    if (!caller.connection.isTransferred() && !connections.fits(caller.owner, 1)) {
      throw new Refusal(HttpResponseStatus.SERVICE_UNAVAILABLE, beyond("connections", connections));
    }
    return caller;
  }

  private static String beyond(String resource, Quota quota) {
    return "too many %s (expected: at most %d, and at most three quarters of them for one client)"
        .formatted(resource, quota.limit());
  }

  /** Returns the response to a request or in the place of a result that exceeds the budget. */
  GroupResponse noMemory(long needed, boolean indeterminate) {
    // No other attempt could succeed with more than the whole budget. After OVERLOADED, a stream of
    // commands would request its result again without end.
    Status tooLarge = indeterminate ? Status.RESULT_UNAVAILABLE : Status.OVERLOADED;
    return GroupResponse.failure(
        needed > bytes.limit() ? tooLarge : Status.HOST_OVERLOADED,
        indeterminate,
        "no memory for %d bytes; the clients hold %d of %d"
            .formatted(needed, bytes.used(), bytes.limit()));
  }

  /** Records the first response to a request. Returns whether the authorizer sees its kind. */
  boolean record(Kind kind, Status status) {
    boolean authorized = kind.needsAuthorization();
    if (authorized) {
      recorder.request(kind, status);
    }
    return authorized;
  }

  /** The sender of one HTTP request. */
  final class Caller {
    final AcceptedConnection connection;
    // What its bytes are charged to.
    final Object owner;
    // The same for its watches and its connection. Otherwise a principal could get a further share
    // with each connection that it opens anonymously.
    private Object holder;

    private final @Nullable X509Certificate certificate;
    private String principal;
    private GroupService service;
    private final AtomicLong pageBytes = new AtomicLong();

    private Caller(
        AcceptedConnection connection, @Nullable X509Certificate certificate, String principal) {
      this.connection = connection;
      this.certificate = certificate;
      this.principal = principal;
      this.owner = principal.isEmpty() ? connection : principal;
      this.holder = owner;
      this.service = services.apply(principal);
    }

    /** Returns the principal of the latest request. */
    String principal() {
      return principal;
    }

    boolean isAnonymous(@Nullable String authorization) {
      return certificate == null && authorization == null;
    }

    /** Returns whether the authenticator still accepts the credentials for the given principals. */
    boolean isAcceptedAs(Set<String> principals, @Nullable String authorization) {
      return principals.isEmpty()
          || principals.equals(
              Collections.singleton(authenticator.apply(certificate, authorization)));
    }

    /** Serves a frame. It is authenticated anew, because a token may have expired. */
    Flux<GroupResponse> exchange(
        GroupRequest request, FeedShare.@Nullable Holder memory, @Nullable String authorization) {
      String present =
          request instanceof GroupRequest.Ping
              ? principal
              : authenticator.apply(certificate, authorization);
      if (present == null) {
        return Flux.just(GroupResponse.failure(Status.FORBIDDEN, false, UNAUTHENTICATED));
      } else if (!present.equals(principal)) {
        principal = present;
        holder = present.isEmpty() ? holder : present;
        service = services.apply(present);
      }
      return exchange(request, memory);
    }

    /**
     * Serves a request. It emits a failure instead of an error, or of completing without one.
     *
     * @param memory that of a feed, which the caller releases after each write; otherwise null
     */
    Flux<GroupResponse> exchange(GroupRequest request, FeedShare.@Nullable Holder memory) {
      GroupService own = service;
      if (!request.kind().isStream()) {
        return serve(own, request);
      }
      Object charged = holder;
      return Flux.using(
          () -> watches.tryAdd(charged, 1),
          admitted ->
              admitted
                  ? serveStream(own, request, memory)
                  : Flux.just(
                      GroupResponse.failure(
                          Status.HOST_OVERLOADED, false, beyond("watches", watches))),
          admitted -> watches.add(charged, admitted ? -1 : 0));
    }

    /** Returns the memory of a feed on this connection. */
    FeedShare.Holder newPageMemory() {
      return feeds.new Holder(pageBytes, connection.channel().eventLoop());
    }

    private Flux<GroupResponse> serveStream(
        GroupService own, GroupRequest request, FeedShare.@Nullable Holder memory) {
      return request instanceof GroupRequest.Feed feed
          ? new ChargedFeed(Gate.this, Objects.requireNonNull(memory), feed).pages(own)
          : serve(own, request);
    }

    /** Returns whether the connection must be closed for other feeds. On its event loop. */
    boolean mustGiveWay() {
      return feeds.isShort()
          && pageBytes.get() > 0
          && connection.unreadNanos() >= FeedShare.PATIENCE_NANOS;
    }

    /** Records the first response to a request. From any thread. */
    void responded(Kind kind, GroupResponse response) {
      // Until a request has been authorized, a new connection may evict this one.
      if (!record(kind, response.status()) || !response.isOk() || connection.isTransferred()) {
        return;
      }
      EventLoop loop = connection.channel().eventLoop();
      if (loop.inEventLoop()) {
        // A task could run after the response, and during the request of another principal.
        protect();
        return;
      }
      try {
        loop.execute(this::protect);
      } catch (RejectedExecutionException e) {
        // The event loop has shut down, which closed the connection.
      }
    }

    /** Returns how long the connection is not read after a flood; 0 while it is protected. */
    long restAfter(long workNanos) {
      return connection.isTransferred() ? 0 : floods.restAfter(principal, workNanos);
    }

    /** Moves the connection from the listener's limit to the gate's. On its event loop. */
    void protect() {
      connection.transfer(connections, holder);
    }
  }

  // A service that breaks its contract must not cause a 200, or a stack trace for each request.
  static Flux<GroupResponse> serve(GroupService service, GroupRequest request) {
    Flux<GroupResponse> responses = Flux.defer(() -> service.exchange(request));
    Mono<GroupResponse> missing = Mono.error(() -> new IllegalStateException("no response"));
    return (request.kind().isStream()
            ? responses.concatWith(missing).takeUntil(response -> !response.isOk())
            : responses.switchIfEmpty(missing))
        .onErrorResume(
            cause ->
                Mono.just(
                    GroupResponse.failure(Status.NOT_RUNNING, true, Failures.publicText(cause))));
  }
}
