// Copyright 2026 The Raftwire Authors
// SPDX-License-Identifier: Apache-2.0
package io.raftwire.json;

import java.math.BigDecimal;
import java.math.BigInteger;
import java.util.OptionalInt;
import java.util.OptionalLong;
import java.util.Set;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.concurrent.atomic.AtomicLong;
import org.jspecify.annotations.Nullable;
import tools.jackson.core.JsonParser;
import tools.jackson.core.JsonToken;
import tools.jackson.core.util.JsonParserDelegate;
import tools.jackson.databind.DeserializationContext;
import tools.jackson.databind.ValueDeserializer;
import tools.jackson.databind.deser.bean.BeanDeserializerBase;
import tools.jackson.databind.deser.std.DelegatingDeserializer;

/**
 * Reads 5.0 as an integer, since many languages write a whole number like that. Jackson can only
 * refuse all floating-point numbers for an integer, or truncate all.
 */
final class WholeNumbers extends DelegatingDeserializer {

  private static final Set<Class<?>> INTEGERS =
      Set.of(
          byte.class,
          short.class,
          int.class,
          long.class,
          Byte.class,
          Short.class,
          Integer.class,
          Long.class,
          BigInteger.class,
          OptionalInt.class,
          OptionalLong.class,
          AtomicInteger.class,
          AtomicLong.class);

  // From here on, the sender's double may have lost digits.
  private static final BigDecimal INEXACT = BigDecimal.valueOf(1L << 53);

  WholeNumbers(ValueDeserializer<?> deserializer) {
    super(deserializer);
  }

  /** Returns whether Jackson's own deserializer of a type reads integers, and no other numbers. */
  static boolean suits(Class<?> type, ValueDeserializer<?> deserializer) {
    if (deserializer instanceof BeanDeserializerBase bean) {
      var creators = bean.getValueInstantiator();
      return (creators.canCreateFromInt() || creators.canCreateFromLong())
          && !creators.canCreateFromDouble();
    }
    Class<?> element = type.isArray() ? type.getComponentType() : null;
    return INTEGERS.contains(element != null && element.isPrimitive() ? element : type);
  }

  @Override
  protected ValueDeserializer<?> newDelegatingInstance(ValueDeserializer<?> deserializer) {
    return new WholeNumbers(deserializer);
  }

  @Override
  public @Nullable Object deserialize(JsonParser parser, DeserializationContext context) {
    boolean hasFloats = parser.hasToken(JsonToken.VALUE_NUMBER_FLOAT) || handledType().isArray();
    return super.deserialize(hasFloats ? new AsIntegers(parser) : parser, context);
  }

  private static final class AsIntegers extends JsonParserDelegate {
    AsIntegers(JsonParser parser) {
      super(parser);
    }

    private boolean isWhole() {
      if (!delegate.hasToken(JsonToken.VALUE_NUMBER_FLOAT)) {
        return false;
      }
      BigDecimal number = delegate.getDecimalValue();
      return number.abs().compareTo(INEXACT) < 0 && number.stripTrailingZeros().scale() <= 0;
    }

    @Override
    public JsonToken currentToken() {
      return isWhole() ? JsonToken.VALUE_NUMBER_INT : super.currentToken();
    }

    @Override
    public int currentTokenId() {
      return isWhole() ? JsonToken.VALUE_NUMBER_INT.id() : super.currentTokenId();
    }

    @Override
    public boolean hasToken(JsonToken token) {
      return currentToken() == token;
    }

    @Override
    public boolean isExpectedNumberIntToken() {
      return hasToken(JsonToken.VALUE_NUMBER_INT);
    }

    @Override
    public NumberType getNumberType() {
      if (!isWhole()) {
        return super.getNumberType();
      }
      long value = getLongValue();
      return value == (int) value ? NumberType.INT : NumberType.LONG;
    }
  }
}
