// Copyright 2026 The Raftwire Authors
// SPDX-License-Identifier: Apache-2.0
package io.raftwire.examples.admin;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.raftwire.raft.host.RaftHost;
import io.raftwire.raft.node.RaftNode;
import java.nio.file.Path;
import java.util.Set;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;
import reactor.core.publisher.Mono;

/** Follows the error of a member whose state machine has failed at a command. */
@Tag("long")
@Timeout(300)
class AdminSkipTest {

  @TempDir private Path dir;

  /** Makes a sum of 5 overflow, and returns the arguments that the error advises. */
  private static Object[] overflow(RaftNode<Long, Long, Lab.Sum> node) {
    String message =
        node.propose(5L)
            .then(node.propose("big", Long.MAX_VALUE))
            .onErrorComplete()
            .then(node.onTermination())
            .cast(String.class)
            .onErrorResume(e -> Mono.just(String.valueOf(e.getMessage())))
            .blockOptional(Lab.PATIENCE)
            .orElseThrow();
    Matcher advice = Pattern.compile("\"raftwire-admin (\\S+) (.*?) (--.*)\"").matcher(message);
    assertThat(advice.find()).as(message).isTrue();
    String options = advice.group(3).replace(' ', '\n');
    return String.join("\n", advice.group(1), advice.group(2), options, "--yes").lines().toArray();
  }

  private static void assertSkipped(RaftNode<Long, Long, Lab.Sum> node) {
    assertThatThrownBy(() -> node.propose("big", Long.MAX_VALUE).block(Lab.PATIENCE))
        .hasMessageContaining("an operator has skipped the command");
    assertThat(node.propose(1L).block(Lab.PATIENCE)).isEqualTo(6);
  }

  @Test
  void aNodeContinuesAfterTheAdvisedCommand() throws Exception {
    try (Lab lab = new Lab(dir, false)) {
      lab.ok(overflow(lab.cluster(0, 1).get(0)));

      assertSkipped(lab.cluster(0, 1).get(0));
    }
  }

  @Test
  void aGroupContinuesAfterTheAdvisedCommand() throws Exception {
    try (Lab lab = new Lab(dir, false)) {
      RaftHost<Long, Long, Lab.Sum> host = lab.host(1, 1, "host", 1);
      host.found().block(Lab.PATIENCE);
      Lab.await(host::isReady);
      host.createGroup(7, Set.of(host.id())).block(Lab.PATIENCE);
      Object[] advice = overflow(host.startGroup(7).blockOptional(Lab.PATIENCE).orElseThrow());
      host.stop().block(Lab.PATIENCE);

      lab.ok(advice);

      assertSkipped(
          lab.host(1, 1, "host", 1).startGroup(7).blockOptional(Lab.PATIENCE).orElseThrow());
    }
  }
}
