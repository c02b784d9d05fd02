// Copyright 2026 The Raftwire Authors
// SPDX-License-Identifier: Apache-2.0
package io.raftwire.http.internal.codec;

import com.google.protobuf.CodedOutputStream;
import io.netty.buffer.ByteBuf;
import io.raftwire.MemberId;
import io.raftwire.raftpb.Entry;
import io.raftwire.raftpb.Message;
import io.raftwire.raftpb.MessageType;
import java.io.IOException;
import java.util.function.Consumer;

/**
 * Encodes the {@code msgapp} stream (msgappv2); see {@link MsgAppV2Decoder} for its layout.
 *
 * <p>A compact frame carries only entries and the commit index; the decoder reconstructs the rest
 * from its state. A MsgApp is therefore encoded compactly only if every field would be
 * reconstructed exactly: it goes from the local to the remote member, its term and logTerm equal
 * the tracked term, its index equals the tracked index, its entries follow consecutively, and no
 * other field is set, including unknown fields. A field set to zero counts as not set.
 */
public final class MsgAppV2Encoder implements StreamEncoder {

  private final MemberId local;
  private final MemberId remote;

  private long term;
  private long index;

  /**
   * Creates an encoder positioned at the start of a stream.
   *
   * @param local the sender
   * @param remote the recipient
   */
  public MsgAppV2Encoder(MemberId local, MemberId remote) {
    this.local = local;
    this.remote = remote;
  }

  @Override
  public long frameSize(Message message) {
    return frameSize(message, frameType(message));
  }

  private static long frameSize(Message message, int type) {
    return switch (type) {
      case MsgAppV2Decoder.LINK_HEARTBEAT -> 1;
      case MsgAppV2Decoder.COMPACT -> 1 + Long.BYTES + entryBytes(message) + Long.BYTES;
      default -> 1L + Long.BYTES + message.getSerializedSize();
    };
  }

  @Override
  public void encode(Message message, FrameBatch batch) {
    int type = frameType(message);
    batch.write(frameSize(message, type), out -> writeFrame(message, type, out));
  }

  @Override
  public void encodeLinkHeartbeat(FrameBatch batch) {
    batch.write(1, out -> out.write((byte) MsgAppV2Decoder.LINK_HEARTBEAT));
  }

  @Override
  public void encodeLarge(Message message, int pieceBytes, Consumer<ByteBuf> out) {
    int type = frameType(message);
    PieceStream.write(coded -> writeFrame(message, type, coded), pieceBytes, out);
  }

  private int frameType(Message message) {
    if (isRebuiltByReader(message)) {
      return MsgAppV2Decoder.COMPACT;
    }
    return Messages.isLinkHeartbeat(message)
        ? MsgAppV2Decoder.LINK_HEARTBEAT
        : MsgAppV2Decoder.MESSAGE;
  }

  /** Returns whether the decoder would reconstruct every field from a compact frame. */
  private boolean isRebuiltByReader(Message message) {
    return message.getType() == MessageType.MsgApp
        && message.getIndex() == index
        && message.getTerm() == term
        && message.getLogTerm() == term
        && message.getFrom() == local.value()
        && message.getTo() == remote.value()
        && hasNoOtherFields(message)
        && hasConsecutiveEntries(message);
  }

  private static boolean hasNoOtherFields(Message message) {
    return !message.getReject()
        && message.getRejectHint() == 0
        && message.getContext().isEmpty()
        && message.getVote() == 0
        && message.getResponsesCount() == 0
        && message.getUnknownFields().getSerializedSize() == 0
        && (!message.hasSnapshot() || Messages.isEmpty(message.getSnapshot()));
  }

  // Indexed loops here and below: an iterator would dominate the cost of a small message.
  private static boolean hasConsecutiveEntries(Message message) {
    for (int i = 0; i < message.getEntriesCount(); i++) {
      if (message.getEntries(i).getIndex() != message.getIndex() + 1 + i) {
        return false;
      }
    }
    return true;
  }

  private static long entryBytes(Message message) {
    long bytes = 0;
    for (int i = 0; i < message.getEntriesCount(); i++) {
      bytes += Long.BYTES + message.getEntries(i).getSerializedSize();
    }
    return bytes;
  }

  private void writeFrame(Message message, int type, CodedOutputStream out) throws IOException {
    out.write((byte) type);
    switch (type) {
      case MsgAppV2Decoder.LINK_HEARTBEAT -> {} // only the type byte; term and index are unchanged
      case MsgAppV2Decoder.COMPACT -> {
        Frame.writeLong(message.getEntriesCount(), out);
        for (int i = 0; i < message.getEntriesCount(); i++) {
          Entry entry = message.getEntries(i);
          Frame.writeLong(entry.getSerializedSize(), out);
          entry.writeTo(out);
        }
        Frame.writeLong(message.getCommit(), out);
        index += message.getEntriesCount();
      }
      default -> {
        Frame.writeLong(message.getSerializedSize(), out);
        message.writeTo(out);
        term = message.getTerm();
        index = MsgAppV2Decoder.lastIndex(message);
      }
    }
  }
}
