// Copyright 2026 The Raftwire Authors
// SPDX-License-Identifier: Apache-2.0
package io.raftwire.raft.host.internal;

import com.google.protobuf.ByteString;
import io.raftwire.ClusterId;
import io.raftwire.MemberId;
import io.raftwire.internal.file.DurableFiles;
import io.raftwire.raft.host.RaftHost;
import io.raftwire.raft.host.internal.placement.Catalog;
import io.raftwire.raft.host.internal.placement.ReplicaStep;
import io.raftwire.raft.node.Member;
import io.raftwire.raft.node.Members;
import io.raftwire.raft.node.internal.concurrent.Blocking;
import io.raftwire.raft.node.internal.membership.NativeMemberFormat;
import io.raftwire.raft.node.internal.membership.Origin;
import io.raftwire.raft.node.internal.proto.EndedClusters;
import io.raftwire.raft.node.internal.proto.GroupRecord;
import io.raftwire.raft.node.internal.proto.StoredGroup;
import io.raftwire.raft.node.internal.runtime.HostConfig;
import io.raftwire.raft.node.internal.runtime.LogWriter;
import io.raftwire.raft.node.internal.runtime.OwnId;
import io.raftwire.raft.node.internal.startup.Fence;
import io.raftwire.raft.node.internal.startup.LocalIdentity;
import io.raftwire.raft.node.internal.startup.LogStart;
import io.raftwire.raft.node.internal.startup.Recovery;
import io.raftwire.raft.node.internal.startup.Restore;
import io.raftwire.raft.node.spi.Environment;
import io.raftwire.raft.storage.internal.directory.DataDirectory;
import io.raftwire.raft.storage.internal.identity.Identity;
import io.raftwire.raft.storage.internal.identity.Owner;
import io.raftwire.raft.storage.internal.snapshot.BackupFile;
import io.raftwire.raft.storage.internal.snapshot.SnapshotDirectory;
import io.raftwire.raft.storage.internal.wal.GroupLog;
import java.io.IOException;
import java.nio.file.Path;
import java.util.HashSet;
import java.util.HexFormat;
import java.util.List;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.Executor;
import org.jspecify.annotations.Nullable;
import reactor.core.publisher.Mono;

/**
 * The replicas that a host of many groups has stored. Each starts with one record in the log, which
 * holds all that a restart needs, and ends with a tombstone. The caller serializes the changes of a
 * group.
 */
public final class GroupStore {

  private final HostConfig config;
  private final LogWriter writer;
  private final Executor applyPool;
  private volatile boolean hasPlaced;
  private volatile boolean isNew;

  public GroupStore(HostConfig config, LogWriter writer, Executor applyPool) {
    this.config = config;
    this.writer = writer;
    this.applyPool = applyPool;
  }

  /** Returns the directory of a replica's durable state machine. */
  public Path stateDirectory(long group, MemberId member) {
    return config
        .directory()
        .resolve(DataDirectory.STATE)
        .resolve(HexFormat.of().toHexDigits(group) + "." + member);
  }

  private GroupLog logOf(long group) {
    return writer.directory().log().group(group);
  }

  /** Claims the open directory, and completes what a crash or the admin tool has begun; blocks. */
  public void recover() throws IOException {
    DataDirectory directory = writer.directory();
    hasPlaced = Restore.isPlaced(placedBackup());
    Identity catalog = identity(Catalog.GROUP);
    isNew = catalog == null || !catalog.isAdmitted();
    // This comes first, so that a start with an unusable backup changes no file.
    if (hasPlaced && catalog == null) {
      Restore.open(placedBackup());
    }
    OwnId id = config.ownId();
    if (!id.isGiven()) {
      id.set(
          directory.owner() == null
              ? OwnId.generate(config.environment().random())
              : MemberId.of(0));
    }
    Owner owner =
        directory.claim(new Owner(Owner.Kind.HOST, id.get(), LocalIdentity.NO_CLUSTER, newId()));
    id.set(owner.id());
    if (catalog == null) {
      logOf(Catalog.GROUP)
          .writeIdentity(
              new Identity(
                  owner.id(), LocalIdentity.NO_CLUSTER, owner.directoryId(), ByteString.EMPTY));
    } else if (stored(Catalog.GROUP).getForcing()
        && stored(Catalog.GROUP).getSurvivorsCount() == 0) {
      // No replica may contact its former cluster, so all change before the first one starts.
      for (long group : groups()) {
        // A replica that has yet to read its backup has no former peers, and would forget the file.
        if (isRegistered(group) && !needsBackup(group)) {
          Recovery.markForced(logOf(group), ClusterId.of(newId()));
        }
      }
    }
    directory.log().sync();
    deleteRemovedStates();
  }

