// Copyright 2026 The Raftwire Authors
// SPDX-License-Identifier: Apache-2.0
package io.raftwire.raft.client.internal;

import io.raftwire.PeerUrl;
import io.raftwire.group.GroupRequest;
import io.raftwire.group.GroupResponse;
import io.raftwire.group.GroupResponse.Status;
import io.raftwire.group.GroupService;
import java.util.concurrent.TimeUnit;
import java.util.random.RandomGenerator;
import org.jspecify.annotations.Nullable;
import reactor.core.publisher.Flux;
import reactor.core.publisher.Mono;
import reactor.core.scheduler.Scheduler;

/**
 * What a {@link RequestRouter} knows about the process at a URL. Only a ping or a broken connection
 * changes that, and never the response to a request. All requests share one ping at a time and its
 * backoff, so their number does not determine the rate of connection attempts. Thread-safe.
 */
final class Destination {

  private static final GroupRequest PING = new GroupRequest.Ping(GroupRequest.Head.of(0));

  // The backoff starts at the ping interval divided by two to this power.
  private static final int DOUBLINGS = 4;

  final PeerUrl url;

  private final GroupService service;
  private final Scheduler clock;
  private final RandomGenerator random;
  private final long intervalNanos;
  private final Runnable onChange;
  private volatile @Nullable GroupResponse state;

  // Guarded by this.
  private boolean pinging;
  private int failures;
  private long updatedAt;
  // When the last ping that has a response was sent.
  private long askedAt;
  private long backoffNanos;

  /**
   * Creates an endpoint.
   *
   * @param live whether the process is known to be up, so that requests need not wait for a ping
   * @param onChange is called after a ping has changed the state
   */
  Destination(
      PeerUrl url,
      boolean live,
      GroupService service,
      Scheduler clock,
      RandomGenerator random,
      long intervalNanos,
      Runnable onChange) {
    this.url = url;
    this.service = service;
    this.clock = clock;
    this.random = random;
    this.intervalNanos = intervalNanos;
    this.onChange = onChange;
    this.state = live ? GroupResponse.ok(null) : null;
    this.updatedAt = now();
  }

  /**
   * Returns the response to the last ping, or the failure of the connection. Null before either.
   */
  @Nullable GroupResponse state() {
    return state;
  }

  /** Returns whether the {@link #state} has a status. */
  boolean is(Status status) {
    GroupResponse last = state;
    return last != null && last.status() == status;
  }

  /** Returns whether a ping has shown after a given time that the process has no leader. */
  synchronized boolean isCutOffAfter(long nanos) {
    return is(Status.NO_LEADER) && updatedAt - nanos >= 0;
  }

  /** Returns whether a ping that was sent after a given time has resulted in a status. */
  synchronized boolean isConfirmed(Status status, long nanos) {
    return is(status) && askedAt - nanos >= 0;
  }

  /** Sends a ping, unless one is pending, or the last one is within the backoff or a given age. */
  void ping(long minAgeNanos) {
    synchronized (this) {
      if (pinging || now() - updatedAt < Math.max(minAgeNanos, backoffNanos)) {
        return;
      }
      pinging = true;
    }
    long sentAt = now();
    Flux.defer(() -> service.exchange(PING))
        .single()
        .onErrorResume(cause -> Mono.just(broken(cause)))
        .subscribe(
            response -> {
              boolean changed = !is(response.status());
              synchronized (this) {
                pinging = false;
                askedAt = sentAt;
                update(response);
              }
              if (changed) {
                onChange.run();
              }
            });
  }

  /** Notes that the connection has failed, and returns the outcome of a request that was on it. */
  synchronized GroupResponse fail(Throwable cause) {
    GroupResponse failure = broken(cause);
    // Each request of the connection reports the same failure.
    if (!is(failure.status())) {
      update(failure);
    }
    return failure;
  }

  private static GroupResponse broken(Throwable cause) {
    return GroupResponse.failure(Status.NOT_RUNNING, true, "has failed: " + cause.getMessage());
  }

  private void update(GroupResponse response) {
    state = response;
    updatedAt = now();
    failures = response.isOk() ? 0 : Math.min(DOUBLINGS, failures + 1);
    long max = intervalNanos >> (DOUBLINGS - failures);
    // Without jitter, all clients of a host that has restarted would connect at the same time.
    backoffNanos = max - random.nextLong(max / 2 + 1);
  }

  private long now() {
    return clock.now(TimeUnit.NANOSECONDS);
  }
}
