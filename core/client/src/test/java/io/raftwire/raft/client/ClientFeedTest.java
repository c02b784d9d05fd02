// Copyright 2026 The Raftwire Authors
// SPDX-License-Identifier: Apache-2.0
package io.raftwire.raft.client;

import static org.assertj.core.api.Assertions.assertThat;

import com.google.protobuf.ByteString;
import io.raftwire.group.FeedEvent;
import io.raftwire.group.GroupRequest;
import io.raftwire.group.GroupResponse;
import io.raftwire.group.GroupResponse.Status;
import io.raftwire.raft.CompactedException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Random;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.stream.LongStream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;
import reactor.core.publisher.Flux;
import reactor.core.publisher.Sinks;
import reactor.test.scheduler.VirtualTimeScheduler;
import reactor.test.subscriber.TestSubscriber;

/**
 * A member such as "1-3" has those positions, emits them as a page, and then stops once. "old" has
 * no feeds, and "electing" is not ready during the first second.
 */
class ClientFeedTest {

  private final VirtualTimeScheduler time = VirtualTimeScheduler.create();

  @ParameterizedTest(name = "{0}")
  @CsvSource({
    "each member has a part,             1-3,      4-6,  1 2 3 4 5 6 gone(7)",
    "the parts overlap,                  1-4,      3-6,  1 2 3 4 5 6 gone(7)",
    "no member has the next position,    1-3,      5-6,  1 2 3 gone(4)",
    "a member that is not ready counts,  electing, 5-6,  1 2 3 4 5 6 gone(7)",
    "an old member does not hide a loss, old,      5-6,  gone(1)",
    "whichever is asked first,           5-6,      old,  gone(1)"
  })
  void aFeedEmitsWhatAnyMemberHasBeforeItNamesWhatIsGone(
      String name, String a, String b, String expected) {
    Map<String, String> members = new HashMap<>(Map.of("a", a, "b", b));
    time.schedule(() -> members.replace("a", "electing", "1-4"), 1, TimeUnit.SECONDS);
    var client =
        RaftClient.builder(Codecs.withoutQueries(Codec.STRING, Codec.STRING))
            .urls("http://a:1,http://b:1")
            .environment(time, new Random(1))
            .connector((url, request) -> serve(members.get(url.host()), request))
            .build();
    TestSubscriber<Long> slow = TestSubscriber.builder().initialRequest(0).build();
    client.group(0).applied(1).map(Applied::position).subscribe(slow);

    // This takes less than the request timeout.
    for (int i = 0; i < 9; i++) {
      time.advanceTimeBy(Duration.ofSeconds(1));
      slow.request(1);
    }

    List<String> signals =
        new ArrayList<>(slow.getReceivedOnNext().stream().map(String::valueOf).toList());
    signals.add("gone(" + ((CompactedException) slow.expectTerminalError()).position() + ")");
    assertThat(String.join(" ", signals)).isEqualTo(expected);
  }

  @ParameterizedTest(name = "seed {0}")
  @ValueSource(ints = {1, 2, 3, 4, 5})
  void feedsOfAnyPaceGetEachEventOnceAndShareARequestOnceTheyHaveCaughtUp(int seed) {
    Random random = new Random(seed);
    Sinks.Many<Long> log = Sinks.many().replay().all();
    AtomicInteger requests = new AtomicInteger();
    var client =
        RaftClient.builder(Codecs.withoutQueries(Codec.STRING, Codec.STRING))
            .urls("http://a:1")
            .environment(time, new Random(1))
            .connector(
                (_, request) ->
                    request instanceof GroupRequest.Feed(_, long from)
                        ? pages(log, from)
                            .startWith(page(from - 1, List.of()))
                            .doOnSubscribe(_ -> requests.incrementAndGet())
                            .doFinally(_ -> requests.decrementAndGet())
                        : Flux.just(GroupResponse.ok(null)))
            .build();
    Map<TestSubscriber<Long>, Long> starts = new LinkedHashMap<>();

    for (long position = 1; position <= 100; position++) {
      if (random.nextInt(5) == 0) {
        TestSubscriber<Long> next = TestSubscriber.builder().initialRequest(0).build();
        starts.put(next, random.nextLong(1, position + 1));
        client.group(0).applied(starts.get(next)).map(Applied::position).subscribe(next);
      }
      starts.keySet().stream()
          .filter(_ -> random.nextInt(3) == 0)
          .forEach(one -> one.request(random.nextLong(1, 5)));
      log.tryEmitNext(position).orThrow();
      time.advanceTime();
    }
    starts.keySet().forEach(one -> one.request(1000));
    time.advanceTime();

    starts.forEach(
        (one, from) ->
            assertThat(one.getReceivedOnNext())
                .isEqualTo(LongStream.rangeClosed(from, 100).boxed().toList()));
    assertThat(requests).hasValue(1);
    starts.keySet().forEach(TestSubscriber::cancel);
    assertThat(requests).hasValue(0);
  }

