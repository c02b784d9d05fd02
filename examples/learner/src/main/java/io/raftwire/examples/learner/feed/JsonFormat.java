// Copyright 2026 The Raftwire Authors
// SPDX-License-Identifier: Apache-2.0
package io.raftwire.examples.learner.feed;

import com.google.protobuf.ByteString;
import com.google.protobuf.Descriptors.FieldDescriptor;
import com.google.protobuf.Message;
import io.raftwire.MemberId;
import java.io.StringWriter;
import java.math.BigInteger;
import java.util.Base64;
import java.util.List;
import java.util.Map;
import tools.jackson.core.JsonGenerator;
import tools.jackson.core.ObjectWriteContext;
import tools.jackson.core.StreamWriteConstraints;
import tools.jackson.core.json.JsonFactory;

/**
 * Formats an event as one JSON object. Requests keep etcd's field names, and keys and values are
 * base64 as in {@code etcdctl -w json}; numbers are unsigned where etcd's are. Passwords are
 * masked.
 */
public final class JsonFormat implements EventFormat {

  // Each of the 300 nested transactions that a member accepts takes three levels.
  private static final JsonFactory JSON =
      JsonFactory.builder()
          .streamWriteConstraints(StreamWriteConstraints.builder().maxNestingDepth(1000).build())
          .build();

  @Override
  public String line(FeedEvent event) {
    StringWriter text = new StringWriter();
    try (JsonGenerator json = JSON.createGenerator(ObjectWriteContext.empty(), text)) {
      json.writeStartObject();
      unsigned(json, "index", event.index());
      unsigned(json, "term", event.term());
      switch (event) {
        case FeedEvent.Committed committed -> {
          json.writeStringProperty("type", committed.content().type());
          json.writeNumberProperty("bytes", committed.bytes());
          content(json, committed.content());
        }
        case FeedEvent.Snapshot snapshot -> {
          json.writeStringProperty("type", "snapshot");
          json.writeNumberProperty("bytes", snapshot.bytes());
          json.writeStringProperty("file", snapshot.file().toString());
        }
      }
      json.writeEndObject();
    }
    return text.toString();
  }

  private static void content(JsonGenerator json, Content content) {
    switch (content) {
      case Content.Empty _ -> {}
      case Content.Request request -> {
        json.writeName("request");
        message(json, request.request());
      }
      case Content.ConfChange change -> {
        json.writeArrayPropertyStart("changes");
        for (Content.ConfChange.Change one : change.changes()) {
          json.writeStartObject();
          json.writeStringProperty("change", one.change().name());
          json.writeStringProperty("member", MemberId.of(one.member()).toString());
          json.writeEndObject();
        }
        json.writeEndArray();
        json.writeStringProperty("context", change.context());
      }
      case Content.RequestV2 request -> {
        json.writeStringProperty("method", request.method());
        json.writeStringProperty("path", request.path());
      }
      case Content.Unknown unknown -> json.writeStringProperty("what", unknown.description());
    }
  }

  private static void message(JsonGenerator json, Message message) {
    json.writeStartObject();
    for (Map.Entry<FieldDescriptor, Object> field : message.getAllFields().entrySet()) {
      json.writeName(field.getKey().getName());
      if (Secrets.isSecret(field.getKey())) {
        json.writeString(Secrets.MASK);
      } else if (field.getKey().isRepeated()) {
        json.writeStartArray();
        for (Object one : (List<?>) field.getValue()) {
          value(json, field.getKey(), one);
        }
        json.writeEndArray();
      } else {
        value(json, field.getKey(), field.getValue());
      }
    }
    json.writeEndObject();
  }

  private static void value(JsonGenerator json, FieldDescriptor field, Object value) {
    if (value instanceof Message message) {
      message(json, message);
    } else if (value instanceof ByteString bytes) {
      json.writeString(Base64.getEncoder().encodeToString(bytes.toByteArray()));
    } else if (value instanceof Boolean flag) {
      json.writeBoolean(flag);
    } else if (value instanceof Long number) {
      if (field.getType() == FieldDescriptor.Type.UINT64) {
        json.writeNumber(new BigInteger(Long.toUnsignedString(number)));
      } else {
        json.writeNumber(number);
      }
    } else if (value instanceof Integer number) {
      json.writeNumber(number);
    } else {
      json.writeString(value.toString());
    }
  }

  private static void unsigned(JsonGenerator json, String name, long value) {
    json.writeName(name);
    json.writeNumber(new BigInteger(Long.toUnsignedString(value)));
  }
}
