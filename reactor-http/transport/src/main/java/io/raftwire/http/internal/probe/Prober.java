// Copyright 2026 The Raftwire Authors
// SPDX-License-Identifier: Apache-2.0
package io.raftwire.http.internal.probe;

import io.netty.handler.codec.http.HttpHeaderNames;
import io.netty.handler.codec.http.HttpResponseStatus;
import io.raftwire.MemberId;
import io.raftwire.PeerChannel;
import io.raftwire.TransportEvent;
import io.raftwire.TransportRecorder;
import io.raftwire.http.config.RaftHttpConfig;
import io.raftwire.http.internal.dial.HttpClients;
import io.raftwire.http.internal.headers.PeerHeaders;
import io.raftwire.http.internal.netty.LateSignals;
import io.raftwire.http.internal.remote.RemoteMember;
import io.raftwire.http.internal.server.Endpoint;
import io.raftwire.http.internal.server.Refusal;
import io.raftwire.internal.LogLimiter;
import io.raftwire.internal.TransportThreads;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.time.Instant;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;
import reactor.core.Disposable;
import reactor.core.Disposables;
import reactor.core.publisher.Flux;
import reactor.core.publisher.Mono;
import reactor.netty.ByteBufFlux;
import reactor.netty.http.client.HttpClientResponse;
import reactor.netty.http.server.HttpServerResponse;

/**
 * Probes one peer periodically over its pipeline connections to measure the round-trip time and the
 * clock difference. A response also shows that the peer is alive, and whether it still reads its
 * streams. On request, it fetches the peer's report for a dashboard.
 */
public final class Prober {

  private static final Logger log = LoggerFactory.getLogger(Prober.class);

  private static final int MAX_RESPONSE_CHARS = 1024;

  // The responder's id, if it has no open stream from the caller.
  private static final String NO_STREAMS = "X-Raftwire-No-Streams";

  // The cluster id of a member that still waits for a cluster.
  private static final String NO_CLUSTER = "0";

  // The threshold is etcd's. Drift is only reported, because Raft does not rely on clocks.
  private static final Duration DRIFT_THRESHOLD = Duration.ofSeconds(1);

  private final RemoteMember member;
  private final HttpClients clients;
  private final Disposable.Swap running = Disposables.swap();
  private final AtomicBoolean started = new AtomicBoolean();
  private final LogLimiter driftLimiter = new LogLimiter();

  /** Creates a prober that is not yet started. */
  public Prober(RemoteMember member, HttpClients clients) {
    this.member = member;
    this.clients = clients;
  }

  /**
   * Returns the handler of probes, which also reports to a member that it reads none of its
   * streams.
   *
   * @param members returns the member with an id, or null if it is unknown
   * @param onAnonymous called for a probe that does not name its sender, as those of etcd do not
   */
  public static Endpoint.Handler handler(
      Function<MemberId, @Nullable RemoteMember> members, Runnable onAnonymous) {
    return (request, response, body) -> {
      MemberId from = PeerHeaders.from(request.requestHeaders());
      RemoteMember caller = from == null ? null : members.apply(from);
      if (from == null) {
        onAnonymous.run();
      } else if (caller != null
          && caller.dialled().isEmpty()
          && PeerHeaders.isOfCluster(request.requestHeaders(), caller.config())) {
        response.header(NO_STREAMS, caller.local().toString());
      }
      return respond(response);
    };
  }

  /** Responds to a probe from any client (Go's {@code probing.NewHandler}). */
  public static Mono<Void> respond(HttpServerResponse response) {
    return response
        // The content type that Go's server detects for this body.
        .header(HttpHeaderNames.CONTENT_TYPE, "text/plain; charset=utf-8")
        .sendString(Mono.fromSupplier(() -> new ProbeHealth(true, Instant.now()).toJson()))
        .then();
  }

  /** Responds with the report of the transport's recorder. */
  public static Mono<Void> report(RaftHttpConfig config, HttpServerResponse response) {
    return config
        .recorder()
        .report()
        .switchIfEmpty(
            Mono.error(
                () -> new Refusal(HttpResponseStatus.NOT_FOUND, "this member records no meters")))
        .flatMap(
            text ->
                response
                    .header(HttpHeaderNames.CONTENT_TYPE, "application/json")
                    .sendString(Mono.just(text), StandardCharsets.UTF_8)
                    .then());
  }

