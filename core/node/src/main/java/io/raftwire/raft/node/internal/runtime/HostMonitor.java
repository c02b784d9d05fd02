// Copyright 2026 The Raftwire Authors
// SPDX-License-Identifier: Apache-2.0
package io.raftwire.raft.node.internal.runtime;

import com.google.protobuf.ByteString;
import io.raftwire.MemberId;
import io.raftwire.PeerUrl;
import io.raftwire.internal.LogLimiter;
import io.raftwire.raft.internal.rules.Pace;
import io.raftwire.raft.node.internal.proto.GroupRange;
import io.raftwire.raft.node.internal.proto.MemberReport;
import io.raftwire.raft.node.internal.proto.Notice;
import io.raftwire.raftpb.Message;
import java.time.InstantSource;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.NavigableSet;
import java.util.Objects;
import java.util.OptionalLong;
import java.util.Set;
import java.util.TreeMap;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.ConcurrentSkipListMap;
import java.util.concurrent.ConcurrentSkipListSet;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;
import org.slf4j.event.Level;
import reactor.core.Disposable;
import reactor.core.Disposables;

/**
 * Sends this process's {@link MemberReport} to each peer once per heartbeat interval, and keeps the
 * latest report of each. A peer is another host, or another member of a single node's cluster. The
 * members of a foreign cluster are not monitored. The monitor only collects facts, and the safety
 * of Raft depends on none of them.
 *
 * <p>A peer is <i>silent</i> once no report has arrived for an election timeout. That is counted in
 * this process's own ticks, so that its own pause is no peer's failure.
 *
 * <p>A link is {@linkplain LinkProbe probed} after it has lost a message. All links are probed
 * while some peer cannot reach a process that this one can, since this one may then be the better
 * leader. So a cluster sends no probes while its processes are healthy or dead.
 *
 * <p>Methods may be called from any thread, and take the id of any member on a peer.
 */
public final class HostMonitor {

  private static final Logger log = LoggerFactory.getLogger(HostMonitor.class);

  /** The reserved group in which hosts exchange their reports. */
  public static final long GROUP = -1;

  // This keeps a report within one packet.
  private static final int MAX_LISTED_GROUPS = 32;

  // With fewer groups, their ticks and heartbeats cost little.
  private static final int MIN_GROUPS_FOR_PULSE = 64;

  // Every decision of every group searches a report's lists, so longer ones would stall Raft.
  private static final int MAX_REPORT_BYTES = 8 << 10;

  /** The connections to the peers. */
  public interface Transport {

    /** Sends a notice to a process, or drops it without reporting that. */
    void sendNotice(Message notice);

    /** Returns a count that grows while an append from a member's process is arriving, or 0. */
    long receiveProgress(MemberId from);
  }

  private record Call(MemberId from, long expiry) {}

  private final class Remote {
    // Null before the first report, and while the peer is silent.
    volatile @Nullable MemberReport report;
    volatile long generation;
    volatile long clockOffsetMillis;
    volatile boolean silent;
    volatile String zone = "";
    final NavigableSet<Long> stopped = new ConcurrentSkipListSet<>();

    // Accessed on the first worker.
    final LinkProbe link = new LinkProbe(electionTicks);
    boolean interrupted;
    long ticksToSilence = electionTicks;
  }

  private final HostConfig config;
  private final int electionTicks;
  private final List<RaftWorker> workers;
  private final RunningGroups groups;
  private final LogWriter writer;
  private final LogLimiter warnings;
  private final Map<MemberId, Remote> remotes = new ConcurrentSkipListMap<>();
  private final Map<Long, ReplicaSize> sizes = new ConcurrentHashMap<>();
  private final Disposable.Swap ticks = Disposables.swap();
  private final AtomicLong revision = new AtomicLong();
  private volatile @Nullable Transport transport;
  private volatile MemberReport own;
  private volatile String clientUrl = "";
  private volatile boolean awaitsSpace;
  private volatile long ledAt;
  private volatile @Nullable Call lastUnknownCall;

  // Accessed on the first worker.
  private long generations;
  private long lastSized = -1;
  private long lastMeasured = -1;
  private boolean wasHalfFull;
  private int periodTicks;