  // Not only the last tombstone's, since a power loss can undo an earlier deletion.
  private void deleteRemovedStates() throws IOException {
    Set<Path> current = new HashSet<>();
    for (long group : groups()) {
      current.add(stateDirectory(group, Objects.requireNonNull(identity(group)).member()));
    }
    Set<String> removed = new HashSet<>();
    writer
        .directory()
        .log()
        .tombstones()
        .keySet()
        .forEach(group -> removed.add(HexFormat.of().toHexDigits(group)));
    for (Path path : SnapshotDirectory.list(config.directory().resolve(DataDirectory.STATE))) {
      String group = DurableFiles.name(path).replaceFirst("\\.[0-9a-f]+$", "");
      if (removed.contains(group) && !current.contains(path)) {
        DurableFiles.deleteRecursively(path);
      }
    }
  }

  private long newId() {
    return config.environment().random().nextLong(1, Long.MAX_VALUE);
  }

  /** Returns whether the directory belonged to no cluster at this start. */
  public boolean isNew() {
    return isNew;
  }

  /** Returns the application's groups. */
  public List<Long> groups() {
    return writer.directory().log().groups().stream().filter(group -> group >= 0).toList();
  }

  /** Returns the identity of a group's replica, or null if it has none here. */
  public @Nullable Identity identity(long group) {
    return writer.directory().log().identity(group);
  }

  /**
   * Returns the id with which the cluster of hosts was founded, or 0 before this host has joined.
   * Unlike the current id, it is the same on all survivors while they follow a force one at a time.
   */
  public long firstCluster() {
    Identity self = identity(Catalog.GROUP);
    if (self == null) {
      return 0;
    }
    EndedClusters ended = LocalIdentity.stored(self).getEnded();
    return ended.getClustersCount() > 0 ? ended.getClusters(0) : self.cluster().value();
  }

  private StoredGroup stored(long group) {
    Identity identity = identity(group);
    return identity == null ? StoredGroup.getDefaultInstance() : LocalIdentity.stored(identity);
  }

  /** Returns false for a replica that was forced or restored, until the catalog knows of that. */
  public boolean isRegistered(long group) {
    return !stored(group).hasReplaces();
  }

  /** Returns what decides the next step of a group's replica, or null if it has none here. */
  public ReplicaStep.@Nullable Stored replica(long group) {
    Identity identity = identity(group);
    if (identity == null) {
      return null;
    }
    StoredGroup stored = LocalIdentity.stored(identity);
    ReplicaStep.Origin unregistered =
        stored.getReplaces() == 0 ? ReplicaStep.Origin.RESTORED : ReplicaStep.Origin.FORCED;
    return new ReplicaStep.Stored(
        identity.cluster().value(),
        identity.member(),
        stored.hasReplaces() ? unregistered : ReplicaStep.Origin.REGISTERED);
  }

  /** Returns the last member of a group that this host has removed, or null. */
  public @Nullable MemberId tombstone(long group) {
    return logOf(group).tombstone();
  }

  /** Returns the backup from which a replica was restored, or null. */
  public Origin.@Nullable Backup backup(long group) {
    String path = stored(group).getBackupPath();
    return path.isEmpty()
        ? null
        : new Origin.Backup(config.directory().getFileSystem().getPath(path), group, false);
  }

  /** Returns whether a replica was restored, and has yet to read its backup. */
  public boolean needsBackup(long group) {
    return backup(group) != null && logOf(group).lastIndex() == 0;
  }

  /** Returns whether the cluster of hosts was founded by releases whose groups skip indexes. */
  public boolean skipsIndexes() {
    return stored(Catalog.GROUP).getSkipsIndexes();
  }

  /** Returns the revision of a group's record at which the restore of its replica began. */
  public long restoredRevision(long group) {
    return stored(group).getRevision();
  }

  /** Returns the number of replicas that a restored group had, or else the given one. */
  public int backupReplicas(long group, int otherwise) {
    int replicas = stored(group).getBackupReplicas();
    return replicas > 0 ? replicas : otherwise;
  }

  // ---- changes

  /** Stores the replica that the catalog has assigned to this host. */
  public Mono<Void> create(GroupRecord group, MemberId member) {
    StoredGroup.Builder stored = StoredGroup.newBuilder().setSkipsIndexes(group.getSkipsIndexes());
    if (group.getFoundersList().stream().anyMatch(founder -> founder.getId() == member.value())) {
      stored.addAllFounders(group.getFoundersList());
    }
    return writer.writeAndSync(() -> write(group.getGroup(), member, group.getClusterId(), stored));
  }

