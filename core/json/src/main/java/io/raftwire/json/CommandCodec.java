// Copyright 2026 The Raftwire Authors
// SPDX-License-Identifier: Apache-2.0
package io.raftwire.json;

import com.google.protobuf.ByteString;
import io.raftwire.raft.client.Codec;
import java.io.IOException;
import java.lang.reflect.Type;

/** The codec of {@link Json#command(Type, int)}. */
final class CommandCodec<T> implements Codec<T> {

  private final Mapping<T> mapping;
  private final int maxRequestBytes;

  CommandCodec(Type type, int maxRequestBytes) {
    this.mapping = new Mapping<>(type, Mapping.Use.COMMAND);
    this.maxRequestBytes = maxRequestBytes;
  }

  @Override
  public ByteString encode(T command) throws IOException {
    return CanonicalJson.of(mapping, command);
  }

  @Override
  public T decode(ByteString bytes) throws IOException {
    // Without its byte order mark, UTF-16 is often valid UTF-8, with a zero in its first character.
    if (!bytes.isValidUtf8()
        || (bytes.size() > 1 && (bytes.byteAt(0) == 0 || bytes.byteAt(1) == 0))) {
      throw new IOException("invalid bytes, such as UTF-16 or ISO 8859-1 (expected: UTF-8)");
    }
    T command = mapping.read(bytes);
    try {
      if (command == null) {
        throw Guards.invalid("request", "null", "a value");
      }
      Guards.checkElements("request", command, mapping.type, null);
    } catch (IllegalArgumentException e) {
      throw new IOException(e.getMessage(), e);
    }
    // A set or a map iterates in sorted order, also if a client has written it in another one.
    ByteString sorted = Contents.of(command).hasOrder ? encode(command) : bytes;
    return sorted.equals(bytes) ? command : mapping.read(sorted);
  }

  @Override
  public int applicationVersion(T command) {
    return Contents.of(command).version;
  }

  @Override
  public int maxRequestBytes() {
    return maxRequestBytes;
  }

  // An older member would stop at a form that only this release accepts, such as the default of a
  // new field. And each member would run the initializer of a missing field by itself.
  @Override
  public ByteString normalize(T command, ByteString received) throws IOException {
    ByteString entry = encode(command);
    if (!entry.equals(received)) {
      mapping.checkBeforeLog(received);
    }
    return entry;
  }
}
