// Copyright 2026 The Raftwire Authors
// SPDX-License-Identifier: Apache-2.0
package io.raftwire.http.internal.headers;

/** Identifies what must never reach the Raft of an etcd member. */
public final class Extensions {

  /**
   * Replaces {@code /raft} in the path of a POST that carries an extension. A sender cannot know
   * which process will accept its connection. etcd would ignore a header and process the body, but
   * it responds to this path with 404.
   */
  public static final String PATH = "/raft/extended";

  private Extensions() {}
}
