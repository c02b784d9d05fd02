// Copyright 2026 The Raftwire Authors
// SPDX-License-Identifier: Apache-2.0
package io.raftwire;

/** The reason why the transport dropped a message that it had accepted or received. */
public enum DropReason {
  /** A lane or queue was full. */
  FULL("full"),
  /** The stream was not re-established in time, or failed during the write. */
  STREAM_LOST("stream-lost"),
  /** The POST that carried it failed. */
  POST_FAILED("post-failed"),
  /** The peer was removed, or the transport stopped. */
  REMOVED("removed"),
  /** A newer heartbeat replaced it. */
  SUPERSEDED("superseded"),
  /** Its {@code from} is not the sending peer, or its {@code to} is not this member. */
  WRONG_ADDRESS("wrong-address"),
  /** Its type is local to a node and must not be sent over the network. */
  LOCAL_TYPE("local-type"),
  /** It is an opaque {@linkplain Payloads payload}, and the stream's reader is an etcd member. */
  PAYLOAD_FOR_ETCD("payload-for-etcd"),
  /** Its group does not run on this host of a {@code MultiplexTransport}. */
  UNKNOWN_GROUP("unknown-group");

  private final String label;

  DropReason(String label) {
    this.label = label;
  }

  /** Returns the lower-case name used in logs and meters. */
  public String label() {
    return label;
  }
}
