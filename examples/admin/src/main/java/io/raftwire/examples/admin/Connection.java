// Copyright 2026 The Raftwire Authors
// SPDX-License-Identifier: Apache-2.0
package io.raftwire.examples.admin;

import io.raftwire.MemberId;
import io.raftwire.PeerUrls;
import io.raftwire.RaftwireException;
import io.raftwire.http.RaftHttpTransport;
import io.raftwire.raft.admin.GroupStatus;
import io.raftwire.raft.admin.RaftAdmin;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import java.util.Set;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import javax.net.ssl.SSLException;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;
import reactor.core.publisher.Flux;
import reactor.netty.http.client.HttpClient;
import reactor.netty.http.client.PrematureCloseException;

/** The options with which a command reaches a member. */
final class Connection {

  // The error of a control request has its HTTP status only in the message.
  private static final Pattern REFUSAL = Pattern.compile("status (401|426):");

  @Option(
      names = "--url",
      required = true,
      paramLabel = "URL",
      description = {
        "A member's peer URL, or several, comma-separated.",
        "With a secret or a client certificate, the tool dials http URLs only if one is given here. So while a cluster moves to https, include a member that still has an http URL."
      })
  @Nullable PeerUrls urls;

  @Option(
      names = "--group",
      split = ",",
      paramLabel = "GROUP",
      description =
          "On a host, the group for status, member list, transfer-leadership, reset-time, accept-state or snapshot; for backup, any number of groups.")
  List<Long> groups = new ArrayList<>();

  @Mixin TlsOptions security = new TlsOptions();

  @Option(
      names = "--timeout",
      paramLabel = "SECONDS",
      description =
          "For each response (default: ${DEFAULT-VALUE}). Raise it if running members appear to be down.")
  int timeoutSeconds = 15;

  /** Returns the node or host, for a command that is not about one group. */
  RaftAdmin process() throws SSLException {
    return RaftAdmin.connect(
            security.transport(hasHttpUrl()),
            Objects.requireNonNull(urls),
            Duration.ofSeconds(timeoutSeconds))
        .onErrorMap(
            Connection::suggestsTls,
            e -> new RaftwireException(e.getMessage() + "; " + TlsOptions.REMEDY, e))
        .blockOptional()
        .orElseThrow();
  }

  void requireOneUrl() {
    if (Objects.requireNonNull(urls).urls().size() > 1) {
      throw new IllegalArgumentException("--url: " + urls + " (expected: one, for this command)");
    }
  }

  // Such a URL is the operator's statement that the network is trusted.
  private boolean hasHttpUrl() {
    return Objects.requireNonNull(urls).urls().stream().anyMatch(url -> !url.secure());
  }

  // A member closes the connection if a certificate does not name the client's address.
  private static boolean suggestsTls(Throwable failure) {
    return failure instanceof SSLException
        || failure instanceof PrematureCloseException
        || REFUSAL.matcher(String.valueOf(failure.getMessage())).lookingAt()
        || Stream.concat(Stream.of(failure.getSuppressed()), Stream.ofNullable(failure.getCause()))
            .anyMatch(Connection::suggestsTls);
  }

  ClusterWatch watch() throws SSLException {
    return new ClusterWatch(
        RaftHttpTransport.peerClients(HttpClient.create(), security.tls()),
        hasHttpUrl() || !security.isMutual(),
        Objects.requireNonNull(urls),
        Duration.ofSeconds(timeoutSeconds));
  }

  /** Returns the members without a status that fail to authenticate with this tool. */
  Set<MemberId> refusing(GroupStatus status) throws SSLException {
    ClusterWatch watch = watch();
    return Flux.fromIterable(status.members())
        .filter(member -> member.own().isEmpty())
        .flatMap(member -> watch.refuses(member.urls()).filter(is -> is).map(_ -> member.id()))
        .toStream()
        .collect(Collectors.toSet());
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
}
