// Copyright 2026 The Raftwire Authors
// SPDX-License-Identifier: Apache-2.0
package io.raftwire.spring;

import com.fasterxml.jackson.annotation.JsonIgnore;
import com.fasterxml.jackson.annotation.JsonProperty;
import com.fasterxml.jackson.annotation.JsonSetter;
import com.fasterxml.jackson.annotation.JsonUnwrapped;
import com.fasterxml.jackson.annotation.Nulls;
import com.fasterxml.jackson.annotation.OptBoolean;
import java.lang.annotation.Annotation;
import java.lang.reflect.AnnotatedArrayType;
import java.lang.reflect.AnnotatedParameterizedType;
import java.lang.reflect.AnnotatedType;
import java.lang.reflect.AnnotatedWildcardType;
import java.lang.reflect.Array;
import java.lang.reflect.Executable;
import java.lang.reflect.Field;
import java.lang.reflect.Member;
import java.lang.reflect.Modifier;
import java.lang.reflect.Parameter;
import java.math.BigDecimal;
import java.math.BigInteger;
import java.net.URI;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.Collection;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.OptionalDouble;
import java.util.OptionalInt;
import java.util.OptionalLong;
import java.util.Set;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import org.springframework.util.ClassUtils;
import org.springframework.util.ReflectionUtils;

/**
 * Checks the fields of one class in a request, for both versions of Jackson. The JSON shows what is
 * missing. Only the decoded object shows all nulls, since Jackson also makes one of {@code ""}.
 *
 * <p>The static methods check what may occur in any field: a type of the JDK, the length of a text
 * that is parsed, and the digits of a number.
 */
final class RequestFields {

  private static final int MAX_DIGITS = 1000;

  private static final Set<String> VALUE_PACKAGES =
      Set.of(
          "java.lang",
          "java.math",
          "java.sql",
          "java.time",
          "java.util",
          "java.util.concurrent.atomic");

  private static final Map<Class<?>, Object> EMPTY =
      Map.of(
          Optional.class, Optional.empty(),
          OptionalInt.class, OptionalInt.empty(),
          OptionalLong.class, OptionalLong.empty(),
          OptionalDouble.class, OptionalDouble.empty());

  private record Required(String path, List<String> names, Class<?> type) {}

  private record Stored(String path, Field field, boolean nullable) {}

  private final Class<?> owner;
  private final List<Required> required = new ArrayList<>();
  private final List<Stored> stored = new ArrayList<>();

  RequestFields(Class<?> owner) {
    this.owner = owner;
  }

  /** Adds a property, with its JSON name and aliases, and the name of its field. */
  void add(List<String> names, String javaName, Class<?> type, Declarations declared) {
    String path = owner.getSimpleName() + "." + names.get(0);
    Field field = ReflectionUtils.findField(owner, javaName);
    if (field != null) {
      declared.add(field, 0); // Jackson omits that of a record.
    }
    boolean nullable = false;
    boolean mayBeMissing = EMPTY.containsKey(type);
    for (Annotation annotation : declared.annotations) {
      Nulls nulls = annotation instanceof JsonSetter setter ? setter.nulls() : Nulls.DEFAULT;
      nullable |=
          isNullable(annotation)
              || nulls == Nulls.SET
              || (annotation instanceof JsonProperty p && p.isRequired() == OptBoolean.FALSE);
      mayBeMissing |=
          nulls == Nulls.SKIP || nulls == Nulls.AS_EMPTY || annotation instanceof JsonUnwrapped;
    }
    if (!mayBeMissing && (!nullable || type.isPrimitive())) {
      required.add(new Required(path, names, type));
    }
    if (field != null && field.trySetAccessible()) {
      stored.add(new Stored(path, field, nullable));
    }
  }

  /** Adds the fields of a class that has its own form in JSON, so that no name is required. */
  void addAllFields() {
    ReflectionUtils.doWithFields(
        owner,
        field ->
            add(List.of(field.getName()), field.getName(), field.getType(), new Declarations()),
        field ->
            (field.getModifiers() & (Modifier.STATIC | Modifier.TRANSIENT)) == 0
                && !field.isAnnotationPresent(JsonIgnore.class));
    required.clear();
  }

  /** Checks the names of a JSON object's members that are not null. */
  void checkPresent(Set<String> present) {
    for (Required property : required) {
      if (Collections.disjoint(present, property.names())) {
        String expected = "a value of type " + property.type().getSimpleName();
        throw invalid(property.path(), "missing or null", expected);
      }
    }
  }

  /** Checks a decoded object. Each object inside it has had its own check. */
  void checkValues(Object object) {
    for (Stored property : stored) {
      Field field = property.field();
      if (field.getDeclaringClass().isInstance(object)) { // false for that of a builder
        Object value = ReflectionUtils.getField(field, object);
        if (value == null && EMPTY.containsKey(field.getType()) && !owner.isRecord()) {
          ReflectionUtils.setField(field, object, EMPTY.get(field.getType()));
        } else if (value != null || !property.nullable()) {
          checkValue(property.path(), value, field.getAnnotatedType());
        }
      }
    }
  }

