// Copyright 2026 The Raftwire Authors
// SPDX-License-Identifier: Apache-2.0
package io.raftwire.json;

import com.fasterxml.jackson.annotation.JsonIdentityInfo;
import com.fasterxml.jackson.annotation.JsonIgnoreProperties;
import com.fasterxml.jackson.annotation.JsonSubTypes;
import com.google.protobuf.ByteString;
import io.raftwire.raft.client.StateDigest;
import java.lang.annotation.Annotation;
import java.lang.reflect.AnnotatedElement;
import java.util.ArrayList;
import java.util.Collections;
import java.util.HashSet;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.stream.Stream;
import tools.jackson.databind.JavaType;

/**
 * Derives the scheme of a state's digest from its declared classes. Each change of a class that the
 * manual allows keeps the JSON of a state, except for the removal of a field: a member of the
 * former release still has its values. So the scheme is a hash of the names that are ignored.
 */
final class DigestScheme {

  private final Mapping<?> mapping;
  private final Set<JavaType> seen = new HashSet<>();
  // Each counts once, however many types share it.
  private final Set<AnnotatedElement> declarations = new HashSet<>();
  // Two classes may lose a field of the same name, in different releases.
  private final List<String> ignored = new ArrayList<>();
  // An object is written where it is met first, which depends on the order of maps and of fields.
  private boolean hasObjectIds;

  private DigestScheme(Mapping<?> mapping) {
    this.mapping = mapping;
  }

  /** Returns the scheme, or none if equal states may have different canonical JSON. */
  static Optional<Long> of(Mapping<?> mapping) {
    DigestScheme scheme = new DigestScheme(mapping);
    scheme.add(mapping.type);
    Collections.sort(scheme.ignored);
    return scheme.hasObjectIds
        ? Optional.empty()
        : Optional.of(
            StateDigest.of(ByteString.copyFromUtf8(String.join(",", scheme.ignored))).hash());
  }

  private void add(JavaType type) {
    if (!seen.add(type)) {
      return;
    }
    Class<?> raw = type.getRawClass();
    Stream.ofNullable(type.getContentType()).forEach(this::add);
    type.getBindings().getTypeParameters().forEach(this::add);
    if (raw.isArray() || raw.isEnum() || StoredField.isOfJdk(raw)) {
      return;
    }
    addAnnotations(raw);
    Stream.ofNullable(type.getSuperClass()).forEach(this::add);
    type.getInterfaces().forEach(this::add);
    Stream.ofNullable(raw.getPermittedSubclasses()).flatMap(Stream::of).forEach(this::add);
    for (StoredField stored : StoredField.of(raw)) {
      if (!stored.ignored) {
        addAnnotations(stored.field);
        add(stored.typeIn(type, mapping.mapper.getTypeFactory()));
      } else if (declarations.add(stored.field)) {
        ignored.add(stored.field.getName());
      }
    }
  }

  private void add(Class<?> subtype) {
    add(mapping.mapper.constructType(subtype));
  }

  private void addAnnotations(AnnotatedElement element) {
    if (!declarations.add(element)) {
      return;
    }
    for (Annotation annotation : element.getAnnotations()) {
      switch (annotation) {
        case JsonIgnoreProperties names -> Collections.addAll(ignored, names.value());
        case JsonSubTypes types -> Stream.of(types.value()).forEach(one -> add(one.value()));
        case JsonIdentityInfo _ -> hasObjectIds = true;
        default -> {}
      }
    }
  }
}
