// Copyright 2026 The Raftwire Authors
// SPDX-License-Identifier: Apache-2.0
package io.raftwire.examples.learner.cluster;

import io.raftwire.MemberId;
import io.raftwire.PeerUrls;
import io.raftwire.examples.etcd.etcdserverpb.Member;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Adds a data directory's learner to the cluster, updates it and removes it. All methods block. */
public final class Enrolment {

  /** The default of etcd's {@code --max-learners}. */
  public static final int DEFAULT_MAX_LEARNERS = 1;

  private static final Logger log = LoggerFactory.getLogger(Enrolment.class);

  // A cluster that has just started, or lost a member, rejects new members for 5 s.
  private static final Duration JOIN_TIMEOUT = Duration.ofSeconds(30);
  private static final Duration RETRY_DELAY = Duration.ofSeconds(1);

  private final EtcdApi api;
  private final Path dataDir;

  /** Creates an enrolment for one data directory. */
  public Enrolment(EtcdApi api, Path dataDir) {
    this.api = api;
    this.dataDir = dataDir;
  }

  /**
   * Adds the learner to the cluster unless it is already a member, and returns its identity. An
   * existing member keeps its previous URLs until {@link #move} is called.
   *
   * @param urls the peer URLs to advertise to the members
   */
  public Identity join(PeerUrls urls) {
    return join(urls, DEFAULT_MAX_LEARNERS);
  }

  /**
   * Like {@link #join(PeerUrls)}, for a cluster with a non-default learner limit.
   *
   * @param maxLearners etcd's flag {@code --max-learners}
   */
  public Identity join(PeerUrls urls, int maxLearners) {
    Optional<Identity> known = Identity.read(dataDir);
    if (known.isPresent() && known.get().state() == Identity.State.LEFT) {
      throw new ClusterException(
          "data directory: %s belongs to member %s, which has left its cluster (expected: another one, or an empty one)"
              .formatted(dataDir, known.get().memberId()));
    }
    if (known.isPresent() && known.get().state() == Identity.State.MEMBER) {
      return known.get();
    }
    boolean interrupted = known.isPresent() && known.get().urls().equals(urls);
    long index = api.raftIndex();
    Optional<Member> self = interrupted ? find(urls) : Optional.empty();
    Identity.joining(urls).write(dataDir);
    EtcdApi.Added added =
        self.isPresent()
            ? new EtcdApi.Added(MemberId.of(self.get().getID()), api.list())
            : add(urls, maxLearners);
    KnownMembers.of(added.cluster().members(), index).write(dataDir);
    log.info("joined cluster {} as learner {}", added.cluster().id(), added.id());
    return new Identity(Identity.State.MEMBER, added.id(), added.cluster().id(), urls)
        .write(dataDir);
  }

  /** Updates the learner's peer URLs in the cluster if they have changed. */
  public void move(PeerUrls urls) {
    Identity known = Identity.read(dataDir).orElseThrow();
    if (!known.urls().equals(urls)) {
      log.info("moving from {} to {}", known.urls(), urls);
      api.move(known.memberId(), urls);
      known.with(urls).write(dataDir);
    }
  }

  private Optional<Member> find(PeerUrls urls) {
    return api.list().members().stream()
        .filter(member -> member.getIsLearner() && member.getName().isEmpty())
        .filter(member -> KnownMembers.dialableUrls(member).map(urls::equals).orElse(false))
        .findFirst();
  }

  /**
   * Fails if the learner limit is reached. The members would reject the extra learner, but the
   * request would remain in their log. If they accepted it, their limit would differ from this
   * learner's, which then could not determine which additions they reject.
   */
  private void requireLearnerCapacity(int maxLearners) {
    long learners = api.list().members().stream().filter(Member::getIsLearner).count();
    if (learners >= maxLearners) {
      throw new ClusterException(
          "learners in the cluster: %d (expected: less than %d; remove one with etcdctl member remove,"
                  .formatted(learners, maxLearners)
              + " or pass the members' --max-learners here too)");
    }
  }

  private EtcdApi.Added add(PeerUrls urls, int maxLearners) {
    long deadline = System.nanoTime() + JOIN_TIMEOUT.toNanos();
    while (true) {
      try {
        requireLearnerCapacity(maxLearners);
        return api.addLearner(urls);
      } catch (ClusterException e) {
        if (!isTransient(e) || System.nanoTime() - deadline > 0) {
          throw new ClusterException(hint(e, urls), e);
        }
        log.info("waiting to be added: {}", e.getMessage());
      }
      pause();
    }
  }

  private static boolean isTransient(ClusterException failure) {
    String message = String.valueOf(failure.getMessage());
    return List.of("unhealthy cluster", "no leader", "timed out", "leader changed", "not enough")
        .stream()
        .anyMatch(message::contains);
  }

  private static String hint(ClusterException refusal, PeerUrls urls) {
    String message = String.valueOf(refusal.getMessage());
    if (message.contains("too many learner")) {
      return message + " (expected: a free learner slot; see etcd's --max-learners, 1 by default)";
    }
    if (message.contains("Peer URLs already exists") || message.contains("peerURL exists")) {
      return message
          + ": "
          + urls
          + " (expected: URLs no member has; if it is this learner without its data directory,"
          + " remove it first: etcdctl member remove)";
    }
    return message;
  }

  private static void pause() {
    try {
      Thread.sleep(RETRY_DELAY.toMillis());
    } catch (InterruptedException e) {
      Thread.currentThread().interrupt();
      throw new ClusterException("interrupted while joining", e);
    }
  }

  /** Removes the data directory's member from the cluster. */
  public Identity leave() {
    Identity identity =
        Identity.read(dataDir)
            .filter(known -> known.state() != Identity.State.JOINING)
            .orElseThrow(
                () ->
                    new ClusterException(
                        "data directory: "
                            + dataDir
                            + " (expected: that of a learner that has joined)"));
    if (identity.state() == Identity.State.MEMBER) {
      try {
        api.remove(identity.memberId());
      } catch (ClusterException e) {
        if (!String.valueOf(e.getMessage()).contains("member not found")) {
          throw e;
        }
        log.info("member {} was already removed", identity.memberId());
      }
    }
    return identity.with(Identity.State.LEFT).write(dataDir);
  }
}
