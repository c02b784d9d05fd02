// Copyright 2026 The Raftwire Authors
// SPDX-License-Identifier: Apache-2.0
package io.raftwire.examples.snippets;

import static io.raftwire.examples.snippets.SumMember.PATIENCE;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.awaitility.Awaitility.await;

import io.raftwire.MemberId;
import io.raftwire.PeerUrls;
import io.raftwire.TransportFactory;
import io.raftwire.group.ClientPort;
import io.raftwire.http.RaftHttpTransport;
import io.raftwire.http.client.RaftHttpClientPort;
import io.raftwire.http.client.RaftHttpConnector;
import io.raftwire.http.config.RaftHttpConfig;
import io.raftwire.http.tls.PeerTls;
import io.raftwire.http.tls.SecretFile;
import io.raftwire.json.Json;
import io.raftwire.raft.admin.RaftAdmin;
import io.raftwire.raft.client.RaftClient;
import io.raftwire.raft.node.RaftNode;
import io.raftwire.testkit.Ports;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.Consumer;
import java.util.function.IntFunction;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;
import reactor.core.publisher.Flux;
import reactor.core.publisher.Mono;

/** Follows the runbooks of core/docs/security.md while commands are proposed. */
@Tag("long")
@Tag("interop")
@Timeout(900)
class SecurityRunbookTest {

  enum Level {
    COMPOSED,
    NODE,
    HOST
  }

  private final String guide = Files.readString(Documents.ROOT.resolve("core/docs/security.md"));
  private final List<Integer> ports = Stream.generate(Ports::free).limit(3).toList();
  private final List<Integer> clientPorts = Stream.generate(Ports::free).limit(3).toList();
  private final SumMember[] members = new SumMember[3];
  private final PeerTls[] loaded = new PeerTls[3];
  private final AtomicLong acknowledged = new AtomicLong();

  @TempDir private Path directory;
  private Level level;
  private Optional<Mono<Long>> clientIncrement = Optional.empty();

  SecurityRunbookTest() throws IOException {}

  @AfterEach
  void stop() {
    Flux.fromStream(Stream.of(members).flatMap(Stream::ofNullable))
        .flatMap(SumMember::stop)
        .blockLast();
  }

  @ParameterizedTest
  @EnumSource
  void aPlainClusterIsSecuredAndItsSecretRotatedWithoutAFailedWrite(Level level) throws Exception {
    this.level = level;
    for (int n = 0; n < 3; n++) {
      members[n] = start(n, "http", http -> {}, clientPort("http", n).build());
    }
    members[0].found().block();
    Stream.of(members).forEach(member -> member.read().block());
    run(blocks("One secret").get(0));
    for (int n = 0; n < 3; n++) {
      copySecretTo(n);
    }
    SecretFile.create(directory.resolve("clients.secret"));

    var connector = RaftHttpConnector.builder().tls(clientSecret()).build();
    String bothForms = urls("http", clientPorts) + "," + urls("https", clientPorts);
    try (var client =
        RaftClient.builder(SumMember.CODECS)
            .urls(bothForms)
            .requestTimeout(PATIENCE)
            .connector(connector)
            .build()) {
      if (level != Level.COMPOSED) {
        clientIncrement = Optional.of(Mono.defer(() -> client.group(0).propose(1L)));
      }
      secure();
      rotate();
    }

    for (SumMember member : members) {
      assertThat(member.read().block()).isEqualTo(acknowledged.get());
    }
    if (level != Level.COMPOSED) {
      connect(PeerTls.fromSecret(directory.resolve("new.secret")));
      for (String other : List.of("old.secret", "clients.secret")) {
        // It trusts the members, so they must be the ones that refuse.
        String secrets = read(other) + read("new.secret");
        assertThatThrownBy(() -> connect(PeerTls.fromSecretText(secrets)))
            .hasMessageContaining("control request");
      }
    }
  }

