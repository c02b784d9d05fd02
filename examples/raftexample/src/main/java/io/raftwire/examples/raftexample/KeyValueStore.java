// Copyright 2026 The Raftwire Authors
// SPDX-License-Identifier: Apache-2.0
package io.raftwire.examples.raftexample;

import com.google.protobuf.ByteString;
import com.google.protobuf.UnsafeByteOperations;
import io.raftwire.MemberId;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.ConcurrentHashMap;
import tools.jackson.databind.json.JsonMapper;

/**
 * The replicated state (Go: {@code kvstore.go}). Only the Raft loop writes it.
 *
 * <p>A snapshot is one JSON object, as in Go. It also has the URLs of added members, because it
 * replaces the entries that carried them. Their keys do not start with a slash, as a client's do.
 */
final class KeyValueStore {

  /** Stands in for the URL of a removed member. */
  static final String REMOVED = "removed";

  private final Map<String, String> values = new ConcurrentHashMap<>();

  Optional<String> get(String key) {
    return Optional.ofNullable(values.get(key));
  }

  void apply(Put put) {
    values.put(put.key(), put.value());
  }

  Optional<String> url(MemberId member) {
    return get("member " + member);
  }

  void setUrl(MemberId member, String url) {
    values.put("member " + member, url);
  }

  ByteString snapshot() {
    return UnsafeByteOperations.unsafeWrap(JsonMapper.shared().writeValueAsBytes(values));
  }

  /** No key is ever deleted, so a snapshot only adds and replaces values. */
  void restore(ByteString snapshot) {
    JsonMapper.shared().readerForUpdating(values).readValue(snapshot.newInput());
  }
}
