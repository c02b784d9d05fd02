// Copyright 2026 The Raftwire Authors
// SPDX-License-Identifier: Apache-2.0
package io.raftwire.examples.admin;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.assertj.core.api.Assertions.catchThrowable;

import io.raftwire.MemberId;
import io.raftwire.MemberRemovedException;
import io.raftwire.raft.host.RaftHost;
import io.raftwire.raft.node.BackupInfo;
import io.raftwire.raft.node.Members;
import io.raftwire.raft.node.RaftNode;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Arrays;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.TreeMap;
import java.util.stream.Collectors;
import java.util.stream.LongStream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;
import reactor.core.publisher.Flux;
import tools.jackson.databind.JsonNode;

@Tag("long")
@Timeout(120)
class AdminHostTest {

  private final Map<Integer, RaftHost<Long, Long, Lab.Sum>> hosts = new TreeMap<>();

  private RaftHost<Long, Long, Lab.Sum> host(int id) {
    return Objects.requireNonNull(hosts.get(id));
  }

  private RaftNode<Long, Long, Lab.Sum> node(int host, long group) {
    return host(host).replica(group).orElseThrow();
  }

  /** Starts hosts and founds their cluster. */
  private void deploy(Lab lab, int... ids) {
    Arrays.stream(ids).forEach(id -> hosts.put(id, lab.host(id, id, "host-" + id, ids)));
    lab.init(ids[0]);
    Lab.await(() -> hosts.values().stream().allMatch(RaftHost::isReady));
  }

  private void join(Lab lab, int id) {
    hosts.put(id, lab.host(id, id, "host-" + id, 1, 2, 3));
    Lab.await(host(id)::isReady);
  }

  /** Creates groups whose sums are their ids. */
  private void create(long from, long to, int... ids) {
    Set<MemberId> places = Arrays.stream(ids).mapToObj(MemberId::of).collect(Collectors.toSet());
    Flux.fromStream(LongStream.rangeClosed(from, to).boxed())
        .flatMap(
            group -> host(ids[0]).createGroup(group, places).flatMap(node -> node.propose(group)))
        .blockLast(Lab.PATIENCE);
  }

  @Test
  void aReplicaThatDiffersIsNamedAndThenRebuiltOrAccepted(@TempDir Path root) throws Exception {
    try (Lab lab = new Lab(root, false)) {
      deploy(lab, 1, 2, 3);
      create(7, 9, 1, 2, 3);
      for (long group : List.of(7L, 8L)) {
        node(3, group).read(sum -> sum.sum += 100).block(Lab.PATIENCE);
        node(1, group).propose(1L).block(Lab.PATIENCE);
      }

      Lab.await(
          () -> lab.run("", "status", "@1").out().contains("group 8 on host 3 serves nothing"));
      Lab.await(
          () -> lab.run("", "status", "@1").out().contains("group 7 on host 3 serves nothing"));
      assertThat(host(3).isReady()).isTrue();
      assertThat(node(3, 9).read(sum -> sum.sum).block(Lab.PATIENCE)).isEqualTo(9);
      assertThat(host(3).group(7).propose(0L).block(Lab.PATIENCE)).isEqualTo(8);

      lab.ok("group", "remove-replica", "--yes", "@1", 7, lab.url(3));
      lab.ok("group", "add-replica", "@1", 7, lab.url(3));
      lab.ok("group", "unpin", "@1", 7);
      assertThat(node(3, 7).read(sum -> sum.sum).block(Lab.PATIENCE)).isEqualTo(8);

      assertThat(lab.fails(1, "accept-state", "--yes", "@1")).contains("none has diverged");
      lab.ok("accept-state", "--yes", "@3");
      Lab.await(() -> node(3, 8).status().ready() && !node(1, 8).status().ready());
      assertThat(host(1).group(8).propose(0L).block(Lab.PATIENCE)).isEqualTo(109);
    }
  }

  private void awaitVoters(int host, long group, long... expected) {
    Lab.await(
        () -> {
          Members members =
              host(host).replica(group).map(node -> node.status().members()).orElse(Members.NONE);
          return members.learners().isEmpty()
              && Arrays.equals(
                  members.voters().stream()
                      .mapToLong(id -> RaftHost.hostOf(id).value())
                      .sorted()
                      .toArray(),
                  expected);
        });
    assertThat(node(host, group).read(sum -> sum.sum).block(Lab.PATIENCE)).isEqualTo(group);
  }

