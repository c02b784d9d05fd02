// Copyright 2026 The Raftwire Authors
// SPDX-License-Identifier: Apache-2.0
package io.raftwire.json;

import com.fasterxml.jackson.annotation.JsonAlias;
import com.fasterxml.jackson.annotation.JsonAutoDetect.Visibility;
import com.fasterxml.jackson.annotation.JsonFormat;
import com.fasterxml.jackson.annotation.JsonIgnoreProperties;
import com.fasterxml.jackson.annotation.JsonIncludeProperties;
import com.fasterxml.jackson.annotation.JsonSetter;
import com.fasterxml.jackson.annotation.JsonTypeInfo;
import com.fasterxml.jackson.annotation.Nulls;
import com.google.protobuf.ByteString;
import java.io.IOException;
import java.lang.reflect.Executable;
import java.lang.reflect.Type;
import java.util.ArrayList;
import java.util.Collection;
import java.util.LinkedHashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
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
import tools.jackson.databind.BeanDescription;
import tools.jackson.databind.DatabindContext;
import tools.jackson.databind.DeserializationConfig;
import tools.jackson.databind.DeserializationContext;
import tools.jackson.databind.DeserializationFeature;
import tools.jackson.databind.JavaType;
import tools.jackson.databind.MapperFeature;
import tools.jackson.databind.ObjectReader;
import tools.jackson.databind.ObjectWriter;
import tools.jackson.databind.PropertyName;
import tools.jackson.databind.SerializationConfig;
import tools.jackson.databind.SerializationContext;
import tools.jackson.databind.ValueDeserializer;
import tools.jackson.databind.cfg.ConstructorDetector;
import tools.jackson.databind.cfg.DateTimeFeature;
import tools.jackson.databind.cfg.EnumFeature;
import tools.jackson.databind.cfg.MapperConfig;
import tools.jackson.databind.deser.BeanDeserializerBuilder;
import tools.jackson.databind.deser.DeserializationProblemHandler;
import tools.jackson.databind.deser.ValueDeserializerModifier;
import tools.jackson.databind.exc.InvalidNullException;
import tools.jackson.databind.exc.UnrecognizedPropertyException;
import tools.jackson.databind.introspect.Annotated;
import tools.jackson.databind.introspect.AnnotatedField;
import tools.jackson.databind.introspect.AnnotatedMember;
import tools.jackson.databind.introspect.AnnotatedMethod;
import tools.jackson.databind.introspect.AnnotatedParameter;
import tools.jackson.databind.introspect.BeanPropertyDefinition;
import tools.jackson.databind.introspect.JacksonAnnotationIntrospector;
import tools.jackson.databind.introspect.VisibilityChecker;
import tools.jackson.databind.json.JsonMapper;
import tools.jackson.databind.jsontype.NamedType;
import tools.jackson.databind.jsontype.PolymorphicTypeValidator;
import tools.jackson.databind.jsontype.TypeIdResolver;
import tools.jackson.databind.jsontype.TypeResolverBuilder;
import tools.jackson.databind.jsontype.TypeResolverProvider;
import tools.jackson.databind.jsontype.impl.StdTypeResolverBuilder;
import tools.jackson.databind.jsontype.impl.TypeIdResolverBase;
import tools.jackson.databind.module.SimpleModule;
import tools.jackson.databind.ser.BeanPropertyWriter;
import tools.jackson.databind.ser.ValueSerializerModifier;

/** Jackson, configured for one type and one use. Its settings are the format of the log. */
@SuppressWarnings("serial")
final class Mapping<T> {

  enum Use {
    COMMAND,
    RESULT,
    STATE
  }

  // Jackson recurses. With 1,000 levels, a restore can overflow the stack on every replica.
  static final int MAX_DEPTH = 128;

  private static final ByteString BOM = ByteString.copyFromUtf8("\uFEFF");