  /** Creates a monitor that is not started. */
  public HostMonitor(
      HostConfig config, List<RaftWorker> workers, RunningGroups groups, LogWriter writer) {
    long election = config.electionTimeout().toNanos();
    long heartbeat = config.heartbeatInterval().toNanos();
    this.config = config;
    this.electionTicks = (int) (election / heartbeat);
    this.workers = workers;
    this.groups = groups;
    this.writer = writer;
    this.warnings = new LogLimiter(5, LogLimiter.INTERVAL, config.environment()::nanoTime);
    this.own =
        MemberReport.newBuilder()
            .setElectionNanos(election)
            .setMaxSilenceNanos(Math.min(election, 3 * heartbeat))
            .setStarting(true)
            .setSkipsIndexes(true)
            .build();
  }

  /** Starts the reports. */
  public void start(Transport connections) {
    transport = connections;
    own = own.toBuilder().setEpoch(config.environment().random().nextLong()).build();
    // If the monitor has stopped already, this is disposed of at once.
    ticks.update(workers.get(0).ticker.register(this::tick));
  }

  /** Adds the URL of this process's client port to its reports. */
  public void setClientUrl(PeerUrl url) {
    clientUrl = url.toString();
  }

  /** Adds this host's zone and priority to its reports. Called before {@link #start}. */
  public void setPlace(String zone, int priority) {
    own = own.toBuilder().setZone(zone).setPriority(priority).build();
  }

  /** Adds to the reports whether a restore waits for disk space on this host. */
  public void setAwaitsSpace(boolean awaits) {
    awaitsSpace = awaits;
  }

  /** Stops the reports. */
  public void stop() {
    ticks.dispose();
  }

  public boolean isStopped() {
    return ticks.isDisposed();
  }

  // ---- facts

  /** Returns this process's report as of its last tick. */
  public MemberReport own() {
    return own;
  }

  /**
   * Returns a number that increases after a generation or a report has changed, apart from its
   * clock and its counters. Read it before the reports.
   */
  public long revision() {
    return revision.get();
  }

  /** Returns the latest report of a member's process, or null if that is silent or unknown. */
  public @Nullable MemberReport report(MemberId member) {
    Remote remote = remote(member);
    return remote != null ? remote.report : isLocal(member) ? own : null;
  }

  /** Returns whether this process leads no group, but has within the request timeout. */
  public boolean hasJustResigned() {
    long elapsed = config.environment().nanoTime() - ledAt;
    return groups.leaders() == 0 && elapsed >= 0 && elapsed < config.requestTimeout().toNanos();
  }

  /** Returns the reports of the peers that are neither silent nor stalled. */
  public Map<MemberId, MemberReport> liveHosts() {
    Map<MemberId, MemberReport> live = new TreeMap<>();
    remotes.forEach((host, remote) -> live.compute(host, (key, none) -> remote.report));
    live.values().removeIf(MemberReport::getStalled);
    return live;
  }

  /** Returns the client URLs of this process and of its live peers, as far as they have one. */
  public Map<MemberId, PeerUrl> clientUrls() {
    Map<MemberId, String> reported = new TreeMap<>(Map.of(config.id(), clientUrl));
    liveHosts().forEach((peer, report) -> reported.put(peer, report.getClientUrl()));
    Map<MemberId, PeerUrl> urls = new TreeMap<>();
    reported.forEach(
        (id, url) -> urls.compute(id, (key, none) -> url.isEmpty() ? null : PeerUrl.parse(url)));
    return urls;
  }

  /**
   * Returns a number that changes whenever a member's process may have lost state or messages:
   * after silence, a stall, a restart or a reconnect. It is 0 while the process is silent or
   * stalled, and for this process.
   */
  public long generation(long member) {
    Remote remote = remote(MemberId.of(member));
    return remote == null ? 0 : remote.generation;
  }

  /**
   * Returns a number that grows with each heartbeat interval in which all Raft threads of a
   * member's host tick. It is 0 unless that is another live host, with many groups.
   */
  public long pulse(MemberId member) {
    Remote remote = remote(member);
    MemberReport report = remote == null ? null : remote.report;
    return report == null ? 0 : report.getPulse();
  }

