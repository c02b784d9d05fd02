// Copyright 2026 The Raftwire Authors
// SPDX-License-Identifier: Apache-2.0
package io.raftwire.raft.internal.driver;

import static java.util.Objects.requireNonNull;

import io.raftwire.MemberId;
import io.raftwire.raft.ConfChanges;
import io.raftwire.raft.RaftConfig;
import io.raftwire.raft.RawNode;
import io.raftwire.raft.driver.ClusterMembers;
import io.raftwire.raft.driver.RaftDriver;
import io.raftwire.raftpb.ConfChangeV2;
import io.raftwire.raftpb.Entry;
import io.raftwire.raftpb.EntryType;
import io.raftwire.raftpb.Message;
import io.raftwire.raftpb.MessageType;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.function.BooleanSupplier;
import java.util.function.LongConsumer;
import java.util.function.Supplier;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;
import reactor.core.publisher.MonoSink;

/**
 * This member's configuration changes, and the proposals that others have forwarded. They stay here
 * while there is no leader, and during a leadership transfer.
 */
final class ProposalQueue {

  private static final Logger log = LoggerFactory.getLogger(RaftDriver.class);

  private final RawNode node;
  private final RaftConfig config;
  private final BoundTransport transport;
  private final Supplier<EntryQueue> entries;
  private final LongConsumer askVoter;
  private final Map<SharedProposal<Void>, Message> forwarded = new LinkedHashMap<>();
  private final Map<SharedProposal<Void>, Message> changes = new LinkedHashMap<>();
  // That of the first change, and whether that change has had its turn since the last tick.
  private @Nullable VoterProbe probe;
  private boolean probing;
  // The ticks since each follower's response to a heartbeat, up to half an election timeout.
  private final Map<Long, Integer> responseAges = new HashMap<>();

  /**
   * Creates an empty queue.
   *
   * @param askVoter sends the request of a {@link VoterProbe}
   */
  ProposalQueue(
      RawNode node,
      RaftConfig config,
      BoundTransport transport,
      Supplier<EntryQueue> entries,
      LongConsumer askVoter) {
    this.node = node;
    this.config = config;
    this.transport = transport;
    this.entries = entries;
    this.askVoter = askVoter;
  }

  void add(SharedProposal<Void> proposal, MonoSink<Void> subscriber, Message message) {
    // A malformed entry throws, and then the caller fails the subscriber.
    boolean isCopy = commandsIn(message).anyMatch(entries.get()::isCopy);
    if (!proposal.join(subscriber)) {
      return;
    }
    // A copy that waited here would take the capacity of the follower's new proposals.
    if (isCopy) {
      proposal.settle(MonoSink::success);
    } else if (changesIn(message).isEmpty()) {
      forwarded.put(proposal, message);
    } else {
      changes.put(proposal, message);
      if (probe != null && probe.hasExpired()) {
        probe = null; // A second voter gets a last chance, before this change withdraws it.
      }
    }
  }

  private static Stream<Entry> commandsIn(Message message) {
    return message.getEntriesList().stream()
        .filter(entry -> entry.getType() == EntryType.EntryNormal);
  }

  private static List<Entry> changesIn(Message message) {
    return message.getEntriesList().stream()
        .filter(entry -> entry.getType() != EntryType.EntryNormal)
        .toList();
  }

  /** Removes a subscriber, and withdraws a proposal that has no other. */
  void cancel(SharedProposal<Void> proposal, MonoSink<Void> subscriber) {
    proposal.leave(subscriber);
    if (!proposal.isAwaited()) {
      forwarded.remove(proposal);
      changes.remove(proposal);
      proposal.withdraw();
    }
  }

  void fail(Throwable cause) {
    for (var waiting : List.of(forwarded, changes)) {
      waiting.keySet().forEach(proposal -> proposal.refuse(() -> cause));
      waiting.clear();
    }
  }

