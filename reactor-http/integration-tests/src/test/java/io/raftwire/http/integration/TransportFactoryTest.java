// Copyright 2026 The Raftwire Authors
// SPDX-License-Identifier: Apache-2.0
package io.raftwire.http.integration;

import static io.raftwire.TransportFactory.MAX_CONTROL_BYTES;
import static io.raftwire.http.testkit.Member.CLUSTER;
import static io.raftwire.http.testkit.Member.WAIT;
import static java.nio.charset.StandardCharsets.US_ASCII;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatIllegalArgumentException;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.awaitility.Awaitility.await;
import static org.junit.jupiter.api.Assumptions.assumeFalse;

import ch.qos.logback.classic.Level;
import ch.qos.logback.classic.Logger;
import ch.qos.logback.classic.spi.ILoggingEvent;
import ch.qos.logback.core.read.ListAppender;
import com.google.protobuf.ByteString;
import io.netty.buffer.ByteBuf;
import io.netty.buffer.Unpooled;
import io.netty.pkitesting.CertificateBuilder;
import io.netty.pkitesting.X509Bundle;
import io.raftwire.MemberId;
import io.raftwire.PeerUrl;
import io.raftwire.PeerUrls;
import io.raftwire.RaftTransport;
import io.raftwire.SnapshotStore;
import io.raftwire.TransportFactory;
import io.raftwire.TransportFactory.Context;
import io.raftwire.TransportRecorder;
import io.raftwire.TransportStoppedException;
import io.raftwire.http.RaftHttpTransport;
import io.raftwire.http.config.RaftHttpConfig;
import io.raftwire.http.multiplex.HttpMultiplexTransport;
import io.raftwire.http.testkit.RawClient;
import io.raftwire.http.testkit.RawServer;
import io.raftwire.http.tls.PeerTls;
import io.raftwire.multiplex.MultiplexTransport;
import io.raftwire.testkit.Ports;
import io.raftwire.testkit.TcpProxy;
import java.io.IOException;
import java.net.InetAddress;
import java.net.ServerSocket;
import java.net.Socket;
import java.net.SocketException;
import java.nio.ByteBuffer;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.Function;
import java.util.function.IntFunction;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.condition.OS;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;
import org.reactivestreams.Publisher;
import org.slf4j.LoggerFactory;
import reactor.core.Disposable;
import reactor.core.publisher.Flux;
import reactor.core.publisher.Mono;
import reactor.core.publisher.Signal;
import reactor.core.publisher.Sinks;
import reactor.netty.channel.AbortedException;
import reactor.test.StepVerifier;
import reactor.util.retry.Retry;

@Timeout(60)
class TransportFactoryTest {

  private static final String PATH = "/raftwire/control";
  private static final String TYPE = "application/vnd.raftwire.control";
  private static final ByteString PING = ByteString.copyFromUtf8("ping");
  private static final SnapshotStore STORE = (message, body) -> Mono.just(0L);

  private final TransportFactory plain = RaftHttpTransport.factory();
  private final List<RaftTransport> started = new ArrayList<>();
  private final List<ByteString> handled = new CopyOnWriteArrayList<>();
  private final Logger root = (Logger) LoggerFactory.getLogger(Logger.ROOT_LOGGER_NAME);
  private final ListAppender<ILoggingEvent> logged = new ListAppender<>();

  @TempDir private Path directory;

  @BeforeEach
  void captureLog() {
    logged.list = new CopyOnWriteArrayList<>();
    logged.start();
    root.addAppender(logged);
  }

  @AfterEach
  void logsNoErrorOrStackTrace() {
    started.forEach(transport -> transport.stop().block(WAIT));
    root.detachAppender(logged);
    assertThat(logged.list)
        .noneMatch(
            event -> event.getLevel().equals(Level.ERROR) || event.getThrowableProxy() != null);
  }

