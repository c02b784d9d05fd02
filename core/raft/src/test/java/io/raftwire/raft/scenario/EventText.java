// Copyright 2026 The Raftwire Authors
// SPDX-License-Identifier: Apache-2.0
package io.raftwire.raft.scenario;

import static io.raftwire.raft.scenario.GoText.dec;
import static io.raftwire.raft.scenario.GoText.hex;
import static io.raftwire.raft.scenario.GoText.members;
import static io.raftwire.raft.scenario.GoText.progress;

import io.raftwire.raft.EntryId;
import io.raftwire.raft.RaftRole;
import io.raftwire.raft.internal.event.RaftEvent;
import io.raftwire.raft.internal.event.RaftEvent.AppendRefused;
import io.raftwire.raft.internal.event.RaftEvent.AppendRejected;
import io.raftwire.raft.internal.event.RaftEvent.CampaignRefused;
import io.raftwire.raft.internal.event.RaftEvent.CampaignStarted;
import io.raftwire.raft.internal.event.RaftEvent.ConfChangeRefused;
import io.raftwire.raft.internal.event.RaftEvent.HigherTermReceived;
import io.raftwire.raft.internal.event.RaftEvent.JointLeaveProposed;
import io.raftwire.raft.internal.event.RaftEvent.LeaderForgotten;
import io.raftwire.raft.internal.event.RaftEvent.LeaderKept;
import io.raftwire.raft.internal.event.RaftEvent.LeaderTransfer;
import io.raftwire.raft.internal.event.RaftEvent.LogConflict;
import io.raftwire.raft.internal.event.RaftEvent.LowerTermIgnored;
import io.raftwire.raft.internal.event.RaftEvent.MembersChanged;
import io.raftwire.raft.internal.event.RaftEvent.PeerUnreachable;
import io.raftwire.raft.internal.event.RaftEvent.ProbedEarlier;
import io.raftwire.raft.internal.event.RaftEvent.ProposalDropped;
import io.raftwire.raft.internal.event.RaftEvent.QuorumLost;
import io.raftwire.raft.internal.event.RaftEvent.ReadDropped;
import io.raftwire.raft.internal.event.RaftEvent.RoleTaken;
import io.raftwire.raft.internal.event.RaftEvent.SavedIgnored;
import io.raftwire.raft.internal.event.RaftEvent.SnapshotEnded;
import io.raftwire.raft.internal.event.RaftEvent.SnapshotIgnored;
import io.raftwire.raft.internal.event.RaftEvent.SnapshotPostponed;
import io.raftwire.raft.internal.event.RaftEvent.SnapshotRestored;
import io.raftwire.raft.internal.event.RaftEvent.SnapshotRestoring;
import io.raftwire.raft.internal.event.RaftEvent.SnapshotSent;
import io.raftwire.raft.internal.event.RaftEvent.Started;
import io.raftwire.raft.internal.event.RaftEvent.TimeoutNowReceived;
import io.raftwire.raft.internal.event.RaftEvent.UnknownPeerIgnored;
import io.raftwire.raft.internal.event.RaftEvent.UnsavedReplaced;
import io.raftwire.raft.internal.event.RaftEvent.VoteDecided;
import io.raftwire.raft.internal.event.RaftEvent.VoteIgnored;
import io.raftwire.raft.internal.event.RaftEvent.VoteReceived;
import io.raftwire.raft.internal.event.RaftEvent.VoteRequest;
import io.raftwire.raft.internal.event.RaftEvent.VoteRequested;
import io.raftwire.raft.internal.event.RaftEvent.VotesCounted;
import io.raftwire.raftpb.ConfState;
import io.raftwire.raftpb.MessageType;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.TreeSet;
import java.util.function.BiFunction;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/** Formats events as the log lines of etcd's raft. Each line starts with its level. */
final class EventText {

  private static final Map<Class<?>, BiFunction<String, RaftEvent, String>> LINES = new HashMap<>();

  private EventText() {}

