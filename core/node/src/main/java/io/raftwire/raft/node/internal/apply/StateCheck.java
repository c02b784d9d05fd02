// Copyright 2026 The Raftwire Authors
// SPDX-License-Identifier: Apache-2.0
package io.raftwire.raft.node.internal.apply;

import com.google.protobuf.ByteString;
import io.raftwire.raft.client.RequestException;
import io.raftwire.raft.node.NodeStatus.Condition;
import io.raftwire.raft.node.SimpleStateMachine;
import io.raftwire.raft.node.StateComparison;
import io.raftwire.raft.node.StateMachine;
import io.raftwire.raft.node.internal.concurrent.Isolation;
import io.raftwire.raft.node.internal.proto.Comparison;
import io.raftwire.raft.node.internal.proto.Difference;
import io.raftwire.raft.node.internal.proto.DigestRecord;
import io.raftwire.raft.node.internal.proto.DigestReport;
import io.raftwire.raft.node.internal.proto.SnapshotHeader;
import io.raftwire.raft.node.internal.runtime.NodeContext;
import io.raftwire.raft.storage.internal.snapshot.SnapshotDirectory;
import java.io.IOException;
import java.time.Instant;
import java.util.List;
import java.util.Objects;
import java.util.Optional;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;
import org.slf4j.event.Level;

/**
 * Checks this member's state against the comparisons in the log. A comparison has two entries. At
 * its start, each member computes a digest. Its verdict has the digests that the leader has
 * collected, and the one on which a majority has agreed. So a replay is checked against history.
 *
 * <p>A member that differs stays so, also across restarts, until its digest equals an agreed one at
 * that position or a later one. Public methods may be called from any thread, and all others run on
 * the apply thread unless noted.
 */
public final class StateCheck {

  private static final Logger log = LoggerFactory.getLogger(StateCheck.class);

  private static final String RUNBOOK = "see core/docs/runbooks-node.md#members-differ";

  private final NodeContext node;
  private final StateMachine<?, ?> machine;
  private final Digester digester;
  // The latest comparison that was dispatched, and the latest one with an agreement.
  private volatile long newestStart;
  private volatile long newestAgreed;
  private volatile long changedPosition;
  private volatile long matchedPosition;
  private volatile long acceptedPosition;
  private volatile DigestReport own = DigestReport.getDefaultInstance();
  private volatile Comparison verdict = Comparison.getDefaultInstance();
  private volatile @Nullable Difference difference;
  private volatile StateComparison status = StateComparison.NONE;
  private volatile boolean awaited;

  // Accessed on the apply thread. The member whose state this one has copied, or 0.
  private long source;
  private long agreedPosition;
  private @Nullable Instant comparedAt;
  // Null unless this replica is compared.
  private @Nullable SnapshotDirectory directory;

  StateCheck(NodeContext node, StateMachine<?, ?> machine) {
    this.node = node;
    this.machine = machine;
    this.digester = new Digester(node, machine);
  }

  // ---- from any thread

  /**
   * Returns {@code STATE_DIFFERS}, {@code LAGGING} while a comparison is awaited, or else ready.
   */
  public Condition condition() {
    if (difference != null) {
      return Condition.STATE_DIFFERS;
    }
    return awaited ? Condition.LAGGING : Condition.READY;
  }

  /** Returns whether this member has yet to be compared after its start. */
  public boolean isAwaited() {
    return awaited;
  }

  public void stopWaiting() {
    awaited = false;
  }

  /** Returns the failure of a request if this member differs, and otherwise null. */
  public @Nullable RequestException refusal(boolean indeterminate) {
    Difference found = difference;
    return found == null
        ? null
        : new RequestException(
            RequestException.Reason.NOT_RUNNING,
            indeterminate,
            node + " serves nothing, because " + describe(found) + "; use another member",
            null);
  }

  private static String describe(Difference found) {
    long agreed = found.getAgreedPosition();
    return "its state at position %d differs from the one on which a majority has agreed (%s)"
        .formatted(
            found.getPosition(),
            agreed == 0
                ? "it has never agreed"
                : "it last agreed at position "
                    + agreed
                    + (agreed >= found.getPosition() ? ", before its restart" : ""));
  }

