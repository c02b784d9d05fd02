// Copyright 2026 The Raftwire Authors
// SPDX-License-Identifier: Apache-2.0
package io.raftwire.spring;

import com.fasterxml.jackson.annotation.JsonAlias;
import com.fasterxml.jackson.annotation.JsonAutoDetect.Visibility;
import com.fasterxml.jackson.annotation.PropertyAccessor;
import com.fasterxml.jackson.core.JsonFactory;
import com.fasterxml.jackson.core.JsonGenerator;
import com.fasterxml.jackson.core.JsonParser;
import com.fasterxml.jackson.core.JsonToken;
import com.fasterxml.jackson.core.StreamReadConstraints;
import com.fasterxml.jackson.core.StreamReadFeature;
import com.fasterxml.jackson.core.StreamWriteConstraints;
import com.fasterxml.jackson.core.StreamWriteFeature;
import com.fasterxml.jackson.core.util.JsonGeneratorDelegate;
import com.fasterxml.jackson.databind.BeanDescription;
import com.fasterxml.jackson.databind.DeserializationConfig;
import com.fasterxml.jackson.databind.DeserializationContext;
import com.fasterxml.jackson.databind.DeserializationFeature;
import com.fasterxml.jackson.databind.JavaType;
import com.fasterxml.jackson.databind.JsonDeserializer;
import com.fasterxml.jackson.databind.JsonSerializer;
import com.fasterxml.jackson.databind.KeyDeserializer;
import com.fasterxml.jackson.databind.ObjectWriter;
import com.fasterxml.jackson.databind.SerializationFeature;
import com.fasterxml.jackson.databind.SerializerProvider;
import com.fasterxml.jackson.databind.deser.BeanDeserializerBase;
import com.fasterxml.jackson.databind.deser.BeanDeserializerModifier;
import com.fasterxml.jackson.databind.deser.std.DelegatingDeserializer;
import com.fasterxml.jackson.databind.introspect.AnnotatedParameter;
import com.fasterxml.jackson.databind.introspect.BeanPropertyDefinition;
import com.fasterxml.jackson.databind.json.JsonMapper;
import com.fasterxml.jackson.databind.module.SimpleModule;
import com.fasterxml.jackson.databind.type.CollectionType;
import com.fasterxml.jackson.databind.util.TokenBuffer;
import com.google.protobuf.ByteString;
import io.raftwire.raft.client.Codec;
import io.raftwire.spring.JsonCodecs.Use;
import java.io.IOException;
import java.lang.reflect.Type;
import java.math.BigDecimal;
import java.util.ArrayList;
import java.util.Collections;
import java.util.HashSet;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Objects;
import java.util.Set;
import java.util.stream.Stream;

/** The JSON codecs with Jackson 2. They must accept and write the same as {@link Jackson3}. */
final class Jackson2 {

  private Jackson2() {}

  static <T> Codec<T> codec(Type type, Use use) {
    var factory =
        JsonFactory.builder()
            // The table of names would retain the clients' map keys, and fail if too many collide.
            .disable(JsonFactory.Feature.CANONICALIZE_FIELD_NAMES)
            .configure(StreamReadFeature.STRICT_DUPLICATE_DETECTION, use == Use.REQUEST)
            .streamReadConstraints(
                StreamReadConstraints.builder()
                    .maxNestingDepth(use.maxDepth)
                    .maxNameLength(use.maxLength(50_000))
                    .maxNumberLength(use.maxLength(1000))
                    .maxStringLength(Integer.MAX_VALUE)
                    .build())
            .streamWriteConstraints(
                StreamWriteConstraints.builder().maxNestingDepth(Use.STATE.maxDepth).build())
            .build();
    // A HashSet of enums would iterate differently on each member.
    var module = new SimpleModule().addAbstractTypeMapping(Set.class, LinkedHashSet.class);
    for (TextForm<?> form : TextForm.ALL) {
      add(module, form);
    }
    if (use == Use.REQUEST) {
      module.setDeserializerModifier(new Checks());
    }
    var mapper =
        JsonMapper.builder(factory)
            .findAndAddModules()
            .addModule(module)
            .configure(DeserializationFeature.FAIL_ON_NULL_FOR_PRIMITIVES, use == Use.REQUEST)
            // A client's 19.99 would otherwise be acknowledged, and applied as 19.
            .configure(DeserializationFeature.ACCEPT_FLOAT_AS_INT, use != Use.REQUEST)
            .visibility(PropertyAccessor.FIELD, Visibility.ANY)
            // A client could otherwise commit a command at which a member with Jackson 3 stops.
            .enable(DeserializationFeature.FAIL_ON_TRAILING_TOKENS)
            // An ordinal in the log would change its meaning when a release inserts a constant.
            .enable(DeserializationFeature.FAIL_ON_NUMBERS_FOR_ENUMS)
            // A time would otherwise be applied in UTC, where it may have another date.
            .disable(DeserializationFeature.ADJUST_DATES_TO_CONTEXT_TIME_ZONE)
            .enable(SerializationFeature.WRITE_DATES_WITH_ZONE_ID)
            .enable(StreamWriteFeature.USE_FAST_DOUBLE_WRITER)
            .disable(
                SerializationFeature.FAIL_ON_EMPTY_BEANS,
                SerializationFeature.WRITE_DATES_AS_TIMESTAMPS,
                SerializationFeature.WRITE_DURATIONS_AS_TIMESTAMPS)
            .build();
    var writer = mapper.writerFor(mapper.constructType(type));
    var reader = mapper.readerFor(mapper.constructType(type));
    Codec<T> codec =
        Codec.of(
            value ->
                use == Use.STATE
                    ? ByteString.copyFrom(writer.writeValueAsBytes(value))
                    : sorted(writer, value, Long.MAX_VALUE),
            bytes -> reader.readValue(JsonCodecs.text(bytes)));
    return use == Use.REQUEST
        ? JsonCodecs.strict(codec, (value, max) -> sorted(writer, value, max))
        : codec;
  }

