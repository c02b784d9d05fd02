// Copyright 2026 The Raftwire Authors
// SPDX-License-Identifier: Apache-2.0
package io.raftwire.json;

import io.raftwire.raft.client.Codec;
import io.raftwire.raft.client.Codecs;
import java.lang.reflect.Type;

/**
 * Creates JSON codecs, which are thread-safe. Creating one takes milliseconds, so share it.
 *
 * <p>They store all fields of a class that are not static or transient, whatever their visibility,
 * and never the result of a getter. They respect Jackson's annotations. On the module path, open
 * the classes' packages to {@code io.raftwire.json} and {@code tools.jackson.databind}.
 */
public final class Json {

  /** The default of the max size of a remote client's command or query: 64 KiB. */
  public static final int DEFAULT_MAX_REQUEST_BYTES = 64 << 10;

  private Json() {}

  /** Returns the codecs of a state machine with queries, with the default size of a request. */
  public static <C, R, Q, V> Codecs<C, R, Q, V> codecs(
      Class<C> command, Class<R> result, Class<Q> query, Class<V> value) {
    return new Codecs<>(command(command), result(result), command(query), result(value));
  }

  /** Returns {@link #command(Type, int)} with {@link #DEFAULT_MAX_REQUEST_BYTES}. */
  public static <T> Codec<T> command(Class<T> type) {
    return command(type, DEFAULT_MAX_REQUEST_BYTES);
  }

  /**
   * Returns the codec of a command or a query, whose application version follows from {@link
   * Since}. Equal values have equal bytes, because it sorts the properties of each object and the
   * elements of each {@code Set}. A decoded set or map iterates in that order.
   *
   * <p>Decoding throws an {@code IOException} for an unknown property that is not null, and for a
   * missing or null value that is not declared optional. It also does so for more than 64 levels of
   * nesting, a decimal with more than 1,000 digits before or after its point, and a type of the JDK
   * that is not a plain value, such as {@code InetAddress}.
   *
   * <p>Decoding also refuses a number outside the range of its field, and a number for a date, a
   * time or a duration whose {@code @JsonFormat} gives it no unit.
   *
   * <p>{@link Codec#normalize}, which checks a client's command before the log, is stricter. It
   * throws for an integer that a double would round, a date that does not exist, a time or a zone
   * that its field would drop, and two spellings of one key. Decoding accepts those, so that an
   * entry of an earlier version of the class stays readable.
   *
   * @param type a class, or a parameterized type without type variables
   * @param maxRequestBytes the {@linkplain Codec#maxRequestBytes max size} of a remote client's
   *     request, at least 1. With colliding hashes, the time to decode a set grows with its square.
   * @throws IllegalArgumentException if the size is out of range
   */
  public static <T> Codec<T> command(Type type, int maxRequestBytes) {
    if (maxRequestBytes < 1) {
      throw new IllegalArgumentException(
          "maxRequestBytes: " + maxRequestBytes + " (expected: at least 1)");
    }
    return new CommandCodec<>(type, maxRequestBytes);
  }

  /** Returns {@link #result(Type)} of a class. */
  public static <T> Codec<T> result(Class<T> type) {
    return result((Type) type);
  }

  /**
   * Returns the codec of the result of a command or a query. It keeps the order of sets and maps,
   * ignores unknown properties, and reads a missing one as null or zero. So a client and a member
   * may run different releases. A value may have 128 levels of nesting.
   *
   * @param type a class, or a parameterized type without type variables
   */
  public static <T> Codec<T> result(Type type) {
    Mapping<T> mapping = new Mapping<>(type, Mapping.Use.RESULT);
    return Codec.of(mapping::write, mapping::read);
  }

  /** Returns {@link #state(Type)} of a class. */
  public static <T> Codec<T> state(Class<T> type) {
    return state((Type) type);
  }

  /**
   * Returns the codec of a snapshot. It keeps the order of sets and maps, and permits nulls.
   * Decoding throws an {@code IOException} for an unknown property that is not null. A state may
   * have 128 levels of nesting.
   *
   * <p>Encoding decodes its own output and compares it with the state, field by field. If they
   * differ, it throws a {@code RaftwireException} that names the field. So it does for a mutable
   * object in two places, and for a map that would lose its access order.
   *
   * @param type a class, or a parameterized type without type variables
   * @throws io.raftwire.RaftwireException if JSON cannot restore the declared type of a field
   */
  public static <T> Codec<T> state(Type type) {
    return new StateCodec<>(type);
  }
}
