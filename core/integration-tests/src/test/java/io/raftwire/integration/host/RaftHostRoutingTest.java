// Copyright 2026 The Raftwire Authors
// SPDX-License-Identifier: Apache-2.0
package io.raftwire.integration.host;

import static io.raftwire.integration.testkit.ClusterFixture.assertFails;
import static io.raftwire.integration.testkit.ClusterFixture.await;
import static io.raftwire.integration.testkit.ClusterFixture.get;
import static io.raftwire.integration.testkit.ClusterFixture.id;
import static org.assertj.core.api.Assertions.assertThat;

import com.google.protobuf.ByteString;
import io.netty.buffer.ByteBuf;
import io.raftwire.DropReason;
import io.raftwire.LinkException;
import io.raftwire.MemberId;
import io.raftwire.MemberRemovedException;
import io.raftwire.MessageClass;
import io.raftwire.PeerChannel;
import io.raftwire.PeerRecorder;
import io.raftwire.PeerUrls;
import io.raftwire.SendOutcome;
import io.raftwire.TransportRecorder;
import io.raftwire.integration.testkit.HostFixture;
import io.raftwire.integration.testkit.Sum;
import io.raftwire.integration.testkit.TestEnvironment;
import io.raftwire.multiplex.GroupMessage;
import io.raftwire.multiplex.HostPeer;
import io.raftwire.multiplex.MultiplexTransport;
import io.raftwire.raft.client.Codec;
import io.raftwire.raft.node.NodeStatus;
import io.raftwire.raft.node.RaftNode;
import io.raftwire.raft.node.internal.proto.ControlRequest;
import io.raftwire.raft.node.internal.proto.ControlResponse;
import io.raftwire.raft.node.internal.proto.MemberRecord;
import io.raftwire.raft.node.internal.proto.Notice;
import io.raftwire.raft.node.internal.runtime.PeerMessages;
import io.raftwire.raft.node.spi.Environment;
import io.raftwire.raft.node.spi.HostRecorder;
import io.raftwire.raftpb.Message;
import io.raftwire.raftpb.MessageType;
import java.io.IOException;
import java.util.List;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.atomic.AtomicInteger;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;
import reactor.core.publisher.Flux;
import reactor.core.publisher.Mono;
import reactor.test.publisher.PublisherProbe;

/**
 * Which messages a host passes to its groups. In most tests, host 1 is the only voter of group 0,
 * and the test plays host 2 with a bare transport.
 */
class RaftHostRoutingTest extends HostFixture {

  // Raft adopts the term of any heartbeat that reaches it, so the term shows which ones did.
  private static final long ACCEPTED_TERM = 100;
  private static final long REFUSED_TERM = 1000;

  private final List<DropReason> drops = new CopyOnWriteArrayList<>();
  private final List<GroupMessage> notices = new CopyOnWriteArrayList<>();
  private MultiplexTransport injected;
  private HostPeer first;
  private long cluster;

  @BeforeEach
  void recordDrops() {
    settings = builder -> builder.recorder(new DropRecorder());
  }

  @ParameterizedTest(name = "{0}")
  @CsvSource({
    "another cluster,   0, 1, 2, 1, WRONG_ADDRESS",
    "another sender,    0, 0, 3, 1, WRONG_ADDRESS",
    "another recipient, 0, 0, 2, 3, UNKNOWN_GROUP",
    "another group,     7, 0, 2, 1, UNKNOWN_GROUP"
  })
  void aMisaddressedMessageOrSnapshotDoesNotReachTheGroup(
      String name, long group, long clusterOffset, long from, long to, DropReason reason)
      throws IOException {
    connect();
    Message heartbeat = heartbeat(from, REFUSED_TERM).setTo(to).build();
    GroupMessage message = new GroupMessage(group, cluster + clusterOffset, heartbeat);

    send(message);
    send(notice(message));
    assertSnapshotIsRefused(message, reason);

    await(() -> drops.size() == 2);
    assertThat(drops).containsOnly(reason);
    assertOnlyTheNextHeartbeatIsAccepted(2);
  }

