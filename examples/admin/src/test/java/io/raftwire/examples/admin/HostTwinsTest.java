// Copyright 2026 The Raftwire Authors
// SPDX-License-Identifier: Apache-2.0
package io.raftwire.examples.admin;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.raftwire.raft.host.RaftHost;
import io.raftwire.raft.node.RaftNode;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;
import reactor.core.publisher.Flux;

/** Hosts with equal ids over HTTP: copies of a directory, and two deployments. */
@Tag("long")
@Timeout(120)
class HostTwinsTest {

  /** Founds group 1 with the given sum on hosts 1 to 3, at the URLs after an offset. */
  private static List<RaftHost<Long, Long, Lab.Sum>> deploy(Lab lab, int offset, long sum) {
    List<RaftHost<Long, Long, Lab.Sum>> hosts =
        IntStream.rangeClosed(1, 3)
            .mapToObj(
                id ->
                    lab.host(
                        id,
                        offset + id,
                        "host-" + (offset + id),
                        offset + 1,
                        offset + 2,
                        offset + 3))
            .toList();
    lab.init(offset + 1);
    lab.awaitCheck(offset + 1);
    hosts
        .get(0)
        .createGroup(1)
        .thenMany(Flux.fromIterable(hosts))
        .flatMap(host -> host.startGroup(1))
        .blockLast(Lab.PATIENCE);
    node(hosts.get(0)).propose(sum).block(Lab.PATIENCE);
    hosts.forEach(host -> assertSum(host, sum));
    return hosts;
  }

  private static RaftNode<Long, Long, Lab.Sum> node(RaftHost<Long, Long, Lab.Sum> host) {
    return host.replica(1).orElseThrow();
  }

  private static void assertSum(RaftHost<Long, Long, Lab.Sum> host, long expected) {
    assertThat(node(host).read(sum -> sum.sum).block(Lab.PATIENCE)).isEqualTo(expected);
  }

  private static void copy(Path from, Path to) throws IOException {
    try (Stream<Path> files = Files.walk(from)) {
      for (Path file : files.toList()) {
        Files.copy(file, to.resolve(from.relativize(file)));
      }
    }
  }

  @Test
  void aCopyOfARunningHostIsRefusedEvenAfterAMove(@TempDir Path root) throws Exception {
    try (Lab lab = new Lab(root, true)) {
      deploy(lab, 0, 100).get(2).stop().block(Lab.PATIENCE);
      lab.host(3, 4, "host-3", 1, 2, 3).stop().block(Lab.PATIENCE);
      copy(root.resolve("host-3"), root.resolve("copy"));
      RaftHost<Long, Long, Lab.Sum> original = lab.host(3, 4, "host-3", 1, 2, 3);

      assertThatThrownBy(() -> lab.host(3, 5, "copy", 1, 2, 3))
          .hasMessageContaining("is a copy of the directory of host 3")
          .hasMessageContaining(lab.url(4));
      assertSum(original, 100);
    }
  }

  @Test
  void aRestoredCopyDoesNotLockItsOriginalOut(@TempDir Path root) throws Exception {
    try (Lab lab = new Lab(root, false)) {
      deploy(lab, 0, 100).get(2).stop().block(Lab.PATIENCE);
      assertThat(
              lab.fails(
                  1,
                  "force-new-cluster",
                  "-y",
                  "--cluster",
                  lab.admin(1).cluster(),
                  root.resolve("host-3")))
          .contains("a majority of cluster", "is running", "--copy on a copy of the directory");
      assertThat(lab.forceCopy(root.resolve("host-3"), root.resolve("copy")))
          .contains("spare URL", "Leave the other members")
          .doesNotContain("empty directories");
      RaftHost<Long, Long, Lab.Sum> copy = lab.host(3, 4, "copy", 1, 2, 3);
      Lab.await(copy::isReady);
      assertThat(node(copy).propose(1L).block(Lab.PATIENCE)).isEqualTo(101);

      assertSum(lab.host(3, 3, "host-3", 1, 2, 3), 100);
    }
  }

  @Test
  void removingAHostSparesAnotherDeploymentAtAnOutdatedAddress(@TempDir Path root)
      throws Exception {
    try (Lab lab = new Lab(root, false)) {
      List<RaftHost<Long, Long, Lab.Sum>> production = deploy(lab, 0, 100);
      List<RaftHost<Long, Long, Lab.Sum>> test = deploy(lab, 10, 7000);
      production.get(1).stop().block(Lab.PATIENCE);
      test.get(1).stop().block(Lab.PATIENCE);
      lab.host(2, 2, "host-12", 11, 2, 13);

      lab.ok("host", "remove", "@1", "2", "-y", "--allow-fewer-replicas");

      Lab.await(() -> node(production.get(0)).status().members().all().size() == 2);
      assertThat(test.get(0).catalog().hosts()).hasSize(3);
      assertThat(node(test.get(0)).status().members().all()).hasSize(3);
    }
  }
}
