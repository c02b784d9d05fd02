// Copyright 2026 The Raftwire Authors
// SPDX-License-Identifier: Apache-2.0
package io.raftwire.http.client.internal;

import com.google.protobuf.ByteString;
import com.google.protobuf.UnsafeByteOperations;
import io.netty.buffer.Unpooled;
import io.netty.channel.Channel;
import io.netty.handler.codec.http.HttpHeaderNames;
import io.netty.handler.codec.http.HttpMethod;
import io.netty.handler.codec.http.HttpResponseStatus;
import io.raftwire.group.GroupRequest;
import io.raftwire.group.GroupRequest.Kind;
import io.raftwire.group.GroupResponse;
import io.raftwire.group.GroupResponse.Status;
import io.raftwire.http.internal.netty.Failures;
import io.raftwire.http.internal.server.AcceptedConnection;
import io.raftwire.http.internal.server.Endpoint;
import io.raftwire.http.internal.server.LingeringClose;
import io.raftwire.http.internal.server.Refusal;
import io.raftwire.http.internal.server.RequestBody;
import io.raftwire.internal.TakeUntil;
import io.raftwire.internal.TransportThreads;
import java.time.Duration;
import java.util.List;
import java.util.Locale;
import java.util.Set;
import java.util.concurrent.ThreadLocalRandom;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.BooleanSupplier;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;
import reactor.core.publisher.Flux;
import reactor.core.publisher.Mono;
import reactor.netty.http.server.HttpServerRequest;
import reactor.netty.http.server.HttpServerResponse;

/**
 * Passes the requests of clients, or of other hosts, through a {@link Gate}. An HTTP request is
 * either a single one, or an exchange of frames. It is rejected with a {@link Refusal} only before
 * the service has seen it.
 *
 * <p>An exchange or a watch may outlive its credentials, so they are checked while it runs. The max
 * age covers what cannot be checked again, such as the authorizer's decision about a watch.
 */
public final class GroupHandler implements Endpoint.Handler {

  private static final String JSON = "application/json";
  private static final String BINARY = "application/octet-stream";

  private static final int CHECKS_PER_TIMEOUT = 5;
  // A shorter grace period would fail a slow upload that has begun just before the max age.
  private static final int GRACE_TIMEOUTS = 12;

  private final Endpoint endpoint;
  private final Gate gate;
  private final Consumer<HttpServerRequest> check;

  /**
   * Creates the handler of {@link Endpoint#CLIENT}, {@link Endpoint#CLIENT_EXCHANGE} or {@link
   * Endpoint#FORWARD}.
   *
   * @param check sees each HTTP request first, and again while an exchange or a watch runs. It
   *     throws a {@link Refusal} to deny it.
   */
  public GroupHandler(Endpoint endpoint, Gate gate, Consumer<HttpServerRequest> check) {
    this.endpoint = endpoint;
    this.gate = gate;
    this.check = check;
  }

  /** Marks the response to a refused request as a definite failure, and records it. */
  @Override
  public void label(
      Refusal refusal, boolean stopping, HttpServerRequest request, HttpServerResponse response) {
    Status status =
        switch (refusal.status().code()) {
          case 401, 403 -> endpoint == Endpoint.FORWARD ? Status.NOT_RUNNING : Status.FORBIDDEN;
          case 408, 412 -> Status.NOT_RUNNING;
          case 413 -> Status.TOO_LARGE;
          case 503 -> stopping ? Status.NOT_RUNNING : Status.HOST_OVERLOADED;
          default -> Status.INVALID;
        };
    response.header(GroupProtocol.STATUS, status.name());
    response.header(GroupProtocol.INDETERMINATE, "false");
    Kind kind = GroupProtocol.kind(request.uri());
    if (kind != null) {
      gate.record(kind, status);
    }
  }

