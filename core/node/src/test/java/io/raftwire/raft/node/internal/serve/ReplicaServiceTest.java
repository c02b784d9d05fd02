// Copyright 2026 The Raftwire Authors
// SPDX-License-Identifier: Apache-2.0
package io.raftwire.raft.node.internal.serve;

import static io.raftwire.raft.node.internal.lifecycle.ScriptedReplica.Call.PENDING;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatIllegalArgumentException;

import com.google.protobuf.ByteString;
import io.raftwire.group.GroupRequest;
import io.raftwire.group.GroupRequest.Head;
import io.raftwire.group.GroupRequest.Kind;
import io.raftwire.group.GroupRequest.Session;
import io.raftwire.group.GroupResponse;
import io.raftwire.group.GroupResponse.Status;
import io.raftwire.group.QueryConsistency;
import io.raftwire.group.QueryConsistency.Level;
import io.raftwire.raft.RaftRole;
import io.raftwire.raft.client.Codec;
import io.raftwire.raft.client.Codecs;
import io.raftwire.raft.client.CommandRejectedException;
import io.raftwire.raft.client.RequestException;
import io.raftwire.raft.node.Members;
import io.raftwire.raft.node.NodeStatus;
import io.raftwire.raft.node.NodeStatus.Condition;
import io.raftwire.raft.node.Queryable;
import io.raftwire.raft.node.StateComparison;
import io.raftwire.raft.node.internal.concurrent.CodecQueue;
import io.raftwire.raft.node.internal.lifecycle.DefaultRaftNode;
import io.raftwire.raft.node.internal.lifecycle.NodeSpec;
import io.raftwire.raft.node.internal.lifecycle.ScriptedReplica;
import io.raftwire.raft.node.internal.lifecycle.ScriptedReplica.Call;
import io.raftwire.raft.node.internal.read.Freshness;
import io.raftwire.raft.node.spi.Environment.Pool;
import io.raftwire.testkit.GroupRequests;
import java.io.IOException;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import reactor.core.publisher.Mono;

/** After {@code lead} or {@code follow}, the log is applied up to index 4. */
class ReplicaServiceTest {

  private static final Codec<String> VALUES =
      Codec.of(
          value -> {
            if (value.equals("unencodable")) {
              throw new IOException(value);
            }
            return ByteString.copyFromUtf8(value);
          },
          ByteString::toStringUtf8);

  @AutoClose private final ScriptedReplica replica = new ScriptedReplica();
  private int decodedQueries;

  /** Its results and values are the commands and queries, apart from a few words. */
  private static final class Echo extends ScriptedReplica.Machine
      implements Queryable<String, @Nullable String> {

    @Override
    public String apply(String command, Context context) {
      return super.apply(query(command), context);
    }

    @Override
    public @Nullable String query(String query) {
      return switch (query.strip()) {
        case "last" -> applied.isEmpty() ? "none" : applied.get(applied.size() - 1);
        case "null" -> null;
        case "reject" -> throw new CommandRejectedException("rejected");
        case "throw" -> throw new IllegalStateException("a bug");
        default -> query;
      };
    }
  }

  /** Stores a command that has the form "given=stored" as its second part. */
  private record Normalizing(Codec<String> text) implements Codec<String> {
    @Override
    public ByteString encode(String command) throws IOException {
      return text.encode(command);
    }

    @Override
    public String decode(ByteString bytes) throws IOException {
      return text.decode(bytes);
    }

    @Override
    public int applicationVersion(String command) {
      return text.applicationVersion(command);
    }

    @Override
    public ByteString normalize(String command, ByteString received) {
      return received.substring(command.indexOf('=') + 1);
    }
  }

  @BeforeEach
  void serveQueries() {
    replica.machine = new Echo();
    replica.settings.applicationVersion(1);
  }