  @ParameterizedTest
  @CsvSource({"1024, 1024", "1073741824, 1073741824"})
  void configuresTheTransportFromTheContext(long needed, long configured) {
    PeerUrls listen = PeerUrls.of("http://0.0.0.0:2380");
    RaftTransport transport =
        RaftHttpTransport.factory(builder -> builder.listenUrls(listen))
            .create(context("http://a:1", needed, null));
    started.add(transport);

    RaftHttpConfig config = ((RaftHttpTransport) transport).config();
    assertThat(config.id()).isEqualTo(MemberId.of(7));
    assertThat(config.clusterId()).isEqualTo(CLUSTER);
    assertThat(config.listenUrls()).isEqualTo(listen);
    assertThat(config.advertisedUrls()).isEqualTo(PeerUrls.of("http://a:1"));
    assertThat(config.snapshotStore()).isSameAs(STORE);
    assertThat(config.maxMessageBytes()).isEqualTo(configured);
  }

  @Test
  void rejectsSettingsThatWouldBreakTheNode() {
    Context context = context("http://a:1", 1024, null);
    assertThatIllegalArgumentException()
        .isThrownBy(() -> RaftHttpTransport.factory(b -> b.maxMessageBytes(1023)).create(context))
        .withMessageContaining("maxMessageBytes: 1023 (expected: at least 1024");
    assertThatIllegalArgumentException()
        .isThrownBy(
            () ->
                RaftHttpTransport.factory(b -> b.snapshotStore(SnapshotStore.refusing()))
                    .create(context))
        .withMessageContaining("snapshotStore");
  }

  @ParameterizedTest
  @CsvSource({"http, 0", "http, 1048576", "unix, 10"})
  void exchangesAControlRequest(String scheme, int size) {
    assumeFalse(
        scheme.equals("unix") && OS.WINDOWS.isCurrentOs(),
        "a Windows path is not valid in a unix: URL");
    String url = scheme.equals("http") ? Ports.freeUrl() : "unix://" + directory.resolve("s");
    ByteString request = ByteString.copyFromUtf8("x".repeat(size));

    assertThat(plain.request(serve(plain, url, this::echo), request).single().block(WAIT))
        .isEqualTo(request);
    assertThat(handled).containsExactly(request);
  }

  @Test
  void hasNoControlRouteWithoutAHandler() {
    assertFails(plain, serve(plain, Ports.freeUrl(), null), "status 404");
  }

  @Test
  void reportsTheErrorOfTheHandler() {
    assertFails(
        plain,
        serve(plain, Ports.freeUrl(), request -> Mono.error(new IllegalStateException("busy"))),
        "status 500: busy");
    assertFails(
        plain,
        serve(
            plain,
            Ports.freeUrl(),
            request -> {
              throw new IllegalArgumentException("malformed");
            }),
        "status 400: malformed");
  }

  @Test
  void sendsNothingAboveTheSizeLimit() {
    ByteString large = ByteString.copyFrom(new byte[MAX_CONTROL_BYTES + 1]);
    PeerUrl url = serve(plain, Ports.freeUrl(), request -> Mono.just(large));

    assertFails(plain, url, "status 500: control response: too large");
    assertThatIllegalArgumentException()
        .isThrownBy(() -> plain.request(url, large).single().block(WAIT));
  }

  @ParameterizedTest
  @CsvSource({
    "GET, Accept, */*, 405",
    "OPTIONS, Origin, http://evil, 400",
    "POST, Origin, http://evil, 400",
    "POST, Content-Type, text/plain, 415",
    "POST, Content-Type, text/plain; a=" + TYPE + ", 415",
    "POST, Content-Length, 1048577, 413",
    "POST, Content-Length, 99999999999999999999, 400"
  })
  void rejectsAHostileHead(String method, String name, String value, int status)
      throws IOException {
    PeerUrl url = serve(plain, Ports.freeUrl(), this::echo);
    Map<String, String> headers = new HashMap<>(Map.of("Host", "x", "Content-Type", TYPE));
    headers.put(name, value);
    try (RawClient client = RawClient.connect(url.port())) {
      assertThat(client.head(method, PATH, headers).response().status()).isEqualTo(status);
    }
    assertThat(handled).isEmpty();
  }

