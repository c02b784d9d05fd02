// Copyright 2026 The Raftwire Authors
// SPDX-License-Identifier: Apache-2.0
package io.raftwire.examples.shards;

import org.jspecify.annotations.Nullable;
import reactor.netty.http.server.HttpServerRequest;

/** Checks arguments and requests, and throws {@link IllegalArgumentException}. */
final class Input {

  private Input() {}

  static String key(HttpServerRequest request) {
    String key = String.valueOf(request.param("key"));
    check(key.matches("[\\w.-]{1,100}"), "key", key, "1 to 100 letters, digits or _.-");
    return key;
  }

  static int number(String name, @Nullable String text, int min, int max) {
    int number = text != null && text.matches("\\d{1,9}") ? Integer.parseInt(text) : -1;
    check(
        number >= min && number <= max, name, text == null ? "missing" : text, min + " to " + max);
    return number;
  }

  static void check(boolean valid, String name, Object value, String expected) {
    if (!valid) {
      throw new IllegalArgumentException(name + ": " + value + " (expected: " + expected + ")");
    }
  }
}
