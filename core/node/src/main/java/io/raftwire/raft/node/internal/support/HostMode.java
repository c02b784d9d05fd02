// Copyright 2026 The Raftwire Authors
// SPDX-License-Identifier: Apache-2.0
package io.raftwire.raft.node.internal.support;

import io.raftwire.MemberId;
import io.raftwire.raft.node.RaftHost;
import io.raftwire.raft.node.RaftNode;
import io.raftwire.raft.node.spi.Environment;
import io.raftwire.raftpb.Message;
import java.nio.file.Path;
import java.util.HexFormat;
import java.util.function.Predicate;
import java.util.random.RandomGenerator;
import org.slf4j.event.Level;

/** What differs between the host of a single node and a host that many groups share. */
public enum HostMode {
  /** The private host of one {@link RaftNode}. The methods of the enum describe it. */
  DEDICATED("member", 4, new Levels(Level.INFO, Level.WARN, Level.WARN)),

  /** A {@link RaftHost}. */
  SHARED("host", 16, new Levels(Level.DEBUG, Level.INFO, Level.DEBUG)) {
    @Override
    String logName(long group, MemberId id) {
      return fullName(group, id);
    }

    @Override
    public String fullName(long group, MemberId id) {
      return "group " + group + ", member " + id;
    }

    @Override
    public String remedy(long group) {
      return "call removeGroup(%d) on this host, and then joinGroup, which replaces the member"
          .formatted(group);
    }

    @Override
    public Path stateDirectory(Path root, long group, MemberId member) {
      return root.resolve("state").resolve(HexFormat.of().toHexDigits(group) + "." + member);
    }

    @Override
    public MemberId hostOf(MemberId member) {
      return RaftHost.hostOf(member);
    }

    @Override
    public Limits limits(long memory, int snapshots) {
      return new Limits(memory / 8, memory / 8, MAX_WORKERS, snapshots);
    }

    @Override
    public long resultBytes(long memory, int groups) {
      return Math.max(MIN_RESULT_BYTES, memory / 8 / Math.max(1, groups));
    }

    @Override
    public long inboundCharge(Message message) {
      return message.getEntriesCount() > 0 ? message.getSerializedSize() : 0;
    }

    @Override
    int maxBackOff() {
      return 16;
    }

    @Override
    public MemberId unusedId(MemberId last, Predicate<MemberId> used, RandomGenerator random) {
      MemberId next = last;
      do {
        next = MemberId.of(next.value() + RaftHost.MAX_ID + 1);
      } while (used.test(next));
      return next;
    }

    @Override
    public boolean uses(Mechanism mechanism) {
      return true;
    }
  };

  /** The limit of {@link Environment#scheduler(Environment.Pool, int)}. */
  public static final int MAX_WORKERS = 256;

  private static final int MIN_RESULT_BYTES = 4096;

  /** A mechanism that keeps one group from holding up the others, or lowers the cost of each. */
  public enum Mechanism {
    /** The log rewrites its oldest segments, so that an idle group retains none. */
    LOG_RECLAIM,
    /** The group id selects the first leader. */
    FIRST_LEADER_BY_GROUP,
    /** A leader paces its backlogs, and its proposals wait for the budget of unwritten entries. */
    LEADER_PACING,
    /** An overloaded leader collects its proposals until the previous ones are committed. */
    GROUP_COMMIT,
    /** Groups take turns on the apply threads, and a slow one loses its snapshot permit. */
    APPLY_TURNS,
    /** Appends stand in for heartbeats, and carry the commit index to members that do not wait. */
    PIGGYBACK
  }

  /** The log levels of routine events, of this member's removal, and of a stalled log. */
  public record Levels(Level routine, Level removal, Level diskStall) {}

  /** The totals for all groups of a host. */
  public record Limits(
      long unwrittenBytes, long applyingBytes, int applyWorkers, int snapshotsSent) {}

  private final String noun;
  private final int memoryParts;

  @SuppressWarnings("ImmutableEnumChecker") // A record of enums.
  private final Levels levels;

  HostMode(String noun, int memoryParts, Levels levels) {
    this.noun = noun;
    this.memoryParts = memoryParts;
    this.levels = levels;
  }

  /** Returns what an operator starts again after a failure of the log. */
  public String noun() {
    return noun;
  }

  public Levels levels() {
    return levels;
  }

  long groupBytes(long memory) {
    return memory / memoryParts;
  }

  public boolean uses(Mechanism mechanism) {
    return false;
  }

  /** Returns the name with which a node's log lines start. */
  String logName(long group, MemberId id) {
    return id.toString();
  }

  /** Returns the name of a node in an error message. */
  public String fullName(long group, MemberId id) {
    return "member " + id;
  }

  /** Returns the remedy for a member that has lost its data. */
  public String remedy(long group) {
    return "start this member with an empty directory, and with a new id if you give ids; it then"
        + " replaces itself (if the others are no majority, use forceNewCluster on one of"
        + " them; if there are no others, found a new cluster from a backup, with"
        + " restoreFrom)";
  }

  /** Returns the directory of a durable state machine. */
  public Path stateDirectory(Path root, long group, MemberId member) {
    return root.resolve("state");
  }

  /** Returns the id of the host on which a member runs. */
  public MemberId hostOf(MemberId member) {
    return member;
  }

  /** Returns the sizes of the budgets and pools, given the memory in bytes. */
  public Limits limits(long memory, int snapshots) {
    return new Limits(memory / 4, Long.MAX_VALUE, 1, Integer.MAX_VALUE);
  }

  /** Returns a group's bytes for stored results. Results outlive activity, so parts are equal. */
  public long resultBytes(long memory, int groups) {
    return groupBytes(memory);
  }

  /**
   * Returns the bytes that a received message takes from the budget. A single node's transport
   * stops reading instead.
   */
  public long inboundCharge(Message message) {
    return 0;
  }

  /** Returns the longest pause between two attempts to reach a peer, in election timeouts. */
  int maxBackOff() {
    return 1;
  }

  /** Returns the id with which a member joins in place of one that the cluster has used. */
  public MemberId unusedId(MemberId last, Predicate<MemberId> used, RandomGenerator random) {
    return OwnId.generate(random);
  }
}