  private static <T> void add(SimpleModule module, TextForm<T> form) {
    module.addSerializer(
        form.type(),
        new JsonSerializer<T>() {
          @Override
          public void serialize(T value, JsonGenerator out, SerializerProvider context)
              throws IOException {
            out.writeString(form.format().apply(value));
          }
        });
    module.addKeySerializer(
        form.type(),
        new JsonSerializer<T>() {
          @Override
          public void serialize(T key, JsonGenerator out, SerializerProvider context)
              throws IOException {
            out.writeFieldName(form.format().apply(key));
          }
        });
    module.addDeserializer(
        form.type(),
        new JsonDeserializer<T>() {
          @Override
          public T deserialize(JsonParser parser, DeserializationContext context)
              throws IOException {
            if (!parser.currentToken().isScalarValue()) {
              return form.type().cast(context.handleUnexpectedToken(form.type(), parser));
            }
            return form.parse().apply(parser.getText());
          }
        });
    module.addKeyDeserializer(
        form.type(),
        new KeyDeserializer() {
          @Override
          public Object deserializeKey(String key, DeserializationContext context) {
            return form.parse().apply(key);
          }
        });
  }

  private static ByteString sorted(ObjectWriter writer, Object value, long maxBytes)
      throws IOException {
    CanonicalJson json = new CanonicalJson(maxBytes);
    try (JsonGenerator generator =
        new JsonGeneratorDelegate(writer.createGenerator(json), false) {
          @Override
          public void writeStartArray(Object array, int size) throws IOException {
            super.writeStartArray(array, size);
            if (array instanceof Set) {
              flush();
              json.markSet();
            }
          }
        }) {
      writer.writeValue(generator, value);
    }
    return ByteString.copyFrom(json.sorted());
  }

  /** Adds the checks to each class that Jackson decodes by its properties. */
  @SuppressWarnings("serial")
  private static final class Checks extends BeanDeserializerModifier {
    @Override
    public JsonDeserializer<?> modifyDeserializer(
        DeserializationConfig config,
        BeanDescription description,
        JsonDeserializer<?> deserializer) {
      RequestFields.checkType(description.getBeanClass());
      if (!(deserializer instanceof BeanDeserializerBase bean)) {
        return RequestFields.isParsed(description.getBeanClass())
            ? new CheckedScalar(deserializer)
            : deserializer;
      }
      RequestFields fields = new RequestFields(description.getBeanClass());
      if (description.findJsonValueAccessor() != null
          || bean.getValueInstantiator().canCreateUsingDelegate()) {
        fields.addAllFields();
        return new Checked(bean, fields);
      }
      for (BeanPropertyDefinition property : description.findProperties()) {
        if (bean.hasProperty(property.getName())) {
          List<String> names = new ArrayList<>(List.of(property.getName()));
          var declared = new RequestFields.Declarations();
          Stream.of(
                  property.getField(),
                  property.getGetter(),
                  property.getSetter(),
                  property.getConstructorParameter())
              .filter(Objects::nonNull)
              .forEach(
                  member -> {
                    declared.add(
                        member.getMember(),
                        member instanceof AnnotatedParameter p ? p.getIndex() : 0);
                    if (member.hasAnnotation(JsonAlias.class)) {
                      Collections.addAll(names, member.getAnnotation(JsonAlias.class).value());
                    }
                  });
          String javaName =
              property.hasField() ? property.getField().getName() : property.getInternalName();
          fields.add(names, javaName, property.getRawPrimaryType(), declared);
        }
      }
      return new Checked(bean, fields);
    }

