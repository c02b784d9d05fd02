// Copyright 2026 The Raftwire Authors
// SPDX-License-Identifier: Apache-2.0
package io.raftwire.simulation.contract;

import static java.util.Objects.requireNonNull;

import io.raftwire.MemberId;
import io.raftwire.raft.client.RaftGroup;
import io.raftwire.raft.host.RaftHost;
import io.raftwire.simulation.contract.Machines.Machine;
import io.raftwire.simulation.internal.network.SimulatedMultiplex;
import java.util.HashMap;
import java.util.Map;
import reactor.core.publisher.Mono;

class HandleProposeTest extends GroupContract {

  private final Map<MemberId, RaftHost<Long, Long, Account>> hosts = new HashMap<>();

  private RaftHost<Long, Long, Account> host(MemberId id) {
    return requireNonNull(hosts.get(id));
  }

  @Override
  Mono<Void> start(Machine machine) {
    RaftHost<Long, Long, Account> host =
        machines
            .configure(
                RaftHost.builder(machine.id(), group -> machine.account(), Account.CODECS), machine)
            .urls(requireNonNull(machines.founders.get(machine.id())))
            .threads(1)
            .transport(
                context -> new SimulatedMultiplex(machines.network, machine.process(), context))
            .build();
    hosts.put(machine.id(), host);
    machines.onClose(host.kill());
    return host.start();
  }

  @Override
  Mono<Void> found() {
    return host(FIRST).found().then(host(FIRST).createGroup(0, machines.founders.keySet())).then();
  }

  @Override
  boolean leads(MemberId member) {
    return host(member).replica(0).filter(replica -> replica.status().isLeader()).isPresent();
  }

  @Override
  RaftGroup<Long, Long, Long, Long> group(MemberId via) {
    return host(via).group(0);
  }
}
