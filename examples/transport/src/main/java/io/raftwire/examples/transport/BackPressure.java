// Copyright 2026 The Raftwire Authors
// SPDX-License-Identifier: Apache-2.0
package io.raftwire.examples.transport;

import com.google.protobuf.ByteString;
import io.micrometer.core.instrument.MeterRegistry;
import io.micrometer.core.instrument.Tags;
import io.micrometer.core.instrument.simple.SimpleMeterRegistry;
import io.raftwire.ClusterId;
import io.raftwire.MemberId;
import io.raftwire.PeerUrls;
import io.raftwire.http.RaftHttpTransport;
import io.raftwire.http.config.RaftHttpConfig;
import io.raftwire.metrics.MicrometerRecorder;
import io.raftwire.metrics.dashboard.RaftwireDashboard;
import io.raftwire.raftpb.Entry;
import io.raftwire.raftpb.Message;
import io.raftwire.raftpb.MessageType;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.concurrent.atomic.AtomicInteger;
import reactor.core.publisher.Flux;
import reactor.core.publisher.Mono;

/**
 * A slow subscriber of one transport slows down the producer of another, across TCP. With {@code
 * --keep-running}, the subscriber is fast and slow in turns, which the dashboard shows.
 */
public class BackPressure {
  private static final int MESSAGES = 1000;
  private static final Entry ENTRY =
      Entry.newBuilder().setData(ByteString.copyFrom(new byte[64 << 10])).build();
  private static final Message APPEND =
      Message.newBuilder().setType(MessageType.MsgApp).setTo(2).addEntries(ENTRY).build();

  public static void main(String[] args) {
    boolean keepRunning = List.of(args).equals(List.of("--keep-running"));
    if (args.length > 0 && !keepRunning) {
      System.err.println("arguments: " + List.of(args) + " (expected: none, or --keep-running)");
      System.exit(2);
    }
    MeterRegistry registry = new SimpleMeterRegistry();
    RaftHttpTransport sender = start(1, registry);
    RaftHttpTransport receiver = start(2, registry);
    sender.addPeer(receiver.id(), receiver.advertisedUrls().orElseThrow());
    receiver.addPeer(sender.id(), sender.advertisedUrls().orElseThrow());

    try (RaftwireDashboard dashboard = RaftwireDashboard.of(registry)) {
      System.out.println("dashboard: " + dashboard.serve(0));
      (keepRunning ? alternate(sender, receiver) : transfer(sender, receiver)).block();
    }

    System.out.println("sent " + total(registry, "raftwire.sent.bytes") + " bytes");
    System.out.println("received " + total(registry, "raftwire.received.bytes") + " bytes");
    System.out.println("Run this with --keep-running to watch it in a browser.");
    Mono.when(sender.stop(), receiver.stop()).block();
  }

  private static Mono<Void> transfer(RaftHttpTransport sender, RaftHttpTransport receiver) {
    // The producer never waits by itself. It stays ahead only by what the buffers between hold.
    AtomicInteger produced = new AtomicInteger();
    Flux<Message> appends = Flux.range(1, MESSAGES).doOnNext(produced::set).map(n -> APPEND);
    Flux<Long> consumed =
        receiver
            .inbound()
            .take(MESSAGES)
            .delayElements(Duration.ofMillis(2))
            .index((index, message) -> index + 1)
            .filter(n -> n % 100 == 0)
            .doOnNext(n -> System.out.println("consumed " + n + ", produced " + produced));
    return Mono.when(sender.peer(receiver.id()).send(appends), consumed);
  }

  /** The producer offers 200 messages a second. The subscriber takes all of them, or only 40. */
  private static Mono<Void> alternate(RaftHttpTransport sender, RaftHttpTransport receiver) {
    Flux<Message> appends = Flux.just(APPEND).repeat().delayElements(Duration.ofMillis(5));
    AtomicBoolean slow = new AtomicBoolean();
    Flux<Long> turns =
        Flux.interval(Duration.ofSeconds(15))
            .doOnNext(
                turn -> {
                  slow.set(turn % 2 == 0);
                  System.out.println("the subscriber is " + (slow.get() ? "slow" : "fast"));
                });
    Flux<Long> consumed =
        receiver
            .inbound()
            .concatMap(message -> slow.get() ? Mono.delay(Duration.ofMillis(25)) : Mono.empty());
    return Mono.when(sender.peer(receiver.id()).send(appends), consumed, turns);
  }

  private static RaftHttpTransport start(int id, MeterRegistry registry) {
    RaftHttpConfig config =
        RaftHttpConfig.builder(MemberId.of(id), ClusterId.of(1))
            .listenUrls(PeerUrls.of("http://127.0.0.1:0"))
            .laneBytes(1 << 20)
            .recorder(MicrometerRecorder.builder(registry).tags(Tags.of("member", "" + id)).build())
            .build();
    RaftHttpTransport transport = RaftHttpTransport.create(config);
    transport.start().block();
    return transport;
  }

  private static long total(MeterRegistry registry, String name) {
    return registry.find(name).counters().stream().mapToLong(c -> (long) c.count()).sum();
  }
}
