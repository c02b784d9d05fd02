// Copyright 2026 The Raftwire Authors
// SPDX-License-Identifier: Apache-2.0
package io.raftwire.http.client;

import static java.nio.charset.StandardCharsets.UTF_8;
import static java.util.stream.Collectors.joining;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.awaitility.Awaitility.await;

import ch.qos.logback.classic.Level;
import ch.qos.logback.classic.Logger;
import ch.qos.logback.classic.spi.ILoggingEvent;
import ch.qos.logback.core.read.ListAppender;
import com.google.protobuf.ByteString;
import io.netty.pkitesting.CertificateBuilder;
import io.netty.pkitesting.X509Bundle;
import io.raftwire.MemberId;
import io.raftwire.PeerChannel;
import io.raftwire.PeerRecorder;
import io.raftwire.PeerUrl;
import io.raftwire.RaftwireException;
import io.raftwire.TransportRecorder;
import io.raftwire.group.ClientPort;
import io.raftwire.group.ClientRecorder;
import io.raftwire.group.GroupConnector;
import io.raftwire.group.GroupRequest;
import io.raftwire.group.GroupRequest.Head;
import io.raftwire.group.GroupRequest.Kind;
import io.raftwire.group.GroupResponse;
import io.raftwire.group.GroupResponse.Status;
import io.raftwire.group.GroupService;
import io.raftwire.group.QueryConsistency;
import io.raftwire.http.testkit.Member;
import io.raftwire.http.testkit.RawClient;
import io.raftwire.http.testkit.RawServer;
import io.raftwire.http.tls.PeerTls;
import io.raftwire.http.tls.SecretFile;
import io.raftwire.raft.client.Codec;
import io.raftwire.raft.client.Codecs;
import io.raftwire.raft.client.RaftClient;
import io.raftwire.testkit.GroupRequests;
import io.raftwire.testkit.Ports;
import java.io.EOFException;
import java.io.IOException;
import java.net.InetAddress;
import java.net.ServerSocket;
import java.net.Socket;
import java.net.SocketException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HexFormat;
import java.util.List;
import java.util.Map;
import java.util.Queue;
import java.util.Set;
import java.util.TreeMap;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.concurrent.atomic.AtomicReference;
import java.util.concurrent.locks.LockSupport;
import java.util.function.IntFunction;
import java.util.function.LongSupplier;
import java.util.stream.IntStream;
import org.bouncycastle.asn1.x509.GeneralName;
import org.bouncycastle.asn1.x509.GeneralNames;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;
import org.slf4j.LoggerFactory;
import reactor.core.Disposable;
import reactor.core.publisher.Flux;
import reactor.core.publisher.Mono;
import reactor.core.publisher.Sinks;
import reactor.test.StepVerifier;
import reactor.util.context.Context;

/** The client port and the connector over real sockets, with a fake service. */
@Timeout(120)
class GroupProtocolTest {

  private static final Duration WAIT = Duration.ofSeconds(60);
  private static final String ANY_PORT = "http://127.0.0.1:0";
  private static final String JSON = "Content-Type: application/json\r\n";
  private static final String FRAMES = "Content-Type: application/vnd.raftwire.frames.v2\r\n";
  private static final int MAX_BODY = 1 << 20;

  private final Queue<GroupRequest> seen = new ConcurrentLinkedQueue<>();
  private final Queue<String> principals = new ConcurrentLinkedQueue<>();
  private final List<Mono<Void>> closing = new ArrayList<>();
  private final Bytes served = new Bytes();
  private final Bytes dialled = new Bytes();
  private final RaftHttpConnector connector = RaftHttpConnector.builder().recorder(dialled).build();
  private final Logger reactor = (Logger) LoggerFactory.getLogger("reactor");
  private final ListAppender<ILoggingEvent> logged = new ListAppender<>();
  private volatile GroupService service =
      request -> Flux.just(GroupResponse.ok(GroupRequests.body(request)));
  private PeerUrl url;

  private static final class Bytes implements TransportRecorder, ClientRecorder, PeerRecorder {
    final Map<String, Long> sums = new ConcurrentHashMap<>();
    final Map<ClientPort.Resource, LongSupplier> used = new ConcurrentHashMap<>();

    @Override
    public void limit(ClientPort.Resource resource, LongSupplier use, long limit) {
      used.put(resource, use);
    }

    @Override
    public PeerRecorder peer(MemberId local, MemberId peer) {
      return this;
    }

    @Override
    public PeerRecorder unknownPeers(MemberId local) {
      return this;
    }

    @Override
    public void transferred(PeerChannel channel, Direction direction, long bytes) {
      sums.merge(channel + " " + direction, bytes, Long::sum);
    }
  }

  @BeforeEach
  void start() {
    logged.start();
    reactor.addAppender(logged);
    bind(RaftHttpClientPort.builder(ANY_PORT));
  }

  @AfterEach
  void stop() {
    connector.close().block(WAIT);
    Mono.when(closing).block(WAIT);
    await()
        .atMost(WAIT)
        .until(() -> served.used.values().stream().allMatch(use -> use.getAsLong() == 0));
    reactor.detachAppender(logged);
    assertThat(logged.list).noneMatch(event -> event.getLevel().isGreaterOrEqual(Level.WARN));
  }

  private void bind(RaftHttpClientPort.Builder port) {
    ClientPort.Services services =
        (principal, authorizer) ->
            request -> {
              seen.add(request);
              principals.add(principal);
              return service.exchange(request);
            };
    ClientPort.Context context =
        new ClientPort.Context(MemberId.of(1), services, served, served, MAX_BODY);
    ClientPort.Listener listener = port.build().bind(context).block(WAIT);
    closing.add(listener.close());
    url = listener.url();
  }

  private static GroupRequest request(Kind kind, String body) {
    return GroupRequests.of(kind, kind == Kind.PING ? 0 : 7, ByteString.copyFromUtf8(body));
  }

  private static GroupResponse ok(String body) {
    return GroupResponse.ok(ByteString.copyFromUtf8(body));
  }

  private GroupResponse call(GroupRequest request) {
    return connector.exchange(url, request).single().block(WAIT);
  }

  private static byte[] http(String line, String headers, String body) {
    return "%s HTTP/1.1\r\nHost: a\r\n%sContent-Length: %d\r\n\r\n%s"
        .formatted(line, headers, body.length(), body)
        .getBytes(UTF_8);
  }

  private RawClient.Response curl(String line, String headers, String body) throws IOException {
    try (RawClient client = RawClient.connect(url.port())) {
      return client.write(http(line, headers, body)).response();
    }
  }

  // ---- the wire format

  @Test
  void aCommandHasThisForm() throws IOException {
    service = any -> Flux.just(new GroupResponse(Status.OK, false, ok("3").body(), 42, 171, null));
    RawClient.Response response =
        curl(
            "POST /groups/7/commands",
            JSON
                + "Idempotency-Key: é+a%20b\r\nRaftwire-Session: ff 3 2 40 1\r\nRaftwire-Min-Index: 9\r\n"
                + "Raftwire-Cluster: c1\r\nRaftwire-Retried: true\r\nx-b3-traceid: 1\r\nCookie: c\r\n"
                + "Raftwire-Application-Version: 2\r\n"
                + ("baggage: " + "b".repeat(3000) + "\r\n"),
            "{}");

    assertThat(seen)
        .containsExactly(
            new GroupRequest.Command(
                new Head(7, 0xc1, true, Map.of("X-B3-TraceId", "1")),
                ByteString.copyFromUtf8("{}"),
                2,
                "é+a b",
                new GroupRequest.Session(255, 3, 2, 40, 1)));
    assertThat(response.status()).isEqualTo(200);
    assertThat(response.body()).isEqualTo("3");
    assertThat(response.headers())
        .containsEntry("content-type", "application/json")
        .containsEntry("raftwire-status", "OK")
        .containsEntry("raftwire-index", "42")
        .containsEntry("raftwire-leader", "ab");
  }

