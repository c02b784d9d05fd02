// Copyright 2026 The Raftwire Authors
// SPDX-License-Identifier: Apache-2.0
package io.raftwire.http.internal.remote;

import io.raftwire.LinkFailure;
import io.raftwire.MemberId;
import io.raftwire.PeerChannel;
import io.raftwire.PeerRecorder;
import io.raftwire.PeerRecorder.Direction;
import io.raftwire.TransportEvent;
import java.time.Duration;
import java.time.Instant;
import java.util.Optional;
import java.util.function.LongSupplier;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Tracks whether a peer is active, and since when. A peer is active while any of its four streams
 * is up, or otherwise as long as the last POST to it succeeded. A read timeout on the last inbound
 * stream overrides the outbound streams, which appear to be up for as long as the kernel's buffers
 * accept writes. Each transition produces one log line, one event and one recorder call. A peer
 * that is new, or that has shut down in an orderly way, causes a warning only if it stays inactive.
 */
public final class MemberStatus {

  private static final Logger log = LoggerFactory.getLogger(MemberStatus.class);

  // Members start, restart and learn of a new member at different times.
  private static final Duration GRACE = Duration.ofSeconds(30);

  private final MemberId local;
  private final MemberId peer;
  private final PeerRecorder recorder;
  private final EventBus events;
  private final LongSupplier nanoTime;

  // Guarded by this; updates are rare and short.
  private int streamsFromPeer;
  private int streamsToPeer;
  private boolean silent;
  private boolean postSucceeded;
  private boolean everInactive;
  private boolean warningDeferred;

  private volatile boolean inGrace = true;
  private volatile long graceDeadline;
  private volatile @Nullable Instant activeSince;
  private volatile Runnable whenActive = () -> {};

  /** Creates a status that is initially inactive, without reporting that. */
  public MemberStatus(MemberId local, MemberId peer, PeerRecorder recorder, EventBus events) {
    this(local, peer, recorder, events, System::nanoTime);
  }

  MemberStatus(
      MemberId local,
      MemberId peer,
      PeerRecorder recorder,
      EventBus events,
      LongSupplier nanoTime) {
    this.nanoTime = nanoTime;
    this.graceDeadline = nanoTime.getAsLong() + GRACE.toNanos();
    this.local = local;
    this.peer = peer;
    this.recorder = recorder;
    this.events = events;
  }

  /** Returns the time at which the peer became active, or empty if it is inactive. */
  public Optional<Instant> activeSince() {
    return Optional.ofNullable(activeSince);
  }

  /** Returns whether the peer is active. */
  public boolean active() {
    return activeSince != null;
  }

  /** Returns whether the peer is inactive after a failure, and not only because it is new. */
  public synchronized boolean hasFailed() {
    return everInactive && !active();
  }

  /** Returns whether the peer was added or has shut down recently, and has not connected since. */
  boolean mayBeAbsent() {
    return inGrace && nanoTime.getAsLong() - graceDeadline < 0;
  }

  /** Sets the listener that runs, on the detecting thread, each time the peer becomes active. */
  public void whenActive(Runnable listener) {
    whenActive = listener;
  }

  /** Records that a stream was established. */
  public void streamUp(PeerChannel channel, Direction direction) {
    boolean became;
    synchronized (this) {
      count(direction, 1);
      inGrace = false;
      silent = false;
      became = activate(channel);
    }
    if (became) {
      whenActive.run();
    }
  }

  /** Records that an established stream went down. */
  public synchronized void streamDown(Direction direction, LinkFailure cause) {
    count(direction, -1);
    // Only the end of a received stream shows that the peer has not crashed.
    if (cause.reason() == LinkFailure.Reason.LOCAL
        || (cause.reason() == LinkFailure.Reason.CLOSED_BY_PEER
            && direction == Direction.RECEIVE)) {
      graceDeadline = nanoTime.getAsLong() + GRACE.toNanos();
      inGrace = true;
    }
    if (streamsFromPeer == 0 && cause.reason() == LinkFailure.Reason.READ_IDLE) {
      silent = true;
    }
    if (silent || streamsFromPeer + streamsToPeer == 0) {
      postSucceeded = false;
      deactivate(cause);
    }
  }

  /** Records that a POST received the expected response. */
  public void postSucceeded(PeerChannel channel) {
    boolean became;
    synchronized (this) {
      postSucceeded = true;
      silent = false;
      became = activate(channel);
    }
    if (became) {
      whenActive.run();
    }
  }

  /** Records that a dial or a POST failed. */
  public synchronized void failed(LinkFailure cause) {
    if (cause.channel() == PeerChannel.PIPELINE || cause.channel() == PeerChannel.SNAPSHOT) {
      postSucceeded = false;
    }
    if (silent || (streamsFromPeer + streamsToPeer == 0 && !postSucceeded)) {
      deactivate(cause);
    }
  }

  private void count(Direction direction, int change) {
    if (direction == Direction.RECEIVE) {
      streamsFromPeer += change;
    } else {
      streamsToPeer += change;
    }
  }

  private boolean activate(PeerChannel channel) {
    if (activeSince != null) {
      return false;
    }
    activeSince = Instant.now();
    inGrace = false;
    warningDeferred = false;
    events.logLimiter().info(log, "{}: peer {} became active ({})", local, peer, channel.label());
    recorder.active();
    events.publish(new TransportEvent.PeerActive(peer, channel));
    return true;
  }

  private void deactivate(LinkFailure cause) {
    if (activeSince != null || !everInactive) {
      everInactive = true;
      boolean was = activeSince != null;
      activeSince = null;
      warningDeferred = isExpected(cause);
      if (warningDeferred) {
        String state = was ? "became inactive" : "is not active yet";
        events.logLimiter().info(log, "{}: peer {} {} ({})", local, peer, state, cause);
      } else {
        events
            .logLimiter()
            .warn(log, "{}: peer {} {} inactive ({})", local, peer, was ? "became" : "is", cause);
      }
      if (was) {
        recorder.inactive(cause);
      }
      events.publish(new TransportEvent.PeerInactive(peer, cause));
    } else if (warningDeferred && !isExpected(cause)) {
      warningDeferred = false;
      events.logLimiter().warn(log, "{}: peer {} is inactive ({})", local, peer, cause);
    }
  }

  private boolean isExpected(LinkFailure cause) {
    return mayBeAbsent()
        && switch (cause.reason()) {
          // A peer that does not know this member yet refuses its streams, and one that joins
          // restarts its listener.
          case CONNECT, REFUSED, CLOSED_BY_PEER, BROKEN, LOCAL -> true;
          default -> false;
        };
  }
}