  public StateComparison status() {
    return status;
  }

  /** Returns this member's report for the latest comparison that has started. */
  public DigestReport own() {
    return own;
  }

  /**
   * Returns the latest verdict. It has the reports of other members only if they dissent, or if an
   * operator has accepted a state. It changes after the {@link #condition}.
   */
  public Comparison verdict() {
    return verdict;
  }

  /** Returns whether the state has a digest, and may have changed since the latest comparison. */
  public boolean hasUncomparedChanges() {
    return changedPosition > own.getPosition() && digester.hasDigest();
  }

  /** Returns whether the state is the initial one, or is known to be one that a majority has. */
  public boolean isVerified() {
    return isInitial() || matchedPosition > changedPosition;
  }

  public boolean isInitial() {
    return changedPosition == 0;
  }

  public boolean isDigesting() {
    return digester.isBusy();
  }

  /** Returns the position at which an operator has accepted this member's state, or 0. */
  public long acceptedPosition() {
    return acceptedPosition;
  }

  /** Notes an entry that is dispatched, so that a replay can omit the comparisons before it. */
  void expect(Item.OfLeader item) {
    if (item.content().hasStart()) {
      newestStart = item.position();
    } else if (item.content().getVerdict().hasAgreed()) {
      newestAgreed = item.content().getVerdict().getPosition();
    }
  }

  // ---- snapshots and starts

  /** Reads whether this replica has differed, and finds out whether it can be compared. */
  void open(SnapshotDirectory snapshots) throws IOException {
    directory = snapshots;
    ByteString stored = snapshots.difference();
    if (!stored.isEmpty()) {
      Difference found = Difference.parseFrom(stored);
      difference = found;
      agreedPosition = found.getAgreedPosition();
      log.warn(
          "{}: serving nothing until it agrees again, because {}; {}",
          node,
          describe(found),
          RUNBOOK);
    }
    var _ = digester.digest();
    awaited = digester.hasDigest();
  }

  void capture(SnapshotHeader.Builder header) {
    header.setChangedPosition(changedPosition).setSource(source());
    if (own.getPosition() != 0) {
      header.setComparisonPosition(own.getPosition()).setVerdict(verdict);
    }
  }

  private long source() {
    return source != 0 ? source : node.id().value();
  }

  void load(SnapshotHeader header, long lastCommandPosition) {
    changedPosition = Math.max(header.getChangedPosition(), lastCommandPosition);
    source = header.getSource();
    own = report(header.getComparisonPosition(), null);
    verdict = header.getVerdict();
  }

  /** Checks a restored state against its snapshot's verdict, unless it has changed since that. */
  void restored(long storedPosition) throws IOException {
    boolean unchanged = verdict.getPosition() > Math.max(changedPosition, storedPosition);
    judge(verdict, unchanged && directory != null ? digester.digest() : null);
  }

  // ---- entries

  /** Notes the last command or deadline so far. A faulty rejection changes the state too. */
  void changed(long position) {
    changedPosition = position;
  }

  void start(long position, long storedPosition) throws Exception {
    // A long log has thousands of comparisons, whose digests would take most of a replay's time.
    boolean needed = position >= newestStart || position == newestAgreed;
    DigestRecord digest = null;
    if (needed && position > storedPosition) {
      machine.flush();
      digest = digester.digest();
    }
    own = report(position, digest);
  }

  private DigestReport report(long position, @Nullable DigestRecord digest) {
    DigestReport.Builder report =
        DigestReport.newBuilder()
            .setPosition(position)
            .setSource(source())
            .setDiffers(difference != null)
            .setNanos(digester.nanos());
    return (digest == null ? report : report.setDigest(digest)).build();
  }

