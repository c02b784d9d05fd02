// Copyright 2026 The Raftwire Authors
// SPDX-License-Identifier: Apache-2.0
package io.raftwire.examples.admin;

import io.netty.handler.ssl.SslContextBuilder;
import io.raftwire.PeerUrls;
import io.raftwire.TransportFactory;
import io.raftwire.http.RaftHttpTransport;
import io.raftwire.http.tls.PeerTls;
import io.raftwire.raft.node.admin.RaftAdmin;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import javax.net.ssl.SSLException;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Option;
import reactor.netty.http.client.HttpClient;

/** The options with which a command reaches a member. */
final class Connection {

  @Option(
      names = "--url",
      required = true,
      paramLabel = "URL",
      description = "A member's peer URL, or several, comma-separated.")
  @Nullable PeerUrls urls;

  @Option(
      names = "--group",
      split = ",",
      paramLabel = "GROUP",
      description = "The group on a host; for a backup, any number.")
  List<Long> groups = new ArrayList<>();

  @Option(
      names = "--cacert",
      paramLabel = "PEM",
      description = "The authority of the members' certificates.")
  @Nullable Path trustedCa;

  @Option(names = "--cert", paramLabel = "PEM", description = "The client certificate.")
  @Nullable Path certificate;

  @Option(
      names = "--key",
      paramLabel = "PEM",
      description = "The client certificate's private key.")
  @Nullable Path key;

  @Option(
      names = "--timeout",
      paramLabel = "SECONDS",
      description = "For each response (default: ${DEFAULT-VALUE}).")
  int timeoutSeconds = 15;

  /** Returns the node or host, for a command that is not about one group. */
  RaftAdmin process() throws SSLException {
    PeerTls tls = tls();
    TransportFactory transport =
        tls == null
            ? RaftHttpTransport.factory()
            : RaftHttpTransport.factory(config -> config.tls(tls));
    return RaftAdmin.connect(
            transport, Objects.requireNonNull(urls), Duration.ofSeconds(timeoutSeconds))
        .blockOptional()
        .orElseThrow();
  }

  ClusterWatch watch() throws SSLException {
    return new ClusterWatch(
        RaftHttpTransport.peerClients(HttpClient.create(), tls()),
        Objects.requireNonNull(urls),
        Duration.ofSeconds(timeoutSeconds));
  }

  /** Returns a host that belongs to a cluster, for a command that uses the catalog. */
  RaftAdmin host() throws SSLException {
    if (!groups.isEmpty()) {
      throw new IllegalArgumentException(
          "--group: " + groups + " (expected: none, for this command)");
    }
    RaftAdmin admin = process();
    if (!admin.isHost() || admin.cluster().value() == 0) {
      throw new IllegalArgumentException(
          "--url: %s %s (expected: a host in a cluster of hosts)"
              .formatted(urls, admin.isHost() ? "waits for a cluster" : "is a single node"));
    }
    return admin;
  }

  /** Returns the node, or the selected group of the host. */
  RaftAdmin member() throws SSLException {
    return select(process());
  }

  RaftAdmin select(RaftAdmin process) {
    if (groups.size() > 1 || (groups.isEmpty() && process.isHost())) {
      throw new IllegalArgumentException(
          "--group: "
              + groups
              + " (expected: one group of the host; see also the commands \"groups\", \"group\" and \"host\")");
    }
    return groups.isEmpty() ? process : process.group(groups.get(0)).blockOptional().orElseThrow();
  }

  private @Nullable PeerTls tls() throws SSLException {
    if (certificate != null && key != null) {
      return PeerTls.fromPem(certificate, key).trustedCa(trustedCa).build();
    }
    if (certificate != null || key != null) {
      throw new IllegalArgumentException(
          "only one of --cert and --key is given (expected: both or neither)");
    }
    return trustedCa == null
        ? null
        : PeerTls.of(null, SslContextBuilder.forClient().trustManager(trustedCa.toFile()).build());
  }
}
