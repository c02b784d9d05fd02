// Copyright 2026 The Raftwire Authors
// SPDX-License-Identifier: Apache-2.0
package io.raftwire.examples.ledger;

import io.raftwire.PeerUrls;
import io.raftwire.http.RaftHttpTransport;
import io.raftwire.http.tls.PeerTls;
import io.raftwire.raft.admin.RaftAdmin;
import java.nio.file.Path;
import java.time.Duration;

/**
 * Does what {@code raftwire-admin init} does, for the Kubernetes Job: the image lacks that tool.
 */
public final class Init {

  private Init() {}

  /**
   * Founds the cluster unless it exists. The arguments are the peer URL of an initial member, and
   * the file with the cluster's secret.
   */
  public static void main(String[] args) {
    if (args.length != 2) {
      throw new IllegalArgumentException("expected: the arguments PEER_URL SECRET_FILE");
    }
    PeerTls tls = PeerTls.fromSecret(Path.of(args[1]));
    RaftAdmin.connect(
            RaftHttpTransport.factory(config -> config.tls(tls)),
            PeerUrls.parse(args[0]),
            Duration.ofSeconds(30))
        .flatMap(RaftAdmin::found)
        .block();
  }
}
