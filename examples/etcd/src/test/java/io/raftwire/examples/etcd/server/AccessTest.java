// Copyright 2026 The Raftwire Authors
// SPDX-License-Identifier: Apache-2.0
package io.raftwire.examples.etcd.server;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatIllegalArgumentException;
import static org.awaitility.Awaitility.await;

import com.google.protobuf.ByteString;
import com.google.protobuf.Descriptors.FieldDescriptor;
import com.google.protobuf.Empty;
import com.google.protobuf.Message;
import io.netty.buffer.Unpooled;
import io.netty.handler.codec.http.HttpMethod;
import io.raftwire.examples.etcd.Programs;
import io.raftwire.examples.etcd.RealMember;
import io.raftwire.examples.etcd.TestClient;
import io.raftwire.examples.etcd.api.ApiSettings;
import io.raftwire.examples.etcd.api.routes.AccessTable;
import io.raftwire.examples.etcd.api.routes.ApiRoutes;
import io.raftwire.examples.etcd.api.routes.PeerRoute;
import io.raftwire.examples.etcd.etcdserverpb.AuthUserAddRequest;
import io.raftwire.examples.etcd.etcdserverpb.AuthUserGrantRoleRequest;
import io.raftwire.examples.etcd.etcdserverpb.AuthenticateRequest;
import io.raftwire.examples.etcd.etcdserverpb.AuthenticateResponse;
import io.raftwire.examples.etcd.etcdserverpb.PutRequest;
import io.raftwire.examples.etcd.etcdserverpb.RangeRequest;
import io.raftwire.examples.etcd.etcdserverpb.WatchRequest;
import io.raftwire.examples.etcd.etcdserverpb.WatchResponse;
import io.raftwire.examples.etcd.rpc.Method;
import io.raftwire.examples.etcd.rpc.Routes;
import io.raftwire.examples.etcd.rpc.client.GrpcChannel;
import io.raftwire.examples.etcd.rpc.client.GrpcClient;
import io.raftwire.examples.etcd.rpc.client.RefusedException;
import java.io.IOException;
import java.net.URI;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.PosixFilePermission;
import java.nio.file.attribute.PosixFilePermissions;
import java.time.Duration;
import java.util.Comparator;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.condition.DisabledOnOs;
import org.junit.jupiter.api.condition.OS;
import org.junit.jupiter.api.io.TempDir;
import reactor.core.Disposable;
import reactor.core.publisher.Flux;
import reactor.core.publisher.Mono;
import reactor.core.scheduler.Schedulers;
import reactor.netty.http.HttpProtocol;
import reactor.netty.http.client.HttpClient;
import reactor.netty.http.server.HttpServerRoutes;
import reactor.netty.resources.ConnectionProvider;
import reactor.test.StepVerifier;

/** Tests who may call each route, and when. */
@Tag("long")
class AccessTest {

  private static final Duration SOON = Members.SOON;
  private static final Empty EMPTY = Empty.getDefaultInstance();
  private static final ByteString SECRET = ByteString.copyFromUtf8("secret");
  private static final String OK = "permitted";
  private static final String ANONYMOUS = "etcdserver: user name is empty";
  private static final String DENIED = "etcdserver: permission denied";

  // Stated apart from the table, so that a wrong entry fails a test. All others need root here.
  private static final Set<String> FOR_ANYONE = Set.of("Authenticate", "AuthStatus");
  private static final Set<String> FOR_USERS =
      Set.of(
          "LeaseGrant",
          "LeaseRevoke",
          "LeaseKeepAlive",
          "LeaseTimeToLive",
          "LeaseLeases",
          "MemberList",
          "Status",
          "Alarm");

  @TempDir private Path directory;

  @Test
  void everyMethodAdmitsOnlyItsCallers() {
    try (Members members = new Members(directory, "a")) {
      members.start("a");
      Map<String, List<String>> results = callAll(url(members.get("a")), methods(members.get("a")));

      assertThat(results.keySet())
          .containsExactlyInAnyOrderElementsOf(
              AccessTable.rules().keySet().stream()
                  .filter(route -> !route.matches("(/|peer |raftwire).*"))
                  .toList());
      // As in etcd, Observe reports any failure as a closed channel.
      assertThat(results.remove("v3electionpb.Election/Observe")).endsWith(OK).containsOnlyOnce(OK);
      results.forEach(
          (method, found) -> {
            String name = method.substring(method.indexOf('/') + 1);
            boolean open = FOR_ANYONE.contains(name) || method.startsWith("grpc.health");
            assertThat(found)
                .as(method)
                .containsExactly(
                    open ? OK : ANONYMOUS, open || FOR_USERS.contains(name) ? OK : DENIED, OK);
          });
    }
  }