  @ParameterizedTest
  @CsvSource({
    "COMMAND_REJECTED,409",
    "QUERY_FAILED,500",
    "INVALID,400",
    "TOO_LARGE,413",
    "FORBIDDEN,403",
    "UNKNOWN_GROUP,404",
    "SESSION_EXPIRED,410",
    "REJECTED,409",
    "RESULT_UNAVAILABLE,410",
    "OVERLOADED,429",
    "TIMEOUT,504",
    "NO_LEADER,503",
    "NOT_RUNNING,503",
    "HOST_OVERLOADED,503",
    "REQUEST_ID_REUSED,422",
    "OUT_OF_ORDER,412"
  })
  void aFailureKeepsItsStatus(Status status, int code) throws IOException {
    for (boolean indeterminate : new boolean[] {false, true}) {
      GroupResponse failure = GroupResponse.failure(status, indeterminate, "né\n");
      service = any -> Flux.just(failure);
      assertThat(call(request(Kind.COMMAND, "c"))).isEqualTo(failure);
      assertThat(call(request(Kind.WATCH, "q"))).isEqualTo(failure);
      RawClient.Response response = curl("POST /groups/7/watch", JSON, "q");
      assertThat(response.status()).isEqualTo(code);
      assertThat(response.body()).isEqualTo("né\n\n");
      assertThat(response.headers())
          .containsEntry("raftwire-status", status.name())
          .containsEntry("raftwire-indeterminate", String.valueOf(indeterminate));
    }
  }

  @Test
  void everyFieldSurvivesTheConnector() throws IOException {
    GroupRequest.Command command =
        new GroupRequest.Command(
            new Head(-1, -2, true, Map.of("traceparent", "00-1", "X-B3-Sampled", "1")),
            ByteString.copyFrom(new byte[MAX_BODY]),
            2,
            " 100%+\r\n😀 ",
            new GroupRequest.Session(-5, 3, 2, 40, 2));
    GroupRequest query =
        new GroupRequest.Query(
            Head.of(7), ByteString.EMPTY, 0, new QueryConsistency.MaxAge(500), 9);
    assertThat(call(command)).isEqualTo(GroupResponse.ok(command.body()));
    assertThat(call(query)).isEqualTo(ok(""));
    assertThat(seen).containsExactly(command, query);

    service = any -> Flux.just(GroupResponse.ok(null));
    assertThat(call(query)).isEqualTo(GroupResponse.ok(null));
    assertThat(curl("POST /groups/7/queries", JSON, "q").status()).isEqualTo(204);

    GroupResponse.Cluster cluster =
        new GroupResponse.Cluster(-3, Map.of(MemberId.of(10), PeerUrl.parse("https://a:2379")));
    GroupResponse located = new GroupResponse(Status.OK, false, null, 5, -4, cluster);
    service = any -> Flux.just(located);
    assertThat(call(request(Kind.LOCATE, ""))).isEqualTo(located);
    assertThat(call(request(Kind.PING, ""))).isEqualTo(located);
    assertThat(curl("GET /", "", "").body()).isEqualTo("a https://a:2379\n");
    try (RawClient client = RawClient.connect(url.port())) {
      client.write(http("HEAD /", "", ""));
      assertThat(readUntil(client, "\r\n")).startsWith("HTTP/1.1 200");
    }
  }

  @Test
  void aSingleWatchIsLines() throws IOException {
    List<GroupResponse> all =
        List.of(ok("{\n}"), ok(""), GroupResponse.failure(Status.NO_LEADER, false, "a b"));
    service = any -> Flux.fromIterable(all);
    bind(RaftHttpClientPort.builder(ANY_PORT).timeout(Duration.ofHours(1)));

    assertThat(curl("POST /groups/7/watch", JSON, "q").body())
        .isEqualTo("{ }\n\nerror: NO_LEADER: a b\n");
    assertThat(connector.exchange(url, request(Kind.WATCH, "q")).collectList().block(WAIT))
        .isEqualTo(all);
  }

  @Test
  void bothEndsCountTheSameBytesOnTheClientChannel() throws IOException {
    call(request(Kind.COMMAND, "c"));
    await()
        .atMost(WAIT)
        .untilAsserted(
            () ->
                assertThat(served.sums)
                    .containsEntry("CLIENT SEND", dialled.sums.get("CLIENT RECEIVE"))
                    .containsEntry("CLIENT RECEIVE", dialled.sums.get("CLIENT SEND")));
    curl("GET /raft/probing", "", "");
    Mono.when(closing).block(WAIT);
    assertThat(served.sums).containsOnlyKeys("CLIENT SEND", "CLIENT RECEIVE");
  }

  // ---- hostile clients

  @ParameterizedTest
  @CsvSource({
    "POST /groups/7/commands, Content-Type: text/plain, 415",
    "POST /groups/7/commands, Content-Type: application/x-www-form-urlencoded, 415",
    "POST /groups/7/commands, Origin: http://site.test, 400",
    "POST /groups/7/commands, Idempotency-Key:, 400",
    "POST /groups/7/commands, Idempotency-Key: %ff, 400",
    "POST /groups/7/commands, Idempotency-Key: 1%, 400",
    "POST /groups/7/commands, Raftwire-Session: 1 2 3, 400",
    "POST /groups/7/commands, Raftwire-Session: 1 2 3 x, 400",
    "POST /groups/7/commands, Raftwire-Session: 1 2 3 4 5 6, 400",
    "POST /groups/7/queries, Raftwire-Min-Index: x, 400",
    "POST /groups/7/commands, Raftwire-Cluster: -1, 400",
    "POST /groups/99999999999999999999/commands, a: b, 400",
    "POST /groups/x/commands, a: b, 404",
    "POST /groups/7/queries?consistancy=stale, a: b, 404",
    "POST /groups/7/watch?consistency=stale, a: b, 404",
    "GET /groups/7/commands, a: b, 405",
    "OPTIONS /groups/7/commands, a: b, 405",
    "POST /raft, a: b, 404",
    "GET /raft/probing, a: b, 404",
    "GET /raftwire/report, a: b, 404",
    "POST /raftwire/control, a: b, 404",
    "POST /raftwire/groups/v2/exchange, a: b, 404",
    "POST /exchange, a: b, 415",
  })
  void anInvalidRequestDoesNotReachTheService(String line, String header, int code)
      throws IOException {
    assertThat(curl(line, header + "\r\n" + JSON, "{}").status()).isEqualTo(code);
    assertThat(seen).isEmpty();
  }

  @Test
  void anOversizedCommandFailsDefinitely() {
    GroupResponse response = call(request(Kind.COMMAND, "x".repeat(16 * MAX_BODY)));
    assertThat(response.status()).isEqualTo(Status.TOO_LARGE);
    assertThat(response.indeterminate()).isFalse();
    assertThat(response.message()).contains("at most " + MAX_BODY);
    assertThat(seen).isEmpty();
  }

