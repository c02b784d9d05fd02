// Copyright 2026 The Raftwire Authors
// SPDX-License-Identifier: Apache-2.0
package io.raftwire.http.multiplex.internal;

import io.raftwire.multiplex.GroupMessage;

/** The paths at which a host serves its links. */
final class LinkPaths {

  private static final String PREFIX = "/raftwire/groups/v2/";

  /** The stream of heartbeats, votes and responses. */
  static final String CONTROL_STREAM = PREFIX + "stream/control";

  /** The stream of appends and proposals. */
  static final String DATA_STREAM = PREFIX + "stream/data";

  private LinkPaths() {}

  static String snapshot(GroupMessage snapshot) {
    return "%ssnapshot/%x/%x".formatted(PREFIX, snapshot.group(), snapshot.cluster());
  }
}
