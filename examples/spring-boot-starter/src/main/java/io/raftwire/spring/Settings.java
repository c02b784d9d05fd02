// Copyright 2026 The Raftwire Authors
// SPDX-License-Identifier: Apache-2.0
package io.raftwire.spring;

import static io.raftwire.spring.InvalidSetupException.property;

import io.netty.handler.ssl.ClientAuth;
import io.netty.handler.ssl.SslContext;
import io.netty.handler.ssl.SslContextBuilder;
import io.raftwire.PeerUrl;
import io.raftwire.PeerUrls;
import io.raftwire.http.config.RaftHttpConfig;
import io.raftwire.http.tls.PeerTls;
import io.raftwire.raft.node.AbstractRaftBuilder;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.security.KeyStore;
import java.security.KeyStoreException;
import java.security.cert.Certificate;
import java.security.cert.X509Certificate;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Objects;
import java.util.function.Consumer;
import java.util.function.Function;
import java.util.function.Supplier;
import javax.net.ssl.SSLException;
import org.jspecify.annotations.Nullable;
import org.springframework.beans.factory.ObjectProvider;
import org.springframework.boot.ssl.SslBundle;
import org.springframework.boot.ssl.SslBundles;
import org.springframework.boot.ssl.SslOptions;
import org.springframework.util.ObjectUtils;

/** Applies the properties to the builders, which validate them. Each error names its property. */
final class Settings {

  private final RaftwireProperties properties;
  private final PeerUrls urls;
  private final PeerUrls members;
  private final @Nullable PeerUrls listenUrls;
  private final @Nullable PeerTls tls;

  Settings(RaftwireProperties properties, ObjectProvider<SslBundles> bundles) {
    this.properties = properties;
    urls = required("url", properties.url(), PeerUrls::parse, "http://127.0.0.1:7081");
    members = required("initial-members", properties.initialMembers(), PeerUrls::of, urls);
    listenUrls = optional("listen-url", properties.listenUrl(), PeerUrls::parse);
    tls =
        optional(
            "ssl-bundle",
            properties.sslBundle(),
            name ->
                tls(bundles.getObject(), name)
                    .verifyClientAddress(properties.verifyClientAddress()));
    if (tls != null) {
      // An http URL would silently bypass the bundle.
      requireTls("url", urls);
      requireTls("initial-members", members);
      requireTls("listen-url", listenUrls != null ? listenUrls : urls);
    }
    if (properties.groups() < 0) {
      throw property("groups", properties.groups() + " (expected: at least 0)");
    }
  }

  /** Applies what nodes and hosts have in common. */
  void apply(AbstractRaftBuilder<?> builder) {
    builder.urls(urls);
    builder.initialMembers(members.toString());
    builder.directory(required("directory", properties.directory(), Settings::directory, "data"));
    optional("cluster-name", properties.clusterName(), builder::clusterName);
    optional("application-version", properties.applicationVersion(), builder::applicationVersion);
    optional("heartbeat-interval", properties.heartbeatInterval(), builder::heartbeatInterval);
    optional("election-timeout", properties.electionTimeout(), builder::electionTimeout);
    optional("request-timeout", properties.requestTimeout(), builder::requestTimeout);
    optional("snapshot-count", properties.snapshotCount(), builder::snapshotCount);
    optional("max-log-size", properties.maxLogSize(), size -> builder.maxLogBytes(size.toBytes()));
    optional(
        "max-command-size",
        properties.maxCommandSize(),
        size -> builder.maxCommandBytes(Math.toIntExact(size.toBytes())));
  }

  private static Path directory(String name) {
    Path path = Path.of(name);
    if (Files.isRegularFile(path)) {
      throw new IllegalArgumentException("a file (expected: a directory)");
    }
    return path;
  }

  /**
   * Names the property if the start has failed on the peer port. Returns other errors as they are.
   */
  Throwable explain(Throwable failure) {
    String problem = String.valueOf(failure.getMessage());
    if (!problem.startsWith("cannot listen on ")) {
      return failure;
    }
    // The rest of the message names the builder's method.
    InvalidSetupException invalid =
        property(listenUrls != null ? "listen-url" : "url", problem.replaceFirst(";.*", ""));
    invalid.addSuppressed(failure);
    return invalid;
  }

  /** Builds the node or host, which checks the timeouts and the size of a command. */
  static <T> T build(Supplier<T> builder) {
    try {
      return builder.get();
    } catch (IllegalArgumentException e) {
      String problem = String.valueOf(e.getMessage());
      if (problem.contains("maxCommandBytes")) {
        throw property("max-command-size", problem);
      }
      throw problem.contains("electionTimeout") ? property("election-timeout", problem) : e;
    }
  }

  /** Returns the transport's settings: the properties, and then the customizers' changes. */
  Consumer<RaftHttpConfig.Builder> transport(List<RaftwireCustomizer> customizers) {
    PeerUrls listening = listenUrls != null ? listenUrls : urls;
    if (tls == null
        && customizers.isEmpty()
        && listening.urls().stream().anyMatch(PeerUrl::secure)) {
      throw property("ssl-bundle", "not set (expected: a bundle, to listen on " + listening + ")");
    }
    return builder -> {
      if (listenUrls != null) {
        builder.listenUrls(listenUrls);
      }
      if (tls != null) {
        builder.tls(tls);
      }
      customizers.forEach(customizer -> customizer.transport(builder));
    };
  }

  private static void requireTls(String name, PeerUrls urls) {
    if (!urls.urls().stream().allMatch(PeerUrl::secure)) {
      throw property(name, urls + " (expected: https, because raftwire.ssl-bundle is set)");
    }
  }

  private static PeerTls tls(SslBundles bundles, String name) {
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
    if (bundle.getStores().getKeyStore() == null) {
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

  private static <V, T> T required(
      String name, @Nullable V value, Function<V, T> use, Object example) {
    T result = optional(name, value, use);
    if (result == null) {
      throw property(name, "not set (expected: a value such as " + example + ")");
    }
    return result;
  }

  private static <V, T> @Nullable T optional(String name, @Nullable V value, Function<V, T> use) {
    try {
      return value == null || ObjectUtils.isEmpty(value) ? null : use.apply(value);
    } catch (RuntimeException e) {
      InvalidSetupException invalid = property(name, "'" + value + "': " + e.getMessage());
      invalid.addSuppressed(e);
      throw invalid;
    }
  }
}
