// Copyright 2026 The Raftwire Authors
// SPDX-License-Identifier: Apache-2.0
package io.raftwire.examples.admin;

import static org.assertj.core.api.Assertions.assertThat;

import io.netty.pkitesting.CertificateBuilder;
import io.netty.pkitesting.X509Bundle;
import io.raftwire.ClusterId;
import io.raftwire.MemberId;
import io.raftwire.PeerUrls;
import io.raftwire.http.RaftHttpTransport;
import io.raftwire.http.config.RaftHttpConfig;
import io.raftwire.http.multiplex.HttpMultiplexTransport;
import io.raftwire.http.tls.PeerTls;
import io.raftwire.raft.admin.RaftAdmin;
import io.raftwire.raft.admin.RaftFiles;
import io.raftwire.raft.client.Codec;
import io.raftwire.raft.client.StateDigest;
import io.raftwire.raft.host.RaftHost;
import io.raftwire.raft.host.RaftHostBuilder;
import io.raftwire.raft.node.RaftNode;
import io.raftwire.raft.node.RaftNodeBuilder;
import io.raftwire.raft.node.StateMachine;
import io.raftwire.testkit.Ports;
import java.io.IOException;
import java.io.PrintWriter;
import java.io.StringReader;
import java.io.StringWriter;
import java.nio.ByteBuffer;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Random;
import java.util.Set;
import java.util.concurrent.CopyOnWriteArraySet;
import java.util.function.BooleanSupplier;
import java.util.function.Consumer;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import reactor.core.publisher.Mono;
import reactor.core.scheduler.Schedulers;
import tools.jackson.databind.JsonNode;
import tools.jackson.databind.ObjectMapper;

/** Members on the loopback interface, and the tool. */
final class Lab implements AutoCloseable {

  static final Duration PATIENCE = Duration.ofSeconds(60);

  /** Stands for the TLS options in a command, if the lab has any. */
  static final String TLS = "@";

  /** A sum whose snapshot also has a number of random bytes. */
  static final class Sum implements StateMachine<Long, Long> {
    private final int padding;
    long sum;

    Sum(int padding) {
      this.padding = padding;
    }

    @Override
    public Long apply(Long number, Context context) {
      sum = Math.addExact(sum, number);
      return sum;
    }

    @Override
    public Optional<StateDigest> stateDigest() {
      return Optional.of(StateDigest.of(sum));
    }

    @Override
    public SnapshotWriter snapshot() {
      byte[] bytes = new byte[Long.BYTES + padding];
      new Random(sum).nextBytes(bytes);
      ByteBuffer.wrap(bytes).putLong(sum);
      return file -> Files.write(file, bytes);
    }

    @Override
    public void restore(Path file) throws IOException {
      sum = ByteBuffer.wrap(Files.readAllBytes(file)).getLong();
    }
  }

  record Result(int code, String out, String err) {}

  final Path root;
  Consumer<RaftHostBuilder<Long, Long, Sum>> hostSettings = builder -> {};
  private final List<String> credentials = new ArrayList<>();
  private final Consumer<RaftHttpConfig.Builder> http;
  private final Map<Integer, String> urls = new HashMap<>();
  private final List<Mono<Void>> kills = new ArrayList<>();

  Lab(Path root, boolean tls) throws Exception {
    this.root = root;
    if (!tls) {
      http = config -> {};
      return;
    }
    X509Bundle ca =
        new CertificateBuilder()
            .subject("CN=ca")
            .setIsCertificateAuthority(true)
            .ecp256()
            .buildSelfSigned();
    Files.writeString(root.resolve("ca.pem"), ca.getCertificatePEM());
    issue(ca, "peer", "peer", "127.0.0.1");
    issue(ca, "other-name", "other", "127.0.0.1");
    issue(ca, "other-address", "peer", "192.0.2.1");
    PeerTls peer =
        PeerTls.fromPem(root.resolve("peer.pem"), root.resolve("peer.key"))
            .trustedCa(root.resolve("ca.pem"))
            .clientAuth(true)
            .allowedCommonNames("peer")
            .build();
    http = config -> config.tls(peer);
    useCertificate("peer");
  }

  private void issue(X509Bundle ca, String file, String name, String address) throws Exception {
    X509Bundle issued =
        new CertificateBuilder()
            .subject("CN=" + name)
            .addSanIpAddress(address)
            .ecp256()
            .buildIssuedBy(ca);
    Files.writeString(root.resolve(file + ".pem"), issued.getCertificatePathPEM());
    Files.writeString(root.resolve(file + ".key"), issued.getPrivateKeyPEM());
  }

  /** Sets the tool's client certificate; none for an empty name. */
  void useCertificate(String name) {
    credentials.clear();
    credentials.add("--cacert=" + root.resolve("ca.pem"));
    if (!name.isEmpty()) {
      credentials.add("--cert=" + root.resolve(name + ".pem"));
      credentials.add("--key=" + root.resolve(name + ".key"));
    }
  }

  String url(int n) {
    String scheme = credentials.isEmpty() ? "http" : "https";
    return urls.computeIfAbsent(n, key -> scheme + "://127.0.0.1:" + Ports.free());
  }

  String members(int... ids) {
    return Arrays.stream(ids).mapToObj(n -> n + "=" + url(n)).collect(Collectors.joining(","));
  }

  Path directory(int n) {
    return root.resolve("member-" + n);
  }

  RaftNodeBuilder<Long, Long, Sum> node(int n, int padding) {
    return RaftNode.builder(MemberId.of(n), new Sum(padding), Codec.LONG, Codec.LONG)
        .directory(directory(n))
        .urls(PeerUrls.of(url(n)))
        .requestTimeout(Duration.ofSeconds(20))
        .transport(RaftHttpTransport.factory(http));
  }

