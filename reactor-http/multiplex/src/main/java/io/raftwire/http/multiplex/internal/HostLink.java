// Copyright 2026 The Raftwire Authors
// SPDX-License-Identifier: Apache-2.0
package io.raftwire.http.multiplex.internal;

import io.netty.buffer.ByteBuf;
import io.netty.channel.Channel;
import io.netty.channel.ChannelOption;
import io.raftwire.DropReason;
import io.raftwire.LinkFailure;
import io.raftwire.LinkFailure.Reason;
import io.raftwire.MessageClass;
import io.raftwire.PeerChannel;
import io.raftwire.PeerRecorder.Direction;
import io.raftwire.PeerUrl;
import io.raftwire.PeerUrls;
import io.raftwire.TransportEvent;
import io.raftwire.http.config.RaftHttpConfig;
import io.raftwire.http.internal.dial.HttpClients;
import io.raftwire.http.internal.headers.PeerHeaders;
import io.raftwire.http.internal.probe.Prober;
import io.raftwire.http.internal.remote.RemoteMember;
import io.raftwire.http.internal.server.ReceiveBudget;
import io.raftwire.http.internal.stream.ClassTotals;
import io.raftwire.http.internal.stream.IncomingStream;
import io.raftwire.http.internal.stream.OutgoingStream;
import io.raftwire.http.internal.stream.StreamLoops;
import io.raftwire.http.internal.stream.StreamReader;
import io.raftwire.internal.ParsedSize;
import io.raftwire.multiplex.GroupMessage;
import io.raftwire.multiplex.MultiplexTransport;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collections;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.concurrent.Executor;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;
import reactor.core.publisher.Flux;
import reactor.core.publisher.Mono;
import reactor.core.publisher.Sinks;
import reactor.netty.http.client.HttpClient;

/**
 * Another host and the link to it, which is up while all four streams are open. The link's state is
 * confined to the worker of the links, unless a member says otherwise.
 */
final class HostLink implements LinkPeer.Link {

  private static final Logger log = LoggerFactory.getLogger(HostLink.class);

  private static final int STREAMS = 4;

  // Roughly the heap that a parsed message occupies besides its ParsedSize.
  private static final int MESSAGE_OVERHEAD_BYTES = 192;

  // The size of a control stream's socket buffers. By default they grow to megabytes, so a flooded
  // group could put 100,000 small messages ahead of a heartbeat.
  private static final int CONTROL_BUFFER_BYTES = 128 * 1024;

  // Each read takes up to 64 KiB. Netty's default of 16 would delay the loop's other streams.
  private static final int READS_PER_TURN = 4;

  private record Slot(PeerChannel channel, Direction direction) {}

  private record OpenStream(Object handler, long sinceNanos) {}

  private final Executor worker;
  private final InboundFrames inbound;
  private final RemoteMember member;
  private final HttpClients clients;
  private final FairLane control;
  private final FairLane data;
  private final List<StreamReader> readers;
  private final Prober prober;
  private final Sinks.Empty<Void> drained = Sinks.empty();

  private final Map<Slot, OpenStream> streams = new HashMap<>();
  private boolean started;
  private boolean oneWayLogged;
  private boolean draining;
  private boolean closed;
  private volatile boolean up;

  // Changed under the lock of the HostLinks.
  private volatile LinkPeer peer;
  private volatile @Nullable PeerUrls configured;
  private volatile @Nullable PeerUrls advertised;
  private boolean idle;

  // Whether this host has ever added the other one, rather than only been dialled by it.
  private volatile boolean wanted;

  HostLink(
      RemoteMember member,
      HttpClients clients,
      QueueBudget budget,
      StreamLoops loops,
      Executor worker,
      InboundFrames inbound) {
    this.worker = worker;
    this.inbound = inbound;
    this.member = member;
    this.clients = clients;
    clients.configuredUrls(url -> configuredUrls().contains(url));
    this.control = new FairLane(PeerChannel.MESSAGE, budget, member.recorder());
    this.data = new FairLane(PeerChannel.MSGAPP, budget, member.recorder());
    this.peer = new LinkPeer(member.id(), this);
    this.prober = new Prober(member, clients);
    this.readers =
        List.of(
            reader(PeerChannel.MESSAGE, LinkPaths.CONTROL_STREAM, loops),
            reader(PeerChannel.MSGAPP, LinkPaths.DATA_STREAM, loops));
  }

  @Override
  public RemoteMember member() {
    return member;
  }

