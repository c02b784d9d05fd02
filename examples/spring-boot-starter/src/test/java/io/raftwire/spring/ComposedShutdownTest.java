// Copyright 2026 The Raftwire Authors
// SPDX-License-Identifier: Apache-2.0
package io.raftwire.spring;

import static io.raftwire.spring.Fixtures.eventually;
import static java.util.stream.Collectors.joining;
import static org.assertj.core.api.Assertions.assertThat;

import io.micrometer.core.instrument.simple.SimpleMeterRegistry;
import io.raftwire.MemberId;
import io.raftwire.PeerUrls;
import io.raftwire.http.tls.PeerTls;
import io.raftwire.http.tls.SecretFile;
import io.raftwire.raft.driver.RaftDriver;
import io.raftwire.testkit.Ports;
import java.io.File;
import java.io.IOException;
import java.lang.reflect.Constructor;
import java.net.HttpURLConnection;
import java.net.InetAddress;
import java.net.ServerSocket;
import java.net.URI;
import java.net.URL;
import java.net.URLClassLoader;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpRequest.BodyPublishers;
import java.net.http.HttpResponse;
import java.net.http.HttpResponse.BodyHandlers;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.regex.Pattern;
import javax.tools.ToolProvider;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.springframework.beans.BeanUtils;
import org.springframework.boot.SpringApplication;
import org.springframework.boot.autoconfigure.EnableAutoConfiguration;
import org.springframework.context.ConfigurableApplicationContext;
import org.springframework.context.event.ContextClosedEvent;
import org.springframework.core.io.DefaultResourceLoader;
import org.springframework.test.util.ReflectionTestUtils;
import org.springframework.web.bind.annotation.GetMapping;
import org.springframework.web.bind.annotation.RestController;
import reactor.core.publisher.Mono;

/**
 * Runs the shutdown of core/docs/compose.md on one of three members of that guide's service. Every
 * timeout outlasts the test, so what completes has not waited for one, however slow the machine is.
 */
@Tag("long")
@Timeout(180)
class ComposedShutdownTest {

  private static final HttpClient HTTP =
      HttpClient.newBuilder().version(HttpClient.Version.HTTP_1_1).build();

  private static final String ROUTES =
      """
      import reactor.netty.http.server.HttpServerRoutes;

      record PeerRoutes(Member member) implements org.springframework.boot.reactor.netty.NettyRouteProvider {
        public HttpServerRoutes apply(HttpServerRoutes routes) {
          ((io.raftwire.http.RaftHttpTransport) member.transport).routes().accept(routes);
          return routes;
        }
      }
      """;

  private static final String FAILING =
      """
      import org.springframework.boot.SpringApplication;

      @org.springframework.boot.autoconfigure.EnableAutoConfiguration
      public class Failing {
        public static void main(String[] args) {
          Tally tally = SpringApplication.run(new Class<?>[] {Failing.class, Member.class}, args).getBean(Member.class);
          tally.raft.status().subscribe(started -> tally.raft.reportError(new IllegalStateException("planted")));
        }

        @jakarta.annotation.PreDestroy
        void destroy() {
          System.out.println("The beans are destroyed.");
        }
      }
      """;

  @TempDir private static Path classes;
  private static URLClassLoader listening;
  private static URLClassLoader withoutTls;
  private static URLClassLoader mounted;

  @TempDir private Path data;
  private final int webPort = Ports.free();
  private final Map<MemberId, PeerUrls> founders = new LinkedHashMap<>();
  private final List<Member> members = new ArrayList<>();
  private final List<Member> others = new ArrayList<>();
  private final Application application = new Application();
  private ConfigurableApplicationContext context;

  @BeforeAll
  static void compileTheGuide() throws IOException {
    String tally = block("public class Tally");
    tally = replace(tally, "Duration.ofSeconds(10)", "Duration.ofHours(1)");
    tally = replace(tally, "raft, Tally::decode)", "raft, Tally::decode, Duration.ofHours(1))");
    tally =
        replace(
            tally,
            ".electionTimeout(Duration.ofSeconds(1))",
            ".linkTimeout(Duration.ofMinutes(10))");
    tally =
        replace(
            tally,
            "RaftDriver.builder(id, storage)",
            "RaftDriver.builder(id, storage).config(config -> config.electionTicks(36_000))");
    listening = compile("listening", tally);
    // Spring's server has no TLS here, so neither has a cluster with a member on it.
    tally = replace(tally, ".tls(tls)", "");
    withoutTls = compile("withoutTls", tally);
    mounted = compile("mounted", replace(tally, ".listenUrls(url)", ".advertisedUrls(url)"));
    SecretFile.create(secret());
  }

  private static Path secret() {
    return classes.resolve("cluster.secret");
  }

  @AfterAll
  static void closeLoaders() throws IOException {
    listening.close();
    withoutTls.close();
    mounted.close();
  }

  @AfterEach
  void stop() {
    application.proceed.complete(null);
    members.forEach(member -> member.raft().stop().then(member.raft().close()).block());
    if (context != null) {
      context.close();
    }
  }

