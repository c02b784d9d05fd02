// Copyright 2026 The Raftwire Authors
// SPDX-License-Identifier: Apache-2.0
package io.raftwire.http.internal.codec;

import com.google.protobuf.CodedOutputStream;
import java.io.IOException;

/** A frame that can serialize itself, either into a batch or into a series of buffers. */
public interface Frame {

  void writeTo(CodedOutputStream out) throws IOException;

  /** Writes a big-endian long; protobuf's fixed64 is little-endian. */
  static void writeLong(long value, CodedOutputStream out) throws IOException {
    out.writeFixed64NoTag(Long.reverseBytes(value));
  }
}
