// Copyright 2026 The Raftwire Authors
// SPDX-License-Identifier: Apache-2.0
package io.raftwire.examples.journal;

import io.raftwire.MemberId;
import io.raftwire.PeerUrls;
import io.raftwire.raft.driver.ClusterChanges;
import io.raftwire.raft.driver.ClusterMembers;
import io.raftwire.raft.driver.DriverStoppedException;
import io.raftwire.raft.driver.RaftDriver;
import io.raftwire.raftpb.ConfChange;
import java.time.Duration;
import java.util.Optional;
import java.util.concurrent.TimeoutException;
import java.util.function.Predicate;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;
import reactor.core.publisher.Flux;
import reactor.core.publisher.Mono;

/**
 * The journal's policy for its members. Each change may be repeated, and returns the members once
 * they show it.
 */
final class Membership {

  private static final Logger log = LoggerFactory.getLogger(Membership.class);

  private static final Duration TIMEOUT = Duration.ofSeconds(10);

  private final RaftDriver raft;

  Membership(RaftDriver raft) {
    this.raft = raft;
  }

  /** Adds a learner, which no quorum needs, and waits until that has {@link #promote}d itself. */
  Mono<ClusterMembers> add(MemberId id, PeerUrls url) {
    String missing = "member %s is a learner, and votes once it runs at %s and has caught up";
    // Without the read, this member might not know yet that the other one is a voter.
    return raft.readIndex()
        .then(raft.members().next())
        .flatMap(members -> addIfAbsent(members, id, url))
        .timeout(TIMEOUT, timedOut("no leader has confirmed the change"))
        .then(
            when(members -> members.voters().contains(id))
                .timeout(TIMEOUT, timedOut(missing.formatted(id, url))));
  }

  private Mono<ClusterMembers> addIfAbsent(ClusterMembers members, MemberId id, PeerUrls url) {
    Optional<PeerUrls> known = members.urls(id);
    if (known.isEmpty() && members.voters().contains(id)) {
      return move(id, url); // A restored copy has no URL.
    } else if (known.isEmpty()) {
      return change(ClusterChanges.addLearner(id, url), now -> now.urls(id).isPresent());
    }
    // A further addLearner would demote a voter.
    return known.get().equals(url)
        ? Mono.just(members)
        : Mono.error(new IllegalArgumentException("member " + id + " has the URL " + known.get()));
  }

  Mono<ClusterMembers> move(MemberId id, PeerUrls url) {
    return change(ClusterChanges.update(id, url), now -> now.urls(id).equals(Optional.of(url)));
  }

  Mono<ClusterMembers> remove(MemberId id) {
    return change(ClusterChanges.remove(id), now -> now.isRemoved(id));
  }

  /**
   * Proposes this member's promotion whenever it is a learner and is ready, until the driver
   * terminates. The learner does that itself, because a follower cannot see another's progress.
   */
  Mono<Void> promote(MemberId self) {
    return raft.members()
        .switchMap(now -> now.learners().contains(self) ? promotions(self, now) : Flux.empty())
        .onErrorComplete(DriverStoppedException.class)
        .then();
  }

  // A proposal may be lost, so this repeats it until the members change.
  private Flux<Void> promotions(MemberId self, ClusterMembers members) {
    return Flux.interval(Duration.ZERO, Duration.ofMillis(500))
        .onBackpressureDrop()
        .filter(tick -> raft.isReady())
        .map(tick -> ClusterChanges.addVoter(self, members.urls(self).orElseThrow()))
        .concatMap(
            promotion ->
                raft.proposeConfChange(promotion)
                    .doOnError(e -> log.warn("this learner cannot vote yet: {}", e.getMessage()))
                    .onErrorComplete());
  }

  private Mono<ClusterMembers> change(ConfChange change, Predicate<ClusterMembers> done) {
    return raft.proposeConfChange(change)
        // Too few voters have responded in time. The request is valid, and may succeed later.
        .onErrorMap(IllegalStateException.class, e -> new TimeoutException(e.getMessage()))
        .then(when(done))
        .timeout(TIMEOUT, timedOut("no leader has confirmed the change"));
  }

  private static Mono<ClusterMembers> timedOut(String reason) {
    return Mono.error(() -> new TimeoutException(reason));
  }

  private Mono<ClusterMembers> when(Predicate<ClusterMembers> done) {
    return raft.members().filter(done).next();
  }
}
