// Copyright 2026 The Raftwire Authors
// SPDX-License-Identifier: Apache-2.0
package io.raftwire.raft.internal.driver;

import io.raftwire.MemberId;
import io.raftwire.PeerUrls;
import io.raftwire.raft.LogStorage;
import io.raftwire.raft.RaftConfig;
import io.raftwire.raft.driver.DriverRecorder;
import io.raftwire.raft.driver.FileBackedStorage;
import io.raftwire.raft.driver.RaftDriver;
import io.raftwire.raft.internal.rules.BackgroundReader;
import io.raftwire.raft.internal.rules.NonBlockingLog;
import io.raftwire.raftpb.Snapshot;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.ThreadLocalRandom;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;
import reactor.core.scheduler.Scheduler;

/** The values of {@link RaftDriver.Builder}, which documents them. */
public record DriverSettings(
    MemberId id,
    LogStorage storage,
    Consumer<RaftConfig.Builder> customizer,
    Duration tickInterval,
    @Nullable Scheduler scheduler,
    Map<MemberId, PeerUrls> peerUrls,
    long catchUpEntries,
    DriverRecorder recorder) {

  /**
   * Returns the algorithm's settings, except for the applied index. It does not read the storage.
   *
   * @throws IllegalArgumentException if the customizer has made them invalid
   */
  RaftConfig.Builder config(BackgroundReader reader) {
    NonBlockingLog cached = new NonBlockingLog(storage, reader);
    RaftConfig.Builder settings =
        RaftConfig.builder(id.value(), cached, n -> ThreadLocalRandom.current().nextInt(n))
            .asyncStorageWrites(true)
            .stepDownOnRemoval(true)
            .maxAppendBytes(256 << 10)
            .maxInflightBytes(4 << 20)
            .catchUpByPreVote(true)
            .emptyProbes(true)
            .piggyback(true)
            .earlierSnapshots(true);
    customizer.accept(settings);
    RaftConfig chosen = settings.build();
    settings.thrifty(chosen.piggyback());
    // With its own applied index, a member would skip the changes of the members before it.
    if (chosen.applied() != 0 || !chosen.asyncStorageWrites() || !chosen.stepDownOnRemoval()) {
      throw new IllegalArgumentException(
          "applied: %s, asyncStorageWrites: %s, stepDownOnRemoval: %s (expected: 0, true, true; a durable state skips the commands that it has applied)"
              .formatted(
                  chosen.applied(), chosen.asyncStorageWrites(), chosen.stepDownOnRemoval()));
    }
    return settings;
  }

  /** See {@link RaftDriver#snapshotFile}. From any thread. */
  Optional<Path> snapshotFile(Snapshot snapshot) {
    if (!snapshot.getMetadata().hasFileChecksum()) {
      return Optional.empty();
    }
    if (storage instanceof FileBackedStorage files) {
      return Optional.of(files.snapshotStore().file(snapshot.getMetadata()));
    }
    throw new IllegalStateException(
        "storage: %s (expected: a FileBackedStorage, since a snapshot is in a file)"
            .formatted(storage.getClass().getName()));
  }
}
