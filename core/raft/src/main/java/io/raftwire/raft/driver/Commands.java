// Copyright 2026 The Raftwire Authors
// SPDX-License-Identifier: Apache-2.0
package io.raftwire.raft.driver;

import static java.util.Objects.requireNonNull;

import com.google.protobuf.ByteString;
import io.raftwire.CheckReturnValue;
import io.raftwire.raft.internal.driver.CommandQueue;
import io.raftwire.raftpb.Entry;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import reactor.core.publisher.Mono;

/**
 * Proposes commands, and returns the results of applying them (etcd: {@code pkg/wait}).
 *
 * <pre>{@code
 * Commands<Long, Long> commands = Commands.create(raft, bytes -> Long.valueOf(bytes.toStringUtf8()));
 *
 * // In the apply stage:
 * commands.in(work).forEach(command -> command.complete(sum += command.value()));
 *
 * // From any thread:
 * Mono<Long> newSum = commands.propose(ByteString.copyFromUtf8("5"));
 * }</pre>
 *
 * <p>A change of the leader fails no command, and applies none twice. An entry names the term for
 * which it was proposed, and all members skip it in any other. So a member that has applied a later
 * term proposes the commands that it has not seen again. Within a term, a follower sends an entry
 * again if its transport reports a loss, and the leader ignores a copy. Commands that wait together
 * share an entry. Those that are pending at the same time may be applied in any order.
 *
 * <p>The entries have a format of their own, so all members of a cluster must use this class, from
 * its founding on. Thread-safe.
 *
 * @param <C> a decoded command
 * @param <R> a result
 */
public final class Commands<C, R> {

  /** Decodes and validates a command. */
  @FunctionalInterface
  public interface Decoder<C> {
    /**
     * Returns the command, or throws if it is invalid. It is called before the command is proposed,
     * on the subscribing thread, and again in each member's apply stage. A failure there stops that
     * stage with an {@link UpgradeRequiredException}, so the outcome must depend only on the bytes,
     * and each release must accept all that the earlier ones did.
     *
     * <p>With Jackson, a decoder is {@code bytes -> mapper.readValue(bytes.newInput(),
     * Order.class)}.
     */
    C decode(ByteString command) throws Exception;
  }

  private final Decoder<C> decoder;
  private final CommandQueue<R> queue;

  private Commands(RaftDriver raft, Decoder<C> decoder, Duration timeout) {
    if (timeout.compareTo(Duration.ZERO) <= 0) {
      throw new IllegalArgumentException("timeout: " + timeout + " (expected: positive)");
    }
    this.decoder = requireNonNull(decoder, "decoder");
    this.queue = raft.useCommands(timeout);
  }

  /** Like {@link #create(RaftDriver, Decoder, Duration)}, with a timeout of 10 seconds. */
  public static <C, R> Commands<C, R> create(RaftDriver raft, Decoder<C> decoder) {
    return create(raft, decoder, Duration.ofSeconds(10));
  }

  /**
   * Creates the commands of a driver, whose {@link RaftDriver#propose} then fails.
   *
   * @param timeout the time from a first subscription to its failure, counted in the driver's ticks
   * @throws IllegalStateException if the driver has commands already, or if its stages run
   */
  public static <C, R> Commands<C, R> create(
      RaftDriver raft, Decoder<C> decoder, Duration timeout) {
    return new Commands<>(raft, decoder, timeout);
  }

  /**
   * Proposes a command. <b>One call is one command, which is applied at most once,</b> however
   * often the {@code Mono} is subscribed and whatever operators follow:
   *
   * <pre>{@code
   * commands.propose(five).timeout(Duration.ofSeconds(1)).retry(3); // applied once
   * Mono.defer(() -> commands.propose(five)).repeat(9);             // applied ten times
   * }</pre>
   *
   * <p>The command waits while there is no leader, while this member has 4 MiB of commands in
   * flight, and while its apply stage lags by more than an election timeout. It is refused while
   * the waiting ones take an eighth of the heap, or 192 MiB. The cancellation of its last
   * subscriber only withdraws a command that still waits. A further subscription
   *
   * <ul>
   *   <li>joins a pending command, and shares its timeout;
   *   <li>after a result receives the same object;
   *   <li>after a definite failure or a withdrawal proposes the command again;
   *   <li>after an indeterminate timeout waits for the outcome again, and receives the result even
   *       if the command was applied in between;
   *   <li>after any other indeterminate failure fails in the same way.
   * </ul>
   *
   * @param command at least 297 bytes below the {@code maxMessageBytes} of each member's transport
   * @return a cold {@code Mono}, which emits the result on the driver's thread for results, once
   *     this member has applied the command. It fails with an {@link IllegalArgumentException} if
   *     the command is too large or cannot be decoded. It fails with a {@link
   *     CommandFailedException} after the timeout, if too many commands wait, if the driver
   *     terminates or stops applying, or if the result is lost because this member has caught up by
   *     a snapshot.
   */
  @CheckReturnValue
  public Mono<R> propose(ByteString command) {
    // In the log, a command that cannot be decoded would stop every member's apply stage.
    return queue.propose(requireNonNull(command, "command"), () -> decode(command));
  }

  /**
   * Returns the decoded commands of a call of the apply stage, in the order in which to apply them.
   * The list is empty for a snapshot.
   *
   * @throws UpgradeRequiredException if the decoder refuses one of them. Let it pass to the driver.
   */
  public List<Command<C, R>> in(Committed work) {
    List<Command<C, R>> commands = new ArrayList<>(work.commandCount());
    for (Entry entry : work.commands()) {
      try {
        commands.addAll(queue.commandsOf(entry, this::decode));
      } catch (IllegalArgumentException e) {
        throw new UpgradeRequiredException(
            "at index " + entry.getIndex() + ", " + e.getMessage(), e.getCause());
      }
    }
    return commands;
  }

  private C decode(ByteString command) {
    try {
      return requireNonNull(decoder.decode(command), "the decoder returned null");
    } catch (Exception e) {
      throw new IllegalArgumentException("the command is invalid: " + e.getMessage(), e);
    }
  }
}
