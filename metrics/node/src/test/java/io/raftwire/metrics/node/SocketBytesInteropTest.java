// Copyright 2026 The Raftwire Authors
// SPDX-License-Identifier: Apache-2.0
package io.raftwire.metrics.node;

import static io.raftwire.testkit.Retries.AFTER_PAUSE;
import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.micrometer.core.instrument.Counter;
import io.micrometer.core.instrument.MeterRegistry;
import io.micrometer.core.instrument.search.Search;
import io.micrometer.core.instrument.simple.SimpleMeterRegistry;
import io.netty.pkitesting.CertificateBuilder;
import io.netty.pkitesting.X509Bundle;
import io.raftwire.ClusterId;
import io.raftwire.MemberId;
import io.raftwire.PeerUrl;
import io.raftwire.group.GroupConnector;
import io.raftwire.group.GroupRequest;
import io.raftwire.http.RaftHttpTransport;
import io.raftwire.http.client.RaftHttpConnector;
import io.raftwire.http.config.RaftHttpConfig;
import io.raftwire.http.multiplex.HttpMultiplexTransport;
import io.raftwire.http.tls.PeerTls;
import io.raftwire.metrics.MicrometerRecorder;
import io.raftwire.metrics.node.MeteredHost.Discard;
import io.raftwire.multiplex.MultiplexTransport;
import io.raftwire.raft.client.Codec;
import io.raftwire.raft.client.RaftGroup;
import io.raftwire.raft.host.RaftHost;
import io.raftwire.raft.node.RaftNode;
import io.raftwire.testkit.Ports;
import io.raftwire.testkit.TcpProxy;
import java.lang.reflect.Proxy;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.function.Consumer;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import reactor.core.Disposable;
import reactor.core.publisher.Flux;
import reactor.core.publisher.Mono;

/**
 * Compares the wire bytes of members and clients with the kernel's counters for their connections.
 */
@Tag("interop")
class SocketBytesInteropTest {

  private static final Duration BOUND = Duration.ofSeconds(90);
  private static final Pattern RECEIVED = Pattern.compile("bytes_received:(\\d+)");

  private List<Integer> ports = Stream.generate(Ports::free).limit(3).toList();
  private final List<MeterRegistry> registries =
      Stream.<MeterRegistry>generate(SimpleMeterRegistry::new).limit(6).toList();
  private final List<Mono<Void>> kills = new ArrayList<>();

  @TempDir private Path directory;

  @AfterEach
  void stop() {
    Mono.when(kills).block(BOUND);
  }

  @ParameterizedTest(name = "hosts: {0}, TLS: {1}")
  @CsvSource({"false,false", "false,true", "true,false", "true,true"})
  void theMetersAgreeWithTheKernel(boolean hosts, boolean tls) throws Exception {
    Program.require("ss", "iproute2");
    List<String> urls =
        ports.stream().map(port -> (tls ? "https" : "http") + "://127.0.0.1:" + port).toList();
    Consumer<RaftHttpConfig.Builder> http = tls ? tls() : config -> {};
    RaftNode<String, String, Discard> node = hosts ? group(urls, http) : node(urls, http);

    assertAgreement("idle", Mono.delay(Duration.ofSeconds(3)));
    assertAgreement("small commands", propose(node, 500, 10));
    assertAgreement("large commands", propose(node, 50, 200_000));
  }

