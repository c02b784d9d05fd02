// Copyright 2026 The Raftwire Authors
// SPDX-License-Identifier: Apache-2.0
package io.raftwire.internal.flow;

import static org.assertj.core.api.Assertions.assertThat;

import io.micrometer.context.ContextRegistry;
import io.raftwire.MemberId;
import io.raftwire.MemoryTransport;
import io.raftwire.RaftBinding;
import io.raftwire.SendOutcome;
import io.raftwire.internal.Turns;
import io.raftwire.raftpb.Message;
import io.raftwire.raftpb.MessageType;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.Function;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.parallel.Isolated;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;
import reactor.core.publisher.BaseSubscriber;
import reactor.core.publisher.Flux;
import reactor.core.publisher.Hooks;
import reactor.core.publisher.Mono;
import reactor.test.subscriber.TestSubscriber;
import reactor.util.context.Context;

/** With automatic context propagation, code sees the thread-local values of its own subscriber. */
@Isolated
@Timeout(60)
class ContextPropagationTest {

  private static final ThreadLocal<String> TRACE = new ThreadLocal<>();
  private static final String KEY = "trace";
  private static final String NONE = "null";
  private static final Message MESSAGE = Message.getDefaultInstance();

  private final PeerSink<Message> sink =
      new PeerSink<>(MemberId.of(2), Turns.TIMED, message -> MessageType.MsgApp);
  // The traces that the code of each subscriber has seen.
  private final Map<String, Set<String>> seen = new ConcurrentHashMap<>();
  private volatile SendOutcome outcome = SendOutcome.FULL;

  @BeforeEach
  void enable() {
    ContextRegistry.getInstance().registerThreadLocalAccessor(KEY, TRACE);
    Hooks.enableAutomaticContextPropagation();
    TRACE.set("the thread that wakes the others");
  }

  @AfterEach
  void disable() {
    TRACE.remove();
    Hooks.disableAutomaticContextPropagation();
    ContextRegistry.getInstance().removeThreadLocalAccessor(KEY);
  }

  @ParameterizedTest
  @ValueSource(booleans = {true, false})
  void sendsThatWaitAndThenCompleteOrFail(boolean completes) {
    CompletableFuture<Void> sent = Flux.just("a", NONE, "b").flatMap(this::send).then().toFuture();

    if (completes) {
      outcome = SendOutcome.QUEUED;
      sink.signal();
    } else {
      sink.close();
    }
    sent.join();

    assertOwnTraces("a", NONE, "b");
  }

  private Mono<Void> send(String trace) {
    Flux<Message> source =
        Flux.range(0, 1000)
            .map(n -> MESSAGE)
            .doOnSubscribe(subscription -> see(trace))
            .doOnNext(message -> see(trace))
            .doOnCancel(() -> see(trace));
    return sink.send(source, message -> outcome, message -> "lane")
        .doOnDiscard(Message.class, message -> see(trace))
        .doOnTerminate(() -> see(trace))
        .onErrorComplete()
        .contextWrite(context(trace));
  }

  @ParameterizedTest
  @ValueSource(strings = {"a", NONE})
  void theSubscriberOfInboundMessages(String trace) {
    Inbox inbox = new Inbox(Turns.counted(Runnable::run), 100, stall -> {});
    TestSubscriber<Message> subscriber = TestSubscriber.builder().initialRequest(1).build();
    inbox
        .inbound()
        .doOnEach(signal -> see(trace))
        .doOnDiscard(Message.class, message -> see("discard " + trace))
        .contextWrite(context(trace))
        .subscribe(subscriber);
    Inbox.Stream stream = inbox.new Stream(100);
    stream.add(MESSAGE, 1);
    stream.add(MESSAGE, 1);

    inbox.drain();
    inbox.complete();

    assertThat(seen).isEqualTo(Map.of(trace, Set.of(trace), "discard " + trace, Set.of(trace)));
  }

  @Test
  void aSubscriberOfInboundMessagesWithoutAnOperator() {
    Inbox inbox = new Inbox(Turns.counted(Runnable::run), 100, stall -> {});
    inbox
        .inbound()
        .subscribe(
            new BaseSubscriber<Message>() {
              @Override
              protected void hookOnNext(Message message) {
                see(NONE);
              }
            });

    inbox.deliver(MESSAGE).subscribe();

    assertOwnTraces(NONE);
  }

  @ParameterizedTest
  @ValueSource(strings = {"a", NONE})
  void thePublisherOfABindingThatIsDisposed(String trace) {
    RaftBinding binding = RaftBinding.bind(message -> Mono.empty(), new MemoryTransport());
    binding
        .send(Flux.<Message>never().doOnCancel(() -> see(trace)))
        .doOnTerminate(() -> see(trace))
        .contextWrite(context(trace))
        .subscribe();

    binding.dispose();

    assertOwnTraces(trace);
  }

  private static Function<Context, Context> context(String trace) {
    return context -> trace.equals(NONE) ? context.delete(KEY) : context.put(KEY, trace);
  }

  private void see(String subscriber) {
    seen.computeIfAbsent(subscriber, any -> ConcurrentHashMap.newKeySet())
        .add(String.valueOf(TRACE.get()));
  }

  private void assertOwnTraces(String... traces) {
    assertThat(seen)
        .containsOnlyKeys(traces)
        .allSatisfy((trace, values) -> assertThat(values).containsExactly(trace));
  }
}
