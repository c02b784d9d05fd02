// Copyright 2026 The Raftwire Authors
// SPDX-License-Identifier: Apache-2.0
package io.raftwire.http.internal.server;

import io.netty.buffer.ByteBuf;
import io.netty.buffer.ByteBufHolder;
import io.netty.buffer.ByteBufUtil;
import io.netty.buffer.Unpooled;
import io.netty.channel.Channel;
import io.netty.channel.ChannelDuplexHandler;
import io.netty.channel.ChannelFuture;
import io.netty.channel.ChannelFutureListener;
import io.netty.channel.ChannelHandlerContext;
import io.netty.channel.ChannelInboundHandlerAdapter;
import io.netty.channel.ChannelPromise;
import io.netty.handler.codec.http.FullHttpResponse;
import io.netty.handler.codec.http.HttpContent;
import io.netty.handler.codec.http.HttpHeaders;
import io.netty.handler.codec.http.HttpRequest;
import io.netty.handler.codec.http.HttpResponse;
import io.netty.handler.codec.http.HttpResponseStatus;
import io.netty.handler.codec.http.HttpStatusClass;
import io.netty.handler.codec.http.LastHttpContent;
import io.netty.handler.ssl.SslHandler;
import io.netty.util.AttributeKey;
import io.netty.util.ReferenceCountUtil;
import io.netty.util.concurrent.ScheduledFuture;
import io.raftwire.http.internal.netty.PeerPipeline;
import io.raftwire.http.internal.netty.SocketMeter;
import java.io.IOException;
import java.nio.channels.ClosedChannelException;
import java.security.cert.X509Certificate;
import java.time.Duration;
import java.util.ArrayDeque;
import java.util.Map;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import javax.net.ssl.SSLPeerUnverifiedException;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;
import reactor.netty.channel.ChannelOperations;
import reactor.netty.http.server.HttpServerRequest;

/**
 * An inbound connection. Reactor Netty's {@code idleTimeout} limits the wait for a complete request
 * head. A handler above the HTTP codec stops the attacks that Reactor Netty has no setting for:
 *
 * <ul>
 *   <li>A client stalls its body, to keep memory or a snapshot permit. Reactor Netty's {@code
 *       readTimeout} also fails a body that this server holds back, as a slow disk does, and its
 *       {@code requestTimeout} would limit the total time of a snapshot.
 *   <li>A client never reads its response, to keep the response's buffers. They are charged to the
 *       budget until the kernel has accepted them.
 *   <li>A client pipelines requests, which Reactor Netty queues without a limit.
 *   <li>A client floods a body with tiny chunks, which cost much more to read than to send.
 *   <li>A client sends a head that {@link HttpRules} refuses, or a truncated or malformed body,
 *       which must never appear complete.
 * </ul>
 *
 * <p>A body or a response may take any time, as long as it makes progress.
 *
 * <p>On the application's server, an instance is a guest: it exists for one request, and sees no
 * other one. Pipelined requests are then left to the server.
 *
 * <p>Everything except the accessors runs on the connection's event loop.
 */
public final class AcceptedConnection {

  private static final Logger log = LoggerFactory.getLogger(AcceptedConnection.class);

  private static final AttributeKey<AcceptedConnection> KEY =
      AttributeKey.valueOf(AcceptedConnection.class, "connection");

  // The minimum average chunk size, enforced after CHUNK_CHECK_THRESHOLD chunks.
  private static final int MIN_AVERAGE_CHUNK_BYTES = 64;
  private static final int CHUNK_CHECK_THRESHOLD = 1024;
  // Peers never pipeline requests; other clients may, up to this limit.
  private static final int MAX_PIPELINED_REQUESTS = 64;
  // Reactor Netty queues pipelined requests with their bodies.
  private static final int MAX_PIPELINED_BYTES = 32 * 1024;
  // About the heap that a queued header field or part of a body takes besides its content.
  private static final int OBJECT_BYTES = 96;

  // After this many link timeouts without progress, a response is given up.
  private static final int UNREAD_RESPONSE_FACTOR = 12;

  private final Channel channel;
  private final long acceptedNanos;
  private final long limitNanos;
  private final int maxPipelinedBytes;
  private final ScheduledFuture<?> ticks;
  private final ReceiveBudget.Account responses;
  private final Requests requests = new Requests();
  private final ChannelFutureListener onClose = closed -> release();
  private boolean guest;

