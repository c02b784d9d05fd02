// Copyright 2026 The Raftwire Authors
// SPDX-License-Identifier: Apache-2.0
package io.raftwire.testing;

import com.google.protobuf.ByteString;
import io.raftwire.ClusterId;
import io.raftwire.MemberId;
import io.raftwire.raft.Checkpoint;
import io.raftwire.raft.LogWrite;
import io.raftwire.raft.storage.DiskStorage;
import java.nio.file.Path;
import org.junit.jupiter.api.io.TempDir;
import reactor.core.publisher.Mono;

class DiskStorageContractTest extends LogStorageContract<DiskStorage> {

  @TempDir private Path directory;

  @Override
  protected DiskStorage open() {
    return DiskStorage.open(directory, MemberId.of(1), ClusterId.of(1)).block();
  }

  @Override
  protected Mono<Void> save(DiskStorage storage, LogWrite write) {
    return storage.save(write);
  }

  @Override
  protected Mono<Void> createSnapshot(DiskStorage storage, Checkpoint at, ByteString data) {
    return storage.createSnapshot(at, data);
  }

  @Override
  protected DiskStorage reopen(DiskStorage storage) {
    close(storage);
    return open();
  }

  @Override
  protected void close(DiskStorage storage) {
    storage.close().block();
  }
}
