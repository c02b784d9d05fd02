// Copyright 2026 The Raftwire Authors
// SPDX-License-Identifier: Apache-2.0
package io.raftwire.spring;

import io.raftwire.raft.client.Codec;
import java.util.Arrays;
import org.springframework.beans.factory.BeanFactory;
import org.springframework.core.ResolvableType;

/** Finds the codec of a type, in the same way for a member and for a client. */
final class BeanCodecs {

  private BeanCodecs() {}

  /** Returns the application's {@link Codec} bean of a type argument, or else its JSON codec. */
  static <T> Codec<T> of(BeanFactory beans, ResolvableType owner, int argument) {
    ResolvableType value = resolve(owner.getGeneric(argument));
    return beans
        .<Codec<T>>getBeanProvider(ResolvableType.forClassWithGenerics(Codec.class, value))
        .getIfAvailable(() -> JsonCodecs.ofType(value.getType(), /* sorted= */ true));
  }

  /** Returns whether a type has type arguments, and all of them are known. */
  static boolean isComplete(ResolvableType type) {
    return type.hasGenerics() && !type.hasUnresolvableGenerics();
  }

  /** Replaces type variables by their values, which Jackson could not find. */
  static ResolvableType resolve(ResolvableType type) {
    return type.hasGenerics()
        ? ResolvableType.forClassWithGenerics(
            type.toClass(),
            Arrays.stream(type.getGenerics())
                .map(BeanCodecs::resolve)
                .toArray(ResolvableType[]::new))
        : ResolvableType.forClass(type.toClass());
  }
}
