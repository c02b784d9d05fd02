// Copyright 2026 The Raftwire Authors
// SPDX-License-Identifier: Apache-2.0
package io.raftwire.examples.bench;

import java.util.List;
import java.util.Locale;
import picocli.CommandLine.TypeConversionException;

/**
 * A workload, which is one row of the result table.
 *
 * @param format the format string for the result and its 99th percentile
 * @param work the sender's arguments, see {@link Endpoint}
 */
record Row(String name, String format, List<String> work) {

  private static final String CERTIFICATES = "-tls";
  private static final String PLAIN = "-plain";
  private static final String LATENCY = "%,.0f µs, p99 %,.0f µs";

  /** All rows, with a secret. Each also has a variant with certificates, and one without TLS. */
  static final List<Row> ALL =
      List.of(
          msgApp("msgapp-64", 1, 64, 4000), // rafthttp queues 4,096 messages
          msgApp("msgapp-1k", 1, 1024, 2048),
          msgApp("msgapp-1k-paused", 1, 1024, 2048),
          msgApp("msgapp-64x128", 64, 128, 512),
          msgApp("msgapp-64k", 1, 64 << 10, 512),
          msgApp("msgapp-1m", 1, 1 << 20, 32),
          new Row("ping-64", LATENCY, List.of("msgapp", "1", "64", "1")),
          new Row("callback-64", LATENCY, List.of("callback", "64")),
          new Row("pipeline-64", "%,.0f round trips/s", List.of("pipeline", "1", "64", "1")),
          new Row("snapshot-1g", "%,.0f MiB/s", List.of("snapshot")),
          new Row("snapshot-1g-tmpfs", "%,.0f MiB/s", List.of("snapshot")),
          new Row("snapshot-1g-first", "%,.0f MiB/s", List.of("snapshot")),
          new Row("fsync-1g", LATENCY, List.of("fsync")),
          new Row("heartbeat-1g", LATENCY, List.of("heartbeat")),
          new Row("heartbeat-1g-limited", LATENCY, List.of("heartbeat", "" + (100 << 20))));

  private static Row msgApp(String name, int entries, int size, int window) {
    List<String> work = List.of("msgapp", "" + entries, "" + size, "" + window);
    return new Row(name, "%,.0f messages/s", work);
  }

  /** Returns the row with the given name. */
  static Row of(String name) {
    return ALL.stream()
        .filter(row -> List.of(row.name, row.name + CERTIFICATES, row.name + PLAIN).contains(name))
        .findFirst()
        .map(row -> new Row(name, row.format, row.work))
        .orElseThrow(
            () ->
                new TypeConversionException(
                    "\"" + name + "\" (expected: one of " + ALL + ", or one with -tls or -plain)"));
  }

  boolean tls() {
    return !name.endsWith(PLAIN);
  }

  /** Returns whether TLS uses a certificate file instead of a secret, which rafthttp lacks. */
  boolean needsCertificate(Contender contender) {
    return tls() && (name.endsWith(CERTIFICATES) || contender.needsGo());
  }

  boolean snapshot() {
    return name.contains("-1g");
  }

  /** Returns whether the receiver writes to memory, so that no disk hides the transport's cost. */
  boolean inMemory() {
    return name.contains("-tmpfs");
  }

  /** Returns whether only the first step of two new processes counts. */
  boolean cold() {
    return name.contains("-first");
  }

  /** Returns whether a pause of a second precedes each second of the measurement. */
  boolean paused() {
    return name.contains("-paused");
  }

  /** Returns whether the contender can run this workload; rafthttp has no bandwidth limit. */
  boolean supports(Contender contender) {
    return !(name.contains("-limited") && contender.sendsByGo())
        && (tls() || contender != Contender.BORINGSSL);
  }

  /** Returns whether the result is a round-trip time. */
  boolean reportsLatency() {
    return format.equals(LATENCY);
  }

  String show(double value, double p99) {
    return String.format(Locale.ROOT, format, value, p99);
  }

  @Override
  public String toString() {
    return name;
  }
}