  @ParameterizedTest
  @CsvSource({
    "READY,         true,  COMMAND, '',    0, true",
    "NO_DISK_SPACE, true,  COMMAND, '',    0, true",
    "NO_LEADER,     true,  QUERY,   stale, 4, true",
    "NO_LEADER,     true,  QUERY,   stale, 5, false",
    "NO_LEADER,     false, QUERY,   stale, 0, false",
    "NO_LEADER,     true,  QUERY,   stale-9ms, 0, false",
    "NO_LEADER,     true,  QUERY,   lease, 0, false",
    "NO_LEADER,     true,  WATCH,   stale, 0, false",
    "LAGGING,       true,  QUERY,   stale, 0, false"
  })
  void withoutALeaderOnlyAStaleQueryIsAcceptedWhoseIndexIsApplied(
      Condition condition, boolean joined, Kind kind, String level, long index, boolean accepted) {
    var voter = ScriptedReplica.voter(1);
    Members members = joined ? new Members(Map.of(voter.id(), voter), Set.of()) : Members.NONE;
    NodeStatus status =
        new NodeStatus(
            RaftRole.FOLLOWER,
            Optional.empty(),
            2,
            9,
            4,
            condition,
            false,
            members,
            StateComparison.NONE);

    Freshness unproven = new Freshness(() -> 0, Mono::never);

    assertThat(ReplicaService.accepts(status, unproven, bounded(kind, "", level, index)))
        .isEqualTo(accepted);
  }

  @ParameterizedTest
  @CsvSource({
    "COMMAND, abc,  256, ,          ",
    "COMMAND, abcd, 0,   TOO_LARGE, command",
    "QUERY,   abcd, 0,   TOO_LARGE, query",
    "COMMAND, abc,  257, INVALID,   requestId",
    "QUERY,   abc,  0,   ,          ",
    "PING,    '',   0,   ,          "
  })
  void anInvalidFieldIsNamed(
      Kind kind, String body, int idBytes, @Nullable Status status, @Nullable String field) {
    GroupResponse refusal =
        ReplicaService.validate(
            kind == Kind.COMMAND
                ? command(body).withRequestId("i".repeat(idBytes))
                : request(kind, body, 0),
            3);

    assertThat(refusal == null ? null : refusal.status()).isEqualTo(status);
    assertThat(refusal == null ? null : refusal.message().split(":", -1)[0]).isEqualTo(field);
  }

  @ParameterizedTest(name = "sequence {0}, floor {1}, issued at {2}, after {3}")
  @CsvSource({
    "1,     1, 0,  0,  true",
    "65536, 1, 9,  9,  true",
    "65537, 1, 0,  0,  false",
    "1,     0, 0,  0,  false",
    "1,     2, 0,  0,  false",
    "1,     1, -1, 0,  false",
    "1,     1, 0,  -1, false",
    "9223372036854775807, 9223372036854775807, 0, 0, false"
  })
  void aCommandsNumberMustBeInItsWindow(
      long sequence, long floor, long issuedAt, long after, boolean valid) {
    GroupRequest request =
        command("a").withSession(new Session(7, sequence, floor, issuedAt, after));

    assertThat(ReplicaService.validate(request, 9) == null).isEqualTo(valid);
  }

  @ParameterizedTest(name = "{0} {1}, version {2}")
  @CsvSource({
    "COMMAND, a,           0, OK a",
    "COMMAND, null,        0, OK",
    "COMMAND, reject,      0, COMMAND_REJECTED",
    "COMMAND, unencodable, 0, RESULT_UNAVAILABLE?",
    "COMMAND, undecodable, 0, INVALID",
    "COMMAND, a=b,         0, OK b",
    "COMMAND, a=undecodable, 0, INVALID",
    "COMMAND, v1,          0, INVALID",
    "COMMAND, a,           2, REJECTED",
    "QUERY,   v1,          1, OK v1",
    "QUERY,   null,        0, OK",
    "QUERY,   reject,      0, COMMAND_REJECTED",
    "QUERY,   throw,       0, QUERY_FAILED",
    "QUERY,   unencodable, 0, QUERY_FAILED",
    "QUERY,   undecodable, 0, INVALID",
    "WATCH,   null,        0, QUERY_FAILED",
    "WATCH,   undecodable, 0, INVALID"
  })
  void aRequestHasOneResponse(Kind kind, String body, int version, String expected) {
    replica.lead();

    Call<GroupResponse> call = exchange(request(kind, body, version));

    assertThat(call.values).map(ReplicaServiceTest::describe).containsExactly(expected);
    assertThat(call.outcome()).isNotEqualTo(PENDING);
  }

