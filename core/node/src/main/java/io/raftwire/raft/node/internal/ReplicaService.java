// Copyright 2026 The Raftwire Authors
// SPDX-License-Identifier: Apache-2.0
package io.raftwire.raft.node.internal;

import com.google.protobuf.ByteString;
import io.raftwire.GroupRequest;
import io.raftwire.GroupRequest.Kind;
import io.raftwire.GroupResponse;
import io.raftwire.GroupResponse.Status;
import io.raftwire.MemberId;
import io.raftwire.raft.client.Codec;
import io.raftwire.raft.client.Codecs;
import io.raftwire.raft.client.CommandRejectedException;
import io.raftwire.raft.client.CommandTooLargeException;
import io.raftwire.raft.client.ReadConsistency;
import io.raftwire.raft.client.RequestException;
import io.raftwire.raft.node.NodeStatus;
import io.raftwire.raft.node.NodeStatus.Condition;
import io.raftwire.raft.node.Queryable;
import io.raftwire.raft.node.StateMachine;
import io.raftwire.raft.node.internal.apply.SessionCommand;
import io.raftwire.raft.node.internal.apply.SessionExpiredException;
import io.raftwire.raft.node.internal.proposal.EncodedCommand;
import io.raftwire.raft.node.internal.support.Arguments;
import io.raftwire.raft.node.internal.support.Blocking;
import java.security.MessageDigest;
import java.security.NoSuchAlgorithmException;
import java.util.Objects;
import java.util.concurrent.Callable;
import java.util.concurrent.Executor;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;
import reactor.core.publisher.Flux;
import reactor.core.publisher.Mono;

/**
 * Serves a request on one replica, whether it comes from this process, another host or a client. A
 * replica that is not ready refuses at once, so that the sender can try another one, and so that
 * the failure is definite. Methods may be called from any thread.
 *
 * @param codecThreads runs the application's codecs, which must not run on an event loop
 */