  @Test
  void aStalledOrTruncatedRequestIsClosedAndNotServed() throws IOException {
    bind(RaftHttpClientPort.builder(ANY_PORT).timeout(Duration.ofMillis(50)));
    byte[] whole = http("POST /groups/7/commands", JSON, "12345");
    for (int missing : new int[] {2, 20}) {
      for (boolean truncated : new boolean[] {false, true}) {
        try (RawClient client = RawClient.connect(url.port())) {
          client.write(new String(whole, 0, whole.length - missing, UTF_8).getBytes(UTF_8));
          if (truncated) {
            client.end();
          }
          StringBuilder refusal = new StringBuilder();
          try {
            for (int next; (next = client.read()) >= 0; ) {
              refusal.append((char) next);
            }
          } catch (SocketException e) {
            // A reset closes the connection too.
          }
          if (!truncated && missing == 2) {
            // After that status, the sender would not try again.
            assertThat(refusal).doesNotContain("INVALID");
          }
        }
      }
    }
    assertThat(seen).isEmpty();
  }

  @Test
  @Tag("long")
  void aWatchThatIsNotReadStopsRequestingValuesAndIsClosed() throws IOException {
    bind(RaftHttpClientPort.builder(ANY_PORT).timeout(Duration.ofSeconds(1)));
    AtomicInteger values = new AtomicInteger();
    CompletableFuture<Integer> cancelled = new CompletableFuture<>();
    GroupResponse large = ok("x".repeat(MAX_BODY));
    service =
        any ->
            Mono.just(large)
                .repeat()
                .doOnNext(one -> values.incrementAndGet())
                .doOnCancel(() -> cancelled.complete(values.get()));
    try (RawClient client = RawClient.connect(url.port())) {
      client.write(http("POST /groups/7/watch", JSON, "q"));
      assertThat(cancelled.join()).isLessThan(64);
    }
  }

  private RaftHttpConnector connector(RaftHttpConnector.Builder builder) {
    RaftHttpConnector built = builder.build();
    closing.add(0, built.close());
    return built;
  }

  private RaftHttpConnector connectorOf(String principal) {
    return connector(RaftHttpConnector.builder().authorization(() -> principal));
  }

  private static RaftHttpClientPort.Builder named() {
    return RaftHttpClientPort.builder(ANY_PORT).authenticator((certificate, token) -> token);
  }

  /** Starts a watch that stays open, and returns the status of its first response. */
  private Status watch(GroupConnector through) {
    CompletableFuture<Status> first = new CompletableFuture<>();
    through
        .exchange(url, request(Kind.WATCH, "q"))
        .onErrorComplete()
        .subscribe(one -> first.complete(one.status()));
    return first.join();
  }

  @Test
  void onePrincipalLeavesWatchesToTheOthers() {
    bind(named().maxWatches(8));
    service = any -> Flux.just(ok("v")).concatWith(Mono.never());
    List<Status> outcomes = new ArrayList<>();
    for (int i = 0; i < 7; i++) {
      outcomes.add(watch(connectorOf("eve")));
    }

    assertThat(outcomes.subList(0, 6)).containsOnly(Status.OK);
    assertThat(outcomes.get(6)).isEqualTo(Status.HOST_OVERLOADED);
    assertThat(watch(connectorOf("alice"))).isEqualTo(Status.OK);
    assertThat(served.used.get(ClientPort.Resource.WATCHES).getAsLong()).isEqualTo(7);
  }

  @Test
  void aPrincipalGetsNoFurtherWatchesOnConnectionsThatBeganAnonymously() {
    bind(named().maxWatches(8).authenticator((certificate, token) -> token == null ? "" : token));
    service = any -> Flux.just(ok("v")).concatWith(Mono.never());
    List<Status> outcomes = new ArrayList<>();
    for (int i = 0; i < 7; i++) {
      AtomicReference<String> token = new AtomicReference<>();
      GroupConnector late = connector(RaftHttpConnector.builder().authorization(token::get));
      late.exchange(url, request(Kind.PING, "")).blockFirst(WAIT);
      token.set("eve");
      outcomes.add(watch(late));
    }

    assertThat(outcomes.subList(0, 6)).containsOnly(Status.OK);
    assertThat(outcomes.get(6)).isEqualTo(Status.HOST_OVERLOADED);
  }

  // A load balancer in HTTP mode passes the requests of several clients over one connection.
  @Test
  void aConnectionDoesNotCountForAPrincipalOnceAnotherOneUsesIt() throws IOException {
    bind(named().maxConnections(2).timeout(Duration.ofHours(1)));
    LongSupplier counted = served.used.get(ClientPort.Resource.CONNECTIONS);
    byte[] ofAlice = http("POST /groups/7/queries", JSON + "Authorization: alice\r\n", "q");
    byte[] ofEve = http("POST /groups/7/queries", JSON + "Authorization: eve\r\n", "denied");
    service =
        request ->
            Flux.just(
                GroupRequests.body(request).toStringUtf8().equals("denied")
                    ? GroupResponse.failure(Status.FORBIDDEN, false, "denied")
                    : ok("v"));
    try (RawClient shared = RawClient.connect(url.port())) {
      for (byte[] other :
          List.of(
              ofEve,
              http("POST /groups/7/queries", JSON, ""),
              http("GET /", "", ""),
              http("GET /unknown", "", ""))) {
        assertThat(shared.write(ofAlice).response().status()).isEqualTo(200);
        await().atMost(WAIT).until(() -> counted.getAsLong() == 1);

        shared.write(other).response();
        assertThat(counted.getAsLong()).isZero();
      }

      // It is the longest idle one of three connections without an authorized request.
      try (RawClient second = RawClient.connect(url.port())) {
        // The server notes an activity after the client has seen it.
        for (int i = 0; i < 3; i++) {
          assertThat(second.write(ofEve).response().status()).isEqualTo(403);
        }
        assertThat(
                curl("POST /groups/7/queries", JSON + "Authorization: eve\r\n", "denied").status())
            .isEqualTo(403);
        assertThat(shared.isClosed()).isTrue();
      }
    }
  }

  @Test
  void aFullPortRefusesNewConnectionsAndKeepsTheAuthorizedOnes() throws IOException {
    bind(RaftHttpClientPort.builder(ANY_PORT).maxConnections(2).timeout(Duration.ofHours(1)));
    GroupConnector second = connector(RaftHttpConnector.builder());
    GroupRequest command = request(Kind.COMMAND, "c");
    assertThat(call(command).isOk()).isTrue();
    assertThat(second.exchange(url, command).blockLast(WAIT).isOk()).isTrue();
    await()
        .atMost(WAIT)
        .until(() -> served.used.get(ClientPort.Resource.CONNECTIONS).getAsLong() == 2);

    GroupResponse refused =
        connector(RaftHttpConnector.builder()).exchange(url, command).blockLast(WAIT);
    assertThat(refused.status()).isEqualTo(Status.HOST_OVERLOADED);
    assertThat(refused.indeterminate()).isFalse();
    assertThat(curl("POST /groups/7/commands", JSON, "c").status()).isEqualTo(503);
    assertThat(curl("GET /", "", "").status()).isEqualTo(200);
    assertThat(call(command).isOk()).isTrue();
  }