  HttpClients clients() {
    return clients;
  }

  @Override
  public FairLane lane(PeerChannel channel) {
    return channel == PeerChannel.MSGAPP ? data : control;
  }

  LinkPeer peer() {
    return peer;
  }

  @Override
  public boolean isUp() {
    return up;
  }

  // ---- dialling ---------------------------------------------------------------------------------

  /** Starts dialling, or else shortens the backoff. */
  void dial() {
    if (!closed) {
      readers.forEach(started ? StreamReader::wake : StreamReader::start);
      started = true;
      if (wanted) {
        prober.start();
      }
    }
  }

  private StreamReader reader(PeerChannel kind, String path, StreamLoops loops) {
    InboundFrames.Backlog backlog = inbound.new Backlog();
    return new StreamReader(
        kind,
        path,
        member,
        url -> client(url, kind),
        backlog::isFull,
        loops,
        channel -> new IncomingFrames(kind, channel, backlog),
        cause -> worker.execute(() -> failed(cause)));
  }

  private HttpClient client(PeerUrl url, PeerChannel kind) {
    HttpClient client = clients.dedicated(url, kind);
    // A host that has no use for the link does not advertise its URLs. If it did, two hosts could
    // keep a link only because each is dialled by the other.
    return wanted ? client : client.headers(PeerHeaders::omitPeerUrls);
  }

  /** Decodes a dialled stream into frames. It is not read while its backlog is full. */
  private final class IncomingFrames extends IncomingStream implements GroupFrameDecoder.Sink {
    private final GroupFrameDecoder decoder =
        new GroupFrameDecoder(member().config().maxMessageBytes());
    private final Channel connection;
    private final InboundFrames.Backlog backlog;
    private final ClassTotals totals = new ClassTotals();
    private List<GroupMessage> messages = new ArrayList<>();
    private long heapBytes;
    private boolean opened;

    IncomingFrames(PeerChannel kind, Channel channel, InboundFrames.Backlog backlog) {
      super(kind, HostLink.this.member, channel, READS_PER_TURN);
      this.connection = channel;
      this.backlog = backlog;
      if (kind == PeerChannel.MESSAGE) {
        channel.config().setOption(ChannelOption.SO_RCVBUF, CONTROL_BUFFER_BYTES);
      }
    }

    @Override
    protected void onOpened() {
      backlog.onCapacity(this::resume);
    }

    @Override
    protected long heldBytes() {
      return decoder.heldBytes();
    }

    @Override
    protected ReceiveBudget.Share share() {
      return isWanted() ? ReceiveBudget.Share.MEMBER_STREAM : ReceiveBudget.Share.UNKNOWN;
    }

    @Override
    protected void decode(ByteBuf content) {
      decoder.decode(content, this);
    }

    @Override
    public void onRecord(GroupMessage record, int size) {
      MessageClass type = MessageClass.of(record.message());
      if (type == MessageClass.LOCAL || type == MessageClass.SNAPSHOT) {
        onInvalidMessage(
            record.group(), record.message().getType() + " (expected: a type that streams carry)");
        return;
      }
      messages.add(record);
      totals.add(type, size);
      heapBytes += ParsedSize.of(record.message()) + MESSAGE_OVERHEAD_BYTES;
    }

    @Override
    public void onInvalidMessage(long group, String reason) {
      member.recorder().receiveFailed(kind);
      member
          .logLimiter()
          .warn(
              log,
              "{}: dropped a message for group {} from host {} ({})",
              member.local(),
              group,
              member.id(),
              reason);
    }

    @Override
    public void onFrameEnd() {
      if (!opened) {
        opened = true;
        streamOpened(this, kind, Direction.RECEIVE);
      }
      if (!messages.isEmpty()) {
        totals.drain((type, count, bytes) -> member.recorder().received(kind, type, count, bytes));
        backlog.add(new MultiplexTransport.Frame(member.id(), messages), heapBytes, wanted);
        messages = new ArrayList<>();
        heapBytes = 0;
      }
    }

    @Override
    protected void afterRead() {
      inbound.drain();
    }

    @Override
    protected boolean hasDemand() {
      return !backlog.isFull();
    }

    @Override
    protected void onPeerSilent(LinkFailure cause) {
      streamClosed(this, Direction.RECEIVE, cause);
    }

    @Override
    protected void onPeerActive() {
      streamOpened(this, kind, Direction.RECEIVE);
    }

