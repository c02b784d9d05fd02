// Copyright 2026 The Raftwire Authors
// SPDX-License-Identifier: Apache-2.0
package io.raftwire.examples.admin;

import com.google.protobuf.TextFormat;
import io.raftwire.ClusterId;
import io.raftwire.MemberId;
import io.raftwire.PeerUrl;
import io.raftwire.PeerUrls;
import io.raftwire.http.tls.SecretFile;
import io.raftwire.raft.admin.GroupStatus;
import io.raftwire.raft.admin.Inspection;
import io.raftwire.raft.admin.RaftAdmin;
import io.raftwire.raft.admin.RaftFiles;
import io.raftwire.raft.catalog.Move;
import io.raftwire.raft.catalog.Placement;
import io.raftwire.raft.client.RequestException;
import io.raftwire.raft.node.BackupInfo;
import java.io.IOException;
import java.io.InputStreamReader;
import java.io.PrintWriter;
import java.io.Reader;
import java.nio.charset.Charset;
import java.nio.file.FileAlreadyExistsException;
import java.nio.file.FileSystemException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.TreeMap;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;
import picocli.CommandLine.ScopeType;
import tools.jackson.databind.node.ArrayNode;
import tools.jackson.databind.node.ObjectNode;

/** The entry point, and the commands that have no subcommands. */
@Command(
    name = "raftwire-admin",
    description = {
      "Operates a service that is built on a Raftwire node or host, and the files of a composed service.",
      "%nEach command has its own --help. The manual is core/docs/admin.md."
    },
    exitCodeListHeading = "%nExit codes:%n",
    exitCodeList = {
      "0:success",
      "1:failure",
      "2:wrong command line",
      "3:not confirmed",
      "4:status --check has failed"
    })
public final class AdminTool {

  private static final int DECLINED = 3;
  private static final int CHECK_FAILED = 4;
  private static final int MAX_SHOWN_BYTES = 64;
  private static final Pattern CLASS_NAME = Pattern.compile("[\\w.$]+(Exception|Error)");

  @Option(
      names = {"-h", "--help"},
      usageHelp = true,
      scope = ScopeType.INHERIT,
      description = "Show this help.")
  boolean help;

  @Mixin Terminal terminal;

  private AdminTool(Terminal terminal) {
    this.terminal = terminal;
  }

  /** Runs one command, and exits with its code. */
  public static void main(String[] args) {
    Charset charset = Charset.defaultCharset();
    System.exit(
        run(
            new InputStreamReader(System.in, charset),
            new PrintWriter(System.out, false, charset),
            new PrintWriter(System.err, true, charset),
            args));
  }

  /** Runs one command on the calling thread, and returns its exit code. */
  public static int run(Reader in, PrintWriter out, PrintWriter err, String... args) {
    Terminal terminal = new Terminal(in, out, err);
    int code =
        new CommandLine(new AdminTool(terminal))
            .addSubcommand(new MemberCommands(terminal))
            .addSubcommand(new HostCommands(terminal))
            .addSubcommand(new GroupCommands(terminal))
            .registerConverter(ClusterId.class, ClusterId::parse)
            .registerConverter(PeerUrl.class, PeerUrl::parse)
            .registerConverter(PeerUrls.class, PeerUrls::parse)
            .registerConverter(MemberId.class, MemberId::parse)
            // An error would quote the lines of @FILE, which may be the secret's file.
            .setExpandAtFiles(false)
            .setOut(out)
            .setErr(err)
            .setExecutionExceptionHandler(
                (failure, command, parsed) -> {
                  err.println("error: " + Terminal.printable(describe(failure)));
                  return failure instanceof Terminal.Declined
                      ? DECLINED
                      : CommandLine.ExitCode.SOFTWARE;
                })
            .execute(args);
    out.flush();
    err.flush();
    return code;
  }

