// Copyright 2026 The Raftwire Authors
// SPDX-License-Identifier: Apache-2.0
package io.raftwire.http.internal.pipeline;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.awaitility.Awaitility.await;

import io.raftwire.Delivery;
import io.raftwire.MemberId;
import io.raftwire.MemberRemovedException;
import io.raftwire.PeerRecorder;
import io.raftwire.RaftTransport.Selection;
import io.raftwire.TransportRecorder;
import io.raftwire.http.testkit.ApplicationServer;
import io.raftwire.http.testkit.Member;
import io.raftwire.http.testkit.RawClient;
import io.raftwire.http.testkit.Recording;
import io.raftwire.http.testkit.Sample;
import io.raftwire.raftpb.Message;
import io.raftwire.raftpb.MessageType;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.net.SocketTimeoutException;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.util.Arrays;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicBoolean;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.EnumSource;
import org.reactivestreams.Subscription;
import reactor.core.publisher.BaseSubscriber;

/** Tests the responses of the pipeline handler with a raw socket client. */
@Timeout(value = 30, unit = TimeUnit.SECONDS)
class PipelineReceiveTest {

  private static final Duration WAIT = Duration.ofSeconds(10);
  private static final byte[] GOOD = Sample.message(MessageType.MsgAppResp, 2, 1, 5).toByteArray();

  @Test
  void anAcceptedMessageReturns204() throws Exception {
    try (Member member = Member.start(1);
        RawClient client = RawClient.connect(member.port())) {
      client.request("POST", "/raft", RawClient.peerHeaders(2), GOOD);
      RawClient.Response response = client.response();
      assertThat(response.status()).isEqualTo(204);
      assertThat(response.headers())
          .containsEntry("x-etcd-cluster-id", "1000")
          .doesNotContainKeys("transfer-encoding", "content-length");
      assertThat(member.inbound()).containsExactly(Message.parseFrom(GOOD));

      // The connection is kept alive, as in Go.
      client.request("POST", "/raft", RawClient.peerHeaders(2), GOOD);
      assertThat(client.response().status()).isEqualTo(204);
      assertThat(member.inbound()).hasSize(2);
    }
  }

  @Test
  void aChunkedMessageIsAccepted() throws Exception {
    try (Member member = Member.start(1);
        RawClient client = RawClient.connect(member.port())) {
      Map<String, String> headers = RawClient.peerHeaders(2);
      headers.put("Transfer-Encoding", "chunked");
      client.head("POST", "/raft", headers);
      for (byte b : GOOD) {
        client.chunk(b);
      }
      client.lastChunk();
      assertThat(client.response().status()).isEqualTo(204);
      assertThat(member.inbound()).containsExactly(Message.parseFrom(GOOD));
    }
  }

  @Test
  void aBodySentAfter100ContinueIsAccepted() throws Exception {
    try (Member member = Member.start(1);
        RawClient client = RawClient.connect(member.port())) {
      Map<String, String> headers = RawClient.peerHeaders(2);
      headers.put("Content-Length", Integer.toString(GOOD.length));
      headers.put("Expect", "100-continue");
      for (int i = 1; i <= 5; i += 2) {
        client.head("POST", "/raft", headers);
        assertThat(client.response().status()).isEqualTo(100);
        client.write(GOOD);
        assertThat(client.response().status()).isEqualTo(204);
        client.request("POST", "/raft", RawClient.peerHeaders(2), GOOD);
        assertThat(client.response().status()).isEqualTo(204);
        assertThat(member.inbound()).hasSize(i + 1);
      }
    }
  }

