// Copyright 2026 The Raftwire Authors
// SPDX-License-Identifier: Apache-2.0
package io.raftwire.raft.node.internal.membership;

import io.raftwire.MemberId;
import io.raftwire.PeerUrls;
import io.raftwire.raft.PeerProgress;
import io.raftwire.raft.StepResult;
import io.raftwire.raft.node.Member;
import io.raftwire.raft.node.Members;
import io.raftwire.raft.node.internal.config.Addressing;
import io.raftwire.raft.node.internal.config.NodeContext;
import io.raftwire.raft.node.internal.proto.ControlResponse;
import io.raftwire.raft.node.internal.proto.MemberRecord;
import io.raftwire.raft.node.internal.proto.Operation;
import io.raftwire.raft.node.internal.proto.Ticket;
import io.raftwire.raft.node.internal.raft.RaftState;
import io.raftwire.raft.node.internal.raft.Roster;
import io.raftwire.raftpb.ConfChange;
import io.raftwire.raftpb.ConfChangeType;
import java.util.Collection;
import java.util.Collections;
import java.util.Comparator;
import java.util.HashMap;
import java.util.HashSet;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.function.Function;
import java.util.function.Predicate;
import java.util.function.Supplier;
import java.util.function.ToLongFunction;
import java.util.stream.Stream;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;
import reactor.core.publisher.Mono;

/**
 * The leader's side of membership operations (Raft thesis, chapter 4). It keeps no state about an
 * operation: for each repetition of the request it derives the next step from the current members.
 *
 * <p>Voters enter and leave as learners. A voter is demoted before it is removed, so that it keeps
 * voting until a quorum has durably learned that it is no longer needed.
 *
 * <p>If some voters enter and others leave, they change their roles in one joint configuration
 * (section 4.3). One at a time, a move within a zone would pass through four voters with two in
 * that zone, whose loss stops the group. Accessed on the Raft thread.
 */
public final class Reconfiguration {

  private static final Logger log = LoggerFactory.getLogger(Reconfiguration.class);

  // For how many election timeouts a restore counts as progress in a group that lacks a voter.
  private static final int MAX_RESTORE_TIMEOUTS = 200;

  // In election timeouts.
  private static final int DIAL_VALIDITY = 8;

  // With fewer, a host votes before it is ready. Otherwise a rolling replacement loses the quorum.
  private static final int MIN_CATALOG_VOTERS = 3;

  /** What a removal needs from the leadership. */
  public interface Succession {

    /**
     * Keeps the leadership here for a while, since a preferred member may be about to be removed.
     */
    void postponePriorities();

    /** Starts a leadership transfer, unless only excluded voters could take over. */
    void leave(Set<MemberId> excluded);
  }

  private final NodeContext node;
  private final RaftState state;
  private final Roster peers;
  private final Succession leadership;
  private final Predicate<MemberId> snapshotsFail;
  private final ToLongFunction<MemberId> appliedIndex;
  private final Function<Member, Mono<Void>> dial;
  private final Supplier<ControlResponse.Builder> resetTime;
  // For each joiner, and each learner that is to be promoted: why this leader cannot dial it, or ""
  // if it can.
  private final Map<Member, String> dialErrors = new HashMap<>();
  private final Set<Member> dialling = new HashSet<>();
  private final Set<MemberId> warned = new HashSet<>();
  private long catchUpTarget;
  private int ticks;

  public Reconfiguration(
      NodeContext node,
      RaftState state,
      Roster peers,
      Succession leadership,
      Predicate<MemberId> snapshotsFail,
      ToLongFunction<MemberId> appliedIndex,
      Function<Member, Mono<Void>> dial,
      Supplier<ControlResponse.Builder> resetTime) {
    this.resetTime = resetTime;
    this.dial = dial;
    this.node = node;
    this.state = state;
    this.peers = peers;
    this.leadership = leadership;
    this.snapshotsFail = snapshotsFail;
    this.appliedIndex = appliedIndex;
  }

  /** Returns whether no learner awaits its promotion, and the configuration is not joint. */
  public boolean isIdle() {
    return !peers.members().isJoint()
        && peers.members().all().values().stream().noneMatch(Member::promoting);
  }

