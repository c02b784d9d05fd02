// Copyright 2026 The Raftwire Authors
// SPDX-License-Identifier: Apache-2.0
package io.raftwire.examples.admin;

import io.raftwire.ClusterId;
import io.raftwire.MemberId;
import io.raftwire.raft.admin.RaftAdmin;
import io.raftwire.raft.client.RequestException;
import java.io.IOException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.TreeMap;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Command;
import picocli.CommandLine.ITypeConverter;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;
import picocli.CommandLine.TypeConversionException;
import reactor.core.publisher.Mono;
import tools.jackson.databind.node.ObjectNode;

/** The commands that change one group of the hosts. */
@Command(
    name = "group",
    description = "Change a group or its replicas. HOST is a hexadecimal id or a host's URL.")
final class GroupCommands {

  static final String WAITING =
      "waiting for the hosts (\"status\" shows the moves and their obstacles)";
  private static final int MAX_CREATED = 100_000;

  private final Terminal terminal;

  GroupCommands(Terminal terminal) {
    this.terminal = terminal;
  }

  @Command(description = "Create groups on live hosts in different zones, unless they exist.")
  void create(
      @Mixin Connection to,
      @Parameters(
              paramLabel = "GROUPS",
              converter = Range.Parser.class,
              description = "An id, or a range such as 0-99.")
          Range groups)
      throws IOException {
    RaftAdmin admin = to.host();
    Mono<Void> work = admin.createGroups(groups.first(), groups.count());
    if (groups.count() == 1) {
      run(groups.first(), work, "exists");
      return;
    }
    long last = groups.first() + groups.count() - 1;
    terminal.await("creating the groups", work);
    terminal.done(
        "The groups " + groups.first() + " to " + last + " exist.",
        Terminal.object().put("first", groups.first()).put("last", last));
  }

  /** Consecutive group ids. */
  record Range(long first, int count) {

    /** Parses an id, or the first and the last one with a hyphen between them. */
    static final class Parser implements ITypeConverter<Range> {
      @Override
      public Range convert(String text) {
        if (text.matches("\\d+(-\\d+)?")) {
          long first = Long.parseLong(text.replaceFirst("-.*", ""));
          long further = Long.parseLong(text.replaceFirst(".*-", "")) - first;
          if (further >= 0 && further < MAX_CREATED) {
            return new Range(first, (int) further + 1);
          }
        }
        throw new TypeConversionException(
            text
                + " (expected: an id, or a range such as 0-99 of at most "
                + MAX_CREATED
                + " ids)");
      }
    }
  }

  @Command(description = "Let the hosts balance a group whose hosts an operator has chosen.")
  void unpin(@Mixin Connection to, @Parameters(paramLabel = "GROUP") long group)
      throws IOException {
    run(group, to.host().unpinGroup(group), "is not pinned");
  }

  @Command(description = "Delete groups and their data on all hosts.")
  void delete(
      @Mixin Connection to,
      @Parameters(paramLabel = "GROUP", arity = "1..*", split = ",") List<Long> groups)
      throws IOException {
    RaftAdmin admin = to.host();
    terminal.confirm(
        "This deletes group " + Terminal.shorten(groups) + " and its data on all hosts.");
    groups.forEach(group -> run(group, admin.deleteGroup(group), "is deleted"));
  }

  @Command(
      description = {
        "Found all groups that the cluster lacks, from groups.backup in the host's directory.",
        "%nFirst copy the backup to groups.backup in the directory of the host at --url. A deleted group is restored only if you name it."
      })
  void restore(
      @Mixin Connection to,
      @Parameters(
              paramLabel = "GROUP",
              arity = "0..*",
              split = ",",
              description = "Only these, which may also have been deleted.")
          @Nullable List<Long> groups)
      throws IOException {
    RaftAdmin admin = to.host();
    Path file = Path.of(RaftAdmin.GROUPS_BACKUP);
    if (groups != null) {
      groups.forEach(group -> run(group, admin.restoreGroup(group, file), "is restored"));
      return;
    }
    List<Long> restored = terminal.await(WAITING, admin.restoreGroups(file)).orElseThrow();
    ObjectNode result = Terminal.object();
    restored.forEach(result.putArray("groups")::add);
    terminal.done(
        restored.isEmpty()
            ? "The cluster lacks no group of this backup. To restore a deleted group, name it."
            : "These groups are restored: " + Terminal.shorten(restored) + ".",
        result);
  }

