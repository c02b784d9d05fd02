// Copyright 2026 The Raftwire Authors
// SPDX-License-Identifier: Apache-2.0
package io.raftwire.integration.node;

import static java.util.concurrent.TimeUnit.SECONDS;
import static org.assertj.core.api.Assertions.assertThat;

import io.netty.buffer.Unpooled;
import io.raftwire.DirectorySnapshotStore;
import io.raftwire.raft.admin.RaftFiles;
import io.raftwire.raft.client.Codec;
import io.raftwire.raft.node.RaftNode;
import io.raftwire.raft.node.StateMachine;
import io.raftwire.raftpb.Message;
import io.raftwire.raftpb.SnapshotMetadata;
import io.raftwire.testing.MemoryNetwork;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import jdk.jfr.consumer.RecordingStream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import reactor.core.publisher.Flux;
import reactor.core.publisher.Mono;

/** A large file is fsynced while it is being written, and not by the thread that writes it. */
@Tag("long")
class LargeFileSyncTest {

  private static final Duration WAIT = Duration.ofSeconds(60);
  private static final int LARGE_BYTES = 9 << 20;

  @TempDir Path root;

  private final RecordingStream fsyncs = new RecordingStream();
  // By the entries of the root.
  private final Map<String, CompletableFuture<Void>> partlySynced = new ConcurrentHashMap<>();

  @BeforeEach
  void recordFsyncs() {
    fsyncs.enable("jdk.FileForce").withoutThreshold();
    fsyncs.onEvent(
        event -> {
          String path = event.getString("path");
          if (path != null
              && Path.of(path).startsWith(root)
              && !event.getBoolean("metaData")
              && "raftwire-worker".equals(event.getThread().getJavaName())) {
            partlySynced(root.relativize(Path.of(path)).getName(0).toString()).complete(null);
          }
        });
    fsyncs.startAsync();
  }

  @AfterEach
  void stopRecording() {
    fsyncs.close();
  }

  private CompletableFuture<Void> partlySynced(String directory) {
    return partlySynced.computeIfAbsent(directory, any -> new CompletableFuture<>());
  }

  /** Writes the start of a file, and returns only after that has been fsynced. */
  private void writeLarge(Path file) throws Exception {
    Files.write(file, new byte[LARGE_BYTES]);
    partlySynced(root.relativize(file).getName(0).toString()).get(WAIT.toSeconds(), SECONDS);
  }

  @Test
  void aSnapshotThatTheTransportReceives() throws IOException {
    DirectorySnapshotStore store = DirectorySnapshotStore.open(root.resolve("store"));
    var unfinished =
        Flux.just(Unpooled.wrappedBuffer(new byte[LARGE_BYTES]))
            .concatWith(Mono.fromFuture(partlySynced("store")).then(Mono.empty()));

    assertThat(store.save(Message.getDefaultInstance(), unfinished).block(WAIT))
        .isEqualTo(LARGE_BYTES);
  }

  @Test
  void aSnapshotThatAComposedServiceTakes() throws IOException {
    DirectorySnapshotStore store = DirectorySnapshotStore.open(root.resolve("store"));

    SnapshotMetadata taken = store.create(SnapshotMetadata.getDefaultInstance(), this::writeLarge);

    assertThat(store.file(taken)).hasSize(LARGE_BYTES);
  }

  @Test
  void aNodesSnapshotItsBackupAndTheRestoredCopy() throws IOException {
    Path backup = Files.createDirectory(root.resolve("backups")).resolve("backup");
    RaftNode<Long, Long, Large> first = node("first");
    RaftNode<Long, Long, Large> restored = node("restored");
    try {
      first.start().then(first.found()).then(first.propose(1L)).block(WAIT);
      first.snapshot().block(WAIT);

      first.backup(backup).block(WAIT);
      assertThat(partlySynced("backups")).succeedsWithin(WAIT);

      RaftFiles.restore(backup, root.resolve("restored"));
      restored.start().then(restored.found()).block(WAIT);
      assertThat(restored.read(state -> state.restoredBytes).block(WAIT)).isEqualTo(LARGE_BYTES);
      assertThat(partlySynced("restored")).succeedsWithin(WAIT);
    } finally {
      Mono.when(first.stop(), restored.stop()).block(WAIT);
    }
  }

  private RaftNode<Long, Long, Large> node(String name) {
    String url = "http://" + name + ":2380";
    return RaftNode.builder(new Large(), Codec.LONG, Codec.LONG)
        .directory(root.resolve(name))
        .url(url)
        .initialMembers(url)
        .transport(new MemoryNetwork())
        .build();
  }

  /** Its snapshot is a directory. */
  private final class Large implements StateMachine<Long, Long> {
    private long restoredBytes;

    @Override
    public Long apply(Long command, Context context) {
      return command;
    }

    @Override
    public SnapshotWriter snapshot() {
      return target -> writeLarge(Files.createDirectory(target).resolve("table"));
    }

    @Override
    public void restore(Path snapshot) throws IOException {
      restoredBytes = Files.size(snapshot.resolve("table"));
    }
  }
}
