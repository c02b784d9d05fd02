// Copyright 2026 The Raftwire Authors
// SPDX-License-Identifier: Apache-2.0
package io.raftwire;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatCode;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.awaitility.Awaitility.await;

import io.netty.buffer.ByteBuf;
import io.netty.buffer.PooledByteBufAllocator;
import io.netty.buffer.Unpooled;
import io.netty.buffer.UnpooledByteBufAllocator;
import io.netty.buffer.UnpooledHeapByteBuf;
import io.raftwire.raftpb.Message;
import io.raftwire.raftpb.MessageType;
import io.raftwire.raftpb.Snapshot;
import io.raftwire.raftpb.SnapshotMetadata;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.DirectoryNotEmptyException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayDeque;
import java.util.List;
import java.util.Queue;
import java.util.Random;
import java.util.SplittableRandom;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicLong;
import java.util.concurrent.locks.LockSupport;
import java.util.function.Consumer;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.RepeatedTest;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;
import reactor.core.Disposable;
import reactor.core.publisher.Flux;
import reactor.core.publisher.Mono;
import reactor.core.scheduler.Scheduler;
import reactor.core.scheduler.Schedulers;
import reactor.test.StepVerifier;
import reactor.test.publisher.TestPublisher;
import reactor.util.context.Context;

@Timeout(value = 30, unit = TimeUnit.SECONDS)
class DirectorySnapshotStoreTest {

  private static final Duration WAIT = Duration.ofSeconds(10);

  @TempDir Path directory;

  private final Queue<ByteBuf> handedOut = new ConcurrentLinkedQueue<>();
  private DirectorySnapshotStore store;

  @BeforeEach
  void open() throws IOException {
    store = DirectorySnapshotStore.open(directory);
  }

  @AfterEach
  void everyBufferIsReleased() {
    await()
        .atMost(WAIT)
        .untilAsserted(() -> assertThat(handedOut).allMatch(bytes -> bytes.refCnt() == 0));
  }

  @ParameterizedTest
  @ValueSource(ints = {0, 1, 2, 15, 16, 17, 100})
  void savesBodyInFileNamedAfterIndex(int buffers) throws IOException {
    byte[] expected = new byte[buffers * 1000];
    new Random(1).nextBytes(expected);
    Flux<ByteBuf> body = Flux.range(0, buffers).map(i -> buffer(expected, i * 1000, 1000));

    StepVerifier.create(store.save(snapshot(0x2a), body))
        .expectNext((long) expected.length)
        .expectComplete()
        .verify(WAIT);

    assertThat(files()).containsExactly("000000000000002a.snap.db");
    assertThat(store.file(0x2a)).isEqualTo(directory.resolve("000000000000002a.snap.db"));
    assertThat(Files.readAllBytes(store.file(snapshot(0x2a)))).isEqualTo(expected);
  }

  @Test
  void writesAndReleasesCompositeBuffer() throws IOException {
    byte[] expected = new byte[10_000_001];
    new Random(1).nextBytes(expected);
    Flux<ByteBuf> body =
        Flux.just(0, 1).map(i -> buffer(expected, i, i == 0 ? 1 : expected.length - 1));

    assertThat(store.save(snapshot(1), body).block(WAIT)).isEqualTo(expected.length);

    assertThat(Files.readAllBytes(store.file(1))).isEqualTo(expected);
  }

  @Test
  void buffersOfEveryKindAreWrittenInTheirOrder() throws IOException {
    byte[] expected = new byte[3 * 2000];
    new Random(1).nextBytes(expected);
    Flux<ByteBuf> body =
        Flux.range(0, 2000)
            .map(
                i ->
                    switch (i % 4) {
                      case 0 -> buffer(expected, i * 3, 3);
                      case 1 -> Unpooled.copiedBuffer(expected, i * 3, 3);
                      case 2 ->
                          Unpooled.compositeBuffer()
                              .addComponents(
                                  true, buffer(expected, i * 3, 1), buffer(expected, i * 3 + 1, 2));
                      default ->
                          Unpooled.wrappedBuffer(
                              Unpooled.EMPTY_BUFFER, buffer(expected, i * 3, 3).asReadOnly());
                    })
            .concatMap(bytes -> Flux.just(bytes, Unpooled.buffer(0)));

    assertThat(store.save(snapshot(1), body).block(WAIT)).isEqualTo(expected.length);

    assertThat(Files.readAllBytes(store.file(1))).isEqualTo(expected);
  }

