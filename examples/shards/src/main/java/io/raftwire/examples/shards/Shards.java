// Copyright 2026 The Raftwire Authors
// SPDX-License-Identifier: Apache-2.0
package io.raftwire.examples.shards;

import static io.raftwire.examples.shards.Input.check;
import static io.raftwire.examples.shards.Input.key;
import static io.raftwire.examples.shards.Input.number;
import static java.nio.charset.StandardCharsets.UTF_8;

import io.micrometer.prometheusmetrics.PrometheusConfig;
import io.micrometer.prometheusmetrics.PrometheusMeterRegistry;
import io.raftwire.MemberId;
import io.raftwire.PeerUrls;
import io.raftwire.http.RaftHttpTransport;
import io.raftwire.metrics.RaftwireMetrics;
import io.raftwire.metrics.dashboard.RaftwireDashboard;
import io.raftwire.raft.client.Codec;
import io.raftwire.raft.node.Placement;
import io.raftwire.raft.node.RaftHost;
import io.raftwire.raft.node.RaftNode;
import java.nio.file.Path;
import java.util.List;
import java.util.Set;
import java.util.concurrent.ThreadLocalRandom;
import java.util.function.Function;
import reactor.core.publisher.Flux;
import reactor.core.publisher.Mono;
import reactor.netty.http.server.HttpServer;
import reactor.netty.http.server.HttpServerRequest;

/** One host of the service. Hosts 1 to 3 get all shards at first, and host 4 gets none. */
public final class Shards {

  static final int SHARDS = 16;
  private static final int HOSTS = 4;

  private final PrometheusMeterRegistry meters =
      new PrometheusMeterRegistry(PrometheusConfig.DEFAULT);
  private final RaftHost<String, Long, Shard> host;
  private final int id;
  private final int basePort;

  private Shards(int id, int basePort) {
    this.id = id;
    this.basePort = basePort;
    host =
        RaftHost.builder(MemberId.of(id), shard -> new Shard(), Codec.STRING, Codec.LONG)
            .directory(Path.of("raftwire-shards-data", "host-" + id))
            .urls(PeerUrls.of(peerUrl(id)))
            .initialMembers("1=" + peerUrl(1) + ",2=" + peerUrl(2) + ",3=" + peerUrl(3))
            .transport(RaftHttpTransport::multiplex)
            .recorder(RaftwireMetrics.ofHost(meters))
            .build();
  }

  /**
   * Runs a host until it is stopped. It serves on base port + id, and its peers 10 ports higher.
   */
  public static void main(String[] args) {
    try {
      check(args.length == 1 || args.length == 2, "arguments", List.of(args), "ID [BASE_PORT]");
      int basePort = args.length == 2 ? number("BASE_PORT", args[1], 1024, 65_000) : 8090;
      new Shards(number("ID", args[0], 1, HOSTS), basePort).run();
    } catch (RuntimeException e) {
      System.err.println("raftwire-shards: " + e.getMessage());
      System.exit(e instanceof IllegalArgumentException ? 2 : 1);
    }
  }

  private void run() {
    Runtime.getRuntime().addShutdownHook(new Thread(() -> host.stop().block()));
    RaftwireDashboard dashboard = RaftwireDashboard.of(meters);
    host.start().block();
    HttpServer.create()
        .host("127.0.0.1")
        .port(basePort + id)
        .route(
            routes -> {
              dashboard.mount(routes, "/dashboard");
              routes
                  .post("/init", Reply.of(request -> init()))
                  .get("/keys/{key}", Reply.of(this::get))
                  .put("/keys/{key}", Reply.of(this::put))
                  .get("/shards", (in, out) -> out.sendString(list()))
                  .get("/shards/{shard}", Reply.of(this::describe))
                  .put("/shards/{shard}/from/{host}", Reply.of(this::move))
                  .get(
                      "/metrics",
                      (in, out) ->
                          out.header("Content-Type", "text/plain; version=0.0.4")
                              .sendString(Mono.just(meters.scrape())));
            })
        .bindNow();
    System.out.println("dashboard: " + url(id) + "/dashboard/");
    host.onTermination().block();
  }

  /** Founds the cluster of hosts, and creates the shards. Repeating it changes nothing. */
  private Mono<Reply> init() {
    Set<MemberId> founders = Set.of(MemberId.of(1), MemberId.of(2), MemberId.of(3));
    return host.found()
        .thenMany(Flux.range(0, SHARDS))
        .flatMap(shard -> host.createGroup(shard, founders))
        .then(Mono.just(new Reply(200, SHARDS + " shards")));
  }

  private Mono<Reply> get(HttpServerRequest request) {
    String key = key(request);
    return route(request, key, node -> node.read(shard -> shard.values.getProperty(key)));
  }

  private Mono<Reply> put(HttpServerRequest request) {
    String key = key(request);
    number("Content-Length", request.requestHeaders().get("Content-Length"), 0, 65_536);
    Mono<String> value = request.receive().aggregate().asString(UTF_8).defaultIfEmpty("");
    return route(request, key, node -> value.flatMap(text -> node.propose(key + "=" + text)));
  }

  /** Serves a request if the key's shard is here, and otherwise redirects to a host that has it. */
  private Mono<Reply> route(
      HttpServerRequest request,
      String key,
      Function<RaftNode<String, Long, Shard>, Mono<?>> call) {
    int shard = shardOf(key);
    List<MemberId> hosts = hosts(shard);
    if (hosts.isEmpty()) {
      return Mono.just(new Reply(503, "shard " + shard + " does not exist yet; see POST /init"));
    } else if (hosts.contains(host.id())) {
      return host.replica(shard)
          .map(node -> call.apply(node).map(result -> new Reply(200, result)))
          .orElseGet(() -> Mono.just(new Reply(503, "shard " + shard + " is not running")));
    }
    // A random choice lets a client's retry avoid a host that is down.
    MemberId other = hosts.get(ThreadLocalRandom.current().nextInt(hosts.size()));
    return Mono.just(new Reply(307, url((int) other.value()) + request.uri()));
  }

  /** Moves a shard here. The hosts complete the move even if the client or this host goes away. */
  private Mono<Reply> move(HttpServerRequest request) {
    int shard = number("shard", request.param("shard"), 0, SHARDS - 1);
    MemberId from = MemberId.of(number("host", request.param("host"), 1, HOSTS));
    check(!from.equals(host.id()), "host", from, "another host");
    return host.moveReplica(shard, from, host.id()).then(Mono.defer(() -> describe(request)));
  }

  private Mono<Reply> describe(HttpServerRequest request) {
    List<MemberId> hosts = hosts(number("shard", request.param("shard"), 0, SHARDS - 1));
    return hosts.isEmpty() ? Mono.empty() : Mono.just(new Reply(200, hosts));
  }

  private Flux<String> list() {
    return Flux.fromIterable(host.storedGroups())
        .map(
            shard ->
                shard
                    + ": "
                    + host.replica(shard)
                        .map(node -> hosts(shard) + " " + node.status().role())
                        .orElse("stopped")
                    + "\n");
  }

  /** Returns the hosts that serve a shard, from this host's copy of the catalog. */
  private List<MemberId> hosts(long shard) {
    Placement placement = host.placements().get(shard);
    return placement == null ? List.of() : List.copyOf(placement.voters());
  }

  static int shardOf(String key) {
    return Math.floorMod(key.hashCode(), SHARDS);
  }

  private String url(int hostId) {
    return "http://127.0.0.1:" + (basePort + hostId);
  }

  private String peerUrl(int hostId) {
    return url(hostId + 10);
  }
}