  @ParameterizedTest
  @ValueSource(booleans = {false, true})
  void anyHostListsAndChangesTheGroupsOfAllHosts(boolean tls, @TempDir Path root) throws Exception {
    try (Lab lab = new Lab(root, tls)) {
      deploy(lab, 1, 2, 3, 4);
      create(1, 2, 1, 2, 3);
      create(3, 3, 2, 3, 4);
      create(4, 4, 1, 2, 4);
      assertThat(lab.fails(1, "member", "list", "@1")).contains("--group");
      assertThat(lab.fails(1, "member", "remove", "@1", "--group=-2", "2", "-y"))
          .contains("group: -2");
      assertThatThrownBy(lab.admin(1).remove(MemberId.of(2))::block)
          .hasMessageContaining("group: none");
      assertThat(lab.fails(1, "member", "remove", "@1", "--group=1", "2", "-y"))
          .contains("Replica");
      assertThat(lab.fails(1, "status", "@1", "--group=3")).contains("group: 3");
      lab.awaitCheck(1);
      lab.ok("transfer-leadership", "@1", "--group=2", lab.url(2));
      Lab.await(() -> lab.run("", "status", "@1", "--group=2", "--check").code() == 0);
      JsonNode groups = lab.json("groups", "@1").get("groups");
      assertThat(groups.findValuesAsString("group")).containsExactly("1", "2", "3", "4");
      assertThat(groups.at("/1/leader").asString()).isEqualTo("2");
      assertThat(groups.at("/1/maxLag").isNumber()).isTrue();
      assertThat(groups.at("/2/voters")).hasToString("[\"2\",\"3\",\"4\"]");
      assertThat(groups.at("/2/here").isNull()).isTrue();
      Path file = root.resolve("backup");
      assertThat(lab.json("backup", "@1", "--group=4,3", file).findValuesAsString("group"))
          .containsExactly("3", "4");
      assertThat(lab.json("backup", "@1", file, "-y").findValuesAsString("group"))
          .containsExactly("1", "2", "3", "4");

      assertThat(lab.fails(1, "group", "move-replica", "@1", "9", "2", "1")).contains("group: 9");
      assertThat(lab.fails(1, "group", "add-replica", "@1", "3", "abc")).contains("host: abc");
      lab.ok("group", "add-replica", "@1", "3", lab.url(1));
      awaitVoters(1, 3, 1, 2, 3, 4);
      lab.fails(3, "group", "remove-replica", "@1", "3", "1");
      lab.ok("group", "remove-replica", "@1", "3", "1", "-y");
      awaitVoters(2, 3, 2, 3, 4);
      lab.ok("group", "move-replica", "@1", "2", "1", "4");
      awaitVoters(4, 2, 2, 3, 4);

      host(3).kill().block(Lab.PATIENCE);
      join(lab, 5);
      lab.ok("host", "replace", "@1", "3", lab.url(5), "-y");
      awaitVoters(5, 1, 1, 2, 5);
      awaitVoters(5, 3, 2, 4, 5);
      assertThat(host(5).catalog().storedGroups()).containsExactly(1L, 2L, 3L);

      lab.fails(3, "host", "remove", "@4", "4");
      lab.ok("host", "remove", "@4", "4", "-y");
      awaitVoters(5, 3, 1, 2, 5);
      awaitVoters(1, 4, 1, 2, 5);
      lab.ok("host", "remove", "@1", "4", "-y");
      assertThat(lab.ok("host", "remove", "@1", lab.url(4), "-y")).contains("Removed host 4.");
      assertThat(lab.fails(1, "host", "remove", "@1", lab.url(9), "-y")).contains("id or URL");
      lab.ok("group", "delete", "@1", "4", "-y");
      lab.awaitCheck(1);
      JsonNode status = lab.json("status", "@1");
      assertThat(status.get("hosts").findValuesAsString("id")).containsExactly("1", "2", "5");
      assertThat(status.get("groups").asInt()).isEqualTo(3);
    }
  }