  @Override
  public Mono<Void> handle(
      HttpServerRequest request, HttpServerResponse response, RequestBody body) {
    check.accept(request);
    String authorization = request.requestHeaders().get(HttpHeaderNames.AUTHORIZATION);
    Duration maxAge = maxAge();
    if (maxAge != null && AcceptedConnection.of(body.channel()).ageNanos() > maxAge.toNanos()) {
      response.keepAlive(false);
    }
    if (endpoint == Endpoint.CLIENT) {
      return single(request, response, body, authorization, maxAge);
    }
    contentType(request, List.of(Frames.MEDIA_TYPE));
    Gate.Caller caller = gate.admit(body.channel(), authorization);
    if (endpoint == Endpoint.FORWARD) {
      // It must neither displace a connection of Raft, nor be displaced by idle ones.
      caller.protect();
    }
    if (maxAge != null) {
      response.header(GroupProtocol.MAX_AGE, Long.toString(maxAge.toMillis()));
    }
    ServerExchange exchange =
        new ServerExchange(gate, caller, authorization, endpoint == Endpoint.FORWARD);
    return supervise(
        exchange.run(request, response), request, caller, maxAge, exchange::isAuthenticated);
  }

  // Without jitter, the clients of a host that has restarted would keep reconnecting together.
  private @Nullable Duration maxAge() {
    Duration mean = gate.maxAge();
    return mean == null
        ? null
        : mean.dividedBy(1000).multipliedBy(ThreadLocalRandom.current().nextInt(900, 1101));
  }

  /**
   * Closes the connection of a response if its credentials are no longer accepted, if it must give
   * way to other feeds, or after the max age and a grace period. A client whose credentials were
   * renewed then resumes on a new one.
   */
  private Mono<Void> supervise(
      Mono<Void> response,
      HttpServerRequest request,
      Gate.Caller caller,
      @Nullable Duration maxAge,
      BooleanSupplier authenticated) {
    Channel channel = AcceptedConnection.channel(request);
    long timeout = gate.timeout().toNanos();
    long period = timeout / CHECKS_PER_TIMEOUT;
    long maxChecks =
        maxAge == null ? Long.MAX_VALUE : (maxAge.toNanos() + GRACE_TIMEOUTS * timeout) / period;
    AtomicLong checks = new AtomicLong();
    Runnable task =
        () -> {
          long count = checks.incrementAndGet();
          // The application's authenticator may be expensive, so it runs less often.
          if (count > maxChecks
              || !passes(request)
              || caller.mustGiveWay()
              || (count % CHECKS_PER_TIMEOUT == 0 && !authenticated.getAsBoolean())) {
            LingeringClose.closeAtOnce(channel);
          }
        };
    return Mono.using(
        () ->
            channel.eventLoop().scheduleWithFixedDelay(task, period, period, TimeUnit.NANOSECONDS),
        timer -> response,
        timer -> timer.cancel(false));
  }

  private boolean passes(HttpServerRequest request) {
    try {
      check.accept(request);
      return true;
    } catch (Refusal e) {
      return false;
    }
  }