  /** Verifies a group's part of a backup, and stores its only member, which installs it. */
  public Mono<Void> restore(long group, Path backup, long revision) {
    MemberId removed = logOf(group).tombstone();
    MemberId member =
        removed == null ? config.id() : MemberId.of(removed.value() + RaftHost.MAX_ID + 1);
    long cluster = newId();
    return Blocking.call(applyPool, () -> Restore.describe(backup, group, ClusterId.of(cluster)))
        .flatMap(
            stored -> {
              stored
                  .setBackupPath(backup.toAbsolutePath().toString())
                  .setReplaces(0)
                  .setRevision(revision);
              stored.addFounders(
                  NativeMemberFormat.toRecord(Member.of(member, config.urls(), true)));
              return writer.writeAndSync(() -> write(group, member, cluster, stored));
            });
  }

  /** Fails if a stopped replica is empty or removed, since it must not replace the others. */
  public Mono<Members> checkForce(long group) {
    MemberId self = Objects.requireNonNull(identity(group)).member();
    return writer.call(
        () -> Recovery.membersToForce(logOf(group), NativeMemberFormat.INSTANCE, self));
  }

  /** Makes a stopped replica the only member of a new cluster, at its next start. */
  public Mono<Void> force(long group, ClusterId cluster) {
    return writer.writeAndSync(() -> Recovery.markForced(logOf(group), cluster));
  }

  /** Moves the stopped catalog to a new cluster. Given survivors, it removes all other members. */
  public Mono<Void> forceCatalog(long cluster, List<Long> survivors, EndedClusters force) {
    Identity self = Objects.requireNonNull(identity(Catalog.GROUP));
    StoredGroup.Builder stored =
        StoredGroup.newBuilder()
            .setForcing(!survivors.isEmpty())
            .addAllSurvivors(survivors)
            .setEnded(Fence.after(self, force));
    return writer.writeAndSync(() -> write(Catalog.GROUP, self.member(), cluster, stored));
  }

  /**
   * Copies a stopped replica durably into a data directory of its own, and emits that. A host that
   * starts there and founds a cluster runs the replica as its group's only member. Emits nothing
   * for an empty replica.
   */
  public Mono<Path> setAside(long group) {
    Identity replica = Objects.requireNonNull(identity(group));
    Path aside =
        config
            .directory()
            .resolve("ended")
            .resolve(group + "-" + replica.cluster() + "-" + replica.member());
    StoredGroup stored = StoredGroup.newBuilder().setForcing(true).setReplaces(0).build();
    Identity forced =
        new Identity(replica.member(), ClusterId.of(newId()), newId(), stored.toByteString());
    Path state = stateDirectory(group, replica.member());
    return LogStart.isEmpty(logOf(group))
        ? Mono.empty()
        : Blocking.call(applyPool, () -> writer.directory().export(group, forced, state, aside));
  }

  public Mono<Void> markRegistered(long group) {
    Identity replica = Objects.requireNonNull(identity(group));
    return writer.writeAndSync(
        () ->
            write(
                group,
                replica.member(),
                replica.cluster().value(),
                stored(group).toBuilder().clearReplaces()));
  }

  private void write(long group, MemberId member, long cluster, StoredGroup.Builder stored)
      throws IOException {
    long directoryId = Objects.requireNonNull(writer.directory().owner()).directoryId();
    logOf(group)
        .writeIdentity(
            new Identity(
                member, ClusterId.of(cluster), directoryId, stored.build().toByteString()));
  }

  /** Replaces a stopped replica with a tombstone, and deletes its files. */
  public Mono<Void> remove(long group) {
    Identity identity = Objects.requireNonNull(identity(group));
    return writer
        .writeAndSync(logOf(group)::remove)
        .then(
            Blocking.call(
                config.scheduler(Environment.Pool.IO, group)::schedule,
                () -> {
                  config.recorder().groupRemoved(group);
                  writer.directory().deleteRemoved(group);
                  DurableFiles.deleteRecursively(stateDirectory(group, identity.member()));
                  return true;
                }))
        .then();
  }

  // ---- the backup that the admin tool has placed in the directory

  public Path placedBackup() {
    return config.directory().resolve(DataDirectory.BACKUP);
  }

  /** Returns whether the backup is there, which it is until all its groups are restored. */
  public boolean hasPlaced() {
    return hasPlaced;
  }

  /** Emits the backup if this host has founded its cluster with it. */
  public Mono<BackupFile> foundingBackup() {
    return Blocking.call(
            applyPool,
            () ->
                stored(Catalog.GROUP).getBackupId() == 0 || !Restore.isPlaced(placedBackup())
                    ? Optional.<BackupFile>empty()
                    : Optional.of(
                        Restore.open(placedBackup(), stored(Catalog.GROUP).getBackupId())))
        .flatMap(Mono::justOrEmpty);
  }

  public Mono<Void> deletePlaced() {
    return Blocking.call(applyPool, () -> Restore.deletePlaced(placedBackup()))
        .doOnSuccess(done -> hasPlaced = false)
        .then();
  }
}