  /** Promotes a learner that has caught up, or leaves a joint configuration. */
  public void tick() {
    if (!state.isLeader() || ++ticks % node.electionTicks() == 0) {
      catchUpTarget = state.commitIndex;
    }
    if (!state.isReadyToLead()) {
      dialErrors.clear();
      return;
    }
    // A joiner is silent, and learns the result only with its next request. That may be more than
    // an election timeout later, since it has its own settings.
    boolean retries = ticks % node.electionTicks() == 0;
    boolean expires = ticks % (DIAL_VALIDITY * node.electionTicks()) == 0;
    dialErrors
        .entrySet()
        .removeIf(
            one ->
                (one.getValue().isEmpty() ? expires : retries)
                    && !(peers.members().all().containsValue(one.getKey())
                        && peers.isActive(one.getKey().id())));
    if (peers.members().isJoint()) {
      leaveJoint();
      return;
    }
    for (Member member : peers.members().all().values()) {
      if (member.promoting() && canVote(member) && !awaitsRestore(member.id())) {
        // A host that voted in the catalog without being chosen could give a zone half the votes.
        boolean votes = node.group() >= 0 || peers.members().voters().size() < MIN_CATALOG_VOTERS;
        propose(
            votes ? ConfChangeType.ConfChangeAddNode : ConfChangeType.ConfChangeUpdateNode,
            NativeMemberFormat.toRecord(member).toBuilder().setPromoting(false));
        return;
      } else if (dialErrors.containsKey(member)) {
        // A request seldom arrives in the tick in which a failed dial is repeated.
        canDial(member);
      }
    }
  }

  // Raft's own way to leave gives up if a leadership transfer is in progress at that moment.
  private void leaveJoint() {
    List<MemberId> voters = peers.members().voters();
    if (state.raft.isConfChangePending()) {
      return;
    }
    // A leader that commits its own demotion steps down, and the group waits for an election.
    if (!voters.contains(node.id()) && voters.stream().anyMatch(this::canSucceed)) {
      leadership.leave(Set.of(node.id()));
    } else {
      propose(() -> state.raft.proposeConfChange(MemberChanges.LEAVE_JOINT));
    }
  }

  private boolean canSucceed(MemberId voter) {
    Member member = peers.members().all().get(voter);
    return member != null && member.priority() > 0 && peers.isActive(voter);
  }

  /** Returns whether a learner needs less than an election timeout to catch up (section 4.2.1). */
  private boolean canVote(Member learner) {
    return peers.isActive(learner.id())
        && canDial(learner)
        && state.raft.match(learner.id().value()) >= Math.max(catchUpTarget, peers.configIndex());
  }

  // A member acknowledges a snapshot before it has restored it, which may take long or fail.
  private boolean hasRestored(MemberId id) {
    return appliedIndex.applyAsLong(id) >= peers.configIndex();
  }

  // If the quorum depended on the new voter, a restore that fails would stop the group for good.
  private boolean awaitsRestore(MemberId learner) {
    List<MemberId> voters = peers.members().voters();
    long active = voters.stream().filter(peers::isActive).count();
    return !hasRestored(learner) && active <= (voters.size() + 1) / 2;
  }

  // A learner that dials the leader catches up even if its own URLs are wrong. As a voter it could
  // not reach another member with wrong URLs, and the quorum would depend on the leader.
  private boolean canDial(Member learner) {
    String error = dialErrors.get(learner);
    boolean due = error == null || (!error.isEmpty() && ticks % node.electionTicks() == 0);
    if (due && dialling.add(learner)) {
      dial.apply(learner)
          .thenReturn("")
          .onErrorResume(
              e ->
                  Mono.just(
                      "the leader cannot dial member " + learner.id() + ": " + e.getMessage()))
          .subscribe(
              result -> {
                dialling.remove(learner);
                String previous = dialErrors.put(learner, result);
                // One failure may be a restart.
                if (!result.isEmpty() && previous != null && warned.add(learner.id())) {
                  log.warn("{}: not admitting a member as a voter: {}", node, result);
                }
              });
    }
    return "".equals(dialErrors.get(learner));
  }

  /** Returns the response of a member that does not lead. */
  public ControlResponse redirect() {
    PeerUrls urls = state.leader == 0 ? null : peers.urls(MemberId.of(state.leader));
    return waiting(urls == null ? "no leader is available" : "the leader is at " + urls)
        .setLeaderUrls(urls == null ? "" : urls.toString())
        .build();
  }