  @Test
  void theCertificatesOfTheGuideSecureACluster() throws Exception {
    level = Level.NODE;
    run(blocks("Your own certificates").getFirst().replace("10.0.0.1", "127.0.0.1"));
    PeerTls tls =
        PeerTls.fromPem(directory.resolve("raft-1.pem"), directory.resolve("raft-1.key"))
            .trustedCa(directory.resolve("ca.pem"))
            .build();
    for (int n = 0; n < 3; n++) {
      members[n] = start(n, "https", http -> http.tls(tls), clientPort("http", n).build());
    }
    members[0].found().block();

    assertThat(members[1].increment().block()).isOne();
  }

  @Test
  void curlAndPythonUseAPortWithASecret() throws Exception {
    String host = "127.0.0.1:" + clientPorts.getFirst();
    Path secret = directory.resolve("clients.secret");
    SecretFile.create(secret);
    // As the admin tool does, which this module lacks.
    SecretFile.export(secret, List.of("my-client"), directory.resolve("pem"));
    String section = guide.replace("10.0.0.1:2379", host).split("## Other clients with", 2)[1];
    String curl = section.lines().filter(line -> line.startsWith("curl")).findFirst().orElseThrow();
    Files.writeString(directory.resolve("client.py"), section.split("```(python)?\n", 4)[2]);
    var node =
        RaftNode.builder(new SumMember.Sum(), Json.command(Long.class), Json.result(Long.class))
            .directory(machine(0))
            .url(url("http", ports.getFirst()))
            .initialMembers(url("http", ports.getFirst()))
            .transport(RaftHttpTransport.factory())
            .requestTimeout(PATIENCE)
            .clientPort(clientPort("https", 0).tls(PeerTls.fromSecret(secret, "127.0.0.1")).build())
            .build();
    try {
      node.start().then(node.found()).then(node.propose(1L)).block();

      run("export no_proxy=127.0.0.1; " + curl + " > results; python3 client.py >> results");
    } finally {
      node.kill().block();
    }

    assertThat(read("results").replace("\n", "")).isEqualTo("611");
  }

  private void secure() {
    assertThat(guide)
        .contains("http -> http.tls(tls).allowUnauthenticated(true)")
        .contains("raft.proposeConfChange(ClusterChanges.update(id, urls))");
    roll(n -> start(n, "http", both(n), clientPort("http", n).allowUnauthenticated(true).build()));
    roll(
        n -> {
          var port = clientPort("https", n).tls(clientSecret()).allowUnauthenticated(true);
          SumMember member = start(n, "https", both(n), port.build());
          member.announce().block();
          return member;
        });
    roll(
        n -> {
          PeerTls tls = load(n);
          var port = clientPort("https", n).tls(clientSecret());
          return start(n, "https", http -> http.tls(tls), port.build());
        });
  }

  private void rotate() throws Exception {
    List<String> steps = blocks("Rotate a secret");
    assertThat(steps).hasSize(4);
    run(steps.get(0));
    List<Writer> writers = writers(List.of(members));
    for (String step : steps.subList(1, steps.size())) {
      run(step);
      for (int n = 0; n < 3; n++) {
        copySecretTo(n);
        // The text has the path and the fingerprints. The transport reloads the file by itself.
        String expected = PeerTls.fromSecret(machine(n).resolve("cluster.secret")).toString();
        await().atMost(PATIENCE).until(loaded[n]::toString, expected::equals);
        writers.forEach(Writer::awaitProgress);
      }
    }
    writers.forEach(Writer::finish);
  }

  /** Restarts one member at a time, while the other two and the client propose commands. */
  private void roll(IntFunction<SumMember> restart) {
    for (int n = 0; n < 3; n++) {
      List<Writer> writers = writers(List.of(members[(n + 1) % 3], members[(n + 2) % 3]));
      members[n].stop().block();
      members[n] = restart.apply(n);
      members[n].read().block();
      writers.forEach(Writer::finish);
    }
  }

