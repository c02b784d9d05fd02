// Copyright 2026 The Raftwire Authors
// SPDX-License-Identifier: Apache-2.0
package io.raftwire.examples.learner;

import io.raftwire.MemberRemovedException;
import io.raftwire.PeerUrl;
import io.raftwire.PeerUrls;
import io.raftwire.RaftwireException;
import io.raftwire.examples.etcd.cli.AuthOptions;
import io.raftwire.examples.etcd.cli.PeerTlsOptions;
import io.raftwire.examples.etcd.cli.StopSignal;
import io.raftwire.examples.etcd.server.AuthTokens;
import io.raftwire.examples.etcd.server.EtcdReplica;
import io.raftwire.examples.etcd.store.backend.BackendException;
import io.raftwire.examples.learner.cluster.ClusterException;
import io.raftwire.examples.learner.cluster.Enrolment;
import io.raftwire.examples.learner.cluster.EtcdApi;
import io.raftwire.examples.learner.cluster.Identity;
import io.raftwire.examples.learner.feed.EventFormat;
import io.raftwire.examples.learner.feed.JsonFormat;
import io.raftwire.examples.learner.feed.TextFormat;
import io.raftwire.examples.learner.node.LearnerConfig;
import io.raftwire.examples.learner.node.LearnerNode;
import io.raftwire.http.tls.PeerTls;
import io.raftwire.internal.file.DurableFiles;
import io.raftwire.raft.node.spi.DirectoryLock;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import java.util.concurrent.Callable;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.UnaryOperator;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;
import reactor.core.Disposable;
import reactor.core.publisher.Mono;

/** Joins an etcd cluster as a learner and prints its log as it is committed. */
@Command(
    name = "raftwire-learner",
    description = {
      "Joins an etcd cluster (3.4 to 3.7) as a raft learner and prints what the cluster commits:"
          + " puts, deletes, transactions, leases, membership changes.",
      "",
      "A learner only replicates the log: it never votes, never leads and counts in no quorum."
          + " It persists entries before acknowledging them, so it"
          + " resumes where it stopped after any crash.",
      "",
      "    java -jar raftwire-learner.jar --endpoints http://127.0.0.1:2379 \\",
      "        --listen-peer-urls http://127.0.0.1:2480 --data-dir learner",
      ""
    },
    sortOptions = false,
    mixinStandardHelpOptions = true,
    versionProvider = Version.class,
    footer = {
      "",
      "The feed goes to standard output, everything else to standard error. Exit codes: 0"
          + " stopped, left, or --count reached; 1 failed; 2 invalid options; 3 removed from the"
          + " cluster by another client.",
      "",
      "The feed may repeat some entries after the process was killed. It also shows rejected"
          + " attempts to add a learner, because they are in the log. A snapshot line stands for"
          + " entries that were compacted before they were printed. It names a file below"
          + " DIR/snapshots, which etcdctl snapshot restore accepts. A later compaction deletes"
          + " that file.",
      "",
      "A data directory belongs to one member of one cluster. Delete it before you join again, or"
          + " join another cluster. etcd allows only one learner, unless its members run with a"
          + " higher --max-learners. Do not promote the learner: it would count towards the quorum"
          + " and vote, but never lead.",
      "",
      "With --serve, reads and watches wait until the replica has caught up once after its start,"
          + " which needs a leader. If the cluster uses JWTs, pass --auth-token, or the replica"
          + " refuses all of them. The replica does not serve etcd's corruption checks"
          + " (/members/hashkv).",
      "",
      "--peer-crl-file applies to the peers, but not to --endpoints."
    })
public final class Main implements Callable<Integer> {

  static {
    // Must run before the first logger is created. Embedding programs have their own logback.xml.
    if (System.getProperty("logback.configurationFile") == null) {
      System.setProperty("logback.configurationFile", "io/raftwire/examples/learner/logback.xml");
    }
  }

  private static final int REMOVED = 3;
  private static final Duration STOP_GRACE = Duration.ofSeconds(15);

  /** Output format of events. */
  enum Format {
    /** Human-readable lines. */
    text,
    /** One JSON object per line. */
    json
  }

  @Mixin private EndpointOptions cluster = new EndpointOptions();

  @Option(
      names = "--data-dir",
      paramLabel = "DIR",
      required = true,
      description =
          "Directory for the learner's ids, its log and received snapshots. Restart with the"
              + " same one.")
  private Path dataDir = Path.of("");

  @Option(
      names = "--listen-peer-urls",
      paramLabel = "URL",
      defaultValue = "http://127.0.0.1:2480",
      description = "Where to listen for members. Default: ${DEFAULT-VALUE}")
  private String listenPeerUrls = "";

  @Option(
      names = "--initial-advertise-peer-urls",
      paramLabel = "URL",
      description =
          "Peer URLs advertised to the members. Default: the listen URLs. If they differ from the"
              + " last run, the learner's member is updated; etcd's member list shows it as a"
              + " voter from then on, though raft still counts it as a learner.")
  private @Nullable String advertisedPeerUrls;

