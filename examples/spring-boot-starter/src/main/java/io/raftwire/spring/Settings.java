// Copyright 2026 The Raftwire Authors
// SPDX-License-Identifier: Apache-2.0
package io.raftwire.spring;

import static io.raftwire.spring.InvalidSetupException.property;

import io.raftwire.PeerUrl;
import io.raftwire.PeerUrls;
import io.raftwire.group.ClientPort;
import io.raftwire.http.client.RaftHttpClientPort;
import io.raftwire.http.config.RaftHttpConfig;
import io.raftwire.raft.host.RaftHostBuilder;
import io.raftwire.raft.node.AbstractRaftBuilder;
import io.raftwire.raft.node.RaftNodeBuilder;
import java.io.File;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Optional;
import java.util.function.Consumer;
import java.util.function.Function;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;
import org.springframework.beans.factory.BeanFactory;
import org.springframework.util.ObjectUtils;
import org.springframework.util.StringUtils;
import reactor.core.publisher.Mono;

/** Applies the properties to the builders, which validate them. Each error names its property. */
final class Settings {

  private final RaftwireProperties properties;
  private final PeerUrls urls;
  private final PeerUrls members;
  private final @Nullable PeerUrls listenUrls;
  private final @Nullable Credential peers;
  private final @Nullable Credential clients;

