// Copyright 2026 The Raftwire Authors
// SPDX-License-Identifier: Apache-2.0
package io.raftwire.http.internal.server;

import io.raftwire.PeerUrls;
import io.raftwire.TransportStoppedException;
import io.raftwire.http.config.RaftHttpConfig;
import io.raftwire.http.tls.PeerTls;
import io.raftwire.internal.TransportThreads;
import io.raftwire.internal.linkage.Linkage;
import java.time.Duration;
import java.util.Objects;
import java.util.Optional;
import java.util.concurrent.atomic.AtomicReference;
import java.util.function.BiFunction;
import org.reactivestreams.Publisher;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;
import org.slf4j.event.Level;
import reactor.core.Disposable;
import reactor.core.Disposables;
import reactor.core.publisher.Flux;
import reactor.core.publisher.Mono;
import reactor.netty.http.server.HttpServerRequest;
import reactor.netty.http.server.HttpServerResponse;

/**
 * Starts and stops a transport of either kind. It owns the listeners, the certificate watch and the
 * resources, and closes them in order. Thread-safe.
 */
public final class TransportLifecycle {

  private static final Logger log = LoggerFactory.getLogger(TransportLifecycle.class);

  // The time that one shutdown step may take in addition to draining.
  private static final Duration STOP_STEP_TIMEOUT = Duration.ofSeconds(3);

  public enum State {
    NEW,
    RUNNING,
    STOPPED
  }

  /** The protocol that runs on the resources. Each method is called at most once, in this order. */
  public interface Service {
    /** Returns the handler of all requests to the listen URLs. */
    BiFunction<HttpServerRequest, HttpServerResponse, Publisher<Void>> handler();

    /** Starts dialling, after the listen URLs have been bound. */
    void start();

    /** Sends the queued messages for at most the given time, and closes the streams. */
    Mono<Void> stop(Duration drain);

    /** Called when the transport has begun to refuse all requests. */
    default void onRequestsRefused() {}

    /** Called when all connections and event loops are closed. Returns what the stop has cost. */
    Dropped onClosed();
  }

  /** The messages that a transport had not sent when it stopped, and those it had not emitted. */
  public record Dropped(long unsent, long received) {}

  private final RaftHttpConfig config;
  private final TransportResources resources;
  private final Service service;

  private final Listeners listeners;
  private final Disposable.Swap certificates = Disposables.swap();
  private final AtomicReference<State> state = new AtomicReference<>(State.NEW);
  private final Mono<Void> opened = Mono.defer(this::open).cache();
  private final Mono<Void> start = Mono.defer(this::startOnce).cache();
  private final Mono<Void> stop = Mono.defer(this::stopOnce).cache();
  private volatile boolean refusesRequests;
  private volatile boolean drainExpired;

  public TransportLifecycle(TransportResources resources, RequestGuard guard, Service service) {
    this.config = resources.config();
    this.resources = resources;
    this.service = service;

    this.listeners = new Listeners(resources, guard);
  }

  /** Returns whether the shutdown has reached the step from which all requests get a 503. */
  public boolean refusesRequests() {
    return refusesRequests;
  }

  public State state() {
    return Objects.requireNonNull(state.get());
  }

  public Optional<PeerUrls> advertisedUrls() {
    return Optional.ofNullable(resources.headers().advertisedUrls());
  }

  // What the application does next would otherwise run on an event loop.
  public Mono<Void> start() {
    return start.onErrorStop().publishOn(TransportThreads.WORKERS);
  }

  public Mono<Void> stop() {
    return stop.onErrorStop().publishOn(TransportThreads.WORKERS);
  }

  private Mono<Void> startOnce() {
    if (!state.compareAndSet(State.NEW, State.RUNNING)) {
      return Mono.error(new TransportStoppedException("start"));
    }
    return opened.onErrorResume(cause -> stop.then(Mono.error(cause)));
  }

  private Mono<Void> open() {
    return resources
        .connector()
        .loopsStarted()
        .then(listeners.bind(service.handler()))
        .doOnNext(resources.headers()::listeningAt)
        .thenMany(Linkage.guard(() -> Mono.fromRunnable(this::onBound)))
        .then();
  }

  private void onBound() {
    String urls = advertisedUrls().map(PeerUrls::toString).orElse("no address");
    String bound = config.listenUrls() == null ? "" : ", listening on " + listeners.addresses();
    String cluster = hasCluster() ? "in cluster " + config.clusterId() : "without a cluster";
    log.info("{}: started {}, at {}{}", config.id(), cluster, urls, bound);
    PeerTls tls = config.tls();
    if (tls != null) {
      certificates.update(tls.watch(config.id(), config.recorder()));
    }
    service.start();
  }

  private boolean hasCluster() {
    return config.clusterId().value() != 0;
  }

  private Mono<Void> stopOnce() {
    boolean running = state.getAndSet(State.STOPPED) == State.RUNNING;
    Duration drain = running ? config.drainTimeout() : Duration.ZERO;
    Duration timeout = drain.multipliedBy(2).plus(STOP_STEP_TIMEOUT);
    // Every step runs, even if an earlier one fails.
    return Flux.concatDelayError(
            running ? bounded("the start", opened.onErrorComplete(), timeout) : Mono.empty(),
            Mono.fromRunnable(certificates::dispose),
            bounded("the listen ports", listeners.unbind(), timeout),
            bounded("the peers", stopService(drain), timeout),
            Mono.fromRunnable(() -> refusesRequests = true),
            Mono.fromRunnable(service::onRequestsRefused),
            bounded("accepted connections", listeners.close(), timeout),
            bounded("dialled connections", resources.connector().close(), timeout),
            bounded("the event loops", resources.loops().close(), timeout),
            Mono.fromRunnable(() -> logStop(service.onClosed())))
        .then();
  }

  private Mono<Void> stopService(Duration drain) {
    long deadline = System.nanoTime() + drain.toNanos();
    return service.stop(drain).doOnTerminate(() -> drainExpired = System.nanoTime() - deadline > 0);
  }

  private void logStop(Dropped dropped) {
    if (dropped.unsent() + dropped.received() == 0) {
      log.atLevel(hasCluster() ? Level.INFO : Level.DEBUG).log("{}: stopped", config.id());
      return;
    }
    // Members that stop together drop a few heartbeats, which is no fault.
    log.atLevel(drainExpired && dropped.unsent() > 0 ? Level.WARN : Level.INFO)
        .log(
            "{}: stopped, and dropped {} unsent and {} received message(s)",
            config.id(),
            dropped.unsent(),
            dropped.received());
  }

  private Mono<Void> bounded(String name, Mono<Void> step, Duration timeout) {
    return step.timeout(
        timeout,
        Mono.fromRunnable(
            () -> log.warn("{}: {} did not close within {}", config.id(), name, timeout)),
        TransportThreads.TIMER);
  }
}
