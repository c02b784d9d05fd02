// Copyright 2026 The Raftwire Authors
// SPDX-License-Identifier: Apache-2.0
package io.raftwire.raft.node.spi;

import io.raftwire.InternalApi;
import java.time.InstantSource;
import java.util.concurrent.Executor;
import java.util.random.RandomGenerator;
import reactor.core.scheduler.Scheduler;

/**
 * A node's or host's only source of threads, time and randomness, which a simulation replaces. The
 * file system is that of the node's directory. Methods may be called from any thread.
 */
public interface Environment {

  /** The kinds of work that must not delay each other. */
  enum Pool {
    /** The Raft algorithm and its timers. Never waits for the disk. */
    RAFT,
    /** Writes to the write-ahead log. */
    LOG,
    /** Recovery and the state machine. */
    APPLY,
    /** Writing a snapshot of the state machine. */
    SNAPSHOT,
    /** Snapshot transfers, reads of old entries and other short file operations. */
    IO,
    /** The signals to subscribers. */
    RESULTS,
    /**
     * The timers that must fire while a Raft thread is blocked. Worker 0 watches the other threads,
     * and neither logs nor calls the application. Worker 1 has the timeouts of the groups' handles.
     * Workers 2 and 3 report a stall to the recorder and the logger, either of which may be its
     * cause.
     */
    TIMER
  }

  /**
   * A source for the builder's {@code clock} that all members read, as in a test within one JVM.
   * The leader follows its jumps at once, without waiting for the reports of a majority.
   */
  interface SharedClock extends InstantSource {}

  /**
   * Returns a time-capable scheduler that runs one task at a time, undelayed ones in order. It
   * never rejects a task, even after {@link #release}.
   */
  Scheduler scheduler(Pool pool);

  /**
   * Returns one of a pool's workers, each like {@link #scheduler(Pool)}, which is worker 0. A host
   * uses a fixed number of workers per pool, and more of {@code APPLY}, {@code SNAPSHOT} and {@code
   * RESULTS} while some are blocked; they may be the same scheduler.
   *
   * @param worker at least 0
   */
  default Scheduler scheduler(Pool pool, int worker) {
    return scheduler(pool);
  }

  /**
   * Offers the {@linkplain io.raftwire.RaftTransport#shareEventLoop event loop} of a single node's
   * transport. The tasks of {@code RAFT} may run there until it rejects one, still one at a time
   * and in order. By default, the offer is ignored.
   *
   * @hidden
   */
  @InternalApi
  default void offerEventLoop(Executor eventLoop) {}

  /** Returns a monotonic time in nanoseconds, with an arbitrary origin. */
  long nanoTime();

  /** Returns the wall clock in milliseconds since 1970. It may jump in either direction. */
  long currentTimeMillis();

  /** Returns the calling thread's source of randomness. It must differ for each start of a node. */
  RandomGenerator random();

  /**
   * Returns one of the node's internal limits, such as the size of a batch. A simulation lowers
   * some of them, so that its short runs reach them, like FoundationDB's {@code BUGGIFY}.
   *
   * @param name identifies the limit, whose value must stay the same; not a stable API
   * @return 1 to {@code usual}
   * @hidden
   */
  @InternalApi
  default int limit(String name, int usual) {
    return usual;
  }

  /**
   * Marks a guard or a rare branch, like FoundationDB's {@code CODE_PROBE}. A simulation counts how
   * often it is reached. The call has no effect on the node.
   *
   * @param name identifies the probe; not a stable API
   * @param reached whether the rare case holds in this call
   * @hidden
   */
  @InternalApi
  default void probe(String name, boolean reached) {}

  /**
   * Notifies the environment that its node or host has terminated, so that idle threads can exit.
   */
  default void release() {}
}