  @Test
  void pipelinedRequestsGetResponsesInOrder() throws Exception {
    ManualSubscriber subscriber = new ManualSubscriber();
    try (Member member = Member.create(1, config -> config).started();
        RawClient client = RawClient.connect(member.port())) {
      member.transport().inbound().subscribe(subscriber);
      Map<String, String> headers = RawClient.peerHeaders(2);
      ByteArrayOutputStream all = new ByteArrayOutputStream();
      for (int i = 0; i < 3; i++) {
        all.write(RawClient.requestBytes("POST", "/raft", headers, GOOD));
        all.write(RawClient.requestBytes("GET", "/raft/probing", headers, new byte[0]));
        all.write(RawClient.requestBytes("POST", "/raft", headers, GOOD));
        all.write(RawClient.requestBytes("POST", "/raft", headers, GOOD));
      }
      subscriber.request(1);
      client.write(all.toByteArray());
      for (int i = 0; i < 3; i++) {
        assertThat(client.response().status()).isEqualTo(204);
        assertThat(client.response().status()).isEqualTo(200);
        assertThat(subscriber.messages).hasSize(1 + 3 * i);
        subscriber.request(1);
        assertThat(client.response().status()).isEqualTo(204);
        subscriber.request(2);
        assertThat(client.response().status()).isEqualTo(204);
      }
      await().atMost(WAIT).until(() -> subscriber.messages.size() == 9);
      client.request("POST", "/raft", headers, "no message".getBytes(StandardCharsets.US_ASCII));
      assertThat(client.response().status()).isEqualTo(400);
      assertThat(client.isClosed()).isTrue();
    }
  }

  @Test
  void withoutDemandThePostWaitsAndNothingIsLost() throws Exception {
    ManualSubscriber subscriber = new ManualSubscriber();
    try (Member member = Member.create(1, config -> config).started();
        RawClient client = RawClient.connect(member.port())) {
      member.transport().inbound().subscribe(subscriber);
      client.request("POST", "/raft", RawClient.peerHeaders(2), GOOD);
      client.patience(300);
      assertThatThrownBy(client::response).isInstanceOf(SocketTimeoutException.class);
      assertThat(subscriber.messages).isEmpty();
      client.patience(10_000);
      subscriber.request(1);
      assertThat(client.response().status()).isEqualTo(204);
      assertThat(subscriber.messages).containsExactly(Message.parseFrom(GOOD));
    }
  }

  @Test
  void withoutASubscriberThePostWaitsForOne() throws Exception {
    try (Member member = Member.create(1, config -> config).started();
        RawClient client = RawClient.connect(member.port())) {
      client.request("POST", "/raft", RawClient.peerHeaders(2), GOOD);
      client.patience(200);
      assertThatThrownBy(client::response).isInstanceOf(SocketTimeoutException.class);
      client.patience(10_000);
      member.takingAll();
      assertThat(client.response().status()).isEqualTo(204);
    }
  }

  @Test
  void theResponseReflectsTheOutcomeOfTheDelivery() throws Exception {
    List<Delivery> deliveries = new CopyOnWriteArrayList<>();
    try (Member member = Member.create(1, config -> config).started()) {
      member.transport().deliveries(Selection.ALL).subscribe(deliveries::add);
      try (RawClient client = RawClient.connect(member.port())) {
        client.request("POST", "/raft", RawClient.peerHeaders(2), GOOD);
        await().atMost(WAIT).until(() -> deliveries.size() == 1);
        client.patience(200);
        assertThatThrownBy(client::response).isInstanceOf(SocketTimeoutException.class);
        client.patience(10_000);
        deliveries.get(0).acknowledge();
        deliveries.get(0).fail(new IllegalStateException("too late"));
        assertThat(client.response().status()).isEqualTo(204);
      }
      try (RawClient client = RawClient.connect(member.port())) {
        client.request("POST", "/raft", RawClient.peerHeaders(2), GOOD);
        await().atMost(WAIT).until(() -> deliveries.size() == 2);
        deliveries.get(1).fail(new IllegalStateException("secret"));
        RawClient.Response response = client.response();
        assertThat(response.status()).isEqualTo(500);
        assertThat(response.body()).isEqualTo("error processing raft message\n");
        assertThat(response.headers()).containsEntry("x-etcd-cluster-id", "1000");
      }
      try (RawClient client = RawClient.connect(member.port())) {
        client.request("POST", "/raft", RawClient.peerHeaders(2), GOOD);
        await().atMost(WAIT).until(() -> deliveries.size() == 3);
        deliveries.get(2).fail(new MemberRemovedException(MemberId.of(2)));
        RawClient.Response response = client.response();
        assertThat(response.status()).isEqualTo(403);
        assertThat(response.body()).isEqualTo("member 2 has been removed from the cluster\n");
      }
    }
  }