  /** Returns whether a peer's log hangs, or it is silent to all processes that report. */
  public boolean isDown(MemberId member) {
    Remote remote = remote(member);
    if (remote == null) {
      return !isLocal(member);
    }
    MemberReport report = remote.report;
    long host = processOf(member).value();
    return report != null
        ? report.getHung()
        : remote.silent
            && liveHosts().values().stream()
                .allMatch(other -> other.getSilentList().contains(host));
  }

  /**
   * Returns the peers that this process has not seen fail: neither silent nor with a hung log. One
   * that has joined while this process was down is among them while it keeps {@linkplain #called
   * calling}.
   */
  public List<MemberId> notLost() {
    List<MemberId> peers = new ArrayList<>();
    Call call = lastUnknownCall;
    if (call != null
        && remote(call.from()) == null
        && config.environment().nanoTime() - call.expiry() < 0) {
      peers.add(processOf(call.from()));
    }
    remotes.forEach(
        (peer, remote) -> {
          MemberReport report = remote.report;
          if (report != null ? !report.getHung() : !remote.silent) {
            peers.add(peer);
          }
        });
    return peers;
  }

  /** Returns the zone in the last report of a member's process, even if that is silent, or "". */
  public String zone(MemberId member) {
    Remote remote = remote(member);
    return remote != null ? remote.zone : isLocal(member) ? own.getZone() : "";
  }

  /** Returns the size of a group's replica as its leader has last reported it. */
  public ReplicaSize groupSize(long group) {
    return sizes.getOrDefault(group, ReplicaSize.UNKNOWN);
  }

  /** Returns a view of the groups whose replicas a member's process has reported as stopped. */
  public Set<Long> stoppedGroups(MemberId member) {
    Remote remote = remote(member);
    return remote != null ? remote.stopped : isLocal(member) ? groups.stopped() : Set.of();
  }

  /** Returns whether a member's process has reported that its replica of a group is stopped. */
  public boolean hasStopped(MemberId member, long group) {
    return stoppedGroups(member).contains(group);
  }

  /** Returns whether a member's process is not down, and has not stopped its replica of a group. */
  public boolean runs(MemberId member, long group) {
    return !isDown(member) && !hasStopped(member, group);
  }

  /**
   * Returns the wall clock of a member's process, in milliseconds since 1970, or nothing if that is
   * silent. The delay of a report makes the result too early, and never too late.
   */
  public OptionalLong clockMillis(MemberId member) {
    Remote remote = remote(member);
    if (remote == null) {
      return isLocal(member) ? OptionalLong.of(ownClockMillis()) : OptionalLong.empty();
    }
    return remote.report == null
        ? OptionalLong.empty()
        : OptionalLong.of(remote.clockOffsetMillis + elapsedMillis());
  }

  public long ownClockMillis() {
    InstantSource given = config.clock();
    return given != null ? given.millis() : config.environment().currentTimeMillis();
  }

  // A clock that the application has given may stand still.
  private long elapsedMillis() {
    return config.clock() != null ? 0 : Math.floorDiv(config.environment().nanoTime(), 1_000_000);
  }

  private MemberId processOf(MemberId member) {
    return config.addressing().hostOf(member);
  }

  private boolean isLocal(MemberId member) {
    return processOf(member).equals(config.id());
  }

  private @Nullable Remote remote(MemberId member) {
    return remotes.get(processOf(member));
  }

  // ---- events

  /** Starts to monitor a peer, unless it is monitored already. */
  public void add(MemberId peer) {
    remotes.computeIfAbsent(peer, key -> new Remote());
  }

  public void remove(MemberId peer) {
    remotes.remove(peer);
    revision.incrementAndGet();
  }

  /** Notes a hello from a member of this cluster that has then responded at its URLs. */
  public void called(MemberId from) {
    if (remote(from) == null) {
      // The caller's next round waits for the members that do not respond.
      long round = config.controlTimeout().toNanos() + config.patienceNanos();
      lastUnknownCall = new Call(from, config.environment().nanoTime() + round);
    }
  }

