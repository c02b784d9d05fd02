// Copyright 2026 The Raftwire Authors
// SPDX-License-Identifier: Apache-2.0
package io.raftwire.http.client;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import com.google.protobuf.ByteString;
import io.raftwire.MemberId;
import io.raftwire.PeerUrl;
import io.raftwire.TransportRecorder;
import io.raftwire.group.ClientPort;
import io.raftwire.group.ClientRecorder;
import io.raftwire.group.FeedEvent;
import io.raftwire.group.GroupRequest;
import io.raftwire.group.GroupResponse;
import io.raftwire.group.GroupResponse.Status;
import io.raftwire.group.GroupService;
import io.raftwire.http.testkit.RawClient;
import io.raftwire.raft.client.Applied;
import io.raftwire.raft.client.Codec;
import io.raftwire.raft.client.Codecs;
import io.raftwire.raft.client.RaftClient;
import io.raftwire.raft.client.RequestException;
import java.io.IOException;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.atomic.AtomicLong;
import java.util.stream.LongStream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;
import reactor.core.publisher.Flux;
import reactor.test.StepVerifier;
import reactor.test.subscriber.TestSubscriber;

/** Feeds over real sockets, with a fake service. */
@Timeout(120)
class FeedProtocolTest {

  private static final Duration WAIT = Duration.ofSeconds(60);
  private static final GroupResponse STOPS =
      GroupResponse.failure(Status.NOT_RUNNING, false, "bye");

  private final AtomicLong start = new AtomicLong(-1);
  private volatile GroupService service = request -> Flux.just(page(9), STOPS);
  private ClientPort.Listener listener;

  @BeforeEach
  void bind() {
    GroupService checked =
        request -> {
          if (request.kind() == GroupRequest.Kind.PING) {
            return Flux.just(GroupResponse.ok(null));
          } else if (request instanceof GroupRequest.Feed feed) {
            start.set(feed.position());
          }
          return service.exchange(request);
        };
    var context =
        new ClientPort.Context(
            MemberId.of(1),
            (principal, authorizer) -> checked,
            TransportRecorder.noop(),
            ClientRecorder.NONE,
            1 << 20);
    listener = RaftHttpClientPort.at("http://127.0.0.1:0").bind(context).block(WAIT);
  }

  @AfterEach
  void close() {
    listener.close().block(WAIT);
  }

  private static FeedEvent event(long position, String command) {
    return new FeedEvent(position, 1, 0, 0, ByteString.copyFromUtf8(command));
  }

  private static GroupResponse page(long position, FeedEvent... events) {
    return new GroupResponse(
        Status.OK, false, FeedEvent.encode(List.of(events)), 0, 0, null, position);
  }

  private RawClient.Response get(String query, String headers) throws IOException {
    String host = headers.startsWith("Host") ? "" : "Host: localhost:1\r\n";
    String lines = host + (headers.isEmpty() ? "" : headers + "\r\n");
    try (RawClient client = RawClient.connect(listener.url().port())) {
      String head = "GET /groups/7/applied" + query + " HTTP/1.1\r\n" + lines + "\r\n";
      return client.write(head.getBytes(UTF_8)).response();
    }
  }

  private RaftClient<String, String, String, String> client(boolean duplex) {
    PeerUrl url = listener.url();
    return RaftClient.builder(new Codecs<>(Codec.STRING, Codec.STRING, Codec.STRING, Codec.STRING))
        .urls(url.toString())
        .connector(RaftHttpConnector.builder().duplex(duplex).build())
        .requestTimeout(WAIT)
        .build();
  }

  @Test
  void noCommandForgesAnEvent() throws IOException {
    FeedEvent forging = event(2000, " é\n\nid: 9\revent: x\r\n");
    FeedEvent deadline = new FeedEvent(3000, 1, 1500, 0, null);
    service = any -> Flux.just(page(999), page(3000, event(1000, ""), forging, deadline), STOPS);

    RawClient.Response response = get("", "");

    assertThat(response.headers()).containsEntry("content-type", "text/event-stream");
    assertThat(response.body())
        .isEqualTo(
            """
            retry: 500
            id: 999
            event: position
            data: 999

            id: 1000
            data:\s

            id: 2000
            data:  é
            data:\s
            data: id: 9
            data: event: x
            data:\s

            id: 3000
            event: deadline
            data: 1970-01-01T00:00:01.500Z

            event: failure
            data: NOT_RUNNING: bye

            """);
  }

