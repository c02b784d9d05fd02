// Copyright 2026 The Raftwire Authors
// SPDX-License-Identifier: Apache-2.0
package io.raftwire.examples.ledger.kubernetes;

import static org.assertj.core.api.Assertions.assertThat;

import io.fabric8.kubernetes.api.model.IntOrString;
import io.fabric8.kubernetes.api.model.ServiceSpec;
import io.fabric8.kubernetes.api.model.apps.StatefulSetSpec;
import io.netty.handler.ssl.SslContextBuilder;
import io.netty.handler.ssl.util.InsecureTrustManagerFactory;
import io.raftwire.PeerUrls;
import io.raftwire.RaftwireException;
import io.raftwire.http.RaftHttpTransport;
import io.raftwire.http.tls.PeerTls;
import io.raftwire.http.tls.SecretFile;
import io.raftwire.raft.admin.RaftAdmin;
import java.io.IOException;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpRequest.BodyPublishers;
import java.net.http.HttpResponse;
import java.net.http.HttpResponse.BodyHandlers;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.UUID;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.ConcurrentSkipListMap;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.BooleanSupplier;
import java.util.function.Function;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.function.Executable;
import tools.jackson.core.type.TypeReference;
import tools.jackson.databind.JsonNode;
import tools.jackson.databind.ObjectMapper;

/**
 * The part of the StatefulSet controller, the DNS, the client service and the operator, clients
 * that transfer money, and a neighbour without credentials. It is process 1 of the namespaces that
 * {@link RollingUpdateIT} creates, so when it exits, the kernel removes all pods, links and mounts.
 * Any failure exits with status 1.
 */
final class RollingUpdate {

  static final String SUBNET = "10.0.0.";
  static final String PASSED = "no acknowledged transfer is lost";

  /** The limit for one step. It only ends a run that makes no progress. */
  static final Duration PATIENCE = Duration.ofMinutes(3);

  static final HttpClient HTTP =
      HttpClient.newBuilder().version(HttpClient.Version.HTTP_1_1).build();

  private static final int CLIENTS = 3;
  private static final int TRANSFERS_PER_STEP = 15;

  private final Manifests manifests;
  private final Path directory;
  private final SecretVolume secret;
  private final int port;
  private final long began = System.nanoTime();
  private final Map<Integer, Pod> pods = new ConcurrentSkipListMap<>();
  private final Set<String> acknowledged = ConcurrentHashMap.newKeySet();
  private final AtomicInteger requests = new AtomicInteger();
  private final AtomicInteger retries = new AtomicInteger();
  private final AtomicInteger accounts = new AtomicInteger();
  private volatile boolean finished;
  private int lastAddress = 1;

  private RollingUpdate(Manifests manifests, Path directory)
      throws IOException, InterruptedException {
    this.secret = new SecretVolume(directory);
    this.manifests = manifests;
    this.directory = directory;
    this.port =
        manifests.port(
            Manifests.only(manifests.clientService().getSpec().getPorts().stream())
                .getTargetPort());
  }

  public static void main(String[] args) {
    // The input is closed when the test's JVM exits, however it does.
    inBackground(() -> assertThat(System.in.read()).as("the test is running").isNotNegative());
    orExit(() -> new RollingUpdate(Manifests.decode(Manifests.text()), Path.of(args[0])).run());
    Runtime.getRuntime().halt(0);
  }

  private void run() throws Exception {
    StatefulSetSpec set = manifests.statefulSet().getSpec();
    for (int ordinal = 0; ordinal < set.getReplicas(); ordinal++) {
      create(ordinal);
      if (!"Parallel".equals(set.getPodManagementPolicy())) {
        awaitReady();
      }
    }
    runInitJob();
    awaitReady();
    List<Thread> clients = new ArrayList<>();
    for (int i = 0; i < CLIENTS; i++) {
      clients.add(inBackground(this::transfer));
    }
    awaitTransfers();

    checkThatANeighbourGetsNothing();
    rotateSecret();

    // As update.sh does.
    for (int ordinal = 0; ordinal < set.getReplicas(); ordinal++) {
      awaitReady();
      pods.get(ordinal).delete();
      log(pods.remove(ordinal).name + " has stopped");
      publishNames();
      awaitTransfers();
      create(ordinal);
    }
    awaitReady();
    awaitTransfers();
    finished = true;
    for (Thread client : clients) {
      client.join();
    }

    for (Pod pod : pods.values()) {
      String json = send(() -> pod, to -> api(to, "/accounts"));
      Map<String, Long> balances = new ObjectMapper().readValue(json, new TypeReference<>() {});
      assertThat(balances.remove("bank")).isEqualTo(-acknowledged.size());
      assertThat(balances.keySet()).as("the accounts on %s", pod.name).isEqualTo(acknowledged);
      assertThat(balances.values()).as("the balances on %s", pod.name).containsOnly(1L);
      assertThat(scrape(pod))
          .as("the meters of %s", pod.name)
          .contains("raftwire_sent_bytes_total{", "raftwire_node_ready ");
    }
    log(PASSED);
  }

