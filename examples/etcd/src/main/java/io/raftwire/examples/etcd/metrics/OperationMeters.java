// Copyright 2026 The Raftwire Authors
// SPDX-License-Identifier: Apache-2.0
package io.raftwire.examples.etcd.metrics;

import com.google.protobuf.Descriptors.FieldDescriptor;
import io.micrometer.core.instrument.Counter;
import io.micrometer.core.instrument.Gauge;
import io.micrometer.core.instrument.MeterRegistry;
import io.micrometer.core.instrument.Timer;
import io.raftwire.examples.etcd.etcdserverpb.InternalRaftRequest;
import io.raftwire.examples.etcd.store.apply.StoreRecorder;
import io.raftwire.internal.LogLimiter;
import java.time.Duration;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.LongAdder;
import java.util.stream.IntStream;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Counts and times a store's operations (etcd's mvcc/metrics.go and txn/metrics.go). */
final class OperationMeters implements StoreRecorder {

  private static final Logger log = LoggerFactory.getLogger(OperationMeters.class);
  private static final LogLimiter logLimiter = new LogLimiter();

  private record Series(String operation, boolean success) {}

  private final MeterRegistry registry;
  private final Duration slowApplyThreshold;
  private final Counter rangeTotal;
  private final Counter putTotal;
  private final Counter deleteTotal;
  private final Counter transactionTotal;
  private final Counter compactedTotal;
  private final Counter slowApplyTotal;
  private final LongAdder openReads = new LongAdder();
  private final LongAdder putSize = new LongAdder();
  private final Timer backendHashes;
  private final Timer historyHashes;
  private final Map<Series, Timer> applies = new ConcurrentHashMap<>();

  OperationMeters(MeterRegistry registry, Duration slowApplyThreshold) {
    this.registry = registry;
    this.slowApplyThreshold = slowApplyThreshold;
    rangeTotal = counter("etcd.mvcc.range", "Total number of ranges seen by this member.");
    putTotal = counter("etcd.mvcc.put", "Total number of puts seen by this member.");
    deleteTotal = counter("etcd.mvcc.delete", "Total number of deletes seen by this member.");
    transactionTotal = counter("etcd.mvcc.txn", "Total number of txns seen by this member.");
    compactedTotal =
        counter("etcd.debugging.mvcc.db.compaction.keys", "Total number of db keys compacted.");
    slowApplyTotal = counter("etcd.server.slow.apply", "The total number of slow apply requests.");
    Gauge.builder("etcd.mvcc.db.open.read.transactions", openReads::sum)
        .description("The number of currently open read transactions.")
        .register(registry);
    Gauge.builder("etcd.debugging.mvcc.total.put.size.in.bytes", putSize::sum)
        .description("The total size of put kv pairs seen by this member.")
        .register(registry);
    backendHashes = hashes("etcd.mvcc.hash.duration", "storage hash operation");
    historyHashes = hashes("etcd.mvcc.hash.rev.duration", "storage hash by revision operation");
  }

  private Counter counter(String name, String help) {
    return Counter.builder(name).description(help).register(registry);
  }

  private Timer hashes(String name, String operation) {
    return Timer.builder(name)
        .description("The latency distribution of " + operation + ".")
        .serviceLevelObjectives(doubling(Duration.ofMillis(10), 15))
        .register(registry);
  }

  /** Returns histogram buckets of which each is twice the previous one. */
  static Duration[] doubling(Duration first, int count) {
    return IntStream.range(0, count)
        .mapToObj(i -> first.multipliedBy(1L << i))
        .toArray(Duration[]::new);
  }

  @Override
  public void openReads(int change) {
    openReads.add(change);
  }

  @Override
  public void transaction(int ranges, int puts, int deletes, long putBytes) {
    if (ranges + puts + deletes > 1) {
      transactionTotal.increment();
    }
    rangeTotal.increment(ranges);
    putTotal.increment(puts);
    deleteTotal.increment(deletes);
    putSize.add(putBytes);
  }

  @Override
  public void hashedHistory(long nanos) {
    historyHashes.record(nanos, TimeUnit.NANOSECONDS);
  }

  @Override
  public void hashedBackend(long nanos) {
    backendHashes.record(nanos, TimeUnit.NANOSECONDS);
  }

  @Override
  public void compacted(int records) {
    compactedTotal.increment(records);
  }

  @Override
  public void applied(InternalRaftRequest request, boolean success, long nanos) {
    Series series = new Series(operation(request), success);
    Duration took = Duration.ofNanos(nanos);
    boolean warm = applies.containsKey(series); // The first one also loads classes.
    applies.computeIfAbsent(series, this::applyTimer).record(took);
    boolean slow = took.compareTo(slowApplyThreshold) > 0;
    slowApplyTotal.increment(slow ? 1 : 0);
    if (slow && warm) {
      logLimiter.warn(
          log, "apply request took too long: {}, {} ms", series.operation(), took.toMillis());
    }
  }

  private Timer applyTimer(Series series) {
    return Timer.builder("etcd.server.apply.duration")
        .description("The latency distributions of apply called by backend.")
        .tags("version", "v3", "op", series.operation(), "success", "" + series.success())
        .serviceLevelObjectives(doubling(Duration.ofNanos(100_000), 20))
        .register(registry);
  }

  /** Returns the Go name of the request's field. The frequent ones avoid reflection. */
  private static String operation(InternalRaftRequest request) {
    if (request.hasPut() || request.hasTxn()) {
      return request.hasPut() ? "Put" : "Txn";
    }
    return request.getAllFields().keySet().stream()
        .map(FieldDescriptor::getJsonName)
        .filter(name -> !name.equals("header") && !name.equals("ID"))
        .map(name -> Character.toUpperCase(name.charAt(0)) + name.substring(1))
        .findFirst()
        .orElse("unknown");
  }
}