  @Test
  void anIndexIsUnsigned() {
    assertThat(store.file(-1L)).hasFileName("ffffffffffffffff.snap.db");
    assertThat(store.file(Long.MIN_VALUE)).hasFileName("8000000000000000.snap.db");
    assertThat(store.file(snapshot(0))).hasFileName("0000000000000000.snap.db");
  }

  @Test
  void targetFileAppearsOnlyWhenBodyIsComplete() {
    TestPublisher<ByteBuf> body = TestPublisher.create();
    CompletableFuture<Long> saved = store.save(snapshot(1), body.flux()).toFuture();
    await().atMost(WAIT).until(body::wasSubscribed);
    body.next(random(5000));
    body.next(random(300_000));
    await().atMost(WAIT).until(() -> handedOut.stream().allMatch(bytes -> bytes.refCnt() == 0));

    assertThat(files()).hasSize(1).allMatch(name -> name.startsWith("tmp"));
    assertThat(store.file(1)).doesNotExist();
    assertThat(saved).isNotDone();

    body.complete();
    assertThat(saved).succeedsWithin(WAIT).isEqualTo(305_000L);
    assertThat(files()).containsExactly("0000000000000001.snap.db");
  }

  @ParameterizedTest
  @ValueSource(ints = {0, 1, 2, 15, 16, 17, 40})
  void anErrorInTheBodyLeavesNothing(int buffersBefore) {
    Flux<ByteBuf> body =
        Flux.range(0, buffersBefore)
            .map(i -> random(100))
            .concatWith(Mono.error(new IOException("the body broke")));

    StepVerifier.create(store.save(snapshot(1), body))
        .expectErrorMessage("the body broke")
        .verify(WAIT);

    assertThat(files()).isEmpty();
  }

  /** An operation interrupted by cancellation must not be reported as a further error. */
  @RepeatedTest(5)
  void aLargeBodyThatBreaksFailsOnce() {
    Queue<Throwable> dropped = new ConcurrentLinkedQueue<>();
    Consumer<Throwable> hook = dropped::add;
    Flux<ByteBuf> body =
        Flux.range(0, 70)
            .map(i -> allocate(500_000).writeZero(500_000))
            .concatWith(Mono.error(new IOException("the body broke")));

    StepVerifier.create(
            store
                .save(snapshot(1), body)
                .contextWrite(Context.of("reactor.onErrorDropped.local", hook)))
        .expectErrorMessage("the body broke")
        .verify(WAIT);

    everyBufferIsReleased();
    assertThat(files()).isEmpty();
    assertThat(dropped).isEmpty();
  }

  @ParameterizedTest
  @CsvSource({"0, 0", "1, 100", "8, 100", "3, 300000", "6, 300000", "2, 10000000"})
  void aCancelLeavesNothing(int buffersBefore, int size) {
    TestPublisher<ByteBuf> body =
        TestPublisher.createNoncompliant(TestPublisher.Violation.REQUEST_OVERFLOW);
    Disposable save = store.save(snapshot(1), body.flux()).subscribe();
    await().atMost(WAIT).until(body::wasSubscribed);
    for (int i = 0; i < buffersBefore; i++) {
      body.next(random(size));
    }
    save.dispose();

    await().atMost(WAIT).until(() -> files().isEmpty());
    assertThat(body.wasCancelled()).isTrue();
  }

  @Test
  void anErrorAfterACancelReachesTheSubscribersHook() {
    RuntimeException late = new IllegalStateException("injected");
    Queue<Throwable> dropped = new ConcurrentLinkedQueue<>();
    Consumer<Throwable> hook = dropped::add;
    TestPublisher<ByteBuf> body =
        TestPublisher.createNoncompliant(TestPublisher.Violation.DEFER_CANCELLATION);
    Disposable save =
        store
            .save(snapshot(1), body.flux())
            .contextWrite(context -> context.put("reactor.onErrorDropped.local", hook))
            .subscribe();
    await().atMost(WAIT).until(body::wasRequested);
    save.dispose();

    body.error(late);

    assertThat(dropped).contains(late);
    await().atMost(WAIT).until(() -> files().isEmpty());
  }

