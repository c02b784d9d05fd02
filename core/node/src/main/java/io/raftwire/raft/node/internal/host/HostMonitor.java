// Copyright 2026 The Raftwire Authors
// SPDX-License-Identifier: Apache-2.0
package io.raftwire.raft.node.internal.host;

import io.raftwire.GroupMessage;
import io.raftwire.HostPeer;
import io.raftwire.MemberId;
import io.raftwire.MultiplexTransport;
import io.raftwire.PeerUrl;
import io.raftwire.PeerUrls;
import io.raftwire.raft.node.RaftHost;
import io.raftwire.raft.node.internal.proto.HostHeartbeat;
import io.raftwire.raft.node.internal.proto.MessageExtension;
import io.raftwire.raft.node.internal.support.HostConfig;
import io.raftwire.raft.node.internal.support.MessageExtensions;
import io.raftwire.raft.node.internal.support.OwnId;
import io.raftwire.raft.node.spi.Environment;
import io.raftwire.raftpb.Message;
import io.raftwire.raftpb.MessageType;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.TreeMap;
import java.util.concurrent.ConcurrentSkipListMap;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.concurrent.atomic.AtomicReference;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;
import reactor.core.Disposable;
import reactor.core.Disposables;

/**
 * Exchanges heartbeats with the hosts that share a group with this one, and so detects failures on
 * behalf of the quiescent groups. It only ever causes wake-ups and leadership transfers, so safety
 * does not depend on it.
 *
 * <p>A heartbeat is a {@code MsgHeartbeat} between host ids in the reserved group. It carries a
 * {@link HostHeartbeat}. A host whose log or one of whose Raft workers is stalled sends none.
 * Silence is counted in this host's own ticks, so that its own pause is no other host's failure.
 *
 * <p>Methods may be called from any thread.
 */
public final class HostMonitor {

  private static final Logger log = LoggerFactory.getLogger(HostMonitor.class);

  /** The reserved group of the heartbeats. */
  public static final long GROUP = -1;

  // This keeps a heartbeat within one packet.
  private static final int MAX_STOPPED = 64;

  /**
   * A live host, as of its last heartbeat.
   *
   * @param generation positive; changes after silence, a restart or a reconnect, that is, whenever
   *     the host may have lost state or messages
   * @param liveHosts the number of hosts that are live in its view
   * @param stopped the first groups whose replicas it stores, but does not run
   */
  public record Status(
      long generation, int leaders, boolean draining, int liveHosts, List<Long> stopped) {}

  private static final class Remote {
    // The number of references by URLs, which differ while a host moves. Guarded by the monitor.
    final Map<PeerUrls, Integer> references = new LinkedHashMap<>();
    final AtomicReference<@Nullable HostHeartbeat> received = new AtomicReference<>();
    final AtomicBoolean interrupted = new AtomicBoolean();
    volatile @Nullable Status status;

    // Accessed on the first worker.

    long epoch;
    long silentTicks;
    long maxSilentTicks;
  }

  private final OwnId id;
  private final long electionNanos;
  private final long heartbeatNanos;
  private final List<Ticker> tickers;
  private final Environment environment;
  private final RunningGroups groups;
  private final LogWriter writer;
  private final Map<MemberId, Remote> remotes = new ConcurrentSkipListMap<>();
  private final Disposable.Swap ticks = Disposables.swap();
  private volatile @Nullable MultiplexTransport transport;

  // Accessed on the first worker.
  private long generations;
  private boolean withholding;
  private boolean shortOfSpace;

  /**
   * Creates a monitor that is not started.
   *
   * @param tickers those of all Raft workers; they are notified when a generation starts or ends
   */
  public HostMonitor(
      HostConfig config, List<Ticker> tickers, RunningGroups groups, LogWriter writer) {
    this.id = config.ownId();
    this.electionNanos = config.electionTimeout().toNanos();
    this.heartbeatNanos = config.heartbeatInterval().toNanos();
    this.environment = config.environment();
    this.tickers = List.copyOf(tickers);
    this.groups = groups;
    this.writer = writer;
  }

  /** Starts the heartbeats on a started transport. */
  public void start(MultiplexTransport started) {
    transport = started;
    long epoch = environment.random().nextLong();
    // If the monitor has stopped already, this is disposed of at once.
    ticks.update(tickers.get(0).register(() -> tick(epoch)));
  }

  /** Stops the heartbeats. */
  public void stop() {
    ticks.dispose();
  }

  // ---- for the groups

  public boolean isStopped() {
    return ticks.isDisposed();
  }

  /** Dials and monitors a member's host until the matching {@link #release}. */
  public synchronized void retain(MemberId member, PeerUrls urls) {
    MemberId host = RaftHost.hostOf(member);
    if (host.value() != 0 && !host.equals(id.get())) {
      Remote remote = remotes.computeIfAbsent(host, key -> new Remote());
      if (remote.references.merge(urls, 1, Integer::sum) == 1) {
        dial(host, remote);
      }
    }
  }

  public synchronized void release(MemberId member, PeerUrls urls) {
    MemberId host = RaftHost.hostOf(member);
    Remote remote = remotes.get(host);
    if (remote != null
        && remote.references.computeIfPresent(urls, (key, count) -> count == 1 ? null : count - 1)
            == null) {
      dial(host, remote);
    }
  }

