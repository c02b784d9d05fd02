// Copyright 2026 The Raftwire Authors
// SPDX-License-Identifier: Apache-2.0
package io.raftwire.spring;

/** Restates why a port does not start in terms of properties, instead of the builders' methods. */
final class ListenFailures {

  private static final String OPEN_PEER_PORT =
      """
      Create a secret with "openssl rand -base64 32 > cluster.secret", and copy it to each member. \
      Then use https in raftwire.url and raftwire.initial-members, and set:

          raftwire.secret-file=cluster.secret

      With raftwire.ssl-bundle, give the bundle a trust store instead. If a firewall or a service \
      mesh admits only the members, set raftwire.allow-unauthenticated=true.""";

  private static final String OPEN_CLIENT_PORT =
      """
      Create a secret with "openssl rand -base64 32 > client.secret", and copy it to each member \
      and client. Then use https in raftwire.client-port.url, and set:

          raftwire.client-port.secret-file=client.secret

      A trust store in raftwire.client-port.ssl-bundle also authenticates clients. A \
      RaftHttpClientPort.Authenticator bean counts only with https and a certificate in that \
      bundle, since the network could read the tokens. If a firewall or a service mesh admits \
      only trusted clients, set raftwire.client-port.allow-unauthenticated=true.""";

  private static final String SHARED_AUTHORITY =
      """
      Give the clients a credential that the peer port does not trust: a second secret from \
      "openssl rand -base64 32" in raftwire.client-port.secret-file, or another CA in the trust \
      store of raftwire.client-port.ssl-bundle.

      To keep one CA, admit only the members' names at the peer port: replace raftwire.ssl-bundle \
      by a RaftwireCustomizer bean that gives the transport \
      PeerTls.fromPem(certificate, key).trustedCa(ca).allowedCommonNames(names).build().""";

  private ListenFailures() {}

  /**
   * Returns the failure of a port with its remedy. Returns other errors as they are.
   *
   * @param property the name of the property that says where the port listens
   */
  static Throwable explain(String property, Throwable failure) {
    String message = String.valueOf(failure.getMessage());
    if (!message.startsWith("cannot listen on ")) {
      return failure;
    }
    // The rest of the message names the builder's method.
    String problem = message.replaceFirst("(?s);.*", "");
    String description = "The member " + problem + ".";
    InvalidSetupException explained;
    if (problem.endsWith("without authentication")) {
      boolean clients = property.startsWith("client-port.");
      explained =
          new InvalidSetupException(description, clients ? OPEN_CLIENT_PORT : OPEN_PEER_PORT);
    } else if (problem.endsWith("would also open the peer port")) {
      explained = new InvalidSetupException(description, SHARED_AUTHORITY);
    } else {
      explained = InvalidSetupException.property(property, problem);
    }
    explained.addSuppressed(failure);
    return explained;
  }
}