  @Test
  @Tag("interop")
  void everyMethodAdmitsTheSameCallersAsEtcd() throws Exception {
    try (Members members = new Members(directory, "a");
        RealMember real = new RealMember(Programs.etcd("3.7"), directory)) {
      members.start("a");
      List<Method<?, ?>> methods = methods(members.get("a"));
      assertThat(callAll(url(members.get("a")), methods))
          .containsExactlyEntriesOf(callAll(real.url(), methods));
    }
  }

  @Test
  void everyHttpRouteAdmitsOnlyItsCallers() {
    try (Members members = new Members(directory, "a")) {
      members.start(members.config("a").v2(true).allowFaults(true)).block(SOON);
      String client = url(members.get("a"));
      String peer = members.cluster().get("a").toString();
      List<String> tokens = enableAuth(client);
      Map<String, List<Integer>> restricted = new HashMap<>();
      restricted.put("/page/status", List.of(400, 200, 200));
      restricted.put("peer /members/promote/{id}", List.of(500, 500, 404));
      restricted.put("peer /leases", List.of(404, 404, 404)); // No such lease.
      restricted.put("peer /leases/internal", List.of(404, 404, 404));
      restricted.put("raftwire.page.Page/Prefixes", List.of(400, 403, 200));
      restricted.put("raftwire.page.Page/Link", List.of(400, 403, 404));

      for (String route : AccessTable.rules().keySet()) {
        if (route.matches("(/|peer |raftwire).*") && !route.equals("/v2/")) {
          String url =
              route.startsWith("peer ")
                  ? peer + route.substring("peer ".length()).replace("{id}", "1")
                  : client + route.replace("raftwire.page.Page", "/page").toLowerCase(Locale.ROOT);
          String file = route.equals("/page/dashboard/") ? "recent.json" : "";
          boolean post = route.matches("raftwire.*|peer /(leases|members/promote).*");
          assertThat(tokens.stream().map(token -> status(post, url + file, token)))
              .as(route)
              .isEqualTo(restricted.getOrDefault(route, List.of(200, 200, 200)));
        }
      }
      for (String path : List.of("members", "members/leader", "machines", "stats/self")) {
        assertThat(tokens.stream().map(token -> status(false, client + "/v2/" + path, token)))
            .containsExactly(401, 200, 200);
      }
      assertThat(status(false, client + "/v2/keys/", tokens.get(2))).isEqualTo(401);
    }
  }

  @Test
  void aRouteWithoutAnEntryIsRejected() {
    try (Members members = new Members(directory, "a")) {
      EtcdServer server = members.create(members.config("a"));
      Routes routes = ApiRoutes.forMember(server.host(), server.operations(), ApiSettings.DEFAULT);
      Method<?, ?> method = Method.unary("new/Method", EMPTY, (call, request) -> Mono.just(EMPTY));

      assertThatIllegalArgumentException()
          .isThrownBy(() -> routes.and(List.of(method), Map.of()))
          .withMessageContaining("new/Method");
      assertThatIllegalArgumentException()
          .isThrownBy(() -> routes.and(List.of(), Map.of("/new", call -> Mono.empty())));
      assertThatIllegalArgumentException()
          .isThrownBy(() -> routes.with("/new/", (request, response, body) -> Mono.empty()));
      assertThatIllegalArgumentException()
          .isThrownBy(
              () ->
                  PeerRoute.get("/new", (request, response) -> Mono.empty())
                      .installPublic(HttpServerRoutes.newRoutes()));
    }
  }

  @Test
  void aStreamWithoutARequestGetsNoSnapshot() {
    try (Members members = new Members(directory, "a")) {
      members.start("a");
      String url = url(members.get("a"));
      enableAuth(url);
      StepVerifier.create(
              channel(url, "").call("etcdserverpb.Maintenance/Snapshot", EMPTY, Flux.empty()))
          .expectErrorMessage("3 " + ANONYMOUS)
          .verify(SOON);
    }
  }

  @Test
  void aFloodOfLoginsDoesNotHoldUpAnotherConnection() {
    int attempts = 300;
    ConnectionProvider one =
        ConnectionProvider.builder("one")
            .maxConnections(1)
            .pendingAcquireMaxCount(attempts)
            .build();
    try (Members members = new Members(directory, "a")) {
      members.start(members.config("a").auth(AuthTokens.DEFAULT, 10)).block(SOON);
      String url = url(members.get("a"));
      enableAuth(url);
      Mono<Integer> guess = login(HttpClient.create(one).protocol(HttpProtocol.H2C), url, "guess");
      List<Integer> refused = new CopyOnWriteArrayList<>();
      Disposable flood =
          Flux.range(0, attempts).flatMap(i -> guess, attempts).subscribe(refused::add);
      try {
        await().atMost(SOON).until(() -> refused.size() >= 5);

        assertThat(login(HttpClient.newConnection(), url, "p").block(SOON)).isEqualTo(200);
        assertThat(refused).hasSizeLessThan(attempts / 2).containsOnly(400);
      } finally {
        flood.dispose();
      }
    } finally {
      one.dispose();
    }
  }

