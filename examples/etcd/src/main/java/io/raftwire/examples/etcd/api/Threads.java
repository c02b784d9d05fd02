// Copyright 2026 The Raftwire Authors
// SPDX-License-Identifier: Apache-2.0
package io.raftwire.examples.etcd.api;

import reactor.core.scheduler.Scheduler;
import reactor.core.scheduler.Schedulers;

/**
 * Where clients may keep a member busy. Not on {@link Schedulers#boundedElastic()}, where it
 * compacts and saves its store: with more tasks than threads, each waits for whatever has the same
 * thread.
 */
public final class Threads {

  /** For the parts of a call that block, such as large reads. */
  public static final Scheduler CALLS =
      threads("etcd-calls", Schedulers.DEFAULT_BOUNDED_ELASTIC_SIZE);

  /**
   * For hashes, of passwords and of the whole store: each takes long, and reads must not wait for
   * those of everybody who asks. Nor must they take all processors.
   */
  static final Scheduler HASHES =
      threads("etcd-hashes", Math.max(1, Runtime.getRuntime().availableProcessors() / 2));

  /** For copies of the whole store: one at a time, since each takes as much room as the store. */
  public static final Scheduler COPIES = threads("etcd-copies", 1);

  /** For watches, which keep theirs as long as they are open. */
  static final Scheduler WATCHES = threads("etcd-watches", Schedulers.DEFAULT_BOUNDED_ELASTIC_SIZE);

  /**
   * For the answers to callers in this process. Reactor refuses {@code block()} here, since the
   * answer that it waits for could need the same thread.
   */
  public static final Scheduler SUBSCRIBERS =
      Schedulers.newParallel("etcd-client", Schedulers.DEFAULT_POOL_SIZE, true);

  private Threads() {}

  private static Scheduler threads(String name, int most) {
    return Schedulers.newBoundedElastic(
        most, Schedulers.DEFAULT_BOUNDED_ELASTIC_QUEUESIZE, name, 60, true);
  }
}
