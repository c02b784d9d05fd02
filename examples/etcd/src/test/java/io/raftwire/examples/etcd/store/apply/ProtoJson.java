// Copyright 2026 The Raftwire Authors
// SPDX-License-Identifier: Apache-2.0
package io.raftwire.examples.etcd.store.apply;

import com.google.protobuf.ByteString;
import com.google.protobuf.Descriptors.EnumValueDescriptor;
import com.google.protobuf.Descriptors.FieldDescriptor;
import com.google.protobuf.Message;
import java.util.Base64;
import java.util.List;
import java.util.Set;
import tools.jackson.databind.JsonNode;
import tools.jackson.databind.node.ArrayNode;
import tools.jackson.databind.node.JsonNodeFactory;
import tools.jackson.databind.node.ObjectNode;

/** Converts messages to the JSON of etcd's gateway. */
final class ProtoJson {

  private static final JsonNodeFactory JSON = JsonNodeFactory.instance;
  private static final Set<String> SENDER = Set.of("cluster_id", "member_id", "raft_term", "error");

  private ProtoJson() {}

  static ObjectNode write(Message message) {
    ObjectNode json = JSON.objectNode();
    message.getAllFields().forEach((field, value) -> json.set(field.getName(), node(field, value)));
    return json;
  }

  private static JsonNode node(FieldDescriptor field, Object value) {
    if (value instanceof List<?> values) {
      ArrayNode array = JSON.arrayNode();
      values.forEach(one -> array.add(single(field, one)));
      return array;
    }
    return single(field, value);
  }

  private static JsonNode single(FieldDescriptor field, Object value) {
    return switch (field.getJavaType()) {
      case MESSAGE -> write((Message) value);
      case ENUM -> JSON.stringNode(((EnumValueDescriptor) value).getName());
      case BYTE_STRING ->
          JSON.stringNode(Base64.getEncoder().encodeToString(((ByteString) value).toByteArray()));
      case BOOLEAN -> JSON.booleanNode((Boolean) value);
      case INT, LONG, STRING, FLOAT, DOUBLE -> JSON.stringNode(value.toString());
    };
  }

  /** Removes empty fields, and those that identify the responding member. */
  static JsonNode normalize(JsonNode json) {
    if (json.isArray()) {
      ArrayNode array = JSON.arrayNode();
      json.forEach(one -> array.add(normalize(one)));
      return array;
    }
    if (!json.isObject()) {
      return json;
    }
    ObjectNode object = JSON.objectNode();
    for (var field : json.properties()) {
      JsonNode value = normalize(field.getValue());
      boolean present = !value.isEmpty() || value.isValueNode();
      if (present && !SENDER.contains(field.getKey())) {
        object.set(field.getKey(), value);
      }
    }
    return object;
  }
}
