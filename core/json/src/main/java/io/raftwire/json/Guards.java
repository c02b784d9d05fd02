// Copyright 2026 The Raftwire Authors
// SPDX-License-Identifier: Apache-2.0
package io.raftwire.json;

import com.fasterxml.jackson.annotation.Nulls;
import java.lang.reflect.AnnotatedArrayType;
import java.lang.reflect.AnnotatedParameterizedType;
import java.lang.reflect.AnnotatedType;
import java.lang.reflect.AnnotatedWildcardType;
import java.math.BigDecimal;
import java.net.URI;
import java.nio.ByteBuffer;
import java.util.Arrays;
import java.util.Collection;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.Function;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import tools.jackson.core.JsonParser;
import tools.jackson.core.JsonToken;
import tools.jackson.core.TokenStreamContext;
import tools.jackson.databind.BeanDescription;
import tools.jackson.databind.BeanProperty;
import tools.jackson.databind.DeserializationConfig;
import tools.jackson.databind.DeserializationContext;
import tools.jackson.databind.JavaType;
import tools.jackson.databind.KeyDeserializer;
import tools.jackson.databind.ValueDeserializer;
import tools.jackson.databind.deser.ValueDeserializerModifier;
import tools.jackson.databind.deser.bean.BeanDeserializerBase;
import tools.jackson.databind.deser.std.DelegatingDeserializer;
import tools.jackson.databind.type.ArrayType;
import tools.jackson.databind.type.MapType;

/** Refuses the values in a command that would stop the members or make them differ. */
@SuppressWarnings("serial")
final class Guards extends ValueDeserializerModifier {

  static final int MAX_DIGITS = 1000;

  private static final Set<String> VALUE_PACKAGES =
      Set.of(
          "java.lang",
          "java.math",
          "java.sql",
          "java.time",
          "java.util",
          "java.util.concurrent.atomic");

  private record Property(StoredField stored, JavaType type) {}

  @Override
  public ValueDeserializer<?> modifyDeserializer(
      DeserializationConfig config,
      BeanDescription.Supplier description,
      ValueDeserializer<?> deserializer) {
    Class<?> type = description.getBeanClass();
    checkType(type);
    ValueDeserializer<?> checked = Numbers.checked(type, deserializer);
    if (!(deserializer instanceof BeanDeserializerBase bean)) {
      return type == BigDecimal.class ? new Guarded(deserializer, own -> List.of()) : checked;
    }
    boolean isOneValue = description.get().findJsonValueAccessor() != null;
    List<String> decoded =
        description.get().findProperties().stream()
            .filter(one -> bean.hasProperty(one.getName()))
            .map(one -> one.hasField() ? one.getField().getName() : one.getInternalName())
            .toList();
    // The description may be that of a builder, so only a decoded object shows its class.
    Map<Class<?>, List<Property>> known = new ConcurrentHashMap<>();
    Function<Class<?>, List<Property>> find =
        own -> {
          JavaType owner = own == type ? description.getType() : config.constructType(own);
          return StoredField.of(own).stream()
              .filter(one -> isOneValue ? !one.ignored : decoded.contains(one.field.getName()))
              .map(one -> new Property(one, one.typeIn(owner, config.getTypeFactory())))
              .toList();
        };
    return new Guarded(checked, own -> known.computeIfAbsent(own, find));
  }

  @Override
  public ValueDeserializer<?> modifyArrayDeserializer(
      DeserializationConfig config,
      ArrayType type,
      BeanDescription.Supplier description,
      ValueDeserializer<?> deserializer) {
    return Numbers.checked(type.getRawClass(), deserializer);
  }

  @Override
  public ValueDeserializer<?> modifyMapDeserializer(
      DeserializationConfig config,
      MapType type,
      BeanDescription.Supplier description,
      ValueDeserializer<?> deserializer) {
    // The parser refuses the same text twice.
    return type.getKeyType().isTypeOrSuperTypeOf(String.class)
        ? deserializer
        : new DistinctKeys(deserializer);
  }

  @Override
  public KeyDeserializer modifyKeyDeserializer(
      DeserializationConfig config, JavaType type, KeyDeserializer keys) {
    checkType(type.getRawClass());
    return !type.hasRawClass(BigDecimal.class)
        ? Numbers.checked(type.getRawClass(), keys)
        : new KeyDeserializer() {
          @Override
          public Object deserializeKey(String key, DeserializationContext context) {
            return checkDecimal("a key", key);
          }
        };
  }

  // Each member would look up an InetAddress, a Class or a Path by itself, and could get another.
  private static void checkType(Class<?> type) {
    boolean isPlain =
        VALUE_PACKAGES.contains(type.getPackageName())
            ? Stream.of(Class.class, ThreadGroup.class, Throwable.class)
                .noneMatch(other -> other.isAssignableFrom(type))
            : type.isEnum()
                || type == URI.class
                || type == ByteBuffer.class
                || !StoredField.isOfJdk(type);
    if (!isPlain) {
      throw invalid("type", type.getName(), "a plain value, such as a String or a URI");
    }
  }

