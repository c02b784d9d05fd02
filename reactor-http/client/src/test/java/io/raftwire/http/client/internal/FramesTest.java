// Copyright 2026 The Raftwire Authors
// SPDX-License-Identifier: Apache-2.0
package io.raftwire.http.client.internal;

import static io.raftwire.http.client.internal.ExchangeFuzzer.decode;
import static io.raftwire.http.client.internal.ExchangeFuzzer.encode;
import static io.raftwire.http.client.internal.ExchangeFuzzer.read;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatIllegalArgumentException;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import com.google.protobuf.ByteString;
import io.netty.buffer.ByteBuf;
import io.netty.buffer.Unpooled;
import io.raftwire.MemberId;
import io.raftwire.PeerUrl;
import io.raftwire.group.FeedEvent;
import io.raftwire.group.GroupRequest;
import io.raftwire.group.GroupRequest.Head;
import io.raftwire.group.GroupRequest.Kind;
import io.raftwire.group.GroupRequest.Session;
import io.raftwire.group.GroupResponse;
import io.raftwire.group.GroupResponse.Cluster;
import io.raftwire.group.GroupResponse.Status;
import io.raftwire.group.QueryConsistency.Level;
import io.raftwire.http.client.internal.ExchangeFuzzer.Body;
import io.raftwire.http.client.internal.ExchangeFuzzer.Frame;
import io.raftwire.http.internal.codec.Allocation;
import io.raftwire.testkit.GroupRequests;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Arrays;
import java.util.Base64;
import java.util.HexFormat;
import java.util.List;
import java.util.Map;
import java.util.PrimitiveIterator;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** The bytes of core/docs/client-protocol.md. A change to them needs a new media type. */
class FramesTest {

  private static final String COMMAND =
      """
      0000004d 12 0102030405060708
      03 0000000000000007 00000000000000c1
      00000000000000a1 0000000000000005 0000000000000004 0000000000000063
      00000000
      00000002 c3a9
      00000001 00000002 6233 00000001 31
      616464
      """;

  private static final String LOCATED =
      """
      00000035 01 0000000000000009
      00 04 0000000000000063 00000000000000b2
      00000000000000c1 00000001 00000002 6232 0000000d 687474703a2f2f623a32333739
      """;

  @Test
  void theMediaTypeNamesThisFormat() {
    assertThat(Frames.MEDIA_TYPE).isEqualTo("application/vnd.raftwire.frames.v2");
  }

  @Test
  void framesWithoutFields() {
    assertBytes(Frames.KEEPALIVE, 0, "", "00000000 00 0000000000000000");
    assertBytes(Frames.NEXT, 9, "", "00000000 02 0000000000000009");
    assertBytes(Frames.CANCEL, 9, "", "00000000 03 0000000000000009");
    assertBytes(Frames.AUTHORIZATION, 0, "Basic", "00000005 04 0000000000000000 4261736963");
  }

  @Test
  void aCommandWithAllFields() {
    Session session = new Session(0xa1, 5, 4, 99);
    assertBytes(
        0x0102030405060708L,
        new GroupRequest.Command(
            new Head(7, 0xc1, true, Map.of("b3", "1")), text("add"), 0, "\u00e9", session),
        COMMAND);
  }

  @Test
  void aQueryWithAConsistency() {
    assertBytes(
        9,
        new GroupRequest.Query(Head.of(-1), text("q"), 0, Level.STALE, 0),
        """
        00000023 13 0000000000000009
        00 ffffffffffffffff 0000000000000000 00000005 7374616c65 00000000 00000000 71
        """);
  }

  @Test
  void aCommandWithAPredecessor() {
    assertBytes(
        9,
        GroupRequests.command(7, text("c")).withSession(new Session(0xa1, 5, 4, 99, 3)),
        """
        00000046 12 0000000000000009
        06 0000000000000007 0000000000000000
        00000000000000a1 0000000000000005 0000000000000004 0000000000000063 0000000000000003
        00000000 00000000 00000000 63
        """);
  }

  @Test
  void aQueryWithAMinIndex() {
    assertBytes(
        9,
        new GroupRequest.Query(Head.of(7), text("q"), 0, Level.LINEARIZABLE, 120),
        """
        00000026 13 0000000000000009
        08 0000000000000007 0000000000000000 0000000000000078 00000000 00000000 00000000 71
        """);
  }

  @Test
  void aCommandWithAnApplicationVersion() {
    assertBytes(
        9,
        new GroupRequest.Command(Head.of(7), text("c"), 2, "", null),
        """
        00000022 12 0000000000000009
        10 0000000000000007 0000000000000000 00000002 00000000 00000000 00000000 63
        """);
  }

