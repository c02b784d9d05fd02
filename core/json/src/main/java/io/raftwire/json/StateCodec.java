// Copyright 2026 The Raftwire Authors
// SPDX-License-Identifier: Apache-2.0
package io.raftwire.json;

import com.google.protobuf.ByteString;
import io.raftwire.RaftwireException;
import io.raftwire.raft.client.Codec;
import io.raftwire.raft.client.StateDigest;
import java.io.IOException;
import java.lang.reflect.Array;
import java.lang.reflect.Type;
import java.nio.file.Path;
import java.util.Collection;
import java.util.Comparator;
import java.util.Deque;
import java.util.EnumMap;
import java.util.EnumSet;
import java.util.HashMap;
import java.util.HashSet;
import java.util.IdentityHashMap;
import java.util.Iterator;
import java.util.LinkedHashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.PriorityQueue;
import java.util.Queue;
import java.util.Set;
import java.util.SortedMap;
import java.util.SortedSet;
import java.util.Spliterator;
import java.util.WeakHashMap;
import java.util.concurrent.BlockingQueue;
import java.util.concurrent.PriorityBlockingQueue;
import java.util.concurrent.atomic.AtomicReference;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import tools.jackson.databind.JavaType;
import tools.jackson.databind.exc.InvalidDefinitionException;

/** The codec of {@link Json#state(Type)}, which refuses what it would not decode as it is. */
final class StateCodec<T> implements Codec<T> {

  // A copy of another kind would have another order, or would accept duplicates.
  private static final List<Class<?>> KINDS =
      List.of(
          Set.class,
          EnumMap.class,
          EnumSet.class,
          IdentityHashMap.class,
          WeakHashMap.class,
          SortedMap.class,
          SortedSet.class,
          LinkedHashMap.class,
          LinkedHashSet.class);

  // Such a view may hide a sorted collection.
  private static final Pattern WRAPPER =
      Pattern.compile("java\\.util\\.Collections\\$(Synchronized|Checked|SetFromMap)");

  /** The application's objects with their latest copies, and the places of mutable objects. */
  private record Seen(IdentityHashMap<Object, Object> copies, SharedObjects shared) {}

  private final Mapping<T> json;
  private final Optional<Long> scheme;

  StateCodec(Type type) {
    json = new Mapping<>(type, Mapping.Use.STATE);
    checkType("state", json.type, new HashSet<>());
    scheme = DigestScheme.of(json);
  }

  @Override
  public ByteString encode(T state) {
    try {
      ByteString bytes = json.write(state);
      Seen seen = new Seen(new IdentityHashMap<>(), new SharedObjects());
      compare("state", state, json.read(bytes), seen);
      return bytes;
    } catch (IOException e) {
      throw invalid("state", e);
    }
  }

  @Override
  public T decode(ByteString bytes) throws IOException {
    return json.read(bytes);
  }

  @Override
  public Optional<StateDigest> digest(T state) throws IOException {
    if (scheme.isEmpty()) {
      return Optional.empty();
    }
    long hash = StateDigest.of(CanonicalJson.acrossReleases(json, state)).hash();
    return Optional.of(new StateDigest(scheme.get(), hash));
  }

  /** Checks the declared types, since an initial state has no values of most of them. */
  private void checkType(String path, JavaType type, Set<JavaType> seen) {
    Class<?> raw = type.getRawClass();
    if (raw == Object.class || raw == Number.class) {
      throw invalid(path, "its type is " + raw.getName() + " (expected: a specific type)");
    } else if (raw.isArray() || StoredField.isOfJdk(raw)) {
      Stream.concat(
              Stream.ofNullable(type.getContentType()),
              type.getBindings().getTypeParameters().stream())
          .forEach(element -> checkType(path + "[]", element, seen));
    } else if (!raw.isEnum() && seen.add(type)) {
      try {
        var unused = json.mapper.readValue("{}", type);
      } catch (RuntimeException e) {
        // Other errors only concern the missing values.
        if (e instanceof InvalidDefinitionException) {
          throw invalid(path, e);
        }
      }
      for (StoredField stored : StoredField.of(raw)) {
        // An annotation can give a field its type information or its own deserializer.
        if (Stream.of(stored.field.getAnnotations())
            .noneMatch(a -> a.toString().contains(".jackson."))) {
          JavaType own = stored.typeIn(type, json.mapper.getTypeFactory());
          checkType(path + "." + stored.field.getName(), own, seen);
        }
      }
      for (Class<?> subclass : raw.isSealed() ? raw.getPermittedSubclasses() : new Class<?>[0]) {
        if (subclass.getTypeParameters().length == 0) {
          checkType(path, json.mapper.constructType(subclass), seen);
        }
      }
    }
  }

