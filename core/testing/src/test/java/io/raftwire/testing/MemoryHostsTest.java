// Copyright 2026 The Raftwire Authors
// SPDX-License-Identifier: Apache-2.0
package io.raftwire.testing;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import com.google.protobuf.ByteString;
import io.raftwire.MemberId;
import io.raftwire.PeerUrls;
import io.raftwire.RaftwireException;
import io.raftwire.SendOutcome;
import io.raftwire.TransportRecorder;
import io.raftwire.UnknownPeerException;
import io.raftwire.multiplex.GroupMessage;
import io.raftwire.multiplex.HostPeer;
import io.raftwire.multiplex.MultiplexTransport;
import io.raftwire.multiplex.MultiplexTransport.Frame;
import io.raftwire.raftpb.Message;
import io.raftwire.raftpb.MessageType;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.Test;
import reactor.core.publisher.Flux;
import reactor.core.publisher.Mono;
import reactor.test.StepVerifier;

class MemoryHostsTest {

  private static final ByteString PING = ByteString.copyFromUtf8("ping");
  private static final MemberId ONE = MemberId.of(1);
  private static final MemberId TWO = MemberId.of(2);
  private static final GroupMessage HEARTBEAT = message(7, MessageType.MsgHeartbeat);
  private static final Duration TIMEOUT = Duration.ofMinutes(1);

  private final MemoryNetwork network = new MemoryNetwork();
  private final List<GroupMessage> snapshots = new ArrayList<>();
  private final MultiplexTransport one = host(1);
  private final MultiplexTransport two = host(2);
  private final HostPeer peer = one.addPeer(TWO, urls(2));
  private final List<Frame> received = new ArrayList<>();

  private static GroupMessage message(long group, MessageType type) {
    return new GroupMessage(
        group, 5, Message.newBuilder().setType(type).setFrom(1).setTo(2).build());
  }

  private static Frame frame(MemberId host, GroupMessage message) {
    return new Frame(host, List.of(message));
  }

  private static PeerUrls urls(long host) {
    return PeerUrls.of("http://host" + host + ":1");
  }

  private MultiplexTransport host(long id) {
    MultiplexTransport host =
        network.multiplex(
            new MultiplexTransport.Context(
                MemberId.of(id),
                urls(id),
                TransportRecorder.noop(),
                1024,
                1024,
                1,
                null,
                Flux::just,
                (from, snapshot, body) ->
                    snapshot.group() == 7
                        ? Mono.fromRunnable(() -> snapshots.add(snapshot))
                        : Mono.error(new IllegalArgumentException("no such group")),
                ""));
    host.start().block();
    return host;
  }

  private Mono<ByteString> ping() {
    return one.request(urls(2).urls().get(0), PING).single();
  }

  @Test
  void framesWaitForDemandAndKeepTheirOrder() {
    GroupMessage proposal = message(8, MessageType.MsgProp);
    peer.send(Flux.just(proposal, HEARTBEAT)).block();

    StepVerifier.create(two.inbound(), 1)
        .expectNext(frame(ONE, proposal))
        .thenRequest(1)
        .expectNext(frame(ONE, HEARTBEAT))
        .then(() -> two.stop().block())
        .expectComplete()
        .verify(TIMEOUT);
  }

  @Test
  void aHostThatHasConnectedByItselfIsAPeer() {
    one.inbound().subscribe(received::add);
    HostPeer back = two.findPeer(ONE).orElseThrow();

    assertThat(back.offer(HEARTBEAT)).isEqualTo(SendOutcome.QUEUED);
    assertThat(received).containsExactly(frame(TWO, HEARTBEAT));
    assertThat(two.addPeer(ONE, urls(1))).isSameAs(back);
    assertThat(two.findPeer(MemberId.of(3))).isEmpty();
  }

  @Test
  void aHostIsFoundAtTheUrlThatHasItsId() {
    host(3).inbound().subscribe(received::add);
    one.addPeer(TWO, urls(3));
    assertThat(peer.offer(HEARTBEAT)).isEqualTo(SendOutcome.FULL);

    one.addPeer(TWO, PeerUrls.of("http://host3:1", "http://host2:1"));
    assertThat(peer.offer(HEARTBEAT)).isEqualTo(SendOutcome.QUEUED);
    assertThat(received).isEmpty();
    assertThat(two.inbound().blockFirst(TIMEOUT)).isEqualTo(frame(ONE, HEARTBEAT));
  }

  @Test
  void eventsReportAPartitionAndAStoppedHost() {
    List<String> events = new ArrayList<>();
    two.inbound().subscribe(received::add);
    one.events().subscribe(event -> events.add(event.getClass().getSimpleName()));
    events.clear();

    network.partition(ONE, MemberId.of(3));
    assertThat(peer.offer(HEARTBEAT)).isEqualTo(SendOutcome.QUEUED);
    assertThat(ping().block()).isEqualTo(PING);
    network.partition(TWO);
    assertThat(peer.offer(HEARTBEAT)).isEqualTo(SendOutcome.FULL);
    assertThatThrownBy(() -> ping().block()).isInstanceOf(RaftwireException.class);
    network.heal();
    two.stop().block();

    assertThat(received).hasSize(1);
    assertThat(events)
        .containsExactly(
            "PeerInactive", "PeerUnreachable", "PeerActive", "PeerInactive", "PeerUnreachable");
  }

  @Test
  void aPublisherWaitsForTheConnectionAndFailsAfterTheRemoval() {
    two.inbound().subscribe(received::add);
    network.partition(TWO);
    StepVerifier.withVirtualTime(() -> peer.send(Mono.just(HEARTBEAT)))
        .expectSubscription()
        .expectNoEvent(Duration.ofSeconds(1))
        .then(network::heal)
        .thenAwait(Duration.ofSeconds(1))
        .expectComplete()
        .verify(TIMEOUT);
    assertThat(received).containsExactly(frame(ONE, HEARTBEAT));

    StepVerifier.create(peer.send(Flux.never()))
        .then(() -> one.removePeer(TWO))
        .expectError(UnknownPeerException.class)
        .verify(TIMEOUT);
    assertThatThrownBy(() -> peer.send(Mono.just(HEARTBEAT)).block())
        .isInstanceOf(UnknownPeerException.class);
    assertThat(peer.offer(HEARTBEAT)).isEqualTo(SendOutcome.UNKNOWN_PEER);
  }

  @Test
  void theSenderOfARefusedSnapshotGetsTheReason() {
    GroupMessage snapshot = message(7, MessageType.MsgSnap);
    one.sendSnapshot(TWO, snapshot, Flux.empty()).block();
    Mono<Void> refused = one.sendSnapshot(TWO, message(8, MessageType.MsgSnap), Flux.empty());

    assertThatThrownBy(refused::block).hasMessageContaining("no such group");
    assertThat(snapshots).containsExactly(snapshot);
  }
}
