// Copyright 2026 The Raftwire Authors
// SPDX-License-Identifier: Apache-2.0
package io.raftwire.spring;

import io.raftwire.json.Json;
import io.raftwire.raft.client.Codec;

/**
 * The starter's default codecs, for use in a simulation or a test cluster. They are those of {@link
 * Json}, and do not use Spring's mapper, whose settings must not change the format of the log.
 */
public final class JsonCodecs {

  private JsonCodecs() {}

  /** Returns the codec of a command or a query, {@link Json#command(Class)}. */
  public static <T> Codec<T> of(Class<T> type) {
    return Json.command(type);
  }

  /**
   * Returns the codec of a result, {@link Json#result(Class)}. It ignores unknown properties, so
   * use {@link Json#state(Class)} for a snapshot.
   */
  public static <T> Codec<T> lenient(Class<T> type) {
    return Json.result(type);
  }
}
