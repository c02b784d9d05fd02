// Copyright 2026 The Raftwire Authors
// SPDX-License-Identifier: Apache-2.0
package io.raftwire.http.client.internal;

import com.google.protobuf.ByteString;
import io.netty.handler.codec.http.HttpHeaderNames;
import io.netty.handler.codec.http.HttpHeaders;
import io.raftwire.group.FeedEvent;
import io.raftwire.group.GroupResponse;
import java.time.Instant;
import java.util.Objects;

/** Writes a feed as Server-Sent Events (HTML standard, section 9.2). */
final class ServerSentEvents {

  static final String MEDIA_TYPE = "text/event-stream";

  /** A comment, which a browser ignores. */
  static final ByteString KEEPALIVE = ByteString.copyFromUtf8(":\n");

  // A browser would wait for 3 s, which is a good part of the history that a busy group retains.
  private static final String RETRY = "retry: 500\n";

  private ServerSentEvents() {}

  /** Returns a page as the text of its events, and a failure unchanged. */
  static GroupResponse events(GroupResponse page) {
    if (!page.isOk()) {
      return page;
    }
    StringBuilder text = new StringBuilder();
    for (FeedEvent event : FeedEvent.decode(Objects.requireNonNull(page.body()))) {
      ByteString command = event.command();
      text.append("id: ").append(event.position()).append('\n');
      if (command == null) {
        data(text.append("event: deadline\n"), Instant.ofEpochMilli(event.millis()).toString());
      } else {
        data(text, command.toStringUtf8());
      }
    }
    if (text.isEmpty()) {
      // This is no event. But a browser that has not had one yet then resumes without a gap.
      text.append("id: ").append(page.position()).append("\n\n");
    }
    return GroupResponse.ok(ByteString.copyFromUtf8(text.toString()));
  }

  /** Returns the text of {@link #events} or of a failure, given whether it starts the stream. */
  static ByteString text(GroupResponse events, boolean first) {
    StringBuilder text = new StringBuilder(first ? RETRY : "");
    if (events.isOk()) {
      return ByteString.copyFromUtf8(text.toString()).concat(Objects.requireNonNull(events.body()));
    }
    data(text.append("event: failure\n"), events.status() + ": " + events.message());
    return ByteString.copyFromUtf8(text.toString());
  }

  // Each line of the value starts with the field's name, so none can be taken for another field.
  private static void data(StringBuilder text, String value) {
    String lines = value.replace("\r\n", "\n").replace('\r', '\n').replace("\n", "\ndata: ");
    text.append("data: ").append(lines).append("\n\n");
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