  /** An escaped surrogate, or an escaped backslash, which does not start another escape. */
  private static final Pattern ESCAPE =
      Pattern.compile("\\\\(?:u([dD][89a-fA-F]\\p{XDigit}{2})|\\\\)");

  final JsonMapper mapper;
  final JavaType type;
  final ObjectWriter writer;

  private final Use use;
  private final ObjectReader reader;

  Mapping(Type type, Use use) {
    this.use = use;
    this.mapper = mapper();
    this.type = mapper.constructType(type);
    this.writer = mapper.writerFor(this.type);
    this.reader = mapper.readerFor(this.type);
  }

  private JsonMapper mapper() {
    boolean isCommand = use == Use.COMMAND;
    var factory =
        JsonFactory.builder()
            // The table of names would retain the clients' map keys, and fail if too many collide.
            .disable(TokenStreamFactory.Feature.CANONICALIZE_PROPERTY_NAMES)
            .configure(StreamReadFeature.STRICT_DUPLICATE_DETECTION, isCommand)
            .streamReadConstraints(
                StreamReadConstraints.builder()
                    // A state needs some levels of its own around the commands that it stores.
                    .maxNestingDepth(isCommand ? MAX_DEPTH / 2 : MAX_DEPTH)
                    .maxNumberLength(isCommand ? Guards.MAX_DIGITS : Integer.MAX_VALUE)
                    .maxNameLength(Integer.MAX_VALUE)
                    .maxStringLength(Integer.MAX_VALUE)
                    .build())
            .streamWriteConstraints(
                StreamWriteConstraints.builder().maxNestingDepth(MAX_DEPTH).build())
            .build();
    // A HashSet of enums would iterate differently on each member, and an EnumMap is reordered.
    var module =
        new SimpleModule()
            .addAbstractTypeMapping(Set.class, LinkedHashSet.class)
            .addAbstractTypeMapping(Map.class, LinkedHashMap.class)
            .setSerializerModifier(new OnlyFields());
    TextForm.ALL.forEach(form -> form.addTo(module));
    if (isCommand) {
      module.setDeserializerModifier(new Guards());
      Numbers.addTo(module);
    }
    return (use == Use.RESULT ? JsonMapper.builder(factory) : new StrictBuilder(factory))
        .annotationIntrospector(new Annotations())
        .findAndAddModules()
        .addModule(module)
        .changeDefaultVisibility(any -> new FieldsAndCreators())
        .enable(MapperFeature.ALLOW_FINAL_FIELDS_AS_MUTATORS)
        .disable(MapperFeature.INFER_PROPERTY_MUTATORS)
        // A constructor that a release adds for convenience must not change how the log is read.
        .constructorDetector(
            ConstructorDetector.DEFAULT.withAllowImplicitWithDefaultConstructor(false))
        .configure(DeserializationFeature.FAIL_ON_UNKNOWN_PROPERTIES, use != Use.RESULT)
        .addHandler(new UnknownNulls())
        .configure(DeserializationFeature.FAIL_ON_NULL_FOR_PRIMITIVES, isCommand)
        // A client's 19.99 would otherwise be acknowledged, and applied as 19.
        .configure(DeserializationFeature.ACCEPT_FLOAT_AS_INT, !isCommand)
        // An ordinal in the log would change its meaning when a release inserts a constant.
        .enable(EnumFeature.FAIL_ON_NUMBERS_FOR_ENUMS)
        .configure(EnumFeature.READ_UNKNOWN_ENUM_VALUES_USING_DEFAULT_VALUE, use == Use.RESULT)
        .disable(EnumFeature.WRITE_ENUMS_USING_TO_STRING, EnumFeature.READ_ENUMS_USING_TO_STRING)
        // A time would otherwise be applied in UTC, where it may have another date.
        .disable(DateTimeFeature.ADJUST_DATES_TO_CONTEXT_TIME_ZONE)
        .enable(DateTimeFeature.WRITE_DATES_WITH_ZONE_ID)
        // Its spelling of subnormal numbers depends on Jackson's version, while the JDK's is
        // specified.
        .disable(StreamWriteFeature.USE_FAST_DOUBLE_WRITER)
        .disable(JsonWriteFeature.COMBINE_UNICODE_SURROGATES_IN_UTF8)
        .build();
  }

