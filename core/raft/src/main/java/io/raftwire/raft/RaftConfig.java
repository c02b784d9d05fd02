// Copyright 2026 The Raftwire Authors
// SPDX-License-Identifier: Apache-2.0
package io.raftwire.raft;

import java.util.function.Consumer;
import java.util.function.IntUnaryOperator;

/**
 * The settings of a {@link RawNode} (etcd: {@code raft.Config}). The defaults are those of an etcd
 * server. Sizes are in bytes.
 *
 * @param id this member's unsigned id; neither 0 nor one of the two ids reserved for local threads
 * @param storage the persisted state
 * @param electionJitter returns a random number from 0 (inclusive) to its argument (exclusive);
 *     used to randomize each election timeout, so that members do not campaign simultaneously
 * @param applied unsigned; the last index that the application has applied. 0 means the last
 *     compacted index; if the storage retains entries from before its snapshot, pass the snapshot's
 *     index. {@link LogStorage#confState} must be the configuration as of this index; see {@link
 *     RawNode}
 * @param electionTicks the election timeout in calls of {@link RawNode#tick}; the randomized
 *     timeout is between this value and twice this value
 * @param heartbeatTicks the heartbeat interval in ticks
 * @param asyncStorageWrites whether entries are persisted and applied asynchronously, through local
 *     storage messages; see {@link Ready}
 * @param maxAppendBytes the maximum size of the entries in one append; a larger entry is sent
 *     alone
 * @param maxApplyingBytes the maximum size of committed entries returned but not yet applied
 * @param maxUncommittedBytes the maximum size of the leader's uncommitted entries; further
 *     proposals are dropped with {@link StepResult#UNCOMMITTED_LIMIT}
 * @param maxInflightMessages the maximum number of in-flight appends per member
 * @param maxInflightBytes the maximum size of in-flight entries per member
 * @param checkQuorum whether the leader steps down after an election timeout without contact with a
 *     quorum, and members ignore vote requests while they are in contact with a leader
 * @param preVote whether a member runs a pre-vote before an election (thesis, section 9.6)
 * @param readOnlyOption how {@link RawNode#readIndex} is confirmed
 * @param confChangeValidation whether the leader validates configuration changes against its
 *     applied configuration; disable only if something else guarantees that they are valid when
 *     applied
 * @param stepDownOnRemoval whether the leader steps down when it is no longer a voter
 * @param catchUpByPreVote whether pre-votes and their responses carry the commit index, as in
 *     TiKV's raft-rs. Without it, a member that has missed the commit of a configuration change can
 *     block all elections. A rejection also brings the entries that the pre-candidate lacks, which
 *     may be the only member that reaches a quorum. It uses message fields that etcd leaves empty
 * @param piggyback whether appends stand in for heartbeats and carry the commit index, which halves
 *     the messages of a write. A member that has forwarded a proposal or a read gets the commit
 *     index at once, as do all after an election or a configuration change. Any other gets it by
 *     the next heartbeat interval after it has acknowledged the entry. It uses a message field that
 *     etcd leaves empty
 * @param thrifty whether a busy leader holds new entries back from the members that its latest
 *     commit did not need. They get them with {@link RawNode#sendDeferredAppends} or the next tick,
 *     and so write them with one fsync. A leader is busy if it has committed at least twice between
 *     two such calls. If a member of the quorum fails, a commit waits for the next call. Nothing is
 *     held back from a member that catches up, waits for a forwarded request, or is to become the
 *     leader. It requires {@code piggyback}. The term is from Moraru et al., "There Is More
 *     Consensus in Egalitarian Parliaments"
 * @param emptyProbes whether a leader sends entries only once it knows where a member's log ends.
 *     Its probes are then empty, and after {@link RawNode#reportUnreachable} it probes after the
 *     entries in flight. So a slow link never carries a second copy of an entry, at the cost of one
 *     round trip after an election or a loss
 * @param earlierSnapshots whether a new member accepts a snapshot from before its addition, and
 *     then gets the entry that adds it. etcd rejects a snapshot that does not list the member
 * @param mayLead whether this member campaigns, on its own or for a leadership transfer; it votes
 *     either way
 * @param listener receives the node's events synchronously, on the thread that drives the node; it
 *     must not call the node
 */