  // The state of the in-flight requests.
  private boolean inBody;
  private int pendingResponses;
  private volatile boolean abandoned;
  private boolean anyChunkSize;
  // Whether the request is an exchange of frames, which has its own timeouts and charges.
  private boolean exempt;
  // Whether usedBy has been called for the present request.
  private boolean hasSender;
  private long chunks;
  private long chunkBytes;
  // The size of each request that waits for an earlier response, and their sum.
  private final ArrayDeque<Long> pipelined = new ArrayDeque<>(0);
  private long pipelinedBytes;
  private long unwrittenBytes;
  // When a response last made progress. A client may keep sending while it reads nothing.
  private long lastWriteNanos;
  // A part of a response was dropped. Later parts would make the response appear complete.
  private boolean truncated;

  private volatile long lastActivityNanos;
  private volatile boolean peer;
  private volatile @Nullable Charge charge;
  private Runnable onTransfer = () -> {};
  private Runnable onReturn = () -> {};

  /** The quota against which the connection counts, and for whom. */
  private record Charge(Quota quota, Object owner) {}

  private AcceptedConnection(Channel channel, Duration linkTimeout, ReceiveBudget budget) {
    this.channel = channel;
    this.limitNanos = linkTimeout.toNanos();
    // Queued requests are not authenticated yet. At a client port, they could otherwise use up the
    // memory of all principals.
    this.maxPipelinedBytes = budget.hasOwners() ? ReceiveBudget.FREE_BYTES : MAX_PIPELINED_BYTES;
    this.acceptedNanos = now();
    this.lastActivityNanos = acceptedNanos;
    long period = limitNanos / 4;
    this.ticks =
        channel.eventLoop().scheduleAtFixedRate(this::tick, period, period, TimeUnit.NANOSECONDS);
    this.responses = budget.open();
    channel.closeFuture().addListener(onClose);
    channel.attr(KEY).set(this);
  }

  private void release() {
    ticks.cancel(false);
    responses.close();
    releaseCharge();
  }

  /** Installs the handlers on a connection that the transport's listener has just accepted. */
  public static AcceptedConnection accept(
      Channel channel, Duration linkTimeout, ReceiveBudget budget) {
    AcceptedConnection connection = new AcceptedConnection(channel, linkTimeout, budget);
    PeerPipeline.codec(channel, HttpRules.newCodec());
    PeerPipeline.requests(channel, connection.requests);
    return connection;
  }

  /**
   * Returns the instance for a request's connection. If the application's server accepted the
   * connection, creates a guest; the request must have just begun.
   *
   * @throws Refusal if the connection does not use HTTP/1.1
   */
  public static AcceptedConnection of(
      HttpServerRequest request, Duration linkTimeout, ReceiveBudget budget) {
    Channel channel = channel(request);
    AcceptedConnection existing = channel.attr(KEY).get();
    if (existing != null) {
      return existing;
    }
    if (!PeerPipeline.isHttp1(channel)) {
      throw new Refusal(
          HttpResponseStatus.HTTP_VERSION_NOT_SUPPORTED,
          "raft peers speak HTTP/1.1 (expected: no HTTP/2)");
    }
    AcceptedConnection connection = new AcceptedConnection(channel, linkTimeout, budget);
    connection.guest = true;
    connection.begin(request.uri());
    PeerPipeline.guest(channel, connection.new Malformed(), connection.requests);
    return connection;
  }

  /** Returns the connection to the application, whose next request must not meet these limits. */
  private void leave(ChannelFuture lastWrite) {
    channel.attr(KEY).set(null);
    PeerPipeline.endGuest(channel);
    lastWrite.addListener(
        written -> {
          channel.closeFuture().removeListener(onClose);
          release();
          // A pipelined request of a peer may have begun already, and must stay counted.
          if (channel.attr(KEY).get() == null) {
            SocketMeter.pause(channel);
          }
        });
  }

  /** Returns the instance of a connection whose request has passed the router. */
  public static AcceptedConnection of(Channel channel) {
    return channel.attr(KEY).get();
  }

  /** Returns the certificate that the client presented in the TLS handshake, or null. */
  public static @Nullable X509Certificate clientCertificate(Channel channel) {
    SslHandler tls = channel.pipeline().get(SslHandler.class);
    if (tls == null) {
      return null;
    }
    try {
      return (X509Certificate) tls.engine().getSession().getPeerCertificates()[0];
    } catch (SSLPeerUnverifiedException e) {
      return null;
    }
  }

