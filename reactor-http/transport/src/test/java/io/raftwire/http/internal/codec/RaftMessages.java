// Copyright 2026 The Raftwire Authors
// SPDX-License-Identifier: Apache-2.0
package io.raftwire.http.internal.codec;

import com.google.protobuf.ByteString;
import com.google.protobuf.UnknownFieldSet;
import io.raftwire.raftpb.ConfState;
import io.raftwire.raftpb.Entry;
import io.raftwire.raftpb.EntryType;
import io.raftwire.raftpb.Message;
import io.raftwire.raftpb.MessageType;
import io.raftwire.raftpb.Snapshot;
import io.raftwire.raftpb.SnapshotMetadata;
import java.util.ArrayList;
import java.util.List;
import java.util.Random;
import java.util.function.Consumer;

/** Random messages: every field set or not, numbers of all 64 bits, unknown fields now and then. */
final class RaftMessages {

  private static final long[] SPECIAL = {0, 1, 127, 128, Long.MAX_VALUE, Long.MIN_VALUE, -1};

  private final Random random;

  RaftMessages(Random random) {
    this.random = random;
  }

  /** Equal for messages whose fields have equal values, whether set to zero or not set. */
  static Message byValue(Message m) {
    return m.toBuilder()
        .setType(m.getType())
        .setTo(m.getTo())
        .setFrom(m.getFrom())
        .setTerm(m.getTerm())
        .setLogTerm(m.getLogTerm())
        .setIndex(m.getIndex())
        .setCommit(m.getCommit())
        .setReject(m.getReject())
        .setRejectHint(m.getRejectHint())
        .setContext(m.getContext())
        .setVote(m.getVote())
        .build();
  }

  /** Between zero and the given number of messages. */
  List<Message> messages(int max) {
    List<Message> messages = new ArrayList<>();
    for (int i = random.nextInt(max + 1); i > 0; i--) {
      messages.add(message());
    }
    return messages;
  }

  Message message() {
    Message.Builder message = numbersOnly();
    for (int i = random.nextInt(5); i > 0; i--) {
      message.addEntries(entry());
    }
    for (int i = random.nextInt(3); i > 0; i--) {
      message.addResponses(numbersOnly());
    }
    maybe(0.3, () -> message.setSnapshot(snapshot()));
    maybe(0.5, () -> message.setContext(bytes(30)));
    maybe(0.5, () -> message.setReject(random.nextBoolean()));
    maybe(0.2, () -> message.setVote(number()));
    message.setUnknownFields(unknownFields());
    return Messages.isLinkHeartbeat(message.build()) ? message() : message.build();
  }

  Entry entry() {
    Entry.Builder entry = Entry.newBuilder().setUnknownFields(unknownFields());
    maybe(0.7, () -> entry.setType(any(EntryType.values())));
    maybe(0.8, () -> entry.setTerm(number()));
    maybe(0.8, () -> entry.setIndex(number()));
    maybe(0.8, () -> entry.setData(bytes(40)));
    return entry.build();
  }

  private Message.Builder numbersOnly() {
    Message.Builder message = Message.newBuilder().setType(any(MessageType.values()));
    List<Consumer<Long>> fields =
        List.of(
            message::setTo,
            message::setFrom,
            message::setTerm,
            message::setLogTerm,
            message::setIndex,
            message::setCommit,
            message::setRejectHint);
    fields.forEach(field -> maybe(0.8, () -> field.accept(number())));
    return message;
  }

  // Never empty: empty ones have their own tests.
  private Snapshot snapshot() {
    ConfState.Builder members = ConfState.newBuilder();
    for (int i = random.nextInt(10); i > 0; i--) {
      members.addVoters(number());
    }
    return Snapshot.newBuilder()
        .setData(bytes(30))
        .setMetadata(
            SnapshotMetadata.newBuilder()
                .setTerm(number())
                .setIndex(1 + random.nextInt(1000))
                .setConfState(members))
        .build();
  }

  private UnknownFieldSet unknownFields() {
    UnknownFieldSet.Builder fields = UnknownFieldSet.newBuilder();
    int number = 15 + random.nextInt(5000);
    maybe(
        0.2,
        () ->
            fields
                .mergeVarintField(number, random.nextInt())
                .addField(
                    number + 1,
                    UnknownFieldSet.Field.newBuilder()
                        .addFixed64(number())
                        .addFixed32(1)
                        .addLengthDelimited(bytes(10))
                        .build()));
    return fields.build();
  }

  private long number() {
    return switch (random.nextInt(3)) {
      case 0 -> random.nextLong();
      case 1 -> random.nextInt(300);
      default -> SPECIAL[random.nextInt(SPECIAL.length)];
    };
  }

  private ByteString bytes(int max) {
    byte[] bytes = new byte[random.nextInt(max + 1)];
    random.nextBytes(bytes);
    return ByteString.copyFrom(bytes);
  }

  private <T> T any(T[] values) {
    return values[random.nextInt(values.length)];
  }

  private void maybe(double chance, Runnable task) {
    if (random.nextDouble() < chance) {
      task.run();
    }
  }
}
