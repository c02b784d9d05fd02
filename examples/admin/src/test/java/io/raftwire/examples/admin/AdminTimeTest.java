// Copyright 2026 The Raftwire Authors
// SPDX-License-Identifier: Apache-2.0
package io.raftwire.examples.admin;

import static org.assertj.core.api.Assertions.assertThat;

import io.raftwire.MemberId;
import io.raftwire.raft.admin.GroupStatus;
import io.raftwire.raft.host.RaftHost;
import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.OptionalLong;
import java.util.Set;
import java.util.concurrent.atomic.AtomicLongArray;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

@Tag("long")
@Timeout(180)
class AdminTimeTest {

  private static final Instant NOW = Instant.parse("2030-01-01T00:00:00Z");
  private static final long YEAR = Duration.ofDays(365).toMillis();

  private final AtomicLongArray errors = new AtomicLongArray(6);
  private final List<RaftHost<Long, Long, Lab.Sum>> hosts = new ArrayList<>();

  @Test
  void oneCommandResetsAllGroupsOfFiveHostsAndNamesThoseThatFail(@TempDir Path root)
      throws Exception {
    try (Lab lab = new Lab(root, false)) {
      for (int id : List.of(1, 2, 3, 4, 5)) {
        errors.set(id, YEAR);
        lab.hostSettings = builder -> builder.clock(() -> NOW.plusMillis(errors.get(id)));
        hosts.add(lab.host(id, id, "host-" + id, 1, 2, 3, 4, 5));
      }
      lab.init(1);
      Lab.await(() -> hosts.stream().allMatch(RaftHost::isReady));
      create(1, 1, 2, 3);
      create(2, 2, 3, 4);
      create(3, 3, 4, 5);
      lab.awaitCheck(1);

      IntStream.rangeClosed(1, 4).forEach(id -> errors.set(id, 0));
      Lab.await(() -> own(lab, 5).wrongClockMillis().equals(OptionalLong.of(YEAR)));
      for (int id : List.of(1, 2, 3, 4, 5)) {
        Lab.await(() -> own(lab, id).timeAheadMillis().equals(OptionalLong.of(YEAR)));
      }
      assertThat(own(lab, 1).wrongClockMillis()).isEmpty();
      Lab.Result check = lab.run("", "status", "--check", "@1");
      assertThat(check.code()).isEqualTo(4);
      assertThat(check.out()).contains("the clock of host 5", "run reset-time");
      hosts.subList(2, 5).forEach(host -> host.stopGroup(3).block(Lab.PATIENCE));

      assertThat(lab.fails(1, "reset-time", "--yes", "@1"))
          .contains("groups [3]: ")
          .doesNotContain("[1", "[2");

      hosts.subList(2, 5).forEach(host -> host.startGroup(3).block(Lab.PATIENCE));
      lab.ok("reset-time", "--yes", "@1");
      for (int id : List.of(1, 2, 3, 4, 5)) {
        Lab.await(() -> own(lab, id).timeAheadMillis().isEmpty());
      }
      errors.set(5, 0);
      lab.awaitCheck(1);
      for (long group = 1; group <= 3; group++) {
        assertThat(hosts.get(2).replica(group).orElseThrow().propose(0L).block(Lab.PATIENCE))
            .isEqualTo(group);
      }
    }
  }

  private void create(long group, int... ids) {
    Set<MemberId> places = IntStream.of(ids).mapToObj(MemberId::of).collect(Collectors.toSet());
    hosts
        .get(ids[0] - 1)
        .createGroup(group, places)
        .flatMap(node -> node.propose(group))
        .block(Lab.PATIENCE);
  }

  private static GroupStatus.OwnState own(Lab lab, int id) {
    GroupStatus status = lab.admin(id).members().blockOptional().orElseThrow();
    return status.member(status.responder().toString()).own().orElseThrow();
  }
}
