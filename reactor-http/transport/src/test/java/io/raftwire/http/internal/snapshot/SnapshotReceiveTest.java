// Copyright 2026 The Raftwire Authors
// SPDX-License-Identifier: Apache-2.0
package io.raftwire.http.internal.snapshot;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.netty.buffer.ByteBuf;
import io.raftwire.DirectorySnapshotStore;
import io.raftwire.SnapshotStore;
import io.raftwire.http.testkit.ApplicationServer;
import io.raftwire.http.testkit.Member;
import io.raftwire.http.testkit.RawClient;
import io.raftwire.http.testkit.Sample;
import io.raftwire.raftpb.Message;
import io.raftwire.raftpb.MessageType;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.ByteBuffer;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Arrays;
import java.util.List;
import java.util.Map;
import java.util.Random;
import java.util.concurrent.TimeUnit;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;
import reactor.core.publisher.Flux;
import reactor.core.scheduler.Schedulers;

/** Tests the receiver with requests that are written to a raw socket. */
@Timeout(value = 60, unit = TimeUnit.SECONDS)
class SnapshotReceiveTest {

  private static final Duration WAIT = Duration.ofSeconds(15);
  private static final Message SNAPSHOT = Sample.snapshot(2, 1, 7);
  private static final byte[] HEAD = head(SNAPSHOT);
  private static final byte[] DATABASE = new byte[300_000];

  static {
    new Random(5).nextBytes(DATABASE);
  }

  @TempDir Path directory;

  private DirectorySnapshotStore store;
  private Member member;

  @BeforeEach
  void start() throws IOException {
    store = DirectorySnapshotStore.open(directory);
    member = Member.start(1, config -> config.snapshotStore(store));
  }

  @AfterEach
  void stop() {
    member.close();
  }

  @ParameterizedTest
  @ValueSource(booleans = {false, true})
  void savesAndDeliversBeforeResponding(boolean chunked) throws Exception {
    try (RawClient client = RawClient.connect(member.port())) {
      send(client, chunked, concat(HEAD, DATABASE), HEAD.length + DATABASE.length, true);
      RawClient.Response response = client.response();
      assertThat(response.status()).isEqualTo(204);
      assertThat(response.headers()).containsEntry("x-etcd-cluster-id", "1000");
      assertThat(Files.readAllBytes(store.file(7))).isEqualTo(DATABASE);
      assertThat(member.inbound()).containsExactly(SNAPSHOT);
    }
  }

  /**
   * The receiver releases a transfer's slot before it responds, so four senders that send back to
   * back never exceed the limit of four.
   */
  @Test
  @Tag("long")
  void backToBackTransfersStayWithinTheLimit() {
    SnapshotStore elsewhere =
        (snapshot, body) ->
            body.doOnNext(ByteBuf::release).count().publishOn(Schedulers.boundedElastic());
    byte[] body = concat(HEAD, Arrays.copyOf(DATABASE, 100));
    try (Member receiver = Member.start(1, config -> config.snapshotStore(elsewhere))) {
      List<Integer> statuses =
          Flux.range(0, 4)
              .flatMap(
                  sender ->
                      Flux.fromIterable(statuses(receiver, body, 50))
                          .subscribeOn(Schedulers.boundedElastic()))
              .collectList()
              .block(WAIT);
      assertThat(statuses).hasSize(200).containsOnly(204);
    }
  }

  @Test
  void everySplitOfTheHeadIsRead() throws Exception {
    byte[] database = Arrays.copyOf(DATABASE, 10);
    byte[] whole = concat(HEAD, database);
    for (int split = 0; split <= whole.length; split++) {
      try (RawClient client = RawClient.connect(member.port())) {
        client.head("POST", "/raft/snapshot", chunkedHeaders());
        if (split > 0) {
          client.chunk(Arrays.copyOf(whole, split));
        }
        if (split < whole.length) {
          client.chunk(Arrays.copyOfRange(whole, split, whole.length));
        }
        client.lastChunk();
        assertThat(client.response().status()).as("split at %d", split).isEqualTo(204);
        assertThat(Files.readAllBytes(store.file(7))).isEqualTo(database);
        Files.delete(store.file(7));
      }
    }
    assertThat(member.inbound()).hasSize(whole.length + 1);
  }