  /** Returns the channel of a request. */
  public static Channel channel(HttpServerRequest request) {
    Channel[] channel = new Channel[1];
    request.withConnection(connection -> channel[0] = connection.channel());
    return channel[0];
  }

  // ---- accessors, thread-safe -------------------------------------------------------------------

  /** Returns the underlying channel. */
  public Channel channel() {
    return channel;
  }

  /** Returns for how long the connection has been open. */
  public long ageNanos() {
    return now() - acceptedNanos;
  }

  /** Returns the time of the last read or write, in nanoseconds of the event loop's ticker. */
  public long lastActivityNanos() {
    return lastActivityNanos;
  }

  /**
   * Returns whether the client is a peer: it presented a trusted certificate, or opened a stream.
   */
  public boolean isPeer() {
    return peer;
  }

  /** Returns whether the current request was aborted because it was malformed or stalled. */
  public boolean isAbandoned() {
    return abandoned;
  }

  /** Keeps a connection that has waited for its handshake from being the longest idle one. */
  void markActive() {
    lastActivityNanos = now();
  }

  /** Records that the client presented a trusted certificate. */
  public void markAsPeer() {
    peer = true;
  }

  /** Marks the connection as a peer's stream, which enforces its own timeouts. */
  public static void markAsStream(Channel channel) {
    AcceptedConnection connection = channel.attr(KEY).get();
    if (connection != null) {
      connection.peer = true;
      connection.ticks.cancel(false);
    }
  }

  /** Sets what the listener does when the connection leaves its limit, and when it returns. */
  public void onTransfer(Runnable onTransfer, Runnable onReturn) {
    this.onTransfer = onTransfer;
    this.onReturn = onReturn;
  }

  /** Returns whether the connection has left its listener's limit. */
  public boolean isTransferred() {
    return charge != null;
  }

  /**
   * Counts the connection against a quota instead of its listener's limit, so that it is not
   * evicted. It stays where it is if the quota is used up. Call it on the event loop.
   */
  public void transfer(Quota quota, Object owner) {
    if (charge == null && !channel.closeFuture().isDone() && quota.tryAdd(owner, 1)) {
      charge = new Charge(quota, owner);
      onTransfer.run();
    }
  }

  /**
   * Names the sender of the present request. A transferred connection returns to its listener's
   * limit if that is another owner, or if a request ends without this call. On the event loop.
   */
  public void usedBy(Object owner) {
    hasSender = true;
    Charge present = charge;
    if (present != null && !present.owner().equals(owner)) {
      returnToListener();
    }
  }

  private void returnToListener() {
    if (isTransferred()) {
      releaseCharge();
      onReturn.run();
    }
  }

  private void releaseCharge() {
    Charge present = charge;
    if (present != null) {
      charge = null;
      present.quota().add(present.owner(), -1);
    }
  }

  /** Lifts the rules for bodies and responses from the present request. On the event loop. */
  public void exempt() {
    exempt = true;
  }

  void chargeTo(Object owner) {
    responses.chargeTo(owner);
  }

  // ---- responses --------------------------------------------------------------------------------

  /**
   * Reserves memory for the first part of a chunked response, whose status cannot be changed once
   * that part is written. Thread-safe.
   *
   * @throws Refusal if the part exceeds the budget
   */
  public static void reserve(Channel channel, long bytes) {
    if (!tryReserve(channel, bytes)) {
      throw noMemory();
    }
  }

  /** Like {@link #reserve}, but returns whether the bytes fit. */
  public static boolean tryReserve(Channel channel, long bytes) {
    AcceptedConnection connection = channel.attr(KEY).get();
    return connection.responses.hold(ReceiveBudget.Share.UNKNOWN, bytes);
  }

  /** Charges the unwritten responses, the queued requests and further bytes. */
  private boolean fits(long moreBytes) {
    return responses.hold(ReceiveBudget.Share.UNKNOWN, unwrittenBytes + pipelinedBytes + moreBytes);
  }

  private static Refusal noMemory() {
    return new Refusal(HttpResponseStatus.SERVICE_UNAVAILABLE, "no memory for further responses");
  }

  // ---- timeouts ---------------------------------------------------------------------------------

  private long now() {
    return channel.eventLoop().ticker().nanoTime();
  }

