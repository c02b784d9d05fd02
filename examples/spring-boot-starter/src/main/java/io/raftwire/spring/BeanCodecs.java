// Copyright 2026 The Raftwire Authors
// SPDX-License-Identifier: Apache-2.0
package io.raftwire.spring;

import io.raftwire.json.Json;
import io.raftwire.raft.client.Codec;
import java.lang.reflect.Type;
import java.util.Arrays;
import java.util.function.Function;
import org.springframework.beans.factory.BeanFactory;
import org.springframework.core.ResolvableType;
import org.springframework.util.unit.DataSize;

/** Finds the codec of a type, in the same way for a member and for a client. */
final class BeanCodecs {

  private BeanCodecs() {}

  /** Returns the codec of a command or a query. */
  static <T> Codec<T> ofRequest(BeanFactory beans, ResolvableType owner, int argument) {
    DataSize max = beans.getBean(RaftwireProperties.class).clientPort().maxRequestSize();
    if (max.toBytes() < 1 || max.toBytes() > Integer.MAX_VALUE) {
      throw InvalidSetupException.property(
          "client-port.max-request-size", max + " (expected: at least 1B, and less than 2GB)");
    }
    return of(beans, owner, argument, type -> Json.command(type, (int) max.toBytes()));
  }

  /** Returns the codec of the result of a command or a query. */
  static <T> Codec<T> ofResult(BeanFactory beans, ResolvableType owner, int argument) {
    return of(beans, owner, argument, Json::result);
  }

  /** Returns the application's {@link Codec} bean of a type argument, or else its JSON codec. */
  private static <T> Codec<T> of(
      BeanFactory beans, ResolvableType owner, int argument, Function<Type, Codec<T>> json) {
    ResolvableType value = resolve(owner.getGeneric(argument));
    return beans
        .<Codec<T>>getBeanProvider(ResolvableType.forClassWithGenerics(Codec.class, value))
        .getIfAvailable(() -> json.apply(value.getType()));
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
