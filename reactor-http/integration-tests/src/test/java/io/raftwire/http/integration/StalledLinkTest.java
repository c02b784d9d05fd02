// Copyright 2026 The Raftwire Authors
// SPDX-License-Identifier: Apache-2.0
package io.raftwire.http.integration;

import static io.raftwire.http.testkit.TestHost.BOUND;
import static io.raftwire.testkit.Retries.AFTER_PAUSE;

import io.raftwire.ClusterId;
import io.raftwire.MemberId;
import io.raftwire.PeerUrls;
import io.raftwire.http.RaftHttpTransport;
import io.raftwire.http.config.RaftHttpConfig;
import io.raftwire.http.multiplex.HttpMultiplexTransport;
import io.raftwire.http.testkit.Await;
import io.raftwire.raft.client.Codec;
import io.raftwire.raft.host.RaftHost;
import io.raftwire.raft.node.RaftNode;
import io.raftwire.raft.node.StateMachine;
import io.raftwire.testkit.Ports;
import io.raftwire.testkit.TcpProxy;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.function.Consumer;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;
import reactor.core.publisher.Flux;
import reactor.core.publisher.Mono;

/**
 * Two nodes or hosts recover from connections that pass nothing. The link timeout is longer than
 * the test waits, so only the timeouts that derive from the election timeout can achieve that. To
 * measure the times with the defaults, set the property {@code linkSeconds} to 5.
 */
@Tag("long")
@Timeout(240)
class StalledLinkTest {

  // The first start in a JVM loads all classes, which is slow on a busy machine.
  private static final Duration START = Duration.ofMinutes(2);

  private final List<TcpProxy> proxies = List.of(new TcpProxy(1), new TcpProxy(1));
  private final List<Mono<Void>> stops = new ArrayList<>();

  @TempDir Path directory;

  private static final class Echo implements StateMachine<Long, Long> {
    @Override
    public Long apply(Long command, StateMachine.Context context) {
      return command;
    }

    @Override
    public SnapshotWriter snapshot() {
      return target -> Files.writeString(target, "");
    }

    @Override
    public void restore(Path snapshot) {}
  }

  @AfterEach
  void stop() {
    Mono.whenDelayError(stops).block(BOUND);
    proxies.forEach(TcpProxy::close);
  }

  private Mono<RaftNode<Long, Long, Echo>> start(int id, boolean asHost) {
    TcpProxy proxy = proxies.get(id - 1);
    int port = Ports.free();
    proxy.target(port);
    Consumer<RaftHttpConfig.Builder> http =
        config ->
            config
                .listenUrls(PeerUrls.of("http://127.0.0.1:" + port))
                .linkTimeout(Duration.ofSeconds(Long.getLong("linkSeconds", 60)));
    String members = "1=" + proxies.get(0).url() + ",2=" + proxies.get(1).url();
    if (asHost) {
      RaftHost<Long, Long, Echo> host =
          RaftHost.builder(MemberId.of(id), group -> new Echo(), Codec.LONG, Codec.LONG)
              .directory(directory.resolve("host-" + id))
              .urls(PeerUrls.of(proxy.url()))
              .initialMembers(members)
              .transport(HttpMultiplexTransport.factory(ClusterId.of(1), http))
              .build();
      stops.add(Mono.defer(host::stop));
      return host.start()
          .then(host.found().then(host.createGroup(1)).retryWhen(AFTER_PAUSE))
          .map(created -> host.replica(1).orElseThrow());
    }
    RaftNode<Long, Long, Echo> node =
        RaftNode.builder(MemberId.of(id), new Echo(), Codec.LONG, Codec.LONG)
            .directory(directory.resolve("node-" + id))
            .initialMembers(members)
            .transport(RaftHttpTransport.factory(http))
            .build();
    stops.add(Mono.defer(node::stop));
    return node.start().then(node.found().retryWhen(AFTER_PAUSE)).thenReturn(node);
  }

  @ParameterizedTest
  @ValueSource(booleans = {true, false})
  void writesResume(boolean asHost) throws InterruptedException {
    RaftNode<Long, Long, Echo> node =
        Flux.merge(start(1, asHost), start(2, asHost)).blockLast(START);
    write(node, "the start");
    // Until a node's streams are open, it sends by POST.
    Thread.sleep(500);

    proxies.forEach(proxy -> proxy.swallow(asHost ? "stream/data" : "stream/msgapp"));
    write(node, "the data streams stalled");

    proxies.forEach(TcpProxy::swallowAll);
    int before = proxies.get(0).accepted();
    Thread.sleep(Long.getLong("outageMillis", 2_000));
    Await.until("a new connection is swallowed", () -> proxies.get(0).accepted() > before);
    proxies.forEach(TcpProxy::flow);
    write(node, "the proxies recovered");
  }

  private static void write(RaftNode<Long, Long, Echo> node, String after) {
    long start = System.nanoTime();
    Mono.defer(() -> node.propose(1L)).retryWhen(AFTER_PAUSE).block(BOUND);
    System.out.println(
        "A write succeeded " + (System.nanoTime() - start) / 1_000_000 + " ms after " + after);
  }
}
