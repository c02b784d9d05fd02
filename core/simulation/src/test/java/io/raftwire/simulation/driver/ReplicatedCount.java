// Copyright 2026 The Raftwire Authors
// SPDX-License-Identifier: Apache-2.0
package io.raftwire.simulation.driver;

import com.google.protobuf.ByteString;
import io.raftwire.MemberId;
import io.raftwire.raft.driver.ClusterMembers;
import io.raftwire.simulation.driver.DriverSimulation.Probe;

/**
 * An application's state: the number of commands that it has applied, which stands for that prefix
 * of the {@link History}.
 */
final class ReplicatedCount {

  long applied;
  int commands;

  private final MemberId id;
  private final DriverSimulation cluster;
  private final boolean durable;

  ReplicatedCount(MemberId id, DriverSimulation cluster) {
    this.id = id;
    this.cluster = cluster;
    durable = cluster.oneIn(2);
  }

  void restart() {
    if (!durable) {
      applied = 0;
      commands = 0;
    }
  }

  boolean skips(long index) {
    cluster.check(durable || index > applied, "%s got the index %s again", id, index);
    cluster.count(Probe.SKIPPED_BY_DURABLE_STATE, index <= applied);
    return index <= applied;
  }

  // With the id, two members' files for one index have different checksums and names.
  ByteString serialize() {
    return ByteString.copyFromUtf8(commands + " by " + id);
  }

  void restore(ByteString snapshot) {
    cluster.count(Probe.RESTORED_LEADERS_SNAPSHOT, applied > 0);
    commands = Integer.parseInt(snapshot.toStringUtf8().split(" ", 2)[0]);
  }

  boolean includes(long index) {
    return durable && index <= applied;
  }

  /** Applies a command, and returns its position. */
  int apply(long index, int command) {
    cluster.history.applied(commands, index, command);
    return commands++;
  }

  void reach(long index, ClusterMembers members) {
    applied = index;
    cluster.history.reached(applied, commands, members);
  }
}
