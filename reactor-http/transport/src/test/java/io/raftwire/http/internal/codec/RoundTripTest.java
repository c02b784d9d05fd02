// Copyright 2026 The Raftwire Authors
// SPDX-License-Identifier: Apache-2.0
package io.raftwire.http.internal.codec;

import static org.assertj.core.api.Assertions.assertThat;

import com.google.protobuf.ByteString;
import io.netty.buffer.ByteBuf;
import io.netty.buffer.ByteBufUtil;
import io.netty.buffer.Unpooled;
import io.raftwire.MemberId;
import io.raftwire.raftpb.Entry;
import io.raftwire.raftpb.Message;
import io.raftwire.raftpb.MessageType;
import java.io.ByteArrayOutputStream;
import java.util.ArrayList;
import java.util.List;
import java.util.Random;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** Decoding inverts encoding, however the bytes are split. */
class RoundTripTest {

  private static final MemberId LEADER = MemberId.parse("8e9e05c52164694d");
  private static final MemberId FOLLOWER = MemberId.parse("1");

  static MsgAppV2Encoder encoder() {
    return new MsgAppV2Encoder(LEADER, FOLLOWER);
  }

  private static MsgAppV2Decoder decoder() {
    return new MsgAppV2Decoder(FOLLOWER, LEADER, 1 << 20, 100);
  }

  @Test
  void aMessageSurvivesEverySplit() {
    Rounds.run(20, random -> survivesEverySplit(new RaftMessages(random).message()));
  }

  private static void survivesEverySplit(Message message) {
    byte[] frame = Encoding.frame(new MessageStreamEncoder(), message);
    byte[] appFrame = Encoding.frame(encoder(), message);

    for (int at = 0; at <= frame.length; at++) {
      assertThat(Feeder.feedSplit(new MessageStreamDecoder(1 << 20), frame, at).messages())
          .containsExactly(message);
    }
    for (int at = 0; at <= appFrame.length; at++) {
      assertThat(Feeder.feedSplit(decoder(), appFrame, at).messages()).containsExactly(message);
    }
    assertThat(Feeder.feedSingly(new MessageStreamDecoder(1 << 20), frame).messages())
        .containsExactly(message);
  }

  @Test
  @Tag("long")
  void manyMessagesSurviveRandomSplits() {
    Rounds.run(300, random -> surviveSplits(new RaftMessages(random).messages(20), random));
  }

  private static void surviveSplits(List<Message> messages, Random random) {
    MessageStreamDecoder decoder = new MessageStreamDecoder(1 << 20);

    Received received =
        Feeder.feedRandomly(decoder, encode(new MessageStreamEncoder(), messages), 300, random);

    assertThat(received.messages()).isEqualTo(messages);
    assertThat(decoder.atFrameBoundary()).isTrue();
  }

  @Test
  void writerAndReaderOfMsgAppsStayInStep() {
    Rounds.run(300, random -> stayInStep(appSequence(random), random));
  }

  private static void stayInStep(List<Message> messages, Random random) {

    MsgAppV2Encoder encoder = encoder();
    ByteArrayOutputStream all = new ByteArrayOutputStream();
    for (Message message : messages) {
      byte[] frame = Encoding.frame(encoder, message);

      all.writeBytes(frame);
    }

    Received received = Feeder.feedRandomly(decoder(), all.toByteArray(), 200, random);

    assertThat(received.messages())
        .usingElementComparator(RoundTripTest::compareValues)
        .isEqualTo(messages);
    assertThat(encode(encoder(), messages)).isEqualTo(all.toByteArray());
    assertThat(encodeLarge(encoder(), messages)).isEqualTo(all.toByteArray());
  }

  @Test
  @Tag("long")
  void everyByteOfMsgAppsMayComeAlone() {
    Rounds.run(
        10,
        random -> {
          List<Message> messages = appSequence(random);
          assertThat(Feeder.feedSingly(decoder(), encode(encoder(), messages)).messages())
              .usingElementComparator(RoundTripTest::compareValues)
              .isEqualTo(messages);
        });
  }