  @Test
  void onePrincipalLeavesMemoryToTheOthersAndACancellationReturnsIt() {
    bind(named().memoryBytes(MAX_BODY));
    service = r -> r.group() == 7 ? Flux.never() : Flux.just(ok("v"));
    GroupConnector eve = connectorOf("eve");
    String large = "x".repeat(MAX_BODY / 10);
    CompletableFuture<GroupResponse> refused = new CompletableFuture<>();
    Disposable pending =
        Flux.range(0, 20)
            .flatMap(i -> eve.exchange(url, request(Kind.QUERY, large)))
            .subscribe(refused::complete);
    GroupRequest other = GroupRequests.of(Kind.QUERY, 8, ByteString.copyFromUtf8(large));

    assertThat(refused.join().status()).isEqualTo(Status.HOST_OVERLOADED);
    assertThat(connectorOf("alice").exchange(url, other).blockLast(WAIT)).isEqualTo(ok("v"));
    pending.dispose();
    await().atMost(WAIT).until(() -> served.used.get(ClientPort.Resource.BYTES).getAsLong() == 0);
  }

  @Test
  void pipelinedRequestsTakeNoMemoryFromThePrincipals() throws IOException {
    bind(RaftHttpClientPort.builder(ANY_PORT).timeout(Duration.ofHours(1)));
    service = any -> Flux.never();
    String first = "POST /groups/7/commands HTTP/1.1\r\nHost: a\r\nContent-Length: 1\r\n";
    String padded = "GET / HTTP/1.1\r\nHost: a\r\n" + "a:\r\n".repeat(98) + "\r\n";
    try (RawClient client = RawClient.connect(url.port())) {
      client.write((first + JSON + "\r\n1" + padded.repeat(2)).getBytes(UTF_8));

      assertThat(client.isClosed()).isTrue();
    }
  }

  @Test
  void aClientMayAlwaysHaveOneRequestWaiting() throws IOException {
    Sinks.Many<GroupResponse> responses = Sinks.many().replay().all();
    service = any -> responses.asFlux().skip(seen.size() - 1L).take(1);
    String head = "POST /groups/7/commands HTTP/1.1\r\nHost: a\r\nContent-Length: 1\r\n";
    byte[] command = (head + JSON + "\r\n1").getBytes(UTF_8);
    try (RawClient client = RawClient.connect(url.port())) {
      client.write(command).write(command);
      for (int i = 0; i < 100; i++) {
        client.write(command);
        responses.tryEmitNext(ok("v"));
        assertThat(client.response().status()).isEqualTo(200);
      }
    }
  }

  @Test
  void aFrameIsChargedOnlyAsItArrives() throws IOException {
    bind(RaftHttpClientPort.builder(ANY_PORT).memoryBytes(MAX_BODY).timeout(Duration.ofHours(1)));
    try (RawClient client = RawClient.connect(url.port())) {
      client.write(
          ("POST /exchange HTTP/1.1\r\nHost: a\r\n" + FRAMES + "Content-Length: 9999999\r\n\r\n")
              .getBytes(UTF_8));
      client
          .write(HexFormat.of().parseHex("000f0000" + "13" + "0000000000000001"))
          .write(new byte[20_000]);
      await().atMost(WAIT).until(() -> served.used.get(ClientPort.Resource.BYTES).getAsLong() > 0);

      assertThat(call(request(Kind.QUERY, "x".repeat(MAX_BODY / 4))).isOk()).isTrue();
    }
  }

  @Test
  void oneExchangeCannotOpenSessionsAtAnyRate() {
    Flux<Status> statuses =
        Flux.range(1, 1000)
            .map(
                id ->
                    GroupRequests.command(7, ByteString.copyFromUtf8("c"))
                        .withSession(new GroupRequest.Session(id, 1, 1, 0)))
            .flatMap(command -> connector.exchange(url, command), 1000)
            .map(GroupResponse::status);

    assertThat(statuses.distinct().collectList().block(WAIT))
        .containsOnly(Status.OK, Status.HOST_OVERLOADED);
  }

  @Test
  void aFloodInSmallChunksIsReadSlowly() throws IOException {
    long work = Duration.ofMillis(4).toNanos();
    Queue<Long> servedAt = new ConcurrentLinkedQueue<>();
    service =
        any -> {
          long start = System.nanoTime();
          while (System.nanoTime() - start < work) {
            // BlockHound reports even onSpinWait on an event loop.
          }
          servedAt.add(start);
          return Flux.just(GroupResponse.failure(Status.FORBIDDEN, false, "denied"));
        };
    String keepalive = "640d0a" + "00".repeat(13) + "0d0a";
    IntFunction<String> query =
        id -> "32610d0a" + "0000001d" + "13" + "%016x".formatted(id) + "00".repeat(29) + "0d0a";
    String queries = IntStream.range(0, 5).mapToObj(query).collect(joining());
    String head = "POST /exchange HTTP/1.1\r\nHost: a\r\nTransfer-Encoding: chunked\r\n" + FRAMES;
    try (RawClient client = RawClient.connect(url.port())) {
      readUntil(client.write((head + "\r\n").getBytes(UTF_8)), "\r\n\r\n");
      // Each frame is a chunk of its own, and all of them fit into one read.
      client.write(HexFormat.of().parseHex(keepalive.repeat(32) + queries));
      await().pollInterval(Duration.ofMillis(1)).atMost(WAIT).until(() -> servedAt.size() == 5);
      client.write(HexFormat.of().parseHex(query.apply(5)));
      await().atMost(WAIT).until(() -> servedAt.size() == 6);
    }

    // The first 32 frames are free, and the rest is nine times as long as the work on the others.
    List<Long> times = List.copyOf(servedAt);
    assertThat(times.get(5) - times.get(0)).isGreaterThan(9 * 5 * work);
  }

  @Test
  void withoutDuplexTheResponseBeginsAfterTheRequest() throws IOException {
    CompletableFuture<Boolean> subscribed = new CompletableFuture<>();
    service = any -> Flux.just(ok("r")).doOnComplete(() -> subscribed.complete(true));
    String head =
        "POST /exchange HTTP/1.1\r\nHost: a\r\nRaftwire-Duplex: false\r\n"
            + FRAMES
            + "Content-Length: 55\r\n\r\n";
    try (RawClient client = RawClient.connect(url.port())) {
      client.write(head.getBytes(UTF_8));
      client.write(
          HexFormat.of().parseHex("0000001d" + "13" + "0000000000000001" + "00".repeat(29)));
      assertThat(subscribed.join()).isTrue();
      assertThat(served.sums).doesNotContainKey("CLIENT SEND");

      assertThat(client.write(new byte[13]).response().body()).endsWith("r");
    }
  }

  @Test
  @Tag("long")
  void withoutDuplexKeepalivesDoNotHoldARequestForEver() {
    bind(RaftHttpClientPort.builder(ANY_PORT).timeout(Duration.ofSeconds(1)));
    String head =
        "POST /exchange HTTP/1.1\r\nHost: a\r\nRaftwire-Duplex: false\r\n"
            + FRAMES
            + "Transfer-Encoding: chunked\r\n\r\n";
    byte[] request = HexFormat.of().parseHex("0000001d13" + "0000000000000001" + "00".repeat(29));
    long deadline = System.nanoTime() + WAIT.toNanos();

    assertThatThrownBy(
            () -> {
              try (RawClient client = RawClient.connect(url.port())) {
                client.write(head.getBytes(UTF_8)).chunk(request);
                await().atMost(WAIT).until(() -> !seen.isEmpty());
                while (System.nanoTime() - deadline < 0) {
                  client.chunk(new byte[13]);
                  LockSupport.parkNanos(100_000_000);
                }
              }
            })
        .isInstanceOf(IOException.class);
  }