  @Test
  void rejectsAHostileBody() throws IOException {
    PeerUrl url = serve(plain, Ports.freeUrl(), this::echo);
    Map<String, String> chunked =
        Map.of("Host", "x", "Content-Type", TYPE, "Transfer-Encoding", "chunked");
    try (RawClient large = RawClient.connect(url.port());
        RawClient malformed = RawClient.connect(url.port())) {
      large.head("POST", PATH, chunked).chunk(new byte[MAX_CONTROL_BYTES + 1]);
      assertThat(large.response().status()).isEqualTo(413);
      malformed.head("POST", PATH, chunked).chunk(new byte[1]).write("zz\r\n".getBytes(US_ASCII));
      assertThat(malformed.response().status()).isEqualTo(400);
    }
    assertThat(handled).isEmpty();
  }

  @ParameterizedTest
  @CsvSource({
    "close, failed",
    "large, too large",
    "cut, truncated",
    "page, Content-Type",
    "redirect, status 307"
  })
  void failsOnAHostileResponseWithoutARetry(String response, String message) throws IOException {
    try (RawServer server =
        RawServer.start(
            (request, reply) -> {
              switch (response) {
                case "large" -> reply.send(200, "Content-Type: " + TYPE + "\r\n", "\0\20\0\1");
                case "cut" -> reply.send(200, "Content-Type: " + TYPE + "\r\n", "\0\0\0\2x");
                case "page" -> reply.send(200, "", "<html>");
                case "redirect" -> reply.send(307, "Location: " + PATH + "\r\n", "");
                default -> reply.close();
              }
            })) {
      assertFails(plain, PeerUrl.parse(server.url()), message);
      assertThat(server.requests(PATH)).hasSize(1);
    }
  }

  @Test
  void cancellationReleasesTheSocketAndTheThread() throws IOException {
    try (ServerSocket server = new ServerSocket(0, 1, InetAddress.getLoopbackAddress())) {
      Disposable request =
          plain
              .request(PeerUrl.parse("http://127.0.0.1:" + server.getLocalPort()), PING)
              .subscribe();
      try (Socket accepted = server.accept()) {
        accepted.setSoTimeout((int) WAIT.toMillis());
        assertThat(accepted.getInputStream().read()).isEqualTo('P');
        assertThat(hasControlThread()).isTrue();
        request.dispose();
        assertThat(new String(accepted.getInputStream().readAllBytes(), US_ASCII))
            .doesNotContainIgnoringCase("X-Server-From");
      }
      await().atMost(WAIT).until(() -> !hasControlThread());
    }
  }

  @Test
  void requestsShareOneThreadAndFewConnectionsUntilTheSendersTransportStops() {
    AtomicInteger pending = new AtomicInteger();
    Sinks.Empty<Void> respond = Sinks.empty();
    PeerUrl hanging =
        serve(
            plain,
            Ports.freeUrl(),
            request ->
                respond.asMono().doOnSubscribe(s -> pending.incrementAndGet()).thenReturn(request));
    PeerUrl healthy = serve(plain, Ports.freeUrl(), this::echo);
    Set<Thread> threads = ConcurrentHashMap.newKeySet();
    var responses =
        Flux.range(0, 40)
            .flatMap(i -> ping(healthy, hanging))
            .doOnNext(response -> threads.add(Thread.currentThread()))
            .count()
            .toFuture();
    await().atMost(WAIT).until(() -> pending.get() >= 16);
    assertThat(ping(healthy, healthy).single().block(WAIT)).isEqualTo(PING);
    assertThat(pending).hasValue(16);
    Disposable task =
        ping(healthy, hanging)
            .contextWrite(c -> c.put(TransportFactory.LONG_RUNNING, true))
            .subscribe();
    await().atMost(WAIT).until(() -> pending.get() == 17);
    task.dispose();
    respond.tryEmitEmpty();
    assertThat(responses).succeedsWithin(WAIT).isEqualTo(40L);
    assertThat(threads).hasSize(1);

    started.get(0).stop().block(WAIT);
    assertThat(ping(healthy, healthy).single().block(WAIT)).isEqualTo(PING);
    assertThat(threads).allMatch(Thread::isAlive);
    started.get(1).stop().block(WAIT);
    await().atMost(WAIT).until(() -> threads.stream().noneMatch(Thread::isAlive));
  }

