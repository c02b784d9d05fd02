// Copyright 2026 The Raftwire Authors
// SPDX-License-Identifier: Apache-2.0
package io.raftwire.http.integration;

import static io.raftwire.testkit.Retries.AFTER_PAUSE;
import static java.nio.charset.StandardCharsets.UTF_8;

import com.google.protobuf.ByteString;
import io.netty.buffer.ByteBuf;
import io.raftwire.ClusterId;
import io.raftwire.MemberId;
import io.raftwire.PeerUrl;
import io.raftwire.PeerUrls;
import io.raftwire.RaftTransport;
import io.raftwire.TransportEvent;
import io.raftwire.TransportFactory;
import io.raftwire.group.GroupRequest;
import io.raftwire.group.GroupResponse;
import io.raftwire.group.GroupService;
import io.raftwire.http.RaftHttpTransport;
import io.raftwire.http.client.RaftHttpClientPort;
import io.raftwire.http.multiplex.HttpMultiplexTransport;
import io.raftwire.http.testkit.Member;
import io.raftwire.multiplex.GroupMessage;
import io.raftwire.multiplex.HostPeer;
import io.raftwire.multiplex.MultiplexTransport;
import io.raftwire.raft.client.Codec;
import io.raftwire.raft.host.RaftHost;
import io.raftwire.raft.node.RaftNode;
import io.raftwire.raft.node.StateMachine;
import io.raftwire.testkit.Ports;
import java.io.BufferedReader;
import java.io.IOException;
import java.io.InputStreamReader;
import java.io.PrintStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.ConcurrentHashMap;
import java.util.stream.Stream;
import org.reactivestreams.Publisher;
import reactor.core.publisher.Flux;
import reactor.core.publisher.Mono;

/**
 * The child process of {@link EndpointAbuseTest}: three nodes, and three hosts with one group. It
 * prints the URL and the cluster id of the first node and of the first host's group. For each line
 * of input, it writes a large command to both clusters and prints their terms.
 */
final class AbusedCluster {

  private static final Duration WAIT = Duration.ofSeconds(60);

  // Long enough that the load of the test machine causes no election.
  private static final Duration ELECTION_TIMEOUT = Member.MAX_DELAY;

  private static final Map<Integer, ClusterId> clusterIds = new ConcurrentHashMap<>();

  private static final String CLIENT_URL = Ports.freeUrl();

  private AbusedCluster() {}

  /** Notes the cluster id, which a node gives only to its transport. */
  private record Noting(int index, TransportFactory factory) implements TransportFactory {
    @Override
    public RaftTransport create(TransportFactory.Context context) {
      clusterIds.put(index, context.clusterId());
      RaftTransport transport = factory.create(context);
      if (transport instanceof RaftHttpTransport http) {
        // The handler buffers whatever it is sent.
        http.addRoutes(
            routes ->
                routes.get(
                    "/additional",
                    (request, response) ->
                        request.receive().asByteArray().collectList().then(response.send())));
      }
      return transport;
    }

    @Override
    public Flux<ByteString> request(PeerUrl url, ByteString request) {
      return factory.request(url, request);
    }
  }

  private record NotingHost(int index, MultiplexTransport host) implements MultiplexTransport {
    @Override
    public void serve(GroupService service) {
      host.serve(service);
    }

    @Override
    public Flux<GroupResponse> forward(PeerUrl url, GroupRequest request) {
      return host.forward(url, request);
    }

    @Override
    public Mono<Void> start() {
      return host.start();
    }

    @Override
    public Mono<Void> stop() {
      return host.stop();
    }

    @Override
    public Optional<PeerUrls> advertisedUrls() {
      return host.advertisedUrls();
    }

    @Override
    public HostPeer addPeer(MemberId id, PeerUrls urls) {
      return host.addPeer(id, urls);
    }

    @Override
    public void removePeer(MemberId id) {
      host.removePeer(id);
    }

    @Override
    public Optional<HostPeer> findPeer(MemberId id) {
      return host.findPeer(id);
    }

