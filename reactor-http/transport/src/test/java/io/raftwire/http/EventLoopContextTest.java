// Copyright 2026 The Raftwire Authors
// SPDX-License-Identifier: Apache-2.0
package io.raftwire.http;

import static org.assertj.core.api.Assertions.assertThat;

import com.google.protobuf.ByteString;
import io.raftwire.ClusterId;
import io.raftwire.MemberId;
import io.raftwire.PeerUrl;
import io.raftwire.PeerUrls;
import io.raftwire.http.config.RaftHttpConfig;
import io.raftwire.http.internal.control.ControlHandler;
import io.raftwire.raftpb.Message;
import io.raftwire.raftpb.MessageType;
import java.time.Duration;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import reactor.core.publisher.Flux;
import reactor.core.publisher.Mono;

/** An event loop inherits nothing from the thread that makes the transport start it. */
@Timeout(60)
class EventLoopContextTest {
  private static final InheritableThreadLocal<String> PRINCIPAL = new InheritableThreadLocal<>();

  private final ClassLoader callers = new ClassLoader(getClass().getClassLoader()) {};
  private final ClassLoader original = Thread.currentThread().getContextClassLoader();
  private final Map<String, Boolean> inheritedByThread = new ConcurrentHashMap<>();

  @BeforeEach
  void enterContext() {
    PRINCIPAL.set("caller");
    Thread.currentThread().setContextClassLoader(callers);
  }

  @AfterEach
  void leaveContext() {
    PRINCIPAL.remove();
    Thread.currentThread().setContextClassLoader(original);
  }

  @Test
  void noLoopHasTheCallersThreadLocalsOrClassLoader() {
    RaftHttpTransport one = create(1);
    RaftHttpTransport two = create(2);
    try {
      Mono.when(one.start(), two.start()).block();
      PeerUrls urls = two.advertisedUrls().orElseThrow();
      PeerUrl url = urls.urls().get(0);
      RaftHttpTransport.factory()
          .request(url, ByteString.EMPTY)
          .doOnNext(response -> observe())
          .blockLast();

      one.addPeer(two.id(), urls);
      two.addPeer(one.id(), one.advertisedUrls().orElseThrow());
      Message heartbeat = Message.newBuilder().setType(MessageType.MsgHeartbeat).setTo(2).build();
      two.inbound().doOnNext(message -> observe()).subscribe();

      Flux.interval(Duration.ofMillis(10))
          .takeUntil(
              tick ->
                  inheritedByThread.keySet().stream().anyMatch(name -> name.contains("-stream")))
          .doOnNext(tick -> one.offer(heartbeat))
          .blockLast();
    } finally {
      Mono.when(one.stop(), two.stop()).block();
    }

    assertThat(inheritedByThread.keySet())
        .anyMatch(name -> name.startsWith("raftwire-control"))
        .anyMatch(name -> name.startsWith("raftwire-2-http"));
    assertThat(inheritedByThread).doesNotContainValue(true);
  }

  private void observe() {
    Thread thread = Thread.currentThread();
    inheritedByThread.put(
        thread.getName(),
        PRINCIPAL.get() != null || callers.equals(thread.getContextClassLoader()));
  }

  private RaftHttpTransport create(int id) {
    PeerUrls any = PeerUrls.of("http://127.0.0.1:0");
    return new RaftHttpTransport(
        RaftHttpConfig.builder(MemberId.of(id), ClusterId.of(1)).listenUrls(any).build(),
        new ControlHandler(request -> Flux.just(request).doOnNext(echo -> observe())));
  }
}