  @Test
  void clientsAndForwardedRequestsAreChannelsOfTheirOwn() throws Exception {
    Program.require("ss", "iproute2");
    try (TcpProxy clients = new TcpProxy();
        TcpProxy forwards = new TcpProxy();
        FiveHosts cluster =
            new FiveHosts(
                directory,
                (host, id) ->
                    host.recorder(RaftwireMetrics.ofHost(registries.get(id - 1)))
                        .transport(
                            context ->
                                forwardingVia(forwards, HttpMultiplexTransport.create(context))))) {
      clients.target(PeerUrl.parse(cluster.clientUrl).port());
      forwards.target(PeerUrl.parse(cluster.peerUrls.get(0)).port());
      // The kernel lists the connections behind the proxies, which carry the same bytes.
      ports =
          Stream.concat(cluster.peerUrls.stream(), Stream.of(cluster.clientUrl))
              .map(url -> PeerUrl.parse(url).port())
              .toList();
      cluster.start();
      GroupConnector connector =
          RaftHttpConnector.builder()
              .recorder(MicrometerRecorder.builder(registries.get(5)).build())
              .build();
      RaftGroup<String, String, String, String> group =
          cluster.client(clients.url(), connector).group(FiveHosts.GROUP);
      Disposable watch = group.watch("w".repeat(5000)).retryWhen(AFTER_PAUSE).subscribe();

      assertAgreement(
          "small commands", Flux.range(0, 500).flatMap(n -> group.propose("x"), 4).then());
      assertAgreement(
          "large commands",
          Flux.range(0, 30).flatMap(n -> group.propose("x".repeat(200_000)), 4).then());
      assertAgreement(
          "queries", Flux.range(0, 200).flatMap(n -> group.read("x".repeat(5000)), 4).then());

      assertChannel("client", clients, registries.get(5), registries.get(4));
      assertChannel("forward", forwards, registries.get(4), registries.get(0));
      watch.dispose();
      for (MeterRegistry withoutPort : registries.subList(0, 4)) {
        assertThat(bytes(withoutPort, "sent", "client")).isZero();
        assertThat(bytes(withoutPort, "received", "client")).isZero();
      }
      assertThat(Search.in(registries.get(4)).tag("channel", "client").meters()).hasSize(2);
      assertThat(registries.get(4).get("raftwire.peer.active").gauges()).hasSize(4);
    }
  }

  /** Returns a transport that sends every forwarded request to a proxy. */
  private static MultiplexTransport forwardingVia(TcpProxy proxy, MultiplexTransport real) {
    return (MultiplexTransport)
        Proxy.newProxyInstance(
            MultiplexTransport.class.getClassLoader(),
            new Class<?>[] {MultiplexTransport.class},
            (self, method, arguments) ->
                method.getName().equals("forward")
                    ? real.forward(PeerUrl.parse(proxy.url()), (GroupRequest) arguments[1])
                    : method.invoke(real, arguments));
  }

  private static void assertChannel(
      String channel, TcpProxy proxy, MeterRegistry sender, MeterRegistry receiver) {
    await()
        .atMost(BOUND)
        .untilAsserted(
            () -> {
              assertThat(proxy.toServer())
                  .as("requests of %s", channel)
                  .isEqualTo(bytes(sender, "sent", channel))
                  .isEqualTo(bytes(receiver, "received", channel));
              assertThat(proxy.toClient())
                  .as("responses of %s", channel)
                  .isEqualTo(bytes(receiver, "sent", channel))
                  .isEqualTo(bytes(sender, "received", channel));
            });
  }

  private static long bytes(MeterRegistry registry, String direction, String channel) {
    return registry
        .get("raftwire." + direction + ".wire.bytes")
        .tag("channel", channel)
        .counters()
        .stream()
        .mapToLong(counter -> (long) counter.count())
        .sum();
  }

  private static Mono<?> propose(RaftNode<String, String, Discard> node, int count, int bytes) {
    return Flux.range(0, count)
        .flatMap(n -> node.propose("x".repeat(bytes)).onErrorComplete(), 4)
        .then();
  }

  /** The kernel forgets a connection that closes during an attempt, so this may need another. */
  private void assertAgreement(String what, Mono<?> activity) {
    await()
        .atMost(BOUND)
        .untilAsserted(
            () -> {
              Reading before = read();
              activity.block(BOUND);
              Reading after = read();
              double kernel = after.kernel - before.kernel;
              assertThat(kernel).isGreaterThan(500);
              for (int direction = 0; direction < 2; direction++) {
                double least = after.first[direction] - before.last[direction];
                double most = after.last[direction] - before.first[direction];
                System.out.printf(
                    "%s: kernel %.0f, meters %.0f to %.0f%n", what, kernel, least, most);
                // Bytes that flow while ss runs must not make the comparison meaningless.
                assertThat(most - least).as(what).isLessThan(0.1 * kernel);
                assertThat(kernel).as(what).isBetween(0.98 * least, 1.02 * most);
              }
            });
  }

