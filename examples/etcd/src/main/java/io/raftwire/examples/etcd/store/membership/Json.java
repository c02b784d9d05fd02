// Copyright 2026 The Raftwire Authors
// SPDX-License-Identifier: Apache-2.0
package io.raftwire.examples.etcd.store.membership;

import com.fasterxml.jackson.core.JsonProcessingException;
import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.ObjectMapper;
import com.fasterxml.jackson.databind.node.ArrayNode;
import com.fasterxml.jackson.databind.node.ObjectNode;
import com.google.protobuf.ByteString;
import java.math.BigInteger;
import java.util.List;

/**
 * Reads and writes JSON exactly as Go does, since members compare their stored data byte for byte.
 */
public final class Json {

  private static final ObjectMapper MAPPER = new ObjectMapper();

  private Json() {}

  static ObjectNode object() {
    return MAPPER.createObjectNode();
  }

  static ArrayNode array(List<String> strings) {
    ArrayNode array = MAPPER.createArrayNode();
    strings.forEach(array::add);
    return array;
  }

  static BigInteger unsigned(long number) {
    return new BigInteger(Long.toUnsignedString(number));
  }

  public static JsonNode read(ByteString json) {
    try {
      return MAPPER.readTree(json.toStringUtf8());
    } catch (JsonProcessingException e) {
      throw new IllegalArgumentException("not JSON: " + json.toStringUtf8(), e);
    }
  }

  static ByteString write(ObjectNode json) {
    // Go escapes HTML characters. In JSON they can only occur inside strings.
    String text =
        json.toString().replace("<", "\\u003c").replace(">", "\\u003e").replace("&", "\\u0026");
    return ByteString.copyFromUtf8(text);
  }
}
