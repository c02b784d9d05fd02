// Copyright 2026 The Raftwire Authors
// SPDX-License-Identifier: Apache-2.0
package io.raftwire.examples.learner.feed;

import com.google.protobuf.ByteString;
import com.google.protobuf.Descriptors.FieldDescriptor;
import com.google.protobuf.Message;
import io.raftwire.MemberId;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.StringJoiner;
import java.util.stream.Collectors;

/**
 * Formats an event as a human-readable line: index, term, type and details, with long values
 * truncated.
 */
public final class TextFormat implements EventFormat {

  private static final int MAX_BYTES_SHOWN = 64;

  @Override
  public String line(FeedEvent event) {
    return switch (event) {
      case FeedEvent.Committed committed ->
          line(event, committed.content().type(), detail(committed));
      case FeedEvent.Snapshot snapshot ->
          line(
              event,
              "snapshot",
              "everything up to here, " + snapshot.bytes() + " bytes in " + snapshot.file());
    };
  }

  private static String line(FeedEvent event, String type, String detail) {
    return String.format(
            Locale.ROOT,
            "%8s %4s  %-16s %s",
            Long.toUnsignedString(event.index()),
            Long.toUnsignedString(event.term()),
            type,
            detail)
        .stripTrailing();
  }

  private static String detail(FeedEvent.Committed event) {
    return switch (event.content()) {
      case Content.Empty _ -> "";
      case Content.Request request -> message(request.request());
      case Content.ConfChange change ->
          change.changes().stream()
                  .map(one -> shorter(one.change().name()) + " " + MemberId.of(one.member()))
                  .collect(Collectors.joining(", "))
              + (change.context().isEmpty() ? "" : " " + change.context());
      case Content.RequestV2 request ->
          request.method() + " " + request.path() + " (" + event.bytes() + " bytes)";
      case Content.Unknown unknown -> unknown.description() + " (" + event.bytes() + " bytes)";
    };
  }

  private static String shorter(String confChangeType) {
    return confChangeType.replace("ConfChange", "");
  }

  private static String message(Message message) {
    StringJoiner fields = new StringJoiner(" ");
    for (Map.Entry<FieldDescriptor, Object> field : message.getAllFields().entrySet()) {
      String name = field.getKey().getName();
      if (Secrets.isSecret(field.getKey())) {
        fields.add(name + "=" + Secrets.MASK);
      } else if (field.getKey().isRepeated()) {
        fields.add(
            name
                + "="
                + ((List<?>) field.getValue())
                    .stream()
                        .map(one -> value(field.getKey(), one))
                        .collect(Collectors.joining(", ", "[", "]")));
      } else {
        fields.add(name + "=" + value(field.getKey(), field.getValue()));
      }
    }
    return fields.toString();
  }

  private static String value(FieldDescriptor field, Object value) {
    if (value instanceof Message message) {
      return "{" + message(message) + "}";
    } else if (value instanceof ByteString bytes) {
      return quoted(bytes);
    } else if (value instanceof String text) {
      return quoted(ByteString.copyFromUtf8(text));
    } else if (value instanceof Long number && field.getType() == FieldDescriptor.Type.UINT64) {
      return MemberId.of(number).toString();
    }
    return value.toString();
  }

  /** Quotes the bytes, escaping all but printable ASCII so that the output stays on one line. */
  private static String quoted(ByteString bytes) {
    StringBuilder text = new StringBuilder("\"");
    int shown = Math.min(bytes.size(), MAX_BYTES_SHOWN);
    for (int i = 0; i < shown; i++) {
      int b = bytes.byteAt(i) & 0xff;
      if (b == '"' || b == '\\') {
        text.append('\\').append((char) b);
      } else if (b >= 0x20 && b < 0x7f) {
        text.append((char) b);
      } else {
        text.append(String.format(Locale.ROOT, "\\x%02x", b));
      }
    }
    text.append('"');
    if (shown < bytes.size()) {
      text.append("… (").append(bytes.size()).append(" bytes)");
    }
    return text.toString();
  }
}
