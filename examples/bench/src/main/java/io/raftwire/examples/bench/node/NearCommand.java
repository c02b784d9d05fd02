// Copyright 2026 The Raftwire Authors
// SPDX-License-Identifier: Apache-2.0
package io.raftwire.examples.bench.node;

import com.google.protobuf.ByteString;
import io.raftwire.MemberId;
import io.raftwire.PeerUrl;
import io.raftwire.PeerUrls;
import io.raftwire.RaftTransport;
import io.raftwire.TransportFactory;
import io.raftwire.examples.bench.node.RaftwireCluster.Counter;
import io.raftwire.examples.etcd.testing.Ports;
import io.raftwire.http.RaftHttpTransport;
import io.raftwire.http.client.RaftHttpClientPort;
import io.raftwire.metrics.node.RaftwireMetrics;
import io.raftwire.raft.client.RaftClient;
import io.raftwire.raft.client.RaftGroup;
import io.raftwire.raft.client.ReadConsistency;
import io.raftwire.raft.node.RaftNode;
import java.io.IOException;
import java.lang.reflect.InvocationHandler;
import java.lang.reflect.Proxy;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.concurrent.Callable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Option;
import reactor.core.publisher.Flux;
import reactor.core.publisher.Mono;
import reactor.netty.NettyInbound;
import reactor.netty.NettyOutbound;
import reactor.netty.tcp.TcpClient;
import reactor.netty.tcp.TcpServer;

/** Measures the reads of a client beside a learner, far from the voters. */
@Command(
    name = "near",
    description = {
      "Measures the reads of a client beside a learner, at a round trip of 100 ms from the voters.",
      "",
      "Three voters, the learner and the client run in one JVM, and proxies delay the far"
          + " connections. The client has the URLs of all four, and reads 100 times per second,"
          + " while a voter proposes as often. A failed request aborts the run.",
      ""
    },
    sortOptions = false,
    mixinStandardHelpOptions = true)
final class NearCommand implements Callable<Integer> {

  private static final Duration ONE_WAY = Duration.ofMillis(50);
  private static final int PER_SECOND = 100;

  @Option(
      names = "--seconds",
      paramLabel = "N",
      description = "Duration of a row, and of its warm-up, in seconds. Default: ${DEFAULT-VALUE}")
  private int seconds = 5;

  @Option(
      names = "--directory",
      paramLabel = "PATH",
      description = "Parent of the temporary data directory. Default: this jar's directory")
  private Path directory = Workspace.target();

  @Override
  public Integer call() throws IOException, InterruptedException {
    try (Workspace workspace = new Workspace(directory)) {
      // Only a process of its own gets the secrets.
      List<?> arguments = List.of(workspace.directory(), seconds);
      Process process =
          workspace.start(Library.RAFTWIRE, List.of(), getClass().getName(), arguments).process();
      process.inputReader().lines().forEach(System.out::println);
      return process.waitFor();
    }
  }

  /** Runs the measurement, given the directory and the seconds. */
  public static void main(String[] args) {
    try {
      measure(Path.of(args[0]), Long.parseLong(args[1]) * 1000);
      System.exit(0);
    } catch (Throwable e) { // the members' threads would keep the process alive
      e.printStackTrace(System.err);
      System.exit(1);
    }
  }

  private static void measure(Path directory, long millis)
      throws IOException, InterruptedException {
    List<Integer> ports = List.of(Ports.free(), Ports.free(), Ports.free());
    List<String> urls = new ArrayList<>();
    RaftwireCluster voters =
        new RaftwireCluster(directory, ports, node -> node.clientPort(farClientPort(urls)));
    urls.add(startLearner(directory.resolve("learner"), ports));
    Flux.interval(Duration.ofSeconds(1).dividedBy(PER_SECOND))
        .onBackpressureDrop()
        .flatMap(tick -> voters.nodes().getFirst().propose(ByteString.EMPTY))
        .subscribe(
            null,
            failure -> {
              failure.printStackTrace(System.err);
              System.exit(1);
            });
    System.out.printf("| Read | readFromNearest | p50 | p99 |%n|---|---|---|---|%n");
    for (boolean nearest : List.of(true, false)) {
      try (RaftClient<ByteString, Long, Long, Long> client =
          RaftwireClient.builder(String.join(",", urls)).readFromNearest(nearest).build()) {
        RaftGroup<ByteString, Long, Long, Long> group = client.group(0);
        group.propose(ByteString.EMPTY).block(); // a client that writes knows the leader
        print("STALE", nearest, group.read(ReadConsistency.STALE, 0L), millis);
        print("readStale(1 s)", nearest, group.readStale(Duration.ofSeconds(1), 0L), millis);
        print("linearizable", nearest, group.read(0L), millis);
      }
    }
  }

