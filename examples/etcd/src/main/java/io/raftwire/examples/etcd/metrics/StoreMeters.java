// Copyright 2026 The Raftwire Authors
// SPDX-License-Identifier: Apache-2.0
package io.raftwire.examples.etcd.metrics;

import io.micrometer.core.instrument.FunctionCounter;
import io.micrometer.core.instrument.Gauge;
import io.micrometer.core.instrument.MeterRegistry;
import io.micrometer.core.instrument.Timer;
import io.raftwire.examples.etcd.api.ApiContext;
import io.raftwire.examples.etcd.api.LocalMember;
import io.raftwire.examples.etcd.store.apply.EtcdStore;
import java.time.Duration;
import java.util.function.ToDoubleFunction;

/** The metrics of a member's store (etcd's storage/mvcc/metrics.go and etcdserver/metrics.go). */
final class StoreMeters {

  private final MeterRegistry registry;
  private final LocalMember member;

  private StoreMeters(MeterRegistry registry, LocalMember member) {
    this.registry = registry;
    this.member = member;
  }

  static Timer commits(MeterRegistry registry) {
    return Timer.builder("etcd.disk.backend.commit.duration")
        .description("The latency distributions of commit called by backend.")
        .serviceLevelObjectives(OperationMeters.doubling(Duration.ofMillis(1), 14))
        .register(registry);
  }

  static void bind(MeterRegistry registry, LocalMember member) {
    StoreMeters all = new StoreMeters(registry, member);
    all.gauge(
        "etcd.mvcc.db.total.size.in.bytes",
        "Total size of the underlying database physically allocated in bytes.",
        store -> store.size().total());
    all.gauge(
        "etcd.mvcc.db.total.size.in.use.in.bytes",
        "Total size of the underlying database logically in use in bytes.",
        store -> store.size().inUse());
    all.gauge(
        "etcd.server.quota.backend.bytes",
        "Current backend storage quota size in bytes.",
        store -> member.quotaBytes());
    all.gauge(
        "etcd.server.is.learner",
        "Whether or not this member is a learner. 1 if is, 0 otherwise.",
        store -> member.isLearner() ? 1 : 0);
    all.gauge(
        "etcd.debugging.mvcc.current.revision",
        "The current revision of store.",
        store -> store.keys().revision());
    all.gauge(
        "etcd.debugging.mvcc.compact.revision",
        "The revision of the last compaction in store.",
        store -> store.keys().compactRevision());
    all.total("etcd.debugging.mvcc.keys", "Total number of keys.", store -> store.keys().count());
    all.total(
        "etcd.debugging.mvcc.watcher",
        "Total number of watchers.",
        store -> store.keys().watches().count());
    all.info(
        "etcd.server.version", "Which version is running.", "server_version", ApiContext.VERSION);
    all.info(
        "etcd.server.id",
        "Server or member ID in hexadecimal format.",
        "server_id",
        Long.toHexString(member.memberId()));
  }

  private void gauge(String name, String help, ToDoubleFunction<EtcdStore> value) {
    Gauge.builder(name, member, source -> value.applyAsDouble(source.store()))
        .description(help)
        .strongReference(true)
        .register(registry);
  }

  /**
   * Registers a gauge whose name ends in _total as a counter, since the Prometheus client reserves
   * that suffix.
   */
  private void total(String name, String help, ToDoubleFunction<EtcdStore> value) {
    FunctionCounter.builder(name, member, source -> value.applyAsDouble(source.store()))
        .description(help)
        .register(registry);
  }

  private void info(String name, String help, String label, String value) {
    Gauge.builder(name, () -> 1).description(help).tag(label, value).register(registry);
  }
}