  /** Compares a value with its decoded copy. Messages omit the values, which may be secret. */
  @SuppressWarnings("ReferenceEquality") // A shared object must stay one object.
  private static void compare(
      String path, @Nullable Object value, @Nullable Object copy, Seen seen) {
    if (value == null || copy == null || value == copy) {
      require(value == copy, path, "it would have another value");
      return;
    }
    Class<?> type = value.getClass();
    boolean container =
        StoredField.isOfJdk(type) && (value instanceof Collection || value instanceof Map);
    boolean mayChangeClass = container && !needsSameClass(value);
    if (mayChangeClass
        ? KINDS.stream().anyMatch(kind -> kind.isInstance(value) && !kind.isInstance(copy))
        : type != copy.getClass()) {
      throw invalid(path, "a " + type.getName() + " would become a " + copy.getClass().getName());
    }
    require(
        (comparator(value) == null) == (comparator(copy) == null),
        path,
        "it would lose its comparator (expected: Comparable elements)");
    require(
        !isBounded(value) && !isBounded(copy),
        path,
        "JSON does not store its capacity (expected: an unbounded queue, and a limit in apply)");
    List<StoredField> fields = StoredField.of(type);
    if (!fields.isEmpty() && seen.copies.put(value, copy) == copy) {
      return;
    }
    String shared = seen.shared.add(path, value, copy);
    if (shared != null) {
      String where =
          shared.equals(path)
              ? "in two elements of " + path.replaceFirst("(.*)\\[].*", "$1")
              : "also in " + shared;
      throw invalid(
          path,
          "a mutable object in two places, %s, would become two objects (expected: its id in one, or a copy such as that of List.copyOf)"
              .formatted(where));
    }
    if (value instanceof Map<?, ?> map && copy instanceof Map<?, ?> other) {
      require(
          isInAccessOrder(map) == isInAccessOrder(other),
          path,
          "JSON does not store that a map is in access order (expected: insertion order; let apply remove a key and put it again)");
      require(map.keySet().equals(other.keySet()), path, "it would have other keys");
      compareEqualElements(path, map.keySet(), other.keySet(), seen);
      String each = path + "[]";
      map.forEach((key, element) -> compare(each, element, other.get(key), seen));
    } else if (value instanceof Collection<?> all && copy instanceof Collection<?> other) {
      require(all.size() == other.size(), path, "it would have another size");
      if (isUnordered(copy)) {
        require(other.containsAll(all), path, "it would have other elements");
        compareEqualElements(path, all, other, seen);
      } else {
        Iterator<?> others = other.iterator();
        String each = path + "[]";
        all.forEach(element -> compare(each, element, others.next(), seen));
      }
    } else if (value instanceof Optional<?> optional && copy instanceof Optional<?> other) {
      compare(path, optional.orElse(null), other.orElse(null), seen);
    } else if (value instanceof AtomicReference<?> one
        && copy instanceof AtomicReference<?> other) {
      compare(path, one.get(), other.get(), seen);
    } else if (type.isArray()) {
      require(Array.getLength(value) == Array.getLength(copy), path, "it would have another size");
      String element = path + "[]";
      for (int i = 0; i < Array.getLength(value); i++) {
        compare(element, Array.get(value, i), Array.get(copy, i), seen);
      }
    } else if (StoredField.isOfJdk(type) || value instanceof Path) {
      // An AtomicLong, for example, has no equals.
      boolean same = value.equals(copy) || value.toString().equals(copy.toString());
      require(same, path, "it would have another value");
    }
    for (StoredField stored : fields) {
      compare(path + "." + stored.field.getName(), stored.get(value), stored.get(copy), seen);
    }
  }

  // An element's equals may ignore fields, and does not show that the element is shared.
  private static void compareEqualElements(
      String path, Collection<?> all, Collection<?> other, Seen seen) {
    Map<Object, Object> byValue = new HashMap<>();
    other.forEach(copy -> byValue.put(copy, copy));
    for (Object element : all) {
      if (byValue.containsKey(element)) {
        compare(path + "[]", element, byValue.get(element), seen);
      }
    }
  }

  /** Returns whether a collection may behave in a way that its interfaces do not show. */
  private static boolean needsSameClass(Object value) {
    // A concurrent one may be changed during an iteration, and a queue may have any order.
    return value.getClass().getPackageName().equals("java.util.concurrent")
        || (value instanceof Queue && !(value instanceof Deque))
        || (!(value instanceof List) && WRAPPER.matcher(value.getClass().getName()).lookingAt());
  }

  // A HashSet or Set.copyOf, as in a record's constructor, may give an equal set another order.
  private static boolean isUnordered(Object copy) {
    return copy instanceof Set<?> set
        && StoredField.isOfJdk(set.getClass())
        && !set.spliterator().hasCharacteristics(Spliterator.ORDERED);
  }

  /** Returns whether a read moves a key to the end. No method reports that, so this tries it. */
  private static boolean isInAccessOrder(Map<?, ?> map) {
    if (map.getClass() == LinkedHashMap.class && map.size() < 2) {
      @SuppressWarnings("unchecked") // Only the order of the clone is used.
      Map<Object, Object> clone = (Map<Object, Object>) ((LinkedHashMap<?, ?>) map).clone();
      clone.putAll(Map.of(0, 0, 1, 1));
      return isInAccessOrder(clone);
    } else if (map.size() < 2
        || !(map instanceof LinkedHashMap || StoredField.isOfJdk(map.getClass()))) {
      return false;
    }
    // A subclass may count the calls of get.
    Object first = map.keySet().iterator().next();
    var unused = map.getOrDefault(first, null);
    if (Objects.equals(first, map.keySet().iterator().next())) {
      return false;
    }
    // The state must stay as it was, so the other keys move after the first again.
    for (int i = 1; i < map.size(); i++) {
      unused = map.getOrDefault(map.keySet().iterator().next(), null);
    }
    return true;
  }

  private static boolean isBounded(Object value) {
    return value instanceof BlockingQueue<?> queue
        && (long) queue.remainingCapacity() + queue.size() < Integer.MAX_VALUE;
  }

  private static @Nullable Comparator<?> comparator(Object value) {
    return switch (value) {
      case SortedMap<?, ?> map -> map.comparator();
      case SortedSet<?> set -> set.comparator();
      case PriorityBlockingQueue<?> queue -> queue.comparator();
      case PriorityQueue<?> queue -> queue.comparator();
      default -> null;
    };
  }

  private static void require(boolean condition, String path, String problem) {
    if (!condition) {
      throw invalid(path, problem);
    }
  }

  private static RaftwireException invalid(String path, Object problem) {
    return new RaftwireException("JSON cannot restore " + path + ": " + problem);
  }
}
