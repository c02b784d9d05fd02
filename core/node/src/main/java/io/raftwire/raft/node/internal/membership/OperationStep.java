// Copyright 2026 The Raftwire Authors
// SPDX-License-Identifier: Apache-2.0
package io.raftwire.raft.node.internal.membership;

import static io.raftwire.raft.node.internal.membership.StepResponses.done;
import static io.raftwire.raft.node.internal.membership.StepResponses.require;
import static io.raftwire.raft.node.internal.membership.StepResponses.waiting;

import io.raftwire.MemberId;
import io.raftwire.PeerUrls;
import io.raftwire.raft.node.Member;
import io.raftwire.raft.node.Members;
import io.raftwire.raft.node.internal.peers.Roster;
import io.raftwire.raft.node.internal.proto.ControlResponse;
import io.raftwire.raft.node.internal.proto.MemberRecord;
import io.raftwire.raft.node.internal.proto.Operation;
import io.raftwire.raft.node.internal.runtime.Addressing;
import io.raftwire.raft.node.internal.runtime.NodeContext;
import io.raftwire.raftpb.ConfChangeType;
import java.util.Collection;
import java.util.Collections;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.function.Predicate;

/**
 * Validates one request of a membership operation, and derives its next step from the current
 * members. It rejects by throwing an {@link IllegalArgumentException}.
 */
final class OperationStep {

  private final NodeContext node;
  private final Operation operation;
  private final Roster peers;
  private final Learners learners;
  private final QuorumCheck quorum;
  private final ChangeProposer proposer;
  private final Members members;
  private final VoterChange change;

  OperationStep(
      NodeContext node,
      Operation operation,
      Roster peers,
      Learners learners,
      QuorumCheck quorum,
      ChangeProposer proposer) {
    this.node = node;
    this.operation = operation;
    this.peers = peers;
    this.learners = learners;
    this.quorum = quorum;
    this.proposer = proposer;
    this.members = peers.members();
    this.change = new VoterChange(node, operation.getKind(), members, learners, quorum, proposer);
  }

  ControlResponse.Builder take() {
    require(
        operation.getKind() != Operation.Kind.UNRECOGNIZED,
        "an unknown operation: %d (expected: 0 to %d)",
        operation.getKindValue(),
        Operation.Kind.ACCEPT_STATE_VALUE);
    if (members.isJoint()) {
      node.probe("OPERATION_WHILE_JOINT", true);
      return waiting("the leader has yet to leave a joint configuration");
    }
    if (operation.getKind() == Operation.Kind.PLACE) {
      return place();
    }
    if (operation.getKind() == Operation.Kind.SET_VOTERS) {
      return setVoters();
    }
    if (operation.getKind() == Operation.Kind.REPLACE) {
      return replace();
    }
    require(
        operation.getMembersCount() == 1, "members: %d (expected: 1)", operation.getMembersCount());
    MemberRecord given = operation.getMembers(0);
    if (operation.getKind() == Operation.Kind.JOIN) {
      return join(NativeMemberFormat.toMember(given));
    }
    if (operation.getKind() == Operation.Kind.ADMIT) {
      // The admission travels in an update that leaves the leader's own record as it is.
      Member self = change.existing(node.id());
      return proposer.update(
          self,
          NativeMemberFormat.toRecord(self).toBuilder()
              .addAllAdmitted(BarredMembers.named(members, given)));
    }
    Member member = change.existing(MemberId.of(given.getId()));
    MemberRecord.Builder changed = NativeMemberFormat.toRecord(member).toBuilder();
    switch (operation.getKind()) {
      case PROMOTE -> {
        return member.voter() ? done() : change.promote(member);
      }
      case UPDATE_URLS -> {
        PeerUrls urls = PeerUrls.parse(given.getUrls());
        requireFreeUrls(member.id(), urls, members.all().values());
        changed.setUrls(urls.toString());
      }
      case PUBLISH -> {
        changed.setPriority(Math.max(0, given.getPriority()));
        changed.setApplicationVersion(Math.max(0, given.getApplicationVersion()));
        // The URLs need not be free, since members may have exchanged their addresses.
        if (!given.getUrls().isEmpty()) {
          changed.setUrls(PeerUrls.parse(given.getUrls()).toString());
        }
      }
      default -> throw new IllegalStateException("operation: " + operation.getKind());
    }
    return proposer.update(member, changed);
  }

