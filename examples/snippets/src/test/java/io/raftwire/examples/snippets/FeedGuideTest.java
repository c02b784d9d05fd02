// Copyright 2026 The Raftwire Authors
// SPDX-License-Identifier: Apache-2.0
package io.raftwire.examples.snippets;

import static io.raftwire.examples.snippets.SumMember.CODECS;
import static io.raftwire.examples.snippets.SumMember.PATIENCE;
import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.raftwire.group.GroupRequest.Kind;
import io.raftwire.http.RaftHttpTransport;
import io.raftwire.http.client.RaftHttpClientPort;
import io.raftwire.http.client.RaftHttpConnector;
import io.raftwire.raft.CompactedException;
import io.raftwire.raft.client.AccessDeniedException;
import io.raftwire.raft.client.RaftClient;
import io.raftwire.raft.client.RaftGroup;
import io.raftwire.raft.client.ReadConsistency;
import io.raftwire.raft.client.RequestException;
import io.raftwire.raft.node.RaftNode;
import io.raftwire.raft.node.RaftNodeBuilder;
import io.raftwire.testkit.Ports;
import io.raftwire.testkit.Retries;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.function.Consumer;
import java.util.stream.LongStream;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;
import reactor.core.publisher.Flux;
import reactor.test.StepVerifier;
import reactor.test.subscriber.TestSubscriber;
import reactor.util.retry.Retry;

/** Runs the code of core/docs/feeds.md, and the near reads of clients.md, on real sockets. */
@Tag("long")
@Timeout(300)
class FeedGuideTest {

  @TempDir private Path root;

  private final List<String> peerUrls = Stream.generate(Ports::freeUrl).limit(4).toList();
  private final List<String> clientUrls = Stream.generate(Ports::freeUrl).limit(4).toList();
  private final Map<Integer, RaftNode<Long, Long, Sum>> nodes = new TreeMap<>();
  private Consumer<RaftHttpClientPort.Builder> port = builder -> builder.allowFeeds(true);
  private Consumer<RaftNodeBuilder<Long, Long, Sum>> settings = builder -> {};
  private int founders;

  private static Flux<Long> guideLines(RaftGroup<Long, Long, String, Long> group) {
    Flux<Long> sums =
        group
            .readWithPosition("value")
            .flatMapMany(
                start ->
                    group
                        .applied(start.position() + 1)
                        .scan(start.value(), (sum, applied) -> sum + applied.command().orElse(0L)))
            .retryWhen(
                Retry.fixedDelay(Long.MAX_VALUE, Duration.ofSeconds(1))
                    .filter(e -> e instanceof CompactedException || e instanceof RequestException));
    return sums;
  }

  @AfterEach
  void kill() {
    nodes.values().forEach(node -> node.kill().block());
  }

  private void start(int member) {
    var clientPort = RaftHttpClientPort.builder(clientUrls.get(member));
    port.accept(clientPort);
    var builder =
        RaftNode.builder(new Sum(member), CODECS)
            .directory(root.resolve("member-" + member))
            .url(peerUrls.get(member))
            .initialMembers(String.join(",", peerUrls.subList(0, founders)))
            .learner(member >= founders)
            .heartbeatInterval(Duration.ofMillis(30))
            .electionTimeout(Duration.ofMillis(300))
            .requestTimeout(PATIENCE)
            .transport(RaftHttpTransport.factory())
            .clientPort(clientPort.build());
    settings.accept(builder);
    nodes.put(member, builder.build());
    nodes.get(member).start().block();
  }

  private void found(int members) {
    founders = members;
    for (int member = 0; member < members; member++) {
      start(member);
    }
    nodes.get(0).found().block();
  }

  private RaftClient.Builder<Long, Long, String, Long> client(int member) {
    return RaftClient.builder(CODECS)
        .urls(clientUrls.get(member))
        .connector(RaftHttpConnector.create())
        .requestTimeout(PATIENCE);
  }

  @Test
  void theGuideShowsTheseLines() throws IOException {
    String source =
        Files.readString(Path.of("src/test/java/io/raftwire/examples/snippets/FeedGuideTest.java"));
    String lines =
        source.substring(source.indexOf("    Flux<Long> sums"), source.indexOf("    return sums"));

    assertThat(Files.readString(Documents.ROOT.resolve("core/docs/feeds.md")))
        .containsIgnoringWhitespaces(lines);
  }

