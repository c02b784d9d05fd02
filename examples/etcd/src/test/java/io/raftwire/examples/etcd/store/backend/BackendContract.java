// Copyright 2026 The Raftwire Authors
// SPDX-License-Identifier: Apache-2.0
package io.raftwire.examples.etcd.store.backend;

import static org.assertj.core.api.Assertions.assertThat;

import com.google.protobuf.ByteString;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.EnumMap;
import java.util.List;
import java.util.Map;
import java.util.NavigableMap;
import java.util.SplittableRandom;
import java.util.TreeMap;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.Future;
import java.util.concurrent.atomic.AtomicBoolean;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** The contract that every backend implementation must satisfy. */
abstract class BackendContract {

  private static final ByteString A = ByteString.copyFromUtf8("a");
  private static final ByteString B = ByteString.copyFromUtf8("b");
  private static final ByteString C = ByteString.copyFromUtf8("c");

  @TempDir Path directory;
  private Backend backend;

  abstract Backend open(Path directory);

  @BeforeEach
  void open() {
    backend = open(directory);
  }

  @AfterEach
  void close() {
    backend.close();
  }

  @Test
  @Tag("long")
  void readsItsWritesBeforeAndAfterCommits() {
    long seed = new SplittableRandom().nextLong();
    System.out.println("seed " + seed);
    SplittableRandom random = new SplittableRandom(seed);
    Map<Bucket, NavigableMap<ByteString, ByteString>> model = new EnumMap<>(Bucket.class);
    for (Bucket bucket : Bucket.values()) {
      model.put(bucket, new TreeMap<>(ByteString.unsignedLexicographicalComparator()));
    }
    for (int i = 0; i < 3_000; i++) {
      Bucket bucket = List.of(Bucket.KEY, Bucket.META, Bucket.AUTH).get(random.nextInt(3));
      NavigableMap<ByteString, ByteString> expected = model.get(bucket);
      ByteString key = key(random);
      switch (random.nextInt(8)) {
        case 0, 1, 2 -> {
          ByteString value = bytes(random, random.nextInt(50) == 0 ? 9000 : random.nextInt(20));
          backend.put(bucket, key, value);
          expected.put(key, value);
        }
        case 3, 4 -> {
          backend.delete(bucket, key);
          expected.remove(key);
        }
        case 5, 6 ->
            assertThat(backend.get(bucket, key)).as("seed %d", seed).isEqualTo(expected.get(key));
        default -> {
          ByteString to = random.nextInt(3) == 0 ? null : key(random);
          int limit = random.nextInt(2) == 0 ? Integer.MAX_VALUE : 1 + random.nextInt(5);
          assertThat(scan(bucket, key, to, limit))
              .as("seed %d", seed)
              .isEqualTo(range(expected, key, to, limit));
          if (random.nextInt(20) == 0) {
            backend.commit();
          }
        }
      }
    }
    backend.commit();
    model.forEach(
        (bucket, expected) ->
            assertThat(scan(bucket, ByteString.EMPTY, null, Integer.MAX_VALUE))
                .as("seed %d", seed)
                .isEqualTo(List.copyOf(expected.entrySet())));
  }

  @Test
  void getsCommittedValuesInTheGivenOrderUntilTheVisitorStops() {
    backend.put(Bucket.KEY, A, B);
    backend.put(Bucket.META, B, A);
    backend.put(Bucket.KEY, C, ByteString.EMPTY);
    backend.commit();
    List<ByteString> seen = new ArrayList<>();

    backend.getAll(
        Bucket.KEY,
        List.of(C, B, A, A, C),
        (key, value) -> seen.add(key) && seen.add(value) && seen.size() < 8);

    assertThat(seen).containsExactly(C, ByteString.EMPTY, B, null, A, B, A, B);
  }

  @Test
  void viewIsImmutable() {
    backend.put(Bucket.META, A, B);
    backend.commit();
    try (Backend.View view = backend.view()) {
      backend.put(Bucket.META, A, C);
      backend.put(Bucket.META, B, C);
      backend.commit();
      List<Map.Entry<ByteString, ByteString>> seen = new ArrayList<>();
      view.scan(Bucket.META, A, null, (key, value) -> seen.add(Map.entry(key, value)));
      assertThat(seen).containsExactly(Map.entry(A, B));
    }
    assertThat(backend.get(Bucket.META, A)).isEqualTo(C);
  }

