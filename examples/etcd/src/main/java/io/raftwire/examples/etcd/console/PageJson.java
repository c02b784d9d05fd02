// Copyright 2026 The Raftwire Authors
// SPDX-License-Identifier: Apache-2.0
package io.raftwire.examples.etcd.console;

import com.fasterxml.jackson.core.JsonProcessingException;
import com.fasterxml.jackson.core.type.TypeReference;
import com.fasterxml.jackson.databind.ObjectMapper;
import java.io.IOException;
import java.util.Map;

/** The JSON of the status page, in a class of its own so that Jackson loads on first use. */
final class PageJson {

  private static final ObjectMapper JSON = new ObjectMapper();

  private PageJson() {}

  static String write(Object value) {
    try {
      return JSON.writeValueAsString(value);
    } catch (JsonProcessingException e) {
      throw new IllegalArgumentException("value: " + value + " (expected: serializable)", e);
    }
  }

  static Map<String, String> readStrings(String text) throws IOException {
    return JSON.readValue(text, new TypeReference<Map<String, String>>() {});
  }
}
