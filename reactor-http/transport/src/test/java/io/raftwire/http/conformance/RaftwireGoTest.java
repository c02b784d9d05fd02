// Copyright 2026 The Raftwire Authors
// SPDX-License-Identifier: Apache-2.0
package io.raftwire.http.conformance;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import com.google.protobuf.ByteString;
import io.raftwire.DropReason;
import io.raftwire.LinkException;
import io.raftwire.MemberId;
import io.raftwire.MessageClass;
import io.raftwire.Payloads;
import io.raftwire.PeerChannel;
import io.raftwire.RaftTransport;
import io.raftwire.http.testkit.Await;
import io.raftwire.http.testkit.GoPeer;
import io.raftwire.http.testkit.RaftwirePeer;
import io.raftwire.http.testkit.TestMessages;
import io.raftwire.http.testkit.TestPeer;
import io.raftwire.http.testkit.TestRecorder;
import io.raftwire.http.testkit.TestRecorder.Drop;
import io.raftwire.raftpb.Message;
import io.raftwire.raftpb.MessageType;
import io.raftwire.testkit.TcpProxy;
import java.io.IOException;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;
import reactor.core.publisher.Mono;

/**
 * Raftwire on the left, etcd's own transport on the right. Raftwire has compression on, which etcd
 * must never see.
 */
@Tag("interop")
class RaftwireGoTest extends TransportConformanceTest {

  @Override
  TestPeer newLeft(TestPeer.Spec spec) {
    return new RaftwirePeer(spec, config -> RaftwirePeer.besideEtcd(config).compression(true));
  }

  @Override
  TestPeer newRight(TestPeer.Spec spec) {
    return new GoPeer(spec);
  }

  /**
   * A difference: rafthttp applies no back-pressure when Raft lags. It keeps reading, queues 4096
   * messages and drops the rest. The link stays up.
   */
  @Test
  void aPausedGoReaderDropsMessagesBeyondItsQueue() {
    int count = 10_000;
    GoPeer go = (GoPeer) right();
    go.pauseReading();
    for (int i = 0; i < count; i++) {
      send(left(), go, TestMessages.numbered(left().id(), go.id(), i));
    }
    // Besides the queued messages, Raft holds one.
    Await.until("the rest is dropped", () -> go.receiveDrops() == count - 4097);
    assertThat(go.connected(left().id())).isTrue();
    assertThat(left().connected(go.id())).isTrue();
    go.resumeReading();
    Await.until("the queued messages are delivered", () -> go.received().size() == 4097);
    assertThat(left().reportedDrops()).isZero();
    assertThat(left().unreachableReports()).isZero();
  }

  @Test
  void payloadsAreDroppedFromAStreamThatEtcdReads() {
    RaftwirePeer member = (RaftwirePeer) left();
    MemberId etcd = right().id();
    member.send(Payloads.bulk(etcd, ByteString.EMPTY));
    member.send(Payloads.urgent(etcd, ByteString.EMPTY));
    member.send(TestMessages.append(member.id(), etcd, 1, 1, ByteString.EMPTY));
    member.send(TestMessages.numbered(member.id(), etcd, 1));

    Await.until("the later messages have arrived", () -> right().received().size() >= 2);
    assertThat(right().received())
        .map(Message::getType)
        .containsExactlyInAnyOrder(MessageType.MsgApp, MessageType.MsgAppResp);
    assertThat(member.records(etcd).drops)
        .containsExactlyInAnyOrder(
            new Drop(PeerChannel.MSGAPP, MessageClass.BULK, DropReason.PAYLOAD_FOR_ETCD, 1),
            new Drop(PeerChannel.MESSAGE, MessageClass.URGENT, DropReason.PAYLOAD_FOR_ETCD, 1));
  }

  @Test
  void etcdRefusesAPostedPayload() throws IOException {
    RaftwirePeer member = (RaftwirePeer) start(newLeft(spec(3)));
    member.addRemote(right().id(), right().url());
    member.send(Payloads.urgent(right().id(), ByteString.EMPTY));

    TestRecorder.PeerRecords records = member.records(right().id());
    Await.until(
        "the POST has a result",
        () -> records.dropped.get() + records.sent.get(PeerChannel.PIPELINE).get() == 1);
    assertThat(records.drops).map(Drop::reason).containsExactly(DropReason.POST_FAILED);
    assertThat(right().received()).isEmpty();
  }

  @ParameterizedTest
  @ValueSource(booleans = {true, false})
  void etcdRefusesASnapshotWithAPayload(boolean hasBody) {
    RaftTransport transport = ((RaftwirePeer) left()).transport();
    Message snapshot = Payloads.snapshot(right().id(), 7, ByteString.EMPTY);
    Mono<Void> sending =
        hasBody ? transport.sendSnapshot(snapshot, Mono.empty()) : transport.sendSnapshot(snapshot);

    assertThatThrownBy(sending::block)
        .isInstanceOf(LinkException.class)
        .hasMessageContaining("only Raftwire accepts");
    assertThat(right().received()).isEmpty();
    assertThat(right().saved()).isEmpty();
  }

  /** The member's streams come from Raftwire, but its URL leads to etcd, as after a replacement. */
  @Test
  void etcdRefusesACompressedSnapshot() throws IOException {
    TestPeer member = start(newLeft(spec(3)));
    TestPeer twin = start(newLeft(spec(right().id().value())));
    try (TcpProxy proxy = new TcpProxy(twin.port())) {
      member.addPeer(twin.id(), proxy.url());
      twin.addPeer(member.id(), member.url());
      awaitConnected(member, twin);
      proxy.target(right().port());
      Message snapshot =
          Payloads.snapshot(twin.id(), 7, ByteString.EMPTY).toBuilder().clearContext().build();

      assertThatThrownBy(() -> member.sendSnapshot(snapshot, 0, false).join())
          .hasMessageContaining("only Raftwire accepts");
      assertThat(right().received()).isEmpty();
    }
  }
}
