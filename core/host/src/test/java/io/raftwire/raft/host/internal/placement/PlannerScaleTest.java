// Copyright 2026 The Raftwire Authors
// SPDX-License-Identifier: Apache-2.0
package io.raftwire.raft.host.internal.placement;

import static org.assertj.core.api.Assertions.assertThat;

import io.raftwire.MemberId;
import io.raftwire.raft.host.internal.placement.HostFacts.State;
import io.raftwire.raft.node.internal.proto.GroupRecord;
import io.raftwire.raft.node.internal.runtime.ReplicaSize;
import java.lang.management.ManagementFactory;
import java.lang.management.ThreadMXBean;
import java.util.Arrays;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.ConcurrentSkipListMap;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** Plans for 100,000 groups on the hosts 1 to 99, and prints the processor time of a plan. */
@Tag("long")
class PlannerScaleTest {

  @ParameterizedTest(name = "{0}")
  @CsvSource({
    "at rest, 99, 0, 0",
    "a new host, 100, 0, 4",
    "a dead host, 99, 1, 1024",
    "a dead zone, 99, 33, 2112"
  })
  void aPlanForManyGroups(String name, int hosts, int dead, int starts) {
    Map<Long, GroupRecord> groups = new ConcurrentSkipListMap<>();
    for (long id = 0; id < 100_000; id++) {
      List<Long> voters = List.of(1 + id % 33, 34 + id % 33, 67 + id % 33);
      GroupRecord.Builder group = GroupRecord.newBuilder().setClusterId(1).setReplicas(3);
      groups.put(id, group.setGroup(id).addAllVoters(voters).build());
    }
    List<HostFacts> facts =
        IntStream.range(0, hosts)
            .mapToObj(
                i ->
                    new HostFacts(
                        MemberId.of(i + 1),
                        "zone-" + i / 33 % 3,
                        i < dead ? State.DEAD : State.LIVE,
                        Set.of(),
                        Set.of(),
                        null,
                        0,
                        1L << 40,
                        Set.of()))
            .toList();
    ThreadMXBean threads = ManagementFactory.getThreadMXBean();
    long[] nanos = new long[3];

    for (int run = 0; run < nanos.length; run++) {
      long start = threads.getCurrentThreadCpuTime();
      assertThat(
              Planner.plan(groups.values(), id -> new ReplicaSize(1 << 20, 0), facts, true)
                  .starts())
          .hasSizeBetween(starts * 9 / 10, starts);
      nanos[run] = threads.getCurrentThreadCpuTime() - start;
    }

    Arrays.sort(nanos);
    System.out.printf("%s: a median of %d ms%n", name, nanos[nanos.length / 2] / 1_000_000);
  }
}