  /** Takes the next step of an operation. The caller has just confirmed a read index. */
  public ControlResponse handle(Operation operation) {
    if (!state.isReadyToLead()) {
      return redirect();
    }
    if (operation.getRemoveCount() > 0 || operation.getKind() == Operation.Kind.SET_VOTERS) {
      leadership.postponePriorities();
    }
    Ticket ticket = operation.getTicket();
    boolean valid =
        ticket.getTerm() == state.term && ticket.getConfigIndex() == peers.configIndex();
    if (!valid) {
      node.probe("STALE_TICKET", ticket.getTerm() != 0 && ticket.getTerm() != state.term);
      ticket =
          Ticket.newBuilder()
              .setTerm(state.term)
              .setConfigIndex(peers.configIndex())
              .setIssuedNanos(node.now())
              .build();
    }
    try {
      return new Step(operation, valid, ticket.getIssuedNanos()).take().setTicket(ticket).build();
    } catch (IllegalArgumentException e) {
      return ControlResponse.newBuilder()
          .setStatus(ControlResponse.Status.REJECTED)
          .setMessage(String.valueOf(e.getMessage()))
          .build();
    }
  }

  private ControlResponse.Builder propose(ConfChangeType type, MemberRecord.Builder member) {
    ConfChange change =
        MemberChanges.change(type, MemberId.of(member.getId()), member.build().toByteString());
    return propose(() -> state.raft.proposeConfChange(change));
  }

  private ControlResponse.Builder propose(Supplier<StepResult> proposal) {
    if (state.raft.isConfChangePending()) {
      return waiting("another configuration change is in progress");
    }
    if (proposal.get() != StepResult.OK) {
      return waiting("the leader does not accept proposals at present");
    }
    return waiting("a configuration change is not committed yet")
        .setStatus(ControlResponse.Status.PROPOSED);
  }

  private static ControlResponse.Builder waiting(String reason) {
    return ControlResponse.newBuilder().setStatus(ControlResponse.Status.WAIT).setMessage(reason);
  }

  @SuppressWarnings("AnnotateFormatMethod") // The annotation would be a dependency.
  private static void require(boolean condition, String message, Object... arguments) {
    if (!condition) {
      throw new IllegalArgumentException(message.formatted(arguments));
    }
  }

  /** The evaluation of one request. It rejects by throwing an {@link IllegalArgumentException}. */
  private final class Step {

    private final Operation operation;
    private final boolean mayAct;
    // Only members that were heard from after this time count as active.
    private final long since;
    private final Members members = peers.members();

    Step(Operation operation, boolean mayAct, long since) {
      this.operation = operation;
      this.mayAct = mayAct;
      this.since = since;
    }

