// Copyright 2026 The Raftwire Authors
// SPDX-License-Identifier: Apache-2.0
package io.raftwire.examples.etcd.metrics;

import io.raftwire.examples.etcd.api.LocalMember;
import tools.jackson.databind.node.JsonNodeFactory;
import tools.jackson.databind.node.ObjectNode;

/**
 * The body of {@code /debug/vars}: Raft status and memory usage. Unlike etcd, it omits the command
 * line, which may contain passwords here.
 */
final class DebugVars {

  private DebugVars() {}

  static String of(LocalMember member) {
    Runtime runtime = Runtime.getRuntime();
    ObjectNode vars = JsonNodeFactory.instance.objectNode();
    vars.putObject("memstats")
        .put("HeapAlloc", runtime.totalMemory() - runtime.freeMemory())
        .put("HeapSys", runtime.totalMemory());
    vars.putObject("raft.status")
        .put("id", Long.toHexString(member.memberId()))
        .put("term", member.term())
        .put("commit", member.committedIndex())
        .put("lead", Long.toHexString(member.leader()))
        .put("raftState", member.leader() == member.memberId() ? "StateLeader" : "StateFollower")
        .put("applied", member.store().appliedIndex());
    return vars + "\n";
  }
}
