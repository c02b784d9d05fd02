// Copyright 2026 The Raftwire Authors
// SPDX-License-Identifier: Apache-2.0
package io.raftwire.http.multiplex.internal;

import io.netty.buffer.ByteBuf;
import io.raftwire.MemberId;
import io.raftwire.PeerRecorder;
import io.raftwire.PeerUrl;
import io.raftwire.PeerUrls;
import io.raftwire.TransportEvent;
import io.raftwire.TransportStoppedException;
import io.raftwire.UnknownPeerException;
import io.raftwire.http.config.RaftHttpConfig;
import io.raftwire.http.internal.dial.Connector;
import io.raftwire.http.internal.remote.EventBus;
import io.raftwire.http.internal.remote.RemoteMember;
import io.raftwire.http.internal.server.Callers;
import io.raftwire.http.internal.server.Refusal;
import io.raftwire.http.internal.server.TransportLifecycle.Dropped;
import io.raftwire.http.internal.snapshot.BandwidthLimiter;
import io.raftwire.http.internal.snapshot.SnapshotSender;
import io.raftwire.http.internal.stream.StreamLoops;
import io.raftwire.internal.TransportThreads;
import io.raftwire.multiplex.GroupMessage;
import io.raftwire.multiplex.HostPeer;
import io.raftwire.multiplex.MultiplexTransport;
import io.raftwire.raftpb.MessageType;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.RejectedExecutionException;
import java.util.concurrent.TimeUnit;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;
import org.reactivestreams.Publisher;
import reactor.core.Disposable;
import reactor.core.Disposables;
import reactor.core.publisher.Flux;
import reactor.core.publisher.Mono;
import reactor.core.scheduler.Scheduler;

/**
 * The links to all other hosts. Peers are added and removed on any thread, under this object's
 * lock, which no subscriber's code runs under. The state of the streams changes on one worker.
 */
public final class HostLinks implements Callers {

  // Unknown hosts are limited, because any client's request headers can make this host dial it.
  private static final int MAX_UNWANTED_HOSTS = 128;

  private final RaftHttpConfig config;
  private final Connector connector;
  private final StreamLoops loops;
  private final InboundFrames inbound;
  private final BandwidthLimiter limiter;
  private final QueueBudget budget;
  private final PeerRecorder unknownPeers;
  private final Scheduler worker;
  private final Disposable.Swap sweeping = Disposables.swap();

  private final EventBus events = new EventBus();

  // Changed under the lock.
  private final Map<MemberId, HostLink> hosts = new ConcurrentHashMap<>();
  private volatile boolean running;
  private boolean stopped;

  /** Creates the links of the local host, which dials nothing until it is started. */
  public HostLinks(
      RaftHttpConfig config, Connector connector, StreamLoops loops, long memoryBytes) {
    this.budget = new QueueBudget(memoryBytes);
    this.config = config;
    this.connector = connector;
    this.loops = loops;
    this.worker = loops.scheduler();
    this.inbound = new InboundFrames(config);
    this.limiter = new BandwidthLimiter(config);
    this.unknownPeers = config.recorder().unknownPeers(config.id());
  }

  StreamLoops loops() {
    return loops;
  }

  /** Implements {@link MultiplexTransport#inbound}. */
  public Flux<MultiplexTransport.Frame> inbound() {
    return inbound.frames();
  }

  /** Implements {@link MultiplexTransport#markFailed}. */
  public void markFailed() {
    events.markFailed();
  }

  /** Implements {@link MultiplexTransport#events}. */
  public Flux<TransportEvent> events() {
    return events.events();
  }

  /** Runs a task on the worker, after those submitted before, unless the transport has stopped. */
  private void execute(Runnable task) {
    execute(task, () -> {});
  }

  private void execute(Runnable task, Runnable ifStopped) {
    try {
      worker.schedule(task);
    } catch (RejectedExecutionException e) {
      ifStopped.run();
    }
  }

  // ---- lifecycle --------------------------------------------------------------------------------

  /** Starts dialling and accepting hosts. */
  public synchronized void start() {
    long period = config.linkTimeout().toNanos();
    running = !stopped;
    hosts.values().forEach(host -> execute(host::dial));
    sweeping.update(
        worker.schedulePeriodically(() -> sweep(false), period, period, TimeUnit.NANOSECONDS));
  }

  /**
   * Closes the peers, sends the queued messages for at most the given time, and closes the links.
   */
  public Mono<Void> stop(Duration drain) {
    return Flux.defer(() -> Flux.fromIterable(closePeers()))
        .flatMap(HostLink::drain, Integer.MAX_VALUE)
        .then()
        .timeout(drain, Mono.empty(), worker)
        .subscribeOn(worker)
        .then(Mono.<Void>fromRunnable(() -> sweep(true)));
  }

  private List<HostLink> closePeers() {
    List<HostLink> all;
    synchronized (this) {
      running = false;
      stopped = true;
      all = List.copyOf(hosts.values());
    }
    sweeping.dispose();
    events.markStopping();
    all.forEach(host -> host.peer().close());
    return all;
  }

  /** Completes the fluxes, after the connections have been closed. */
  public Dropped complete() {
    return new Dropped(events.complete(), inbound.complete());
  }

