// Copyright 2026 The Raftwire Authors
// SPDX-License-Identifier: Apache-2.0
package io.raftwire.raft.host.internal;

import io.raftwire.raft.catalog.Move;
import io.raftwire.raft.client.RequestException;
import io.raftwire.raft.host.RaftHost;
import io.raftwire.raft.host.internal.placement.Planner;
import io.raftwire.raft.node.internal.lifecycle.ReplicaRuntime;
import io.raftwire.raft.node.internal.proto.CatalogCommand;
import io.raftwire.raft.node.internal.proto.GroupRecord;
import io.raftwire.raft.node.internal.runtime.Arguments;
import io.raftwire.raft.node.internal.startup.Restore;
import io.raftwire.raft.node.spi.Environment;
import io.raftwire.raft.storage.internal.snapshot.BackupFile;
import io.raftwire.raft.storage.internal.snapshot.BackupFile.Section;
import java.nio.file.Path;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.TreeSet;
import java.util.function.Function;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;
import reactor.core.publisher.Flux;
import reactor.core.publisher.Mono;

/**
 * Founds groups from a backup on this host. Methods may be called from any thread.
 *
 * <p>A backup has the groups of all hosts, which need not fit on one volume. So a restore proceeds
 * in rounds. Each round restores the groups that the {@link Planner} admits. Between two rounds,
 * the planner moves restored replicas to the other hosts.
 */
