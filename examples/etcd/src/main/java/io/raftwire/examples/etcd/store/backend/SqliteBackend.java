// Copyright 2026 The Raftwire Authors
// SPDX-License-Identifier: Apache-2.0
package io.raftwire.examples.etcd.store.backend;

import com.google.protobuf.ByteString;
import io.raftwire.examples.etcd.store.backend.Database.Mode;
import java.io.IOException;
import java.nio.file.DirectoryStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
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

  /** The name of the SQLite file. Existing data directories have it, so it must not change. */
  public static final String FILE_NAME = "data.mdb";

  private static final String SPILL_PREFIX = "spill-";

  /** The size of the buffered writes at which a commit is due. */
  private static final long COMMIT_BYTES = 16 << 20;

  /** The size of the buffered writes at which they leave the heap. */
  private static final long SPILL_BYTES = 20 << 20;

  /** An action on files. */
  public interface FileAction {

    /** Performs the action. */
    void run() throws IOException;
  }

  private volatile Layers layers;
  private volatile Consumer<BackendException> damageListener = damage -> {};

  // Accessed only by the writer thread.
  private Path directory;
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
    this.layers = new Layers(open(FILE_NAME, Mode.VERIFY));
  }

  private Database open(String name, Mode mode) {
    return new Database(
        new DatabaseFile(directory.resolve(name), damage -> damageListener.accept(damage)), mode);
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
    return read(current -> current.get(bucket, key));
  }

  @Override
  public boolean getAll(
      Bucket bucket, List<ByteString> keys, BiPredicate<ByteString, @Nullable ByteString> visitor) {
    try (Database.View view = read(current -> current.committed().view())) {
      return view.read(session -> session.getAll(bucket, keys, visitor));
    }
  }

  /** Retries the read if a database was closed because it has been replaced. */
  @SuppressWarnings("ReferenceEquality") // Every change creates a new instance.
  private <T extends @Nullable Object> T read(Function<Layers, T> reader) {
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
      try (Database.View spilled = read(Layers::spillView);
          Database.View committed = read(latest -> latest.committed().view())) {
        // After a concurrent commit, a stale overlay could hide newer data in the views.
        if (current == layers) {
          Cursor.merge(
                  current.changes(spilled, bucket, from, to), committed.cursor(bucket, from, to))
              .visit(visitor);
          return;
        }
      }
    }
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
    buffer(bucket, key, value);
  }

  @Override
  public void delete(Bucket bucket, ByteString key) {
    if (!key.isEmpty()) {
      buffer(bucket, key, null);
    }
  }

  private void buffer(Bucket bucket, ByteString key, @Nullable ByteString value) {
    Overlay overlay = layers.overlay();
    overlay.put(bucket, key, value);
    if (overlay.bytes() > SPILL_BYTES) {
      if (layers.spill() == null) {
        spills++;
        layers =
            new Layers(overlay, open(SPILL_PREFIX + spills, Mode.TEMPORARY), layers.committed());
      }
      layers = layers.spilled();
    }
  }

  @Override
  public boolean isFull() {
    return layers.overlay().bytes() > COMMIT_BYTES || layers.spill() != null;
  }

  @Override
  public void commit() {
    Layers before = layers;
    if (before.overlay().bytes() > 0 || before.spill() != null) {
      layers = before.commit();
      before.retireSpill();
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
        all.forEach(bucket, (key, value) -> copy.load(bucket, key, value));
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
    before.retireSpill();
  }

  private void reopenAfter(FileAction move) throws IOException {
    move.run();
    layers = new Layers(open(FILE_NAME, Mode.REOPEN));
  }

  @Override
  public void close() {
    layers.close();
  }
}
