// Copyright 2026 The Raftwire Authors
// SPDX-License-Identifier: Apache-2.0
package io.raftwire.testing;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import com.google.protobuf.ByteString;
import io.netty.buffer.ByteBuf;
import io.netty.buffer.Unpooled;
import io.raftwire.ClusterId;
import io.raftwire.LinkException;
import io.raftwire.MemberId;
import io.raftwire.Peer;
import io.raftwire.PeerUrls;
import io.raftwire.RaftTransport;
import io.raftwire.SendOutcome;
import io.raftwire.SnapshotStore;
import io.raftwire.TransportEvent;
import io.raftwire.TransportFactory;
import io.raftwire.TransportRecorder;
import io.raftwire.TransportStoppedException;
import io.raftwire.UnknownPeerException;
import io.raftwire.faults.FaultyTransport;
import io.raftwire.raftpb.Message;
import io.raftwire.raftpb.MessageType;
import io.raftwire.raftpb.Snapshot;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;
import reactor.core.publisher.Mono;

/** The transports of single members. Everything happens on the test's thread. */
class MemoryTransportsTest {

  private static final MemberId ONE = MemberId.of(1);
  private static final MemberId TWO = MemberId.of(2);
  private static final Message SNAPSHOT =
      message(MessageType.MsgSnap, 1, 2).toBuilder()
          .setSnapshot(Snapshot.newBuilder().setData(ByteString.copyFrom(new byte[2000])))
          .build();

  private final MemoryNetwork network = new MemoryNetwork();
  private final RaftTransport one = network.transport(ONE, urls(ONE));
  private final RaftTransport two = network.transport(TWO, urls(TWO));

  @ParameterizedTest
  @ValueSource(booleans = {false, true})
  void aSnapshotInItsMessageArrivesAtOnceWithoutAStore(boolean faulty) {
    connect(one, two);
    List<Message> received = inbound(two);
    RaftTransport sender = faulty ? FaultyTransport.over(one) : one;
    Mono<Void> transfer = sender.sendSnapshot(SNAPSHOT.toBuilder().clearFrom().build());
    assertThat(received).isEmpty();

    assertThat(transfer.toFuture()).isCompleted();

    assertThat(received).containsExactly(SNAPSHOT);
  }

  @ParameterizedTest
  @ValueSource(booleans = {true, false})
  void aSnapshotAboveEitherLimitIsRefused(boolean ownLimit) {
    RaftTransport sender = limited(ONE, ownLimit ? 1000 : 5000);
    RaftTransport receiver = limited(TWO, ownLimit ? 5000 : 1000);
    connect(sender, receiver);

    assertThatThrownBy(sender.sendSnapshot(SNAPSHOT)::block)
        .isInstanceOf(LinkException.class)
        .hasMessageContainingAll(
            SNAPSHOT.getSerializedSize() + " bytes", "1000", "raise maxMessageBytes", "as a file");
    assertThat(inbound(receiver)).isEmpty();
  }

  @Test
  void aSnapshotFailsWithTheErrorsOfTheContract() {
    Mono<Void> transfer = one.sendSnapshot(SNAPSHOT);
    assertThatThrownBy(transfer::block).isInstanceOf(TransportStoppedException.class);
    one.start().block();
    assertThatThrownBy(transfer::block).isInstanceOf(UnknownPeerException.class);
    one.addPeer(TWO, urls(TWO));
    assertThatThrownBy(transfer::block).isInstanceOf(LinkException.class);
    assertThatThrownBy(one.sendSnapshot(message(MessageType.MsgApp, 1, 2))::block)
        .isInstanceOf(IllegalArgumentException.class);
  }

  @Test
  void aBodyGoesToTheStore() {
    List<Integer> saved = new ArrayList<>();
    SnapshotStore store =
        (snapshot, body) -> body.map(ByteBuf::readableBytes).doOnNext(saved::add).count();
    RaftTransport receiver = network.transport(TWO, urls(TWO), store);
    connect(one, receiver);

    one.sendSnapshot(SNAPSHOT, Mono.just(Unpooled.wrappedBuffer(new byte[1]))).block();

    assertThat(saved).containsExactly(1);
    assertThat(inbound(receiver)).containsExactly(SNAPSHOT);
  }

