// Copyright 2026 The Raftwire Authors
// SPDX-License-Identifier: Apache-2.0
package io.raftwire.metrics.dashboard;

import io.micrometer.core.instrument.MeterRegistry;
import io.netty.handler.codec.http.HttpMethod;
import io.raftwire.CheckReturnValue;
import io.raftwire.InternalApi;
import io.raftwire.RaftwireException;
import io.raftwire.metrics.internal.report.Reports;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.URI;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.concurrent.Executors;
import java.util.concurrent.RejectedExecutionException;
import java.util.concurrent.ScheduledExecutorService;
import java.util.concurrent.TimeUnit;
import java.util.function.Supplier;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;
import reactor.core.publisher.Mono;
import reactor.core.scheduler.Scheduler;
import reactor.core.scheduler.Schedulers;
import reactor.netty.http.server.HttpServerRequest;
import reactor.netty.http.server.HttpServerResponse;
import reactor.netty.http.server.HttpServerRoutes;

/**
 * A live page that shows the Raftwire meters of a registry: those of a transport, a driver, a node
 * or a host.
 *
 * <pre>{@code
 * URI page = RaftwireDashboard.of(registry).serve(9100);
 * }</pre>
 *
 * <p>The dashboard reads the registry once a second and keeps five minutes of at most 6,000 series,
 * which is about 100 peers. A browser polls responses that are rendered at most once per sample and
 * shared by all browsers. The page is read-only and has no authentication; it shows meters, their
 * tags and the members' URLs, never commands or state.
 *
 * <p>While a page is open, the dashboard also requests a report from each peer once a second, over
 * the transport's connections. So the page of any member shows the whole cluster. A report has its
 * member's recent events, so the timeline also has those from before the page was opened. A report
 * from another cluster is dropped.
 *
 * <p>A report is the response to {@code GET /raftwire/report} on the peer's port, with that port's
 * TLS. It has the events of the last hour, at most 40 of each kind, and a restart loses them. A
 * member without a {@code MicrometerRecorder}, such as one of etcd, has no report. Only the
 * leader's page shows the members' lag from before it was opened.
 *
 * <p><b>Registries.</b> The page needs the meters of {@code MeterNames.RAFTWIRE} with their tags.
 * If several members share the registry, they need different ids, and the page lets you select one
 * by its tags. Their reports then have only their links. A step registry, as most push registries
 * are, gives late rates and estimated totals. For live values, combine it with a {@code
 * SimpleMeterRegistry} in a {@code CompositeMeterRegistry}.
 *
 * <p><b>Health.</b> A crash or a fatal error is red at once. A member that has not connected 30 s
 * after its addition or its stop is {@code down}, unless it is receiving its first snapshot. Once a
 * member has run for 10 s, a link that it still lacks is {@code cut}. The loss of all packets in
 * one direction also cuts a link. A link is {@code unknown} if neither member has reported for 4 s.
 * It is {@code saturated} if a message takes seconds to arrive, or if for 3 s its messages wait 100
 * ms or more, or a load of at least 64 KiB/s delays its probes by as much. A wrong or missing
 * secret is named before any other problem, until the link works or for 10 s after the last
 * failure.
 *
 * <p><b>Bytes.</b> The page shows the bytes on the wire, and the current rate of a link is what its
 * receiver gets. Bytes that belong to no message have the class {@code overhead}. The charts leave
 * out the channel {@code report}, which would be most of an idle member's traffic. If the page's
 * member stops responding, the page keeps its totals and charts, and shows no current values.
 *
 * <p>A connected link is {@code silent} if it joins the leader and a follower, and no message has
 * arrived for 3 s. A partition that a {@code FaultyTransport} injects is shown as {@code cut} or
 * {@code one-way}, although the connections stay open. The messages that it drops on arrival still
 * count as received. Durations are means per second. A second without a sample is a gap in the
 * charts of gauges, and has the mean rate in those of counters. The totals include removed peers.
 *
 * <p>Thread-safe. Its threads are daemons, so it does not keep the JVM alive.
 */
