// Copyright 2026 The Raftwire Authors
// SPDX-License-Identifier: Apache-2.0
package io.raftwire.examples.etcd.cli;

import io.netty.handler.ssl.OpenSsl;
import io.netty.handler.ssl.SslContextBuilder;
import io.netty.handler.ssl.SslProvider;
import java.util.Arrays;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Set;
import java.util.function.Consumer;
import javax.net.ssl.SSLSocketFactory;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Option;

/** The flags for TLS versions and cipher suites, for both client and peer connections. */
final class TlsOptions {

  private static final List<String> VERSIONS = List.of("TLS1.2", "TLS1.3");

  /** The TLS 1.3 cipher suites, which as in etcd are not configurable. */
  private static final List<String> SUITES_OF_TLS_1_3 =
      List.of("TLS_AES_128_GCM_SHA256", "TLS_AES_256_GCM_SHA384", "TLS_CHACHA20_POLY1305_SHA256");

  @Option(
      names = "--tls-min-version",
      paramLabel = "TLS1.2|TLS1.3",
      description = "Minimum TLS version.")
  private String minVersion = "TLS1.2";

  @Option(
      names = "--tls-max-version",
      paramLabel = "TLS1.2|TLS1.3",
      description = "Maximum TLS version.")
  private String maxVersion = "TLS1.3";

  @Option(
      names = "--cipher-suites",
      paramLabel = "NAME,...",
      description = "Cipher suites for TLS 1.2, such as TLS_ECDHE_RSA_WITH_AES_128_GCM_SHA256.")
  private @Nullable String cipherSuites;

  /** Returns a customizer that applies the flags to an SSL context. */
  Consumer<SslContextBuilder> settings() {
    int oldest = version("--tls-min-version", minVersion, 0);
    int newest = version("--tls-max-version", maxVersion, VERSIONS.size() - 1);
    if (oldest > newest) {
      throw new StartupException(
          "--tls-min-version %s, --tls-max-version %s (expected: the other way round)"
              .formatted(minVersion, maxVersion));
    }
    List<String> protocols =
        VERSIONS.subList(oldest, newest + 1).stream()
            .map(version -> version.replace("TLS", "TLSv"))
            .toList();
    if (cipherSuites == null || cipherSuites.isEmpty()) {
      return context -> context.protocols(protocols);
    }
    if (oldest > 0) {
      throw new StartupException(
          "--cipher-suites %s (expected: none, as TLS 1.3 alone leaves no choice)"
              .formatted(cipherSuites));
    }
    Set<String> suites = suites(cipherSuites);
    Consumer<SslContextBuilder> settings = context -> context.protocols(protocols).ciphers(suites);
    return suitBoringSsl(suites)
        ? settings
        : settings.andThen(context -> context.sslProvider(SslProvider.JDK));
  }

  // BoringSSL refuses a list with a suite that it lacks. Without a suite for TLS 1.2, it would keep
  // its defaults, although the list excludes them.
  private static boolean suitBoringSsl(Set<String> suites) {
    List<String> older = suites.stream().filter(one -> !SUITES_OF_TLS_1_3.contains(one)).toList();
    return !older.isEmpty() && older.stream().allMatch(OpenSsl::isCipherSuiteAvailable);
  }

  /**
   * Returns the index of a version in {@code VERSIONS}.
   *
   * @param ifEmpty the index to return for empty text
   */
  private static int version(String flag, String text, int ifEmpty) {
    int version = text.isEmpty() ? ifEmpty : VERSIONS.indexOf(text);
    if (version < 0) {
      throw new StartupException("%s %s (expected: TLS1.2 or TLS1.3)".formatted(flag, text));
    }
    return version;
  }

  private static Set<String> suites(String names) {
    SSLSocketFactory java = (SSLSocketFactory) SSLSocketFactory.getDefault();
    List<String> known = Arrays.asList(java.getSupportedCipherSuites());
    Set<String> suites = new LinkedHashSet<>(SUITES_OF_TLS_1_3);
    for (String name : names.split(",", -1)) {
      // etcd still accepts two legacy Go names that lack the _SHA256 suffix.
      String suite = name.endsWith("_WITH_CHACHA20_POLY1305") ? name + "_SHA256" : name;
      if (!known.contains(suite)) {
        throw new StartupException(
            "--cipher-suites %s (expected: one that this Java has, such as %s)"
                .formatted(name, "TLS_ECDHE_RSA_WITH_AES_128_GCM_SHA256"));
      }
      suites.add(suite);
    }
    return suites;
  }
}
