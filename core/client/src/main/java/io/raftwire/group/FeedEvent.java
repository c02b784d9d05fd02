// Copyright 2026 The Raftwire Authors
// SPDX-License-Identifier: Apache-2.0
package io.raftwire.group;

import com.google.protobuf.ByteString;
import com.google.protobuf.UnsafeByteOperations;
import io.raftwire.InternalApi;
import java.nio.ByteBuffer;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * An encoded command that has taken effect, or a deadline. A <em>page</em> is the body of a
 * response to a {@code FEED}: events in order, each with its position, rules version, term, time,
 * length and command. Two pages in a row are a page.
 *
 * @hidden
 * @param millis the replicated time, since 1970
 * @param command null for a deadline, whose length is -1
 */
@InternalApi
public record FeedEvent(
    long position, long term, long millis, int rulesVersion, @Nullable ByteString command) {

  /** The max size of a page, unless the commands of one entry are larger. */
  public static final int PAGE_BYTES = 256 << 10;

  /** The size of an event besides its command. */
  public static final int HEAD_BYTES = 3 * Long.BYTES + Integer.BYTES;

  /** Returns the size of this event in a page. */
  public int bytes() {
    return HEAD_BYTES + (command == null ? 0 : command.size());
  }

  /** Returns a page, which shares no memory with the commands. */
  public static ByteString encode(List<FeedEvent> events) {
    ByteBuffer page = ByteBuffer.allocate(events.stream().mapToInt(FeedEvent::bytes).sum());
    for (FeedEvent event : events) {
      ByteString command = event.command;
      page.putLong(event.position).putInt(event.rulesVersion).putInt((int) event.term);
      page.putLong(event.millis);
      page.putInt(command == null ? -1 : command.size());
      if (command != null) {
        command.copyTo(page);
      }
    }
    return UnsafeByteOperations.unsafeWrap(page.array());
  }

  /** Reads the next event of a page. Its command is a copy, so keeping it retains no others. */
  public static FeedEvent read(ByteBuffer page) {
    long position = page.getLong();
    int rulesVersion = page.getInt();
    long term = Integer.toUnsignedLong(page.getInt());
    long millis = page.getLong();
    int length = page.getInt();
    ByteString command = length < 0 ? null : ByteString.copyFrom(page, length);
    return new FeedEvent(position, term, millis, rulesVersion, command);
  }

  /** Returns the part of a page from a position on. */
  public static ByteString from(long position, ByteString page) {
    ByteBuffer in = page.asReadOnlyByteBuffer().slice();
    int start = 0;
    while (start < in.limit() && in.getLong(start) < position) {
      start += HEAD_BYTES + Math.max(0, in.getInt(start + HEAD_BYTES - Integer.BYTES));
    }
    return page.substring(start);
  }
}