record ReplicaService<C, R extends @Nullable Object, S extends StateMachine<C, R>>(
    DefaultRaftNode<C, R, S> replica, Executor codecThreads) {

  // The message of a codec's exception may quote the whole request.
  private static final int MAX_MESSAGE_CHARS = 1000;

  /** Returns whether a replica would serve a request now. */
  static boolean accepts(NodeStatus status, GroupRequest request) {
    // A replica that has just joined has no members, and no state yet either.
    return isServing(status)
        || (request.kind() == Kind.QUERY
            && request.consistency().equals("stale")
            && status.condition() == Condition.NO_LEADER
            && !status.members().voters().isEmpty());
  }

  // Without disk space, reads succeed, and commands get the error that names the remedy.
  private static boolean isServing(NodeStatus status) {
    return status.ready() || status.condition() == Condition.NO_DISK_SPACE;
  }

  Flux<GroupResponse> exchange(GroupRequest request) {
    NodeStatus status = replica.status();
    if (!accepts(status, request)) {
      return Flux.just(notReady(status));
    }
    Flux<GroupResponse> responses =
        switch (request.kind()) {
          case PING, LOCATE -> Flux.just(located(GroupResponse.ok(null)));
          case COMMAND -> respond(command(request));
          case QUERY ->
              respond(
                  decodeQuery(replica.spec.codecs(), request)
                      .flatMap(query -> replica.read(consistency(request), query)));
          case WATCH -> decodeQuery(replica.spec.codecs(), request).flatMapMany(this::watch);
        };
    return responses.onErrorResume(e -> Mono.just(failure(e)));
  }

  private Flux<GroupResponse> respond(Mono<GroupResponse> response) {
    return response.onErrorResume(e -> Mono.just(failure(e))).map(this::located).flux();
  }

  private GroupResponse located(GroupResponse response) {
    NodeStatus status = replica.status();
    MemberId leader = status.leader().orElse(MemberId.of(0));
    return new GroupResponse(
        response.status(),
        response.indeterminate(),
        response.body(),
        status.commitIndex(),
        replica.node.settings().addressing().hostOf(leader).value(),
        null);
  }

  private GroupResponse notReady(NodeStatus status) {
    String problem = replica.node + " is not ready: " + status.condition().label();
    return GroupResponse.failure(Status.NO_LEADER, false, problem);
  }

  // ---- commands

  private Mono<GroupResponse> command(GroupRequest request) {
    Codec<C> commands = replica.spec.codecs().commands();
    ByteString id = ByteString.copyFromUtf8(request.requestId());
    // A committed command that cannot be decoded would stop every replica.
    return decode(request, "command", () -> commands.applicationVersion(decode(commands, request)))
        .flatMap(
            version -> {
              check(id, request.session());
              EncodedCommand command = new EncodedCommand(request.body(), version);
              return replica
                  .propose(id, request.session(), command, id.isEmpty() ? null : replica.lookup(id))
                  .map(this::result)
                  .defaultIfEmpty(GroupResponse.ok(null));
            });
  }

  private static void check(ByteString requestId, GroupRequest.@Nullable Session session) {
    Arguments.check(
        requestId.size() <= SessionCommand.MAX_REQUEST_ID_BYTES,
        "requestId",
        requestId.size() + " bytes",
        "1 to " + SessionCommand.MAX_REQUEST_ID_BYTES);
    // A floor that stays back would make every replica store the outcomes of all later commands.
    if (session != null
        && (session.floor() < 1
            || session.sequence() < session.floor()
            || session.sequence() - session.floor() >= GroupRequest.Session.WINDOW
            || session.issuedAt() < 0)) {
      throw new IllegalArgumentException(
          "session: %s (expected: 1 <= floor <= sequence < floor + %d, and an index)"
              .formatted(session, GroupRequest.Session.WINDOW));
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

  private static ReadConsistency consistency(GroupRequest request) {
    return switch (request.consistency()) {
      case "", "linearizable" -> ReadConsistency.LINEARIZABLE;
      case "lease" -> ReadConsistency.LEASE;
      case "stale" -> ReadConsistency.STALE;
      default ->
          throw new IllegalArgumentException(
              "consistency: "
                  + request.consistency()
                  + " (expected: linearizable, lease or stale)");
    };
  }

  private <Q, V extends @Nullable Object> Mono<Function<S, GroupResponse>> decodeQuery(
      Codecs<C, R, Q, V> codecs, GroupRequest request) {
    return decode(request, "query", () -> decode(codecs.queries(), request))
        .map(query -> machine -> run(machine, query, codecs.values(), request.kind()));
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
    // The replica's own watch would stay silent for the request timeout before it fails.
    Mono<GroupResponse> unready =
        replica.statuses().filter(status -> !isServing(status)).next().map(this::notReady);
    Flux<GroupResponse> values = replica.watch(query.andThen(Watched::new)).map(Watched::take);
    return Flux.merge(1, values, unready).takeUntil(response -> !response.isOk());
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
      this.digest = response.isOk() && body != null ? sha256(body) : null;
    }

    private static ByteString sha256(ByteString bytes) {
      try {
        MessageDigest sha = MessageDigest.getInstance("SHA-256");
        bytes.asReadOnlyByteBufferList().forEach(sha::update);
        return ByteString.copyFrom(sha.digest());
      } catch (NoSuchAlgorithmException e) {
        throw new IllegalStateException(e);
      }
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

  /** Runs a codec on a request's body. Nothing that it throws reaches the replica. */
  private <T> Mono<T> decode(GroupRequest request, String name, Callable<T> decoder) {
    int max = replica.node.settings().maxCommandBytes();
    if (request.body().size() > max) {
      return Mono.error(
          new CommandTooLargeException(
              "%s: %d bytes (expected: at most maxCommandBytes, %d)"
                  .formatted(name, request.body().size(), max)));
    }
    return Blocking.call(
        codecThreads,
        () -> {
          try {
            return decoder.call();
          } catch (Throwable e) {
            throw new IllegalArgumentException("the codec cannot decode the " + name + ": " + e, e);
          }
        });
  }

  private static <T> T decode(Codec<T> codec, GroupRequest request) throws Exception {
    return Objects.requireNonNull(codec.decode(request.body()), "decode returned null");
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
    } else if (error instanceof CommandRejectedException) {
      return GroupResponse.failure(Status.COMMAND_REJECTED, false, message);
    } else if (error instanceof SessionExpiredException) {
      return GroupResponse.failure(Status.SESSION_EXPIRED, false, message);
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