  /** Processes a report or a probe. */
  public void receive(MemberId from, Notice notice) {
    // A probe is not queued for the first worker, where no budget would limit its memory.
    if (notice.hasProbe() && remote(from) != null) {
      send(from, Notice.newBuilder().setProbeResponse(notice.getProbe()));
    } else if (notice.hasProbeResponse()) {
      int bytes = notice.getProbeResponse().size();
      onWorker(from, remote -> remote.link.returned(bytes));
    } else if (notice.hasReport() && notice.getSerializedSize() <= MAX_REPORT_BYTES) {
      onWorker(from, remote -> received(processOf(from), remote, notice.getReport()));
    }
  }

  /** Notes that a connection to a peer has failed or was replaced. */
  public void interrupted(MemberId peer) {
    onWorker(peer, remote -> remote.interrupted = true);
  }

  /** Notes that a message of a size, or of an unknown size if that is 0, has not arrived. */
  public void lost(MemberId to, int bytes) {
    onWorker(
        to,
        remote -> {
          remote.link.enlarge(bytes);
          // A later probe would wait for the commands that are sent again.
          if (remote.report != null && remote.link.lost()) {
            probe(to, remote);
          }
        });
  }

  private void onWorker(MemberId member, Consumer<Remote> task) {
    Remote remote = remote(member);
    if (remote != null && !isStopped()) {
      workers.get(0).execute(() -> task.accept(remote));
    }
  }

  // ---- on the first worker

  private void received(MemberId peer, Remote remote, MemberReport report) {
    MemberReport before = remote.report;
    long generation = remote.generation;
    boolean isNew = before == null || before.getEpoch() != report.getEpoch();
    if (report.getStalled()) {
      remote.generation = 0;
    } else if (isNew || remote.interrupted || generation == 0) {
      remote.generation = ++generations;
    }
    remote.interrupted = false;
    remote.silent = false;
    // The peer's heartbeat interval may exceed this process's election timeout.
    remote.ticksToSilence =
        Math.max(electionTicks, report.getMaxSilenceNanos() / config.heartbeatInterval().toNanos());
    remote.clockOffsetMillis = report.getClockMillis() - elapsedMillis();
    remote.link.reported();
    // One large probe suffices for a healthy link, which may be thin.
    if (before == null || before.getProbeBytes() != report.getProbeBytes()) {
      remote.link.enlarge(report.getProbeBytes());
    }
    merge(report.getStoppedGroups(), remote.stopped);
    report
        .getGroupBytesMap()
        .forEach(
            (group, bytes) ->
                sizes.put(group, new ReplicaSize(bytes, report.getStoreBytesOrDefault(group, 0))));
    remote.zone = report.getZone();
    remote.report = report;
    revise(before, report);
    if (generation != remote.generation) {
      revision.incrementAndGet();
    }
    if (before == null || generation != remote.generation || differ(before, report)) {
      changed();
    }
    if (isNew) {
      log.atLevel(level(Level.INFO)).log("{}: {} {} is live", config, config.noun(), peer);
      // A new leader cannot append a command until it knows the clocks of a quorum.
      sendReport(peer);
    }
  }

  private static void merge(GroupRange range, NavigableSet<Long> known) {
    Set<Long> listed = new HashSet<>(range.getGroupsList());
    known.addAll(listed);
    known
        .tailSet(range.getFrom())
        .removeIf(id -> (!range.hasUntil() || id < range.getUntil()) && !listed.contains(id));
  }

  /** Returns whether a report changes what a quiescent group would decide. */
  private static boolean differ(MemberReport before, MemberReport now) {
    return before.getShortOfSpace() != now.getShortOfSpace()
        || before.getHung() != now.getHung()
        || !before.getSilentList().equals(now.getSilentList())
        || !before.getBrokenList().equals(now.getBrokenList())
        || !before.getVerifiedList().equals(now.getVerifiedList());
  }

  private void revise(@Nullable MemberReport before, MemberReport now) {
    if (before == null || !withoutCounters(before).equals(withoutCounters(now))) {
      revision.incrementAndGet();
    }
  }

  private static MemberReport withoutCounters(MemberReport report) {
    return report.toBuilder()
        .clearClockMillis()
        .clearReceiveProgress()
        .clearLeaders()
        .clearPulse()
        .clearSpareBytes()
        .clearBusiestGroup()
        .clearCommandNanos()
        .clearGroupBytes()
        .clearStoreBytes()
        .build();
  }

  private void changed() {
    workers.forEach(worker -> worker.ticker.hostsChanged());
  }