  private ControlResponse.Builder join(Member joiner) {
    require(
        joiner.directoryId() > 0, "directory id: %d (expected: positive)", joiner.directoryId());
    Member member = members.all().get(joiner.id());
    if (member == null || member.directoryId() != joiner.directoryId()) {
      Optional<MemberId> barred =
          BarredMembers.barredAs(members, node.settings().addressing(), joiner.id(), joiner.urls());
      if (barred.isPresent()) {
        return done().setBarredAs(barred.get().value());
      }
      MemberId id = operation.getAnyId() ? idFor(joiner) : joiner.id();
      if (!id.equals(joiner.id())) {
        return done().setUseId(id.value());
      }
      require(
          member == null || member.directoryId() == 0,
          "member %s exists with another directory, whose data is missing; %s",
          id,
          node.remedy());
      requireAddable(joiner, List.of());
    }
    for (Member other : members.all().values()) {
      // Dialling the joiner would not show that the host with this id is gone from its own URLs.
      if (hostOf(other).equals(hostOf(joiner))
          && !other.id().equals(joiner.id())
          && !sharesUrl(other, joiner)) {
        return waiting(
            "host %s exists at %s (expected: that URL, an unused id, or that the host is removed and admitted first)"
                .formatted(hostOf(other), other.urls()));
      }
    }
    List<Member> formers =
        members.all().values().stream()
            .filter(former -> !former.id().equals(joiner.id()) && sharesUrl(former, joiner))
            .toList();
    List<MemberId> established =
        formers.stream().filter(former -> !former.promoting()).map(this::hostOf).toList();
    // One of them may only be down, with its data, while another has taken its address.
    if (established.size() > 1) {
      return waiting(
          "the members %s are all recorded at %s (expected: one; start the others at their new URLs, or remove them)"
              .formatted(established, joiner.urls()));
    } else if (!formers.isEmpty()) {
      return retire(formers.get(0), joiner, member != null);
    }
    if (member == null) {
      return addLearner(joiner, List.of());
    }
    return proposer
        .update(
            member,
            NativeMemberFormat.toRecord(member).toBuilder()
                .setDirectoryId(joiner.directoryId())
                .setApplicationVersion(joiner.applicationVersion()))
        .setMembers(NativeMemberFormat.toRecord(members));
  }

  /** Returns the id that was added for a joiner's URLs, or else one that the joiner can use. */
  private MemberId idFor(Member joiner) {
    for (Member member : members.all().values()) {
      boolean added = member.directoryId() == 0 && member.urls().equals(joiner.urls());
      // The id of a host's member must stay that of the host.
      if (added
          && (member.id().equals(joiner.id())
              || node.settings().addressing() == Addressing.BY_MEMBER)) {
        return member.id();
      }
    }
    Predicate<MemberId> used =
        id -> members.all().containsKey(id) || members.removed().contains(id);
    return used.test(joiner.id())
        ? node.settings().addressing().unusedId(joiner.id(), used, node.random())
        : joiner.id();
  }

  private static boolean sharesUrl(Member one, Member other) {
    return !Collections.disjoint(one.urls().urls(), other.urls().urls());
  }

  private MemberId hostOf(Member member) {
    return node.settings().addressing().hostOf(member.id());
  }

  /**
   * Removes the member whose place a joiner has taken, once it has been silent for an election
   * timeout. The joiner is added first: with neither of them listed, all members would seem ready
   * and upgraded. It runs only after the removal, so the quorum never grows around a lost member.
   */
  private ControlResponse.Builder retire(Member former, Member joiner, boolean added) {
    List<MemberId> rest = members.voters().stream().filter(id -> !id.equals(former.id())).toList();
    if (peers.isActive(former.id())) {
      return waiting(
          "member %s at %s is active (expected: other URLs, or that it has stopped)"
              .formatted(former.id(), former.urls()));
    }
    if ((!added && quorum.isWithin(1)) || !quorum.hasQuorum(rest, List.of())) {
      return waiting("this member replaces member " + former.id() + ", unless that responds");
    }
    // The joiner may only claim the URL. It is dialled last, so that the result is recent.
    if (!learners.canDial(joiner)) {
      return waiting(learners.dialObstacle(joiner));
    }
    return added ? change.remove(List.of(former.id())) : addLearner(joiner, List.of());
  }

  /** Makes the operation's members the only ones, as voters and with their URLs and versions. */
  private ControlResponse.Builder place() {
    List<Member> target =
        operation.getMembersList().stream().map(NativeMemberFormat::toMember).toList();
    for (Member wanted : target) {
      require(
          !members.removed().contains(wanted.id()),
          "member %s was removed (expected: a member, or an id that was never used)",
          wanted.id());
    }
    List<MemberId> others =
        members.all().keySet().stream()
            .filter(id -> target.stream().noneMatch(one -> one.id().equals(id)))
            .toList();
    // A lost voter is demoted first, so that the quorum never grows around it. It is removed
    // last, or the group would seem upgraded until its successor is added.
    List<MemberId> lost =
        members.voters().stream()
            .filter(id -> others.contains(id) && !operation.getRemoveList().contains(id.value()))
            .toList();
    if (!lost.isEmpty()) {
      return change.remove(lost);
    }
    for (Member wanted : target) {
      Member member = members.all().get(wanted.id());
      if (member == null) {
        return addLearner(wanted, others);
      } else if (!member.urls().equals(wanted.urls())
          || member.applicationVersion() != wanted.applicationVersion()) {
        return proposer.update(
            member,
            NativeMemberFormat.toRecord(wanted).toBuilder().setPromoting(member.promoting()));
      }
    }
    return change.converge(target, others);
  }

