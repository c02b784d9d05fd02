// Copyright 2026 The Raftwire Authors
// SPDX-License-Identifier: Apache-2.0
package io.raftwire.examples.bench.node;

import io.raftwire.examples.bench.node.Workspace.Jvm;
import java.io.IOException;
import picocli.CommandLine.Command;

/** Measures proposals in the process of the members. */
@Command(
    name = "node",
    description = {
      "Measures Raftwire's node, SOFAJRaft and Ratis under the same workload.",
      "",
      "Each contender is one process with three members that communicate over TCP and call fsync"
          + " before they acknowledge. Commands of 128 bytes are proposed at the leader. The"
          + " processes stay alive, and their rounds alternate. Compare ratios within one run. A"
          + " failed proposal aborts the run. The defaults take about six minutes.",
      ""
    },
    subcommands = {
      HeapCommand.class,
      FailoverCommand.class,
      SnapshotCommand.class,
      FeedCommand.class,
      NearCommand.class
    },
    sortOptions = false,
    footer =
        """

        Each completed command makes the next proposal, and the state machines count the \
        commands. At the end, each member must have applied exactly as many as were \
        acknowledged. The report has the medians of the rounds.

        On two cores, a contender needs one to two minutes of warm-up, and its rates are about \
        half as high until then. Measuring both commands and reads may need a higher --warmup.

        Each contender is a JVM with default options and its own class path:

        raftwire has the defaults, which include client sessions, snapshots and log compaction.

        composed is a service as core/docs/compose.md shows it, with a snapshot every 100,000 \
        commands and no sessions. It runs only if --contenders names it. composed-baseline \
        is that of the build in the system property baseline.

        sofajraft (1.4.1) has the defaults: Bolt, RocksDB and pipelining. It takes no \
        snapshots, and does not filter duplicates.

        ratis (3.3.0) uses gRPC, with its retry cache and without snapshots. It has an \
        election timeout of 1 s like the others, and two settings with which Apache Ozone \
        raises its throughput. An extra thread submits its proposals, because that call can \
        block.

        For a read, the leaders of Raftwire and SOFAJRaft (ReadOnlySafe) confirm their \
        leadership with a quorum. Without concurrent commands, Ratis's LINEARIZABLE read takes \
        less than a round trip, so it does not do the same work.
        """,
    mixinStandardHelpOptions = true)
public final class NodeCommand extends RoundsCommand {

  NodeCommand() {
    super(1, 16, 256, 2048);
  }

  @Override
  Processes start(Library library, Workspace workspace) throws IOException {
    Jvm members = startJvm(library, library.mainClass(), workspace, workspace.ports(3));
    return new Processes(members, members);
  }
}
