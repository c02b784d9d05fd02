// Copyright 2026 The Raftwire Authors
// SPDX-License-Identifier: Apache-2.0
package io.raftwire.metrics.node;

import static org.assertj.core.api.Assertions.assertThat;

import io.micrometer.common.docs.KeyName;
import io.micrometer.core.instrument.Meter;
import io.micrometer.core.instrument.Tag;
import io.micrometer.observation.ObservationRegistry;
import io.raftwire.MemberId;
import io.raftwire.PeerUrl;
import io.raftwire.group.ClientPort;
import io.raftwire.group.ClientPort.Resource;
import io.raftwire.group.ClientRecorder;
import io.raftwire.group.GroupRequest.Kind;
import io.raftwire.group.GroupResponse.Status;
import io.raftwire.http.RaftHttpTransport;
import io.raftwire.http.multiplex.HttpMultiplexTransport;
import io.raftwire.metrics.RaftwireMeter;
import io.raftwire.metrics.Readings;
import io.raftwire.metrics.internal.SharedMeters;
import io.raftwire.raft.client.Codec;
import io.raftwire.raft.host.RaftHost;
import io.raftwire.raft.node.RaftNode;
import io.raftwire.raft.node.spi.HostRecorder;
import io.raftwire.raft.node.spi.NodeRecorder;
import io.raftwire.testkit.Ports;
import java.nio.file.Path;
import java.util.Locale;
import java.util.Objects;
import java.util.concurrent.atomic.AtomicLong;
import java.util.concurrent.atomic.AtomicReference;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import reactor.core.publisher.Mono;

/** Plays the part of a client port. {@link TrueClientMetersTest} has a real one. */
class ClientMetersTest {

  private static final String REQUESTS = "raftwire.client.requests";
  private static final String USED = "raftwire.client.used";
  private static final String LIMIT = "raftwire.client.limit";

  private final Readings meters = new Readings();
  private final String url = Ports.freeUrl();
  private final AtomicReference<ClientRecorder> received = new AtomicReference<>();
  private final ClientPort port =
      context -> {
        received.set(context.requests());
        context.requests().limit(Resource.WATCHES, () -> 3, 8);
        // A real port also responds while it closes.
        Mono<Void> close =
            Mono.fromRunnable(() -> context.requests().request(Kind.QUERY, Status.NOT_RUNNING));
        return Mono.just(new ClientPort.Listener(PeerUrl.parse("http://127.0.0.1:1"), close));
      };

  @TempDir private Path directory;

  @Test
  void everyKindAndStatusHasItsOwnCounter() {
    var recorder =
        new ClientPortRecorder(new SharedMeters(meters.registry), ObservationRegistry.NOOP);
    for (Kind kind : Kind.values()) {
      for (Status status : Status.values()) {
        recorder.request(kind, status);
        recorder.request(kind, status);
        meters.of(REQUESTS, "kind", label(kind), "status", label(status)).isEqualTo(2);
      }
    }
  }

  @Test
  void theMetersAreAsDocumented() {
    new ClientPortRecorder(new SharedMeters(meters.registry), ObservationRegistry.NOOP)
        .limit(Resource.BYTES, () -> 1, 2);

    for (RaftwireMeter documented : RaftwireMeter.values()) {
      if (documented.getName().startsWith("raftwire.client.")) {
        Meter.Id id = meters.registry.get(documented.getName()).meter().getId();
        assertThat(id.getType()).isEqualTo(documented.getType());
        assertThat(id.getDescription()).isEqualTo(documented.description());
        assertThat(Objects.toString(id.getBaseUnit(), "")).isEqualTo(documented.getBaseUnit());
        assertThat(id.getTags())
            .extracting(Tag::getKey)
            .hasSameElementsAs(Stream.of(documented.getKeyNames()).map(KeyName::asString).toList());
      }
    }
  }

  @Test
  void aLaterLimitReplacesAnEarlierOne() {
    var recorder =
        new ClientPortRecorder(new SharedMeters(meters.registry), ObservationRegistry.NOOP);
    AtomicLong used = new AtomicLong();
    recorder.limit(Resource.BYTES, () -> 1, 2);
    recorder.limit(Resource.CONNECTIONS, () -> 3, 4);
    recorder.limit(Resource.BYTES, used::get, 6);
    used.set(5);

    meters.of(USED, "resource", "bytes").isEqualTo(5);
    meters.of(LIMIT, "resource", "bytes").isEqualTo(6);
    meters.of(USED, "resource", "connections").isEqualTo(3);
    meters.of(LIMIT, "resource", "connections").isEqualTo(4);
    recorder.stop();
    meters.assertAbsent(USED, LIMIT);
  }

  @Test
  void aNodeHasTheGaugesWhileItRunsAndKeepsTheCounters() {
    NodeRecorder recorder = RaftwireMetrics.of(meters.registry);
    for (int run = 0; run < 2; run++) {
      var node =
          RaftNode.builder(MemberId.of(1), new FiveHosts.Echo(), Codec.STRING, Codec.STRING)
              .directory(directory)
              .initialMembers("1=" + url)
              .transport(RaftHttpTransport.factory())
              .clientPort(port)
              .recorder(recorder)
              .build();
      assertMetersBetween(node.start(), Mono.defer(node::stop));
    }
  }

  @Test
  void aHostHasTheGaugesWhileItRunsAndKeepsTheCounters() {
    HostRecorder recorder = RaftwireMetrics.ofHost(meters.registry);
    for (int run = 0; run < 2; run++) {
      var host =
          RaftHost.builder(
                  MemberId.of(1), group -> new FiveHosts.Echo(), Codec.STRING, Codec.STRING)
              .directory(directory)
              .url(url)
              .initialMembers(url)
              .transport(HttpMultiplexTransport::create)
              .clientPort(port)
              .recorder(recorder)
              .build();
      assertMetersBetween(host.start(), Mono.defer(host::kill));
    }
  }

  private void assertMetersBetween(Mono<?> start, Mono<?> stop) {
    meters.assertAbsent(USED, LIMIT);
    double before;
    try {
      start.block(Readings.WAIT);
      before = meters.value(REQUESTS, "status", "ok");
      received.get().request(Kind.COMMAND, Status.OK);
      meters.of(REQUESTS, "kind", "watch", "status", "no_leader").isZero();
      meters.of(USED, "resource", "watches").isEqualTo(3);
      meters.of(LIMIT, "resource", "watches").isEqualTo(8);
    } finally {
      stop.block(Readings.WAIT);
    }
    meters.assertAbsent(USED, LIMIT);
    meters.of(REQUESTS, "status", "ok").isEqualTo(before + 1);
  }

  private static String label(Enum<?> value) {
    return value.name().toLowerCase(Locale.ROOT);
  }
}