  static String describe(Exception failure) {
    if (Thread.currentThread().isInterrupted() || failure instanceof InterruptedException) {
      return "interrupted";
    }
    if (failure instanceof FileAlreadyExistsException exists) {
      return exists.getReason() == null
          ? exists.getFile() + " exists already (expected: a new file)"
          : exists.getFile() + ": " + exists.getReason();
    }
    // The message of a FileSystemException is only the path.
    String message = failure instanceof FileSystemException ? null : failure.getMessage();
    String text = message == null ? failure.toString() : message;
    if (!CLASS_NAME.matcher(text).matches()) {
      return text;
    }
    // A wrapper's message is its cause's class, which explains nothing without the place.
    Throwable cause = Objects.requireNonNullElse(failure.getCause(), failure);
    return "unexpected " + text + " at " + Arrays.stream(cause.getStackTrace()).limit(3).toList();
  }

  // ---- with a running member

  @Command(
      description = {
        "Found the cluster of nodes or hosts, unless it exists. Start all initial members first.",
        "%nRun this once for each deployment, and never at each start. It names the member that it waits for, and is safe to repeat."
      })
  void init(@Mixin Connection to) throws IOException {
    RaftAdmin admin = to.process();
    boolean existed = admin.cluster().value() != 0;
    terminal.await("waiting for all initial members", admin.found());
    // found() also completes if another initial member belongs to a cluster.
    boolean outside = !existed && to.process().cluster().value() == 0;
    String result =
        existed ? "The cluster " + admin.cluster() + " exists already." : "The cluster is founded.";
    terminal.done(
        outside
            ? "A cluster exists already, which this member has yet to join. If that has no leader, see core/docs/runbooks-node.md#lost-majority, or core/docs/runbooks-hosts.md#lost-majority for hosts."
            : result,
        Terminal.object().put("existed", existed || outside));
  }

  @Command(
      description = {
        "Show each member's role, readiness, lag and commit index; on a host, all hosts, the health of the groups, and the moves.",
        "%nThis needs no leader. The output ends with the problems that need an operator, for which --check fails:",
        "- A member or host is down, is not ready, or cannot authenticate with this tool. A learner that awaits its promotion is not ready.",
        "- The cluster, the catalog or a group has stopped, lacks a replica, or would stop after one more failure. Fewer than three voters are always at risk.",
        "- A group or the catalog would stop with one zone of three, or a group with one host because another is short of space or a link is cut.",
        "- A host has an older application version than another, or has no zone although others have one.",
        "- A replica has failed, lags or does not vote yet.",
        "- A move or a removal is unfinished, or groups have yet to be restored.",
        "- A member of a cluster that a force has ended, or of a second cluster that was forced from it, still responds.",
        "- All initial members were removed, so a member with an empty directory could not join.",
        "- A clock is wrong, or the replicated time is ahead of the clocks.",
        "%nEach member has a fifth of --timeout to respond, but at least 3 s unless --timeout is shorter.",
        "%nOn a host, blocked moves are listed first, with their obstacles. The cause of a move is repair, removal, request or balance. \"next moves\" counts only the planned moves, and the hosts plan about 100 ahead. Tables and problems show the first ten items of a list, and --json shows all."
      })
  int status(
      @Mixin Connection to,
      @Option(names = "--check", description = "Exit with 4 if anything needs an operator.")
          boolean check,
      @Option(
              names = "--watch",
              description = {
                "Show all members and their links every second, until Ctrl-C.",
                "This needs the recorder of raftwire-metrics on the members. It waits --timeout for the first report. After that, a member that is silent for 3 s is shown as unknown. A report of more than 1 MiB, or from another cluster than the first report, is refused."
              })
          boolean watch)
      throws IOException, InterruptedException {
    if (watch) {
      if (check || !to.groups.isEmpty()) {
        throw new IllegalArgumentException("--watch with --check or --group (expected: alone)");
      }
      to.watch().run(terminal);
    }
    RaftAdmin admin = to.process();
    ObjectNode result;
    List<String> problems;
    if (admin.isHost() && to.groups.isEmpty()) {
      GroupStatus status = admin.status().blockOptional().orElseThrow();
      Map<MemberId, PeerUrls> hosts = admin.hosts().blockOptional().orElseThrow();
      Map<MemberId, String> zones = admin.zones().blockOptional().orElseThrow();
      List<Move> moves = admin.moves().collectList().blockOptional().orElseThrow();
      List<GroupStatus> groups = listGroups(admin);
      Map<Long, Placement> placements = new TreeMap<>();
      groups.forEach(group -> placements.put(group.group(), Reports.placement(group)));
      Set<MemberId> refusing = to.refusing(status);
      result = Reports.hosts(status, refusing, hosts, zones, groups, moves);
      List<Long> omitted = admin.omittedGroups().blockOptional().orElseThrow();
      omitted.forEach(result.putArray("omitted")::add);
      problems =
          new ArrayList<>(
              Verdict.ofHosts(status, refusing, hosts.keySet(), zones, placements, moves));
      problems.addAll(Verdict.ofOmitted(omitted));
    } else {
      GroupStatus status = to.select(admin).status().blockOptional().orElseThrow();
      result = Reports.status(status, admin.isHost(), true);
      problems =
          Verdict.ofMembers(
              status,
              to.refusing(status),
              admin.isHost() ? "group " + status.group() : "the cluster");
    }
    terminal.shortenTable(result, "moves");
    ArrayNode rows = result.putArray("problems");
    problems.forEach(problem -> rows.addObject().put("problem", problem));
    terminal.print(result);
    return check && !problems.isEmpty() ? CHECK_FAILED : CommandLine.ExitCode.OK;
  }

