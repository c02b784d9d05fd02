// Copyright 2026 The Raftwire Authors
// SPDX-License-Identifier: Apache-2.0
package io.raftwire.raft.storage;

import static io.raftwire.raft.storage.Fixtures.contents;
import static io.raftwire.raft.storage.Fixtures.flip;
import static io.raftwire.raft.storage.Fixtures.snapshot;
import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

import com.google.protobuf.ByteString;
import io.netty.buffer.ByteBuf;
import io.netty.buffer.ByteBufUtil;
import io.netty.buffer.Unpooled;
import io.raftwire.internal.file.DurableFiles;
import io.raftwire.raft.storage.internal.file.CorruptedDataException;
import io.raftwire.raft.storage.internal.snapshot.Manifest;
import io.raftwire.raft.storage.internal.snapshot.SnapshotDirectory;
import io.raftwire.raft.storage.internal.snapshot.SnapshotDirectory.Encoding;
import io.raftwire.raftpb.Message;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.ByteBuffer;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.PosixFilePermissions;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Map;
import java.util.Queue;
import java.util.Random;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.RejectedExecutionException;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.condition.DisabledOnOs;
import org.junit.jupiter.api.condition.OS;
import org.junit.jupiter.api.io.TempDir;
import reactor.core.publisher.Flux;
import reactor.core.publisher.Mono;
import reactor.core.scheduler.Scheduler;
import reactor.core.scheduler.Schedulers;
import reactor.test.StepVerifier;

@Timeout(60)
class SnapshotTransferTest {

  private static final long INDEX = 7;
  private static final ByteString HEADER = ByteString.copyFromUtf8("header");
  private static final Message MESSAGE =
      Message.newBuilder().setSnapshot(snapshot(INDEX, 1)).build();

  @TempDir Path sent;
  @TempDir Path received;
  private SnapshotDirectory sender;
  private SnapshotDirectory receiver;
  private final List<ByteBuf> buffers = new ArrayList<>();
  private final Queue<Runnable> tasks = new ArrayDeque<>();
  private final Scheduler scheduler = Schedulers.fromExecutor(tasks::add);

  @BeforeEach
  void open() throws IOException {
    sender = SnapshotDirectory.open(sent);
    receiver = SnapshotDirectory.open(received);
  }

  @AfterEach
  void allBuffersAreReleased() {
    assertThat(buffers).allMatch(buffer -> buffer.refCnt() == 0);
  }

  @Test
  void anArchiveArrivesInBuffersOfAnySize() throws Exception {
    sender.save(INDEX, HEADER, SnapshotDirectoryTest::writeTree);
    byte[] archive = read(sender, INDEX, Encoding.ARCHIVE);
    for (int size : new int[] {1, 5, 12, 13, archive.length}) {
      assertThat(receive(Encoding.ARCHIVE, split(archive, size)))
          .isCompletedWithValue((long) archive.length);
      assertThat(contents(received)).isEqualTo(contents(sent));
      assertThat(receiver.header(INDEX)).isEqualTo(HEADER);
      receiver.deleteBefore(INDEX + 1);
    }
  }

  @Test
  void tinyFilesShareABuffer() throws Exception {
    sender.save(
        INDEX,
        HEADER,
        target -> {
          Files.createDirectory(target);
          for (int i = 0; i < 20; i++) {
            Files.write(target.resolve("key" + i), new byte[i % 3]);
          }
        });

    Flux<ByteBuf> body = sender.read(INDEX, Encoding.ARCHIVE, scheduler).doOnNext(buffers::add);

    assertThat(receive(Encoding.ARCHIVE, body)).isCompleted();
    assertThat(buffers).hasSize(1);
    assertThat(contents(received)).isEqualTo(contents(sent));
  }

  @Test
  void aManifestMayListMoreThanTwoHundredThousandFiles() throws IOException {
    assumeTrue(received.toFile().getUsableSpace() > 5L << 30, "needs space for the listed files");
    Manifest.Item[] items = new Manifest.Item[250_000];
    Arrays.setAll(items, i -> file("data/" + i, 1));
    items[0] = file("header", 0);
    items[1] = file("data", Manifest.Item.DIRECTORY);

    // The files themselves are missing, because each would take an fsync.
    assertThatThrownBy(receive(Encoding.ARCHIVE, split(archive(INDEX, items), 1 << 20))::join)
        .hasMessageContaining("truncated");
  }

  @Test
  void theAnnouncedLengthOfAManifestIsNotAllocated() {
    byte[] prefix = ByteBuffer.allocate(64).putInt(0x5257534e).putInt(1).putInt(1 << 30).array();

    assertThatThrownBy(receive(Encoding.ARCHIVE, split(prefix, 12))::join)
        .hasMessageContaining("truncated");
    assertThat(received).isEmptyDirectory();
  }

