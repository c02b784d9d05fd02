// Copyright 2026 The Raftwire Authors
// SPDX-License-Identifier: Apache-2.0
package io.raftwire.http.internal.codec;

import io.raftwire.raftpb.Message;

/** Receives the output of a {@link StreamDecoder} in stream order, on the decoder's thread. */
public interface MessageSink {

  /**
   * Called for each complete message. The message does not reference the input buffer.
   *
   * @param messageBytes the message's protobuf size, as etcd's meters count it
   */
  void message(Message message, long messageBytes);

  /** Called for each link heartbeat, a keepalive that is never passed to Raft. */
  void linkHeartbeat();
}