  @Command(
      description =
          "List the groups of all hosts with their places, and the state of those that run here.")
  void groups(@Mixin Connection to) throws IOException {
    RaftAdmin admin = to.host();
    ObjectNode result = Terminal.object().put("host", admin.id().toString());
    result.putArray("groups").addAll(listGroups(admin).stream().map(Reports::group).toList());
    terminal.print(result);
  }

  private List<GroupStatus> listGroups(RaftAdmin admin) {
    return terminal.await("listing the groups", admin.groups().collectList()).orElseThrow();
  }

  @Command(name = "transfer-leadership", description = "Make a voter the leader.")
  void transferLeadership(@Mixin Connection to, @Parameters(paramLabel = "MEMBER") String member)
      throws IOException {
    RaftAdmin admin = to.member();
    MemberId id = MemberCommands.find(admin, member).id();
    admin.transferLeadership(id).block();
    terminal.done(
        "Member " + id + " is the leader.", Terminal.object().put("leader", id.toString()));
  }

  @Command(description = "Make the member take a snapshot and compact its log.")
  void snapshot(@Mixin Connection to) throws IOException {
    long index = terminal.await("taking a snapshot", to.member().snapshot()).orElseThrow();
    terminal.done(
        "The member has a snapshot at index " + index + ".", Terminal.object().put("index", index));
  }

  @Command(
      name = "reset-time",
      description = {
        "Set the replicated time back to the clocks, if it is ahead; on a host, in all groups of all hosts.",
        "%nCorrect the clocks first; see core/docs/runbooks-node.md#wrong-clocks."
      })
  void resetTime(@Mixin Connection to) throws IOException {
    RaftAdmin admin = to.groups.isEmpty() ? to.process() : to.member();
    terminal.confirm(
        "A replicated time that is ahead goes back to the members' clocks. Deadlines that were set meanwhile then fire late.");
    terminal.await("resetting the time", admin.resetTime());
    terminal.done("The replicated time is not ahead of the members' clocks.", Terminal.object());
  }

  @Command(
      name = "accept-state",
      description = {
        "Declare the state of the member at the URL to be the right one; on a host, in all of its groups whose states differ.",
        "%nGive only that member's URL; see core/docs/runbooks-node.md#members-differ."
      })
  void acceptState(@Mixin Connection to) throws IOException {
    // The first member that responds would otherwise decide.
    to.requireOneUrl();
    RaftAdmin admin = to.groups.isEmpty() ? to.process() : to.member();
    terminal.confirm(
        "The state of "
            + admin.id()
            + " becomes the right one. Each member with another state then serves nothing, until it has this one.");
    terminal.await("comparing the states", admin.acceptState());
    terminal.done("The state of " + admin.id() + " is the agreed one.", Terminal.object());
  }

