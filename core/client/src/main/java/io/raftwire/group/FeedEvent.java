// Copyright 2026 The Raftwire Authors
// SPDX-License-Identifier: Apache-2.0
package io.raftwire.group;

import com.google.protobuf.ByteString;
import com.google.protobuf.UnsafeByteOperations;
import io.raftwire.InternalApi;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * An encoded command that has taken effect, or a deadline. A <em>page</em> is the body of a
 * response to a {@code FEED}: events in order, each as three numbers of eight bytes, the command's
 * length in four bytes, and the command. Two pages in a row are a page.
 *
 * @hidden
 * @param millis the replicated time, since 1970
 * @param command null for a deadline, whose length is -1
 */
@InternalApi
public record FeedEvent(long position, long term, long millis, @Nullable ByteString command) {

  private static final int HEAD_BYTES = 3 * Long.BYTES + Integer.BYTES;

  /** Returns the size of this event in a page. */
  public int bytes() {
    return HEAD_BYTES + (command == null ? 0 : command.size());
  }

  /** Returns a page, which shares no memory with the commands. */
  public static ByteString encode(List<FeedEvent> events) {
    ByteBuffer page = ByteBuffer.allocate(events.stream().mapToInt(FeedEvent::bytes).sum());
    for (FeedEvent event : events) {
      ByteString command = event.command;
      page.putLong(event.position).putLong(event.term).putLong(event.millis);
      page.putInt(command == null ? -1 : command.size());
      if (command != null) {
        command.copyTo(page);
      }
    }
    return UnsafeByteOperations.unsafeWrap(page.array());
  }

  /** Returns the events of a page. Each command is a copy, so keeping one retains no others. */
  public static List<FeedEvent> decode(ByteString page) {
    List<FeedEvent> events = new ArrayList<>();
    ByteBuffer in = page.asReadOnlyByteBuffer();
    while (in.hasRemaining()) {
      long position = in.getLong();
      long term = in.getLong();
      long millis = in.getLong();
      int length = in.getInt();
      ByteString command = length < 0 ? null : ByteString.copyFrom(in, length);
      events.add(new FeedEvent(position, term, millis, command));
    }
    return events;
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
