// Copyright 2026 The Raftwire Authors
// SPDX-License-Identifier: Apache-2.0
package io.raftwire.examples.etcd.api.maintenance;

import com.google.protobuf.UnsafeByteOperations;
import io.raftwire.examples.etcd.api.ApiContext;
import io.raftwire.examples.etcd.api.ApiSchedulers;
import io.raftwire.examples.etcd.api.Operations;
import io.raftwire.examples.etcd.etcdserverpb.SnapshotRequest;
import io.raftwire.examples.etcd.etcdserverpb.SnapshotResponse;
import io.raftwire.examples.etcd.rpc.Call;
import io.raftwire.examples.etcd.store.bolt.SnapshotDigest;
import java.io.IOException;
import java.io.InputStream;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Objects;
import reactor.core.publisher.Flux;
import reactor.core.publisher.Mono;

/**
 * Streams a snapshot of the store in chunks, with backpressure: the database pages, followed by
 * their SHA-256.
 */
final class SnapshotStream {

  private static final int PART_BYTES = 64 << 10;

  private final ApiContext context;
  private final Operations operations;

  SnapshotStream(ApiContext context, Operations operations) {
    this.context = context;
    this.operations = operations;
  }

  Flux<SnapshotResponse> send(Call call, SnapshotRequest request) {
    return Flux.usingWhen(
        operations.snapshot(),
        file -> read(file).subscribeOn(ApiSchedulers.CALLS),
        file ->
            Mono.fromCallable(() -> Files.deleteIfExists(file)).subscribeOn(ApiSchedulers.CALLS));
  }

  private Flux<SnapshotResponse> read(Path file) {
    return Mono.fromCallable(() -> sizeOfPages(file))
        .flatMapMany(pages -> Flux.using(() -> Files.newInputStream(file), in -> parts(in, pages)));
  }

  private static long sizeOfPages(Path file) throws IOException {
    long size = Files.size(file);
    SnapshotDigest.append(file);
    return size;
  }

  private Flux<SnapshotResponse> parts(InputStream in, long pages) {
    String version =
        Objects.requireNonNullElse(context.member().store().members().storageVersion(), "");
    return Flux.generate(
        () -> pages,
        (left, client) -> {
          boolean last = left == 0;
          byte[] part = read(in, last ? PART_BYTES : (int) Math.min(left, PART_BYTES));
          long after = last ? 0 : left - part.length;
          client.next(
              SnapshotResponse.newBuilder()
                  .setRemainingBytes(after)
                  .setVersion(version)
                  .setBlob(UnsafeByteOperations.unsafeWrap(part))
                  .build());
          if (last) {
            client.complete();
          }
          return after;
        });
  }

  private static byte[] read(InputStream in, int maxBytes) {
    try {
      return in.readNBytes(maxBytes);
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
  }
}
