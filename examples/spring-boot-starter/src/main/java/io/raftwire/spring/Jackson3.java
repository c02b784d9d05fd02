// Copyright 2026 The Raftwire Authors
// SPDX-License-Identifier: Apache-2.0
package io.raftwire.spring;

import com.fasterxml.jackson.annotation.JsonAlias;
import com.fasterxml.jackson.annotation.JsonAutoDetect.Visibility;
import com.google.protobuf.ByteString;
import io.raftwire.raft.client.Codec;
import io.raftwire.spring.JsonCodecs.Use;
import java.lang.reflect.Type;
import java.math.BigDecimal;
import java.util.ArrayList;
import java.util.Collections;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.stream.Stream;
import tools.jackson.core.JsonGenerator;
import tools.jackson.core.JsonParser;
import tools.jackson.core.JsonToken;
import tools.jackson.core.StreamReadConstraints;
import tools.jackson.core.StreamReadFeature;
import tools.jackson.core.StreamWriteConstraints;
import tools.jackson.core.StreamWriteFeature;
import tools.jackson.core.TokenStreamFactory;
import tools.jackson.core.json.JsonFactory;
import tools.jackson.core.json.JsonWriteFeature;
import tools.jackson.core.util.JsonGeneratorDelegate;
import tools.jackson.databind.BeanDescription;
import tools.jackson.databind.DeserializationConfig;
import tools.jackson.databind.DeserializationContext;
import tools.jackson.databind.DeserializationFeature;
import tools.jackson.databind.JavaType;
import tools.jackson.databind.KeyDeserializer;
import tools.jackson.databind.MapperFeature;
import tools.jackson.databind.ObjectWriter;
import tools.jackson.databind.SerializationContext;
import tools.jackson.databind.ValueDeserializer;
import tools.jackson.databind.ValueSerializer;
import tools.jackson.databind.cfg.DateTimeFeature;
import tools.jackson.databind.cfg.EnumFeature;
import tools.jackson.databind.deser.ValueDeserializerModifier;
import tools.jackson.databind.deser.bean.BeanDeserializerBase;
import tools.jackson.databind.deser.std.DelegatingDeserializer;
import tools.jackson.databind.deser.std.StdDeserializer;
import tools.jackson.databind.introspect.AnnotatedParameter;
import tools.jackson.databind.introspect.BeanPropertyDefinition;
import tools.jackson.databind.json.JsonMapper;
import tools.jackson.databind.module.SimpleModule;
import tools.jackson.databind.type.CollectionType;
import tools.jackson.databind.util.TokenBuffer;

/** The JSON codecs with Jackson 3. They must accept and write the same as {@link Jackson2}. */
final class Jackson3 {

  private Jackson3() {}