  @Command(
      description = {
        "Download and verify a backup; on a host, of all groups of all hosts. Needs a quorum.",
        "%nThe file gets its name only after it is verified, so a failed or interrupted backup replaces nothing, and you can repeat it. A member serves two backups at a time, and needs no disk space for them.",
        "%nOn a host, the command fails if it cannot capture a group, and names that group. --group 1,2 selects groups. A cluster that is restored from a selection lists the other groups as omitted, until you restore or delete them."
      })
  void backup(@Mixin Connection to, @Parameters(paramLabel = "FILE") Path file) throws IOException {
    RaftAdmin admin = to.process();
    confirmTarget(file);
    try (Terminal.Progress progress = terminal.progress("downloading", "bytes")) {
      BackupInfo info =
          admin.backup(file, Set.copyOf(to.groups), progress).blockOptional().orElseThrow();
      wrote(file, info);
    } catch (RequestException e) {
      throw new IOException(
          e.getMessage()
              + (e.reason() == RequestException.Reason.NO_LEADER
                  ? "; without a quorum, stop the member and copy its directory, but never start the copy without \"force-new-cluster --copy\""
                  : ""),
          e);
    }
  }

  private void confirmTarget(Path file) throws IOException {
    if (Files.isDirectory(file) || !Files.isDirectory(file.toAbsolutePath().resolveSibling(""))) {
      throw new IOException(
          "FILE: " + file + " (expected: the name of a file in an existing directory)");
    } else if (Files.exists(file)) {
      terminal.confirm("This replaces " + file + ".");
    }
  }

  private void wrote(Path file, BackupInfo info) throws IOException {
    terminal.done(
        "Wrote and verified %s: %s, %d bytes.".formatted(file, content(info), Files.size(file)),
        Reports.backup(file, info));
  }

  private static String content(BackupInfo info) {
    return info.indexes().size() == 1
        ? "index " + info.indexes().values().iterator().next()
        : info.indexes().size() + " groups";
  }

  // ---- with a secret

  @Command(
      description = {
        "Write a new secret for a cluster, which only the file's owner can read.",
        "%nThe command never replaces a file."
      })
  void secret(@Parameters(paramLabel = "FILE") Path file) throws IOException {
    SecretFile.create(file);
    terminal.done(
        "Wrote a new secret to " + file + ". Give each member a copy.",
        Terminal.object().put("file", file.toString()));
  }

  @Command(
      description = {
        "Export PEM files with which etcd is a peer of members that use a secret.",
        "%nThis writes ca.pem, peer.pem and peer.key, and prints the flags for etcd. The files give the same rights as the secret. Export them again at each step of a rotation.",
        "%netcd checks host names, so give each member that etcd dials its own name: PeerTls.fromSecret(file, \"10.0.0.1\")."
      })
  void certificate(
      @Option(
              names = "--secret-file",
              required = true,
              defaultValue = "${env:" + TlsOptions.FILE_VARIABLE + "}",
              paramLabel = "FILE",
              description = "The cluster's secret. Default: $" + TlsOptions.FILE_VARIABLE + ".")
          Path secretFile,
      @Option(
              names = "--host",
              required = true,
              paramLabel = "HOST[,HOST...]",
              description = "The names or IP addresses in etcd's peer URLs.")
          List<String> hosts,
      @Parameters(paramLabel = "DIRECTORY") Path directory)
      throws IOException {
    List<String> names = items(hosts);
    if (names.isEmpty()) {
      throw new IllegalArgumentException("--host: none given (expected: at least one)");
    }
    SecretFile.export(TlsOptions.orStandardInput(secretFile), names, directory);
    List<String> flags =
        List.of(
            "--peer-cert-file=" + directory.resolve("peer.pem"),
            "--peer-key-file=" + directory.resolve("peer.key"),
            "--peer-trusted-ca-file=" + directory.resolve("ca.pem"),
            "--peer-client-cert-auth");
    ObjectNode result = Terminal.object();
    flags.forEach(result.putArray("flags")::add);
    terminal.done("Start etcd with https peer URLs and " + String.join(" ", flags), result);
  }

  // ---- with files

  @Command(
      description = {
        "Show the identity, members, indexes and snapshots of a directory or a backup.",
        "%nThis changes no file, and also works beside a running member."
      })
  void inspect(@Parameters(paramLabel = "PATH") Path path) throws IOException {
    Terminal.Progress progress = terminal.progress("reading", "");
    try (progress) {
      terminal.print(Reports.inspection(RaftFiles.inspect(path)));
    }
  }

