// Copyright 2026 The Raftwire Authors
// SPDX-License-Identifier: Apache-2.0
package io.raftwire.raft.internal.driver;

import java.util.concurrent.Executor;
import org.jspecify.annotations.Nullable;
import reactor.core.publisher.MonoSink;

/**
 * The subscriber of one request.
 *
 * @param results signals the subscriber, whose code must not run on the algorithm's thread
 */
record Requester<T>(MonoSink<T> sink, Executor results) {

  void success(@Nullable T value) {
    results.execute(() -> sink.success(value));
  }

  void error(Throwable cause) {
    results.execute(() -> sink.error(cause));
  }
}