  @Test
  void anEventThatSpansPartsStaysWhole() throws IOException {
    String lines = "é\r\n\r".repeat(10_000);
    service = any -> Flux.just(page(4), page(5, event(5, lines)), STOPS);

    assertThat(get("?from=5", "").body())
        .startsWith(
            "retry: 500\nid: 5\ndata: "
                + "é\ndata: \ndata: ".repeat(10_000)
                + "\n\nevent: failure");
  }

  @ParameterizedTest
  @CsvSource({
    "'',       '',                                 200, 0",
    "?from=5,  '',                                 200, 5",
    "?from=5,  Last-Event-ID: 7000,                200, 7001",
    "'',       Last-Event-ID: 0,                   200, 1",
    "?from=5&lastEventId=7000, '',                 200, 7001",
    "?lastEventId=7000&from=5, Last-Event-ID: 8000, 200, 8001",
    "?from=5&lastEventId=, '',                     200, 5",
    "?lastEventId=x, '',                           400, -1",
    "?from=5&from=6, '',                           404, -1",
    "?from=5&after=6, '',                          404, -1",
    "?from=0,  '',                                 400, -1",
    "?from=x,  '',                                 400, -1",
    "'',       Last-Event-ID: 9223372036854775807, 400, -1",
    "'',       Host: [::1]:1,                      200, 0",
    "'',       Host: rebound.example:1,            403, -1",
    "'',       Origin: http://localhost,           400, -1"
  })
  void theRequestDecidesWhereAFeedStarts(String query, String header, int code, long position)
      throws IOException {
    assertThat(get(query, header).status()).isEqualTo(code);
    assertThat(start).hasValue(position);
  }

  @ParameterizedTest
  @CsvSource({
    "NO_LEADER, */*,               503",
    "NO_LEADER, text/event-stream, 200",
    "COMPACTED, text/event-stream, 410",
    "FORBIDDEN, text/event-stream, 403"
  })
  void aBrowserGivesUpOnlyAtAFailureThatLasts(Status status, String accept, int code)
      throws IOException {
    service = any -> Flux.just(GroupResponse.failure(status, false, "why"));

    RawClient.Response response = get("", "Accept: " + accept);

    assertThat(response.status()).isEqualTo(code);
    assertThat(response.body()).contains("why");
  }

  @ParameterizedTest(name = "duplex: {0}")
  @ValueSource(booleans = {true, false})
  void aSubscriberWithoutDemandStopsTheHostAndLosesNoPage(boolean duplex) {
    AtomicLong pages = new AtomicLong();
    String command = "x".repeat(100_000);
    AtomicLong attempts = new AtomicLong();
    service =
        request ->
            Flux.range((int) ((GroupRequest.Feed) request).position(), 1_000_000)
                .doOnSubscribe(subscription -> attempts.incrementAndGet())
                .map(position -> page(position, event(position, command)))
                .doOnNext(page -> pages.incrementAndGet());
    TestSubscriber<Long> slow = TestSubscriber.builder().initialRequest(0).build();

    try (var client = client(duplex)) {
      client.group(7).applied(1).map(Applied::position).take(20).subscribe(slow);
      for (int count = 1; count <= 20; count++) {
        slow.request(1);
        int expected = count;
        await()
            .atMost(WAIT)
            .pollInterval(Duration.ofMillis(5))
            .until(() -> slow.getReceivedOnNext().size() == expected);
      }
    }

    assertThat(slow.getReceivedOnNext()).isEqualTo(LongStream.rangeClosed(1, 20).boxed().toList());
    // Without duplex, the sockets' buffers hold pages too.
    assertThat(pages).hasValueLessThan(duplex ? 25 : 500);
    // A long pause of a busy machine may break the connection.
    assertThat(attempts).hasValueLessThan(4);
  }

  @Test
  void aHostWithoutFeedsIsNamedAsTheCause() {
    // This is the response of release 0.1.0.
    service =
        any ->
            Flux.just(
                GroupResponse.failure(Status.INVALID, false, "flags: 33 (expected: 0 to 31)"));

    try (var client = client(true)) {
      StepVerifier.create(client.group(7).applied(1))
          .verifyErrorSatisfies(
              failure ->
                  assertThat(failure)
                      .isInstanceOf(RequestException.class)
                      .hasMessage(
                          "the host runs a release of Raftwire without feeds; upgrade the hosts"));
    }
  }
}
