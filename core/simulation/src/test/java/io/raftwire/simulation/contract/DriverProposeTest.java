// Copyright 2026 The Raftwire Authors
// SPDX-License-Identifier: Apache-2.0
package io.raftwire.simulation.contract;

import static java.util.Objects.requireNonNull;

import com.google.protobuf.ByteString;
import io.netty.buffer.ByteBuf;
import io.raftwire.ClusterId;
import io.raftwire.MemberId;
import io.raftwire.RaftTransport;
import io.raftwire.TransportFactory;
import io.raftwire.TransportRecorder;
import io.raftwire.raft.MemoryStorage;
import io.raftwire.raft.RaftRole;
import io.raftwire.raft.driver.Commands;
import io.raftwire.raft.driver.Committed;
import io.raftwire.raft.driver.DriverRecorder;
import io.raftwire.raft.driver.DriverStatus;
import io.raftwire.raft.driver.RaftDriver;
import io.raftwire.raft.node.spi.Environment.Pool;
import io.raftwire.simulation.contract.Machines.Machine;
import java.time.Duration;
import java.util.HashMap;
import java.util.Map;
import reactor.core.publisher.Mono;
import reactor.core.scheduler.Scheduler;

/** The driver's {@link Commands}. Their decoder refuses a debit, since an apply stage cannot. */
class DriverProposeTest extends ProposeContract {

  private final Map<MemberId, Member> members = new HashMap<>();

  private Member member(MemberId id) {
    return requireNonNull(members.get(id));
  }

  @Override
  Mono<Void> start(Machine machine) {
    Member member = new Member(machine);
    members.put(machine.id(), member);
    member.run().subscribe(null, cause -> machines.loop.violation("a member has failed", cause));
    return Mono.empty();
  }

  @Override
  Mono<Void> found() {
    return member(FIRST).raft.found(machines.founders);
  }

  @Override
  boolean leads(MemberId id) {
    return member(id).leads;
  }

  @Override
  Mono<Long> propose(MemberId via, long amount) {
    return member(via).commands.propose(ByteString.copyFromUtf8(Long.toString(amount)));
  }

  private final class Member implements DriverRecorder {
    private final Machine machine;
    private final MemoryStorage storage = new MemoryStorage();
    private final RaftDriver raft;
    private final Commands<Long, Long> commands;
    private boolean leads;

    Member(Machine machine) {
      this.machine = machine;
      raft =
          RaftDriver.builder(machine.id(), storage)
              .config(settings -> settings.electionJitter(machine.process().random()::nextInt))
              .scheduler(machine.process().scheduler(Pool.RAFT))
              .recorder(this)
              .build();
      commands =
          Commands.create(
              raft,
              bytes -> Account.requireCredit(Long.parseLong(bytes.toStringUtf8())),
              Machines.REQUEST_TIMEOUT);
    }

    Mono<Void> run() {
      TransportFactory.Context context =
          new TransportFactory.Context(
              machine.id(),
              ClusterId.of("contract", machines.founders),
              requireNonNull(machines.founders.get(machine.id())),
              (snapshot, body) -> body.doOnNext(ByteBuf::release).count(),
              TransportRecorder.noop(),
              16 << 20,
              null,
              Duration.ofSeconds(1));
      RaftTransport transport =
          machines.network.factory(machine.id(), machine.process()).create(context);
      Scheduler applier = machine.process().scheduler(Pool.APPLY);
      return raft.run(
          transport,
          Mono.when(
              raft.bind(transport).send(raft.messages()),
              raft.saveWith(storage::save),
              raft.applyWith(
                  work -> Mono.<Void>fromRunnable(() -> apply(work)).subscribeOn(applier))));
    }

    private void apply(Committed work) {
      commands.in(work).forEach(one -> one.complete(machine.account().add(one.value())));
    }

    @Override
    public void status(DriverStatus status) {
      leads = status.raft().softState().role() == RaftRole.LEADER;
    }
  }
}