  /** Checks a value and its elements. The type is null where nothing declares it. */
  static void checkValue(String path, @Nullable Object value, @Nullable AnnotatedType type) {
    if (value == null) {
      if (type == null || Stream.of(type.getAnnotations()).noneMatch(RequestFields::isNullable)) {
        throw invalid(path, "null", "a value");
      }
    } else if (value instanceof Number number) {
      checkNumber(path, number);
    } else if (value instanceof OptionalDouble optional) {
      checkNumber(path, optional.orElse(0));
    } else if (value instanceof Optional<?> optional) {
      optional.ifPresent(content -> checkValue(path, content, elementOf(type)));
    } else if (value instanceof Map<?, ?> map) {
      checkElements(path, map.keySet(), null);
      checkElements(path, map.values(), type);
    } else if (value instanceof Collection<?> collection) {
      checkElements(path, collection, type);
    } else if (value instanceof Object[] || value instanceof double[] || value instanceof float[]) {
      String element = path + "[]";
      for (int i = 0; i < Array.getLength(value); i++) {
        checkValue(element, Array.get(value, i), elementOf(type));
      }
    } else if (value instanceof Iterable<?> node
        && node.getClass().getPackageName().endsWith(".jackson.databind.node")) {
      checkTree(path, node);
    }
  }

  /**
   * Refuses the JDK's types that are not plain values. An {@code InetAddress} may have another
   * value on each member, and a {@code Pattern} may take quadratic time to compile.
   */
  static void checkType(Class<?> type) {
    boolean isPlain =
        VALUE_PACKAGES.contains(type.getPackageName())
            ? Stream.of(Class.class, ThreadGroup.class, Throwable.class)
                .noneMatch(other -> other.isAssignableFrom(type))
            : type.isEnum()
                || type == URI.class
                || type == ByteBuffer.class
                || !JsonCodecs.isOfJdk(type);
    if (!isPlain) {
      throw invalid("request", "a " + type.getName(), "a plain value, such as a String or a URI");
    }
  }

  /** Returns whether a type is parsed from a text, in a time that may be more than linear. */
  static boolean isParsed(Class<?> type) {
    return VALUE_PACKAGES.contains(type.getPackageName())
        && !type.getPackageName().equals("java.lang")
        && !EMPTY.containsKey(type);
  }

  /**
   * Checks a text before it is parsed. Jackson 2 does not limit the digits of a quoted timestamp.
   */
  static void checkText(@Nullable String field, int length) {
    if (length > MAX_DIGITS) {
      throw invalid(
          Objects.requireNonNullElse(field, "a value"),
          length + " characters",
          "at most " + MAX_DIGITS);
    }
  }

  /** Checks a decimal before a constructor or a setter can compute with it for minutes. */
  static Object checkDecimal(@Nullable String field, Object value) {
    if (value instanceof BigDecimal decimal) {
      checkNumber(Objects.requireNonNullElse(field, "a number"), decimal);
    }
    return value;
  }

  // Either version of JsonNode may be absent, so neither is named.
  private static void checkTree(String path, Iterable<?> node) {
    if (call(node, "isNumber").equals(true)) {
      checkNumber(path, (Number) call(node, "numberValue"));
    }
    node.forEach(child -> checkTree(path + "[]", (Iterable<?>) child));
  }

  private static Object call(Object target, String method) {
    return Objects.requireNonNull(
        ReflectionUtils.invokeMethod(ClassUtils.getMethod(target.getClass(), method), target));
  }

  private static void checkElements(String path, Collection<?> all, @Nullable AnnotatedType type) {
    String element = path + "[]";
    AnnotatedType elementType = elementOf(type);
    all.forEach(value -> checkValue(element, value, elementType));
  }

  private static void checkNumber(String path, Number number) {
    if (number instanceof BigInteger integer) {
      checkNumber(path, new BigDecimal(integer));
    } else if (number instanceof BigDecimal decimal) {
      // 1e999999999 is short, but its sum with 1 is not.
      long scale = decimal.scale();
      if (scale > MAX_DIGITS || decimal.precision() - scale > MAX_DIGITS) {
        throw invalid(path, "too many digits", "at most 1000 before and after the decimal point");
      }
    } else if (!Double.isFinite(number.doubleValue())) {
      throw invalid(path, number.toString(), "a finite number");
    }
  }

  /** Returns the type of an element, or of a map's value. */
  private static @Nullable AnnotatedType elementOf(@Nullable AnnotatedType type) {
    if (type instanceof AnnotatedArrayType array) {
      return array.getAnnotatedGenericComponentType();
    } else if (type instanceof AnnotatedParameterizedType generic) {
      AnnotatedType[] arguments = generic.getAnnotatedActualTypeArguments();
      AnnotatedType last = arguments[arguments.length - 1];
      return last instanceof AnnotatedWildcardType any ? any.getAnnotatedUpperBounds()[0] : last;
    }
    // A @Nullable Object is any JSON.
    return type != null && type.getType().equals(Object.class) ? type : null;
  }

  private static boolean isNullable(Annotation annotation) {
    return annotation.annotationType().getSimpleName().equals("Nullable");
  }

  private static IllegalArgumentException invalid(String path, String problem, String expected) {
    return new IllegalArgumentException(path + ": " + problem + " (expected: " + expected + ")");
  }

  /** The annotations of a property's field, accessors and constructor parameter. */
  static final class Declarations {
    private final List<Annotation> annotations = new ArrayList<>();

    /** Adds those of a field, a getter, or a method with its parameter at an index. */
    void add(Member member, int index) {
      if (member instanceof Field field) {
        add(field.getAnnotations(), field.getAnnotatedType());
      } else if (member instanceof Executable method) {
        add(method.getAnnotations(), method.getAnnotatedReturnType());
        if (index < method.getParameterCount()) {
          Parameter parameter = method.getParameters()[index];
          add(parameter.getAnnotations(), parameter.getAnnotatedType());
        }
      }
    }

    private void add(Annotation[] declared, AnnotatedType type) {
      Collections.addAll(annotations, declared);
      Collections.addAll(annotations, type.getAnnotations());
    }
  }
}