  @Test
  void aReplicaThatIsNotReadyRefusesAtOnce() {
    replica.start();

    assertThat(describe(exchange(command("a")).value())).isEqualTo("NO_LEADER");
  }

  @Test
  void aResultHasTheAppliedIndexAndALocationTheCommittedOne() {
    replica.follow();
    replica.append("a");
    assertThat(exchange(bounded(Kind.QUERY, "last", "stale", 0)).value())
        .isEqualTo(new GroupResponse(Status.OK, false, ByteString.copyFromUtf8("a"), 5, 2, null));

    replica.hold(Pool.APPLY);
    replica.append("b");
    assertThat(exchange(request(Kind.LOCATE, "", 0)).value())
        .isEqualTo(new GroupResponse(Status.OK, false, null, 6, 2, null));
  }

  @ParameterizedTest
  @CsvSource({"stale, 4, false", "stale, 99, true", "'', 0, true"})
  void aStaleQueryAsksTheLeaderOnlyIfItsIndexIsNotApplied(String level, long index, boolean asks) {
    replica.follow();

    Call<GroupResponse> query = exchange(bounded(Kind.QUERY, "a", level, index));
    assertThat(query.values.isEmpty()).isEqualTo(asks);

    replica.confirmReads();
    assertThat(describe(query.value())).isEqualTo("OK a");
  }

  @Test
  void aCommandWithANumberOrARequestIdIsAppliedOnce() {
    replica.lead();

    assertThat(respond(numbered("a", 1, 0))).isEqualTo("OK a");
    assertThat(respond(numbered("a", 1, 0))).isEqualTo("OK a");
    assertThat(respond(numbered("b", 3, 2))).isEqualTo("OUT_OF_ORDER");
    assertThat(respond(command("c").withRequestId("id"))).isEqualTo("OK c");
    assertThat(respond(command("c").withRequestId("id"))).isEqualTo("OK c");
    assertThat(respond(command("d").withRequestId("id"))).isEqualTo("REQUEST_ID_REUSED");
    assertThat(replica.machine.applied).containsExactly("a", "c");
  }

  @Test
  void onlyAnOpenSessionIsClosedThroughTheLog() {
    replica.lead();
    GroupRequest close = new GroupRequest.Close(Head.of(0), new Session(7, 1, 1, 0));
    assertThat(respond(close)).isEqualTo("OK");
    assertThat(replica.log().lastIndex()).isEqualTo(4);

    exchange(numbered("a", 1, 0));
    assertThat(respond(close)).isEqualTo("OK");
    exchange(numbered("b", 2, 0));

    assertThat(replica.machine.applied).containsExactly("a");
  }

  @Test
  void aWatchEmitsEachChangeAndEndsOnceTheLeaderIsLost() {
    replica.follow();
    Call<GroupResponse> watch = exchange(request(Kind.WATCH, "last", 0));
    replica.confirmReads();
    replica.append("a");
    replica.append("a");
    replica.append("b");

    replica.heartbeats = false;
    replica.tick(25);

    assertThat(watch.values)
        .map(ReplicaServiceTest::describe)
        .containsExactly("OK none", "OK a", "OK b", "NO_LEADER");
    assertThat(watch.outcome()).isNotEqualTo(PENDING);
  }

  @ParameterizedTest(name = "{0} bytes")
  @CsvSource({"4, 1", "10000, 2"})
  void onlyASmallQueryOfAWatchStaysDecoded(int bytes, int decoded) {
    replica.lead();
    exchange(request(Kind.WATCH, "last" + " ".repeat(bytes - 4), 0));
    replica.propose("a");

    assertThat(decodedQueries).isEqualTo(decoded);
  }

