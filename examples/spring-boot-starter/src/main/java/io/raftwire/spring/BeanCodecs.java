// Copyright 2026 The Raftwire Authors
// SPDX-License-Identifier: Apache-2.0
package io.raftwire.spring;

import io.raftwire.raft.client.Codec;
import io.raftwire.spring.JsonCodecs.Use;
import java.util.Arrays;
import org.springframework.beans.factory.BeanFactory;
import org.springframework.core.ResolvableType;

/** Finds the codec of a type, in the same way for a member and for a client. */
final class BeanCodecs {

  private BeanCodecs() {}

  /** Returns the codec of a command or a query. */
  static <T> Codec<T> ofRequest(BeanFactory beans, ResolvableType owner, int argument) {
    return of(beans, owner, argument, Use.REQUEST);
  }

  /** Returns the codec of the result of a command or a query. */
  static <T> Codec<T> ofResult(BeanFactory beans, ResolvableType owner, int argument) {
    return of(beans, owner, argument, Use.RESULT);
  }

  /** Returns the application's {@link Codec} bean of a type argument, or else its JSON codec. */
  private static <T> Codec<T> of(BeanFactory beans, ResolvableType owner, int argument, Use use) {
    ResolvableType value = resolve(owner.getGeneric(argument));
    return beans
        .<Codec<T>>getBeanProvider(ResolvableType.forClassWithGenerics(Codec.class, value))
        .getIfAvailable(() -> JsonCodecs.ofType(value.getType(), use));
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