  @Test
  void aRemovedMemberIsNotifiedAndItsMessagesAndSnapshotsAreRefused() throws IOException {
    settings = settings.andThen(LONG_TIMEOUTS);
    start(1, 2, 3);
    get(host(2).stop());
    create(1, 1);
    inject();
    // The founders' catalogs started at different times.
    drops.clear();
    long learner = 1L << 48 | 2;
    host(1).admin().addReplica(0, id(2)).onErrorComplete().subscribe();
    await(() -> node(1, 0).status().members().all().size() == 2);

    // The learner has sent nothing so far.
    get(host(1).admin().removeReplica(0, id(2)));
    await(() -> notices.size() == 1);
    assertThat(notices.get(0).cluster()).isEqualTo(cluster);
    assertThat(notices.get(0).message().getTo()).isEqualTo(learner);

    GroupMessage message = new GroupMessage(0, cluster, heartbeat(learner, REFUSED_TERM).build());
    send(message);
    await(() -> notices.size() == 2 && !drops.isEmpty());
    assertThat(drops).containsExactly(DropReason.REMOVED);
    assertSnapshotIsRefused(message, DropReason.REMOVED);

    // The same host may return as another member.
    assertOnlyTheNextHeartbeatIsAccepted(2L << 48 | 2);
  }

  @Test
  void aNoticeStopsTheReplica() throws IOException {
    connect();
    RaftNode<Long, Long, Sum> node = node(1, 0);

    send(notice(new GroupMessage(0, cluster, heartbeat(2, 0).build())));

    assertFails(node.onTermination()).isInstanceOf(MemberRemovedException.class);
  }

  @ParameterizedTest
  @ValueSource(booleans = {false, true})
  void aRemovedMemberStops(boolean downMeanwhile) {
    start(1, 2, 3);
    create(1, 1, 2, 3);
    add(3, 0, 5);
    if (downMeanwhile) {
      get(host(3).stop());
    }

    get(host(1).admin().removeReplica(0, id(3)));
    if (downMeanwhile) {
      start(3);
    }

    await(() -> host(3).catalog().storedGroups().isEmpty());
    assertThat(add(1, 0, 1)).isEqualTo(6);
  }

  @Test
  void aBlockedWorkerStopsTheDemandForFramesAndNoneIsLost() throws IOException {
    int messages = 500;
    int messageBytes = 4096;
    int memoryBytes = 1 << 20;
    TestEnvironment environment = new TestEnvironment(id(1), System::nanoTime);
    settings =
        settings.andThen(
            builder -> builder.environment(environment).threads(1).memoryBytes(memoryBytes));
    AtomicInteger taken = new AtomicInteger();
    frames = inbound -> inbound.doOnNext(frame -> taken.incrementAndGet());
    connect();
    get(environment.hang(Environment.Pool.RAFT, gate));

    // The network emits on this thread. The router counts each message for an unknown group.
    ByteString context = ByteString.copyFrom(new byte[messageBytes]);
    for (int i = 0; i < messages; i++) {
      send(new GroupMessage(7, cluster, heartbeat(2, 1).setContext(context).build()));
    }
    // Received messages have a sixteenth of the budget, which one frame may exceed.
    assertThat(taken.get()).isBetween(2, memoryBytes / 16 / messageBytes + 1);
    assertThat(drops).isEmpty();

    gate.countDown();
    assertOnlyTheNextHeartbeatIsAccepted(2);
    assertThat(drops).hasSize(messages).containsOnly(DropReason.UNKNOWN_GROUP);
  }

  @Test
  void aHostAndASingleNodeRefuseEachOthersControlRequests() {
    start(1);
    create(1, 1);
    RaftNode<Long, Long, Sum> single =
        RaftNode.builder(id(2), new Sum(), Codec.LONG, Codec.LONG)
            .directory(directory(2))
            .initialMembers(members(2))
            .transport(network)
            .build();
    try {
      get(single.start().then(single.found()));

      assertFails(control(1, hello())).hasMessageContaining("control request: for a single node");
      assertFails(control(2, hello().setGroup(0)))
          .hasMessageContaining("control request: for a host of many groups");
      assertThat(get(control(1, hello().setGroup(0)))).isNotEmpty();
      assertThat(get(control(2, hello()))).isNotEmpty();
    } finally {
      get(single.kill());
    }
  }

