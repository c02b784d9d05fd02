// Copyright 2026 The Raftwire Authors
// SPDX-License-Identifier: Apache-2.0
package io.raftwire.raft;

import com.google.protobuf.ByteString;
import io.raftwire.InternalApi;
import io.raftwire.raft.internal.event.RaftEvent.InvalidMessage;
import io.raftwire.raftpb.ConfChange;
import io.raftwire.raftpb.ConfChangeV2;
import io.raftwire.raftpb.ConfState;
import io.raftwire.raftpb.Entry;
import io.raftwire.raftpb.Message;
import io.raftwire.raftpb.MessageType;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.OptionalLong;
import java.util.function.UnaryOperator;

/**
 * One member of a Raft cluster, as a state machine (etcd: {@code RawNode}).
 *
 * <p>This class is not thread-safe: calls must be serialized. All methods are synchronous and
 * non-blocking. After any call, {@link #hasReady} indicates whether there is work to process:
 *
 * <pre>{@code
 * while (node.hasReady()) {
 *   Ready ready = node.ready();
 *   save(ready.hardState(), ready.entries(), ready.snapshot());
 *   send(ready.messages());
 *   apply(ready.committedEntries());
 *   node.advance();
 * }
 * }</pre>
 *
 * <p><b>With {@link RaftConfig#asyncStorageWrites()}, hold back each {@code MsgVote}</b> until the
 * {@link Ready#append} of the same {@link Ready}, and all earlier ones, are durable. As in etcd,
 * the others' votes alone can elect a candidate. If it then forgot its term in a crash, it could
 * win that term again, and write different entries with the same index and term.
 *
 * <p><b>{@link RaftConfig#applied()} also skips the configuration changes</b> up to its index. So
 * {@link LogStorage#confState} must return the configuration as of that index. With an older one, a
 * member could take itself for the only voter, and commit alone. If the storage only has the
 * configuration of its snapshot, pass the snapshot's index, and let the application skip the
 * entries that it has applied.
 *
 * <p>An {@link IllegalStateException} indicates data loss in the storage or misuse of the API; the
 * node must not be used afterwards. Messages from other members cannot cause one.
 */
public final class RawNode {

  /** The id that etcd reserves for the thread that writes the log. No member can have it. */
  public static final long LOCAL_APPEND_THREAD = -1L;

  /** The id that etcd reserves for the thread that applies entries. No member can have it. */
  public static final long LOCAL_APPLY_THREAD = -2L;

  private final RaftCore core;
  private final ReadyAssembler readyAssembler;

  /**
   * Creates a node from the state in its storage. It starts as a follower without a leader.
   *
   * @throws IllegalStateException if the storage is inconsistent in itself or with the applied
   *     index
   */
  public RawNode(RaftConfig config) {
    core = new RaftCore(config);
    readyAssembler = new ReadyAssembler(core);
  }

  /**
   * Returns whether a message only announces a commit index, and gets no response; see {@link
   * RaftConfig#piggyback()}.
   *
   * @hidden
   */
  @InternalApi
  public static boolean isCommitNotice(Message message) {
    return message.getType() == MessageType.MsgHeartbeat && message.getReject();
  }

  static boolean isLocalThread(long id) {
    return id == LOCAL_APPEND_THREAD || id == LOCAL_APPLY_THREAD;
  }

  /**
   * Sets the initial members of a new cluster. Each of them must call this first, on an empty
   * storage, with the same members in the same order. The changes become the first committed
   * entries. A member that joins later must not call this.
   *
   * @param members changes of type {@code ConfChangeAddNode}
   * @throws IllegalStateException if the storage is not empty
   */
  public void bootstrap(List<ConfChange> members) {
    bootstrapWith(
        members.stream().map(member -> ConfChanges.propose(member).getEntries(0)).toList());
    // Apply the changes now so that the node can campaign. Applying them again is harmless.
    members.forEach(member -> core.change(ConfChanges.toV2(member)));
  }

  /**
   * Like {@link #bootstrap}, with any changes. They take effect when the application applies them.
   *
   * @param changes entries without a term and an index
   * @hidden
   */
  @InternalApi
  public void bootstrapWith(List<Entry> changes) {
    long start = core.log().lastIndex();
    // A snapshot without members only says where the log begins.
    if (start >= core.log().firstIndex()
        || (start != 0 && status().members().getVotersCount() > 0)) {
      throw new IllegalStateException(
          "last index: " + Long.toUnsignedString(start) + " (expected: 0)");
    }
    List<Entry> entries = new ArrayList<>();
    for (Entry change : changes) {
      entries.add(change.toBuilder().setTerm(1).setIndex(start + entries.size() + 1).build());
    }
    core.becomeFollower(1, 0);
    core.log().append(entries);
    core.log().commitTo(start + entries.size());
  }

