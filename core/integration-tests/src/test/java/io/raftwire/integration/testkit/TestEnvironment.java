// Copyright 2026 The Raftwire Authors
// SPDX-License-Identifier: Apache-2.0
package io.raftwire.integration.testkit;

import io.raftwire.MemberId;
import io.raftwire.raft.node.internal.runtime.SystemEnvironment;
import io.raftwire.raft.node.spi.Environment;
import java.util.concurrent.CountDownLatch;
import java.util.function.LongSupplier;
import java.util.random.RandomGenerator;
import reactor.core.publisher.Mono;
import reactor.core.publisher.Sinks;
import reactor.core.scheduler.Scheduler;

/** Real threads that a test can block, and a clock that it can replace. */
public final class TestEnvironment implements Environment {

  private final Environment system;
  private final LongSupplier clock;

  public TestEnvironment(MemberId id, LongSupplier clock) {
    this.system = new SystemEnvironment(id.toString());
    this.clock = clock;
  }

  /**
   * Blocks a pool's thread, after the tasks that it has now, until a gate opens.
   *
   * @return completes once the thread is blocked
   */
  public Mono<Void> hang(Pool pool, CountDownLatch gate) {
    Sinks.Empty<Void> blocked = Sinks.empty();
    Mono.fromCallable(
            () -> {
              blocked.tryEmitEmpty();
              gate.await();
              return true;
            })
        .subscribeOn(scheduler(pool))
        .subscribe();
    return blocked.asMono();
  }

  @Override
  public Scheduler scheduler(Pool pool) {
    return system.scheduler(pool);
  }

  @Override
  public long nanoTime() {
    return clock.getAsLong();
  }

  @Override
  public long currentTimeMillis() {
    return System.currentTimeMillis();
  }

  @Override
  public RandomGenerator random() {
    return system.random();
  }

  @Override
  public void release() {
    system.release();
  }
}
