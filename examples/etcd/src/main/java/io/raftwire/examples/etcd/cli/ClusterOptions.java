// Copyright 2026 The Raftwire Authors
// SPDX-License-Identifier: Apache-2.0
package io.raftwire.examples.etcd.cli;

import io.raftwire.PeerUrl;
import io.raftwire.PeerUrls;
import io.raftwire.examples.etcd.server.ServerConfig;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Option;

/** The flags for listen URLs, advertised URLs and cluster membership. */
final class ClusterOptions {

  private static final String PEER_URL = "http://localhost:2380";
  private static final String CLIENT_URL = "http://localhost:2379";

  @Option(
      names = "--listen-peer-urls",
      paramLabel = "URL,...",
      description = "URLs to listen on for peer traffic.")
  private String listenPeerUrls = PEER_URL;

  @Option(
      names = "--listen-client-urls",
      paramLabel = "URL,...",
      description = "URLs to listen on for client traffic.")
  private String listenClientUrls = CLIENT_URL;

  @Option(
      names = "--listen-metrics-urls",
      paramLabel = "URL,...",
      description = "Additional URLs to listen on for /metrics and /health.")
  private @Nullable String listenMetricsUrls;

  @Option(
      names = "--listen-client-http-urls",
      paramLabel = "URL,...",
      description = "Additional URLs to listen on for clients. Unlike etcd, they also serve gRPC.")
  private @Nullable String listenClientHttpUrls;

  @Option(
      names = "--initial-advertise-peer-urls",
      paramLabel = "URL,...",
      description =
          "Peer URLs to advertise to the cluster. Default: as in --initial-cluster, or"
              + " --listen-peer-urls")
  private @Nullable String advertisePeerUrls;

  @Option(
      names = "--advertise-client-urls",
      paramLabel = "URL,...",
      description = "Client URLs to advertise. Default: --listen-client-urls")
  private @Nullable String advertiseClientUrls;

  @Option(
      names = "--initial-cluster",
      paramLabel = "NAME=URL,...",
      description = "Initial members of the cluster. Default: only this member")
  private @Nullable String initialCluster;

  @Option(
      names = "--initial-cluster-state",
      paramLabel = "new|existing",
      description = "Whether to bootstrap a cluster, or join one that has added this member.")
  private String initialClusterState = "new";

  @Option(
      names = "--initial-cluster-token",
      paramLabel = "TEXT",
      description = "Token that distinguishes clusters with the same initial members.")
  private String initialClusterToken = "etcd-cluster";

  @Option(
      names = "--force-new-cluster",
      description = "Force a single-member cluster from existing data, after a loss of quorum.")
  private boolean forceNewCluster;

  @Option(
      names = "--strict-reconfig-check",
      description = "Reject membership changes that would cause a loss of quorum. Default: true")
  private boolean strictReconfigCheck = true;

  @Option(
      names = "--max-learners",
      paramLabel = "N",
      description = "Maximum number of learners in the cluster.")
  private int maxLearners = 1;

  /** Applies these flags to the configuration. */
  void addTo(ServerConfig.Builder config) {
    config
        .listenPeerUrls(peerUrls())
        .listenClientUrls(clientUrls())
        .advertiseClientUrls(advertised())
        .existing(isExisting())
        .initialClusterToken(initialClusterToken)
        .forceNewCluster(forceNewCluster)
        .strictReconfigCheck(strictReconfigCheck)
        .maxLearners(maxLearners);
    if (advertisePeerUrls != null) {
      config.advertisePeerUrls(urls("--initial-advertise-peer-urls", advertisePeerUrls));
    }
    if (listenMetricsUrls != null) {
      config.listenMetricsUrls(urls("--listen-metrics-urls", listenMetricsUrls));
    }
    if (initialCluster != null) {
      members(initialCluster).forEach(config::initialMember);
    }
  }

  PeerUrls peerUrls() {
    return urls("--listen-peer-urls", listenPeerUrls.isEmpty() ? PEER_URL : listenPeerUrls);
  }

  PeerUrls clientUrls() {
    PeerUrls urls =
        urls("--listen-client-urls", listenClientUrls.isEmpty() ? CLIENT_URL : listenClientUrls);
    return listenClientHttpUrls == null
        ? urls
        : urls("--listen-client-http-urls", urls + "," + listenClientHttpUrls);
  }

  private List<String> advertised() {
    if (advertiseClientUrls != null) {
      return urls("--advertise-client-urls", advertiseClientUrls).urls().stream()
          .map(PeerUrl::toString)
          .sorted()
          .toList();
    }
    return listenClientHttpUrls == null ? List.of() : split(listenClientUrls);
  }

  /** Returns whether a client or metrics URL uses TLS. */
  boolean hasSecureClientUrl() {
    String all = clientUrls() + (listenMetricsUrls == null ? "" : "," + listenMetricsUrls);
    return urls("--listen-metrics-urls", all).urls().stream().anyMatch(PeerUrl::secure);
  }

  /** Returns the hosts of the listen client URLs. */
  List<String> clientHosts() {
    return hosts(clientUrls());
  }

  /** Returns the hosts of the listen peer URLs. */
  List<String> peerHosts() {
    return hosts(peerUrls());
  }

  private static List<String> hosts(PeerUrls urls) {
    return urls.urls().stream().map(PeerUrl::host).toList();
  }

  private boolean isExisting() {
    return switch (initialClusterState) {
      case "new" -> false;
      case "existing" -> true;
      default ->
          throw new StartupException(
              "--initial-cluster-state " + initialClusterState + " (expected: new or existing)");
    };
  }

  /** Parses {@code --initial-cluster}. A name may be repeated, once for each of its URLs. */
  private static Map<String, PeerUrls> members(String text) {
    Map<String, List<String>> urls = new LinkedHashMap<>();
    for (String member : split(text)) {
      String[] parts = member.split("=", 2);
      if (parts.length < 2 || parts[0].isBlank() || parts[1].isBlank()) {
        throw new StartupException(
            "--initial-cluster: \"" + member + "\" (expected: name=http://host:port)");
      }
      urls.computeIfAbsent(parts[0].strip(), name -> new ArrayList<>()).add(parts[1]);
    }
    Map<String, PeerUrls> members = new LinkedHashMap<>();
    urls.forEach(
        (name, all) -> members.put(name, urls("--initial-cluster", String.join(",", all))));
    return members;
  }

  /** Splits a comma-separated list, and drops surrounding whitespace and empty elements. */
  static List<String> split(String list) {
    return PeerUrls.split(list);
  }

  private static PeerUrls urls(String flag, String text) {
    try {
      return PeerUrls.parse(text);
    } catch (IllegalArgumentException e) {
      throw new StartupException(flag + ": " + e.getMessage(), e);
    }
  }
}
