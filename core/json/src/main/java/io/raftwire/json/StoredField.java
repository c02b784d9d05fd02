// Copyright 2026 The Raftwire Authors
// SPDX-License-Identifier: Apache-2.0
package io.raftwire.json;

import com.fasterxml.jackson.annotation.JsonBackReference;
import com.fasterxml.jackson.annotation.JsonCreator;
import com.fasterxml.jackson.annotation.JsonIgnore;
import com.fasterxml.jackson.annotation.JsonProperty;
import com.fasterxml.jackson.annotation.JsonSetter;
import com.fasterxml.jackson.annotation.JsonUnwrapped;
import com.fasterxml.jackson.annotation.Nulls;
import com.fasterxml.jackson.annotation.OptBoolean;
import java.lang.annotation.Annotation;
import java.lang.reflect.AnnotatedType;
import java.lang.reflect.Array;
import java.lang.reflect.Constructor;
import java.lang.reflect.Executable;
import java.lang.reflect.Field;
import java.lang.reflect.Modifier;
import java.lang.reflect.Parameter;
import java.lang.reflect.RecordComponent;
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
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import tools.jackson.databind.JavaType;
import tools.jackson.databind.annotation.JsonDeserialize;
import tools.jackson.databind.type.TypeFactory;

/** A field of an application's class: whether it may be missing, and what it is if it is. */
final class StoredField {

  private static final Map<Class<?>, Object> EMPTY_OPTIONALS =
      Map.of(
          Optional.class, Optional.empty(),
          OptionalInt.class, OptionalInt.empty(),
          OptionalLong.class, OptionalLong.empty(),
          OptionalDouble.class, OptionalDouble.empty());

  private static final ClassValue<List<StoredField>> ALL =
      new ClassValue<>() {
        @Override
        protected List<StoredField> computeValue(Class<?> owner) {
          List<StoredField> all = new ArrayList<>();
          for (Class<?> type = owner; type != null && !isOfJdk(type); type = type.getSuperclass()) {
            for (Field field : type.getDeclaredFields()) {
              if ((field.getModifiers() & (Modifier.STATIC | Modifier.TRANSIENT)) == 0) {
                // Skipping an inaccessible field would hide its @Since.
                field.setAccessible(true);
                all.add(new StoredField(owner, field));
              }
            }
          }
          return List.copyOf(all);
        }
      };

  final Field field;
  final AnnotatedType annotatedType;

  /** The application version that has added the field, or 0. */
  final int since;

  final boolean ignored;

  /** What a null or a missing property means in a command. */
  final Nulls nulls;

  private final Class<?> owner;
  private final @Nullable Executable creator;
  // The value in a new object, if the decoder starts with such an object.
  private final @Nullable Object initial;

  private StoredField(Class<?> owner, Field field) {
    this.owner = owner;
    this.field = field;
    annotatedType = field.getAnnotatedType();
    since = since(field.getAnnotation(Since.class));
    Nulls declared = Nulls.DEFAULT;
    boolean optional = false;
    boolean isIgnored = false;
    for (Annotation annotation : annotations(field)) {
      declared = annotation instanceof JsonSetter setter ? setter.nulls() : declared;
      isIgnored |= annotation instanceof JsonIgnore ignore && ignore.value();
      optional |=
          isNullable(annotation)
              || annotation instanceof JsonUnwrapped
              || annotation instanceof JsonBackReference
              || (annotation instanceof JsonProperty p && p.isRequired() == OptBoolean.FALSE);
    }
    ignored = isIgnored;
    boolean mayBeMissing = since > 0 || ignored;
    Class<?> type = field.getType();
    boolean hasEmptyValue =
        type.isPrimitive()
            || type.isArray()
            || Collection.class.isAssignableFrom(type)
            || Map.class.isAssignableFrom(type);
    if (declared != Nulls.DEFAULT) {
      nulls = declared;
    } else if (EMPTY_OPTIONALS.containsKey(type) || (mayBeMissing && hasEmptyValue && !optional)) {
      nulls = Nulls.AS_EMPTY;
    } else {
      nulls = mayBeMissing || optional ? Nulls.SET : Nulls.FAIL;
    }
    creator = owner.isRecord() ? null : creatorOf(owner);
    initial =
        nulls == Nulls.FAIL || owner.isRecord() || creator != null
            ? null
            : construct(new Class<?>[0]);
  }

