// Copyright 2026 The Raftwire Authors
// SPDX-License-Identifier: Apache-2.0
package io.raftwire.http.internal.stream;

import io.netty.buffer.ByteBuf;
import io.netty.channel.Channel;
import io.netty.channel.ChannelHandlerContext;
import io.netty.channel.ChannelInboundHandlerAdapter;
import io.netty.channel.MaxMessagesRecvByteBufAllocator;
import io.netty.util.concurrent.ScheduledFuture;
import io.raftwire.LinkFailure;
import io.raftwire.LinkFailure.Reason;
import io.raftwire.PeerChannel;
import io.raftwire.http.internal.codec.ChunkReader;
import io.raftwire.http.internal.netty.Failures;
import io.raftwire.http.internal.netty.PeerPipeline;
import io.raftwire.http.internal.remote.RemoteMember;
import io.raftwire.http.internal.server.ReceiveBudget;
import java.time.Duration;
import java.util.concurrent.RejectedExecutionException;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;
import reactor.core.publisher.Mono;

/**
 * The body of one dialled stream: removes the HTTP chunking, closes a connection that has become
 * idle, and reports the close once. A subclass decodes the content and delivers it.
 *
 * <p>Confined to the channel's event loop, unless a method says otherwise.
 */
public abstract class IncomingStream extends ChannelInboundHandlerAdapter {

  // Silence is counted in checks and not by the clock, so that a pause of this process or of this
  // event loop is not attributed to the peer.
  private static final int CHECKS_PER_TIMEOUT = 8;

  // Compressed input may expand a thousandfold, and would starve the other connections of the
  // event loop even within one read.
  private static final int MAX_TURN_BYTES = 2 << 20;

  /** The channel that identifies the stream in events and metrics. */
  protected final PeerChannel kind;

  /** The member or host that writes the stream. */
  protected final RemoteMember member;

  private final Channel channel;
  private final ChunkReader chunks = new ChunkReader();
  private Consumer<LinkFailure> outcome = cause -> {};
  // Cancellation can race with the stream closing.
  private final AtomicBoolean reported = new AtomicBoolean();
  private long lastReadNanos = System.nanoTime();
  private int silentChecks;
  private long bytesRead;
  private long bytesBeforeTurn;
  private boolean yielded;
  private @Nullable ScheduledFuture<?> idleCheck;
  private ReceiveBudget.@Nullable Account account;
  private boolean terminated;
  private boolean peerSilent;
  private volatile boolean suspended;

  /**
   * Creates a handler for a connection whose response head has been received.
   *
   * @param readsPerTurn after how many reads of up to 64 KiB the loop serves its other connections
   */
  protected IncomingStream(
      PeerChannel kind, RemoteMember member, Channel channel, int readsPerTurn) {
    this.kind = kind;
    this.member = member;
    this.channel = channel;
    if (channel.config().getRecvByteBufAllocator()
        instanceof MaxMessagesRecvByteBufAllocator reads) {
      reads.maxMessagesPerRead(readsPerTurn);
    }
  }

  /**
   * Consumes content, which may be split anywhere. The caller releases the buffer.
   *
   * @throws RuntimeException if the content is malformed, which closes the stream
   */
  protected abstract void decode(ByteBuf content);

  /** Called once when the stream has closed. A cancellation calls it on the cancelling thread. */
  protected abstract void onClosed(LinkFailure cause);

  /** Returns the bytes of memory that an incomplete frame occupies. */
  protected abstract long heldBytes();

  /** Returns the share of the transport's budget to which an incomplete frame is charged. */
  protected abstract ReceiveBudget.Share share();

  /** Called before the first bytes are decoded. */
  protected void onOpened() {}

  /**
   * Called when the peer has fallen silent while this stream is not read. The stream stays open,
   * because the messages in its socket would otherwise be lost.
   */
  protected abstract void onPeerSilent(LinkFailure cause);

  /** Called when the peer shows activity again after {@link #onPeerSilent}. */
  protected abstract void onPeerActive();

  /** Called after the content of one read has been decoded, even if that has failed. */
  protected void afterRead() {}

  /** Returns false to suspend reading until {@link #resume}. Called by any thread. */
  protected boolean hasDemand() {
    return true;
  }

  /** Returns whether the content so far is known to end within a frame. */
  protected boolean isMidFrame() {
    return false;
  }

  /** Takes over the connection. Emits why the stream has closed; cancelling closes it. */
  final Mono<LinkFailure> read(StreamLoops loops, Duration idleTimeout) {
    return Mono.<LinkFailure>create(
        sink -> {
          ReceiveBudget.Account opened = loops.budget().open();
          account = opened;
          channel.closeFuture().addListener(closed -> opened.close());
          onOpened();
          outcome = sink::success;
          sink.onCancel(
              () -> {
                report(failure(Reason.LOCAL, "the stream was closed locally"));
                onLoop(this::stop);
              });
          PeerPipeline.stream(channel, this);
          loops.move(channel, () -> start(idleTimeout));
        });
  }

  /** Starts reading, unless the bytes that arrived with the response head closed the stream. */
  private void start(Duration idleTimeout) {
    if (!channel.isActive()) {
      // A registered channel is about to report its close, after a decompressor's backlog.
      if (!channel.isRegistered()) {
        terminate(connectionClosed());
      }
    } else if (!terminated) {
      long periodNanos = idleTimeout.toNanos() / CHECKS_PER_TIMEOUT;
      idleCheck =
          channel
              .eventLoop()
              .scheduleWithFixedDelay(this::tick, periodNanos, periodNanos, TimeUnit.NANOSECONDS);
      suspend();
    }
  }

