// Copyright 2026 The Raftwire Authors
// SPDX-License-Identifier: Apache-2.0
package io.raftwire.raft.driver;

import io.raftwire.InternalApi;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/**
 * A committed command, within one call of the apply stage.
 *
 * @param <C> the decoded command
 * @param <R> its result
 */
public final class Command<C, R> {

  private final long index;
  private final long position;
  private final C value;
  private final Consumer<@Nullable R> caller;

  /**
   * Only Raftwire creates instances.
   *
   * @hidden
   */
  @InternalApi
  public Command(long index, long position, C value, Consumer<@Nullable R> caller) {
    this.index = index;
    this.position = position;
    this.value = value;
    this.caller = caller;
  }

  /**
   * Returns the unsigned index of its entry. Several commands may share one, and are then in the
   * same call, so use {@link #position} as an id. A durable state skips a command if it has applied
   * this index.
   */
  public long index() {
    return index;
  }

  /**
   * Returns a number that only this command has, so it can serve as an id. It is positive,
   * increases with gaps, and is the same on every member and in every replay. A forced cluster may
   * reuse the positions of the commands that it has lost.
   */
  public long position() {
    return position;
  }

  /** Returns what the decoder has made of the command. */
  public C value() {
    return value;
  }

  /**
   * Sets the result, from any thread. If this member has proposed the command, its caller gets the
   * result after the call of the apply stage has completed. Without a result, that caller fails.
   *
   * @param result must not change afterwards; null completes the caller's {@code Mono} empty
   */
  public void complete(@Nullable R result) {
    caller.accept(result);
  }
}