  @Test
  void streamsOnDemandAndCancelsTheHandlerWithTheConnection() {
    ByteString element = ByteString.copyFrom(new byte[MAX_CONTROL_BYTES]);
    AtomicInteger produced = new AtomicInteger();
    Sinks.Empty<Void> cancelled = Sinks.empty();
    PeerUrl url =
        serve(
            plain,
            Ports.freeUrl(),
            request ->
                Mono.just(element)
                    .repeat()
                    .doOnNext(next -> produced.incrementAndGet())
                    .doOnCancel(cancelled::tryEmitEmpty));

    StepVerifier.create(plain.request(url, PING), 3)
        .expectNext(element, element, element)
        .expectNoEvent(Duration.ofMillis(300))
        .thenCancel()
        .verify(WAIT);

    cancelled.asMono().block(WAIT);
    // The sockets' buffers hold a few.
    assertThat(produced).hasValueLessThan(32);
  }

  @Test
  @Tag("long")
  void closesAClientThatDoesNotRead() {
    TransportFactory impatient =
        RaftHttpTransport.factory(b -> b.linkTimeout(Duration.ofMillis(500)));
    ByteString element = ByteString.copyFrom(new byte[MAX_CONTROL_BYTES]);
    Sinks.Empty<Void> cancelled = Sinks.empty();
    PeerUrl url =
        serve(
            impatient,
            Ports.freeUrl(),
            request -> Mono.just(element).repeat().doOnCancel(cancelled::tryEmitEmpty));

    StepVerifier.create(plain.request(url, PING), 0)
        .then(() -> cancelled.asMono().block(Duration.ofSeconds(40)))
        .thenRequest(Long.MAX_VALUE)
        .thenConsumeWhile(element::equals)
        .expectError()
        .verify(Duration.ofSeconds(50));
  }

  @Test
  @Tag("long")
  void keepsASlowClientBeyondTheTimeoutOfOneThatDoesNotRead() {
    TransportFactory impatient =
        RaftHttpTransport.factory(b -> b.linkTimeout(Duration.ofMillis(500)));
    ByteString element = ByteString.copyFrom(new byte[MAX_CONTROL_BYTES]);
    PeerUrl url = serve(impatient, Ports.freeUrl(), request -> Mono.just(element).repeat(99));

    assertThat(
            plain
                .request(url, PING)
                .delayElements(Duration.ofMillis(90))
                .count()
                .block(Duration.ofSeconds(50)))
        .isEqualTo(100);
  }

  @ParameterizedTest
  @ValueSource(booleans = {false, true})
  void aResponseThatEndsEarlyIsAnError(boolean stop) {
    Sinks.Empty<ByteString> rest = Sinks.empty();
    PeerUrl url =
        serve(plain, Ports.freeUrl(), request -> Mono.just(request).concatWith(rest.asMono()));

    StepVerifier.create(plain.request(url, PING))
        .expectNext(PING)
        .then(
            () -> {
              if (stop) {
                started.get(0).stop().block(WAIT);
              } else {
                rest.tryEmitError(new IllegalStateException("broken"));
              }
            })
        .expectErrorMatches(e -> e.getMessage().contains(url.toString()))
        .verify(WAIT);
  }

  @Test
  @Tag("long")
  @Timeout(300)
  void aBurstWaitsForFewConnectionsAndIsSentOnce() {
    AtomicInteger requests = new AtomicInteger();
    PeerUrl url =
        serve(
            plain,
            Ports.freeUrl(),
            request -> Mono.just(request).doOnNext(next -> requests.incrementAndGet()));
    try (TcpProxy proxy = new TcpProxy(url.port())) {

      // The node's operators, which cancel the request once it has completed.
      Mono<ByteString> request =
          ping(url, PeerUrl.parse(proxy.url()))
              .materialize()
              .timeout(Duration.ofMinutes(4))
              .<ByteString>dematerialize()
              .single();
      long start = System.nanoTime();
      assertThat(Flux.range(0, 3000).flatMap(i -> request, 3000).count().block()).isEqualTo(3000);

      assertThat(requests).hasValue(3000);
      // A connection is replaced after 30 s, which a busy machine may need for the burst.
      int lifetimes = 1 + (int) (Duration.ofNanos(System.nanoTime() - start).toSeconds() / 30);
      assertThat(proxy.accepted()).isBetween(1, 16 * lifetimes);
    }
  }

