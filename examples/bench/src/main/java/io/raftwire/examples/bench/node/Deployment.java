// Copyright 2026 The Raftwire Authors
// SPDX-License-Identifier: Apache-2.0
package io.raftwire.examples.bench.node;

import io.micrometer.core.instrument.MeterRegistry;
import io.micrometer.prometheusmetrics.PrometheusConfig;
import io.micrometer.prometheusmetrics.PrometheusMeterRegistry;
import io.raftwire.http.config.RaftHttpConfig;
import io.raftwire.http.tls.PeerTls;
import java.security.SecureRandom;
import java.util.Base64;
import java.util.Map;
import java.util.Optional;

/**
 * What a user sets up between machines: secrets and meters. A process has TLS if its environment
 * has the secrets.
 */
public final class Deployment {

  private static final String PEER_SECRET = "RAFTWIRE_BENCH_PEER_SECRET";
  private static final String CLIENT_SECRET = "RAFTWIRE_BENCH_CLIENT_SECRET";

  /** The environment for the processes of a benchmark. */
  public static final Map<String, String> SECRETS =
      Map.of(PEER_SECRET, newSecret(), CLIENT_SECRET, newSecret());

  /** The JVM option that hides this program's BoringSSL, which no library of ours brings. */
  public static final String JDK_TLS = "-Dio.netty.handler.ssl.noOpenSsl=true";

  private Deployment() {}

  private static String newSecret() {
    byte[] secret = new byte[32];
    new SecureRandom().nextBytes(secret);
    return Base64.getEncoder().encodeToString(secret);
  }

  /** Returns the URL of a port on the loopback interface. */
  public static String url(int port) {
    return (System.getenv(PEER_SECRET) == null ? "http" : "https") + "://127.0.0.1:" + port;
  }

  /** Gives a transport the peers' secret, if this process has one. */
  public static RaftHttpConfig.Builder secure(RaftHttpConfig.Builder config) {
    peerTls().ifPresent(config::tls);
    return config;
  }

  /** Returns the TLS of the peers' secret, if this process has one. */
  public static Optional<PeerTls> peerTls() {
    return tls(PEER_SECRET);
  }

  static Optional<PeerTls> clientTls() {
    return tls(CLIENT_SECRET);
  }

  private static Optional<PeerTls> tls(String variable) {
    return Optional.ofNullable(System.getenv(variable)).map(PeerTls::fromSecretText);
  }

  /** Returns a new registry, for one member. */
  public static MeterRegistry registry() {
    return new PrometheusMeterRegistry(PrometheusConfig.DEFAULT);
  }
}
