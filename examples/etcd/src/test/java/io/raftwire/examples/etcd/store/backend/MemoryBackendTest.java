// Copyright 2026 The Raftwire Authors
// SPDX-License-Identifier: Apache-2.0
package io.raftwire.examples.etcd.store.backend;

import java.nio.file.Path;

class MemoryBackendTest extends BackendContract {

  @Override
  Backend open(Path directory) {
    return new MemoryBackend();
  }
}
