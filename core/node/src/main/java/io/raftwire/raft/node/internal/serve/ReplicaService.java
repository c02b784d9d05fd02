// Copyright 2026 The Raftwire Authors
// SPDX-License-Identifier: Apache-2.0
package io.raftwire.raft.node.internal.serve;

import com.google.protobuf.ByteString;
import io.raftwire.MemberId;
import io.raftwire.group.GroupRequest;
import io.raftwire.group.GroupRequest.Close;
import io.raftwire.group.GroupRequest.Command;
import io.raftwire.group.GroupRequest.Encoded;
import io.raftwire.group.GroupRequest.Feed;
import io.raftwire.group.GroupRequest.Kind;
import io.raftwire.group.GroupRequest.Locate;
import io.raftwire.group.GroupRequest.Ping;
import io.raftwire.group.GroupRequest.Query;
import io.raftwire.group.GroupRequest.Session;
import io.raftwire.group.GroupRequest.Watch;
import io.raftwire.group.GroupResponse;
import io.raftwire.group.GroupResponse.Status;
import io.raftwire.group.QueryConsistency.Level;
import io.raftwire.group.QueryConsistency.MaxAge;
import io.raftwire.internal.Digests;
import io.raftwire.internal.TakeUntil;
import io.raftwire.raft.CompactedException;
import io.raftwire.raft.client.Codec;
import io.raftwire.raft.client.Codecs;
import io.raftwire.raft.client.CommandRejectedException;
import io.raftwire.raft.client.CommandTooLargeException;
import io.raftwire.raft.client.InvalidRequestIdException;
import io.raftwire.raft.client.ReadConsistency;
import io.raftwire.raft.client.RequestException;
import io.raftwire.raft.client.RequestIdReusedException;
import io.raftwire.raft.client.internal.ClientSession;
import io.raftwire.raft.client.internal.RequestId;
import io.raftwire.raft.node.NodeStatus;
import io.raftwire.raft.node.NodeStatus.Condition;
import io.raftwire.raft.node.Positions;
import io.raftwire.raft.node.Queryable;
import io.raftwire.raft.node.StateMachine;
import io.raftwire.raft.node.internal.apply.FeedPages;
import io.raftwire.raft.node.internal.concurrent.CodecQueue;
import io.raftwire.raft.node.internal.lifecycle.DefaultRaftNode;
import io.raftwire.raft.node.internal.proposal.EncodedCommand;
import io.raftwire.raft.node.internal.read.Freshness;
import io.raftwire.raft.node.internal.runtime.Arguments;
import io.raftwire.raft.node.internal.runtime.HostConfig;
import io.raftwire.raft.node.internal.session.SessionCommand;
import io.raftwire.raft.node.internal.session.SessionCommand.Caller;
import io.raftwire.raft.node.internal.session.SessionException;
import java.util.Objects;
import java.util.concurrent.TimeUnit;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;
import reactor.core.publisher.Flux;
import reactor.core.publisher.Mono;

/**
 * Serves a request on one replica, whether it comes from this process, another host or a client. A
 * replica that is not ready refuses at once, so that the sender can try another one, and so that
 * the failure is definite. Results and values are signalled on the apply thread. Methods may be
 * called from any thread.
 *
 * @param codecs runs the application's codecs, which must not run on an event loop
 */
