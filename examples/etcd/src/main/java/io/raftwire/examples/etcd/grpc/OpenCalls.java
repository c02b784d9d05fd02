// Copyright 2026 The Raftwire Authors
// SPDX-License-Identifier: Apache-2.0
package io.raftwire.examples.etcd.grpc;

import io.raftwire.examples.etcd.EtcdError;
import io.raftwire.examples.etcd.EtcdException;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import reactor.core.publisher.Mono;
import reactor.core.publisher.MonoSink;

/** The calls that must hear when their server stops. Any thread. */
final class OpenCalls {

  /** A sink would copy all its subscribers for each new one. */
  private final Set<MonoSink<Void>> calls = ConcurrentHashMap.newKeySet();

  private volatile boolean stopped;

  /** Ends with etcd's "server stopped" when the server stops, and not before. */
  Mono<Void> onStop() {
    // Not by call.error(), which logs an error if the call has just been cancelled.
    return Mono.<Void>create(
            call -> {
              calls.add(call);
              call.onDispose(() -> calls.remove(call));
              if (stopped) {
                call.success();
              }
            })
        .then(Mono.error(() -> new EtcdException(EtcdError.STOPPED)));
  }

  /** Ends the calls that are open, and all later ones. */
  void stop() {
    stopped = true;
    calls.forEach(MonoSink::success);
  }
}