  private void dial(MemberId host, Remote remote) {
    List<PeerUrl> urls = new ArrayList<>();
    // The latest URLs come first, because a host that has moved is no longer at the earlier ones.
    remote.references.keySet().forEach(each -> urls.addAll(0, each.urls()));
    if (urls.isEmpty()) {
      remotes.remove(host);
      transport().removePeer(host);
    } else {
      transport().addPeer(host, PeerUrls.of(urls.toArray(PeerUrl[]::new)));
    }
  }

  private MultiplexTransport transport() {
    return Objects.requireNonNull(transport);
  }

  /** Returns the status of a member's host, or null if that is silent, unknown or this host. */
  public @Nullable Status status(MemberId member) {
    Remote remote = remotes.get(RaftHost.hostOf(member));
    return remote == null ? null : remote.status;
  }

  /**
   * Returns whether a host is live, and has not reported that its replica of a group is stopped.
   */
  public boolean runs(MemberId host, long group) {
    if (host.equals(id.get())) {
      return !groups.stopped().contains(group);
    }
    Status status = status(host);
    return status != null && !status.stopped().contains(group);
  }

  /** Returns the statuses of all live hosts. */
  public Map<MemberId, Status> liveHosts() {
    Map<MemberId, Status> live = new TreeMap<>();
    remotes.forEach((host, remote) -> live.compute(host, (key, none) -> remote.status));
    return live;
  }

  /** Returns the {@link Status#generation} of a member's host, or 0 if it has no status. */
  public long generation(long member) {
    Status status = status(MemberId.of(member));
    return status == null ? 0 : status.generation();
  }

  // ---- for the transport

  /** Notes a message of the reserved group. */
  public void receive(MemberId host, Message message) {
    Remote remote = remotes.get(host);
    MessageExtension extension = MessageExtensions.of(message);
    if (remote != null && extension.hasHostHeartbeat()) {
      remote.received.set(extension.getHostHeartbeat());
    }
  }

  /** Notes that messages to or from a host may have been lost. */
  public void interrupted(MemberId host) {
    Remote remote = remotes.get(host);
    if (remote != null) {
      remote.interrupted.set(true);
    }
  }

  // ---- on the first worker

  private void tick(long epoch) {
    updateWithholding();
    // The readiness of a quiescent group would otherwise be outdated until its next sweep.
    if (shortOfSpace != writer.volume().isShort()) {
      shortOfSpace = !shortOfSpace;
      tickers.forEach(Ticker::hostsChanged);
    }
    HostHeartbeat.Builder own =
        HostHeartbeat.newBuilder()
            .setEpoch(epoch)
            .setMaxSilenceNanos(Math.min(electionNanos, 3 * heartbeatNanos))
            .setLeaders(groups.leaders())
            .setDraining(groups.isDraining())
            .setLiveHosts(liveHosts().size())
            .addAllStopped(groups.stopped().stream().limit(MAX_STOPPED).toList());
    Message.Builder heartbeat =
        MessageExtensions.add(
            Message.newBuilder().setType(MessageType.MsgHeartbeat).setFrom(id.get().value()),
            MessageExtension.newBuilder().setHostHeartbeat(own));
    remotes.forEach(
        (host, remote) -> {
          observe(host, remote);
          HostPeer peer = transport().peer(host);
          if (peer != null && !withholding) {
            peer.send(new GroupMessage(GROUP, 0, heartbeat.setTo(host.value()).build()));
          }
        });
  }

  private void updateWithholding() {
    boolean logStalled = writer.pace().isStalled();
    // The first worker is skipped: it runs this method, so it is not stalled.
    boolean stalled =
        logStalled || tickers.stream().skip(1).anyMatch(t -> t.overdueNanos() > electionNanos);
    if (stalled && !withholding) {
      log.warn(
          "host {}: {} makes no progress; suspending the heartbeats",
          id,
          logStalled ? "the write-ahead log" : "a Raft thread");
    } else if (withholding && !stalled) {
      log.info("host {}: resuming the heartbeats", id);
    }
    withholding = stalled;
  }

  private void observe(MemberId host, Remote remote) {
    HostHeartbeat heartbeat = remote.received.getAndSet(null);
    Status before = remote.status;
    if (heartbeat != null) {
      boolean interrupted = remote.interrupted.getAndSet(false);
      long generation =
          before == null || interrupted || heartbeat.getEpoch() != remote.epoch
              ? ++generations
              : before.generation();
      remote.epoch = heartbeat.getEpoch();
      remote.silentTicks = 0;
      // The other host's heartbeat interval may exceed this host's election timeout.
      remote.maxSilentTicks =
          Math.max(electionNanos, heartbeat.getMaxSilenceNanos()) / heartbeatNanos;
      remote.status =
          new Status(
              generation,
              heartbeat.getLeaders(),
              heartbeat.getDraining(),
              heartbeat.getLiveHosts(),
              heartbeat.getStoppedList());
      if (before == null) {
        log.info("host {}: host {} is live", id, host);
      }
      if (before == null || before.generation() != generation) {
        tickers.forEach(Ticker::hostsChanged);
      }
    } else if (++remote.silentTicks >= remote.maxSilentTicks && before != null) {
      log.warn("host {}: no heartbeat from host {} within the election timeout", id, host);
      remote.status = null;
      tickers.forEach(Ticker::hostsChanged);
    }
  }
}