  void conclude(Comparison given, long position, Instant time) throws Exception {
    // A deposed leader forwards its verdict, which may then follow a later one.
    if (given.getPosition() <= verdict.getPosition()) {
      return;
    }
    Comparison next = given.toBuilder().setMillis(time.toEpochMilli()).build();
    judge(
        next, own.getPosition() == next.getPosition() && own.hasDigest() ? own.getDigest() : null);
    if (next.getAccepted() && matchedPosition == next.getPosition()) {
      acceptedPosition = position;
    }
    if (next.getPosition() >= newestStart
        && Verdicts.hasDissent(next.getReportsList())
        && !Verdicts.hasDissent(verdict.getReportsList())) {
      machine.flush();
      reportDissent(next);
    }
    verdict = next.getAccepted() || Verdicts.hasDissent(next.getReportsList()) ? next : brief(next);
  }

  // Each idle replica keeps its latest verdict, in which equal digests of others are of no use.
  private Comparison brief(Comparison full) {
    List<DigestReport> ownOnly =
        full.getReportsList().stream().filter(one -> one.getMember() == node.id().value()).toList();
    return full.toBuilder().clearReports().addAllReports(ownOnly).build();
  }

  private void judge(Comparison next, @Nullable DigestRecord digest) throws IOException {
    long position = next.getPosition();
    DigestRecord agreed = next.getAgreed();
    if (next.hasAgreed() && agreed.equals(Verdicts.digestOf(next, node.id().value()))) {
      agreedPosition = Math.max(agreedPosition, position);
    }
    // A replay also passes the agreements from before a difference, which do not refute it.
    Difference known = difference;
    boolean comparable =
        digest != null
            && next.hasAgreed()
            && digest.getScheme() == agreed.getScheme()
            && (known == null || position >= known.getPosition());
    if (comparable && agreed.equals(digest)) {
      matched(position);
    } else if (comparable && known == null) {
      Difference found =
          Difference.newBuilder().setPosition(position).setAgreedPosition(agreedPosition).build();
      log.error("{}: serving nothing, because {}; {}", node, describe(found), RUNBOOK);
      store(found);
    }
    if (comparable || (digest != null && next.getDisputed())) {
      comparedAt = Instant.ofEpochMilli(next.getMillis());
    }
    status = new StateComparison(outcome(next), agreedPosition, Optional.ofNullable(comparedAt));
  }

  private void matched(long position) throws IOException {
    if (difference != null) {
      log.info("{}: its state agrees with the majority's again at position {}", node, position);
      store(null);
    }
    source = 0;
    agreedPosition = Math.max(agreedPosition, position);
    matchedPosition = position;
  }

  private void store(@Nullable Difference found) throws IOException {
    difference = found;
    Objects.requireNonNull(directory)
        .saveDifference(found == null ? ByteString.EMPTY : found.toByteString());
  }

  private StateComparison.Outcome outcome(Comparison latest) {
    if (difference != null) {
      return StateComparison.Outcome.DIFFERS;
    } else if (latest.getDisputed()) {
      return StateComparison.Outcome.NO_MAJORITY;
    } else if (!digester.hasDigest() || digester.hasFailed()) {
      return StateComparison.Outcome.NO_DIGEST;
    }
    return matchedPosition != 0
        ? StateComparison.Outcome.AGREED
        : StateComparison.Outcome.NOT_COMPARED;
  }

  // All members do this at the same entry, so their files differ only where their states do.
  private void reportDissent(Comparison next) {
    log.atLevel(next.getDisputed() ? Level.ERROR : Level.WARN)
        .log(
            "{}: the members' states have diverged at position {}{}; the digests are {}{}; {}",
            node,
            next.getPosition(),
            next.getDisputed()
                ? ", and no majority agrees, so all keep serving; the last agreement was at position "
                    + agreedPosition
                : "",
            Verdicts.describe(next),
            machine instanceof SimpleStateMachine ? saveState() : "",
            RUNBOOK);
  }

  // Any other state may be too large to be written on this thread, or to fit on the volume.
  private String saveState() {
    try {
      StateMachine.SnapshotWriter writer = machine.snapshot();
      try (AutoCloseable _ = writer::close) {
        return "; this member's state is in "
            + Objects.requireNonNull(directory).saveComparedState(writer::write);
      }
    } catch (Exception e) {
      return "; this member's state could not be saved: " + e;
    } finally {
      Isolation.clearInterrupt();
    }
  }
}
