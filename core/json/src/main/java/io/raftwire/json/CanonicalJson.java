// Copyright 2026 The Raftwire Authors
// SPDX-License-Identifier: Apache-2.0
package io.raftwire.json;

import static java.nio.charset.StandardCharsets.ISO_8859_1;

import java.io.ByteArrayOutputStream;
import java.util.ArrayList;
import java.util.BitSet;
import java.util.Collections;
import java.util.List;

/**
 * Collects one JSON value without white space, and sorts the members of its objects and the
 * elements of its sets. It compares their bytes, so keys and elements need not be comparable.
 */
final class CanonicalJson extends ByteArrayOutputStream {

  private final BitSet setStarts = new BitSet();
  private int position;

  /** Notes that the bracket that was written last opens a set. */
  void markSet() {
    setStarts.set(count - 1);
  }

  byte[] sorted() {
    // This charset maps each byte to one character and back.
    return element().getBytes(ISO_8859_1);
  }

  /** Reads a value, or a name with its value. */
  private String element() {
    StringBuilder text = new StringBuilder();
    boolean quoted = false;
    while (position < count && (quoted || ",]}".indexOf(buf[position]) < 0)) {
      char c = next();
      text.append(c);
      if (c == '\\') {
        text.append(next());
      } else if (c == '"') {
        quoted = !quoted;
      } else if (!quoted && (c == '[' || c == '{')) {
        text.append(elements(c == '{' || setStarts.get(position - 1)));
      }
    }
    return text.toString();
  }

  /** Reads the rest of an array or an object, including its closing bracket. */
  private String elements(boolean sort) {
    List<String> elements = new ArrayList<>();
    char separator;
    do {
      elements.add(element());
      separator = next();
    } while (separator == ',');
    if (sort) {
      Collections.sort(elements);
    }
    return String.join(",", elements) + separator;
  }

  private char next() {
    return (char) Byte.toUnsignedInt(buf[position++]);
  }
}