  ByteString write(T value) throws IOException {
    try {
      return ByteString.copyFrom(writer.writeValueAsBytes(value));
    } catch (RuntimeException e) {
      throw new IOException(e.getMessage(), e);
    }
  }

  T read(ByteString json) throws IOException {
    return read(reader, json);
  }

  /** Throws if a command that is not in the log yet has a value that reading would change. */
  void checkBeforeLog(ByteString json) throws IOException {
    var unused = read(reader.withAttribute(Numbers.BEFORE_LOG, true), json);
  }

  private T read(ObjectReader reader, ByteString json) throws IOException {
    try {
      return reader.readValue(text(json));
    } catch (InvalidNullException e) {
      String expected =
          e.getTargetType() == null ? "" : " of type " + e.getTargetType().getSimpleName();
      throw new IOException(
          e.getPropertyName() + ": missing or null (expected: a value" + expected + ")", e);
    } catch (UnrecognizedPropertyException e) {
      String remedy = "; if no release uses it any more, add @JsonIgnoreProperties(\"%s\")";
      throw new IOException(e.getMessage() + remedy.formatted(e.getPropertyName()), e);
    } catch (RuntimeException e) {
      throw new IOException(e.getMessage(), e);
    }
  }

  /**
   * Returns JSON without a byte order mark, and with its surrogates unescaped. Jackson writes a
   * lone one in a map's key as an escape, but refuses to read that.
   */
  static String text(ByteString json) {
    String text = json.substring(json.startsWith(BOM) ? BOM.size() : 0).toStringUtf8();
    return !text.contains("\\u")
        ? text
        : ESCAPE
            .matcher(text)
            .replaceAll(
                escape ->
                    escape.group(1) == null
                        ? "$0"
                        : Character.toString(Integer.parseInt(escape.group(1), 16)));
  }

  /** A newer release may write a field that it does not use. */
  private static final class UnknownNulls extends DeserializationProblemHandler {
    @Override
    public boolean handleUnknownProperty(
        DeserializationContext context,
        JsonParser parser,
        ValueDeserializer<?> deserializer,
        Object bean,
        String name) {
      return parser.hasToken(JsonToken.VALUE_NULL);
    }
  }

  /** Jackson lets only a subclass set the provider. */
  private static final class StrictBuilder extends JsonMapper.Builder {
    StrictBuilder(JsonFactory factory) {
      super(factory);
      typeResolverProvider(new Subtypes());
      addModule(new SimpleModule("unlisted").setDeserializerModifier(new UnlistedProperties()));
    }
  }

  /** Treats a property that {@code @JsonIncludeProperties} does not list as an unknown one. */
  private static final class UnlistedProperties extends ValueDeserializerModifier {
    @Override
    public BeanDeserializerBuilder updateBuilder(
        DeserializationConfig config,
        BeanDescription.Supplier bean,
        BeanDeserializerBuilder built) {
      return new BeanDeserializerBuilder(built) {
        {
          _includableProps = null; // The builder has only the listed properties by now.
        }
      };
    }
  }

