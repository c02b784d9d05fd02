// Copyright 2026 The Raftwire Authors
// SPDX-License-Identifier: Apache-2.0
package io.raftwire.simulation.internal.network;

import static org.assertj.core.api.Assertions.assertThat;

import io.netty.buffer.ByteBuf;
import io.netty.buffer.Unpooled;
import io.raftwire.LinkException;
import io.raftwire.LinkFailure;
import io.raftwire.MemberId;
import io.raftwire.SendOutcome;
import io.raftwire.TransportRecorder;
import io.raftwire.multiplex.GroupMessage;
import io.raftwire.multiplex.HostPeer;
import io.raftwire.multiplex.MultiplexTransport;
import io.raftwire.multiplex.MultiplexTransport.Frame;
import io.raftwire.raftpb.Message;
import io.raftwire.raftpb.MessageType;
import io.raftwire.simulation.internal.kernel.RunSettings;
import io.raftwire.simulation.internal.kernel.SimulatedProcess;
import io.raftwire.simulation.internal.kernel.SimulationLoop;
import java.util.ArrayList;
import java.util.List;
import java.util.stream.LongStream;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import reactor.core.publisher.Mono;

class SimulatedMultiplexTest {

  private static final MemberId ONE = MemberId.of(1);
  private static final MemberId TWO = MemberId.of(2);

  private final SimulationLoop loop = new SimulationLoop(1, null);
  private final RunSettings settings = RunSettings.forHosts(loop);
  private final Network network = new Network(loop, settings, (message, group) -> {});
  private final MultiplexTransport one = host(ONE);
  private final MultiplexTransport two = host(TWO);
  private final HostPeer peer = one.addPeer(TWO, Network.urls(TWO, 1));

  private MultiplexTransport host(MemberId id) {
    MultiplexTransport host =
        new SimulatedMultiplex(
            network,
            new SimulatedProcess(loop, id.toString(), settings),
            new MultiplexTransport.Context(
                id,
                Network.urls(id, 1),
                TransportRecorder.noop(),
                1024,
                1024,
                1,
                null,
                null,
                (from, snapshot, body) -> body.doOnNext(ByteBuf::release).then(),
                ""));
    host.start().block();
    return host;
  }

  private static GroupMessage message(long group, MessageType type) {
    return new GroupMessage(group, 5, Message.newBuilder().setType(type).build());
  }

  private void settle() {
    loop.run(30 * settings.electionTimeout);
    assertThat(loop.failed()).isFalse();
  }

  @BeforeEach
  void connect() {
    network.faulty = false;
    settle();
  }

  @Test
  void messagesArriveInOrderAndSomeShareAFrame() {
    List<Frame> frames = new ArrayList<>();
    two.inbound().subscribe(frames::add);
    List<GroupMessage> sent =
        LongStream.range(0, 100).mapToObj(group -> message(group, MessageType.MsgApp)).toList();
    sent.forEach(peer::offer);
    settle();

    assertThat(frames).hasSizeLessThan(100).flatMap(Frame::messages).isEqualTo(sent);
    assertThat(two.findPeer(ONE).orElseThrow().isConnected()).isTrue();
  }

  @Test
  void eventsReportABrokenLinkAPartitionAndAStoppedHost() {
    List<String> events = new ArrayList<>();
    one.events().subscribe(event -> events.add(event.getClass().getSimpleName()));
    network.link(ONE, TWO).broken = true;
    settle();
    network.link(ONE, TWO).blocked = true;
    settle();
    assertThat(peer.offer(message(0, MessageType.MsgApp))).isEqualTo(SendOutcome.FULL);
    network.link(ONE, TWO).blocked = false;
    settle();
    two.stop().block();
    settle();

    assertThat(String.join(" ", events) + " ")
        .isEqualTo("PeerActive PeerInactive PeerUnreachable ".repeat(3));
  }

  @Test
  void aTransferBeyondTheLimitIsRefusedAsBusy() {
    List<Object> results = new ArrayList<>();
    for (int group = 0; group < 2; group++) {
      one.sendSnapshot(
              TWO,
              message(group, MessageType.MsgSnap),
              Mono.just(Unpooled.wrappedBuffer(new byte[9])))
          .subscribe(
              null,
              error -> results.add(((LinkException) error).failure().reason()),
              () -> results.add("sent"));
    }
    settle();

    assertThat(results).containsExactly(LinkFailure.Reason.BUSY, "sent");
  }
}
