// Copyright 2026 The Raftwire Authors
// SPDX-License-Identifier: Apache-2.0
package io.raftwire.http.internal.codec;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import com.google.protobuf.InvalidProtocolBufferException;
import io.raftwire.http.internal.netty.CorruptStreamException;
import io.raftwire.raftpb.Message;
import org.junit.jupiter.api.Test;

class MessageParserTest {

  @Test
  void theEmptySnapshotOfOlderMembersIsCleared() {
    byte[] bytes =
        Hex.bytes(
            "08 04", // type MsgAppResp
            "10 01", // to
            "18 02", // from
            "20 00 28 00 30 00 40 00", // term, logTerm, index, commit
            "4a 0a", // snapshot, 10 bytes
            "12 08", // ... metadata, 8 bytes
            "0a 02 28 00", // ... ... conf_state, 2 bytes: auto_leave
            "10 00 18 00", // ... ... index, term
            "50 00 58 00"); // reject, rejectHint

    Message message = MessageParser.message(bytes);

    assertThat(message.hasSnapshot()).isFalse();
    assertThat(RaftMessages.byValue(message))
        .isEqualTo(RaftMessages.byValue(MessageParser.message(Hex.bytes("0804 1001 1802"))));
  }

  @Test
  void anEmptySnapshotInAnyFormIsCleared() {
    assertThat(MessageParser.message(Hex.bytes("0804 4a00")).hasSnapshot()).isFalse();
    assertThat(MessageParser.message(Hex.bytes("0804 4a02 0a00")).hasSnapshot()).isFalse();
    assertThat(MessageParser.message(Hex.bytes("0804 4a08 1206 0a00 1000 1800")).hasSnapshot())
        .isFalse();
    // The type comes last.
    assertThat(MessageParser.message(Hex.bytes("4a0a 1208 0a02 2800 1000 1800 0804")).hasSnapshot())
        .isFalse();
  }

  @Test
  void aSnapshotWithAnythingInItStays() {
    assertThat(MessageParser.message(Hex.bytes("0804 4a03 0a01ff")).hasSnapshot()).isTrue(); // data
    assertThat(MessageParser.message(Hex.bytes("0804 4a04 1202 1001")).hasSnapshot())
        .isTrue(); // index
    assertThat(MessageParser.message(Hex.bytes("0804 4a04 1202 1801")).hasSnapshot())
        .isTrue(); // term
    // A voter with id 0, auto_leave, a field 15 on each level.
    assertThat(MessageParser.message(Hex.bytes("0804 4a06 1204 0a02 0800")).hasSnapshot()).isTrue();
    assertThat(MessageParser.message(Hex.bytes("0804 4a06 1204 0a02 2801")).hasSnapshot()).isTrue();
    assertThat(MessageParser.message(Hex.bytes("0804 4a02 7801")).hasSnapshot()).isTrue();
    assertThat(MessageParser.message(Hex.bytes("0804 4a04 1202 7801")).hasSnapshot()).isTrue();
    assertThat(MessageParser.message(Hex.bytes("0804 4a06 1204 0a02 7801")).hasSnapshot()).isTrue();
  }

  @Test
  void theEmptySnapshotOfAMsgSnapStays() {
    assertThat(MessageParser.message(Hex.bytes("0807 4a0a 1208 0a02 2800 1000 1800")).hasSnapshot())
        .isTrue();
    assertThat(MessageParser.message(Hex.bytes("0807 4a00")).hasSnapshot()).isTrue();
  }

  @Test
  void unknownFieldsSurvive() {
    byte[] bytes =
        Hex.bytes(
            "08 02", // type MsgProp
            "3a 07", // an entry of 7 bytes
            "18 01", // ... Index
            "2a 03 616263", // ... a field 5 that we do not know
            "a0 06 01"); // a field 100 that we do not know

    assertThat(MessageParser.message(bytes).toByteArray()).isEqualTo(bytes);
  }

  @Test
  void anUnknownEntryTypeSurvives() {
    byte[] bytes = Hex.bytes("08 02", "3a 04", "18 01", "08 09");

    assertThat(MessageParser.message(bytes).toByteArray())
        .isEqualTo(Hex.bytes("08 02", "3a 04", "18 01", "08 09"));
  }

  @Test
  void theLastOfARepeatedFieldWins() {
    assertThat(MessageParser.message(Hex.bytes("0802 0803 2001 2002")))
        .isEqualTo(MessageParser.message(Hex.bytes("0803 2002")));
    assertThat(MessageParser.message(Hex.bytes("0803 3a04 1801 1802")))
        .isEqualTo(MessageParser.message(Hex.bytes("0803 3a02 1802")));
  }

  @Test
  void agreesWithTheGeneratedParser() {
    Rounds.run(
        500,
        random -> {
          Message message = new RaftMessages(random).message();
          assertThat(MessageParser.message(message.toByteArray())).isEqualTo(message);
        });
  }

  @Test
  void agreesWithTheGeneratedParserOnGarbage() {
    Rounds.run(
        20_000,
        random -> {
          byte[] bytes = new byte[random.nextInt(30)];
          random.nextBytes(bytes);
          agreesOnDamaged(bytes);
        });
  }

  @Test
  void agreesWithTheGeneratedParserOnDamagedMessages() {
    Rounds.run(
        5000,
        random -> {
          byte[] bytes = new RaftMessages(random).message().toByteArray();
          bytes[random.nextInt(bytes.length)] = (byte) random.nextInt();
          agreesOnDamaged(bytes);
        });
  }

  // It may reject more, as Go's parser does, but never misinterprets the input.
  private static void agreesOnDamaged(byte[] bytes) {
    Message message;
    try {
      message = MessageParser.message(bytes.clone());
    } catch (CorruptStreamException e) {
      return;
    }
    try {
      assertThat(message).isEqualTo(Messages.withoutEmptySnapshot(Message.parseFrom(bytes)));
    } catch (InvalidProtocolBufferException e) {
      throw new AssertionError("the generated parser refuses " + message, e);
    }
  }

  @Test
  void numbersAndLengthsBeyondTheirBoundsAreRefused() {
    // A context of 2^32 + 1 bytes, which Java's parser takes for one of 1 byte.
    refuses("0804 62 8180808010 ff", "length 4294967297 (expected: at most 1)");
    refuses("0804 10 ffffffffffffffffff02", "varint longer than 64 bits");
    refuses("0804 10", "truncated field");
    refuses("0804 00", "field number 0 (expected: 1 to 536870911)");
    refuses("0804 0c", "is unexpected");
    refuses("10 01", "type missing or unknown (expected: 0 to 23)");
    refuses("08 63", "type missing or unknown (expected: 0 to 23)");
  }

  private static void refuses(String hex, String reason) {
    assertThatThrownBy(() -> MessageParser.message(Hex.bytes(hex)))
        .isInstanceOf(CorruptStreamException.class)
        .hasMessageContaining(reason);
  }
}
