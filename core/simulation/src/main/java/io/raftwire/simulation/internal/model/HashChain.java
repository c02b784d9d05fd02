// Copyright 2026 The Raftwire Authors
// SPDX-License-Identifier: Apache-2.0
package io.raftwire.simulation.internal.model;

import com.google.protobuf.ByteString;
import io.raftwire.raft.client.CommandRejectedException;
import io.raftwire.raft.client.StateDigest;
import io.raftwire.raft.node.DurableStateMachine;
import io.raftwire.raft.node.StateMachine;
import io.raftwire.simulation.internal.kernel.SimulationLoop;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.channels.FileChannel;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.time.Instant;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Collections;
import java.util.List;
import java.util.Objects;
import java.util.Optional;
import java.util.random.RandomGenerator;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/** The built-in state machine: a hash of all commands, so any difference between replicas stays. */
class HashChain implements StateMachine<ByteString, @Nullable ByteString> {

  /**
   * The whole state. The position is that of the last command that was not rejected, or of the last
   * deadline. Each timer has its deadline in milliseconds, or 0.
   */
  record State(long position, long hash, List<Long> timers) {}

  static final int TIMERS = 3;

  // No other command starts like this, because each repeats one byte and is padded with zeros.
  private static final ByteString TIMER = ByteString.copyFrom(new byte[] {1, 2});

  private final boolean directorySnapshot;
  private final int padding;
  private int rulesVersion;
  // A fault that shows only in the digest. It is stored and copied with the state.
  boolean corrupt;
  private State state = new State(0, 0, Collections.nCopies(TIMERS, 0L));

  /** Creates a state machine whose snapshot and store have a number of further bytes. */
  HashChain(boolean directorySnapshot, int padding) {
    this.padding = padding;
    this.directorySnapshot = directorySnapshot;
  }

  static ByteString command(RandomGenerator random) {
    byte[] bytes = new byte[random.nextInt(random.nextInt(10) == 0 ? 1500 : 40)];
    Arrays.fill(bytes, (byte) random.nextInt(256));
    return ByteString.copyFrom(bytes);
  }

  /** Returns a command that sets a timer to expire after some time, or cancels it if that is 0. */
  static ByteString timer(int timer, long millis) {
    return TIMER.concat(
        ByteString.copyFrom(ByteBuffer.allocate(12).putInt(timer).putLong(millis).array()));
  }

  /** Turns this into the next release. */
  final HashChain withNewRules() {
    rulesVersion = 1;
    return this;
  }

  @Override
  public int rulesVersion() {
    return rulesVersion;
  }

  @Override
  public Optional<StateDigest> stateDigest() {
    return Optional.of(StateDigest.of(corrupt ? ~state.hash : state.hash));
  }

  final State state() {
    return state;
  }

  @Override
  @SuppressWarnings("NullAway") // It ignores the nullable type argument.
  public @Nullable ByteString apply(ByteString command, Context context) throws IOException {
    long hash = SimulationLoop.mix(state.hash + context.position(), command.hashCode());
    if (hash % 13 == 0) {
      throw new CommandRejectedException("rejected at " + context.position());
    }
    List<Long> timers = state.timers;
    if (command.startsWith(TIMER)) {
      ByteBuffer arguments = command.substring(TIMER.size()).asReadOnlyByteBuffer();
      int timer = arguments.getInt();
      long millis = arguments.getLong();
      timers = new ArrayList<>(timers);
      timers.set(timer, millis == 0 ? 0 : context.time().toEpochMilli() + millis);
    }
    state = new State(context.position(), hash, timers);
    if (hash % 11 == 0) {
      return null;
    }
    // A few large results exceed a small node's memory for them, so that it drops some.
    byte[] result = new byte[hash % 5 == 0 ? 600 : Long.BYTES];
    return ByteString.copyFrom(ByteBuffer.wrap(result).putLong(0, hash));
  }

  @Override
  public Optional<Instant> nextDeadline() {
    return state.timers.stream()
        .filter(at -> at != 0)
        .min(Long::compare)
        .map(Instant::ofEpochMilli);
  }

  /** Clears only the earliest timer, so that another one may still be due afterwards. */
  @Override
  public void onDeadline(Context context) throws IOException {
    List<Long> timers = new ArrayList<>(state.timers);
    timers.set(timers.indexOf(nextDeadline().orElseThrow().toEpochMilli()), 0L);
    long hash = SimulationLoop.mix(state.hash + context.position(), context.time().toEpochMilli());
    state = new State(context.position(), hash, timers);
  }

