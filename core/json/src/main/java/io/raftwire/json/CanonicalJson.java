// Copyright 2026 The Raftwire Authors
// SPDX-License-Identifier: Apache-2.0
package io.raftwire.json;

import static java.nio.charset.StandardCharsets.ISO_8859_1;

import com.google.protobuf.ByteString;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.math.BigDecimal;
import java.util.ArrayList;
import java.util.BitSet;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.Set;
import tools.jackson.core.JsonGenerator;
import tools.jackson.core.util.JsonGeneratorDelegate;

/**
 * Collects one JSON value without white space, and sorts the members of its objects and the
 * elements of its sets. It compares their bytes, so keys and elements need not be comparable.
 */
final class CanonicalJson extends ByteArrayOutputStream {

  // Whether a field with such a value is written depends on its annotations.
  private static final List<String> EMPTY_VALUES =
      List.of(":0", ":false", ":[]", ":{}", ":\"\"", ":\"\\u0000\"");

  // The opening brackets of sets and maps, unlike those of lists and of objects with fields.
  private final BitSet marks = new BitSet();
  // The separators after the fields that are left out if they are empty.
  private final BitSet fieldEnds = new BitSet();
  private final boolean acrossReleases;
  private int position;

  private CanonicalJson(boolean acrossReleases) {
    this.acrossReleases = acrossReleases;
  }

  /** Returns the same JSON for equal values. */
  static <T> ByteString of(Mapping<T> mapping, T value) throws IOException {
    return new CanonicalJson(false).encode(mapping, value);
  }

  /**
   * Returns the same text for equal values, even if one's class has gained an optional field or a
   * wider number. It is only for a hash.
   */
  static <T> ByteString acrossReleases(Mapping<T> mapping, T value) throws IOException {
    return new CanonicalJson(true).encode(mapping, value);
  }

  private <T> ByteString encode(Mapping<T> mapping, T value) throws IOException {
    try (JsonGenerator generator = new Marker(mapping.writer.createGenerator(this))) {
      mapping.writer.writeValue(generator, value);
    } catch (RuntimeException e) {
      throw new IOException(e.getMessage(), e);
    }
    // This charset maps each byte to one character and back.
    return ByteString.copyFrom(element(), ISO_8859_1);
  }

  /** Reads a value, or a name with its value. */
  private String element() {
    StringBuilder text = new StringBuilder();
    boolean quoted = false;
    while (position < count && (quoted || !isSeparator(buf[position]))) {
      char c = next();
      if (acrossReleases && !quoted && (c == '-' || Character.isDigit(c))) {
        text.append(number());
        continue;
      }
      text.append(c);
      if (c == '\\') {
        text.append(next());
      } else if (c == '"') {
        quoted = !quoted;
      } else if (!quoted && (c == '[' || c == '{')) {
        text.append(elements(c == '{', marks.get(position - 1)));
      }
    }
    return text.toString();
  }

  private static boolean isSeparator(byte next) {
    return next == ',' || next == ']' || next == '}';
  }

  /** Reads the rest of a number, and returns the one spelling of its value. */
  private String number() {
    int start = position - 1;
    while (position < count && !isSeparator(buf[position])) {
      position++;
    }
    String text = new String(buf, start, position - start, ISO_8859_1);
    return new BigDecimal(text).stripTrailingZeros().toString();
  }

  /** Reads the rest of an array or an object, including its closing bracket. */
  private String elements(boolean isObject, boolean isMarked) {
    List<String> elements = new ArrayList<>();
    char separator;
    do {
      String element = element();
      if (!acrossReleases || !isObject || isMarked || !isEmptyField(element)) {
        elements.add(element);
      }
      separator = next();
    } while (separator == ',');
    if (isObject || isMarked) {
      Collections.sort(elements);
    }
    return String.join(",", elements) + separator;
  }

  private boolean isEmptyField(String field) {
    return field.endsWith(":null")
        || (fieldEnds.get(position) && EMPTY_VALUES.stream().anyMatch(field::endsWith));
  }

  private char next() {
    return (char) Byte.toUnsignedInt(buf[position++]);
  }

  /** Notes where sets, maps and fields are, which the text alone does not show. */
  final class Marker extends JsonGeneratorDelegate {

    Marker(JsonGenerator generator) {
      super(generator, false);
    }

    @Override
    public JsonGenerator writeStartArray(Object array, int size) {
      super.writeStartArray(array, size);
      return markIf(array instanceof Set);
    }

    // A set that is written with its type comes without a size.
    @Override
    public JsonGenerator writeStartArray(Object array) {
      super.writeStartArray(array);
      return markIf(acrossReleases && array instanceof Set);
    }

    @Override
    public JsonGenerator writeStartObject(Object object) {
      super.writeStartObject(object);
      return markIf(acrossReleases && object instanceof Map);
    }

    /** Lets a hash leave out the field that has just been written, if it is empty. */
    void endField() {
      if (acrossReleases) {
        flush();
        fieldEnds.set(count);
      }
    }

    private JsonGenerator markIf(boolean marked) {
      if (marked) {
        flush();
        marks.set(count - 1);
      }
      return this;
    }
  }
}
