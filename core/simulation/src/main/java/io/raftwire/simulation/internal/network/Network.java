// Copyright 2026 The Raftwire Authors
// SPDX-License-Identifier: Apache-2.0
package io.raftwire.simulation.internal.network;

import com.google.protobuf.ByteString;
import io.raftwire.MemberId;
import io.raftwire.MessageClass;
import io.raftwire.Payloads;
import io.raftwire.PeerUrl;
import io.raftwire.PeerUrls;
import io.raftwire.RaftTransport;
import io.raftwire.SendOutcome;
import io.raftwire.TransportFactory;
import io.raftwire.group.ClientPort;
import io.raftwire.group.GroupConnector;
import io.raftwire.multiplex.GroupMessage;
import io.raftwire.raftpb.Message;
import io.raftwire.raftpb.MessageType;
import io.raftwire.simulation.internal.kernel.RunSettings;
import io.raftwire.simulation.internal.kernel.SimulatedProcess;
import io.raftwire.simulation.internal.kernel.SimulationLoop;
import io.raftwire.simulation.internal.kernel.Statistic;
import java.io.IOException;
import java.util.ArrayDeque;
import java.util.HashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Objects;
import java.util.TreeMap;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.function.BiConsumer;
import java.util.function.Function;
import java.util.stream.IntStream;
import org.jspecify.annotations.Nullable;
import reactor.core.publisher.Flux;
import reactor.core.publisher.Mono;
import reactor.core.publisher.MonoSink;

/** The links between hosts. A URL's host name selects the host, regardless of the port. */
public final class Network {

  /** One direction between two hosts. */
  public static final class Link {
    public boolean blocked;

    /** Whether a multiplexed connection has failed, which its sender has yet to notice. */
    public boolean broken;

    public long extraDelay;

    /** The bytes per second of the connection that carries entries, or 0 if it has no limit. */
    public long bandwidth;

    /**
     * Whether the messages above {@link Network#MTU} and all snapshots are lost, while others
     * arrive.
     */
    public boolean losesLarge;

    /** Whether all snapshots fail, as behind a proxy with a limit for requests. */
    public boolean refusesSnapshots;

    int inFlight;
    private long lastArrival;

    // The transport that is about to report a loss.
    private @Nullable SimulatedEndpoint stalled;

    // The messages that wait for the bandwidth. The first one is being transmitted.
    private final ArrayDeque<Transmission> backlog = new ArrayDeque<>(0);

    /** Returns whether a message may be lost or late for another reason than chance. */
    public boolean isImpaired() {
      return blocked || losesLarge || extraDelay > 0 || bandwidth > 0 || !backlog.isEmpty();
    }

    /** Removes all faults except for a cut. */
    public void restoreQuality() {
      extraDelay = 0;
      bandwidth = 0;
      losesLarge = false;
      refusesSnapshots = false;
    }
  }

  /** The size of the largest message that fits into one packet. */
  public static final int MTU = 1400;

  /** The group under which the reports and other notices of a process are counted. */
  public static final long REPORTS = -1;

  private record Transmission(Message message, Runnable onTransmitted) {}

  private record Address(MemberId host, long group) {}

  private record Route(MemberId from, MemberId to, long group) {}

  final SimulationLoop loop;
  final RunSettings settings;

  /** Called at the start of each snapshot transfer. */
  public Runnable onTransfer = () -> {};

  private final BiConsumer<SimulatedProcess, GroupMessage> observer;
  private final Map<Long, Link> links = new HashMap<>();
  private final Map<MemberId, SimulatedEndpoint> listeners = new HashMap<>();
  private final Map<MemberId, Exchange.Server> clientPorts = new HashMap<>();
  final Map<MemberId, Boolean> admitted = new HashMap<>();
  private final Map<Address, Integer> starts = new HashMap<>();

  /** The latest transport of each host that has many groups. */
  final Map<MemberId, SimulatedMultiplex> multiplexers = new TreeMap<>();

  /** Whether messages are lost, duplicated and reordered at the rates of the settings. */
  public boolean faulty = true;

  /** For a host whose name resolves wrongly, the host that receives in its place. */
  public final Map<MemberId, MemberId> misdirected = new HashMap<>();

  private long lastLateArrival;
  private final Stragglers stragglers = new Stragglers(this);
  private final Map<Route, Long> lastReceived = new HashMap<>();

