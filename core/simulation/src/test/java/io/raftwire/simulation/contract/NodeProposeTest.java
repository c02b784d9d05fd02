// Copyright 2026 The Raftwire Authors
// SPDX-License-Identifier: Apache-2.0
package io.raftwire.simulation.contract;

import io.raftwire.MemberId;
import io.raftwire.simulation.contract.Machines.Machine;
import reactor.core.publisher.Flux;
import reactor.core.publisher.Mono;

class NodeProposeTest extends ProposeAllContract {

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
  Mono<Long> propose(MemberId via, long amount) {
    return nodes.get(via).propose(amount);
  }

  @Override
  Flux<Long> proposeAll(Flux<Long> amounts) {
    return nodes.get(FIRST).proposeAll(amounts);
  }
}