  private void tick() {
    MemberReport before = own;
    MemberReport.Builder report =
        before.toBuilder().clearSilent().clearBroken().clearVerified().clearProbeBytes();
    boolean survey = isDisputed(before) || liveHosts().values().stream().anyMatch(this::isDisputed);
    remotes.forEach((peer, remote) -> observe(peer, remote, survey, report));
    own = describe(report).build();
    revise(before, own);
    if (differ(before, own)) {
      changed();
    }
    remotes.keySet().forEach(this::sendReport);
  }

  /** Returns whether a report's sender cannot reach a process that this one reaches. */
  private boolean isDisputed(MemberReport report) {
    return report.getBrokenCount() > 0
        || report.getSilentList().stream().anyMatch(id -> report(MemberId.of(id)) != null);
  }

  private void observe(MemberId peer, Remote remote, boolean survey, MemberReport.Builder own) {
    MemberReport report = remote.report;
    if (!remote.silent && --remote.ticksToSilence < 0) {
      if (report != null) {
        log.atLevel(level(Level.WARN))
            .log(
                "{}: no report from {} {} within the election timeout",
                config,
                config.noun(),
                peer);
      }
      remote.silent = true;
      remote.report = null;
      remote.generation = 0;
      remote.link.reset();
    }
    if (remote.silent) {
      own.addSilent(peer.value());
    } else if (report != null) {
      observeLink(peer, remote, survey, report, own);
    }
  }

  private void observeLink(
      MemberId peer, Remote remote, boolean survey, MemberReport report, MemberReport.Builder own) {
    LinkProbe link = remote.link;
    if (link.tick(survey, report.getReceiveProgress() + transport().receiveProgress(peer))) {
      probe(peer, remote);
    }
    if (link.hasLoss()) {
      own.setProbeBytes(Math.max(own.getProbeBytes(), link.bytes()));
    }
    if (link.isBroken()) {
      own.addBroken(peer.value());
    } else if (link.isVerified() && survey) {
      own.addVerified(peer.value());
    }
    if (link.isBroken() && !own().getBrokenList().contains(peer.value())) {
      warnings.warn(
          log,
          "{}: heartbeats pass between this {} and {}, but commands are lost; check the MTU, and"
              + " any proxy or firewall on the way",
          config,
          config.noun(),
          peer);
    }
  }

  private MemberReport.Builder describe(MemberReport.Builder report) {
    Pace disk = writer.pace();
    // The first worker is skipped: it runs this method, so it is not stalled.
    long overdueNanos =
        workers.stream().skip(1).mapToLong(one -> one.ticker.overdueNanos()).max().orElse(0);
    boolean stalled = disk.isStalled() || overdueNanos > report.getElectionNanos();
    if (stalled && !report.getStalled()) {
      String part = disk.isStalled() ? "the write-ahead log" : "a Raft thread";
      log.atLevel(level(Level.WARN)).log("{}: {} makes no progress", config, part);
    } else if (!stalled && report.getStalled()) {
      log.atLevel(level(Level.INFO)).log("{}: no longer stalled", config);
    }
    if (config.addressing() == Addressing.BY_HOST) {
      report.setSpareBytes(writer.volume().spareForReplicas());
      report.setAwaitsSpace(awaitsSpace);
      describePulse(report, overdueNanos);
      describeSizes(report);
      visitStores();
    }
    describePace(report);
    ledAt = groups.leaders() > 0 ? config.environment().nanoTime() : ledAt;
    return report
        .setStarting(!groups.isStarted())
        .setStopping(groups.isStopping())
        .setStalled(stalled)
        .setHung(disk == Pace.HUNG)
        .setShortOfSpace(writer.volume().isShort())
        .clearStalledGroups()
        .addAllStalledGroups(groups.stalled().stream().limit(MAX_LISTED_GROUPS).toList())
        .setStoppedGroups(nextRange(groups.stopped(), report.getStoppedGroups().getUntil()))
        .setLeaders(groups.leaders())
        .setClientUrl(clientUrl);
  }

