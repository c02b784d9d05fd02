// Copyright 2026 The Raftwire Authors
// SPDX-License-Identifier: Apache-2.0
package io.raftwire.metrics.dashboard;

import io.netty.buffer.ByteBuf;
import io.netty.channel.Channel;
import io.netty.channel.ChannelHandlerContext;
import io.netty.channel.ChannelInboundHandlerAdapter;
import io.netty.handler.codec.http.HttpObject;
import io.netty.handler.codec.http.HttpRequest;
import io.netty.util.NetUtil;
import io.netty.util.ReferenceCountUtil;
import io.raftwire.RaftwireException;
import io.raftwire.internal.linkage.Linkage;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.URI;
import java.time.Duration;
import java.util.ArrayDeque;
import java.util.Deque;
import java.util.concurrent.Future;
import java.util.concurrent.TimeUnit;
import java.util.function.BiFunction;
import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;
import reactor.core.publisher.Mono;
import reactor.netty.DisposableServer;
import reactor.netty.NettyPipeline;
import reactor.netty.http.server.HttpServer;
import reactor.netty.http.server.HttpServerRequest;
import reactor.netty.http.server.HttpServerResponse;
import reactor.netty.resources.LoopResources;

/**
 * The dashboard's own port. It has its own event loop, so that no client delays a transport. A
 * connection serves one request, which bounds its input, its output and its lifetime.
 */
final class DashboardServer {

  static final int MAX_CONNECTIONS = 64;
  private static final int MAX_REQUEST_BYTES = 32 << 10;

  private final LoopResources loop = LoopResources.create("raftwire-dashboard-http", 1, true);
  // Oldest first. Accessed on the one thread of the event loop.
  private final Deque<Channel> connections = new ArrayDeque<>();
  private final InetSocketAddress address;
  private final DisposableServer server;

  DashboardServer(
      InetSocketAddress address,
      Duration lifetime,
      BiFunction<HttpServerRequest, HttpServerResponse, Mono<Void>> handler) {
    this.address = address;
    try {
      this.server =
          HttpServer.create()
              .runOn(loop, false)
              .bindAddress(() -> address)
              .maxKeepAliveRequests(1)
              // A browser sends the cookies of all other applications on localhost.
              .httpRequestDecoder(decoder -> decoder.maxHeaderSize(MAX_REQUEST_BYTES))
              .doOnChannelInit((observer, channel, remote) -> limit(channel, lifetime))
              .handle(
                  (in, out) ->
                      isAllowed(address, in.requestHeaders().get("Host"))
                          ? handler.apply(in, out)
                          : out.status(403)
                              .sendString(Mono.just("Host: expected localhost or an IP address\n")))
              .bindNow();
    } catch (LinkageError e) {
      throw (RaftwireException) Linkage.explain(e);
    } catch (RuntimeException e) {
      stopLoop();
      throw new RaftwireException(
          "the dashboard cannot listen on %s:%d (expected: a local address and a free port, or 0)"
              .formatted(address.getHostString(), address.getPort()),
          e);
    }
  }

  @SuppressWarnings("FutureReturnValueIgnored") // Nothing waits for a connection to close.
  private void limit(Channel channel, Duration lifetime) {
    Future<?> deadline =
        channel
            .eventLoop()
            .schedule(() -> channel.close(), lifetime.toNanos(), TimeUnit.NANOSECONDS);
    channel
        .closeFuture()
        .addListener(
            closed -> {
              deadline.cancel(false);
              connections.remove(channel);
            });
    channel.pipeline().addFirst(new InputLimit());
    channel.pipeline().addAfter(NettyPipeline.HttpCodec, null, new WellFormed());
    connections.add(channel);
    if (connections.size() > MAX_CONNECTIONS) {
      // A browser's request takes milliseconds, so the oldest connection is the likeliest to be
      // idle.
      // Refusing the new one would let idle connections lock all browsers out.
      connections.remove().close();
    }
  }

  /** A foreign site can make its own name resolve to loopback, but it cannot change the header. */
  private static boolean isAllowed(InetSocketAddress address, @Nullable String header) {
    if (header == null || !address.getAddress().isLoopbackAddress()) {
      return true;
    }
    String host = header.replaceFirst(":\\d*$", "");
    return host.equalsIgnoreCase("localhost")
        || host.equalsIgnoreCase(address.getHostString())
        || NetUtil.isValidIpV4Address(host)
        || NetUtil.isValidIpV6Address(host);
  }

  URI uri() {
    InetAddress bound = address.getAddress();
    InetAddress host = bound.isAnyLocalAddress() ? InetAddress.getLoopbackAddress() : bound;
    return URI.create(
        "http://"
            + NetUtil.toSocketAddressString(NetUtil.toAddressString(host), server.port())
            + "/");
  }

  void close() {
    server.disposeNow();
    stopLoop();
  }

  /** Also closes the open connections. */
  @SuppressWarnings("FutureReturnValueIgnored") // Nothing waits for the thread.
  private void stopLoop() {
    // disposeLater would start a thread of Schedulers.parallel(), which keeps the class loader.
    loop.onServer(false).shutdownGracefully(0, 1, TimeUnit.SECONDS);
  }

  /** Closes a connection for whose request Reactor Netty would log a warning, without a limit. */
  @SuppressWarnings("FutureReturnValueIgnored") // Nothing waits for a connection to close.
  private static final class WellFormed extends ChannelInboundHandlerAdapter {
    private static final Pattern HOST = Pattern.compile("(\\[[^\\]]*]|[^:]*)(:\\d{1,5})?");

    @Override
    public void channelRead(ChannelHandlerContext context, Object message) {
      if (!context.channel().isOpen()
          || (message instanceof HttpObject part && part.decoderResult().isFailure())
          || (message instanceof HttpRequest head
              && (head.protocolVersion().majorVersion() != 1
                  || !HOST.matcher(head.headers().get("Host", "")).matches()))) {
        ReferenceCountUtil.release(message);
        context.close();
      } else {
        context.fireChannelRead(message);
      }
    }

    @Override
    public void exceptionCaught(ChannelHandlerContext context, Throwable cause) {
      if (cause instanceof Exception) {
        context.close();
      } else {
        context.fireExceptionCaught(cause);
      }
    }
  }

  /** Closes a connection that sends more than a request, such as a body or a pipeline of them. */
  private static final class InputLimit extends ChannelInboundHandlerAdapter {
    private long bytes;

    @Override
    @SuppressWarnings("FutureReturnValueIgnored") // Nothing waits for a connection to close.
    public void channelRead(ChannelHandlerContext context, Object message) {
      ByteBuf input = (ByteBuf) message;
      bytes += input.readableBytes();
      if (bytes > MAX_REQUEST_BYTES) {
        input.release();
        context.close();
      } else {
        context.fireChannelRead(input);
      }
    }
  }
}
