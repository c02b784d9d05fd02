// Copyright 2026 The Raftwire Authors
// SPDX-License-Identifier: Apache-2.0
package io.raftwire.raft.client;

import static org.assertj.core.api.Assertions.assertThat;

import com.google.protobuf.ByteString;
import io.raftwire.MemberId;
import io.raftwire.PeerUrl;
import io.raftwire.group.FeedEvent;
import io.raftwire.group.GroupRequest;
import io.raftwire.group.GroupResponse;
import io.raftwire.group.GroupResponse.Status;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Random;
import java.util.Set;
import java.util.TreeMap;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import reactor.core.publisher.Flux;
import reactor.core.publisher.Mono;
import reactor.core.publisher.Sinks;
import reactor.test.scheduler.VirtualTimeScheduler;
import reactor.test.subscriber.TestSubscriber;

/**
 * The members are a, b and c, and a leads. Each result is the name of the member that served it.
 */
class NearReadsTest {

  private final VirtualTimeScheduler time = VirtualTimeScheduler.create();
  private final Map<String, Integer> millis = new HashMap<>(Map.of("a", 100, "b", 40, "c", 1));
  private final Map<String, Long> indexes = new HashMap<>(Map.of("a", 9L, "b", 5L, "c", 7L));
  private final Set<String> down = new HashSet<>();
  private final Sinks.Many<String> crashes = Sinks.many().multicast().directBestEffort();
  private final List<Long> minIndexes = new ArrayList<>();
  private final Set<String> feeding = new HashSet<>();
  private int pagesPerFeed = 1;

  private RaftGroup<String, String, String, String> group(String hosts, boolean near) {
    var client =
        RaftClient.builder(new Codecs<>(Codec.STRING, Codec.STRING, Codec.STRING, Codec.STRING))
            .urls(hosts.replaceAll("(\\w)", "http://$1:1").replace(' ', ','))
            .readFromNearest(near)
            .environment(time, new Random(1))
            .connector(this::serve)
            .build();
    time.advanceTimeBy(Duration.ofSeconds(1));
    return client.group(0);
  }

  private Flux<GroupResponse> serve(PeerUrl url, GroupRequest request) {
    String host = url.host();
    if (down.contains(host)) {
      return Flux.just(GroupResponse.failure(Status.NOT_RUNNING, false, "refused"));
    }
    Map<MemberId, PeerUrl> urls = new TreeMap<>();
    millis
        .keySet()
        .forEach(id -> urls.put(MemberId.parse(id), PeerUrl.parse("http://" + id + ":1")));
    ByteString name = ByteString.copyFromUtf8(host);
    var cluster = new GroupResponse.Cluster(9, urls);
    Mono<Long> roundTrip = Mono.delay(Duration.ofMillis(millis.get(host)), time);
    if (request instanceof GroupRequest.Feed feed) {
      feeding.add(host);
      return roundTrip
          .thenMany(Flux.range((int) feed.position(), pagesPerFeed))
          .map(position -> page(position, name))
          .concatWith(crashes.asFlux().any(host::equals).then(Mono.error(new Exception("reset"))))
          .doOnCancel(() -> feeding.remove(host));
    } else if (request instanceof GroupRequest.Query query && query.consistency().isStale()) {
      minIndexes.add(query.minIndex());
    }
    return roundTrip
        .thenReturn(new GroupResponse(Status.OK, false, name, indexes.get(host), 0xa, cluster))
        .flux();
  }

  private static GroupResponse page(long position, ByteString command) {
    ByteString events = FeedEvent.encode(List.of(new FeedEvent(position, 1, 0, 0, command)));
    return new GroupResponse(Status.OK, false, events, 0, 0, null, position);
  }

  private String await(Mono<String> request) {
    var result = request.toFuture();
    time.advanceTimeBy(Duration.ofSeconds(1));
    return result.getNow("pending");
  }

  private void crash(String host) {
    down.add(host);
    crashes.emitNext(host, Sinks.EmitFailureHandler.FAIL_FAST);
  }

  @ParameterizedTest(name = "{0}")
  @CsvSource({
    "by default the leader serves,            c,     false, 1, a",
    "the nearest of the configured members,   a b c, true,  1, c",
    "a nearer member is discovered,           a,     true,  1, c",
    "a configured one wins if it is as near,  c,     true, 43, c",
    "but not if it is much farther,           c,     true, 70, b"
  })
  void readsGoToTheNearestMemberAndCommandsToTheLeader(
      String name, String given, boolean near, int millisToC, String reader) {
    millis.put("c", millisToC);
    var group = group(given, near);

    assertThat(await(group.propose("x"))).isEqualTo("a");
    assertThat(await(group.read(ReadConsistency.STALE, "q"))).isEqualTo(reader);
    assertThat(await(group.readStale(Duration.ofSeconds(1), "q"))).isEqualTo(reader);
    assertThat(await(group.read("q"))).isEqualTo(reader);
    assertThat(await(group.watch("q").next())).isEqualTo(reader);
  }

  @Test
  void readsAndFeedsFailOverAndReturn() {
    var group = group("c", true);
    List<String> events = new ArrayList<>();
    group.applied(1).subscribe(each -> events.add(each.position() + each.command().orElseThrow()));
    assertThat(await(group.read("q"))).isEqualTo("c");

    crash("c");
    assertThat(await(group.read("q"))).isEqualTo("b");
    time.advanceTimeBy(Duration.ofMinutes(1));
    down.clear();
    time.advanceTimeBy(Duration.ofSeconds(10));

    assertThat(await(group.read("q"))).isEqualTo("c");
    time.advanceTimeBy(Duration.ofMinutes(1));
    assertThat(events).containsExactly("1c", "2b", "3c");
  }

  @Test
  void aFeedWithoutDemandStaysWithTheMemberThatKeepsItsHistory() {
    down.add("c");
    var group = group("b c", true);
    TestSubscriber<Object> paused = TestSubscriber.builder().initialRequest(0).build();
    pagesPerFeed = 9;
    group.applied(1).subscribe(paused);
    time.advanceTimeBy(Duration.ofSeconds(1));

    down.clear();
    time.advanceTimeBy(Duration.ofMinutes(1));

    assertThat(feeding).containsExactly("b");
  }

  @Test
  void aStaleReadRequiresWhatEarlierReadsHaveSeen() {
    var group = group("c", true);

    assertThat(await(group.read(ReadConsistency.STALE, "q"))).isEqualTo("c");
    crash("c");
    assertThat(await(group.read(ReadConsistency.STALE, "q"))).isEqualTo("b");
    assertThat(await(group.readStale(Duration.ofSeconds(1), "q"))).isEqualTo("b");

    assertThat(minIndexes).containsExactly(0L, 7L, 7L);
  }
}