  /** Advances the logical clock by one tick, the unit of all timeouts. */
  public void tick() {
    core.role().tick();
  }

  /**
   * Restarts the election timer of a follower that has a leader, as a heartbeat would.
   *
   * @hidden
   */
  @InternalApi
  public void restartElectionTimer() {
    if (core.role() instanceof Follower && core.leader() != 0) {
      core.timer().restart();
    }
  }

  /**
   * Makes this member the leader of term 1, once it has applied the entries of {@link #bootstrap}.
   * No election has that term, and no leader precedes it, so this needs no votes. The caller must
   * ensure that it succeeds only once in the life of a cluster, on all members together.
   *
   * @return false unless this member is a voter in term 1 that may lead, and has applied its log
   * @hidden
   */
  @InternalApi
  public boolean leadFirstTerm() {
    boolean leads =
        core.term() == 1 && core.isPromotable() && core.log().applied() == core.log().lastIndex();
    if (leads) {
      core.becomeLeader();
    }
    return leads;
  }

  /**
   * Overrides {@link RaftConfig#mayLead()} for future elections. A leader stays the leader.
   *
   * @hidden
   */
  @InternalApi
  public void setMayLead(boolean mayLead) {
    core.setMayLead(mayLead);
  }

  /**
   * Leaves it to the caller to propose the end of a joint configuration, also of an automatic one.
   *
   * @hidden
   */
  @InternalApi
  public void deferAutoLeave() {
    core.deferAutoLeave();
  }

  /**
   * Raises the term to that of the last entry. It is lower in a storage that was filled with a
   * snapshot and no hard state, whose term a leader would then use again.
   *
   * @hidden
   */
  @InternalApi
  public void enterTermOfLog() {
    long last = core.log().last().term();
    if (Unsigned.less(core.term(), last)) {
      core.becomeFollower(last, 0);
    }
  }

  /**
   * Sets the entry that this member appends instead of an empty one, if it becomes the leader with
   * only the entries of {@link #bootstrap}. It must not change the members.
   *
   * @hidden
   */
  @InternalApi
  public void setFirstLeadersEntry(Entry entry) {
    core.setFirstLeadersEntry(entry);
  }

  /**
   * Lowers {@link RaftConfig#maxApplyingBytes()} for each following {@link Ready}, so that groups
   * can share a budget. It still has at least one committed entry, unless the limit is 0.
   *
   * @hidden
   */
  @InternalApi
  public void limitApplying(long bytes) {
    core.log().limitApplying(bytes);
  }

  /**
   * Paces what a leader sends to lagging members, so that groups can share a connection.
   *
   * @hidden
   */
  @InternalApi
  public void paceBacklogs(BacklogPacer pacer) {
    core.setPacer(pacer);
  }

  /**
   * Sends entries that a {@link BacklogPacer} has withheld and read on another thread. Does nothing
   * unless they are in the log. A leader sends them only if they are the next ones for the member.
   *
   * @param entries at least one, from one call of {@link LogStorage#entries}
   * @hidden
   */
  @InternalApi
  public void sendBacklog(long member, List<Entry> entries) {
    if (core.role() instanceof Leader leader) {
      leader.sendBacklog(member, entries);
    } else {
      core.elections().sendEntries(member, entries);
    }
  }

  /**
   * Has the leader replace the data of the first entry of each proposal, if that is a normal one,
   * for example to add its time.
   *
   * @hidden
   */
  @InternalApi
  public void stampProposals(UnaryOperator<ByteString> stamp) {
    core.setStamp(stamp);
  }

  /**
   * Makes a leader a follower in the same term, so that the others elect a new one.
   *
   * @hidden
   */
  @InternalApi
  public void stepDown() {
    if (core.role().name() == RaftRole.LEADER) {
      core.becomeFollower(core.term(), 0);
    }
  }

  /**
   * Steps down, and has a voter start an election at once. Unlike {@link #transferLeadership}, this
   * does not wait for the voter to catch up, so uncommitted entries may be lost.
   *
   * @hidden
   */
  @InternalApi
  public void abdicate(long successor) {
    if (core.role().name() == RaftRole.LEADER) {
      stepDown();
      core.send(Message.newBuilder().setType(MessageType.MsgTimeoutNow).setTo(successor));
    }
  }

  /** Starts an election without waiting for the election timeout. */
  public void campaign() {
    core.elections().startElection();
  }