  @Test
  void stalledDiskAppliesBackpressure() throws IOException {
    Queue<Runnable> disk = new ArrayDeque<>();
    DirectorySnapshotStore slow =
        DirectorySnapshotStore.open(directory, Schedulers.fromExecutor(disk::add));
    AtomicLong requested = new AtomicLong();
    AtomicLong saved = new AtomicLong();
    TestPublisher<ByteBuf> body = TestPublisher.create();

    slow.save(snapshot(1), body.flux().doOnRequest(requested::addAndGet)).subscribe(saved::set);
    assertThat(requested).as("before there is a file").hasValue(0);
    runAll(disk);
    assertThat(requested).hasValue(32);
    for (int i = 0; i < 32; i++) {
      body.next(random(10));
    }
    assertThat(requested).as("while nothing is written").hasValue(32);
    disk.remove().run();
    assertThat(requested).as("after one task, which writes all buffers").hasValue(64);

    body.complete();
    runAll(disk);
    assertThat(saved).hasValue(320);
  }

  @Test
  void aSchedulerThatRejectsWorkFailsTheTransferAndLeavesNothing() throws IOException {
    Queue<Runnable> disk = new ArrayDeque<>();
    Scheduler scheduler = Schedulers.fromExecutor(disk::add);
    TestPublisher<ByteBuf> body = TestPublisher.create();

    StepVerifier.create(
            DirectorySnapshotStore.open(directory, scheduler).save(snapshot(1), body.flux()))
        .then(() -> runAll(disk))
        .then(() -> body.next(random(10), random(10), random(10)))
        .then(scheduler::dispose)
        .then(() -> runAll(disk))
        .then(() -> body.next(random(10)))
        .expectError(IOException.class)
        .verify(WAIT);

    assertThat(files()).isEmpty();
  }

  @Test
  void noIoThreadIsBlocked() {
    assertThatThrownBy(
            () ->
                Mono.delay(Duration.ZERO, Schedulers.parallel())
                    .doOnNext(tick -> LockSupport.parkNanos(1))
                    .block(WAIT))
        .as("BlockHound is armed")
        .hasStackTraceContaining("BlockingOperationError");

    Flux<ByteBuf> body = Flux.range(0, 100).map(i -> random(10));
    StepVerifier.create(
            store.save(snapshot(1), body).subscribeOn(Schedulers.parallel()), Long.MAX_VALUE)
        .expectNext(1000L)
        .expectComplete()
        .verify(WAIT);
    StepVerifier.create(
            store.save(snapshot(2), body.subscribeOn(Schedulers.parallel())), Long.MAX_VALUE)
        .expectNext(1000L)
        .expectComplete()
        .verify(WAIT);
    StepVerifier.create(
            store
                .save(snapshot(3), Flux.never())
                .timeout(Duration.ofMillis(1), Mono.just(-1L), Schedulers.parallel()))
        .expectNext(-1L)
        .expectComplete()
        .verify(WAIT);
    await().atMost(WAIT).until(() -> files().size() == 2);
  }

  // ---- errors

  @ParameterizedTest
  @CsvSource({"No space left on device, false", "Cannot reserve direct buffer memory, true"})
  void reportsFullDiskOrOutOfMemoryAndLeavesNoFile(String text, boolean memory) throws IOException {
    ByteBuf full =
        new UnpooledHeapByteBuf(UnpooledByteBufAllocator.DEFAULT, 10, 10) {
          @Override
          public ByteBuf readerIndex(int index) {
            if (memory) {
              throw new OutOfMemoryError(text);
            }
            throw new UncheckedIOException(new IOException(text));
          }
        };
    handedOut.add(full.writeZero(10));
    Queue<Runnable> disk = new ArrayDeque<>();
    DirectorySnapshotStore store =
        DirectorySnapshotStore.open(directory, Schedulers.fromExecutor(disk::add));
    TestPublisher<ByteBuf> body = TestPublisher.create();

    StepVerifier.create(store.save(snapshot(1), body.flux()))
        .then(() -> runAll(disk))
        .then(() -> body.next(random(10), full, random(10)))
        .then(() -> runAll(disk))
        .expectErrorSatisfies(
            cause ->
                assertThat(cause)
                    .isInstanceOf(IOException.class)
                    .hasMessageContainingAll(store.file(1).toString(), text))
        .verify(WAIT);

    assertThat(body.wasCancelled()).isTrue();
    assertThat(files()).isEmpty();
  }

