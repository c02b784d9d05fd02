// Copyright 2026 The Raftwire Authors
// SPDX-License-Identifier: Apache-2.0
package io.raftwire.examples.etcd.store.wal;

import io.raftwire.examples.etcd.walpb.Metadata;
import io.raftwire.examples.etcd.walpb.Record;
import io.raftwire.examples.etcd.walpb.Snapshot;
import io.raftwire.raftpb.Entry;
import io.raftwire.raftpb.HardState;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * The part of etcd's write-ahead log that is needed in addition to the member's backend database.
 *
 * @param owner the member and cluster IDs
 * @param term the term of the last entry applied to the database; 0 if the log no longer contains
 *     it
 * @param entries all entries after that one
 */
public record Wal(Metadata owner, HardState hardState, long term, List<Entry> entries) {

  private static final int METADATA = 1;
  private static final int ENTRY = 2;
  private static final int HARD_STATE = 3;
  private static final int SNAPSHOT = 5;

  /**
   * Reads the segment files in a directory.
   *
   * @param applied the index of the last entry applied to the database, unsigned
   * @throws IOException if the log is corrupt other than by a torn write, or if entries after
   *     {@code applied} are missing
   */
  public static Wal read(Path directory, long applied) throws IOException {
    List<Path> files;
    try (Stream<Path> all = Files.list(directory)) {
      // File names start with a 16-digit sequence number.
      files = all.filter(file -> file.toString().endsWith(".wal")).sorted().toList();
    }
    Reader reader = new Reader(applied);
    int crc = 0;
    for (int i = 0; i < files.size(); i++) {
      try (WalFile file = new WalFile(files.get(i), crc, i == files.size() - 1)) {
        for (Record next = file.next(); next != null; next = file.next()) {
          reader.add(next);
        }
        crc = file.crc();
      }
    }
    if (reader.owner == null) {
      throw new IOException(directory + ": the WAL has no metadata record");
    }
    return new Wal(reader.owner, reader.hardState, reader.term, reader.entries);
  }

  private static final class Reader {

    private final long applied;
    private final List<Entry> entries = new ArrayList<>();
    private @Nullable Metadata owner;
    private HardState hardState = HardState.getDefaultInstance();
    private long term;

    Reader(long applied) {
      this.applied = applied;
    }

    void add(Record next) throws IOException {
      switch ((int) next.getType()) {
        case METADATA -> owner = Metadata.parseFrom(next.getData());
        case HARD_STATE -> hardState = HardState.parseFrom(next.getData());
        case ENTRY -> add(Entry.parseFrom(next.getData()));
        case SNAPSHOT -> add(Snapshot.parseFrom(next.getData()));
        case WalFile.CHECKSUM -> {}
        default -> throw new IOException("a record of an unknown type, " + next.getType());
      }
    }

    private void add(Entry entry) throws IOException {
      if (entry.getIndex() == applied) {
        term = entry.getTerm();
      }
      if (Long.compareUnsigned(entry.getIndex(), applied) <= 0) {
        return;
      }
      long before = entry.getIndex() - applied - 1;
      if (Long.compareUnsigned(before, entries.size()) > 0) {
        throw missing(applied + entries.size() + 1);
      }
      // The entry overwrites the uncommitted entries from its index on.
      entries.subList((int) before, entries.size()).clear();
      entries.add(entry);
    }

    private void add(Snapshot snapshot) throws IOException {
      if (snapshot.getIndex() == applied) {
        term = snapshot.getTerm();
      } else if (Long.compareUnsigned(snapshot.getIndex(), applied + entries.size()) > 0) {
        throw missing(applied + 1);
      }
    }

    private static IOException missing(long index) {
      return new IOException("the log has no entry " + Long.toUnsignedString(index));
    }
  }
}
