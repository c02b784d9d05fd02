// Copyright 2026 The Raftwire Authors
// SPDX-License-Identifier: Apache-2.0
package io.raftwire.raft.client.internal;

import com.google.protobuf.ByteString;
import io.raftwire.RaftwireException;
import io.raftwire.group.GroupRequest;
import io.raftwire.group.GroupRequest.Command;
import io.raftwire.group.GroupRequest.Feed;
import io.raftwire.group.GroupRequest.Head;
import io.raftwire.group.GroupRequest.Query;
import io.raftwire.group.GroupRequest.Watch;
import io.raftwire.group.GroupResponse;
import io.raftwire.group.GroupService;
import io.raftwire.group.QueryConsistency;
import io.raftwire.group.QueryConsistency.Level;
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
import java.util.Objects;
import java.util.concurrent.TimeUnit;
import java.util.function.Supplier;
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
    Flux<GroupResponse> exchangeAll(Flux<Command> requests, Scheduler results);

    /**
     * Moves signals to another thread, if the scheduler of the results may stay on its caller's.
     */
    default <T> Flux<T> leaveThread(Flux<T> signals) {
      return signals;
    }

    /**
     * Lets the handle's owner fail a watch or a feed, ahead of what its subscriber has not taken.
     */
    default <T> Flux<T> guard(Flux<T> endless) {
      return endless;
    }
  }

  /** Makes a request from an encoded command or query. */
  private interface Encoder<E extends GroupRequest> {
    E of(ByteString body, int applicationVersion);
  }

  private final Head head;
  private final Codecs<C, R, Q, V> codecs;
  private final GroupService service;
  private final Streams streams;
  private final Scheduler results;
  private final Scheduler subscriptions;

  /**
   * Creates a handle that decodes and signals on the given schedulers.
   *
   * @param subscriptions that of watches and feeds
   */
  public DefaultRaftGroup(
      long id,
      Codecs<C, R, Q, V> codecs,
      GroupService service,
      Streams streams,
      Scheduler results,
      Scheduler subscriptions) {
    if (id < 0) {
      throw new IllegalArgumentException("group: " + id + " (expected: >= 0)");
    }
    this.head = Head.of(id);
    this.codecs = Objects.requireNonNull(codecs, "codecs");
    this.service = service;
    this.streams = streams;
    this.results = results;
    this.subscriptions = subscriptions;
  }

  @Override
  public long id() {
    return head.group();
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
    return singleResponse(exchange(() -> encodeCommand(command, requestId)))
        .mapNotNull(response -> decode(codecs.results(), response, true))
        .onErrorStop();
  }

  @Override
  public Flux<R> proposeAll(Publisher<? extends C> commands) {
    Flux<C> producer = Flux.from(Objects.requireNonNull(commands, "commands"));
    SingleStream stream = new SingleStream();
    // The producer's operators are the caller's own, so they keep the caller's error mode.
    return Flux.deferContextual(
        caller -> stream.claim(producer.contextWrite(caller), this::exchangeAll, this::refuse));
  }

  // A subscriber that retries would otherwise spin on its thread, which may be an event loop.
  private Flux<R> refuse(Throwable refusal) {
    return Flux.<R>error(refusal).hide().transform(streams::leaveThread).publishOn(results);
  }

  private Flux<R> exchangeAll(Flux<C> commands) {
    return streams
        .exchangeAll(commands.map(command -> encodeCommand(command, "")), results)
        .mapNotNull(response -> decode(codecs.results(), response, true))
        .onErrorStop();
  }

  @Override
  public Mono<V> read(ReadConsistency consistency, Q query) {
    Level level =
        switch (Objects.requireNonNull(consistency, "consistency")) {
          case LINEARIZABLE -> Level.LINEARIZABLE;
          case LEASE -> Level.LEASE;
          case STALE -> Level.STALE;
        };
    return query(level, query).mapNotNull(this::value).onErrorStop();
  }

  @Override
  public Mono<V> readStale(Duration maxAge, Q query) {
    if (Objects.requireNonNull(maxAge, "maxAge").isNegative()) {
      throw new IllegalArgumentException("maxAge: " + maxAge + " (expected: >= 0)");
    }
    var bounded = new QueryConsistency.MaxAge(TimeUnit.MILLISECONDS.convert(maxAge));
    return query(bounded, query).mapNotNull(this::value).onErrorStop();
  }

  @Override
  @SuppressWarnings("NullAway") // The value is null only if V allows that.
  public Mono<Positioned<V>> readWithPosition(Q query) {
    return query(Level.POSITIONED, query)
        .map(response -> new Positioned<V>(response.position(), value(response)))
        .onErrorStop();
  }

  private Mono<GroupResponse> query(QueryConsistency consistency, Q query) {
    Objects.requireNonNull(query, "query");
    Encoder<Query> request = (body, version) -> new Query(head, body, version, consistency, 0);
    return singleResponse(exchange(() -> encode(codecs.queries(), query, request)));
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
    Objects.requireNonNull(query, "query");
    Encoder<Watch> request = (body, version) -> new Watch(head, body, version);
    return exchange(() -> encode(codecs.queries(), query, request))
        // A value that races with the failure would otherwise replace it.
        .takeUntil(response -> !response.isOk())
        // A slow subscriber would otherwise get the value that was current at its last request.
        .onBackpressureLatest()
        .publishOn(subscriptions, 1)
        .onBackpressureLatest()
        // Each replica starts with the present value, which the subscriber may have already.
        .distinctUntilChanged(response -> response.isOk() ? response.body() : response)
        .mapNotNull(this::value)
        .transform(streams::guard)
        .onErrorStop();
  }

  @Override
  public Flux<Applied<C, @Nullable Void>> applied(long fromPosition) {
    Feeds.checkStart(fromPosition);
    Flux<ByteString> pages =
        service.exchange(new Feed(head, fromPosition)).map(DefaultRaftGroup::events);
    return streams.guard(Feeds.events(pages, codecs.commands(), subscriptions)).onErrorStop();
  }

  private static ByteString events(GroupResponse page) {
    if (!page.isOk()) {
      throw toException(page);
    }
    return Objects.requireNonNull(page.body());
  }

  private Flux<GroupResponse> exchange(Supplier<GroupRequest> encoding) {
    GroupRequest request;
    try {
      request = encoding.get();
    } catch (IllegalArgumentException e) {
      return Flux.error(e);
    }
    return service.exchange(request);
  }

  private Command encodeCommand(C command, String requestId) {
    return encode(
        codecs.commands(),
        command,
        (body, version) -> new Command(head, body, version, requestId, null));
  }

  private static <T, E extends GroupRequest> E encode(Codec<T> codec, T value, Encoder<E> request) {
    try {
      ByteString body = Objects.requireNonNull(codec.encode(value), "encode returned null");
      return request.of(body, codec.applicationVersion(value));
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
    return "group " + id();
  }
}