  // ---- events from the channel ------------------------------------------------------------------

  @Override
  public final void channelRead(ChannelHandlerContext context, Object bytes) {
    ByteBuf in = (ByteBuf) bytes;
    try {
      if (!terminated) {
        onBytes(in);
      }
    } finally {
      in.release();
    }
  }

  private void onBytes(ByteBuf in) {
    lastReadNanos = System.nanoTime();
    silentChecks = 0;
    member.seen();
    bytesRead += in.readableBytes();
    LinkFailure failure = null;
    try {
      for (int content = chunks.next(in); content > 0; content = chunks.next(in)) {
        decode(in.readSlice(content));
      }
    } catch (Throwable e) {
      member.recorder().receiveFailed(kind);
      failure = Failures.of(kind, "read", e);
    }
    if (kind == PeerChannel.MSGAPP) {
      member.receiveProgress(heldBytes() > 0 ? bytesRead : 0);
    }
    afterRead();
    if (failure != null) {
      terminate(failure);
    } else if (account != null && channel.isOpen() && !account.hold(share(), heldBytes())) {
      // A closed channel has no account any more, but may still pass on a decompressed backlog.
      member.recorder().receiveFailed(kind);
      terminate(failure(Reason.PROTOCOL, "no memory for further incoming messages"));
    } else if (chunks.ended()) {
      String where = isMidFrame() ? " in the middle of a frame" : "";
      terminate(failure(Reason.CLOSED_BY_PEER, "the peer closed the stream" + where));
    } else if (bytesRead - bytesBeforeTurn > MAX_TURN_BYTES && !yielded) {
      yielded = true;
      suspend();
      runAfterIo(this::nextTurn);
    } else if (!hasDemand()) {
      suspend();
    }
  }

  @Override
  public final void channelReadComplete(ChannelHandlerContext context) {
    bytesBeforeTurn = bytesRead;
    // TLS passes on only whole records, and on a thin link one may take longer than the timeout.
    silentChecks = 0;
    context.fireChannelReadComplete();
  }

  private void nextTurn() {
    bytesBeforeTurn = bytesRead;
    yielded = false;
    resumeOnDemand();
  }

  /** Does not propagate the event: the HTTP client would take it for a truncated response. */
  @Override
  public final void channelInactive(ChannelHandlerContext context) {
    terminate(connectionClosed());
  }

  @Override
  public final void exceptionCaught(ChannelHandlerContext context, Throwable cause) {
    terminate(Failures.of(kind, "read", cause));
  }

  // ---- demand -----------------------------------------------------------------------------------

  private void suspend() {
    suspended = true;
    channel.config().setAutoRead(false);
    resumeOnDemand();
  }

  /** Continues reading if it is suspended and there is demand. Called by any thread. */
  protected final void resume() {
    if (suspended && hasDemand()) {
      onLoop(this::resumeOnDemand);
    }
  }

  private void resumeOnDemand() {
    if (suspended
        && !yielded
        && idleCheck != null
        && !terminated
        && channel.isOpen()
        && hasDemand()) {
      suspended = false;
      lastReadNanos = System.nanoTime();
      silentChecks = 0;
      channel.config().setAutoRead(true);
    }
  }

  private void tick() {
    // The peer is not at fault for the idle time while reading is suspended.
    if (!suspended && ++silentChecks > CHECKS_PER_TIMEOUT) {
      long millis = TimeUnit.NANOSECONDS.toMillis(System.nanoTime() - lastReadNanos);
      terminate(failure(Reason.READ_IDLE, "nothing arrived for " + millis + " ms"));
    } else if (suspended || peerSilent) {
      checkPeer();
    }
  }

  /** A stream that is not read cannot notice that its peer has vanished, but the probes can. */
  private void checkPeer() {
    // A probe is sent within each link timeout, and gets the rest for its response.
    Duration limit = member.config().linkTimeout().multipliedBy(3).dividedBy(2);
    if (peerSilent == member.isSilentFor(limit)) {
      return;
    }
    peerSilent = !peerSilent;
    if (peerSilent) {
      onPeerSilent(failure(Reason.READ_IDLE, "no activity for " + limit.toMillis() + " ms"));
    } else {
      onPeerActive();
    }
  }

  // ---- termination ------------------------------------------------------------------------------

  private LinkFailure connectionClosed() {
    return failure(Reason.BROKEN, "the connection closed before the stream ended");
  }

  private LinkFailure failure(Reason reason, String detail) {
    return LinkFailure.of(kind, "read", reason, detail);
  }

  private void terminate(LinkFailure cause) {
    if (!terminated) {
      stop();
      report(cause);
      outcome.accept(cause);
    }
  }

  private void report(LinkFailure cause) {
    if (!reported.getAndSet(true)) {
      onClosed(cause);
    }
  }

  private void stop() {
    terminated = true;
    if (idleCheck != null) {
      idleCheck.cancel(false);
    }
    channel.close();
  }

  /** Runs a task after the event loop has served its other connections. */
  protected final void runAfterIo(Runnable task) {
    StreamLoops.runAfterIo(channel.eventLoop(), task);
  }

  private void onLoop(Runnable task) {
    try {
      channel.eventLoop().execute(task);
    } catch (RejectedExecutionException e) {
      // The event loop has shut down and closed the channel.
    }
  }
}