  /** Starts a member with a generated id. */
  RaftNode<Long, Long, Sum> startGenerated(int n, int... initial) {
    return start(
        RaftNode.builder(new Sum(0), Codec.LONG, Codec.LONG)
            .directory(directory(n))
            .url(url(n))
            .initialMembers(
                Arrays.stream(initial).mapToObj(this::url).collect(Collectors.joining(",")))
            .transport(RaftHttpTransport.factory(http)));
  }

  RaftNode<Long, Long, Sum> start(RaftNodeBuilder<Long, Long, Sum> builder) {
    RaftNode<Long, Long, Sum> node = builder.build();
    kills.add(node.kill());
    node.start().subscribe(null, failure -> {});
    return node;
  }

  /** Starts a cluster, and waits until all its members are ready. */
  List<RaftNode<Long, Long, Sum>> cluster(int padding, int... ids) {
    List<RaftNode<Long, Long, Sum>> nodes =
        Arrays.stream(ids)
            .mapToObj(n -> start(node(n, padding).initialMembers(members(ids))))
            .toList();
    init(ids[0]);
    nodes.forEach(node -> await(() -> node.status().ready()));
    return nodes;
  }

  /** Repeats "init", which fails while a member is starting. */
  void init(int n) {
    awaitSuccess("init", "@" + n);
  }

  /** Waits until "status --check" passes. */
  void awaitCheck(int n) {
    awaitSuccess("status", "@" + n, "--check");
  }

  private void awaitSuccess(Object... words) {
    Set<Result> results = new CopyOnWriteArraySet<>();
    try {
      await(
          () -> {
            Result result = run("", words);
            results.add(result);
            return result.code() == 0;
          });
    } catch (RuntimeException e) {
      throw new AssertionError(Arrays.toString(words) + " only returned " + results, e);
    }
  }

  /** Waits until "status --check" fails with exactly these problems. */
  void awaitProblems(int n, String... problems) {
    await(
        () -> {
          Result result = run("", "status", "@" + n, "--check", "--json");
          return result.code() == 4
              && parse(result.out()).findValuesAsString("problem").equals(List.of(problems));
        });
  }

  /** Starts a host, given the numbers of the initial hosts' URLs. */
  RaftHost<Long, Long, Sum> host(int id, int url, String directory, int... initial) {
    RaftHostBuilder<Long, Long, Sum> builder =
        RaftHost.builder(MemberId.of(id), group -> new Sum(0), Codec.LONG, Codec.LONG)
            .directory(root.resolve(directory))
            .urls(PeerUrls.of(url(url)))
            .initialMembers(
                Arrays.stream(initial).mapToObj(this::url).collect(Collectors.joining(",")))
            .threads(1)
            .balanceLeaders(false)
            .requestTimeout(Duration.ofSeconds(20))
            .transport(HttpMultiplexTransport.factory(ClusterId.of(1), http));
    hostSettings.accept(builder);
    RaftHost<Long, Long, Sum> host = builder.build();
    kills.add(host.kill());
    host.start().block(PATIENCE);
    return host;
  }

  RaftAdmin admin(int n) {
    return RaftAdmin.connect(RaftHttpTransport.factory(http), PeerUrls.of(url(n)), PATIENCE)
        .blockOptional()
        .orElseThrow();
  }

  /** Runs the tool with the given input. "@n" stands for the options that reach the n-th URL. */
  Result run(String input, Object... words) {
    List<String> args = new ArrayList<>();
    for (Object word : words) {
      if (word.equals(TLS)) {
        args.addAll(credentials);
      } else if (word instanceof String text && text.startsWith("@")) {
        args.add("--url=" + url(Integer.parseInt(text.substring(1))));
        args.addAll(credentials);
      } else {
        args.add(word.toString());
      }
    }
    StringWriter out = new StringWriter();
    StringWriter err = new StringWriter();
    int code =
        AdminTool.run(
            new StringReader(input),
            new PrintWriter(out),
            new PrintWriter(err),
            args.toArray(String[]::new));
    return new Result(code, out.toString(), err.toString());
  }

  String ok(Object... words) {
    Result result = run("", words);
    assertThat(result.code()).as("%s", result).isZero();
    return result.out();
  }

  JsonNode json(Object... words) {
    return parse(ok(Stream.concat(Arrays.stream(words), Stream.of("--json")).toArray()));
  }

  static JsonNode parse(String json) {
    return new ObjectMapper().readTree(json);
  }

  String fails(int code, Object... words) {
    Result result = run("", words);
    assertThat(result.code()).as("%s", result).isEqualTo(code);
    return result.err();
  }

  static void await(BooleanSupplier condition) {
    Mono.fromSupplier(condition::getAsBoolean)
        .subscribeOn(Schedulers.boundedElastic())
        .filter(met -> met)
        .repeatWhenEmpty(repeats -> repeats.delayElements(Duration.ofMillis(20)))
        .block(PATIENCE);
  }

  /** Copies a stopped member's directory, and forces the copy. Returns the output. */
  String forceCopy(Path directory, Path copy) throws IOException {
    try (Stream<Path> files = Files.walk(directory)) {
      for (Path file : files.toList()) {
        Files.copy(file, copy.resolve(directory.relativize(file)));
      }
    }
    return ok(
        "force-new-cluster",
        "--copy",
        "-y",
        "--cluster",
        RaftFiles.inspect(copy).membership().orElseThrow().cluster(),
        copy);
  }

  @Override
  public void close() {
    Mono.whenDelayError(kills).block(PATIENCE);
  }
}
