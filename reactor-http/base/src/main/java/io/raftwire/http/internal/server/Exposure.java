// Copyright 2026 The Raftwire Authors
// SPDX-License-Identifier: Apache-2.0
package io.raftwire.http.internal.server;

import io.netty.channel.Channel;
import io.netty.handler.ssl.SslHandler;
import io.raftwire.PeerUrl;
import io.raftwire.http.config.RaftHttpConfig;
import io.raftwire.http.tls.PeerTls;
import java.net.InetSocketAddress;
import java.net.SocketAddress;
import java.util.Optional;

/**
 * The rule that a port which other machines can reach authenticates its clients. It judges the
 * address of a socket, because a name in a URL may resolve to any address.
 *
 * @param peerPort false for a client port
 */
record Exposure(RaftHttpConfig config, boolean peerPort) {

  private static final String SECRET = "an https URL with tls(PeerTls.fromSecret(Path.of(\"%s\")))";
  private static final String TRUSTED_NETWORK =
      "only if a firewall or a service mesh admits no other client, set allowUnauthenticated(true)";

  /** Returns why a listener must not stay bound, or empty if it may. */
  Optional<String> refuseListener(PeerUrl url, SocketAddress bound) {
    if (config.allowsUnauthenticated()
        || isLocal(bound)
        || (url.secure() && config.hasMutualTls())) {
      return Optional.empty();
    }
    String remedy =
        config.hasMutualTls() ? "the URL has no TLS, so use https; " + TRUSTED_NETWORK : remedy();
    return Optional.of(
        "other machines could reach %s without authentication; %s"
            .formatted(Listeners.text(bound), remedy));
  }

  /**
   * Returns why a connection must not be served, or empty if it may. The server of mounted routes
   * is the application's, so only a connection shows its address and its TLS.
   */
  Optional<String> refuseConnection(Channel channel) {
    PeerTls tls = config.tls();
    SslHandler handler = channel.pipeline().get(SslHandler.class);
    if (handler == null && config.allowsUnauthenticated()) {
      return Optional.empty();
    }
    if (tls != null && config.hasMutualTls()) {
      return tls.refuse(handler == null ? null : handler.engine().getSession());
    }
    return config.allowsUnauthenticated() || isLocal(channel.localAddress())
        ? Optional.empty()
        : Optional.of("without authentication, only a loopback address is served; " + remedy());
  }

  private String remedy() {
    String secure =
        peerPort
            ? "give the transport " + SECRET.formatted("cluster.secret")
            : "an authenticator counts only with https and a certificate, since the network could"
                + " read the tokens; or give the client port "
                + SECRET.formatted("clients.secret");
    return secure + ", after \"openssl rand -base64 32\" has written that file; " + TRUSTED_NETWORK;
  }

  // Any other kind of address is a socket file.
  private static boolean isLocal(SocketAddress address) {
    return !(address instanceof InetSocketAddress tcp) || tcp.getAddress().isLoopbackAddress();
  }
}
