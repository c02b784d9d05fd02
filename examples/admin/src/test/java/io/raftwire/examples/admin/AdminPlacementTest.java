// Copyright 2026 The Raftwire Authors
// SPDX-License-Identifier: Apache-2.0
package io.raftwire.examples.admin;

import static org.assertj.core.api.Assertions.assertThat;

import io.raftwire.MemberId;
import io.raftwire.raft.catalog.GroupHealth;
import io.raftwire.raft.host.RaftHost;
import java.io.PrintWriter;
import java.io.StringReader;
import java.io.StringWriter;
import java.io.Writer;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;
import tools.jackson.databind.JsonNode;

@Tag("long")
@Timeout(120)
class AdminPlacementTest {

  /** Three of the five hosts share a zone, so two of them are learners of the catalog. */
  @Test
  void showsZonesMovesAndObstaclesAndCancelsARemoval(@TempDir Path root) throws Exception {
    try (Lab lab = new Lab(root, false)) {
      List<RaftHost<Long, Long, Lab.Sum>> hosts = new ArrayList<>();
      for (String zone : List.of("a", "a", "a", "b", "c")) {
        int id = hosts.size() + 1;
        lab.hostSettings = builder -> builder.zone(zone);
        hosts.add(lab.host(id, id, "host-" + id, 1, 2, 3, 4, 5));
      }
      lab.init(1);
      lab.awaitCheck(1);
      assertThat(lab.fails(2, "group", "create", "@1", "5-0")).contains("0-99");
      lab.ok("group", "create", "@1", "0-5");
      lab.awaitCheck(1);
      lab.awaitCheck(3);
      JsonNode rows = lab.json("status", "@3").get("hosts");
      assertThat(rows.findValuesAsString("zone")).containsExactly("a", "a", "a", "b", "c");
      assertThat(rows.findValuesAsString("replicas")).containsExactly("2", "2", "2", "6", "6");
      assertThat(rows.findValuesAsString("catalog"))
          .containsExactly("voter", "learner", "learner", "voter", "voter");

      hosts.get(2).createGroup(6, Set.of(MemberId.of(2), MemberId.of(3), MemberId.of(4))).block();
      assertThat(lab.json("groups", "@3").get("groups").findValuesAsString("pinned"))
          .containsExactly("false", "false", "false", "false", "false", "false", "true");
      lab.awaitProblems(3, "groups that would stop with zone a: 6");
      hosts.get(2).stopGroup(6).then(hosts.get(3).stopGroup(6)).block(Lab.PATIENCE);
      lab.awaitProblems(1, "groups that have stopped: 6");

      StringWriter err = new StringWriter();
      String[] remove = {"host", "remove", "--url", lab.url(1), "2", "-y"};
      CompletableFuture<Integer> removal =
          CompletableFuture.supplyAsync(
              () ->
                  AdminTool.run(
                      new StringReader(""),
                      new PrintWriter(Writer.nullWriter()),
                      new PrintWriter(err),
                      remove),
              task -> new Thread(task).start());
      Lab.await(
          () ->
              err.toString()
                  .contains("replicas left on host 2: 1; groups 6: the group has no quorum"));
      assertThat(lab.json("status", "@1").at("/moves/0").toString())
          .contains(
              "\"group\":6,\"from\":\"2\",\"to\":null,\"cause\":\"removal\",\"move\":\"waiting\"");
      assertThat(lab.ok("status", "@1")).contains("OBSTACLE", "no quorum", "host cancel-removal");

      lab.ok("host", "cancel-removal", "@3", lab.url(2));
      assertThat(removal.get()).isEqualTo(1);
      assertThat(err.toString()).contains("cancelled");
      hosts.get(2).startGroup(6).then(hosts.get(3).startGroup(6)).block(Lab.PATIENCE);
      lab.ok("group", "unpin", "@1", "6");
      lab.awaitCheck(1);
      JsonNode group = lab.json("groups", "@1").at("/groups/6");
      assertThat(group.get("pinned").asBoolean()).isFalse();
      assertThat(group.get("voters").toString()).contains("4", "5");
    }
  }

  /** The removal could not end, and its host would be left without replicas in the meantime. */
  @Test
  void refusesToRemoveAHostWhoseVoteIsNeeded(@TempDir Path root) throws Exception {
    try (Lab lab = new Lab(root, false)) {
      List<RaftHost<Long, Long, Lab.Sum>> hosts = new ArrayList<>();
      for (int id = 1; id <= 5; id++) {
        hosts.add(lab.host(id, id, "host-" + id, 1, 2, 3, 4, 5));
      }
      lab.init(1);
      lab.awaitCheck(1);
      hosts.get(0).createGroup(4, Set.of(MemberId.of(4))).block(Lab.PATIENCE);
      hosts.get(0).createGroup(5, Set.of(MemberId.of(5))).block(Lab.PATIENCE);
      hosts.get(3).kill().then(hosts.get(4).kill()).block(Lab.PATIENCE);
      Lab.await(
          () ->
              hosts.get(0).catalog().placements().values().stream()
                  .allMatch(group -> group.health() == GroupHealth.STOPPED));

      assertThat(lab.fails(1, "host", "remove", "@1", "3", "-y")).contains("would lose the quorum");

      lab.ok("host", "cancel-removal", "@1", "3");
    }
  }
}
