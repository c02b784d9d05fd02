// Copyright 2026 The Raftwire Authors
// SPDX-License-Identifier: Apache-2.0
package io.raftwire.examples.etcd.cli;

import io.raftwire.examples.etcd.EtcdCluster;
import io.raftwire.examples.etcd.server.EtcdServer;
import java.io.UncheckedIOException;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.stream.IntStream;
import picocli.CommandLine.Command;
import picocli.CommandLine.Option;
import reactor.core.publisher.Flux;

/** Runs several members in one process, for experimentation. */
@Command(
    name = "raftwire-etcd cluster",
    description = {
      "Runs a local cluster in a single process and prints example commands.",
      "",
      "Ctrl-C stops it. A restart with the same --data-dir keeps the data.",
      ""
    },
    showDefaultValues = true,
    mixinStandardHelpOptions = true)
final class ClusterCommand {

  private static final int PORTS_APART = 10_000;

  @Option(names = "--members", paramLabel = "N", description = "Number of members.")
  private int members = 3;

  @Option(names = "--data-dir", paramLabel = "DIR", description = "Path to the data directory.")
  private Path dataDir = Path.of("raftwire-etcd-data");

  @Option(
      names = "--client-port",
      paramLabel = "PORT",
      description = "Client port of the first member; each further member adds 10000.")
  private int clientPort = 2379;

  /** Runs the cluster and returns the exit code. */
  int run(Map<String, String> environment, StopSignal signal) {
    if (members < 1) {
      throw new StartupException("--members " + members + " (expected: 1 or more)");
    }
    List<Integer> ports =
        IntStream.range(0, members).mapToObj(i -> clientPort + i * PORTS_APART).toList();
    EtcdCluster cluster = start(ports);
    List<EtcdServer> servers = IntStream.range(0, members).mapToObj(cluster::member).toList();
    signal.onSignal(cluster::close);
    Systemd.notifyReady(environment);
    String endpoints = String.join(",", cluster.endpoints());
    String metrics =
        String.join("\n    ", cluster.endpoints().stream().map(url -> url + "/metrics").toList());
    System.out.println(
        """

        The cluster is ready. Try, in another terminal:

            export ETCDCTL_API=3 ETCDCTL_ENDPOINTS=%s
            etcdctl put greeting hello
            etcdctl get greeting
            etcdctl watch --prefix ''

        or, without etcdctl:

            curl %s/v3/kv/range -d '{"key":"Z3JlZXRpbmc="}'

        To see what happens, open %s in a browser.

        Prometheus metrics are at:

            %s

        examples/prometheus.yml scrapes the default ports.
        core/docs/monitoring.md describes the dashboard.

        Ctrl-C stops it. Its data stays in %s.
        """
            .formatted(
                endpoints,
                cluster.endpoints().get(0),
                cluster.endpoints().get(0),
                metrics,
                dataDir));
    // Block until all members have terminated; each one logs its own cause.
    Flux.fromIterable(servers)
        .flatMap(server -> server.onTermination().onErrorComplete())
        .blockLast();
    return signal.received() ? 0 : 1;
  }

  private EtcdCluster start(List<Integer> ports) {
    try {
      return EtcdCluster.start(dataDir, ports);
    } catch (IllegalArgumentException | UncheckedIOException e) {
      throw new StartupException(String.valueOf(e.getMessage()), e);
    }
  }
}
