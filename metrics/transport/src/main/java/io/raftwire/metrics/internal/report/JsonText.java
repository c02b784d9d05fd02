// Copyright 2026 The Raftwire Authors
// SPDX-License-Identifier: Apache-2.0
package io.raftwire.metrics.internal.report;

import static java.util.stream.Collectors.joining;

import java.util.Collection;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/** Writes JSON in ASCII. */
public final class JsonText {

  private JsonText() {}

  /** Writes maps, collections, numbers, booleans and null. Any other value becomes a string. */
  public static String write(@Nullable Object value) {
    if (value instanceof Map<?, ?> map) {
      return map.entrySet().stream()
          .map(entry -> write(entry.getKey().toString()) + ":" + write(entry.getValue()))
          .collect(joining(",", "{", "}"));
    } else if (value instanceof Collection<?> items) {
      return items.stream().map(JsonText::write).collect(joining(",", "[", "]"));
    } else if (value == null || value instanceof Number || value instanceof Boolean) {
      return String.valueOf(value);
    }
    StringBuilder json = new StringBuilder("\"");
    value
        .toString()
        .chars()
        .forEach(
            c ->
                json.append(
                    c < ' ' || c > '~' || c == '"' || c == '\\'
                        ? "\\u%04x".formatted(c)
                        : (char) c));
    return json.append('"').toString();
  }
}
