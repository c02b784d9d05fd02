// Copyright 2026 The Raftwire Authors
// SPDX-License-Identifier: Apache-2.0
package io.raftwire.http.tls.internal;

import java.io.ByteArrayOutputStream;
import java.util.Arrays;
import java.util.HexFormat;

/** Writes ASN.1 values in DER (X.690), for which the JDK has no public API. */
public final class Der {

  public static final int INTEGER = 0x02;
  public static final int BIT_STRING = 0x03;
  public static final int OCTET_STRING = 0x04;
  public static final int SEQUENCE = 0x30;

  private Der() {}

  /** Returns the value with a tag whose content is the concatenation of the parts. */
  public static byte[] of(int tag, byte[]... parts) {
    int length = Arrays.stream(parts).mapToInt(part -> part.length).sum();
    if (length > 0xffff) {
      throw new IllegalArgumentException("a value of " + length + " bytes (expected: < 64 KiB)");
    }
    String form = length > 0xff ? "%02x82%04x" : length > 0x7f ? "%02x81%02x" : "%02x%02x";
    ByteArrayOutputStream value = new ByteArrayOutputStream();
    value.writeBytes(HexFormat.of().parseHex(form.formatted(tag, length)));
    Arrays.stream(parts).forEach(value::writeBytes);
    return value.toByteArray();
  }
}