  @Option(
      names = "--name",
      paramLabel = "NAME",
      description =
          "The learner's name in the member list, which it proposes once. Default: none; it"
              + " proposes nothing at all, and members list it as unstarted.")
  private @Nullable String name;

  @Option(
      names = "--output",
      paramLabel = "FORMAT",
      defaultValue = "text",
      description =
          "text: human-readable lines, long values truncated; json: one object per line, keys and"
              + " values in base64 as with etcdctl -w json. Default: ${DEFAULT-VALUE}")
  private Format format = Format.text;

  @Option(
      names = "--from-index",
      paramLabel = "N",
      description =
          "The first index to print. Default: the one after the last printed from this data"
              + " directory, initially 1.")
  private @Nullable Long fromIndex;

  @Option(
      names = "--count",
      paramLabel = "N",
      description = "Stop after N events. Default: run until stopped.")
  private @Nullable Long count;

  @Option(
      names = "--keep-entries",
      paramLabel = "N",
      defaultValue = "" + LearnerConfig.DEFAULT_KEEP_ENTRIES,
      description =
          "Committed entries to retain for --from-index; fewer if they exceed 2 GiB."
              + " A snapshot replaces earlier ones. Default: ${DEFAULT-VALUE}")
  private long keepEntries = LearnerConfig.DEFAULT_KEEP_ENTRIES;

  @Option(
      names = "--max-learners",
      paramLabel = "N",
      defaultValue = "" + Enrolment.DEFAULT_MAX_LEARNERS,
      description =
          "Maximum number of learners; must match the members' --max-learners. Default:"
              + " ${DEFAULT-VALUE}")
  private int maxLearners = Enrolment.DEFAULT_MAX_LEARNERS;

  @Option(
      names = "--serve",
      paramLabel = "URL",
      description =
          "Where to serve etcd's client API, read-only: gRPC and JSON, such as"
              + " http://127.0.0.1:2479. Default: disabled.")
  private @Nullable String serve;

  @Option(
      names = "--auth-token",
      paramLabel = "simple|jwt,...",
      description =
          "The members' type of token, for --serve: simple, or jwt,sign-method=RS256,pub-key=FILE."
              + " Default: ${DEFAULT-VALUE}")
  private String authToken = "simple";

  @Option(
      names = "--auth-token-ttl",
      paramLabel = "SECONDS",
      description = "Lifetime of a simple token after its last use. Default: ${DEFAULT-VALUE}")
  private int authTokenTtl = 300;

  @Option(
      names = "--leave",
      description = "Remove this data directory's learner from the cluster, and stop.")
  private boolean leave;

  @Mixin private PeerTlsOptions peerTls = new PeerTlsOptions();

  @CommandLine.Spec private CommandLine.Model.@Nullable CommandSpec spec;

  /** Runs the learner and exits the JVM. */
  public static void main(String[] args) {
    StopSignal signal = new StopSignal();
    signal.install();
    Main main = new Main();
    main.signal = signal;
    System.exit(run(commandLine(main), args));
  }

  /** Runs the command and returns its exit code without exiting the JVM. */
  static int run(CommandLine line, String... args) {
    String[] options;
    try {
      options = OptionFiles.expand(line.getCommandSpec(), args);
    } catch (IllegalArgumentException e) {
      line.getErr().println("raftwire-learner: " + e.getMessage());
      return CommandLine.ExitCode.USAGE;
    }
    return line.execute(options);
  }

  static CommandLine commandLine(Main main) {
    return new CommandLine(main)
        .setExpandAtFiles(false)
        .setUsageHelpWidth(100)
        .setExecutionExceptionHandler(Main::failed);
  }

  private final CountDownLatch stopping = new CountDownLatch(1);
  private StopSignal signal = new StopSignal();

  private static int failed(Exception cause, CommandLine command, CommandLine.ParseResult parsed)
      throws Exception {
    if (cause instanceof ClusterException
        || cause instanceof BackendException
        || cause instanceof RaftwireException
        || cause instanceof UncheckedIOException
        || cause instanceof IllegalArgumentException) {
      command.getErr().println("raftwire-learner: " + cause.getMessage());
      return 1;
    }
    throw cause;
  }