  private static Mono<Integer> login(HttpClient client, String url, String password) {
    String json = "{\"name\":\"root\",\"password\":\"" + password + "\"}";
    return client
        .post()
        .uri(url + "/v3/auth/authenticate")
        .send((request, out) -> out.sendString(Mono.just(json)))
        .responseSingle((response, body) -> body.then(Mono.just(response.status().code())));
  }

  @Test
  void aV2WaitGetsNoEventOnceAuthIsEnabled() {
    try (Members members = new Members(directory, "a")) {
      members.start(members.config("a").v2(true)).block(SOON);
      String url = url(members.get("a"));
      PutRequest put =
          PutRequest.newBuilder().setKey(ByteString.copyFromUtf8("/k")).setValue(SECRET).build();
      Mono<?> write =
          Mono.fromCallable(() -> channel(url, enableAuth(url).get(2)))
              .subscribeOn(Schedulers.boundedElastic())
              .flatMap(root -> root.call("etcdserverpb.KV/Put", EMPTY, Flux.just(put)).next());
      Flux<String> events =
          HttpClient.newConnection()
              .get()
              .uri(url + "/v2/keys/k?wait=true")
              .response((response, body) -> write.thenMany(body.asString()));

      StepVerifier.create(events).expectComplete().verify(SOON);
    }
  }

  @Test
  void aMemberServesNothingUntilItHasCaughtUp() {
    try (Members members = new Members(directory, "a", "b", "c").withLongElectionTimeout()) {
      members.start("a", "b", "c");
      members.put("a", "secret", "value");
      members.read("c", "secret");
      members.stop("c");
      await()
          .atMost(SOON)
          .ignoreExceptions()
          .until(() -> members.read("a", "secret"), "value"::equals);
      enableAuth(url(members.get("a")));
      members.stop("a");
      members.stop("b");

      members.start(members.config("c").v2(true)).subscribe();
      EtcdServer stale = members.get("c");
      String url = url(stale);
      CompletableFuture<?> inProcess =
          stale
              .client()
              .range(RangeRequest.newBuilder().setKey(SECRET).setSerializable(true).build())
              .toFuture();
      CompletableFuture<?> grpc = new TestClient(url).getSerializable("secret").toFuture();
      CompletableFuture<WatchResponse> watch =
          channel(url, "")
              .call(
                  "etcdserverpb.Watch/Watch",
                  WatchResponse.getDefaultInstance(),
                  Flux.just(request(WatchRequest.getDefaultInstance(), "secret")))
              .next()
              .toFuture();
      CompletableFuture<Integer> v2 = request(false, url + "/v2/keys/", "").toFuture();
      assertThat(status(false, url + "/livez", "")).isEqualTo(200);
      assertThat(status(false, url + "/metrics", "")).isEqualTo(200);
      assertThat(status(false, url + "/health", "")).isEqualTo(503);
      members.start("a");

      assertThat(inProcess).failsWithin(SOON).withThrowableThat().withMessageContaining(ANONYMOUS);
      assertThat(grpc).failsWithin(SOON).withThrowableThat().withMessageContaining(ANONYMOUS);
      assertThat(watch.join().getCancelReason()).contains(ANONYMOUS);
      assertThat(v2).succeedsWithin(SOON).isEqualTo(401);
    }
  }

  @Test
  @DisabledOnOs(value = OS.WINDOWS, disabledReason = "needs POSIX permissions")
  void otherUsersCanReadNothingInADataDirectory() throws IOException {
    Set<PosixFilePermission> shared = PosixFilePermissions.fromString("rwxr-xr-x");
    Path existing =
        Files.setPosixFilePermissions(Files.createDirectory(directory.resolve("a")), shared);
    try (Members members = new Members(directory, "a", "b").withLongElectionTimeout()) {
      members.start("a", "b");
      members.get("a").operations().defragment().block(SOON);
      Path snapshot = members.get("a").operations().snapshot().block(SOON);

      assertThat(Files.getPosixFilePermissions(existing)).isEqualTo(shared);
      try (Stream<Path> files = Files.walk(existing).skip(1)) {
        for (Path file :
            Stream.concat(files, Stream.of(snapshot, directory.resolve("b"))).toList()) {
          assertThat(PosixFilePermissions.toString(Files.getPosixFilePermissions(file)))
              .as("%s", file)
              .isEqualTo(Files.isDirectory(file) ? "rwx------" : "rw-------");
        }
      }
    }
  }

