// Copyright 2026 The Raftwire Authors
// SPDX-License-Identifier: Apache-2.0
package io.raftwire.examples.snippets;

import static java.nio.charset.StandardCharsets.UTF_8;
import static java.nio.file.StandardCopyOption.ATOMIC_MOVE;

import com.google.protobuf.ByteString;
import io.raftwire.raft.client.CommandRejectedException;
import io.raftwire.raft.client.StateDigest;
import io.raftwire.raft.node.DurableStateMachine;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.channels.FileChannel;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Arrays;
import java.util.List;
import java.util.Optional;
import java.util.UUID;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import org.rocksdb.Checkpoint;
import org.rocksdb.FlushOptions;
import org.rocksdb.Options;
import org.rocksdb.RocksDB;
import org.rocksdb.RocksDBException;
import org.rocksdb.RocksIterator;
import org.rocksdb.WriteBatch;
import org.rocksdb.WriteOptions;

/**
 * A map in RocksDB, for Linux and macOS. The command "key=value" sets a key, and its result is its
 * position. Copy this class, and replace {@link #apply} and {@link #get}. {@link
 * DurableStateMachine} explains the rules that it follows.
 */
final class RocksStore implements DurableStateMachine<String, Long> {

  static {
    RocksDB.loadLibrary();
  }

  // No key in UTF-8 has this byte. Its value is the position, followed by the hash.
  private static final byte[] APPLIED_POSITION = {(byte) 0xff};

  private final Options options =
      new Options().setCreateIfMissing(true).setAvoidFlushDuringShutdown(true);
  // The Raft log is the write-ahead log.
  private final WriteOptions writes = new WriteOptions().setDisableWAL(true);
  private Path home;
  // The database is the subdirectory with the highest number.
  private long generation;
  private RocksDB db;
  // The sum of the hashes of all pairs, which each change updates.
  private long hash;

  @Override
  public long open(Path directory) throws Exception {
    home = directory;
    for (Path child : list(home)) {
      String name = String.valueOf(child.getFileName());
      generation = name.matches("\\d+") ? Math.max(generation, Long.parseLong(name)) : generation;
    }
    for (Path child : list(home)) {
      if (!child.equals(database())) {
        delete(child); // A crash has left it.
      }
    }
    long position = openDatabase();
    fsync(home);
    return position;
  }

  private long openDatabase() throws RocksDBException {
    db = RocksDB.open(options, database().toString());
    byte[] stored = db.get(APPLIED_POSITION);
    ByteBuffer applied = ByteBuffer.wrap(stored == null ? new byte[Long.BYTES] : stored);
    long position = applied.getLong();
    // A release without a digest has stored only the position.
    hash = applied.hasRemaining() ? applied.getLong() : hashAllPairs();
    return position;
  }

  @Override
  public Long apply(String command, Context context) throws Exception {
    String[] pair = command.split("=", 2);
    if (pair.length != 2) {
      throw new CommandRejectedException("command: " + command + " (expected: key=value)");
    }
    hash += hash(pair[0], pair[1]) - hash(pair[0], get(pair[0]));
    try (WriteBatch batch = new WriteBatch()) {
      batch.put(pair[0].getBytes(UTF_8), pair[1].getBytes(UTF_8));
      batch.put(
          APPLIED_POSITION,
          ByteBuffer.allocate(2 * Long.BYTES).putLong(context.position()).putLong(hash).array());
      db.write(writes, batch);
    }
    return context.position();
  }

  @Override
  public Optional<StateDigest> stateDigest() {
    return Optional.of(StateDigest.of(hash));
  }

  private long hashAllPairs() throws RocksDBException {
    long sum = 0;
    try (RocksIterator pairs = db.newIterator()) {
      for (pairs.seekToFirst(); pairs.isValid(); pairs.next()) {
        if (!Arrays.equals(pairs.key(), APPLIED_POSITION)) {
          sum += hash(new String(pairs.key(), UTF_8), new String(pairs.value(), UTF_8));
        }
      }
      pairs.status();
    }
    return sum;
  }

  private static long hash(String key, @Nullable String value) {
    return value == null ? 0 : StateDigest.of(ByteString.copyFromUtf8(key + "=" + value)).hash();
  }

  /** Returns a key's value, for {@code node.read(store -> store.get(key))}. */
  @Nullable String get(String key) {
    try {
      byte[] value = db.get(key.getBytes(UTF_8));
      return value == null ? null : new String(value, UTF_8);
    } catch (RocksDBException e) {
      throw new IllegalStateException(e);
    }
  }

  @Override
  public void sync() throws Exception {
    try (FlushOptions flush = new FlushOptions().setWaitForFlush(true)) {
      db.flush(flush);
    }
  }

  @Override
  public SnapshotWriter snapshot() throws Exception {
    Path links = home.resolve("checkpoint-" + UUID.randomUUID());
    try (Checkpoint checkpoint = Checkpoint.create(db)) {
      checkpoint.createCheckpoint(links.toString());
    }
    return new SnapshotWriter() {
      @Override
      public void write(Path target) throws Exception {
        Files.move(links, target);
        for (Path file : list(target)) {
          if (String.valueOf(file.getFileName()).startsWith("OPTIONS")) {
            Files.delete(file); // It has no checksum, and each member has its own options.
          }
        }
        // The node would checksum a damaged table as it is, and send it to other members.
        try (RocksDB copy = RocksDB.openReadOnly(options, target.toString())) {
          copy.verifyChecksum();
        }
      }

      @Override
      public void close() throws IOException {
        delete(links);
      }
    };
  }

  @Override
  public void restore(Path snapshot) throws Exception {
    Path partial = Files.createDirectory(home.resolve("partial"));
    for (Path file : list(snapshot)) {
      Path copy = partial.resolve(snapshot.relativize(file));
      // RocksDB never changes a table, so the snapshot and the database can share it.
      fsync(
          file.toString().endsWith(".sst") ? Files.createLink(copy, file) : Files.copy(file, copy));
    }
    fsync(partial);
    db.closeE();
    Path former = database();
    generation++;
    Files.move(partial, database(), ATOMIC_MOVE);
    fsync(home);
    delete(former);
    openDatabase();
  }

  @Override
  public void close() {
    db.close();
    writes.close();
    options.close();
  }

  private Path database() {
    return home.resolve(Long.toString(generation));
  }

  private static List<Path> list(Path directory) throws IOException {
    try (Stream<Path> children = Files.list(directory)) {
      return children.toList();
    }
  }

  private static void fsync(Path path) throws IOException {
    try (FileChannel channel = FileChannel.open(path)) {
      channel.force(true);
    }
  }

  private static void delete(Path path) throws IOException {
    if (Files.isDirectory(path)) {
      for (Path child : list(path)) {
        delete(child);
      }
    }
    Files.deleteIfExists(path);
  }
}