  /** Returns the log lines of the given member for an event; some events have several. */
  static void log(long id, RaftEvent event, Output output) {
    BiFunction<String, RaftEvent, String> lines = LINES.get(event.getClass());
    if (lines == null) {
      throw new AssertionError(event + " (expected: an event that Go's raft knows, too)");
    }
    for (String line : lines.apply(hex(id), event).split("\n", -1)) {
      int blank = line.indexOf(' ');
      if (blank > 0) {
        output.log(line.substring(0, blank), line.substring(blank + 1));
      }
    }
  }

  private static <T extends RaftEvent> void on(Class<T> type, BiFunction<String, T, String> lines) {
    LINES.put(type, (id, event) -> lines.apply(id, type.cast(event)));
  }

  static {
    elections();
    transfers();
    messages();
    proposals();
    replication();
    log();
    snapshots();
  }

  private static void elections() {
    on(RoleTaken.class, (id, e) -> "INFO " + id + " became " + became(e.role()) + atTerm(e.term()));
    on(
        CampaignRefused.class,
        (id, e) ->
            switch (e.reason()) {
              case ALREADY_LEADER -> "DEBUG " + id + " ignoring MsgHup because already leader";
              case NOT_PROMOTABLE -> "WARN " + id + " is unpromotable and can not campaign";
              case UNAPPLIED_CONF_CHANGE ->
                  "WARN "
                      + id
                      + " cannot campaign"
                      + atTerm(e.term())
                      + " since there are still pending configuration changes to apply";
            });
    on(
        CampaignStarted.class,
        (id, e) -> "INFO " + id + " is starting a new election" + atTerm(e.term()));
    on(
        VoteRequested.class,
        (id, e) ->
            "INFO "
                + id
                + entry("logterm", "index", e.last())
                + " sent "
                + e.request()
                + " request to "
                + hex(e.to())
                + atTerm(e.term()));
    on(
        VoteReceived.class,
        (id, e) ->
            "INFO "
                + id
                + " received "
                + e.response()
                + (e.granted() ? "" : " rejection")
                + " from "
                + hex(e.from())
                + atTerm(e.term()));
    on(
        VotesCounted.class,
        (id, e) ->
            "INFO "
                + id
                + " has received "
                + e.granted()
                + " "
                + e.response()
                + " votes and "
                + e.rejected()
                + " vote rejections");
    on(
        VoteDecided.class,
        (id, e) ->
            vote(id, e.last(), e.vote())
                + (e.granted() ? " cast " : " rejected ")
                + e.request().type()
                + (e.granted() ? " for " : " from ")
                + candidate(e.request())
                + atTerm(e.term()));
    on(
        VoteIgnored.class,
        (id, e) ->
            vote(id, e.last(), e.vote())
                + " ignored "
                + e.request().type()
                + " from "
                + candidate(e.request())
                + atTerm(e.term())
                + ": lease is not expired (remaining ticks: "
                + e.leaseTicksLeft()
                + ")");
    on(
        QuorumLost.class,
        (id, e) -> "WARN " + id + " stepped down to follower since quorum is not active");
    on(
        LeaderForgotten.class,
        (id, e) -> "INFO " + id + " forgetting leader " + hex(e.leader()) + atTerm(e.term()));
    on(LeaderKept.class, (id, e) -> "ERROR ignoring MsgForgetLeader due to ReadOnlyLeaseBased");
  }