  /** Makes the operation's members the only voters. The other voters stay as learners. */
  private ControlResponse.Builder setVoters() {
    List<Member> target =
        operation.getMembersList().stream()
            .map(one -> change.existing(MemberId.of(one.getId())))
            .toList();
    for (Member member : target) {
      require(!member.leaving(), "member %s is leaving (expected: one that stays)", member.id());
    }
    require(
        target.stream().anyMatch(one -> one.priority() > 0), "no voter that may lead would remain");
    return change.converge(
        target,
        members.voters().stream().filter(id -> !target.contains(change.existing(id))).toList());
  }

  private ControlResponse.Builder replace() {
    List<Member> add =
        operation.getMembersList().stream().map(NativeMemberFormat::toMember).toList();
    Set<MemberId> remove = new LinkedHashSet<>();
    operation.getRemoveList().stream()
        .map(MemberId::of)
        .filter(id -> !members.removed().contains(id))
        .forEach(id -> remove.add(change.existing(id).id()));
    Map<MemberId, Member> result = new TreeMap<>(members.all());
    for (Member member : add) {
      requireAddable(member, result.values());
      require(!remove.contains(member.id()), "member %s is both added and removed", member.id());
      require(
          member.voter() || !members.voters().contains(member.id()),
          "member %s is a voter (expected: an unused id for a learner)",
          member.id());
      result.merge(
          member.id(),
          member,
          (old, wanted) ->
              new Member(old.id(), old.urls(), wanted.voter(), false, false, old.priority(), 0, 0));
    }
    result.keySet().removeAll(remove);
    List<MemberId> voters = new Members(result, Set.of()).voters();
    List<MemberId> entering = voters.stream().filter(id -> !members.voters().contains(id)).toList();
    if (!voters.equals(members.voters())) {
      require(
          result.values().stream().anyMatch(member -> member.voter() && member.priority() > 0),
          "no voter that may lead would remain");
      // As in etcd, replace a failed voter rather than enlarge the quorum around it.
      boolean growsUnhealthy =
          remove.isEmpty()
              && add.stream().anyMatch(member -> !members.all().containsKey(member.id()))
              && !members.voters().stream().allMatch(quorum::follows);
      if (!quorum.hasQuorum(voters, growsUnhealthy ? List.of() : entering)) {
        return quorum.noQuorum(voters);
      }
    }
    for (Member member : add) {
      if (!members.all().containsKey(member.id())) {
        return addLearner(member, remove);
      }
    }
    return change.exchange(entering, List.copyOf(remove));
  }

  // A learner that is to take the place of a voter must not be promoted on its own.
  private ControlResponse.Builder addLearner(Member member, Collection<MemberId> remove) {
    return proposer.propose(
        ConfChangeType.ConfChangeAddLearnerNode,
        NativeMemberFormat.toRecord(member).toBuilder()
            .setPromoting(member.voter() && Collections.disjoint(members.voters(), remove)));
  }

  private void requireAddable(Member member, Collection<Member> others) {
    MemberId id = member.id();
    require(
        id.value() > 0 || id.value() < -2, "member id: %s (expected: 1 to fffffffffffffffd)", id);
    require(
        !members.removed().contains(id),
        "member %s was removed (expected: an id that was never used)",
        id);
    PeerUrls current = members.all().getOrDefault(id, member).urls();
    require(
        current.equals(member.urls()),
        "member %s exists at %s, not at %s (expected: those URLs, or an unused id)",
        id,
        current,
        member.urls());
    requireFreeHost(id, others);
    requireFreeUrls(id, member.urls(), others);
  }

  private void requireFreeHost(MemberId id, Collection<Member> others) {
    MemberId host = node.settings().addressing().hostOf(id);
    require(host.value() != 0, "member id: %s (expected: a host id in the low 48 bits)", id);
    for (Member other : others) {
      require(
          other.id().equals(id) || !node.settings().addressing().hostOf(other.id()).equals(host),
          "host %s already has member %s (expected: that it is removed first)",
          host,
          other.id());
    }
  }

  private void requireFreeUrls(MemberId id, PeerUrls urls, Collection<Member> others) {
    for (Member other : others) {
      require(
          other.id().equals(id) || Collections.disjoint(other.urls().urls(), urls.urls()),
          "member %s already has the URLs %s (expected: other URLs, or that it is removed first)",
          other.id(),
          other.urls());
    }
  }
}