record ReplicaService<C, R extends @Nullable Object, S extends StateMachine<C, R>>(
    DefaultRaftNode<C, R, S> replica, CodecQueue codecs) {

  // The message of a codec's exception may quote the whole request.
  private static final int MAX_MESSAGE_CHARS = 1000;
  private static final int MAX_DECODED_WATCH_BYTES = 256;

  private static final GroupResponse NO_RESULT = GroupResponse.ok(null);

  /** Returns whether a replica would serve a request now. */
  static boolean accepts(NodeStatus status, Freshness freshness, GroupRequest request) {
    // A replica that has just joined has no members, and no state yet either.
    return isServing(status)
        || (request instanceof Query query
            && query.consistency().isStale()
            && (!(query.consistency() instanceof MaxAge age) || freshness.isWithin(nanos(age)))
            && status.appliedIndex() >= query.minIndex()
            && status.condition() == Condition.NO_LEADER
            && !status.members().voters().isEmpty());
  }

  /** Returns why the fields of a request are invalid, or null. No replica would serve it then. */
  static @Nullable GroupResponse validate(GroupRequest request, int maxBodyBytes) {
    try {
      if (request instanceof Encoded encoded) {
        checkSize(encoded, encoded.body(), "maxCommandBytes", maxBodyBytes);
      }
      switch (request) {
        case Command command -> check(command);
        case Close close -> check(close.session());
        case Feed(_, long position) -> Arguments.check(position >= 0, "position", position, ">= 0");
        case Query _, Watch _, Ping _, Locate _ -> {}
      }
      return null;
    } catch (IllegalArgumentException e) {
      return failure(e);
    }
  }

  // Without disk space, reads succeed, and commands get the error that names the remedy.
  static boolean isServing(NodeStatus status) {
    return status.ready() || status.condition() == Condition.NO_DISK_SPACE;
  }

  Flux<GroupResponse> exchange(GroupRequest request) {
    NodeStatus status = replica.status();
    if (!accepts(status, replica.freshness, request)) {
      return Flux.just(notReady(status));
    }
    // Holding a command would let any client stall the session that this host's callers share.
    GroupResponse tooNew = checkVersion(request, replica.node.settings());
    if (tooNew != null) {
      return Flux.just(tooNew);
    }
    return switch (request) {
      case Command command -> respond(command(command));
      case Query query -> respond(query(query));
      case Ping _, Locate _ -> Flux.just(located(NO_RESULT, false));
      case Close close -> respond(close(close.session().id()));
      case Watch watch ->
          codecs
              .call(request.group(), () -> watchedQuery(watch))
              .flatMapMany(this::watch)
              .onErrorResume(e -> Mono.just(failure(e)));
      case Feed feed ->
          whileServing(replica.pages(feed.position(), true).map(ReplicaService::page))
              .onErrorResume(e -> Mono.just(failure(e)));
    };
  }

  static GroupResponse page(FeedPages.Page page) {
    // The position of an empty page is only what the subscriber has claimed.
    long index = page.events().isEmpty() ? 0 : Positions.entryIndex(page.position());
    return new GroupResponse(Status.OK, false, page.events(), index, 0, null, page.position());
  }

  // A linearizable query sees the caller's commands, and cannot wait for an index that never comes.
  private boolean isBehind(Query request) {
    return replica.status().appliedIndex() < request.minIndex();
  }

  private Flux<GroupResponse> respond(Mono<GroupResponse> response) {
    return response
        .onErrorResume(e -> Mono.just(failure(e)))
        .map(one -> located(one, ClientSession.showsState(one.status())))
        .flux();
  }

  private GroupResponse located(GroupResponse response, boolean applied) {
    NodeStatus status = replica.status();
    MemberId leader = status.leader().orElse(MemberId.of(0));
    return new GroupResponse(
        response.status(),
        response.indeterminate(),
        response.body(),
        // The commit index may include later commands, which the caller's stale queries need not
        // see.
        applied
            ? Positions.entryIndex(replica.lifecycle.applier.statePosition())
            : status.commitIndex(),
        replica.node.settings().addressing().hostOf(leader).value(),
        null,
        response.position());
  }

  private GroupResponse notReady(NodeStatus status) {
    String problem = replica.node + " is not ready: " + status.condition().label();
    return GroupResponse.failure(Status.NO_LEADER, false, problem);
  }

  // ---- commands

  private Mono<GroupResponse> command(Command request) {
    Codec<C> commands = replica.spec.codecs().commands();
    ByteString id = ByteString.copyFromUtf8(request.requestId());
    return codecs
        .call(request.group(), () -> entryOf(commands, request))
        .flatMap(
            entry -> {
              Session number = request.session();
              return replica.propose(
                  id,
                  number == null ? null : new Caller(number, limits()),
                  new EncodedCommand(entry, request.applicationVersion()),
                  id.isEmpty() ? null : replica.lookup(id));
            })
        .map(this::result)
        .defaultIfEmpty(NO_RESULT);
  }

  // A committed command that cannot be decoded would stop every replica.
  private ByteString entryOf(Codec<C> commands, Command request) {
    C command = decode(commands, request);
    ByteString entry;
    try {
      entry = commands.normalize(command, request.body());
      if (!entry.equals(request.body())) {
        Objects.requireNonNull(commands.decode(entry), "decode returned null");
      }
    } catch (Throwable e) {
      throw new IllegalArgumentException("the codec cannot normalize the command: " + e, e);
    }
    checkSize(request, entry, "maxCommandBytes", replica.node.maxCommandBytes());
    return entry;
  }

  /** Returns the refusal of a request that this release could misread, or null. */
  static @Nullable GroupResponse checkVersion(GroupRequest any, HostConfig config) {
    if (!(any instanceof Encoded request)
        || request.applicationVersion() <= config.applicationVersion()) {
      return null;
    }
    String problem =
        "the %s's application version: %d (expected: at most %d, that of %s)"
            .formatted(
                noun(request), request.applicationVersion(), config.applicationVersion(), config);
    return GroupResponse.failure(Status.REJECTED, false, problem);
  }

  private SessionCommand.Limits limits() {
    return replica.lifecycle.applier.budget().limits();
  }

  // Only an authorized command opens a session. So this gives no other client access to the log.
  private Mono<GroupResponse> close(long session) {
    EncodedCommand none = new EncodedCommand(ByteString.EMPTY, 0);
    return replica
        .lifecycle
        .raft
        .read(
            ReadConsistency.LINEARIZABLE,
            false,
            () -> replica.lifecycle.applier.hasSession(session))
        .filter(open -> open)
        .flatMap(
            open ->
                replica.propose(ByteString.EMPTY, Caller.closing(session, limits()), none, null))
        .thenReturn(NO_RESULT);
  }

  private static void check(Command command) {
    if (command.session() != null) {
      check(command.session());
    }
    InvalidRequestIdException invalid =
        command.requestId().isEmpty() ? null : RequestId.validate(command.requestId());
    if (invalid != null) {
      throw invalid;
    }
  }

  private static void check(Session session) {
    if (session.floor() < 1
        || session.sequence() < session.floor()
        || session.sequence() - session.floor() >= Session.WINDOW
        // That floor closes a session.
        || session.sequence() == Long.MAX_VALUE
        || session.issuedAt() < 0
        || session.after() < 0) {
      throw new IllegalArgumentException(
          "session: %s (expected: 1 <= floor <= sequence < floor + %d, an index, and after >= 0)"
              .formatted(session, Session.WINDOW));
    }
  }

  private GroupResponse result(R value) {
    try {
      return GroupResponse.ok(
          Objects.requireNonNull(replica.spec.codecs().results().encode(value)));
    } catch (Throwable e) {
      String problem = "the command was applied, but the codec cannot encode its result: " + e;
      return GroupResponse.failure(Status.RESULT_UNAVAILABLE, true, problem);
    }
  }

  // ---- queries

  private Mono<GroupResponse> query(Query request) {
    // It is decoded where it runs, which saves a hand-off.
    Function<S, GroupResponse> query =
        machine -> positioned(request, decodeQuery(replica.spec.codecs(), request).apply(machine));
    Function<ReadConsistency, Mono<GroupResponse>> read =
        consistency -> replica.read(consistency, /* direct= */ true, query);
    if (isBehind(request)) {
      return read.apply(ReadConsistency.LINEARIZABLE);
    }
    return switch (request.consistency()) {
      case Level.LINEARIZABLE, Level.POSITIONED -> read.apply(ReadConsistency.LINEARIZABLE);
      case Level.LEASE -> read.apply(ReadConsistency.LEASE);
      case Level.STALE -> read.apply(ReadConsistency.STALE);
      case MaxAge age -> replica.freshness.read(nanos(age), read);
    };
  }

  // On the apply thread. Only on request, because a client of release 0.1.0 would misread it.
  private GroupResponse positioned(Query request, GroupResponse result) {
    if (!result.isOk() || request.consistency() != Level.POSITIONED) {
      return result;
    }
    long position = replica.lifecycle.applier.statePosition();
    return new GroupResponse(Status.OK, false, result.body(), 0, 0, null, position);
  }

  private static long nanos(MaxAge age) {
    return TimeUnit.MILLISECONDS.toNanos(age.millis());
  }

  // The port charges a watch for its body. Large queries that stayed decoded could fill the heap.
  private Function<S, GroupResponse> watchedQuery(Watch request) {
    return request.body().size() <= MAX_DECODED_WATCH_BYTES
        ? decodeQuery(replica.spec.codecs(), request)
        : machine -> decodeQuery(replica.spec.codecs(), request).apply(machine);
  }

  private <Q, V extends @Nullable Object> Function<S, GroupResponse> decodeQuery(
      Codecs<C, R, Q, V> types, Encoded request) {
    Q query = decode(types.queries(), request);
    Kind kind = request.kind();
    return machine -> run(machine, query, types.values(), kind);
  }

  @SuppressWarnings("unchecked") // The builder has required the interface for these codecs.
  private <Q, V extends @Nullable Object> GroupResponse run(
      S machine, Q query, Codec<V> values, Kind kind) {
    try {
      V value = ((Queryable<Q, V>) machine).query(query);
      if (value == null && kind == Kind.WATCH) {
        return GroupResponse.failure(
            Status.QUERY_FAILED, false, "the query of a watch returned null (expected: a value)");
      }
      return GroupResponse.ok(value == null ? null : Objects.requireNonNull(values.encode(value)));
    } catch (CommandRejectedException e) {
      return failure(e);
    } catch (Throwable e) {
      return GroupResponse.failure(Status.QUERY_FAILED, false, shorten("the query failed: " + e));
    }
  }

  private Flux<GroupResponse> watch(Function<S, GroupResponse> query) {
    // No operator may prefetch, because the value that it holds would not be charged to any budget.
    Function<S, Watched> indexed = machine -> new Watched(located(query.apply(machine), true));
    return whileServing(replica.watchDirectly(indexed).map(Watched::take));
  }

  private Flux<GroupResponse> whileServing(Flux<GroupResponse> stream) {
    // The replica's own watch or feed would stay silent for the request timeout before it fails.
    Mono<NodeStatus> unready = replica.statuses().filter(status -> !isServing(status)).next();
    return stream
        .transform(TakeUntil.other(unready))
        .concatWith(Mono.fromSupplier(() -> notReady(replica.status())))
        .takeUntil(response -> !response.isOk());
  }

  /**
   * A value of a watch. The watch keeps its last value for comparison, so the value keeps only a
   * digest once it is emitted. Many watches of a large value could otherwise fill the memory.
   */
  private static final class Watched {
    private final @Nullable ByteString digest;
    private volatile @Nullable GroupResponse response;

    Watched(GroupResponse response) {
      this.response = response;
      ByteString body = response.body();
      this.digest = response.isOk() && body != null ? Digests.of(body) : null;
    }

    GroupResponse take() {
      GroupResponse taken = Objects.requireNonNull(response);
      response = null;
      return taken;
    }

    @Override
    public boolean equals(@Nullable Object other) {
      return other instanceof Watched watched && Objects.equals(digest, watched.digest);
    }

    @Override
    public int hashCode() {
      return Objects.hashCode(digest);
    }
  }

  // ---- codecs and errors

  /** Returns a request's command or query. Called on an apply thread. */
  static Object decode(Codecs<?, ?, ?, ?> types, Encoded request) {
    return decode(codecOf(types, request), request);
  }

  /** Refuses a remote client's request that would take too long to decode. */
  static void checkClientSize(Codecs<?, ?, ?, ?> types, Encoded request) {
    int max = codecOf(types, request).maxRequestBytes();
    checkSize(request, request.body(), "the codec's maxRequestBytes", max);
  }

  private static void checkSize(Encoded request, ByteString body, String setting, int max) {
    if (body.size() > max) {
      throw new CommandTooLargeException(
          "%s: %d bytes (expected: at most %s, %d)"
              .formatted(noun(request), body.size(), setting, max));
    }
  }

  private static Codec<?> codecOf(Codecs<?, ?, ?, ?> types, Encoded request) {
    return request instanceof Command ? types.commands() : types.queries();
  }

  /** Runs a codec on a request's body. Whatever it throws makes the request invalid. */
  private static <T> T decode(Codec<T> codec, Encoded request) {
    T value;
    int needed;
    try {
      value = Objects.requireNonNull(codec.decode(request.body()), "decode returned null");
      needed = codec.applicationVersion(value);
    } catch (Throwable e) {
      throw new IllegalArgumentException(
          "the codec cannot decode the " + noun(request) + ": " + e, e);
    }
    // Otherwise a client could omit the version, and have an older release authorize a new field.
    if (needed > request.applicationVersion()) {
      throw new IllegalArgumentException(
          "the declared application version: %d (expected: at least %d, which the %s needs)"
              .formatted(request.applicationVersion(), needed, noun(request)));
    }
    return value;
  }

  private static String noun(Encoded request) {
    return request instanceof Command ? "command" : "query";
  }

  static GroupResponse failure(Throwable error) {
    String message = String.valueOf(error.getMessage());
    if (error instanceof RequestException e) {
      Status status =
          switch (e.reason()) {
            case NO_LEADER, LEADER_CHANGED -> Status.NO_LEADER;
            case NOT_RUNNING, REMOVED -> Status.NOT_RUNNING;
            case OVERLOADED -> Status.OVERLOADED;
            case TIMEOUT -> Status.TIMEOUT;
            case REJECTED -> Status.REJECTED;
            case RESULT_UNAVAILABLE -> Status.RESULT_UNAVAILABLE;
          };
      return GroupResponse.failure(status, e.isIndeterminate(), message);
    } else if (error instanceof CompactedException e) {
      ByteString text = ByteString.copyFromUtf8(message);
      return new GroupResponse(Status.COMPACTED, false, text, e.index(), 0, null, e.position());
    } else if (error instanceof RequestIdReusedException) {
      return GroupResponse.failure(Status.REQUEST_ID_REUSED, false, message);
    } else if (error instanceof CommandRejectedException) {
      return GroupResponse.failure(Status.COMMAND_REJECTED, false, message);
    } else if (error instanceof SessionException e) {
      return GroupResponse.failure(e.status(), false, message);
    } else if (error instanceof IllegalArgumentException) {
      Status status = error instanceof CommandTooLargeException ? Status.TOO_LARGE : Status.INVALID;
      return GroupResponse.failure(status, false, shorten(message));
    }
    return GroupResponse.failure(Status.NOT_RUNNING, true, error.toString());
  }

  private static String shorten(String message) {
    return message.length() > MAX_MESSAGE_CHARS
        ? message.substring(0, MAX_MESSAGE_CHARS) + "..."
        : message;
  }
}
