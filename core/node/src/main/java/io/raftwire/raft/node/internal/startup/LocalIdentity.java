// Copyright 2026 The Raftwire Authors
// SPDX-License-Identifier: Apache-2.0
package io.raftwire.raft.node.internal.startup;

import com.google.protobuf.ByteString;
import com.google.protobuf.InvalidProtocolBufferException;
import io.raftwire.ClusterId;
import io.raftwire.MemberId;
import io.raftwire.RaftwireException;
import io.raftwire.raft.node.Member;
import io.raftwire.raft.node.internal.concurrent.Termination;
import io.raftwire.raft.node.internal.membership.NativeMemberFormat;
import io.raftwire.raft.node.internal.membership.Origin;
import io.raftwire.raft.node.internal.proto.ControlResponse;
import io.raftwire.raft.node.internal.proto.HelloResponse;
import io.raftwire.raft.node.internal.proto.MemberRecord;
import io.raftwire.raft.node.internal.proto.StoredGroup;
import io.raftwire.raft.node.internal.runtime.LogWriter;
import io.raftwire.raft.node.internal.runtime.NodeContext;
import io.raftwire.raft.node.internal.runtime.OwnId;
import io.raftwire.raft.node.spi.Environment;
import io.raftwire.raft.storage.internal.identity.Identity;
import io.raftwire.raft.storage.internal.identity.Owner;
import io.raftwire.raft.storage.internal.wal.GroupLog;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Path;
import java.util.List;
import java.util.Objects;
import org.jspecify.annotations.Nullable;
import reactor.core.publisher.Mono;

/**
 * A replica's identity, as far as it is durable. Only the start of the node changes it, one step at
 * a time; it may be read from any thread.
 */
public final class LocalIdentity {

  /** The cluster id of a replica that has neither founded nor joined a cluster yet. */
  public static final ClusterId NO_CLUSTER = ClusterId.of(0);

  private final NodeContext node;
  private final LogWriter writer;
  private final GroupLog storage;
  private volatile Identity current;
  private volatile boolean closed;

  /**
   * Reads the identity, or gives one to the new directory of a single node; blocks.
   *
   * @param fixed the cluster's id, if the configuration determines it
   */
  public LocalIdentity(NodeContext node, Origin origin, @Nullable ClusterId fixed, LogWriter writer)
      throws IOException {
    this.node = node;
    this.writer = writer;
    this.storage = writer.directory().log().group(node.group());
    Identity identity = storage.identity();
    Path path = node.settings().directory();
    if (identity != null && identity.isAdmitted()) {
      if (fixed != null && !fixed.equals(identity.cluster())) {
        throw new RaftwireException(
            "%s belongs to cluster %s (expected: a directory of cluster %s)"
                .formatted(path, identity.cluster(), fixed));
      }
    } else if (fixed == null && origin.urls().isEmpty()) {
      throw new RaftwireException(
          path
              + " belongs to no cluster yet (expected: initialMembers or join for the first"
              + " start)");
    } else if (identity == null
        || (node.ownId().isGiven() && !identity.member().equals(node.id()))) {
      // A host of many groups never gets here, since it writes the identity before it starts the
      // node.
      identity = claim(Objects.requireNonNullElse(fixed, NO_CLUSTER));
    }
    current = identity;
    node.ownId().set(identity.member());
    String name = stored().getClusterName();
    String configured = node.settings().clusterName();
    if (isAdmitted() && !name.isEmpty() && !configured.isEmpty() && !name.equals(configured)) {
      throw new RaftwireException(
          "%s belongs to the cluster \"%s\" (expected: a directory of \"%s\", the clusterName)"
              .formatted(path, name, configured));
    }
  }