  @Test
  void inboundAloneEmitsAPostedProposal() throws Exception {
    Message proposal = Sample.message(MessageType.MsgProp, 2, 1, 0);
    List<Message> received = new CopyOnWriteArrayList<>();
    try (Member member = Member.create(1, config -> config).started();
        RawClient client = RawClient.connect(member.port())) {
      member.transport().inbound().subscribe(received::add);
      client.request("POST", "/raft", RawClient.peerHeaders(2), proposal.toByteArray());
      assertThat(client.response().status()).isEqualTo(204);
      assertThat(received).containsExactly(proposal);
    }
  }

  @Test
  void aPostIsRemovedWhenItsSenderDisconnects() throws Exception {
    Recording recording = new Recording();
    AtomicBoolean resumed = new AtomicBoolean();
    TransportRecorder recorder =
        new TransportRecorder() {
          @Override
          public PeerRecorder peer(MemberId local, MemberId id) {
            return recording.peer(local, id);
          }

          @Override
          public PeerRecorder unknownPeers(MemberId local) {
            return recording.unknownPeers(local);
          }

          @Override
          public void inboundStallBegan() {
            recording.inboundStallBegan();
          }

          @Override
          public void inboundStalled(Duration stall) {
            resumed.set(true);
          }
        };
    try (Member member = Member.create(1, config -> config.recorder(recorder)).started()) {
      ManualSubscriber subscriber = new ManualSubscriber();
      member.transport().inbound().subscribe(subscriber);
      try (RawClient client = RawClient.connect(member.port())) {
        client.request("POST", "/raft", RawClient.peerHeaders(2), GOOD);
        await().atMost(WAIT).until(() -> recording.stalls() == 1);
      }
      await().atMost(WAIT).untilTrue(resumed);
      subscriber.request(1);
      assertThat(subscriber.messages).isEmpty();
    }
  }

  @Test
  void aPostedProposalUsesTheProposalQueue() throws Exception {
    byte[] proposal = Sample.message(MessageType.MsgProp, 2, 1, 0).toByteArray();
    try (Member member = Member.create(1, config -> config.laneBytes(1)).started();
        RawClient held = RawClient.connect(member.port());
        RawClient refused = RawClient.connect(member.port())) {
      member.transport().inbound().subscribe();
      ManualSubscriber subscriber = new ManualSubscriber();
      member
          .transport()
          .deliveries(Selection.PROPOSALS)
          .doOnNext(Delivery::acknowledge)
          .map(Delivery::message)
          .subscribe(subscriber);
      held.request("POST", "/raft", RawClient.peerHeaders(2), proposal);
      held.patience(200);
      assertThatThrownBy(held::response).isInstanceOf(SocketTimeoutException.class);
      held.patience(10_000);
      refused.request("POST", "/raft", RawClient.peerHeaders(2), proposal);
      assertThat(refused.response().status()).isEqualTo(500);
      subscriber.request(1);
      assertThat(held.response().status()).isEqualTo(204);
      assertThat(subscriber.messages).hasSize(1);
    }
  }

  @Test
  void compatibleVersionsAreAccepted() throws Exception {
    try (Member member = Member.start(1)) {
      for (String version : List.of("3.0.0", "3.4.35", "3.8.0-alpha.0", "4.0.0")) {
        try (RawClient client = RawClient.connect(member.port())) {
          Map<String, String> headers = RawClient.peerHeaders(2);
          headers.put("X-Server-Version", version);
          headers.put("X-Min-Cluster-Version", "3.7.0");
          client.request("POST", "/raft", headers, GOOD);
          assertThat(client.response().status()).as(version).isEqualTo(204);
        }
      }
    }
  }

