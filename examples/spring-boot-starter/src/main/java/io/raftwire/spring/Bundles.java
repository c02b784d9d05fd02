// Copyright 2026 The Raftwire Authors
// SPDX-License-Identifier: Apache-2.0
package io.raftwire.spring;

import io.netty.handler.ssl.ClientAuth;
import io.netty.handler.ssl.SslContext;
import io.netty.handler.ssl.SslContextBuilder;
import io.netty.handler.ssl.SslProvider;
import io.raftwire.http.tls.PeerTls;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.charset.StandardCharsets;
import java.security.KeyStore;
import java.security.KeyStoreException;
import java.security.cert.Certificate;
import java.security.cert.X509Certificate;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import javax.net.ssl.KeyManager;
import javax.net.ssl.SSLException;
import javax.net.ssl.X509KeyManager;
import javax.net.ssl.X509TrustManager;
import org.springframework.boot.autoconfigure.ssl.PemSslBundleProperties;
import org.springframework.boot.autoconfigure.ssl.SslProperties;
import org.springframework.boot.context.properties.bind.Binder;
import org.springframework.boot.io.ApplicationResourceLoader;
import org.springframework.boot.ssl.SslBundle;
import org.springframework.boot.ssl.SslBundles;
import org.springframework.boot.ssl.SslOptions;
import org.springframework.core.env.Environment;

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
    PeerTls tls =
        PeerTls.of(
            context(bundle, true),
            context(bundle, false),
            authorities(bundle),
            certificates(bundle));
    bundles.addBundleUpdateHandler(
        name,
        updated ->
            tls.update(
                context(updated, true),
                context(updated, false),
                authorities(updated),
                certificates(updated)));
    return tls;
  }

  /** Spring skips a revocation list in a PEM trust store, so a revoked peer would connect. */
  static void refuseRevocationLists(Environment environment, String name) {
    PemSslBundleProperties bundle =
        Binder.get(environment)
            .bindOrCreate("spring.ssl", SslProperties.class)
            .getBundle()
            .getPem()
            .get(name);
    String trusted = bundle == null ? null : bundle.getTruststore().getCertificate();
    if (trusted != null && text(trusted).contains(" CRL-----")) {
      throw new IllegalArgumentException(
          "its trust store has a revocation list, which a bundle cannot apply (expected: none, or"
              + " a RaftwireCustomizer with PeerTls.fromPem in the place of the bundle)");
    }
  }

  private static String text(String contentOrLocation) {
    try {
      return contentOrLocation.contains("-----BEGIN")
          ? contentOrLocation
          : ApplicationResourceLoader.get()
              .getResource(contentOrLocation)
              .getContentAsString(StandardCharsets.ISO_8859_1);
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
  }

  /** Returns the certificate chain of the bundle's key, or of all keys if it names none. */
  private static X509Certificate[] certificates(SslBundle bundle) {
    KeyStore store = bundle.getStores().getKeyStore();
    if (store == null) {
      return new X509Certificate[0];
    }
    String named = bundle.getKey().getAlias();
    List<Certificate> all = new ArrayList<>();
    try {
      for (String alias : named != null ? List.of(named) : Collections.list(store.aliases())) {
        if (store.isKeyEntry(alias) && store.getCertificate(alias) != null) {
          Collections.addAll(all, store.getCertificateChain(alias));
        }
      }
    } catch (KeyStoreException e) {
      throw new IllegalArgumentException("an unreadable key store: " + e.getMessage(), e);
    }
    return all.toArray(X509Certificate[]::new);
  }

  /** Returns what the bundle's trust store makes trusted, which includes its keys' certificates. */
  private static List<X509Certificate> authorities(SslBundle bundle) {
    if (bundle.getStores().getTrustStore() == null) {
      return List.of();
    }
    X509TrustManager trust = (X509TrustManager) bundle.getManagers().getTrustManagers()[0];
    return List.of(trust.getAcceptedIssuers());
  }

  private static KeyManager keys(SslBundle bundle) {
    KeyManager keys = bundle.getManagers().getKeyManagers()[0];
    String alias = bundle.getKey().getAlias();
    return alias == null || bundle.getStores().getKeyStore() == null
        ? keys
        : new NamedKeyManager((X509KeyManager) keys, alias);
  }

  private static SslContext context(SslBundle bundle, boolean server) {
    if (server && bundle.getStores().getKeyStore() == null) {
      throw new IllegalArgumentException("no key store (expected: this member's certificate)");
    }
    KeyManager keys = keys(bundle);
    boolean mutual = bundle.getStores().getTrustStore() != null;
    SslContextBuilder builder =
        server ? SslContextBuilder.forServer(keys) : SslContextBuilder.forClient().keyManager(keys);
    List<X509Certificate> known = new ArrayList<>(List.of(certificates(bundle)));
    known.addAll(authorities(bundle));
    // BoringSSL refuses some of the JDK's suites, and ignores a list that has none for TLS 1.2.
    boolean hasCiphers = bundle.getOptions().getCiphers() != null;
    try {
      return builder
          .sslProvider(hasCiphers ? SslProvider.JDK : PeerTls.providerFor(known))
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
