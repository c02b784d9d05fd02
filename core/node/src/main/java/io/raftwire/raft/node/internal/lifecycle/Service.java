// Copyright 2026 The Raftwire Authors
// SPDX-License-Identifier: Apache-2.0
package io.raftwire.raft.node.internal.lifecycle;

import reactor.core.publisher.Mono;

/** What starts and stops a node: its own lifecycle on a shared host, or else that of its host. */
interface Service {

  Mono<Void> start();

  Mono<Void> stop();

  Mono<Void> kill();

  Mono<Void> onTermination();
}