  private Mono<Void> single(
      HttpServerRequest request,
      HttpServerResponse response,
      RequestBody body,
      @Nullable String authorization,
      @Nullable Duration maxAge) {
    GroupProtocol.Pending head = GroupProtocol.readHead(request.uri(), request.requestHeaders());
    Kind kind = head.kind();
    HttpMethod method = GroupProtocol.method(kind);
    if (!request.method().equals(method)
        && !(kind == Kind.PING && request.method().equals(HttpMethod.HEAD))) {
      throw Refusal.methodNotAllowed(method.name());
    }
    // The health check of a load balancer has no credentials, and is never refused.
    if (kind == Kind.PING) {
      return Gate.serve(gate.services().apply(""), head.withBody().apply(ByteString.EMPTY))
          .next()
          .flatMap(one -> send(one, "text/plain", response));
    }
    String type =
        method.equals(HttpMethod.GET) ? "text/plain" : contentType(request, List.of(JSON, BINARY));
    Gate.Caller caller = gate.admit(body.channel(), authorization);
    body.chargeTo(caller.owner);
    return body.readAll()
        // A stall is the network's fault. After a 400, the sender would not try again.
        .onErrorMap(
            TimeoutException.class,
            cause -> new Refusal(HttpResponseStatus.REQUEST_TIMEOUT, "the body has stalled"))
        .onErrorMap(
            cause -> !(cause instanceof Refusal),
            cause -> new Refusal(HttpResponseStatus.BAD_REQUEST, "error reading body"))
        .flatMap(
            bytes -> {
              GroupRequest whole = head.withBody().apply(UnsafeByteOperations.unsafeWrap(bytes));
              FeedShare.Holder memory = kind == Kind.FEED ? caller.newPageMemory() : null;
              Flux<GroupResponse> responses =
                  caller
                      .exchange(whole, memory)
                      .map(one -> fit(one, kind, body.channel()))
                      .index(
                          (position, one) -> {
                            if (position == 0) {
                              caller.responded(kind, one);
                            }
                            return one;
                          });
              if (!kind.isStream()) {
                return responses.next().flatMap(one -> send(one, type, response));
              }
              // An anonymous client has nothing that could expire, and curl would not resume.
              Duration limit = caller.isAnonymous(authorization) ? null : maxAge;
              if (memory != null) {
                // The next page is requested as soon as the previous one is written.
                responses = responses.doOnRequest(_ -> memory.release());
              }
              StreamResponse stream =
                  new StreamResponse(
                      whole, request.requestHeaders(), response, body.channel(), gate.timeout());
              return supervise(
                  stream.write(limit == null ? responses : expiring(responses, limit)),
                  request,
                  caller,
                  limit,
                  () -> caller.isAcceptedAs(Set.of(caller.principal()), authorization));
            });
  }

  private static Flux<GroupResponse> expiring(Flux<GroupResponse> values, Duration maxAge) {
    return values
        .transform(TakeUntil.other(Mono.delay(maxAge, TransportThreads.TIMER).then()))
        .concatWithValues(GroupProtocol.EXPIRED);
  }

  // A browser sends none of these types to another site without a preflight request, which fails.
  private static String contentType(HttpServerRequest request, List<String> allowed) {
    String given = request.requestHeaders().get(HttpHeaderNames.CONTENT_TYPE, "none");
    String type = given.split(";", 2)[0].strip().toLowerCase(Locale.ROOT);
    if (!allowed.contains(type)) {
      throw new Refusal(
          HttpResponseStatus.UNSUPPORTED_MEDIA_TYPE,
          "Content-Type: %s (expected: %s)"
              .formatted(Failures.printable(given), String.join(" or ", allowed)));
    }
    return type;
  }

  /** Replaces a response that exceeds the budget, after which the sender would try again. */
  private GroupResponse fit(GroupResponse response, Kind kind, Channel channel) {
    ByteString body = response.body();
    // The gate has charged a page to the feeds' share.
    return body == null || kind == Kind.FEED || AcceptedConnection.tryReserve(channel, body.size())
        ? response
        : gate.noMemory(body.size(), kind == Kind.COMMAND);
  }

  static Mono<Void> send(GroupResponse one, String type, HttpServerResponse response) {
    ByteString body = GroupProtocol.write(one, response.responseHeaders());
    int code = GroupProtocol.code(one);
    if (code == HttpResponseStatus.NO_CONTENT.code()) {
      return response.status(code).send();
    }
    return response
        .status(code)
        .header(HttpHeaderNames.CONTENT_TYPE, one.isOk() ? type : "text/plain; charset=utf-8")
        // Unpooled: Reactor Netty does not release a buffer that it cannot send.
        .send(Mono.just(Unpooled.wrappedBuffer(body.asReadOnlyByteBuffer())))
        .then();
  }
}
