// Copyright 2026 The Raftwire Authors
// SPDX-License-Identifier: Apache-2.0
package io.raftwire.examples.etcd.replication;

import io.raftwire.examples.etcd.store.apply.EtcdStore;
import io.raftwire.examples.etcd.store.apply.Rules;
import io.raftwire.examples.etcd.store.backend.Backend;
import io.raftwire.examples.etcd.store.backend.BackendException;
import io.raftwire.examples.etcd.store.backend.SqliteBackend;
import io.raftwire.examples.etcd.store.bolt.BoltDump;
import java.io.IOException;
import java.nio.file.Path;
import java.util.concurrent.TimeUnit;
import java.util.function.Consumer;
import java.util.function.Function;
import java.util.function.LongSupplier;
import org.jspecify.annotations.Nullable;

/**
 * The open store and its backend, which a snapshot replaces while other threads read. Only the
 * {@linkplain StoreWriter writer} may restore, defragment or close it.
 */
final class CurrentStore {

  private record Opened(SqliteBackend backend, EtcdStore store) {}

  /** Throws to reject a store before it replaces the current one. */
  interface Check {
    void accept(EtcdStore staged) throws IOException;
  }

  private final StoreDirectory directory;
  private final Rules rules;
  private final Consumer<BackendException> damageListener;
  private volatile Opened opened;

  /**
   * Opens the store, creating it if necessary.
   *
   * @param damageListener called on the thread that finds the backend damaged; must not block
   */
  CurrentStore(StoreDirectory directory, Rules rules, Consumer<BackendException> damageListener) {
    this.directory = directory;
    this.rules = rules;
    this.damageListener = damageListener;
    this.opened = load(new SqliteBackend(directory.current()), rules, null);
    backend().onDamage(damageListener);
  }

  private static Opened load(SqliteBackend backend, Rules rules, @Nullable EtcdStore previous) {
    LongSupplier clock = () -> TimeUnit.NANOSECONDS.toMillis(System.nanoTime());
    try {
      return new Opened(backend, new EtcdStore(backend, rules, clock, previous));
    } catch (RuntimeException e) {
      backend.close();
      throw e;
    }
  }

  EtcdStore store() {
    return opened.store();
  }

  SqliteBackend backend() {
    return opened.backend();
  }

  Path path() {
    return directory.current();
  }

  /** Keeps the store open while a reader runs, and retries it if the store was replaced. */
  <T extends @Nullable Object> T read(Function<EtcdStore, T> reader) {
    while (true) {
      Opened now = opened;
      try {
        return now.backend().keepOpen(() -> reader.apply(now.store()));
      } catch (IllegalStateException e) {
        if (now.store() == store()) {
          throw e;
        }
      }
    }
  }

  /** Rewrites the backend without its free space, and returns its new size. */
  Backend.Size defragment() throws IOException {
    InsufficientSpaceException.check(directory.current(), backend().size().inUse());
    try {
      backend().defragment(directory.next(), directory::replace);
      return backend().size();
    } catch (IOException | RuntimeException e) {
      directory.deleteNext(); // The copy may have filled the disk.
      throw e;
    }
  }

  /**
   * Replaces the store with a file in etcd's database format, and returns the new one. On failure,
   * the current store stays in place.
   */
  EtcdStore restore(Path file, Check check) throws IOException {
    SqliteBackend staged = new SqliteBackend(directory.next());
    try {
      BoltDump.read(file, staged);
      Opened next = load(staged, rules, store());
      check.accept(next.store());
      backend().replaceWith(staged, directory::replace, () -> opened = next);
    } catch (IOException | RuntimeException e) {
      staged.close();
      directory.deleteNext(); // Frees space on a disk that may already be full.
      throw e;
    }
    staged.onDamage(damageListener);
    store().keys().takeWatches(); // After the swap: notified watchers read from store().
    return store();
  }
}
