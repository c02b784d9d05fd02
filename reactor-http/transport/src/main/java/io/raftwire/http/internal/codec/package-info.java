// Copyright 2026 The Raftwire Authors
// SPDX-License-Identifier: Apache-2.0
/**
 * The wire format of the peer protocol: encodes messages into frames and decodes them. Depends on
 * buffers and protobuf, but not on channels or HTTP. No class here is thread-safe.
 */
@NullMarked
package io.raftwire.http.internal.codec;

import org.jspecify.annotations.NullMarked;