  /** The meters of both directions before and after the kernel's counters were read. */
  @SuppressWarnings("ArrayRecordComponent")
  private record Reading(double[] first, long kernel, double[] last) {}

  private Reading read() throws Exception {
    String filter =
        ports.stream()
            .map(port -> "sport = :" + port + " or dport = :" + port)
            .collect(Collectors.joining(" or "));
    double[] first = meters();
    String sockets = Program.run("ss", "-tiHn", filter);
    double[] last = meters();
    // Both ends of each connection are listed, so what they have received is also what was sent.
    return new Reading(
        first,
        RECEIVED
            .matcher(sockets)
            .results()
            .mapToLong(bytes -> Long.parseLong(bytes.group(1)))
            .sum(),
        last);
  }

  private double[] meters() {
    return Stream.of("raftwire.sent.wire.bytes", "raftwire.received.wire.bytes")
        .mapToDouble(
            name ->
                registries.stream()
                    .flatMap(registry -> registry.find(name).counters().stream())
                    .mapToDouble(Counter::count)
                    .sum())
        .toArray();
  }

  private RaftNode<String, String, Discard> node(
      List<String> urls, Consumer<RaftHttpConfig.Builder> http) {
    List<RaftNode<String, String, Discard>> nodes = new ArrayList<>();
    for (int i = 0; i < 3; i++) {
      nodes.add(
          RaftNode.builder(MemberId.of(i + 1), new Discard(0), Codec.STRING, Codec.STRING)
              .directory(directory.resolve("node-" + i))
              .url(urls.get(i))
              .initialMembers(String.join(",", urls))
              .transport(RaftHttpTransport.factory(http))
              .recorder(RaftwireMetrics.of(registries.get(i)))
              .build());
      kills.add(nodes.get(i).kill());
    }
    Flux.fromIterable(nodes).flatMap(RaftNode::start).then(nodes.get(0).found()).block(BOUND);
    await().atMost(BOUND).until(() -> nodes.stream().allMatch(node -> node.status().ready()));
    return nodes.get(0);
  }

  private RaftNode<String, String, Discard> group(
      List<String> urls, Consumer<RaftHttpConfig.Builder> http) {
    List<RaftHost<String, String, Discard>> hosts = new ArrayList<>();
    for (int i = 0; i < 3; i++) {
      hosts.add(
          RaftHost.builder(MemberId.of(i + 1), group -> new Discard(0), Codec.STRING, Codec.STRING)
              .directory(directory.resolve("host-" + i))
              .url(urls.get(i))
              .initialMembers(String.join(",", urls))
              .transport(HttpMultiplexTransport.factory(ClusterId.of(1), http))
              .recorder(RaftwireMetrics.ofHost(registries.get(i)))
              .build());
      kills.add(hosts.get(i).kill());
    }
    Flux.fromIterable(hosts)
        .flatMap(RaftHost::start)
        .then(hosts.get(0).found())
        .then(hosts.get(0).createGroup(7).retryWhen(AFTER_PAUSE))
        .block(BOUND);
    await()
        .atMost(BOUND)
        .until(() -> hosts.get(0).replica(7).filter(g -> g.status().ready()).isPresent());
    return hosts.get(0).replica(7).orElseThrow();
  }

  private Consumer<RaftHttpConfig.Builder> tls() throws Exception {
    X509Bundle own =
        new CertificateBuilder()
            .subject("CN=peer")
            .addSanIpAddress("127.0.0.1")
            .setIsCertificateAuthority(true)
            .ecp256()
            .buildSelfSigned();
    Path certificate = Files.writeString(directory.resolve("peer.pem"), own.getCertificatePEM());
    Path key = Files.writeString(directory.resolve("peer.key"), own.getPrivateKeyPEM());
    PeerTls tls = PeerTls.fromPem(certificate, key).trustedCa(certificate).clientAuth(true).build();
    return config -> config.tls(tls);
  }
}
