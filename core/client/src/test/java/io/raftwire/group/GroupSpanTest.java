// Copyright 2026 The Raftwire Authors
// SPDX-License-Identifier: Apache-2.0
package io.raftwire.group;

import static org.assertj.core.api.Assertions.assertThat;

import com.google.protobuf.ByteString;
import io.raftwire.PeerChannel;
import io.raftwire.PeerRecorder.Direction;
import io.raftwire.group.GroupRequest.Kind;
import io.raftwire.group.GroupResponse.Status;
import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import reactor.core.publisher.Flux;
import reactor.util.context.Context;
import reactor.util.context.ContextView;

class GroupSpanTest implements ClientRecorder {

  private final List<String> outcomes = new ArrayList<>();
  private GroupSpan span =
      new Span(Map.of("traceparent", "own"), Context.of("span", "own"), outcomes);

  private record Span(Map<String, String> headers, ContextView context, List<String> outcomes)
      implements GroupSpan {
    @Override
    public void end(String outcome) {
      outcomes.add(outcome);
    }
  }

  @ParameterizedTest
  @CsvSource({
    "OK,        success",
    "NO_LEADER, no_leader",
    "watch,     success",
    "error,     error",
    "empty,     error",
    "silent,    cancelled"
  })
  void aSpanEndsOnceWithTheFirstSignal(String behavior, String outcome) {
    GroupResponse failure = GroupResponse.failure(Status.NO_LEADER, false, "");
    Flux<GroupResponse> responses =
        switch (behavior) {
          case "OK" -> Flux.just(GroupResponse.ok(null));
          case "NO_LEADER" -> Flux.just(failure);
          case "watch" -> Flux.just(GroupResponse.ok(null), failure).concatWith(Flux.never());
          case "error" -> Flux.error(new IOException("reset"));
          case "empty" -> Flux.empty();
          default -> Flux.never();
        };

    exchange(Kind.WATCH, request -> responses).onErrorComplete().subscribe().dispose();

    assertThat(outcomes).containsExactly(outcome);
  }

  @ParameterizedTest
  @CsvSource({"COMMAND, true, own", "COMMAND, false, caller", "PING, true, caller"})
  void theServiceContinuesTheSpanOrElseTheCallersTrace(Kind kind, boolean traced, String parent) {
    span = traced ? span : GroupSpan.NONE;
    List<String> parents = new ArrayList<>();
    GroupService service =
        request ->
            Flux.deferContextual(
                context -> {
                  parents.add(request.head().trace().get("traceparent"));
                  parents.add(context.get("span"));
                  return Flux.empty();
                });

    exchange(kind, service).contextWrite(Context.of("span", "caller")).subscribe();

    assertThat(parents).containsExactly(parent, parent);
  }

  private Flux<GroupResponse> exchange(Kind kind, GroupService service) {
    var head = new GroupRequest.Head(0, 0, false, Map.of("traceparent", "caller"));
    return GroupSpan.around(this, PeerChannel.CLIENT, Direction.SEND, service)
        .exchange(
            kind == GroupRequest.Kind.PING
                ? new GroupRequest.Ping(head)
                : new GroupRequest.Watch(head, ByteString.EMPTY, 0));
  }

  @Override
  public GroupSpan span(
      PeerChannel channel, Direction direction, GroupRequest request, ContextView context) {
    return span;
  }
}
