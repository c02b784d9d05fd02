// Copyright 2026 The Raftwire Authors
// SPDX-License-Identifier: Apache-2.0
package io.raftwire.spring;

import io.raftwire.raft.client.Applied;
import java.util.Objects;
import java.util.function.Function;
import java.util.function.LongFunction;
import org.jspecify.annotations.Nullable;
import reactor.core.publisher.Flux;

/**
 * What a controller returns to serve a feed as Server-Sent Events, on WebFlux or on Spring MVC:
 *
 * <pre>{@code
 * return FeedResponse.of(node::applied);
 * }</pre>
 *
 * <p>The feed starts after the position in the header {@code Last-Event-ID}, or else in the
 * parameter {@code lastEventId}, or else in the parameter {@code after}. Without a valid one, the
 * status is 400. It is 410 if that position is gone, and 503 beyond {@code
 * raftwire.max-feed-subscribers}. The events are those of the client port, and a command's data is
 * JSON from the application's {@code JsonMapper}. The event {@code position} is a keepalive, every
 * 10 s. The response begins with its first event, and terminates when the application stops.
 *
 * <p>A feed shows the commands of all callers, so authorize it like a read of the whole state.
 * Immutable.
 */
public final class FeedResponse {

  /** An element of the feed, whose data is null if it is omitted or a deadline. */
  record Event(Applied<?, ?> applied, @Nullable Object data) {}

  private final LongFunction<Flux<Event>> events;

  private FeedResponse(LongFunction<Flux<Event>> events) {
    this.events = events;
  }

  /**
   * Serves each command of a feed.
   *
   * @param feed returns the feed from a position on, like {@code applied} of a node or a group
   */
  public static <C> FeedResponse of(LongFunction<Flux<Applied<C, @Nullable Void>>> feed) {
    return of(feed, command -> command);
  }

  /**
   * Serves a view of the commands of a feed.
   *
   * @param view returns the data of a command's event, or null to omit it. It must not block.
   */
  public static <C> FeedResponse of(
      LongFunction<Flux<Applied<C, @Nullable Void>>> feed,
      Function<? super C, ? extends @Nullable Object> view) {
    Objects.requireNonNull(feed, "feed");
    Objects.requireNonNull(view, "view");
    return new FeedResponse(
        from ->
            feed.apply(from).map(each -> new Event(each, each.command().map(view).orElse(null))));
  }

  Flux<Event> after(long position) {
    return events.apply(position + 1);
  }
}
