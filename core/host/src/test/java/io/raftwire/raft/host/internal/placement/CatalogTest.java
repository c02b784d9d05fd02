// Copyright 2026 The Raftwire Authors
// SPDX-License-Identifier: Apache-2.0
package io.raftwire.raft.host.internal.placement;

import static org.assertj.core.api.Assertions.assertThat;

import io.raftwire.MemberId;
import io.raftwire.PeerUrls;
import io.raftwire.raft.catalog.GroupHealth;
import io.raftwire.raft.client.CommandRejectedException;
import io.raftwire.raft.host.RaftHost;
import io.raftwire.raft.node.Member;
import io.raftwire.raft.node.Members;
import io.raftwire.raft.node.StateMachine;
import io.raftwire.raft.node.internal.proto.CatalogCommand;
import io.raftwire.raft.node.internal.proto.GroupRecord;
import io.raftwire.raft.node.internal.proto.MemberRecord;
import io.raftwire.raftpb.Entry;
import java.nio.file.Path;
import java.time.Instant;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.HashSet;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.stream.Collectors;
import java.util.stream.LongStream;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.MethodSource;

/**
 * The catalog's state machine, as a table of scripts and their results. Each script starts with the
 * hosts 1 to 4. A member is written as its host, and then its incarnation unless that is 0. In a
 * result, {@code +} marks a joining member, {@code -} a leaving one, {@code ~} a host that is not
 * ready until the change is complete, and {@code *} a group that has yet to take a change. {@code
 * plan} notes the revision for {@code start_move}, and {@code shrink} is a {@code drain} that
 * allows fewer replicas.
 */
class CatalogTest {

