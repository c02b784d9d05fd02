// Copyright 2026 The Raftwire Authors
// SPDX-License-Identifier: Apache-2.0
package io.raftwire.http.client;

import static java.nio.charset.StandardCharsets.ISO_8859_1;
import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import com.google.protobuf.ByteString;
import io.raftwire.MemberId;
import io.raftwire.TransportRecorder;
import io.raftwire.group.ClientPort;
import io.raftwire.group.ClientRecorder;
import io.raftwire.group.GroupRequest;
import io.raftwire.group.GroupRequest.Command;
import io.raftwire.group.GroupRequest.Head;
import io.raftwire.group.GroupRequest.Session;
import io.raftwire.group.GroupResponse;
import io.raftwire.group.GroupResponse.Status;
import io.raftwire.group.GroupService;
import io.raftwire.http.testkit.RawHttp;
import io.raftwire.http.testkit.RawServer;
import io.raftwire.raft.client.Codec;
import io.raftwire.raft.client.Codecs;
import io.raftwire.raft.client.RaftClient;
import io.raftwire.raft.client.RaftGroup;
import io.raftwire.raft.client.RequestException;
import io.raftwire.testkit.GroupRequests;
import java.nio.ByteBuffer;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HexFormat;
import java.util.List;
import java.util.Map;
import java.util.Queue;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.LongSupplier;
import java.util.stream.IntStream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;
import reactor.core.publisher.Flux;
import reactor.core.publisher.Mono;
import reactor.netty.resources.LoopResources;

/** Bursts over real sockets: a port with a fake service, and a client with a fake host. */
@Timeout(120)
class BurstProtocolTest {

  private static final Duration WAIT = Duration.ofSeconds(60);
  private static final HexFormat HEX = HexFormat.of();
  private static final String FRAMES = "Content-Type: application/vnd.raftwire.frames.v2\r\n";
  private static final String CHUNKED = "Transfer-Encoding: chunked\r\n\r\n";
  // The group 7, any cluster, the session 9 from the sequence 3, and no further fields.
  private static final String FIELDS =
      "%016x%016x%016x%016x%016x%016x%024x".formatted(7, 0, 9, 3, 2, 40, 0);
  private static final String INDEX_AND_LEADER = "%016x%016x".formatted(1, 0);
  // A client sends that many commands alone before it begins a burst.
  private static final int ALONE = 8;
  private static final List<String> COMMANDS =
      IntStream.range(0, 40).mapToObj(Integer::toString).toList();

  private final LoopResources loop = LoopResources.create("burst", 1, true);
  private final List<AutoCloseable> running = new ArrayList<>();
  private final Queue<Command> seen = new ConcurrentLinkedQueue<>();
  private final Queue<Status> recorded = new ConcurrentLinkedQueue<>();
  private final Map<ClientPort.Resource, LongSupplier> used = new ConcurrentHashMap<>();
  private final AtomicInteger bursts = new AtomicInteger();
  private long memoryBytes = 64 << 20;

  @AfterEach
  void stop() throws Exception {
    for (AutoCloseable each : running.reversed()) {
      each.close();
    }
    loop.disposeLater(Duration.ZERO, WAIT).block(WAIT);
    await().atMost(WAIT).until(() -> used.values().stream().allMatch(use -> use.getAsLong() == 0));
  }

  // ---- the port

  private ClientPort.Listener bind(GroupService commands) {
    GroupService service =
        request -> {
          if (!(request instanceof Command command)) {
            return echo(request);
          }
          seen.add(command);
          return commands.exchange(command);
        };
    ClientRecorder recorder =
        new ClientRecorder() {
          @Override
          public void request(GroupRequest.Kind kind, Status status) {
            recorded.add(status);
          }

          @Override
          public void limit(ClientPort.Resource resource, LongSupplier use, long limit) {
            used.put(resource, use);
          }
        };
    var context =
        new ClientPort.Context(
            MemberId.of(1), (_, _) -> service, TransportRecorder.noop(), recorder, 1024);
    var port = RaftHttpClientPort.builder("http://127.0.0.1:0").memoryBytes(memoryBytes).build();
    ClientPort.Listener listener = port.bind(context).block(WAIT);
    running.add(() -> listener.close().block(WAIT));
    return listener;
  }

  private static Flux<GroupResponse> echo(GroupRequest request) {
    return Flux.just(new GroupResponse(Status.OK, false, GroupRequests.body(request), 1, 0, null));
  }

  private static byte[] frame(int type, long id, String payload) {
    return HEX.parseHex("%08x%02x%016x%s".formatted(payload.length() / 2, type, id, payload));
  }

