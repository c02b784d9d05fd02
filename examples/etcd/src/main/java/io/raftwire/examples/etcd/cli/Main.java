// Copyright 2026 The Raftwire Authors
// SPDX-License-Identifier: Apache-2.0
package io.raftwire.examples.etcd.cli;

import io.netty.handler.ssl.SslContextBuilder;
import io.raftwire.examples.etcd.api.ApiContext;
import io.raftwire.examples.etcd.server.EtcdServer;
import io.raftwire.examples.etcd.server.ServerConfig;
import io.raftwire.examples.etcd.store.backend.BackendException;
import io.raftwire.http.tls.PeerTls;
import java.io.UncheckedIOException;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;
import picocli.CommandLine;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;
import reactor.core.Exceptions;

/** The command-line entry point: runs one member with etcd's flags, or a local cluster. */
@Command(
    name = "raftwire-etcd",
    description = {
      "An etcd member. Its flags, their defaults and the environment variables are etcd's.",
      "To turn a switch off, append =false.",
      "",
      "To run a local three-member cluster and print example etcdctl commands:",
      "",
      "    java -jar raftwire-etcd.jar cluster",
      ""
    },
    customSynopsis = "raftwire-etcd [FLAG...]%n       raftwire-etcd cluster [--help]",
    sortOptions = false,
    showDefaultValues = true,
    usageHelpWidth = 100,
    mixinStandardHelpOptions = true)
public final class Main {

  /** The exit code for a malformed command line, as in Go. Other failures exit with 1. */
  private static final int USAGE = 2;

  // Not static, so that signals are handled before the slow initialization of Logback.
  private final Logger log = LoggerFactory.getLogger(Main.class);

  @Mixin private MemberOptions member = new MemberOptions();
  @Mixin private ClusterOptions cluster = new ClusterOptions();
  @Mixin private AuthOptions auth = new AuthOptions();
  @Mixin private ClientTlsOptions clientTls = new ClientTlsOptions();
  @Mixin private PeerTlsOptions peerTls = new PeerTlsOptions();
  @Mixin private AutoTlsOptions autoTls = new AutoTlsOptions();
  @Mixin private TlsOptions tls = new TlsOptions();
  @Mixin private PortOptions port = new PortOptions();
  @Mixin private CheckOptions checks = new CheckOptions();
  @Mixin private LogOptions logs = new LogOptions();

  @Option(
      names = "--config-file",
      paramLabel = "YAML",
      description = "Configuration file. If set, other flags and the environment are ignored.")
  private @Nullable Path configFile;

  private final FlagSet flags = new FlagSet(this); // Follows the options, whose defaults it reads.

  private Main() {
    IgnoredFlags.addTo(flags);
  }

  /** Runs the program and exits. */
  public static void main(String[] args) {
    StopSignal signal = new StopSignal();
    signal.install();
    Logging.install();
    System.exit(run(System.getenv(), signal, List.of(args)));
  }

  /** Runs the program and returns its exit code. */
  static int run(Map<String, String> environment, StopSignal signal, List<String> args) {
    boolean isCluster = args.indexOf("cluster") == 0;
    ClusterCommand local = new ClusterCommand();
    Main main = new Main();
    int failure = USAGE;
    try {
      FlagSet flags = isCluster ? new FlagSet(local) : main.flags;
      List<String> rest = flags.parse(args.subList(isCluster ? 1 : 0, args.size()));
      failure = 1;
      if (!rest.isEmpty()) {
        throw new StartupException(rest.get(0) + " is not a flag (expected: --name=value)");
      }
      if (flags.isTrue("help")) {
        Object defaults = isCluster ? new ClusterCommand() : new Main();
        new CommandLine(defaults).setUsageHelpLongOptionsMaxWidth(48).usage(System.out);
        return 0;
      }
      if (flags.isTrue("version")) {
        printVersion();
        return 0;
      }
      return isCluster
          ? local.run(environment, signal)
          : main.complete(environment).serve(environment, signal);
    } catch (StartupException e) {
      System.err.println("raftwire-etcd: " + e.getMessage());
      return failure;
    }
  }

