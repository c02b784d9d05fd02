// Copyright 2026 The Raftwire Authors
// SPDX-License-Identifier: Apache-2.0
package io.raftwire.integration.testkit;

import static io.raftwire.integration.testkit.ClusterFixture.await;
import static io.raftwire.integration.testkit.ClusterFixture.get;
import static io.raftwire.integration.testkit.ClusterFixture.id;
import static io.raftwire.testkit.Retries.TRANSFER_AFTER_PAUSE;

import com.google.protobuf.ByteString;
import io.netty.buffer.ByteBuf;
import io.raftwire.MemberId;
import io.raftwire.PeerUrl;
import io.raftwire.PeerUrls;
import io.raftwire.TransportEvent;
import io.raftwire.TransportFactory;
import io.raftwire.group.GroupRequest;
import io.raftwire.group.GroupResponse;
import io.raftwire.group.GroupService;
import io.raftwire.internal.file.DurableFiles;
import io.raftwire.multiplex.GroupMessage;
import io.raftwire.multiplex.HostPeer;
import io.raftwire.multiplex.MultiplexTransport;
import io.raftwire.raft.catalog.GroupHealth;
import io.raftwire.raft.catalog.Placement;
import io.raftwire.raft.client.Codec;
import io.raftwire.raft.client.Codecs;
import io.raftwire.raft.host.RaftHost;
import io.raftwire.raft.host.RaftHostBuilder;
import io.raftwire.raft.node.BackupInfo;
import io.raftwire.raft.node.Members;
import io.raftwire.raft.node.RaftNode;
import io.raftwire.raft.node.spi.HostRecorder;
import io.raftwire.raft.node.spi.NodeRecorder;
import io.raftwire.testing.MemoryNetwork;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Arrays;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.BiFunction;
import java.util.function.Consumer;
import java.util.function.IntUnaryOperator;
import java.util.function.LongFunction;
import java.util.function.Predicate;
import java.util.function.UnaryOperator;
import java.util.stream.Collectors;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;
import org.reactivestreams.Publisher;
import reactor.core.publisher.Flux;
import reactor.core.publisher.Mono;

/** Hosts of {@link Sum}s on a {@link MemoryNetwork}, and shorthands for their public API. */
@Timeout(180)
public abstract class HostFixture {

  /** Keeps a pause from causing an election, or the timeout of a control request. */
  public static final Consumer<RaftHostBuilder<Long, Long, Sum>> LONG_TIMEOUTS =
      builder -> builder.electionTimeout(Duration.ofMinutes(1));

  /** The command at which the hosts' codec throws an {@link Error}. */
  public static final long TOO_DEEP = -4;

  @TempDir public Path root;

  public final MemoryNetwork network = new MemoryNetwork();

  /** Blocks a hook until the test releases it or is over. */
  public final CountDownLatch gate = new CountDownLatch(1);

  public final AtomicInteger syncs = new AtomicInteger();

  public final AtomicInteger decodedQueries = new AtomicInteger();
  public final AtomicInteger controlRequests = new AtomicInteger();

  /** Applies to the hosts that are built from now on. */
  public Consumer<RaftHostBuilder<Long, Long, Sum>> settings = builder -> {};

  public boolean clientPorts;

  /** The application version of each host, unless the settings have one. */
  public IntUnaryOperator releases = host -> 0;

  /** The application version that a host's codecs name for a command or a query. */
  public BiFunction<Integer, Long, Integer> versions = (host, number) -> 0;

  /** The zone of each host from host 1 on, as one letter; empty for none. */
  public String zones = "";

  public volatile LongFunction<Sum> machines = group -> new Sum();
  public volatile UnaryOperator<MultiplexTransport.SnapshotReceiver> snapshots =
      receiver -> receiver;
  public volatile Consumer<PeerUrl> onRequest = url -> {};
  public volatile UnaryOperator<Mono<ByteString>> responses = response -> response;
  public volatile BiFunction<PeerUrl, Flux<ByteString>, Flux<ByteString>> tasks =
      (url, events) -> events;
  public volatile UnaryOperator<Flux<MultiplexTransport.Frame>> frames = inbound -> inbound;
  public volatile BiFunction<GroupRequest, Flux<GroupResponse>, Flux<GroupResponse>> forwards =
      (request, responses) -> responses;

  /** The number of bytes that are appended to each command. */
  public volatile int padding;

  private int[] founders = {};

  private final Map<Integer, RaftHost<Long, Long, Sum>> hosts = new ConcurrentHashMap<>();
  private final Map<List<Long>, Sum> sums = new ConcurrentHashMap<>();
  private final Map<NodeRecorder.Event, AtomicInteger> events = new ConcurrentHashMap<>();

