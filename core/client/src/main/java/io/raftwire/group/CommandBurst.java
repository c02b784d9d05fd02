// Copyright 2026 The Raftwire Authors
// SPDX-License-Identifier: Apache-2.0
package io.raftwire.group;

import com.google.protobuf.ByteString;
import io.raftwire.InternalApi;
import java.util.List;

/**
 * Commands that differ only in their bodies and their consecutive sequence numbers, and so share
 * one request. A connector that {@linkplain GroupConnector#sendsBursts sends bursts} gets the first
 * command as the request, and the burst in the subscriber's context, under this class. It emits a
 * success once each command has its response, or else the failure of those that have none.
 * Thread-safe.
 *
 * @hidden
 */
@InternalApi
public interface CommandBurst {

  /** The max number of commands. */
  int MAX_COMMANDS = 128;

  /** The max size of all bodies that a client gathers. */
  int MAX_BYTES = 16 << 10;

  /** Returns the bodies. Further commands join until then, so call it as late as possible. */
  List<ByteString> seal();

  /** Signals the response to one command, whose offset counts from 0. */
  void respond(int offset, GroupResponse response);
}