  private void tick() {
    if (exempt) {
      return;
    }
    long now = now();
    long idleNanos = now - lastActivityNanos;
    if (inBody) {
      // While the handler applies backpressure, the client is not the cause of the stall.
      // Once the response is complete, the rest of the body will never be requested.
      if (!channel.config().isAutoRead() && pendingResponses > 0) {
        lastActivityNanos = now;
      } else if (idleNanos > 2 * limitNanos) {
        abortBody(
            new TimeoutException("request body stalled for " + idleNanos / 1_000_000 + " ms"));
      }
    } else if (pendingResponses > 0) {
      closeIf(isResponseUnread() && idleNanos > UNREAD_RESPONSE_FACTOR * limitNanos);
    }
  }

  /**
   * Returns whether response bytes await the client; false while the response is waiting for Raft.
   */
  private boolean isResponseUnread() {
    return channel.bytesBeforeUnwritable() < channel.config().getWriteBufferHighWaterMark();
  }

  /** Returns for how long the client has not read a response that awaits it. On the event loop. */
  public long unreadNanos() {
    return isResponseUnread() ? now() - lastWriteNanos : 0;
  }

  private void closeIf(boolean condition) {
    if (condition) {
      channel.close();
    }
  }

  // ---- requests ---------------------------------------------------------------------------------

  /** Returns whether chunks cost much more to read than they have cost to send. */
  static boolean isChunkFlood(long chunks, long bytes) {
    return chunks > CHUNK_CHECK_THRESHOLD && bytes < MIN_AVERAGE_CHUNK_BYTES * chunks;
  }

  private void begin(String target) {
    // An application chooses the size of a snapshot's chunks. Permits bound their cost instead.
    Endpoint endpoint = Endpoint.at(target);
    anyChunkSize = endpoint != null && endpoint.body() == Endpoint.Body.SNAPSHOT;
    inBody = true;
    pendingResponses++;
    chunks = 0;
    chunkBytes = 0;
  }

  /**
   * Signals an error to the subscriber that awaits the current request's body. Without one, it
   * closes the connection, because Reactor Netty would log the error, and a client could flood the
   * log.
   */
  private void abortBody(Throwable cause) {
    ChannelOperations<?, ?> request = ChannelOperations.get(channel);
    boolean awaited =
        inBody
            && pendingResponses == 1
            && channel.config().isAutoRead()
            && (request == null || !request.isInboundCancelled());
    abandoned = true;
    inBody = false;
    ChannelHandlerContext above = channel.pipeline().context(requests);
    if (awaited && above != null) {
      above.fireExceptionCaught(cause);
    } else {
      log.debug("closing the connection from {}", channel.remoteAddress(), cause);
      channel.close();
    }
  }

  /** Keeps a guest's malformed chunk from Reactor Netty, which would complete the body. */
  private final class Malformed extends ChannelInboundHandlerAdapter {
    @Override
    public void channelRead(ChannelHandlerContext ctx, Object message) {
      if (inBody && message instanceof HttpContent part && part.decoderResult().isFailure()) {
        requests.checkContent(part);
        part.release();
      } else {
        ctx.fireChannelRead(message);
      }
    }
  }

  /** Validates requests and tracks responses. */
  private final class Requests extends ChannelDuplexHandler {

    @Override
    public void channelRead(ChannelHandlerContext ctx, Object message) {
      lastActivityNanos = now();
      boolean passes = !abandoned;
      if (passes && message instanceof HttpRequest request) {
        begin(request.uri());
        passes = checkHead(ctx, request);
      }
      if (passes && message instanceof HttpContent content) {
        passes = checkContent(content);
      }
      if (passes && checkPipelined(message)) {
        ctx.fireChannelRead(pendingResponses > 1 ? detach(message) : message);
      } else {
        ReferenceCountUtil.release(message);
      }
    }

    // A queued part of one byte would keep its whole read buffer, of which nothing is charged.
    private static Object detach(Object message) {
      if (!(message instanceof HttpContent part) || !part.content().isReadable()) {
        return message;
      }
      HttpContent copy = part.replace(Unpooled.wrappedBuffer(ByteBufUtil.getBytes(part.content())));
      part.release();
      return copy;
    }

    /** A client can make the socket, TLS and the codec fail. An {@link Error} is not its fault. */
    @Override
    public void exceptionCaught(ChannelHandlerContext ctx, Throwable cause) {
      if (cause instanceof Exception) {
        abortBody(cause);
      } else {
        ctx.fireExceptionCaught(cause);
      }
    }

