// Copyright 2026 The Raftwire Authors
// SPDX-License-Identifier: Apache-2.0
package io.raftwire.raft.node.internal.session;

import static org.assertj.core.api.Assertions.assertThat;

import com.google.protobuf.ByteString;
import io.raftwire.raft.node.internal.proto.SnapshotHeader;
import io.raftwire.raft.node.spi.NodeRecorder;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.stream.Collectors;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class SessionCommandTest {

  /**
   * The version, the session, four varints of which the last is "retained", the request id, a
   * caller in version 9, and the command. Zeros follow. 8180808010 is 2^32 + 1.
   */
  @ParameterizedTest
  @CsvSource({
    "08 0000000000000000 01000101 00 00, 0, 1",
    "08 0000000000000000 01000101 0161 0162, 0, 1",
    "08 0000000000000000 01000101 00 00 08 0000000000000000 02010101 00 00, 0, 2",
    "08 0000000000000000 01000101 00 00 08 0000000000000000 02010101 00, 0, 0",
    "08 0000000000000000 01000101 00 00, 1, 0",
    "08 0000000000000000 01000101 00 01, 0, 0",
    "08 0000000000000000 01000101 00 8140, 8193, 1",
    "08 0000000000000000 01000101 00 8140, 8192, 0",
    "08 0000000000000000 01000101 00 ffffffff07, 1, 0",
    "08 0000000000000000 01000101 00 8180808010, 1, 0",
    "08 0000000000000000 01000100 00 00, 0, 0",
    "08 0000000000000000 0100018180808010 00 00, 0, 0",
    "08 0000000000000000 01000101 8180808010, 2, 0",
    "08 0000000000000000 01000101 8002, 257, 1",
    "08 0000000000000000 01000101 8102, 258, 0",
    "09 0000000000000000 01000101 00, 16, 1",
    "09 0000000000000000 01000101 00, 15, 0",
    "01 0000000000000000 01000101 00 00, 0, 0",
    "07 0000000000000000 01000101 00, 16, 0",
    "0a 0000000000000000 01000101 00 00, 0, 1",
    "0a 0000000000000000 01000101 0161 b0ea01 0162, 0, 1",
    "0a 0000000000000000 01000101 0161 0162, 0, 0",
    "0b 0000000000000000 01000101 00, 16, 1",
    "0c 0000000000000000 01000101 00 00, 0, 1",
    "0d 0000000000000000 01000101 00, 16, 0",
    "'', 0, 0"
  })
  void aMalformedEntryHasNoCommands(String hex, int zeros, int commands) {
    ByteString data = ByteString.fromHex(hex.replace(" ", "") + "00".repeat(zeros));

    assertThat(SessionCommand.decode(data)).hasSize(commands);
  }

  /** "3x100" means three commands that are encoded in 100 bytes each. */
  @ParameterizedTest
  @CsvSource({
    "1x100, 1",
    "3x100, 3",
    "1000x20, 1000",
    "2001x20, 1000 1000 1",
    "17x4096, 16 1",
    "2x4097, 1 1",
    "2x100 1x9000 2x100, 2 1 2"
  })
  void smallCommandsShareAnEntryInOrder(String sizes, String expected) {
    List<SessionCommand> commands = new ArrayList<>();
    for (String run : sizes.split(" ", -1)) {
      String[] numbers = run.split("x", -1);
      for (int i = 0; i < Integer.parseInt(numbers[0]); i++) {
        commands.add(command(commands.size(), Integer.parseInt(numbers[1])));
      }
    }

    List<List<SessionCommand>> entries =
        SessionCommand.join(commands.stream().map(SessionCommand::encode).toList()).stream()
            .map(SessionCommand::decode)
            .toList();

    assertThat(entries.stream().map(each -> "" + each.size()).collect(Collectors.joining(" ")))
        .isEqualTo(expected);
    assertThat(entries.stream().flatMap(List::stream)).containsExactlyElementsOf(commands);
  }

  @Test
  void anEntryWithMoreCommandsThanPositionsIsMalformed() {
    ByteString data = ByteString.copyFrom(Collections.nCopies(1001, command(1, 20).encode()));

    assertThat(SessionCommand.decode(data)).isEmpty();
  }

  @Test
  void aSessionsIdStartsWithItsOwnerWhateverTheRandomNumber() {
    assertThat(SessionCommand.Caller.sessionOf(0x81, -1)).isEqualTo(0x81ffffffffffffffL);
    assertThat(SessionCommand.Caller.sessionOf(3, 0x1200)).isEqualTo(0x0300000000000012L);
  }

  @Test
  void anUnknownVersionIsNamed() {
    assertThat(SessionCommand.describeVersion(ByteString.fromHex("fe00")))
        .isEqualTo("format version 254 (expected: 8 to 12)");
  }

  // A release without comparisons passes their entries to its sessions.
  @Test
  void anOptionalEntryOfTheLeaderIsACommandWithoutAnyEffect() {
    ByteString data = SessionCommand.ofLeader(ByteString.copyFromUtf8("content"), true);
    Sessions sessions = new Sessions(() -> 0, SnapshotHeader.getDefaultInstance());
    ByteString before = sessions.capture(SnapshotHeader.newBuilder()).get();

    Outcome outcome =
        sessions.findDuplicate(SessionCommand.decode(data).getFirst(), 1000, 0, NodeRecorder.NONE);

    assertThat(data.byteAt(0)).isEqualTo((byte) 10);
    assertThat(outcome).isNotNull();
    assertThat(sessions.capture(SnapshotHeader.newBuilder()).get()).isEqualTo(before);
  }

  private static SessionCommand command(long session, int encodedBytes) {
    int header = encodedBytes < 128 ? 15 : 16;
    ByteString body = ByteString.copyFrom(new byte[encodedBytes - header]);
    SessionCommand command =
        new SessionCommand(session, 1, 1, 1, 1, ByteString.EMPTY, 0, null, body);
    assertThat(command.encode().size()).isEqualTo(encodedBytes);
    return command;
  }
}