  /** Returns the fields of a class and its superclasses, except for those of the JDK. */
  static List<StoredField> of(Class<?> type) {
    return ALL.get(type);
  }

  static @Nullable StoredField find(Class<?> type, @Nullable String name) {
    return of(type).stream().filter(one -> one.field.getName().equals(name)).findAny().orElse(null);
  }

  /** Returns whether a class is a part of the JDK, in a package such as java.util or javax.xml. */
  static boolean isOfJdk(Class<?> type) {
    return type.getClassLoader() == null
        || type.getClassLoader().equals(ClassLoader.getPlatformClassLoader());
  }

  static boolean isNullable(Annotation annotation) {
    return annotation.annotationType().getSimpleName().equals("Nullable");
  }

  static int since(@Nullable Since since) {
    return since == null ? 0 : since.value();
  }

  @Nullable Object get(Object object) {
    try {
      return field.get(object);
    } catch (IllegalAccessException e) {
      throw new IllegalStateException(e);
    }
  }

  void set(Object object, Object value) {
    try {
      field.set(object, value);
    } catch (IllegalAccessException e) {
      throw new IllegalStateException(e);
    }
  }

  /** Returns the field's type, given the type arguments of its owner. */
  JavaType typeIn(JavaType owner, TypeFactory types) {
    return types.resolveMemberType(
        field.getGenericType(), owner.findSuperType(field.getDeclaringClass()).getBindings());
  }

  /**
   * Returns whether the field holds what a missing property would give it.
   *
   * @param isCommand whether the decoder replaces a null by the empty value even in a plain class
   */
  boolean isUnused(Object object, boolean isCommand) {
    Object value = get(object);
    if (nulls == Nulls.FAIL) {
      return value == null && owner.isRecord();
    }
    Object start = creator == null ? initial : initialAfter(creator, object);
    if (start != null) {
      // Without @Since, a release may change the initializer, so only an empty value is omitted.
      return (since > 0 || (nulls == Nulls.AS_EMPTY && isEmpty(value))) && isSame(value, start);
    } else if (value == null) {
      // A command keeps its bytes, so that its request id can be repeated on an upgraded member.
      // But a builder might replace an omitted null by a default of its own.
      return since > 0
          || owner.isRecord()
          || (isCommand && !owner.isAnnotationPresent(JsonDeserialize.class));
    } else if (nulls == Nulls.AS_EMPTY && isEmpty(value)) {
      // A final field gets its value from a parameter, for which Jackson supplies the empty value.
      return isCommand || Modifier.isFinal(field.getModifiers()) || field.getType().isPrimitive();
    }
    return since > 0 && owner.isRecord() && isSame(value, defaultOfRecord(object));
  }

  /** Returns what the record's constructor makes of a missing component. */
  private @Nullable Object defaultOfRecord(Object record) {
    Class<?> type = field.getType();
    Object missing =
        type.isPrimitive() ? Array.get(Array.newInstance(type, 1), 0) : EMPTY_OPTIONALS.get(type);
    RecordComponent[] components = owner.getRecordComponents();
    // A container that is missing is empty, and one that is not empty is taken to be in use.
    if (missing == null && nulls == Nulls.AS_EMPTY) {
      return null;
    }
    Object[] arguments =
        Stream.of(components)
            .map(component -> Objects.requireNonNull(find(owner, component.getName())))
            .map(other -> other.field.equals(field) ? missing : other.get(record))
            .toArray();
    return construct(
        Stream.of(components).map(RecordComponent::getType).toArray(Class<?>[]::new), arguments);
  }

