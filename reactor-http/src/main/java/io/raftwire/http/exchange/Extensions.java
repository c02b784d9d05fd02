// Copyright 2026 The Raftwire Authors
// SPDX-License-Identifier: Apache-2.0
package io.raftwire.http.exchange;

import io.raftwire.raftpb.Message;

/** Identifies what must never reach the Raft of an etcd member. */
public final class Extensions {

  /**
   * Replaces {@code /raft} in the path of a POST that carries an extension. A sender cannot know
   * which process will accept its connection. etcd would ignore a header and process the body, but
   * it responds to this path with 404.
   */
  public static final String PATH = "/raft/extended";

  private Extensions() {}

  /** Returns whether a message carries an opaque {@linkplain io.raftwire.Payloads payload}. */
  public static boolean isPayload(Message message) {
    return switch (message.getType()) {
      case MsgBulkPayload, MsgUrgentPayload -> true;
      case MsgSnap -> message.hasContext();
      default -> false;
    };
  }
}