  Settings(RaftwireProperties properties, BeanFactory beans) {
    this.properties = properties;
    urls = required("url", properties.url(), PeerUrls::parse, "http://127.0.0.1:7081");
    members = required("initial-members", properties.initialMembers(), Settings::urls, urls);
    listenUrls = optional("listen-url", properties.listenUrl(), PeerUrls::parse);
    peers =
        Credential.load(
            "",
            properties,
            beans,
            (bundles, name) ->
                Bundles.member(bundles, name)
                    .withClientAddressVerification(properties.verifyClientAddress()));
    // A cluster that moves to a secret has both kinds of URL for a while.
    if (peers != null && (peers.isBundle() || !properties.allowUnauthenticated())) {
      peers.requireHttps("url", urls);
      peers.requireHttps("initial-members", members);
      peers.requireHttps("listen-url", listenUrls != null ? listenUrls : urls);
    }
    RaftwireProperties.ClientPort port = properties.clientPort();
    if (StringUtils.hasLength(port.listenUrl()) || Credential.isSet(port)) {
      PeerUrl url =
          required("client-port.url", port.url(), PeerUrl::parse, "https://127.0.0.1:6081");
      clients = Credential.load("client-port.", port, beans, Bundles::member, url.host());
    } else {
      clients = null;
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
    optional("feed-retention", properties.feedRetention(), builder::feedRetention);
    optional(
        "max-command-size",
        properties.maxCommandSize(),
        size -> builder.maxCommandBytes(Math.toIntExact(size.toBytes())));
  }

  /** Applies what a node's builder adds. */
  void applyToNode(RaftNodeBuilder<?, ?, ?> builder) {
    builder.learner(properties.learner());
    optional("priority", properties.priority(), builder::priority);
  }

  /** Applies what a host's builder adds. */
  void applyToHost(RaftHostBuilder<?, ?, ?> builder) {
    if (properties.learner()) {
      throw new InvalidSetupException(
          "The property raftwire.learner is invalid: true (expected: not set, because the host of a"
              + " StateMachineFactory bean cannot be a learner)",
          "Remove raftwire.learner. To keep the leaders on other hosts, set raftwire.priority=0.");
    }
    optional("priority", properties.priority(), builder::priority);
    optional("zone", properties.zone(), builder::zone);
    optional("balance-replicas", properties.balanceReplicas(), builder::balanceReplicas);
    optional("dead-host-timeout", properties.deadHostTimeout(), builder::deadHostTimeout);
  }

  /** Refuses what only hosts have, since a node would silently ignore it. */
  void refusePlacement() {
    Function<Object, Object> refuse =
        value -> {
          throw new IllegalArgumentException(
              "set for a StateMachine bean (expected: not set, or a StateMachineFactory bean)");
        };
    optional("zone", properties.zone(), refuse);
    optional("balance-replicas", properties.balanceReplicas(), refuse);
    optional("dead-host-timeout", properties.deadHostTimeout(), refuse);
  }

  /** Returns the client port, if it has a URL. */
  Optional<ClientPort> clientPort(
      RaftHttpClientPort.@Nullable Authenticator authenticator,
      ClientPort.@Nullable Authorizer authorizer,
      List<RaftwireCustomizer> customizers) {
    RaftwireProperties.ClientPort given = properties.clientPort();
    PeerUrl url = optional("client-port.url", given.url(), PeerUrl::parse);
    if (url == null) {
      return Optional.empty();
    }
    PeerUrl listenUrl = optional("client-port.listen-url", given.listenUrl(), PeerUrl::parse);
    PeerUrl listening = listenUrl != null ? listenUrl : url;
    String name = listenUrl != null ? "client-port.listen-url" : "client-port.url";
    RaftHttpClientPort.Builder builder =
        RaftHttpClientPort.builder(url.toString())
            .allowUnauthenticated(given.allowUnauthenticated())
            .allowFeeds(given.allowFeeds());
    if (listenUrl != null) {
      builder.listenUrl(listenUrl.toString());
    }
    if (clients != null) {
      clients.requireHttps("client-port.url", PeerUrls.of(url));
      clients.requireHttps(name, PeerUrls.of(listening));
      builder.tls(clients.tls());
    } else if (listening.secure() && customizers.isEmpty()) {
      throw missingCredential("client-port.", listening);
    }
    if (authenticator != null) {
      if (clients != null && !clients.isBundle()) {
        throw new InvalidSetupException(
            "The client port has both a secret and an Authenticator bean. Each holder of the secret could pose as the port, and read the tokens of the others.",
            "Replace raftwire.%s by raftwire.client-port.ssl-bundle, with a certificate of the port's own."
                .formatted(clients.property()));
      }
      builder.authenticator(authenticator);
    }
    if (authorizer != null) {
      builder.authorizer(authorizer);
    }
    customizers.forEach(customizer -> customizer.clientPort(builder));
    return Optional.of(new NamedPort(builder.build(), name));
  }

  /** A port whose failure to listen names its property. */
  private record NamedPort(ClientPort port, String property) implements ClientPort {
    @Override
    public Mono<Listener> bind(Context context) {
      return port.bind(context).onErrorMap(e -> ListenFailures.explain(property, e));
    }

    @Override
    public boolean allowsFeeds() {
      return port.allowsFeeds();
    }
  }

  private static InvalidSetupException missingCredential(String prefix, Object listening) {
    String name = "raftwire." + prefix;
    return new InvalidSetupException(
        "The property %ssecret-file is invalid: not set (expected: a credential, to listen on %s)"
            .formatted(name, listening),
        "Set it to the path of a file with the output of \"openssl rand -base64 32\", or set %ssecret or %sssl-bundle."
            .formatted(name, name));
  }

  /** Parses a list property, in which Spring leaves empty items. */
  static PeerUrls urls(List<String> items) {
    return PeerUrls.parse(String.join(",", items));
  }

  private static Path directory(String name) {
    Path path = Path.of(name);
    // Stripping the name would start a member empty that already has its data there.
    if (!name.equals(name.strip()) && ObjectUtils.isEmpty(new File(name).list())) {
      throw new IllegalArgumentException(
          "white space at its start or end (expected: the path of the volume, without it)");
    }
    if (Files.isRegularFile(path)) {
      throw new IllegalArgumentException("a file (expected: a directory)");
    }
    return path;
  }

  /**
   * Names the property if the start has failed on the peer port. Returns other errors as they are.
   */
  Throwable explain(Throwable failure) {
    return ListenFailures.explain(listenUrls != null ? "listen-url" : "url", failure);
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
    if (peers == null
        && customizers.isEmpty()
        && listening.urls().stream().anyMatch(PeerUrl::secure)) {
      throw missingCredential("", listening);
    }
    return builder -> {
      if (listenUrls != null) {
        builder.listenUrls(listenUrls);
      }
      if (peers != null) {
        builder.tls(peers.tls());
      }
      builder.allowUnauthenticated(properties.allowUnauthenticated());
      customizers.forEach(customizer -> customizer.transport(builder));
    };
  }

  static <V, T> T required(String name, @Nullable V value, Function<V, T> use, Object example) {
    T result = optional(name, value, use);
    if (result == null) {
      throw property(name, "not set (expected: a value such as " + example + ")");
    }
    return result;
  }

  static <V, T> @Nullable T optional(String name, @Nullable V value, Function<V, T> use) {
    try {
      return value == null || ObjectUtils.isEmpty(value) ? null : use.apply(value);
    } catch (RuntimeException e) {
      if (SecretSanitizer.hasSecret(String.valueOf(value))) {
        throw property(name, "it has the format of a secret, so its value is not shown");
      }
      InvalidSetupException invalid = property(name, "'" + value + "': " + e.getMessage());
      invalid.addSuppressed(e);
      throw invalid;
    }
  }
}