  // 1e999999999 is short, but a constructor or apply would need minutes to add 1 to it.
  private static BigDecimal checkDecimal(@Nullable String name, String text) {
    BigDecimal decimal = text.length() > MAX_DIGITS ? null : new BigDecimal(text.trim());
    if (decimal == null
        || decimal.scale() > MAX_DIGITS
        || decimal.precision() - (long) decimal.scale() > MAX_DIGITS) {
      throw invalid(
          name == null ? "a number" : name,
          "too many digits",
          "at most " + MAX_DIGITS + " before and after the decimal point");
    }
    return decimal;
  }

  /** Refuses a null element that its type does not declare, at which apply would fail. */
  static void checkElements(
      String path, Object value, JavaType type, @Nullable AnnotatedType declared) {
    JavaType content = type.getContentType();
    Collection<?> elements;
    if (content == null || content.isJavaLangObject()) {
      return; // An Object is any JSON.
    } else if (value instanceof Map<?, ?> map) {
      elements = map.values();
    } else if (value instanceof Optional<?> optional) {
      elements = optional.stream().toList();
    } else if (value instanceof Object[] array) {
      elements = Arrays.asList(array);
    } else {
      elements = value instanceof Collection<?> all ? all : List.of();
    }
    AnnotatedType own = elementOf(declared);
    String name = path + "[]";
    for (Object element : elements) {
      if (element != null) {
        checkElements(name, element, content, own);
      } else if (own == null
          || Stream.of(own.getAnnotations()).noneMatch(StoredField::isNullable)) {
        throw invalid(name, "null", "a value");
      }
    }
  }

  /** Returns the type of an element, or of a map's value. */
  private static @Nullable AnnotatedType elementOf(@Nullable AnnotatedType type) {
    if (type instanceof AnnotatedParameterizedType generic) {
      AnnotatedType[] arguments = generic.getAnnotatedActualTypeArguments();
      AnnotatedType last = arguments[arguments.length - 1];
      return last instanceof AnnotatedWildcardType any ? any.getAnnotatedUpperBounds()[0] : last;
    }
    return type instanceof AnnotatedArrayType all ? all.getAnnotatedGenericComponentType() : null;
  }

  static IllegalArgumentException invalid(String path, String problem, String expected) {
    return new IllegalArgumentException(path + ": " + problem + " (expected: " + expected + ")");
  }

  /** Refuses two spellings of one key. The log may have them if the keys had another type. */
  private static final class DistinctKeys extends DelegatingDeserializer {
    DistinctKeys(ValueDeserializer<?> deserializer) {
      super(deserializer);
    }

    @Override
    protected ValueDeserializer<?> newDelegatingInstance(ValueDeserializer<?> deserializer) {
      return new DistinctKeys(deserializer);
    }

    @Override
    public ValueDeserializer<?> createContextual(
        DeserializationContext context, @Nullable BeanProperty property) {
      ValueDeserializer<?> checked = super.createContextual(context, property);
      boolean skipsNulls =
          property != null && property.getMetadata().getContentNulls() == Nulls.SKIP;
      return skipsNulls ? checked.getDelegatee() : checked;
    }

    @Override
    public @Nullable Object deserialize(JsonParser parser, DeserializationContext context) {
      TokenStreamContext entries = parser.streamReadContext();
      int first = entries.getCurrentIndex();
      Object read = super.deserialize(parser, context);
      // Jackson may already have left an empty object, so that the entries are its parent's.
      if (Numbers.isBeforeLog(context)
          && read instanceof Map<?, ?> map
          && !map.isEmpty()
          && map.size() < entries.getEntryCount() - first) {
        throw invalid("a key", "two spellings, such as 1 and 01", "each key once");
      }
      return read;
    }
  }

  private static final class Guarded extends DelegatingDeserializer {
    private final Function<Class<?>, List<Property>> properties;

    Guarded(ValueDeserializer<?> deserializer, Function<Class<?>, List<Property>> properties) {
      super(deserializer);
      this.properties = properties;
    }

    @Override
    protected ValueDeserializer<?> newDelegatingInstance(ValueDeserializer<?> deserializer) {
      return new Guarded(deserializer, properties);
    }

    @Override
    public @Nullable Object deserialize(JsonParser parser, DeserializationContext context) {
      // Jackson may pass a number to a constructor without the deserializer of decimals.
      if (parser.hasToken(JsonToken.VALUE_NUMBER_FLOAT)
          || (parser.hasToken(JsonToken.VALUE_STRING)
              && handledType() == BigDecimal.class
              && parser.getString().matches("(?s).*\\d.*"))) {
        var unused = checkDecimal(parser.currentName(), parser.getString());
      }
      Object object = super.deserialize(parser, context);
      for (Property property :
          object == null ? List.<Property>of() : properties.apply(object.getClass())) {
        StoredField stored = property.stored();
        Object value = stored.get(object);
        // Jackson applies Nulls to a missing parameter of a constructor, but not to a field.
        if (value != null) {
          checkElements(stored.field.getName(), value, property.type(), stored.annotatedType);
        } else if (stored.nulls == Nulls.FAIL) {
          String expected = "a value of type " + property.type().getRawClass().getSimpleName();
          throw invalid(stored.field.getName(), "missing or null", expected);
        } else if (stored.nulls == Nulls.AS_EMPTY && !handledType().isRecord()) {
          stored.set(
              object,
              context
                  .findContextualValueDeserializer(property.type(), null)
                  .getEmptyValue(context));
        }
      }
      return object;
    }
  }
}