public record RaftConfig(
    long id,
    LogStorage storage,
    IntUnaryOperator electionJitter,
    long applied,
    int electionTicks,
    int heartbeatTicks,
    boolean asyncStorageWrites,
    long maxAppendBytes,
    long maxApplyingBytes,
    long maxUncommittedBytes,
    int maxInflightMessages,
    long maxInflightBytes,
    boolean checkQuorum,
    boolean preVote,
    ReadOnlyOption readOnlyOption,
    boolean confChangeValidation,
    boolean stepDownOnRemoval,
    boolean catchUpByPreVote,
    boolean piggyback,
    boolean thrifty,
    boolean emptyProbes,
    boolean earlierSnapshots,
    boolean mayLead,
    Consumer<RaftEvent> listener) {

  /** Disables a size limit. */
  public static final long NO_LIMIT = Long.MAX_VALUE;

  /**
   * Validates the settings.
   *
   * @throws IllegalArgumentException naming the first invalid setting
   */
  public RaftConfig {
    check(id != 0 && !RawNode.isLocalThread(id), "id", Long.toUnsignedString(id), "a member's id");
    check(heartbeatTicks > 0, "heartbeatTicks", heartbeatTicks, "at least 1");
    check(
        electionTicks > heartbeatTicks,
        "electionTicks",
        electionTicks,
        "more than heartbeatTicks, " + heartbeatTicks);
    check(maxAppendBytes >= 0, "maxAppendBytes", maxAppendBytes, "at least 0");
    check(maxApplyingBytes > 0, "maxApplyingBytes", maxApplyingBytes, "at least 1");
    check(maxUncommittedBytes > 0, "maxUncommittedBytes", maxUncommittedBytes, "at least 1");
    check(maxInflightMessages > 0, "maxInflightMessages", maxInflightMessages, "at least 1");
    check(
        maxInflightBytes > 0 && maxInflightBytes >= maxAppendBytes,
        "maxInflightBytes",
        maxInflightBytes,
        "at least maxAppendBytes, " + maxAppendBytes);
    check(
        checkQuorum || readOnlyOption != ReadOnlyOption.LEASE_BASED,
        "readOnlyOption",
        readOnlyOption,
        "SAFE, unless checkQuorum is on");
    check(piggyback || !thrifty, "thrifty", thrifty, "false, unless piggyback is on");
  }

  private static void check(boolean holds, String setting, Object value, String expected) {
    if (!holds) {
      throw new IllegalArgumentException(setting + ": " + value + " (expected: " + expected + ")");
    }
  }

  /** Returns a builder with the required settings, and defaults for all others. */
  public static Builder builder(long id, LogStorage storage, IntUnaryOperator electionJitter) {
    return new Builder(id, storage, electionJitter);
  }

  /** A builder of {@link RaftConfig}. */
  public static final class Builder {

    private final long id;
    private final LogStorage storage;
    private IntUnaryOperator electionJitter;
    private long applied;
    private int electionTicks = 10;
    private int heartbeatTicks = 1;
    private boolean asyncStorageWrites;
    private long maxAppendBytes = 1 << 20;
    private long maxApplyingBytes = 1 << 20;
    private long maxUncommittedBytes = NO_LIMIT;
    private int maxInflightMessages = 512;
    private long maxInflightBytes = NO_LIMIT;
    private boolean checkQuorum = true;
    private boolean preVote = true;
    private ReadOnlyOption readOnlyOption = ReadOnlyOption.SAFE;
    private boolean confChangeValidation = true;
    private boolean stepDownOnRemoval;
    private boolean catchUpByPreVote;
    private boolean piggyback;
    private boolean thrifty;
    private boolean emptyProbes;
    private boolean earlierSnapshots;
    private boolean mayLead = true;
    private Consumer<RaftEvent> listener = event -> {};

    private Builder(long id, LogStorage storage, IntUnaryOperator electionJitter) {
      this.id = id;
      this.storage = storage;
      this.electionJitter = electionJitter;
    }

    /** See {@link RaftConfig#electionJitter()}. */
    public Builder electionJitter(IntUnaryOperator value) {
      electionJitter = value;
      return this;
    }

    /** See {@link RaftConfig#applied()}. */
    public Builder applied(long value) {
      applied = value;
      return this;
    }

    /** See {@link RaftConfig#electionTicks()}. */
    public Builder electionTicks(int value) {
      electionTicks = value;
      return this;
    }

    /** See {@link RaftConfig#heartbeatTicks()}. */
    public Builder heartbeatTicks(int value) {
      heartbeatTicks = value;
      return this;
    }

    /** See {@link RaftConfig#asyncStorageWrites()}. */
    public Builder asyncStorageWrites(boolean value) {
      asyncStorageWrites = value;
      return this;
    }

    /** See {@link RaftConfig#maxAppendBytes()}. */
    public Builder maxAppendBytes(long value) {
      maxAppendBytes = value;
      return this;
    }

    /** See {@link RaftConfig#maxApplyingBytes()}. */
    public Builder maxApplyingBytes(long value) {
      maxApplyingBytes = value;
      return this;
    }

    /** See {@link RaftConfig#maxUncommittedBytes()}. */
    public Builder maxUncommittedBytes(long value) {
      maxUncommittedBytes = value;
      return this;
    }

    /** See {@link RaftConfig#maxInflightMessages()}. */
    public Builder maxInflightMessages(int value) {
      maxInflightMessages = value;
      return this;
    }

    /** See {@link RaftConfig#maxInflightBytes()}. */
    public Builder maxInflightBytes(long value) {
      maxInflightBytes = value;
      return this;
    }

    /** See {@link RaftConfig#checkQuorum()}. */
    public Builder checkQuorum(boolean value) {
      checkQuorum = value;
      return this;
    }

    /** See {@link RaftConfig#preVote()}. */
    public Builder preVote(boolean value) {
      preVote = value;
      return this;
    }

    /** See {@link RaftConfig#readOnlyOption()}. */
    public Builder readOnlyOption(ReadOnlyOption value) {
      readOnlyOption = value;
      return this;
    }

    /** See {@link RaftConfig#confChangeValidation()}. */
    public Builder confChangeValidation(boolean value) {
      confChangeValidation = value;
      return this;
    }

    /** See {@link RaftConfig#stepDownOnRemoval()}. */
    public Builder stepDownOnRemoval(boolean value) {
      stepDownOnRemoval = value;
      return this;
    }

    /** See {@link RaftConfig#catchUpByPreVote()}. */
    public Builder catchUpByPreVote(boolean value) {
      catchUpByPreVote = value;
      return this;
    }

    /** See {@link RaftConfig#piggyback()}. */
    public Builder piggyback(boolean value) {
      piggyback = value;
      return this;
    }

    /** See {@link RaftConfig#thrifty()}. */
    public Builder thrifty(boolean value) {
      thrifty = value;
      return this;
    }

    /** See {@link RaftConfig#emptyProbes()}. */
    public Builder emptyProbes(boolean value) {
      emptyProbes = value;
      return this;
    }

    /** See {@link RaftConfig#earlierSnapshots()}. */
    public Builder earlierSnapshots(boolean value) {
      earlierSnapshots = value;
      return this;
    }

    /** See {@link RaftConfig#mayLead()}. */
    public Builder mayLead(boolean value) {
      mayLead = value;
      return this;
    }

    /** See {@link RaftConfig#listener()}. */
    public Builder listener(Consumer<RaftEvent> value) {
      listener = value;
      return this;
    }

    /**
     * Builds the configuration.
     *
     * @throws IllegalArgumentException naming the first invalid setting
     */
    public RaftConfig build() {
      return new RaftConfig(
          id,
          storage,
          electionJitter,
          applied,
          electionTicks,
          heartbeatTicks,
          asyncStorageWrites,
          maxAppendBytes,
          maxApplyingBytes,
          maxUncommittedBytes,
          maxInflightMessages,
          maxInflightBytes,
          checkQuorum,
          preVote,
          readOnlyOption,
          confChangeValidation,
          stepDownOnRemoval,
          catchUpByPreVote,
          piggyback,
          thrifty,
          emptyProbes,
          earlierSnapshots,
          mayLead,
          listener);
    }
  }
}
