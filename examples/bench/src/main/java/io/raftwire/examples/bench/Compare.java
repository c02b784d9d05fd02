// Copyright 2026 The Raftwire Authors
// SPDX-License-Identifier: Apache-2.0
package io.raftwire.examples.bench;

import io.raftwire.examples.bench.Testbed.Result;
import java.io.IOException;
import java.util.ArrayList;
import java.util.Collections;
import java.util.EnumMap;
import java.util.EnumSet;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.Callable;
import java.util.function.IntToDoubleFunction;
import java.util.stream.IntStream;
import picocli.CommandLine.Command;
import picocli.CommandLine.Option;

/** Runs the contenders alternately and prints their results side by side. */
@Command(
    name = "compare",
    description = {
      "Measures Raftwire and Go's rafthttp under the same workload.",
      "",
      "Each measurement starts two new processes, and the contenders alternate. Compare ratios"
          + " within one run, not results from different days. A run that drops a message is"
          + " invalid, and the exit code is then 1.",
      "",
      "Rows:",
      "  msgapp-64, -1k, -64k, -1m  MsgApp with one entry of that size",
      "  msgapp-1k-paused           the same, with a pause of a second before each second",
      "  msgapp-64x128              MsgApp with 64 entries of 128 bytes",
      "  ping-64                    round trip of a MsgApp with 64 bytes, one at a time",
      "  callback-64                such round trips, each sent from the last one's callback",
      "  pipeline-64                such round trips as two POSTs, without streams",
      "  snapshot-1g                snapshots of 1 GiB, from file to file",
      "  snapshot-1g-tmpfs          the same into /dev/shm",
      "  snapshot-1g-first          the first such snapshot of two new processes, to the disk",
      "  fsync-1g                   the slowest fsync of a log during such a snapshot",
      "  heartbeat-1g               round trip of a heartbeat during such a snapshot",
      "  heartbeat-1g-limited       the same with snapshots limited to 100 MiB/s (Raftwire sends)",
      "",
      "Raftwire has a secret, the JDK's TLS and meters. A pair with Go has mutual TLS with a"
          + " certificate. Append -tls to a row for that certificate in all pairs, or -plain for"
          + " no TLS, as in msgapp-1k-plain.",
      ""
    },
    sortOptions = false,
    footer =
        """

        Requires Go and openssl. The contender boringssl is Raftwire at both ends, with \
        BoringSSL in place of the JDK's TLS. Without TLS, an endpoint admits any client that \
        reaches its URL.

        In ping-64, the sender has a thread of its own, so a round trip wakes four threads. In \
        callback-64, it wakes two, and costs each side three system calls: to wait, to read \
        and to write. In fsync-1g, the receiver appends to a log on its disk every \
        millisecond. In the heartbeat rows, the heartbeats are 5 ms apart.

        On two slow cores, the rows with 64 KiB need a --warmup of more than 30 s, and \
        pipeline-64 needs more than a minute.
        """,
    mixinStandardHelpOptions = true)
final class Compare implements Callable<Integer> {

  @Option(
      names = "--rows",
      split = ",",
      paramLabel = "NAME",
      description = "Rows to measure. Default: all")
  private List<Row> rows = Row.ALL;

  @Option(
      names = "--contenders",
      split = ",",
      paramLabel = "NAME",
      description = "Sender-receiver pairs: ${COMPLETION-CANDIDATES}. Default: all but baseline")
  private Set<Contender> contenders = EnumSet.complementOf(EnumSet.of(Contender.BASELINE));

  @Option(
      names = "--runs",
      paramLabel = "N",
      description = "Number of runs. Default: ${DEFAULT-VALUE}")
  private int runs = 3;

  @Option(
      names = "--seconds",
      paramLabel = "N",
      description = "Duration of a run in seconds. Default: ${DEFAULT-VALUE}")
  private int seconds = 5;

  @Option(
      names = "--warmup",
      paramLabel = "N",
      description =
          "Warm-up in seconds; JIT compilation takes about 20 on two cores. Default: ${DEFAULT-VALUE}")
  private int warmup = 20;

  @Option(
      names = "--apart",
      description = "Run each endpoint in its own network namespace. Requires root.")
  private boolean separateNamespaces;

  @Option(
      names = "--jvm-option",
      paramLabel = "OPTION",
      description = "An option for Raftwire's JVMs. Repeatable.")
  private List<String> jvmOptions = new ArrayList<>();

  private int invalidRuns;

  @Override
  public Integer call() throws IOException, InterruptedException {
    Testbed testbed = Testbed.prepare(rows, contenders, separateNamespaces, jvmOptions);
    List<String> table = new ArrayList<>();
    for (Row row : rows) {
      table.addAll(compare(row, testbed));
    }
    System.out.printf(
        "%nRaftwire ran on Java %s with %s%n",
        Runtime.version(), jvmOptions.isEmpty() ? "default options" : String.join(" ", jvmOptions));
    System.out.printf("%n| Row | Contender | Median of %d | To go-go | CPU |%n", runs);
    System.out.println("|---|---|---|---|---|");
    table.forEach(System.out::println);
    return invalidRuns == 0 ? 0 : 1;
  }

  /** Measures one row, and returns its lines of the table. */
  private List<String> compare(Row row, Testbed testbed) throws InterruptedException {
    Map<Contender, List<Result>> results = new EnumMap<>(Contender.class);
    for (int run = 1; run <= runs; run++) {
      for (Contender contender : EnumSet.copyOf(contenders)) {
        if (!row.supports(contender)) {
          continue;
        }
        System.err.printf("%-24s run %d  %-17s  ", row, run, contender);
        results
            .computeIfAbsent(contender, first -> new ArrayList<>())
            .add(measure(row, contender, testbed));
      }
    }
    List<Result> go =
        results.getOrDefault(Contender.GO_GO, Collections.nCopies(runs, Result.INVALID));
    List<String> lines = new ArrayList<>();
    for (Map.Entry<Contender, List<Result>> measured : results.entrySet()) {
      List<Result> samples = measured.getValue();
      String value =
          row.show(median(i -> samples.get(i).value()), median(i -> samples.get(i).p99()));
      double ratio = median(i -> samples.get(i).value() / go.get(i).value());
      double cpuMicros = median(i -> samples.get(i).cpuMicros());
      lines.add(
          String.format(
                  Locale.ROOT,
                  "| %s | %s | %s | %.2f | %,.1f µs |",
                  row,
                  measured.getKey(),
                  value,
                  ratio,
                  cpuMicros)
              .replace("NaN", "–"));
    }
    return lines;
  }

  private Result measure(Row row, Contender contender, Testbed testbed)
      throws InterruptedException {
    try {
      Result result = testbed.measure(row, contender, warmup, seconds);
      System.err.printf(
          Locale.ROOT,
          "%s, %,.1f µs CPU%n",
          row.show(result.value(), result.p99()),
          result.cpuMicros());
      return result;
    } catch (IOException e) {
      System.err.println("invalid: " + e.getMessage());
      invalidRuns++;
      return Result.INVALID;
    }
  }

  /** Returns the median of the valid runs. */
  private double median(IntToDoubleFunction valueOfRun) {
    double[] sorted =
        IntStream.range(0, runs)
            .mapToDouble(valueOfRun)
            .filter(value -> !Double.isNaN(value))
            .sorted()
            .toArray();
    int count = sorted.length;
    return count == 0 ? Double.NaN : (sorted[(count - 1) / 2] + sorted[count / 2]) / 2;
  }
}
