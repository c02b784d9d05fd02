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
 *
 * <p>They call no setter for a field, so validate a command in its constructor or in the state
 * machine. A sealed interface needs {@code @JsonTypeInfo(use = JsonTypeInfo.Id.SIMPLE_NAME)}. In a
 * command or a state, an unknown property, subtype or constant fails despite {@code ignoreUnknown},
 * {@code @JsonIncludeProperties}, {@code defaultImpl} and {@code @JsonFormat}. {@code
 * core/docs/json.md#changing-a-class} says how a class may change between releases.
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
   * <p>A node calls {@code normalize} itself. If your own code puts a client's command into a log,
   * propose the result of {@code codec.normalize(codec.decode(bytes), bytes)}.
   *
   * <p><b>Optional fields.</b> A field is optional if it is an {@code Optional}, or has {@link
   * Since}, any {@code @Nullable} that is retained at run time, or {@code @JsonSetter(nulls =
   * ...)}. In a class that is not a record, a missing field keeps its initial value, and is refused
   * if that is null. A {@code List<@Nullable String>} permits null elements, and an {@code Object}
   * may hold any JSON. Each member decodes a command by itself, so a default or a constructor must
   * not use a clock or a random number.
   *
   * <p><b>Numbers.</b> A command is refused if one of its numbers would become another value, and
   * the message names the field. Examples are 200 for a {@code byte}, 1.5 for an {@code int}, 1e40
   * for a {@code float}, and 9007199254740993 for a {@code double}. A number with an exponent, or
   * with a fraction other than zero, is rounded to the nearest {@code float} or {@code double},
   * also in an {@code Object}. So use a {@code BigDecimal} for money. Two spellings of one key are,
   * for example, 1 and 01.
   *
   * <p><b>Times.</b> Send a date, a time or a duration as ISO 8601 text. A {@code LocalDate}
   * refuses a time, a {@code LocalTime} a date, and a {@code LocalDateTime} a zone. Prefer {@code
   * java.time}, because a {@code Date} ignores the text after its pattern, and a {@code
   * java.sql.Time} reads 25:00:00 as 01:00:00. These fields also accept a number:
   *
   * <ul>
   *   <li>An {@code Instant} with {@code @JsonFormat(without =
   *       READ_DATE_TIMESTAMPS_AS_NANOSECONDS)} reads whole milliseconds since 1970.
   *   <li>An {@code Instant} with {@code @JsonFormat(shape = NUMBER)} reads seconds since 1970. It
   *       is also stored as a number, so keep the annotation while the log has one.
   *   <li>A {@code Duration} with {@code @JsonFormat(pattern = "SECONDS")} reads seconds. With
   *       another pattern, such as {@code MINUTES}, it reads whole units.
   * </ul>
   *
   * <p>A command must be UTF-8, with or without a byte order mark. A member's own commands are
   * limited only by {@code maxCommandBytes}, and not by {@code maxRequestBytes}.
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
   * <p>An older release reads a new enum constant as its {@code @JsonEnumDefaultValue}, and fails
   * without one. It also fails on a new subtype.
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
   * <p>A member whose snapshot fails keeps running, but cannot compact its log until the class or
   * {@code apply} is changed. These states are refused:
   *
   * <ul>
   *   <li>One mutable object is in two places, such as a list, an array or an object with a field
   *       that is not final. Store its id in one of the places, or a copy.
   *   <li>The state has a map and its {@code keySet()} or {@code values()}, or a collection other
   *       than an {@code EnumSet} and an unmodifiable view of it. Write a method that returns the
   *       view.
   *   <li>A {@code LinkedHashMap} is in access order. Use insertion order, and let {@code apply}
   *       remove a key and put it again.
   *   <li>A collection has a comparator. Use {@code Comparable} elements.
   *   <li>A queue is bounded. Enforce the limit in {@code apply}.
   *   <li>A {@code TreeMap} is declared as a {@code Map}. Declare the field with the class itself.
   *   <li>A map has a null key, which JSON cannot express.
   * </ul>
   *
   * <p>Immutable values may be shared. A decoded collection is mutable, so let the constructor of a
   * shared record copy it, for example with {@code List.copyOf}. The codec cannot see which
   * collection a {@code subList}, a {@code headMap} or a view of an {@code EnumSet} belongs to, so
   * store a copy of it.
   *
   * <p>A {@code HashMap} or a {@code HashSet} may iterate in another order after a restore. If
   * {@code apply} iterates over a map or a set, use a linked or a sorted one.
   *
   * <p>Its {@linkplain Codec#digest digest} covers what is stored. It ignores the order of fields,
   * maps and sets, how a number is spelled, and whether a field without {@code @Since} is null,
   * zero or empty. A release that removes a field has another scheme, and so is not compared with
   * earlier ones. A state whose classes use {@code @JsonIdentityInfo} has no digest.
   *
   * @param type a class, or a parameterized type without type variables
   * @throws io.raftwire.RaftwireException if JSON cannot restore the declared type of a field
   */
  public static <T> Codec<T> state(Type type) {
    return new StateCodec<>(type);
  }
}