  private static void print(String name, boolean nearest, Mono<Long> read, long millis)
      throws IOException, InterruptedException {
    Cluster.Proposer reader =
        (unused, onSuccess, onFailure) -> read.subscribe(count -> onSuccess.run(), onFailure);
    Load.atRate(reader, PER_SECOND, millis);
    Load.Result result = Load.atRate(reader, PER_SECOND, millis);
    System.out.printf(
        Locale.ROOT,
        "| %s | %s | %.1f ms | %.1f ms |%n",
        name,
        nearest,
        result.p50() / 1e6,
        result.p99() / 1e6);
  }

  /** Returns a client port that advertises its proxy, whose URL it adds to a list. */
  private static RaftHttpClientPort farClientPort(List<String> urls) {
    int port = Ports.free();
    int proxy = proxy(port);
    urls.add(Deployment.url(proxy));
    return RaftwireCluster.clientPort(proxy).listenUrl(Deployment.url(port)).build();
  }

  /** Starts a learner that has a proxy in each direction, and returns its client URL. */
  private static String startLearner(Path directory, List<Integer> voterPorts) {
    Map<PeerUrls, PeerUrls> proxies = new HashMap<>();
    for (int port : voterPorts) {
      proxies.put(PeerUrls.of(Deployment.url(port)), PeerUrls.of(Deployment.url(proxy(port))));
    }
    int port = Ports.free();
    int clientPort = Ports.free();
    PeerUrls listenUrls = PeerUrls.of(Deployment.url(port));
    RaftNode.builder(MemberId.of(4), new Counter(), RaftwireCluster.CODECS)
        .directory(directory)
        .url(Deployment.url(proxy(port)))
        .join(Deployment.url(voterPorts.getFirst()))
        .learner(true)
        .transport(
            through(
                proxies,
                RaftHttpTransport.factory(http -> Deployment.secure(http).listenUrls(listenUrls))))
        .clientPort(RaftwireCluster.clientPort(clientPort).build())
        .recorder(RaftwireMetrics.of(Deployment.registry()))
        .build()
        .start()
        .block();
    return Deployment.url(clientPort);
  }

  /** Replaces the URLs of peers. The voters cannot advertise proxies, since they are close. */
  private static TransportFactory through(Map<PeerUrls, PeerUrls> proxies, TransportFactory http) {
    return new TransportFactory() {
      @Override
      public RaftTransport create(Context context) {
        RaftTransport transport = http.create(context);
        InvocationHandler handler =
            (self, method, arguments) -> {
              if (arguments != null && arguments[arguments.length - 1] instanceof PeerUrls urls) {
                arguments[arguments.length - 1] = proxies.getOrDefault(urls, urls);
              }
              return method.invoke(transport, arguments);
            };
        Class<?>[] types = {RaftTransport.class};
        return (RaftTransport) Proxy.newProxyInstance(getClass().getClassLoader(), types, handler);
      }

      @Override
      public Flux<ByteString> request(PeerUrl url, ByteString request) {
        return http.request(url, request);
      }
    };
  }

  /** Returns the port of a new proxy that delays both directions. */
  private static int proxy(int target) {
    TcpClient client = TcpClient.newConnection().host("127.0.0.1").port(target);
    return TcpServer.create()
        .host("127.0.0.1")
        .handle(
            (in, out) ->
                Mono.usingWhen(
                        client.connect(),
                        far ->
                            Mono.firstWithSignal(
                                forward(in, far.outbound()), forward(far.inbound(), out)),
                        far -> Mono.fromRunnable(far::dispose))
                    .onErrorComplete())
        .bindNow()
        .port();
  }

  private static Mono<Void> forward(NettyInbound in, NettyOutbound out) {
    return out.sendByteArray(in.receive().asByteArray().delaySequence(ONE_WAY)).then();
  }
}