  // Unused links are closed late, so that queued messages are sent and a restarted group finds
  // them.
  private void sweep(boolean all) {
    List<LinkPeer> expired = new ArrayList<>();
    synchronized (this) {
      for (HostLink host : List.copyOf(hosts.values())) {
        if (all || host.hasExpired()) {
          hosts.remove(host.member().id());
          host.close();
          if (!all) {
            host.member().recorder().removed();
          }
          expired.add(host.peer());
        } else {
          host.checkDialled(config);
        }
      }
    }
    expired.forEach(all ? LinkPeer::close : LinkPeer::remove);
  }

  // ---- peers ------------------------------------------------------------------------------------

  /** Implements {@link MultiplexTransport#addPeer}. */
  public synchronized HostPeer addPeer(MemberId id, PeerUrls urls) {
    Objects.requireNonNull(urls, "urls");
    if (id.value() == 0 || id.equals(config.id())) {
      throw new IllegalArgumentException(
          "host id: " + id + " (expected: another host's, neither 0 nor " + config.id() + ")");
    }
    if (stopped) {
      LinkPeer closed = new LinkPeer(id, null);
      closed.close();
      return closed;
    }
    HostLink host = hosts.computeIfAbsent(id, key -> newHost(id, urls));
    host.configure(urls);
    if (running) {
      execute(host::dial);
    }
    return host.peer();
  }

  /** Implements {@link MultiplexTransport#removePeer}. */
  public void removePeer(MemberId id) {
    LinkPeer removed;
    synchronized (this) {
      HostLink host = hosts.get(id);
      removed = host == null || stopped ? null : host.remove();
    }
    if (removed != null) {
      removed.remove();
    }
  }

  /** Implements {@link MultiplexTransport#findPeer}. */
  public Optional<HostPeer> findPeer(MemberId id) {
    HostLink host = hosts.get(id);
    return host != null && host.isInUse() ? Optional.of(host.peer()) : Optional.empty();
  }

  /** Implements {@link MultiplexTransport#sendSnapshot}. */
  public Mono<Void> sendSnapshot(MemberId id, GroupMessage snapshot, Publisher<ByteBuf> body) {
    Objects.requireNonNull(snapshot, "snapshot");
    Objects.requireNonNull(body, "body");
    return Mono.defer(
            () -> {
              MessageType type = snapshot.message().getType();
              if (type != MessageType.MsgSnap) {
                throw new IllegalArgumentException(
                    "message type: " + type + " (expected: MsgSnap)");
              }
              if (!running) {
                throw new TransportStoppedException("send a snapshot");
              }
              HostLink host = hosts.get(id);
              if (host == null || !host.isInUse()) {
                throw new UnknownPeerException(id);
              }
              SnapshotSender sender =
                  new SnapshotSender(
                      host.member(), host.clients(), limiter, LinkPaths.snapshot(snapshot));
              return host.peer().unlessClosed(sender.send(snapshot.message(), body));
            })
        // The result arises on an event loop, or within a call of removePeer.
        .publishOn(TransportThreads.WORKERS);
  }

  /**
   * Emits the host that requests a stream, on the worker. An unknown one is dialled in return,
   * since it can send only on streams that this host opens.
   *
   * @param advertised the URLs that it advertises
   * @param handshake throws if the caller is not the host that it claims to be
   */
  Mono<HostLink> accept(
      MemberId id, @Nullable PeerUrls advertised, Consumer<RemoteMember> handshake) {
    PeerUrls urls = advertised == null ? null : connector.dialable(advertised);
    return Mono.create(
        sink ->
            execute(
                () -> {
                  try {
                    sink.success(admit(id, urls, handshake));
                  } catch (Refusal refusal) {
                    sink.error(refusal);
                  }
                },
                sink::success));
  }

  private synchronized @Nullable HostLink admit(
      MemberId id, @Nullable PeerUrls urls, Consumer<RemoteMember> handshake) {
    if (!running) {
      return null;
    }
    HostLink host = hosts.get(id);
    if (host == null && urls != null && hasCapacity()) {
      host = newHost(id, urls);
      hosts.put(id, host);
    }
    if (host != null) {
      host.preferConfigured(urls);
      handshake.accept(host.member());
      host.onDialled(urls);
      execute(host::dial);
    }
    return host;
  }

  private boolean hasCapacity() {
    return hosts.values().stream().filter(host -> !host.isWanted()).count() < MAX_UNWANTED_HOSTS;
  }

  private HostLink newHost(MemberId id, PeerUrls urls) {
    RemoteMember member = new RemoteMember(config, id, urls, events);
    return new HostLink(
        member, connector.newClients(member.recorder()), budget, loops, this::execute, inbound);
  }

  // ---- callers ----------------------------------------------------------------------------------

  @Override
  public boolean isMember(MemberId id) {
    HostLink host = hosts.get(id);
    return host != null && host.isWanted();
  }

  @Override
  public @Nullable RemoteMember member(MemberId id) {
    HostLink host = hosts.get(id);
    return host == null ? null : host.member();
  }

  @Override
  public PeerRecorder unknownPeers() {
    return unknownPeers;
  }

  /** Returns the recorder of the host at a URL, or that of the unknown peers. */
  public PeerRecorder recorder(PeerUrl url) {
    for (HostLink host : hosts.values()) {
      if (host.member().urls().urls().urls().contains(url)) {
        return host.member().recorder();
      }
    }
    return unknownPeers;
  }
}
