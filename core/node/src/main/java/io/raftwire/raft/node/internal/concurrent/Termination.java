// Copyright 2026 The Raftwire Authors
// SPDX-License-Identifier: Apache-2.0
package io.raftwire.raft.node.internal.concurrent;

import io.raftwire.MemberRemovedException;
import io.raftwire.RaftwireException;
import io.raftwire.internal.linkage.Linkage;
import io.raftwire.raft.client.RequestException;
import io.raftwire.raft.storage.internal.file.CorruptedDataException;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Objects;
import org.jspecify.annotations.Nullable;
import reactor.core.Exceptions;
import reactor.core.publisher.Mono;
import reactor.core.scheduler.Scheduler;

/**
 * Why a node stops.
 *
 * @param cause the fatal error, or null if the application stopped the node
 * @param clean whether the state machine and the log may be synced
 */
public record Termination(@Nullable Throwable cause, boolean clean) {

  public static final Termination STOPPED = new Termination(null, true);
  public static final Termination KILLED = new Termination(null, false);

  public boolean isRemoval() {
    return cause instanceof MemberRemovedException;
  }

  /** Returns whether the node has failed or was killed. */
  public boolean isCrash() {
    return !clean && !isRemoval();
  }

  public RequestException toException(boolean indeterminate) {
    if (isRemoval()) {
      return new RequestException(
          RequestException.Reason.REMOVED,
          indeterminate,
          "this member was removed from the cluster",
          cause);
    }
    String message =
        cause == null ? "the node was stopped" : "the node has failed: " + describe(cause);
    return new RequestException(RequestException.Reason.NOT_RUNNING, indeterminate, message, cause);
  }

  public void fail(Request<?> request) {
    if (!request.isDone()) {
      request.fail(toException(request.isIndeterminate()));
    }
  }

  /** Waits for a termination, whatever its cause, for a time and 30 seconds more. */
  public static Mono<Void> await(Mono<Void> terminated, Duration expected, Scheduler timer) {
    Duration timeout = expected.plusSeconds(30);
    return terminated
        .onErrorComplete()
        .timeout(
            timeout,
            Mono.error(
                () ->
                    new RequestException(
                        RequestException.Reason.TIMEOUT,
                        true,
                        "the state machine or the disk has not returned within "
                            + timeout.toSeconds()
                            + " s",
                        null)),
            timer);
  }

  /** Returns a fatal error as the application receives it. */
  public static Throwable explain(Throwable failure, String owner, Path directory, String remedy) {
    if (failure instanceof RuntimeException && Exceptions.isMultiple(failure)) {
      // Several steps of a shutdown have failed, and Reactor's wrapper names none of them.
      return explain(Exceptions.unwrapMultiple(failure).get(0), owner, directory, remedy);
    }
    Throwable cause =
        failure instanceof UncheckedIOException wrapper
            ? Objects.requireNonNull(wrapper.getCause())
            : Linkage.explain(failure);
    if (cause instanceof RaftwireException) {
      return cause;
    }
    if (cause instanceof CorruptedDataException) {
      return new RaftwireException(cause.getMessage() + "; " + remedy, cause);
    }
    String problem =
        cause.getClass() == IOException.class ? cause.getMessage() : String.valueOf(cause);
    return new RaftwireException("%s in %s failed: %s".formatted(owner, directory, problem), cause);
  }

  public static String describe(Throwable cause) {
    boolean complete =
        cause instanceof RaftwireException || cause instanceof CorruptedDataException;
    return complete ? String.valueOf(cause.getMessage()) : cause.toString();
  }
}