  /** A from of 0 means the sender, and a forwarded proposal names another member. */
  @ParameterizedTest
  @ValueSource(longs = {0, 1, 3})
  void aMemberWithoutPeersCanRespondToTheSender(long from) {
    connect(one, two);
    one.offer(message(MessageType.MsgProp, from, 2));
    assertThat(inbound(two)).map(Message::getFrom).containsExactly(from == 0 ? 1 : from);
    Message response = message(MessageType.MsgAppResp, 2, 1);

    assertThat(two.offer(response)).isEqualTo(SendOutcome.QUEUED);

    assertThat(inbound(one)).containsExactly(response);
  }

  @ParameterizedTest
  @ValueSource(booleans = {false, true})
  void aRemovedMemberThatSendsLearnsOfItsRemoval(boolean snapshot) {
    connect(one, two);
    two.removedMembers(ONE::equals);
    List<TransportEvent> events = events(one);

    if (snapshot) {
      assertThatThrownBy(one.sendSnapshot(SNAPSHOT)::block).isInstanceOf(LinkException.class);
    } else {
      one.offer(message(MessageType.MsgVote, 1, 2));
    }

    assertThat(events).singleElement().isInstanceOf(TransportEvent.MemberRemoved.class);
    assertThat(inbound(two)).isEmpty();
  }

  @ParameterizedTest
  @ValueSource(
      strings = {"add one two", "add two one", "two add one", "one two add", "two one add move"})
  void aRemovedMemberThatDialsLearnsOfItsRemoval(String steps) {
    two.removedMembers(ONE::equals);
    List<TransportEvent> events = events(one);

    for (String step : steps.split(" ", -1)) {
      switch (step) {
        case "add" -> one.addPeer(TWO, urls(steps.endsWith("move") ? MemberId.of(3) : TWO));
        case "move" -> one.updatePeer(TWO, urls(TWO));
        case "one" -> one.start().block();
        default -> two.start().block();
      }
    }

    assertThat(events).singleElement().isInstanceOf(TransportEvent.MemberRemoved.class);
  }

  private RaftTransport limited(MemberId id, long maxMessageBytes) {
    return network.create(
        new TransportFactory.Context(
            id,
            ClusterId.of(1),
            urls(id),
            SnapshotStore.refusing(),
            TransportRecorder.noop(),
            maxMessageBytes,
            null,
            null));
  }

  @ParameterizedTest
  @ValueSource(booleans = {false, true})
  void aRemovalFailsRunningAndLaterPublishers(boolean faulty) {
    connect(one, two);
    RaftTransport sender = faulty ? FaultyTransport.over(one) : one;
    Peer peer = sender.peer(TWO);
    CompletableFuture<Void> running = peer.send(Mono.never()).toFuture();

    sender.removePeer(TWO);

    assertThat(sender.findPeer(TWO)).isEmpty();
    assertThatThrownBy(() -> running.join()).hasCauseInstanceOf(UnknownPeerException.class);
    sender.addPeer(TWO, urls(TWO));
    assertThatThrownBy(peer.send(Mono.empty())::block).isInstanceOf(UnknownPeerException.class);
    assertThat(sender.peer(TWO).send(Mono.empty()).toFuture()).isCompleted();
  }

  @Test
  void aMessageWithoutARecipientGoesToThePeer() {
    connect(one, two);
    List<Message> received = inbound(two);
    one.peer(TWO).send(Mono.just(message(MessageType.MsgApp, 0, 0))).block();
    assertThat(received).containsExactly(message(MessageType.MsgApp, 1, 2));
  }

  @Test
  void aPartitionAppliesToAMessageWithoutARecipient() {
    connect(one, two);
    List<Message> received = inbound(two);
    FaultyTransport faulty = FaultyTransport.over(one);
    faulty.partitionTo(TWO);
    faulty.peer(TWO).send(Mono.just(message(MessageType.MsgApp, 0, 0))).block();
    assertThat(received).isEmpty();
  }

  private static void connect(RaftTransport sender, RaftTransport receiver) {
    sender.addPeer(receiver.id(), urls(receiver.id()));
    Mono.when(sender.start(), receiver.start()).block();
  }

  private static List<Message> inbound(RaftTransport transport) {
    List<Message> messages = new ArrayList<>();
    transport.inbound().subscribe(messages::add);
    return messages;
  }

  private static List<TransportEvent> events(RaftTransport transport) {
    List<TransportEvent> events = new ArrayList<>();
    transport.events().subscribe(events::add);
    return events;
  }

  private static PeerUrls urls(MemberId id) {
    return PeerUrls.of("http://member" + id + ":1");
  }

  private static Message message(MessageType type, long from, long to) {
    return Message.newBuilder().setType(type).setFrom(from).setTo(to).build();
  }
}
