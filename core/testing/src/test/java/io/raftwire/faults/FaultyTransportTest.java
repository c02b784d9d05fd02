// Copyright 2026 The Raftwire Authors
// SPDX-License-Identifier: Apache-2.0
package io.raftwire.faults;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatIllegalArgumentException;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.assertj.core.api.Assertions.within;

import io.raftwire.Delivery;
import io.raftwire.LinkException;
import io.raftwire.MemberId;
import io.raftwire.MemoryTransport;
import io.raftwire.MemoryTransport.Post;
import io.raftwire.Peer;
import io.raftwire.PeerUrls;
import io.raftwire.RaftTransport.Selection;
import io.raftwire.SendOutcome;
import io.raftwire.UnknownPeerException;
import io.raftwire.raftpb.Message;
import io.raftwire.raftpb.MessageType;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Random;
import java.util.concurrent.TimeUnit;
import java.util.function.Consumer;
import java.util.function.Function;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;
import reactor.core.publisher.Flux;
import reactor.core.publisher.Mono;
import reactor.test.StepVerifier;
import reactor.test.scheduler.VirtualTimeScheduler;

@Timeout(value = 10, unit = TimeUnit.SECONDS)
class FaultyTransportTest {

  private static final MemberId TWO = MemberId.of(2);
  private static final MemberId THREE = MemberId.of(3);

  private final MemoryTransport transport = new MemoryTransport();
  private final VirtualTimeScheduler time = VirtualTimeScheduler.create();
  private final FaultyTransport network = FaultyTransport.over(transport, time, new Random(7));

  FaultyTransportTest() {
    transport.addPeer(TWO, PeerUrls.of("http://two:2380"));
    transport.addPeer(THREE, PeerUrls.of("http://three:2380"));
  }

  // ---- partitions

  @Test
  void delegatesWithoutFaults() {
    network.offer(to(TWO, 1));
    assertThat(sent()).containsExactly(1L);
    transport.outcome = SendOutcome.FULL;
    assertThat(network.offer(to(TWO, 2))).isEqualTo(SendOutcome.FULL);
    assertThat(network.id()).isEqualTo(transport.id());
    assertThat(network.clusterId()).isEqualTo(transport.clusterId());
    assertThat(network.peer(TWO).urls()).isEqualTo(transport.peer(TWO).urls());
    assertThat(network.peers()).extracting(Peer::id).containsExactly(TWO, THREE);
    assertThatThrownBy(() -> network.peer(MemberId.of(9))).isInstanceOf(UnknownPeerException.class);
  }

  @Test
  void aPartitionBlocksBothDirectionsOfOnePeer() {
    List<Long> arrived = arrivals();
    network.partition(TWO);
    assertThat(network.offer(to(TWO, 1))).isEqualTo(SendOutcome.QUEUED);
    network.offer(to(THREE, 2));
    transport.receive(from(TWO, 3));
    transport.receive(from(THREE, 4));
    assertThat(sent()).containsExactly(2L);
    assertThat(arrived).containsExactly(4L);
    assertThat(network.partitionedPeers()).containsExactly(TWO);
    assertThat(network.peer(TWO).activeSince()).isEmpty();
    assertThat(network.peer(THREE).activeSince()).isPresent();

    network.heal(TWO);
    assertThat(network.partitionedPeers()).isEmpty();
    network.offer(to(TWO, 5));
    transport.receive(from(TWO, 6));
    assertThat(sent()).containsExactly(2L, 5L);
    assertThat(arrived).containsExactly(4L, 6L);
  }

  @Test
  void aCutCanWorkOneWay() {
    List<Long> arrived = arrivals();
    network.partitionTo(TWO);
    network.partitionFrom(THREE);
    network.offer(to(TWO, 1));
    network.offer(to(THREE, 2));
    transport.receive(from(TWO, 3));
    transport.receive(from(THREE, 4));
    assertThat(sent()).containsExactly(2L);
    assertThat(arrived).containsExactly(3L);
  }

  @Test
  void pauseIsolatesFromAllPeersAndKeepsPartitions() {
    List<Long> arrived = arrivals();
    network.partitionTo(TWO);
    network.pause();
    network.offer(to(THREE, 1));
    transport.receive(from(THREE, 2));
    network.resume();
    network.offer(to(TWO, 3));
    network.offer(to(THREE, 4));
    transport.receive(from(THREE, 5));
    assertThat(sent()).containsExactly(4L);
    assertThat(arrived).containsExactly(5L);
  }