  private static void transfers() {
    on(
        LeaderTransfer.class,
        (id, e) -> {
          String to = hex(e.to());
          String inTerm = "INFO " + id + " [term " + dec(e.term()) + "] ";
          return switch (e.step()) {
            case STARTED -> inTerm + "starts to transfer leadership to " + to;
            case ALREADY_STARTED ->
                inTerm
                    + "transfer leadership to "
                    + to
                    + " is in progress, ignores request to same node "
                    + to;
            case ABORTED -> inTerm + "abort previous transferring leadership to " + to;
            case TO_ITSELF ->
                "DEBUG " + id + " is already leader. Ignored transferring leadership to self";
            case TO_LEARNER -> "DEBUG " + id + " is learner. Ignored transferring leadership";
            case TIMEOUT_SENT ->
                "INFO "
                    + id
                    + " sends MsgTimeoutNow to "
                    + to
                    + " immediately as "
                    + to
                    + " already has up-to-date log";
            case TIMEOUT_SENT_LATER ->
                "INFO " + id + " sent MsgTimeoutNow to " + to + " after received MsgAppResp";
            case NO_LEADER ->
                "INFO " + id + " no leader" + atTerm(e.term()) + "; dropping leader transfer msg";
          };
        });
    on(
        TimeoutNowReceived.class,
        (id, e) ->
            e.role() == RaftRole.FOLLOWER
                ? "INFO "
                    + id
                    + " [term "
                    + dec(e.term())
                    + "] received MsgTimeoutNow from "
                    + hex(e.from())
                    + " and starts an election to get leadership."
                : "DEBUG "
                    + id
                    + " [term "
                    + dec(e.term())
                    + " state "
                    + GoText.role(e.role())
                    + "] ignored MsgTimeoutNow from "
                    + hex(e.from()));
  }

  private static void messages() {
    on(
        HigherTermReceived.class,
        (id, e) ->
            "INFO "
                + id
                + inTerm(e.term())
                + " received a "
                + e.type()
                + " message with higher term from "
                + hex(e.from())
                + inTerm(e.messageTerm()));
    on(
        LowerTermIgnored.class,
        (id, e) ->
            e.type() == MessageType.MsgStorageAppendResp
                ? "INFO "
                    + id
                    + inTerm(e.term())
                    + " ignored entry appends from a MsgStorageAppendResp message with lower term"
                    + inTerm(e.messageTerm())
                : "INFO "
                    + id
                    + inTerm(e.term())
                    + " ignored a "
                    + e.type()
                    + " message with lower term from "
                    + hex(e.from())
                    + inTerm(e.messageTerm()));
    on(
        UnknownPeerIgnored.class,
        (id, e) -> "DEBUG " + id + " no progress available for " + hex(e.from()));
  }

  private static void proposals() {
    on(
        ProposalDropped.class,
        (id, e) ->
            switch (e.reason()) {
              case NO_LEADER ->
                  "INFO " + id + " no leader" + atTerm(e.term()) + "; dropping proposal";
              case LEADER_TRANSFER ->
                  "DEBUG "
                      + id
                      + " [term "
                      + dec(e.term())
                      + "] transfer leadership to "
                      + hex(e.leader())
                      + " is in progress; dropping proposal";
              case UNCOMMITTED_LIMIT ->
                  "WARN "
                      + id
                      + " appending new entries to log would exceed uncommitted entry size limit;"
                      + " dropping proposal";
              default -> throw new AssertionError(e);
            });
    on(
        ReadDropped.class,
        (id, e) -> "INFO " + id + " no leader" + atTerm(e.term()) + "; dropping index reading msg");
    on(
        ConfChangeRefused.class,
        (id, e) ->
            "INFO "
                + id
                + " ignoring conf change "
                + GoText.confChange(e.change())
                + " at config "
                + members(e.members())
                + ": "
                + switch (e.reason()) {
                  case PENDING ->
                      "possible unapplied conf change at index "
                          + dec(e.pending())
                          + " (applied to "
                          + dec(e.applied())
                          + ")";
                  case JOINT -> "must transition out of joint config first";
                  case NOT_JOINT -> "not in joint state; refusing empty conf change";
                });
    on(
        MembersChanged.class,
        (id, e) -> "INFO " + id + " switched to configuration " + members(e.members()));
    on(
        JointLeaveProposed.class,
        (id, e) ->
            e.result().isDropped()
                ? "DEBUG not initiating automatic transition out of joint configuration "
                    + members(e.members())
                    + ": "
                    + GoText.error(e.result())
                : "INFO initiating automatic transition out of joint configuration "
                    + members(e.members()));
  }