  @AfterEach
  final void killHosts() {
    gate.countDown();
    get(Flux.fromIterable(hosts.values()).flatMap(RaftHost::kill).then());
  }

  public final RaftHostBuilder<Long, Long, Sum> builder(int id) {
    Codec<Long> commands =
        Codec.of(
            number -> Codec.LONG.encode(number).concat(ByteString.copyFrom(new byte[padding])),
            HostFixture::decode);
    Codec<Long> queries =
        Codec.of(
            Codec.LONG::encode,
            bytes -> {
              decodedQueries.incrementAndGet();
              return Codec.LONG.decode(bytes);
            });
    Codecs<Long, Long, Long, Long> codecs =
        new Codecs<>(versioned(id, commands), Codec.LONG, versioned(id, queries), Codec.LONG);
    RaftHostBuilder<Long, Long, Sum> builder =
        RaftHost.builder(id(id), group -> newSum(id, group), codecs)
            .directory(directory(id))
            .urls(PeerUrls.of(url(id)))
            .initialMembers(founders.length == 0 ? members(id) : members(founders))
            .transport(context -> observe(network.multiplex(observe(context))))
            .heartbeatInterval(Duration.ofMillis(20))
            .electionTimeout(Duration.ofMillis(200))
            .requestTimeout(Duration.ofSeconds(30))
            .threads(2)
            .applicationVersion(releases.applyAsInt(id))
            .balanceLeaders(false)
            .recorder(new Recorder());
    if (clientPorts) {
      builder.clientPort(network.clientPort(clientUrl(id)));
    }
    if (!zones.isEmpty()) {
      builder.zone(zones.substring(id - 1, id));
    }
    settings.accept(builder);
    return builder;
  }

  private Codec<Long> versioned(int host, Codec<Long> codec) {
    return new Codec<>() {
      @Override
      public ByteString encode(Long number) throws IOException {
        return codec.encode(number);
      }

      @Override
      public Long decode(ByteString bytes) throws IOException {
        return codec.decode(bytes);
      }

      @Override
      public int applicationVersion(Long number) {
        return versions.apply(host, number);
      }
    };
  }

  private static long decode(ByteString command) throws IOException {
    long number = Codec.LONG.decode(command.substring(0, Long.BYTES));
    if (number == TOO_DEEP) {
      throw new StackOverflowError("too deep");
    }
    return number;
  }

  private Sum newSum(long host, long group) {
    Sum sum = machines.apply(group);
    sums.put(List.of(host, group), sum);
    return sum;
  }

  /**
   * Starts hosts. Those of the first call found the cluster, and later ones join or rejoin it. Only
   * founders are ready afterwards, so {@link #awaitReady} must precede a request that names a later
   * host.
   */
  public final void start(int... ids) {
    boolean founding = founders.length == 0;
    if (founding) {
      founders = ids;
    }
    launch(ids);
    if (founding) {
      get(host(ids[0]).found());
      awaitReady(ids);
    }
  }

  /** Starts hosts without founding their cluster. */
  public final void launch(int... ids) {
    for (int id : ids) {
      hosts.put(id, builder(id).build());
      get(host(id).start());
    }
  }

  public final void awaitReady(int... ids) {
    await(() -> Arrays.stream(ids).allMatch(id -> host(id).isReady()));
  }

  /** Creates the groups from 0 on, and waits until each replica has a leader. */
  public final void create(int groups, int... ids) {
    awaitReady(ids);
    get(
        Flux.range(0, groups)
            .flatMap(
                group ->
                    host(ids[0])
                        .createGroup(group, on(ids))
                        .thenMany(Flux.fromStream(Arrays.stream(ids).boxed()))
                        .flatMap(id -> host(id).startGroup(group))
                        .flatMap(RaftNode::readIndex))
            .then());
  }

  /** Kills a host, and deletes its directory. */
  public final void wipe(int id) throws IOException {
    get(host(id).kill());
    DurableFiles.deleteRecursively(directory(id));
  }

  /** Waits until the catalog and a group agree that its members are voters on the given hosts. */
  public final void awaitPlaced(long group, int... ids) {
    for (int id : ids) {
      await(
          () -> {
            Placement placement = host(id).catalog().placements().get(group);
            Members members =
                host(id).replica(group).map(node -> node.status().members()).orElse(Members.NONE);
            return placement != null
                && placement.isSettled()
                && placement.voters().equals(on(ids))
                && members.all().size() == ids.length
                && on(ids)
                    .equals(
                        members.voters().stream()
                            .map(RaftHost::hostOf)
                            .collect(Collectors.toSet()));
          });
    }
  }

  public final void awaitHealth(int host, long group, GroupHealth health) {
    awaitPlacement(host, group, placement -> placement.health() == health);
  }

