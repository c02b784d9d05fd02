// Copyright 2026 The Raftwire Authors
// SPDX-License-Identifier: Apache-2.0
package io.raftwire.examples.shards;

import com.fasterxml.jackson.core.JsonFactory;
import com.fasterxml.jackson.core.StreamReadConstraints;
import com.fasterxml.jackson.core.StreamReadFeature;
import com.fasterxml.jackson.databind.DeserializationFeature;
import com.fasterxml.jackson.databind.ObjectMapper;
import io.raftwire.raft.client.Codec;
import io.raftwire.raft.client.Codecs;
import java.nio.charset.StandardCharsets;

/** What the hosts and their clients share: the requests, their codecs and the ports. */
final class Api {

  /** The command, whose result is the counter's new value. */
  record Add(String key, long amount) {
    Add {
      // Jackson would write it as a name in the snapshot, and refuse to read it.
      if (!StandardCharsets.UTF_8.newEncoder().canEncode(key)) {
        throw new IllegalArgumentException("key: has a lone surrogate (expected: valid Unicode)");
      }
    }
  }

  /** The query, whose result is the counter's value. */
  record Get(String key) {}

  // A client's key becomes a name in the snapshot, which Jackson limits by default.
  private static final JsonFactory ANY_NAMES =
      JsonFactory.builder()
          .streamReadConstraints(
              StreamReadConstraints.builder().maxNameLength(Integer.MAX_VALUE).build())
          .disable(JsonFactory.Feature.CANONICALIZE_FIELD_NAMES) // fails if too many collide
          .enable(StreamReadFeature.STRICT_DUPLICATE_DETECTION)
          .build();

  // The codec refuses an incomplete command, before it could fail in apply and stop the shard.
  private static final ObjectMapper JSON =
      new ObjectMapper(ANY_NAMES)
          .disable(DeserializationFeature.ACCEPT_FLOAT_AS_INT)
          .enable(
              DeserializationFeature.FAIL_ON_MISSING_CREATOR_PROPERTIES,
              DeserializationFeature.FAIL_ON_NULL_CREATOR_PROPERTIES,
              DeserializationFeature.FAIL_ON_NULL_FOR_PRIMITIVES,
              DeserializationFeature.FAIL_ON_TRAILING_TOKENS);

  static final Codecs<Add, Long, Get, Long> CODECS =
      new Codecs<>(json(Add.class), json(Long.class), json(Get.class), json(Long.class));
  static final int SHARDS = 16;
  static final int BASE_PORT = Integer.parseInt(System.getenv().getOrDefault("BASE_PORT", "8090"));

  private Api() {}

  static <T> Codec<T> json(Class<T> type) {
    return Codec.ofArrays(JSON::writeValueAsBytes, bytes -> JSON.readValue(bytes, type));
  }

  static String url(int offset) {
    return "http://127.0.0.1:" + (BASE_PORT + offset);
  }
}