  /**
   * Processes a message from another member.
   *
   * @return for a proposal, whether it was accepted or forwarded; otherwise {@link StepResult#OK}
   *     or the reason for the rejection, which requires no action
   */
  public StepResult step(Message message) {
    MessageType type = message.getType();
    long from = message.getFrom();
    boolean response = MessageValidator.isResponse(type);
    if (MessageValidator.isLocal(type) || isLocalThread(from) || (response && from == core.id())) {
      return StepResult.LOCAL_MESSAGE;
    }
    if (response && !core.members().contains(from)) {
      return StepResult.UNKNOWN_PEER;
    }
    String fault = MessageValidator.findFault(message, core.log());
    if (fault != null) {
      core.emit(new InvalidMessage(type, from, fault));
      return StepResult.INVALID_MESSAGE;
    }
    return core.step(message);
  }

  /**
   * Processes one of the {@link Ready.Append#responses} that is addressed to this member, once the
   * write is durable. Responses must be delivered in order.
   */
  public StepResult stepLocal(Message response) {
    long from = response.getFrom();
    if (response.getTo() != core.id() || from != core.id()) {
      throw new IllegalArgumentException(
          "a response to "
              + Long.toHexString(response.getTo())
              + " from "
              + Long.toHexString(from)
              + " (expected: to and from this member, "
              + Long.toHexString(core.id())
              + ")");
    }
    return core.members().contains(from) ? core.step(response) : StepResult.UNKNOWN_PEER;
  }

  /**
   * Reports that a {@link Ready#append} is durable, after its responses were delivered. Writes must
   * be reported in the order in which they were issued.
   */
  public void appended(Ready.Append append) {
    core.appended(append);
  }

  /**
   * Reports that the {@link Ready#committedEntries} of one {@link Ready} are applied. Only with
   * {@link RaftConfig#asyncStorageWrites()}, and in the order of the log.
   */
  public void applied(List<Entry> entries) {
    core.applied(entries);
  }

  /**
   * Returns the unsigned index up to which this member expects not to read its log again, so that a
   * storage can drop those entries from its cache. They are applied. On a leader, every member that
   * responds has them too.
   *
   * @hidden
   */
  @InternalApi
  public long releasableIndex() {
    long applied = core.log().applied();
    return core.role() instanceof Leader leader
        ? Unsigned.min(applied, leader.minActiveMatch())
        : applied;
  }

  /** Proposes an entry; a follower forwards it to the leader. The proposal may be lost. */
  public StepResult propose(ByteString data) {
    return propose(List.of(data));
  }

  /** Proposes a batch of consecutive entries, which is cheaper than proposing each separately. */
  public StepResult propose(List<ByteString> data) {
    if (data.isEmpty()) {
      return StepResult.OK;
    }
    Message.Builder proposal = Message.newBuilder().setType(MessageType.MsgProp).setFrom(core.id());
    for (ByteString each : data) {
      proposal.addEntries(Entry.newBuilder().setData(each));
    }
    return core.step(proposal.build());
  }

  /** Proposes to add, change or remove one member. See {@link #proposeConfChange(ConfChangeV2)}. */
  public StepResult proposeConfChange(ConfChange change) {
    return core.step(ConfChanges.propose(change));
  }

  /**
   * Proposes a configuration change; an empty one leaves the joint configuration. The leader
   * appends an empty entry instead if the previous change is not applied yet or the current
   * configuration does not permit this one.
   */
  public StepResult proposeConfChange(ConfChangeV2 change) {
    return core.step(ConfChanges.propose(change));
  }

  /**
   * Returns whether this member leads and would refuse a configuration change, because an earlier
   * one may not be applied yet.
   *
   * @hidden
   */
  @InternalApi
  public boolean isConfChangePending() {
    return core.role() instanceof Leader leader && leader.isConfChangePending();
  }

  /**
   * Returns whether the log has a configuration change that is not applied, committed or not.
   *
   * @hidden
   */
  @InternalApi
  public boolean hasPendingConfChange() {
    return core.log().hasUnappliedConfChange(lastIndex(), core.config().maxApplyingBytes());
  }

  /**
   * Applies a committed configuration change. The application calls this for each such entry, using
   * {@link ConfChanges#decode}. It may reject a change by skipping the call, provided that all
   * members make the same decision.
   *
   * @return the new configuration, to be stored in snapshots
   * @throws IllegalArgumentException if the current configuration does not allow the change; the
   *     state is then unchanged, and no member can apply the change
   */
  public ConfState applyConfChange(ConfChangeV2 change) {
    return core.change(change);
  }

  /** Returns whether {@link #ready} has work to process. */
  public boolean hasReady() {
    return readyAssembler.hasReady();
  }

  /**
   * Returns the pending work. The caller must process all of it in the order documented in {@link
   * Ready} and then call {@link #advance}, or {@link #appended} and {@link #applied} with {@link
   * RaftConfig#asyncStorageWrites()}. It may step messages and tick in the meantime.
   *
   * @throws IllegalStateException if {@link #advance} was not called for the previous one
   */
  public Ready ready() {
    return readyAssembler.ready();
  }

