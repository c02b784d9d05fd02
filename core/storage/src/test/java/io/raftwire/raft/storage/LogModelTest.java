// Copyright 2026 The Raftwire Authors
// SPDX-License-Identifier: Apache-2.0
package io.raftwire.raft.storage;

import static io.raftwire.raft.storage.Fixtures.all;
import static io.raftwire.raft.storage.Fixtures.entries;
import static io.raftwire.raft.storage.Fixtures.hardState;
import static io.raftwire.raft.storage.Fixtures.openDirectory;
import static io.raftwire.raft.storage.Fixtures.snapshot;
import static org.assertj.core.api.Assertions.assertThat;

import com.google.protobuf.ByteString;
import io.raftwire.internal.file.DurableFiles;
import io.raftwire.raft.MemoryStorage;
import io.raftwire.raft.storage.internal.directory.DataDirectory;
import io.raftwire.raft.storage.internal.wal.GroupLog;
import io.raftwire.raftpb.Entry;
import io.raftwire.raftpb.HardState;
import java.io.IOException;
import java.nio.file.Path;
import java.util.List;
import java.util.Random;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/** Applies random writes of three groups to the log and to a {@link MemoryStorage} each. */
@Timeout(120)
class LogModelTest {

  @TempDir Path directory;

  @Test
  void behavesLikeMemoryStorage() throws IOException {
    runSeeds(2);
  }

  @Test
  @Tag("long")
  void behavesLikeMemoryStorageWithMoreSeeds() throws IOException {
    runSeeds(8);
  }

  private void runSeeds(int count) throws IOException {
    long first = Long.getLong("seed", new Random().nextInt());
    System.out.println("LogModelTest: -Dseed=" + first);
    for (long seed = first; seed < first + count; seed++) {
      Path root = directory.resolve(Long.toString(seed));
      run(root, new Random(seed));
      DurableFiles.deleteRecursively(root);
    }
  }

  private static void run(Path root, Random random) throws IOException {
    int segmentBytes = 1024 << random.nextInt(11);
    long cacheBytes = random.nextInt(3) == 0 ? 0 : 1L << random.nextInt(22);
    List<MemoryStorage> models =
        List.of(new MemoryStorage(), new MemoryStorage(), new MemoryStorage());
    DataDirectory data = openDirectory(root, segmentBytes, cacheBytes);
    try {
      for (int step = 0; step < 200; step++) {
        int group = random.nextInt(models.size());
        change(data.log().group(group), models.get(group), 1 + step / 7, random);
        if (random.nextInt(3) == 0) {
          data.log().flush();
        }
        if (random.nextInt(25) == 0) {
          data.log().flush();
          data.close(random.nextBoolean());
          data = DataDirectory.open(root, segmentBytes, cacheBytes);
          for (int id = 0; id < models.size(); id++) {
            assertThat(all(data.log().group(id))).isEqualTo(all(models.get(id)));
          }
        }
        for (int id = 0; id < models.size(); id++) {
          compare(data.log().group(id), models.get(id), random);
        }
      }
    } finally {
      data.close(true);
    }
  }

  private static void change(GroupLog log, MemoryStorage model, long term, Random random)
      throws IOException {
    long commit = model.hardState().getCommit();
    long covered = model.snapshot().orElseThrow().getMetadata().getIndex();
    int choice = random.nextInt(40);
    if (choice == 0) {
      long index = random.nextLong(commit + 1, model.lastIndex() + 5);
      log.install(snapshot(index, term), hardState(term, index));
      model.applySnapshot(snapshot(index, term));
      model.setHardState(hardState(term, index));
    } else if (choice < 5 && commit > covered) {
      long index = random.nextLong(covered + 1, commit + 1);
      long keepFrom = Math.max(0, index + 1 - random.nextInt(2) * random.nextLong(30));
      log.compact(model.recordSnapshot(index, model.confState(), ByteString.EMPTY), keepFrom);
      if (keepFrom > model.firstIndex()) {
        model.compact(keepFrom - 1);
      }
    } else {
      long next = model.lastIndex() + 1;
      long first = choice < 12 ? random.nextLong(commit + 1, next + 1) : next;
      int bytes = random.nextInt(random.nextInt(10) == 0 ? 40_000 : 300);
      List<Entry> entries = entries(first, random.nextInt(8), term, bytes);
      model.append(entries);
      HardState state = null;
      if (random.nextBoolean()) {
        state = hardState(term, random.nextLong(commit, model.lastIndex() + 1));
        model.setHardState(state);
      }
      log.append(entries, state);
    }
  }

  private static void compare(GroupLog log, MemoryStorage model, Random random) {
    assertThat(log.firstIndex()).isEqualTo(model.firstIndex());
    assertThat(log.lastIndex()).isEqualTo(model.lastIndex());
    assertThat(log.hardState()).isEqualTo(model.hardState());
    assertThat(log.confState()).isEqualTo(model.confState());
    assertThat(log.snapshot()).isEqualTo(model.snapshot());
    for (long index = model.firstIndex() - 1; index <= model.lastIndex(); index++) {
      assertThat(log.term(index)).isEqualTo(model.term(index));
    }
    long from = random.nextLong(model.firstIndex(), model.lastIndex() + 2);
    long to = random.nextLong(from, model.lastIndex() + 2);
    long maxBytes = random.nextInt(1 << random.nextInt(20));
    assertThat(log.entries(from, to, maxBytes)).isEqualTo(model.entries(from, to, maxBytes));
  }
}