  @Command(
      description = {
        "Verify all checksums of a directory or a backup.",
        "%nThis changes no file, and also works beside a running member. It does not verify the store of a DurableStateMachine."
      })
  void verify(@Parameters(paramLabel = "PATH") Path path) throws IOException {
    Terminal.Progress progress = terminal.progress("verifying", "");
    try (progress) {
      terminal.done(path + " is intact.", Reports.inspection(RaftFiles.verify(path)));
    }
  }

  @Command(
      description = {
        "Print the entries of a directory's log, or the files in a backup.",
        "%nThis changes no file, and also works beside a running member. With --json, it prints one value for each line, with commands in Base64.",
        "%nFor a composed service, an \"ignored command\" was proposed for another term, and has no effect."
      })
  void dump(
      @Parameters(paramLabel = "PATH") Path path,
      @Option(names = "--group", split = ",", paramLabel = "GROUP", description = "All by default.")
          @Nullable Set<Long> groups,
      @Option(
              names = "--from",
              paramLabel = "INDEX",
              defaultValue = "0",
              description = "The first index.")
          long from,
      @Option(
              names = "--to",
              paramLabel = "INDEX",
              defaultValue = "" + Long.MAX_VALUE,
              description = "The last index.")
          long to)
      throws IOException {
    RaftFiles.dump(
        path,
        groups == null ? Set.of() : groups,
        from,
        to,
        item -> terminal.done(line(item), Reports.item(item)));
  }

  private static String line(Inspection.Item item) {
    int size = item.data().size();
    String shown =
        TextFormat.escapeBytes(item.data().substring(0, Math.min(size, MAX_SHOWN_BYTES)));
    return "group %d  index %d  term %d  %s%s  %s%s"
        .formatted(
            item.group(),
            item.index(),
            item.term(),
            item.type(),
            item.committed() ? "" : " (not known to be committed)",
            item.detail(),
            size == 0
                ? ""
                : "  %d bytes: \"%s\"%s"
                    .formatted(size, shown, size > MAX_SHOWN_BYTES ? "..." : ""))
        .strip();
  }

  @Command(
      description = {
        "Place a backup in an empty directory, whose member then founds a new cluster from it.",
        "%nRestore for one member only, as the service's user. The other members join it with empty directories. A restore does not stop the former cluster."
      })
  void restore(
      @Parameters(paramLabel = "FILE") Path file,
      @Parameters(paramLabel = "DIRECTORY") Path directory)
      throws IOException {
    if (Files.exists(directory.resolve("raft.backup"))) {
      terminal.confirm("This replaces the backup that is pending in " + directory + ".");
    }
    Terminal.Progress progress = terminal.progress("copying", "");
    try (progress) {
      BackupInfo info = RaftFiles.restore(file, directory);
      String link =
          Files.isSymbolicLink(directory.resolve("raft.backup"))
              ? " The backup is too large for a copy there, so keep it at %s until the member has deleted the link raft.backup."
                  .formatted(file.toRealPath())
              : "";
      terminal.done(
          "%s has the backup (%s).%s Start its member. Do not restore the others: they join it with empty directories."
              .formatted(directory, content(info), link),
          Reports.backup(file, info));
    }
  }

  @Command(
      name = "skip-command",
      description = {
        "Make a stopped member skip the command at which all members fail.",
        "%nSee core/docs/runbooks-node.md#a-command-that-crashes-apply."
      })
  void skipCommand(
      @Parameters(paramLabel = "DIRECTORY") Path directory,
      @Option(
              names = "--group",
              defaultValue = "0",
              paramLabel = "GROUP",
              description = "Only for a host.")
          long group,
      @Option(
              names = "--position",
              required = true,
              paramLabel = "POSITION",
              description = "As in the member's error.")
          long position)
      throws IOException {
    terminal.confirm(
        "The member of %s skips the command at position %d. If any member has applied it, their states will differ."
            .formatted(directory, position));
    RaftFiles.skipCommand(directory, group, position);
    terminal.done(
        "The command at position %d is skipped. Repeat this for the other members that have failed, and start them."
            .formatted(position),
        Terminal.object().put("position", position));
  }