  /** Returns the constructor or factory that decodes a class, unless it starts without values. */
  private static @Nullable Executable creatorOf(Class<?> type) {
    Constructor<?>[] all = type.getDeclaredConstructors();
    return executables(type)
        .filter(
            one ->
                one.isAnnotationPresent(JsonCreator.class)
                    || Stream.of(one.getParameters())
                        .anyMatch(p -> p.isAnnotationPresent(JsonProperty.class)))
        .findFirst()
        .orElse(all.length == 1 && all[0].getParameterCount() > 0 ? all[0] : null);
  }

  /** Returns the value that a creator leaves in this field, if no parameter supplies it. */
  private @Nullable Object initialAfter(Executable creator, Object object) {
    List<StoredField> supplied =
        Stream.of(creator.getParameters()).map(one -> find(owner, nameOf(one))).toList();
    return supplied.contains(this) || supplied.contains(null)
        ? null
        : construct(
            creator.getParameterTypes(), supplied.stream().map(one -> one.get(object)).toArray());
  }

  private @Nullable Object construct(Class<?>[] types, @Nullable Object... arguments) {
    try {
      Constructor<?> constructor = owner.getDeclaredConstructor(types);
      constructor.setAccessible(true);
      return get(constructor.newInstance(arguments));
    } catch (ReflectiveOperationException e) {
      return null; // There is no such constructor, or it refuses a missing value.
    }
  }

  /** Compares a value with a default, whose class need not implement equals. */
  private static boolean isSame(@Nullable Object value, @Nullable Object other) {
    if (value == null || other == null || Objects.deepEquals(value, other)) {
      return Objects.deepEquals(value, other);
    } else if (value.getClass() != other.getClass() || value instanceof Enum) {
      return false;
    } else if (value instanceof Number) {
      return value.toString().equals(other.toString());
    }
    boolean isOpaque =
        value instanceof Collection
            || value instanceof Map
            || isOfJdk(value.getClass())
            || value.getClass().isArray();
    return isOpaque
        ? isEmpty(value) && isEmpty(other)
        : of(value.getClass()).stream().allMatch(one -> isSame(one.get(value), one.get(other)));
  }

  private static boolean isEmpty(@Nullable Object value) {
    return value != null
        && ((value instanceof Collection<?> all && all.isEmpty())
            || (value instanceof Map<?, ?> map && map.isEmpty())
            || (value.getClass().isArray() && Array.getLength(value) == 0)
            || EMPTY_OPTIONALS.containsValue(value)
            || List.of(false, '\0', (byte) 0, (short) 0, 0, 0L, 0f, 0d).contains(value));
  }

  /** Returns the annotations of a field, and of the accessors and parameters with its name. */
  private static List<Annotation> annotations(Field field) {
    List<Annotation> all = new ArrayList<>(List.of(field.getAnnotations()));
    Collections.addAll(all, field.getAnnotatedType().getAnnotations());
    String name = field.getName();
    Executable creator = creatorOf(field.getDeclaringClass());
    for (Executable one : executables(field.getDeclaringClass()).toList()) {
      boolean isAccessor =
          Stream.of("get", "is", "set").anyMatch(p -> one.getName().equalsIgnoreCase(p + name));
      // A constructor that a release adds for convenience must not change how the log is read.
      boolean isCreator = one.equals(creator);
      if (isAccessor) {
        Collections.addAll(all, one.getAnnotations());
        Collections.addAll(all, one.getAnnotatedReturnType().getAnnotations());
      }
      for (Parameter parameter : one.getParameters()) {
        if (isAccessor || (isCreator && name.equals(nameOf(parameter)))) {
          Collections.addAll(all, parameter.getAnnotations());
          Collections.addAll(all, parameter.getAnnotatedType().getAnnotations());
        }
      }
    }
    return all;
  }

  /** Returns the name of the field that a creator's parameter stands for. */
  static String nameOf(Parameter parameter) {
    JsonProperty named = parameter.getAnnotation(JsonProperty.class);
    return parameter.isNamePresent() || named == null ? parameter.getName() : named.value();
  }

  private static Stream<Executable> executables(Class<?> type) {
    return Stream.concat(
        Stream.of(type.getDeclaredConstructors()), Stream.of(type.getDeclaredMethods()));
  }
}
