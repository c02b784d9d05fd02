// Copyright 2026 The Raftwire Authors
// SPDX-License-Identifier: Apache-2.0
package io.raftwire.raft.internal.driver;

import static java.util.Objects.requireNonNull;

import io.raftwire.MemberId;
import io.raftwire.Raft;
import io.raftwire.Raft.SnapshotStatus;
import io.raftwire.SendOutcome;
import io.raftwire.internal.LogLimiter;
import io.raftwire.raft.driver.ClusterMembers;
import io.raftwire.raft.driver.RaftDriver;
import io.raftwire.raftpb.Message;
import io.raftwire.raftpb.MessageType;
import io.raftwire.raftpb.Snapshot;
import java.nio.file.Path;
import java.util.Optional;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;
import reactor.core.publisher.Mono;

/** A driver as its transport sees it. Thread-safe. */
public final class DriverCallbacks implements Raft {

  private static final Logger log = LoggerFactory.getLogger(RaftDriver.class);

  private final MemberId id;
  private final DriverLifecycle lifecycle;
  private final DriverRequests requests;
  private final LogLimiter unknownPeers = new LogLimiter();

  public DriverCallbacks(DriverLifecycle lifecycle, DriverRequests requests) {
    this.id = lifecycle.settings.id();
    this.lifecycle = lifecycle;
    this.requests = requests;
  }

  @Override
  public Mono<Void> process(Message message) {
    if (requireNonNull(message, "message").getType() == MessageType.MsgProp) {
      long bytes = message.getEntriesList().stream().mapToLong(e -> e.getData().size()).sum();
      return requests.enqueue(Runnable::run, Math.max(1, bytes), message);
    }
    return lifecycle.request(
        Runnable::run,
        (loop, requester) -> {
          if (loop.step(message)) {
            requester.success(null);
          } else {
            requester.error(
                new IllegalArgumentException("the " + message.getType() + " is malformed"));
          }
        });
  }

  @Override
  public boolean isIdRemoved(MemberId member) {
    // Voters that do not know of the removal may need that member's vote. They learn of it from
    // another voter's pre-vote, but never from a learner.
    ClusterMembers known = lifecycle.transport.members();
    return known.isRemoved(member) && known.voters().contains(id);
  }

  @Override
  public Optional<Path> snapshotFile(Snapshot snapshot) {
    return lifecycle.settings.snapshotFile(snapshot);
  }

  @Override
  public void reportDropped(Message message, SendOutcome reason) {
    MessageType type = message.getType();
    // The founding member needs the votes of members that know no URL yet.
    if (reason == SendOutcome.UNKNOWN_PEER
        && (type == MessageType.MsgHeartbeatResp || type == MessageType.MsgPreVoteResp)) {
      unknownPeers.warn(
          log,
          "{}: cannot respond to member {}, whose URL is unknown. Set advertisedUrls on that"
              + " member's transport, or call addPeer on this one",
          id,
          MemberId.of(message.getTo()));
    }
    lifecycle.report(loop -> loop.reportDropped(message));
  }

  @Override
  public void reportUnreachable(MemberId member) {
    lifecycle.report(loop -> loop.reportUnreachable(member.value()));
  }

  @Override
  public void reportSnapshot(MemberId member, SnapshotStatus status) {
    lifecycle.report(loop -> loop.reportSnapshot(member.value(), status == SnapshotStatus.FINISH));
  }

  @Override
  public void reportError(Throwable cause) {
    lifecycle.fail(requireNonNull(cause, "cause"));
  }
}
