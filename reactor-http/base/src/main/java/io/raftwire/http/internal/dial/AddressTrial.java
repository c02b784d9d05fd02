// Copyright 2026 The Raftwire Authors
// SPDX-License-Identifier: Apache-2.0
package io.raftwire.http.internal.dial;

import io.netty.channel.ChannelConfig;
import io.netty.channel.ChannelHandlerContext;
import io.netty.channel.ChannelOutboundHandlerAdapter;
import io.netty.channel.ChannelPromise;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.SocketAddress;
import java.util.List;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * Keeps an address that drops packets from using up the timeout of a request. Reactor Netty tries
 * the addresses of a name one after the other. So each is listed twice: first for a brief attempt,
 * and then for one with the whole dial timeout, which a distant server needs.
 */
final class AddressTrial extends ChannelOutboundHandlerAdapter {

  // The delay that RFC 8305 recommends before the next address.
  private static final int BRIEF_MILLIS = 250;

  /** Returns the attempts to connect to a port at the addresses of one name, in their order. */
  static List<InetSocketAddress> attempts(List<InetAddress> addresses, int port) {
    Stream<InetSocketAddress> brief =
        addresses.size() > 1 ? addresses.stream().map(one -> new Brief(one, port)) : Stream.empty();
    return Stream.concat(brief, addresses.stream().map(one -> new InetSocketAddress(one, port)))
        .toList();
  }

  @Override
  public void connect(
      ChannelHandlerContext ctx,
      SocketAddress remote,
      @Nullable SocketAddress local,
      ChannelPromise promise) {
    if (remote instanceof Brief) {
      ChannelConfig config = ctx.channel().config();
      config.setConnectTimeoutMillis(Math.min(BRIEF_MILLIS, config.getConnectTimeoutMillis()));
    }
    ctx.pipeline().remove(this);
    ctx.connect(remote, local, promise);
  }

  private static final class Brief extends InetSocketAddress {
    private static final long serialVersionUID = 1;

    Brief(InetAddress address, int port) {
      super(address, port);
    }
  }
}