  @ParameterizedTest(name = "shared port: {0}, member {1}")
  @CsvSource({"false, 1", "false, 2", "true, 1", "true, 2"})
  void noRequestFailsAndTheOthersGoOn(boolean shared, int id) throws Exception {
    start(shared, id);
    CompletableFuture<HttpResponse<String>> inFlight = sendRequest();
    CompletableFuture<Void> closed = beginShutdown();

    assertThat(others.get(0).add(1).block()).isEqualTo(1);
    assertThat(others.get(1).add(1).block()).isEqualTo(2);
    application.proceed.complete(null);
    assertThat(inFlight.get().statusCode()).isEqualTo(200);
    assertThat(inFlight.get().body()).isEqualTo("12");
    closed.get();

    assertThat(application.member.add(1).toFuture()).failsWithin(Duration.ofHours(1));
    for (Member other : others) {
      eventually().until(() -> other.leader() != 0 && other.leader() != id);
    }
    assertThat(others.get(0).add(1).block()).isEqualTo(13);
    assertThat(others.get(1).add(1).block()).isEqualTo(14);
  }

  @Test
  void aMemberThatStopsBeforeItsRequestsFailsThem() throws Exception {
    start(false, 1);
    context.addApplicationListener(
        event -> {
          if (event instanceof ContextClosedEvent) {
            application.member.raft().stop().block();
          }
        });
    CompletableFuture<HttpResponse<String>> inFlight = sendRequest();
    CompletableFuture<Void> closed = beginShutdown();

    application.proceed.complete(null);
    assertThat(inFlight.get().statusCode()).isEqualTo(500);
    closed.get();
  }

  @Test
  void aTakenPeerPortExitsTheProcess() throws Exception {
    try (ServerSocket taken = new ServerSocket(0, 1, InetAddress.getLoopbackAddress())) {
      founders.put(MemberId.of(1), PeerUrls.of("https://127.0.0.1:" + taken.getLocalPort()));
      assertThat(runUntilExit()).contains("cannot listen on " + founders.get(MemberId.of(1)));
    }
  }

  @Test
  void aMemberThatFailsLaterExitsTheProcessAfterSpringsShutdown() throws Exception {
    founders.put(MemberId.of(1), PeerUrls.of("https://127.0.0.1:" + Ports.free()));
    assertThat(runUntilExit()).containsSubsequence("planted", "The beans are destroyed.");
  }

  /** Runs member 1 in a process that must exit with status 1, and returns its output. */
  private String runUntilExit() throws Exception {
    String java = Path.of(System.getProperty("java.home"), "bin", "java").toString();
    String classPath =
        classes.resolve("listening") + File.pathSeparator + System.getProperty("java.class.path");
    List<String> command =
        new ArrayList<>(List.of(java, "-XX:TieredStopAtLevel=1", "-cp", classPath, "Failing"));
    command.addAll(List.of(arguments(1)));
    File output = data.resolve("output").toFile();
    Process process =
        new ProcessBuilder(command).redirectErrorStream(true).redirectOutput(output).start();
    try {
      assertThat(process.waitFor()).isOne();
      return Files.readString(output.toPath());
    } finally {
      process.destroyForcibly();
    }
  }

  private SpringApplication spring(ClassLoader loader, String... beans)
      throws ClassNotFoundException {
    SpringApplication spring =
        new SpringApplication(new DefaultResourceLoader(loader), Defaults.class);
    for (String bean : beans) {
      spring.addPrimarySources(List.of(loader.loadClass(bean)));
    }
    spring.addInitializers(
        created -> created.getBeanFactory().registerSingleton("application", application));
    return spring;
  }

  private String[] arguments(int id) {
    return new String[] {
      "--cluster=test",
      "--id=" + id,
      "--url=" + founders.get(MemberId.of(id)),
      "--founders=" + founders.entrySet().stream().map(Object::toString).collect(joining(",")),
      "--data=" + data.resolve("member-" + id),
      "--secret-file=" + secret(),
      "--server.port=" + webPort,
      "--server.shutdown=graceful",
      "--spring.lifecycle.timeout-per-shutdown-phase=1h"
    };
  }

