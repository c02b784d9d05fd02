// Copyright 2026 The Raftwire Authors
// SPDX-License-Identifier: Apache-2.0
package io.raftwire.http.internal.netty;

import static org.assertj.core.api.Assertions.assertThat;

import io.netty.channel.Channel;
import io.netty.channel.embedded.EmbeddedChannel;
import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import java.util.function.Consumer;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import reactor.core.publisher.Flux;
import reactor.core.publisher.Hooks;
import reactor.core.publisher.Mono;
import reactor.netty.ByteBufFlux;
import reactor.netty.Connection;
import reactor.netty.NettyInbound;
import reactor.test.publisher.TestPublisher;
import reactor.util.context.Context;

/** Pins the undocumented context keys of Reactor on which {@link LateSignals} depends. */
class LateSignalsTest {

  private final Response response = new Response();

  @AfterEach
  void resetHook() {
    Hooks.resetOnErrorDropped();
  }

  @Test
  void aDroppedErrorReachesTheGlobalHookOnlyWithoutTheContext() {
    List<Throwable> global = new ArrayList<>();
    Hooks.onErrorDropped(global::add);
    IOException handled = new IOException("with the context");
    IOException unhandled = new IOException("without the context");

    failed(LateSignals.context()).error(handled);
    failed(Context.empty()).error(unhandled);

    assertThat(global).contains(unhandled).doesNotContain(handled);
  }

  @Test
  void theBodyOfADroppedResponseIsReleased() {
    failed(LateSignals.context()).next(response);

    assertThat(response.released).isTrue();
  }

  @Test
  void theBodyOfADiscardedResponseIsReleased() {
    Mono.just(response).hide().filter(r -> false).contextWrite(LateSignals.context()).subscribe();

    assertThat(response.released).isTrue();
  }

  /** Returns a source whose subscriber has terminated, and so drops every further signal. */
  private static TestPublisher<Connection> failed(Context context) {
    TestPublisher<Connection> source =
        TestPublisher.createNoncompliant(TestPublisher.Violation.CLEANUP_ON_TERMINATE);
    source.flux().map(value -> value).onErrorComplete().contextWrite(context).subscribe();
    return source.error(new IOException("the first error"));
  }

  /** Reactor Netty releases a body when its subscriber cancels. */
  private static final class Response implements Connection, NettyInbound {
    private final Channel channel = new EmbeddedChannel();
    private boolean released;

    @Override
    public Channel channel() {
      return channel;
    }

    @Override
    public NettyInbound inbound() {
      return this;
    }

    @Override
    public ByteBufFlux receive() {
      return ByteBufFlux.fromInbound(receiveObject());
    }

    @Override
    public Flux<?> receiveObject() {
      return Flux.never().doOnCancel(() -> released = true);
    }

    @Override
    public NettyInbound withConnection(Consumer<? super Connection> consumer) {
      consumer.accept(this);
      return this;
    }
  }
}
