// Copyright 2026 The Raftwire Authors
// SPDX-License-Identifier: Apache-2.0
package io.raftwire.metrics.node;

import static io.raftwire.metrics.Readings.WAIT;
import static io.raftwire.metrics.Readings.eventually;
import static org.assertj.core.api.Assertions.assertThat;

import io.micrometer.core.instrument.MeterRegistry;
import io.micrometer.core.instrument.simple.SimpleMeterRegistry;
import io.raftwire.ClusterId;
import io.raftwire.MemberId;
import io.raftwire.PeerUrls;
import io.raftwire.RaftTransport;
import io.raftwire.TransportRecorder;
import io.raftwire.http.RaftHttpTransport;
import io.raftwire.http.config.RaftHttpConfig;
import io.raftwire.http.multiplex.HttpMultiplexTransport;
import io.raftwire.metrics.MicrometerRecorder;
import io.raftwire.metrics.internal.report.Reports;
import io.raftwire.metrics.node.MeteredHost.Discard;
import io.raftwire.raft.MemoryStorage;
import io.raftwire.raft.client.Codec;
import io.raftwire.raft.driver.RaftDriver;
import io.raftwire.raft.host.RaftHost;
import io.raftwire.raft.node.RaftNode;
import io.raftwire.testkit.Ports;
import java.io.IOException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.atomic.AtomicBoolean;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;
import reactor.core.publisher.Flux;
import reactor.core.publisher.Mono;
import reactor.core.publisher.Sinks;
import tools.jackson.databind.ObjectMapper;

/** Member 1 reports a planned stop of member 2 as such, but not its failure. */
@Tag("long")
class StopOrFailureTest {

  private static final MemberId ONE = MemberId.of(1);
  private static final MemberId TWO = MemberId.of(2);

  private final MeterRegistry ofOne = new SimpleMeterRegistry();
  private final List<String> urls = List.of(Ports.freeUrl(), Ports.freeUrl());
  private final String members = "1=" + urls.get(0) + ",2=" + urls.get(1);
  private final List<Mono<Void>> cleanup = new ArrayList<>();

  @TempDir private Path directory;

  @AfterEach
  void stop() {
    Flux.concat(cleanup).onErrorComplete().blockLast(WAIT);
  }

  @ParameterizedTest
  @ValueSource(booleans = {false, true})
  void aNode(boolean fails) throws IOException {
    AtomicBoolean broken = new AtomicBoolean();
    Codec<String> commands =
        Codec.of(
            Codec.STRING::encode,
            bytes -> {
              if (broken.get()) {
                throw new IllegalStateException("planted");
              }
              return Codec.STRING.decode(bytes);
            });
    var one = node(ONE, Codec.STRING, ofOne);
    var two = node(TWO, commands, new SimpleMeterRegistry());
    Mono.when(one.start().then(one.found()), two.start()).block(WAIT);
    awaitStreams(4);

    if (fails) {
      broken.set(true);
      cleanup.addFirst(Mono.fromRunnable(one.propose("a").retry().subscribe()::dispose));
    } else {
      two.stop().block(WAIT);
    }

    assertReported(fails);
  }

  @ParameterizedTest
  @ValueSource(booleans = {false, true})
  void aHost(boolean fails) throws IOException {
    var one = host(ONE, ofOne);
    var two = host(TWO, new SimpleMeterRegistry());
    Mono.when(one.start(), two.start()).then(one.found()).block(WAIT);
    awaitStreams(4);

    (fails ? two.kill() : two.stop()).block(WAIT);

    assertReported(fails);
  }

  @ParameterizedTest
  @ValueSource(booleans = {false, true})
  void aDriver(boolean fails) throws IOException {
    RaftTransport one = transport(ONE, MicrometerRecorder.builder(ofOne).build());
    one.addPeer(TWO, url(TWO));
    one.inbound().subscribe();
    one.start().block(WAIT);
    RaftTransport two = transport(TWO, TransportRecorder.noop());
    MemoryStorage storage = new MemoryStorage();
    RaftDriver raft = RaftDriver.builder(TWO, storage).build();
    Sinks.Empty<Void> applied = Sinks.empty();
    Mono<Void> stages =
        Mono.when(
            raft.bind(two).send(raft.messages()),
            raft.saveWith(storage::save),
            raft.applyWith(work -> applied.asMono()));
    raft.run(two, stages).onErrorComplete().subscribe();
    raft.bootstrap(List.of(ONE, TWO)).subscribe();
    two.addPeer(ONE, url(ONE));
    awaitStreams(4);

    if (fails) {
      applied.tryEmitError(new IOException("planted"));
    } else {
      applied.tryEmitEmpty();
      raft.close().block(WAIT);
    }

    assertReported(fails);
  }

  private void assertReported(boolean failure) throws IOException {
    awaitStreams(0);
    String report = Reports.of(ofOne).report(ONE);
    String phase = new ObjectMapper().readTree(report).at("/links/2/phase").asString();
    assertThat(phase.equals("STOPPED")).as(report).isNotEqualTo(failure);
  }

  private void awaitStreams(int open) {
    eventually(() -> assertThat(ofOne.find("raftwire.stream.age").meters()).hasSize(open));
  }

  private RaftNode<String, String, Discard> node(
      MemberId id, Codec<String> commands, MeterRegistry meters) {
    RaftNode<String, String, Discard> node =
        RaftNode.builder(id, new Discard(1), commands, Codec.STRING)
            .directory(directory.resolve(id.toString()))
            .initialMembers(members)
            .transport(RaftHttpTransport.factory())
            .recorder(RaftwireMetrics.of(meters))
            .build();
    cleanup.add(node.kill().onErrorComplete());
    return node;
  }

  private RaftHost<String, String, Discard> host(MemberId id, MeterRegistry meters) {
    RaftHost<String, String, Discard> host =
        RaftHost.builder(id, group -> new Discard(1), Codec.STRING, Codec.STRING)
            .directory(directory.resolve(id.toString()))
            .url(url(id).toString())
            .initialMembers(members)
            .transport(HttpMultiplexTransport::create)
            .recorder(RaftwireMetrics.ofHost(meters))
            .build();
    cleanup.add(host.kill());
    return host;
  }

  private RaftTransport transport(MemberId id, TransportRecorder recorder) {
    RaftTransport transport =
        RaftHttpTransport.create(
            RaftHttpConfig.builder(id, ClusterId.of(1))
                .listenUrls(url(id))
                .recorder(recorder)
                .build());
    cleanup.add(transport.stop());
    return transport;
  }

  private PeerUrls url(MemberId id) {
    return PeerUrls.of(urls.get((int) id.value() - 1));
  }
}