  @Test
  void theStopSignalFailsFeedsAndWatchesWithoutDemandButNoQuery() {
    Sinks.Empty<Void> stop = Sinks.empty();
    Codec<String> text = Codec.STRING;
    var group =
        RaftClient.builder(new Codecs<>(text, text, text, text))
            .urls("http://a:1")
            .environment(time, new Random(1))
            .streamsUntil(stop.asMono())
            .connector(
                (_, request) ->
                    switch (request) {
                      case GroupRequest.Feed _ ->
                          Flux.just(page(1, List.of(new FeedEvent(1, 1, 0, 0, ByteString.EMPTY))))
                              .concatWith(Flux.never());
                      case GroupRequest.Watch _ -> Flux.never();
                      default -> Flux.just(GroupResponse.ok(ByteString.copyFromUtf8("done")));
                    })
            .build()
            .group(0);
    List<TestSubscriber<Object>> subscribers = new ArrayList<>();
    for (Flux<?> stream : List.of(group.applied(1), group.watch("all"))) {
      subscribers.add(TestSubscriber.builder().initialRequest(0).build());
      stream.subscribe(subscribers.getLast());
    }
    time.advanceTime();

    stop.tryEmitEmpty().orThrow();
    TestSubscriber<String> query = TestSubscriber.create();
    group.read("all").subscribe(query);
    time.advanceTime();

    assertThat(subscribers)
        .extracting(one -> ((RequestException) one.expectTerminalError()).reason())
        .containsExactly(RequestException.Reason.NOT_RUNNING, RequestException.Reason.NOT_RUNNING);
    assertThat(query.getReceivedOnNext()).containsExactly("done");
  }

  @Test
  void aPausedFeedCollectsNoPagesOfAMemberWhoseFirstPageHasEvents() {
    Sinks.Many<Long> log = Sinks.many().replay().all();
    AtomicInteger requests = new AtomicInteger();
    var client =
        RaftClient.builder(Codecs.withoutQueries(Codec.STRING, Codec.STRING))
            .urls("http://a:1")
            .environment(time, new Random(1))
            .connector(
                (_, request) ->
                    request instanceof GroupRequest.Feed(_, long from)
                        ? pages(log, from).doOnSubscribe(_ -> requests.incrementAndGet())
                        : Flux.just(GroupResponse.ok(null)))
            .build();
    TestSubscriber<Object> live = TestSubscriber.create();
    client.group(0).applied(1).subscribe(live);
    client.group(0).applied(1).subscribe(TestSubscriber.builder().initialRequest(0).build());

    for (long position = 1; position <= 100; position++) {
      log.tryEmitNext(position).orThrow();
      time.advanceTime();
    }

    assertThat(live.getReceivedOnNext()).hasSize(100);
    assertThat(requests).hasValue(2);
  }

  private static Flux<GroupResponse> pages(Sinks.Many<Long> log, long from) {
    return log.asFlux()
        .filter(position -> position >= from)
        .map(at -> page(at, List.of(new FeedEvent(at, 1, 0, 0, ByteString.EMPTY))));
  }

  private static GroupResponse page(long position, List<FeedEvent> events) {
    return new GroupResponse(Status.OK, false, FeedEvent.encode(events), 1, 0, null, position);
  }

  private static Flux<GroupResponse> serve(String member, GroupRequest request) {
    if (!(request instanceof GroupRequest.Feed feed)) {
      return Flux.just(GroupResponse.ok(null));
    } else if (!member.contains("-")) {
      Status status = member.equals("old") ? Status.REJECTED : Status.NO_LEADER;
      return Flux.just(GroupResponse.failure(status, false, member));
    }
    long position = feed.position();
    long last = Long.parseLong(member.substring(2));
    if (position < Long.parseLong(member.substring(0, 1)) || position > last) {
      return Flux.just(new GroupResponse(Status.COMPACTED, false, null, 1, 0, null, position));
    }
    List<FeedEvent> events =
        LongStream.rangeClosed(position, last)
            .mapToObj(at -> new FeedEvent(at, 1, 0, 0, ByteString.EMPTY))
            .toList();
    return Flux.just(page(last, events), GroupResponse.failure(Status.NOT_RUNNING, false, "stops"));
  }
}
