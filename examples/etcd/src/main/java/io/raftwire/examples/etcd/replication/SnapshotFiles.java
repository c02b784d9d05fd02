// Copyright 2026 The Raftwire Authors
// SPDX-License-Identifier: Apache-2.0
package io.raftwire.examples.etcd.replication;

import io.netty.buffer.ByteBuf;
import io.netty.buffer.Unpooled;
import io.raftwire.SnapshotStore;
import io.raftwire.examples.etcd.store.bolt.SnapshotDigest;
import io.raftwire.raftpb.Message;
import java.nio.ByteBuffer;
import java.security.MessageDigest;
import reactor.core.publisher.Flux;
import reactor.core.publisher.Mono;
import reactor.core.scheduler.Schedulers;

/**
 * Stores received snapshots in the format of {@code etcdctl snapshot save}. Members send the bare
 * database, whereas a saved snapshot has its SHA-256 appended, which {@code snapshot restore}
 * verifies.
 *
 * @param files the underlying snapshot store
 */
record SnapshotFiles(SnapshotStore files) implements SnapshotStore {

  @Override
  public Mono<Long> save(Message snapshot, Flux<ByteBuf> body) {
    return Mono.defer(
        () -> {
          MessageDigest digest = SnapshotDigest.sha256();
          // The store releases what these operators discard, so a hook here would do so twice.
          return files.save(
              snapshot,
              body.publishOn(Schedulers.boundedElastic(), 16)
                  .doOnNext(bytes -> update(digest, bytes))
                  .concatWith(Mono.fromSupplier(() -> Unpooled.wrappedBuffer(digest.digest()))));
        });
  }

  private static void update(MessageDigest digest, ByteBuf bytes) {
    for (ByteBuffer part : bytes.nioBuffers()) {
      digest.update(part);
    }
  }
}