  @Test
  void aRemovedHostJoinsAfterTheCommandThatItsErrorNames(@TempDir Path root) throws Exception {
    try (Lab lab = new Lab(root, false)) {
      deploy(lab, 1, 2, 3, 4);
      lab.ok("host", "remove", "@1", "4", "-y");
      host(4).kill().block(Lab.PATIENCE);

      // The host has a given id, which stays out at any URL.
      Throwable refusal =
          catchThrowable(
              () -> lab.host(4, 9, "empty", 1, 2, 3).onTermination().block(Lab.PATIENCE));
      assertThat(refusal).isInstanceOf(MemberRemovedException.class);
      String command = refusal.toString().replaceFirst(".*\"raftwire-admin (.*)\".*", "$1 @1");
      lab.ok((Object[]) command.split(" ", -1));

      Lab.await(lab.host(4, 9, "empty", 1, 2, 3)::isReady);
      lab.awaitCheck(1);
    }
  }

  @Test
  void theCheckFailsWhileAnotherHostIsDown(@TempDir Path root) throws Exception {
    try (Lab lab = new Lab(root, false)) {
      deploy(lab, 1, 2, 3);
      create(1, 2, 1, 2, 3);
      lab.awaitCheck(1);
      Lab.await(() -> lab.json("status", "@1").get("atRisk").isEmpty());

      host(3).stop().block(Lab.PATIENCE);
      lab.fails(4, "status", "@1", "--check");
      assertThat(lab.json("status", "@1").at("/hosts/2/state").asString()).isEqualTo("down");
      Lab.await(() -> lab.json("status", "@1").get("atRisk").toString().equals("[1,2]"));

      join(lab, 3);
      lab.awaitCheck(1);
      host(3).stopGroup(2).block(Lab.PATIENCE);
      lab.fails(4, "status", "@1", "--check");
      lab.awaitProblems(1, "host 3 has no ready voter of group 2", "groups that are at risk: 2");
      assertThat(lab.json("status", "@1").at("/hosts/2/state").asString()).isEqualTo("ready");

      host(2).stopGroup(2).block(Lab.PATIENCE);
      for (int id = 1; id <= 3; id++) {
        lab.awaitProblems(id, "groups that have stopped: 2");
      }
      assertThat(lab.json("status", "@1").get("stopped")).hasToString("[2]");
      assertThat(lab.json("status", "@1").get("atRisk")).isEmpty();
    }
  }

  @Test
  void theCheckFailsAfterARemovalThatFindsNoFreeHost(@TempDir Path root) throws Exception {
    try (Lab lab = new Lab(root, false)) {
      deploy(lab, 1, 2, 3, 4, 5);
      create(1, 1, 1, 2, 3, 4, 5);
      create(2, 2, 3, 4, 5);
      lab.awaitCheck(1);

      assertThat(lab.fails(1, "host", "remove", "@1", "5", "-y"))
          .contains("--allow-fewer-replicas");
      lab.ok("host", "remove", "@1", "5", "-y", "--allow-fewer-replicas");

      lab.awaitProblems(2, "groups that lack a replica: 1");
      join(lab, 6);
      lab.awaitCheck(6);
    }
  }

  @ParameterizedTest
  @ValueSource(ints = {3, 7})
  void anEmptyHostReplacesNoBackupAndGetsItsReplicasBack(int id, @TempDir Path root)
      throws Exception {
    try (Lab lab = new Lab(root, false)) {
      deploy(lab, 1, 2, 3);
      Path file = Files.writeString(root.resolve("nightly"), "earlier");
      assertThat(lab.fails(1, "backup", "@3", file, "-y")).contains("groups: none");
      assertThat(file).hasContent("earlier");
      create(1, 5, 1, 2, 3);
      lab.awaitCheck(3);
      lab.ok("backup", "@3", file, "-y");

      host(3).kill().block(Lab.PATIENCE);
      hosts.put(id, lab.host(id, 3, "empty", 1, 2, 3));
      assertThat(lab.fails(1, "host", "replace", "@1", "abc123", "2", "-y"))
          .contains("host: abc123");
      assertThatThrownBy(lab.admin(1).removeHost(MemberId.parse("abc123"))::block)
          .hasMessageContaining("host: abc123");
      // At each step of the host's return, a backup either fails or is complete.
      do {
        lab.run("", "backup", "@3", file, "-y");
        assertThat(BackupInfo.verify(file).indexes()).hasSize(5);
      } while (lab.run("", "status", "@1", "--check").code() != 0);

      for (long group = 1; group <= 5; group++) {
        assertThat(node(id, group).status().members().voters()).contains(node(id, group).id());
        awaitVoters(id, group, 1, 2, id);
      }
    }
  }

