// Copyright 2026 The Raftwire Authors
// SPDX-License-Identifier: Apache-2.0
package io.raftwire.raft.client.internal;

import io.raftwire.group.GroupRequest.Feed;
import io.raftwire.group.GroupResponse;
import io.raftwire.group.GroupResponse.Status;
import java.util.List;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * Where a routed feed continues: after its last page, at a process that has that position. The
 * processes keep different amounts of history, so a position is gone only once all of them lack it.
 * It is changed under the lock of its call, and may be read from any thread.
 */
final class FeedRoute {

  private volatile Feed request;
  // The processes that cannot serve the next page, and why not.
  private volatile List<Destination> lacking = List.of();
  private volatile @Nullable GroupResponse lack;

  FeedRoute(Feed request) {
    this.request = request;
  }

  /** Returns the request of the next attempt. */
  Feed request() {
    return request;
  }

  void passed(GroupResponse page) {
    request = new Feed(request.head(), page.position() + 1);
    lacking = List.of();
    lack = null;
  }

  /** Notes the failure of an attempt, and returns whether its process lacks the position. */
  boolean failed(Destination at, GroupResponse failure) {
    Status status = failure.status();
    if (status == Status.COMPACTED || status == Status.REJECTED) {
      lacking = Stream.concat(lacking.stream(), Stream.of(at)).toList();
      // A subscriber can recover from a position that is gone, but not from an old release.
      lack = lack == null || status == Status.COMPACTED ? failure : lack;
      return true;
    }
    // Some replicas that this process knows lack the position, and it cannot ask the others.
    lack = failure.position() == 0 ? lack : failure.withStatus(Status.COMPACTED);
    return false;
  }

  boolean isLacking(Destination process) {
    return lacking.contains(process);
  }

  /** Returns whether any process lacks the position. */
  boolean isLacking() {
    return !lacking.isEmpty();
  }

  /**
   * Returns why the feed fails, or null if no process has lacked its position.
   *
   * @param certain false while a process that is down or not ready may still have the position
   */
  @Nullable GroupResponse failure(boolean certain) {
    GroupResponse cause = lack;
    return cause == null || certain ? cause : cause.withStatus(Status.NO_LEADER);
  }
}