    @Override
    public JsonDeserializer<?> modifyCollectionDeserializer(
        DeserializationConfig config,
        CollectionType type,
        BeanDescription description,
        JsonDeserializer<?> deserializer) {
      boolean isHashSet = type.hasRawClass(HashSet.class) || type.hasRawClass(LinkedHashSet.class);
      return isHashSet ? new CheckedSet(deserializer) : deserializer;
    }

    @Override
    public KeyDeserializer modifyKeyDeserializer(
        DeserializationConfig config, JavaType type, KeyDeserializer keys) {
      RequestFields.checkType(type.getRawClass());
      // The keys of an untyped map are strings.
      boolean mayCollide = !type.isJavaLangObject() && HashLimits.mayCollide(type.getRawClass());
      boolean isParsed = RequestFields.isParsed(type.getRawClass());
      if (!mayCollide && !isParsed) {
        return keys;
      }
      return new KeyDeserializer() {
        @Override
        public Object deserializeKey(String key, DeserializationContext context)
            throws IOException {
          if (mayCollide) {
            HashLimits.current().addKey();
          }
          if (isParsed) {
            RequestFields.checkText("a key", key.length());
          }
          return RequestFields.checkDecimal("a key", keys.deserializeKey(key, context));
        }
      };
    }
  }

  @SuppressWarnings("serial")
  private static final class CheckedScalar extends DelegatingDeserializer {
    CheckedScalar(JsonDeserializer<?> scalar) {
      super(scalar);
    }

    @Override
    protected JsonDeserializer<?> newDelegatingInstance(JsonDeserializer<?> scalar) {
      return new CheckedScalar(scalar);
    }

    @Override
    public Object deserialize(JsonParser parser, DeserializationContext context)
        throws IOException {
      if (parser.hasToken(JsonToken.VALUE_STRING)) {
        RequestFields.checkText(parser.currentName(), parser.getTextLength());
      }
      return RequestFields.checkDecimal(parser.currentName(), super.deserialize(parser, context));
    }
  }

  /** Reads the elements of a hash set into a list first. */
  @SuppressWarnings("serial")
  private static final class CheckedSet extends DelegatingDeserializer {
    CheckedSet(JsonDeserializer<?> set) {
      super(set);
    }

    @Override
    protected JsonDeserializer<?> newDelegatingInstance(JsonDeserializer<?> set) {
      return new CheckedSet(set);
    }

    @Override
    public Object deserialize(JsonParser parser, DeserializationContext context)
        throws IOException {
      List<Object> elements = new ArrayList<>();
      long outer = HashLimits.current().beginSet();
      super.deserialize(parser, context, elements);
      return HashLimits.current().fill(getEmptyValue(context), elements, outer);
    }
  }

  @SuppressWarnings("serial")
  private static final class Checked extends DelegatingDeserializer {
    private final RequestFields fields;

    Checked(JsonDeserializer<?> bean, RequestFields fields) {
      super(bean);
      this.fields = fields;
    }

    @Override
    protected JsonDeserializer<?> newDelegatingInstance(JsonDeserializer<?> bean) {
      return new Checked(bean, fields);
    }

    @Override
    public Object deserialize(JsonParser parser, DeserializationContext context)
        throws IOException {
      // Jackson may pass a decimal to a constructor without its deserializer.
      if (parser.hasToken(JsonToken.VALUE_NUMBER_FLOAT)) {
        RequestFields.checkDecimal(parser.currentName(), new BigDecimal(parser.getText()));
      }
      // After a type id, the parser is already inside the object.
      boolean isObject =
          parser.hasToken(JsonToken.START_OBJECT)
              || parser.hasToken(JsonToken.FIELD_NAME)
              || parser.hasToken(JsonToken.END_OBJECT);
      Object value = super.deserialize(isObject ? checkPresent(parser, context) : parser, context);
      fields.checkValues(value);
      return value;
    }

    /** Reads an object, checks its names, and returns a parser of its copy. */
    private JsonParser checkPresent(JsonParser parser, DeserializationContext context)
        throws IOException {
      Set<String> present = new HashSet<>();
      TokenBuffer copy = context.bufferForInputBuffering(parser);
      copy.writeStartObject();
      if (parser.hasToken(JsonToken.START_OBJECT)) {
        parser.nextToken();
      }
      for (; parser.hasToken(JsonToken.FIELD_NAME); parser.nextToken()) {
        String name = parser.currentName();
        if (parser.nextToken() != JsonToken.VALUE_NULL) {
          present.add(name);
        }
        copy.writeFieldName(name);
        copy.copyCurrentStructure(parser);
      }
      copy.writeEndObject();
      fields.checkPresent(present);
      return copy.asParserOnFirstToken();
    }
  }
}
