// Copyright 2026 The Raftwire Authors
// SPDX-License-Identifier: Apache-2.0
package io.raftwire.examples.ledger;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.raftwire.examples.ledger.Command.Open;
import io.raftwire.examples.ledger.LedgerController.TransferRequest;
import io.raftwire.examples.ledger.TestMember.Response;
import io.raftwire.raft.client.RequestException;
import io.raftwire.raft.client.RequestException.Reason;
import io.raftwire.raft.node.RaftNode;
import java.lang.reflect.Proxy;
import java.net.InetAddress;
import java.net.Socket;
import java.nio.file.Path;
import java.time.Duration;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;
import org.springframework.web.server.ResponseStatusException;
import reactor.core.publisher.Flux;
import reactor.core.publisher.Mono;
import reactor.test.StepVerifier;

/** The HTTP API, on a cluster of one member. Balances stay too small to earn interest. */
@Timeout(120)
class LedgerApiTest {

  private static TestMember member;

  @BeforeAll
  static void start(@TempDir Path directory) {
    member = TestMember.cluster(1, directory, "--ledger.interest-seconds=1").get(0);
    member.start();
    member.found();
  }

  @AfterAll
  static void stop() {
    member.stop();
  }

  @Test
  void aKeyIsBoundToItsFirstTransferAndOutcome() throws Exception {
    member.open("alice");
    Response rejected = member.transfer("early", "alice", "bank", 30);
    assertResponse(rejected, 422, "insufficient funds: alice has 0 and needs 30");

    Response deposit = member.transfer("deposit", "bank", "alice", 100);
    assertResponse(deposit, 200, "\"account\":\"bank\"");
    assertThat(member.transfer("deposit", "bank", "alice", 100)).isEqualTo(deposit);
    assertThat(member.transfer("early", "alice", "bank", 30)).isEqualTo(rejected);
    assertThat(member.transfer("deposit", "bank", "alice", 101).status()).isEqualTo(422);
    assertThat(member.get("/accounts/alice")).isEqualTo(new Response(200, "100"));
  }

  @ParameterizedTest
  @ValueSource(strings = {"0", "-1", "1000000000000001", "9223372036854775807"})
  void anAmountOutOfRangeIsNamed(String amount) throws Exception {
    assertResponse(member.transfer("k", "bank", "bob", amount), 400, "amount: " + amount);
  }

  @Test
  void otherInvalidInputIsRefused() throws Exception {
    assertResponse(member.transfer("k", "bank", "bank", 1), 400, "to: bank");
    assertResponse(member.open("a%20b"), 400, "account: a b");
    assertResponse(member.get("/accounts/mallory"), 404, "unknown account: mallory");
    assertResponse(member.send(member.post("{\"amount\":1}")), 400, "Idempotency-Key");
    assertResponse(
        member.send(member.post("{\"amount\":1}").header("Idempotency-Key", "k")),
        400,
        "from: null");
    assertThat(member.transfer("k".repeat(257), "bank", "bob", 1).status()).isEqualTo(400);
    for (String amount : new String[] {"9223372036854775808", "1.5", "null"}) {
      assertThat(member.transfer("k", "bank", "bob", amount).status()).as(amount).isEqualTo(400);
    }
  }

  @Test
  void aClientThatReadsOnlyAfterItsUploadSeesTheRefusalOfALargeBody() throws Exception {
    byte[] part = new byte[1 << 20];
    int parts = 64;
    String head =
        "POST /transfers HTTP/1.1\r\nHost: localhost\r\nConnection: close\r\nIdempotency-Key: k\r\n"
            + "Content-Type: application/json\r\nContent-Length: %d\r\n\r\n";

    try (Socket socket = new Socket(InetAddress.getLoopbackAddress(), member.port)) {
      socket.getOutputStream().write(head.formatted(parts * part.length).getBytes(UTF_8));
      for (int i = 0; i < parts; i++) {
        socket.getOutputStream().write(part);
      }

      assertThat(new String(socket.getInputStream().readAllBytes(), UTF_8))
          .startsWith("HTTP/1.1 413");
    }
  }

  @Test
  @SuppressWarnings("unchecked")
  void aLostResultIsAConflictBecauseARetryCannotHelp() {
    var lost = new RequestException(Reason.RESULT_UNAVAILABLE, true, "lost", null);
    var node =
        (RaftNode<Command, Receipt, Ledger>)
            Proxy.newProxyInstance(
                getClass().getClassLoader(),
                new Class<?>[] {RaftNode.class},
                (proxy, method, arguments) -> Mono.error(lost));
    StepVerifier.create(new LedgerController(node).transfer("k", new TransferRequest("a", "b", 1)))
        .verifyErrorMatches(
            e -> e instanceof ResponseStatusException r && r.getStatusCode().value() == 409);
  }

  @Test
  void theFeedHasCommandsAndTheLeadersInterest() throws Exception {
    try (Stream<String> opened = member.events();
        Stream<String> interest = member.events()) {
      String receipt = member.open("carol").body();
      assertThat(opened.filter(event -> event.contains("carol")).findFirst().orElseThrow())
          .contains("{\"type\":\"Open\",\"account\":\"carol\"}", receipt);
      assertThat(interest.filter(event -> event.contains("PayInterest")).limit(2).toList())
          .hasSize(2);
    }
  }

  @Test
  void aStalledClientOfTheFeedIsDisconnectedAndDelaysNothing() {
    int count = 2 * LedgerController.MAX_LAG;
    Flux<Receipt> load =
        Flux.range(0, count).flatMap(i -> member.node().propose(new Open("load-" + i)), 32);
    StepVerifier.create(new LedgerController(member.node()).events(), 0)
        .then(load::blockLast)
        .thenRequest(Long.MAX_VALUE)
        .thenConsumeWhile(event -> true)
        .verifyComplete();
  }

  @Test
  void actuatorHasHealthAndMeters() {
    await()
        .atMost(Duration.ofMinutes(1))
        .untilAsserted(
            () -> {
              assertResponse(member.get("/actuator/health/readiness"), 200, "UP");
              assertResponse(member.get("/actuator/raftwire"), 200, "LEADER");
              assertResponse(member.get("/actuator/raftwiredashboard/"), 200, "<title>");
              assertResponse(member.get("/actuator/prometheus"), 200, "raftwire_");
            });
  }

  private static void assertResponse(Response response, int status, String text) {
    assertThat(response.body()).contains(text);
    assertThat(response.status()).as(response.body()).isEqualTo(status);
  }
}