  /** Starts three members, one of them in Spring, and lets member 1 lead. */
  private void start(boolean shared, int inSpring) throws Exception {
    for (int id = 1; id <= 3; id++) {
      int port = shared && id == inSpring ? webPort : Ports.free();
      founders.put(
          MemberId.of(id), PeerUrls.of((shared ? "http" : "https") + "://127.0.0.1:" + port));
    }
    for (MemberId id : founders.keySet()) {
      if (id.value() == inSpring) {
        SpringApplication spring =
            shared
                ? spring(mounted, "Member", "SharedPort", "PeerRoutes")
                : spring(listening, "Member");
        context = spring.run(arguments(inSpring));
        application.member = new Member(context.getBean("member"));
        members.add(application.member);
      } else {
        Object[] arguments = {
          "test",
          id,
          founders.get(id),
          founders,
          data.resolve("member-" + id),
          PeerTls.fromSecret(secret()),
          new SimpleMeterRegistry()
        };
        Constructor<?> constructor =
            (shared ? withoutTls : listening).loadClass("Tally").getDeclaredConstructors()[0];
        Member other = new Member(BeanUtils.instantiateClass(constructor, arguments));
        ReflectionTestUtils.<Mono<Void>>invokeMethod(other.tally(), "run").subscribe();
        others.add(other);
        members.add(other);
      }
    }

    assertThat(readiness()).isEqualTo(503);
    URI init = URI.create("http://127.0.0.1:" + webPort + "/init");
    HttpRequest request = HttpRequest.newBuilder(init).POST(BodyPublishers.noBody()).build();
    assertThat(HTTP.send(request, BodyHandlers.discarding()).statusCode()).isEqualTo(200);
    RaftDriver founder = application.member.raft();
    eventually()
        .until(
            () -> {
              founder.campaign().block(); // A leader ignores this.
              return members.stream().allMatch(member -> member.leader() == inSpring);
            });
    members.forEach(member -> member.add(0).block());
    founder.transferLeadership(MemberId.of(1)).block();
    eventually().until(() -> members.stream().allMatch(member -> member.leader() == 1));
    members.forEach(member -> member.add(0).block());
    eventually().until(() -> readiness() == 200);
  }

  private int readiness() throws Exception {
    return HTTP.send(get("/ready"), BodyHandlers.discarding()).statusCode();
  }

  /** Returns once the handler has the request. */
  private CompletableFuture<HttpResponse<String>> sendRequest() throws Exception {
    var response = HTTP.sendAsync(get("/add"), BodyHandlers.ofString());
    application.received.get();
    return response;
  }

  /** Returns once the application refuses new requests. */
  private CompletableFuture<Void> beginShutdown() {
    assertThat(refusesRequests()).isFalse();
    var closed = CompletableFuture.runAsync(context::close, task -> new Thread(task).start());
    eventually().until(this::refusesRequests);
    return closed;
  }

  private boolean refusesRequests() {
    try {
      // A graceful shutdown goes on serving a connection that is kept alive.
      var connection = (HttpURLConnection) get("/other").uri().toURL().openConnection();
      connection.setRequestProperty("Connection", "close");
      return connection.getResponseCode() == 503;
    } catch (IOException e) {
      return true;
    }
  }

  private HttpRequest get(String path) {
    return HttpRequest.newBuilder(URI.create("http://127.0.0.1:" + webPort + path)).build();
  }

  private static URLClassLoader compile(String name, String tally) throws IOException {
    Path directory = Files.createDirectory(classes.resolve(name));
    String shutdown = replace(block("class SharedPort"), "TimeUnit.SECONDS", "TimeUnit.HOURS");
    String[] arguments = {
      "-proc:none",
      "-cp",
      System.getProperty("java.class.path"),
      Files.writeString(directory.resolve("Tally.java"), tally).toString(),
      Files.writeString(directory.resolve("Member.java"), block("class Member")).toString(),
      Files.writeString(directory.resolve("Shutdown.java"), shutdown).toString(),
      Files.writeString(directory.resolve("Failing.java"), FAILING).toString(),
      Files.writeString(directory.resolve("PeerRoutes.java"), ROUTES).toString()
    };
    assertThat(ToolProvider.getSystemJavaCompiler().run(null, null, null, arguments)).isZero();
    return new URLClassLoader(
        new URL[] {directory.toUri().toURL()}, ComposedShutdownTest.class.getClassLoader());
  }

  private static String block(String containing) throws IOException {
    return Pattern.compile("(?ms)^```java\\R(.*?)^```")
        .matcher(Files.readString(Path.of("../../core/docs/compose.md")))
        .results()
        .map(block -> block.group(1))
        .filter(code -> code.contains(containing))
        .findFirst()
        .orElseThrow();
  }

  private static String replace(String code, String part, String replacement) {
    assertThat(code).containsOnlyOnce(part);
    return code.replace(part, replacement);
  }

  /** An instance of the guide's class. */
  private record Member(Object tally) {
    RaftDriver raft() {
      return (RaftDriver) ReflectionTestUtils.getField(tally, "raft");
    }

    Mono<Long> add(long amount) {
      return ReflectionTestUtils.invokeMethod(tally, "add", Long.toString(amount));
    }

    long leader() {
      return raft().status().block().softState().leader();
    }
  }

  @EnableAutoConfiguration
  static class Defaults {}

  @RestController
  static class Application {
    final CompletableFuture<Void> received = new CompletableFuture<>();
    final CompletableFuture<Void> proceed = new CompletableFuture<>();
    private Member member;

    @GetMapping("/add")
    Mono<Long> proposeLater() {
      received.complete(null);
      return Mono.fromFuture(proceed).then(member.add(10));
    }
  }
}
