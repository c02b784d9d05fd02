// Copyright 2026 The Raftwire Authors
// SPDX-License-Identifier: Apache-2.0
package io.raftwire.http.internal.codec;

import java.util.HexFormat;

/** Parses hexadecimal byte literals. */
final class Hex {

  private Hex() {}

  /** Concatenates the bytes of all parts, ignoring spaces. */
  static byte[] bytes(String... parts) {
    return HexFormat.of().parseHex(String.join("", parts).replace(" ", ""));
  }
}
