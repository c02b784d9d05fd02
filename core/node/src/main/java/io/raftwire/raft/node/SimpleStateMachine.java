// Copyright 2026 The Raftwire Authors
// SPDX-License-Identifier: Apache-2.0
package io.raftwire.raft.node;

import com.google.protobuf.ByteString;
import io.raftwire.InternalApi;
import io.raftwire.raft.client.Codec;
import io.raftwire.raft.client.StateDigest;
import java.io.IOException;
import java.io.InputStream;
import java.io.OutputStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Objects;
import java.util.Optional;
import org.jspecify.annotations.Nullable;

/**
 * A state machine whose whole state is one mutable object with a codec, so that it needs no
 * snapshot code. Commands wait while a snapshot encodes the state, so this class suits a state of
 * up to some megabytes.
 *
 * <p>A decoded state must behave like the encoded one. A snapshot that the codec cannot decode
 * fails, so that it never replaces the log. So does the node's start, if the codec cannot encode
 * and decode the initial state. Members compare their states if the codec has a {@linkplain
 * Codec#digest digest}, as that of {@code Json.state} does.
 *
 * @param <C> the command type
 * @param <R> the result type
 * @param <T> the state's type
 */
public abstract class SimpleStateMachine<C, R extends @Nullable Object, T>
    implements StateMachine<C, R> {

  private final Codec<T> codec;
  private T state;

  /**
   * Creates a state machine.
   *
   * @param initial the state before the first command, which no other state machine may share
   * @param codec encodes on the apply thread, and also decodes on the snapshot thread
   */
  protected SimpleStateMachine(T initial, Codec<T> codec) {
    this.state = Objects.requireNonNull(initial, "initial");
    this.codec = Objects.requireNonNull(codec, "codec");
  }

  /** Returns the state. A restore replaces it, so do not keep it or its parts in a field. */
  protected T state() {
    return state;
  }

  // The methods are not final, or a framework's proxy would run them on its own empty fields.
  @Override
  public Optional<StateDigest> stateDigest() throws IOException {
    return codec.digest(state);
  }

  /**
   * Throws unless the codec can encode and decode the state.
   *
   * @hidden
   */
  @InternalApi
  public void checkCodec() throws IOException {
    Objects.requireNonNull(codec.decode(codec.encode(state)), "the decoded state");
  }

  @Override
  public SnapshotWriter snapshot() throws IOException {
    ByteString captured = codec.encode(state);
    return target -> {
      // The log would otherwise be compacted in favor of a snapshot that no member can restore.
      Objects.requireNonNull(codec.decode(captured), "the decoded state");
      try (OutputStream out = Files.newOutputStream(target)) {
        captured.writeTo(out);
      }
    };
  }

  @Override
  public void restore(Path snapshot) throws IOException {
    try (InputStream in = Files.newInputStream(snapshot)) {
      state = codec.decode(ByteString.readFrom(in));
    }
  }
}
