// Copyright 2026 The Raftwire Authors
// SPDX-License-Identifier: Apache-2.0
package io.raftwire.testing;

import com.google.protobuf.ByteString;
import io.raftwire.raft.Checkpoint;
import io.raftwire.raft.LogWrite;
import io.raftwire.raft.MemoryStorage;
import reactor.core.publisher.Mono;

class MemoryStorageContractTest extends LogStorageContract<MemoryStorage> {

  @Override
  protected MemoryStorage open() {
    return new MemoryStorage();
  }

  @Override
  protected Mono<Void> save(MemoryStorage storage, LogWrite write) {
    return storage.save(write);
  }

  @Override
  protected Mono<Void> createSnapshot(MemoryStorage storage, Checkpoint at, ByteString data) {
    return storage.createSnapshot(at, data);
  }

  @Override
  protected MemoryStorage reopen(MemoryStorage storage) {
    return storage;
  }
}