  @Override
  public Integer call() throws IOException {
    check();
    PeerUrls listen = urls("--listen-peer-urls", listenPeerUrls);
    PeerUrls advertised =
        advertisedPeerUrls == null
            ? listen
            : urls("--initial-advertise-peer-urls", advertisedPeerUrls);
    EtcdApi api = cluster.api();
    Enrolment enrolment = new Enrolment(api, dataDir);
    if (leave) {
      Identity left = enrolment.leave();
      System.err.println("learner " + left.memberId() + " has left cluster " + left.clusterId());
      return 0;
    }
    PeerTls tls = peerTls.tls(settings -> {});
    AuthTokens auth = AuthOptions.parse(authToken, authTokenTtl);
    // Lock first, so that no membership request is sent for a directory another learner is using.
    try (DirectoryLock lock = EtcdReplica.lock(dataDir)) {
      LearnerNode.requireFree(listen);
      Identity identity = enrolment.join(advertised, maxLearners);
      LearnerConfig config =
          new LearnerConfig(
              dataDir,
              identity.with(advertised),
              listen,
              name,
              keepEntries,
              maxLearners,
              tls,
              UnaryOperator.identity(),
              auth);
      return follow(LearnerNode.open(config, lock), api, () -> enrolment.move(advertised));
    }
  }

  private int follow(LearnerNode node, EtcdApi api, Runnable whenListening) {
    AtomicInteger exit = new AtomicInteger();
    EtcdReplica replica = node.replica();
    try (Output output = new Output(dataDir, format())) {
      long from = fromIndex == null ? output.next() : fromIndex;
      node.delivered(from - 1); // Before starting, so that the log retains the later entries.
      node.start();
      node.checkAgainst(api);
      whenListening.run();
      serve(replica);
      signal.onSignal(this::stop);
      Disposable feed =
          output
              .print(node, from, count == null ? Long.MAX_VALUE : count)
              .subscribe(
                  nothing -> {},
                  cause -> {
                    System.err.println("raftwire-learner: " + cause.getMessage());
                    exit.set(1);
                    stopping.countDown();
                  },
                  stopping::countDown);
      replica
          .onTermination()
          .subscribe(
              nothing -> {},
              cause -> {
                exit.set(code(cause));
                stopping.countDown();
              });
      stopping.await();
      node.stop();
      feed.dispose();
    } catch (InterruptedException e) {
      node.stop();
      Thread.currentThread().interrupt();
    } catch (RuntimeException e) {
      try {
        node.stop();
      } catch (RuntimeException stopping) {
        e.addSuppressed(stopping);
      }
      throw e;
    }
    return exit.get();
  }

  /** Releases the wait in {@link #follow}, and exits if the shutdown that follows hangs. */
  private void stop() {
    stopping.countDown();
    Mono.delay(STOP_GRACE).block();
    System.exit(1);
  }

  private void serve(EtcdReplica replica) {
    if (serve != null) {
      PeerUrl at = urls("--serve", serve).urls().get(0);
      replica.serve(at.host(), at.port()).block();
      System.err.println("raftwire-learner: serving etcd's clients at " + at);
    }
  }

  private static int code(Throwable cause) {
    boolean removed = cause instanceof MemberRemovedException;
    System.err.println(
        "raftwire-learner: "
            + (removed ? "removed from the cluster: " : "failed: ")
            + cause.getMessage());
    return removed ? REMOVED : 1;
  }

  private EventFormat format() {
    return format == Format.json ? new JsonFormat() : new TextFormat();
  }

  private PeerUrls urls(String option, String text) {
    try {
      return PeerUrls.parse(text);
    } catch (IllegalArgumentException e) {
      throw usageError(option + ": " + e.getMessage());
    }
  }

  private void check() {
    List<String> problems = new ArrayList<>();
    cluster.check(problems);
    peerTls.check(problems);
    if (dataDir.toString().isEmpty()) {
      problems.add("--data-dir: \"\" (expected: a directory; . for this one)");
    }
    try {
      DurableFiles.checkDataDirectoryName(dataDir);
    } catch (IOException e) {
      problems.add("--data-dir: " + e.getMessage());
    }
    if (!leave) {
      needsCertificate("--listen-peer-urls", listenPeerUrls, problems);
      needsCertificate("--initial-advertise-peer-urls", advertisedPeerUrls, problems);
    }
    if (serve != null && !serve.startsWith("http://")) {
      problems.add("--serve: " + serve + " (expected: http://host:port)");
    }
    atLeast("--from-index", fromIndex, 1, problems);
    atLeast("--count", count, 1, problems);
    atLeast("--keep-entries", keepEntries, 0, problems);
    atLeast("--max-learners", (long) maxLearners, 1, problems);
    if (!problems.isEmpty()) {
      throw usageError(String.join("; ", problems));
    }
  }

  private void needsCertificate(String option, @Nullable String urls, List<String> problems) {
    if (urls != null
        && (urls.contains("https:") || urls.contains("unixs:"))
        && !peerTls.isGiven()) {
      problems.add(option + ": " + urls + " (expected with https: --peer-cert-file)");
    }
  }

  private static void atLeast(
      String option, @Nullable Long value, long min, List<String> problems) {
    if (value != null && value < min) {
      problems.add(option + ": " + value + " (expected: at least " + min + ")");
    }
  }

  private CommandLine.ParameterException usageError(String message) {
    return new CommandLine.ParameterException(Objects.requireNonNull(spec).commandLine(), message);
  }
}