  void received(Message message) {
    if (probe != null) {
      probe.received(message);
    }
    if (message.getType() == MessageType.MsgHeartbeatResp) {
      responseAges.put(message.getFrom(), 0);
    }
  }

  void tick() {
    responseAges.replaceAll((follower, age) -> age + 1);
    responseAges.values().removeIf(age -> 2 * age >= config.electionTicks());
    // The responses from before an interruption, such as an election, would be outdated.
    if (probe != null && !probing) {
      probe = null;
      transport.invite(ClusterMembers.EMPTY);
    } else if (probe != null) {
      probe.tick();
      ask(probe);
    }
    probing = false;
  }

  private void ask(VoterProbe current) {
    current.missing().forEach(voter -> askVoter.accept(voter.value()));
  }

  /** Proposes the next forwarded proposal, and returns whether it has. */
  boolean admitForwarded() {
    return !forwarded.isEmpty() && propose(forwarded, forwarded.keySet().iterator().next());
  }

  /**
   * Proposes or refuses the next change, and returns whether it has.
   *
   * @param mayChange whether the present voters allow any change
   */
  boolean admitChange(ClusterMembers members, BooleanSupplier mayChange) {
    // The leader would silently append an empty entry instead.
    if (changes.isEmpty() || node.isConfChangePending() || members.isLeavingJoint()) {
      return false;
    }
    var first = changes.entrySet().iterator().next();
    SharedProposal<Void> proposal = first.getKey();
    ClusterMembers proposed;
    try {
      // The algorithm takes only the first change of a message.
      ConfChangeV2 change = ConfChanges.decode(changesIn(first.getValue()).get(0));
      members.check(change);
      proposed = members.apply(change);
    } catch (IllegalArgumentException e) {
      return refuse(proposal, e);
    }
    if (!mayChange.getAsBoolean()) {
      return false;
    }
    if (proposed.voters().equals(members.voters()) && proposed.isJoint() == members.isJoint()) {
      return propose(changes, proposal);
    }
    if (probe == null || !probe.proposal.equals(proposal)) {
      probe = new VoterProbe(proposal, config, members, proposed, responseAges.keySet());
      transport.invite(proposed);
      ask(probe);
    }
    probing = true;
    return decide(proposal, probe);
  }

  private boolean decide(SharedProposal<Void> proposal, VoterProbe current) {
    // An accepted change must not outlive its sole voter, or a mistyped id would become a voter.
    if (current.hasQuorum() && (proposal.isAwaited() || current.addsSecondVoter())) {
      probe = null;
      return propose(changes, proposal);
    }
    if (current.addsSecondVoter() && proposal.isAwaited()) {
      log.info(
          "{}: adds the voters {} once they respond, unless a further change is proposed first",
          MemberId.of(config.id()),
          current.missing());
      proposal.settle(MonoSink::success);
    }
    if (!current.hasExpired() || (current.addsSecondVoter() && changes.size() == 1)) {
      return false;
    }
    IllegalStateException refusal = current.refusal();
    String outcome =
        proposal.isAwaited() ? "refuses a change" : "withdraws an accepted change for a later one";
    log.warn("{}: {}: {}", MemberId.of(config.id()), outcome, refusal.getMessage());
    return refuse(proposal, refusal);
  }

  private boolean refuse(SharedProposal<Void> change, Throwable cause) {
    changes.remove(change);
    change.refuse(() -> cause);
    return true;
  }

  private boolean propose(Map<SharedProposal<Void>, Message> queue, SharedProposal<Void> proposal) {
    Message message = requireNonNull(queue.get(proposal));
    if (commandsIn(message).noneMatch(entries.get()::isCopy)) {
      if (node.step(message).isDropped()) {
        return false;
      }
      commandsIn(message).forEach(entries.get()::appended);
    }
    queue.remove(proposal);
    proposal.settle(MonoSink::success);
    return true;
  }
}