  @Override
  public SnapshotWriter snapshot() {
    byte[] bytes = encode(state);
    return target -> {
      if (directorySnapshot) {
        Files.createDirectories(target.resolve("nested"));
        Files.write(target.resolve("empty"), new byte[0]);
      }
      Files.write(file(target), bytes);
    };
  }

  @Override
  public void restore(Path snapshot) throws IOException {
    if (directorySnapshot && Files.size(snapshot.resolve("empty")) != 0) {
      throw new IOException("the snapshot has changed");
    }
    // The state machine has no checksum of its own, so the node must have verified the snapshot.
    load(file(snapshot));
  }

  final void load(Path file) throws IOException {
    byte[] bytes = Files.readAllBytes(file);
    // The position is never negative.
    corrupt = bytes.length > 0 && bytes[0] < 0;
    state = decode(bytes);
  }

  private Path file(Path snapshot) {
    return directorySnapshot ? snapshot.resolve("nested/state") : snapshot;
  }

  /** Pads the state, so that it spans several sectors. */
  final byte[] encode(State state) {
    byte[] bytes =
        new byte[padding + Math.max(16 + 8 * TIMERS, 16 + Math.floorMod(state.hash, 1600))];
    Arrays.fill(bytes, (byte) state.hash);
    ByteBuffer buffer =
        ByteBuffer.wrap(bytes)
            .putLong(corrupt ? ~state.position : state.position)
            .putLong(state.hash);
    state.timers.forEach(buffer::putLong);
    return bytes;
  }

  private State decode(byte[] bytes) {
    ByteBuffer buffer = ByteBuffer.wrap(bytes);
    State state =
        new State(
            corrupt ? ~buffer.getLong() : buffer.getLong(),
            buffer.getLong(),
            Stream.generate(buffer::getLong).limit(TIMERS).toList());
    // Damage to the padding must show too.
    return Arrays.equals(bytes, encode(state))
        ? state
        : new State(state.position, ~state.hash, state.timers);
  }

  /** The same with a store of its own, which is one file that is replaced atomically. */
  static final class Durable extends HashChain
      implements DurableStateMachine<ByteString, @Nullable ByteString> {

    private final boolean commitsOnItsOwn;
    private @Nullable Path directory;
    private byte[] committed = {};

    Durable(boolean commitsOnItsOwn, boolean directorySnapshot, int padding) {
      super(directorySnapshot, padding);
      this.commitsOnItsOwn = commitsOnItsOwn;
    }

    @Override
    public long open(Path directory) throws IOException {
      this.directory = directory;
      if (Files.exists(directory.resolve("store"))) {
        load(directory.resolve("store"));
      }
      return state().position;
    }

    @Override
    public @Nullable ByteString apply(ByteString command, Context context) throws IOException {
      ByteString result = super.apply(command, context);
      if (commitsOnItsOwn && state().hash % 4 == 0) {
        commit();
      }
      return result;
    }

    @Override
    public void onDeadline(Context context) throws IOException {
      super.onDeadline(context);
      if (commitsOnItsOwn && state().hash % 2 == 0) {
        commit();
      }
    }

    @Override
    public void restore(Path snapshot) throws IOException {
      super.restore(snapshot);
      if (commitsOnItsOwn) {
        commit();
      }
    }

    @Override
    public void sync() throws IOException {
      commit();
      try (FileChannel channel = FileChannel.open(Objects.requireNonNull(directory))) {
        channel.force(true);
      }
    }

    /** Replaces the store. Without an fsync of the directory, a power loss may undo that. */
    private void commit() throws IOException {
      // The sync after a restore would otherwise need space for a third copy beside the snapshot.
      if (Arrays.equals(encode(state()), committed)) {
        return;
      }
      Path temporary = Objects.requireNonNull(directory).resolve("store.tmp");
      Files.write(temporary, encode(state()));
      try (FileChannel channel = FileChannel.open(temporary)) {
        channel.force(true);
      }
      Files.move(temporary, temporary.resolveSibling("store"), StandardCopyOption.ATOMIC_MOVE);
      committed = encode(state());
    }

    @Override
    public void close() {}
  }
}
