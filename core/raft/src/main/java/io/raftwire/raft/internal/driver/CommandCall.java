// Copyright 2026 The Raftwire Authors
// SPDX-License-Identifier: Apache-2.0
package io.raftwire.raft.internal.driver;

import com.google.protobuf.ByteString;
import io.raftwire.raft.driver.CommandFailedException;
import java.util.concurrent.Executor;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;
import reactor.core.publisher.MonoSink;

/** One call of {@code propose}, with its command. */
final class CommandCall<R> extends SharedProposal<R> {

  final ByteString command;

  /** The last tick of the present subscribers. */
  long deadline;

  private @Nullable R result;
  private boolean completed;

  CommandCall(ByteString command, Executor signals) {
    super(signals);
    this.command = command;
  }

  /** Sets the result, within a call of the apply stage. */
  void complete(@Nullable R value) {
    result = value;
    completed = true;
  }

  /** Signals the result, after that call. */
  void applied() {
    settle(
        completed
            ? subscriber -> subscriber.success(result)
            : unknown("the apply stage has set no result for the command", null));
  }

  /** Returns the signal of an indeterminate failure. */
  static <R> Consumer<MonoSink<R>> unknown(String reason, @Nullable Throwable cause) {
    return subscriber -> subscriber.error(new CommandFailedException(reason, true, cause));
  }
}
