// Copyright 2026 The Raftwire Authors
// SPDX-License-Identifier: Apache-2.0
package io.raftwire.examples.etcd.metrics;

import io.micrometer.core.instrument.Meter;
import io.micrometer.core.instrument.MeterRegistry;
import io.micrometer.core.instrument.Timer;
import io.micrometer.core.instrument.composite.CompositeMeterRegistry;
import io.micrometer.prometheusmetrics.PrometheusConfig;
import io.micrometer.prometheusmetrics.PrometheusMeterRegistry;
import io.raftwire.TransportRecorder;
import io.raftwire.examples.etcd.api.LocalMember;
import io.raftwire.examples.etcd.rpc.Method;
import io.raftwire.examples.etcd.rpc.PlainResponse;
import io.raftwire.http.tls.PeerTls;
import io.raftwire.metrics.CertificateExpiryMetrics;
import io.raftwire.metrics.EtcdText;
import io.raftwire.metrics.MeterNames;
import io.raftwire.metrics.MicrometerRecorder;
import io.raftwire.metrics.node.RaftNodeMetrics;
import io.raftwire.raft.node.spi.NodeRecorder;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.concurrent.Callable;
import org.jspecify.annotations.Nullable;
import reactor.core.publisher.Mono;
import reactor.core.scheduler.Schedulers;

/** The meters of one member, and the HTTP handlers that expose them. */
public final class MemberMeters implements AutoCloseable {

  private final PrometheusMeterRegistry scraped =
      new PrometheusMeterRegistry(PrometheusConfig.DEFAULT);
  private final CompositeMeterRegistry registry = new CompositeMeterRegistry();
  private final MicrometerRecorder transport;
  private final RaftNodeMetrics node;
  private final CallMeters calls;
  private final Timer commits;
  private final ProcessMeters process = new ProcessMeters(scraped);

  /**
   * Creates the meters.
   *
   * @param external an optional registry that also gets all meters except the process meters; it
   *     must be exclusive to this member or have distinct common tags
   * @param extensive whether to record the duration of calls, {@code --metrics=extensive}
   */
  public MemberMeters(@Nullable MeterRegistry external, boolean extensive) {
    registry.add(scraped);
    if (external != null) {
      registry.add(external);
    }
    transport =
        MicrometerRecorder.builder(registry).names(MeterNames.RAFTWIRE, MeterNames.ETCD).build();
    node = new RaftNodeMetrics(registry);
    calls = new CallMeters(registry, extensive, external != null);
    commits = StoreMeters.commits(registry);
  }

  /** Returns the recorder for the transport. */
  public TransportRecorder transport() {
    return transport;
  }

  /** Returns the recorder for the Raft node. */
  public NodeRecorder node() {
    return node;
  }

  /** Records the duration of a backend commit. */
  public void committed(Duration took) {
    commits.record(took);
  }

  /**
   * Registers the meters of the member's store. Call once, before the member applies entries.
   *
   * @param slowApplyThreshold the time above which applying an entry counts as slow
   */
  public void measure(LocalMember local, Duration slowApplyThreshold) {
    StoreMeters.bind(registry, local);
    local.store().recordTo(new OperationMeters(registry, slowApplyThreshold));
  }

  /** Registers the remaining validity of the client port's certificate, if there is one. */
  public void measure(@Nullable PeerTls clientTls) {
    if (clientTls != null && clientTls.expiry().isPresent()) {
      CertificateExpiryMetrics.of("client", () -> clientTls.expiry().orElse(null)).bindTo(registry);
    }
  }

  /** Wraps a method so that its calls are counted. */
  public Method<?, ?> counted(Method<?, ?> method) {
    return calls.over(method);
  }

  /** Returns the registry that has only this member's meters, for the dashboard. */
  public MeterRegistry registry() {
    return scraped;
  }

  /** Returns the monitoring handlers, by path. */
  public Map<String, PlainResponse.Handler> pages(LocalMember local) {
    return Map.of(
        "/metrics",
        call -> inBackground(() -> PlainResponse.text(200, EtcdText.CONTENT_TYPE, text())),
        "/debug/vars",
        call -> inBackground(() -> PlainResponse.json(200, DebugVars.of(local))));
  }

  private static Mono<PlainResponse> inBackground(Callable<PlainResponse> page) {
    return Mono.fromCallable(page).subscribeOn(Schedulers.boundedElastic());
  }

  private String text() {
    calls.registerAll();
    process.registerAll();
    return EtcdText.of(scraped.scrape());
  }

  /** Removes all meters from the registries. */
  @Override
  public void close() {
    process.close();
    transport.close();
    for (Meter meter : List.copyOf(registry.getMeters())) {
      registry.remove(meter);
    }
    scraped.close();
  }
}