public final class RaftwireDashboard implements AutoCloseable {

  /**
   * The response to a GET request.
   *
   * @param status the HTTP status code
   * @param headers all headers to send, including the content's type and length and the content
   *     security policy
   * @param body the content; it is shared between responses, so the caller must not modify it
   */
  @SuppressWarnings("ArrayRecordComponent") // Every server can write an array without a copy.
  public record Response(int status, Map<String, String> headers, byte[] body) {

    /**
     * Only Raftwire creates instances.
     *
     * @hidden
     */
    @InternalApi
    public Response {}
  }

  private static final Logger log = LoggerFactory.getLogger(RaftwireDashboard.class);

  private static final int RECENT_SAMPLES = 5;
  private static final Duration CONNECTION_LIFETIME = Duration.ofSeconds(20);

  // Not a thread of Schedulers.newSingle, since a gauge may block.
  private final ScheduledExecutorService executor =
      Executors.newSingleThreadScheduledExecutor(
          task -> {
            Thread daemon = new Thread(task, "raftwire-dashboard");
            daemon.setDaemon(true);
            return daemon;
          });
  private final Scheduler thread = Schedulers.fromExecutorService(executor);
  private final Map<String, Mono<Response>> files = new HashMap<>();
  private volatile Map<String, Mono<Response>> data;

  // Accessed on the dashboard's thread.
  private final MeterSampler sampler;
  private final Reports reports;
  private final SampleHistory history = new SampleHistory();
  private final long startNanos = System.nanoTime();
  private boolean failing;

  // Guarded by this.
  private final List<DashboardServer> servers = new ArrayList<>();
  private volatile boolean closed;

  private RaftwireDashboard(MeterRegistry registry) {
    this.sampler = new MeterSampler(registry);
    this.reports = Reports.of(registry);
    PageContent.FILES.forEach(name -> files.put(name, once(() -> PageContent.file(name))));
    this.data = renderLater();
  }

  /** Starts to sample a registry, so that the page has a history when it is opened. */
  public static RaftwireDashboard of(MeterRegistry registry) {
    RaftwireDashboard dashboard =
        new RaftwireDashboard(Objects.requireNonNull(registry, "registry"));
    dashboard.thread.schedulePeriodically(dashboard::sample, 0, 1, TimeUnit.SECONDS);
    return dashboard;
  }

  private void sample() {
    try {
      history.add(elapsedMillis(), sampler.read());
      data = renderLater();
      failing = false;
    } catch (Throwable e) {
      // A gauge runs application code. The page reports that its data is stale.
      if (!failing) {
        log.warn("the dashboard cannot read the registry, and keeps trying", e);
      }
      failing = true;
    }
  }

  private long elapsedMillis() {
    return TimeUnit.NANOSECONDS.toMillis(System.nanoTime() - startNanos);
  }

  /** Without a browser, nothing is rendered, and no peer is asked for its report. */
  private Map<String, Mono<Response>> renderLater() {
    return Map.of(
        "history.json",
        once(() -> render(SampleHistory.SAMPLES)),
        "recent.json",
        once(() -> render(RECENT_SAMPLES)),
        "cluster.json",
        once(() -> PageContent.json(reports.cluster())));
  }

  private Response render(int samples) {
    return PageContent.json(history.toJson(samples, System.currentTimeMillis() - elapsedMillis()));
  }

  private Mono<Response> once(Supplier<Response> response) {
    return Mono.fromSupplier(response)
        .subscribeOn(thread)
        .onErrorReturn(RejectedExecutionException.class, PageContent.CLOSED)
        .cache();
  }