  public Network(
      SimulationLoop loop,
      RunSettings settings,
      BiConsumer<SimulatedProcess, GroupMessage> observer) {
    this.loop = loop;
    this.settings = settings;
    this.observer = observer;
  }

  public static PeerUrls urls(MemberId id, int port) {
    return PeerUrls.of(new PeerUrl(false, "m" + id.value(), port));
  }

  public static PeerUrl clientUrl(MemberId id) {
    return urls(id, 2379).urls().get(0);
  }

  static MemberId host(PeerUrl url) {
    return MemberId.of(Long.parseLong(url.host(), 1, url.host().length(), 10));
  }

  public Link link(MemberId from, MemberId to) {
    return links.computeIfAbsent(from.value() * 1024 + to.value(), key -> new Link());
  }

  void listen(SimulatedEndpoint transport) {
    listeners.put(transport.address(), transport);
  }

  /** Returns whether a single node belonged to a cluster when it last ran. */
  public boolean isAdmitted(MemberId host) {
    return admitted.getOrDefault(host, false);
  }

  /** Notes that a host starts its replica of a group, which its transport does not see. */
  public void starting(MemberId host, long group) {
    starts.merge(new Address(host, group), 1, Integer::sum);
  }

  int starts(MemberId host, long group) {
    return starts.getOrDefault(new Address(host, group), 0);
  }

  @Nullable SimulatedEndpoint listener(PeerUrl url) {
    SimulatedEndpoint transport = listeners.get(misdirected.getOrDefault(host(url), host(url)));
    return transport != null && transport.running() ? transport : null;
  }

  public boolean fault(double rate) {
    return faulty && loop.chance(rate);
  }

  long delay(Link link) {
    return link.extraDelay + loop.skewed(settings.networkLatency);
  }

  /** Returns a delay with which nothing overtakes what was sent before. */
  long delayInOrder(Link link) {
    link.lastArrival = Math.max(link.lastArrival, loop.now() + delay(link));
    return link.lastArrival - loop.now();
  }

  SendOutcome send(SimulatedEndpoint sender, PeerUrl url, MemberId to, GroupMessage sent) {
    Message message = sent.message();
    Link link = link(sender.address(), host(url));
    if (faulty && link.inFlight >= settings.laneCapacity && !MessageClass.of(message).urgent()) {
      loop.count(Statistic.LANE_FULL);
      return SendOutcome.FULL;
    }
    observer.accept(sender.process(), sent);
    stragglers.sending(sender, sent.group(), message);
    boolean tooLarge = link.losesLarge && wireBytes(message) > MTU;
    if (tooLarge) {
      loop.count(Statistic.LARGE_MESSAGE_LOST);
    }
    if (link.blocked || tooLarge || fault(settings.loss)) {
      // A connection loses nothing to a partition without failing.
      link.broken |= link.blocked;
      loop.count(Statistic.MESSAGE_LOST);
      trace("lost", sent.group(), message);
      if (loop.chance(0.3)) {
        loop.after(delay(link), () -> sender.unreachable(to));
      } else if (link.blocked || tooLarge) {
        reportStall(sender, link, to);
      }
      return SendOutcome.QUEUED;
    }
    link.inFlight++;
    // Heartbeats and responses have a connection of their own, so they do not wait for entries.
    boolean bulk =
        message.getType() == MessageType.MsgApp
            || message.getType() == MessageType.MsgProp
            || message.getType() == MessageType.MsgBulkPayload;
    if (bulk && (link.bandwidth > 0 || !link.backlog.isEmpty())) {
      link.backlog.add(new Transmission(message, () -> travel(sender, url, to, sent)));
      if (link.backlog.size() == 1) {
        transmit(link);
      }
    } else {
      travel(sender, url, to, sent);
    }
    return SendOutcome.QUEUED;
  }

  /**
   * Returns the size of a message on the wire. Compression removes repeated bytes, except in
   * entries, whose padding stands for data that cannot be compressed.
   */
  private int wireBytes(Message message) {
    if (!settings.compression || message.getEntriesCount() > 0) {
      return message.getSerializedSize();
    }
    byte[] bytes = message.toByteArray();
    return (int) IntStream.range(1, bytes.length).filter(i -> bytes[i] != bytes[i - 1]).count();
  }