  /** This process is in another network namespace than the pods. */
  private void checkThatANeighbourGetsNothing() throws IOException, InterruptedException {
    Path foreign = directory.resolve("foreign.secret");
    SecretFile.create(foreign);
    PeerTls withoutCertificate =
        PeerTls.of(
                null,
                SslContextBuilder.forClient()
                    .trustManager(InsecureTrustManagerFactory.INSTANCE)
                    .build())
            .withHostNameVerification(false);
    for (Pod pod : pods.values()) {
      assertThat(backsUp(pod, null)).as("a backup without TLS").isFalse();
      assertThat(backsUp(pod, withoutCertificate)).as("a backup without a certificate").isFalse();
      assertThat(backsUp(pod, PeerTls.fromSecret(foreign))).as("a foreign backup").isFalse();
      for (String path :
          List.of(
              "/accounts",
              "/events",
              "/actuator/raftwire",
              "/actuator/raftwiredashboard/",
              "/actuator/prometheus",
              "/actuator/health/liveness/../../../accounts")) {
        var response = HTTP.send(pod.request(port, path).build(), BodyHandlers.ofString());
        assertThat(response.statusCode()).as(path).isEqualTo(401);
        assertThat(response.body()).as(path).isEmpty();
      }
    }
    log("a neighbour gets nothing");
  }

  /** Takes the three steps of kubernetes.md. A tool presents its first secret, and trusts all. */
  private void rotateSecret() throws IOException, InterruptedException {
    String old = secret.get(SecretVolume.CLUSTER_SECRET);
    String next = SecretVolume.generate(SecretVolume.CLUSTER_SECRET);
    secret.update(SecretVolume.CLUSTER_SECRET, old + "\n" + next);
    awaitBackups("the pods trust the new secret", next + "\n" + old, true);
    secret.update(SecretVolume.CLUSTER_SECRET, next + "\n" + old);
    awaitBackups("the pods present the new secret", next, true);
    secret.update(SecretVolume.CLUSTER_SECRET, next);
    awaitBackups("the pods refuse the old secret", old + "\n" + next, false);
    awaitTransfers();
  }

  private void awaitBackups(String goal, String secrets, boolean expected)
      throws InterruptedException {
    PeerTls tls = PeerTls.fromSecretText(secrets);
    await(goal, () -> pods.values().stream().allMatch(pod -> backsUp(pod, tls) == expected));
  }

  private boolean backsUp(Pod pod, @Nullable PeerTls tls) {
    int peerPort = manifests.port(new IntOrString("peer"));
    PeerUrls url =
        PeerUrls.parse((tls == null ? "http://" : "https://") + pod.address + ":" + peerPort);
    var transport =
        tls == null
            ? RaftHttpTransport.factory()
            : RaftHttpTransport.factory(config -> config.tls(tls));
    Path file = directory.resolve(UUID.randomUUID() + ".backup");
    RaftAdmin.connect(transport, url, Duration.ofSeconds(30))
        .flatMap(admin -> admin.backup(file, Set.of(), bytes -> {}))
        .onErrorComplete(RaftwireException.class)
        .block();
    return Files.exists(file);
  }

  /** Requests the meters as kubernetes.md configures Prometheus. */
  private String scrape(Pod pod) throws IOException, InterruptedException {
    JsonNode job = Manifests.scrapeConfig();
    int metricsPort =
        manifests.port(new IntOrString(job.at("/relabel_configs/0/regex").asString()));
    Path tokenFile = Path.of(job.at("/authorization/credentials_file").asString());
    String token = secret.get(tokenFile.getFileName().toString());
    return send(
        () -> pod,
        to ->
            to.request(metricsPort, job.get("metrics_path").asString())
                .header("Authorization", "Bearer " + token));
  }

  private HttpRequest.Builder api(Pod pod, String path) {
    return pod.request(port, path).header("Authorization", "Bearer " + secret.get("api.token"));
  }

