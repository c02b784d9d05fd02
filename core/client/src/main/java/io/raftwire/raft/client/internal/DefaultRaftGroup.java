// Copyright 2026 The Raftwire Authors
// SPDX-License-Identifier: Apache-2.0
package io.raftwire.raft.client.internal;

import com.google.protobuf.ByteString;
import io.raftwire.RaftwireException;
import io.raftwire.group.FeedEvent;
import io.raftwire.group.GroupRequest;
import io.raftwire.group.GroupRequest.Kind;
import io.raftwire.group.GroupResponse;
import io.raftwire.group.GroupService;
import io.raftwire.raft.CompactedException;
import io.raftwire.raft.client.AccessDeniedException;
import io.raftwire.raft.client.Applied;
import io.raftwire.raft.client.Codec;
import io.raftwire.raft.client.Codecs;
import io.raftwire.raft.client.CommandRejectedException;
import io.raftwire.raft.client.CommandTooLargeException;
import io.raftwire.raft.client.InvalidRequestIdException;
import io.raftwire.raft.client.Positioned;
import io.raftwire.raft.client.RaftGroup;
import io.raftwire.raft.client.ReadConsistency;
import io.raftwire.raft.client.RequestException;
import io.raftwire.raft.client.RequestException.Reason;
import io.raftwire.raft.client.RequestIdReusedException;
import io.raftwire.raft.client.UnknownGroupException;
import java.time.Duration;
import java.util.Map;
import java.util.Objects;
import java.util.concurrent.TimeUnit;
import org.jspecify.annotations.Nullable;
import org.reactivestreams.Publisher;
import reactor.core.publisher.Flux;
import reactor.core.publisher.Mono;
import reactor.core.scheduler.Scheduler;

/**
 * Converts between an application's values and exceptions, and requests and responses. Each
 * publisher ends with {@code onErrorStop}, or a caller's {@code onErrorContinue} would turn a
 * failure into an empty result.
 */