  @Test
  void aBodyOneByteAtATimeIsRead() throws Exception {
    byte[] whole = concat(HEAD, Arrays.copyOf(DATABASE, 50));
    try (RawClient client = RawClient.connect(member.port())) {
      client.head("POST", "/raft/snapshot", chunkedHeaders());
      for (byte b : whole) {
        client.chunk(b);
      }
      client.lastChunk();
      assertThat(client.response().status()).isEqualTo(204);
      assertThat(Files.size(store.file(7))).isEqualTo(50);
    }
  }

  /** The parameter is the number of body bytes that are sent before the connection closes. */
  @ParameterizedTest
  @ValueSource(ints = {0, 1, 7, 8, 9, 20, -1, -2, 200_000, 299_999})
  @Tag("long")
  void aPrematureCloseLeavesNoFile(int place) throws Exception {
    int bytes = place == -1 ? HEAD.length : place == -2 ? HEAD.length + 1 : place;
    byte[] part = Arrays.copyOf(concat(HEAD, DATABASE), bytes);
    for (boolean chunked : new boolean[] {false, true}) {
      for (String way : List.of("reset", "close", "half-close")) {
        try (RawClient client = RawClient.connect(member.port())) {
          send(client, chunked, part, HEAD.length + DATABASE.length, false);
          if (way.equals("reset")) {
            client.reset();
          } else if (way.equals("half-close")) {
            client.end();
          }
        }
      }
    }
    assertNothingStored();
    assertAcceptsTransfers();
  }

  /** The HTTP body is complete but ends within the snapshot message. */
  @ParameterizedTest
  @CsvSource({"0, false", "1, false", "7, false", "8, false", "15, false", "8, true", "0, true"})
  void aTruncatedHeadReturns400(int bytes, boolean chunked) throws Exception {
    try (RawClient client = RawClient.connect(member.port())) {
      send(client, chunked, Arrays.copyOf(HEAD, bytes), bytes, true);
      RawClient.Response response = client.response();
      assertThat(response.status()).isEqualTo(400);
      assertThat(response.body()).startsWith("failed to decode raft message").endsWith("\n");
    }
    assertNothingStored();
  }

  @ParameterizedTest
  @ValueSource(booleans = {false, true})
  void anOversizedHeadReturns400BeforeItIsRead(boolean chunked) throws Exception {
    for (long length : new long[] {(64 << 20) + 1, 1L << 32, Long.MAX_VALUE, -1L}) {
      byte[] start = ByteBuffer.allocate(8 + 10).putLong(length).array();
      try (RawClient client = RawClient.connect(member.port())) {
        send(client, chunked, start, Integer.MAX_VALUE, false);
        RawClient.Response response = client.response();
        assertThat(response.status()).isEqualTo(400);
        assertThat(response.body())
            .contains(Long.toUnsignedString(length))
            .contains(
                "at most " + Math.min(64 << 20, member.transport().config().maxMessageBytes()));
      }
    }
    assertNothingStored();
  }

  @Test
  void aMalformedHeadReturns400() throws Exception {
    byte[] garbage = ByteBuffer.allocate(28).putLong(20).putLong(-1).putLong(-1).array();
    for (byte[] head : List.of(garbage, ByteBuffer.allocate(8).putLong(0).array())) {
      try (RawClient client = RawClient.connect(member.port())) {
        byte[] body = concat(head, Arrays.copyOf(DATABASE, 10));
        send(client, false, body, body.length, true);
        assertThat(client.response().status()).isEqualTo(400);
      }
    }
    assertNothingStored();
  }

  @Test
  void aWrongMessageTypeReturns400() throws Exception {
    byte[] body =
        concat(head(Sample.message(MessageType.MsgApp, 2, 1, 3)), Arrays.copyOf(DATABASE, 10));
    try (RawClient client = RawClient.connect(member.port())) {
      send(client, false, body, body.length, true);
      RawClient.Response response = client.response();
      assertThat(response.status()).isEqualTo(400);
      assertThat(response.body()).isEqualTo("wrong raft message type\n");
    }
    assertNothingStored();
  }

  @ParameterizedTest
  @CsvSource({"3, 1", "2, 3", "2, 0"})
  void aWrongSenderOrRecipientReturns400(long from, long to) throws Exception {
    byte[] body = concat(head(Sample.snapshot(from, to, 7)), Arrays.copyOf(DATABASE, 10));
    try (RawClient client = RawClient.connect(member.port())) {
      send(client, false, body, body.length, true);
      RawClient.Response response = client.response();
      assertThat(response.status()).isEqualTo(400);
      assertThat(response.body()).isEqualTo("raft message refused: wrong-address\n");
    }
    assertNothingStored();
  }