    ControlResponse.Builder take() {
      require(
          operation.getKind() != Operation.Kind.UNRECOGNIZED,
          "an unknown operation: %d (expected: 0 to %d)",
          operation.getKindValue(),
          Operation.Kind.SET_VOTERS_VALUE);
      if (operation.getKind() == Operation.Kind.RESET_TIME) {
        return mayAct ? resetTime.get() : waiting("the leader has issued a new ticket");
      }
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
          operation.getMembersCount() == 1,
          "members: %d (expected: 1)",
          operation.getMembersCount());
      MemberRecord given = operation.getMembers(0);
      if (operation.getKind() == Operation.Kind.JOIN) {
        return join(NativeMemberFormat.toMember(given));
      }
      if (operation.getKind() == Operation.Kind.ADMIT) {
        // The admission travels in an update that leaves the leader's own record as it is.
        Member self = existing(node.id());
        return update(
            self,
            NativeMemberFormat.toRecord(self).toBuilder()
                .addAllAdmitted(BarredMembers.named(members, given)));
      }
      Member member = existing(MemberId.of(given.getId()));
      MemberRecord.Builder changed = NativeMemberFormat.toRecord(member).toBuilder();
      switch (operation.getKind()) {
        case PROMOTE -> {
          return member.voter() ? done() : promote(member);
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
      return update(member, changed);
    }

    private ControlResponse.Builder join(Member joiner) {
      require(
          joiner.directoryId() > 0, "directory id: %d (expected: positive)", joiner.directoryId());
      Member member = members.all().get(joiner.id());
      if (member == null || member.directoryId() != joiner.directoryId()) {
        Optional<MemberId> barred =
            BarredMembers.barredAs(
                members, node.settings().addressing(), joiner.id(), joiner.urls());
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
      return update(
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
      List<MemberId> rest =
          members.voters().stream().filter(id -> !id.equals(former.id())).toList();
      if (peers.isActive(former.id())) {
        return waiting(
            "member %s at %s is active (expected: other URLs, or that it has stopped)"
                .formatted(former.id(), former.urls()));
      }
      if ((!added && node.now() - since < node.electionNanos()) || !hasQuorum(rest, List.of())) {
        return waiting("this member replaces member " + former.id() + ", unless that responds");
      }
      // The joiner may only claim the URL. It is dialled last, so that the result is recent.
      if (!canDial(joiner)) {
        return waiting(dialErrors.getOrDefault(joiner, "the leader is dialling " + joiner.urls()));
      }
      return added ? remove(List.of(former.id())) : addLearner(joiner, List.of());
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
        return remove(lost);
      }
      for (Member wanted : target) {
        Member member = members.all().get(wanted.id());
        if (member == null) {
          return addLearner(wanted, others);
        } else if (!member.urls().equals(wanted.urls())
            || member.applicationVersion() != wanted.applicationVersion()) {
          return update(
              member,
              NativeMemberFormat.toRecord(wanted).toBuilder().setPromoting(member.promoting()));
        }
      }
      return converge(target, others);
    }

    /** Makes the operation's members the only voters. The other voters stay as learners. */
    private ControlResponse.Builder setVoters() {
      List<Member> target =
          operation.getMembersList().stream()
              .map(one -> existing(MemberId.of(one.getId())))
              .toList();
      for (Member member : target) {
        require(!member.leaving(), "member %s is leaving (expected: one that stays)", member.id());
      }
      require(
          target.stream().anyMatch(one -> one.priority() > 0),
          "no voter that may lead would remain");
      return converge(
          target, members.voters().stream().filter(id -> !target.contains(existing(id))).toList());
    }

    private ControlResponse.Builder converge(List<Member> voters, List<MemberId> remove) {
      List<MemberId> entering =
          voters.stream().map(Member::id).filter(id -> !existing(id).voter()).toList();
      // A change of an earlier operation may still add or demote a member.
      return entering.isEmpty() && state.raft.isConfChangePending()
          ? waiting("a configuration change is not committed yet")
          : exchange(entering, remove);
    }

    private ControlResponse.Builder replace() {
      List<Member> add =
          operation.getMembersList().stream().map(NativeMemberFormat::toMember).toList();
      Set<MemberId> remove = new LinkedHashSet<>();
      operation.getRemoveList().stream()
          .map(MemberId::of)
          .filter(id -> !members.removed().contains(id))
          .forEach(id -> remove.add(existing(id).id()));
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
                new Member(
                    old.id(), old.urls(), wanted.voter(), false, false, old.priority(), 0, 0));
      }
      result.keySet().removeAll(remove);
      List<MemberId> voters = new Members(result, Set.of()).voters();
      List<MemberId> entering =
          voters.stream().filter(id -> !members.voters().contains(id)).toList();
      if (!voters.equals(members.voters())) {
        require(
            result.values().stream().anyMatch(member -> member.voter() && member.priority() > 0),
            "no voter that may lead would remain");
        // As in etcd, replace a failed voter rather than enlarge the quorum around it.
        boolean growsUnhealthy =
            remove.isEmpty()
                && add.stream().anyMatch(member -> !members.all().containsKey(member.id()))
                && !members.voters().stream().allMatch(this::follows);
        if (!hasQuorum(voters, growsUnhealthy ? List.of() : entering)) {
          return noQuorum(voters);
        }
      }
      for (Member member : add) {
        if (!members.all().containsKey(member.id())) {
          return addLearner(member, remove);
        }
      }
      return exchange(entering, List.copyOf(remove));
    }

