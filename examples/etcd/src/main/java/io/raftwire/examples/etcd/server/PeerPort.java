// Copyright 2026 The Raftwire Authors
// SPDX-License-Identifier: Apache-2.0
package io.raftwire.examples.etcd.server;

import io.raftwire.PeerUrl;
import io.raftwire.PeerUrls;
import io.raftwire.http.config.RaftHttpConfig;
import io.raftwire.http.tls.PeerTls;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Gives peer URLs etcd's meaning: a URL without mutual TLS states that the network is trusted, and
 * a member dials any URL of its peers. Unlike etcd, a member that requires client certificates
 * serves no peer without one.
 */
final class PeerPort {

  private static final Logger log = LoggerFactory.getLogger(PeerPort.class);

  private PeerPort() {}

  static void configure(RaftHttpConfig.Builder http, PeerUrls listen, @Nullable PeerTls tls) {
    http.allowUnauthenticated(true).listenUrls(listen);
    if (tls != null) {
      http.tls(tls);
      // The transport would serve an http URL to any client.
      if (tls.refuse(null).isPresent()) {
        http.listenUrls(
            PeerUrls.of(listen.urls().stream().map(PeerPort::secure).toArray(PeerUrl[]::new)));
      }
    }
  }

  private static PeerUrl secure(PeerUrl url) {
    if (url.secure()) {
      return url;
    }
    log.warn("{} refuses peers without TLS, because client certificates are required", url);
    return PeerUrl.parse(url.toString().replaceFirst(":", "s:"));
  }
}