  @Test
  void aPartitionAlsoBlocksSendsThroughPeer() {
    Peer two = network.peer(TWO);
    network.partitionTo(TWO);
    Flux<Message> messages =
        Flux.range(2, 3)
            .map(
                index -> {
                  if (index == 4) {
                    network.heal(TWO);
                  }
                  return to(TWO, index);
                });
    StepVerifier.create(two.send(messages)).verifyComplete();
    assertThat(sent()).containsExactly(4L);
  }

  // ---- inbound

  @Test
  void aPostFromAPartitionedPeerFails() {
    arrivals();
    Message proposal = from(TWO, 1).toBuilder().setType(MessageType.MsgProp).build();
    for (Message message : List.of(from(TWO, 1), proposal)) {
      network.partitionFrom(TWO);
      assertThat(transport.receive(message).response).contains(LinkException.class.getName());
      network.heal(TWO);
      assertThat(transport.receive(message).response).isEqualTo("taken");
    }
  }

  @Test
  void blockedMessagesDoNotConsumeDemand() {
    network.partitionFrom(TWO);
    List<Post> posts = new ArrayList<>();
    StepVerifier.create(network.deliveries(Selection.ALL).map(Delivery::message), 0)
        .then(() -> List.of(TWO, THREE, TWO, THREE).forEach(id -> posts.add(receive(id))))
        .then(() -> assertThat(transport.requested).isZero())
        .thenRequest(1)
        .expectNext(from(THREE, 1))
        .then(() -> assertThat(transport.requested).isEqualTo(2))
        .then(() -> assertThat(posts.get(2).response).isNull())
        .thenRequest(1)
        .expectNext(from(THREE, 1))
        .then(() -> assertThat(transport.requested).isEqualTo(4))
        .thenCancel()
        .verify();
    assertThat(posts.get(3).response).as("for the subscriber to say").isNull();
  }

  // ---- snapshots

  @Test
  void everySnapshotVariantFailsOnAPartitionedLink() {
    Message snapshot = to(TWO, 1).toBuilder().setType(MessageType.MsgSnap).build();
    List<Function<FaultyTransport, Mono<Void>>> forms =
        List.of(
            over -> over.sendSnapshot(snapshot),
            over -> over.sendSnapshot(snapshot, Flux.empty()),
            over -> over.sendSnapshot(snapshot, Path.of("db")));
    for (Function<FaultyTransport, Mono<Void>> form : forms) {
      transport.transfers.clear();
      StepVerifier.create(form.apply(network))
          .then(() -> network.partition(THREE))
          .then(() -> transport.transfers.get(0).end.tryEmitEmpty())
          .verifyComplete();
      for (Consumer<MemberId> cut :
          List.<Consumer<MemberId>>of(network::partitionTo, network::partitionFrom)) {
        StepVerifier.create(form.apply(network))
            .then(() -> cut.accept(TWO))
            .verifyError(LinkException.class);
        StepVerifier.create(form.apply(network)).verifyError(LinkException.class);
        network.heal(TWO);
      }
      StepVerifier.create(form.apply(network))
          .then(network::pause)
          .verifyError(LinkException.class);
      network.resume();
      network.heal(THREE);
      assertThat(transport.transfers).hasSize(4);
      assertThat(transport.transfers.stream().filter(transfer -> transfer.cancelled)).hasSize(3);

      network.faults(TWO, Faults.none().withDrop(1).withTypes(MessageType.MsgSnap));
      StepVerifier.create(form.apply(network)).verifyError(LinkException.class);
      network.faults(TWO, Faults.none());
    }
  }

  // ---- faults

  @Test
  void dropsAndDuplicatesWithTheConfiguredProbability() {
    network.faults(Faults.none().withDrop(0.2));
    network.faults(THREE, Faults.none().withDuplicate(0.1));
    for (int i = 0; i < 10_000; i++) {
      network.offer(to(TWO, 2));
      network.offer(to(THREE, 3));
    }
    time.advanceTime();
    assertThat(sent().stream().filter(index -> index == 2).count()).isCloseTo(8_000, within(200L));
    assertThat(sent().stream().filter(index -> index == 3).count()).isCloseTo(11_000, within(200L));
  }

