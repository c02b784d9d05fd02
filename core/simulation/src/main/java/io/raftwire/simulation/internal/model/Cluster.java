// Copyright 2026 The Raftwire Authors
// SPDX-License-Identifier: Apache-2.0
package io.raftwire.simulation.internal.model;

import com.google.protobuf.ByteString;
import io.raftwire.MemberId;
import io.raftwire.multiplex.GroupMessage;
import io.raftwire.raft.admin.RaftFiles;
import io.raftwire.raft.client.Codec;
import io.raftwire.raft.client.Codecs;
import io.raftwire.raft.host.RaftHost;
import io.raftwire.raft.node.Members;
import io.raftwire.raftpb.EntryType;
import io.raftwire.raftpb.Message;
import io.raftwire.simulation.internal.check.ConsensusChecker;
import io.raftwire.simulation.internal.disk.Disk;
import io.raftwire.simulation.internal.disk.Inode;
import io.raftwire.simulation.internal.disk.RealFiles;
import io.raftwire.simulation.internal.disk.SimulatedFileSystem;
import io.raftwire.simulation.internal.kernel.RunSettings;
import io.raftwire.simulation.internal.kernel.SimulatedProcess;
import io.raftwire.simulation.internal.kernel.SimulationLoop;
import io.raftwire.simulation.internal.network.Network;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.function.BiConsumer;
import java.util.function.BooleanSupplier;
import java.util.function.Consumer;
import java.util.function.Supplier;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;

/** The hosts of one founding, and what they share. A run may have several on one network. */
public final class Cluster {

  /** The time in which healthy members must serve, in election timeouts. */
  private static final int BOUND = 100;

  // The group in which hosts replicate their catalog.
  private static final long CATALOG = -2;

  public final SimulationLoop loop;
  public final RunSettings settings;

  /** Whether the programs are hosts of many groups, or single nodes. */
  public final boolean hosted;

  public final Network network;
  final RealFiles realFiles = new RealFiles();
  public final Map<Long, Group> groups = new TreeMap<>();
  public final List<Machine> hosts = new ArrayList<>();

  /** The commands that only version 1 of the application and later ones can apply. */
  public final Set<ByteString> newCommands = new HashSet<>();

  private final Codec<ByteString> commands =
      new Codec<>() {
        @Override
        public ByteString encode(ByteString command) {
          return command;
        }

        @Override
        public ByteString decode(ByteString bytes) {
          return bytes;
        }

        @Override
        public int applicationVersion(ByteString command) {
          return newCommands.contains(command) ? 1 : 0;
        }
      };

  /** The codecs of every {@link CheckedStateMachine}. */
  public final Codecs<ByteString, @Nullable ByteString, ByteString, Long> codecs =
      new Codecs<>(commands, Codec.BYTES, Codec.BYTES, Codec.LONG);

  /** The first hosts are the initial members; this is their number. */
  public int initialCount;

  /** The cluster whose initial members the programs are configured with. */
  public Cluster seeds = this;

  public String name = "";

  /** Whether the operator has issued a command that founds this cluster. */
  public boolean founded;

  /** Whether a force has ended this cluster, so that its programs may terminate for that reason. */
  public boolean ended;

  /** Whether stopped replicas are started again. */
  public boolean restarting = true;

  /** Called when a host reports that it has removed a replica. */
  public Consumer<Incarnation> onRemoval = incarnation -> {};

  /** The indexes of the configuration changes that the catalog's leaders have sent. */
  public final Set<Long> catalogChanges = new HashSet<>();

  /** How many cluster ids the catalog may have: one, and one more after each force. */
  public int catalogFoundings = 1;

  // By cluster id.
  private final Map<Long, ConsensusChecker> catalogs = new HashMap<>();
  private final Map<ConsensusChecker, Long> clusterIds = new HashMap<>();
  // Shared by all clusters of a run.
  private final Map<Long, Cluster> owners;
  final Map<SimulatedProcess, Incarnation> programs;

  /** The programs whose process is alive, including those that have terminated. */
  final List<Incarnation> incarnations = new ArrayList<>();

  /** Called when a program starts, before its first task. */
  public Consumer<Incarnation> onStart = incarnation -> {};

  /** Called when a node has started. */
  public Consumer<NodeInstance> onRunning = node -> {};

  /** Called when a node records an event. */
  public Consumer<Incarnation> onEvent = incarnation -> {};

  public Consumer<Incarnation> onJoint = incarnation -> {};

  /** Called when a program has written more at once than one record of the log usually holds. */
  public Consumer<Incarnation> onLargeWrite = incarnation -> {};

  /** Called when a node sends a message. */
  public BiConsumer<Incarnation, Message> onSend = (sender, message) -> {};

  /** Whether a new machine has the next release of the state machines. */
  public boolean upgraded;