  @Test
  void theUnreadRefusalsOfAllConnectionsHaveOneLimit() throws IOException {
    bind(RaftHttpClientPort.builder(ANY_PORT).memoryBytes(100_000).timeout(Duration.ofHours(1)));
    service = any -> Flux.never();
    String head =
        "POST /exchange HTTP/1.1\r\nHost: a\r\nRaftwire-Duplex: false\r\n"
            + FRAMES
            + "Transfer-Encoding: chunked\r\n\r\n";
    StringBuilder queries = new StringBuilder();
    for (int id = 1; id <= 250; id++) {
      queries.append("0000001d13%016x%s".formatted(id, "00".repeat(29)));
    }

    // Each connection stays below its own limit of refusals.
    List<RawClient> clients = new ArrayList<>();
    try {
      for (int i = 0; i < 8; i++) {
        clients.add(RawClient.connect(url.port()).patience(1));
        clients.get(i).write(head.getBytes(UTF_8)).chunk(HexFormat.of().parseHex(queries));
      }
      await()
          .atMost(WAIT)
          .until(
              () -> {
                int open = 0;
                for (RawClient client : clients) {
                  open += client.isClosed() ? 0 : 1;
                }
                return open <= 4;
              });
    } finally {
      for (RawClient client : clients) {
        client.close();
      }
    }
  }

  @Test
  void aResultBeyondTheBudgetIsAFinalRefusal() {
    bind(RaftHttpClientPort.builder(ANY_PORT).memoryBytes(100_000));
    service = any -> Flux.just(ok("x".repeat(200_000)));

    assertThat(call(request(Kind.COMMAND, "c")))
        .extracting(GroupResponse::status, GroupResponse::indeterminate)
        .containsExactly(Status.RESULT_UNAVAILABLE, true);
    assertThat(call(request(Kind.QUERY, "q")))
        .extracting(GroupResponse::status, GroupResponse::indeterminate)
        .containsExactly(Status.OVERLOADED, false);
  }

  // The authorizer does not see a ping, so any client could otherwise fill the heap with them.
  @Test
  void theHostsInAResponseCountTowardsTheBudget() {
    bind(RaftHttpClientPort.builder(ANY_PORT).memoryBytes(100_000));
    Map<MemberId, PeerUrl> hosts = new TreeMap<>();
    for (int id = 1; id <= 1000; id++) {
      hosts.put(MemberId.of(id), PeerUrl.parse("http://host-" + id + ":2379"));
    }
    GroupResponse.Cluster cluster = new GroupResponse.Cluster(1, hosts);
    service = any -> Flux.just(new GroupResponse(Status.OK, false, null, 0, 0, cluster));

    assertThat(call(request(Kind.PING, "")).status()).isEqualTo(Status.OVERLOADED);
  }

  // ---- the exchange

  @Test
  @Tag("long")
  void responsesComeInAnyOrderOnOneConnectionAndPendingRequestsAreBounded() {
    Sinks.One<GroupResponse> release = Sinks.one();
    service = r -> r.kind() == Kind.COMMAND ? release.asMono().flux() : Flux.just(ok("v"));
    CompletableFuture<Long> succeeded =
        Flux.range(0, 8192)
            .flatMap(i -> connector.exchange(url, request(Kind.COMMAND, "c")), 8192)
            .filter(GroupResponse::isOk)
            .count()
            .toFuture();
    await().atMost(WAIT).until(() -> seen.size() == 8192);

    GroupResponse refused = call(request(Kind.COMMAND, "c"));
    assertThat(refused.status()).isEqualTo(Status.OVERLOADED);
    assertThat(refused.indeterminate()).isFalse();
    assertThat(call(request(Kind.PING, "")).isOk()).isTrue();
    assertThat(connector.exchange(url, request(Kind.WATCH, "q")).blockFirst(WAIT))
        .isEqualTo(ok("v"));
    assertThat(call(GroupRequests.of(Kind.QUERY, 8, ByteString.EMPTY))).isEqualTo(ok("v"));
    release.tryEmitValue(ok("done"));
    assertThat(succeeded.join()).isEqualTo(8192);
    assertThat(served.used.get(ClientPort.Resource.CONNECTIONS).getAsLong()).isEqualTo(1);
  }

  @Test
  void theDemandOfAWatchReachesTheServiceAndAStalledOneDelaysNothing() {
    AtomicInteger values = new AtomicInteger();
    service =
        r ->
            r.kind() == Kind.WATCH
                ? Flux.generate(sink -> sink.next(ok("v" + values.incrementAndGet())))
                : Flux.just(ok("r"));

    StepVerifier.create(connector.exchange(url, request(Kind.WATCH, "q")), 2)
        .expectNext(ok("v1"), ok("v2"))
        .then(() -> connector.exchange(url, request(Kind.QUERY, "q")).repeat(20).blockLast(WAIT))
        .then(() -> assertThat(values).hasValue(2))
        .thenRequest(1)
        .expectNext(ok("v3"))
        .thenCancel()
        .verify(WAIT);
  }

  @Test
  void aMalformedRequestFailsAloneAndAMalformedFrameClosesTheExchange() throws IOException {
    String head = "POST /exchange HTTP/1.1\r\nHost: a\r\n" + FRAMES + "Content-Length: 999\r\n\r\n";
    try (RawClient client = RawClient.connect(url.port())) {
      client.write(head.getBytes(UTF_8));
      client.write(HexFormat.of().parseHex("00000001" + "13" + "0000000000000001" + "00"));
      readUntil(client, "request: truncated");
      client.write(HexFormat.of().parseHex("00000000" + "63" + "0000000000000002"));
      assertThatThrownBy(() -> readUntil(client, "0\r\n\r\n")).isInstanceOf(IOException.class);
    }
    assertThat(seen).isEmpty();
  }

  @Test
  @Tag("long")
  void anExchangeWithoutKeepalivesIsClosed() throws IOException {
    // The port waits for the request for twice this time.
    bind(RaftHttpClientPort.builder(ANY_PORT).timeout(Member.MAX_DELAY.dividedBy(2)));
    String head = "POST /exchange HTTP/1.1\r\nHost: a\r\n" + FRAMES + "Content-Length: 999\r\n\r\n";
    try (RawClient client = RawClient.connect(url.port())) {
      client.write(head.getBytes(UTF_8));
      assertThat(readUntil(client, "\r\nd\r\n" + "\0".repeat(13))).startsWith("HTTP/1.1 200");
      assertThatThrownBy(() -> readUntil(client, "0\r\n\r\n")).isInstanceOf(EOFException.class);
    }
  }

  private static String readUntil(RawClient client, String end) throws IOException {
    StringBuilder received = new StringBuilder();
    while (!received.toString().endsWith(end)) {
      int next = client.read();
      if (next < 0) {
        throw new EOFException(received.toString());
      }
      received.append((char) next);
    }
    return received.toString();
  }