  /**
   * Reports a loss as TCP reveals it: the connection stalls, and the transport closes it after its
   * stall timeout. A loss by chance may go unreported, like a message that the receiver drops.
   */
  private void reportStall(SimulatedEndpoint sender, Link link, MemberId to) {
    if (!Objects.equals(sender, link.stalled)) {
      link.stalled = sender;
      loop.after(
          loop.between(0, settings.electionTimeout * 3 / 2),
          () -> {
            link.stalled = null;
            sender.unreachable(to);
          });
    }
  }

  /** Returns a count that grows while an append is partly transmitted, and otherwise 0. */
  long receiveProgress(PeerUrl from, MemberId to) {
    Link link = link(host(from), to);
    Transmission first = link.backlog.peek();
    return first != null && first.message.getType() == MessageType.MsgApp && !link.blocked
        ? loop.now()
        : 0;
  }

  private void transmit(Link link) {
    long nanos =
        link.bandwidth == 0
            ? 0
            : link.backlog.element().message.getSerializedSize() * 1_000_000_000L / link.bandwidth;
    // A limit, so that the link recovers soon after its fault is healed.
    nanos = Math.min(nanos, 16 * settings.electionTimeout);
    arrivesLate(nanos + settings.networkLatency);
    loop.after(
        nanos,
        () -> {
          link.backlog.remove().onTransmitted.run();
          if (!link.backlog.isEmpty()) {
            transmit(link);
          }
        });
  }

  private void travel(SimulatedEndpoint sender, PeerUrl url, MemberId to, GroupMessage sent) {
    Link link = link(sender.address(), host(url));
    long delay;
    if (fault(settings.reordering)) {
      loop.count(Statistic.MESSAGE_REORDERED);
      delay = delay(link) + loop.skewed(3 * settings.electionTimeout);
      arrivesLate(delay);
    } else {
      delay = delayInOrder(link);
    }
    loop.after(
        delay,
        () -> {
          link.inFlight--;
          deliver(sender, url, to, sent);
        });
    if (fault(settings.duplication)) {
      loop.count(Statistic.MESSAGE_DUPLICATED);
      long again = delay + loop.skewed(10 * settings.electionTimeout);
      arrivesLate(again);
      loop.after(again, () -> deliver(sender, url, to, sent));
    }
  }

  /** Returns whether a late message has arrived after a time, or is still under way. */
  public boolean hasLateMessagesAfter(long time) {
    return lastLateArrival > time;
  }

  void arrivesLate(long delay) {
    lastLateArrival = Math.max(lastLateArrival, loop.now() + delay);
  }

  /** Returns whether a reordered or duplicated message has yet to arrive. */
  public boolean hasLateMessages() {
    return loop.now() < lastLateArrival;
  }

  private void deliver(SimulatedEndpoint sender, PeerUrl url, MemberId to, GroupMessage message) {
    SimulatedEndpoint receiver = listener(url);
    if (receiver == null) {
      sender.refused(to);
    } else {
      receiver.process().run(() -> receive(sender, receiver, to, message));
    }
  }

  void receive(
      SimulatedEndpoint sender, SimulatedEndpoint receiver, MemberId to, GroupMessage message) {
    if (receiver.admit(sender, to)) {
      delivered(sender, receiver, message);
      stragglers.delivered(sender, receiver, to, message);
      receiver.receive(sender, message);
    }
  }

  void delivered(SimulatedEndpoint sender, SimulatedEndpoint receiver, GroupMessage message) {
    trace("delivered", message.group(), message.message());
    // A single node's reports travel in its group, but are no sign that its replica runs.
    boolean notice = Payloads.isPayload(message.message()) && !message.message().hasSnapshot();
    long group = notice ? REPORTS : message.group();
    lastReceived.put(new Route(sender.address(), receiver.address(), group), loop.now());
  }

  /** Returns when a host last received a group's message from another host, or 0. */
  public long lastReceived(MemberId from, MemberId to, long group) {
    return lastReceived.getOrDefault(new Route(from, to, group), 0L);
  }

  void trace(String what, long group, Message message) {
    loop.hash(message.getType().getNumber() + 32 * (message.getFrom() + 1024 * message.getTo()));
    loop.hash(message.getTerm() + (message.getIndex() << 16) + (message.getCommit() << 32));
    loop.hash(message.getSerializedSize());
    if (loop.tracing()) {
      loop.print(
          String.format(
              Locale.ROOT,
              "  %s%x>%x %s %s term=%d logTerm=%d index=%d commit=%d entries=%d%s",
              multiplexers.isEmpty() ? "" : "g" + group + " ",
              message.getFrom(),
              message.getTo(),
              what,
              message.getType(),
              message.getTerm(),
              message.getLogTerm(),
              message.getIndex(),
              message.getCommit(),
              message.getEntriesCount(),
              message.getReject() ? " reject" : ""));
    }
  }