  @Test
  void cleanupFailureDoesNotHideTheCause() throws IOException {
    TestPublisher<ByteBuf> body = TestPublisher.create();
    StepVerifier.create(store.save(snapshot(1), body.flux()))
        .then(() -> await().atMost(WAIT).until(() -> files().size() == 1))
        .then(
            () -> {
              // Make the temporary file undeletable.
              Path temporary = directory.resolve(files().get(0));
              assertThat(temporary.toFile().delete()).isTrue();
              assertThat(temporary.resolve("occupied").toFile().mkdirs()).isTrue();
              body.error(new IOException("the body broke"));
            })
        .expectErrorSatisfies(
            cause ->
                assertThat(cause)
                    .hasMessage("the body broke")
                    .hasSuppressedException(
                        new DirectoryNotEmptyException(
                            directory.resolve(files().get(0)).toString())))
        .verify(WAIT);
  }

  @Test
  void aCancelAtAnyMomentLeavesNothing() {
    long seed = System.nanoTime();
    SplittableRandom random = new SplittableRandom(seed);
    for (int round = 0; round < 300; round++) {
      Flux<ByteBuf> body = Flux.range(0, 50).map(i -> random(100));
      Disposable save =
          store.save(snapshot(1), body.subscribeOn(Schedulers.parallel())).subscribe();
      for (int spins = random.nextInt(100_000); spins > 0; spins--) {
        Thread.onSpinWait();
      }
      save.dispose();
    }
    await("seed " + seed)
        .atMost(WAIT)
        .untilAsserted(
            () -> {
              assertThat(files()).noneMatch(name -> name.startsWith("tmp"));
              assertThat(handedOut).allMatch(bytes -> bytes.refCnt() == 0);
            });
  }

  @Test
  void newerBodyReplacesFileOfSameIndex() throws IOException {
    assertThat(store.save(snapshot(7), Flux.defer(() -> Flux.just(random(10)))).block(WAIT))
        .isEqualTo(10);
    assertThat(store.save(snapshot(7), Flux.defer(() -> Flux.just(random(20)))).block(WAIT))
        .isEqualTo(20);
    assertThat(Files.size(store.file(7))).isEqualTo(20);

    Flux<ByteBuf> broken = Flux.concat(Flux.just(random(5)), Mono.error(new IOException("x")));
    StepVerifier.create(store.save(snapshot(7), broken)).expectErrorMessage("x").verify(WAIT);
    assertThat(files()).containsExactly("0000000000000007.snap.db");
    assertThat(Files.size(store.file(7))).isEqualTo(20);
  }

  @Test
  void severalBodiesAtOnceDoNotMix() throws IOException {
    Flux.range(1, 8)
        .flatMap(
            i ->
                store.save(
                    snapshot(i),
                    Flux.range(0, 50)
                        .map(
                            n -> {
                              ByteBuf bytes = allocate(100);
                              for (int b = 0; b < 100; b++) {
                                bytes.writeByte(i);
                              }
                              return bytes;
                            })))
        .blockLast(WAIT);
    for (int i = 1; i <= 8; i++) {
      byte[] bytes = Files.readAllBytes(store.file(i));
      assertThat(bytes).hasSize(5000).containsOnly(i);
    }
    assertThat(files()).hasSize(8);
  }

