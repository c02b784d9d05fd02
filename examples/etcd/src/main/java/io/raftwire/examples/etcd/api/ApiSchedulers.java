// Copyright 2026 The Raftwire Authors
// SPDX-License-Identifier: Apache-2.0
package io.raftwire.examples.etcd.api;

import reactor.core.scheduler.Scheduler;
import reactor.core.scheduler.Schedulers;

/**
 * The schedulers for client requests. They are separate from {@link Schedulers#boundedElastic()},
 * where the member compacts and saves its store: once there are more tasks than threads, a task
 * queues up on a thread that is already busy.
 */
public final class ApiSchedulers {

  /** For the parts of a call that block, such as large reads. */
  public static final Scheduler CALLS =
      threads("etcd-calls", Schedulers.DEFAULT_BOUNDED_ELASTIC_SIZE);

  public static final int HASH_THREADS =
      Math.max(1, Runtime.getRuntime().availableProcessors() / 2);

  /**
   * For hashing passwords and the whole store. Hashing is slow, and must neither delay reads nor
   * occupy all processors.
   */
  public static final Scheduler HASHES = threads("etcd-hashes", HASH_THREADS);

  /**
   * For copying the whole store: one copy at a time, since each needs as much space as the store.
   */
  public static final Scheduler COPIES = threads("etcd-copies", 1);

  /** For checking permissions on the keys of large leases, which must not occupy all processors. */
  public static final Scheduler LEASE_KEYS = threads("etcd-lease-keys", 1);

  /** For watch streams, which hold a worker for as long as they are open. */
  public static final Scheduler WATCHES =
      threads("etcd-watches", Schedulers.DEFAULT_BOUNDED_ELASTIC_SIZE);

  /**
   * For delivering responses to in-process callers. Reactor rejects {@code block()} here, since the
   * awaited response could need the same thread.
   */
  public static final Scheduler SUBSCRIBERS =
      Schedulers.newParallel("etcd-client", Schedulers.DEFAULT_POOL_SIZE, true);

  private ApiSchedulers() {}

  private static Scheduler threads(String name, int maxThreads) {
    return Schedulers.newBoundedElastic(
        maxThreads, Schedulers.DEFAULT_BOUNDED_ELASTIC_QUEUESIZE, name, 60, true);
  }
}
