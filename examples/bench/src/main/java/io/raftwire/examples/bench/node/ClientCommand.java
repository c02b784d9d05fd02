// Copyright 2026 The Raftwire Authors
// SPDX-License-Identifier: Apache-2.0
package io.raftwire.examples.bench.node;

import io.raftwire.examples.bench.node.Cluster.Operation;
import io.raftwire.examples.bench.node.Processes.Measurement;
import io.raftwire.examples.bench.node.Workspace.Jvm;
import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.function.ToDoubleFunction;
import picocli.CommandLine.Command;

/** Measures the commands and reads of a client in a process of its own. */
@Command(
    name = "client",
    description = {
      "Measures the remote clients of Raftwire, SOFAJRaft and Ratis under the same workload.",
      "",
      "Each contender has the process of the node benchmark, and a second one with its client,"
          + " which sends commands of 128 bytes or linearizable reads to the leader. With 1 command in flight, Raftwire's local"
          + " proposal and the round trip of a PING are also measured. A failed request aborts the"
          + " run, and so does a member that has not applied as many as were acknowledged. The"
          + " defaults take about seven minutes.",
      ""
    },
    sortOptions = false,
    footer =
        """

        The method and the members are those of node; see its --help. The CPU time is that of \
        both processes. The clients are:

        raftwire: a RaftClient with the defaults and a secret. It is given one URL, finds the \
        leader, and has a session that filters duplicates. A read is RaftGroup.read.

        sofajraft: its Bolt RPC client, as in its counter example. It looks up the leader \
        before each round, and neither retries nor filters duplicates. A read is an RPC to the \
        leader, which calls readIndex.

        ratis: RaftClient.async() over gRPC, which also keeps the commands in order. Its limit \
        of 100 outstanding requests is lifted. A read is sendReadOnlyUnordered.
        """,
    mixinStandardHelpOptions = true)
public final class ClientCommand extends RoundsCommand {

  /** The duration of a measurement of local proposals, and of one of PINGs. */
  private static final long MILLIS = 1000;

  private final List<Latencies> latencies = new ArrayList<>();

  ClientCommand() {
    super(1, 16, 256);
  }

  @Override
  Processes start(Library library, Workspace workspace) throws IOException {
    // Only Raftwire serves its clients on ports of their own.
    List<Integer> ports = workspace.ports(library.isOurs() ? 6 : 3);
    List<Integer> clientPorts = ports.subList(ports.size() - 3, ports.size());
    Jvm members = startJvm(library, library.mainClass(), workspace, ports);
    return new Processes(members, startJvm(library, library.clientClass(), workspace, clientPorts));
  }

  @Override
  void after(Processes processes, Workload workload, Measurement remote, boolean counted)
      throws IOException, InterruptedException {
    // A baseline gets the same loads, because they change what the JIT compiler produces.
    if (processes.library().isOurs() && workload.equals(new Workload(Operation.COMMANDS, 1))) {
      Measurement local = processes.local(MILLIS);
      Measurement ping = processes.ping(MILLIS);
      if (counted && processes.library() == Library.RAFTWIRE) {
        latencies.add(new Latencies(remote.p50Millis(), local.p50Millis(), ping.p50Millis()));
      }
    }
  }

  @Override
  public Integer call() throws IOException, InterruptedException {
    int status = super.call();
    if (!latencies.isEmpty()) {
      System.out.printf("%nRaftwire with 1 command in flight, medians of the rounds' p50:%n%n");
      System.out.println("| | Median | In each round |");
      System.out.println("|---|---|---|");
      print("remote command, ms", Latencies::remote);
      print("local proposal, ms", Latencies::local);
      print("PING, ms", Latencies::ping);
      print("(remote - local) / PING", round -> (round.remote() - round.local()) / round.ping());
    }
    return status;
  }

  private void print(String name, ToDoubleFunction<Latencies> quantity) {
    Samples samples = new Samples(latencies.stream().mapToDouble(quantity));
    System.out.printf(
        Locale.ROOT, "| %s | %.3f | %s |%n", name, samples.median(), samples.format("%.3f"));
  }

  /** The median latencies of one round, in milliseconds. */
  private record Latencies(double remote, double local, double ping) {}
}