  /** Keeps a {@code defaultImpl} for a missing type id, but not for an unknown one. */
  private static final class Subtypes extends TypeResolverProvider {
    @Override
    protected @Nullable TypeResolverBuilder<?> _findTypeResolver(
        MapperConfig<?> config, Annotated annotated, JavaType base) {
      TypeResolverBuilder<?> found = super._findTypeResolver(config, annotated, base);
      if (found == null
          || found.getDefaultImpl() == null
          || found.getClass() != StdTypeResolverBuilder.class) {
        return found;
      }
      return new StdTypeResolverBuilder((StdTypeResolverBuilder) found, found.getDefaultImpl()) {
        @Override
        protected TypeIdResolver idResolver(
            DatabindContext context,
            JavaType type,
            PolymorphicTypeValidator validator,
            Collection<NamedType> subtypes,
            boolean writes,
            boolean reads) {
          TypeIdResolver ids = super.idResolver(context, type, validator, subtypes, writes, reads);
          return writes ? ids : new KnownIds(ids, type, _defaultImpl);
        }
      };
    }
  }

  private static final class KnownIds extends TypeIdResolverBase {
    private final TypeIdResolver ids;
    private final Class<?> defaultType;

    KnownIds(TypeIdResolver ids, JavaType base, Class<?> defaultType) {
      super(base);
      this.ids = ids;
      this.defaultType = defaultType;
    }

    @Override
    public @Nullable JavaType typeFromId(DatabindContext context, String id) {
      JavaType type = ids.typeFromId(context, id);
      // The default type need not be among the subtypes, but is written with its id.
      if (type == null && !id.equals(idFromValueAndType(context, null, defaultType))) {
        throw Guards.invalid(
            "type id", id, "that of a subtype; name a removed one in @JsonSubTypes");
      }
      return type;
    }

    @Override
    public String idFromValue(DatabindContext context, Object value) {
      return ids.idFromValue(context, value);
    }

    @Override
    public String idFromValueAndType(
        DatabindContext context, @Nullable Object value, Class<?> type) {
      return ids.idFromValueAndType(context, value, type);
    }

    @Override
    public JsonTypeInfo.Id getMechanism() {
      return ids.getMechanism();
    }
  }

  private static final class FieldsAndCreators extends VisibilityChecker {
    FieldsAndCreators() {
      super(
          Visibility.ANY,
          Visibility.NONE,
          Visibility.NONE,
          Visibility.NONE,
          Visibility.ANY,
          Visibility.NON_PRIVATE);
    }

    // Earlier builds also stored a getter with a setter, such as "active" beside a field isActive.
    @Override
    public boolean isSetterVisible(AnnotatedMethod setter) {
      Class<?> owner = setter.getDeclaringClass();
      String name = setter.getName().replaceFirst("^set", "");
      return StoredField.of(owner).stream().noneMatch(f -> f.field.getName().equalsIgnoreCase(name))
          && Stream.of(owner.getMethods())
              .anyMatch(
                  getter ->
                      getter.getName().matches("(get|is)" + Pattern.quote(name))
                          && getter.getReturnType() == setter.getRawParameterType(0));
    }
  }

  private final class Annotations extends JacksonAnnotationIntrospector {

    // With one of the next three annotations, a member would drop what a later release has added.
    @Override
    public JsonIgnoreProperties.Value findPropertyIgnoralByName(
        MapperConfig<?> config, Annotated annotated) {
      JsonIgnoreProperties.Value declared = super.findPropertyIgnoralByName(config, annotated);
      return isStrict(config) ? declared.withoutIgnoreUnknown() : declared;
    }

    // UnlistedProperties handles the annotation of a class.
    @Override
    public JsonIncludeProperties.Value findPropertyInclusionByName(
        MapperConfig<?> config, Annotated annotated) {
      return isStrict(config) && annotated instanceof AnnotatedMember
          ? JsonIncludeProperties.Value.all()
          : super.findPropertyInclusionByName(config, annotated);
    }

    @Override
    public JsonFormat.@Nullable Value findFormat(MapperConfig<?> config, Annotated annotated) {
      JsonFormat.Value declared = super.findFormat(config, annotated);
      return declared == null || !isStrict(config)
          ? declared
          : declared
              .withoutFeature(JsonFormat.Feature.READ_UNKNOWN_ENUM_VALUES_AS_NULL)
              .withoutFeature(JsonFormat.Feature.READ_UNKNOWN_ENUM_VALUES_USING_DEFAULT_VALUE);
    }

