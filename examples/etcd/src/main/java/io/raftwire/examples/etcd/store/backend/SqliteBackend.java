// Copyright 2026 The Raftwire Authors
// SPDX-License-Identifier: Apache-2.0
package io.raftwire.examples.etcd.store.backend;

import com.google.protobuf.ByteString;
import io.raftwire.examples.etcd.store.backend.Database.Mode;
import java.io.IOException;
import java.nio.file.DirectoryStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Collections;
import java.util.Iterator;
import java.util.Map;
import java.util.Optional;
import java.util.function.BiPredicate;
import java.util.function.Consumer;
import java.util.function.Function;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/**
 * A backend on SQLite. Writes are buffered in an {@link Overlay}, which reads also consult; {@link
 * #commit} persists them in a single transaction. An overlay that grows too large is spilled to a
 * temporary database next to the store's file.
 */
public final class SqliteBackend implements Backend {

  /** The name of the file. Earlier versions used it for LMDB, so none can overlook the other's. */
  public static final String FILE_NAME = "data.mdb";

  private static final String SPILL_PREFIX = "spill-";

  /** The size of the buffered writes at which a commit is due. */
  private static final long COMMIT_BYTES = 16 << 20;

  /** The size of the buffered writes at which they leave the heap. */
  private static final long SPILL_BYTES = 20 << 20;

  /** The approximate memory overhead of a buffered change, in bytes. */
  private static final long OVERHEAD = 200;

  /** Precedes a spilled value, to distinguish it from a deletion, which is empty. */
  private static final ByteString PRESENT = ByteString.copyFromUtf8("+");

  /** An action on files. */
  public interface FileAction {

    /** Performs the action. */
    void run() throws IOException;
  }

  /** The data from newest to oldest. It is replaced whenever data moves to a lower layer. */
  private record Layers(Overlay overlay, @Nullable Database spill, Database committed) {}

  private volatile Layers layers;
  private volatile Consumer<BackendException> damageListener = damage -> {};

  // Accessed only by the writer thread.
  private Path directory;
  private long overlayBytes;
  private long spills;

  /**
   * Opens or creates the backend in a directory, and verifies its entire contents. It must not be
   * open elsewhere, in this process or another.
   *
   * @throws BackendException if the file cannot be opened, is damaged, or is in an earlier format
   */
  public SqliteBackend(Path directory) {
    this.directory = directory;
    deleteSpills(directory);
    this.layers = new Layers(new Overlay(), null, open(FILE_NAME, Mode.VERIFY));
  }

  private Database open(String name, Mode mode) {
    return new Database(directory.resolve(name), mode, damage -> damageListener.accept(damage));
  }

  private static void deleteSpills(Path directory) {
    if (Files.isDirectory(directory)) {
      try (DirectoryStream<Path> files = Files.newDirectoryStream(directory, SPILL_PREFIX + "*")) {
        for (Path file : files) {
          Files.delete(file);
        }
      } catch (IOException e) {
        throw new BackendException("store in %s: %s".formatted(directory, e), e);
      }
    }
  }

  /**
   * Sets the callback for damage. It runs on the thread that finds the damage, before that thread's
   * operation fails, and must not block.
   */
  public void onDamage(Consumer<BackendException> listener) {
    damageListener = listener;
  }

  @Override
  public @Nullable ByteString get(Bucket bucket, ByteString key) {
    return read(current -> get(current, bucket, key)).orElse(null);
  }

  private static Optional<ByteString> get(Layers layers, Bucket bucket, ByteString key) {
    Optional<ByteString> change = layers.overlay().of(bucket).get(key);
    if (change != null) {
      return change;
    }
    Database spill = layers.spill();
    ByteString spilled = spill == null ? null : spill.get(bucket, key);
    return spilled != null
        ? decode(spilled)
        : Optional.ofNullable(layers.committed().get(bucket, key));
  }

  /** Retries the read if a database was closed because it has been replaced. */
  @SuppressWarnings("ReferenceEquality") // Every change creates a new instance.
  private <T> T read(Function<Layers, T> reader) {
    while (true) {
      Layers current = layers;
      try {
        return reader.apply(current);
      } catch (IllegalStateException e) {
        if (current == layers) {
          throw e;
        }
      }
    }
  }

  @Override
  @SuppressWarnings("ReferenceEquality") // Every change creates a new instance.
  public void scan(
      Bucket bucket,
      ByteString from,
      @Nullable ByteString to,
      BiPredicate<ByteString, ByteString> visitor) {
    while (true) {
      Layers current = layers;
      try (Database.View spill = read(SqliteBackend::spillView).orElse(null);
          View committed = view()) {
        // After a concurrent commit, a stale overlay could hide newer data in the views.
        if (current == layers) {
          var upper = new Overlay.Merge(current.overlay().range(bucket, from, to), visitor);
          var lower = new Overlay.Merge(spilled(spill, bucket, from, to), upper);
          committed.scan(bucket, from, to, lower);
          lower.finish();
          upper.finish();
          return;
        }
      }
    }
  }

  private static Optional<Database.View> spillView(Layers layers) {
    return Optional.ofNullable(layers.spill()).map(Database::view);
  }

  /**
   * {@inheritDoc}
   *
   * @throws IllegalArgumentException if the key is empty
   * @throws BackendException if the buffered writes cannot be spilled
   */
  @Override
  public void put(Bucket bucket, ByteString key, ByteString value) {
    if (key.isEmpty()) {
      throw new IllegalArgumentException(bucket.label() + ": an empty key (expected: a byte)");
    }
    buffer(bucket, key, Optional.of(value));
  }

