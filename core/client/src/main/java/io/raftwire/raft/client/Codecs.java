// Copyright 2026 The Raftwire Authors
// SPDX-License-Identifier: Apache-2.0
package io.raftwire.raft.client;

import java.io.IOException;
import java.util.Objects;
import org.jspecify.annotations.Nullable;

/**
 * The codecs of a state machine. Its hosts and its clients need the same ones.
 *
 * @param commands encodes commands, for the network and the log
 * @param results encodes the results of commands
 * @param queries encodes queries
 * @param values encodes the results of queries. A watch compares them as bytes, so equal values
 *     should have equal encodings on all members.
 * @param <C> the command type
 * @param <R> the type of a command's result
 * @param <Q> the query type
 * @param <V> the type of a query's result
 */
public record Codecs<C, R extends @Nullable Object, Q, V extends @Nullable Object>(
    Codec<C> commands, Codec<R> results, Codec<Q> queries, Codec<V> values) {

  private static final Codec<Void> NONE =
      Codec.of(
          value -> {
            throw noQueries();
          },
          bytes -> {
            throw noQueries();
          });

  /** Checks that no codec is null. */
  public Codecs {
    Objects.requireNonNull(commands, "commands");
    Objects.requireNonNull(results, "results");
    Objects.requireNonNull(queries, "queries");
    Objects.requireNonNull(values, "values");
  }

  /** Returns the codecs of a state machine that has no queries. */
  public static <C, R extends @Nullable Object> Codecs<C, R, Void, Void> withoutQueries(
      Codec<C> commands, Codec<R> results) {
    return new Codecs<>(commands, results, NONE, NONE);
  }

  private static IOException noQueries() {
    return new IOException("this group has no queries (expected: Codecs, and a Queryable)");
  }
}