  /** Runs the Job's command outside of a pod until it succeeds. No pod is ready before that. */
  private void runInitJob() throws IOException, InterruptedException {
    Path app = directory.resolve("app");
    String classPath = app.resolve("classes") + ":" + app.resolve("libs") + "/*";
    List<String> command =
        new ArrayList<>(
            Manifests.only(Manifests.initPod().getSpec().getContainers().stream()).getCommand());
    command.set(
        command.indexOf("java"),
        Path.of(System.getProperty("java.home"), "bin", "java").toString());
    command.set(command.indexOf("@/app/jib-classpath-file"), classPath);
    command.replaceAll(
        word -> word.replace("/etc/ledger", directory.resolve(SecretVolume.DIRECTORY).toString()));
    ProcessBuilder job =
        new ProcessBuilder(command)
            .redirectErrorStream(true)
            .redirectOutput(directory.resolve("init.log").toFile());
    assertThat(pods.values()).noneMatch(pod -> pod.ready);
    long deadline = System.nanoTime() + PATIENCE.toNanos();
    while (job.start().waitFor() != 0) {
      assertThat(deadline - System.nanoTime()).as("the time left for the Job").isPositive();
      Thread.sleep(3000); // leaves processor time for the pods that start
    }
    log("the cluster is founded");
  }

  private void create(int ordinal) throws IOException {
    String name = manifests.statefulSet().getMetadata().getName() + "-" + ordinal;
    Pod pod = new Pod(manifests, directory, name, ++lastAddress);
    pods.put(ordinal, pod);
    publishNames();
    inBackground(pod::probe);
  }

  /** Writes the pods' names to the file that is mounted as /etc/hosts in these namespaces. */
  private void publishNames() throws IOException {
    String service = manifests.peerService().getMetadata().getName();
    ServiceSpec spec = manifests.peerService().getSpec();
    StringBuilder hosts = new StringBuilder("127.0.0.1 localhost\n");
    for (Pod pod : pods.values()) {
      hosts.append(pod.address + " " + pod.name);
      if ("None".equals(spec.getClusterIP())
          && (pod.ready || Boolean.TRUE.equals(spec.getPublishNotReadyAddresses()))) {
        hosts.append(" " + pod.name + "." + service);
      }
      hosts.append('\n');
    }
    Files.writeString(directory.resolve("hosts"), hosts);
  }

  /** Transfers one cent, which earns no interest, to one new account after another. */
  private void transfer() throws IOException, InterruptedException {
    while (!finished) {
      String account = "account-" + accounts.incrementAndGet();
      String json = "{\"from\":\"bank\",\"to\":\"" + account + "\",\"amount\":1}";
      send(this::endpoint, to -> api(to, "/accounts/" + account).PUT(BodyPublishers.noBody()));
      send(
          this::endpoint,
          to ->
              api(to, "/transfers")
                  .header("Idempotency-Key", account)
                  .header("Content-Type", "application/json")
                  .POST(BodyPublishers.ofString(json)));
      acknowledged.add(account);
      Thread.sleep(200); // leaves processor time for the pod that starts
    }
  }

  private Pod endpoint() {
    List<Pod> ready = pods.values().stream().filter(pod -> pod.ready).toList();
    assertThat(ready).as("the endpoints of the client service").isNotEmpty();
    return ready.get(requests.incrementAndGet() % ready.size());
  }

  /** Retries as the README says. A refused or broken connection fails the run. */
  private String send(Supplier<Pod> target, Function<Pod, HttpRequest.Builder> request)
      throws IOException, InterruptedException {
    long deadline = System.nanoTime() + PATIENCE.toNanos();
    while (true) {
      HttpResponse<String> response =
          HTTP.send(request.apply(target.get()).build(), BodyHandlers.ofString());
      if (response.statusCode() == 200) {
        return response.body();
      }
      log(response + " " + response.body());
      assertThat(response.statusCode()).isIn(503, 504);
      assertThat(deadline - System.nanoTime()).as("the time left for retries").isPositive();
      retries.incrementAndGet();
      Thread.sleep(100);
    }
  }

  private void awaitReady() throws InterruptedException {
    await("all pods are ready", () -> pods.values().stream().allMatch(pod -> pod.ready));
  }

  private void awaitTransfers() throws InterruptedException {
    int target = acknowledged.size() + TRANSFERS_PER_STEP;
    await(pods.size() + " pods acknowledge transfers", () -> acknowledged.size() >= target);
  }

  private void await(String goal, BooleanSupplier reached) throws InterruptedException {
    long deadline = System.nanoTime() + PATIENCE.toNanos();
    while (!reached.getAsBoolean()) {
      assertThat(deadline - System.nanoTime()).as("the time left until %s", goal).isPositive();
      Thread.sleep(50);
    }
    log(goal);
  }

  private void log(String event) {
    System.out.printf(
        "%5.1f s, %d transfers, %d retries: %s%n",
        (System.nanoTime() - began) / 1e9, acknowledged.size(), retries.get(), event);
  }

  private static Thread inBackground(Executable task) {
    Thread thread = new Thread(() -> orExit(task));
    thread.start();
    return thread;
  }

  private static void orExit(Executable task) {
    try {
      task.execute();
    } catch (Throwable e) {
      e.printStackTrace(System.out);
      Runtime.getRuntime().halt(1);
    }
  }
}