  /**
   * Serves the page on a port of the loopback interface; see {@link #serve(InetSocketAddress)}.
   *
   * @param port 1 to 65535, or 0 for any free port
   */
  public URI serve(int port) {
    return serve(new InetSocketAddress(InetAddress.getLoopbackAddress(), port));
  }

  /**
   * Serves the page on a server with its own thread, until {@link #close}. Blocks until the port is
   * bound. A connection serves one request and lasts at most 20 s. With more than 64 connections,
   * the server closes the oldest. On a loopback address, it refuses a {@code Host} header other
   * than {@code localhost}, an IP address or the given name, which prevents DNS rebinding.
   *
   * @return the address of the page, such as {@code http://127.0.0.1:9100/}
   * @throws RaftwireException if the address cannot be bound
   * @throws IllegalStateException if the dashboard is closed
   */
  public synchronized URI serve(InetSocketAddress address) {
    if (closed) {
      throw new IllegalStateException("the dashboard is closed");
    }
    DashboardServer server =
        new DashboardServer(address, CONNECTION_LIFETIME, (in, out) -> handle("", in, out));
    servers.add(server);
    return server.uri();
  }

  /**
   * Adds the page to a Reactor Netty server, whose limits and access control then apply.
   *
   * @param path the page's path, such as {@code /raftwire}; all paths below it are the dashboard's
   * @throws IllegalArgumentException if the path does not start with a slash
   */
  public void mount(HttpServerRoutes routes, String path) {
    if (!path.startsWith("/")) {
      throw new IllegalArgumentException("path: " + path + " (expected: a leading slash)");
    }
    String base = path.replaceFirst("/+$", "");
    routes.route(
        in -> (withoutQuery(in.uri()) + "/").startsWith(base + "/"),
        (in, out) -> handle(base, in, out));
  }

  private Mono<Void> handle(String base, HttpServerRequest in, HttpServerResponse out) {
    if (!in.method().equals(HttpMethod.GET) && !in.method().equals(HttpMethod.HEAD)) {
      return out.status(405).header("Allow", "GET, HEAD").send();
    }
    String path = withoutQuery(in.uri());
    if (path.equals(base)) {
      // The location is relative, so that it is also correct after a proxy has removed a prefix.
      return out.sendRedirect("./" + base.substring(base.lastIndexOf('/') + 1) + "/");
    }
    return respond(path.substring(base.length()))
        .flatMap(
            response -> {
              response.headers().forEach(out::header);
              return out.status(response.status()).sendByteArray(Mono.just(response.body())).then();
            });
  }

  /**
   * Returns the response to a GET request, for any other server: WebFlux, an actuator endpoint or a
   * servlet. The page uses relative URLs, so its own URL must end with a slash: redirect {@code
   * /raftwire} to {@code /raftwire/}.
   *
   * @param path the path relative to the mount point, with or without its query; {@code ""} is the
   *     page
   * @return a response with the status 200, 404, or 503 after {@link #close}. It may be emitted on
   *     the dashboard's thread, which the subscriber must not block.
   */
  @CheckReturnValue
  public Mono<Response> respond(String path) {
    String name = withoutQuery(path.startsWith("/") ? path.substring(1) : path);
    return Mono.defer(
        () ->
            closed
                ? Mono.just(PageContent.CLOSED)
                : files.getOrDefault(
                    name.isEmpty() ? "index.html" : name,
                    data.getOrDefault(name, Mono.just(PageContent.NOT_FOUND))));
  }

  private static String withoutQuery(String uri) {
    int query = uri.indexOf('?');
    return query < 0 ? uri : uri.substring(0, query);
  }

  /** Stops sampling, and blocks until the ports of {@link #serve} are closed. Idempotent. */
  @Override
  public synchronized void close() {
    closed = true;
    // The requests that wait for the thread still get their responses. Scheduler.disposeGracefully
    // would start a non-daemon thread, which delays the JVM's exit by 10 s.
    executor.shutdown();
    servers.forEach(DashboardServer::close);
    servers.clear();
  }
}
