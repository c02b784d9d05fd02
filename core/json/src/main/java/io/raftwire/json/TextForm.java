// Copyright 2026 The Raftwire Authors
// SPDX-License-Identifier: Apache-2.0
package io.raftwire.json;

import java.time.Month;
import java.time.Year;
import java.time.YearMonth;
import java.time.format.DateTimeFormatter;
import java.util.List;
import java.util.Locale;
import java.util.function.Function;
import tools.jackson.core.JsonGenerator;
import tools.jackson.core.JsonParser;
import tools.jackson.databind.DeserializationContext;
import tools.jackson.databind.KeyDeserializer;
import tools.jackson.databind.SerializationContext;
import tools.jackson.databind.ValueSerializer;
import tools.jackson.databind.deser.std.StdDeserializer;
import tools.jackson.databind.module.SimpleModule;

/**
 * The one text of a type, as a value and as a map's key, where Jackson has several. For example, it
 * does not read the key that it writes for the month 20266-01, so snapshots would fail.
 *
 * @param parse throws if the text is invalid
 */
record TextForm<T>(Class<T> type, Function<T, String> format, Function<String, T> parse) {

  private static final DateTimeFormatter YEAR_MONTH =
      DateTimeFormatter.ofPattern("u-MM", Locale.ROOT);

  static final List<TextForm<?>> ALL =
      List.of(
          new TextForm<>(Month.class, Month::name, Month::valueOf),
          new TextForm<>(Year.class, Year::toString, text -> Year.of(Integer.parseInt(text))),
          new TextForm<>(
              YearMonth.class, YearMonth::toString, text -> YearMonth.parse(text, YEAR_MONTH)),
          new TextForm<>(
              Locale.class,
              Locale::toLanguageTag,
              tag -> new Locale.Builder().setLanguageTag(tag).build()));

  void addTo(SimpleModule module) {
    module.addSerializer(
        type,
        new ValueSerializer<T>() {
          @Override
          public void serialize(T value, JsonGenerator out, SerializationContext context) {
            out.writeString(format.apply(value));
          }
        });
    module.addKeySerializer(
        type,
        new ValueSerializer<T>() {
          @Override
          public void serialize(T key, JsonGenerator out, SerializationContext context) {
            out.writeName(format.apply(key));
          }
        });
    module.addDeserializer(
        type,
        new StdDeserializer<T>(type) {
          @Override
          public T deserialize(JsonParser parser, DeserializationContext context) {
            return parser.currentToken().isScalarValue()
                ? parse.apply(parser.getString())
                : type.cast(context.handleUnexpectedToken(type, parser));
          }
        });
    module.addKeyDeserializer(
        type,
        new KeyDeserializer() {
          @Override
          public Object deserializeKey(String key, DeserializationContext context) {
            return parse.apply(key);
          }
        });
  }
}
