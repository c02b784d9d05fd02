// Copyright 2026 The Raftwire Authors
// SPDX-License-Identifier: Apache-2.0
package io.raftwire.raft.node.internal.apply;

import com.google.protobuf.ByteString;
import io.raftwire.RaftwireException;
import io.raftwire.raft.client.CommandRejectedException;
import io.raftwire.raft.client.RequestException;
import io.raftwire.raft.node.Positions;
import io.raftwire.raft.node.StateMachine;
import io.raftwire.raft.node.internal.concurrent.Isolation;
import io.raftwire.raft.node.internal.proto.OutcomeRecord;
import io.raftwire.raft.node.internal.proto.SnapshotHeader;
import io.raftwire.raft.node.internal.runtime.NodeContext;
import io.raftwire.raft.node.internal.session.LocalCommand;
import io.raftwire.raft.node.internal.session.Outcome;
import io.raftwire.raft.node.internal.session.SessionBudget;
import io.raftwire.raft.node.internal.session.SessionCommand;
import io.raftwire.raft.node.internal.session.Sessions;
import io.raftwire.raft.node.internal.time.ReplicatedTime;
import io.raftwire.raft.node.internal.time.Timestamps;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Turns commands and deadlines into calls of the state machine, each at most once, and stages their
 * results until it has flushed. Accessed on the apply thread, unless noted.
 */
final class Calls<C, R extends @Nullable Object> {

  private static final Logger log = LoggerFactory.getLogger(Calls.class);

  // A power of two.
  private static final int EXPIRY_STEP_MILLIS = 1024;

  /** What runs once the state machine has flushed. */
  final List<Runnable> afterFlush = new ArrayList<>(0);

  /** From any thread. */
  final ReplicatedTime time;

  private final NodeContext node;
  private final UserCode<C, R> application;
  private final SessionBudget budget;
  // If not, as in a foreign cluster, no command is filtered.
  private final boolean hasSessions;
  private final AppliedFeed<C, R> feed;
  private final FeedPages pages;
  private final StateCheck check;
  private final DeadlineFirings deadlines;
  private final Isolation resultEncoding;
  private volatile long storedPosition;
  private volatile long skippedPosition;
  private volatile int rulesVersion;
  private Sessions sessions;
  // Null until the recovery has ended.
  private @Nullable Skips skips;
  // The command that is being decoded or applied, if an operator could skip it.
  private Item.@Nullable Command skippable;
  private long lastCommandPosition;

  Calls(
      NodeContext node,
      UserCode<C, R> application,
      SessionBudget budget,
      boolean hasSessions,
      AppliedFeed<C, R> feed,
      FeedPages pages,
      StateCheck check) {
    this.node = node;
    this.application = application;
    this.budget = budget;
    this.hasSessions = hasSessions;
    this.feed = feed;
    this.pages = pages;
    this.check = check;
    this.time = new ReplicatedTime(node);
    this.deadlines = new DeadlineFirings(node, application.machine());
    this.resultEncoding = new Isolation(node, "the encoding of a result for retries");
    this.sessions = new Sessions(budget::resultBytes, SnapshotHeader.getDefaultInstance());
  }

  /** Continues from the snapshot at an index, and returns the position of its last command. */
  long load(SnapshotHeader header, long index) {
    sessions = new Sessions(budget::resultBytes, header);
    budget.charge(sessions);
    time.set(header.getTimeMillis());
    skippedPosition = header.getSkippedPosition();
    lastCommandPosition =
        header.hasLastCommandPosition() ? header.getLastCommandPosition() : Positions.of(index);
    return lastCommandPosition;
  }

  /** Completes a snapshot's header; the supplier encodes it later, on any thread. */
  Supplier<ByteString> capture(SnapshotHeader.Builder header) {
    return sessions.capture(
        header
            .setRulesVersion(rulesVersion)
            .setLastCommandPosition(lastCommandPosition)
            .setTimeMillis(time.applied().toEpochMilli())
            .setSkippedPosition(skippedPosition));
  }

  /** Omits the calls up to the position that a store has, and those that an operator skips. */
  void omit(long stored, Skips skipped) {
    storedPosition = stored;
    skips = skipped;
  }

  /** From any thread. */
  long storedPosition() {
    return storedPosition;
  }

  /** From any thread. */
  long skippedPosition() {
    return skippedPosition;
  }

  /** From any thread. */
  int rulesVersion() {
    return rulesVersion;
  }

  void setRulesVersion(int version) {
    rulesVersion = version;
  }

  Sessions sessions() {
    return sessions;
  }

  /** Returns when the next deadline is due or a session expires, or {@link Long#MAX_VALUE}. */
  long deadlineMillis() throws Exception {
    // Sessions expire in steps, so that many of them need few entries.
    return Math.min(deadlines.nextMillis(), sessions.nextExpiryMillis() | (EXPIRY_STEP_MILLIS - 1));
  }

  /** Notes that the present call has failed, and returns the end of the message. */
  String failed() {
    return skips == null || skippable == null
        ? ""
        : skips.failed(node, skippable.position(), skippable.entry().getTerm());
  }