  /** Calls each method without credentials, as a user without permissions, and as root. */
  private static Map<String, List<String>> callAll(String url, List<Method<?, ?>> methods) {
    List<String> tokens = enableAuth(url);
    Map<String, List<String>> results = new LinkedHashMap<>();
    for (Method<?, ?> method : methods) {
      results.put(
          method.name(), tokens.stream().map(token -> call(channel(url, token), method)).toList());
    }
    return results;
  }

  private static List<Method<?, ?>> methods(EtcdServer server) {
    return ApiRoutes.forMember(server.host(), server.operations(), ApiSettings.DEFAULT)
        .methods()
        .stream()
        .sorted(Comparator.comparing(method -> method.name().endsWith("AuthDisable")))
        .toList();
  }

  /** Returns the reason of a refusal, or {@link #OK} for a response or any other error. */
  private static String call(GrpcChannel channel, Method<?, ?> method) {
    String name = method.name();
    Flux<Message> request =
        Flux.just(request(method.request(), name.substring(0, name.indexOf('/'))));
    Flux<String> reasons =
        name.equals("etcdserverpb.Watch/Watch")
            ? channel
                .call(name, WatchResponse.getDefaultInstance(), request)
                .map(WatchResponse::getCancelReason)
            : channel.call(name, EMPTY, request).map(response -> "");
    String reason =
        reasons
            .next()
            .onErrorResume(RefusedException.class, e -> Mono.justOrEmpty(e.getMessage()))
            .block(SOON);
    if (name.endsWith("Observe") && !"".equals(reason)) {
      return "refused";
    }
    return Stream.of(ANONYMOUS, DENIED)
        .filter(String.valueOf(reason)::contains)
        .findFirst()
        .orElse(OK);
  }

  /** Fills in the fields that a valid request needs. */
  private static Message request(Message empty, String name) {
    Message.Builder request = empty.toBuilder();
    for (FieldDescriptor field : empty.getDescriptorForType().getFields()) {
      switch (field.getName()) {
        case "key", "name", "role" ->
            request.setField(
                field,
                field.getType() == FieldDescriptor.Type.BYTES
                    ? ByteString.copyFromUtf8(name)
                    : name);
        case "peerURLs" -> request.addRepeatedField(field, "http://127.0.0.1:1");
        case "isLearner" -> request.setField(field, true);
        case "create_request", "leader", "request_put", "perm" ->
            request.setField(field, request(request.newBuilderForField(field).build(), name));
        case "success" ->
            request.addRepeatedField(
                field, request(request.newBuilderForField(field).build(), name));
        default -> {}
      }
    }
    return request.build();
  }

  /** Returns no token, that of a user without permissions, and that of root. */
  private static List<String> enableAuth(String url) {
    TestClient client = new TestClient(url);
    for (String user : List.of("root", "alice")) {
      client
          .call(
              "Auth/UserAdd",
              EMPTY,
              AuthUserAddRequest.newBuilder().setName(user).setPassword("p").build())
          .block(SOON);
    }
    client
        .call(
            "Auth/UserGrantRole",
            EMPTY,
            AuthUserGrantRoleRequest.newBuilder().setUser("root").setRole("root").build())
        .block(SOON);
    client.call("Auth/AuthEnable", EMPTY, EMPTY).block(SOON);
    return List.of("", token(client, "alice"), token(client, "root"));
  }

  private static String token(TestClient client, String user) {
    return client
        .call(
            "Auth/Authenticate",
            AuthenticateResponse.getDefaultInstance(),
            AuthenticateRequest.newBuilder().setName(user).setPassword("p").build())
        .blockOptional(SOON)
        .orElseThrow()
        .getToken();
  }

  private static GrpcChannel channel(String url, String token) {
    GrpcClient client = new GrpcClient(URI.create(url), null);
    return token.isEmpty() ? client : client.with("token", token);
  }

  private static int status(boolean post, String url, String token) {
    return request(post, url, token).blockOptional(SOON).orElseThrow();
  }

  private static Mono<Integer> request(boolean post, String url, String token) {
    return HttpClient.newConnection()
        .headers(headers -> headers.set(token.isEmpty() ? "X-None" : "Authorization", token))
        .request(post ? HttpMethod.POST : HttpMethod.GET)
        .uri(url)
        .send(Mono.just(Unpooled.EMPTY_BUFFER))
        .response((response, body) -> Mono.just(response.status().code()))
        .next();
  }

  private static String url(EtcdServer server) {
    return "http://127.0.0.1:" + server.clientAddresses().get(0).getPort();
  }
}
