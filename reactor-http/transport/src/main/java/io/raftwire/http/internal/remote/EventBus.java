// Copyright 2026 The Raftwire Authors
// SPDX-License-Identifier: Apache-2.0
package io.raftwire.http.internal.remote;

import io.raftwire.TransportEvent;
import io.raftwire.TransportEvent.MessagesDropped;
import io.raftwire.TransportEvent.PeerActive;
import io.raftwire.TransportEvent.PeerInactive;
import io.raftwire.internal.IsolatedSubscriber;
import io.raftwire.internal.LogLimiter;
import io.raftwire.internal.TransportThreads;
import java.util.AbstractQueue;
import java.util.Iterator;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import org.jspecify.annotations.Nullable;
import reactor.core.publisher.Flux;
import reactor.core.publisher.Sinks;

/**
 * Delivers events from any thread to any number of subscribers without ever blocking the publisher.
 * Each subscriber has a queue that merges events of the same kind for the same peer, so the queue
 * is bounded and never has to evict an event.
 */
public final class EventBus {

  private final LogLimiter logLimiter = new LogLimiter(50, LogLimiter.INTERVAL, System::nanoTime);

  private final Set<Sinks.Many<TransportEvent>> subscribers = ConcurrentHashMap.newKeySet();
  private boolean completed;
  private volatile boolean stopping;
  private volatile boolean failed;
  private long droppedAtStop;

  /** Publishes an event. */
  public synchronized void publish(TransportEvent event) {
    if (stopping && event instanceof MessagesDropped dropped) {
      droppedAtStop += dropped.messages();
    }
    subscribers.forEach(subscriber -> subscriber.tryEmitNext(event));
  }

  /** Notes that the transport has begun to stop. */
  public void markStopping() {
    stopping = true;
  }

  /** Notes that the transport's owner has failed, so that its stop is not a planned one. */
  public void markFailed() {
    failed = true;
  }

  boolean hasFailed() {
    return failed;
  }

  boolean isStopping() {
    return stopping;
  }

  /**
   * Completes the flux of every current and future subscriber.
   *
   * @return the number of messages that were reported as dropped since {@link #markStopping}
   */
  public synchronized long complete() {
    completed = true;
    subscribers.forEach(Sinks.Many::tryEmitComplete);
    return droppedAtStop;
  }

  /** Returns the events published after subscription, emitted on a worker thread. */
  public Flux<TransportEvent> events() {
    return Flux.defer(
        () -> {
          Sinks.Many<TransportEvent> subscriber =
              Sinks.many().unicast().onBackpressureBuffer(new MergingQueue());
          add(subscriber);
          Flux<TransportEvent> events =
              subscriber
                  .asFlux()
                  .publishOn(TransportThreads.WORKERS, 1)
                  .doFinally(signal -> subscribers.remove(subscriber));
          return IsolatedSubscriber.protect(events, IsolatedSubscriber.LOG);
        });
  }

  private synchronized void add(Sinks.Many<TransportEvent> subscriber) {
    subscribers.add(subscriber);
    if (completed) {
      subscriber.tryEmitComplete();
    }
  }

  /** The pending events of one subscriber: the latest per kind and peer, oldest first. */
  private static final class MergingQueue extends AbstractQueue<TransportEvent> {

    private final Map<Object, TransportEvent> pending = new LinkedHashMap<>();

    @Override
    public synchronized boolean offer(TransportEvent event) {
      Object kind = kind(event);
      TransportEvent before = pending.remove(kind);
      pending.put(kind, before == null ? event : merge(before, event));
      return true;
    }

    private static Object kind(TransportEvent event) {
      if (event instanceof MessagesDropped dropped) {
        return List.of(event.peer(), dropped.channel(), dropped.reason());
      }
      // A peer's current status supersedes its previous one.
      boolean status = event instanceof PeerActive || event instanceof PeerInactive;
      return List.of(event.peer(), status ? PeerActive.class : event.getClass());
    }

    private static TransportEvent merge(TransportEvent before, TransportEvent event) {
      return before instanceof MessagesDropped some && event instanceof MessagesDropped more
          ? new MessagesDropped(
              more.peer(),
              more.channel(),
              more.reason(),
              some.messages() + more.messages(),
              some.bytes() + more.bytes())
          : event;
    }

    @Override
    public synchronized @Nullable TransportEvent poll() {
      Iterator<TransportEvent> oldest = pending.values().iterator();
      if (!oldest.hasNext()) {
        return null;
      }
      TransportEvent event = oldest.next();
      oldest.remove();
      return event;
    }

    @Override
    public synchronized @Nullable TransportEvent peek() {
      return pending.isEmpty() ? null : pending.values().iterator().next();
    }

    @Override
    public synchronized int size() {
      return pending.size();
    }

    @Override
    public Iterator<TransportEvent> iterator() {
      throw new UnsupportedOperationException("this queue does not support iteration");
    }
  }

  /** Returns the limit on the log lines about these events, which remote clients can cause. */
  public LogLimiter logLimiter() {
    return logLimiter;
  }
}
