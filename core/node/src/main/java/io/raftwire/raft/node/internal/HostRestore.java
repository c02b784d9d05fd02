// Copyright 2026 The Raftwire Authors
// SPDX-License-Identifier: Apache-2.0
package io.raftwire.raft.node.internal;

import io.raftwire.raft.client.RequestException;
import io.raftwire.raft.node.Move;
import io.raftwire.raft.node.RaftHost;
import io.raftwire.raft.node.internal.placement.Planner;
import io.raftwire.raft.node.internal.proto.CatalogCommand;
import io.raftwire.raft.node.internal.proto.GroupRecord;
import io.raftwire.raft.node.internal.startup.GroupStore;
import io.raftwire.raft.node.internal.startup.Restore;
import io.raftwire.raft.node.internal.support.Arguments;
import io.raftwire.raft.node.spi.Environment;
import io.raftwire.raft.storage.snapshot.BackupFile;
import io.raftwire.raft.storage.snapshot.BackupFile.Section;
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
    Host host,
    GroupStore store,
    GroupRegistry groups,
    Reconciler reconciler,
    PlacementDriver driver) {

  private static final Logger log = LoggerFactory.getLogger(RaftHost.class);

  /** Founds one group that does not exist, if it fits. Only within {@code serially}. */
  Mono<Void> one(long group, Path backup) {
    return host.onIoThread(
            () ->
                driver.admit(
                    Restore.open(backup).sections().stream()
                        .filter(section -> section.group() == group && lacks(section))
                        .toList()))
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
        .thenMany(inRounds(backup, group -> foundIfLacking(group, backup)))
        .collect(TreeSet::new, Set::add);
  }

  /** Restores the backup with which this host has founded its cluster, if it has. */
  Mono<Void> placed() {
    // The file stays until all of its groups have started, so that a start after a crash continues.
    return store.foundingBackup().flatMap(this::placed).then(Mono.defer(store::deletePlaced));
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
    return inRounds(backup, group -> foundIfLacking(group, backup).then(install(group)))
        .retryWhen(reconciler.untilStopped())
        .then();
  }

  // A replica reads the backup at its first start, which a crash may have prevented.
  private Mono<Long> install(long group) {
    return Mono.just(group).filter(store::needsBackup).delayUntil(id -> groups.start(id, false));
  }

  /** Runs a step for each group of a backup as soon as the group fits, and again at the end. */
  private Flux<Long> inRounds(BackupFile backup, Function<Long, Mono<Long>> step) {
    Function<List<Section>, Flux<Long>> run =
        sections ->
            Flux.fromIterable(sections)
                .map(Section::group)
                .flatMap(group -> groups.serially(group, () -> step.apply(group)), Host.PACE);
    Flux<Long> round =
        host.onIoThread(() -> admitted(backup))
            .flatMapMany(run)
            .concatWith(Mono.defer(() -> afterRound(backup)).then(Mono.empty()));
    // The last pass completes the groups that an earlier attempt has begun.
    return round
        .repeat(() -> !pending(backup).isEmpty())
        .concatWith(run.apply(backup.sections()))
        .doFinally(signal -> driver.setRestoreObstacle(null));
  }

  private List<Section> admitted(BackupFile backup) {
    List<Section> pending = pending(backup);
    Planner.Admission admission = driver.admit(pending);
    // A part of the groups may fit. Their real sizes then decide whether the host needs more space.
    Move blocked =
        admission.count() > 0 || pending.isEmpty()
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
    return pending.subList(0, Math.min(max, admission.count()));
  }

  // An application that creates its groups at each start would otherwise create the others empty.
  private Mono<Void> afterRound(BackupFile backup) {
    List<Long> pending = pending(backup).stream().map(Section::group).toList();
    Mono<Void> recorded =
        omit(backup.omitted(), CatalogCommand.newBuilder())
            .then(omit(backup.deleted(), CatalogCommand.newBuilder().setDeleted(true)))
            .then(omit(pending, CatalogCommand.newBuilder().setRestoring(true)));
    // The next round needs a measurement of the volume, and a report that has it.
    Mono<?> measured =
        Mono.delay(
            host.config.electionTimeout().multipliedBy(2),
            host.config.environment().scheduler(Environment.Pool.RAFT));
    return pending.isEmpty()
        ? recorded
        : recorded.doOnSuccess(done -> reconciler.open()).then(measured).then(requireRunning());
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
        .flatMap(command -> command.retryWhen(reconciler.node().whileOverloaded()), Host.PACE)
        .then();
  }

  private List<Section> pending(BackupFile backup) {
    return backup.sections().stream().filter(this::lacks).toList();
  }

  private boolean lacks(Section section) {
    return reconciler.catalog.lacks(section.group());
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
                  GroupRecord existing = reconciler.catalog.group(group);
                  Arguments.check(
                      existing == null || existing.getClusterId() == 0,
                      "group",
                      group,
                      "one that was never created, or was deleted");
                  return store.restore(group, backup);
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
