// Copyright 2026 The Raftwire Authors
// SPDX-License-Identifier: Apache-2.0
package io.raftwire.raft.client.internal;

import com.google.protobuf.ByteString;
import io.raftwire.RaftwireException;
import io.raftwire.group.FeedEvent;
import io.raftwire.raft.client.Applied;
import io.raftwire.raft.client.Codec;
import java.time.Instant;
import java.util.Objects;
import java.util.Optional;
import org.jspecify.annotations.Nullable;
import reactor.core.CoreSubscriber;
import reactor.core.publisher.Flux;
import reactor.core.publisher.FluxOperator;
import reactor.core.scheduler.Scheduler;

/** What the feeds of a node and of a handle have in common. */
public final class Feeds {

  private Feeds() {}

  /** Throws an {@link IllegalArgumentException} unless a feed can start at a position. */
  public static void checkStart(long position) {
    if (position < 1 || position == Long.MAX_VALUE) {
      throw new IllegalArgumentException(
          "fromPosition: " + position + " (expected: 1, or a position of the group plus one)");
    }
  }

  /**
   * Returns the events of some pages, which are decoded and signalled on a scheduler. It fails with
   * a {@link RaftwireException} if the codec does.
   */
  public static <C> Flux<Applied<C, @Nullable Void>> events(
      Flux<ByteString> pages, Codec<C> commands, Scheduler scheduler) {
    return new FluxOperator<ByteString, Applied<C, @Nullable Void>>(pages) {
      @Override
      public void subscribe(CoreSubscriber<? super Applied<C, @Nullable Void>> actual) {
        source.subscribe(new FeedEmitter<>(actual, event -> decode(event, commands), scheduler));
      }
    };
  }

  private static <C> Applied<C, @Nullable Void> decode(FeedEvent event, Codec<C> commands) {
    ByteString encoded = event.command();
    Optional<C> command;
    try {
      command =
          encoded == null
              ? Optional.empty()
              : Optional.of(
                  Objects.requireNonNull(commands.decode(encoded), "decode returned null"));
    } catch (Throwable e) {
      // Reactor would rethrow an error such as a LinkageError, and the feed would fall silent.
      throw new RaftwireException(
          "the codec cannot decode the command at position " + event.position() + ": " + e, e);
    }
    return new Applied<C, @Nullable Void>(
        event.position(),
        event.term(),
        Instant.ofEpochMilli(event.millis()),
        event.rulesVersion(),
        command,
        null);
  }
}
