// Copyright 2026 The Raftwire Authors
// SPDX-License-Identifier: Apache-2.0
package io.raftwire.spring;

import com.google.protobuf.ByteString;
import io.raftwire.raft.client.Codec;
import java.io.IOException;
import java.lang.reflect.Modifier;
import java.lang.reflect.ParameterizedType;
import java.time.LocalDate;
import java.util.List;
import java.util.Objects;
import java.util.Set;
import java.util.stream.Stream;

/**
 * Bounds the work of filling the hash tables of one request, whose client may have chosen equal
 * hashes. It assumes that all hashes are equal. A limit of the actual collisions would differ
 * between members, since the hash of an enum does.
 */
final class HashLimits {

  private static final int MAX_KEYS = 1024;

  /**
   * A set of n elements compares each of its bytes up to n times. At this limit, the worst set
   * takes about as long to decode as an ordinary request of 4 MiB, or less.
   */
  private static final int MAX_COMPARED_BYTES = 1 << 27;

  // An attribute of Jackson's context would be lost where a deserializer calls the mapper.
  private static final ThreadLocal<HashLimits> CURRENT = new ThreadLocal<>();

  private final int requestBytes;
  private int keys;

  /** The max product of the sizes of nested sets, within the set that is being decoded. */
  private long product = 1;

  private HashLimits(int requestBytes) {
    this.requestBytes = requestBytes;
  }

  /** Decodes JSON within the limits of a request that a client has sent in a number of bytes. */
  static <T> T decode(Codec<T> codec, ByteString json, int requestBytes) throws IOException {
    HashLimits outer = CURRENT.get();
    CURRENT.set(new HashLimits(requestBytes));
    try {
      return codec.decode(json);
    } finally {
      CURRENT.set(outer);
    }
  }

  /** Returns the limits of the request that this thread decodes. */
  static HashLimits current() {
    return Objects.requireNonNull(CURRENT.get());
  }

  /** Returns whether a hash map is slow for many keys of a class that have the same hash. */
  static boolean mayCollide(Class<?> type) {
    // HashMap sorts them only if their class itself implements Comparable of that class,
    // which the subclass of an abstract Calendar does not.
    // An application's compareTo may return 0 for unequal keys, which HashMap then scans.
    boolean sorted =
        JsonCodecs.isOfJdk(type)
            && !Modifier.isAbstract(type.getModifiers())
            && Stream.of(type.getGenericInterfaces())
                .anyMatch(
                    one ->
                        one instanceof ParameterizedType generic
                            && generic.getRawType() == Comparable.class
                            && generic.getActualTypeArguments()[0] == type);
    return !sorted && !Enum.class.isAssignableFrom(type) && type != LocalDate.class;
  }

  /** Counts a map key that may collide. */
  void addKey() {
    if (++keys > MAX_KEYS) {
      throw invalid("request: " + keys + " map keys", MAX_KEYS + "");
    }
  }

  /** Begins to decode the elements of a hash set, and returns an argument for {@link #fill}. */
  long beginSet() {
    long outer = product;
    product = 1;
    return outer;
  }

  /** Fills a new hash set, unless that could take too long. */
  @SuppressWarnings("unchecked") // The set is new, and is for these elements.
  Object fill(Object set, List<Object> elements, long outer) {
    List<?> classes =
        elements.stream().filter(Objects::nonNull).map(Object::getClass).distinct().toList();
    if (classes.size() != 1 || mayCollide((Class<?>) classes.get(0))) {
      // Each comparison of two elements repeats the comparisons of the sets inside them.
      product *= elements.size();
      int max = MAX_COMPARED_BYTES / requestBytes;
      if (product > max) {
        throw invalid(
            "a set's size, times that of the sets inside it: " + product,
            max + " in a request of " + requestBytes + " bytes");
      }
    }
    product = Math.max(product, outer);
    ((Set<Object>) set).addAll(elements);
    return set;
  }

  private static IllegalArgumentException invalid(String problem, String max) {
    return new IllegalArgumentException(
        "%s (expected: at most %s, or a type such as String, Long or an enum)"
            .formatted(problem, max));
  }
}
