// Copyright 2026 The Raftwire Authors
// SPDX-License-Identifier: Apache-2.0
package io.raftwire.examples.etcd.store.backend;

import static java.nio.charset.StandardCharsets.UTF_8;
import static java.util.stream.Collectors.joining;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatExceptionOfType;
import static org.assertj.core.api.Assertions.assertThatIllegalArgumentException;
import static org.assertj.core.api.Assertions.assertThatIllegalStateException;

import com.google.protobuf.ByteString;
import java.io.BufferedReader;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.PosixFilePermissions;
import java.sql.Connection;
import java.sql.DriverManager;
import java.sql.Statement;
import java.util.ArrayList;
import java.util.List;
import java.util.SplittableRandom;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.Future;
import java.util.concurrent.atomic.AtomicBoolean;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.condition.DisabledOnOs;
import org.junit.jupiter.api.condition.OS;
import org.junit.jupiter.api.io.TempDir;

class SqliteBackendTest extends BackendContract {

  private static final ByteString KEY = ByteString.copyFromUtf8("key");

  @TempDir Path other;

  @Override
  Backend open(Path directory) {
    return new SqliteBackend(directory);
  }

  @Test
  void persistsOnlyCommittedWrites() {
    try (Backend backend = open(other)) {
      backend.put(Bucket.KEY, KEY, ByteString.copyFromUtf8("committed"));
      backend.commit();
      backend.put(Bucket.KEY, KEY, ByteString.copyFromUtf8("written"));
    }
    try (Backend backend = open(other)) {
      assertThat(backend.get(Bucket.KEY, KEY)).isEqualTo(ByteString.copyFromUtf8("committed"));
    }
  }

  @Test
  @DisabledOnOs(value = OS.WINDOWS, disabledReason = "moves a file that SQLite has open")
  void swapsFilesDuringConcurrentReads(@TempDir Path next) throws Exception {
    try (SqliteBackend backend = new SqliteBackend(other)) {
      ByteString value = ByteString.copyFrom(new byte[1 << 20]);
      for (int i = 0; i < 20; i++) {
        backend.put(Bucket.LEASE, ByteString.copyFromUtf8("dropped " + i), value);
      }
      backend.commit();
      for (int i = 0; i < 20; i++) {
        backend.delete(Bucket.LEASE, ByteString.copyFromUtf8("dropped " + i));
      }
      backend.put(Bucket.KEY, KEY, ByteString.copyFromUtf8("before"));
      backend.commit();
      long before = backend.size().total();

      Backend.View view = backend.view();
      backend.defragment(next.resolve("new"), () -> replace(other, next));
      assertThat(backend.size().total()).isLessThan(before / 10);
      backend.put(Bucket.KEY, KEY, ByteString.copyFromUtf8("after"));
      backend.commit();
      assertThat(backend.get(Bucket.KEY, KEY)).isEqualTo(ByteString.copyFromUtf8("after"));

      List<ByteString> seen = new ArrayList<>();
      view.scan(Bucket.KEY, KEY, null, (key, found) -> seen.add(found));
      assertThat(seen).containsExactly(ByteString.copyFromUtf8("before"));
      // Closing the previous file must not touch the files that now have its names.
      view.close();
      backend.put(Bucket.META, KEY, KEY);
      backend.commit();
    }
    try (Backend backend = open(other)) {
      assertThat(backend.get(Bucket.KEY, KEY)).isEqualTo(ByteString.copyFromUtf8("after"));
    }
  }

  @Test
  @Tag("long")
  void readersAreUnaffectedByDefragmentation(@TempDir Path parent) throws Exception {
    Path store = parent.resolve("store");
    AtomicBoolean done = new AtomicBoolean();
    ExecutorService threads = Executors.newFixedThreadPool(3);
    try (SqliteBackend backend = new SqliteBackend(store)) {
      backend.put(Bucket.KEY, KEY, bytes("0"));
      Runnable reader =
          () -> {
            while (!done.get()) {
              int before = Integer.parseInt(backend.get(Bucket.KEY, KEY).toStringUtf8());
              assertThat(Integer.parseInt(contents(backend).substring("key=".length())))
                  .isGreaterThanOrEqualTo(before);
            }
          };
      var readers = List.of(threads.submit(reader), threads.submit(reader), threads.submit(reader));
      for (int i = 1; i <= 20; i++) {
        backend.put(Bucket.KEY, KEY, bytes(Integer.toString(i)));
        Path round = parent.resolve("round " + i);
        backend.defragment(round.resolve("new"), () -> replace(store, round));
      }
      done.set(true);
      for (Future<?> result : readers) {
        result.get();
      }
    } finally {
      done.set(true);
      threads.shutdown();
    }
  }