  private static final String TABLE =
      """
      create 0                                     | 0: 1 2 3
      create 0; create 1; create 2                 | 0: 1 2 3, 1: 1 2 3, 2: 1 2 3
      down 1; create 0                             | 0: 2 3 4
      create 0 2 4                                 | 0: 2 4 pinned
      create 0 2 4; create 0 1                     | 0: 2 4 pinned
      create 0 2 4; unpin 0                        | 0: 2 4
      create 0 2 9                                 | host: 9 (expected: one of [1, 2, 3, 4])
      lose 3; lose 4; create 0                     | 0: 1 2
      lose 3; lose 4; voter 5 5; create 0          | 0: 1 2 5
      lose 3; lose 4; learner 5 5; create 0        | 0: 1 2
      learner 1 1; create 0                        | 0: 1 2 3
      create 0; learner 1 1                        | 0: 1 2 3
      create 0; learner 1 7                        | 0: 1 2 3 *
      create 0; delete 0                           | 0: deleted
      create 0; delete 0; create 0                 | group 0 was deleted, or the restored backup omits it (expected: another id, or a restore of this group)
      create 0; move 0 1 4; delete 0               | 0: deleted
      delete 0                                     | group: 0 (expected: one that was created)
      create 0; move 0 1 4                         | 0: 2 3 +4.1 -1 pinned *
      create 0; move 0 1 4; settle 0               | 0: 2 3 4.1 pinned
      create 0; move 0 1 4; settle 0; move 0 1 4   | 0: 2 3 4.1 pinned
      create 0; move 0 1 4; settle 0; move 0 4 1   | 0: 2 3 +1.2 -4.1 pinned *
      create 0; move 0 1 4; move 0 4 1             | 0: 2 3 +1 -4.1 pinned *
      create 0; move 0 1 4; move 0 4 1; renew 0 1  | 0: 2 3 +1.2 -4.1 pinned *
      create 0; renew 0 1                          | 0: 1 2 3
      create 0 1; move 0 1 2; move 0 2 3           | 0: +3.2 -1 -2.1 pinned *
      create 0 1; move 0 1 2; move 0 1 3           | hosts: from 1 to 3 (expected: only the first among those of group 0, [2])
      create 0; move 0 1 2                         | hosts: from 1 to 2 (expected: only the first among those of group 0, [1, 2, 3])
      create 0; move 0 0 4; settle 0               | 0: 1 2 3 4.1 pinned
      create 0; move 0 3 0; settle 0               | 0: 1 2 pinned
      create 0; move 0 9 0                         | host: 9 (expected: one of [1, 2, 3, 4])
      create 0 1; move 0 1 0                       | host 1 has the only replica of group 0 (expected: admin().deleteGroup)
      move 0 1 2                                   | group: 0 (expected: one that was created, and not deleted)
      create 0 1; move 0 0 2; move 0 0 3; settle 0 1 | 0: 1 +2.1 +3.2 pinned *
      create 0; plan 0; start_move 0 1 4           | 0: 2 3 +4.1 -1 *
      create 0; plan 0; move 0 3 0; start_move 0 1 4 | 0: 1 2 -3 pinned *
      create 0; plan 0; drain 4 0; start_move 0 1 4 | 0: 1 2 3
      create 0; plan 0; drain 1 0; start_move 0 1 0 | 0: 1 2 3
      create 0; plan 0; shrink 1 0; start_move 0 1 0 | 0: 2 3 -1 *
      create 0; plan 0; shrink 1 0; cancel_drain 1; start_move 0 1 0 | 0: 1 2 3
      create 0; lose 3; plan 0; start_move 0 3 4   | 0: 1 2 +4.1 *
      drain 1 0; create 0                          | 0: 2 3 4
      drain 1 0; cancel_drain 1; create 0          | 0: 1 2 3
      drain 1 0; create 0 1                        | host: 1 (expected: one of [2, 3, 4])
      drain 9 0                                    | host: 9 (expected: one of [1, 2, 3, 4])
      cancel_drain 9                               | host: 9 (expected: one of [1, 2, 3, 4])
      drain 1 1                                    | host: 1 (expected: another one)
      drain 1 9                                    | host: 9 (expected: one of [1, 2, 3, 4])
      drain 1 0; drain 2 0; drain 3 0; shrink 4 0  | host 4 is the only one (expected: another one that is neither dead nor being removed)
      create 0; drain 4 0; drain 3 0               | without host 3, 1 groups would have fewer replicas, because only 2 hosts remain
      create 0; down 4; drain 3 0                  | without host 3, 1 groups would have fewer replicas, because only 2 hosts remain
      create 0; drain 4 0; shrink 3 0              | 0: 1 2 3
      lose 3; voter 3.1 3; drain 3 0               | host 3 has joined again with an empty directory (expected: that the removal is repeated)
      drain 3 0; lose 3; voter 3.1 3; end_drain 3  | host 3 has joined again with an empty directory (expected: that the removal is repeated)
      create 0; drain 3 0; lose 3; voter 3.1 3; create 1 3 | 0: 1 2 +3.1 *, 1: 3 pinned
      drain 1 0; cancel_drain 1; end_drain 1       | the removal of host 1 was cancelled
      create 0; drain 1 0; end_drain 1             | the removal of host 1 was cancelled
      drain 1 0; end_drain 1; drain 1 0; cancel_drain 1 | the removal of host 1 is at its last step (expected: that it is repeated, so that it completes)
      drain 1 0; lose 1; end_drain 1; create 0     | 0: 2 3 4
      create 0; lose 3                             | 0: 1 2 3
      create 0; lose 3; voter 3.1 3                | 0: 1 2 +3.1 *
      create 0; lose 3; voter 3.1 7                | 0: 1 2 +3.1 *
      create 0; lose 3; voter 5 3                  | 0: 1 2 +5.1 *
      create 0; lose 3; learner 5 3                | 0: 1 2 3
      create 0; lose 3; voter 5 5                  | 0: 1 2 3
      create 0; move 0 3 4; lose 3; voter 5 3      | 0: 1 2 +4.1 ~5 pinned *
      create 0; move 0 3 4; lose 3; voter 5 3; settle 0 | 0: 1 2 4.1 pinned
      create 0; move 0 3 4; lose 3; voter 5 3; lose 5; voter 6 3 | 0: 1 2 +4.1 ~5 ~6 pinned *
      create 0; move 0 3 4; lose 4; voter 5 4      | 0: 1 2 +5.2 -3 pinned *
      create 0; voter 3 7                          | 0: 1 2 3 *
      adopt 0 2 0                                  | 0: 2 *
      create 0; adopt 0 4 0                        | 0: 1 2 3
      create 0 1 2; adopt 0 2 100                  | 0: 2 *
      create 0 1 2; adopt 0 2 100; adopt 0 1 100   | 0: 2 *
      create 0; force 0 3 100                      | 0: 3 *
      create 0; move 0 3 4; settle 0; force 0 3 100 | 0: 1 2 4.1 pinned
      create 0; delete 0; adopt 0 2.1 0            | 0: 2.1 *
      create 0; adopt 0 4.5 0; move 0 0 4          | 0: 1 2 3 +4.6 pinned *
      create 0; adopt 0 4.65533 0; move 0 1 4      | 0: 2 3 +4.65534 -1 pinned *
      create 0; adopt 0 4.65534 0; move 0 1 4      | group 0 has used all of its member ids (expected: a new group)
      create 0; adopt 0 4.65534 0; plan 0; start_move 0 1 4 | 0: 1 2 3
      down 1; down 2; down 3; down 4; create 0     | hosts: none (expected: one that is not being removed)
      create 0 1; create 1 3; voter 3 3 1          | 0: 1 pinned, 1: 3 pinned *
      create 0 1; create 1 3; lose 3; voter 5 3    | 0: 1 pinned, 1: +5.1 pinned *
      create 0; move 0 3 4; lose 3; voter 5 3; voter 6 6 | 0: 1 2 +4.1 ~5 pinned *
      create 0; lose 3; move 0 3 4; voter 5 3      | 0: 1 2 +4.1 ~5 pinned *
      create 0; omit 0 0; omit 1 0; omit 2 1       | 0: 1 2 3, 1: omitted, 2: deleted
      omit 0 0; adopt 0 2 0                        | 0: 2 *
      """;