    /**
     * Promotes learners and removes other members, with all voters in one step if there are both.
     */
    private ControlResponse.Builder exchange(List<MemberId> entering, List<MemberId> remove) {
      List<MemberId> leaving = members.voters().stream().filter(remove::contains).toList();
      // Single changes would lead through sets of voters that the loss of one zone stops.
      boolean atOnce = operation.getKind() == Operation.Kind.SET_VOTERS;
      if (entering.isEmpty() && (!atOnce || leaving.isEmpty())) {
        return remove(remove);
      } else if (leaving.isEmpty() && !atOnce) {
        return promote(existing(entering.get(0)));
      }
      // All of them are dialled at once.
      List<Member> late =
          entering.stream()
              .map(this::existing)
              .filter(one -> !canVote(one) || !isActive(one.id()))
              .toList();
      if (!late.isEmpty()) {
        return catchingUp(late);
      }
      List<MemberId> staying =
          members.voters().stream().filter(id -> !remove.contains(id)).toList();
      List<MemberId> voters = Stream.concat(staying.stream(), entering.stream()).toList();
      if (!hasQuorum(voters, List.of())) {
        return noQuorum(voters);
      } else if (!canCommit(voters)) {
        return lagging(voters);
      }
      // Moves would otherwise replace all working replicas with ones that cannot serve.
      // A group that lacks a voter waits only if a failed restore would cost it the quorum.
      // Otherwise a restore that hangs would block its repair.
      List<MemberId> unrestored = entering.stream().filter(id -> !hasRestored(id)).toList();
      long others = voters.stream().filter(id -> follows(id) && !unrestored.contains(id)).count();
      if (!unrestored.isEmpty()
          && !leaving.isEmpty()
          && (isHealthy() || others <= voters.size() / 2)) {
        // The planner gives up a replica without progress, so no large one would ever arrive.
        boolean patient = node.now() - since < MAX_RESTORE_TIMEOUTS * node.electionNanos();
        return restoring(unrestored.get(0), isHealthy() || patient);
      }
      // Without a successor among the voters that stay, one of the new voters takes over later.
      // If those that leave are a quorum, all others may lag or be short of space, and a transfer
      // to one of them would block the commands for as long as that lasts.
      if (leaving.contains(node.id())
          && leaving.size() <= staying.size()
          && staying.stream().anyMatch(id -> canSucceed(id))) {
        return transfer(remove);
      }
      List<Member> changed =
          Stream.concat(
                  entering.stream().map(id -> withRole(id, true)),
                  leaving.stream().map(id -> withRole(id, false)))
              .map(record -> NativeMemberFormat.toMember(record.build()))
              .toList();
      return mayAct
          ? propose(() -> state.raft.proposeConfChange(MemberChanges.enterJoint(changed)))
          : waiting("the leader has yet to take the next step");
    }

    private MemberRecord.Builder withRole(MemberId id, boolean voter) {
      return NativeMemberFormat.toRecord(existing(id)).toBuilder()
          .setVoter(voter)
          .setPromoting(false)
          .setLeaving(!voter && operation.getKind() != Operation.Kind.SET_VOTERS);
    }

    private ControlResponse.Builder remove(List<MemberId> remove) {
      // Inactive voters go first, then those that lag, and the leader last.
      Optional<Member> voter =
          remove.stream()
              .map(this::existing)
              .filter(Member::voter)
              .min(
                  Comparator.comparing((Member member) -> member.id().equals(node.id()))
                      .thenComparing(member -> follows(member.id()))
                      .thenComparing(member -> hasCaughtUp(member.id())));
      if (voter.isEmpty()) {
        // Learners are removed in the caller's order, which has the caller itself last.
        return remove.isEmpty()
            ? done()
            : act(
                ConfChangeType.ConfChangeRemoveNode,
                MemberRecord.newBuilder()
                    .setId(remove.get(0).value())
                    .setBarred(operation.getKind() == Operation.Kind.REPLACE));
      }
      MemberId id = voter.get().id();
      List<MemberId> rest = members.voters().stream().filter(other -> !other.equals(id)).toList();
      if (!hasQuorum(rest, List.of())) {
        return noQuorum(rest);
      } else if (!canCommit(rest)) {
        return lagging(rest);
      }
      return id.equals(node.id())
          ? transfer(remove)
          : act(ConfChangeType.ConfChangeAddLearnerNode, withRole(id, false));
    }

    private ControlResponse.Builder transfer(List<MemberId> excluded) {
      if (mayAct && !state.raft.isConfChangePending()) {
        leadership.leave(Set.copyOf(excluded));
      }
      return waiting("the leadership is not transferred yet");
    }

    // A learner that is to take the place of a voter must not be promoted on its own.
    private ControlResponse.Builder addLearner(Member member, Collection<MemberId> remove) {
      return act(
          ConfChangeType.ConfChangeAddLearnerNode,
          NativeMemberFormat.toRecord(member).toBuilder()
              .setPromoting(member.voter() && Collections.disjoint(members.voters(), remove)));
    }

    // If it always counted as progress, a restore that hangs would block the group's repair.
    private ControlResponse.Builder restoring(MemberId id, boolean isProgress) {
      return waiting("member " + id + " has yet to restore its state")
          .setCatchUp(isProgress ? node.now() : 0);
    }

    private boolean isHealthy() {
      return members.voters().stream().allMatch(peers::isActive);
    }