  /** Starts probing. Idempotent. */
  public void start() {
    if (started.getAndSet(true)) {
      return;
    }
    member
        .recorder()
        .reachableAt(
            member.urls()::urls,
            get(Endpoint.REPORT, PeerChannel.REPORT, TransportRecorder.MAX_REPORT_CHARS, () -> {}));
    Duration interval = member.config().linkTimeout().multipliedBy(4).dividedBy(5);
    running.update(
        Flux.interval(interval.dividedBy(8), interval, TransportThreads.TIMER)
            .onBackpressureDrop()
            .concatMap(tick -> probe(), 1)
            .subscribe());
  }

  /** Stops probing. */
  public void stop() {
    running.dispose();
  }

  private Mono<Void> probe() {
    return Mono.defer(
            () -> {
              // An earlier start would count the wait for a connection and its handshakes.
              AtomicLong sentAt = new AtomicLong();
              return get(
                      Endpoint.PROBE,
                      PeerChannel.PROBE,
                      MAX_RESPONSE_CHARS,
                      () -> sentAt.set(System.nanoTime()))
                  .flatMap(text -> Mono.fromCallable(() -> ProbeHealth.parse(text)))
                  .filter(ProbeHealth::ok)
                  .switchIfEmpty(
                      Mono.error(() -> new IOException("probe response: the peer is unhealthy")))
                  .doOnNext(
                      health ->
                          onResponse(health, Duration.ofNanos(System.nanoTime() - sentAt.get())));
            })
        .then()
        .onErrorResume(
            cause -> {
              member.recorder().probeFailed(PeerChannel.PIPELINE);
              log.debug(
                  "{}: probe of {} failed: {}", member.local(), member.id(), cause.toString());
              return Mono.empty();
            });
  }

  private Mono<String> get(Endpoint endpoint, PeerChannel channel, int maxChars, Runnable onSent) {
    long askedNanos = System.nanoTime();
    return Flux.defer(
            () ->
                clients
                    .pooled(member.urls().pick(), channel)
                    .doOnRequest((request, connection) -> onSent.run())
                    .doOnResponse((response, connection) -> checkStreams(response, askedNanos))
                    .get()
                    .uri(endpoint.path().pattern())
                    .response(
                        (response, body) ->
                            endpoint == Endpoint.REPORT && isForeign(response)
                                ? Mono.error(new IOException("response: from another cluster"))
                                : text(response, body, maxChars)))
        // next() would cancel the request, which a tracing agent reports as an error.
        .single()
        .timeout(member.config().linkTimeout(), TransportThreads.TIMER)
        .contextWrite(LateSignals.context());
  }

  private void checkStreams(HttpClientResponse response, long askedNanos) {
    if (member.id().toString().equals(response.responseHeaders().get(NO_STREAMS))) {
      member.reportedNoStreams(askedNanos);
    }
  }

  // A member of another cluster that has taken over the URL would otherwise be shown as the peer.
  private boolean isForeign(HttpClientResponse response) {
    String cluster = PeerHeaders.clusterId(response.responseHeaders());
    return !cluster.equals(member.config().clusterId().toString()) && !cluster.equals(NO_CLUSTER);
  }

  private static Mono<String> text(HttpClientResponse response, ByteBufFlux body, int maxChars) {
    if (!response.status().equals(HttpResponseStatus.OK)) {
      return Mono.error(
          new IOException("response: status " + response.status().code() + " (expected: 200)"));
    }
    return body.asString()
        .collect(
            StringBuilder::new,
            (text, more) -> {
              if (text.append(more).length() > maxChars) {
                throw new IllegalArgumentException(
                    "response: too long (expected: at most " + maxChars + " characters)");
              }
            })
        .map(StringBuilder::toString);
  }

  private void onResponse(ProbeHealth health, Duration roundTrip) {
    Duration difference =
        Duration.between(Instant.now().minus(roundTrip.dividedBy(2)), health.now());
    member.seen();
    member.recorder().probed(PeerChannel.PIPELINE, roundTrip, difference);
    if (isDrift(difference, roundTrip) && driftLimiter.tryAcquire()) {
      log.info(
          "{}: the clock of peer {} differs by {} (round trip {})",
          member.local(),
          member.id(),
          difference,
          roundTrip);
      member.publish(new TransportEvent.ClockDrift(member.id(), difference, roundTrip));
    }
  }

  /**
   * Returns whether the difference exceeds the threshold plus the measurement error, which is half
   * the round-trip time.
   */
  static boolean isDrift(Duration difference, Duration roundTrip) {
    return difference.abs().compareTo(DRIFT_THRESHOLD.plus(roundTrip.dividedBy(2))) > 0;
  }
}
