// Copyright 2026 The Raftwire Authors
// SPDX-License-Identifier: Apache-2.0
package io.raftwire.raft.node.internal.apply;

import io.raftwire.RaftwireException;
import io.raftwire.internal.file.DurableFiles;
import io.raftwire.raft.node.DurableStateMachine;
import io.raftwire.raft.node.SimpleStateMachine;
import io.raftwire.raft.node.StateMachine;
import io.raftwire.raft.node.internal.concurrent.Blocking;
import io.raftwire.raft.node.internal.concurrent.Isolation;
import io.raftwire.raft.node.internal.concurrent.Termination;
import io.raftwire.raft.node.internal.runtime.NodeContext;
import io.raftwire.raft.node.spi.Environment;
import io.raftwire.raft.storage.internal.snapshot.SnapshotDirectory;
import java.io.Closeable;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Objects;
import java.util.concurrent.Callable;
import java.util.concurrent.Executor;
import java.util.function.BooleanSupplier;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;
import reactor.core.publisher.Flux;
import reactor.core.publisher.Mono;
import reactor.core.publisher.Sinks;

/**
 * Calls the state machine for all that concerns files: it opens, syncs and closes a store, and
 * restores and writes snapshots. Accessed on the apply thread, unless noted.
 */
final class StateFiles {

  private static final Logger log = LoggerFactory.getLogger(StateFiles.class);

  // How long a node that stops waits for an interrupted snapshot writer.
  private static final Duration WRITER_GRACE = Duration.ofSeconds(1);

  /** A failure of the state machine whose message already names the snapshot. */
  static final class RestoreException extends RaftwireException {
    private static final long serialVersionUID = 1;

    RestoreException(long index, Path data, Throwable cause) {
      super(
          "the state machine failed to restore the snapshot at index %d from %s: %s"
              .formatted(index, data, Termination.describe(cause)),
          cause);
    }
  }

  private final NodeContext node;
  private final StateMachine<?, ?> machine;
  private final @Nullable DurableStateMachine<?, ?> durable;
  private final Executor applyThread;
  private final Executor snapshotPool;
  private Mono<Void> written = Mono.empty();
  private @Nullable InterruptibleWriter runningWriter;
  private boolean opened;

  StateFiles(
      NodeContext node, StateMachine<?, ?> machine, Executor applyThread, Executor snapshotPool) {
    this.node = node;
    this.machine = machine;
    this.durable = machine instanceof DurableStateMachine<?, ?> own ? own : null;
    this.applyThread = applyThread;
    this.snapshotPool = snapshotPool;
  }

  /** From any thread. */
  boolean isDurable() {
    return durable != null;
  }

  long open(Path directory) throws Exception {
    if (machine instanceof SimpleStateMachine<?, ?, ?> simple) {
      checkCodec(simple);
    }
    if (durable == null) {
      return 0;
    }
    DurableFiles.createDirectories(directory);
    long position = durable.open(directory);
    Isolation.clearInterrupt();
    opened = true;
    return position;
  }

  // The member would otherwise serve until its first snapshot, and could never compact its log.
  private static void checkCodec(SimpleStateMachine<?, ?, ?> machine) {
    try {
      machine.checkCodec();
    } catch (IOException | RuntimeException e) {
      throw new RaftwireException(
          "the codec refuses the initial state of %s, so every snapshot would fail: %s"
              .formatted(machine.getClass().getName(), Termination.describe(e)),
          e);
    }
  }

  void restore(SnapshotDirectory snapshots, long index) throws Exception {
    snapshots.verify(index);
    Path data = snapshots.data(index);
    try {
      machine.restore(data);
      sync();
    } catch (Throwable e) {
      throw new RestoreException(index, data, e);
    }
  }

  void sync() throws Exception {
    if (durable != null) {
      durable.sync();
    }
    Isolation.clearInterrupt();
  }

  /** Captures the state, for {@link #write}. */
  InterruptibleWriter capture() throws Exception {
    return new InterruptibleWriter(
        Objects.requireNonNull(machine.snapshot(), "snapshot() returned null"));
  }

  /** Runs a task on a snapshot thread, given the writer that it uses. */
  void write(@Nullable InterruptibleWriter writer, Runnable task) {
    Sinks.Empty<Void> done = Sinks.empty();
    written = done.asMono();
    runningWriter = writer;
    snapshotPool.execute(
        () -> {
          try {
            task.run();
          } finally {
            applyThread.execute(() -> finished(writer, done));
          }
        });
  }

  @SuppressWarnings("ReferenceEquality") // A later snapshot may have started already.
  private void finished(@Nullable InterruptibleWriter writer, Sinks.Empty<Void> done) {
    if (runningWriter == writer) {
      runningWriter = null;
    }
    done.tryEmitEmpty();
  }

  /**
   * Closes the state machine, after the running call and the running snapshot writer. The writer is
   * interrupted. If it still does not return, the result completes, and a durable state machine is
   * closed when it does: closing a store under its reader could crash the JVM. From any thread.
   *
   * @param isIntact returns, after the running call, whether the store may be synced
   * @param retain keeps other nodes from the store until its result is closed
   */
  Mono<Void> close(BooleanSupplier isIntact, Supplier<Closeable> retain) {
    return Flux.concatDelayError(
            onApplyThread(() -> finish(isIntact.getAsBoolean())),
            Blocking.call(applyThread, () -> written)
                .flatMap(writer -> writer)
                .timeout(WRITER_GRACE, Mono.empty(), node.scheduler(Environment.Pool.RAFT)),
            onApplyThread(() -> closeAfterWriter(retain)))
        .then();
  }

  private Mono<Void> onApplyThread(Callable<Boolean> step) {
    return Blocking.call(applyThread, step).then();
  }

  private boolean finish(boolean intact) throws Exception {
    try {
      if (durable != null && opened && intact) {
        durable.sync();
      }
    } finally {
      // The writer is interrupted only after the sync, because an interrupt closes the file channel
      // that the writer uses.
      if (runningWriter != null) {
        runningWriter.interrupt();
      }
    }
    return true;
  }

  private boolean closeAfterWriter(Supplier<Closeable> retain) throws Exception {
    DurableStateMachine<?, ?> store = opened ? durable : null;
    node.probe("WRITER_OUTLIVES_NODE", runningWriter != null);
    if (runningWriter == null) {
      if (store != null) {
        store.close();
      }
    } else if (store == null) {
      log.warn("{}: stopping without the snapshot writer, which has not returned", node);
    } else {
      log.warn(
          "{}: the state machine stays open and its directory locked until the snapshot writer"
              + " returns",
          node);
      Closeable retained = retain.get();
      written
          .then(
              onApplyThread(
                  () -> {
                    try (retained) {
                      store.close();
                    }
                    return true;
                  }))
          .subscribe(null, e -> log.warn("{}: cannot close the state machine", node, e));
    }
    return true;
  }
}
