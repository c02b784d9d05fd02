// Copyright 2026 The Raftwire Authors
// SPDX-License-Identifier: Apache-2.0
package io.raftwire.simulation.contract;

import static java.util.Objects.requireNonNull;

import io.raftwire.MemberId;
import io.raftwire.raft.node.RaftNode;
import io.raftwire.simulation.contract.Machines.Machine;
import java.util.HashMap;
import java.util.Map;
import reactor.core.publisher.Mono;

/** The nodes on the {@link Machines}. */
final class Nodes {

  private final Map<MemberId, RaftNode<Long, Long, Account>> nodes = new HashMap<>();

  Mono<Void> start(Machines machines, Machine machine) {
    RaftNode<Long, Long, Account> node =
        machines
            .configure(RaftNode.builder(machine.id(), machine.account(), Account.CODECS), machine)
            .transport(machines.network.factory(machine.id(), machine.process()))
            .build();
    nodes.put(machine.id(), node);
    machines.onClose(node.kill());
    return node.start();
  }

  RaftNode<Long, Long, Account> get(MemberId id) {
    return requireNonNull(nodes.get(id));
  }
}
