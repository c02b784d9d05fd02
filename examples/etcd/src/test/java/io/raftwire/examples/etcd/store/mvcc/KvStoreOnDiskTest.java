// Copyright 2026 The Raftwire Authors
// SPDX-License-Identifier: Apache-2.0
package io.raftwire.examples.etcd.store.mvcc;

import io.raftwire.examples.etcd.store.backend.Backend;
import io.raftwire.examples.etcd.store.backend.SqliteBackend;
import java.nio.file.Path;

/** Runs the inherited tests on SQLite, with interleaved commits. */
class KvStoreOnDiskTest extends KvStoreTest {

  @Override
  Backend backend(Path directory) {
    return new SqliteBackend(directory);
  }
}
