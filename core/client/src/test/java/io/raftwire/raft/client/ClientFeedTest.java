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
import java.util.List;
import java.util.Map;
import java.util.Random;
import java.util.concurrent.TimeUnit;
import java.util.stream.LongStream;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import reactor.core.publisher.Flux;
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

  private static Flux<GroupResponse> serve(String member, GroupRequest request) {
    if (request.kind() != GroupRequest.Kind.FEED) {
      return Flux.just(GroupResponse.ok(null));
    } else if (!member.contains("-")) {
      Status status = member.equals("old") ? Status.REJECTED : Status.NO_LEADER;
      return Flux.just(GroupResponse.failure(status, false, member));
    }
    long position = request.position();
    long last = Long.parseLong(member.substring(2));
    if (position < Long.parseLong(member.substring(0, 1)) || position > last) {
      return Flux.just(new GroupResponse(Status.COMPACTED, false, null, 1, 0, null, position));
    }
    List<FeedEvent> events =
        LongStream.rangeClosed(position, last)
            .mapToObj(at -> new FeedEvent(at, 1, 0, ByteString.EMPTY))
            .toList();
    return Flux.just(
        new GroupResponse(Status.OK, false, FeedEvent.encode(events), 1, 0, null, last),
        GroupResponse.failure(Status.NOT_RUNNING, false, "stops"));
  }
}
