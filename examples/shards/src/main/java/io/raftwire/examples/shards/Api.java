// Copyright 2026 The Raftwire Authors
// SPDX-License-Identifier: Apache-2.0
package io.raftwire.examples.shards;

import io.raftwire.json.Json;
import io.raftwire.raft.client.Codecs;

/** What the hosts and their clients share: the requests, their codecs and the ports. */
final class Api {

  /** The command, whose result is the counter's new value. */
  record Add(String key, long amount) {}

  /** The query, whose result is the counter's value. */
  record Get(String key) {}

  static final Codecs<Add, Long, Get, Long> CODECS =
      Json.codecs(Add.class, Long.class, Get.class, Long.class);
  static final int SHARDS = 16;
  static final int BASE_PORT = Integer.parseInt(System.getenv().getOrDefault("BASE_PORT", "8090"));

  private Api() {}

  static String url(int offset) {
    return "http://127.0.0.1:" + (BASE_PORT + offset);
  }
}