  /** Prints the compatible etcd version, in the format that etcd's own tools parse. */
  private static void printVersion() {
    String own = Main.class.getPackage().getImplementationVersion();
    System.out.println("etcd Version: " + ApiContext.VERSION);
    System.out.println("Raftwire Version: " + (own == null ? "development" : own));
    System.out.println("Java Version: " + Runtime.version());
  }

  /** Returns the final options: those of the configuration file, or these and the environment. */
  private Main complete(Map<String, String> environment) {
    Path file =
        configFile == null ? Path.of(environment.getOrDefault("ETCD_CONFIG_FILE", "")) : configFile;
    boolean hasFile = !file.toString().isEmpty();
    Main main = hasFile ? new Main() : this;
    Set<String> unknown = hasFile ? ConfigFile.read(file, main.flags) : flags.parse(environment);
    main.logs.apply();
    if (!unknown.isEmpty()) {
      log.warn("ignoring unrecognized {}: {}", hasFile ? "keys in " + file : "variables", unknown);
    }
    List<String> unused = IgnoredFlags.in(main.flags);
    if (!unused.isEmpty()) {
      log.info("ignoring etcd flags that have no effect: {}", String.join(", ", unused));
    }
    return main;
  }

  private ServerConfig config() {
    try {
      ServerConfig.Builder config = member.config(clientTls.clientCertAuth);
      cluster.addTo(config);
      auth.addTo(config);
      checks.addTo(config);
      port.addTo(config);
      Consumer<SslContextBuilder> forAll = tls.settings();
      PeerTls forPeers =
          peerTls.hasIdentity()
              ? peerTls.tls(forAll)
              : autoTls.peers(member.dataDir(), cluster.peerHosts(), forAll);
      if (forPeers != null) {
        config.peerTls(forPeers);
      }
      PeerTls forClients =
          cluster.hasSecureClientUrl() && clientTls.hasIdentity()
              ? clientTls.tls(forAll)
              : autoTls.clients(member.dataDir(), cluster.clientHosts(), forAll);
      if (forClients != null) {
        config.clientTls(forClients);
      }
      if (peerTls.requiresClientCert() && !peerTls.hasIdentity()) {
        AutoTlsOptions.requireLocal(cluster.peerUrls(), "--peer-");
        log.warn("peers are not authenticated: that needs --peer-cert-file and https peer URLs");
      }
      if (clientTls.requiresClientCert()
          && !(clientTls.hasIdentity() && cluster.hasSecureClientUrl())) {
        AutoTlsOptions.requireLocal(cluster.clientUrls(), "--");
        log.warn("client certificates are not checked: that needs --cert-file and https URLs");
      }
      return config.build();
    } catch (IllegalArgumentException e) {
      throw new StartupException(String.valueOf(e.getMessage()), e);
    }
  }

  private int serve(Map<String, String> environment, StopSignal signal) {
    EtcdServer server = create(config());
    signal.onSignal(() -> server.stop().block());
    try {
      // If the member does not become ready, its termination shows whether it failed.
      if (server.start().then(server.ready()).thenReturn(true).onErrorComplete().block() != null) {
        log.info("ready to serve client requests");
        Systemd.notifyReady(environment);
      }
      server.onTermination().block();
      return 0;
    } catch (RuntimeException e) {
      log.error("{}", Exceptions.unwrap(e).getMessage());
      return 1;
    }
  }

  private static EtcdServer create(ServerConfig config) {
    try {
      return EtcdServer.create(config);
    } catch (IllegalArgumentException | UncheckedIOException | BackendException e) {
      throw new StartupException(String.valueOf(e.getMessage()), e);
    }
  }
}
