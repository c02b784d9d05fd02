// Copyright 2026 The Raftwire Authors
// SPDX-License-Identifier: Apache-2.0
package io.raftwire.raft.node.internal.control;

import io.raftwire.RaftwireException;
import io.raftwire.internal.IsolatedSubscriber;
import io.raftwire.raft.node.BackupInfo;
import io.raftwire.raft.node.internal.proto.AdminEvent;
import io.raftwire.raft.node.internal.runtime.HostConfig;
import io.raftwire.raft.node.spi.Environment;
import io.raftwire.raft.storage.internal.snapshot.BackupFile;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Path;
import java.util.HashMap;
import java.util.Map;
import java.util.Objects;
import java.util.function.LongConsumer;
import java.util.function.LongSupplier;
import java.util.zip.CRC32C;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;
import reactor.core.publisher.Flux;
import reactor.core.publisher.Mono;
import reactor.core.scheduler.Scheduler;

/**
 * Makes a backup in two steps: a member emits its {@link #events}, and the member itself or an
 * admin client writes them to a file. An instance is one such file. Its methods block on the disk.
 */
public final class BackupTask {
  private static final Logger log = LoggerFactory.getLogger(BackupTask.class);

  private final Path file;
  private final long id;
  private final LongConsumer progress;
  // Guarded by this, because a cancellation may come from any thread.
  private final CRC32C crc = new CRC32C();
  private final Map<Long, Long> indexes = new HashMap<>();
  private BackupFile.@Nullable Writer writer;
  private long missingGroups;
  private long bytes;
  private boolean discarded;

  private BackupTask(Path file, long id, LongConsumer progress) {
    this.file = file;
    this.id = id;
    this.progress = progress;
  }

  /** Emits the backup of a single replica: the number of groups, and then the archive. */
  public static Flux<AdminEvent> events(ManagedReplica replica) {
    return replica.archive().startWith(AdminEvent.newBuilder().setGroupCount(1).build());
  }

  /** Writes a member's own backup, and signals on its results thread. */
  public static Mono<BackupInfo> run(
      HostConfig config,
      Path file,
      Flux<AdminEvent> events,
      LongConsumer progress,
      boolean readBack) {
    // No group uses this worker, so a volume that hangs stops neither transfers nor log reads.
    Scheduler io = config.environment().scheduler(Environment.Pool.IO, config.threads());
    LongSupplier ids = () -> config.environment().random().nextLong(1, Long.MAX_VALUE);
    return IsolatedSubscriber.protect(
        write(events.publishOn(io, 1), file, ids, progress, readBack)
            .cancelOn(io)
            .publishOn(config.scheduler(Environment.Pool.RESULTS, 0)),
        config.environment());
  }

  /**
   * Writes a backup, which gets its name once it is complete and durable.
   *
   * @param events signals on a thread that may block
   * @param ids returns a random positive number
   * @param progress receives the number of bytes so far
   * @param readBack whether the file is verified before it gets its name
   */
  public static Mono<BackupInfo> write(
      Flux<AdminEvent> events,
      Path file,
      LongSupplier ids,
      LongConsumer progress,
      boolean readBack) {
    return Mono.using(
            () -> new BackupTask(file, ids.getAsLong(), progress),
            task ->
                events.doOnNext(task::accept).then(Mono.fromCallable(() -> task.finish(readBack))),
            BackupTask::discard)
        // The caller's onErrorContinue would skip a write that has failed.
        .onErrorStop()
        .onErrorMap(UncheckedIOException.class, e -> Objects.requireNonNull(e.getCause()))
        .onErrorMap(
            IOException.class,
            e -> new RaftwireException("cannot write the backup " + file + ": " + e, e));
  }

  private synchronized void accept(AdminEvent event) {
    if (discarded) {
      return;
    }
    try {
      if (writer == null && event.getGroupCount() > 0) {
        missingGroups = event.getGroupCount();
        writer = new BackupFile.Writer(file, id, event.getGroupCount());
      } else if (writer == null || missingGroups == 0) {
        throw new IOException("the member has sent an unexpected " + event.getEventCase());
      } else if (event.hasChunk()) {
        crc.update(event.getChunk().asReadOnlyByteBuffer());
        writer.write(event.getChunk().asReadOnlyByteBuffer());
        bytes += event.getChunk().size();
        progress.accept(bytes);
      } else if (event.hasDiscard()) {
        writer.discardGroup();
        crc.reset();
      } else if (event.hasSnapshot() && event.getSnapshot().getChecksum() == (int) crc.getValue()) {
        AdminEvent.Taken taken = event.getSnapshot();
        writer.endGroup(event.getGroup(), taken.getIndex(), taken.getTerm(), taken.getReplicas());
        if (taken.getIndex() > 0) {
          indexes.put(event.getGroup(), taken.getIndex());
        }
        crc.reset();
        missingGroups--;
      } else {
        throw new IOException("group " + event.getGroup() + " was damaged in transit");
      }
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
  }

  private synchronized BackupInfo finish(boolean readBack) throws IOException {
    if (writer == null || missingGroups != 0 || indexes.isEmpty()) {
      throw new IOException("the member has not sent all groups");
    }
    writer.commit(readBack);
    return new BackupInfo(indexes);
  }

  /** Deletes the file unless it has its final name. */
  private synchronized void discard() {
    discarded = true;
    try {
      if (writer != null) {
        writer.close();
      }
    } catch (IOException e) {
      log.warn("cannot delete the incomplete backup beside {}: {}", file, e.toString());
    }
  }
}