  private static void replication() {
    on(
        AppendRejected.class,
        (id, e) ->
            "DEBUG "
                + id
                + " received MsgAppResp(rejected, hint: (index "
                + dec(e.hint().index())
                + ", term "
                + dec(e.hint().term())
                + ")) from "
                + hex(e.from())
                + " for index "
                + dec(e.index()));
    on(
        ProbedEarlier.class,
        (id, e) ->
            "DEBUG "
                + id
                + " decreased progress of "
                + hex(e.to())
                + " to ["
                + progress(e.progress())
                + "]");
    on(
        SnapshotSent.class,
        (id, e) ->
            "DEBUG "
                + id
                + " [firstindex: "
                + dec(e.firstIndex())
                + ", commit: "
                + dec(e.commit())
                + "] sent snapshot"
                + entryIndexFirst(e.snapshot())
                + " to "
                + peer(e.to(), progress(e.before()))
                + "\nDEBUG "
                + id
                + " paused sending replication messages to "
                + peer(e.to(), progress(e.after())));
    on(
        SnapshotPostponed.class,
        (id, e) ->
            e.inactive()
                ? "DEBUG ignore sending snapshot to "
                    + hex(e.to())
                    + " since it is not recently active"
                : "DEBUG "
                    + id
                    + " failed to send snapshot to "
                    + hex(e.to())
                    + " because snapshot is temporarily unavailable");
    on(
        SnapshotEnded.class,
        (id, e) ->
            "DEBUG "
                + id
                + switch (e.outcome()) {
                  case CAUGHT_UP -> " recovered from needing snapshot";
                  case RECEIVED -> " snapshot succeeded";
                  case FAILED -> " snapshot failed";
                }
                + ", resumed sending replication messages to "
                + peer(e.to(), progress(e.progress())));
    on(
        PeerUnreachable.class,
        (id, e) ->
            "DEBUG "
                + id
                + " failed to send message to "
                + hex(e.peer())
                + " because it is unreachable ["
                + progress(e.progress())
                + "]");
  }

  private static void log() {
    on(
        AppendRefused.class,
        (id, e) ->
            "DEBUG "
                + id
                + entry("logterm", "index", new EntryId(e.ownTerm(), e.previous().index()))
                + " rejected MsgApp"
                + entry("logterm", "index", e.previous())
                + " from "
                + hex(e.from()));
    on(
        LogConflict.class,
        (id, e) ->
            "INFO found conflict at index "
                + dec(e.index())
                + " [existing term: "
                + dec(e.ownTerm())
                + ", conflicting term: "
                + dec(e.leaderTerm())
                + "]");
    on(
        UnsavedReplaced.class,
        (id, e) ->
            "INFO "
                + (e.all()
                    ? "replace the unstable entries from"
                    : "truncate the unstable entries before")
                + " index "
                + dec(e.from()));
    on(
        SavedIgnored.class,
        (id, e) ->
            switch (e.reason()) {
              case MISSING ->
                  "INFO entry at index "
                      + dec(e.saved().index())
                      + " missing from unstable log; ignoring";
              case SNAPSHOT ->
                  "INFO entry at index "
                      + dec(e.saved().index())
                      + " matched unstable snapshot; ignoring";
              case REPLACED ->
                  String.format(
                      "INFO entry at (index,term)=(%s,%s) mismatched with entry at (%s,%s) in"
                          + " unstable log; ignoring",
                      dec(e.saved().index()),
                      dec(e.saved().term()),
                      dec(e.saved().index()),
                      dec(e.term()));
            });
  }