  @Command(
      name = "force-new-cluster",
      description = {
        "Make a member the only one of a new cluster, after the majority is lost for good.",
        "%nThis can lose commands; follow core/docs/runbooks-node.md#lost-majority. Stop the member first, and run the command as the service's user.",
        "%nWithout --copy, the tool asks the members that the directory lists. It refuses if one of them knows a leader, or if a majority of the voters runs. A member counts as lost only if the tool cannot connect to it, or if --lost names it. Give the credentials of the members, or none if they have http URLs.",
        "%nFor a composed service, the tool refuses while any member's URL accepts connections, unless --lost names that member. It rewrites the log, and needs free space for a copy of it. After a crash, repeat the command. The cluster id stays the same, and the ids of the other members are removed for good. With --copy, the member forgets its URL. See core/docs/runbooks-composed.md#lost-majority."
      })
  void forceNewCluster(
      @Parameters(paramLabel = "DIRECTORY") Path directory,
      @Option(
              names = "--cluster",
              required = true,
              paramLabel = "ID",
              description =
                  "The directory's cluster, as \"inspect\" shows it. Without --copy, this ends it.")
          ClusterId ended,
      @Option(
              names = "--copy",
              description =
                  "The directory is a copy that runs at a spare URL. This ends no cluster.")
          boolean copy,
      @Option(
              names = "--lost",
              paramLabel = "ID[,ID...]",
              description =
                  "A member that is lost although its URL accepts connections, for example at a proxy.")
          @Nullable List<String> lost,
      @Mixin TlsOptions security)
      throws IOException {
    Set<MemberId> ids = items(lost).stream().map(MemberId::parse).collect(Collectors.toSet());
    Inspection found = RaftFiles.inspect(directory);
    boolean composed = found.kind() == Inspection.Kind.COMPOSED;
    if (found.membership().isPresent() && !copy) {
      new MajorityCheck(security.transport(false), !security.isMutual(), composed, terminal)
          .requireLost(found.membership().orElseThrow(), ids);
    }
    List<Long> empty =
        found.groups().stream()
            .filter(one -> !one.members().all().containsKey(one.member()))
            .map(Inspection.StoredReplica::group)
            .toList();
    // The runbook deletes the other directories next, which may have the only data of these groups.
    if (found.catalog().isPresent() && !empty.isEmpty()) {
      terminal.err.println(
          "warning: this host has yet to receive the groups "
              + empty
              + "; keep the other directories");
    }
    if (found.catalog().isPresent()) {
      terminal.err.println(
          "warning: this keeps only the replicas of this host; \"host force\" keeps those of all survivors");
    }
    terminal.confirm(
        "At its next start, the member of "
            + directory
            + " forms a new cluster alone. Writes that only other members have are lost."
            + (composed ? " The ids of the other members can never be used again." : ""));
    Terminal.Progress progress = terminal.progress("verifying", "");
    try (progress) {
      ClusterId next =
          copy
              ? RaftFiles.forceCopy(directory, ended)
              : RaftFiles.forceNewCluster(directory, ended);
      terminal.done(
          stepsAfterForce(composed, copy).formatted(next),
          Terminal.object().put("cluster", next.toString()));
    }
  }

  private static String stepsAfterForce(boolean composed, boolean copy) {
    if (composed) {
      return "The member is the only voter of cluster %s. Start it with its id and founders unchanged"
          + (copy ? ", at a spare URL if the original cluster still runs" : "")
          + (copy ? ". Then give it its URL with ClusterChanges.update, and add" : ". Then add")
          + " members with new ids and empty directories.";
    }
    return copy
        ? "Start the copy at a spare URL, as its only initial member, to form cluster %s. Leave the other members as they are."
        : "Start the member to form cluster %s. The others join it with empty directories.";
  }

  // Picocli's own splitting would keep empty items and white space.
  private static List<String> items(@Nullable List<String> lists) {
    return lists == null ? List.of() : PeerUrls.split(String.join(",", lists));
  }
}