  @Test
  void theSameSeedHitsTheSameMessages() {
    List<List<Long>> runs = new ArrayList<>();
    for (int seed : new int[] {1, 1, 2}) {
      MemoryTransport below = new MemoryTransport();
      FaultyTransport seeded = FaultyTransport.over(below, time, new Random(seed));
      seeded.faults(Faults.none().withDrop(0.5));
      for (int i = 0; i < 100; i++) {
        seeded.offer(to(TWO, i));
      }
      runs.add(below.sent.stream().map(Message::getIndex).toList());
    }
    assertThat(runs.get(1)).isEqualTo(runs.get(0)).isNotEqualTo(runs.get(2));
  }

  @Test
  void aDelayKeepsTheOrder() {
    network.faults(TWO, Faults.none().withDelay(Duration.ofMillis(20)));
    assertThat(network.offer(to(TWO, 1))).isEqualTo(SendOutcome.QUEUED);
    network.offer(to(TWO, 2));
    time.advanceTimeBy(Duration.ofMillis(10));
    network.peer(TWO).send(Flux.just(to(TWO, 3))).block();
    time.advanceTimeBy(Duration.ofMillis(9));
    assertThat(sent()).isEmpty();
    time.advanceTimeBy(Duration.ofMillis(1));
    assertThat(sent()).containsExactly(1L, 2L);
    time.advanceTimeBy(Duration.ofMillis(10));
    assertThat(sent()).containsExactly(1L, 2L, 3L);
  }

  @Test
  void messagesOvertakeEachOther() {
    network.faults(
        TWO, Faults.none().withDelay(Duration.ofMillis(5)).withReorder(Duration.ofMillis(10)));
    for (int i = 0; i < 100; i++) {
      network.offer(to(TWO, i));
    }
    time.advanceTimeBy(Duration.ofMillis(5));
    assertThat(sent()).hasSizeLessThan(20);
    time.advanceTimeBy(Duration.ofMillis(10));
    assertThat(sent()).hasSize(100).doesNotHaveDuplicates();
    assertThat(sent()).isNotEqualTo(sent().stream().sorted().toList());
  }

  @Test
  void aPartitionDropsDelayedMessages() {
    network.faults(Faults.none().withDelay(Duration.ofMillis(20)));
    network.offer(to(TWO, 1));
    network.offer(to(THREE, 2));
    network.partition(TWO);
    time.advanceTimeBy(Duration.ofMillis(20));
    assertThat(sent()).containsExactly(2L);
  }

  @Test
  void faultsCanBeForSomeTypesOnly() {
    network.faults(
        TWO, Faults.none().withDrop(1).withTypes(MessageType.MsgVote, MessageType.MsgPreVote));
    network.offer(to(TWO, 1).toBuilder().setType(MessageType.MsgVote).build());
    network.offer(to(TWO, 2));
    assertThat(sent()).containsExactly(2L);
  }

  @ParameterizedTest
  @ValueSource(doubles = {-0.1, 1.1, Double.NaN})
  void anInvalidProbabilityIsRejected(double share) {
    assertThatIllegalArgumentException()
        .isThrownBy(() -> Faults.none().withDrop(share))
        .withMessage("drop: " + share + " (expected: 0 to 1)");
    assertThatIllegalArgumentException()
        .isThrownBy(() -> Faults.none().withDuplicate(share))
        .withMessage("duplicate: " + share + " (expected: 0 to 1)");
  }

  @Test
  void aNegativeTimeIsRefused() {
    Duration past = Duration.ofMillis(-1);
    assertThatIllegalArgumentException().isThrownBy(() -> Faults.none().withDelay(past));
    assertThatIllegalArgumentException()
        .isThrownBy(() -> Faults.none().withReorder(past))
        .withMessage("reorder: PT-0.001S (expected: 0 or more)");
  }

  // ---- helpers

  private List<Long> sent() {
    return transport.sent.stream().map(Message::getIndex).toList();
  }

  private List<Long> arrivals() {
    List<Long> indexes = new ArrayList<>();
    network.inbound().subscribe(message -> indexes.add(message.getIndex()));
    return indexes;
  }

  private Post receive(MemberId from) {
    return transport.receive(from(from, 1));
  }

  private static Message to(MemberId peer, long index) {
    return Message.newBuilder()
        .setType(MessageType.MsgApp)
        .setFrom(1)
        .setTo(peer.value())
        .setIndex(index)
        .build();
  }

  private static Message from(MemberId peer, long index) {
    return to(MemberId.of(1), index).toBuilder().setFrom(peer.value()).build();
  }
}
