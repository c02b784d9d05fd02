// Copyright 2026 The Raftwire Authors
// SPDX-License-Identifier: Apache-2.0
package io.raftwire.spring;

import com.fasterxml.jackson.annotation.JsonAutoDetect.Visibility;
import com.fasterxml.jackson.annotation.PropertyAccessor;
import io.raftwire.raft.client.Codec;
import java.io.IOException;
import java.lang.reflect.Type;
import java.util.LinkedHashSet;
import java.util.Set;
import org.springframework.util.ClassUtils;
import tools.jackson.core.JsonGenerator;
import tools.jackson.core.StreamWriteFeature;
import tools.jackson.core.json.JsonWriteFeature;
import tools.jackson.core.util.JsonGeneratorDelegate;
import tools.jackson.databind.DeserializationFeature;
import tools.jackson.databind.MapperFeature;
import tools.jackson.databind.ObjectWriter;
import tools.jackson.databind.cfg.EnumFeature;
import tools.jackson.databind.json.JsonMapper;
import tools.jackson.databind.module.SimpleModule;

/**
 * The default codecs of commands, queries and their results, also for use in a simulation or a test
 * cluster.
 *
 * <p>They use Jackson 3 if it is present and Jackson 2 otherwise, configured for the same JSON.
 * They do not use Spring's mapper, whose settings must not change the format of the log. An unknown
 * JSON property is an error, because a member that ignored it would diverge from the others. All
 * fields of a class are encoded, whatever their visibility, unless they are transient.
 *
 * <p><b>Equal values have equal bytes on every JVM,</b> so a request that is repeated on another
 * member is the same command. The members of every JSON object and the elements of every {@link
 * Set} are sorted by their bytes. A decoded {@code Set} or {@code Map} iterates in that order, so
 * use a {@code List} where the order matters.
 */
public final class JsonCodecs {

  private JsonCodecs() {}

  /** Returns the thread-safe codec of a class. */
  public static <T> Codec<T> of(Class<T> type) {
    return ofType(type, /* sorted= */ true);
  }

  static <T> Codec<T> ofType(Type type, boolean sorted) {
    ClassLoader loader = JsonCodecs.class.getClassLoader();
    if (ClassUtils.isPresent("tools.jackson.databind.ObjectMapper", loader)) {
      return Jackson3.codec(type, sorted);
    }
    if (ClassUtils.isPresent("com.fasterxml.jackson.databind.ObjectMapper", loader)) {
      return Jackson2.codec(type, sorted);
    }
    throw new InvalidSetupException(
        "There is no codec for " + type.getTypeName() + ", and Jackson is not on the class path.",
        "Add spring-boot-starter-json, or define a bean Codec<" + type.getTypeName() + ">.");
  }

  static final class Jackson3 {
    private Jackson3() {}

    static <T> Codec<T> codec(Type type, boolean sorted) {
      var mapper =
          JsonMapper.builder()
              .findAndAddModules()
              .enable(DeserializationFeature.FAIL_ON_UNKNOWN_PROPERTIES)
              // A field without a getter would otherwise be left out of the command, unnoticed.
              .changeDefaultVisibility(visible -> visible.withFieldVisibility(Visibility.ANY))
              .enable(MapperFeature.ALLOW_FINAL_FIELDS_AS_MUTATORS)
              // A HashSet of enums would iterate differently on each member.
              .addModule(new SimpleModule().addAbstractTypeMapping(Set.class, LinkedHashSet.class))
              // Double.toString has changed in Java 19.
              .enable(StreamWriteFeature.USE_FAST_DOUBLE_WRITER)
              .disable(JsonWriteFeature.COMBINE_UNICODE_SURROGATES_IN_UTF8)
              .disable(DeserializationFeature.FAIL_ON_NULL_FOR_PRIMITIVES)
              .disable(EnumFeature.WRITE_ENUMS_USING_TO_STRING)
              .disable(EnumFeature.READ_ENUMS_USING_TO_STRING)
              .build();
      var writer = mapper.writerFor(mapper.constructType(type));
      var reader = mapper.readerFor(mapper.constructType(type));
      return Codec.<T>ofArrays(
          value -> sorted ? encode(writer, value) : writer.writeValueAsBytes(value),
          reader::readValue);
    }

    private static byte[] encode(ObjectWriter writer, Object value) {
      CanonicalJson json = new CanonicalJson();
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
      return json.sorted();
    }
  }

  static final class Jackson2 {
    private Jackson2() {}

    static <T> Codec<T> codec(Type type, boolean sorted) {
      var mapper =
          com.fasterxml.jackson.databind.json.JsonMapper.builder()
              .findAndAddModules()
              .addModule(
                  new com.fasterxml.jackson.databind.module.SimpleModule()
                      .addAbstractTypeMapping(Set.class, LinkedHashSet.class))
              .visibility(PropertyAccessor.FIELD, Visibility.ANY)
              // A client could otherwise commit a command at which a member with Jackson 3 stops.
              .enable(com.fasterxml.jackson.databind.DeserializationFeature.FAIL_ON_TRAILING_TOKENS)
              .enable(com.fasterxml.jackson.core.StreamWriteFeature.USE_FAST_DOUBLE_WRITER)
              .disable(
                  com.fasterxml.jackson.databind.SerializationFeature.FAIL_ON_EMPTY_BEANS,
                  com.fasterxml.jackson.databind.SerializationFeature.WRITE_DATES_AS_TIMESTAMPS,
                  com.fasterxml.jackson.databind.SerializationFeature.WRITE_DURATIONS_AS_TIMESTAMPS)
              .build();
      var writer = mapper.writerFor(mapper.constructType(type));
      var reader = mapper.readerFor(mapper.constructType(type));
      return Codec.<T>ofArrays(
          value -> sorted ? encode(writer, value) : writer.writeValueAsBytes(value),
          reader::readValue);
    }

    private static byte[] encode(com.fasterxml.jackson.databind.ObjectWriter writer, Object value)
        throws IOException {
      CanonicalJson json = new CanonicalJson();
      try (var generator =
          new com.fasterxml.jackson.core.util.JsonGeneratorDelegate(
              writer.createGenerator(json), false) {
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
      return json.sorted();
    }
  }
}