  @Command(
      name = "add-replica",
      description = {
        "Give a group a replica on a further host.",
        "%nThis waits until the group has taken the change. It pins the group, so the hosts do not balance it until \"group unpin\"."
      })
  void addReplica(
      @Mixin Connection to,
      @Parameters(paramLabel = "GROUP") long group,
      @Parameters(paramLabel = "HOST") String host)
      throws IOException {
    RaftAdmin admin = to.host();
    MemberId id = HostCommands.find(admin, host);
    run(group, admin.addReplica(group, id), "has a replica on host " + id);
  }

  @Command(
      name = "remove-replica",
      description = {
        "Delete a group's replica on a host.",
        "%nThis waits until the group has taken the change. It pins the group, so the hosts do not balance it until \"group unpin\"."
      })
  void removeReplica(
      @Mixin Connection to,
      @Parameters(paramLabel = "GROUP") long group,
      @Parameters(paramLabel = "HOST") String host)
      throws IOException {
    RaftAdmin admin = to.host();
    MemberId id = HostCommands.find(admin, host);
    terminal.confirm("This deletes the replica of group %d on host %s.".formatted(group, id));
    run(group, admin.removeReplica(group, id), "has no replica on host " + id);
  }

  @Command(
      name = "move-replica",
      description = {
        "Move a group's replica to a host that has none, and pin the group.",
        "%nThis waits until the group has taken the change. It pins the group, so the hosts do not balance it until \"group unpin\"."
      })
  void moveReplica(
      @Mixin Connection to,
      @Parameters(paramLabel = "GROUP") long group,
      @Parameters(paramLabel = "HOST") String host,
      @Parameters(paramLabel = "NEW_HOST") String newHost)
      throws IOException {
    RaftAdmin admin = to.host();
    MemberId from = HostCommands.find(admin, host);
    MemberId id = HostCommands.find(admin, newHost);
    run(group, admin.moveReplica(group, from, id), "has moved from host " + from + " to " + id);
  }

  @Command(
      description = {
        "Make the replica at --url the only member of a group that has lost its majority for good.",
        "%nCommands that did not reach this replica are lost. The command is refused while a majority of the group runs."
      })
  void force(
      @Mixin Connection to,
      @Parameters(paramLabel = "GROUP") long group,
      @Option(
              names = "--cluster",
              required = true,
              paramLabel = "ID",
              description = "The group's cluster that this ends, as \"groups\" shows it.")
          ClusterId ended)
      throws IOException {
    RaftAdmin admin = to.host();
    terminal.confirm(
        "This sets aside all replicas of group %d but that on host %s. Writes that only they have are lost to the group."
            .formatted(group, admin.id()));
    run(group, admin.forceGroup(group, ended), "continues from the replica on host " + admin.id());
  }

  @Command(
      name = "force-all",
      description = {
        "Force each group that has lost its majority for good, from its most advanced replica. Fails if a group has none.",
        "%nThis can lose commands; follow core/docs/runbooks-hosts.md#lost-majority."
      })
  void forceAll(@Mixin Connection to) throws IOException {
    RaftAdmin admin = to.host();
    terminal.confirm(
        "This forces each group whose majority is on hosts that are down. Writes that only those hosts have are lost to the group.");
    Map<String, List<Long>> results = new TreeMap<>();
    terminal
        .await(
            "forcing the groups",
            admin.forceGroups().onErrorMap(RequestException.class, e -> withRemedy(e, admin)))
        .orElseThrow()
        .forEach(
            (group, problem) ->
                results.computeIfAbsent(problem, first -> new ArrayList<>()).add(group));
    List<Long> forced = Objects.requireNonNullElse(results.remove(""), List.of());
    ObjectNode fields = Terminal.object();
    forced.forEach(fields.putArray("forced")::add);
    terminal.done("Forced %d groups: %s.".formatted(forced.size(), forced), fields);
    if (!results.isEmpty()) {
      throw new IOException(
          results.entrySet().stream()
              .map(one -> "groups " + one.getValue() + ": " + one.getKey())
              .collect(Collectors.joining("; ")));
    }
  }

  private static RuntimeException withRemedy(RequestException failure, RaftAdmin admin) {
    return failure.reason() == RequestException.Reason.NO_LEADER
        ? new IllegalStateException(
            "%s; if the catalog has lost its majority for good, first run \"host force --cluster %s\" with the URLs of all survivors"
                .formatted(failure.getMessage(), admin.cluster()),
            failure)
        : failure;
  }

  private void run(long group, Mono<Void> work, String result) {
    terminal.await(WAITING, work);
    terminal.done("Group " + group + " " + result + ".", Terminal.object().put("group", group));
  }
}