  @Test
  void withoutDuplexEachRequestIsAPostOfItsOwn() {
    GroupConnector single = connector(RaftHttpConnector.builder().duplex(false));
    GroupRequest large = request(Kind.COMMAND, "x".repeat(MAX_BODY));
    assertThat(single.exchange(url, large).repeat(2).collectList().block(WAIT))
        .hasSize(3)
        .containsOnly(GroupResponse.ok(GroupRequests.body(large)));

    CompletableFuture<Boolean> cancelled = new CompletableFuture<>();
    service =
        any ->
            Flux.just(ok("1"), ok("2"))
                .concatWith(Mono.never())
                .doOnCancel(() -> cancelled.complete(true));
    assertThat(single.exchange(url, request(Kind.WATCH, "q")).take(2).collectList().block(WAIT))
        .containsExactly(ok("1"), ok("2"));
    assertThat(cancelled.join()).isTrue();
  }

  @Test
  @Tag("long")
  void withoutDuplexOnlySoManyRequestsWaitForAConnection() {
    GroupConnector single = connector(RaftHttpConnector.builder().duplex(false));
    service = any -> Flux.never();

    // Each group stays below its own limit.
    GroupResponse first =
        Flux.range(0, 12_000)
            .flatMap(
                i ->
                    single
                        .exchange(url, GroupRequests.of(Kind.QUERY, i % 2, ByteString.EMPTY))
                        .onErrorComplete(),
                Integer.MAX_VALUE)
            .filter(response -> response.message().contains("8192"))
            .blockFirst(WAIT);

    assertThat(first.status()).isEqualTo(Status.NOT_RUNNING);
    assertThat(first.indeterminate()).isFalse();
  }

  @Test
  void aCancellationReachesTheService() {
    for (Kind kind : List.of(Kind.COMMAND, Kind.WATCH)) {
      CompletableFuture<Boolean> subscribed = new CompletableFuture<>();
      CompletableFuture<Boolean> cancelled = new CompletableFuture<>();
      service =
          any ->
              Flux.<GroupResponse>never()
                  .doOnRequest(n -> subscribed.complete(true))
                  .doOnCancel(() -> cancelled.complete(true));
      Disposable pending = connector.exchange(url, request(kind, "c")).subscribe();
      assertThat(subscribed.join()).isTrue();
      pending.dispose();
      assertThat(cancelled.join()).isTrue();
    }
  }

  @Test
  void closingFailsThePendingRequestsAndRefusesLaterOnes() {
    service = any -> Flux.never();
    CompletableFuture<GroupResponse> pending =
        connector.exchange(url, request(Kind.COMMAND, "c")).next().toFuture();
    await().atMost(WAIT).until(() -> !seen.isEmpty());
    connector.close().block(WAIT);
    assertThatThrownBy(pending::join).hasCauseInstanceOf(RaftwireException.class);
    assertThat(call(request(Kind.COMMAND, "c")).status()).isEqualTo(Status.NOT_RUNNING);
  }

  @Test
  void aRequestThatWasNotSentFailsDefinitely() {
    url = PeerUrl.parse(Ports.freeUrl());
    GroupResponse response = call(request(Kind.COMMAND, "c"));
    assertThat(response.status()).isEqualTo(Status.NOT_RUNNING);
    assertThat(response.indeterminate()).isFalse();
  }

  @ParameterizedTest
  @CsvSource({
    "502 Bad Gateway|Content-Length: 0||, COMMAND, NOT_RUNNING",
    "200 OK|Content-Length: 1||r, COMMAND, NOT_RUNNING",
    "200 OK|Raftwire-Status: OK|Content-Length: 1||r, COMMAND, NOT_RUNNING",
    "400 Bad Request|Raftwire-Status: INVALID|Content-Length: 0||, COMMAND, NOT_RUNNING",
    "403 Forbidden|Content-Length: 0||, COMMAND, NOT_RUNNING",
    "403 Forbidden|Content-Length: 0||, PING, FORBIDDEN",
  })
  void aForeignResponseIsDefiniteBecauseNoFrameWasSent(String response, Kind kind, Status status)
      throws IOException {
    respondWith(
        "HTTP/1.1 " + response.replace("|", "\r\n"),
        () ->
            assertThat(call(request(kind, "")))
                .extracting(GroupResponse::status, GroupResponse::indeterminate)
                .containsExactly(status, false));
  }

  @Test
  void withoutDuplexTheErrorOfAProxyLeavesTheOutcomeUnknown() throws IOException {
    try (RawServer server = RawServer.start((request, reply) -> reply.send(502, "", ""))) {
      GroupConnector single = connector(RaftHttpConnector.builder().duplex(false));
      StepVerifier.create(single.exchange(PeerUrl.parse(server.url()), request(Kind.COMMAND, "c")))
          .expectError(RaftwireException.class)
          .verify(WAIT);
    }
  }

  @Test
  @Tag("long")
  void aSilentExchangeFailsItsRequests() throws IOException {
    respondWith(
        "HTTP/1.1 200 OK\r\n" + FRAMES + "Transfer-Encoding: chunked\r\n\r\n",
        () ->
            assertThatThrownBy(() -> call(request(Kind.WATCH, "q")))
                .hasMessageContaining("no response or keepalive"));
  }

  @Test
  @Tag("long")
  void behindAProxyThatBuffersTheFailureNamesTheSetting() throws IOException {
    respondWith(
        "", () -> assertThat(call(request(Kind.COMMAND, "c")).message()).contains("duplex(false)"));
  }

  /** Runs a check against a server that responds to the first byte, and then stays silent. */
  private void respondWith(String response, Runnable check) throws IOException {
    try (ServerSocket server = new ServerSocket(0, 1, InetAddress.getLoopbackAddress())) {
      url = PeerUrl.parse("http://127.0.0.1:" + server.getLocalPort());
      CompletableFuture<Void> checked =
          CompletableFuture.runAsync(check, task -> new Thread(task).start());
      try (Socket socket = server.accept()) {
        assertThat(socket.getInputStream().read()).isEqualTo('P');
        socket.getOutputStream().write(response.getBytes(UTF_8));
        checked.join();
      }
    }
  }

  @Test
  @Tag("long")
  void aQuietWatchHasKeepalives() throws IOException {
    // The port waits for the request for twice this time.
    bind(RaftHttpClientPort.builder(ANY_PORT).timeout(Member.MAX_DELAY.dividedBy(2)));
    service = any -> Flux.just(ok("v")).concatWith(Mono.never());
    try (RawClient client = RawClient.connect(url.port())) {
      client.write(http("POST /groups/7/watch", JSON, "q"));
      StringBuilder received = new StringBuilder();
      while (!received.toString().endsWith("2\r\nv\n\r\n" + "1\r\n\n\r\n".repeat(3))) {
        int next = client.read();
        assertThat(next).isNotNegative();
        received.append((char) next);
      }
    }
  }

  // ---- the max age

  @Test
  void atItsMaxAgeAnExchangeFinishesItsCommandsAndReturnsItsWatches() {
    bind(RaftHttpClientPort.builder(ANY_PORT).timeout(Duration.ofHours(1)).maxAge(Duration.ZERO));
    Sinks.One<GroupResponse> release = Sinks.one();
    service = r -> r.kind() == Kind.COMMAND ? release.asMono().flux() : Flux.never();
    CompletableFuture<GroupResponse> command =
        connector.exchange(url, request(Kind.COMMAND, "c")).next().toFuture();

    assertThat(call(request(Kind.WATCH, "q")).status()).isEqualTo(Status.NOT_RUNNING);

    release.tryEmitValue(ok("done"));
    assertThat(command.join()).isEqualTo(ok("done"));
    await()
        .atMost(WAIT)
        .until(() -> served.used.get(ClientPort.Resource.CONNECTIONS).getAsLong() == 0);
  }