  @Override
  public void delete(Bucket bucket, ByteString key) {
    if (!key.isEmpty()) {
      buffer(bucket, key, Optional.empty());
    }
  }

  private void buffer(Bucket bucket, ByteString key, Optional<ByteString> change) {
    layers.overlay().of(bucket).put(key, change);
    overlayBytes += key.size() + change.orElse(ByteString.EMPTY).size() + OVERHEAD;
    if (overlayBytes > SPILL_BYTES) {
      spill();
    }
  }

  private void spill() {
    Overlay overlay = layers.overlay();
    Database spill = layers.spill();
    if (spill == null) {
      spills++;
      spill = open(SPILL_PREFIX + spills, Mode.TEMPORARY);
      layers = new Layers(overlay, spill, layers.committed());
    }
    spill.write(
        session -> {
          for (Bucket bucket : Bucket.values()) {
            var changes = overlay.range(bucket, ByteString.EMPTY, null);
            session.write(bucket, mapValues(changes, change -> Optional.of(encode(change))));
          }
        });
    layers = new Layers(new Overlay(), spill, layers.committed());
    overlayBytes = 0;
  }

  private static Iterator<Map.Entry<ByteString, Optional<ByteString>>> spilled(
      Database.@Nullable View spill, Bucket bucket, ByteString from, @Nullable ByteString to) {
    return spill == null
        ? Collections.emptyIterator()
        : mapValues(spill.entries(bucket, from, to), SqliteBackend::decode);
  }

  private static ByteString encode(Optional<ByteString> change) {
    return change.map(PRESENT::concat).orElse(ByteString.EMPTY);
  }

  private static Optional<ByteString> decode(ByteString spilled) {
    return spilled.isEmpty() ? Optional.empty() : Optional.of(spilled.substring(PRESENT.size()));
  }

  private static <A, B> Iterator<Map.Entry<ByteString, B>> mapValues(
      Iterator<Map.Entry<ByteString, A>> entries, Function<A, B> mapper) {
    return new Iterator<>() {
      @Override
      public boolean hasNext() {
        return entries.hasNext();
      }

      @Override
      public Map.Entry<ByteString, B> next() {
        var entry = entries.next();
        return Map.entry(entry.getKey(), mapper.apply(entry.getValue()));
      }
    };
  }

  /** Returns whether the buffered writes are large enough that a commit is due. */
  public boolean isFull() {
    return overlayBytes > COMMIT_BYTES || layers.spill() != null;
  }

  @Override
  public void commit() {
    Layers current = layers;
    Database spill = current.spill();
    if (spill == null && current.overlay().isEmpty()) {
      return;
    }
    try (Database.View view = spillView(current).orElse(null)) {
      current
          .committed()
          .write(
              session -> {
                for (Bucket bucket : Bucket.values()) {
                  session.write(bucket, spilled(view, bucket, ByteString.EMPTY, null));
                  session.write(bucket, current.overlay().range(bucket, ByteString.EMPTY, null));
                }
              });
    }
    layers = new Layers(new Overlay(), null, current.committed());
    overlayBytes = 0;
    if (spill != null) {
      spill.retire();
    }
  }

  @Override
  public View view() {
    return read(current -> current.committed().view());
  }

  @Override
  public Size size() {
    return layers.committed().size();
  }

  /**
   * Runs a reader, and keeps the backend open until it returns, even if it is {@linkplain
   * #replaceWith replaced}. Callable from any thread.
   *
   * @throws IllegalStateException if the backend is closed. After a replacement, a read may also
   *     fail in this way; the caller then retries on the new backend.
   */
  public <T extends @Nullable Object> T keepOpen(Supplier<T> reader) {
    Database retained =
        read(
            current -> {
              current.committed().retain();
              return current.committed();
            });
    try {
      return reader.get();
    } finally {
      retained.release();
    }
  }

  /**
   * Commits, and continues on a copy without free space. Writer thread only; other threads may read
   * concurrently. If the copy or the move fails, the backend continues on its previous file.
   *
   * @param staging an empty directory for the copy
   * @param move moves {@code staging} to the place of this backend's directory
   */
  public void defragment(Path staging, FileAction move) throws IOException {
    commit();
    try (SqliteBackend copy = new SqliteBackend(staging);
        View all = view()) {
      for (Bucket bucket : Bucket.values()) {
        all.scan(
            bucket,
            ByteString.EMPTY,
            null,
            (key, value) -> {
              copy.put(bucket, key, value);
              if (copy.isFull()) {
                copy.commit();
              }
              return true;
            });
      }
      copy.commit();
    }
    layers.committed().retire(() -> reopenAfter(move));
  }

  /**
   * Puts another backend in the place of this one, which discards its uncommitted writes and closes
   * once its readers have finished. Writer thread only.
   *
   * @param staged a backend without readers. The caller must close it if this method fails.
   * @param move moves the directory of {@code staged} to the place of this backend's directory
   * @param publish directs new readers to {@code staged}
   */
  public void replaceWith(SqliteBackend staged, FileAction move, Runnable publish)
      throws IOException {
    Layers before = layers;
    staged.commit();
    staged.close(); // SQLite does not support moving a file that is being written.
    staged.directory = directory;
    staged.spills = spills;
    before
        .committed()
        .retire(
            () -> {
              staged.reopenAfter(move);
              publish.run();
            });
    Optional.ofNullable(before.spill()).ifPresent(Database::retire);
  }

  private void reopenAfter(FileAction move) throws IOException {
    move.run();
    layers = new Layers(new Overlay(), null, open(FILE_NAME, Mode.REOPEN));
  }

  @Override
  public void close() {
    Layers current = layers;
    current.committed().close();
    Optional.ofNullable(current.spill()).ifPresent(Database::close);
  }
}