  @TempDir Path directory;

  private final List<Long> changed = new ArrayList<>();
  private final Map<MemberId, Member> hosts = new TreeMap<>();
  private Catalog catalog = new Catalog(changed::add, (name, reached) -> {});
  private final Set<Long> down = new HashSet<>();
  private long index;
  private long planned;

  CatalogTest() {
    run("voter 1 1; voter 2 2; voter 3 3; voter 4 4");
  }

  static Stream<Object[]> table() {
    return TABLE.lines().map(line -> line.split(" +\\| ", 2));
  }

  @ParameterizedTest(name = "{0}")
  @MethodSource("table")
  void aScriptHasItsResult(String script, String result) {
    assertThat(run(script)).isEqualTo(result);
  }

  @ParameterizedTest(name = "{0}")
  @MethodSource("table")
  void aRepeatedCommandChangesNothing(String script) {
    for (String step : script.split(";", -1)) {
      run(step);
      List<GroupRecord> before = List.copyOf(catalog.groups());
      run(step);
      assertThat(catalog.groups()).as(step).containsExactlyElementsOf(before);
    }
  }

  @ParameterizedTest(name = "{0}")
  @MethodSource("table")
  void aSnapshotAfterEachCommandChangesNothing(String script, String result) throws Exception {
    String last = "";
    for (String step : script.split(";", -1)) {
      last = run(step);
      Catalog before = catalog;
      catalog = new Catalog(changed::add, (name, reached) -> {});
      catalog.restore(save(before));
      assertThat(catalog.groups()).containsExactlyElementsOf(before.groups());
      assertThat(catalog.hosts()).isEqualTo(before.hosts());
    }
    assertThat(last).isEqualTo(result);
  }

  @Test
  void aSnapshotReplacesAnOlderStateAndReportsOnlyTheChangedGroups() throws Exception {
    run("create 0 1 2; create 1 3; create 2 2 4");
    run("drain 3 0; lose 2");
    Path older = save(catalog);
    String newer = run("cancel_drain 3; voter 2.1 2; delete 0; lose 4; plan 2; start_move 2 4 1");
    Path file = save(catalog);
    catalog = new Catalog(changed::add, (name, reached) -> {});
    catalog.restore(older);
    assertThat(catalog.removal(id(3))).isNotNull();
    changed.clear();

    catalog.restore(file);

    assertThat(describe()).isEqualTo(newer);
    assertThat(changed).containsExactly(0L, 2L);
    assertThat(catalog.removal(id(3))).isNull();
    assertThat(catalog.isAvailable(id(2))).isTrue();
    assertThat(catalog.hosts()).containsOnlyKeys(id(1), id(2), id(3));
  }

