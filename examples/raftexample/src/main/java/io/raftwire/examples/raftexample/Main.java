// Copyright 2026 The Raftwire Authors
// SPDX-License-Identifier: Apache-2.0
package io.raftwire.examples.raftexample;

import static io.raftwire.examples.raftexample.HttpApi.require;
import static java.util.Objects.requireNonNull;
import static java.util.stream.Collectors.toMap;

import io.micrometer.core.instrument.MeterRegistry;
import io.micrometer.core.instrument.simple.SimpleMeterRegistry;
import io.raftwire.ClusterId;
import io.raftwire.MemberId;
import io.raftwire.MemberRemovedException;
import io.raftwire.PeerUrl;
import io.raftwire.PeerUrls;
import io.raftwire.http.RaftHttpTransport;
import io.raftwire.http.config.RaftHttpConfig;
import io.raftwire.http.tls.PeerTls;
import io.raftwire.metrics.MicrometerRecorder;
import io.raftwire.metrics.dashboard.RaftwireDashboard;
import io.raftwire.metrics.driver.RaftDriverMetrics;
import io.raftwire.raft.driver.RaftDriver;
import io.raftwire.raft.storage.DiskStorage;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.UnknownHostException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.regex.Pattern;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;
import reactor.core.Exceptions;
import reactor.core.publisher.Mono;
import reactor.netty.http.server.HttpServer;

/** Creates the parts of one member, and runs it (Go: {@code main.go}). */
public final class Main {

  private static final Logger log = LoggerFactory.getLogger(Main.class);

  private static final ClusterId CLUSTER = ClusterId.of(0x1000);

  // A snapshot travels in one message. This is Go's limit.
  private static final int MAX_MESSAGE_BYTES = 512 << 20;

  // A comma at the start or after another one, with a URL after it.
  private static final Pattern GAP = Pattern.compile("(^|,)\\W*,.*\\w", Pattern.DOTALL);

  private Main() {}

  /**
   * Takes {@code ID PEER_URLS PORT [join] [--allow-unauthenticated]}. Member n has the nth of the
   * comma-separated URLs. An {@code https} URL needs the variable {@code RAFTWIRE_SECRET_FILE}.
   */
  public static void main(String[] args) throws UnknownHostException {
    // Reactor signals no OutOfMemoryError, so a request would otherwise hang after one.
    Thread.setDefaultUncaughtExceptionHandler((thread, error) -> exit(error));
    Arguments member = Arguments.parse(args);
    Path directory = Path.of("kv-" + member.id().value());
    DiskStorage storage = requireNonNull(DiskStorage.open(directory, member.id(), CLUSTER).block());
    MeterRegistry registry = new SimpleMeterRegistry();
    RaftHttpTransport transport = transport(member, registry);
    RaftDriver raft =
        RaftDriver.builder(member.id(), storage)
            .peerUrls(member.secureUrls())
            .snapshotCatchUpEntries(RaftLoop.SNAPSHOT_INTERVAL)
            .recorder(new RaftDriverMetrics(registry))
            .build();
    KeyValueStore store = new KeyValueStore();
    RaftLoop loop = new RaftLoop(raft, storage, transport, store);

    HttpApi api = new HttpApi(raft, loop, store, transport);
    InetSocketAddress address = apiAddress(member);
    HttpServer.create().bindAddress(() -> address).handle(api::handle).bindNow();
    log.info("{}: the dashboard is at {}", member.id(), RaftwireDashboard.of(registry).serve(0));
    // As in Go, an empty log founds the cluster. This is subscribed before the transport starts.
    boolean founds = !member.joins() && storage.lastIndex() == 0;
    Mono.when(founds ? raft.bootstrap(member.cluster()) : Mono.empty(), loop.run())
        .onErrorComplete(MemberRemovedException.class)
        .then(transport.stop())
        .then(storage.close())
        .block();
    System.exit(0);
  }

  private static void exit(Throwable error) {
    log.error("{}", Exceptions.unwrap(error).toString());
    Runtime.getRuntime().halt(1);
  }

  // The API has no authentication, so no other machine may reach it.
  private static InetSocketAddress apiAddress(Arguments member) throws UnknownHostException {
    InetAddress own = InetAddress.getByName(member.url().host());
    return new InetSocketAddress(
        own.isLoopbackAddress() ? own : InetAddress.getLoopbackAddress(), member.port());
  }

  private static RaftHttpTransport transport(Arguments member, MeterRegistry registry) {
    RaftHttpConfig.Builder config =
        RaftHttpConfig.builder(member.id(), CLUSTER)
            .listenUrls(PeerUrls.of(member.url()))
            .allowUnauthenticated(member.trustsNetwork())
            .electionTimeout(Duration.ofSeconds(1))
            .maxMessageBytes(MAX_MESSAGE_BYTES)
            .recorder(MicrometerRecorder.builder(registry).build());
    if (member.url().secure()) {
      String file = System.getenv("RAFTWIRE_SECRET_FILE");
      require(file != null, "RAFTWIRE_SECRET_FILE: not set (expected: a file, for an https URL)");
      config.tls(PeerTls.fromSecret(Path.of(file)));
    }
    RaftHttpTransport transport = RaftHttpTransport.create(config.build());
    // Go's first entries have no URLs, so those of the founders come from the arguments.
    member.peers().forEach((id, url) -> transport.addPeer(id, PeerUrls.of(url)));
    return transport;
  }

  static Map<MemberId, PeerUrl> byPosition(String urls) {
    require(
        !GAP.matcher(urls).find(),
        "PEER_URLS: %s (expected: no empty item, because member n has the nth)",
        urls);
    Map<MemberId, PeerUrl> peers = new LinkedHashMap<>();
    for (String url : PeerUrls.split(urls)) {
      peers.put(MemberId.of(peers.size() + 1), PeerUrl.parse(url));
    }
    return peers;
  }

  private record Arguments(
      MemberId id,
      PeerUrl url,
      Map<MemberId, PeerUrl> peers,
      List<MemberId> cluster,
      int port,
      boolean joins,
      boolean trustsNetwork) {

    /** These replace the http URLs that the log has from before a move to a secret. */
    Map<MemberId, PeerUrls> secureUrls() {
      return peers.entrySet().stream()
          .filter(peer -> peer.getValue().secure())
          .collect(toMap(Map.Entry::getKey, peer -> PeerUrls.of(peer.getValue())));
    }

    static Arguments parse(String[] args) {
      String line = String.join(" ", args);
      require(
          args.length >= 3
              && args[0].matches("\\d{1,9}")
              && String.join(" ", List.of(args).subList(2, args.length))
                  .matches("\\d{1,5}( join)?( --allow-unauthenticated)?"),
          "arguments: %s (expected: ID PEER_URLS PORT [join] [--allow-unauthenticated])",
          line);
      Map<MemberId, PeerUrl> peers = byPosition(args[1]);
      List<MemberId> cluster = List.copyOf(peers.keySet());
      MemberId id = MemberId.of(Integer.parseInt(args[0]));
      require(cluster.contains(id), "ID: %s (expected: 1 to %s)", args[0], cluster.size());
      PeerUrl own = requireNonNull(peers.remove(id));
      int port = Integer.parseInt(args[2]);
      boolean joins = List.of(args).contains("join");
      boolean trustsNetwork = List.of(args).contains("--allow-unauthenticated");
      return new Arguments(id, own, peers, cluster, port, joins, trustsNetwork);
    }
  }
}
