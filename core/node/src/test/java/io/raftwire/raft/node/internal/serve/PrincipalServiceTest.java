// Copyright 2026 The Raftwire Authors
// SPDX-License-Identifier: Apache-2.0
package io.raftwire.raft.node.internal.serve;

import static java.util.Objects.requireNonNull;
import static org.assertj.core.api.Assertions.assertThat;

import com.google.protobuf.ByteString;
import io.raftwire.group.ClientPort;
import io.raftwire.group.GroupRequest;
import io.raftwire.group.GroupRequest.Command;
import io.raftwire.group.GroupRequest.Head;
import io.raftwire.group.GroupRequest.Kind;
import io.raftwire.group.GroupRequest.Session;
import io.raftwire.group.GroupResponse;
import io.raftwire.group.GroupResponse.Status;
import io.raftwire.group.GroupService;
import io.raftwire.raft.node.internal.LoggedLines;
import io.raftwire.raft.node.internal.lifecycle.ScriptedReplica;
import io.raftwire.testkit.GroupRequests;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.stream.IntStream;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import reactor.core.publisher.Flux;

/** The requests are for group 1, so the host forwards those that it admits. */
class PrincipalServiceTest {

  private static final Session SESSION = new Session(9, 3, 2, 4, 1);
  private static final Command COMMAND = (Command) request(Kind.COMMAND, "a", 0);

  @AutoClose private final ScriptedReplica replica = new ScriptedReplica();
  private final ScriptedDirectory directory = new ScriptedDirectory(replica);
  private ClientPort.Services services;

  @BeforeEach
  void start() {
    replica.start();
    services = PrincipalService.all(replica.host(), new GroupAccess(replica.host(), directory));
  }

  @ParameterizedTest(name = "{0} {1}, version {2}")
  @CsvSource({
    "COMMAND, allowed,     0, OK,        alice 1 COMMAND allowed",
    "COMMAND, denied,      0, FORBIDDEN, alice 1 COMMAND denied",
    "QUERY,   denied,      0, FORBIDDEN, alice 1 QUERY denied",
    "WATCH,   denied,      0, FORBIDDEN, alice 1 WATCH denied",
    "LOCATE,  '',          0, OK,        ''",
    "CLOSE,   '',          0, OK,        ''",
    "COMMAND, undecodable, 0, INVALID,   ''",
    "COMMAND, v1,          0, INVALID,   ''",
    "COMMAND, allowed,     1, REJECTED,  ''"
  })
  void theAuthorizerDecidesOnEachCommandAndQueryThatThisReleaseUnderstands(
      Kind kind, String body, int version, Status status, String asked) {
    List<String> questions = new ArrayList<>();
    GroupService service =
        services.of(
            "alice",
            (principal, group, what, decoded) -> {
              questions.add(principal + " " + group + " " + what + " " + decoded);
              return decoded.equals("allowed");
            });

    assertThat(exchange(service, request(kind, body, version)).status()).isEqualTo(status);
    assertThat(String.join(", ", questions)).isEqualTo(asked);
    assertThat(directory.forwarded).hasSize(status == Status.OK ? 1 : 0);
  }

  @ParameterizedTest
  @CsvSource({"spiffe://a/b, spiffe://a/b", "'', anonymous"})
  void anAuthorizerThatThrowsDeniesAndItsMessageStaysOutOfTheLog(String principal, String named) {
    ClientPort.Authorizer broken =
        (who, group, kind, decoded) -> {
          throw new IllegalStateException("secret");
        };
    try (LoggedLines lines = new LoggedLines(ClientPort.class)) {
      GroupResponse response = exchange(services.of(principal, broken), COMMAND);

      assertThat(response.status()).isEqualTo(Status.FORBIDDEN);
      assertThat(response.message()).contains(named).doesNotContain("secret");
      assertThat(lines.take())
          .singleElement()
          .asString()
          .contains("WARN", "IllegalStateException")
          .doesNotContain("secret");
    }
  }

  @Test
  void aRequestIdIsScopedToItsPrincipalAndCannotBeForged() {
    String scoped = requestId("ab", "c");

    assertThat(requestId("ab", "c")).isEqualTo(scoped);
    assertThat(List.of(requestId("ab", "d"), requestId("ba", "c"), requestId("a", "bc"), "c"))
        .doesNotContain(scoped);
    assertThat(requestId("ab", "")).isEmpty();
    assertThat(requestId("", "c")).isEqualTo("c");
    assertThat(exchange(services.of("", null), COMMAND.withRequestId(scoped)).status())
        .isEqualTo(Status.INVALID);
  }

  @Test
  void aSessionIsScopedToItsPrincipalOnEveryConnection() {
    GroupService alice = services.of("alice", null);
    long scoped = session(alice, 9);

    assertThat(((Command) directory.forwarded.get(0)).session())
        .isEqualTo(new Session(scoped, 3, 2, 4, 1));
    assertThat(session(alice, 10)).isNotEqualTo(scoped);
    assertThat(session(alice, 9)).isEqualTo(scoped);
    assertThat(session(services.of("alice", null), 9)).isEqualTo(scoped);
    assertThat(session(services.of("bob", null), 9)).isNotEqualTo(scoped);
    assertThat(session(services.of("", null), scoped)).isNotEqualTo(scoped);
  }

  // The owner is the first byte of a session's id, and that of the hosts is 0.
  @Test
  void noPrincipalSharesTheOwnerOfTheHostsSessions() {
    assertThat(
            IntStream.range(0, 2000).mapToObj(i -> session(services.of("p" + i, null), 9) >>> 56))
        .doesNotContain(0L);
  }

  @ParameterizedTest
  @CsvSource({
    "TIMEOUT,          no response from http://m2:1 yet, no response from ... yet",
    "TIMEOUT,          cannot write C:\\data\\wal,       cannot write ...",
    "TIMEOUT,          host 2 has failed: secret,        host 2 has failed; the hosts' logs have the cause",
    "COMMAND_REJECTED, no such key: /a/b,                no such key: /a/b",
    "OK,               /a/b,                             /a/b"
  })
  void pathsAndCausesAreRemovedUnlessTheApplicationHasWrittenThem(
      Status status, String message, String redacted) {
    directory.remote = request -> Flux.just(response(status, message));

    assertThat(exchange(services.of("", null), COMMAND)).isEqualTo(response(status, redacted));
  }

  private static GroupResponse response(Status status, String body) {
    return new GroupResponse(
        status, status == Status.TIMEOUT, ByteString.copyFromUtf8(body), 5, 2, null);
  }

  private static GroupRequest request(Kind kind, String body, int version) {
    GroupRequest request =
        GroupRequests.of(
            kind, new Head(1, 0, true, Map.of()), ByteString.copyFromUtf8(body), version);
    return request instanceof Command command ? command.withSession(SESSION) : request;
  }

  private GroupResponse exchange(GroupService service, GroupRequest request) {
    return replica.call(service.exchange(request)).value();
  }

  private Command forward(GroupService service, GroupRequest request) {
    exchange(service, request);
    return (Command) directory.forwarded.getLast();
  }

  private String requestId(String principal, String given) {
    return forward(services.of(principal, null), COMMAND.withRequestId(given)).requestId();
  }

  private long session(GroupService service, long given) {
    GroupRequest request = COMMAND.withSession(new Session(given, 3, 2, 4, 1));
    return requireNonNull(forward(service, request).session()).id();
  }
}