  @Test
  void openDeletesTemporaryFilesAndKeepsCompleteOnes() throws IOException {
    Files.writeString(directory.resolve("tmp123456.snap.db"), "half");
    Files.writeString(directory.resolve("tmp.snap.db"), "half");
    Files.writeString(directory.resolve("0000000000000005.snap.db"), "whole");
    Files.writeString(directory.resolve("0000000000000001-0000000000000005.snap"), "etcd's");
    Files.writeString(directory.resolve("tmp"), "not ours");

    DirectorySnapshotStore reopened = DirectorySnapshotStore.open(directory);

    assertThat(files())
        .containsExactlyInAnyOrder(
            "0000000000000005.snap.db", "0000000000000001-0000000000000005.snap", "tmp");
    assertThat(reopened.file(5)).exists();
  }

  @Test
  void secondOpenKeepsTransferInProgress() throws IOException {
    TestPublisher<ByteBuf> body = TestPublisher.create();
    StepVerifier.create(store.save(snapshot(1), body.flux()))
        .then(() -> await().atMost(WAIT).until(body::wasSubscribed))
        .then(() -> body.next(random(5000)))
        .then(this::openAnother)
        .then(body::complete)
        .expectNext(5000L)
        .expectComplete()
        .verify(WAIT);

    assertThat(files()).containsExactly("0000000000000001.snap.db");
  }

