// Copyright 2026 The Raftwire Authors
// SPDX-License-Identifier: Apache-2.0
package io.raftwire.http.internal.server;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatIllegalStateException;

import ch.qos.logback.classic.Logger;
import ch.qos.logback.classic.spi.ILoggingEvent;
import ch.qos.logback.core.read.ListAppender;
import io.raftwire.MemberId;
import io.raftwire.http.RaftHttpTransport;
import io.raftwire.http.config.RaftHttpConfig;
import io.raftwire.http.testkit.Member;
import io.raftwire.http.testkit.RawClient;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.util.Map;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.function.UnaryOperator;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.slf4j.LoggerFactory;
import reactor.core.publisher.Mono;

/** Routes added to the transport's listener have the same protection as the peer endpoints. */
@Timeout(60)
class AdditionalRoutesTest {

  private static final Map<String, String> HOST = Map.of("Host", "x");

  private final Logger root = (Logger) LoggerFactory.getLogger(Logger.ROOT_LOGGER_NAME);
  private final ListAppender<ILoggingEvent> logged = new ListAppender<>();

  @BeforeEach
  void captureLog() {
    logged.list = new CopyOnWriteArrayList<>();
    logged.start();
    root.addAppender(logged);
  }

  @AfterEach
  void releaseLog() {
    root.detachAppender(logged);
  }

  @Test
  void servesAdditionalRoutesExceptAtReservedPaths() throws IOException {
    try (Member member = start(config -> config);
        RawClient client = RawClient.connect(member.port())) {
      RawClient.Response echo = client.request("POST", "/echo", HOST, new byte[] {'a'}).response();
      assertThat(echo.body()).isEqualTo("a");
      assertThat(echo.headers()).containsEntry("x-etcd-cluster-id", Member.CLUSTER.toString());
      assertThat(client.head("GET", "/raftish", HOST).response().body()).isEqualTo("page");
      assertThat(client.head("GET", "/raft", HOST).response().status()).isEqualTo(405);
      assertThat(client.head("GET", "/a/b", HOST).response().status()).isEqualTo(404);
    }
  }

  @ParameterizedTest
  @CsvSource({"GET /%zz HTTP/1.1, 400", "GET /page HTTP/9.9, 505", "GET x://[::1]/ HTTP/1.1, 400"})
  void rejectsAnInvalidHeadWithoutLogging(String line, int status) throws IOException {
    try (Member member = start(config -> config);
        RawClient client = RawClient.connect(member.port())) {
      assertThat(client.write(ascii(line + "\r\nHost: x\r\n\r\n")).response().status())
          .isEqualTo(status);
    }
    assertThat(logged.list).isEmpty();
  }

  @ParameterizedTest
  @CsvSource({
    "x:y, 400",
    "x:, 400",
    "x:99999999999, 400",
    "::1, 400",
    "[::1]:1, 200",
    "[::1], 200"
  })
  void validatesTheHostWithoutLogging(String host, int status) throws IOException {
    try (Member member = start(config -> config);
        RawClient client = RawClient.connect(member.port())) {
      assertThat(client.head("GET", "/page", Map.of("Host", host)).response().status())
          .isEqualTo(status);
    }
    assertThat(logged.list).isEmpty();
  }

  @ParameterizedTest
  @CsvSource({"'||', 200", "|Transfer-Encoding: chunked||zz|, 0"})
  void closesAnAbusedConnectionWithoutLogging(String rest, int pipelined) throws IOException {
    // After the long head, one read gets more requests than Netty's codec accepts.
    String requests =
        "GET /slow/page HTTP/1.1|Host: "
            + "x".repeat(3000)
            + rest
            + "GET / HTTP/1.0||".repeat(pipelined);
    try (Member member = start(config -> config);
        RawClient client = RawClient.connect(member.port())) {
      assertThat(client.write(ascii(requests.replace("|", "\r\n"))).isClosed()).isTrue();
    }
    assertThat(logged.list).isEmpty();
  }

