// Copyright 2026 The Raftwire Authors
// SPDX-License-Identifier: Apache-2.0
package io.raftwire.examples.etcd.rpc.server;

import io.netty.channel.Channel;
import io.netty.channel.ChannelHandlerContext;
import io.netty.channel.ChannelInboundHandlerAdapter;
import io.netty.handler.codec.http.HttpHeaderNames;
import io.netty.handler.codec.http.HttpHeaderValues;
import io.netty.handler.codec.http.HttpHeaders;
import io.netty.handler.codec.http.HttpRequest;
import io.netty.handler.codec.http.HttpServerUpgradeHandler;
import io.raftwire.examples.etcd.rpc.gateway.WebSocketExchange;

/**
 * Ignores HTTP/2 upgrade requests, such as those of the JDK's HTTP client, as etcd does. gRPC
 * clients use HTTP/2 with prior knowledge.
 */
final class NoUpgrade extends ChannelInboundHandlerAdapter {

  static void install(Channel channel) {
    ChannelHandlerContext upgrades = channel.pipeline().context(HttpServerUpgradeHandler.class);
    if (upgrades != null) {
      channel.pipeline().addBefore(upgrades.name(), null, new NoUpgrade());
    }
  }

  @Override
  public void channelRead(ChannelHandlerContext context, Object message) {
    if (message instanceof HttpRequest request) {
      HttpHeaders headers = request.headers();
      if (WebSocketExchange.isUpgrade(headers)) {
        headers.set(HttpHeaderNames.UPGRADE, HttpHeaderValues.WEBSOCKET); // It may list h2c too.
      } else {
        headers.remove(HttpHeaderNames.UPGRADE);
      }
    }
    context.fireChannelRead(message);
  }
}