  private void openAnother() {
    try {
      DirectorySnapshotStore.open(directory);
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
  }

  @Test
  void createsMissingDirectory() throws IOException {
    Path nested = directory.resolve("member/snap");
    DirectorySnapshotStore nestedStore = DirectorySnapshotStore.open(nested);
    assertThat(nestedStore.save(snapshot(1), Flux.empty()).block(WAIT)).isZero();
    assertThat(nested.resolve("0000000000000001.snap.db")).isEmptyFile();
  }

  @Test
  void aDirectoryThatIsGoneIsAnError() throws IOException {
    Path gone = directory.resolve("gone");
    DirectorySnapshotStore goneStore = DirectorySnapshotStore.open(gone);
    Files.delete(gone);
    StepVerifier.create(goneStore.save(snapshot(1), Flux.defer(() -> Flux.just(random(1)))))
        .expectError(IOException.class)
        .verify(WAIT);
  }

  @Test
  void failedRenameIsAnErrorAndLeavesNoFile() throws IOException {
    Files.createDirectories(directory.resolve("0000000000000001.snap.db/occupied"));
    StepVerifier.create(store.save(snapshot(1), Flux.defer(() -> Flux.just(random(1)))))
        .expectError(IOException.class)
        .verify(WAIT);
    assertThat(files()).containsExactly("0000000000000001.snap.db");
  }

  @Test
  void eachSubscriptionIsATransferAndNothingHappensBefore() {
    Mono<Long> save = store.save(snapshot(1), Flux.defer(() -> Flux.just(random(3))));
    assertThat(files()).isEmpty();
    assertThat(save.block(WAIT)).isEqualTo(3);
    assertThat(save.block(WAIT)).isEqualTo(3);
  }

  @Test
  void theRefusingStoreReleasesTheBodyAndFails() {
    StepVerifier.create(
            SnapshotStore.refusing().save(snapshot(1), Flux.range(0, 3).map(i -> random(10))))
        .expectErrorMatches(
            cause ->
                cause instanceof RaftwireException
                    && cause.getMessage().contains("no snapshot store"))
        .verify(WAIT);
    assertThat(handedOut).hasSize(3);
  }

  @Test
  void argumentsAreChecked() {
    assertThatCode(() -> store.save(null, Flux.empty())).isInstanceOf(NullPointerException.class);
  }

  @Test
  void anOwnSnapshotIsNamedAfterItsIndexAndChecksum() throws IOException {
    SnapshotMetadata created = create(0x2a, "123456789");

    // The check value of CRC32C.
    assertThat(created).isEqualTo(metadata(0x2a).toBuilder().setFileChecksum(0xe3069283).build());
    assertThat(files()).containsExactly("000000000000002a-e3069283.snap.db");
    assertThat(store.file(create(0x2a, "other bytes"))).hasContent("other bytes");
    assertThat(store.file(created)).hasContent("123456789");
  }

  @Test
  void aWriterThatFailsOrCreatesNoFileLeavesNothing() {
    List<DirectorySnapshotStore.Writer> writers =
        List.of(
            file -> {},
            file -> Files.createDirectories(file.resolve("child")),
            file -> {
              Files.writeString(file, "half");
              throw new IllegalStateException("planted");
            });
    for (DirectorySnapshotStore.Writer writer : writers) {
      assertThatThrownBy(() -> store.create(metadata(1), writer))
          .isInstanceOf(IOException.class)
          .hasMessageContaining("cannot write a snapshot");
      assertThat(files()).isEmpty();
    }
  }

  @Test
  void verifyReadsTheWholeFile() throws IOException {
    String state = "x".repeat(200_000);
    SnapshotMetadata created = create(1, state + "a");
    DirectorySnapshotStore.verify(directory, created);

    Files.writeString(store.file(created), state + "b");
    assertThatThrownBy(() -> DirectorySnapshotStore.verify(directory, created))
        .hasMessageContaining("damaged or missing");
    Files.delete(store.file(created));
    assertThatThrownBy(() -> DirectorySnapshotStore.verify(directory, created))
        .hasMessageContaining("damaged or missing");
  }

  @Test
  void deleteBeforeDeletesOnlyTheBodiesOfEarlierSnapshots() throws IOException {
    create(4, "earlier");
    Files.createFile(store.file(3));
    List<Path> kept =
        List.of(
            store.file(create(5, "same")),
            store.file(create(-1, "unsigned")),
            Files.createFile(directory.resolve("tmp1.snap.db")),
            Files.createFile(directory.resolve("0000000000000001.txt")));

    store.deleteBefore(5);

    assertThat(files().stream().map(directory::resolve)).containsExactlyInAnyOrderElementsOf(kept);
  }

  @Test
  void aReceivedBodyMustMatchItsChecksum() throws IOException {
    SnapshotMetadata sent = metadata(1).toBuilder().setFileChecksum(0xe3069283).build();
    Message message =
        snapshot(1).toBuilder().setSnapshot(Snapshot.newBuilder().setMetadata(sent)).build();

    StepVerifier.create(store.save(message, body("1234", "56780")))
        .expectErrorSatisfies(e -> assertThat(e).hasMessageContaining("sender's file is damaged"))
        .verify(WAIT);
    assertThat(files()).isEmpty();

    assertThat(store.save(message, body("1234", "56789")).block(WAIT)).isEqualTo(9);
    assertThat(store.file(sent)).hasContent("123456789");
    DirectorySnapshotStore.verify(directory, sent);
  }

  // ---- helpers

  private static SnapshotMetadata metadata(long index) {
    return snapshot(index).getSnapshot().getMetadata();
  }

  private SnapshotMetadata create(long index, String state) throws IOException {
    return store.create(metadata(index), file -> Files.writeString(file, state));
  }

  private Flux<ByteBuf> body(String... parts) {
    return Flux.just(parts).map(part -> buffer(part.getBytes(UTF_8), 0, part.length()));
  }

  private static void runAll(Queue<Runnable> tasks) {
    do {
      tasks.remove().run();
    } while (!tasks.isEmpty());
  }

  private static Message snapshot(long index) {
    return Message.newBuilder()
        .setType(MessageType.MsgSnap)
        .setSnapshot(
            Snapshot.newBuilder().setMetadata(SnapshotMetadata.newBuilder().setIndex(index)))
        .build();
  }

  private ByteBuf allocate(int size) {
    ByteBuf bytes = PooledByteBufAllocator.DEFAULT.directBuffer(size);
    handedOut.add(bytes);
    return bytes;
  }

  private ByteBuf buffer(byte[] from, int offset, int length) {
    return allocate(length).writeBytes(from, offset, length);
  }

  private ByteBuf random(int size) {
    byte[] bytes = new byte[size];
    new Random(size).nextBytes(bytes);
    return buffer(bytes, 0, size);
  }

  private List<String> files() {
    try (Stream<Path> files = Files.list(directory)) {
      return files.map(file -> file.getFileName().toString()).sorted().toList();
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
  }
}
