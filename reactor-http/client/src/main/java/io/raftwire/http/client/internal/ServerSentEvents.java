// Copyright 2026 The Raftwire Authors
// SPDX-License-Identifier: Apache-2.0
package io.raftwire.http.client.internal;

import static java.nio.charset.StandardCharsets.UTF_8;

import com.google.protobuf.ByteString;
import io.netty.buffer.ByteBuf;
import io.netty.buffer.Unpooled;
import io.netty.handler.codec.http.HttpHeaderNames;
import io.netty.handler.codec.http.HttpHeaders;
import io.raftwire.group.FeedEvent;
import io.raftwire.group.GroupResponse;
import io.raftwire.http.internal.server.ReceiveBudget;
import java.nio.ByteBuffer;
import java.time.Instant;
import java.util.Objects;
import org.jspecify.annotations.Nullable;
import reactor.core.publisher.Flux;

/**
 * Writes one feed as Server-Sent Events (HTML standard, section 9.2). The text of a page may be
 * seven times its size, so it is made on demand, in parts. Accessed by one thread at a time.
 */
final class ServerSentEvents {

  static final String MEDIA_TYPE = "text/event-stream";

  // A browser would wait for 3 s, which is a good part of the history that a busy group retains.
  private static final String RETRY = "retry: 500\n";
  // A part ends after the field that passes this size, and so is never charged.
  private static final int PART_BYTES = ReceiveBudget.FREE_BYTES - 128;
  private static final byte[] NEXT_LINE = "\ndata: ".getBytes(UTF_8);

  private final boolean hasStart;
  private boolean begun;
  // The last one that the pages so far cover.
  private long position;
  // The value that is being written, or null between two events.
  private @Nullable ByteBuffer data;

  /** Creates the writer of a feed, given whether its request names a position. */
  ServerSentEvents(boolean hasStart) {
    this.hasStart = hasStart;
  }

  /** Returns the text of a page or of a failure, in unpooled buffers. */
  Flux<ByteBuf> text(GroupResponse page) {
    String head = begun ? "" : RETRY;
    if (!page.isOk()) {
      ByteString failure = ByteString.copyFromUtf8(page.status() + ": " + page.message());
      data = failure.asReadOnlyByteBuffer();
      return parts(head + "event: failure\ndata: ", ByteString.EMPTY);
    }
    ByteString events = Objects.requireNonNull(page.body());
    position = page.position();
    // A browser that reconnects before its first command would otherwise start after a gap.
    boolean namesStart = !begun && !hasStart && events.isEmpty();
    begun = true;
    return parts(namesStart ? head + positionEvent() : head, events);
  }

  /** Returns a keepalive, which may only stand between two pages. */
  ByteBuf keepalive() {
    return Unpooled.wrappedBuffer(positionEvent().getBytes(UTF_8));
  }

  // A page sees no comment, and Firefox ignores an id without data.
  private String positionEvent() {
    return "id: " + position + "\nevent: position\ndata: " + position + "\n\n";
  }

  private Flux<ByteBuf> parts(String head, ByteString events) {
    ByteBuffer rest = events.asReadOnlyByteBuffer();
    return Flux.generate(
        () -> head,
        (start, sink) -> {
          ByteBuf part = part(start, rest);
          if (part.isReadable()) {
            sink.next(part);
          }
          if (data == null && !rest.hasRemaining()) {
            sink.complete();
          }
          return "";
        });
  }

  private ByteBuf part(String start, ByteBuffer events) {
    // Unpooled: Reactor Netty does not release a buffer that it cannot send on a closed connection.
    ByteBuf out = Unpooled.buffer();
    out.writeCharSequence(start, UTF_8);
    while (out.readableBytes() < PART_BYTES && (data != null || events.hasRemaining())) {
      if (data == null) {
        begin(FeedEvent.read(events), out);
      } else if (data.hasRemaining()) {
        copyLines(data, out);
      } else {
        data = null;
        out.writeByte('\n').writeByte('\n');
      }
    }
    return out;
  }

  private void begin(FeedEvent event, ByteBuf out) {
    ByteString command = event.command();
    String name = command == null ? "\nevent: deadline" : "";
    out.writeCharSequence("id: " + event.position() + name + "\ndata: ", UTF_8);
    if (command == null) {
      command = ByteString.copyFromUtf8(Instant.ofEpochMilli(event.millis()).toString());
    } else if (!command.isValidUtf8()) {
      command = ByteString.copyFromUtf8(command.toStringUtf8());
    }
    data = command.asReadOnlyByteBuffer();
  }

  // Each line of the value starts with the field's name, so none can be taken for another field.
  private static void copyLines(ByteBuffer value, ByteBuf out) {
    while (value.hasRemaining() && out.readableBytes() < PART_BYTES) {
      byte next = value.get();
      if (next != '\r' && next != '\n') {
        out.writeByte(next);
      } else if (next == '\n' || !value.hasRemaining() || value.get(value.position()) != '\n') {
        out.writeBytes(NEXT_LINE);
      }
    }
  }

  /**
   * Returns whether a failure before the first event is sent as an event too. An {@code
   * EventSource} reconnects after the end of a stream, but gives up at any status other than 200.
   */
  static boolean staysInStream(GroupResponse failure, HttpHeaders request) {
    int code = GroupProtocol.code(failure);
    return (code == 429 || code >= 503)
        && request.contains(HttpHeaderNames.ACCEPT, MEDIA_TYPE, true);
  }
}
