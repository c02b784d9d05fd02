// Copyright 2026 The Raftwire Authors
// SPDX-License-Identifier: Apache-2.0
package io.raftwire.examples.shards;

import com.fasterxml.jackson.databind.ObjectMapper;
import io.raftwire.raft.client.Codec;
import io.raftwire.raft.client.Codecs;
import java.util.Objects;

/** What the hosts and their clients share: the requests, their codecs and the ports. */
final class Api {

  /** The command, whose result is the counter's new value. */
  record Add(String key, long amount) {
    Add {
      // The codec refuses such a command, before it could fail in apply and stop the shard.
      Objects.requireNonNull(key, "key: missing (expected: a string)");
    }
  }

  /** The query, whose result is the counter's value. */
  record Get(String key) {}

  private static final ObjectMapper JSON = new ObjectMapper();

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
