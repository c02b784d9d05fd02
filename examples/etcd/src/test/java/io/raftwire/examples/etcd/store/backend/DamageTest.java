// Copyright 2026 The Raftwire Authors
// SPDX-License-Identifier: Apache-2.0
package io.raftwire.examples.etcd.store.backend;

import static java.nio.file.StandardOpenOption.WRITE;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatExceptionOfType;

import com.google.protobuf.ByteString;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.channels.FileChannel;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Map;
import java.util.NavigableMap;
import java.util.SplittableRandom;
import java.util.TreeMap;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.condition.DisabledOnOs;
import org.junit.jupiter.api.condition.OS;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** After any damage, a read returns the right data or fails with the file and the remedy. */
@DisabledOnOs(value = OS.WINDOWS, disabledReason = "changes files that SQLite has open")
class DamageTest {

  private static final int PAGE = 4096;
  private static final int KEYS = 400;
  private static final int ROUNDS = Integer.getInteger("damage.rounds", 300);
  private static final long SEED = Long.getLong("damage.seed", 53);

  @TempDir Path directory;
  private Path file;
  private final NavigableMap<ByteString, ByteString> expected =
      new TreeMap<>(ByteString.unsignedLexicographicalComparator());
  private byte[] older;
  private byte[] intact;

  /** Writes two generations, with overflow pages, free pages and leftovers of deleted rows. */
  @BeforeEach
  void write() throws IOException {
    file = directory.resolve(SqliteBackend.FILE_NAME);
    SplittableRandom random = new SplittableRandom(SEED);
    for (int generation = 0; generation < 2; generation++) {
      try (Backend backend = new SqliteBackend(directory)) {
        for (int i = 0; i < KEYS; i++) {
          if (random.nextInt(4) <= generation) {
            backend.delete(Bucket.KEY, key(i));
            expected.remove(key(i));
          } else {
            byte[] value = new byte[i % 50 == 0 ? 9000 : i % 100];
            random.nextBytes(value);
            backend.put(Bucket.KEY, key(i), ByteString.copyFrom(value));
            expected.put(key(i), ByteString.copyFrom(value));
          }
        }
        backend.commit();
      }
      older = intact;
      intact = Files.readAllBytes(file);
    }
  }

  @ParameterizedTest(name = "while open: {0}")
  @ValueSource(booleans = {false, true})
  @Tag("long")
  void neverReturnsWrongData(boolean whileOpen) throws IOException {
    SplittableRandom random = new SplittableRandom(SEED);
    int detected = 0;
    for (int round = 0; round < ROUNDS; round++) {
      String context = "seed %d, round %d".formatted(SEED, round);
      byte[] damaged = damage(random, whileOpen);
      Files.deleteIfExists(Path.of(file + "-wal"));
      Files.write(file, whileOpen ? intact : damaged);
      try (Backend backend = new SqliteBackend(directory)) {
        if (whileOpen) {
          overwrite(damaged);
        }
        NavigableMap<ByteString, ByteString> model = new TreeMap<>(expected);
        // A write must not make the damage look valid.
        if (random.nextBoolean()) {
          for (int i = random.nextInt(20); i < KEYS; i += 20) {
            backend.delete(Bucket.KEY, key(i));
            model.remove(key(i));
            backend.put(Bucket.KEY, key(i + 1), key(i));
            model.put(key(i + 1), key(i));
          }
          backend.commit();
        }
        if (random.nextBoolean()) {
          for (int i = 0; i < KEYS; i++) {
            assertThat(backend.get(Bucket.KEY, key(i))).as(context).isEqualTo(model.get(key(i)));
          }
        }
        if (random.nextBoolean()) {
          backend.getAll(
              Bucket.KEY,
              List.copyOf(expected.descendingKeySet()),
              (key, value) -> {
                assertThat(value == null ? backend.get(Bucket.KEY, key) : value)
                    .as(context)
                    .isEqualTo(model.get(key));
                return true;
              });
        }
        ByteString from = key(random.nextInt(KEYS));
        assertThat(scan(backend, from).equals(List.copyOf(model.tailMap(from).entrySet())))
            .as(context)
            .isTrue();
      } catch (BackendException e) {
        assertThat(e).as(context).hasMessageContainingAll(file + " is damaged", "restore");
        detected++;
      }
    }
    assertThat(detected).isGreaterThan(ROUNDS / 4);
  }