  /**
   * Notifies the node that the last {@link Ready} has been processed.
   *
   * @throws IllegalStateException if there is none, or with {@link RaftConfig#asyncStorageWrites()}
   */
  public void advance() {
    readyAssembler.advance();
  }

  /**
   * Requests the read index: the index that must be applied before a linearizable read is served.
   * The result arrives as a {@link ReadState}. The request may be lost, so the caller should retry
   * after a timeout. One request can serve many reads.
   *
   * @param context correlates the result with this request
   */
  public void readIndex(ByteString context) {
    core.step(
        Message.newBuilder()
            .setType(MessageType.MsgReadIndex)
            .addEntries(Entry.newBuilder().setData(context))
            .build());
  }

  /** Requests a leadership transfer to a voter. It is aborted after an election timeout. */
  public void transferLeadership(long to) {
    stepFrom(to, Message.newBuilder().setType(MessageType.MsgTransferLeader));
  }

  /**
   * Makes a follower forget its leader, so that it can grant votes immediately. Intended for
   * applications that know that the leader is down. The next message from the leader reverts it.
   */
  public void forgetLeader() {
    stepFrom(0, Message.newBuilder().setType(MessageType.MsgForgetLeader));
  }

  /**
   * Sends the commit index now to the members that have its entry, if it is waiting for a later
   * message; see {@link RaftConfig#piggyback()}. Does nothing unless this node is the leader.
   *
   * @hidden
   */
  @InternalApi
  public void sendCommitNotices() {
    if (core.config().piggyback() && core.role() instanceof Leader leader) {
      leader.sendCommitNotices();
    }
  }

  /**
   * Sends the entries that are waiting for the members outside of the latest quorum; see {@link
   * RaftConfig#thrifty()}. Does nothing unless this node is the leader.
   *
   * @hidden
   */
  @InternalApi
  public void sendDeferredAppends() {
    if (core.role() instanceof Leader leader) {
      leader.sendDeferredAppends();
    }
  }

  /** Reports that messages to a member have probably been lost. */
  public void reportUnreachable(long member) {
    stepFrom(member, Message.newBuilder().setType(MessageType.MsgUnreachable));
  }

  /**
   * Reports the result of sending a {@code MsgSnap}. Replication to the member is paused until this
   * is called or the member responds that it has caught up.
   */
  public void reportSnapshot(long member, boolean received) {
    stepFrom(member, Message.newBuilder().setType(MessageType.MsgSnapStatus).setReject(!received));
  }

  /**
   * Like {@link #reportSnapshot}, for a received snapshot that may differ from the message's.
   * Replication continues after it, since the log after the message's may have been compacted.
   *
   * @param index of the snapshot that the member has received; unsigned
   * @hidden
   */
  @InternalApi
  public void reportSnapshotReceived(long member, long index) {
    stepFrom(member, Message.newBuilder().setType(MessageType.MsgSnapStatus).setIndex(index));
  }

  private void stepFrom(long from, Message.Builder message) {
    core.step(message.setFrom(from).build());
  }

  /**
   * Returns the term of the entry at an index, whether or not the entry is persisted yet.
   *
   * @return empty if the index is compacted or beyond the log
   * @hidden
   */
  @InternalApi
  public OptionalLong termAt(long index) {
    return core.log().term(index);
  }

  /** Returns the node's current status. */
  public RaftStatus status() {
    Leader leading = core.role() instanceof Leader role ? role : null;
    return new RaftStatus(
        core.id(),
        core.term(),
        core.vote(),
        readyAssembler.softState(),
        core.log().committed(),
        core.log().applied(),
        leading == null ? 0 : leading.transferee(),
        core.confState(),
        leading == null ? Collections.emptySortedMap() : leading.progress());
  }

  /**
   * Returns a member's {@link PeerProgress#match} without the allocations of {@link #status}.
   *
   * @return unsigned; 0 if this node is not the leader, or the member is unknown
   * @hidden
   */
  @InternalApi
  public long match(long member) {
    return core.role() instanceof Leader leading ? leading.match(member) : 0;
  }

  /**
   * Returns the id of the leader, or 0, without the allocations of {@link #status}.
   *
   * @hidden
   */
  @InternalApi
  public long leader() {
    return core.leader();
  }

  /**
   * Returns the index of the last entry, which may not be durable yet; unsigned.
   *
   * @hidden
   */
  @InternalApi
  public long lastIndex() {
    return core.log().lastIndex();
  }

  /** Visible for testing. */
  RaftCore core() {
    return core;
  }
}