  private Identity claim(ClusterId cluster) throws IOException {
    MemberId id = node.ownId().isGiven() ? node.id() : OwnId.generate(node.random());
    Owner owner =
        writer.directory().claim(new Owner(Owner.Kind.NODE, id, cluster, newDirectoryId()));
    Identity earlier = storage.identity();
    Identity identity =
        new Identity(
            id,
            cluster,
            earlier == null ? owner.directoryId() : earlier.directoryId(),
            earlier == null ? ByteString.EMPTY : earlier.context());
    storage.clear(identity);
    writer.directory().log().sync();
    return identity;
  }

  private long newDirectoryId() {
    return node.random().nextLong(1, Long.MAX_VALUE);
  }

  public static StoredGroup stored(Identity identity) {
    try {
      return StoredGroup.parseFrom(identity.context());
    } catch (InvalidProtocolBufferException e) {
      throw new UncheckedIOException(e);
    }
  }

  /** Parses the record anew, because a host would otherwise keep it twice for each replica. */
  public StoredGroup stored() {
    return stored(current);
  }

  public boolean isAdmitted() {
    return current.isAdmitted();
  }

  public ClusterId cluster() {
    return current.cluster();
  }

  /** Returns the members that have founded the cluster; none unless this is one of them. */
  public List<Member> founders() {
    return stored().getFoundersList().stream().map(NativeMemberFormat::toMember).toList();
  }

  /** Returns this member as it presents itself to the others. */
  public MemberRecord self() {
    return self(current);
  }

  private MemberRecord self(Identity identity) {
    return NativeMemberFormat.toRecord(
        new Member(
            identity.member(),
            node.urls(),
            true,
            false,
            false,
            Member.DEFAULT_PRIORITY,
            identity.directoryId(),
            0));
  }

  /**
   * Returns this member with the settings that it publishes. A hello lacks them: the founders must
   * write the same first entries, even if one of them restarts with other settings meanwhile.
   */
  public MemberRecord.Builder published() {
    return self().toBuilder()
        .setPriority(node.priority())
        .setApplicationVersion(node.settings().applicationVersion());
  }

  /** Returns the response to a hello, in which the cluster id and the rest belong together. */
  public ControlResponse.Builder describe() {
    Identity now = current;
    StoredGroup stored = stored(now);
    String name = node.settings().clusterName();
    return ControlResponse.newBuilder()
        .setStatus(ControlResponse.Status.DONE)
        .setClusterId(now.cluster().value())
        .setHello(
            HelloResponse.newBuilder()
                .setMember(self(now))
                .setClusterName(name)
                .setBackupId(stored.getBackupId())
                .setEnded(stored.getEnded())
                .setSkipsIndexes(!now.isAdmitted() || stored.getSkipsIndexes())
                .addAllFounders(stored.getFoundersList()));
  }

  /** Enters a cluster, or updates what is stored about it. */
  public Mono<Void> admit(ClusterId cluster, StoredGroup.Builder stored) {
    stored.setClusterName(node.settings().clusterName()).setUrls(node.urls().toString());
    return write(node.id(), cluster, self().getDirectoryId(), stored.build());
  }

  /** Remembers that a restore has found another cluster or backup. */
  Mono<Void> contest() {
    return write(
        node.id(),
        cluster(),
        self().getDirectoryId(),
        stored().toBuilder().setContested(true).build());
  }

  /** Takes another id before the admission. */
  Mono<Void> rename(MemberId id) {
    return write(id, NO_CLUSTER, self().getDirectoryId(), stored());
  }

  private Mono<Void> write(MemberId id, ClusterId cluster, long directoryId, StoredGroup stored) {
    Identity next = new Identity(id, cluster, directoryId, stored.toByteString());
    return writer
        .writeAndSync(
            () -> {
              // The identity may belong to the group's next node by now.
              if (closed) {
                throw Termination.STOPPED.toException(false);
              } else if (next.isAdmitted()) {
                storage.writeIdentity(next);
              } else {
                storage.clear(next);
              }
            })
        .publishOn(node.scheduler(Environment.Pool.RAFT))
        .doOnSuccess(
            done -> {
              current = next;
              node.ownId().set(id);
            });
  }

  /** Prevents further changes. */
  public void close() {
    closed = true;
  }
}
