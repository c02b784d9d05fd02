// Copyright 2026 The Raftwire Authors
// SPDX-License-Identifier: Apache-2.0
package io.raftwire.spring;

import com.google.protobuf.ByteString;
import io.raftwire.RaftwireException;
import io.raftwire.json.Json;
import io.raftwire.raft.client.Codec;
import io.raftwire.raft.client.StateDigest;
import io.raftwire.raft.node.SimpleStateMachine;
import java.io.IOException;
import java.util.Objects;
import java.util.Optional;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;
import org.springframework.core.ResolvableType;

/**
 * A state machine whose whole state is one mutable object, which its snapshots store with {@link
 * Json#state(Class)}. It needs neither snapshot code nor a codec, and also works outside an
 * application context. The members {@linkplain #stateDigest compare their states}.
 *
 * <p><b>A state that JSON would not restore as it is never replaces the log.</b> The constructor
 * checks the state's declared types and its initial value. Each snapshot is decoded and compared
 * with the state, field by field, and fails if they differ. So that a test shows such a value, the
 * comparison also runs after the first, second, fourth, eighth and so on batch of commands, and
 * logs an error. Transient fields are not part of the state. A state may have 128 levels of
 * nesting. With more, every snapshot fails, so let {@code apply} limit the depth of a tree or a
 * chain, or store its elements in a flat map by id.
 *
 * <p>The constructor refuses, for example, a field that is an {@code Object}, an interface without
 * type information, a {@code TreeMap} that is declared as a {@code Map}, a set that is declared as
 * a {@code Collection}, a concurrent collection that is declared as an ordinary one, a bounded
 * queue, or a map in access order. A snapshot fails if the state has one mutable object in two
 * places. Each error names the field.
 *
 * @param <C> the command type
 * @param <R> the result type
 * @param <T> the state's type, which the subclass must name without type variables
 */
public abstract class JsonStateMachine<C, R extends @Nullable Object, T>
    extends SimpleStateMachine<C, R, T> {

  private static final Logger log = LoggerFactory.getLogger(JsonStateMachine.class);

  // A host has thousands of instances of one class.
  private static final ClassValue<Codec<?>> CODECS =
      new ClassValue<>() {
        @Override
        protected Codec<?> computeValue(Class<?> machine) {
          ResolvableType own = ResolvableType.forClass(JsonStateMachine.class, machine);
          return Json.state(BeanCodecs.resolve(own.getGeneric(2)).getType());
        }
      };

  private final Codec<T> codec;
  private long batches;

  /**
   * Creates a state machine.
   *
   * @param initial the state before the first command, which no other state machine may share
   * @throws RaftwireException if JSON would not restore the state; it names the field
   */
  protected JsonStateMachine(T initial) {
    this(initial, new LateCodec<>());
  }

  @SuppressWarnings("unchecked") // The codec is made for this class's own type argument.
  private JsonStateMachine(T initial, LateCodec<T> late) {
    super(initial, late);
    try {
      codec = (Codec<T>) CODECS.get(getClass());
      var unused = codec.encode(initial);
    } catch (IOException | RaftwireException e) {
      throw new InvalidSetupException(
          String.valueOf(e.getMessage()),
          "Declare each field with the class of its value, such as a record or a TreeMap. Or extend"
              + " SimpleStateMachine, and supply a codec.");
    }
    late.target = codec;
  }

  @Override
  public void flush() {
    if (Long.bitCount(++batches) == 1) {
      try {
        var unused = codec.encode(state());
      } catch (IOException | RuntimeException e) {
        // An exception would stop all replicas, although their log is intact.
        log.error("Snapshots of {} will fail: {}", getClass().getName(), e.getMessage());
      }
    }
  }

  /** Stands in for the codec, because the class is unknown until the superclass is constructed. */
  private static final class LateCodec<T> implements Codec<T> {
    @Nullable Codec<T> target;

    @Override
    public ByteString encode(T value) throws IOException {
      return Objects.requireNonNull(target).encode(value);
    }

    @Override
    public T decode(ByteString bytes) throws IOException {
      return Objects.requireNonNull(target).decode(bytes);
    }

    @Override
    public Optional<StateDigest> digest(T state) throws IOException {
      return Objects.requireNonNull(target).digest(state);
    }
  }
}