    @Override
    protected void onClosed(LinkFailure cause) {
      streamClosed(this, Direction.RECEIVE, cause);
    }
  }

  // ---- writing ----------------------------------------------------------------------------------

  /**
   * Subscribes an accepted stream to its lane, on the channel's event loop. The stream requests a
   * batch whenever the channel is writable. The lock makes the link and the lane agree on which of
   * two concurrent streams has replaced the other.
   *
   * @param kind MESSAGE for the control stream, or MSGAPP for the data stream
   */
  synchronized void write(PeerChannel kind, Channel channel) {
    if (!channel.isActive()) {
      return;
    }
    if (kind == PeerChannel.MESSAGE) {
      channel.config().setOption(ChannelOption.SO_SNDBUF, CONTROL_BUFFER_BYTES);
    }

    OutgoingStream<GroupMessage> stream =
        new OutgoingStream<>(
            kind,
            member,
            channel,
            new FrameChunks(member.config().linkTimeout(), () -> up && wanted),
            (ended, cause) -> streamClosed(ended, Direction.SEND, cause));
    Flux<List<GroupMessage>> batches =
        lane(kind)
            .batches(task -> StreamLoops.runAfterIo(channel.eventLoop(), task))
            // The first frame, a link heartbeat, shows the reader that the lane accepts records.
            .doOnSubscribe(attached -> stream.tick());
    if (stream.start(batches)) {
      streamOpened(stream, kind, Direction.SEND);
    }
  }

  // ---- the link ---------------------------------------------------------------------------------

  /** Called by a stream, on any thread. */
  private void streamOpened(Object handler, PeerChannel channel, Direction direction) {
    worker.execute(
        () -> {
          if (closed) {
            return;
          }
          Slot slot = new Slot(channel, direction);
          end(
              slot,
              LinkFailure.of(channel, "write", Reason.REPLACED, "the peer opened a new stream"));
          streams.put(slot, new OpenStream(handler, System.nanoTime()));
          member.recorder().streamOpened(channel, direction);
          if (streams.size() == STREAMS) {
            up = true;
            oneWayLogged = false;
            // A snapshot may have made the host active already, so that the status would be silent.
            if (member.status().active()) {
              member.publish(new TransportEvent.PeerActive(member.id(), control.channel()));
            }
            member.status().streamUp(control.channel(), Direction.RECEIVE);
            peer.onLinkUp();
          }
        });
  }

  /** Called by a stream, on any thread, even if it was never opened. */
  private void streamClosed(Object handler, Direction direction, LinkFailure cause) {
    worker.execute(
        () -> {
          Slot slot = new Slot(cause.channel(), direction);
          OpenStream current = streams.get(slot);
          boolean isCurrent = current != null && current.handler().equals(handler);
          // A link that goes down logs the cause by itself.
          if (cause.reason() == Reason.PROTOCOL && !(isCurrent && up)) {
            member
                .logLimiter()
                .warn(
                    log, "{}: closed a stream of host {} ({})", member.local(), member.id(), cause);
          }
          if (isCurrent) {
            end(slot, cause);
          }
        });
  }

  private void end(Slot slot, LinkFailure cause) {
    OpenStream ended = streams.remove(slot);
    if (ended == null) {
      return;
    }
    Duration age = Duration.ofNanos(System.nanoTime() - ended.sinceNanos());
    member.recorder().streamClosed(slot.channel(), slot.direction(), cause.reason(), age);
    boolean wasUp = up;
    up = false;
    if (wasUp) {
      member.status().streamDown(Direction.RECEIVE, cause);
    }
    // An outgoing stream may still carry messages after another stream has taken the link down.
    if (wasUp || slot.direction() == Direction.SEND) {
      member.unreachable(cause);
    }
    checkDrained();
  }

  private boolean isWriting() {
    return streams.keySet().stream().anyMatch(slot -> slot.direction() == Direction.SEND);
  }

  private void failed(LinkFailure cause) {
    // Any client can invent hosts, so only one that is wanted is worth a log line.
    if (!closed && wanted) {
      member.status().failed(cause);
    }
  }

