// Copyright 2026 The Raftwire Authors
// SPDX-License-Identifier: Apache-2.0
package io.raftwire.json;

import java.io.IOException;
import java.io.ObjectOutputStream;
import java.io.ObjectStreamClass;
import java.io.OutputStream;
import java.io.UncheckedIOException;
import java.lang.reflect.Array;
import java.lang.reflect.Modifier;
import java.nio.Buffer;
import java.util.Calendar;
import java.util.Collection;
import java.util.Date;
import java.util.IdentityHashMap;
import java.util.Map;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/** Finds a mutable object that a state has in two places, and its decoded copy has twice. */
@SuppressWarnings("ReferenceEquality") // This is about identity.
final class SharedObjects {

  private static final Pattern IMMUTABLE =
      Pattern.compile(
          "java\\.util\\.(ImmutableCollections|AbstractMap\\$|Collections\\$(Empty|Singleton|Copies))");

  private static final ClassValue<Boolean> WRAPPER =
      new ClassValue<>() {
        @Override
        protected Boolean computeValue(Class<?> type) {
          return type.getName()
              .matches(
                  "java\\.util\\.(Collections\\$(Unmodifiable|Synchronized|Checked|SetFromMap).*|Arrays\\$ArrayList)");
        }
      };

  private static final ClassValue<Boolean> MUTABLE =
      new ClassValue<>() {
        @Override
        protected Boolean computeValue(Class<?> type) {
          if (!StoredField.isOfJdk(type)) {
            return get(type.getSuperclass())
                || StoredField.of(type).stream()
                    .anyMatch(one -> !Modifier.isFinal(one.field.getModifiers()));
          } else if (Collection.class.isAssignableFrom(type) || Map.class.isAssignableFrom(type)) {
            return !Modifier.isAbstract(type.getModifiers())
                && !IMMUTABLE.matcher(type.getName()).lookingAt();
          }
          return type.getPackageName().equals("java.util.concurrent.atomic")
              || Stream.of(Date.class, Calendar.class, Buffer.class, Appendable.class)
                  .anyMatch(mutable -> mutable.isAssignableFrom(type));
        }
      };

  private record Place(String path, Object copy, boolean readOnly) {}

  private final IdentityHashMap<Object, Place> places = new IdentityHashMap<>();
  private final Unwrapper unwrapper;

  SharedObjects() throws IOException {
    unwrapper = new Unwrapper();
  }

  /**
   * Notes that a value is at a path.
   *
   * @return the path of another place that would no longer see its changes, or null
   */
  @Nullable String add(String path, Object value, Object copy) {
    Object own = unwrapper.unwrap(value);
    if (own.getClass().isArray() ? Array.getLength(own) == 0 : !MUTABLE.get(own.getClass())) {
      return null;
    }
    boolean readOnly = value.getClass().getName().startsWith("java.util.Collections$Unmodifiable");
    Object restored = unwrapper.unwrap(copy);
    String other = add(own, new Place(path, restored, readOnly));
    // A map of the JDK returns the same views each time.
    if (other == null && own instanceof Map<?, ?> map && restored instanceof Map<?, ?> theirs) {
      other = add(map.keySet(), new Place(path, theirs.keySet(), readOnly));
      return other != null ? other : add(map.values(), new Place(path, theirs.values(), readOnly));
    }
    return other;
  }

  private @Nullable String add(Object value, Place place) {
    Place earlier = places.putIfAbsent(value, place);
    return earlier == null || earlier.copy == place.copy || (earlier.readOnly && place.readOnly)
        ? null
        : earlier.path;
  }

  /** The JDK shows a wrapper's fields only to serialization. This stops before their contents. */
  private static final class Unwrapper extends ObjectOutputStream {
    private @Nullable Object found;

    Unwrapper() throws IOException {
      super(OutputStream.nullOutputStream());
      enableReplaceObject(true);
    }

    /** Returns what a wrapper such as an unmodifiable list is a view of, or else the value. */
    Object unwrap(Object value) {
      if (!WRAPPER.get(value.getClass())) {
        return value;
      }
      found = null;
      try {
        reset();
        writeObject(value);
      } catch (IOException e) {
        throw new UncheckedIOException(e);
      }
      return found == null ? value : found;
    }

    // The output is discarded, and writing this would dominate the cost.
    @Override
    protected void writeClassDescriptor(ObjectStreamClass type) {}

    @Override
    protected @Nullable Object replaceObject(Object object) {
      if (WRAPPER.get(object.getClass())) {
        return object;
      }
      found = found == null ? object : found;
      return null;
    }
  }
}
