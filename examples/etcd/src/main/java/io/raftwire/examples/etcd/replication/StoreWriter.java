// Copyright 2026 The Raftwire Authors
// SPDX-License-Identifier: Apache-2.0
package io.raftwire.examples.etcd.replication;

import java.time.Duration;
import java.util.concurrent.TimeUnit;
import java.util.function.Consumer;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;
import reactor.core.scheduler.Schedulers;

/**
 * Lets one thread at a time write to the store, and commits the writes in batches (etcd's
 * backend/batch_tx.go). A commit never includes a part of a change.
 */
final class StoreWriter {

  private static final Logger log = LoggerFactory.getLogger(StoreWriter.class);

  private static final Duration COMMIT_INTERVAL = Duration.ofSeconds(1);

  /** Work that needs exclusive access to the store. */
  interface Task<T, X extends Exception> {
    T run() throws X;
  }

  private final CurrentStore current;
  private volatile Consumer<Duration> commitRecorder = took -> {};
  private volatile boolean stopped;
  private long committedNanos = System.nanoTime();
  private boolean commitScheduled;

  StoreWriter(CurrentStore current) {
    this.current = current;
  }

  void recordCommits(Consumer<Duration> recorder) {
    commitRecorder = recorder;
  }

  /** Makes a change, and commits if that is due. After a failure, nothing is changed again. */
  synchronized <T, X extends Exception> T write(Task<T, X> change) throws X {
    checkOpen();
    boolean complete = false;
    try {
      T result = change.run();
      commitIfDue();
      complete = true;
      return result;
    } finally {
      if (!complete) {
        stopped = true; // Even after an OutOfMemoryError, which may leave a change incomplete.
      }
    }
  }

  /**
   * Makes a change that may be repeated after a failure, which is only logged.
   *
   * @return whether it succeeded; false without running it if the writer has stopped
   */
  synchronized boolean tryWrite(String name, Runnable change) {
    if (stopped) {
      return false;
    }
    try {
      change.run();
      commitIfDue();
      return true;
    } catch (RuntimeException e) {
      // Nothing is lost. The next entry tries again, and stops the member if it cannot commit.
      log.warn("{} failed: {}", name, e.toString());
      return false;
    }
  }

  /** Commits, and runs a task before any further change. Its failure leaves the writer usable. */
  synchronized <T, X extends Exception> T afterCommit(Task<T, X> task) throws X {
    commit();
    return task.run();
  }

  /**
   * Makes all changes durable.
   *
   * @throws IllegalStateException if the writer is closed, or a change has failed
   */
  synchronized void commit() {
    checkOpen();
    long begin = System.nanoTime();
    current.store().commit();
    committedNanos = System.nanoTime();
    commitRecorder.accept(Duration.ofNanos(committedNanos - begin));
  }

  private void checkOpen() {
    if (stopped) {
      throw new IllegalStateException("the store is closed: " + current.path());
    }
  }

  private void commitIfDue() {
    if (current.backend().isFull()
        || System.nanoTime() - committedNanos > COMMIT_INTERVAL.toNanos()) {
      commit();
    } else if (!commitScheduled) {
      // No change may follow, and status, metrics and the quota see only the committed size.
      commitScheduled = true;
      Schedulers.boundedElastic()
          .schedule(
              () -> tryWrite("backend commit", () -> commitScheduled = false),
              COMMIT_INTERVAL.toMillis(),
              TimeUnit.MILLISECONDS);
    }
  }

  /** Waits for the running task, and closes the backend without committing. Idempotent. */
  synchronized void close() {
    stopped = true;
    current.backend().close();
  }
}