  @Test
  void aHostsStopFailsItsActiveAndWaitingRequests() {
    AtomicInteger active = new AtomicInteger();
    PeerUrl url =
        serve(
            plain,
            Ports.freeUrl(),
            request ->
                Mono.<ByteString>never()
                    .doOnSubscribe(s -> active.incrementAndGet())
                    .doOnCancel(active::decrementAndGet));
    MultiplexTransport host =
        HttpMultiplexTransport.factory(CLUSTER, builder -> {})
            .create(
                new MultiplexTransport.Context(
                    MemberId.of(1),
                    PeerUrls.of(Ports.freeUrl()),
                    TransportRecorder.noop(),
                    1 << 20,
                    16 << 20,
                    1,
                    null,
                    null,
                    (from, snapshot, body) -> Mono.empty(),
                    ""));
    var failures =
        Flux.range(0, 40)
            .flatMap(i -> host.request(url, PING).materialize())
            .filter(Signal::isOnError)
            .count()
            .toFuture();
    await().atMost(WAIT).until(() -> active.get() == 16);

    host.stop().block(WAIT);

    assertThat(failures).succeedsWithin(WAIT).isEqualTo(40L);
    await().atMost(WAIT).until(() -> active.get() == 0);
    assertThatThrownBy(host.request(url, PING)::blockLast)
        .isInstanceOf(TransportStoppedException.class);
  }

  @Test
  void reachesAPeerThatHasRestarted() {
    TransportFactory other = RaftHttpTransport.factory();
    String url = Ports.freeUrl();
    PeerUrl peer = serve(other, url, this::echo);
    PeerUrl sender = serve(plain, Ports.freeUrl(), null);
    assertThat(ping(sender, peer).single().block(WAIT)).isEqualTo(PING);

    started.get(0).stop().block(WAIT);
    serve(other, url, this::echo);

    // The client may not have seen the end of its one connection yet.
    Retry closed =
        Retry.max(1)
            .filter(
                e ->
                    e.getCause() instanceof IOException
                        || e.getCause() instanceof AbortedException);
    assertThat(ping(sender, peer).single().retryWhen(closed).block(WAIT)).isEqualTo(PING);
  }

  @Test
  @Tag("long")
  void appliesTheChecksOfTls() throws Exception {
    X509Bundle ca =
        new CertificateBuilder().subject("CN=ca").setIsCertificateAuthority(true).buildSelfSigned();
    TransportFactory member = secure(ca, "member", "127.0.0.1");
    PeerUrl url = serve(member, "https://127.0.0.1:" + Ports.free(), this::echo);

    assertFails(plain, url, "failed");
    assertFails(secure(ca, "other", "127.0.0.1"), url, "failed");
    assertFails(secure(ca, "member", "192.0.2.1"), url, "failed");
    assertThat(handled).isEmpty();
    assertThat(secure(ca, "member", "127.0.0.1").request(url, PING).single().block(WAIT))
        .isEqualTo(PING);
  }

  private TransportFactory secure(X509Bundle ca, String name, String address) throws Exception {
    X509Bundle leaf =
        new CertificateBuilder().subject("CN=" + name).addSanIpAddress(address).buildIssuedBy(ca);
    PeerTls tls =
        PeerTls.fromPem(file(leaf.getCertificatePathPEM()), file(leaf.getPrivateKeyPEM()))
            .trustedCa(file(ca.getCertificatePEM()))
            .allowedCommonNames("member")
            .build();
    return RaftHttpTransport.factory(builder -> builder.tls(tls));
  }

