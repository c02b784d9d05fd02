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
    footer =
        """

        The launcher

        The shell script bin/raftwire-etcd takes the same arguments as java -jar, and shortens \
        the start. It replaces itself with java, so signals and systemd's Type=notify work.

          JAVA_HOME            the JDK; default: java on the PATH
          JAVA_OPTS            JVM options, which override those of the launcher
          RAFTWIRE_ETCD_JAR    the jar; default: beside the script, or in ../target
          RAFTWIRE_ETCD_CACHE  the archive's directory; default: ~/.cache/raftwire-etcd

        The launcher loads the classes from an archive, the JDK's AOT cache. The first start with \
        a new jar or JDK creates the archive in the background, by briefly running two members on \
        loopback. When you build an image, run "raftwire-etcd archive" instead. The archive's \
        directory may be read-only, and an empty RAFTWIRE_ETCD_CACHE means no archive. The \
        launcher ignores the directory if anyone but you and root can change it or one of its \
        parents. The JVM ignores the archive with ZGC, or with a heap of 32 GiB or more. The \
        launcher omits it if your JVM options include -Xshare or an archive of your own.

        The heap starts small, and shrinks when it can. Its maximum stays the JVM's default, \
        which is a quarter of the machine's memory.

        With one or two processors, the launcher enables only the quick JIT compiler. For a \
        busy, long-lived member, add -XX:TieredStopAtLevel=4 to JAVA_OPTS. Always add it if \
        the member logs the JDK as its TLS provider, as it does with --peer-auto-tls. Unlike \
        the jar's BoringSSL, the JDK's TLS is very slow without the optimizing compiler.

        Differences from etcd: access

        - --client-cert-auth with a certificate needs --trusted-ca-file.
        - With --peer-cert-file, --peer-key-file and --peer-trusted-ca-file, an http peer \
        listen URL refuses requests without TLS. The member still dials the http URLs of its \
        peers.
        - --auto-tls and --peer-auto-tls cannot check clients. Together with a flag that \
        requires client certificates, they work only on loopback.
        - Once auth is enabled, the status page needs a login, except for its meters.
        - A new data directory has mode 0700. An existing one keeps its mode, but its contents \
        are private.
        - Password checks take turns among client addresses and connections. At most 1,000 may \
        wait for each connection.
        - A WebSocket must come from an origin that --cors allows. The value * does not let \
        another site use the cookie "token".
        - --enable-grpc-gateway=false also hides the keys on the status page.
        - With --client-cert-auth and auth enabled, the page's login refuses a certificate \
        that has a common name. The JSON gateway does too, as in etcd.

        Differences from etcd: operation

        - After a start, client calls wait until the member has caught up, which needs a \
        quorum. Health checks, /version and /metrics respond at once.
        - A stopping member lets calls finish for at most the request timeout. It does not \
        wait for endless streams.
        - The store is verified at the start and on every read. Damage stops the member, with \
        an error that names the file.
        - --force-new-cluster keeps the member's whole log, and also commits the entries that \
        were not known to be committed.
        - As in etcd, lease checkpoints need --feature-gates=LeaseCheckpoint=true. Set it on \
        all members or on none.
        - On Windows, a member waits up to 10 s for readers before it defragments or restores \
        its store, and then fails. Windows cannot move a file that SQLite has open.

        Differences from etcd: requests

        - The member refuses the requests on which etcd 3.7.1 panics: user and role names \
        above 32,768 bytes, peer URLs that Go cannot parse, and a transaction that deletes a \
        key with --from-key and then puts it with ignore_value or ignore_lease. A real etcd \
        member of the same cluster still accepts them.
        - An Alarm with an unknown action, on which etcd panics too, has no effect.
        - Unknown protobuf fields are dropped.
        - An HTTP/1.1 request should have fewer than 100 header fields. With more, the member \
        may close the connection, and with 200 it does.
        - Transactions nest 128 deep, as in etcd. A higher --max-txn-ops allows up to 300.
        - A transaction with more than 1,000 operations or 16 range comparisons is \
        authenticated before it is validated. Its comparisons may read 1 GiB or 6 million \
        keys. These limits do not apply to the entries of other members.
        - A client has 5 s to read a large response to a write.
        - In the JSON gateway, a stream whose first request is malformed fails with 400.
        """,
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