  private static void replace(Path current, Path parent) throws IOException {
    Files.move(current, parent.resolve("old"));
    Files.move(parent.resolve("new"), current);
  }

  @Test
  @DisabledOnOs(value = OS.WINDOWS, disabledReason = "needs a POSIX shell")
  @Tag("long")
  void recoversTheLastCommitAfterACrash() throws Exception {
    long seed = new SplittableRandom().nextLong();
    System.out.println("seed " + seed);
    SplittableRandom random = new SplittableRandom(seed);
    for (int round = 0; round < 3; round++) {
      Process writer = Batches.start(other, "");
      String last = "0";
      try (BufferedReader printed = writer.inputReader()) {
        for (int lines = 1 + random.nextInt(100); lines > 0; lines--) {
          last = printed.readLine();
        }
        writer.toHandle().destroyForcibly(); // leaves its output readable
        for (String line = printed.readLine(); line != null; line = printed.readLine()) {
          last = line;
        }
      }
      try (Backend backend = open(other)) {
        int count = Batches.count(backend);
        // The writer may have been killed between a commit and printing its number.
        assertThat(count - Integer.parseInt(last)).as("seed %d", seed).isBetween(0, 1);
        assertThat(Batches.state(backend)).as("seed %d", seed).isEqualTo(Batches.expected(count));
      }
    }
  }

  @Test
  @DisabledOnOs(value = OS.WINDOWS, disabledReason = "needs a POSIX shell")
  @Tag("long")
  void reportsAFullDiskAndKeepsTheLastCommit() throws Exception {
    Process writer = Batches.start(other, "ulimit -f 4096; ");
    List<String> printed;
    try (BufferedReader reader = writer.inputReader()) {
      printed = reader.lines().filter(line -> !line.contains("checkpoint of")).toList();
    }
    assertThat(writer.waitFor()).isZero();
    int end = printed.size();
    assertThat(printed.get(end - 2))
        .startsWith("store " + other.resolve("data.mdb") + ": ")
        .contains("bytes free");
    assertThat(printed.get(end - 1)).isEqualTo("readable");
    try (Backend backend = open(other)) {
      assertThat(Batches.count(backend)).isEqualTo(end - 2);
      assertThat(Batches.state(backend)).isEqualTo(Batches.expected(end - 2));
    }
  }

  @Test
  @DisabledOnOs(value = OS.WINDOWS, disabledReason = "relies on POSIX locks")
  @Tag("long")
  void commitsMoreThanTheHeapWithoutATemporaryDirectory() throws Exception {
    Process writer =
        new ProcessBuilder(
                Path.of(System.getProperty("java.home"), "bin", "java").toString(),
                "-Xmx64m",
                "-Djava.io.tmpdir=" + other.resolve("missing"),
                "-cp",
                System.getProperty("java.class.path"),
                LargeCommit.class.getName(),
                other.toString())
            .redirectErrorStream(true)
            .start();
    String output = new String(writer.getInputStream().readAllBytes(), UTF_8);
    assertThat(writer.waitFor()).as(output).isZero();
    assertThat(other.toFile().list()).containsExactly("data.mdb");
    assertThat(Files.size(other.resolve("data.mdb"))).isGreaterThan(100 << 20);
  }

  static final class LargeCommit {

    public static void main(String[] args) {
      try (Backend backend = new SqliteBackend(Path.of(args[0]))) {
        for (int i = 0; i < 1000; i++) {
          backend.put(Bucket.KEY, bytes("key " + i), ByteString.copyFrom(new byte[110_000]));
        }
        backend.commit();
      }
      assertThat(System.getProperty("org.sqlite.tmpdir")).isNull();
    }
  }

  @Test
  @Tag("long")
  void spilledWritesAreVisibleAndCommitAtomically() {
    for (boolean commit : List.of(false, true)) {
      try (Backend backend = open(other)) {
        List.of("a", "b", "c", "d").forEach(key -> backend.put(Bucket.KEY, bytes(key), bytes("1")));
        backend.commit();
        backend.delete(Bucket.KEY, bytes("a"));
        backend.put(Bucket.KEY, bytes("b"), ByteString.EMPTY);
        backend.put(Bucket.KEY, bytes("c"), bytes("2"));
        backend.put(Bucket.KEY, bytes("e"), bytes("2"));
        backend.put(Bucket.KEY, bytes("f"), bytes("2"));
        backend.put(Bucket.LEASE, KEY, ByteString.copyFrom(new byte[21 << 20]));
        assertThat(other).isDirectoryContaining("glob:**/spill-*");
        backend.put(Bucket.KEY, bytes("c"), bytes("3"));
        backend.delete(Bucket.KEY, bytes("e"));
        backend.delete(Bucket.LEASE, KEY);

        assertThat(contents(backend)).isEqualTo("b= c=3 d=1 f=2");
        assertThat(backend.get(Bucket.KEY, bytes("a"))).isNull();
        assertThat(backend.get(Bucket.KEY, bytes("b"))).isEqualTo(ByteString.EMPTY);
        assertThat(backend.get(Bucket.KEY, bytes("d"))).isEqualTo(bytes("1"));
        if (commit) {
          backend.commit();
          assertThat(other).isDirectoryNotContaining("glob:**/spill-*");
        }
      }
      assertThat(other.toFile().list()).containsExactly("data.mdb");
      try (Backend backend = open(other)) {
        assertThat(contents(backend)).isEqualTo(commit ? "b= c=3 d=1 f=2" : "a=1 b=1 c=1 d=1");
      }
    }
  }