  @Test
  void atTheMaxAgeASingleRequestIsTheLastOneAndAWatchWithCredentialsMustBeResumed()
      throws IOException {
    bind(RaftHttpClientPort.builder(ANY_PORT).timeout(Duration.ofHours(1)).maxAge(Duration.ZERO));
    assertThat(curl("POST /groups/7/queries", JSON, "q").headers())
        .containsEntry("connection", "close");

    service = any -> Flux.never();
    assertThat(curl("POST /groups/7/watch", JSON + "Authorization: a\r\n", "q").body())
        .contains("resume the watch");
  }

  @Test
  @Tag("long")
  void anExchangeThatIgnoresItsMaxAgeIsClosed() {
    bind(
        RaftHttpClientPort.builder(ANY_PORT).timeout(Duration.ofMillis(250)).maxAge(Duration.ZERO));
    service = any -> Flux.never();

    StepVerifier.create(
            connector
                .exchange(url, request(Kind.COMMAND, "c"))
                // After a delay of the test, the port may close the connection before the request.
                .filter(response -> response.status() != Status.NOT_RUNNING)
                .repeat())
        .expectError(RaftwireException.class)
        .verify(WAIT);
  }

  // ---- a busy link

  @ParameterizedTest
  @ValueSource(booleans = {true, false})
  void aCommandThatWouldWaitTooLongForTheLinkIsNotSent(boolean duplex) {
    bind(RaftHttpClientPort.builder(ANY_PORT).timeout(Duration.ofHours(1)));
    GroupConnector through = connector(RaftHttpConnector.builder().duplex(duplex));
    service = any -> Flux.just(ok(""));
    GroupRequest large = request(Kind.COMMAND, "x".repeat(MAX_BODY));
    Flux<Status> burst =
        Flux.range(0, 8).flatMap(i -> through.exchange(url, large)).map(GroupResponse::status);

    assertThat(
            burst.contextWrite(Context.of(GroupConnector.MAX_WAIT, WAIT)).collectList().block(WAIT))
        .containsOnly(Status.OK);
    // If this thread is slow, the link may carry each command before the next one is added.
    List<Status> statuses =
        Mono.fromRunnable(seen::clear)
            .then(burst.collectList())
            .repeat()
            .filter(all -> all.contains(Status.OVERLOADED))
            .contextWrite(Context.of(GroupConnector.MAX_WAIT, Duration.ZERO))
            .next()
            .block(WAIT);

    assertThat(statuses)
        .containsOnly(Status.OK, Status.OVERLOADED)
        .filteredOn(Status.OK::equals)
        .hasSameSizeAs(seen);
  }

  // ---- TLS and the authenticator

  @Test
  void eachFrameIsAuthenticatedAndAnExceptionDeniesIt() throws IOException {
    bind(
        RaftHttpClientPort.builder(ANY_PORT)
            .authenticator(
                (certificate, token) -> token.startsWith("Bearer ") ? token.substring(7) : null));
    AtomicReference<String> token = new AtomicReference<>("Bearer alice");
    GroupConnector known = connector(RaftHttpConnector.builder().authorization(token::get));

    for (Kind kind : List.of(Kind.COMMAND, Kind.QUERY, Kind.WATCH)) {
      // The whole exchange is refused. Another host may accept the request.
      assertThat(call(request(kind, "c")).status()).isEqualTo(Status.NOT_RUNNING);
    }
    assertThat(call(request(Kind.PING, "")).status()).isEqualTo(Status.FORBIDDEN);
    assertThat(curl("POST /groups/7/queries", JSON + "Authorization: x\r\n", "q").status())
        .isEqualTo(401);
    assertThat(seen).isEmpty();
    List<Status> statuses = new ArrayList<>();
    for (String next : List.of("Bearer alice", "expired", "Bearer bob")) {
      token.set(next);
      statuses.add(known.exchange(url, request(Kind.COMMAND, "c")).blockLast(WAIT).status());
    }
    assertThat(statuses).containsExactly(Status.OK, Status.FORBIDDEN, Status.OK);
    assertThat(principals).containsExactly("alice", "bob");
  }

  @Test
  void aClientMovesOnWhenItsHostBeginsToDenyItsConnections() {
    Set<String> denying = ConcurrentHashMap.newKeySet();
    List<String> urls = new ArrayList<>();
    for (String host : List.of("a", "b")) {
      bind(
          RaftHttpClientPort.builder(ANY_PORT)
              .authenticator((certificate, token) -> denying.contains(host) ? null : host));
      urls.add(url.toString());
    }
    service = request -> Flux.just(ok(request.kind() == Kind.QUERY ? "v" : ""));
    RaftClient<String, String, String, String> client =
        RaftClient.builder(new Codecs<>(Codec.STRING, Codec.STRING, Codec.STRING, Codec.STRING))
            .urls(String.join(",", urls))
            .connector(RaftHttpConnector.builder().duplex(false).build())
            .requestTimeout(WAIT)
            .build();
    closing.add(0, client.closeGracefully());
    // Whichever host the client prefers, it uses that one when it begins to deny.
    for (String host : List.of("a", "b", "a")) {
      denying.clear();
      denying.add(host);

      assertThat(client.group(7).read("q").block(WAIT)).isEqualTo("v");
    }
  }

  @Test
  @Tag("long")
  void aWatchTerminatesOnceItsTokenIsNoLongerAccepted() throws IOException {
    Set<String> valid = ConcurrentHashMap.newKeySet();
    valid.addAll(List.of("eve", "alice"));
    // The port waits for the request for twice this time.
    bind(
        named()
            .timeout(Member.MAX_DELAY.dividedBy(2))
            .authenticator((certificate, token) -> valid.contains(token) ? token : null));
    service = any -> Flux.just(ok("v")).concatWith(Mono.never());
    AtomicReference<String> token = new AtomicReference<>("eve");
    GroupConnector switching = connector(RaftHttpConnector.builder().authorization(token::get));
    watch(connectorOf("alice"));
    watch(connectorOf("eve"));
    watch(switching);
    // The token of another principal must not keep the first watch running.
    token.set("alice");
    watch(switching);
    try (RawClient single = RawClient.connect(url.port())) {
      readUntil(
          single.write(http("POST /groups/7/watch", JSON + "Authorization: eve\r\n", "q")), "v\n");

      valid.remove("eve");

      await().atMost(WAIT).until(() -> runningWatches() <= 1);
    }
  }

  private long runningWatches() {
    return served.used.get(ClientPort.Resource.WATCHES).getAsLong();
  }

  @Test
  @Tag("long")
  void anExchangeIsClosedOnceItsCertificateIsNoLongerTrusted(@TempDir Path directory)
      throws Exception {
    X509Bundle ca = authority();
    X509Bundle own =
        new CertificateBuilder()
            .subject("CN=server")
            .addSanIpAddress("127.0.0.1")
            .ecp256()
            .buildIssuedBy(ca);
    Path trusted = Files.writeString(directory.resolve("ca"), ca.getCertificatePEM());
    PeerTls server =
        PeerTls.fromPem(
                Files.writeString(directory.resolve("cert"), own.getCertificatePEM()),
                Files.writeString(directory.resolve("key"), own.getPrivateKeyPEM()))
            .trustedCa(trusted)
            .build();
    bind(RaftHttpClientPort.builder("https://127.0.0.1:0").tls(server));
    service = any -> Flux.just(ok("v")).concatWith(Mono.never());
    PeerTls eve = tls(directory, "eve", "127.0.0.1", ca, ca);
    assertThat(watch(connector(RaftHttpConnector.builder().tls(eve)))).isEqualTo(Status.OK);

    Files.writeString(trusted, authority().getCertificatePEM());
    server.reload();

    await().atMost(WAIT).until(() -> runningWatches() == 0);
  }