    private ControlResponse.Builder promote(Member learner) {
      if (learner.promoting() && canVote(learner) && awaitsRestore(learner.id())) {
        return restoring(learner.id(), isHealthy());
      }
      return learner.promoting()
          ? catchingUp(List.of(learner))
          : update(
              learner,
              NativeMemberFormat.toRecord(learner).toBuilder()
                  .setPromoting(true)
                  .setLeaving(false));
    }

    private ControlResponse.Builder catchingUp(List<Member> late) {
      Member learner = late.get(0);
      String dialError = dialErrors.getOrDefault(learner, "");
      if (!dialError.isEmpty()) {
        return waiting(dialError);
      }
      PeerProgress progress = state.raft.status().progress().get(learner.id().value());
      ControlResponse.Builder response =
          waiting("member " + learner.id() + " has not caught up; is it running?");
      if (progress != null && isActive(learner.id())) {
        boolean inSnapshot = progress.state() == PeerProgress.State.SNAPSHOT;
        if (inSnapshot && snapshotsFail.test(learner.id())) {
          return waiting(
              "the snapshots for member "
                  + learner.id()
                  + " keep failing; see the leader's warnings");
        }
        // A snapshot's progress is not visible here, but its transfer has a timeout of its own.
        if (inSnapshot) {
          return response.setCatchUp(node.now());
        }
        response
            .setMessage(
                "member "
                    + learner.id()
                    + " has not caught up; is its link or its disk too slow for the commands?")
            .setCatchUp(progress.match())
            .setLag(lag(late));
      }
      return response;
    }

    /** Returns the entries that some learners lack together, or 0 while one receives a snapshot. */
    private long lag(List<Member> learners) {
      Map<Long, PeerProgress> all = state.raft.status().progress();
      long sum = 0;
      for (Member learner : learners) {
        PeerProgress one = all.get(learner.id().value());
        if (one == null || one.state() == PeerProgress.State.SNAPSHOT) {
          return 0;
        }
        sum += Math.max(0, state.commitIndex - one.match());
      }
      return sum;
    }

    private ControlResponse.Builder update(Member member, MemberRecord.Builder changed) {
      return NativeMemberFormat.toRecord(member).equals(changed.build())
          ? done()
          : act(ConfChangeType.ConfChangeUpdateNode, changed);
    }

    private ControlResponse.Builder act(ConfChangeType type, MemberRecord.Builder member) {
      return mayAct ? propose(type, member) : waiting("the leader has yet to take the next step");
    }

    private ControlResponse.Builder done() {
      return ControlResponse.newBuilder().setStatus(ControlResponse.Status.DONE);
    }

    private boolean isActive(MemberId id) {
      return peers.isActiveSince(id, since);
    }

    // A voter that receives nothing still sends pre-votes, but acknowledges no entry.
    private boolean follows(MemberId id) {
      return isActive(id) && !peers.isCampaigning(id);
    }

    private boolean hasQuorum(List<MemberId> voters, List<MemberId> assumedActive) {
      return voters.stream().filter(id -> follows(id) || assumedActive.contains(id)).count()
          > voters.size() / 2;
    }

    // A voter that needs a snapshot follows too, but a quorum that depends on it commits nothing.
    private boolean canCommit(List<MemberId> voters) {
      return caughtUp(voters).size() > voters.size() / 2;
    }

    private List<MemberId> caughtUp(List<MemberId> voters) {
      return voters.stream().filter(this::hasCaughtUp).toList();
    }

    private boolean hasCaughtUp(MemberId id) {
      return state.raft.match(id.value()) >= catchUpTarget;
    }

    private ControlResponse.Builder lagging(List<MemberId> voters) {
      return waiting(
          "the change would stop the commits: of the voters %s, only %s have caught up"
              .formatted(voters, caughtUp(voters)));
    }

    // Each member has an election timeout to respond to a heartbeat.
    private ControlResponse.Builder noQuorum(List<MemberId> voters) {
      String problem =
          "the change would lose the quorum: of the voters %s, only %s are active"
              .formatted(voters, voters.stream().filter(this::follows).toList());
      require(node.now() - since < node.electionNanos(), "%s", problem);
      return waiting(problem);
    }

    private Member existing(MemberId id) {
      Member member = members.all().get(id);
      if (member == null) {
        throw new IllegalArgumentException(
            "member id: " + id + " (expected: one of " + members.all().keySet() + ")");
      }
      return member;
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
}