  /** Starts host 1 with group 0, and connects a bare transport to it as host 2. */
  private void connect() throws IOException {
    settings = settings.andThen(LONG_TIMEOUTS);
    start(1);
    create(1, 1);
    inject();
  }

  private void inject() throws IOException {
    cluster = ControlResponse.parseFrom(get(control(1, hello().setGroup(0)))).getClusterId();
    injected =
        network.multiplex(
            new MultiplexTransport.Context(
                id(2),
                PeerUrls.of(url(2)),
                TransportRecorder.noop(),
                1 << 20,
                1 << 20,
                1,
                null,
                null,
                (host, snapshot, body) -> Mono.error(new IllegalArgumentException("no snapshots")),
                ""));
    injected
        .inbound()
        .flatMapIterable(MultiplexTransport.Frame::messages)
        .filter(each -> PeerMessages.notice(each.message()).getRemoved())
        .subscribe(notices::add);
    get(injected.start());
    first = injected.addPeer(id(1), PeerUrls.of(url(1)));
  }

  private void send(GroupMessage message) {
    assertThat(first.offer(message)).isEqualTo(SendOutcome.QUEUED);
  }

  private void assertOnlyTheNextHeartbeatIsAccepted(long from) {
    send(new GroupMessage(0, cluster, heartbeat(from, ACCEPTED_TERM).build()));
    Flux<Long> terms = node(1, 0).statuses().map(NodeStatus::term);
    assertThat(get(terms.filter(term -> term >= ACCEPTED_TERM).next())).isLessThan(REFUSED_TERM);
  }

  /** Sends a snapshot with the addresses of a message. */
  private void assertSnapshotIsRefused(GroupMessage like, DropReason reason) {
    Message.Builder snapshot = like.message().toBuilder().setType(MessageType.MsgSnap);
    snapshot.getSnapshotBuilder().getMetadataBuilder().setIndex(50).setTerm(REFUSED_TERM);
    PublisherProbe<ByteBuf> body = PublisherProbe.empty();

    assertFails(injected.sendSnapshot(id(1), replace(like, snapshot), body.flux()))
        .isInstanceOf(LinkException.class)
        .hasMessageContaining("snapshot: " + reason.label());
    body.assertWasNotSubscribed();
  }

  /** Returns a notice of removal with the addresses of a message. */
  private static GroupMessage notice(GroupMessage like) {
    MemberId from = MemberId.of(like.message().getFrom());
    MemberId to = MemberId.of(like.message().getTo());
    return replace(like, PeerMessages.of(from, to, Notice.newBuilder().setRemoved(true)));
  }

  private static GroupMessage replace(GroupMessage like, Message.Builder message) {
    return new GroupMessage(like.group(), like.cluster(), message.build());
  }

  private static Message.Builder heartbeat(long from, long term) {
    return Message.newBuilder()
        .setType(MessageType.MsgHeartbeat)
        .setFrom(from)
        .setTo(1)
        .setTerm(term);
  }

  private static ControlRequest.Builder hello() {
    return ControlRequest.newBuilder().setHello(MemberRecord.getDefaultInstance());
  }

  private Mono<ByteString> control(int host, ControlRequest.Builder request) {
    return network
        .request(PeerUrls.of(url(host)).urls().get(0), request.build().toByteString())
        .single();
  }

  private final class DropRecorder implements HostRecorder, TransportRecorder, PeerRecorder {
    @Override
    public TransportRecorder transport() {
      return this;
    }

    @Override
    public PeerRecorder peer(MemberId local, MemberId peer) {
      return this;
    }

    @Override
    public PeerRecorder unknownPeers(MemberId local) {
      return this;
    }

    @Override
    public void dropped(
        PeerChannel channel, MessageClass type, DropReason reason, long messages, long bytes) {
      drops.add(reason);
    }
  }
}