  @Test
  void aMalformedBodyIsRefused() throws Exception {
    try (Member member = Member.start(1)) {
      byte[] truncated = java.util.Arrays.copyOf(GOOD, GOOD.length - 1);
      for (byte[] bad : List.of(new byte[0], new byte[] {(byte) 0xff}, new byte[100], truncated)) {
        try (RawClient client = RawClient.connect(member.port())) {
          client.request("POST", "/raft", RawClient.peerHeaders(2), bad);
          RawClient.Response response = client.response();
          assertThat(response.status()).isEqualTo(400);
          assertThat(response.body()).isEqualTo("error unmarshalling raft message\n");
        }
      }
      assertThat(member.inbound()).isEmpty();
    }
  }

  @ParameterizedTest
  @CsvSource({"3, 1", "2, 3", "0, 1", "2, 0", "-1, 1"})
  void aMessageWithAWrongSenderOrRecipientIsRefused(long from, long to) throws Exception {
    try (Member member = Member.start(1);
        RawClient client = RawClient.connect(member.port())) {
      byte[] body = Sample.message(MessageType.MsgAppResp, from, to, 5).toByteArray();
      client.request("POST", "/raft", RawClient.peerHeaders(2), body);
      RawClient.Response response = client.response();
      assertThat(response.status()).isEqualTo(400);
      assertThat(response.body()).isEqualTo("raft message refused: wrong-address\n");
      assertThat(member.inbound()).isEmpty();
    }
  }

  @ParameterizedTest
  @EnumSource(
      names = {
        "MsgHup",
        "MsgBeat",
        "MsgUnreachable",
        "MsgSnapStatus",
        "MsgCheckQuorum",
        "MsgStorageAppend",
        "MsgStorageAppendResp",
        "MsgStorageApply",
        "MsgStorageApplyResp"
      })
  void aLocalMessageTypeIsRefused(MessageType type) throws Exception {
    try (Member member = Member.start(1);
        RawClient client = RawClient.connect(member.port())) {
      byte[] body = Sample.message(type, 2, 1, 5).toByteArray();
      client.request("POST", "/raft", RawClient.peerHeaders(2), body);
      RawClient.Response response = client.response();
      assertThat(response.status()).isEqualTo(400);
      assertThat(response.body()).isEqualTo("raft message refused: local-type\n");
      assertThat(member.inbound()).isEmpty();
    }
  }

  @Test
  void anOverlongMessageIsRefusedBeforeItIsRead() throws Exception {
    try (Member member = Member.start(1, config -> config.maxMessageBytes(1000))) {
      try (RawClient client = RawClient.connect(member.port())) {
        Map<String, String> headers = RawClient.peerHeaders(2);
        headers.put("Content-Length", "1001");
        client.head("POST", "/raft", headers);
        RawClient.Response response = client.response();
        assertThat(response.status()).isEqualTo(413);
        assertThat(response.body()).isEqualTo("raft message over 1000 bytes\n");
      }
      try (RawClient client = RawClient.connect(member.port())) {
        Map<String, String> headers = RawClient.peerHeaders(2);
        headers.put("Transfer-Encoding", "chunked");
        client.head("POST", "/raft", headers).chunk(new byte[600]).chunk(new byte[600]);
        assertThat(client.response().status()).isEqualTo(413);
      }
      try (RawClient client = RawClient.connect(member.port())) {
        Map<String, String> headers = RawClient.peerHeaders(2);
        headers.put("Content-Length", "99999999999");
        client.head("POST", "/raft", headers);
        client.write(new byte[2000]);
        assertThat(client.response().status()).isEqualTo(413);
      }
      byte[] fits = new byte[0];
      int size = 900;
      while (fits.length < 1000) {
        fits = Sample.append(2, 1, 5, size++).toByteArray();
      }
      assertThat(fits).hasSize(1000);
      try (RawClient client = RawClient.connect(member.port())) {
        client.request("POST", "/raft", RawClient.peerHeaders(2), fits);
        assertThat(client.response().status()).isEqualTo(204);
      }
      assertThat(member.inbound()).hasSize(1);
    }
  }