  /**
   * Warns if the other host accepts streams but opens none, which causes no failure on this side.
   * Called periodically.
   */
  void checkDialled(RaftHttpConfig config) {
    long before = System.nanoTime() - config.linkTimeout().toNanos() / 2;
    boolean oneWay =
        wanted
            && !streams.isEmpty()
            && !isWriting()
            && streams.values().stream().allMatch(stream -> stream.sinceNanos() - before < 0);
    if (oneWay && !oneWayLogged) {
      oneWayLogged = true;
      member
          .logLimiter()
          .warn(
              log,
              "{}: host {} is reachable, but does not connect to this host (expected: that it can"
                  + " reach {})",
              member.local(),
              member.id(),
              Objects.requireNonNullElse(config.advertisedUrls(), "the port"));
    }
  }

  // ---- URLs -------------------------------------------------------------------------------------

  /** Adds the host as a peer, or replaces its URLs. Called on any thread. */
  void configure(PeerUrls urls) {
    wanted = true;
    member.recorder().added();
    idle = false;
    configured = urls;
    control.setWanted();
    data.setWanted();
    updateUrls();
  }

  /**
   * Removes the host as a peer, on any thread. The link stays until it has expired.
   *
   * @return the peer, which the caller removes; null if the host is not added
   */
  @Nullable LinkPeer remove() {
    if (configured == null) {
      return null;
    }
    LinkPeer removed = peer;
    configured = null;
    peer = new LinkPeer(member.id(), this);
    return removed;
  }

  /** Returns whether the host is added, or has dialled for a purpose of its own. */
  boolean isInUse() {
    return configured != null || advertised != null;
  }

  /**
   * Gives up a process that was reached only at URLs that it has advertised, if the host calls from
   * a URL with which it was added. That process may be a copy of the host, or its counterpart in
   * another deployment, and would otherwise lock the host out for as long as it runs.
   */
  void preferConfigured(@Nullable PeerUrls caller) {
    List<PeerUrl> preferred = configuredUrls();
    // If the caller advertises this URL, it is the process that was reached. Two such hosts would
    // otherwise keep closing each other's streams.
    PeerUrl reached = member.urls().pick();
    if (caller == null
        || Collections.disjoint(preferred, caller.urls())
        || preferred.contains(reached)
        || caller.urls().contains(reached)) {
      return;
    }
    advertised = null;
    updateUrls();
    for (OpenStream stream : streams.values()) {
      if (stream.handler() instanceof IncomingFrames incoming) {
        incoming.connection.close();
      }
    }
  }

  private List<PeerUrl> configuredUrls() {
    PeerUrls urls = configured;
    return urls == null ? List.of() : urls.urls();
  }

  /** Notes that the host has requested a stream. */
  void onDialled(@Nullable PeerUrls urls) {
    advertised = urls == null ? advertised : urls;
    updateUrls();
  }

  // The URLs that the host advertises are dialled last. A host that has moved needs them, because
  // it can send only on streams that this host opens.
  private void updateUrls() {
    List<PeerUrl> preferred = configuredUrls();

    PeerUrl[] urls =
        Stream.concat(
                preferred.stream(),
                Stream.ofNullable(advertised).flatMap(each -> each.urls().stream()))
            .toArray(PeerUrl[]::new);
    if (urls.length > 0 && !PeerUrls.of(urls).equals(member.urls().urls())) {
      member.urls().update(PeerUrls.of(urls));
    }
  }

  boolean isWanted() {
    return wanted;
  }

  // ---- closing ----------------------------------------------------------------------------------

  /** Called periodically. Returns whether a host was removed, or has not dialled, for a period. */
  boolean hasExpired() {
    boolean wasIdle = idle;
    idle = configured == null && (wanted || !isWriting());
    return wasIdle && idle;
  }

  /** Ends each outgoing stream once its lane is empty, and completes when all have ended. */
  Mono<Void> drain() {
    draining = true;
    control.completeWhenDrained();
    data.completeWhenDrained();
    checkDrained();
    return drained.asMono();
  }

  private void checkDrained() {
    if (draining && !isWriting()) {
      drained.tryEmitEmpty();
    }
  }

  void close() {
    closed = true;
    LinkFailure cause =
        LinkFailure.of(control.channel(), "read", Reason.LOCAL, "the link was closed locally");
    List.copyOf(streams.keySet()).forEach(slot -> end(slot, cause));
    readers.forEach(StreamReader::stop);
    prober.stop();
    for (FairLane lane : List.of(control, data)) {
      // The lane records these itself, when its stream closes.
      member.reportDrops(lane.channel(), DropReason.STREAM_LOST, lane.messages(), lane.bytes());
      lane.completeWhenDrained();
    }
    member.recorder().close();
    clients.close().onErrorComplete().subscribe();
  }
}
