// Copyright 2026 The Raftwire Authors
// SPDX-License-Identifier: Apache-2.0
package io.raftwire.raft.node.internal.runtime;

import static org.assertj.core.api.Assertions.assertThat;

import io.raftwire.internal.LogLimiter;
import io.raftwire.raft.node.internal.NodeContexts;
import java.util.concurrent.atomic.AtomicLong;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.slf4j.event.Level;

class NodeContextTest {

  @Test
  void routineLinesAreRateLimited() {
    AtomicLong clock = new AtomicLong();
    NodeContext node = NodeContexts.withClock(clock::get);
    assertThat(Stream.generate(node::routine).limit(1000).filter(Level.INFO::equals)).hasSize(50);
    assertThat(node.notable()).isEqualTo(Level.WARN);
    clock.addAndGet(LogLimiter.INTERVAL.toNanos());
    assertThat(node.routine()).isEqualTo(Level.INFO);
  }
}
