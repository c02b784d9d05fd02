// Copyright 2026 The Raftwire Authors
// SPDX-License-Identifier: Apache-2.0
package io.raftwire.examples.raftexample;

import static java.lang.Integer.MAX_VALUE;

import com.google.protobuf.ByteString;
import com.google.protobuf.UnsafeByteOperations;
import java.util.HashMap;
import java.util.Map;
import java.util.Optional;
import reactor.core.publisher.Mono;
import reactor.core.scheduler.Schedulers;
import tools.jackson.core.StreamReadConstraints;
import tools.jackson.core.json.JsonFactory;
import tools.jackson.databind.json.JsonMapper;

/**
 * The replicated state (Go: {@code kvstore.go}). Only the stages and the queries access it. A
 * snapshot is one JSON object, as in Go.
 */
final class KeyValueStore {

  // Go's members accept keys and values of any length, and each snapshot must be readable.
  private static final StreamReadConstraints ANY_LENGTH =
      StreamReadConstraints.builder().maxNameLength(MAX_VALUE).maxStringLength(MAX_VALUE).build();
  private static final JsonMapper JSON =
      new JsonMapper(JsonFactory.builder().streamReadConstraints(ANY_LENGTH).build());

  private final Map<String, String> values = new HashMap<>();

  Optional<String> get(String key) {
    return Optional.ofNullable(values.get(key));
  }

  void apply(Put put) {
    values.put(put.key(), put.value());
  }

  /** Copies the state now, and serializes the copy on subscription. */
  Mono<ByteString> snapshot() {
    return Mono.just(new HashMap<>(values))
        .publishOn(Schedulers.boundedElastic())
        .map(copy -> UnsafeByteOperations.unsafeWrap(JSON.writeValueAsBytes(copy)));
  }

  /** No key is ever deleted, so a snapshot only adds and replaces values. */
  void restore(ByteString snapshot) {
    JSON.readerForUpdating(values).readValue(snapshot.newInput());
  }
}
