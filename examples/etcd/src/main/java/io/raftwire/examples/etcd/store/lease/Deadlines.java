// Copyright 2026 The Raftwire Authors
// SPDX-License-Identifier: Apache-2.0
package io.raftwire.examples.etcd.store.lease;

import io.raftwire.examples.etcd.etcdserverpb.LeaseCheckpoint;
import io.raftwire.examples.etcd.protocol.EtcdError;
import io.raftwire.examples.etcd.protocol.EtcdException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collection;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.function.LongSupplier;
import org.jspecify.annotations.Nullable;

/**
 * Tracks lease expiry times, which exist only on the leader. This class is passive: the leader
 * polls for {@linkplain #expired expired} leases and proposes their revocation. Thread-safe.
 */
public final class Deadlines {

  private static final int REVOKED_PER_SECOND = 1000;
  private static final int MAX_CHECKPOINT_BATCH = 1000;
  private static final long RETRY_INTERVAL = Duration.ofSeconds(3).toMillis();

  /** Shared with {@link Leases}; also the lock. */
  private final Map<Long, Lease> leases;

  private final LongSupplier clock;
  private boolean leader;
  private long checkpointInterval;

  Deadlines(Map<Long, Lease> leases, LongSupplier clock) {
    this.leases = leases;
    this.clock = clock;
  }

  /**
   * Starts tracking expiry when this member becomes leader. Every lease is refreshed, because
   * clients could not renew it while there was no leader.
   *
   * @param extension added to each lease's remaining TTL to compensate for the election
   * @param checkpointInterval the time between {@linkplain #checkpoints checkpoints}; zero for none
   */
  public void promote(Duration extension, Duration checkpointInterval) {
    synchronized (leases) {
      this.checkpointInterval = checkpointInterval.toMillis();
      leader = true;
      for (Lease lease : leases.values()) {
        restart(lease, extension.toMillis());
        checkpointed(lease);
      }
      if (leases.size() >= REVOKED_PER_SECOND) {
        spread(extension.toMillis());
      }
    }
  }

  /** Extends leases so that fewer expire per second than the revocation rate allows. */
  private void spread(long extension) {
    int maxPerSecond = REVOKED_PER_SECOND * 3 / 4;
    long from = 0;
    long to = Long.MIN_VALUE;
    int expiring = 0;
    for (Lease lease : sorted(leases.values())) {
      if (lease.deadline > to) {
        from = lease.deadline;
        to = from + 1000;
        expiring = 0;
      }
      expiring++;
      if (expiring > maxPerSecond) {
        long delay = 1000L * expiring / maxPerSecond - (lease.deadline - from);
        to = from + delay;
        restart(lease, extension + delay);
      }
    }
  }

  /** Stops tracking expiry when this member loses leadership. */
  public void demote() {
    synchronized (leases) {
      leader = false;
      for (Lease lease : leases.values()) {
        lease.expireAt(Lease.NEVER);
        lease.nextCheckpoint = Lease.NEVER;
      }
    }
  }

  /**
   * Renews a lease. If it has a {@linkplain LeaseInfo#checkpoint() checkpoint}, the caller must
   * first propose a checkpoint of 0; otherwise the lease is renewed only for the checkpointed TTL.
   *
   * @return the granted TTL in seconds
   * @throws EtcdException if the lease does not exist, has expired and awaits revocation, or this
   *     member is not the leader
   */
  public long renew(long id) {
    synchronized (leases) {
      if (!leader) {
        throw new EtcdException(EtcdError.NOT_LEADER);
      }
      Lease lease = leases.get(id);
      if (lease == null || lease.deadline <= clock.getAsLong()) {
        throw new EtcdException(EtcdError.LEASE_NOT_FOUND);
      }
      restart(lease, 0);
      return lease.ttl;
    }
  }

  /**
   * Returns the expired leases whose revocation the leader should propose; none on other members.
   * Intended to be polled twice a second. A lease that is not revoked is returned again after 3
   * seconds.
   */
  public List<Long> expired() {
    synchronized (leases) {
      long now = clock.getAsLong();
      List<Long> expired = new ArrayList<>();
      for (Lease lease : leases.values()) {
        if (lease.nextExpiryReport <= now && expired.size() < REVOKED_PER_SECOND / 2) {
          lease.nextExpiryReport = now + RETRY_INTERVAL;
          expired.add(lease.id);
        }
      }
      return expired;
    }
  }

  /**
   * Returns the checkpoints that the leader should propose. A lease with more than one interval
   * remaining is checkpointed once per interval. A checkpoint that is not applied within 3 seconds
   * is returned again.
   */
  public List<LeaseCheckpoint> checkpoints() {
    synchronized (leases) {
      long now = clock.getAsLong();
      List<LeaseCheckpoint> due = new ArrayList<>();
      for (Lease lease : leases.values()) {
        if (lease.nextCheckpoint <= now && due.size() < MAX_CHECKPOINT_BATCH) {
          long left = (lease.deadline - now + 999) / 1000;
          if (left <= 0 || left >= lease.ttl) {
            checkpointed(lease); // No checkpoint is needed in this interval.
          } else {
            lease.nextCheckpoint = now + RETRY_INTERVAL;
            due.add(LeaseCheckpoint.newBuilder().setID(lease.id).setRemainingTTL(left).build());
          }
        }
      }
      return due;
    }
  }

  /** Returns the current state of a lease, or null if it does not exist. */
  public @Nullable LeaseInfo get(long id) {
    synchronized (leases) {
      Lease lease = leases.get(id);
      return lease == null ? null : lease.info(clock.getAsLong());
    }
  }

  /** Returns the IDs of all leases, ordered by expiry time. */
  public List<Long> ids() {
    synchronized (leases) {
      return sorted(leases.values()).stream().map(lease -> lease.id).toList();
    }
  }

  private static List<Lease> sorted(Collection<Lease> leases) {
    return leases.stream().sorted(Comparator.comparingLong(lease -> lease.deadline)).toList();
  }

  /** Starts tracking a newly granted lease, if this member is the leader. */
  void granted(Lease lease) {
    if (leader) {
      restart(lease, 0);
      checkpointed(lease);
    }
  }

  /** Schedules a lease's next checkpoint. */
  void checkpointed(Lease lease) {
    lease.nextCheckpoint =
        leader && checkpointInterval > 0 && lease.secondsLeft() * 1000 > checkpointInterval
            ? clock.getAsLong() + checkpointInterval
            : Lease.NEVER;
  }

  private void restart(Lease lease, long extension) {
    lease.expireAt(clock.getAsLong() + extension + lease.secondsLeft() * 1000);
  }
}