  private static void snapshots() {
    on(
        Started.class,
        (id, e) ->
            "INFO newRaft "
                + id
                + " [peers: ["
                + voters(e.members()).stream().map(GoText::hex).collect(Collectors.joining(","))
                + "], term: "
                + dec(e.state().getTerm())
                + ", commit: "
                + dec(e.state().getCommit())
                + ", applied: "
                + dec(e.applied())
                + ", lastindex: "
                + dec(e.last().index())
                + ", lastterm: "
                + dec(e.last().term())
                + "]");
    on(
        SnapshotRestoring.class,
        (id, e) ->
            "INFO log [committed="
                + dec(e.committed())
                + ", applied="
                + dec(e.applied())
                + ", applying="
                + dec(e.applying())
                + ", unstable.offset="
                + dec(e.unsavedFrom())
                + ", unstable.offsetInProgress="
                + dec(e.unsavedInProgress())
                + ", len(unstable.Entries)="
                + e.unsavedEntries()
                + "] starts to restore snapshot "
                + entryIndexFirst(e.snapshot()));
    on(
        SnapshotRestored.class,
        (id, e) ->
            committed(id, e.commit(), e.last())
                + " restored snapshot "
                + entryIndexFirst(e.snapshot())
                + "\nINFO "
                + id
                + " [commit: "
                + dec(e.commit())
                + "] restored snapshot "
                + entryIndexFirst(e.snapshot()));
    on(
        SnapshotIgnored.class,
        (id, e) ->
            switch (e.reason()) {
                  case OBSOLETE -> "";
                  case IN_LOG ->
                      committed(id, e.commitBefore(), e.last())
                          + " fast-forwarded commit to snapshot "
                          + entryIndexFirst(e.snapshot())
                          + "\n";
                  case NOT_A_MEMBER ->
                      "WARN "
                          + id
                          + " attempted to restore snapshot but it is not in the ConfState "
                          + protoText(e.members())
                          + "; should never happen\n";
                }
                + "INFO "
                + id
                + " [commit: "
                + dec(e.commit())
                + "] ignored snapshot "
                + entryIndexFirst(e.snapshot()));
  }

  private static List<Long> voters(ConfState members) {
    TreeSet<Long> voters = new TreeSet<>(Long::compareUnsigned);
    voters.addAll(members.getVotersList());
    voters.addAll(members.getVotersOutgoingList());
    return new ArrayList<>(voters);
  }

  // Go's text form on one line; how many blanks it has between fields is up to the Go build.
  private static String protoText(ConfState members) {
    return Stream.of(
            members.getVotersList().stream().map(id -> "voters:" + dec(id)),
            members.getLearnersList().stream().map(id -> "learners:" + dec(id)),
            members.getVotersOutgoingList().stream().map(id -> "voters_outgoing:" + dec(id)),
            members.getLearnersNextList().stream().map(id -> "learners_next:" + dec(id)),
            Stream.of("auto_leave:" + members.getAutoLeave()))
        .flatMap(fields -> fields)
        .collect(Collectors.joining(" "));
  }

  private static String became(RaftRole role) {
    return switch (role) {
      case FOLLOWER -> "follower";
      case PRE_CANDIDATE -> "pre-candidate";
      case CANDIDATE -> "candidate";
      case LEADER -> "leader";
    };
  }

  private static String atTerm(long term) {
    return " at term " + dec(term);
  }

  private static String inTerm(long term) {
    return " [term: " + dec(term) + "]";
  }

  private static String entry(String term, String index, EntryId id) {
    return " [" + term + ": " + dec(id.term()) + ", " + index + ": " + dec(id.index()) + "]";
  }

  private static String entryIndexFirst(EntryId id) {
    return "[index: " + dec(id.index()) + ", term: " + dec(id.term()) + "]";
  }

  private static String vote(String id, EntryId last, long vote) {
    return "INFO "
        + id
        + " [logterm: "
        + dec(last.term())
        + ", index: "
        + dec(last.index())
        + ", vote: "
        + hex(vote)
        + "]";
  }

  private static String candidate(VoteRequest request) {
    return hex(request.from()) + entry("logterm", "index", request.last());
  }

  private static String committed(String id, long commit, EntryId last) {
    return "INFO "
        + id
        + " [commit: "
        + dec(commit)
        + ", lastindex: "
        + dec(last.index())
        + ", lastterm: "
        + dec(last.term())
        + "]";
  }

  private static String peer(long id, String progress) {
    return hex(id) + " [" + progress + "]";
  }
}