  private byte[] damage(SplittableRandom random, boolean whileOpen) {
    byte[] bytes = intact.clone();
    int page = random.nextInt(bytes.length / PAGE) * PAGE;
    // The last kind, a lost write of one page, is certain to be found only by opening the file.
    switch (random.nextInt(whileOpen ? 8 : 9)) {
      case 0 -> bytes = Arrays.copyOf(bytes, random.nextInt(2, bytes.length));
      case 1 -> Arrays.fill(bytes, page, page + PAGE, (byte) 0);
      case 2 -> {
        byte[] noise = new byte[PAGE];
        random.nextBytes(noise);
        System.arraycopy(noise, 0, bytes, page, PAGE);
      }
      case 3 -> flip(bytes, random.nextInt(bytes.length), random);
      case 4 -> flip(bytes, random.nextInt(108), random); // the file's header
      case 5 -> flip(bytes, page + random.nextInt(12), random); // a page's header
      case 6 -> flip(bytes, page + random.nextInt(200), random); // its cell pointers
      case 7 ->
          System.arraycopy(intact, random.nextInt(bytes.length / PAGE) * PAGE, bytes, page, PAGE);
      default -> System.arraycopy(older, page % older.length, bytes, page % older.length, PAGE);
    }
    return bytes;
  }

  private static void flip(byte[] bytes, int position, SplittableRandom random) {
    bytes[position] ^= (byte) (1 << random.nextInt(8));
  }

  @Test
  void detectsThatTheFileRevertedWhileOpen() throws IOException {
    try (Backend backend = new SqliteBackend(directory)) {
      overwrite(older);
      assertThatExceptionOfType(BackendException.class)
          .isThrownBy(() -> backend.get(Bucket.KEY, key(1)))
          .withMessageContaining(file + " is damaged");
    }
  }

  @ParameterizedTest
  @ValueSource(strings = {"", "-wal"})
  void doesNotCommitToADeletedFile(String suffix) throws IOException {
    List<BackendException> reported = new ArrayList<>();
    try (SqliteBackend backend = new SqliteBackend(directory)) {
      backend.onDamage(reported::add);
      Files.delete(Path.of(file + suffix));
      backend.put(Bucket.KEY, key(1), key(1));
      assertThatExceptionOfType(BackendException.class)
          .isThrownBy(backend::commit)
          .withMessageContaining(file + suffix + " has been deleted");
      assertThatExceptionOfType(BackendException.class).isThrownBy(backend::view);
    }
    assertThat(reported).hasSize(1);
  }

  @Test
  void refusesAFileOfAnotherFormatAndLeavesItUnchanged() throws IOException {
    byte[] foreign = new byte[2 * PAGE];
    ByteBuffer.wrap(foreign).putInt(16, 0x12345678);
    Files.write(file, foreign);
    assertThatExceptionOfType(BackendException.class)
        .isThrownBy(() -> new SqliteBackend(directory))
        .withMessageContainingAll(file.toString(), "not a database");
    assertThat(file).hasBinaryContent(foreign);
  }

  private void overwrite(byte[] contents) throws IOException {
    try (FileChannel channel = FileChannel.open(file, WRITE)) {
      channel.write(ByteBuffer.wrap(contents));
      channel.truncate(contents.length);
    }
  }

  private static List<Map.Entry<ByteString, ByteString>> scan(Backend backend, ByteString from) {
    List<Map.Entry<ByteString, ByteString>> all = new ArrayList<>();
    backend.scan(Bucket.KEY, from, null, (key, value) -> all.add(Map.entry(key, value)));
    return all;
  }

  private static ByteString key(int number) {
    return ByteString.copyFromUtf8("a key of about thirty bytes " + number);
  }
}