  @Test
  void forcingAGroupNamesItsClusterAndWorksOnce(@TempDir Path root) throws Exception {
    try (Lab lab = new Lab(root, false)) {
      deploy(lab, 1, 2, 3);
      create(1, 1, 1, 3);
      host(3).kill().block(Lab.PATIENCE);
      String ended = lab.json("groups", "@1").at("/groups/0/cluster").asString();

      assertThat(lab.fails(1, "group", "force", "@1", "1", "--cluster=abc", "-y")).contains(ended);
      lab.ok("group", "force", "@1", "1", "--cluster", ended, "-y");
      assertThat(lab.fails(1, "group", "force", "@1", "1", "--cluster", ended, "-y"))
          .contains("cluster id: " + ended);
      awaitVoters(2, 1, 1, 2);
    }
  }

  @Test
  void forcingAllGroupsNamesThoseWithoutASurvivor(@TempDir Path root) throws Exception {
    try (Lab lab = new Lab(root, false)) {
      deploy(lab, 1, 2, 3);
      create(1, 1, 1, 3);
      create(2, 2, 3);
      assertThat(lab.ok("group", "force-all", "@2", "-y")).contains("Forced 0 groups");
      host(3).kill().block(Lab.PATIENCE);

      assertThat(lab.fails(1, "group", "force-all", "@2", "-y"))
          .contains("groups [2]: no replica has survived");

      awaitVoters(2, 1, 1, 2);
      assertThat(lab.run("", "status", "@1", "--check").code()).isEqualTo(4);
    }
  }

  @Test
  void forcingAllGroupsNamesTheCommandForAStoppedCatalog(@TempDir Path root) throws Exception {
    try (Lab lab = new Lab(root, false)) {
      lab.hostSettings = builder -> builder.requestTimeout(Duration.ofSeconds(5));
      deploy(lab, 1, 2, 3);
      host(2).kill().then(host(3).kill()).block(Lab.PATIENCE);
      Lab.await(() -> lab.admin(1).members().block(Lab.PATIENCE).leader().isEmpty());

      assertThat(lab.fails(1, "group", "force-all", "@1", "-y"))
          .contains("host force --cluster " + lab.admin(1).cluster());

      String ended = "--cluster=" + lab.admin(1).cluster();
      assertThat(lab.fails(2, "host", "force", "@1", ended, "-y")).contains("SURVIVOR");
      lab.ok("host", "force", "@1", ended, lab.url(1), "-y");
      lab.ok("group", "force-all", "@1", "-y");
    }
  }

  @Test
  void listsAndBacksUpMoreGroupsThanOnePageHas(@TempDir Path root) throws Exception {
    try (Lab lab = new Lab(root, false)) {
      deploy(lab, 1);
      create(0, 259, 1);
      Path file = root.resolve("backup");
      List<String> all = LongStream.range(0, 260).mapToObj(Long::toString).toList();
      assertThat(lab.json("backup", "@1", file).findValuesAsString("group")).isEqualTo(all);
      host(1).stopGroup(258).block(Lab.PATIENCE);
      JsonNode groups = lab.json("groups", "@1").get("groups");
      assertThat(groups.findValuesAsString("group")).isEqualTo(all);
      assertThat(groups.at("/258/here").asString()).isEqualTo("not running");
      assertThat(lab.fails(1, "backup", "@1", file, "-y")).contains("groups [258]");
      assertThat(lab.json("verify", root.resolve("host-1")).findValuesAsString("group"))
          .isEqualTo(all);
      assertThat(lab.ok("dump", root.resolve("host-1"))).doesNotContain("group -");
      assertThat(lab.ok("dump", root.resolve("host-1"), "--group=7").lines())
          .isNotEmpty()
          .allMatch(line -> line.startsWith("group 7 "));
    }
  }

