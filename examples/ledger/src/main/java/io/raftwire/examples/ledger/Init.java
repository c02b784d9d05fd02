// Copyright 2026 The Raftwire Authors
// SPDX-License-Identifier: Apache-2.0
package io.raftwire.examples.ledger;

import io.raftwire.PeerUrls;
import io.raftwire.http.RaftHttpTransport;
import io.raftwire.raft.admin.RaftAdmin;
import java.time.Duration;

/**
 * Does what {@code raftwire-admin init} does, for the Kubernetes Job: the image lacks that tool.
 */
public final class Init {

  private Init() {}

  /** Founds the cluster unless it exists. The argument is the peer URL of an initial member. */
  public static void main(String[] args) {
    RaftAdmin.connect(RaftHttpTransport.factory(), PeerUrls.parse(args[0]), Duration.ofSeconds(30))
        .flatMap(RaftAdmin::found)
        .block();
  }
}
