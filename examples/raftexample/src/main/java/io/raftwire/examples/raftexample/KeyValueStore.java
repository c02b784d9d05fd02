// Copyright 2026 The Raftwire Authors
// SPDX-License-Identifier: Apache-2.0
package io.raftwire.examples.raftexample;

import static java.lang.Integer.MAX_VALUE;

import com.google.protobuf.ByteString;
import com.google.protobuf.UnsafeByteOperations;
import io.raftwire.MemberId;
import java.util.HashMap;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.ConcurrentHashMap;
import reactor.core.publisher.Mono;
import reactor.core.scheduler.Schedulers;
import tools.jackson.core.StreamReadConstraints;
import tools.jackson.core.json.JsonFactory;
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

  // Go's members accept keys and values of any length, and each snapshot must be readable.
  private static final StreamReadConstraints ANY_LENGTH =
      StreamReadConstraints.builder().maxNameLength(MAX_VALUE).maxStringLength(MAX_VALUE).build();
  private static final JsonMapper JSON =
      new JsonMapper(JsonFactory.builder().streamReadConstraints(ANY_LENGTH).build());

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

  /** Copies the state now, and serializes the copy on subscription. */
  Mono<ByteString> snapshot() {
    return Mono.just(new HashMap<>(values))
        .publishOn(Schedulers.boundedElastic())
        .map(copy -> UnsafeByteOperations.unsafeWrap(JSON.writeValueAsBytes(copy)));
  }

  /** No key is ever deleted, so a snapshot only adds and replaces values. */
  Mono<Void> restore(ByteString snapshot) {
    return Mono.<Void>fromRunnable(
            () -> JSON.readerForUpdating(values).readValue(snapshot.newInput()))
        .subscribeOn(Schedulers.boundedElastic());
  }
}