  static <T> Codec<T> codec(Type type, Use use) {
    var factory =
        JsonFactory.builder()
            // The table of names would retain the clients' map keys, and fail if too many collide.
            .disable(TokenStreamFactory.Feature.CANONICALIZE_PROPERTY_NAMES)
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
    // Only Jackson 3 would decode a map of enums as an EnumMap, which has another order.
    module.addAbstractTypeMapping(Map.class, LinkedHashMap.class);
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
            .enable(DeserializationFeature.FAIL_ON_UNKNOWN_PROPERTIES)
            // A field without a getter would otherwise be left out of the command, unnoticed.
            .changeDefaultVisibility(visible -> visible.withFieldVisibility(Visibility.ANY))
            .enable(MapperFeature.ALLOW_FINAL_FIELDS_AS_MUTATORS)
            // An ordinal in the log would change its meaning when a release inserts a constant.
            .enable(EnumFeature.FAIL_ON_NUMBERS_FOR_ENUMS)
            // A time would otherwise be applied in UTC, where it may have another date.
            .disable(DateTimeFeature.ADJUST_DATES_TO_CONTEXT_TIME_ZONE)
            .enable(DateTimeFeature.WRITE_DATES_WITH_ZONE_ID)
            // Double.toString has changed in Java 19.
            .enable(StreamWriteFeature.USE_FAST_DOUBLE_WRITER)
            .disable(JsonWriteFeature.COMBINE_UNICODE_SURROGATES_IN_UTF8)
            .disable(EnumFeature.WRITE_ENUMS_USING_TO_STRING)
            .disable(EnumFeature.READ_ENUMS_USING_TO_STRING)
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
        new ValueSerializer<T>() {
          @Override
          public void serialize(T value, JsonGenerator out, SerializationContext context) {
            out.writeString(form.format().apply(value));
          }
        });
    module.addKeySerializer(
        form.type(),
        new ValueSerializer<T>() {
          @Override
          public void serialize(T key, JsonGenerator out, SerializationContext context) {
            out.writeName(form.format().apply(key));
          }
        });
    module.addDeserializer(
        form.type(),
        new StdDeserializer<T>(form.type()) {
          @Override
          public T deserialize(JsonParser parser, DeserializationContext context) {
            if (!parser.currentToken().isScalarValue()) {
              return form.type().cast(context.handleUnexpectedToken(form.type(), parser));
            }
            return form.parse().apply(parser.getString());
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

  private static ByteString sorted(ObjectWriter writer, Object value, long maxBytes) {
    CanonicalJson json = new CanonicalJson(maxBytes);
    try (JsonGenerator generator =
        new JsonGeneratorDelegate(writer.createGenerator(json), false) {
          @Override
          public JsonGenerator writeStartArray(Object array, int size) {
            super.writeStartArray(array, size);
            if (array instanceof Set) {
              flush();
              json.markSet();
            }
            return this;
          }
        }) {
      writer.writeValue(generator, value);
    }
    return ByteString.copyFrom(json.sorted());
  }

  /** Adds the checks to each class that Jackson decodes by its properties. */
  @SuppressWarnings("serial")
  private static final class Checks extends ValueDeserializerModifier {
    @Override
    public ValueDeserializer<?> modifyDeserializer(
        DeserializationConfig config,
        BeanDescription.Supplier description,
        ValueDeserializer<?> deserializer) {
      RequestFields.checkType(description.getBeanClass());
      if (!(deserializer instanceof BeanDeserializerBase bean)) {
        return RequestFields.isParsed(description.getBeanClass())
            ? new CheckedScalar(deserializer)
            : deserializer;
      }
      RequestFields fields = new RequestFields(description.getBeanClass());
      if (description.get().findJsonValueAccessor() != null
          || bean.getValueInstantiator().canCreateUsingDelegate()) {
        fields.addAllFields();
        return new Checked(bean, fields);
      }
      for (BeanPropertyDefinition property : description.get().findProperties()) {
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
    public ValueDeserializer<?> modifyCollectionDeserializer(
        DeserializationConfig config,
        CollectionType type,
        BeanDescription.Supplier description,
        ValueDeserializer<?> deserializer) {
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
        public Object deserializeKey(String key, DeserializationContext context) {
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
    CheckedScalar(ValueDeserializer<?> scalar) {
      super(scalar);
    }

    @Override
    protected ValueDeserializer<?> newDelegatingInstance(ValueDeserializer<?> scalar) {
      return new CheckedScalar(scalar);
    }

    @Override
    public Object deserialize(JsonParser parser, DeserializationContext context) {
      if (parser.hasToken(JsonToken.VALUE_STRING)) {
        RequestFields.checkText(parser.currentName(), parser.getStringLength());
      }
      return RequestFields.checkDecimal(parser.currentName(), super.deserialize(parser, context));
    }
  }

  /** Reads the elements of a hash set into a list first. */
  @SuppressWarnings("serial")
  private static final class CheckedSet extends DelegatingDeserializer {
    CheckedSet(ValueDeserializer<?> set) {
      super(set);
    }

    @Override
    protected ValueDeserializer<?> newDelegatingInstance(ValueDeserializer<?> set) {
      return new CheckedSet(set);
    }

    @Override
    public Object deserialize(JsonParser parser, DeserializationContext context) {
      List<Object> elements = new ArrayList<>();
      long outer = HashLimits.current().beginSet();
      super.deserialize(parser, context, elements);
      return HashLimits.current().fill(getEmptyValue(context), elements, outer);
    }
  }

  @SuppressWarnings("serial")
  private static final class Checked extends DelegatingDeserializer {
    private final RequestFields fields;

    Checked(ValueDeserializer<?> bean, RequestFields fields) {
      super(bean);
      this.fields = fields;
    }

    @Override
    protected ValueDeserializer<?> newDelegatingInstance(ValueDeserializer<?> bean) {
      return new Checked(bean, fields);
    }

    @Override
    public Object deserialize(JsonParser parser, DeserializationContext context) {
      // Jackson may pass a decimal to a constructor without its deserializer.
      if (parser.hasToken(JsonToken.VALUE_NUMBER_FLOAT)) {
        RequestFields.checkDecimal(parser.currentName(), new BigDecimal(parser.getString()));
      }
      // After a type id, the parser is already inside the object.
      boolean isObject =
          parser.hasToken(JsonToken.START_OBJECT)
              || parser.hasToken(JsonToken.PROPERTY_NAME)
              || parser.hasToken(JsonToken.END_OBJECT);
      Object value = super.deserialize(isObject ? checkPresent(parser, context) : parser, context);
      fields.checkValues(value);
      return value;
    }

    /** Reads an object, checks its names, and returns a parser of its copy. */
    private JsonParser checkPresent(JsonParser parser, DeserializationContext context) {
      Set<String> present = new HashSet<>();
      TokenBuffer copy = context.bufferForInputBuffering(parser);
      copy.writeStartObject();
      if (parser.hasToken(JsonToken.START_OBJECT)) {
        parser.nextToken();
      }
      for (; parser.hasToken(JsonToken.PROPERTY_NAME); parser.nextToken()) {
        String name = parser.currentName();
        if (parser.nextToken() != JsonToken.VALUE_NULL) {
          present.add(name);
        }
        copy.writeName(name);
        copy.copyCurrentStructure(parser);
      }
      copy.writeEndObject();
      fields.checkPresent(present);
      return copy.asParserOnFirstToken(context, parser);
    }
  }
}