  private static String contents(Backend backend) {
    return Batches.state(backend).stream()
        .map(entry -> entry.getKey().toStringUtf8() + "=" + entry.getValue().toStringUtf8())
        .collect(joining(" "));
  }

  private static ByteString bytes(String text) {
    return ByteString.copyFromUtf8(text);
  }

  @Test
  @DisabledOnOs(value = OS.WINDOWS, disabledReason = "needs POSIX permissions")
  void onlyTheOwnerCanReadItsFiles() throws IOException {
    try (Backend backend = open(other)) {
      backend.put(Bucket.KEY, KEY, KEY);
      backend.commit();
      // In particular, there is no -shm file, which SQLite would map into memory.
      assertThat(other.toFile().list()).containsExactlyInAnyOrder("data.mdb", "data.mdb-wal");
      for (String name : other.toFile().list()) {
        assertThat(Files.getPosixFilePermissions(other.resolve(name)))
            .isEqualTo(PosixFilePermissions.fromString("rw-------"));
      }
    }
  }

  @Test
  void reportsTheSizeInUse() throws IOException {
    try (Backend backend = open(other)) {
      backend.put(Bucket.KEY, KEY, ByteString.copyFrom(new byte[1_000_000]));
      backend.commit();
      Backend.Size full = backend.size();
      assertThat(full.total()).isEqualTo(Files.size(other.resolve("data.mdb")));
      assertThat(full.inUse()).isBetween(1_000_000L, full.total());
      backend.delete(Bucket.KEY, KEY);
      backend.commit();
      assertThat(backend.size().inUse()).isLessThan(100_000);
      assertThat(backend.size().total()).isGreaterThanOrEqualTo(full.total());
    }
  }

  @Test
  void aNewFileHasNoFreeSpace() throws IOException {
    try (Backend backend = open(other)) {
      assertThat(backend.size().inUse()).isEqualTo(Files.size(other.resolve("data.mdb")));
    }
  }

  @Test
  void refusesEmptyKeys() {
    try (Backend backend = open(other)) {
      assertThatIllegalArgumentException()
          .isThrownBy(() -> backend.put(Bucket.META, ByteString.EMPTY, KEY));
    }
  }

  @Test
  void rejectsAnInvalidFile() throws IOException {
    Files.write(other.resolve("data.mdb"), new byte[10_000]);
    assertThatExceptionOfType(BackendException.class)
        .isThrownBy(() -> open(other))
        .withMessageContaining(other.toString());
  }

  @Test
  void closingInvalidatesOpenViews() {
    Backend backend = open(other);
    backend.put(Bucket.KEY, KEY, KEY);
    backend.commit();
    Backend.View view = backend.view();
    backend.close();
    assertThatIllegalStateException()
        .isThrownBy(() -> view.scan(Bucket.KEY, KEY, null, (key, value) -> true))
        .withMessage("the store is closed: " + other);
    assertThatIllegalStateException().isThrownBy(() -> backend.get(Bucket.KEY, KEY));
    view.close();
    backend.close();
  }

  // A killed process may not have fsynced its last commit. A checkpoint fsyncs both files.
  @Test
  void checkpointsTheCommitsOfAKilledProcess(@TempDir Path killed) throws Exception {
    open(other).close();
    Path file = other.resolve(SqliteBackend.FILE_NAME);
    Path wal = killed.resolve(SqliteBackend.FILE_NAME + "-wal");
    try (Connection connection = DriverManager.getConnection("jdbc:sqlite:" + file);
        Statement statement = connection.createStatement()) {
      statement.execute("CREATE TABLE unused (x)");
      statement.execute("DROP TABLE unused");
      Files.copy(file, killed.resolve(SqliteBackend.FILE_NAME));
      Files.copy(Path.of(file + "-wal"), wal);
    }
    assertThat(wal).isNotEmptyFile();

    try (Backend backend = open(killed)) {
      assertThat(backend.get(Bucket.KEY, KEY)).isNull();
      assertThat(wal).isEmptyFile();
    }
  }
}
