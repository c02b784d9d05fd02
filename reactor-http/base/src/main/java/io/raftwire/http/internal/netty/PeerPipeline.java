// Copyright 2026 The Raftwire Authors
// SPDX-License-Identifier: Apache-2.0
package io.raftwire.http.internal.netty;

import io.netty.channel.Channel;
import io.netty.channel.ChannelHandler;
import io.netty.channel.ChannelHandlerContext;
import io.netty.channel.ChannelPipeline;
import io.netty.handler.codec.http.HttpServerCodec;
import io.netty.util.AttributeKey;
import java.time.Duration;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;
import reactor.netty.NettyPipeline;

/**
 * The layout of a connection's channel pipeline, from the socket up. Handlers in brackets belong to
 * this library, the others to Reactor Netty.
 *
 * <pre>
 * accepted                      dialled                  either, as a stream
 *
 * [meter]                       [meter]                  [meter]   counts the bytes
 * TLS                           TLS                      TLS
 * [lingering] once refused                               [compression]  if negotiated
 * HTTP codec                    HTTP codec               [stream]  chunks and frames
 * [requests]  HTTP's rules
 * Reactor Netty's server        Reactor Netty's client   (server or client, notified of the close)
 * </pre>
 *
 * An accepted connection also has a handler on each side of TLS, which limit its control records,
 * and two above the meter, which check its first byte and queue its handshake. All methods are
 * called on the connection's event loop.
 */
public final class PeerPipeline {

  private static final String LINGERING = "raftwire.lingering";
  private static final String MALFORMED = "raftwire.malformed";
  private static final String REQUESTS = "raftwire.requests";
  private static final String STREAM = "raftwire.stream";

  private static final AttributeKey<Supplier<ChannelHandler>> COMPRESSION =
      AttributeKey.valueOf(PeerPipeline.class, "compression");

  private PeerPipeline() {}

  /** Returns how long a server waits for the complete head of the next request. */
  public static Duration idleTimeout(Duration linkTimeout) {
    return linkTimeout.multipliedBy(2);
  }

  /** Returns whether the connection has an HTTP/1.1 codec. */
  public static boolean isHttp1(Channel channel) {
    return channel.pipeline().get(codecName(channel)) != null;
  }

  // On a server that also offers h2c, the codec has a generated name instead of Reactor Netty's.
  private static String codecName(Channel channel) {
    ChannelHandlerContext server = channel.pipeline().context(HttpServerCodec.class);
    return server != null ? server.name() : NettyPipeline.HttpCodec;
  }

  /** Replaces Reactor Netty's codec, before the connection has read anything. */
  public static void codec(Channel channel, ChannelHandler codec) {
    channel.pipeline().replace(NettyPipeline.HttpCodec, NettyPipeline.HttpCodec, codec);
  }

  /** Adds the handler that sees decoded requests before the server does. */
  public static void requests(Channel channel, ChannelHandler requests) {
    channel.pipeline().addAfter(codecName(channel), REQUESTS, requests);
  }

  /**
   * Adds a guest's handlers around the server's queue of pipelined requests. The one for requests
   * comes after it, and so sees only the present request.
   */
  public static void guest(Channel channel, ChannelHandler malformed, ChannelHandler requests) {
    channel.pipeline().addAfter(codecName(channel), MALFORMED, malformed);
    channel.pipeline().addAfter(NettyPipeline.HttpTrafficHandler, REQUESTS, requests);
  }

  /** Removes the handlers of a guest. */
  public static void endGuest(Channel channel) {
    remove(channel, MALFORMED, REQUESTS);
  }

  /** Adds the handler that delays the close, unless the connection has one or is a stream. */
  public static void lingering(Channel channel, ChannelHandler lingering) {
    if (isHttp1(channel) && channel.pipeline().get(LINGERING) == null) {
      channel.pipeline().addBefore(codecName(channel), LINGERING, lingering);
    }
  }

  /** Removes the handler that delays the close, if there is one. */
  public static void endLingering(Channel channel) {
    remove(channel, LINGERING);
  }

  /** Sets the handler that {@link #stream} adds below the stream's, or none. From any thread. */
  public static void compression(Channel channel, @Nullable Supplier<ChannelHandler> handler) {
    channel.attr(COMPRESSION).set(handler);
  }

  /**
   * Replaces the HTTP handlers with a stream handler, after the request and the response head have
   * been exchanged. The handler receives already buffered bytes before this method returns, and
   * further bytes once it enables reading.
   */
  public static void stream(Channel channel, ChannelHandler stream) {
    ChannelPipeline pipeline = channel.pipeline();
    String codec = codecName(channel);
    pipeline.addAfter(codec, STREAM, stream);
    Supplier<ChannelHandler> compression = channel.attr(COMPRESSION).get();
    if (compression != null) {
      pipeline.addBefore(STREAM, null, compression.get());
    }
    remove(channel, MALFORMED, REQUESTS, codec);
  }

  private static void remove(Channel channel, String... handlers) {
    for (String name : handlers) {
      if (channel.pipeline().get(name) != null) {
        channel.pipeline().remove(name);
      }
    }
  }
}