  private RawHttp open(ClientPort.Listener port) {
    RawHttp connection = RawHttp.connect(port.url().port());
    running.add(connection);
    connection.send("POST /exchange HTTP/1.1\r\nHost: localhost\r\n" + FRAMES + CHUNKED);
    assertThat(connection.head().status()).isEqualTo(200);
    return connection;
  }

  private static byte[] nextResponse(RawHttp connection) {
    byte[] chunk;
    do {
      chunk = connection.chunk();
    } while (chunk[4] == 0);
    return chunk;
  }

  @Test
  void aBurstHasThisForm() {
    RawHttp connection = open(bind(BurstProtocolTest::echo));

    connection.sendChunk(frame(18, 5, "42" + FIELDS + "0000000161" + "00000000"));

    String first = "00" + "00000013" + "0002" + INDEX_AND_LEADER + "61";
    String second = "01" + "00000012" + "0002" + INDEX_AND_LEADER;
    assertThat(nextResponse(connection)).isEqualTo(frame(5, 5, first + second));
    assertThat(seen)
        .containsExactly(
            new Command(Head.of(7), ByteString.copyFromUtf8("a"), 0, "", new Session(9, 3, 2, 40)),
            new Command(Head.of(7), ByteString.EMPTY, 0, "", new Session(9, 4, 2, 40)));
    assertThat(recorded).containsExactly(Status.OK, Status.OK);
  }

  @Test
  void aMalformedBurstFailsAloneAndAsAWhole() {
    RawHttp connection = open(bind(BurstProtocolTest::echo));
    String command = "0000000161";
    String noSession = "%016x%016x%024x".formatted(7, 0, 0);
    String after = FIELDS.substring(0, 96) + "%016x%024x".formatted(2, 0);
    String requestId = FIELDS.substring(0, 104) + "0000000161" + "00000000";

    for (byte[] burst :
        List.of(
            frame(18, 1, "42" + FIELDS),
            frame(18, 2, "42" + FIELDS + command + "0000"),
            frame(18, 3, "42" + FIELDS + command + "0000000261"),
            frame(18, 4, "42" + FIELDS + command + "ffffffff"),
            frame(18, 5, "42" + FIELDS + command.repeat(129)),
            frame(18, 6, "40" + noSession + command),
            frame(18, 7, "46" + after + command),
            frame(18, 8, "42" + requestId + command),
            frame(19, 9, "42" + FIELDS + command))) {
      assertThat(new String(nextResponse(connection.sendChunk(burst)), ISO_8859_1))
          .matches("(?s).{4}\1.{8}\3.{17}(burst|flags): .*");
    }
    assertThat(seen).isEmpty();
  }

  @Test
  void aCancellationReachesEachCommandAndReleasesItsMemory() {
    AtomicInteger cancelled = new AtomicInteger();
    RawHttp connection =
        open(bind(_ -> Flux.<GroupResponse>never().doOnCancel(cancelled::incrementAndGet)));
    LongSupplier bytes = used.get(ClientPort.Resource.BYTES);

    connection.sendChunk(frame(18, 5, "42" + FIELDS + "00000000".repeat(128)));
    await().atMost(WAIT).until(() -> seen.size() == 128);
    assertThat(bytes.getAsLong()).isGreaterThan(64 << 10);
    connection.sendChunk(frame(3, 5, ""));

    await().atMost(WAIT).until(() -> cancelled.get() == 128 && bytes.getAsLong() == 0);
  }

  // ---- the client

  private RaftGroup<String, String, Void, Void> group(Object url, Duration timeout) {
    RaftClient<String, String, Void, Void> client =
        RaftClient.builder(Codecs.withoutQueries(Codec.STRING, Codec.STRING))
            .urls(url.toString())
            .requestTimeout(timeout)
            .connector(RaftHttpConnector.builder().loopResources(loop).build())
            .build();
    running.add(() -> client.closeGracefully().block(WAIT));
    assertThat(client.group(0).propose("first").block(WAIT)).isEqualTo("first");
    return client.group(0);
  }

  /** Proposes on the connection's event loop, which can write nothing in the meantime. */
  private List<CompletableFuture<String>> proposeTogether(RaftGroup<String, String, ?, ?> group) {
    return CompletableFuture.supplyAsync(
            () -> COMMANDS.stream().map(command -> outcome(group.propose(command))).toList(),
            loop.onClient(LoopResources.DEFAULT_NATIVE))
        .join();
  }

  private static CompletableFuture<String> outcome(Mono<String> result) {
    return result
        .onErrorResume(
            RequestException.class, e -> Mono.just(e.reason() + " " + e.isIndeterminate()))
        .toFuture();
  }

  private static List<String> join(List<CompletableFuture<String>> outcomes) {
    return outcomes.stream().map(CompletableFuture::join).toList();
  }