  @Test
  @Tag("long")
  void connectionsWithoutAnAuthorizedRequestLockNoOtherClientOut(@TempDir Path directory)
      throws Exception {
    X509Bundle ca = authority();
    bind(
        RaftHttpClientPort.builder("https://127.0.0.1:0")
            .tls(tls(directory, "server", "127.0.0.1", ca, ca))
            .maxConnections(4));
    PeerTls eve = tls(directory, "eve", "127.0.0.1", ca, ca);
    service = any -> Flux.just(GroupResponse.failure(Status.FORBIDDEN, false, "denied"));
    for (int i = 0; i < 6; i++) {
      connector(RaftHttpConnector.builder().tls(eve))
          .exchange(url, request(Kind.QUERY, "q"))
          .blockLast(WAIT);
    }
    service = any -> Flux.just(ok("v"));
    GroupConnector alice =
        connector(RaftHttpConnector.builder().tls(tls(directory, "alice", "127.0.0.1", ca, ca)));

    assertThat(alice.exchange(url, request(Kind.QUERY, "q")).blockLast(WAIT)).isEqualTo(ok("v"));
  }

  @Test
  @Tag("long")
  void mutualTlsIdentifiesAClientAtAnyAddress(@TempDir Path directory) throws Exception {
    X509Bundle ca = authority();
    PeerTls server = tls(directory, "server", "127.0.0.1", ca, ca);
    assertThatThrownBy(RaftHttpClientPort.builder(ANY_PORT).tls(server)::build)
        .hasMessageContaining("expected: https");
    bind(RaftHttpClientPort.builder("https://127.0.0.1:0").tls(server));
    RaftHttpConnector alice =
        RaftHttpConnector.builder().tls(tls(directory, "alice", "10.1.2.3", ca, ca)).build();
    RaftHttpConnector forged =
        RaftHttpConnector.builder()
            .tls(tls(directory, "alice", "127.0.0.1", authority(), ca))
            .build();
    closing.addAll(List.of(alice.close(), forged.close()));

    GroupRequest query = request(Kind.QUERY, "q");
    GroupRequest ping = request(Kind.PING, "");
    // The connection may be reset before the server's alert has been read.
    await()
        .atMost(WAIT)
        .until(() -> forged.exchange(url, ping).blockLast(WAIT).status() == Status.FORBIDDEN);
    assertThat(forged.exchange(url, query).blockLast(WAIT).status()).isEqualTo(Status.NOT_RUNNING);
    assertThat(call(query).status()).isEqualTo(Status.NOT_RUNNING);
    assertThat(seen).isEmpty();
    assertThat(alice.exchange(url, query).blockLast(WAIT)).isEqualTo(ok("q"));
    assertThat(principals).containsExactly("CN=alice");
  }

  @Test
  @Tag("long")
  void aCertificateWithoutASubjectIsNotAnonymous(@TempDir Path directory) throws Exception {
    X509Bundle ca = authority();
    PeerTls server = tls(directory, "server", "127.0.0.1", ca, ca);
    bind(RaftHttpClientPort.builder("https://127.0.0.1:0").tls(server));
    CertificateBuilder workload =
        new CertificateBuilder()
            .subject("")
            .addSanUriName("spiffe://example.org/alice")
            .addSanDirectoryName("CN=bob");
    RaftHttpConnector alice =
        RaftHttpConnector.builder().tls(tls(directory, workload, ca, ca)).build();
    closing.add(alice.close());

    assertThat(alice.exchange(url, request(Kind.QUERY, "q")).blockLast(WAIT)).isEqualTo(ok("q"));
    assertThat(principals).containsExactly("spiffe://example.org/alice");
  }

  @Test
  void aPortWithThePemFilesOfASecretHasAnonymousClients(@TempDir Path directory) throws Exception {
    Path secret = directory.resolve("secret");
    SecretFile.create(secret);
    SecretFile.export(secret, List.of("127.0.0.1"), directory);
    PeerTls exported =
        PeerTls.fromPem(directory.resolve("peer.pem"), directory.resolve("peer.key"))
            .trustedCa(directory.resolve("ca.pem"))
            .build();
    bind(RaftHttpClientPort.builder("https://127.0.0.1:0").tls(exported));
    RaftHttpConnector client = RaftHttpConnector.builder().tls(exported).build();
    closing.add(client.close());

    assertThat(client.exchange(url, request(Kind.QUERY, "q")).blockLast(WAIT)).isEqualTo(ok("q"));
    assertThat(principals).containsExactly("");
  }

  @Test
  void aNameWithAnUnderscoreMustMatchTheCertificate(@TempDir Path directory) throws Exception {
    X509Bundle ca = authority();
    // CertificateBuilder does not accept an underscore.
    GeneralNames san = new GeneralNames(new GeneralName(GeneralName.dNSName, "raft_1.localhost"));
    CertificateBuilder names =
        new CertificateBuilder()
            .subject("CN=server")
            .addExtensionOctetString("2.5.29.17", false, san.getEncoded());
    bind(RaftHttpClientPort.builder("https://127.0.0.1:0").tls(tls(directory, names, ca, ca)));
    RaftHttpConnector alice =
        RaftHttpConnector.builder().tls(tls(directory, "alice", "10.1.2.3", ca, ca)).build();
    closing.add(alice.close());
    GroupRequest query = request(Kind.QUERY, "q");

    PeerUrl other = new PeerUrl(true, "raft_2.localhost", url.port());
    assertThat(alice.exchange(other, query).blockLast(WAIT).status()).isNotEqualTo(Status.OK);
    assertThat(seen).isEmpty();
    PeerUrl named = new PeerUrl(true, "raft_1.localhost", url.port());
    assertThat(alice.exchange(named, query).blockLast(WAIT)).isEqualTo(ok("q"));
  }

  private static X509Bundle authority() throws Exception {
    return new CertificateBuilder()
        .subject("CN=ca")
        .setIsCertificateAuthority(true)
        .ecp256()
        .buildSelfSigned();
  }

  private static PeerTls tls(
      Path directory, String name, String address, X509Bundle issuer, X509Bundle trusted)
      throws Exception {
    CertificateBuilder names =
        new CertificateBuilder().subject("CN=" + name).addSanIpAddress(address);
    return tls(directory, names, issuer, trusted);
  }

  private static PeerTls tls(
      Path directory, CertificateBuilder names, X509Bundle issuer, X509Bundle trusted)
      throws Exception {
    X509Bundle own = names.ecp256().buildIssuedBy(issuer);
    Path files = Files.createTempDirectory(directory, "tls");
    return PeerTls.fromPem(
            Files.writeString(files.resolve("cert"), own.getCertificatePEM()),
            Files.writeString(files.resolve("key"), own.getPrivateKeyPEM()))
        .trustedCa(Files.writeString(files.resolve("ca"), trusted.getCertificatePEM()))
        .build();
  }
}
