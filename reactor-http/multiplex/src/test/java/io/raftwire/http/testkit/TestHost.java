// Copyright 2026 The Raftwire Authors
// SPDX-License-Identifier: Apache-2.0
package io.raftwire.http.testkit;

import io.raftwire.ClusterId;
import io.raftwire.MemberId;
import io.raftwire.PeerUrl;
import io.raftwire.PeerUrls;
import io.raftwire.TransportEvent;
import io.raftwire.http.config.RaftHttpConfig;
import io.raftwire.http.multiplex.HttpMultiplexTransport;
import io.raftwire.multiplex.GroupMessage;
import io.raftwire.multiplex.HostPeer;
import io.raftwire.multiplex.MultiplexTransport;
import io.raftwire.multiplex.MultiplexTransport.SnapshotReceiver;
import io.raftwire.raftpb.Message;
import java.time.Duration;
import java.util.Collection;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.function.Consumer;
import java.util.stream.Stream;
import reactor.core.publisher.Flux;
import reactor.core.publisher.Mono;

/** A started host of groups. Its member has the same id in every group, which is not the host's. */
public final class TestHost implements AutoCloseable {

  public static final ClusterId HOSTS = ClusterId.of(0x4057);
  public static final long CLUSTER = 0xc1;
  public static final Duration BOUND = Duration.ofSeconds(20);

  // A slow machine must not break a link, nor a hand-written host that sends no link heartbeats.
  private static final Consumer<RaftHttpConfig.Builder> PATIENT =
      config -> config.linkTimeout(Duration.ofMinutes(1)).maxMessageBytes(64 << 20);

  public final MemberId member;
  public final MemberId id;
  public final TestRecorder recorder = new TestRecorder();
  public final MultiplexTransport transport;
  public final Collection<TransportEvent> events;
  public volatile SnapshotReceiver snapshots =
      (host, snapshot, body) -> Mono.error(new IllegalArgumentException("no snapshots here"));

  public TestHost(long member) {
    this(member, config -> {});
  }

  public TestHost(long member, Consumer<RaftHttpConfig.Builder> customizer) {
    this(member, 64 << 20, customizer);
  }

  public TestHost(long member, long memoryBytes, Consumer<RaftHttpConfig.Builder> customizer) {
    this(member, memoryBytes, "", customizer);
  }

  public TestHost(
      long member, long memoryBytes, String name, Consumer<RaftHttpConfig.Builder> customizer) {
    this.member = MemberId.of(member);
    this.id = MemberId.of(0xa0 + member);
    this.transport =
        HttpMultiplexTransport.factory(HOSTS, PATIENT.andThen(customizer))
            .create(
                new MultiplexTransport.Context(
                    id,
                    PeerUrls.of("http://127.0.0.1:0"),
                    recorder,
                    1 << 20,
                    memoryBytes,
                    4,
                    null,
                    Flux::just,
                    (host, snapshot, body) -> snapshots.receive(host, snapshot, body),
                    name));
    this.events = collect(transport.events());
    transport.start().block(BOUND);
  }

  public PeerUrls urls() {
    return transport.advertisedUrls().orElseThrow();
  }

  public PeerUrl url() {
    return urls().urls().get(0);
  }

  public HostPeer add(TestHost other) {
    return transport.addPeer(other.id, other.urls());
  }

  /** Adds the two hosts to each other, and returns the other one once both are connected. */
  public HostPeer join(TestHost other) {
    HostPeer peer = add(other);
    awaitConnected(peer, other.add(this));
    return peer;
  }

  /** Subscribes with unbounded demand, and returns the messages that have arrived so far. */
  public Collection<GroupMessage> receive() {
    return collect(transport.inbound().concatMapIterable(MultiplexTransport.Frame::messages));
  }

  public boolean hasEvent(Class<? extends TransportEvent> type, MemberId peer) {
    return events.stream().anyMatch(event -> type.isInstance(event) && event.peer().equals(peer));
  }

  public static GroupMessage of(long group, Message message) {
    return new GroupMessage(group, CLUSTER, message);
  }

  public static void awaitConnected(HostPeer... peers) {
    Await.until("all peers are connected", () -> Stream.of(peers).allMatch(HostPeer::isConnected));
  }

  /** Subscribes with unbounded demand, and returns what has been emitted so far. */
  static <T> Collection<T> collect(Flux<T> flux) {
    Collection<T> items = new ConcurrentLinkedQueue<>();
    flux.subscribe(items::add);
    return items;
  }

  @Override
  public void close() {
    transport.stop().block(BOUND);
  }
}