  /** Whether each program that starts has the newest version of the application. */
  public boolean updated;

  /** Creates a cluster without hosts, on the network of another one or on a new one. */
  public Cluster(
      SimulationLoop loop, RunSettings settings, boolean hosted, @Nullable Cluster beside) {
    this.loop = loop;
    this.settings = settings;
    this.hosted = hosted;
    this.owners = beside == null ? new HashMap<>() : beside.owners;
    this.programs = beside == null ? new HashMap<>() : beside.programs;
    this.network = beside == null ? new Network(loop, settings, this::observe) : beside.network;
  }

  /** Creates the only cluster of a run, in which all hosts are initial members. */
  public Cluster(SimulationLoop loop, RunSettings settings, boolean hosted) {
    this(loop, settings, hosted, null);
    for (; initialCount < settings.size; initialCount++) {
      newHost();
    }
  }

  private void observe(SimulatedProcess process, GroupMessage sent) {
    Incarnation sender = programs.get(process);
    if (sender != null) {
      sender.cluster.sent(sender, sent);
    }
  }

  private void sent(Incarnation sender, GroupMessage sent) {
    NodeInstance node = sender.nodes.get(sent.group());
    Group group = node == null ? sender.instance(sent.group()) : node.group;
    if (group == null && sent.group() != CATALOG) {
      return;
    }
    ConsensusChecker consensus =
        group == null
            ? catalogs.computeIfAbsent(sent.cluster(), any -> new ConsensusChecker(loop))
            : group.consensus;
    // A response may repeat the cluster id of a foreign sender.
    if (!sent.message().getType().name().endsWith("Resp")) {
      if (clusterIds.computeIfAbsent(consensus, any -> sent.cluster()) != sent.cluster()
          || (group == null
              && catalogs.values().stream().filter(clusterIds::containsKey).count()
                  > catalogFoundings)) {
        sender.process.violation(
            "is in a second cluster of group " + sent.group() + ", after one founding");
      } else if (!equals(owners.computeIfAbsent(sent.cluster(), any -> this))) {
        sender.process.violation("is in the cluster of another founding");
      }
    }
    consensus.sent(sent.message(), sender.settings.promise());
    if (group != null) {
      onSend.accept(sender, sent.message());
      if (node != null) {
        group.onSend.accept(node, sent.message());
      }
    } else {
      sent.message().getEntriesList().stream()
          .filter(entry -> entry.getType() != EntryType.EntryNormal)
          .forEach(entry -> catalogChanges.add(entry.getIndex()));
    }
  }

  /** Returns the URLs of the initial members, for the programs that start now. */
  String initialMembers() {
    return seeds.hosts.stream()
        .limit(seeds.initialCount)
        .map(host -> host.urls.toString())
        .collect(Collectors.joining(","));
  }

  /** Returns the groups that are not deleted. */
  public List<Group> live() {
    return groups.values().stream().filter(group -> !group.deleted).toList();
  }

  /** Returns whether all programs pass their readiness probe. */
  public boolean isReady() {
    return hosts.stream()
        .filter(host -> !host.retired)
        .allMatch(
            host -> host.current != null && host.current.responds() && host.current.isReady());
  }

  /** Returns whether all are ready, no change is under way, and every voter exists. */
  public boolean isSettled() {
    return isReady()
        && groups.values().stream().allMatch(Group::isSettled)
        && up().stream().allMatch(Incarnation::isSettled);
  }

  /** Removes all faults. */
  public void heal() {
    loop.note("healing all");
    network.faulty = false;
    restarting = true;
    hosts.forEach(Machine::heal);
    forEachLink(
        hosts,
        link -> {
          link.blocked = false;
          link.restoreQuality();
        });
  }

  /** Starts the hosts' programs soon, and again whenever they are down. */
  public void supervise() {
    for (Machine host : hosts) {
      loop.after(loop.skewed(timeouts(1)), host::supervise);
    }
    loop.repeat(timeouts(1), () -> true, () -> hosts.forEach(Machine::supervise));
  }

  /** Releases what the processes hold in this JVM. */
  public void close() throws IOException {
    incarnations.forEach(incarnation -> incarnation.process.kill());
    List.copyOf(incarnations).forEach(Incarnation::release);
    realFiles.close();
  }

  /** Adds a host that is down. Only the second may have priority 0. */
  public Machine newHost() {
    int id = hosts.size() + 1;
    int priority = settings.priorities ? (int) loop.between(id == 2 ? 0 : 1, id == 2 ? 1 : 3) : 1;
    return newHost(MemberId.of(id), priority);
  }

  /** Adds a host that is down, at an address. */
  public Machine newHost(MemberId address, int priority) {
    Machine host = new Machine(this, address, priority);
    hosts.add(host);
    return host;
  }