public final class DefaultRaftGroup<C, R extends @Nullable Object, Q, V extends @Nullable Object>
    implements RaftGroup<C, R, Q, V> {

  /** Serves streams of commands, like {@link ClientSession#exchangeAll}. */
  public interface Streams {
    /** Returns the responses in order, which are signalled on the given scheduler. */
    Flux<GroupResponse> exchangeAll(Flux<GroupRequest> requests, Scheduler results);
  }

  private final long id;
  private final Codecs<C, R, Q, V> codecs;
  private final GroupService service;
  private final Streams streams;
  private final Scheduler results;

  /** Creates a handle that decodes and signals on the given scheduler. */
  public DefaultRaftGroup(
      long id,
      Codecs<C, R, Q, V> codecs,
      GroupService service,
      Streams streams,
      Scheduler results) {
    if (id < 0) {
      throw new IllegalArgumentException("group: " + id + " (expected: >= 0)");
    }
    this.id = id;
    this.codecs = Objects.requireNonNull(codecs, "codecs");
    this.service = service;
    this.streams = streams;
    this.results = results;
  }

  @Override
  public long id() {
    return id;
  }

  @Override
  public Mono<R> propose(C command) {
    return command("", command);
  }

  @Override
  public Mono<R> propose(String requestId, C command) {
    InvalidRequestIdException invalid = RequestId.validate(requestId);
    return invalid != null ? Mono.error(invalid) : command(requestId, command);
  }

  private Mono<R> command(String requestId, C command) {
    Objects.requireNonNull(command, "command");
    return singleResponse(exchange(Kind.COMMAND, codecs.commands(), command, "", requestId))
        .mapNotNull(response -> decode(codecs.results(), response, true))
        .onErrorStop();
  }

  @Override
  public Flux<R> proposeAll(Publisher<? extends C> commands) {
    Flux<C> producer = Flux.from(Objects.requireNonNull(commands, "commands"));
    // The producer's operators are the caller's own, so they keep the caller's error mode.
    return Flux.deferContextual(caller -> exchangeAll(producer.contextWrite(caller)));
  }

  private Flux<R> exchangeAll(Flux<C> commands) {
    Flux<GroupRequest> requests =
        commands.map(command -> request(Kind.COMMAND, codecs.commands(), command, "", ""));
    return streams
        .exchangeAll(requests, results)
        .mapNotNull(response -> decode(codecs.results(), response, true))
        .onErrorStop();
  }

  @Override
  public Mono<V> read(ReadConsistency consistency, Q query) {
    String name =
        switch (Objects.requireNonNull(consistency, "consistency")) {
          case LINEARIZABLE -> "";
          case LEASE -> "lease";
          case STALE -> "stale";
        };
    return query(name, query).mapNotNull(this::value).onErrorStop();
  }

  @Override
  public Mono<V> readStale(Duration maxAge, Q query) {
    if (Objects.requireNonNull(maxAge, "maxAge").isNegative()) {
      throw new IllegalArgumentException("maxAge: " + maxAge + " (expected: >= 0)");
    }
    String name = "stale-" + TimeUnit.MILLISECONDS.convert(maxAge) + "ms";
    return query(name, query).mapNotNull(this::value).onErrorStop();
  }

  @Override
  @SuppressWarnings("NullAway") // The value is null only if V allows that.
  public Mono<Positioned<V>> readWithPosition(Q query) {
    return query("positioned", query)
        .map(response -> new Positioned<V>(response.position(), value(response)))
        .onErrorStop();
  }

  private Mono<GroupResponse> query(String consistency, Q query) {
    Objects.requireNonNull(query, "query");
    return singleResponse(exchange(Kind.QUERY, codecs.queries(), query, consistency, ""));
  }

  private @Nullable V value(GroupResponse response) {
    return decode(codecs.values(), response, false);
  }

  // For a constant, such as a refusal, publishOn relies on the scheduler to cancel its task. A
  // node's does not, so the error would reach a subscriber that has cancelled, and be logged.
  private Mono<GroupResponse> singleResponse(Flux<GroupResponse> responses) {
    return Mono.fromDirect(responses).hide().publishOn(results);
  }

  @Override
  public Flux<V> watch(Q query) {
    return exchange(Kind.WATCH, codecs.queries(), Objects.requireNonNull(query, "query"), "", "")
        // A value that races with the failure would otherwise replace it.
        .takeUntil(response -> !response.isOk())
        // A slow subscriber would otherwise get the value that was current at its last request.
        .onBackpressureLatest()
        .publishOn(results, 1)
        .onBackpressureLatest()
        // Each replica starts with the present value, which the subscriber may have already.
        .distinctUntilChanged(response -> response.isOk() ? response.body() : response)
        .mapNotNull(this::value)
        .onErrorStop();
  }

  @Override
  public Flux<Applied<C, @Nullable Void>> applied(long fromPosition) {
    Feeds.checkStart(fromPosition);
    return service
        .exchange(GroupRequest.of(Kind.FEED, id, ByteString.EMPTY).withPosition(fromPosition))
        .hide()
        // The next page travels while the subscriber works on this one.
        .publishOn(results, 1)
        .concatMap(this::events, 0)
        .map(event -> Feeds.decode(event, codecs.commands()))
        .onErrorStop();
  }

  private Flux<FeedEvent> events(GroupResponse page) {
    return page.isOk()
        ? Flux.fromIterable(FeedEvent.decode(Objects.requireNonNull(page.body())))
            .concatMap(event -> OrderedCommands.inTurn(event, results), 0)
        : Flux.error(toException(page));
  }

  private <T> Flux<GroupResponse> exchange(
      Kind kind, Codec<T> codec, T value, String consistency, String requestId) {
    GroupRequest request;
    try {
      request = request(kind, codec, value, consistency, requestId);
    } catch (IllegalArgumentException e) {
      return Flux.error(e);
    }
    return service.exchange(request);
  }

  private <T> GroupRequest request(
      Kind kind, Codec<T> codec, T value, String consistency, String requestId) {
    try {
      ByteString body = Objects.requireNonNull(codec.encode(value), "encode returned null");
      int version = codec.applicationVersion(value);
      return new GroupRequest(
          kind, id, body, consistency, 0, requestId, null, 0, false, Map.of(), version);
    } catch (Throwable e) {
      String problem = "the codec cannot encode a " + value.getClass().getName() + ": " + e;
      throw new IllegalArgumentException(problem, e);
    }
  }

  private static <T extends @Nullable Object> @Nullable T decode(
      Codec<T> codec, GroupResponse response, boolean applied) {
    if (!response.isOk()) {
      throw toException(response);
    }
    ByteString body = response.body();
    try {
      return body == null ? null : codec.decode(body);
    } catch (Throwable e) {
      // Reactor would rethrow an error such as a LinkageError, and the caller would wait forever.
      String problem = "the codec cannot decode the result: " + e;
      throw applied
          ? new RequestException(Reason.RESULT_UNAVAILABLE, true, problem, e)
          : new RaftwireException(problem, e);
    }
  }

  private static RuntimeException toException(GroupResponse failure) {
    String message = failure.message();
    Reason reason =
        switch (failure.status()) {
          case OVERLOADED, HOST_OVERLOADED, SESSION_EXPIRED -> Reason.OVERLOADED;
          case TIMEOUT -> Reason.TIMEOUT;
          case NO_LEADER -> Reason.NO_LEADER;
          case NOT_RUNNING -> Reason.NOT_RUNNING;
          case RESULT_UNAVAILABLE -> Reason.RESULT_UNAVAILABLE;
          default -> Reason.REJECTED;
        };
    RequestException general = new RequestException(reason, failure.indeterminate(), message, null);
    // Only that type can state that an earlier attempt may have taken effect.
    if (failure.indeterminate()) {
      return general;
    }
    return switch (failure.status()) {
      case COMMAND_REJECTED -> new CommandRejectedException(message);
      case REQUEST_ID_REUSED -> new RequestIdReusedException(message);
      case FORBIDDEN -> new AccessDeniedException(message);
      case QUERY_FAILED -> new RaftwireException(message);
      case INVALID -> new IllegalArgumentException(message);
      case TOO_LARGE -> new CommandTooLargeException(message);
      case UNKNOWN_GROUP -> new UnknownGroupException(message);
      case COMPACTED -> new CompactedException(failure.index(), failure.position(), message);
      default -> general;
    };
  }

  @Override
  public String toString() {
    return "group " + id;
  }
}
