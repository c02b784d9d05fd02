// Copyright 2026 The Raftwire Authors
// SPDX-License-Identifier: Apache-2.0
package io.raftwire.http.client.internal;

import static org.assertj.core.api.Assertions.assertThat;

import io.netty.buffer.Unpooled;
import io.raftwire.group.GroupRequest;
import io.raftwire.group.GroupResponse;
import io.raftwire.http.internal.server.Endpoint;
import java.lang.reflect.Proxy;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.Test;
import reactor.core.publisher.FluxSink;
import reactor.util.context.Context;

class ClientExchangeTest {

  /** A page that arrived in between would use up demand that the exchange never learns of. */
  @Test
  @SuppressWarnings("unchecked") // The proxy accepts any element.
  void aFeedIsNotWrittenBeforeItsDemandIsKnown() {
    var settings =
        new ClientExchange.Settings(Endpoint.CLIENT_EXCHANGE, true, () -> null, _ -> 0, 5);
    ClientExchange exchange = new ClientExchange(settings, () -> {});
    List<Boolean> written = new ArrayList<>();
    Object sink =
        Proxy.newProxyInstance(
            getClass().getClassLoader(),
            new Class<?>[] {FluxSink.class},
            (self, method, _) -> {
              if (method.getName().equals("onRequest")) {
                written.add(exchange.next(Unpooled.buffer()) != null);
              }
              return method.getName().equals("contextView") ? Context.empty() : self;
            });

    exchange.offer(
        new GroupRequest.Feed(GroupRequest.Head.of(0), 1),
        (FluxSink<GroupResponse>) sink,
        () -> {});

    written.add(exchange.next(Unpooled.buffer()) != null);
    assertThat(written).containsExactly(false, true);
  }
}
