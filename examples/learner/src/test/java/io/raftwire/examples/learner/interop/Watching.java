// Copyright 2026 The Raftwire Authors
// SPDX-License-Identifier: Apache-2.0
package io.raftwire.examples.learner.interop;

import static org.awaitility.Awaitility.await;

import com.google.protobuf.ByteString;
import io.raftwire.examples.etcd.etcdserverpb.WatchCreateRequest;
import io.raftwire.examples.etcd.etcdserverpb.WatchRequest;
import io.raftwire.examples.etcd.etcdserverpb.WatchResponse;
import io.raftwire.examples.etcd.mvccpb.Event;
import io.raftwire.examples.etcd.rpc.client.GrpcClient;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.CopyOnWriteArrayList;
import reactor.core.Disposable;
import reactor.core.publisher.Flux;

/** Records the responses of a watch on all keys. */
final class Watching implements AutoCloseable {

  private static final ByteString ALL = ByteString.copyFrom(new byte[1]);

  private final List<WatchResponse> responses = new CopyOnWriteArrayList<>();
  private final Map<Long, Long> seen = new ConcurrentHashMap<>();
  private final Disposable watch;
  private volatile Throwable failure;

  /** Watches from a revision on. */
  Watching(GrpcClient client, long from) {
    WatchCreateRequest create =
        WatchCreateRequest.newBuilder().setKey(ALL).setRangeEnd(ALL).setStartRevision(from).build();
    watch =
        client
            .call(
                "etcdserverpb.Watch/Watch",
                WatchResponse.getDefaultInstance(),
                Flux.just(WatchRequest.newBuilder().setCreateRequest(create).build())
                    .concatWith(Flux.never()))
            .subscribe(this::add, e -> failure = e);
  }

  private void add(WatchResponse response) {
    response
        .getEventsList()
        .forEach(event -> seen.put(event.getKv().getModRevision(), System.nanoTime()));
    responses.add(response);
  }

  /** Returns the maximum delay with which this watch saw an event, relative to the other. */
  Duration maxDelay(Watching other) {
    return seen.entrySet().stream()
        .filter(event -> other.seen.containsKey(event.getKey()))
        .map(event -> Duration.ofNanos(event.getValue() - other.seen.get(event.getKey())))
        .max(Comparator.naturalOrder())
        .orElse(Duration.ZERO);
  }

  /** Waits until the watch is created. */
  Watching created(Duration atMost) {
    await().atMost(atMost).until(() -> failure != null || !responses.isEmpty());
    return this;
  }

  /** Returns all events up to a revision, which must itself have an event. */
  List<Event> upTo(long revision, Duration atMost) {
    await()
        .alias("events up to revision " + revision)
        .atMost(atMost)
        .failFast(this::check)
        .until(() -> last() >= revision);
    return events().stream().filter(event -> event.getKv().getModRevision() <= revision).toList();
  }

  private void check() {
    if (failure != null || responses.stream().anyMatch(WatchResponse::getCanceled)) {
      throw new AssertionError(
          "the watch terminated: " + responses.get(responses.size() - 1), failure);
    }
  }

  private long last() {
    List<Event> events = events();
    return events.isEmpty() ? 0 : events.get(events.size() - 1).getKv().getModRevision();
  }

  private List<Event> events() {
    List<Event> events = new ArrayList<>();
    responses.forEach(response -> events.addAll(response.getEventsList()));
    return events;
  }

  @Override
  public void close() {
    watch.dispose();
  }
}
