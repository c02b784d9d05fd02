// Copyright 2026 The Raftwire Authors
// SPDX-License-Identifier: Apache-2.0
package io.raftwire.simulation.contract;

import io.raftwire.MemberId;
import io.raftwire.raft.client.RaftClient;
import io.raftwire.raft.client.RaftGroup;
import io.raftwire.raft.node.spi.Environment.Pool;
import io.raftwire.simulation.contract.Machines.Machine;
import io.raftwire.simulation.internal.network.Network;
import java.util.HashMap;
import java.util.Map;
import reactor.core.publisher.Mono;

/** Each client shares the links of one node's machine. */
class ClientProposeTest extends GroupContract {

  private final Map<MemberId, RaftGroup<Long, Long, Long, Long>> clients = new HashMap<>();
  private final Nodes nodes = new Nodes();

  @Override
  Mono<Void> start(Machine machine) {
    return nodes.start(machines, machine);
  }

  @Override
  Mono<Void> found() {
    return nodes.get(FIRST).found();
  }

  @Override
  boolean leads(MemberId member) {
    return nodes.get(member).status().isLeader();
  }

  @Override
  RaftGroup<Long, Long, Long, Long> group(MemberId via) {
    return clients.computeIfAbsent(via, this::connect);
  }

  private RaftGroup<Long, Long, Long, Long> connect(MemberId via) {
    return RaftClient.builder(Account.CODECS)
        .urls(Network.clientUrl(via).toString())
        .connector(machines.network.connector(via, machines.caller))
        .requestTimeout(Machines.REQUEST_TIMEOUT)
        .environment(machines.caller.scheduler(Pool.RAFT), machines.caller.random())
        .build()
        .group(0);
  }
}
