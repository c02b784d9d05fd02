// Copyright 2026 The Raftwire Authors
// SPDX-License-Identifier: Apache-2.0
package io.raftwire.examples.etcd.metrics;

import com.sun.management.UnixOperatingSystemMXBean;
import io.micrometer.core.instrument.FunctionCounter;
import io.micrometer.core.instrument.Gauge;
import io.micrometer.core.instrument.MeterRegistry;
import io.micrometer.core.instrument.binder.jvm.JvmGcMetrics;
import io.micrometer.core.instrument.binder.jvm.JvmMemoryMetrics;
import io.micrometer.core.instrument.binder.jvm.JvmThreadMetrics;
import io.micrometer.core.instrument.binder.system.UptimeMetrics;
import io.raftwire.metrics.PooledBufferMetrics;
import java.io.IOException;
import java.lang.management.ManagementFactory;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.function.ToDoubleFunction;
import java.util.stream.Stream;

/** JVM metrics, and process metrics under the standard names of the Prometheus client libraries. */
final class ProcessMeters implements AutoCloseable {

  private static final Path MEMORY = Path.of("/proc/self/status");

  private final JvmGcMetrics collections = new JvmGcMetrics();

  private final MeterRegistry registry;
  private boolean registered;

  /** Starts recording garbage collections, which cannot be read later. */
  ProcessMeters(MeterRegistry registry) {
    this.registry = registry;
    collections.bindTo(registry);
  }

  /** Registers the other meters, unless that has been done. They only read the current state. */
  synchronized void registerAll() {
    if (registered) {
      return;
    }
    registered = true;
    new UptimeMetrics().bindTo(registry); // process_start_time_seconds among them
    new JvmMemoryMetrics().bindTo(registry);
    new JvmThreadMetrics().bindTo(registry);
    PooledBufferMetrics.ofDefaultAllocator().bindTo(registry);
    if (ManagementFactory.getOperatingSystemMXBean() instanceof UnixOperatingSystemMXBean system) {
      FunctionCounter.builder(
              "process.cpu.seconds", system, process -> process.getProcessCpuTime() / 1e9)
          .description("Total user and system CPU time spent in seconds.")
          .register(registry);
      gauge(
          system,
          "process.open.fds",
          "Number of open file descriptors.",
          UnixOperatingSystemMXBean::getOpenFileDescriptorCount);
      gauge(
          system,
          "process.max.fds",
          "Maximum number of open file descriptors.",
          UnixOperatingSystemMXBean::getMaxFileDescriptorCount);
    }
    if (Files.isReadable(MEMORY)) {
      gauge(
          MEMORY,
          "process.resident.memory.bytes",
          "Resident memory size in bytes.",
          ProcessMeters::residentBytes);
    }
  }

  private <T> void gauge(T source, String name, String help, ToDoubleFunction<T> value) {
    Gauge.builder(name, source, value).description(help).register(registry);
  }

  /** Parses the line {@code VmRSS: 123456 kB}. */
  private static double residentBytes(Path status) {
    try (Stream<String> lines = Files.lines(status)) {
      return lines
          .filter(line -> line.startsWith("VmRSS:"))
          .mapToDouble(line -> Double.parseDouble(line.replaceAll("[^0-9]", "")) * 1024)
          .findFirst()
          .orElse(Double.NaN);
    } catch (IOException e) {
      return Double.NaN;
    }
  }

  @Override
  public void close() {
    collections.close();
  }
}