    private boolean checkPipelined(Object message) {
      if (pendingResponses <= 1) {
        return true;
      }
      long bytes = 0;
      if (message instanceof HttpRequest request) {
        pipelined.add(0L);
        bytes += request.uri().length() + heapBytes(request.headers());
      }
      if (message instanceof HttpContent content) {
        bytes += OBJECT_BYTES + content.content().readableBytes();
      }
      if (message instanceof LastHttpContent last) {
        bytes += heapBytes(last.trailingHeaders());
      }
      pipelined.add(pipelined.removeLast() + bytes);
      pipelinedBytes += bytes;
      if (pipelinedBytes > maxPipelinedBytes || !fits(0)) {
        abandoned = true;
        inBody = false;
        channel.close();
      }
      return !abandoned;
    }

    private static long heapBytes(HttpHeaders fields) {
      long bytes = 0;
      for (Map.Entry<String, String> field : fields) {
        bytes += OBJECT_BYTES + field.getKey().length() + field.getValue().length();
      }
      return bytes;
    }

    private boolean checkHead(ChannelHandlerContext ctx, HttpRequest request) {
      Refusal refusal = HttpRules.refuse(request);
      if (refusal == null && pendingResponses <= MAX_PIPELINED_REQUESTS) {
        return true;
      }
      abandoned = true;
      inBody = false;
      if (refusal == null || pendingResponses > 1) {
        channel.close();
      } else {
        LingeringClose.install(channel);
        ctx.writeAndFlush(refusal.lastResponse()).addListener(ChannelFutureListener.CLOSE);
      }
      return false;
    }

    private boolean checkContent(HttpContent content) {
      chunks++;
      chunkBytes += content.content().readableBytes();
      if (content.decoderResult().isFailure()) {
        abortBody(new IOException("truncated or malformed body", content.decoderResult().cause()));
        return false;
      }
      if (!anyChunkSize && !exempt && isChunkFlood(chunks, chunkBytes)) {
        abortBody(
            new IOException(
                chunkBytes + " bytes in " + chunks + " chunks (expected: fewer, larger ones)"));
        return false;
      }
      inBody = !(content instanceof LastHttpContent);
      return true;
    }

    @Override
    public void write(ChannelHandlerContext ctx, Object message, ChannelPromise promise) {
      Object content = message instanceof ByteBufHolder holder ? holder.content() : message;
      int bytes = content instanceof ByteBuf buffer ? buffer.readableBytes() : 0;
      if (!truncated && (bytes == 0 || exempt || fits(bytes))) {
        forward(ctx, message, bytes, promise);
        return;
      }
      ReferenceCountUtil.release(message);
      abandoned = true;
      if (message instanceof FullHttpResponse && !truncated && unwrittenBytes == 0) {
        forward(ctx, noMemory().lastResponse(), 0, promise);
      } else {
        // The status is sent already, or the client has not read the previous response.
        truncated = true;
        LingeringClose.closeAtOnce(channel);
        channel
            .closeFuture()
            .addListener(closed -> promise.tryFailure(new ClosedChannelException()));
      }
    }

    private void forward(
        ChannelHandlerContext ctx, Object message, int bytes, ChannelPromise promise) {
      unwrittenBytes += bytes;
      boolean informational =
          message instanceof HttpResponse response
              && response.status().codeClass() == HttpStatusClass.INFORMATIONAL;
      boolean last = message instanceof LastHttpContent && !informational;
      // A pipelined request may start before this write completes, and would escape all limits.
      exempt &= !last;
      if (last && !hasSender) {
        returnToListener();
      }
      hasSender &= !last;
      // The time that a response has waited for its next part does not count against the client.
      if (!isResponseUnread()) {
        lastActivityNanos = now();
        lastWriteNanos = lastActivityNanos;
      }
      ChannelFuture write = ctx.write(message, promise.unvoid());
      write.addListener(
          written -> {
            unwrittenBytes -= bytes;
            if (bytes > 0) {
              fits(0); // Lowers the charge.
            }
            lastActivityNanos = now();
            lastWriteNanos = lastActivityNanos;
            if (last) {
              pendingResponses--;
              pipelinedBytes -= pipelined.isEmpty() ? 0 : pipelined.remove();
              // Further input is discarded, so the connection cannot be reused.
              closeIf(abandoned);
            }
          });
      if (last && guest) {
        leave(write);
      }
    }
  }
}
