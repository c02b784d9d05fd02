// Copyright 2026 The Raftwire Authors
// SPDX-License-Identifier: Apache-2.0
package io.raftwire.examples.etcd.store.mvcc;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatIllegalArgumentException;

import com.google.protobuf.ByteString;
import io.raftwire.examples.etcd.mvccpb.Event;
import io.raftwire.examples.etcd.mvccpb.KeyValue;
import io.raftwire.examples.etcd.store.backend.Backend;
import io.raftwire.examples.etcd.store.backend.Bucket;
import io.raftwire.examples.etcd.store.backend.MemoryBackend;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.HexFormat;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Semaphore;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.concurrent.atomic.AtomicLong;
import java.util.stream.IntStream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class KvStoreTest {

  private static final ByteString ALL = ByteString.copyFrom(new byte[1]);
  private static final int TRANSACTIONS = 5_000;
  private static final ByteString FOO = ByteString.copyFromUtf8("foo");

  private Backend backend;
  private KvStore store;

  Backend backend(Path directory) {
    return new MemoryBackend();
  }

  @BeforeEach
  void open(@TempDir Path directory) {
    backend = backend(directory);
    store = new KvStore(backend, new LeasedKeys(), null);
  }

  @AfterEach
  void closeBackend() {
    backend.close();
  }

  @Test
  void recordsMatchEtcd() {
    put("foo", "bar", 7);
    try (KvWrite write = store.write()) {
      write.put(ByteString.copyFromUtf8("a"), ByteString.EMPTY, 0);
      write.deleteRange(FOO, ByteString.EMPTY);
    }
    store.compact(2);

    assertThat(stored(Bucket.KEY))
        .containsExactly(
            "00000000000000025f0000000000000000=0a03666f6f1002180220012a036261723007",
            "00000000000000035f0000000000000000=0a0161100318032001",
            "00000000000000035f000000000000000174=0a03666f6f");
    assertThat(stored(Bucket.META))
        .containsExactly(
            hex(ByteString.copyFromUtf8("scheduledCompactRev"))
                + "=00000000000000025f0000000000000000");
  }

  @Test
  void keysWithoutTheirValuesTakeLittleMemory() {
    put("foo", "bar".repeat(1000), 0);
    AtomicLong bytes = new AtomicLong();
    KvRead.Options keys = new KvRead.Options(0, 0, KvRead.Projection.KEYS);

    assertThat(store.read(bytes::addAndGet, state -> state.range(ALL, ALL, keys)).keyValues())
        .singleElement()
        .matches(found -> found.getKey().equals(FOO) && found.getValue().isEmpty());
    assertThat(bytes).hasValueLessThan(100);
  }

  @Test
  void aRangeCombinesCommittedUncommittedAndRecentRecords() {
    // The order of the keys differs from that of their revisions, and few of them are recent.
    for (int i = 0; i < 3_000; i++) {
      put("%04d".formatted(i * 7 % 3_000), "v" + i * 7 % 3_000, 0);
      if (i == 1_500) {
        backend.commit();
      }
    }
    assertThat(store.range(ALL, ALL, KvRead.Options.NEWEST).keyValues())
        .map(found -> found.getKey().toStringUtf8() + found.getValue().toStringUtf8())
        .isEqualTo(IntStream.range(0, 3_000).mapToObj(i -> "%04dv%d".formatted(i, i)).toList());

    // Each scan finds the beginning of the range in its transaction's cache.
    KvRead.Options keys = new KvRead.Options(0, 0, KvRead.Projection.KEYS);
    store.read(
        state -> {
          for (int wanted : new int[] {1, 3, 4, 20, 51, 52, 2_000, 10}) {
            List<Integer> seen = new ArrayList<>();
            long count =
                state.scan(
                    ALL,
                    ALL,
                    keys,
                    found ->
                        seen.add(Integer.valueOf(found.getKey().toStringUtf8()))
                            && seen.size() < wanted);
            assertThat(count).isEqualTo(3_000);
            assertThat(seen).isEqualTo(IntStream.range(0, wanted).boxed().toList());
          }
          return state;
        });
  }

  @Test
  void onlySmallRecentOrUnknownKeysAreCached() {
    assertThat(store.isCached(FOO, 100)).isTrue();
    put("foo", "bar".repeat(100), 0);
    assertThat(store.isCached(FOO, 100)).isFalse();
    put("foo", "bar", 0);
    assertThat(store.isCached(FOO, 100)).isTrue();
    for (int i = 0; i < 1_024; i++) {
      put("other", "", 0);
    }
    assertThat(store.isCached(FOO, 100)).isFalse();

    KeyValue read = store.records().get(FOO, store.revision());
    assertThat(store.isCached(FOO, 100)).isTrue();
    assertThat(store.records().get(FOO, store.revision())).isSameAs(read);
  }

  /** The expected hashes come from etcd 3.7.1 after the same commands. */
  @Test
  void theFootprintCountsAKeyUntilItIsCompacted() {
    put("foo", "", 0);
    long before = store.footprint();
    String key = "k".repeat(10_000);
    put(key, "", 0);
    delete(key);
    assertThat(store.footprint()).isGreaterThan(before + key.length());
    put("foo", "", 0);
    store.compact(store.revision());
    assertThat(store.compactSome()).isFalse();
    assertThat(store.footprint()).isEqualTo(before);
  }

  @Test
  void hashesMatchEtcd() {
    put("foo", "bar", 0);
    put("foo", "baz", 0);
    put("foo", "again", 0);
    assertThat(store.hash(2)).isEqualTo(hash(3305255506L, 2, -1));
    assertThat(store.hash(3)).isEqualTo(hash(2020292994L, 3, -1));
    assertThat(store.hash(0)).isEqualTo(hash(4083654350L, 4, -1));

    store.compact(4);
    assertThat(store.compactSome()).isFalse();
    assertThat(store.hash(0)).isEqualTo(hash(2602957155L, 4, 4));
    assertThat(store.hash(4)).isEqualTo(hash(4083654350L, 4, -1));

    try (KvWrite write = store.write()) {
      write.deleteRange(ALL, ALL);
    }
    assertThat(store.hash(0)).isEqualTo(hash(3735073598L, 5, 4));
  }

  /** The expected hashes come from etcd 3.7.1 after the same commands and a compaction. */
  @Test
  void hashesAreTheSameBeforeACompactionIsDone() {
    put("foo", "bar", 0);
    put("gone", "", 0);
    delete("gone");
    put("foo", "baz", 0);
    put("last", "", 0);
    delete("last");
    store.compact(7);
    assertThat(store.hash(0)).isEqualTo(hash(1098332270L, 7, 7));

    try (KvWrite write = store.write()) {
      write.deleteRange(ALL, ALL);
    }
    assertThat(store.hash(0)).isEqualTo(hash(3758514436L, 8, 7));
    assertThat(store.compactSome()).isFalse();
    assertThat(store.hash(0)).isEqualTo(hash(3758514436L, 8, 7));
  }

  @Test
  void aCompactionAllowsWritesAndResumesAfterARestart() {
    for (int i = 0; i < 5000; i++) {
      put("key" + i % 100, "value" + i, 0);
    }
    store.compact(4001);
    int steps = 0;
    while (store.compactSome()) {
      put("new" + steps, "", 0);
      if (++steps == 2) {
        store = new KvStore(backend, new LeasedKeys(), null);
      }
    }

    assertThat(steps).isGreaterThan(2);
    assertThat(store.compactRevision()).isEqualTo(4001);
    assertThat(stored(Bucket.KEY)).hasSize(100 + 1000 + steps);
    assertThat(store.range(ALL, ALL, new KvRead.Options(4001, 0)).keyValues())
        .hasSize(100)
        .allMatch(keyValue -> keyValue.getModRevision() > 3901);
    assertThat(stored(Bucket.META)).hasSize(2);
  }

  /** Matches etcd since 3.4.34 and 3.5.16. */
  @Test
  void aTombstoneAtTheCompactRevisionIsKeptUntilTheNextCompaction() {
    put("foo", "bar", 0);
    try (KvWrite write = store.write()) {
      write.deleteRange(FOO, ByteString.EMPTY);
    }
    store.compact(3);
    store.compactSome();
    store = new KvStore(backend, new LeasedKeys(), null);

    Watch.Options options = new Watch.Options(3, true, event -> true);
    for (ByteString end : List.of(ByteString.EMPTY, ALL)) {
      Watch.Batch batch = store.watches().watch(FOO, end, options, () -> {}).poll();
      assertThat(batch).isNotNull();
      assertThat(batch.events())
          .containsExactly(
              Event.newBuilder()
                  .setType(Event.EventType.DELETE)
                  .setKv(KeyValue.newBuilder().setKey(FOO).setModRevision(3))
                  .build());
    }

    put("other", "", 0);
    store.compact(4);
    store.compactSome();
    assertThat(stored(Bucket.KEY)).hasSize(1);
  }

  @Test
  void aLargeTransactionIsNotSplit() {
    try (KvWrite write = store.write()) {
      for (int i = 0; i < 1500; i++) {
        write.put(ByteString.copyFromUtf8("key" + i), ByteString.EMPTY, 0);
      }
    }
    put("foo", "", 0);
    for (KvStore each : List.of(store, new KvStore(backend, new LeasedKeys(), null))) {
      Watch.Options options = new Watch.Options(1, false, event -> true);
      Watch watch = each.watches().watch(ALL, ALL, options, () -> {});
      assertThat(watch.poll()).matches(batch -> batch.events().size() == 1500);
      assertThat(watch.progress()).isEqualTo(-1);
      assertThat(watch.poll()).matches(batch -> batch.events().size() == 1);
      assertThat(watch.poll()).isNull();
      assertThat(watch.progress()).isEqualTo(3);
    }
  }

  /** This happens if the writer evicts a transaction just before a watch reads it. */
  @Test
  void anEmptyBatchDoesNotAdvanceAWatch() {
    Watch watch = store.watches().watch(ALL, ALL, Watch.Options.NEWEST, () -> {});
    assertThat(new BatchBuilder(watch, 7, store.records(), true, bytes -> {}).revision())
        .isEqualTo(7);
  }

  @Test
  void aClosedWatchIsNotNotified() {
    AtomicInteger notified = new AtomicInteger();
    for (ByteString end : List.of(ByteString.EMPTY, ALL)) {
      Watch watch =
          store.watches().watch(FOO, end, Watch.Options.NEWEST, notified::incrementAndGet);
      assertThat(watch.poll()).isNull();
      watch.close();
      watch.close();
    }
    put("foo", "", 0);
    assertThat(notified).hasValue(0);
  }

  @Test
  void aFailingCallbackDoesNotAffectOtherWatches() {
    AtomicInteger notified = new AtomicInteger();
    Runnable failing =
        () -> {
          throw new IllegalStateException("on purpose");
        };
    for (Runnable ready : List.<Runnable>of(failing, notified::incrementAndGet, failing)) {
      assertThat(store.watches().watch(FOO, ByteString.EMPTY, Watch.Options.NEWEST, ready).poll())
          .isNull();
    }
    put("foo", "", 0);
    assertThat(notified).hasValue(1);
  }

  @Test
  void anEmptyRangeIsRefused() {
    assertThatIllegalArgumentException()
        .isThrownBy(() -> store.watches().watch(FOO, FOO, Watch.Options.NEWEST, () -> {}))
        .withMessage("mvcc: watcher range is empty");
  }

  @Test
  void readersSeeWholeTransactionsWhileTheStoreIsWrittenAndCompacted() {
    CompletableFuture<Void> reader = CompletableFuture.runAsync(this::readUntilTheLast);
    for (int i = 1; i <= TRANSACTIONS; i++) {
      putThree(i);
      store.compact(store.revision());
      store.compactSome();
      if (i % 100 == 0) {
        backend.commit();
      }
    }
    reader.join();
  }

  private void readUntilTheLast() {
    String value = "";
    while (!value.equals("" + TRANSACTIONS)) {
      List<KeyValue> all = store.range(ALL, ALL, KvRead.Options.NEWEST).keyValues();
      if (!all.isEmpty()) {
        value = all.get(0).getValue().toStringUtf8();
        assertThat(all)
            .hasSize(3)
            .extracting(keyValue -> keyValue.getValue().toStringUtf8())
            .containsOnly(value);
      }
    }
  }

  @Test
  void watchesSeeWholeTransactionsWhileTheStoreIsWritten() {
    Watch.Options fromTheFirst = new Watch.Options(2, true, event -> true);
    CompletableFuture<Void> all =
        CompletableFuture.runAsync(() -> watchUntilTheLast(ALL, ALL, fromTheFirst, 3));
    CompletableFuture<Void> one =
        CompletableFuture.runAsync(
            () ->
                watchUntilTheLast(ByteString.copyFromUtf8("b"), ByteString.EMPTY, fromTheFirst, 1));
    for (int i = 1; i <= TRANSACTIONS; i++) {
      putThree(i);
      if (i % 100 == 0) {
        backend.commit();
      }
    }
    all.join();
    one.join();
  }

  private void watchUntilTheLast(
      ByteString key, ByteString end, Watch.Options options, int eventsATransaction) {
    Semaphore ready = new Semaphore(0);
    try (Watch watch = store.watches().watch(key, end, options, ready::release)) {
      for (long seen = 0; seen < (long) TRANSACTIONS * eventsATransaction; ) {
        Watch.Batch batch = watch.poll();
        if (batch == null) {
          ready.acquireUninterruptibly();
          continue;
        }
        assertThat(batch.events().size() % eventsATransaction).isZero();
        for (Event event : batch.events()) {
          long transaction = seen++ / eventsATransaction + 1;
          assertThat(event.getKv().getValue().toStringUtf8()).isEqualTo("" + transaction);
          assertThat(event.getPrevKv().getVersion()).isEqualTo(transaction - 1);
        }
      }
    }
  }

  private void putThree(int value) {
    try (KvWrite write = store.write()) {
      for (String key : List.of("a", "b", "c")) {
        write.put(ByteString.copyFromUtf8(key), ByteString.copyFromUtf8("" + value), 0);
      }
    }
  }

  private void put(String key, String value, long lease) {
    try (KvWrite write = store.write()) {
      write.put(ByteString.copyFromUtf8(key), ByteString.copyFromUtf8(value), lease);
    }
  }

  private void delete(String key) {
    try (KvWrite write = store.write()) {
      write.deleteRange(ByteString.copyFromUtf8(key), ByteString.EMPTY);
    }
  }

  private static KvHash hash(long value, long revision, long compactRevision) {
    return new KvHash((int) value, revision, compactRevision);
  }

  private List<String> stored(Bucket bucket) {
    List<String> records = new ArrayList<>();
    backend.scan(
        bucket, ByteString.EMPTY, null, (key, value) -> records.add(hex(key) + "=" + hex(value)));
    return records;
  }

  private static String hex(ByteString bytes) {
    return HexFormat.of().formatHex(bytes.toByteArray());
  }
}
