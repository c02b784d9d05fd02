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