  private Path file(String text) throws IOException {
    return Files.writeString(Files.createTempFile(directory, "tls", ".pem"), text);
  }

  private static boolean hasControlThread() {
    return Thread.getAllStackTraces().keySet().stream()
        .anyMatch(thread -> thread.getName().startsWith("raftwire-control"));
  }

  @Test
  void unreadResponsesAreChargedToTheBudget() throws IOException {
    ByteString large = ByteString.copyFrom(new byte[MAX_CONTROL_BYTES]);
    PeerUrl url = PeerUrl.parse(Ports.freeUrl());
    RaftHttpTransport transport =
        (RaftHttpTransport)
            plain.create(
                context(
                    url.toString(),
                    64 << 20,
                    request -> Mono.just(request.isEmpty() ? request : large)));
    started.add(transport);
    // The share of unknown clients is more than the kernel buffers.
    int share = (int) Math.max(66 << 20, Runtime.getRuntime().maxMemory() / 8 / 3);
    ByteBuf mib =
        Unpooled.unreleasableBuffer(Unpooled.wrappedBuffer(ByteBuffer.allocateDirect(1 << 20)));
    IntFunction<ByteBuf> body =
        bytes ->
            Unpooled.wrappedBuffer(
                    Stream.generate(mib::duplicate)
                        .limit((bytes >> 20) + 1L)
                        .toArray(ByteBuf[]::new))
                .writerIndex(bytes);
    transport.addRoutes(
        routes ->
            routes
                .get("/share", (request, response) -> response.send(Mono.just(body.apply(share))))
                .get("/whole", (request, response) -> response.send(Mono.just(body.apply(100_000))))
                .get(
                    "/chunked",
                    (request, response) -> response.send(Flux.just(100_000).map(body::apply))));
    transport.start().block(WAIT);
    Map<String, String> host = Map.of("Host", "x");

    try (RawClient unread = RawClient.connect(url.port());
        RawClient whole = RawClient.connect(url.port());
        RawClient chunked = RawClient.connect(url.port())) {
      assertThat(unread.head("GET", "/share", host).read()).isEqualTo('H');
      assertThat(whole.head("GET", "/whole", host).response().status()).isEqualTo(503);
      assertThat(whole.isClosed()).isTrue();
      // The status has been sent, so the response lacks its last chunk.
      assertThatThrownBy(() -> chunked.head("GET", "/chunked", host).response())
          .isInstanceOfAny(NumberFormatException.class, SocketException.class);
      assertThat(plain.request(url, ByteString.EMPTY).single().block(WAIT)).isEmpty();
      assertFails(plain, url, "status 503: no memory for further responses");
    }
    await()
        .atMost(WAIT)
        .ignoreExceptions()
        .until(() -> large.equals(plain.request(url, PING).single().block(WAIT)));
  }

  private static void assertFails(TransportFactory factory, PeerUrl url, String message) {
    assertThatThrownBy(() -> factory.request(url, PING).single().block(WAIT))
        .hasMessageContainingAll(url.toString(), message);
  }

  private Flux<ByteString> ping(PeerUrl sender, PeerUrl receiver) {
    return plain
        .request(receiver, PING)
        .contextWrite(c -> c.put(TransportFactory.SENDER, PeerUrls.of(sender)));
  }

  private Mono<ByteString> echo(ByteString request) {
    handled.add(request);
    return Mono.just(request);
  }

  private PeerUrl serve(
      TransportFactory factory, String url, Function<ByteString, Publisher<ByteString>> handler) {
    RaftTransport transport = factory.create(context(url, 1024, handler));
    started.add(transport);
    transport.start().block(WAIT);
    return PeerUrl.parse(url);
  }

  private static Context context(
      String url, long maxMessageBytes, Function<ByteString, Publisher<ByteString>> handler) {
    return new Context(
        MemberId.of(7),
        CLUSTER,
        PeerUrls.of(url),
        STORE,
        TransportRecorder.noop(),
        maxMessageBytes,
        handler == null ? null : handler.andThen(Flux::from),
        null);
  }
}