    @Override
    public Flux<Frame> inbound() {
      return host.inbound()
          .doOnNext(
              frame ->
                  frame.messages().stream()
                      .filter(message -> message.group() == 1)
                      .forEach(message -> clusterIds.put(index, ClusterId.of(message.cluster()))));
    }

    @Override
    public Flux<TransportEvent> events() {
      return host.events();
    }

    @Override
    public Mono<Void> sendSnapshot(MemberId id, GroupMessage snapshot, Publisher<ByteBuf> body) {
      return host.sendSnapshot(id, snapshot, body);
    }

    @Override
    public Flux<ByteString> request(PeerUrl url, ByteString request) {
      return host.request(url, request);
    }
  }

  static final class Length implements StateMachine<String, Long> {
    @Override
    public Long apply(String command, StateMachine.Context context) {
      return (long) command.length();
    }

    @Override
    public SnapshotWriter snapshot() {
      return target -> Files.writeString(target, "");
    }

    @Override
    public void restore(Path snapshot) {}
  }

  public static void main(String[] args) throws IOException {
    PrintStream out = System.out;
    System.setOut(System.err); // The log goes there.
    Path directory = Path.of(args[0]);
    List<String> urls = Stream.generate(Ports::freeUrl).limit(6).toList();
    List<RaftNode<String, Long, Length>> all =
        Flux.range(0, 6)
            .flatMapSequential(
                i -> start(i, urls.subList(i / 3 * 3, i / 3 * 3 + 3), directory.resolve("m" + i)))
            .collectList()
            .block(WAIT);
    List<RaftNode<String, Long, Length>> victims = List.of(all.get(0), all.get(3));
    Flux.fromIterable(victims)
        .flatMap(node -> node.propose("first").retryWhen(AFTER_PAUSE))
        .blockLast(WAIT);
    out.println(
        urls.get(0)
            + " "
            + clusterIds.get(0)
            + " "
            + urls.get(3)
            + " "
            + clusterIds.get(3)
            + " "
            + CLIENT_URL);

    BufferedReader in = new BufferedReader(new InputStreamReader(System.in, UTF_8));
    while (in.readLine() != null) {
      // Each member proposes, so that the abused one both sends and receives a large message.
      out.println(
          Flux.fromIterable(all)
              .flatMapSequential(
                  node -> node.propose("x".repeat(20_000)).map(length -> node.status().term()))
              .collectList()
              .map(terms -> "terms " + terms)
              .onErrorResume(cause -> Mono.just(cause.toString()))
              .block(WAIT));
    }
    Runtime.getRuntime().halt(0);
  }

  private static Mono<RaftNode<String, Long, Length>> start(
      int index, List<String> urls, Path directory) {
    MemberId id = MemberId.of(index % 3 + 1);
    String members = "1=%s,2=%s,3=%s".formatted(urls.get(0), urls.get(1), urls.get(2));
    if (index < 3) {
      RaftNode<String, Long, Length> node =
          RaftNode.builder(id, new Length(), Codec.STRING, Codec.LONG)
              .directory(directory)
              .initialMembers(members)
              .electionTimeout(ELECTION_TIMEOUT)
              .transport(new Noting(index, RaftHttpTransport.factory()))
              .build();
      return node.start().then(node.found().retryWhen(AFTER_PAUSE)).thenReturn(node);
    }
    RaftHost<String, Long, Length> host =
        RaftHost.builder(id, group -> new Length(), Codec.STRING, Codec.LONG)
            .directory(directory)
            .urls(PeerUrls.of(urls.get(index % 3)))
            .initialMembers(members)
            .electionTimeout(ELECTION_TIMEOUT)
            .clientPort(RaftHttpClientPort.at(index == 3 ? CLIENT_URL : "http://127.0.0.1:0"))
            .transport(context -> new NotingHost(index, HttpMultiplexTransport.create(context)))
            .build();
    return host.start()
        .then(host.found().then(host.createGroup(1)).retryWhen(AFTER_PAUSE))
        .map(created -> host.replica(1).orElseThrow());
  }
}
