// Copyright 2026 The Raftwire Authors
// SPDX-License-Identifier: Apache-2.0
package io.raftwire.spring;

import io.netty.handler.ssl.ClientAuth;
import io.netty.handler.ssl.SslContext;
import io.netty.handler.ssl.SslContextBuilder;
import io.raftwire.http.tls.PeerTls;
import java.io.UncheckedIOException;
import java.security.KeyStore;
import java.security.KeyStoreException;
import java.security.cert.Certificate;
import java.security.cert.X509Certificate;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Objects;
import javax.net.ssl.SSLException;
import org.springframework.boot.ssl.SslBundle;
import org.springframework.boot.ssl.SslBundles;
import org.springframework.boot.ssl.SslOptions;

/** Converts SSL bundles. New connections use a bundle's latest update. */
final class Bundles {

  private Bundles() {}

  /** Returns the TLS of a client, whose bundle needs a key only for mutual TLS. */
  static PeerTls client(SslBundles bundles, String name) {
    PeerTls tls = PeerTls.of(null, context(bundles.getBundle(name), false));
    bundles.addBundleUpdateHandler(name, updated -> tls.update(null, context(updated, false)));
    return tls;
  }

  /** Returns the TLS of a port, which is mutual if the bundle has a trust store. */
  static PeerTls member(SslBundles bundles, String name) {
    SslBundle bundle = bundles.getBundle(name);
    PeerTls tls = PeerTls.of(context(bundle, true), context(bundle, false), certificates(bundle));
    bundles.addBundleUpdateHandler(
        name,
        updated ->
            tls.update(context(updated, true), context(updated, false), certificates(updated)));
    return tls;
  }

  /** Returns the certificate chain of the bundle's key, or of all keys if it names none. */
  private static X509Certificate[] certificates(SslBundle bundle) {
    KeyStore store = Objects.requireNonNull(bundle.getStores().getKeyStore());
    String selected = bundle.getKey().getAlias();
    List<Certificate> all = new ArrayList<>();
    try {
      for (String alias :
          selected != null ? List.of(selected) : Collections.list(store.aliases())) {
        if (store.isKeyEntry(alias) && store.getCertificate(alias) != null) {
          Collections.addAll(all, store.getCertificateChain(alias));
        }
      }
    } catch (KeyStoreException e) {
      throw new IllegalArgumentException("an unreadable key store: " + e.getMessage(), e);
    }
    return all.stream().map(X509Certificate.class::cast).toArray(X509Certificate[]::new);
  }

  private static SslContext context(SslBundle bundle, boolean server) {
    if (server && bundle.getStores().getKeyStore() == null) {
      throw new IllegalArgumentException("no key store (expected: this member's certificate)");
    }
    var keys = bundle.getManagers().getKeyManagerFactory();
    boolean mutual = bundle.getStores().getTrustStore() != null;
    SslContextBuilder builder =
        server ? SslContextBuilder.forServer(keys) : SslContextBuilder.forClient().keyManager(keys);
    try {
      return builder
          .trustManager(bundle.getManagers().getTrustManagerFactory())
          .clientAuth(server && mutual ? ClientAuth.REQUIRE : ClientAuth.NONE)
          .protocols(bundle.getOptions().getEnabledProtocols())
          .ciphers(SslOptions.asSet(bundle.getOptions().getCiphers()))
          .build();
    } catch (SSLException e) {
      throw new UncheckedIOException(e);
    }
  }
}
