// Copyright 2026 The Raftwire Authors
// SPDX-License-Identifier: Apache-2.0
package io.raftwire.examples.etcd.store.membership;

import com.google.protobuf.ByteString;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.StringJoiner;
import org.jspecify.annotations.Nullable;
import tools.jackson.core.JacksonException;
import tools.jackson.core.JsonParser;
import tools.jackson.core.JsonToken;
import tools.jackson.core.ObjectReadContext;
import tools.jackson.core.StreamReadConstraints;
import tools.jackson.core.io.JsonStringEncoder;
import tools.jackson.core.json.JsonFactory;

/**
 * A JSON object that is written exactly as Go does, since members compare their stored data byte
 * for byte. Numbers are unsigned 64-bit integers, and a missing field reads as Go's zero value.
 * Every start uses it, so it avoids Jackson's tree model, which loads 400 more classes.
 */
public final class JsonObject {

  // In the v2 store of a real member's snapshot, each directory of a key takes two levels.
  private static final JsonFactory FACTORY =
      JsonFactory.builder()
          .streamReadConstraints(StreamReadConstraints.builder().maxNestingDepth(1000).build())
          .build();

  private final Map<String, @Nullable Object> fields = new LinkedHashMap<>();

  /**
   * Parses an object; any other value, or none, yields an empty one.
   *
   * @throws IllegalArgumentException if the text is not JSON
   */
  public static JsonObject parse(String text) {
    return asObject(read(text));
  }

  /** Like {@link #parse(String)}, for UTF-8. */
  public static JsonObject parse(ByteString json) {
    return parse(json.toStringUtf8());
  }

  /** Like {@link #parse(String)}, for an array of objects. */
  static List<JsonObject> parseArray(String text) {
    return asList(read(text)).stream().map(JsonObject::asObject).toList();
  }

  private static @Nullable Object read(String text) {
    try (JsonParser parser = FACTORY.createParser(ObjectReadContext.empty(), text)) {
      return parser.nextToken() == null ? null : read(parser);
    } catch (JacksonException e) {
      throw new IllegalArgumentException("not JSON: " + text, e);
    }
  }

  private static @Nullable Object read(JsonParser parser) {
    JsonToken token = parser.currentToken();
    if (token == JsonToken.START_OBJECT) {
      JsonObject object = new JsonObject();
      for (String name = parser.nextName(); name != null; name = parser.nextName()) {
        parser.nextToken();
        object.put(name, read(parser));
      }
      return object;
    }
    if (token == JsonToken.START_ARRAY) {
      List<@Nullable Object> array = new ArrayList<>();
      while (parser.nextToken() != JsonToken.END_ARRAY) {
        array.add(read(parser));
      }
      return array;
    }
    return switch (token) {
      case VALUE_STRING -> parser.getString();
      case VALUE_NUMBER_INT -> parser.getBigIntegerValue().longValue();
      case VALUE_TRUE, VALUE_FALSE -> parser.getBooleanValue();
      default -> null;
    };
  }

  /**
   * Sets a field, and returns this object.
   *
   * @param value a String, Long, Boolean or JsonObject, or a List of those
   */
  public JsonObject put(String name, @Nullable Object value) {
    fields.put(name, value);
    return this;
  }

  /** Sets a field unless its value is false or empty, like Go's {@code omitempty}. */
  public JsonObject putUnlessEmpty(String name, Object value) {
    return List.of(false, "", List.of()).contains(value) ? this : put(name, value);
  }

  /** Returns the names of the fields, in order. */
  public Set<String> names() {
    return fields.keySet();
  }

  /** Returns a nested object. */
  public JsonObject object(String name) {
    return asObject(fields.get(name));
  }

  /** Returns a string. */
  public String string(String name) {
    return asString(fields.get(name));
  }

  /** Returns an array of strings. */
  public List<String> strings(String name) {
    return asList(fields.get(name)).stream().map(JsonObject::asString).toList();
  }

  boolean isTrue(String name) {
    return fields.get(name) instanceof Boolean value && value;
  }

  /** Returns a number. */
  public long number(String name) {
    return fields.get(name) instanceof Long number ? number : 0;
  }

  private static JsonObject asObject(@Nullable Object value) {
    return value instanceof JsonObject object ? object : new JsonObject();
  }

  private static List<?> asList(@Nullable Object value) {
    return value instanceof List<?> list ? list : List.of();
  }

  private static String asString(@Nullable Object value) {
    return value instanceof String string ? string : "";
  }

  /** Returns the JSON in UTF-8. */
  public ByteString toBytes() {
    return ByteString.copyFromUtf8(toString());
  }

  /** Returns the JSON. */
  @Override
  public String toString() {
    StringJoiner json = new StringJoiner(",", "{", "}");
    fields.forEach((name, value) -> json.add(write(name) + ':' + write(value)));
    return json.toString();
  }

  private static String write(@Nullable Object value) {
    if (value instanceof String string) {
      String escaped = new String(JsonStringEncoder.getInstance().quoteAsCharArray(string));
      // Go also escapes HTML characters.
      return '"'
          + escaped.replace("<", "\\u003c").replace(">", "\\u003e").replace("&", "\\u0026")
          + '"';
    }
    if (value instanceof List<?> list) {
      StringJoiner json = new StringJoiner(",", "[", "]");
      list.forEach(element -> json.add(write(element)));
      return json.toString();
    }
    return value instanceof Long number ? Long.toUnsignedString(number) : String.valueOf(value);
  }
}
