// Copyright 2026 The Raftwire Authors
// SPDX-License-Identifier: Apache-2.0
package io.raftwire.group;

import io.raftwire.InternalApi;
import io.raftwire.PeerChannel;
import io.raftwire.PeerRecorder.Direction;
import java.util.Locale;
import java.util.Map;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.function.Consumer;
import reactor.core.publisher.Flux;
import reactor.util.context.Context;
import reactor.util.context.ContextView;

/**
 * The span of a {@link GroupRequest} at one end of a connection. It lasts until the first response,
 * because a watch may be endless.
 */
public interface GroupSpan {

  /** Leaves a request untraced. It keeps its headers, so the next process continues the trace. */
  GroupSpan NONE = new GroupSpan() {};

  /** Returns the headers that replace the request's {@link GroupRequest.Head#trace}. */
  default Map<String, String> headers() {
    return Map.of();
  }

  /** Returns what is added to the Reactor context, so that later spans find their parent. */
  default ContextView context() {
    return Context.empty();
  }

  /**
   * Ends the span. Called once, on any thread.
   *
   * @param outcome the lower-case name of the response's status, or "success", "error" or
   *     "cancelled"
   */
  default void end(String outcome) {}

  /**
   * Returns a service that has a span for each subscription, except for a {@code PING}. A node and
   * a host apply this themselves, and a client's {@link GroupConnector} applies it to what it
   * sends.
   *
   * @param recorder starts the spans; it must not throw
   * @hidden
   */
  @InternalApi
  static GroupService around(
      ClientRecorder recorder, PeerChannel channel, Direction direction, GroupService service) {
    if (ClientRecorder.NONE.equals(recorder)) {
      return service;
    }
    return request ->
        Flux.deferContextual(
            context -> {
              GroupSpan span =
                  request instanceof GroupRequest.Ping
                      ? NONE
                      : recorder.span(channel, direction, request, context);
              return NONE.equals(span) ? service.exchange(request) : span.run(service, request);
            });
  }

  private Flux<GroupResponse> run(GroupService service, GroupRequest request) {
    AtomicBoolean ended = new AtomicBoolean();
    Consumer<String> once =
        outcome -> {
          if (!ended.getAndSet(true)) {
            end(outcome);
          }
        };
    return Flux.defer(() -> service.exchange(request.withTrace(headers())))
        .contextWrite(context())
        .doOnNext(
            one ->
                once.accept(one.isOk() ? "success" : one.status().name().toLowerCase(Locale.ROOT)))
        .doOnTerminate(() -> once.accept("error"))
        .doOnCancel(() -> once.accept("cancelled"));
  }
}