  @Test
  void theKindOfARequestChoosesItsCodec() {
    var codecs = Codecs.withoutQueries(Codec.STRING, Codec.STRING);

    assertThat(ReplicaService.decode(codecs, command("a"))).isEqualTo("a");
    assertThatIllegalArgumentException()
        .isThrownBy(
            () ->
                ReplicaService.decode(codecs, (GroupRequest.Encoded) request(Kind.WATCH, "a", 0)));
  }

  @ParameterizedTest
  @CsvSource({
    "NO_LEADER,          false, NO_LEADER",
    "LEADER_CHANGED,     true,  NO_LEADER?",
    "NOT_RUNNING,        true,  NOT_RUNNING?",
    "REMOVED,            false, NOT_RUNNING",
    "OVERLOADED,         false, OVERLOADED",
    "TIMEOUT,            true,  TIMEOUT?",
    "REJECTED,           false, REJECTED",
    "RESULT_UNAVAILABLE, true,  RESULT_UNAVAILABLE?"
  })
  void aFailureKeepsItsMeaning(RequestException.Reason reason, boolean unsure, String expected) {
    assertThat(describe(ReplicaService.failure(new RequestException(reason, unsure, "", null))))
        .isEqualTo(expected);
  }

  @Test
  void anUnexpectedErrorLeavesTheOutcomeOpen() {
    assertThat(describe(ReplicaService.failure(new IOException()))).isEqualTo("NOT_RUNNING?");
  }

  @Test
  void aMessageThatQuotesALargeRequestIsShortened() {
    var error = new IllegalArgumentException("quoted: " + "x".repeat(100_000));

    assertThat(ReplicaService.failure(error).message()).startsWith("quoted").hasSizeLessThan(2000);
  }

  private static GroupRequest request(Kind kind, String body, int version) {
    return GroupRequests.of(kind, Head.of(0), ByteString.copyFromUtf8(body), version);
  }

  private static GroupRequest bounded(Kind kind, String body, String level, long minIndex) {
    QueryConsistency consistency =
        switch (level) {
          case "stale" -> Level.STALE;
          case "stale-9ms" -> new QueryConsistency.MaxAge(9);
          case "lease" -> Level.LEASE;
          default -> Level.LINEARIZABLE;
        };
    return kind == Kind.QUERY
        ? new GroupRequest.Query(
            Head.of(0), ByteString.copyFromUtf8(body), 0, consistency, minIndex)
        : request(kind, body, 0);
  }

  private static GroupRequest.Command command(String body) {
    return GroupRequests.command(0, ByteString.copyFromUtf8(body));
  }

  private static GroupRequest numbered(String body, long sequence, long after) {
    return command(body).withSession(new Session(7, sequence, 1, 4, after));
  }

  /** Returns the status, a question mark if it is indeterminate, and the body of a success. */
  private static String describe(GroupResponse response) {
    return response.status()
        + (response.indeterminate() ? "?" : "")
        + (response.isOk() && response.body() != null ? " " + response.message() : "");
  }

  private String respond(GroupRequest request) {
    return describe(exchange(request).value());
  }

  // The scripted replica has no codecs for queries, so the service gets another view of it.
  private Call<GroupResponse> exchange(GroupRequest request) {
    var node = replica.node();
    var spec = node.spec;
    Codec<String> text = spec.codecs().commands();
    Codec<String> queries =
        Codec.of(
            text::encode,
            bytes -> {
              decodedQueries++;
              return text.decode(bytes);
            });
    var codecs = new Codecs<>(new Normalizing(text), VALUES, queries, VALUES);
    var queryable =
        new DefaultRaftNode<>(
            new NodeSpec<>(
                spec.node(), spec.origin(), spec.clusterMode(), spec.machine(), codecs, false),
            node.lifecycle,
            node.lifecycle,
            () -> {
              throw new UnsupportedOperationException("a handle");
            });
    CodecQueue queue = new CodecQueue(replica.host().applyPool, () -> 0, error -> {});
    return replica.call(new ReplicaService<>(queryable, queue).exchange(request));
  }
}
