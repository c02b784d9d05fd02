// Copyright 2026 The Raftwire Authors
// SPDX-License-Identifier: Apache-2.0
package io.raftwire.http.internal.server;

import io.raftwire.MemberId;
import io.raftwire.PeerRecorder;
import org.jspecify.annotations.Nullable;

/**
 * The transport's membership, as the endpoints need it to identify callers. The defaults are those
 * of a port without members. Thread-safe.
 */
public interface Callers {

  /** A caller that the transport knows as a peer or a remote. */
  interface KnownCaller {

    /** Returns the recorder of its metrics. */
    PeerRecorder recorder();

    /** Records that it has sent something. */
    void seen();
  }

  /** Returns whether the member was permanently removed from the cluster. */
  default boolean isRemoved(MemberId id) {
    return false;
  }

  /** Returns whether the local side has asked for this peer or host, and not only the caller. */
  default boolean isMember(MemberId id) {
    return false;
  }

  /**
   * Adds an unknown caller as a remote, provided that its URLs are valid. They also replace URLs
   * that were learned in this way and have failed.
   *
   * @param peerUrls its {@code X-PeerURLs}, or null
   */
  default void learnRemote(MemberId id, @Nullable String peerUrls) {}

  /** Returns the peer or remote with this id, or null if it is unknown. */
  default @Nullable KnownCaller member(MemberId id) {
    return null;
  }

  /** Returns the metrics recorder shared by all unknown peers. */
  PeerRecorder unknownPeers();

  /** Reports an accepted request from a peer, which is therefore alive and can be dialled now. */
  default void seen(MemberId id) {}
}
