// Copyright 2026 The Raftwire Authors
// SPDX-License-Identifier: Apache-2.0
package io.raftwire.http.internal.remote;

import io.raftwire.PeerUrl;
import io.raftwire.PeerUrls;

/**
 * Chooses among the URLs of a peer: keeps one as long as it works and advances to the next when it
 * fails (rafthttp's {@code urlPicker}). Thread-safe.
 */
public final class UrlPicker {

  private record State(PeerUrls urls, int picked) {
    PeerUrl url() {
      return urls.urls().get(picked);
    }
  }

  private volatile State state;

  /** Starts with the first URL. */
  public UrlPicker(PeerUrls urls) {
    this.state = new State(urls, 0);
  }

  /** Returns the current URL. */
  public PeerUrl pick() {
    return state.url();
  }

  /** Returns all URLs. */
  public PeerUrls urls() {
    return state.urls();
  }

  /** Replaces the URLs and restarts with the first. */
  public synchronized void update(PeerUrls urls) {
    state = new State(urls, 0);
  }

  /**
   * Advances to the next URL after a failed request, unless another failure has already done so.
   */
  public synchronized void failed(PeerUrl url) {
    State current = state;
    if (current.url().equals(url)) {
      int next = (current.picked() + 1) % current.urls().urls().size();
      state = new State(current.urls(), next);
    }
  }
}