  @Test
  void aForceKeepsTheNumberOfReplicasButNotTheFounders() {
    run("create 0 4 2");
    assertThat(catalog.group(0).getFoundersList())
        .extracting(MemberRecord::getId)
        .containsExactly(2L, 4L);
    assertThat(GroupRecords.forces(catalog.group(0), 0, id(2))).isFalse();

    run("force 0 2 100");

    GroupRecord group = catalog.group(0);
    assertThat(group.getReplicas()).isEqualTo(2);
    assertThat(group.getFoundersList()).isEmpty();
    assertThat(catalog.target(group)).extracting(MemberRecord::getId).containsExactly(2L);
    assertThat(GroupRecords.forces(group, 100, id(2))).isTrue();
    assertThat(GroupRecords.forces(group, 100, id(4))).isFalse();
    assertThat(GroupRecords.forces(group, 101, id(2))).isFalse();
  }

  @ParameterizedTest
  @CsvSource({"move 0 0 4, 4", "move 0 3 0, 2", "force 0 1 100; move 0 0 4, 3"})
  void onlyARemovalLowersTheNumberOfReplicas(String script, int replicas) {
    run("create 0; " + script);

    assertThat(catalog.group(0).getReplicas()).isEqualTo(replicas);
  }

  @ParameterizedTest
  @CsvSource({
    "lose 3; voter 3.1 3, AT_RISK",
    "lose 3; voter 3.1 3; lose 3.1; voter 3.2 3, AT_RISK",
    "lose 2; lose 3; voter 2.1 2; voter 3.1 3, STOPPED",
    "lose 2; lose 3; voter 2.1 2; move 0 3 4, STOPPED",
    "move 0 3 0; settle 0; lose 2; voter 2.1 2, STOPPED",
    "move 0 3 4; lose 2; voter 2.1 2, AT_RISK",
    "move 0 3 4; lose 2; lose 3; voter 2.1 2; voter 3.1 3, STOPPED",
    "lose 2; lose 3; voter 2.1 2; voter 3.1 3; force 0 1 100, AT_RISK",
    "lose 2; voter 2.1 2; settle 0; lose 3; voter 3.1 3, AT_RISK"
  })
  void lostVotersCountUntilTheGroupHasReplacedThem(String script, GroupHealth health) {
    run("create 0; " + script);

    assertThat(GroupRecords.health(catalog.group(0), host -> true)).isEqualTo(health);
  }

  @Test
  void aLostHostIsListedUntilItsReplicasHaveOtherPlaces() {
    run("create 0; lose 3; lose 4");
    assertThat(catalog.hosts()).containsOnlyKeys(id(1), id(2), id(3));

    run("voter 5 3");
    assertThat(catalog.hosts()).containsOnlyKeys(id(1), id(2), id(5));
  }

  private static MemberId id(long value) {
    return MemberId.of(value);
  }

  private Path save(Catalog source) throws Exception {
    Path file = directory.resolve("snapshot-" + ++index);
    source.snapshot().write(file);
    return file;
  }

  /** Returns the groups after a script, or the first rejection, which must change nothing. */
  private String run(String script) {
    for (String step : script.split(";", -1)) {
      String[] words = step.strip().split(" ", -1);
      List<GroupRecord> before = List.copyOf(catalog.groups());
      try {
        take(words[0], Arrays.stream(words).skip(1).mapToLong(CatalogTest::parse).toArray());
      } catch (CommandRejectedException e) {
        assertThat(catalog.groups()).containsExactlyElementsOf(before);
        return e.getMessage().replaceFirst(" .expected: that a further.*", "");
      }
    }
    return describe();
  }

