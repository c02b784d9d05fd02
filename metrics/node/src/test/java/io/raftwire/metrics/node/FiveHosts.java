// Copyright 2026 The Raftwire Authors
// SPDX-License-Identifier: Apache-2.0
package io.raftwire.metrics.node;

import static io.raftwire.testkit.Retries.AFTER_PAUSE;

import io.raftwire.MemberId;
import io.raftwire.PeerUrl;
import io.raftwire.group.GroupConnector;
import io.raftwire.group.GroupRequest;
import io.raftwire.group.GroupResponse;
import io.raftwire.http.client.RaftHttpClientPort;
import io.raftwire.http.multiplex.HttpMultiplexTransport;
import io.raftwire.raft.client.Codec;
import io.raftwire.raft.client.Codecs;
import io.raftwire.raft.client.CommandRejectedException;
import io.raftwire.raft.client.RaftClient;
import io.raftwire.raft.host.RaftHost;
import io.raftwire.raft.host.RaftHostBuilder;
import io.raftwire.raft.node.Queryable;
import io.raftwire.raft.node.StateMachine;
import io.raftwire.testkit.Ports;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Set;
import java.util.function.ObjIntConsumer;
import java.util.stream.Stream;
import reactor.core.publisher.Flux;
import reactor.core.publisher.Mono;

/** Five real hosts. Only host 5 has a client port, and it has no replica of {@link #GROUP}. */
public final class FiveHosts implements AutoCloseable {

  public static final long GROUP = 7;

  private static final Duration BOUND = Duration.ofSeconds(90);
  private static final Codecs<String, String, String, String> CODECS =
      new Codecs<>(Codec.STRING, Codec.STRING, Codec.STRING, Codec.STRING);

  final List<RaftHost<String, String, Echo>> hosts = new ArrayList<>();
  final List<String> peerUrls = Stream.generate(Ports::freeUrl).limit(5).toList();
  public final String clientUrl = Ports.freeUrl();
  private final List<RaftClient<?, ?, ?, ?>> clients = new ArrayList<>();

  /** Builds the hosts, given what adds the settings of the host with an id. */
  public FiveHosts(Path directory, ObjIntConsumer<RaftHostBuilder<String, String, Echo>> settings) {
    for (int id = 1; id <= 5; id++) {
      RaftHostBuilder<String, String, Echo> builder =
          RaftHost.builder(MemberId.of(id), group -> new Echo(), CODECS)
              .directory(directory.resolve("host-" + id))
              .url(peerUrls.get(id - 1))
              .initialMembers(String.join(",", peerUrls))
              .transport(HttpMultiplexTransport::create);
      if (id == 5) {
        builder.clientPort(RaftHttpClientPort.at(clientUrl));
      }
      settings.accept(builder, id);
      hosts.add(builder.build());
    }
  }

  /** Starts the hosts, and returns once host 5 reaches the group. */
  public void start() {
    Set<MemberId> replicas = Set.of(MemberId.of(1), MemberId.of(2), MemberId.of(3));
    Flux.fromIterable(hosts)
        .flatMap(RaftHost::start)
        .then(hosts.get(0).found().retryWhen(AFTER_PAUSE))
        .then(hosts.get(0).createGroup(GROUP, replicas).retryWhen(AFTER_PAUSE))
        .then(hosts.get(4).group(GROUP).read("").retryWhen(AFTER_PAUSE))
        .block(BOUND);
  }

  /** Returns a client that sends everything to one URL. It is closed with the hosts. */
  public RaftClient<String, String, String, String> client(String url, GroupConnector connector) {
    GroupConnector pinned =
        new GroupConnector() {
          @Override
          public Flux<GroupResponse> exchange(PeerUrl any, GroupRequest request) {
            return connector.exchange(PeerUrl.parse(url), request);
          }

          @Override
          public Mono<Void> close() {
            return connector.close();
          }
        };
    RaftClient<String, String, String, String> client =
        RaftClient.builder(CODECS).urls(url).connector(pinned).requestTimeout(BOUND).build();
    clients.add(client);
    return client;
  }

  @Override
  public void close() {
    clients.forEach(RaftClient::close);
    Flux.fromIterable(hosts).flatMap(RaftHost::kill).blockLast(BOUND);
  }

  /** Has no state. It returns each query, and rejects the command "reject". */
  public static final class Echo
      implements StateMachine<String, String>, Queryable<String, String> {

    @Override
    public String apply(String command, Context context) {
      if (command.equals("reject")) {
        throw new CommandRejectedException("rejected");
      }
      return "";
    }

    @Override
    public String query(String query) {
      return query;
    }

    @Override
    public SnapshotWriter snapshot() {
      return target -> Files.write(target, new byte[0]);
    }

    @Override
    public void restore(Path snapshot) {}
  }
}