  @Test
  void findsNothingUnderAnEmptyKey() {
    backend.delete(Bucket.AUTH_USERS, ByteString.EMPTY);
    backend.commit();
    assertThat(backend.get(Bucket.AUTH_USERS, ByteString.EMPTY)).isNull();
  }

  /** The writer increments two keys in turn; no reader may see a value decrease. */
  @Test
  void otherThreadsNeverSeeAnOlderStateAgain() throws Exception {
    backend.put(Bucket.KEY, A, number(0));
    backend.put(Bucket.KEY, B, number(0));
    AtomicBoolean done = new AtomicBoolean();
    ExecutorService readers = Executors.newFixedThreadPool(3);
    try {
      List<Future<Integer>> reads = new ArrayList<>();
      for (int i = 0; i < 3; i++) {
        reads.add(readers.submit(() -> countForwards(done)));
      }
      for (int i = 1; i <= 5_000; i++) {
        backend.put(Bucket.KEY, A, number(i));
        if (i % 640 == 0) {
          backend.commit();
        }
        backend.put(Bucket.KEY, B, number(i));
        if (i % 100 == 0) {
          backend.commit();
        }
      }
      done.set(true);
      for (Future<Integer> read : reads) {
        assertThat(read.get()).isEqualTo(5_000);
      }
    } finally {
      done.set(true);
      readers.shutdown();
    }
  }

  private int countForwards(AtomicBoolean done) {
    int last = 0;
    boolean end = false;
    while (!end) {
      end = done.get();
      int a = number(backend.get(Bucket.KEY, A));
      assertThat(a).isGreaterThanOrEqualTo(last);
      var both = scan(Bucket.KEY, A, null, 2);
      int first = number(both.get(0).getValue());
      int second = number(both.get(1).getValue());
      assertThat(first).isGreaterThanOrEqualTo(a);
      assertThat(second).isGreaterThanOrEqualTo(first - 1);
      last = first;
    }
    return last;
  }

  private static ByteString number(int number) {
    return ByteString.copyFromUtf8(Integer.toString(number));
  }

  private static int number(ByteString bytes) {
    return Integer.parseInt(bytes.toStringUtf8());
  }

  private List<Map.Entry<ByteString, ByteString>> scan(
      Bucket bucket, ByteString from, ByteString to, int limit) {
    List<Map.Entry<ByteString, ByteString>> seen = new ArrayList<>();
    backend.scan(
        bucket,
        from,
        to,
        (key, value) -> {
          seen.add(Map.entry(key, value));
          return seen.size() < limit;
        });
    return seen;
  }

  private static List<Map.Entry<ByteString, ByteString>> range(
      NavigableMap<ByteString, ByteString> map, ByteString from, ByteString to, int limit) {
    var order = ByteString.unsignedLexicographicalComparator();
    return map.tailMap(from, true).entrySet().stream()
        .filter(entry -> to == null || order.compare(entry.getKey(), to) < 0)
        .limit(limit)
        .map(entry -> Map.entry(entry.getKey(), entry.getValue()))
        .toList();
  }

  /**
   * Returns one of a few hundred keys. They include bytes that are negative in Java, and some are
   * too long for one page of an index.
   */
  private static ByteString key(SplittableRandom random) {
    int before = random.nextInt(4) > 0 ? 0 : random.nextBoolean() ? 477 : 5000;
    return ByteString.copyFrom(new byte[before]).concat(shortKey(random));
  }

  private static ByteString shortKey(SplittableRandom random) {
    byte[] key = new byte[1 + random.nextInt(3)];
    for (int i = 0; i < key.length; i++) {
      key[i] = (byte) (random.nextInt(8) * 36);
    }
    return ByteString.copyFrom(key);
  }

  private static ByteString bytes(SplittableRandom random, int size) {
    byte[] bytes = new byte[size];
    random.nextBytes(bytes);
    return ByteString.copyFrom(bytes);
  }
}
