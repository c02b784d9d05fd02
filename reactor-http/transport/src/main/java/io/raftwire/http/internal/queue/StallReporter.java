// Copyright 2026 The Raftwire Authors
// SPDX-License-Identifier: Apache-2.0
package io.raftwire.http.internal.queue;

import io.raftwire.http.config.RaftHttpConfig;
import io.raftwire.internal.TransportThreads;
import io.raftwire.internal.flow.InboundQueue.Stall;
import java.time.Duration;
import java.util.concurrent.TimeUnit;
import java.util.function.Consumer;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;
import reactor.core.Disposable;
import reactor.core.Disposables;

/** Records the stalls of an inbound queue, and warns of one that lacks a subscriber. */
public final class StallReporter implements Consumer<Stall> {

  private static final Logger log = LoggerFactory.getLogger(StallReporter.class);

  // An application that subscribes after the start, or that retries, deserves no warning.
  private static final long GRACE_SECONDS = 1;

  private final RaftHttpConfig config;
  private Stall current = Stall.NONE;
  private long sinceNanos;
  private Disposable warning = Disposables.disposed();

  /** Creates a reporter for a queue that is not stalled. */
  public StallReporter(RaftHttpConfig config) {
    this.config = config;
  }

  @Override
  public void accept(Stall next) {
    if (current == Stall.NONE) {
      sinceNanos = System.nanoTime();
      config.recorder().inboundStallBegan();
    } else if (next == Stall.NONE) {
      config.recorder().inboundStalled(Duration.ofNanos(System.nanoTime() - sinceNanos));
    }
    current = next;
    warning.dispose();
    if (next == Stall.NO_SUBSCRIBER) {
      warning = TransportThreads.TIMER.schedule(this::warn, GRACE_SECONDS, TimeUnit.SECONDS);
    }
  }

  private void warn() {
    log.warn(
        "{}: received messages are waiting, but inbound() has no subscriber (expected: one that"
            + " has not terminated or cancelled)",
        config.id());
  }
}