  @Test
  @Tag("long")
  void closesAConnectionWhoseBodyNeverArrives() throws IOException {
    Map<String, String> headers = Map.of("Host", "x", "Content-Length", "10");
    // The server waits for a head, and then for its body, for two link timeouts.
    try (Member member = start(config -> config.linkTimeout(Member.MAX_DELAY.dividedBy(2)));
        RawClient echo = RawClient.connect(member.port()).head("POST", "/echo", headers);
        RawClient page = RawClient.connect(member.port()).head("GET", "/page", headers);
        RawClient probe = RawClient.connect(member.port()).head("GET", "/raft/probing", headers)) {
      assertThat(echo.response().status()).isEqualTo(400);
      assertThat(page.response().status()).isEqualTo(200);
      assertThat(probe.response().status()).isEqualTo(200);
      for (RawClient client : new RawClient[] {echo, page, probe}) {
        assertThat(client.isClosed()).isTrue();
      }
    }
    assertThat(logged.list).isEmpty();
  }

  @Test
  void aBodyIsLimitedWhetherItsLengthIsAnnouncedOrNot() throws IOException {
    try (Member member = start(config -> config);
        RawClient announced = RawClient.connect(member.port());
        RawClient chunked = RawClient.connect(member.port())) {
      announced.head("POST", "/echo", Map.of("Host", "x", "Content-Length", "1048577"));
      assertThat(announced.response().status()).isEqualTo(413);

      // Each request of a connection has its own limit.
      for (int i = 0; i < 2; i++) {
        chunked.request("POST", "/echo", HOST, new byte[600_000]);
        assertThat(chunked.response().status()).isEqualTo(200);
      }
      chunked.head("POST", "/echo", Map.of("Host", "x", "Transfer-Encoding", "chunked"));
      assertThat(chunked.chunk(new byte[1_048_577]).response().status()).isEqualTo(413);
    }
    assertThat(logged.list).isEmpty();
  }

  @Test
  void connectionsCountTowardsTheLimit() throws IOException {
    try (Member member =
            start(config -> config.maxConnections(1).linkTimeout(Duration.ofMinutes(1)));
        RawClient first = RawClient.connect(member.port())) {
      assertThat(first.head("GET", "/page", HOST).response().status()).isEqualTo(200);
      try (RawClient second = RawClient.connect(member.port())) {
        assertThat(second.head("GET", "/page", HOST).response().status()).isEqualTo(200);
        assertThat(first.isClosed()).isTrue();
      }
    }
  }

  @Test
  void rejectsRoutesThatWouldNeverBeServed() {
    try (Member started = Member.start(1)) {
      assertThatIllegalStateException()
          .isThrownBy(() -> started.transport().addRoutes(routes -> {}))
          .withMessageContaining("RUNNING");
    }
    RaftHttpTransport withoutListener =
        RaftHttpTransport.create(RaftHttpConfig.builder(MemberId.of(1), Member.CLUSTER).build());
    assertThatIllegalStateException()
        .isThrownBy(() -> withoutListener.addRoutes(routes -> {}))
        .withMessageContaining("listen URLs");
    withoutListener.stop().block(Member.WAIT);
  }

  private static Member start(UnaryOperator<RaftHttpConfig.Builder> change) {
    Member member = Member.create(1, change);
    member
        .transport()
        .addRoutes(
            routes ->
                routes
                    .get("/{name}", (request, response) -> response.sendString(Mono.just("page")))
                    .get("/slow/page", (request, response) -> Mono.never())
                    .post(
                        "/echo",
                        (request, response) ->
                            request
                                .receive()
                                .aggregate()
                                .asString()
                                .flatMap(text -> response.sendString(Mono.just(text)).then())));
    return member.started();
  }

  private static byte[] ascii(String text) {
    return text.getBytes(StandardCharsets.US_ASCII);
  }
}