  @Test
  void aBodyDoesNotRetainAPaddedHead() {
    ByteBuffer payload = ByteBuffer.allocate(8000);
    // The flags, the group, the cluster, and two empty texts precede the trace.
    payload.position(25).putInt(1).putInt(1).put((byte) 'x');
    payload.putInt(payload.remaining() - 5).put(payload.limit() - 1, (byte) 'c');

    GroupRequest request = Frames.readRequest(Kind.COMMAND, payload.array());
    Arrays.fill(payload.array(), (byte) 0);

    assertThat(GroupRequests.body(request)).isEqualTo(text("c"));
  }

  @Test
  void theNumbersOfTheKinds() {
    List<String> kinds = List.of("PING", "LOCATE", "COMMAND", "QUERY", "WATCH", "CLOSE");

    assertThat(Kind.values()).hasSize(kinds.size() + 1).endsWith(Kind.FEED);
    for (int i = 0; i < kinds.size(); i++) {
      Kind kind = Kind.valueOf(kinds.get(i));
      ByteBuf frame = Unpooled.buffer();
      Frames.write(frame, 9, GroupRequests.of(kind, 0, ByteString.EMPTY));
      assertThat(frame.getByte(Integer.BYTES)).isEqualTo((byte) (16 + i));
      assertThat(Frames.kind(16 + i)).isEqualTo(kind);
    }
    assertThat(Frames.kind(15)).isNull();
    assertThat(Frames.kind(22)).isNull();
  }

  @ParameterizedTest
  @CsvSource({
    "QUERY,  0,  eventual,  '', consistency",
    "QUERY,  0,  stale-9s,  '', consistency",
    "PING,   0,  '',        a,  body",
    "LOCATE, 0,  '',        a,  body",
    "CLOSE,  0,  '',        a,  body",
    "CLOSE,  0,  '',        '', session",
    "WATCH,  32, '',        a,  body"
  })
  void aFieldThatDoesNotSuitTheKindIsNamed(
      Kind kind, byte flags, String consistency, String body, String field) {
    ByteBuffer payload = ByteBuffer.allocate(29 + consistency.length() + body.length());
    payload.put(flags).position(17).putInt(consistency.length());
    payload.put(text(consistency).toByteArray()).putLong(0).put(text(body).toByteArray());

    assertThatThrownBy(() -> Frames.readRequest(kind, payload.array()))
        .isInstanceOf(IllegalArgumentException.class)
        .hasMessageStartingWith(field + ": ");
  }

  @Test
  void aFeedIsAWatchWithAFlagAndItsPagesHaveAPosition() {
    assertBytes(
        9,
        new GroupRequest.Feed(Head.of(0), 1001),
        "00000025 14 0000000000000009 20" + "00".repeat(28) + "00000000000003e9");
    ByteString page =
        FeedEvent.encode(
            List.of(new FeedEvent(2000, 3, 7, 0, text("a")), new FeedEvent(3000, 3, 8, 0, null)));
    assertBytes(
        new GroupResponse(Status.OK, false, page, 3, 0, null, 3000),
        "00000053 01 0000000000000009 00 0a 0000000000000003 0000000000000000 0000000000000bb8"
            + " 00000000000007d0 0000000000000003 0000000000000007 00000001 61"
            + " 0000000000000bb8 0000000000000003 0000000000000008 ffffffff");
  }

  @Test
  void theNumbersOfTheStatuses() {
    List<String> statuses =
        List.of(
            "OK",
            "COMMAND_REJECTED",
            "QUERY_FAILED",
            "INVALID",
            "TOO_LARGE",
            "FORBIDDEN",
            "UNKNOWN_GROUP",
            "SESSION_EXPIRED",
            "REJECTED",
            "RESULT_UNAVAILABLE",
            "OVERLOADED",
            "TIMEOUT",
            "NO_LEADER",
            "NOT_RUNNING",
            "HOST_OVERLOADED",
            "REQUEST_ID_REUSED",
            "OUT_OF_ORDER",
            "COMPACTED");

    assertThat(Status.values()).hasSameSizeAs(statuses);
    for (int i = 0; i < statuses.size(); i++) {
      assertBytes(
          new GroupResponse(Status.valueOf(statuses.get(i)), false, null, 0, 0, null),
          "00000012 01 0000000000000009 %02x".formatted(i) + "00".repeat(17));
    }
  }

  @Test
  void responses() {
    assertBytes(
        new GroupResponse(Status.OK, false, text("5"), 99, 0xb2, null),
        "00000013 01 0000000000000009 00 02 0000000000000063 00000000000000b2 35");
    assertBytes(
        GroupResponse.ok(ByteString.EMPTY),
        "00000012 01 0000000000000009 00 02 0000000000000000 0000000000000000");
    assertBytes(
        GroupResponse.failure(Status.TIMEOUT, true, "late"),
        "00000016 01 0000000000000009 0b 03 0000000000000000 0000000000000000 6c617465");
    Cluster cluster = new Cluster(0xc1, Map.of(MemberId.of(0xb2), PeerUrl.parse("http://b:2379")));
    assertBytes(new GroupResponse(Status.OK, false, null, 99, 0xb2, cluster), LOCATED);
  }

