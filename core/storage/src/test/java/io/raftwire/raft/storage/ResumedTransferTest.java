// Copyright 2026 The Raftwire Authors
// SPDX-License-Identifier: Apache-2.0
package io.raftwire.raft.storage;

import static io.raftwire.raft.storage.Fixtures.contents;
import static io.raftwire.raft.storage.Fixtures.flip;
import static io.raftwire.raft.storage.Fixtures.snapshot;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import com.google.protobuf.ByteString;
import io.netty.buffer.ByteBuf;
import io.netty.buffer.Unpooled;
import io.raftwire.internal.file.DurableFiles;
import io.raftwire.raft.storage.internal.snapshot.Inventory;
import io.raftwire.raft.storage.internal.snapshot.Manifest;
import io.raftwire.raft.storage.internal.snapshot.SnapshotDirectory;
import io.raftwire.raft.storage.internal.snapshot.SnapshotDirectory.Encoding;
import io.raftwire.raftpb.Message;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.ByteOrder;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.Random;
import java.util.concurrent.CompletableFuture;
import java.util.zip.CRC32C;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import reactor.core.publisher.Flux;
import reactor.core.publisher.Sinks;
import reactor.core.scheduler.Schedulers;

/** Counts the bytes of transfers in whole files, which are much larger than a manifest. */
@Timeout(60)
class ResumedTransferTest {

  private static final int FILE_BYTES = 10_000;

  @TempDir Path sent;
  @TempDir Path received;
  private SnapshotDirectory sender;
  private SnapshotDirectory receiver;

  @BeforeEach
  void open() throws IOException {
    sender = SnapshotDirectory.open(sent);
    receiver = SnapshotDirectory.open(received);
  }

  @Test
  void connectionsThatEachCarryAPartCompleteTheSnapshotAcrossRestarts() throws Exception {
    save(sender, 7, Map.of("a", 1, "b", 2));
    for (int i = 0; i < 5; i++) {
      interrupt(7, 4000);
      receiver.close();
      receiver = SnapshotDirectory.open(received);
    }

    assertThat(transfer(7)).isLessThan(4000);
    assertThat(contents(received)).isEqualTo(contents(sent));
  }

  @Test
  void aLaterSnapshotContinuesEqualFilesAndDeletesTheOthers() throws Exception {
    save(sender, 7, Map.of("a", 1, "b", 2));
    save(sender, 8, Map.of("a", 3, "c", 2));
    interrupt(7, FILE_BYTES * 19 / 10);
    interrupt(8, 500);

    assertThat(names()).containsExactly("0000000000000008.partial");
    assertThat(inventory().bytes()).isLessThan(FILE_BYTES);
    assertThat(transfer(8) / FILE_BYTES).isEqualTo(1);
  }

  // All files have the same size and the same CRC32C.
  @Test
  void filesAreRecognizedByTheirContentOnly() throws Exception {
    save(receiver, 5, Map.of("a", 1, "b", 2));
    save(sender, 7, Map.of("a", 3, "renamed", 1, "copy", 1, "b", 2, "twin", 3));

    assertThat(transfer(7) / FILE_BYTES).isEqualTo(2);
    receiver.verify(5);
  }

  @Test
  void aSnapshotThatACheckpointHasReplacedIsReusedAfterARestart() throws Exception {
    save(receiver, 5, Map.of("a", 1));
    receiver.save(6, ByteString.EMPTY, null);
    receiver.deleteBefore(6);
    open();
    save(sender, 7, Map.of("a", 1, "b", 2));

    assertThat(receiver.hasData(5)).isFalse();
    assertThat(transfer(7) / FILE_BYTES).isEqualTo(1);
    assertThat(names()).containsExactly("0000000000000006.checkpoint", "0000000000000007.snap");
  }

  @ParameterizedTest
  @CsvSource({"true, true", "true, false", "false, true", "false, false"})
  void aDamagedOrVanishedFileCostsOneAttempt(boolean partial, boolean vanished) throws Exception {
    save(receiver, 5, Map.of("a", 1));
    save(sender, 7, Map.of("a", 1, "b", 2));
    interrupt(7, FILE_BYTES / 2);
    ByteString inventory = receiver.inventory(1 << 20);
    Path file =
        partial
            ? DurableFiles.list(received.resolve("0000000000000007.partial")).get(0)
            : receiver.data(5).resolve("a");
    if (vanished) {
      Files.delete(file);
    } else {
      flip(file, 9, 0);
    }

    assertThat(receive(7, inventory, Flux.just(body(7, inventory)))).isCompletedExceptionally();
    assertThat(names()).containsExactly("0000000000000005.snap");
    // The full transfer can be resumed too.
    interrupt(7, FILE_BYTES * 3 / 2);
    assertThat(transfer(7)).isLessThan(FILE_BYTES);
  }

  // The sender may have timed out during the verification, and would do so at each attempt.
  @Test
  void theFilesOfADownloadAreNotReadAgainUntilItIsInstalled() throws Exception {
    for (int index = 7; index <= 9; index++) {
      save(sender, index, Map.of("a", 1, "b", index));
    }
    transfer(7);
    // Only a read would notice this.
    flip(receiver.data(7).resolve("a"), 9, 0);

    assertThat(attempt(8)).isCompleted();
    receiver.deleteBefore(8);
    assertThat(attempt(9)).isCompletedExceptionally();
  }

