// Copyright 2026 The Raftwire Authors
// SPDX-License-Identifier: Apache-2.0
package io.raftwire.examples.learner;

import io.netty.handler.ssl.ApplicationProtocolConfig;
import io.netty.handler.ssl.ApplicationProtocolNames;
import io.netty.handler.ssl.SslContext;
import io.netty.handler.ssl.SslContextBuilder;
import io.netty.handler.ssl.SslProvider;
import io.raftwire.PeerUrls;
import io.raftwire.examples.etcd.cli.PeerTlsOptions;
import io.raftwire.examples.learner.cluster.EtcdApi;
import io.raftwire.http.tls.internal.Pem;
import io.raftwire.http.tls.internal.PemFile;
import java.io.IOException;
import java.net.URI;
import java.nio.file.Path;
import java.security.GeneralSecurityException;
import java.security.cert.X509Certificate;
import java.util.List;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine;
import picocli.CommandLine.Option;

/**
 * Command-line options for the cluster's client endpoints and credentials, modelled on etcdctl's
 * flags.
 */
final class EndpointOptions {

  private static final ApplicationProtocolConfig HTTP_2 =
      new ApplicationProtocolConfig(
          ApplicationProtocolConfig.Protocol.ALPN,
          ApplicationProtocolConfig.SelectorFailureBehavior.NO_ADVERTISE,
          ApplicationProtocolConfig.SelectedListenerFailureBehavior.ACCEPT,
          ApplicationProtocolNames.HTTP_2);

  /** The value of one option. Picocli's own splitting would keep empty items and white space. */
  record Endpoints(List<URI> urls) {}

  /** Parses endpoints as etcdctl does: the scheme is optional. */
  static final class EndpointConverter implements CommandLine.ITypeConverter<Endpoints> {
    @Override
    public Endpoints convert(String list) {
      return new Endpoints(
          PeerUrls.split(list).stream()
              .map(text -> URI.create(text.contains("://") ? text : "http://" + text))
              .toList());
    }
  }

  @Option(
      names = "--endpoints",
      paramLabel = "URL[,URL...]",
      required = true,
      converter = EndpointConverter.class,
      description =
          "Client URLs of the cluster, used to add or remove the learner; http:// may be"
              + " omitted.")
  private List<Endpoints> lists = List.of();

  @Option(
      names = "--cert-file",
      paramLabel = "PEM",
      description = "Client certificate for https endpoints that require one.")
  private @Nullable Path cert;

  @Option(names = "--key-file", paramLabel = "PEM", description = "Unencrypted client key.")
  private @Nullable Path key;

  @Option(
      names = "--trusted-ca-file",
      paramLabel = "PEM",
      description = "The CA of https endpoints. Default: the JVM's trust store.")
  private @Nullable Path ca;

  @Option(
      names = "--user",
      paramLabel = "NAME:PASSWORD",
      description =
          "For clusters with authentication; the user needs the root role. To keep it out of the"
              + " process list, put the option in a file and pass @FILE: one option per line, the"
              + " rest of the line being its value.")
  private @Nullable String user;

  private List<URI> endpoints() {
    return lists.stream().flatMap(list -> list.urls().stream()).toList();
  }

  /** Adds a message to {@code problems} for each invalid option. */
  void check(List<String> problems) {
    if (endpoints().isEmpty()) {
      problems.add("--endpoints: none given (expected: at least one)");
    }
    for (URI url : endpoints()) {
      if (!List.of("http", "https").contains(String.valueOf(url.getScheme()))
          || url.getHost() == null
          || url.getPort() == 0
          || url.getPort() > 65_535) {
        problems.add("--endpoints: \"" + url + "\" (expected: http://host:port or https://…)");
      }
    }
    PeerTlsOptions.needs("--cert-file", cert, "--key-file", key != null, problems);
    PeerTlsOptions.needs("--key-file", key, "--cert-file", cert != null, problems);
    PeerTlsOptions.needs("--cert-file", cert, "https --endpoints", https(), problems);
    PeerTlsOptions.needs("--trusted-ca-file", ca, "https --endpoints", https(), problems);
    if (user != null && user.indexOf(':') < 1) {
      String lacks = user.startsWith(":") ? "nothing before its \":\"" : "no \":\" in it";
      problems.add("--user: " + lacks + " (expected: NAME:PASSWORD)");
    }
  }

  /**
   * Creates a client from the validated options.
   *
   * @throws IllegalArgumentException if a file cannot be used
   */
  EtcdApi api() {
    EtcdApi.Login login = null;
    if (user != null) {
      int colon = user.indexOf(':');
      login = new EtcdApi.Login(user.substring(0, colon), user.substring(colon + 1));
    }
    return new EtcdApi(endpoints(), https() ? sslContext() : null, login);
  }

  private SslContext sslContext() {
    // BoringSSL cannot verify the P-521 key of a member with --auto-tls.
    SslContextBuilder builder =
        SslContextBuilder.forClient()
            .sslProvider(SslProvider.JDK)
            .applicationProtocolConfig(HTTP_2);
    try {
      if (cert != null && key != null) {
        builder.keyManager(
            Pem.keyManagers(Pem.keyAndChain(read("--cert-file", cert), read("--key-file", key))));
      }
      if (ca != null) {
        builder.trustManager(read("--trusted-ca-file", ca).certificates());
      }
      return builder.build();
    } catch (IOException | GeneralSecurityException e) {
      throw new IllegalArgumentException("--cert-file " + cert + ": " + e.getMessage(), e);
    }
  }

  /** Refuses a revocation list, because it would have no effect on the endpoints. */
  private static PemFile read(String option, Path path) {
    PemFile file = PemFile.read(option, path);
    if (!file.revocationLists(new X509Certificate[0], false).isEmpty()) {
      throw new IllegalArgumentException(
          option + ": " + path + " (expected: no revocation list; only peers are checked for one)");
    }
    return file;
  }

  private boolean https() {
    return endpoints().stream().anyMatch(url -> "https".equals(url.getScheme()));
  }
}