  private List<Writer> writers(List<SumMember> through) {
    return Stream.concat(through.stream().map(SumMember::increment), clientIncrement.stream())
        .map(Writer::new)
        .toList();
  }

  /** Proposes one command after the other. The first failure fails the test. */
  private final class Writer {
    private final AtomicBoolean finishing = new AtomicBoolean();
    private final AtomicLong written = new AtomicLong();
    private final CompletableFuture<Void> finished;

    Writer(Mono<Long> increment) {
      finished =
          increment
              .doOnNext(sum -> acknowledged.incrementAndGet())
              .doOnNext(sum -> written.incrementAndGet())
              // A flood would take the processors from other tests.
              .delayElement(Duration.ofMillis(10))
              .repeat(() -> !finishing.get())
              .then()
              .toFuture();
    }

    void awaitProgress() {
      long before = written.get();
      await().atMost(PATIENCE).until(() -> written.get() > before + 1 || finished.isDone());
    }

    void finish() {
      awaitProgress();
      finishing.set(true);
      finished.join();
    }
  }

  private SumMember start(
      int n, String scheme, Consumer<RaftHttpConfig.Builder> http, ClientPort clientPort) {
    var settings =
        new SumMember.Settings(
            machine(n).resolve("data"),
            url(scheme, ports.get(n)),
            urls(scheme, ports),
            http,
            Optional.of(clientPort));
    Map<MemberId, PeerUrls> founders =
        Stream.of(0, 1, 2)
            .collect(
                Collectors.toMap(
                    i -> MemberId.of(i + 1), i -> PeerUrls.of(url("http", ports.get(i)))));
    return switch (level) {
      case COMPOSED -> SumMember.composed(MemberId.of(n + 1), founders, settings);
      case NODE -> SumMember.node(settings);
      case HOST -> SumMember.host(settings);
    };
  }

  private Consumer<RaftHttpConfig.Builder> both(int n) {
    PeerTls tls = load(n);
    return http -> http.tls(tls).allowUnauthenticated(true);
  }

  private PeerTls load(int n) {
    loaded[n] = PeerTls.fromSecret(machine(n).resolve("cluster.secret"));
    return loaded[n];
  }

  private PeerTls clientSecret() {
    return PeerTls.fromSecret(directory.resolve("clients.secret"));
  }

  private RaftHttpClientPort.Builder clientPort(String scheme, int n) {
    return RaftHttpClientPort.builder(url(scheme, clientPorts.get(n)));
  }

  private void connect(PeerTls tls) {
    TransportFactory transport = RaftHttpTransport.factory(http -> http.tls(tls));
    RaftAdmin.connect(transport, PeerUrls.of(url("https", ports.get(0))), PATIENCE).block();
  }

  private static String url(String scheme, int port) {
    return scheme + "://127.0.0.1:" + port;
  }

  private static String urls(String scheme, List<Integer> ports) {
    return ports.stream().map(port -> url(scheme, port)).collect(Collectors.joining(","));
  }

  private Path machine(int n) {
    return directory.resolve("machine-" + n);
  }

  private String read(String file) throws IOException {
    return Files.readString(directory.resolve(file));
  }

  private void copySecretTo(int n) throws IOException {
    Files.writeString(
        Files.createDirectories(machine(n)).resolve("cluster.secret"), read("cluster.secret"));
  }

  /** Returns the blocks of shell commands in a section of the guide. */
  private List<String> blocks(String section) {
    String text = guide.replaceFirst("(?s).*?\n## " + section + "\n(.*?)\n## .*", "$1");
    return Pattern.compile("(?s)```sh\n(.*?)```")
        .matcher(text)
        .results()
        .map(block -> block.group(1))
        .toList();
  }

  private void run(String commands) throws Exception {
    var shell = new ProcessBuilder("sh", "-ec", commands).directory(directory.toFile());
    assertThat(shell.start().waitFor()).as(commands).isZero();
  }
}
