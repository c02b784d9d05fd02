// Copyright 2026 The Raftwire Authors
// SPDX-License-Identifier: Apache-2.0
package io.raftwire;

/** The channels between two members. The first four carry messages, as in rafthttp. */
public enum PeerChannel {
  /** The stream for entries, such as MsgApp in etcd's compact {@code msgappv2} frames. */
  MSGAPP("msgapp"),
  /** The stream for every other message. */
  MESSAGE("message"),
  /** One POST per message, for any message sent while its stream is unavailable. */
  PIPELINE("pipeline"),
  /** One POST per snapshot, whether its data is in a body or in its message. */
  SNAPSHOT("snapshot"),
  /** The probes that measure the round-trip time. */
  PROBE("probe"),
  /** The reports that an open dashboard, or the admin tool's watch, polls from each member. */
  REPORT("report"),
  /** All other requests, such as those of a joining member and the admin tool. */
  CONTROL("control"),
  /** The commands, queries and watches that a host passes to another one, and their responses. */
  FORWARD("forward"),
  /** Everything on the client port. */
  CLIENT("client");

  private final String label;

  PeerChannel(String label) {
    this.label = label;
  }

  /** Returns the lower-case name used in logs and meters. */
  public String label() {
    return label;
  }
}