  @ParameterizedTest
  @CsvSource({
    "X-Etcd-Cluster-ID, 1001, cluster ID mismatch",
    "X-Server-Version, 2.3.8, incompatible version",
    "X-Min-Cluster-Version, 3.8.0, incompatible version"
  })
  void aWrongClusterIdOrVersionReturns412(String header, String value, String text)
      throws Exception {
    try (RawClient client = RawClient.connect(member.port())) {
      Map<String, String> headers = RawClient.peerHeaders(2);
      headers.put(header, value);
      client.request("POST", "/raft/snapshot", headers, HEAD);
      RawClient.Response response = client.response();
      assertThat(response.status()).isEqualTo(412);
      assertThat(response.body()).isEqualTo(text + "\n");
    }
    assertNothingStored();
  }

  @ParameterizedTest
  @ValueSource(ints = {0, 4, 12, -1, 100_000})
  void aStalledBodyTimesOut(int place) throws IOException {
    Duration timeout = Duration.ofMillis(100);
    byte[] body = concat(HEAD, DATABASE);
    byte[] request =
        RawClient.requestBytes("POST", "/raft/snapshot", RawClient.peerHeaders(2), body);
    int bytes = request.length - body.length + (place == -1 ? HEAD.length : place);
    try (Member receiver =
            Member.start(1, config -> config.snapshotStore(store).linkTimeout(timeout));
        ApplicationServer server = new ApplicationServer(receiver.transport());
        RawClient client = RawClient.connect(server.port())) {
      RawClient.Response response = client.write(Arrays.copyOf(request, bytes)).response();
      assertThat(response.status()).isEqualTo(400);
      assertThat(response.body()).contains("request body stalled for ");
      assertThat(receiver.inbound()).isEmpty();
    }
    assertNothingStored();
  }

  // ---- helpers

  /** Sends a body repeatedly on one connection, each time after the previous response. */
  private static Iterable<Integer> statuses(Member receiver, byte[] body, int times) {
    return () -> {
      try {
        RawClient client = RawClient.connect(receiver.port());
        return Stream.generate(() -> status(client, body)).limit(times).iterator();
      } catch (IOException e) {
        throw new UncheckedIOException(e);
      }
    };
  }

  private static int status(RawClient client, byte[] body) {
    try {
      send(client, false, body, body.length, true);
      return client.response().status();
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
  }

  private void assertNothingStored() {
    await().atMost(WAIT).until(() -> Bodies.files(directory) == 0);
    assertThat(member.inbound()).isEmpty();
  }

  /** Asserts that no earlier transfer still holds a slot: the limit is 4, and 5 succeed. */
  private void assertAcceptsTransfers() {
    for (int i = 0; i < 5; i++) {
      // An aborted transfer has no response, which would show that its slot is free again.
      int status =
          await()
              .pollDelay(Duration.ZERO)
              .atMost(WAIT)
              .until(
                  () -> {
                    try (RawClient client = RawClient.connect(member.port())) {
                      return status(client, HEAD);
                    }
                  },
                  response -> response != 503);
      assertThat(status).isEqualTo(204);
    }
  }

  private static void send(
      RawClient client, boolean chunked, byte[] bytes, long announced, boolean whole)
      throws IOException {
    if (chunked) {
      client.head("POST", "/raft/snapshot", chunkedHeaders());
      for (int at = 0; at < bytes.length; at += 8192) {
        client.chunk(Arrays.copyOfRange(bytes, at, Math.min(bytes.length, at + 8192)));
      }
      if (whole) {
        client.lastChunk();
      }
    } else {
      Map<String, String> headers = RawClient.peerHeaders(2);
      headers.put("Content-Type", "application/octet-stream");
      headers.put("Content-Length", Long.toString(announced));
      client.head("POST", "/raft/snapshot", headers).write(bytes);
    }
  }

  private static Map<String, String> chunkedHeaders() {
    Map<String, String> headers = RawClient.peerHeaders(2);
    headers.put("Content-Type", "application/octet-stream");
    headers.put("Transfer-Encoding", "chunked");
    return headers;
  }

  private static byte[] head(Message message) {
    byte[] bytes = message.toByteArray();
    return ByteBuffer.allocate(8 + bytes.length).putLong(bytes.length).put(bytes).array();
  }

  private static byte[] concat(byte[] first, byte[] second) {
    ByteArrayOutputStream both = new ByteArrayOutputStream();
    both.writeBytes(first);
    both.writeBytes(second);
    return both.toByteArray();
  }
}