  @Test
  void aFeedHasEachCommandOnceThroughAKilledLeaderAndARollingRestart() {
    found(3);
    try (var client = client(0).build()) {
      var group = client.group(0);
      TestSubscriber<Long> sums = TestSubscriber.create();
      guideLines(group).take(2001).subscribe(sums);
      await().atMost(PATIENCE).until(() -> !sums.getReceivedOnNext().isEmpty());

      for (int round = 0; round < 4; round++) {
        var writes = group.proposeAll(Flux.just(1L).repeat(499)).then().toFuture();
        if (round == 0) {
          int leader =
              nodes.keySet().stream()
                  .filter(member -> nodes.get(member).status().isLeader())
                  .findAny()
                  .orElse(0);
          nodes.get(leader).kill().block();
          start(leader);
        } else {
          var node = nodes.get(round - 1);
          node.readIndex().then(node.snapshot()).then(node.stop()).block();
          start(round - 1);
        }
        writes.join();
      }

      sums.block(PATIENCE);
      assertThat(sums.getReceivedOnNext())
          .isEqualTo(LongStream.rangeClosed(0, 2000).boxed().toList());
      assertThat(group.applied(1).take(2000).count().block()).isEqualTo(2000);
    }
  }

  @Test
  void theGuideStartsAgainWhenItsPositionIsGone() {
    settings = builder -> builder.snapshotCatchUpEntries(0);
    found(1);
    try (var client = client(0).build()) {
      var group = client.group(0);
      TestSubscriber<Long> sums = TestSubscriber.builder().initialRequest(1).build();
      guideLines(group).subscribe(sums);
      await().atMost(PATIENCE).until(() -> !sums.getReceivedOnNext().isEmpty());
      Flux.range(0, 20).concatMap(each -> group.propose(1L)).blockLast();
      // A member keeps its log for a running feed, but not across a restart.
      nodes.get(0).stop().block();
      start(0);
      nodes.get(0).readIndex().then(nodes.get(0).snapshot()).block();

      sums.request(100);

      await().atMost(PATIENCE).until(() -> sums.getReceivedOnNext().contains(20L));
      assertThat(sums.getReceivedOnNext()).isSorted().hasSizeLessThan(21);
    }
  }

  @Test
  void theGuideSurvivesAnOutageOfAllMembers() {
    found(1);
    try (var client = client(0).requestTimeout(Duration.ofMillis(500)).build()) {
      TestSubscriber<Long> sums = TestSubscriber.create();
      guideLines(client.group(0)).subscribe(sums);
      await().atMost(PATIENCE).until(() -> !sums.getReceivedOnNext().isEmpty());
      nodes.get(0).kill().block();
      StepVerifier.create(client.group(0).applied(1).retry(1)).verifyError(RequestException.class);

      start(0);
      nodes.get(0).propose(5L).block();

      await().atMost(PATIENCE).until(() -> sums.getReceivedOnNext().contains(5L));
    }
  }

  @Test
  void aPortServesNoFeedByDefaultWhateverItsAuthorizerSays() {
    port = builder -> builder.authorizer((principal, group, kind, request) -> true);
    found(1);
    try (var client = client(0).build()) {
      StepVerifier.create(client.group(0).applied(1))
          .verifyErrorSatisfies(
              failure ->
                  assertThat(failure)
                      .isInstanceOf(AccessDeniedException.class)
                      .hasMessageContaining("allowFeeds"));
    }
  }

  @Test
  void theAuthorizerSeesAFeedAsAKindOfItsOwn() {
    List<Object> seen = new CopyOnWriteArrayList<>();
    port =
        port.andThen(
            builder ->
                builder.authorizer(
                    (principal, group, kind, request) ->
                        seen.add(kind + " " + request) && kind != Kind.FEED));
    found(1);
    try (var client = client(0).build()) {
      StepVerifier.create(client.group(0).applied(7)).verifyError(AccessDeniedException.class);
      assertThat(seen).endsWith("FEED 7");
      assertThat(client.group(0).watch("value").blockFirst()).isZero();
    }
  }

  @Test
  void staleReadsStayAtTheNearLearner() {
    found(3);
    start(3);
    try (var client =
        client(3).requestTimeout(Duration.ofSeconds(10)).readFromNearest(true).build()) {
      var group = client.group(0);
      await().atMost(PATIENCE).ignoreExceptions().until(() -> group.propose(1L).block() > 0);
      var reads = group.read(ReadConsistency.STALE, "member").repeat(49).distinct().collectList();

      // On a busy machine, one measurement may show another member as nearer.
      await().atMost(PATIENCE).ignoreExceptions().until(() -> reads.block().equals(List.of(3L)));

      nodes.get(3).kill().block();
      assertThat(reads.retryWhen(Retries.AFTER_PAUSE).block()).isNotEmpty().doesNotContain(3L);
    }
  }

  /** The query "member" returns the member that runs it. */
  private static final class Sum extends SumMember.Sum {
    private final long member;

    Sum(long member) {
      this.member = member;
    }

    @Override
    public Long query(String query) {
      return query.equals("member") ? member : super.query(query);
    }
  }
}
