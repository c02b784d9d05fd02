// Copyright 2026 The Raftwire Authors
// SPDX-License-Identifier: Apache-2.0
package io.raftwire.raft.client.internal;

import com.google.protobuf.ByteString;
import io.raftwire.raft.client.InvalidRequestIdException;
import java.util.Objects;
import org.jspecify.annotations.Nullable;

/** The form of a request id, which is the same on a replica, in a handle and at a client port. */
public final class RequestId {

  /** The max length in UTF-8. */
  public static final int MAX_BYTES = 256;

  private RequestId() {}

  /** Returns why an id is invalid, or null. */
  public static @Nullable InvalidRequestIdException validate(String id) {
    ByteString bytes = ByteString.copyFromUtf8(Objects.requireNonNull(id, "requestId"));
    if (bytes.isEmpty() || bytes.size() > MAX_BYTES) {
      return new InvalidRequestIdException(
          "requestId: %d bytes (expected: 1 to %d)".formatted(bytes.size(), MAX_BYTES));
    }
    // UTF-8 has no lone surrogates. Ids that differ only in one would count as the same id.
    return bytes.toStringUtf8().equals(id)
        ? null
        : new InvalidRequestIdException(
            "requestId: has a lone surrogate (expected: well-formed Unicode text)");
  }
}