  /** Returns whether the state machine has handled a deadline. */
  boolean fire(Item.Deadline item) throws Exception {
    ByteString data = item.entry().getData();
    if (Timestamps.isReset(data)) {
      time.set(Timestamps.read(data));
      sessions.requestIds().timeReset(time.applied().toEpochMilli());
      return false;
    }
    time.advance(Timestamps.read(data));
    long millis = time.applied().toEpochMilli();
    node.probe("CALLER_TIMED_OUT", sessions.callers().nextExpiryMillis() <= millis);
    sessions.expire(millis);
    StateMachine.Context context = context(item, false);
    if (item.position() <= storedPosition) {
      node.probe("DEADLINE_IN_STORE", true);
      lastCommandPosition = item.position();
    } else if (deadlines.fireIfDue(context)) {
      pages.stage(context, null);
      feed.stage(context, null, null, 0, afterFlush);
      lastCommandPosition = item.position();
    }
    return lastCommandPosition == item.position();
  }

  void apply(Item.Command item) throws Exception {
    time.advance(item.timestamp());
    long position = item.position();
    long millis = time.applied().toEpochMilli();
    if (hasSessions && filterDuplicate(item, millis)) {
      return;
    }
    Outcome outcome = Outcome.UNAVAILABLE;
    Skips skipped = Objects.requireNonNull(skips);
    if (skipped.contains(position, item.entry().getTerm())) {
      // No local proposal waits for it, because the replica has been restarted since it failed.
      String message =
          "an operator has skipped the command at position "
              + position
              + ", at which the state machine failed";
      log.warn("{}: {}", node, message);
      outcome = Outcome.rejected(message);
      skippedPosition = position;
    } else if (position <= storedPosition) {
      node.probe("COMMAND_IN_STORE", true);
      lastCommandPosition = position;
    } else {
      // The members of a foreign cluster would not skip it, and the hosts need their whole catalog.
      skippable = hasSessions && node.group() >= 0 ? item : null;
      outcome = call(item);
      skippable = null;
    }
    skipped.passed(position);
    if (hasSessions) {
      sessions.record(item.envelope(), position, millis, outcome);
    }
  }

  /** Returns whether a command must not be applied, and then stages its earlier outcome. */
  private boolean filterDuplicate(Item.Command item, long millis) {
    SessionCommand envelope = item.envelope();
    Outcome earlier = sessions.findDuplicate(envelope, item.position(), millis, node.recorder());
    if (earlier == null) {
      return false;
    }
    node.probe("SESSION_EVICTED", earlier.kind() == OutcomeRecord.Kind.EXPIRED);
    node.probe("CALLER_EVICTED", earlier.kind() == OutcomeRecord.Kind.CALLER_EXPIRED);
    node.probe("CALLER_CLOSED", envelope.caller() != null && envelope.caller().closes());
    node.probe("PREDECESSOR_MISSING", earlier.kind() == OutcomeRecord.Kind.OUT_OF_ORDER);
    node.probe("RESULT_EVICTED", earlier.kind() == OutcomeRecord.Kind.UNAVAILABLE);
    LocalCommand local = item.local();
    if (local != null) {
      afterFlush.add(() -> complete(local, earlier));
    }
    return true;
  }

  private Outcome call(Item.Command item) throws Exception {
    SessionCommand envelope = item.envelope();
    LocalCommand local = item.local();
    C command = application.commands().decode(envelope.ownCommand());
    StateMachine.Context context = context(item, local != null);
    try {
      R result = application.machine().apply(command, context);
      lastCommandPosition = item.position();
      Outcome outcome = hasSessions ? encode(result) : Outcome.UNAVAILABLE;
      long bytes = (long) envelope.command().size() + outcome.data().size();
      pages.stage(context, envelope.command());
      feed.stage(context, command, result, bytes, afterFlush);
      if (local != null) {
        afterFlush.add(() -> deliver(local, result, null));
      }
      return outcome;
    } catch (CommandRejectedException rejection) {
      if (local != null) {
        afterFlush.add(() -> deliver(local, null, rejection));
      }
      return Outcome.rejected(String.valueOf(rejection.getMessage()));
    }
  }

  private void deliver(LocalCommand local, @Nullable Object result, @Nullable Throwable rejection) {
    if (!withholds(local)) {
      local.applied(result, rejection);
    }
  }

  /** Fails a command if this member differs. A handle then gets the result from another one. */
  private boolean withholds(LocalCommand local) {
    RequestException refusal = check.refusal(true);
    if (refusal != null) {
      local.resolve(null, refusal);
    }
    return refusal != null;
  }

  private StateMachine.Context context(Item item, boolean awaited) {
    return new StateMachine.Context(
        item.position(), item.entry().getTerm(), time.applied(), awaited, rulesVersion);
  }

  private Outcome encode(R result) {
    if (result == null) {
      return Outcome.of(OutcomeRecord.Kind.NULL, ByteString.EMPTY);
    }
    try {
      return Outcome.of(
          OutcomeRecord.Kind.VALUE, Objects.requireNonNull(application.results().encode(result)));
    } catch (Throwable e) {
      resultEncoding.log(e);
      return Outcome.UNAVAILABLE;
    }
  }

  /** Resolves a command if the sessions know it; otherwise it has not been applied so far. */
  void findOutcome(LocalCommand sent) {
    Outcome outcome = sent.findIn(sessions);
    node.probe("OUTCOME_IN_SNAPSHOT", outcome != null);
    if (outcome != null) {
      complete(sent, outcome);
    }
  }

  private void complete(LocalCommand local, Outcome earlier) {
    try {
      if (earlier.kind() == OutcomeRecord.Kind.EXPIRED) {
        local.skip();
      } else if (!withholds(local)) {
        local.resolve(earlier.decode(application.results()), null);
      }
    } catch (RaftwireException e) {
      local.resolve(null, e);
    }
  }
}