  /** Waits for a group's placement on one host, whose catalog may not have the group yet. */
  public final void awaitPlacement(int host, long group, Predicate<Placement> condition) {
    await(
        () -> {
          Placement placement = host(host).catalog().placements().get(group);
          return placement != null && condition.test(placement);
        });
  }

  public static Set<MemberId> on(int... ids) {
    return Set.copyOf(ClusterFixture.ids(ids));
  }

  public final RaftHost<Long, Long, Sum> host(int id) {
    return hosts.get(id);
  }

  public final RaftNode<Long, Long, Sum> node(int host, long group) {
    return host(host).replica(group).orElseThrow();
  }

  /** Returns a replica's latest state machine. */
  public final Sum sum(long host, long group) {
    return sums.get(List.of(host, group));
  }

  public final long add(int host, long group, long number) {
    return get(node(host, group).propose(number));
  }

  public final long read(int host, long group) {
    return get(node(host, group).read(Sum::value));
  }

  public final long leaders(int host) {
    return host(host).replicas().values().stream().filter(n -> n.status().readyToLead()).count();
  }

  public final void moveLeaders(int to) {
    // A pause may cost one group its new leader while the others are still moving.
    await(
        () -> {
          get(
              Flux.fromIterable(host(to).replicas().values())
                  .flatMap(
                      node ->
                          node.membership()
                              .transferLeadership(node.id())
                              .retryWhen(TRANSFER_AFTER_PAUSE))
                  .then());
          return leaders(to) == host(to).replicas().size();
        });
  }

  /** Returns how often all replicas together have recorded an event. */
  public final int count(NodeRecorder.Event event) {
    return events.getOrDefault(event, new AtomicInteger()).get();
  }

  public final Path directory(int host) {
    return root.resolve("host-" + host);
  }

  public static String url(int host) {
    return "http://host-" + host + ":2380";
  }

  public static String clientUrl(int host) {
    return "http://host-" + host + ":2379";
  }

  public static String members(int... ids) {
    return Arrays.stream(ids).mapToObj(id -> id + "=" + url(id)).collect(Collectors.joining(","));
  }

  private MultiplexTransport.Context observe(MultiplexTransport.Context real) {
    return new MultiplexTransport.Context(
        real.hostId(),
        real.urls(),
        real.recorder(),
        real.maxMessageBytes(),
        real.memoryBytes(),
        real.maxConcurrentSnapshots(),
        real.electionTimeout(),
        real.controlHandler(),
        snapshots.apply(real.snapshotReceiver()),
        real.clusterName());
  }

  private MultiplexTransport observe(MultiplexTransport real) {
    return new MultiplexTransport() {
      @Override
      public void serve(GroupService service) {
        real.serve(service);
      }

      @Override
      public Flux<GroupResponse> forward(PeerUrl url, GroupRequest request) {
        return forwards.apply(request, real.forward(url, request));
      }

      @Override
      public Mono<Void> start() {
        return real.start();
      }

      @Override
      public Mono<Void> stop() {
        return real.stop();
      }

      @Override
      public Optional<PeerUrls> advertisedUrls() {
        return real.advertisedUrls();
      }

      @Override
      public HostPeer addPeer(MemberId host, PeerUrls urls) {
        return real.addPeer(host, urls);
      }

      @Override
      public void removePeer(MemberId host) {
        real.removePeer(host);
      }

      @Override
      public Optional<HostPeer> findPeer(MemberId host) {
        return real.findPeer(host);
      }

      @Override
      public Flux<Frame> inbound() {
        return frames.apply(real.inbound());
      }

      @Override
      public Flux<TransportEvent> events() {
        return real.events();
      }

      @Override
      public Mono<Void> sendSnapshot(
          MemberId host, GroupMessage snapshot, Publisher<ByteBuf> body) {
        return real.sendSnapshot(host, snapshot, body);
      }

      @Override
      public Flux<ByteString> request(PeerUrl url, ByteString request) {
        controlRequests.incrementAndGet();
        onRequest.accept(url);
        return Flux.deferContextual(
            context ->
                context.hasKey(TransportFactory.LONG_RUNNING)
                    ? tasks.apply(url, real.request(url, request))
                    : responses.apply(real.request(url, request).single()));
      }
    };
  }

  private final class Recorder implements HostRecorder {

    @Override
    public void synced(Duration duration, int entries) {
      syncs.incrementAndGet();
    }

    @Override
    public NodeRecorder group(long group) {
      return new NodeRecorder() {
        @Override
        public void event(Event event) {
          events.computeIfAbsent(event, key -> new AtomicInteger()).incrementAndGet();
        }
      };
    }
  }

  /** Writes a backup of all groups through a host. */
  public static Mono<BackupInfo> backup(RaftHost<?, ?, ?> host, Path file) {
    return host.admin().backup(file, Set.of(), bytes -> {});
  }
}