  /** Returns the factory for one process of a member. */
  public TransportFactory factory(MemberId id, SimulatedProcess process) {
    return new TransportFactory() {
      @Override
      public RaftTransport create(Context context) {
        return new SimulatedTransport(Network.this, process, context);
      }

      @Override
      public Flux<ByteString> request(PeerUrl url, ByteString request) {
        return Network.this.request(id, process, url, request);
      }
    };
  }

  /** Returns the client port for one process on a machine. */
  public ClientPort clientPort(MemberId address, SimulatedProcess process) {
    return new ClientPort() {
      @Override
      public Mono<Listener> bind(ClientPort.Context context) {
        return Mono.fromSupplier(() -> listen(address, process, context));
      }

      @Override
      public boolean allowsFeeds() {
        return true;
      }
    };
  }

  private ClientPort.Listener listen(
      MemberId address, SimulatedProcess process, ClientPort.Context context) {
    AtomicBoolean open = new AtomicBoolean(true);
    if (process.alive()) {
      clientPorts.put(
          address,
          new Exchange.Server(
              process, context.services().of("", null), () -> open.get() && process.alive()));
    }
    return new ClientPort.Listener(clientUrl(address), Mono.fromRunnable(() -> open.set(false)));
  }

  /** Returns the connector for a client's process, which shares the links of a machine. */
  public GroupConnector connector(MemberId address, SimulatedProcess process) {
    return (url, request) ->
        Exchange.send(this, address, process, url, request, () -> clientPorts.get(host(url)));
  }

  Flux<ByteString> request(
      MemberId host, SimulatedProcess process, PeerUrl url, ByteString request) {
    return Mono.<List<ByteString>>create(
            sink -> new ControlRequest(host, process, url, sink).send(request))
        .flatMapIterable(elements -> elements);
  }

  /**
   * A control request. It or its response, which travels as a whole, may be lost, with or without
   * an error.
   */
  private final class ControlRequest {
    private final MemberId from;
    private final SimulatedProcess process;
    private final PeerUrl url;
    private final MonoSink<List<ByteString>> sink;
    private boolean cancelled;

    ControlRequest(
        MemberId from, SimulatedProcess process, PeerUrl url, MonoSink<List<ByteString>> sink) {
      this.from = from;
      this.process = process;
      this.url = url;
      this.sink = sink;
      sink.onCancel(() -> cancelled = true);
    }

    void send(ByteString request) {
      if (process.alive()) {
        travel(link(from, host(url)), () -> handle(request));
      }
    }

    private void handle(ByteString request) {
      SimulatedEndpoint receiver = listener(url);
      Function<ByteString, Flux<ByteString>> handler =
          receiver == null ? null : receiver.controlHandler();
      if (receiver == null || handler == null) {
        fail("connection refused");
        return;
      }
      loop.hash(request.hashCode());
      if (loop.tracing()) {
        loop.print("  " + from + ">" + receiver.address() + " control request");
      }
      receiver
          .process()
          .run(
              () ->
                  handler
                      .apply(request)
                      .collectList()
                      .subscribe(
                          response -> respond(receiver, response),
                          error -> loop.after(0, () -> fail("status 500"))));
    }

    private void respond(SimulatedEndpoint receiver, List<ByteString> response) {
      if (receiver.running()) {
        travel(link(receiver.address(), from), () -> signal(() -> sink.success(response)));
      }
    }

    private void travel(Link link, Runnable arrival) {
      if (link.blocked || fault(settings.loss)) {
        loop.count(Statistic.CONTROL_LOST);
        if (loop.chance(0.5)) {
          loop.after(loop.skewed(settings.electionTimeout), () -> fail("connection reset"));
        }
      } else {
        long late = fault(settings.reordering) ? loop.skewed(3 * settings.electionTimeout) : 0;
        loop.after(delay(link) + late, arrival);
      }
    }

    private void fail(String reason) {
      signal(() -> sink.error(new IOException(url + ": " + reason)));
    }

    private void signal(Runnable signal) {
      process.run(
          () -> {
            if (!cancelled) {
              signal.run();
            }
          });
    }
  }
}