  @Test
  void aHeaderThatTheHeapCannotHoldIsRejectedBeforeItArrives() throws IOException {
    long limit = Math.min(1 << 29, Runtime.getRuntime().maxMemory() / 4);
    byte[] archive = archive(INDEX, file("header", limit + 1), file("data", 0));

    assertThatThrownBy(receive(Encoding.ARCHIVE, split(archive, 16))::join)
        .hasMessageContaining((limit + 1) + " ")
        .hasMessageContaining(" " + limit);
    assertThat(received).isEmptyDirectory();
  }

  @Test
  @DisabledOnOs(value = OS.WINDOWS, disabledReason = "needs POSIX permissions")
  void aHardLinkedFileKeepsItsPermissions(@TempDir Path store) throws Exception {
    Path live = Files.writeString(store.resolve("table"), "rows");
    Files.setPosixFilePermissions(live, PosixFilePermissions.fromString("r--r--r--"));

    sender.save(INDEX, HEADER, target -> Files.createLink(target, live));

    sender.verify(INDEX);
    assertThat(PosixFilePermissions.toString(Files.getPosixFilePermissions(live)))
        .isEqualTo("r--r--r--");
  }

  @Test
  void aRawBodyIsTheFile() throws Exception {
    for (int size : new int[] {0, 9 << 20}) {
      byte[] content = new byte[size];
      new Random(1).nextBytes(content);
      sender.save(INDEX, HEADER, target -> Files.write(target, content));
      Flux<ByteBuf> body = sender.read(INDEX, Encoding.RAW, scheduler).doOnNext(buffers::add);

      assertThat(receive(Encoding.RAW, body)).isCompletedWithValue((long) size);
      receiver.verify(INDEX);
      assertThat(Files.mismatch(receiver.data(INDEX), sender.data(INDEX))).isEqualTo(-1);
      assertThat(receiver.header(INDEX)).isEmpty();
      sender.deleteBefore(INDEX + 1);
      receiver.deleteBefore(INDEX + 1);
    }
  }

  @Test
  void aDamagedSnapshotIsNeverSentInFull() throws Exception {
    sender.save(INDEX, HEADER, target -> Files.write(target, new byte[100_000]));
    flip(sender.data(INDEX), 0, 0);

    StepVerifier.create(
            sender.read(INDEX, Encoding.RAW, Schedulers.immediate()).doOnNext(ByteBuf::release))
        .expectNextCount(1)
        .verifyError(CorruptedDataException.class);
  }

  @Test
  void readsOnDemandAndDefersDeletion() throws Exception {
    sender.save(INDEX, HEADER, target -> Files.write(target, new byte[1 << 20]));
    StepVerifier.create(sender.read(INDEX, Encoding.RAW, scheduler).doOnNext(ByteBuf::release), 2)
        .then(() -> assertThat(runTasks()).isEqualTo(3))
        .expectNextCount(2)
        .then(
            () -> {
              try {
                sender.deleteBefore(INDEX + 1);
              } catch (IOException e) {
                throw new UncheckedIOException(e);
              }
              assertThat(sender.data(INDEX)).exists();
            })
        .thenCancel()
        .verify();
    runTasks();
    assertThat(sent).isEmptyDirectory();
  }

  @Test
  void rejectsEveryTruncatedExtendedOrFlippedArchive() throws Exception {
    sender.save(INDEX, HEADER, SnapshotDirectoryTest::writeTree);
    byte[] archive = read(sender, INDEX, Encoding.ARCHIVE);
    assertRejected(Arrays.copyOf(archive, archive.length + 1));
    for (int i = 0; i < archive.length; i++) {
      assertRejected(Arrays.copyOf(archive, i));
      byte[] flipped = archive.clone();
      flipped[i] = (byte) (flipped[i] ^ (1 << (i % 8)));
      assertRejected(flipped);
    }
  }

  @Test
  void rejectsHostileManifests() throws IOException {
    Manifest.Item header = file("header", 0);
    Manifest.Item data = file("data", Manifest.Item.DIRECTORY);
    for (String path :
        List.of(
            "../x",
            "/x",
            "data/..",
            "data/../../x",
            "data/.",
            "data/",
            "data//x",
            "",
            "data/x\0",
            "data/a/b",
            "header/x",
            "manifest",
            "data",
            "data/" + "x".repeat(2000))) {
      assertRejected(archive(INDEX, header, data, file(path, 0)));
    }
    assertRejected(archive(INDEX, header, data, file("data/x", -2)));
    byte[] huge = archive(INDEX, header, data, file("data/x", Long.MAX_VALUE));
    assertThatThrownBy(receive(Encoding.ARCHIVE, split(huge, 16))::join)
        .hasMessageContaining("not enough free space");
    assertThat(received).isEmptyDirectory();
    assertRejected(archive(INDEX, file("header", Integer.MAX_VALUE), data));
    assertRejected(archive(INDEX, data, header));
    assertRejected(archive(INDEX, header));
    assertRejected(archive(INDEX + 1, header, data));
    assertThat(receive(Encoding.ARCHIVE, split(archive(INDEX, header, data), 64))).isCompleted();
  }