  private static boolean is(GroupRequest request, String body) {
    return GroupRequests.body(request).toStringUtf8().equals(body);
  }

  @Test
  void noResponseWaitsForAnotherOne() {
    var port = bind(request -> is(request, "20") ? Flux.never() : echo(request));

    List<CompletableFuture<String>> outcomes = proposeTogether(group(port.url(), WAIT));

    assertThat(join(outcomes.subList(21, 40))).isEqualTo(COMMANDS.subList(21, 40));
    assertThat(outcomes.get(20)).isNotDone();
  }

  @Test
  void largeResultsDoNotAddUp() {
    GroupResponse large = GroupResponse.ok(ByteString.copyFromUtf8("x".repeat(1 << 20)));
    var port = bind(request -> is(request, "first") ? echo(request) : Flux.just(large));

    assertThat(join(proposeTogether(group(port.url(), WAIT))))
        .allMatch(result -> result.length() == 1 << 20);
    assertThat(seen).hasSize(41);
  }

  @Test
  void aPortWithoutMemoryForABurstServesItsCommandsAlone() {
    memoryBytes = 16 << 10;
    var port = bind(BurstProtocolTest::echo);

    assertThat(join(proposeTogether(group(port.url(), WAIT)))).isEqualTo(COMMANDS);
  }

  @ParameterizedTest
  @ValueSource(booleans = {false, true})
  void aCommandContinuesAloneWithItsNumberAndStaysIndeterminate(boolean indeterminate) {
    Queue<GroupResponse> failures =
        new ConcurrentLinkedQueue<>(
            List.of(
                GroupResponse.failure(Status.NO_LEADER, indeterminate, "none"),
                GroupResponse.failure(Status.OVERLOADED, false, "full")));
    var port = bind(request -> is(request, "20") ? Flux.just(failures.remove()) : echo(request));

    List<String> expected = new ArrayList<>(COMMANDS);
    expected.set(20, "OVERLOADED " + indeterminate);
    assertThat(join(proposeTogether(group(port.url(), WAIT)))).isEqualTo(expected);
    assertThat(seen.stream().filter(command -> is(command, "20")))
        .extracting(command -> command.session().sequence())
        .containsExactly(22L, 22L);
  }

  /** Starts a host that echoes single requests, and responds to each burst with a given frame. */
  private String host(int type, String payload) {
    RawServer.Script script =
        (connection, head) -> {
          connection.send("HTTP/1.1 200 OK\r\n" + FRAMES + CHUNKED);
          while (true) {
            ByteBuffer in = ByteBuffer.wrap(connection.chunk());
            while (in.hasRemaining()) {
              byte[] request = new byte[in.getInt()];
              int kind = in.get();
              long id = in.getLong();
              in.get(request);
              if (kind < 16) {
                connection.sendChunk(frame(0, 0, ""));
              } else if (request[0] >= 64) {
                bursts.incrementAndGet();
                connection.sendChunk(frame(type, type == 0 ? 0 : id, payload));
              } else {
                String body = kind == 18 ? HEX.formatHex(request, 61, request.length) : "";
                connection.sendChunk(frame(1, id, "0002" + INDEX_AND_LEADER + body));
              }
            }
          }
        };
    RawServer server = new RawServer(_ -> script);
    running.add(server);
    return server.url();
  }

  @ParameterizedTest
  @ValueSource(strings = {"03", "04"})
  void afterAHostRefusesABurstAsInvalidOrTooLargeTheCommandsGoAlone(String status) {
    var group = group(host(1, status + "00" + INDEX_AND_LEADER), WAIT);

    assertThat(join(proposeTogether(group))).isEqualTo(COMMANDS);
    assertThat(join(proposeTogether(group))).isEqualTo(COMMANDS);
    assertThat(bursts).hasValue(1);
  }

  @ParameterizedTest
  @ValueSource(
      strings = {
        "5 ",
        "5 00000000ff",
        "5 7f00000012000000000000000000000000000000000000",
        "1 000000000000000000000000000000000000"
      })
  void afterAMalformedResponseTheCommandsGoAlone(String response) {
    var group = group(host(response.charAt(0) - '0', response.substring(2)), WAIT);

    assertThat(join(proposeTogether(group))).isEqualTo(COMMANDS);
    assertThat(bursts).hasValue(1);
  }

  @Test
  void aBurstWithoutAResponseTimesOutAsIndeterminate() {
    var group = group(host(0, ""), Duration.ofSeconds(2));

    // A command that has joined late may have time left for an attempt of its own.
    assertThat(proposeTogether(group).get(ALONE).join()).isEqualTo("TIMEOUT true");
  }
}