  @Test
  void aTruncatedBodyIsNotDelivered() throws Exception {
    try (Member member = Member.start(1)) {
      for (int i = 0; i < 3; i++) {
        try (RawClient client = RawClient.connect(member.port())) {
          Map<String, String> headers = RawClient.peerHeaders(2);
          headers.put("Content-Length", Integer.toString(GOOD.length + 1));
          client.head("POST", "/raft", headers).write(GOOD);
          if (i == 0) {
            client.reset();
          } else if (i == 1) {
            client.end();
            client.patience(8_000);
            assertThat(client.read()).isIn(-1, (int) 'H');
          }
        }
      }
      try (RawClient client = RawClient.connect(member.port())) {
        client.request("POST", "/raft", RawClient.peerHeaders(2), GOOD);
        assertThat(client.response().status()).isEqualTo(204);
      }
      assertThat(member.inbound()).hasSize(1);
    }
  }

  @Test
  void aStalledBodyTimesOut() throws IOException {
    try (Member member = Member.start(1, config -> config.linkTimeout(Duration.ofMillis(100)));
        ApplicationServer server = new ApplicationServer(member.transport());
        RawClient client = RawClient.connect(server.port())) {
      byte[] request = RawClient.requestBytes("POST", "/raft", RawClient.peerHeaders(2), GOOD);
      RawClient.Response response =
          client.write(Arrays.copyOf(request, request.length - 1)).response();
      assertThat(response.status()).isEqualTo(400);
      assertThat(response.body()).isEqualTo("error reading raft message\n");
      assertThat(client.isClosed()).isTrue();
    }
  }

  @Test
  @Tag("long")
  void aLargeBodyThatTricklesGets408() throws Exception {
    // A body that stalls for two link timeouts would get 400.
    Duration timeout = Member.MAX_DELAY.dividedBy(2);
    try (Member member = Member.start(1, config -> config.linkTimeout(timeout));
        RawClient client = RawClient.connect(member.port())) {
      Map<String, String> headers = RawClient.peerHeaders(2);
      headers.put("Content-Length", "100000");
      client.head("POST", "/raft", headers).write(new byte[20_000]);
      while (!client.hasResponse()) {
        client.write((byte) 0);
        Thread.sleep(100);
      }
      assertThat(client.response().status()).isEqualTo(408);
    }
  }

  @Test
  void aLargeBodyIsNotQueuedAfterARequestThatWaits() throws Exception {
    try (Member member =
            Member.create(1, config -> config.linkTimeout(Duration.ofHours(1))).started();
        RawClient client = RawClient.connect(member.port())) {
      Map<String, String> headers = RawClient.peerHeaders(2);
      client.request("POST", "/raft", headers, GOOD);
      headers.put("Content-Length", "1000000000");
      client.head("POST", "/raft", headers).write(new byte[33_000]);
      assertThat(client.isClosed()).isTrue();
    }
  }

  @ParameterizedTest
  @CsvSource({"80, 204", "101, 431"})
  void theNumberOfHeaderFieldsIsLimited(int fields, int status) throws Exception {
    try (Member member = Member.start(1);
        RawClient client = RawClient.connect(member.port())) {
      Map<String, String> headers = RawClient.peerHeaders(2);
      for (int i = 0; i < fields; i++) {
        headers.put("a" + i, "b");
      }
      for (int request = 0; request < (status == 204 ? 3 : 1); request++) {
        assertThat(client.request("POST", "/raft", headers, GOOD).response().status())
            .isEqualTo(status);
      }
    }
  }

  @Test
  void otherPathsAreNotFound() throws Exception {
    try (Member member = Member.start(1)) {
      for (String path : List.of("/", "/raft/", "/raft/x", "/raftx", "/raft/probing/x")) {
        try (RawClient client = RawClient.connect(member.port())) {
          client.request("POST", path, RawClient.peerHeaders(2), GOOD);
          assertThat(client.response().status()).as(path).isEqualTo(404);
        }
      }
    }
  }

  private static final class ManualSubscriber extends BaseSubscriber<Message> {

    private final List<Message> messages = new CopyOnWriteArrayList<>();

    @Override
    protected void hookOnSubscribe(Subscription subscription) {
      // Requests nothing by itself.
    }

    @Override
    protected void hookOnNext(Message message) {
      messages.add(message);
    }
  }
}
