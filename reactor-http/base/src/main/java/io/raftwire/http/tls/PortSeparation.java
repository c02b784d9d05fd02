// Copyright 2026 The Raftwire Authors
// SPDX-License-Identifier: Apache-2.0
package io.raftwire.http.tls;

import io.raftwire.http.tls.internal.AllowedNames;
import java.util.Objects;

/** The rule that no credential of a client port opens the peer port of the same member. */
final class PortSeparation {

  private PortSeparation() {}

  /**
   * Checks the credentials of the two ports, as far as their trusted CAs are known.
   *
   * @throws IllegalArgumentException if they break the rule
   */
  static void check(Credentials peers, Credentials clients) {
    if (peers.clientAuth()
        && clients.clientAuth()
        && shareAuthority(peers, clients)
        && !namesSeparate(peers, clients)) {
      throw new IllegalArgumentException(
          "a client's credential would also open the peer port; give the clients another secret or"
              + " another certificate authority, or list only the members and operators in the"
              + " allowedCommonNames or allowedHostNames of a PeerTls for the peer port alone");
    }
  }

  private static boolean shareAuthority(Credentials peers, Credentials clients) {
    return Objects.equals(peers.server(), clients.server())
        || clients.authorities().stream()
            .anyMatch(authority -> PeerTrust.hasAuthority(authority, peers.authorities()));
  }

  /** A member may also be a client, so the lists may overlap, unless every client is a peer. */
  private static boolean namesSeparate(Credentials peers, Credentials clients) {
    PeerTrust ofPeers = peers.peers();
    PeerTrust ofClients = clients.peers();
    // A holder of a secret can issue itself any name.
    if (ofPeers == null || ofPeers.names().names().isEmpty() || clients.isFromSecret()) {
      return false;
    }
    AllowedNames allowed = ofClients == null ? null : ofClients.names();
    return allowed == null
        || allowed.names().isEmpty()
        || !ofPeers.names().names().containsAll(allowed.names());
  }
}
