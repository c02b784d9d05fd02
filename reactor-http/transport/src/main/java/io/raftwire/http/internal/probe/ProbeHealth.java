// Copyright 2026 The Raftwire Authors
// SPDX-License-Identifier: Apache-2.0
package io.raftwire.http.internal.probe;

import java.io.IOException;
import java.time.DateTimeException;
import java.time.Instant;
import java.time.OffsetDateTime;
import org.jspecify.annotations.Nullable;
import tools.jackson.core.JacksonException;
import tools.jackson.core.JsonParser;
import tools.jackson.core.JsonToken;
import tools.jackson.core.ObjectReadContext;
import tools.jackson.core.json.JsonFactory;

/**
 * The response to a probe (Go's {@code probing.Health}).
 *
 * @param ok whether the member is healthy
 * @param now the member's time when it responded
 */
record ProbeHealth(boolean ok, Instant now) {

  private static final JsonFactory JSON = new JsonFactory();

  /**
   * Returns JSON such as {@code {"OK":true,"Now":"2026-11-20T12:00:00.123456789Z"}}, followed by a
   * newline.
   */
  String toJson() {
    return "{\"OK\":" + ok + ",\"Now\":\"" + now + "\"}\n";
  }

  /**
   * Parses a response, ignoring unknown fields.
   *
   * @throws IOException if the response is malformed
   */
  static ProbeHealth parse(String text) throws IOException {
    boolean ok = false;
    Instant now = null;
    try (JsonParser json = JSON.createParser(ObjectReadContext.empty(), text)) {
      if (json.nextToken() != JsonToken.START_OBJECT) {
        throw invalid(text, null);
      }
      while (json.nextToken() == JsonToken.PROPERTY_NAME) {
        String field = json.currentName();
        JsonToken value = json.nextToken();
        if (field.equals("OK")) {
          ok = value == JsonToken.VALUE_TRUE;
        } else if (field.equals("Now") && value == JsonToken.VALUE_STRING) {
          now = OffsetDateTime.parse(json.getString()).toInstant();
        } else {
          json.skipChildren();
        }
      }
    } catch (JacksonException | DateTimeException e) {
      throw invalid(text, e);
    }
    if (now == null) {
      throw invalid(text, null);
    }
    return new ProbeHealth(ok, now);
  }

  private static IOException invalid(String text, @Nullable Throwable cause) {
    return new IOException(
        "probe response: \""
            + text.strip()
            + "\" (expected: {\"OK\":true,\"Now\":\"an RFC 3339 time\"})",
        cause);
  }
}
