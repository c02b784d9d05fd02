// Copyright 2026 The Raftwire Authors
// SPDX-License-Identifier: Apache-2.0
package io.raftwire.json;

import com.fasterxml.jackson.annotation.JsonFormat;
import java.math.BigDecimal;
import java.math.MathContext;
import java.time.Duration;
import java.time.Year;
import java.time.temporal.Temporal;
import java.time.temporal.TemporalAmount;
import java.util.Calendar;
import java.util.Date;
import java.util.OptionalDouble;
import java.util.OptionalInt;
import java.util.OptionalLong;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import tools.jackson.core.JsonParser;
import tools.jackson.core.JsonToken;
import tools.jackson.core.util.JsonParserDelegate;
import tools.jackson.databind.BeanProperty;
import tools.jackson.databind.DeserializationContext;
import tools.jackson.databind.JsonNode;
import tools.jackson.databind.KeyDeserializer;
import tools.jackson.databind.ValueDeserializer;
import tools.jackson.databind.annotation.JacksonStdImpl;
import tools.jackson.databind.annotation.JsonSerialize;
import tools.jackson.databind.deser.SettableBeanProperty;
import tools.jackson.databind.deser.bean.BeanDeserializerBase;
import tools.jackson.databind.deser.jackson.JsonNodeDeserializer;
import tools.jackson.databind.deser.std.DelegatingDeserializer;
import tools.jackson.databind.ext.jdk8.OptionalDoubleDeserializer;
import tools.jackson.databind.ext.jdk8.OptionalIntDeserializer;
import tools.jackson.databind.ext.jdk8.OptionalLongDeserializer;
import tools.jackson.databind.module.SimpleModule;
import tools.jackson.databind.node.ArrayNode;
import tools.jackson.databind.node.ObjectNode;

/**
 * Refuses a number in a command that Jackson would read as another value.
 *
 * <p>A committed entry must stay readable. So a number that the encoder may have written, also for
 * an earlier version of the class, is refused only with the attribute {@link #BEFORE_LOG}.
 */
final class Numbers {

  static final Object BEFORE_LOG = new Object();

  private static final Pattern NUMBER =
      Pattern.compile("[+-]?(\\d++\\.?\\d*+|\\.\\d++)([eE][+-]?\\d++)?");
  private static final Pattern INTEGER = Pattern.compile("[+-]?\\d++");
  private static final Pattern WHOLE = Pattern.compile("[+-]?\\d++(\\.0*+)?");
  private static final Pattern ZERO = Pattern.compile("[+-]?[0.]++([eE].*)?");

  /** The type that a number is read as, with what it expects. */
  private enum Target {
    BYTE("-128 to 127", byte.class, Byte.class, byte[].class),
    BOOLEAN("true or false", boolean.class, Boolean.class, boolean[].class, AtomicBoolean.class),
    CHAR("a character in quotes", char.class, Character.class),
    FLOAT("a number that fits a float", float.class, Float.class, float[].class),
    DOUBLE(
        "a number that fits a double",
        double.class,
        Double.class,
        double[].class,
        OptionalDouble.class),
    ANY("a number in the range of a double", Object.class, Number.class, JsonNode.class),
    TIME(
        "ISO 8601, such as 2030-01-01T00:00:00Z or PT5S, because a number has no unit",
        Temporal.class,
        TemporalAmount.class,
        Date.class,
        Calendar.class);

    private final String expected;

    @SuppressWarnings("ImmutableEnumChecker")
    private final Class<?>[] types;

    Target(String expected, Class<?>... types) {
      this.expected = expected;
      this.types = types;
    }

    static @Nullable Target of(Class<?> type) {
      return Stream.of(values()).filter(target -> target.has(type)).findFirst().orElse(null);
    }

    private boolean has(Class<?> type) {
      return Stream.of(types)
          .anyMatch(
              one ->
                  (this == TIME || one == JsonNode.class)
                      ? one.isAssignableFrom(type)
                      : one == type);
    }

    /**
     * Checks the text of a number.
     *
     * @param mayBeStored whether the encoder may have written a time as a number
     */
    void check(String name, String number, boolean mayBeStored, DeserializationContext context) {
      boolean isNew = isBeforeLog(context);
      boolean changes =
          switch (this) {
            case BYTE -> read(number) > Byte.MAX_VALUE;
            case BOOLEAN -> read(number) != 0 && read(number) != 1;
            case CHAR -> true;
            // The log has such an integer if the field was a long.
            case FLOAT, DOUBLE -> isOutOfRange(number) || (isNew && losesDigits(number));
            // The log has such a number if a member has proposed a BigDecimal.
            case ANY -> isNew && isOutOfRange(number) && !INTEGER.matcher(number).matches();
            case TIME -> isNew || !mayBeStored;
          };
      if (changes) {
        throw Guards.invalid(name, "a number that could be read as another value", expected);
      }
    }

    private double read(String number) {
      return this == FLOAT ? Float.parseFloat(number) : Double.parseDouble(number);
    }

    private boolean isOutOfRange(String number) {
      // Even a float reaches 1e38, so most numbers need not be parsed twice.
      if (number.length() <= 38 && !number.contains("e") && !number.contains("E")) {
        return false;
      }
      double read = read(number);
      return Double.isInfinite(read) || (read == 0 && !ZERO.matcher(number).matches());
    }

    // JavaScript pads the shortest form of a large double with zeros, so those are not digits.
    private boolean losesDigits(String number) {
      if (!WHOLE.matcher(number).matches()) {
        return false;
      }
      BigDecimal given = new BigDecimal(number).stripTrailingZeros();
      return new BigDecimal(read(number), new MathContext(given.precision())).compareTo(given) != 0;
    }
  }

