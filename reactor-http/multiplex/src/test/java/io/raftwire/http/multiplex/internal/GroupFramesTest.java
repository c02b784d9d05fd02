// Copyright 2026 The Raftwire Authors
// SPDX-License-Identifier: Apache-2.0
package io.raftwire.http.multiplex.internal;

import static java.nio.charset.StandardCharsets.US_ASCII;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import com.google.protobuf.ByteString;
import io.netty.buffer.ByteBufAllocator;
import io.netty.buffer.ByteBufUtil;
import io.netty.buffer.Unpooled;
import io.raftwire.http.internal.netty.CorruptStreamException;
import io.raftwire.multiplex.GroupMessage;
import io.raftwire.raftpb.Message;
import io.raftwire.raftpb.MessageType;
import java.io.ByteArrayOutputStream;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Collections;
import java.util.HexFormat;
import java.util.List;
import java.util.Random;
import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.Arguments;
import org.junit.jupiter.params.provider.MethodSource;
import org.junit.jupiter.params.provider.ValueSource;

class GroupFramesTest {

  private static final String ADDRESS_HEX = " ac02 8e9e05c52164694d ";
  private static final ByteString OK = ByteString.copyFromUtf8("ok");

  private final List<GroupMessage> decoded = new ArrayList<>();
  private final List<String> invalid = new ArrayList<>();
  private final GroupFrameDecoder decoder = new GroupFrameDecoder(1 << 20);
  private final GroupFrameDecoder.Sink sink =
      new GroupFrameDecoder.Sink() {
        @Override
        public void onRecord(GroupMessage record, int messageBytes) {
          decoded.add(record);
        }

        @Override
        public void onInvalidMessage(long group, String reason) {
          invalid.add(reason);
        }

        @Override
        public void onFrameEnd() {}
      };

  private static Message.Builder message(MessageType type) {
    return Message.newBuilder().setType(type).setFrom(1).setTo(2).setTerm(5);
  }

  private static GroupMessage raft(Message.Builder message) {
    return new GroupMessage(300, 0x8e9e05c52164694dL, message.build());
  }

  private static Arguments golden(GroupMessage record, String hex) {
    return Arguments.of(record, hex.replace(" ", ""));
  }

  /** The records of release 0.1.0. Every later version must read them: never change these bytes. */
  static Stream<Arguments> records() {
    return Stream.of(
        golden(
            raft(message(MessageType.MsgAppResp).setIndex(9)),
            ADDRESS_HEX + "0a 0804 1002 1801 2005 3009"),
        golden(
            raft(message(MessageType.MsgHeartbeat).setCommit(0).setContext(OK)),
            ADDRESS_HEX + "0e 0808 1002 1801 2005 4000 62026f6b"),
        golden(
            new GroupMessage(-1, 0, message(MessageType.MsgHeartbeatResp).build()),
            "ffffffffffffffffff01 0000000000000000 08 0809 1002 1801 2005"));
  }

  /** Returns the content of the chunk, after checking its framing. */
  private static byte[] encode(List<GroupMessage> records) {
    ByteArrayOutputStream out = new ByteArrayOutputStream();
    GroupFrames.writeChunk(
        records,
        ByteBufAllocator.DEFAULT,
        piece -> {
          out.writeBytes(ByteBufUtil.getBytes(piece));
          piece.release();
        });
    int size = out.size() - 12;
    assertThat(out.toString(US_ASCII)).startsWith("%08x\r\n".formatted(size)).endsWith("\r\n");
    return Arrays.copyOfRange(out.toByteArray(), 10, 10 + size);
  }

  @ParameterizedTest
  @MethodSource("records")
  void aRecordHasTheseBytes(GroupMessage record, String hex) {
    byte[] frame = HexFormat.of().parseHex("%016x%s".formatted(hex.length() / 2, hex));

    assertThat(encode(List.of(record))).isEqualTo(frame);
    for (byte each : frame) {
      decoder.decode(Unpooled.wrappedBuffer(new byte[] {each}), sink);
    }
    assertThat(decoded).containsExactly(record);
  }

  @Test
  void anInvalidMessageCostsOnlyItsRecord() {
    decode(
        ADDRESS_HEX + "02 ffff" + ADDRESS_HEX + "02 0863" + ADDRESS_HEX + "08 0809 1002 1801 2005");

    assertThat(invalid).hasSize(2);
    assertThat(decoded).containsExactly(raft(message(MessageType.MsgHeartbeatResp)));
  }

  @ParameterizedTest
  @ValueSource(
      strings = {
        "80",
        "07 00",
        ADDRESS_HEX,
        ADDRESS_HEX + "02 08",
        ADDRESS_HEX + "ffffffff0f",
        ADDRESS_HEX + "8280808010 0809"
      })
  void aTruncatedRecordFailsTheStream(String records) {
    assertThatThrownBy(() -> decode(records))
        .isInstanceOf(CorruptStreamException.class)
        .hasMessageContaining("truncated");
  }

  private void decode(String records) {
    String hex = records.replace(" ", "");
    decoder.decode(
        Unpooled.wrappedBuffer(HexFormat.of().parseHex("%016x%s".formatted(hex.length() / 2, hex))),
        sink);
  }

  @Test
  void aLinkHeartbeatIsAnEmptyFrame() {
    assertThat(encode(List.of())).isEqualTo(new byte[8]);
  }

  @Test
  void aMessageAboveTheLimitIsSkipped() {
    GroupMessage large =
        raft(message(MessageType.MsgApp).setContext(ByteString.copyFrom(new byte[500_000])));
    GroupMessage tooLarge =
        raft(message(MessageType.MsgApp).setContext(ByteString.copyFrom(new byte[1 << 20])));

    decoder.decode(Unpooled.wrappedBuffer(encode(List.of(tooLarge)), encode(List.of(large))), sink);

    assertThat(invalid).singleElement().asString().endsWith("(expected: at most 1048576)");
    assertThat(decoded).containsExactly(large);
  }

  @Test
  void theRecordsOfAFrameAreBounded() {
    byte[] frame = encode(Collections.nCopies(6000, raft(message(MessageType.MsgVote))));

    assertThatThrownBy(() -> decoder.decode(Unpooled.wrappedBuffer(frame), sink))
        .isInstanceOf(CorruptStreamException.class)
        .hasMessage("record offset 65550 (expected: at most 65535)");
  }

  @Test
  @Tag("long")
  void aMutatedFrameIsDecodedOrRejected() {
    long seed = new Random().nextLong();
    System.out.println("GroupFramesTest: seed " + seed);
    Random random = new Random(seed);
    byte[] valid = encode(records().map(arguments -> (GroupMessage) arguments.get()[0]).toList());
    int rejected = 0;
    for (int round = 0; round < 5000; round++) {
      byte[] frame = valid.clone();
      frame[8 + random.nextInt(frame.length - 8)] = (byte) random.nextInt();
      try {
        new GroupFrameDecoder(1 << 20).decode(Unpooled.wrappedBuffer(frame), sink);
      } catch (CorruptStreamException e) {
        rejected++;
      }
    }
    assertThat(rejected).isBetween(1, 4999);
  }
}
