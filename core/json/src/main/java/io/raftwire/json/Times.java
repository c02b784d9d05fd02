// Copyright 2026 The Raftwire Authors
// SPDX-License-Identifier: Apache-2.0
package io.raftwire.json;

import com.fasterxml.jackson.annotation.JsonFormat;
import java.time.LocalTime;
import java.time.chrono.IsoChronology;
import java.time.format.DateTimeFormatter;
import java.time.temporal.Temporal;
import org.jspecify.annotations.Nullable;
import tools.jackson.core.JsonParser;
import tools.jackson.core.JsonToken;
import tools.jackson.databind.BeanProperty;
import tools.jackson.databind.DeserializationContext;
import tools.jackson.databind.ValueDeserializer;
import tools.jackson.databind.cfg.MapperConfig;
import tools.jackson.databind.deser.std.DelegatingDeserializer;
import tools.jackson.databind.ext.javatime.deser.LocalTimeDeserializer;

/**
 * Reads the text of a date or a time strictly before the log, where Jackson would roll over
 * February 30 or drop a zone. A committed entry is read leniently, as it always was.
 */
final class Times extends DelegatingDeserializer {

  private static final String UNQUOTED_YEAR = "y(?=([^']*'[^']*')*[^']*$)";

  private final ValueDeserializer<?> strict;

  Times(ValueDeserializer<?> lenient, ValueDeserializer<?> strict) {
    super(lenient);
    this.strict = strict;
  }

  @Override
  protected ValueDeserializer<?> newDelegatingInstance(ValueDeserializer<?> lenient) {
    return new Times(lenient, strict);
  }

  @Override
  public ValueDeserializer<?> createContextual(
      DeserializationContext context, @Nullable BeanProperty property) {
    JsonFormat.Value declared = findFormatOverrides(context, property, handledType());
    // With the very instance ISO_LOCAL_TIME, Jackson drops a date even if it is strict.
    ValueDeserializer<?> base =
        handledType() == LocalTime.class
            ? new LocalTimeDeserializer(
                DateTimeFormatter.ISO_LOCAL_TIME.withChronology(IsoChronology.INSTANCE))
            : _delegatee;
    BeanProperty strictly =
        new BeanProperty.Bogus() {
          @Override
          public JsonFormat.Value findPropertyFormat(MapperConfig<?> config, Class<?> type) {
            return declared.isLenient() ? declared : strict(declared);
          }
        };
    return new Times(
        _delegatee.createContextual(context, property), base.createContextual(context, strictly));
  }

  private JsonFormat.Value strict(JsonFormat.Value format) {
    // A strict DateTimeFormatter takes the year y only with an era.
    boolean hasEra = format.getPattern().replaceAll("'[^']*'", "").contains("G");
    String year = Temporal.class.isAssignableFrom(handledType()) && !hasEra ? "u" : "y";
    return format
        .withPattern(format.getPattern().replaceAll(UNQUOTED_YEAR, year))
        .withLenient(false);
  }

  @Override
  public @Nullable Object deserialize(JsonParser parser, DeserializationContext context) {
    // An empty text is null, as a form sends it for an optional field.
    if (Numbers.isBeforeLog(context)
        && parser.hasToken(JsonToken.VALUE_STRING)
        && !parser.getString().isBlank()) {
      return strict.deserialize(parser, context);
    }
    return super.deserialize(parser, context);
  }
}