    private boolean isStrict(MapperConfig<?> config) {
      return use != Use.RESULT && config instanceof DeserializationConfig;
    }

    // A renamed field keeps its stored name, or members of the older release would stop at it.
    @Override
    public @Nullable PropertyName findNameForSerialization(
        MapperConfig<?> config, Annotated member) {
      PropertyName name = super.findNameForSerialization(config, member);
      JsonAlias alias = member.getAnnotation(JsonAlias.class);
      if (member instanceof AnnotatedField
          && alias != null
          && alias.value().length > 0
          && (name == null || name.isEmpty())) {
        return PropertyName.construct(alias.value()[0]);
      }
      return name;
    }

    @Override
    public JsonSetter.Value findSetterInfo(MapperConfig<?> config, Annotated member) {
      JsonSetter.Value declared = super.findSetterInfo(config, member);
      StoredField stored = null;
      if (member instanceof AnnotatedField field) {
        stored = StoredField.find(field.getDeclaringClass(), field.getName());
      } else if (member instanceof AnnotatedParameter p && p.getMember() instanceof Executable of) {
        String name = StoredField.nameOf(of.getParameters()[p.getIndex()]);
        stored = StoredField.find(p.getDeclaringClass(), name);
      }
      // A result or a state may have nulls anywhere, and Guards checks the fields of a plain class.
      boolean mayFail = use == Use.COMMAND && member instanceof AnnotatedParameter;
      return stored == null || (stored.nulls == Nulls.FAIL && !mayFail)
          ? declared
          : declared.withValueNulls(stored.nulls);
    }
  }

  /** Leaves out annotated getters, and the fields that a command or a state does not use. */
  private final class OnlyFields extends ValueSerializerModifier {
    @Override
    public List<BeanPropertyWriter> changeProperties(
        SerializationConfig config, BeanDescription.Supplier bean, List<BeanPropertyWriter> all) {
      List<BeanPropertyWriter> writers = new ArrayList<>();
      Map<String, BeanPropertyDefinition> properties = new LinkedHashMap<>();
      bean.get().findProperties().forEach(one -> properties.put(one.getName(), one));
      for (BeanPropertyWriter writer : all) {
        BeanPropertyDefinition property = properties.get(writer.getName());
        StoredField stored =
            property != null && property.hasField()
                ? StoredField.find(bean.getBeanClass(), property.getField().getName())
                : null;
        boolean mayOmit = use == Use.STATE || (use == Use.COMMAND && !writer.isRequired());
        if (stored != null && mayOmit && !writer.isUnwrapping()) {
          writers.add(new UnlessUnused(writer, writer.getFullName(), stored));
        } else if (property == null
            || property.couldDeserialize()
            || writer.getMember().equals(bean.get().findAnyGetter())) {
          writers.add(writer);
        }
      }
      return writers;
    }
  }

  private final class UnlessUnused extends BeanPropertyWriter {
    private final StoredField stored;

    UnlessUnused(BeanPropertyWriter writer, PropertyName name, StoredField stored) {
      super(writer, name);
      this.stored = stored;
    }

    @Override
    protected BeanPropertyWriter _new(PropertyName name) {
      return new UnlessUnused(this, name, stored);
    }

    @Override
    public void serializeAsProperty(Object bean, JsonGenerator out, SerializationContext context)
        throws Exception {
      if (isRequired() || !stored.isUnused(bean, use == Use.COMMAND)) {
        super.serializeAsProperty(bean, out, context);
        // A field with @Since is omitted if it has its default, from which an empty value differs.
        if (stored.since == 0 && out instanceof CanonicalJson.Marker marker) {
          marker.endField();
        }
      }
    }
  }
}