  @Test
  @Tag("long")
  void framesOfManyEntriesAndOfFewFollowEachOther() {
    List<Message> messages =
        List.of(appOf(0, 2), appOf(2, 3000), appOf(3002, 3), appOf(3005, 1025), appOf(4030, 0));

    Received received =
        Feeder.feedRandomly(
            new MsgAppV2Decoder(FOLLOWER, LEADER, 1 << 20, 3000),
            encode(encoder(), messages),
            5000,
            new Random(1));

    assertThat(received.messages()).isEqualTo(messages);
  }

  /** A MsgApp of short entries that follow an index. */
  private static Message appOf(long index, int entries) {
    Message.Builder app =
        Message.newBuilder()
            .setType(MessageType.MsgApp)
            .setTo(FOLLOWER.value())
            .setFrom(LEADER.value())
            .setTerm(0)
            .setLogTerm(0)
            .setIndex(index)
            .setCommit(index);
    for (int i = 1; i <= entries; i++) {
      app.addEntries(Entry.newBuilder().setTerm(1).setIndex(index + i));
    }
    return app.build();
  }

  private static int compareValues(Message a, Message b) {
    return RaftMessages.byValue(a).equals(RaftMessages.byValue(b)) ? 0 : 1;
  }

  /** All messages in one batch. */
  static byte[] encode(StreamEncoder encoder, List<Message> messages) {
    ByteBuf buffer = Unpooled.directBuffer(1 << 17);
    try {
      FrameBatch batch = new FrameBatch(buffer, buffer.writableBytes());
      for (Message message : messages) {
        int before = batch.remaining();
        long size = encoder.frameSize(message);
        encoder.encode(message, batch);
        assertThat(before - batch.remaining()).isEqualTo((int) size);
      }
      batch.finish();
      return ByteBufUtil.getBytes(buffer);
    } finally {
      buffer.release();
    }
  }

  private static byte[] encodeLarge(StreamEncoder encoder, List<Message> messages) {
    ByteArrayOutputStream all = new ByteArrayOutputStream();
    for (Message message : messages) {
      all.writeBytes(Encoding.largeFrame(encoder, message, 64));
    }
    return all.toByteArray();
  }

  /** A leader's messages to a follower, with every kind of discontinuity. */
  static List<Message> appSequence(Random random) {
    List<Message> messages = new ArrayList<>();
    long term = random.nextInt(3);
    long index = random.nextBoolean() ? 0 : random.nextLong();
    long logTerm = term;
    int count = 1 + random.nextInt(20);
    for (int i = 0; i < count; i++) {
      switch (random.nextInt(8)) {
        case 0 -> term += random.nextInt(3);
        case 1 -> index += random.nextInt(10) - 5;
        case 2 -> term = random.nextLong();
        case 3 -> logTerm = term - 1;
        default -> {}
      }
      Message.Builder message = append(random, term, logTerm, index);
      logTerm = term;
      index += message.getEntriesCount();
      if (random.nextInt(10) == 0) {
        disturb(random, message);
      }
      messages.add(message.build());
    }
    return messages;
  }

  private static Message.Builder append(Random random, long term, long logTerm, long index) {
    Message.Builder message =
        Message.newBuilder()
            .setType(MessageType.MsgApp)
            .setFrom(LEADER.value())
            .setTo(FOLLOWER.value())
            .setTerm(term)
            .setLogTerm(logTerm)
            .setIndex(index)
            .setCommit(index - random.nextInt(3));
    int entries = random.nextInt(4);
    for (int i = 1; i <= entries; i++) {
      byte[] data = new byte[random.nextInt(200)];
      random.nextBytes(data);
      message.addEntries(
          Entry.newBuilder().setTerm(term).setIndex(index + i).setData(ByteString.copyFrom(data)));
    }
    return message;
  }

  private static void disturb(Random random, Message.Builder message) {
    switch (random.nextInt(6)) {
      case 0 -> message.setFrom(2);
      case 1 -> message.setTo(2);
      case 2 -> message.setContext(ByteString.copyFromUtf8("c"));
      case 3 -> message.setType(MessageType.MsgAppResp);
      case 4 -> message.addEntries(Entry.newBuilder().setIndex(random.nextLong()));
      default -> message.setReject(true);
    }
  }
}