  @Test
  void theCheckFailsUntilTheOmittedGroupsAreRestoredOrDeleted(@TempDir Path root) throws Exception {
    try (Lab lab = new Lab(root, false)) {
      deploy(lab, 1, 2, 3, 4, 5);
      create(1, 3, 1, 2, 3);
      create(4, 6, 3, 4, 5);
      lab.ok("backup", "@1", root.resolve("all"));
      lab.ok("group", "delete", "@1", "6", "-y");
      lab.ok("backup", "@1", "--group=4", root.resolve("some"));
      hosts.values().forEach(host -> host.kill().block(Lab.PATIENCE));

      lab.ok("restore", root.resolve("some"), root.resolve("new-1"));
      for (int id = 1; id <= 3; id++) {
        hosts.put(id, lab.host(id, id, "new-" + id, 1, 2, 3));
      }
      lab.awaitProblems(
          2,
          "groups that have yet to be restored: 1, 2, 3, 5; if a restore is running, wait, and enlarge the volume if it lacks space; otherwise run \"group restore\" with a backup that has them; use \"group delete\" only for groups that no backup has");
      lab.fails(4, "status", "@2", "--check");
      lab.ok("group", "delete", "@2", "1,2", "-y");
      assertThat(lab.json("status", "@2").get("omitted")).hasToString("[3,5]");
      assertThat(lab.fails(1, "group", "restore", "@2")).doesNotContain(root.toString());
      Files.copy(root.resolve("all"), root.resolve("new-2/groups.backup"));
      assertThat(lab.json("group", "restore", "@2").get("groups")).hasToString("[3,5]");

      lab.awaitCheck(2);
      awaitVoters(3, 5, 1, 2, 3);
    }
  }

  @Test
  void hostsWithOtherClusterNamesAreNotFoundedTogether(@TempDir Path root) throws Exception {
    try (Lab lab = new Lab(root, false)) {
      lab.hostSettings =
          builder -> builder.clusterName("production").requestTimeout(Duration.ofSeconds(2));
      lab.host(1, 1, "host-1", 1, 2);
      lab.hostSettings = builder -> builder.clusterName("test");
      lab.host(2, 2, "host-2", 1, 2);

      Lab.await(() -> lab.fails(1, "init", "@1").contains("its clusterName is \"test\""));
      lab.fails(4, "status", "@1", "--check");
      assertThat(lab.fails(1, "groups", "@1")).contains("waits for a cluster");
    }
  }

  @Test
  void aHostsArchiveRestoresItsGroupsAndTheOthersAreShownAsLost(@TempDir Path root)
      throws Exception {
    try (Lab lab = new Lab(root, false)) {
      lab.hostSettings = builder -> builder.requestTimeout(Duration.ofSeconds(5));
      deploy(lab, 1, 2);
      Lab.await(
          () ->
              host(1)
                      .createGroup(1)
                      .flatMap(node -> node.propose("first", 1L))
                      .onErrorComplete()
                      .block()
                  != null);
      Lab.await(
          () -> host(2).createGroup(2, Set.of(MemberId.of(2))).onErrorComplete().block() != null);
      Lab.await(() -> host(1).catalog().placements().size() == 2);
      Lab.await(
          () ->
              host(2)
                      .startGroup(2)
                      .flatMap(node -> node.propose("first", 2L))
                      .onErrorComplete()
                      .block()
                  != null);
      Path second = root.resolve("second");
      Lab.await(() -> lab.run("", "backup", "@2", "--group=2", second).code() == 0);
      host(2).kill().block(Lab.PATIENCE);
      Path file = root.resolve("backup");
      Lab.await(() -> lab.fails(1, "backup", "@1", file).contains("copy its directory"));
      host(1).kill().block(Lab.PATIENCE);

      lab.forceCopy(root.resolve("host-1"), root.resolve("restored"));
      lab.hostSettings = builder -> {};
      hosts.put(1, lab.host(1, 1, "restored", 1, 2));
      Lab.await(host(1)::isReady);
      awaitVoters(1, 1, 1);
      assertThat(lab.json("status", "@1").at("/hosts/1/state").asString()).isEqualTo("lost");
      lab.fails(4, "status", "@1", "--check");

      lab.ok("group", "delete", "@1", "2", "-y");
      lab.awaitProblems(
          1,
          "the catalog is at risk: 1 of 1 voters respond, and one more failure would stop it",
          "groups that are at risk: 1",
          "groups that lack a replica: 1");

      assertThat(lab.fails(1, "group", "restore", "@1", "2")).doesNotContain(root.toString());
      Files.copy(second, root.resolve("restored/groups.backup"));
      assertThat(lab.fails(1, "group", "restore", "@1", "3"))
          .contains("group 3 among them")
          .doesNotContain(root.toString());
      lab.ok("group", "restore", "@1", "2");
      awaitVoters(1, 2, 1);
      assertThat(lab.fails(1, "group", "restore", "@1", "2")).contains("was deleted");
    }
  }
}
