// Copyright 2026 The Raftwire Authors
// SPDX-License-Identifier: Apache-2.0
package io.raftwire.examples.bench.growth;

import static io.raftwire.examples.bench.growth.Checks.expect;

import io.raftwire.examples.admin.AdminTool;
import io.raftwire.raft.node.BackupInfo;
import java.io.PrintWriter;
import java.io.Reader;
import java.io.StringWriter;
import java.nio.file.Path;
import java.util.List;
import java.util.stream.Stream;
import reactor.core.publisher.Flux;

/** The operations of hosts with many groups, of clients and of the tools. */
final class HostOperations {

  private static final int GROUPS = 130;

  // A single run of these would be too short to be timed.
  private static final int SCRAPES = 30;
  private static final int TOOL_RUNS = 3;

  static final List<Operation> ALL =
      Stream.concat(
              Stream.of(
                  new Operation("create-groups", "groups", GROUPS, HostOperations::create),
                  new Operation("delete-groups", "groups", GROUPS, HostOperations::delete),
                  new Operation("host-restart", "groups", GROUPS, HostOperations::restart),
                  new Operation("scrape", "groups", GROUPS, HostOperations::scrape),
                  new Operation("group-meters", "groups", GROUPS, HostOperations::groupMeters),
                  new Operation("status", "groups", GROUPS, HostOperations::status),
                  new Operation("host-backup", "groups", GROUPS, HostOperations::backup)),
              HandleOperations.ALL.stream())
          .toList();

  private HostOperations() {}

  private static void create(int groups, Trial trial) throws Exception {
    try (SingleHost host = new SingleHost(trial, group -> false)) {
      trial.time(() -> host.createGroups(groups));
      trial.measureHeap();
      expect("total", host.handles().total(groups), groups);
    }
  }

  private static void delete(int groups, Trial trial) throws Exception {
    try (SingleHost host = SingleHost.withGroups(groups, trial)) {
      trial.time(() -> Flux.range(0, groups).flatMap(host.host().admin()::deleteGroup).blockLast());
      trial.measureHeap();
      expect("stored groups", host.host().catalog().storedGroups().size(), 0);
    }
  }

  private static void restart(int groups, Trial trial) throws Exception {
    try (SingleHost host = SingleHost.withGroups(groups, trial)) {
      trial.time(host::restart);
      trial.time(() -> expect("total", host.handles().total(groups), groups));
      trial.measureHeap();
    }
  }

  private static void scrape(int groups, Trial trial) throws Exception {
    try (SingleHost host = SingleHost.withGroups(groups, trial)) {
      for (int i = 0; i < SCRAPES; i++) {
        trial.time(() -> expect("groups", scrapeSum(host, "raftwire_host_groups"), groups));
      }
      trial.measureHeap();
    }
  }

  /** Every group has meters of its own, which are scraped, and removed when it stops. */
  private static void groupMeters(int groups, Trial trial) throws Exception {
    try (SingleHost host = new SingleHost(trial, group -> true)) {
      host.createGroups(groups);
      String meter = "raftwire_group_has_leader";
      for (int i = 0; i < SCRAPES; i++) {
        trial.time(() -> expect("groups with a leader", scrapeSum(host, meter), groups));
      }
      trial.measureHeap();
      trial.time(() -> Flux.range(0, groups).flatMap(host.host()::stopGroup).blockLast());
      expect("groups with a leader", scrapeSum(host, meter), 0);
    }
  }

  /** Scrapes all meters, and returns the sum of the series that have a name. */
  private static long scrapeSum(SingleHost host, String name) {
    return host.registry
        .scrape()
        .lines()
        .filter(line -> line.startsWith(name + " ") || line.startsWith(name + "{"))
        .mapToLong(line -> (long) Double.parseDouble(line.substring(line.lastIndexOf(' '))))
        .sum();
  }

  private static void status(int groups, Trial trial) throws Exception {
    try (SingleHost host = SingleHost.withGroups(groups, trial)) {
      for (int i = 0; i < TOOL_RUNS; i++) {
        trial.time(() -> runTool("status", "--url", host.url));
        trial.time(
            () -> {
              Stream<String> lines = runTool("groups", "--url", host.url).lines();
              expect("rows", lines.filter(line -> line.matches("\\d+ .*")).count(), groups);
            });
      }
      trial.measureHeap();
    }
  }

  private static void backup(int groups, Trial trial) throws Exception {
    try (SingleHost host = SingleHost.withGroups(groups, trial)) {
      Path file = trial.directory().resolve("backup");
      trial.time(() -> runTool("backup", "--url", host.url, file.toString()));
      trial.measureHeap();
      expect("groups in the backup", BackupInfo.verify(file).indexes().size(), groups);
    }
  }

  /** Runs the admin tool in this process, and returns its output. */
  private static String runTool(String... arguments) {
    StringWriter output = new StringWriter();
    PrintWriter writer = new PrintWriter(output);
    int exitCode = AdminTool.run(Reader.nullReader(), writer, writer, arguments);
    expect("exit code after \"" + output + "\"", exitCode, 0);
    return output.toString();
  }
}
