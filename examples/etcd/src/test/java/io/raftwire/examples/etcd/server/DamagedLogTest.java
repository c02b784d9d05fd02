// Copyright 2026 The Raftwire Authors
// SPDX-License-Identifier: Apache-2.0
package io.raftwire.examples.etcd.server;

import static io.raftwire.examples.etcd.server.Members.SOON;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.micrometer.core.instrument.simple.SimpleMeterRegistry;
import io.raftwire.RaftwireException;
import io.raftwire.internal.file.DurableFiles;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Arrays;
import java.util.List;
import java.util.stream.Stream;
import org.assertj.core.api.AbstractThrowableAssert;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** A member that has lost what it acknowledged must not take part again. */
@Tag("long")
class DamagedLogTest {

  @TempDir private Path directory;
  private Members members;

  @BeforeEach
  void configure() {
    members = new Members(directory, "a");
  }

  @AfterEach
  void stop() {
    members.close();
  }

  private void fillAndStop(int keys) {
    members.start("a");
    for (int i = 0; i < keys; i++) {
      members.put("a", "key", "value-" + i);
    }
    members.stop("a");
  }

  private Path segment() throws IOException {
    try (Stream<Path> files = Files.list(directory.resolve("a/log"))) {
      return files.sorted().findFirst().orElseThrow();
    }
  }

  /** Returns the middle of a segment's records, which are followed by zeros. */
  private static int middle(byte[] bytes) {
    int end = bytes.length;
    while (bytes[end - 1] == 0) {
      end--;
    }
    return end / 2;
  }

  private AbstractThrowableAssert<?, ?> assertRefused() {
    return assertThatThrownBy(() -> members.start("a"))
        .isInstanceOf(RaftwireException.class)
        .hasMessageFindingMatch("[Rr]emove");
  }

  @Test
  void deletedLogIsRefused() throws IOException {
    fillAndStop(1);
    DurableFiles.deleteRecursively(directory.resolve("a/log"));

    assertRefused().hasMessageContaining(directory.resolve("a/log").toString());
  }

  @Test
  void truncatedLogIsRefused() throws IOException {
    fillAndStop(10);
    Path segment = segment();
    byte[] bytes = Files.readAllBytes(segment);
    Files.write(segment, Arrays.copyOf(bytes, middle(bytes)));

    assertRefused().hasMessageContaining(segment.toString());
  }

  @Test
  void flippedBitIsRefused() throws IOException {
    fillAndStop(10);
    Path segment = segment();
    byte[] bytes = Files.readAllBytes(segment);
    bytes[middle(bytes)] ^= 1;
    Files.write(segment, bytes);

    assertRefused().hasMessageContaining(segment.toString()).hasMessageContaining("offset");
  }

  @Test
  void damagedIdentityIsRefused() throws IOException {
    fillAndStop(1);
    Path file = directory.resolve("a/raft.identity");
    byte[] bytes = Files.readAllBytes(file);
    bytes[bytes.length / 2] ^= 1;
    for (byte[] damaged : List.of(new byte[0], Arrays.copyOf(bytes, 5), bytes)) {
      Files.write(file, damaged);
      assertThatThrownBy(() -> members.start("a"))
          .hasMessageContaining(file + " is damaged")
          .hasMessageContaining("Remove the member");
    }
  }

  @Test
  void interruptedMigrationWithoutEtcdsDataIsRefused() throws IOException {
    fillAndStop(1);
    Files.createFile(directory.resolve("a/migration-incomplete"));

    assertThatThrownBy(() -> members.start("a"))
        .hasMessageContaining(directory.resolve("a/member") + " is missing");
  }

  @Test
  void refusedMemberLeavesNoMeters() throws IOException {
    fillAndStop(1);
    Files.writeString(directory.resolve("a/store/data.mdb"), "damaged".repeat(1000));
    SimpleMeterRegistry registry = new SimpleMeterRegistry();

    assertThatThrownBy(() -> members.create(members.config("a").meters(registry)))
        .hasMessageContaining("is damaged");
    assertThat(registry.getMeters()).isEmpty();
  }

  @Test
  void directoryIsLockedFromCreationUntilStop() {
    members.create(members.config("a"));
    assertThatThrownBy(() -> members.start("a"))
        .hasMessageContaining("(expected: one that no other member is using)");
    members.stop("a");
    members.start("a");
  }

  @Test
  void storeWithoutAnyOfTheNodesFilesIsRefused() throws IOException {
    fillAndStop(1);
    DurableFiles.deleteRecursively(directory.resolve("a/log"));
    Files.delete(directory.resolve("a/raft.identity"));

    assertRefused();
  }

  @Test
  void deletedStoreIsRefusedOnceTheLogIsCompacted() throws IOException {
    fillAndStop(120);
    DurableFiles.deleteRecursively(directory.resolve("a/store"));

    assertRefused().hasMessageContaining("store");
  }

  @Test
  void wipedMemberTerminates() throws IOException {
    members.add("b");
    members.add("c");
    members.withLongElectionTimeout(); // Only this leader knows what the member has acknowledged.
    members.start("a", "b", "c");
    String wiped = members.leader().equals("a") ? "b" : "a";
    members.put(wiped, "key", "value");
    members.stop(wiped);
    DurableFiles.deleteRecursively(directory.resolve(wiped));

    assertThatThrownBy(() -> members.start(wiped))
        .hasMessageContaining("has already been bootstrapped");
    assertThatThrownBy(() -> members.start(members.config(wiped).existing(true)).block(SOON))
        .isInstanceOf(RaftwireException.class)
        .hasMessageFindingMatch("[Rr]emove");
  }
}