  @Test
  void aManifestThatListsAFileTwiceIsRefused() throws Exception {
    CRC32C crc = new CRC32C();
    crc.update(0);
    Manifest.Item file = new Manifest.Item("data/a", 1, (int) crc.getValue(), "00".repeat(32));
    List<Manifest.Item> items =
        List.of(
            new Manifest.Item("header", 0, 0),
            new Manifest.Item("data", Manifest.Item.DIRECTORY, 0),
            file,
            new Manifest.Item("data/a", 0, 0));
    byte[] manifest = new Manifest(7, items).encode().array();

    assertThat(
            receive(7, ByteString.EMPTY, Flux.just(Unpooled.wrappedBuffer(manifest, new byte[1]))))
        .isCompletedExceptionally();
    assertThat(names()).isEmpty();
  }

  @Test
  void aDamagedManifestOffersNothing() throws Exception {
    save(receiver, 5, Map.of("a", 1));
    flip(receiver.data(5).resolveSibling("manifest"), 30, 0);

    assertThat(inventory().files()).isEmpty();
  }

  @Test
  void anAttemptReplacesOneWhoseConnectionSeemsOpen() throws Exception {
    save(sender, 7, Map.of("a", 1, "b", 2));
    Sinks.Many<ByteBuf> stale = Sinks.many().unicast().onBackpressureBuffer();
    CompletableFuture<Long> first = receive(7, ByteString.EMPTY, stale.asFlux());
    stale.tryEmitNext(body(7, ByteString.EMPTY).slice(0, FILE_BYTES / 2));
    interrupt(7, FILE_BYTES);

    stale.tryEmitNext(Unpooled.wrappedBuffer(new byte[100]));

    assertThatThrownBy(first::join).hasMessageContaining("later transfer");
    assertThat(transfer(7)).isLessThan(FILE_BYTES);
  }

  @Test
  void whatIsNoLongerNeededIsDeleted() throws Exception {
    save(receiver, 5, Map.of("a", 1));
    receiver.save(6, ByteString.EMPTY, null);
    receiver.deleteBefore(6);
    save(sender, 7, Map.of("b", 2));
    interrupt(7, FILE_BYTES / 2);

    assertThat(receiver.hasReusable(6, false)).isFalse();
    assertThat(receiver.hasReusable(7, false)).isTrue();
    receiver.deleteReusable(7, false);
    assertThat(names()).containsExactly("0000000000000005.previous", "0000000000000006.checkpoint");
    receiver.deleteReusable(7, true);
    assertThat(names()).containsExactly("0000000000000006.checkpoint");
  }

  @Test
  void anInventoryKeepsItsLimit() throws Exception {
    save(receiver, 5, Map.of("a", 1, "b", 2, "c", 3));

    assertThat(Inventory.parse(receiver.inventory(100)).files()).hasSize(2);
  }

  /** Saves files, given the seed of each one's content, which ends with its own checksum. */
  private static void save(SnapshotDirectory snapshots, long index, Map<String, Integer> files)
      throws Exception {
    snapshots.save(
        index,
        ByteString.EMPTY,
        target -> {
          Files.createDirectory(target);
          for (Map.Entry<String, Integer> file : files.entrySet()) {
            byte[] bytes = new byte[FILE_BYTES];
            new Random(file.getValue()).nextBytes(bytes);
            CRC32C crc = new CRC32C();
            crc.update(bytes, 0, FILE_BYTES - 4);
            ByteBuffer.wrap(bytes)
                .order(ByteOrder.LITTLE_ENDIAN)
                .putInt(FILE_BYTES - 4, (int) crc.getValue());
            Files.write(target.resolve(file.getKey()), bytes);
          }
        });
  }

  private Inventory inventory() throws IOException {
    return Inventory.parse(receiver.inventory(1 << 20));
  }

  private List<String> names() throws IOException {
    return DurableFiles.list(received).stream().map(DurableFiles::name).toList();
  }

  private void interrupt(long index, int bytes) throws IOException {
    ByteString inventory = receiver.inventory(1 << 20);
    Sinks.Many<ByteBuf> body = Sinks.many().unicast().onBackpressureBuffer();
    CompletableFuture<Long> result = receive(index, inventory, body.asFlux());
    body.tryEmitNext(body(index, inventory).slice(0, bytes));
    body.tryEmitError(new IOException("connection reset"));
    assertThatThrownBy(result::join).hasMessageContaining("reset");
  }

  private CompletableFuture<Long> attempt(long index) throws IOException {
    ByteString inventory = receiver.inventory(1 << 20);
    return receive(index, inventory, Flux.just(body(index, inventory)));
  }

  private long transfer(long index) throws IOException {
    long bytes = attempt(index).join();
    receiver.verify(index);
    assertThat(contents(receiver.data(index))).isEqualTo(contents(sender.data(index)));
    return bytes;
  }

  private ByteBuf body(long index, ByteString inventory) {
    ByteBuf all = Unpooled.buffer();
    sender
        .read(index, Encoding.ARCHIVE, Inventory.parse(inventory), Schedulers.immediate())
        .doOnNext(buffer -> all.writeBytes(buffer))
        .doOnNext(ByteBuf::release)
        .blockLast();
    return Unpooled.wrappedBuffer(all.array(), 0, all.readableBytes());
  }

  private CompletableFuture<Long> receive(long index, ByteString inventory, Flux<ByteBuf> body) {
    Message message =
        Message.newBuilder().setSnapshot(snapshot(index, 1)).setContext(inventory).build();
    return receiver
        .receiver(Encoding.ARCHIVE, Schedulers.immediate())
        .save(message, body)
        .toFuture();
  }
}
