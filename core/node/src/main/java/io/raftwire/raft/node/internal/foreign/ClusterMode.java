// Copyright 2026 The Raftwire Authors
// SPDX-License-Identifier: Apache-2.0
package io.raftwire.raft.node.internal.foreign;

import com.google.protobuf.ByteString;
import io.raftwire.ClusterId;
import io.raftwire.RaftwireException;
import io.raftwire.raft.RaftConfig;
import io.raftwire.raft.node.internal.membership.NativeMemberFormat;
import io.raftwire.raft.node.internal.runtime.HostConfig;
import io.raftwire.raft.node.internal.session.SessionCommand;
import io.raftwire.raft.node.internal.time.Timestamps;
import io.raftwire.raft.node.spi.ForeignCluster;
import io.raftwire.raft.node.spi.MemberFormat;
import io.raftwire.raft.storage.internal.snapshot.SnapshotDirectory;
import io.raftwire.raftpb.Entry;
import io.raftwire.raftpb.EntryType;
import java.util.List;
import org.jspecify.annotations.Nullable;

/** What depends on the implementation of the other members. The defaults are Raftwire's own. */
public interface ClusterMode {
  /** A cluster of Raftwire nodes. */
  ClusterMode NATIVE = new ClusterMode() {};

  /** Returns how the log describes members. */
  default MemberFormat memberFormat() {
    return NativeMemberFormat.INSTANCE;
  }

  /** Returns how a snapshot is transferred. */
  default SnapshotDirectory.Encoding snapshotEncoding() {
    return SnapshotDirectory.Encoding.ARCHIVE;
  }

  /**
   * Returns the id of a cluster that is neither founded nor joined through control requests, or
   * else null.
   */
  default @Nullable ClusterId fixedCluster() {
    return null;
  }

  /** Returns the remedy for a single node that has lost its data. */
  default String remedy() {
    return "start this member with an empty directory, and with a new id if you give ids; it then"
        + " replaces itself (if the others are no majority, use RaftFiles.forceNewCluster or the admin tool's force-new-cluster for one of"
        + " them; if there are no others, found a new cluster from a backup, with"
        + " RaftFiles.restore)";
  }

  /** Returns the first index that the application still needs. */
  default long retainLogFrom() {
    return Long.MAX_VALUE;
  }

  /** Returns whether all members are Raftwire nodes, which understand notices and extensions. */
  default boolean isNative() {
    return true;
  }

  /** Returns whether the log has {@link Timestamps}. */
  default boolean hasTime() {
    return true;
  }

  /** Returns whether snapshots contain client sessions. */
  default boolean hasSessions() {
    return true;
  }

  /** Turns on the options of the algorithm that all members support. */
  default RaftConfig.Builder configure(RaftConfig.Builder raft) {
    return raft.catchUpByPreVote(true).emptyProbes(true);
  }

  /** Returns by how many ticks a member advances its election timer when it starts. */
  default int initialTicks(int electionTicks) {
    return 0;
  }

  /**
   * Returns the nanoseconds for which a follower promises its leader not to vote, or 0 for no
   * lease.
   */
  default long promiseNanos(HostConfig settings) {
    return settings.promiseNanos();
  }

  /** Returns how proposals get into the log. */
  default ProposalDelivery delivery() {
    return ProposalDelivery.AT_LEAST_ONCE;
  }

  /** Encodes one command for the log. */
  default ByteString encode(SessionCommand command) {
    return command.encode();
  }

  /** Returns the data of the entries for some encoded commands. */
  default List<ByteString> join(List<ByteString> commands) {
    return SessionCommand.join(commands);
  }

  /** Decodes the commands of an entry that has at least one. */
  default List<SessionCommand> commands(Entry entry) {
    ByteString data = Timestamps.remove(entry.getData());
    List<SessionCommand> commands = SessionCommand.decode(data);
    if (commands.isEmpty()) {
      throw new RaftwireException(
          "entry %d is malformed, or was written by another version of Raftwire: %s"
              .formatted(entry.getIndex(), SessionCommand.describeVersion(data)));
    }
    return commands;
  }

  /**
   * Returns a command's number in a session, or a number that is not pending if it is another's.
   */
  default long sequence(SessionCommand command, long session) {
    return command.session() == session ? command.sequence() : 0;
  }

  /** Returns whether a forwarded entry is one that all members can apply. */
  default boolean isValid(Entry entry, int maxCommandBytes) {
    return entry.getType() == EntryType.EntryNormal
        && entry.getData().size()
            <= HostConfig.acceptedBytes(maxCommandBytes) + SessionCommand.MAX_HEADER_BYTES
        && !SessionCommand.decode(entry.getData()).isEmpty();
  }

  /** A cluster of another implementation, such as etcd. */
  record Foreign(ForeignCluster cluster) implements ClusterMode {
    @Override
    public MemberFormat memberFormat() {
      return cluster.members();
    }

    @Override
    public SnapshotDirectory.Encoding snapshotEncoding() {
      return SnapshotDirectory.Encoding.RAW;
    }

    @Override
    public @Nullable ClusterId fixedCluster() {
      return cluster.clusterId();
    }

    @Override
    public String remedy() {
      return "remove this member from the cluster, and add a new one with a new id and an empty"
          + " directory (if the others are no majority, force a new cluster on one of them)";
    }

    @Override
    public long retainLogFrom() {
      return cluster.retainLogFrom().getAsLong();
    }

    @Override
    public boolean isNative() {
      return false;
    }

    @Override
    public boolean hasTime() {
      return false;
    }

    @Override
    public boolean hasSessions() {
      return false;
    }

    @Override
    public RaftConfig.Builder configure(RaftConfig.Builder raft) {
      return raft;
    }

    // As etcd's initial-election-tick-advance does.
    @Override
    public int initialTicks(int electionTicks) {
      return electionTicks - 1;
    }

    // Other implementations do not keep the promise across a restart.
    @Override
    public long promiseNanos(HostConfig settings) {
      return 0;
    }

    @Override
    public ProposalDelivery delivery() {
      return ProposalDelivery.AT_MOST_ONCE;
    }

    @Override
    public ByteString encode(SessionCommand command) {
      return cluster.proposals().entry(command.session() + command.sequence(), command.command());
    }

    @Override
    public List<ByteString> join(List<ByteString> commands) {
      return commands;
    }

    // The entry's whole data is the command, and it has no session.
    @Override
    public List<SessionCommand> commands(Entry entry) {
      return List.of(new SessionCommand(0, 0, 0, 0, 0, ByteString.EMPTY, 0, null, entry.getData()));
    }

    @Override
    public long sequence(SessionCommand command, long session) {
      return command.command().isEmpty() ? 0 : cluster.proposals().id(command.command()) - session;
    }

    @Override
    public boolean isValid(Entry entry, int maxCommandBytes) {
      return true;
    }
  }
}