  @Test
  void appliesBackpressureAndCleansUpAfterCancellation() {
    for (int steps = 0; steps < 10; steps++) {
      buffers.clear();
      CompletableFuture<Long> result =
          receiver
              .receiver(Encoding.RAW, scheduler)
              .save(MESSAGE, split(new byte[1000], 1))
              .toFuture();
      for (int i = 0; i < steps; i++) {
        tasks.remove().run();
      }
      // The first step opens the files. Each step then requests at most 32 buffers.
      assertThat(buffers).hasSizeBetween(Math.min(steps, 1), 32 * steps);
      result.cancel(true);
      allBuffersAreReleased();
      runTasks();
      assertThat(received).isEmptyDirectory();
    }
  }

  @Test
  void aFailedBodyLeavesNothing() {
    IOException failure = new IOException("connection reset");
    CompletableFuture<Long> result =
        receive(Encoding.RAW, split(new byte[100], 10).concatWith(Mono.error(failure)));

    assertThatThrownBy(result::join).hasCause(failure);
    assertThat(received).isEmptyDirectory();
  }

  @Test
  void aRejectedTaskFailsTheTransfer() {
    Scheduler disposed = Schedulers.newSingle("disposed");
    disposed.dispose();
    StepVerifier.create(
            receiver.receiver(Encoding.RAW, disposed).save(MESSAGE, split(new byte[100], 10)))
        .verifyError(RejectedExecutionException.class);
    StepVerifier.create(sender.read(INDEX, Encoding.RAW, disposed))
        .verifyError(RejectedExecutionException.class);
  }

  @Test
  void closeFailsARunningTransfer() throws IOException {
    CompletableFuture<Long> result =
        receiver
            .receiver(Encoding.RAW, scheduler)
            .save(MESSAGE, split(new byte[100], 1))
            .toFuture();
    tasks.remove().run();
    tasks.remove().run();
    receiver.close();
    Map<String, String> before = contents(received);
    runTasks();

    assertThatThrownBy(result::join).hasMessageContaining("closed");
    assertThat(contents(received)).isEqualTo(before);
    open();
    assertThat(received).isEmptyDirectory();
  }

  @Test
  void aTransferMayOvertakeASaveOfTheSameIndex() throws Exception {
    receiver.save(
        INDEX,
        HEADER,
        target -> {
          Files.writeString(target, "local");
          assertThat(receive(Encoding.RAW, split("remote".getBytes(UTF_8), 2))).isCompleted();
        });

    receiver.verify(INDEX);
    assertThat(receiver.data(INDEX)).hasContent("remote");
    assertThat(DurableFiles.list(received)).hasSize(1);
  }

  static byte[] read(SnapshotDirectory snapshots, long index, Encoding encoding) {
    ByteArrayOutputStream out = new ByteArrayOutputStream();
    snapshots
        .read(index, encoding, Schedulers.immediate())
        .doOnNext(
            buffer -> {
              out.writeBytes(ByteBufUtil.getBytes(buffer));
              buffer.release();
            })
        .blockLast();
    return out.toByteArray();
  }

  private static Manifest.Item file(String path, long size) {
    return new Manifest.Item(path, size, 0);
  }

  private static byte[] archive(long index, Manifest.Item... items) throws IOException {
    return new Manifest(index, List.of(items)).encode().array();
  }

  private void assertRejected(byte[] archive) {
    assertThatThrownBy(receive(Encoding.ARCHIVE, split(archive, 16))::join)
        .hasCauseInstanceOf(CorruptedDataException.class);
    assertThat(received).isEmptyDirectory();
  }

  private CompletableFuture<Long> receive(Encoding encoding, Flux<ByteBuf> body) {
    CompletableFuture<Long> result =
        receiver.receiver(encoding, scheduler).save(MESSAGE, body).toFuture();
    runTasks();
    assertThat(result).isDone();
    return result;
  }

  private Flux<ByteBuf> split(byte[] bytes, int size) {
    return Flux.range(0, (bytes.length + size - 1) / size)
        .map(i -> Unpooled.copiedBuffer(bytes, i * size, Math.min(size, bytes.length - i * size)))
        .doOnNext(buffers::add);
  }

  private int runTasks() {
    int count = 0;
    for (; !tasks.isEmpty(); count++) {
      tasks.remove().run();
    }
    return count;
  }
}