  @Test
  void aRequestWithAnUnknownFlagIsRefused() {
    byte[] request = only(bytes(COMMAND)).payload().toByteArray();
    request[0] |= (byte) 128;

    assertThatIllegalArgumentException()
        .isThrownBy(() -> Frames.readRequest(Kind.COMMAND, request))
        .withMessage("flags: 131 (expected: 0 to 127)");
  }

  @Test
  void aTruncatedPayloadIsRefused() {
    byte[] request = only(bytes(COMMAND)).payload().toByteArray();
    for (int length = 0; length < request.length - "add".length(); length++) {
      byte[] prefix = Arrays.copyOf(request, length);
      assertThatIllegalArgumentException()
          .isThrownBy(() -> Frames.readRequest(Kind.COMMAND, prefix));
    }
    byte[] response = only(bytes(LOCATED)).payload().toByteArray();
    for (int length = 0; length < response.length; length++) {
      byte[] prefix = Arrays.copyOf(response, length);
      assertThatIllegalArgumentException().isThrownBy(() -> Frames.readResponse(prefix));
    }
  }

  @Test
  void theFramesDoNotDependOnTheSplits() {
    String keepalive = "00000000 00 0000000000000000";
    String skipped = "00000003 ff 0000000000000001 010203";
    byte[] body = bytes(keepalive + COMMAND + skipped + LOCATED + keepalive);
    Body whole = read(body, () -> body.length);

    assertThat(whole.complete()).isTrue();
    assertThat(whole.frames()).extracting(Frame::type).containsExactly(0, 18, 255, 1, 0);
    for (int first = 0; first <= body.length; first++) {
      int size = first + 1;
      assertThat(read(body, () -> size)).as("parts of %d bytes", size).isEqualTo(whole);
      for (int second = 0; first + second <= body.length; second++) {
        PrimitiveIterator.OfInt sizes = IntStream.of(first, second, body.length).iterator();
        assertThat(read(body, sizes::nextInt)).as("%d, %d", first, second).isEqualTo(whole);
      }
    }
  }

  @Test
  void aTruncatedFrameIsNotReceived() {
    byte[] frame = bytes(COMMAND);
    for (int length = 1; length < frame.length; length++) {
      assertThat(read(Arrays.copyOf(frame, length), () -> 5)).isEqualTo(new Body(List.of(), false));
    }
  }

  @Test
  void anAnnouncedLengthAllocatesNothing() {
    String request = "0000001d 12 0000000000000009" + "00".repeat(17);
    for (String frame :
        List.of(
            "40000000 12 0000000000000009 00",
            request + "40000000 00000000 00000000",
            request + "00000000 00000000 10000000")) {
      assertThat(Allocation.of(() -> ExchangeFuzzer.fuzzerTestOneInput(bytes("00" + frame))))
          .isLessThan(16 << 20);
    }
  }

  /** Replays the inputs that the fuzzer has found; see CONTRIBUTING.md. */
  @Test
  void theCorpus() throws IOException {
    List<String> lines = Files.readAllLines(Path.of("src/test/resources/fuzz/Exchange.txt"));

    assertThat(lines).isNotEmpty();
    lines.forEach(line -> ExchangeFuzzer.fuzzerTestOneInput(Base64.getDecoder().decode(line)));
  }

  private static void assertBytes(int type, long id, String payload, String hex) {
    assertThat(encode(out -> Frames.write(out, type, id, text(payload)))).isEqualTo(bytes(hex));
    assertThat(only(bytes(hex))).isEqualTo(new Frame(type, id, text(payload)));
  }

  private static void assertBytes(long id, GroupRequest request, String hex) {
    assertThat(encode(out -> Frames.write(out, id, request))).isEqualTo(bytes(hex));
    assertThat(only(bytes(hex)).id()).isEqualTo(id);
    assertThat(decode(only(bytes(hex)))).isEqualTo(request);
  }

  private static void assertBytes(GroupResponse response, String hex) {
    assertThat(encode(out -> Frames.write(out, 9, response))).isEqualTo(bytes(hex));
    assertThat(decode(only(bytes(hex)))).isEqualTo(response);
  }

  private static Frame only(byte[] bytes) {
    Body body = read(bytes, () -> bytes.length);
    assertThat(body.complete()).isTrue();
    assertThat(body.frames()).hasSize(1);
    return body.frames().get(0);
  }

  private static byte[] bytes(String hex) {
    return HexFormat.of().parseHex(hex.replaceAll("\\s", ""));
  }

  private static ByteString text(String text) {
    return ByteString.copyFromUtf8(text);
  }
}
