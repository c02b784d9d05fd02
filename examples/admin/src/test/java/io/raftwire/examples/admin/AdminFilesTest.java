// Copyright 2026 The Raftwire Authors
// SPDX-License-Identifier: Apache-2.0
package io.raftwire.examples.admin;

import static org.assertj.core.api.Assertions.assertThat;

import io.raftwire.MemberId;
import io.raftwire.PeerUrls;
import io.raftwire.raft.admin.RaftFiles;
import io.raftwire.raft.client.Codec;
import io.raftwire.raft.node.NodeStatus;
import io.raftwire.raft.node.RaftNode;
import io.raftwire.raft.node.SnapshotInfo;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Arrays;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;
import reactor.core.Disposable;
import reactor.core.publisher.Mono;
import tools.jackson.databind.JsonNode;

@Timeout(120)
class AdminFilesTest {

  /** Returns each path's modification time and content. */
  private static Map<Path, String> fingerprint(Path directory) throws IOException {
    Map<Path, String> found = new TreeMap<>();
    try (Stream<Path> paths = Files.walk(directory)) {
      for (Path path : paths.toList()) {
        found.put(
            path,
            Files.getLastModifiedTime(path)
                + " "
                + (Files.isDirectory(path) ? 0 : Arrays.hashCode(Files.readAllBytes(path))));
      }
    }
    return found;
  }

  private static void flip(Path file, int offset) throws IOException {
    byte[] bytes = Files.readAllBytes(file);
    bytes[Math.floorMod(offset, bytes.length)] ^= 1;
    Files.write(file, bytes);
  }

  @Test
  void wrongInputGetsAnErrorAndCreatesNothing(@TempDir Path root) throws Exception {
    try (Lab lab = new Lab(root, false)) {
      Path text = Files.writeString(root.resolve("text"), "this is not a backup");
      Path missing = root.resolve("missing");
      assertThat(lab.fails(2, "status")).contains("--url");
      assertThat(lab.fails(1, "inspect", missing)).contains("does not exist");
      assertThat(lab.fails(1, "force-new-cluster", root, "--cluster=1", "-y"))
          .contains("not a data directory");
      assertThat(lab.fails(1, "restore", text, missing)).contains("not a backup");
      assertThat(lab.fails(1, "restore", root, text)).contains("backup: " + root, "file");
      assertThat(lab.fails(1, "restore", text, text)).contains("directory: " + text);
      assertThat(lab.fails(2, "force-new-cluster", root, "-y")).contains("--cluster");
      assertThat(text).hasContent("this is not a backup");
      assertThat(root.toFile().list()).containsExactly("text");
    }
  }

  @Test
  @Tag("long")
  void readsWithoutChangingAndNamesTheDamage(@TempDir Path root) throws Exception {
    try (Lab lab = new Lab(root, false)) {
      RaftNode<Long, Long, Lab.Sum> node = lab.cluster(100, 1).get(0);
      SnapshotInfo snapshot = node.propose(1L).then(node.snapshot()).blockOptional().orElseThrow();
      node.membership()
          .addLearner(MemberId.of(2), PeerUrls.of(lab.url(2)))
          .then(node.propose("order-7", 5L))
          .block(Lab.PATIENCE);
      NodeStatus status = node.status();
      node.stop().block(Lab.PATIENCE);
      Path directory = lab.directory(1);
      Files.delete(directory.resolve("raft.lock"));
      Files.createDirectory(snapshot.path().resolve("../../incomplete.tmp").normalize());
      Map<Path, String> before = fingerprint(directory);

      JsonNode group = lab.json("inspect", directory).at("/groups/0");
      assertThat(group.get("lastIndex").asLong()).isEqualTo(status.commitIndex());
      assertThat(group.get("commitIndex").asLong())
          .isBetween(snapshot.index(), status.commitIndex());
      assertThat(group.get("lastTerm").asLong()).isEqualTo(status.term());
      assertThat(group.get("snapshots")).hasToString("[" + snapshot.index() + "]");
      assertThat(group.findValuesAsString("role")).containsExactly("voter", "learner");
      assertThat(lab.ok("verify", directory)).contains("intact");
      assertThat(lab.ok("dump", directory))
          .contains("AddLearnerNode 2 " + lab.url(2), "request id order-7");
      JsonNode last = lab.json("dump", directory, "--from", status.commitIndex());
      assertThat(last.get("data").binaryValue()).isEqualTo(Codec.LONG.encode(5L).toByteArray());
      assertThat(fingerprint(directory)).isEqualTo(before);

      for (Path file :
          List.of(
              snapshot.path(),
              directory.resolve("log/0000000000000001.seg"),
              directory.resolve("raft.identity"))) {
        flip(file, 40);
        assertThat(lab.fails(1, "verify", directory)).contains(file + " is damaged");
        assertThat(
                lab.fails(
                    1,
                    "force-new-cluster",
                    directory,
                    "--cluster=" + group.get("cluster").asString(),
                    "-y"))
            .contains("is damaged");
        flip(file, 40);
      }
    }
  }