  private Numbers() {}

  static boolean isBeforeLog(DeserializationContext context) {
    return context.getAttribute(BEFORE_LOG) != null;
  }

  /** Adds the checks of the types whose deserializers Jackson does not pass to a modifier. */
  static void addTo(SimpleModule module) {
    add(module, OptionalDouble.class, new OptionalDoubleDeserializer());
    add(module, OptionalInt.class, new OptionalIntDeserializer());
    add(module, OptionalLong.class, new OptionalLongDeserializer());
    Stream.of(JsonNode.class, ObjectNode.class, ArrayNode.class)
        .forEach(type -> add(module, type, JsonNodeDeserializer.getDeserializer(type)));
  }

  @SuppressWarnings("unchecked") // A check returns what its deserializer returns.
  private static <T> void add(SimpleModule module, Class<T> type, ValueDeserializer<?> standard) {
    module.addDeserializer(type, (ValueDeserializer<T>) checked(type, standard));
  }

  /** Returns a deserializer that checks its numbers, or the given one if its type needs none. */
  static ValueDeserializer<?> checked(Class<?> type, ValueDeserializer<?> deserializer) {
    // Another module's deserializer may give a number a meaning.
    if (!deserializer.getClass().getName().startsWith("tools.jackson.")) {
      return deserializer;
    }
    // Jackson passes a number to a constructor with one double by itself.
    Target target =
        deserializer instanceof BeanDeserializerBase bean
                && bean.getValueInstantiator().canCreateFromDouble()
            ? Target.DOUBLE
            : Target.of(type);
    ValueDeserializer<?> checked =
        target == null
            ? deserializer
            : new Checked(
                target == Target.TIME ? new Times(deserializer, deserializer) : deserializer,
                target,
                null);
    return WholeNumbers.suits(type, deserializer) ? new WholeNumbers(checked) : checked;
  }

  static KeyDeserializer checked(Class<?> type, KeyDeserializer keys) {
    Target target = Target.of(type);
    if (target == null || target == Target.CHAR || target == Target.ANY || type == Year.class) {
      return keys;
    }
    return new KeyDeserializer() {
      @Override
      public Object deserializeKey(String key, DeserializationContext context) {
        if (NUMBER.matcher(key.trim()).matches()) {
          target.check("a key", key.trim(), true, context);
        }
        Object read = keys.deserializeKey(key, context);
        // Only as a value does Jackson read these strictly.
        return isBeforeLog(context) && (read instanceof Date || read instanceof Calendar)
            ? context.readTreeAsValue(context.getNodeFactory().stringNode(key), type)
            : read;
      }
    };
  }

  // Without the annotation, Jackson would read the numbers in an Object in another way.
  @JacksonStdImpl
  private static final class Checked extends DelegatingDeserializer {
    private final Target target;
    private final @Nullable BeanProperty property;

    Checked(ValueDeserializer<?> deserializer, Target target, @Nullable BeanProperty property) {
      super(deserializer);
      this.target = target;
      this.property = property;
    }

    @Override
    protected ValueDeserializer<?> newDelegatingInstance(ValueDeserializer<?> deserializer) {
      return new Checked(deserializer, target, property);
    }

    @Override
    public ValueDeserializer<?> createContextual(
        DeserializationContext context, @Nullable BeanProperty property) {
      return new Checked(
          super.createContextual(context, property).getDelegatee(), target, property);
    }

    @Override
    public @Nullable Object deserialize(JsonParser parser, DeserializationContext context) {
      // In the other structures, a number is a part of a date, or has a deserializer of its own.
      boolean readsElements = handledType().isArray() || target == Target.ANY;
      if (readsElements && parser.currentToken().isStructStart()) {
        return super.deserialize(
            new JsonParserDelegate(parser) {
              @Override
              public JsonToken nextToken() {
                JsonToken token = super.nextToken();
                check(parser, context);
                return token;
              }
            },
            context);
      }
      // The text of a byte[] is Base64.
      if (!handledType().isArray()) {
        check(parser, context);
      }
      return super.deserialize(parser, context);
    }

    private void check(JsonParser parser, DeserializationContext context) {
      if ((parser.currentToken().isNumeric() || isNumberInQuotes(parser, context))
          && !(target == Target.TIME && hasUnit(parser.getString(), context))) {
        // A class with one value gets the format of the field that has it, unknown at this point.
        boolean isField = property == null || property instanceof SettableBeanProperty;
        String name = property != null && isField ? property.getName() : "a value";
        target.check(name, parser.getString().trim(), !isField, context);
      }
    }

    private boolean isNumberInQuotes(JsonParser parser, DeserializationContext context) {
      return parser.hasToken(JsonToken.VALUE_STRING)
          && target != Target.CHAR
          && target != Target.ANY
          && NUMBER.matcher(parser.getString().trim()).matches()
          && !findFormatOverrides(context, property, handledType()).hasPattern();
    }

    private boolean hasUnit(String number, DeserializationContext context) {
      JsonFormat.Value format = findFormatOverrides(context, property, handledType());
      boolean namesUnit =
          format.getFeature(JsonFormat.Feature.READ_DATE_TIMESTAMPS_AS_NANOSECONDS) != null
              || (handledType() == Duration.class && format.hasPattern());
      // Jackson reads a fraction as seconds, whatever the unit.
      return (namesUnit
              && (INTEGER.matcher(number).matches() || format.getPattern().equals("SECONDS")))
          || (format.hasShape() && format.getShape() != JsonFormat.Shape.STRING)
          || (property != null && property.getAnnotation(JsonSerialize.class) != null);
    }
  }
}