  /** Returns the host of a member whose id is not generated. The high bits are its incarnation. */
  public Machine host(MemberId id) {
    return hosts.get((int) RaftHost.hostOf(id).value() - 1);
  }

  /** Returns whether a node sees the version that each member runs, and so the true minimum. */
  public boolean seesVersions(NodeInstance node) {
    Members members = node.raft().status().members();
    return members.all().values().stream()
            .allMatch(member -> member.applicationVersion() == host(member.id()).version)
        && members.minApplicationVersion()
            == members.all().keySet().stream().mapToInt(id -> host(id).version).min().orElse(0);
  }

  /** Returns the programs that are starting, running or stopping. */
  public List<Incarnation> up() {
    List<Incarnation> up = new ArrayList<>();
    for (Machine host : hosts) {
      if (host.current != null) {
        up.add(host.current);
      }
    }
    return up;
  }

  /** Returns a line for each host, each after a line break. */
  public String describe() {
    return hosts.stream().map(host -> "\n  " + host.describe()).collect(Collectors.joining());
  }

  /** Returns the data directory on a disk, as the admin tool sees it. */
  public Path directory(Disk disk) {
    return new SimulatedFileSystem(disk, new SimulatedProcess(loop, "tool", settings))
        .getPath("/", Incarnation.DIRECTORY);
  }

  /** Returns a number of election timeouts. */
  public long timeouts(long count) {
    return count * settings.electionTimeout;
  }

  public void forEachLink(List<Machine> hosts, Consumer<Network.Link> action) {
    for (Machine from : hosts) {
      hosts.forEach(to -> action.accept(network.link(from.id, to.id)));
    }
  }

  /** Runs until a step, which is repeated every election timeout, returns true. */
  public void await(Supplier<String> violation, BooleanSupplier step) {
    for (int i = 0; !loop.failed() && !step.getAsBoolean(); i++) {
      if (i == BOUND) {
        loop.violation(
            violation.get() + " (waited for " + BOUND + " election timeouts)" + describe());
      }
      loop.run(timeouts(1));
    }
  }

  /** Runs until nothing is in progress and the directories are within their limits. */
  public void awaitIdle(int largestCommand) {
    await(() -> "requests do not terminate on " + busy(), () -> busy().isEmpty());
    await(
        () -> "disk use is not bounded: " + oversized(largestCommand),
        () -> oversized(largestCommand).isEmpty());
  }

  /** Returns the processes in which a request, a command or a stop is in progress. */
  public List<SimulatedProcess> busy() {
    return incarnations.stream()
        .filter(each -> each.pending > 0 || each.started.stream().anyMatch(NodeInstance::busy))
        .map(each -> each.process)
        .toList();
  }

  /** Describes the directories that exceed their limits although the cluster is idle. */
  private List<String> oversized(int largestCommand) {
    // Compaction deletes whole segments, and a segment holds at least one whole command.
    // It also holds a whole write, in which a member that catches up may get many large commands.
    long limit =
        2 * settings.maxLogBytes + (settings.largeCommands ? 32L : 4L) * largestCommand + 4096;
    List<String> oversized = new ArrayList<>();
    for (Incarnation each : up().stream().filter(any -> any.running).toList()) {
      Inode log = each.host.disk.find(List.of(Incarnation.DIRECTORY, "log"));
      long bytes = log == null ? 0 : log.files().stream().mapToLong(Inode::size).sum();
      if (bytes > limit) {
        oversized.add(each.process + " has a log of " + bytes + " bytes");
      }
      // A replica's directories start with its group id; any other is left from a removed one.
      for (String kind :
          each instanceof HostIncarnation ? List.of("snapshots", "state") : List.of("snapshots")) {
        Inode parent = each.host.disk.find(List.of(Incarnation.DIRECTORY, kind));
        Set<Long> running = new HashSet<>(each.nodes.keySet());
        running.add(CATALOG);
        (parent == null ? Map.<String, Inode>of() : parent.children)
            .forEach(
                (name, replica) -> {
                  if (!running.remove(Long.parseUnsignedLong(name, 0, 16, 16))
                      || replica.children.size() > 4) {
                    oversized.add(
                        each.process + " has " + kind + "/" + name + replica.children.keySet());
                  }
                });
      }
    }
    return oversized;
  }

  /**
   * Reads the catalog's members from a host's directory, since no method of a host returns them.
   */
  public Members catalogMembers(Machine host) {
    Disk copy = new Disk(loop);
    copy.copy(host.disk, Incarnation.DIRECTORY, Incarnation.DIRECTORY);
    try {
      Path directory = directory(copy).resolveSibling(Incarnation.DIRECTORY);
      return RaftFiles.inspect(directory).membership().orElseThrow().members();
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
  }
}