  @Test
  @Tag("long")
  void readsBesideAMemberThatWrites(@TempDir Path root) throws Exception {
    try (Lab lab = new Lab(root, false)) {
      RaftNode<Long, Long, Lab.Sum> node = lab.cluster(0, 1).get(0);
      Disposable load = Mono.defer(() -> node.propose(1L)).repeat().subscribe();
      try {
        for (int i = 0; i < 30; i++) {
          long committed = node.status().commitIndex();
          assertThat(RaftFiles.verify(lab.directory(1)).groups().get(0).lastIndex())
              .isGreaterThanOrEqualTo(committed);
        }
      } finally {
        load.dispose();
      }
    }
  }

  @Test
  @Tag("long")
  void preparesARestoreAndAForcedCluster(@TempDir Path root) throws Exception {
    try (Lab lab = new Lab(root, false)) {
      RaftNode<Long, Long, Lab.Sum> node = lab.cluster(100, 1).get(0);
      Path file = root.resolve("backup");
      node.propose(7L).then(node.backup(file)).block(Lab.PATIENCE);
      String ended = "--cluster=" + lab.admin(1).cluster();
      assertThat(lab.fails(1, "restore", file, lab.directory(1))).contains("in use");
      assertThat(lab.fails(1, "force-new-cluster", ended, lab.directory(1), "-y"))
          .contains("is running");
      assertThat(lab.fails(1, "force-new-cluster", ended, lab.directory(1), "-y", "--copy"))
          .contains("in use");
      node.stop().block(Lab.PATIENCE);
      assertThat(lab.fails(1, "restore", file, lab.directory(1))).contains("belongs to cluster");

      lab.fails(3, "force-new-cluster", ended, lab.directory(1));
      assertThat(lab.json("inspect", lab.directory(1)).get("forcePending").asBoolean()).isFalse();
      lab.ok("force-new-cluster", ended, lab.directory(1), "-y");
      assertThat(lab.fails(1, "force-new-cluster", ended, lab.directory(1), "-y"))
          .contains("the one to end");
      assertThat(lab.json("inspect", lab.directory(1)).get("forcePending").asBoolean()).isTrue();

      lab.ok("restore", file, lab.directory(2));
      assertThat(lab.directory(2).resolve("raft.backup")).hasSameBinaryContentAs(file);
      assertThat(lab.json("verify", lab.directory(2)).get("restorePending").asBoolean()).isTrue();
      assertThat(lab.fails(1, "force-new-cluster", ended, lab.directory(2), "-y"))
          .contains("no cluster");

      flip(file, -1);
      assertThat(lab.fails(1, "verify", file)).contains("checksum of group 0");
      lab.fails(1, "restore", file, lab.directory(3));
      assertThat(lab.directory(3)).doesNotExist();
    }
  }
}
