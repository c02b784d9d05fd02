// Copyright 2026 The Raftwire Authors
// SPDX-License-Identifier: Apache-2.0
package io.raftwire.examples.bench.growth;

import io.raftwire.MemberId;
import io.raftwire.PeerUrls;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Map;
import reactor.core.publisher.Flux;
import reactor.core.publisher.Mono;

/** What a node and a member of a composed service have in common. It starts once. */
interface Service {

  /** No request times out while it is being measured. */
  Duration TIMEOUT = Duration.ofMinutes(2);

  /** What a member is built from. */
  record Settings(
      MemberId id,
      PeerUrls urls,
      Map<MemberId, PeerUrls> founders,
      Path directory,
      CountingState state) {}

  Settings settings();

  Mono<Void> start();

  Mono<Void> found();

  Mono<Void> stop();

  boolean leads();

  /** Proposes one command, whose result is the count. */
  Mono<Long> propose();

  /** Reads the count linearizably. */
  Mono<Long> query();

  /** Completes once the Raft thread has taken the earlier requests. It needs no leader. */
  Mono<?> roundTrip();

  Flux<?> statuses();

  /** Completes when the change is applied, like {@link #remove}. */
  Mono<Void> addLearner(MemberId id, PeerUrls urls);

  Mono<Void> remove(MemberId id);

  /** Applies a command, writes a snapshot that has it, and compacts the whole log. */
  Mono<Void> snapshot();
}
