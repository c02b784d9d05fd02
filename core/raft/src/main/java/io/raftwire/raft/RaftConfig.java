// Copyright 2026 The Raftwire Authors
// SPDX-License-Identifier: Apache-2.0
package io.raftwire.raft;

import io.raftwire.InternalApi;
import io.raftwire.raft.internal.event.RaftEvent;
import java.util.function.Consumer;
import java.util.function.IntUnaryOperator;

/**
 * The settings of a {@link RawNode} (etcd: {@code raft.Config}). The defaults are those of an etcd
 * server. Sizes are in bytes.
 */
public final class RaftConfig {

  /** Disables a size limit. */
  public static final long NO_LIMIT = Long.MAX_VALUE;

  private final Values values;

  private RaftConfig(Values values) {
    this.values = values;
    check(
        id() != 0 && !RawNode.isLocalThread(id()),
        "id",
        Long.toUnsignedString(id()),
        "a member's id");
    check(heartbeatTicks() > 0, "heartbeatTicks", heartbeatTicks(), "at least 1");
    check(
        electionTicks() > heartbeatTicks(),
        "electionTicks",
        electionTicks(),
        "more than heartbeatTicks, " + heartbeatTicks());
    check(maxAppendBytes() >= 0, "maxAppendBytes", maxAppendBytes(), "at least 0");
    check(maxApplyingBytes() > 0, "maxApplyingBytes", maxApplyingBytes(), "at least 1");
    check(maxUncommittedBytes() > 0, "maxUncommittedBytes", maxUncommittedBytes(), "at least 1");
    check(maxInflightMessages() > 0, "maxInflightMessages", maxInflightMessages(), "at least 1");
    check(
        maxInflightBytes() > 0 && maxInflightBytes() >= maxAppendBytes(),
        "maxInflightBytes",
        maxInflightBytes(),
        "at least maxAppendBytes, " + maxAppendBytes());
    check(
        checkQuorum() || readOnlyOption() != ReadOnlyOption.LEASE_BASED,
        "readOnlyOption",
        readOnlyOption(),
        "SAFE, unless checkQuorum is on");
    check(piggyback() || !thrifty(), "thrifty", thrifty(), "false, unless piggyback is on");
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

  /**
   * Returns this member's unsigned id; neither 0 nor one of the two ids reserved for local threads.
   */
  public long id() {
    return values.id;
  }

  /** Returns the persisted state. */
  public LogStorage storage() {
    return values.storage;
  }

  /**
   * Returns a function that returns a random number from 0 (inclusive) to its argument (exclusive).
   * It randomizes each election timeout, so that members do not campaign simultaneously.
   */
  public IntUnaryOperator electionJitter() {
    return values.electionJitter;
  }

  /**
   * Returns the last index that the application has applied; unsigned. 0 means the last compacted
   * index; if the storage retains entries from before its snapshot, pass the snapshot's index.
   * {@link LogStorage#confState} must be the configuration as of this index; see {@link RawNode}.
   */
  public long applied() {
    return values.applied;
  }

  /**
   * Returns the election timeout in calls of {@link RawNode#tick}; the randomized timeout is
   * between this value and twice this value.
   */
  public int electionTicks() {
    return values.electionTicks;
  }

  /** Returns the heartbeat interval in ticks. */
  public int heartbeatTicks() {
    return values.heartbeatTicks;
  }

  /**
   * Returns whether entries are persisted and applied asynchronously, through local storage
   * messages; see {@link Ready}.
   */
  public boolean asyncStorageWrites() {
    return values.asyncStorageWrites;
  }

  /** Returns the maximum size of the entries in one append; a larger entry is sent alone. */
  public long maxAppendBytes() {
    return values.maxAppendBytes;
  }

  /** Returns the maximum size of committed entries returned but not yet applied. */
  public long maxApplyingBytes() {
    return values.maxApplyingBytes;
  }

  /**
   * Returns the maximum size of the leader's uncommitted entries; further proposals are dropped
   * with {@link StepResult#UNCOMMITTED_LIMIT}.
   */
  public long maxUncommittedBytes() {
    return values.maxUncommittedBytes;
  }

  /** Returns the maximum number of in-flight appends per member. */
  public int maxInflightMessages() {
    return values.maxInflightMessages;
  }

  /** Returns the maximum size of in-flight entries per member. */
  public long maxInflightBytes() {
    return values.maxInflightBytes;
  }

  /**
   * Returns whether the leader steps down after an election timeout without contact with a quorum,
   * and members ignore vote requests while they are in contact with a leader.
   */
  public boolean checkQuorum() {
    return values.checkQuorum;
  }

  /** Returns whether a member runs a pre-vote before an election (thesis, section 9.6). */
  public boolean preVote() {
    return values.preVote;
  }

  /** Returns how {@link RawNode#readIndex} is confirmed. */
  public ReadOnlyOption readOnlyOption() {
    return values.readOnlyOption;
  }

  /**
   * Returns whether the leader validates configuration changes against its applied configuration;
   * disable only if something else guarantees that they are valid when applied.
   */
  public boolean confChangeValidation() {
    return values.confChangeValidation;
  }

  /** Returns whether the leader steps down when it is no longer a voter. */
  public boolean stepDownOnRemoval() {
    return values.stepDownOnRemoval;
  }

  /**
   * Returns whether pre-votes and their responses carry the commit index, as in TiKV's raft-rs.
   * Without it, a member that has missed the commit of a configuration change can block all
   * elections. A rejection also brings the entries that the pre-candidate lacks, which may be the
   * only member that reaches a quorum. It uses message fields that etcd leaves empty.
   *
   * @hidden
   */
  @InternalApi
  public boolean catchUpByPreVote() {
    return values.catchUpByPreVote;
  }

  /**
   * Returns whether appends stand in for heartbeats and carry the commit index, which halves the
   * messages of a write. A member that has forwarded a proposal or a read gets the commit index at
   * once, as do all after an election or a configuration change. Any other gets it by the next
   * heartbeat interval after it has acknowledged the entry. It uses a message field that etcd
   * leaves empty.
   *
   * @hidden
   */
  @InternalApi
  public boolean piggyback() {
    return values.piggyback;
  }

  /**
   * Returns whether a busy leader holds new entries back from the members that its latest commit
   * did not need. They get them with {@link RawNode#sendDeferredAppends} or the next tick, and so
   * write them with one fsync. A leader is busy if it has committed at least twice between two such
   * calls. If a member of the quorum fails, a commit waits for the next call. Nothing is held back
   * from a member that catches up, waits for a forwarded request, or is to become the leader. It
   * requires {@code piggyback}. The term is from Moraru et al., "There Is More Consensus in
   * Egalitarian Parliaments".
   *
   * @hidden
   */
  @InternalApi
  public boolean thrifty() {
    return values.thrifty;
  }

  /**
   * Returns whether a leader sends entries only once it knows where a member's log ends. Its probes
   * are then empty, and after {@link RawNode#reportUnreachable} it probes after the entries in
   * flight. So a slow link never carries a second copy of an entry, at the cost of one round trip
   * after an election or a loss.
   *
   * @hidden
   */
  @InternalApi
  public boolean emptyProbes() {
    return values.emptyProbes;
  }

  /**
   * Returns whether a new member accepts a snapshot from before its addition, and then gets the
   * entry that adds it. etcd rejects a snapshot that does not list the member.
   *
   * @hidden
   */
  @InternalApi
  public boolean earlierSnapshots() {
    return values.earlierSnapshots;
  }

  /**
   * Returns whether this member campaigns, on its own or for a leadership transfer; it votes either
   * way.
   *
   * @hidden
   */
  @InternalApi
  public boolean mayLead() {
    return values.mayLead;
  }

  /**
   * Returns the listener, which receives the node's events synchronously, on the thread that drives
   * the node; it must not call the node.
   *
   * @hidden
   */
  @InternalApi
  @SuppressWarnings("exports")
  public Consumer<RaftEvent> listener() {
    return values.listener;
  }

  /** A builder of {@link RaftConfig}. */
  public static final class Builder {

    private final Values values;

    private Builder(long id, LogStorage storage, IntUnaryOperator electionJitter) {
      values = new Values(id, storage, electionJitter);
    }

    /** See {@link RaftConfig#electionJitter()}. */
    public Builder electionJitter(IntUnaryOperator value) {
      values.electionJitter = value;
      return this;
    }

    /** See {@link RaftConfig#applied()}. */
    public Builder applied(long value) {
      values.applied = value;
      return this;
    }

    /** See {@link RaftConfig#electionTicks()}. */
    public Builder electionTicks(int value) {
      values.electionTicks = value;
      return this;
    }

    /** See {@link RaftConfig#heartbeatTicks()}. */
    public Builder heartbeatTicks(int value) {
      values.heartbeatTicks = value;
      return this;
    }

    /** See {@link RaftConfig#asyncStorageWrites()}. */
    public Builder asyncStorageWrites(boolean value) {
      values.asyncStorageWrites = value;
      return this;
    }

    /** See {@link RaftConfig#maxAppendBytes()}. */
    public Builder maxAppendBytes(long value) {
      values.maxAppendBytes = value;
      return this;
    }

    /** See {@link RaftConfig#maxApplyingBytes()}. */
    public Builder maxApplyingBytes(long value) {
      values.maxApplyingBytes = value;
      return this;
    }

    /** See {@link RaftConfig#maxUncommittedBytes()}. */
    public Builder maxUncommittedBytes(long value) {
      values.maxUncommittedBytes = value;
      return this;
    }

    /** See {@link RaftConfig#maxInflightMessages()}. */
    public Builder maxInflightMessages(int value) {
      values.maxInflightMessages = value;
      return this;
    }

    /** See {@link RaftConfig#maxInflightBytes()}. */
    public Builder maxInflightBytes(long value) {
      values.maxInflightBytes = value;
      return this;
    }

    /** See {@link RaftConfig#checkQuorum()}. */
    public Builder checkQuorum(boolean value) {
      values.checkQuorum = value;
      return this;
    }

    /** See {@link RaftConfig#preVote()}. */
    public Builder preVote(boolean value) {
      values.preVote = value;
      return this;
    }

    /** See {@link RaftConfig#readOnlyOption()}. */
    public Builder readOnlyOption(ReadOnlyOption value) {
      values.readOnlyOption = value;
      return this;
    }

    /** See {@link RaftConfig#confChangeValidation()}. */
    public Builder confChangeValidation(boolean value) {
      values.confChangeValidation = value;
      return this;
    }

    /** See {@link RaftConfig#stepDownOnRemoval()}. */
    public Builder stepDownOnRemoval(boolean value) {
      values.stepDownOnRemoval = value;
      return this;
    }

    /**
     * See {@link RaftConfig#catchUpByPreVote()}.
     *
     * @hidden
     */
    @InternalApi
    public Builder catchUpByPreVote(boolean value) {
      values.catchUpByPreVote = value;
      return this;
    }

    /**
     * See {@link RaftConfig#piggyback()}.
     *
     * @hidden
     */
    @InternalApi
    public Builder piggyback(boolean value) {
      values.piggyback = value;
      return this;
    }

    /**
     * See {@link RaftConfig#thrifty()}.
     *
     * @hidden
     */
    @InternalApi
    public Builder thrifty(boolean value) {
      values.thrifty = value;
      return this;
    }

    /**
     * See {@link RaftConfig#emptyProbes()}.
     *
     * @hidden
     */
    @InternalApi
    public Builder emptyProbes(boolean value) {
      values.emptyProbes = value;
      return this;
    }

    /**
     * See {@link RaftConfig#earlierSnapshots()}.
     *
     * @hidden
     */
    @InternalApi
    public Builder earlierSnapshots(boolean value) {
      values.earlierSnapshots = value;
      return this;
    }

    /**
     * See {@link RaftConfig#mayLead()}.
     *
     * @hidden
     */
    @InternalApi
    public Builder mayLead(boolean value) {
      values.mayLead = value;
      return this;
    }

    /**
     * See {@link RaftConfig#listener()}.
     *
     * @hidden
     */
    @InternalApi
    @SuppressWarnings("exports")
    public Builder listener(Consumer<RaftEvent> value) {
      values.listener = value;
      return this;
    }

    /**
     * Builds the configuration.
     *
     * @throws IllegalArgumentException naming the first invalid setting
     */
    public RaftConfig build() {
      return new RaftConfig(values.copy());
    }
  }

  /** A builder changes its own instance, and each configuration has a copy that never changes. */
  private static final class Values implements Cloneable {

    final long id;
    final LogStorage storage;
    IntUnaryOperator electionJitter;
    long applied;
    int electionTicks = 10;
    int heartbeatTicks = 1;
    boolean asyncStorageWrites;
    long maxAppendBytes = 1 << 20;
    long maxApplyingBytes = 1 << 20;
    long maxUncommittedBytes = NO_LIMIT;
    int maxInflightMessages = 512;
    long maxInflightBytes = NO_LIMIT;
    boolean checkQuorum = true;
    boolean preVote = true;
    ReadOnlyOption readOnlyOption = ReadOnlyOption.SAFE;
    boolean confChangeValidation = true;
    boolean stepDownOnRemoval;
    boolean catchUpByPreVote;
    boolean piggyback;
    boolean thrifty;
    boolean emptyProbes;
    boolean earlierSnapshots;
    boolean mayLead = true;
    Consumer<RaftEvent> listener = event -> {};

    Values(long id, LogStorage storage, IntUnaryOperator electionJitter) {
      this.id = id;
      this.storage = storage;
      this.electionJitter = electionJitter;
    }

    Values copy() {
      try {
        return (Values) clone();
      } catch (CloneNotSupportedException e) {
        throw new AssertionError(e);
      }
    }
  }
}
