// Copyright 2026 The Raftwire Authors
// SPDX-License-Identifier: Apache-2.0
package io.raftwire.examples.etcd.cli;

import io.netty.bootstrap.Bootstrap;
import io.netty.buffer.Unpooled;
import io.netty.channel.Channel;
import io.netty.channel.ChannelInboundHandlerAdapter;
import io.netty.channel.EventLoopGroup;
import io.netty.channel.MultiThreadIoEventLoopGroup;
import io.netty.channel.epoll.Epoll;
import io.netty.channel.epoll.EpollDomainDatagramChannel;
import io.netty.channel.epoll.EpollIoHandler;
import io.netty.channel.unix.DomainSocketAddress;
import java.nio.charset.StandardCharsets;
import java.util.Map;
import java.util.concurrent.TimeUnit;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** The readiness notification of a systemd service with {@code Type=notify}; see sd_notify(3). */
final class Systemd {

  private static final Logger log = LoggerFactory.getLogger(Systemd.class);
  private static final long TIMEOUT_SECONDS = 5;

  private Systemd() {}

  /** Reports readiness if {@code NOTIFY_SOCKET} is set. Blocks; a failure is only logged. */
  static void notifyReady(Map<String, String> environment) {
    String socket = environment.getOrDefault("NOTIFY_SOCKET", "");
    if (socket.isEmpty()) {
      return;
    }
    try {
      Epoll.ensureAvailability(); // The JDK has no datagram sockets in the Unix domain.
      send(new DomainSocketAddress(socket.replaceFirst("^@", "\0")), "READY=1");
    } catch (Exception | UnsatisfiedLinkError e) { // Netty throws undeclared IOExceptions.
      log.error("failed to notify systemd at {}: {}", socket, e.toString());
    }
  }

  private static void send(DomainSocketAddress address, String state) {
    EventLoopGroup group = new MultiThreadIoEventLoopGroup(1, EpollIoHandler.newFactory());
    try {
      Channel channel =
          new Bootstrap()
              .group(group)
              .channel(EpollDomainDatagramChannel.class)
              .handler(new ChannelInboundHandlerAdapter())
              .connect(address)
              .syncUninterruptibly()
              .channel();
      channel
          .writeAndFlush(Unpooled.copiedBuffer(state, StandardCharsets.US_ASCII))
          .syncUninterruptibly();
    } finally {
      // Also closes the channel.
      group.shutdownGracefully(0, TIMEOUT_SECONDS, TimeUnit.SECONDS).awaitUninterruptibly();
    }
  }
}