  private void take(String verb, long[] values) {
    index++;
    MemberId member = MemberId.of(values[0]);
    switch (verb) {
      // The member, its address, and possibly its application version. A learner is catching up.
      case "voter", "learner" -> {
        PeerUrls urls = PeerUrls.of("http://h" + values[1] + ":1");
        boolean voter = verb.equals("voter");
        int version = values.length > 2 ? (int) values[2] : 0;
        hosts.put(member, new Member(member, urls, voter, !voter, false, 1, 0, version));
      }
      case "lose" -> hosts.remove(member);
      case "down" -> down.add(values[0]);
      case "plan" -> planned = catalog.group(values[0]).getRevision();
      default -> {
        catalog.apply(
            command(verb, values), new StateMachine.Context(index, 1, Instant.EPOCH, false));
        return;
      }
    }
    catalog.onRaftEntry(Entry.newBuilder().setIndex(index).build(), new Members(hosts, Set.of()));
  }

  private CatalogCommand command(String verb, long[] values) {
    if (verb.equals("force")) {
      return command("adopt", values).toBuilder().setExisting(true).build();
    }
    if (verb.equals("shrink")) {
      CatalogCommand.Builder drain = command("drain", values).toBuilder();
      drain.getRemovalBuilder().setAllowsFewer(true);
      return drain.build();
    }
    CatalogCommand.Builder command =
        CatalogCommand.newBuilder()
            .setKind(CatalogCommand.Kind.valueOf(verb.toUpperCase(Locale.ROOT)))
            .setGroup(values[0]);
    // In the place of a planner, a creation takes the first hosts that the catalog would accept.
    LongStream.range(1, 9)
        .filter(id -> !down.contains(id) && catalog.isAvailable(MemberId.of(id)))
        .limit(verb.equals("create") ? 3 : 8)
        .forEach(id -> command.putLive(id, ""));
    switch (verb) {
      // The group, and possibly its hosts.
      case "create" -> {
        Arrays.stream(values).skip(1).forEach(command::addHosts);
        command.setClusterId(100).setReplicas(values.length == 1 ? 3 : values.length - 1);
      }
      // The group, the member, and the cluster that it replaces.
      case "adopt" ->
          command
              .setMember(values[1])
              .setReplaces(values[2])
              .setClusterId(200 + index)
              .setReplicas(3);
      case "move" -> command.setFrom(values[1]).setTo(values[2]);
      // The group, and possibly by how many entries the version is outdated.
      case "settle" ->
          command.setVersion(
              catalog.group(values[0]).getVersion() - (values.length == 1 ? 0 : values[1]));
      case "start_move" -> command.setFrom(values[1]).setTo(values[2]).setVersion(planned);
      // The group, and whether the backup lists it as deleted.
      case "omit" -> command.setDeleted(values[1] == 1);
      case "renew" -> command.setMember(values[1]);
      case "drain" ->
          command
              .setFrom(values[0])
              .setMember(values[0])
              .getRemovalBuilder()
              .setSuccessor(values[1]);
      case "cancel_drain", "end_drain" -> command.setFrom(values[0]).setMember(values[0]);
      default -> {}
    }
    return command.build();
  }

  private static long parse(String word) {
    String[] parts = (word + ".0").split("\\.", -1);
    return Long.parseLong(parts[1]) << 48 | Long.parseLong(parts[0]);
  }

  private String describe() {
    return catalog.groups().stream().map(this::describe).collect(Collectors.joining(", "));
  }

  private String describe(GroupRecord group) {
    boolean omitted = catalog.omitted().contains(group.getGroup());
    assertThat(catalog.lacks(group.getGroup())).isEqualTo(omitted);
    return group.getGroup()
        + (omitted ? ": omitted" : group.getClusterId() == 0 ? ": deleted" : ":")
        + describe(" ", group.getVotersList())
        + describe(" +", group.getJoiningList())
        + describe(" -", group.getLeavingList())
        + describe(" ~", group.getSuccessorsList())
        + (group.getPinned() ? " pinned" : "")
        + (catalog.unsettled().contains(group.getGroup()) ? " *" : "");
  }

  private static String describe(String prefix, List<Long> members) {
    return members.stream()
        .map(id -> prefix + (id & RaftHost.MAX_ID) + (id >>> 48 == 0 ? "" : "." + (id >>> 48)))
        .collect(Collectors.joining());
  }
}
