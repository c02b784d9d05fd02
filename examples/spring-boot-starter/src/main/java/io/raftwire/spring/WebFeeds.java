// Copyright 2026 The Raftwire Authors
// SPDX-License-Identifier: Apache-2.0
package io.raftwire.spring;

import static java.nio.charset.StandardCharsets.UTF_8;
import static java.util.stream.Collectors.joining;

import io.raftwire.raft.CompactedException;
import io.raftwire.raft.client.RequestException;
import io.raftwire.raft.client.RequestException.Reason;
import io.raftwire.spring.FeedResponse.Event;
import java.time.Duration;
import java.util.Comparator;
import java.util.HashSet;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.function.Function;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import org.springframework.http.HttpStatus;
import org.springframework.web.server.ResponseStatusException;
import reactor.core.publisher.Flux;
import reactor.core.publisher.Mono;
import reactor.core.publisher.Signal;
import reactor.core.publisher.Sinks;
import tools.jackson.databind.json.JsonMapper;

/**
 * Turns each {@link FeedResponse} into the text of its Server-Sent Events, for either web stack. At
 * the limit of subscribers, one that has stalled gives way to a new one. Thread-safe.
 */
final class WebFeeds {

  /** The headers of a response that has begun. The last one keeps nginx from buffering it. */
  static final Map<String, String> HEADERS =
      Map.of(
          "Content-Type",
          "text/event-stream",
          "Cache-Control",
          "no-store",
          "X-Accel-Buffering",
          "no");

  // A proxy would close a silent response.
  private static final Duration KEEPALIVE = Duration.ofSeconds(10);
  // A browser would wait for 3 s, which is a good part of the history that a busy group retains.
  private static final String RETRY = "retry: 500\n";
  private static final long STALL_NANOS = Duration.ofSeconds(2).toNanos();

  private final int max;
  private final JsonMapper json;
  private final StopSignal stop;
  // Guarded by this.
  private final Set<Subscriber> subscribers = new HashSet<>();

  WebFeeds(int max, JsonMapper json, StopSignal stop) {
    this.max = max;
    this.json = json;
    this.stop = stop;
  }

  /**
   * Returns the subscriber of a request.
   *
   * @throws ResponseStatusException if the request names no position
   */
  Subscriber open(
      FeedResponse feed,
      Function<String, @Nullable String> headers,
      Function<String, @Nullable String> parameters) {
    // A browser resumes with the URL that it has started with. A polyfill adds a parameter to that.
    String after =
        Stream.of(
                headers.apply("Last-Event-ID"),
                parameters.apply("lastEventId"),
                parameters.apply("after"))
            .filter(given -> given != null && !given.isEmpty())
            .findFirst()
            .orElse("");
    if (!after.matches("[0-9]{1,18}")) {
      throw new ResponseStatusException(
          HttpStatus.BAD_REQUEST,
          "after or Last-Event-ID: no position (expected: a number from 0)");
    }
    return new Subscriber(feed, Long.parseLong(after));
  }

  private void add(Subscriber next) {
    Subscriber stalled = null;
    synchronized (this) {
      if (subscribers.size() >= max) {
        stalled =
            subscribers.stream()
                .filter(one -> one.waitingNanos() >= STALL_NANOS)
                .max(Comparator.comparingLong(Subscriber::waitingNanos))
                .orElseThrow(this::overloaded);
        subscribers.remove(stalled);
      }
      subscribers.add(next);
    }
    if (stalled != null) {
      var _ = stalled.dropped.tryEmitEmpty();
    }
  }

  private RequestException overloaded() {
    String problem =
        "too many subscribers of feeds (expected: at most raftwire.max-feed-subscribers, "
            + max
            + ")";
    return new RequestException(Reason.OVERLOADED, false, problem, null);
  }

  private synchronized void remove(Subscriber subscriber) {
    subscribers.remove(subscriber);
  }

  /** One response. Its writer requests one event at a time, as the client reads. */
  final class Subscriber {
    private final Flux<Event> events;
    private final Sinks.Empty<Void> dropped = Sinks.empty();
    // Since when an event has waited for the writer, or null.
    private volatile @Nullable Long waitingSince;
    // Accessed by the signals.
    private long position;
    private boolean begun;

    private Subscriber(FeedResponse feed, long after) {
      this.events = feed.after(after);
      this.position = after;
    }

    private long waitingNanos() {
      Long since = waitingSince;
      return since == null ? 0 : System.nanoTime() - since;
    }

    /** Completes when the response must terminate, even if its client reads nothing. */
    Mono<Void> onDrop() {
      return stop.guard(dropped.asMono().flux()).onErrorComplete().then();
    }

    /** Returns the text of each event. An error before the first one decides the status. */
    Flux<byte[]> text() {
      Flux<Signal<Optional<Event>>> keepalives =
          Flux.interval(KEEPALIVE).onBackpressureDrop().map(_ -> Signal.next(Optional.empty()));
      Flux<byte[]> text =
          Flux.merge(1, events.map(Optional::of).materialize(), keepalives)
              .<Optional<Event>>dematerialize()
              .mapNotNull(next -> next.isPresent() ? format(next.get()) : keepalive())
              // A browser reconnects after the end of a stream, but gives up at another status.
              .onErrorResume(RequestException.class, e -> failure(e.reason().name(), e))
              .onErrorResume(
                  CompactedException.class, e -> begun ? failure("COMPACTED", e) : Mono.error(e))
              .map(this::encode)
              .doOnNext(_ -> waitingSince = System.nanoTime())
              .doOnRequest(_ -> waitingSince = null)
              .takeUntilOther(onDrop())
              // Without an event, the response would lack its type, and a browser would give up.
              .switchIfEmpty(Mono.fromSupplier(() -> RETRY.getBytes(UTF_8)));
      return Mono.fromRunnable(() -> add(this)).thenMany(text).doFinally(_ -> remove(this));
    }

    private @Nullable String format(Event event) {
      position = event.applied().position();
      if (event.applied().command().isEmpty()) {
        return event("event: deadline\n", event.applied().time().toString());
      }
      return event.data() == null ? null : event("", json.writeValueAsString(event.data()));
    }

    // A page would not see a comment.
    private String keepalive() {
      return event("event: position\n", Long.toString(position));
    }

    private Mono<String> failure(String status, Exception cause) {
      return Mono.just(event("event: failure\n", status + ": " + cause.getMessage()));
    }

    // Each line of the value starts with the field's name, so none can be taken for another field.
    private String event(String name, String data) {
      return "id: "
          + position
          + "\n"
          + name
          + data.lines().collect(joining("\ndata: ", "data: ", "\n\n"));
    }

    private byte[] encode(String event) {
      String text = begun ? event : RETRY + event;
      begun = true;
      return text.getBytes(UTF_8);
    }
  }
}