record HostRestore(
    ReplicaRuntime host,
    GroupStore store,
    GroupRegistry groups,
    Reconciler reconciler,
    PlacementDriver driver) {

  private static final Logger log = LoggerFactory.getLogger(RaftHost.class);

  /** Founds one group that does not exist, if it fits. Only within {@code serially}. */
  Mono<Void> one(long group, Path backup) {
    return Mono.just(group)
        .filter(this::isFree)
        .flatMap(free -> host.onIoThread(() -> Restore.open(backup)))
        .map(file -> file.sections().stream().filter(one -> one.group() == group).toList())
        .flatMap(sections -> host.onIoThread(() -> driver.admit(sections)))
        .flatMap(admission -> Mono.justOrEmpty(admission.obstacle()))
        .map(why -> "cannot restore group %d: %s (expected: another host)".formatted(group, why))
        .flatMap(
            problem ->
                Mono.error(
                    new RequestException(RequestException.Reason.REJECTED, false, problem, null)))
        .then(Mono.defer(() -> found(group, backup)));
  }

  /** Founds the groups of a backup that the catalog lacks, and emits them. */
  Mono<Set<Long>> lacking(BackupFile backup) {
    return reconciler
        .read()
        .then(Mono.defer(() -> record(backup)))
        .thenMany(inRounds(backup, group -> foundIfLacking(group, backup)))
        .collect(TreeSet::new, Set::add);
  }

  /** Restores the backup with which this host has founded its cluster, if it has. */
  Mono<Void> placed() {
    // The file stays until all of its groups have started, so that a start after a crash continues.
    return store.foundingBackup().flatMap(this::placed).then(Mono.defer(this::deletePlaced));
  }

  // The file may have the only copy of a group that cannot start, or whose restore a force has
  // ended.
  private Mono<Void> deletePlaced() {
    boolean needed =
        reconciler.catalog.groups().stream().anyMatch(GroupRecord::getRestoring)
            || store.groups().stream().anyMatch(store::needsBackup);
    return needed ? Mono.empty() : store.deletePlaced();
  }

  private Mono<Void> placed(BackupFile backup) {
    log.info(
        "{}: restoring {} groups from {}", host.config, backup.sections().size(), backup.path());
    if (!backup.omitted().isEmpty()) {
      log.warn(
          "{}: the backup omits {} groups, which must be restored from another one, or deleted; the first are {}",
          host.config,
          backup.omitted().size(),
          backup.omitted().stream().limit(20).toList());
    }
    // An operator may restore a waiting group on another host first.
    Function<Long, Mono<Long>> step =
        group ->
            foundIfLacking(group, backup)
                .onErrorComplete(e -> !isFree(group) && store.identity(group) == null)
                .then(install(group))
                .onErrorResume(
                    e -> cannotStart(group, e),
                    e -> Mono.fromRunnable(() -> groups.notStarted(group, e)));
    return Mono.defer(() -> record(backup))
        .thenMany(inRounds(backup, step))
        .retryWhen(reconciler.untilStopped())
        .then();
  }

  // One group must not prevent the restore of the others. A RequestException is retried instead.
  private boolean cannotStart(long group, Throwable cause) {
    return !(cause instanceof RequestException) && !isFree(group) && store.identity(group) != null;
  }

  // A replica reads the backup at its first start, which a crash may have prevented.
  private Mono<Long> install(long group) {
    return Mono.just(group).filter(store::needsBackup).delayUntil(id -> groups.start(id, false));
  }

  /** Runs a step for each group of a backup as soon as the group fits, and again at the end. */
  private Flux<Long> inRounds(BackupFile backup, Function<Long, Mono<Long>> step) {
    Function<List<Long>, Flux<Long>> run =
        ids ->
            Flux.fromIterable(ids)
                .flatMap(
                    group -> groups.serially(group, () -> step.apply(group)), ReplicaRuntime.PACE);
    Flux<Long> round =
        host.onIoThread(() -> admitted(backup))
            .flatMapMany(run)
            .concatWith(Mono.defer(() -> afterRound(backup)).then(Mono.empty()));
    // The last pass completes the groups that an earlier attempt has begun.
    return round
        .repeat(() -> !pending(backup).isEmpty())
        .concatWith(run.apply(ids(backup.sections())))
        .doFinally(signal -> driver.setRestoreObstacle(null));
  }

  private static List<Long> ids(List<Section> sections) {
    return sections.stream().map(Section::group).toList();
  }

  private List<Long> admitted(BackupFile backup) {
    // A nightly job may replace the file, and the groups would then come from different backups.
    Restore.open(backup.path(), backup.id());
    List<Section> pending = pending(backup);
    Planner.Admission admission = driver.admit(pending);
    // A part of the groups may fit. Their real sizes then decide whether the host needs more space.
    Move blocked =
        !admission.groups().isEmpty() || pending.isEmpty()
            ? null
            : new Move(
                pending.get(0).group(),
                Optional.empty(),
                Optional.of(host.config.id()),
                Move.Cause.REPAIR,
                false,
                admission.obstacle().map(why -> "the group awaits its restore: " + why));
    driver.setRestoreObstacle(blocked);
    int max = host.config.environment().limit("restored groups", Integer.MAX_VALUE);
    return admission.groups().stream().limit(max).toList();
  }

  private Mono<Void> afterRound(BackupFile backup) {
    // The next round needs a measurement of the volume, and a report that has it.
    Mono<?> measured =
        Mono.delay(
            host.config.electionTimeout().multipliedBy(2),
            host.config.environment().scheduler(Environment.Pool.RAFT));
    return pending(backup).isEmpty()
        ? record(backup)
        : record(backup)
            .doOnSuccess(done -> reconciler.open())
            .then(measured)
            .then(requireRunning());
  }

  // An application that creates its groups at each start would otherwise create these empty.
  private Mono<Void> record(BackupFile backup) {
    return omit(backup.omitted(), CatalogCommand.newBuilder())
        .then(omit(backup.deleted(), CatalogCommand.newBuilder().setDeleted(true)))
        .then(omit(ids(backup.sections()), CatalogCommand.newBuilder().setRestoring(true)));
  }

  private Mono<Void> requireRunning() {
    return Mono.defer(
        () -> host.running.isStopping() ? Mono.error(host.notRunning()) : Mono.empty());
  }

  private Mono<Void> omit(List<Long> ids, CatalogCommand.Builder how) {
    CatalogCommand omit = how.setKind(CatalogCommand.Kind.OMIT).build();
    return Flux.fromIterable(ids)
        .filter(group -> reconciler.catalog.group(group) == null)
        .map(group -> reconciler.node().propose(omit.toBuilder().setGroup(group).build()))
        .flatMap(
            command -> command.retryWhen(reconciler.node().whileOverloaded()), ReplicaRuntime.PACE)
        .then();
  }

  private List<Section> pending(BackupFile backup) {
    return backup.sections().stream().filter(one -> reconciler.catalog.lacks(one.group())).toList();
  }

  private boolean isFree(long group) {
    GroupRecord existing = reconciler.catalog.group(group);
    return existing == null || existing.getClusterId() == 0;
  }

  // Following the catalog completes a restore that an earlier call has begun.
  private Mono<Long> foundIfLacking(long group, BackupFile backup) {
    return reconciler
        .follow(group)
        .then(Mono.just(group))
        .filter(reconciler.catalog::lacks)
        .delayUntil(lacking -> found(group, backup.path()));
  }

  private Mono<Void> found(long group, Path backup) {
    // This may complete an earlier restore that has failed, whose replica must not be overwritten.
    return reconciler
        .follow(group)
        .then(
            Mono.defer(
                () -> {
                  Arguments.check(
                      isFree(group), "group", group, "one that was never created, or was deleted");
                  GroupRecord free = reconciler.catalog.group(group);
                  return store.restore(group, backup, free == null ? 0 : free.getRevision());
                }))
        .then(Mono.fromSupplier(() -> store.replica(group)))
        .delayUntil(restored -> reconciler.follow(group))
        .flatMap(
            restored ->
                restored.isIn(reconciler.catalog.group(group))
                    ? Mono.empty()
                    : Mono.error(Reconciler.preceded(group)));
  }
}
