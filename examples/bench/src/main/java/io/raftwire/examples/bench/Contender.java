// Copyright 2026 The Raftwire Authors
// SPDX-License-Identifier: Apache-2.0
package io.raftwire.examples.bench;

import java.util.Arrays;
import java.util.Locale;
import picocli.CommandLine.TypeConversionException;

/** The implementations of sender and receiver, in the order in which they are measured. */
enum Contender {
  GO_GO,
  RAFTWIRE_RAFTWIRE,

  /** Raftwire at both ends, with BoringSSL in place of the JDK's TLS. */
  BORINGSSL,
  RAFTWIRE_GO,
  GO_RAFTWIRE,

  /** Another build at both ends, whose benchmark jar the system property {@code baseline} names. */
  BASELINE;

  /** Returns the contender with the given name. */
  static Contender of(String name) {
    return Arrays.stream(values())
        .filter(contender -> contender.toString().equals(name))
        .findFirst()
        .orElseThrow(
            () ->
                new TypeConversionException(
                    "\"" + name + "\" (expected: one of " + Arrays.toString(values()) + ")"));
  }

  boolean sendsByGo() {
    return name().startsWith("GO");
  }

  boolean receivesByGo() {
    return name().endsWith("GO");
  }

  boolean needsGo() {
    return sendsByGo() || receivesByGo();
  }

  @Override
  public String toString() {
    return name().toLowerCase(Locale.ROOT).replace('_', '-');
  }
}