  // A pulse stays once it has begun, since the peers' leaders count on this host's followers.
  private void describePulse(MemberReport.Builder report, long overdueNanos) {
    boolean begins =
        config.quiescence()
            && groups.isStarted()
            && groups.size() >= config.environment().limit("many groups", MIN_GROUPS_FOR_PULSE);
    if ((begins || report.getPulse() != 0) && overdueNanos < config.heartbeatInterval().toNanos()) {
      report.setPulse(report.getPulse() + 1);
    }
  }

  private void describePace(MemberReport.Builder report) {
    ApplyPace pace = groups.pace();
    long fastest = 0;
    report.clearCommandNanos();
    for (MemberReport peer : liveHosts().values()) {
      report.putCommandNanos(peer.getBusiestGroup(), pace.commandNanos(peer.getBusiestGroup()));
      long nanos = peer.getCommandNanosOrDefault(pace.busiest(), 0);
      fastest = nanos > 0 && (fastest == 0 || nanos < fastest) ? nanos : fastest;
    }
    if (++periodTicks < electionTicks) {
      return;
    }
    periodTicks = 0;
    long group = pace.busiest();
    pace.endPeriod(report.getElectionNanos(), fastest);
    if (pace.isSlow() && !report.getSlow()) {
      log.warn(
          "{}: a command of group {} takes {} microseconds to apply, and {} on a peer; this {} avoids leading for now",
          config,
          group,
          pace.commandNanos(group) / 1000,
          fastest / 1000,
          config.noun());
    } else if (!pace.isSlow() && report.getSlow()) {
      log.info("{}: no longer applies commands slowly", config);
    }
    report.setBusiestGroup(pace.busiest()).setSlow(pace.isSlow());
  }

  private void describeSizes(MemberReport.Builder report) {
    report.clearGroupBytes().clearStoreBytes();
    for (int i = Math.min(MAX_LISTED_GROUPS, groups.leaders()); i > 0; i--) {
      Map.Entry<Long, HostedGroup> next = groups.leadingAfter(lastSized);
      lastSized = next == null ? -1 : next.getKey();
      ReplicaSize size = groups.sizeOf(lastSized);
      if (size.isKnown()) {
        sizes.put(lastSized, size);
        report.putGroupBytes(lastSized, size.snapshotBytes());
      }
      if (size.storeBytes() > 0) {
        report.putStoreBytes(lastSized, size.storeBytes());
      }
    }
  }

  /** Keeps the reported sizes and the spare bytes true, also while the groups sleep. */
  private void visitStores() {
    boolean halfFull = groups.isStarted() && writer.volume().isHalfFull();
    if (halfFull && !wasHalfFull) {
      groups.all().forEach(HostedGroup::deleteReusable);
    }
    wasHalfFull = halfFull;
    // Each tick measures one group, so that the cost does not grow with their number.
    Map.Entry<Long, HostedGroup> next = groups.leadingAfter(lastMeasured);
    if (next != null) {
      lastMeasured = next.getKey();
      next.getValue().measureStore();
    }
  }

  private static GroupRange.Builder nextRange(NavigableSet<Long> all, long from) {
    GroupRange.Builder range = GroupRange.newBuilder().setFrom(from);
    for (long group : all.tailSet(from)) {
      if (range.getGroupsCount() == MAX_LISTED_GROUPS) {
        return range.setUntil(group);
      }
      range.addGroups(group);
    }
    return range;
  }

  private void sendReport(MemberId peer) {
    MemberReport.Builder report =
        own.toBuilder()
            .setClockMillis(ownClockMillis())
            .setReceiveProgress(transport().receiveProgress(peer));
    send(peer, Notice.newBuilder().setReport(report));
  }

  private void probe(MemberId peer, Remote remote) {
    // Compression would shrink any other padding to a small packet.
    byte[] padding = new byte[remote.link.bytes()];
    config.environment().random().nextBytes(padding);
    send(peer, Notice.newBuilder().setProbe(ByteString.copyFrom(padding)));
  }

  private void send(MemberId to, Notice.Builder notice) {
    transport().sendNotice(PeerMessages.of(config.id(), processOf(to), notice).build());
  }

  private Transport transport() {
    return Objects.requireNonNull(transport);
  }

  // A single node's transport and replica log the same events.
  private Level level(Level ofHost) {
    return config.addressing() == Addressing.BY_HOST ? ofHost : Level.DEBUG;
  }
}
