// Copyright 2026 The Raftwire Authors
// SPDX-License-Identifier: Apache-2.0
package io.raftwire.json;

import java.util.Arrays;
import java.util.Collection;
import java.util.Collections;
import java.util.HashMap;
import java.util.IdentityHashMap;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.atomic.AtomicReference;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import tools.jackson.databind.JsonNode;

/** What a command contains, at any depth. */
final class Contents {

  /** The versions of the constants of an enum by name, and of any class itself under "". */
  private static final ClassValue<Map<String, Integer>> VERSIONS =
      new ClassValue<>() {
        @Override
        protected Map<String, Integer> computeValue(Class<?> type) {
          Map<String, Integer> versions = new HashMap<>();
          versions.put("", StoredField.since(type.getAnnotation(Since.class)));
          Stream.concat(Stream.ofNullable(type.getSuperclass()), Stream.of(type.getInterfaces()))
              .forEach(parent -> get(parent).forEach((k, v) -> versions.merge(k, v, Math::max)));
          Stream.of(type.getFields())
              .filter(field -> field.isEnumConstant())
              .forEach(
                  one ->
                      versions.put(
                          one.getName(), StoredField.since(one.getAnnotation(Since.class))));
          return versions;
        }
      };

  /** The highest {@link Since} that is in use. */
  int version;

  /** Whether the order of a client's JSON could show in a set, a map or a tree. */
  boolean hasOrder;

  // Jackson's annotations permit a cycle, such as a reference to the parent.
  private final Set<Object> seen = Collections.newSetFromMap(new IdentityHashMap<>());

  static Contents of(Object command) {
    Contents contents = new Contents();
    contents.add(command);
    return contents;
  }

  private void add(@Nullable Object value) {
    if (value instanceof JsonNode) {
      hasOrder = true;
    } else if (value instanceof Map<?, ?> map) {
      add(map.keySet());
      add(map.values());
    } else if (value instanceof Collection<?> all) {
      hasOrder |= all instanceof Set && all.size() > 1;
      all.forEach(this::add);
    } else if (value instanceof Object[] array) {
      add(Arrays.asList(array));
    } else if (value instanceof Map.Entry<?, ?> entry) {
      add(Arrays.asList(entry.getKey(), entry.getValue()));
    } else if (value instanceof Optional<?> optional) {
      add(optional.orElse(null));
    } else if (value instanceof AtomicReference<?> reference) {
      add(reference.get());
    } else if (value != null && !StoredField.isOfJdk(value.getClass()) && seen.add(value)) {
      addObject(value);
    }
  }

  private void addObject(Object value) {
    Map<String, Integer> versions = VERSIONS.get(value.getClass());
    version = Math.max(version, versions.getOrDefault("", 0));
    if (value instanceof Enum<?> constant) {
      version = Math.max(version, versions.getOrDefault(constant.name(), 0));
      return;
    }
    for (StoredField stored : StoredField.of(value.getClass())) {
      // The default of a new field may itself be new, such as a constant of a new enum.
      if (!stored.ignored && (stored.since == 0 || !stored.isUnused(value, true))) {
        version = Math.max(version, stored.since);
        add(stored.get(value));
      }
    }
  }
}
