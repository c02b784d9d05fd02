// Copyright 2026 The Raftwire Authors
// SPDX-License-Identifier: Apache-2.0
package io.raftwire.http.internal.stream;

import io.netty.buffer.ByteBuf;
import io.netty.buffer.ByteBufAllocator;
import io.netty.channel.Channel;
import io.netty.channel.ChannelFutureListener;
import io.netty.channel.ChannelHandlerContext;
import io.netty.channel.ChannelInboundHandlerAdapter;
import io.netty.util.ReferenceCountUtil;
import io.netty.util.concurrent.ScheduledFuture;
import io.raftwire.DropReason;
import io.raftwire.LinkFailure;
import io.raftwire.LinkFailure.Reason;
import io.raftwire.MessageClass;
import io.raftwire.PeerChannel;
import io.raftwire.http.internal.codec.ChunkWriter;
import io.raftwire.http.internal.netty.PeerPipeline;
import io.raftwire.http.internal.netty.SocketMeter;
import io.raftwire.http.internal.remote.RemoteMember;
import io.raftwire.http.internal.server.AcceptedConnection;
import io.raftwire.raftpb.Message;
import java.time.Duration;
import java.util.ArrayDeque;
import java.util.List;
import java.util.concurrent.RejectedExecutionException;
import java.util.concurrent.TimeUnit;
import java.util.function.BiConsumer;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;
import org.reactivestreams.Subscription;
import reactor.core.CoreSubscriber;
import reactor.core.publisher.Flux;

/**
 * The body of one accepted stream: subscribes to the lane's flux and writes each batch as a chunk.
 * Demand follows the channel's writability: the next batch is requested only when the previous one
 * has been written and the channel is writable, so TCP flow control reaches the lane.
 *
 * <p>Confined to the channel's event loop, except for {@link #terminate(Reason, String)}.
 *
 * @param <T> the type of the lane's items
 */
public final class OutgoingStream<T> extends ChannelInboundHandlerAdapter
    implements CoreSubscriber<List<T>> {

  /** What differs between an etcd stream and a multiplexed one. Called on the event loop. */
  public interface Protocol<T> {
    /**
     * Encodes a batch as one HTTP chunk. An empty batch becomes a link heartbeat.
     *
     * @param out receives the buffers of the chunk in order, and releases them
     */
    void encode(List<T> batch, ByteBufAllocator allocator, Consumer<ByteBuf> out);

    /** Returns the Raft message that an item carries. */
    Message message(T item);

    /** Returns after how many flushes the stream yields to the other channels of its event loop. */
    int flushesPerTurn();

    /** Returns whether the stream has failed, if the kernel has accepted no write for this long. */
    boolean hasFailed(Duration stalled);
  }

  // The totals of a write that completes no message. Nothing is ever added to them.
  private static final ClassTotals NO_MESSAGES = new ClassTotals();

  // A larger flush counts as several in a turn.
  private static final int FLUSH_BYTES = 64 * 1024;

  // Compressed writes may leave the channel writable for long, and the turn would never be over.
  private static final int MAX_UNFLUSHED_BYTES = 1 << 20;

  private final PeerChannel kind;
  private final RemoteMember member;
  private final Channel channel;
  private final Protocol<T> protocol;
  private final int flushesPerTurn;
  private final BiConsumer<OutgoingStream<T>, LinkFailure> onClosed;

  // The batch that is not fully written, and once it is encoded, the rest of its chunk.
  private List<T> batch = List.of();
  private final ArrayDeque<ByteBuf> pieces = new ArrayDeque<>();
  private final Consumer<ByteBuf> addPiece = pieces::add;

  private final long startNanos = System.nanoTime();

  private @Nullable ChannelHandlerContext context;
  private @Nullable Subscription subscription;
  private @Nullable ScheduledFuture<?> ticks;
  private boolean requested;
  private boolean draining;
  private boolean flushScheduled;
  private int flushes;
  private int unflushedBytes;
  private boolean completed;
  private boolean terminated;
  // Writes that the kernel has not accepted yet, and when it last accepted one.
  private int unwritten;
  private long lastWrittenNanos = System.nanoTime();

  /**
   * Creates a stream that has not taken over its connection yet.
   *
   * @param channel an HTTP/1.1 connection whose response head has been sent
   * @param onClosed called once on the event loop, after the subscription has been cancelled
   */
  public OutgoingStream(
      PeerChannel kind,
      RemoteMember member,
      Channel channel,
      Protocol<T> protocol,
      BiConsumer<OutgoingStream<T>, LinkFailure> onClosed) {
    this.kind = kind;
    this.member = member;
    this.channel = channel;
    this.protocol = protocol;
    this.flushesPerTurn = protocol.flushesPerTurn();
    this.onClosed = onClosed;
  }

  /**
   * Takes over the connection and subscribes to a lane. Returns whether the stream is still open.
   */
  public boolean start(Flux<List<T>> batches) {
    SocketMeter.assign(channel, member.recorder(), kind);
    PeerPipeline.stream(channel, this);
    AcceptedConnection.markAsStream(channel);
    batches.subscribe(this);
    return !terminated;
  }

  /** Returns the time since the stream was opened. */
  Duration age() {
    return Duration.ofNanos(System.nanoTime() - startNanos);
  }

  /** Returns whether the peer no longer reads the stream, although its close has not arrived. */
  boolean isGivenUp() {
    return member.hasGivenUp(startNanos);
  }

  /** Closes the stream. Called by any thread. */
  public void terminate(Reason reason, String detail) {
    try {
      channel.eventLoop().execute(() -> terminate(LinkFailure.of(kind, "write", reason, detail)));
    } catch (RejectedExecutionException e) {
      // The event loop has shut down and closed the channel.
    }
  }

  // ---- signals from the lane --------------------------------------------------------------------

  @Override
  public void onSubscribe(Subscription subscription) {
    this.subscription = subscription;
    if (!channel.isActive()) {
      terminate(connectionClosed());
    }
    // Bytes after the request may already have closed the stream.
    if (terminated) {
      subscription.cancel();
      return;
    }
    channel.config().setAutoRead(true);
    long periodNanos = member.terms().idleTimeout().toNanos() / 3;
    ticks =
        channel
            .eventLoop()
            .scheduleAtFixedRate(this::tick, periodNanos, periodNanos, TimeUnit.NANOSECONDS);
    drain();
  }

  @Override
  public void onNext(List<T> next) {
    requested = false;
    batch = next;
    drain();
  }

  @Override
  public void onComplete() {
    completed = true;
    terminateIfDrained();
  }

  @Override
  public void onError(Throwable replaced) {
    terminate(LinkFailure.of(kind, "write", Reason.REPLACED, "the peer opened a new stream"));
  }

  // ---- writing ----------------------------------------------------------------------------------

  /** Writes the current batch while the channel is writable, then requests the next one. */
  private void drain() {
    ChannelHandlerContext ctx = context;
    Subscription lane = subscription;
    // A flush calls this method again when it changes the channel's writability.
    if (draining || ctx == null || lane == null) {
      return;
    }
    draining = true;
    try {
      while (mayWrite() && !batch.isEmpty()) {
        writeNextPiece(ctx);
        if (channel.isWritable() && unflushedBytes < MAX_UNFLUSHED_BYTES) {
          flushLater(ctx);
        } else {
          flush(ctx);
        }
      }
    } catch (Throwable e) {
      cannotEncode(e);
    } finally {
      draining = false;
    }
    if (mayWrite() && !requested) {
      requested = true;
      lane.request(1);
    }
  }

  private boolean mayWrite() {
    return !terminated && flushes < flushesPerTurn && channel.isWritable();
  }

  /** Flushes after the current task, so that the batches that are ready share one system call. */
  private void flushLater(ChannelHandlerContext ctx) {
    if (!flushScheduled) {
      flushScheduled = true;
      channel
          .eventLoop()
          .execute(
              () -> {
                flushScheduled = false;
                draining = true;
                flush(ctx);
                draining = false;
                drain();
              });
    }
  }

  private void flush(ChannelHandlerContext ctx) {
    ctx.flush();
    boolean hadTurn = flushes < flushesPerTurn;
    flushes += Math.max(1, unflushedBytes / FLUSH_BYTES);
    unflushedBytes = 0;
    if (hadTurn && flushes >= flushesPerTurn) {
      StreamLoops.runAfterIo(channel.eventLoop(), this::nextTurn);
    }
  }

  private void nextTurn() {
    flushes = 0;
    drain();
  }

  /** Closes the stream on any error, OutOfMemoryError included, so that the lane is not stuck. */
  private void cannotEncode(Throwable cause) {
    terminate(new LinkFailure(kind, "encode", Reason.PROTOCOL, cause.toString(), cause));
  }

  private void writeNextPiece(ChannelHandlerContext ctx) {
    if (pieces.isEmpty()) {
      protocol.encode(batch, ctx.alloc(), addPiece);
    }
    ByteBuf piece = pieces.remove();
    write(ctx, piece, pieces.isEmpty() ? finishBatch() : NO_MESSAGES);
  }

  private ClassTotals finishBatch() {
    ClassTotals totals = new ClassTotals();
    for (int i = 0; i < batch.size(); i++) {
      Message message = protocol.message(batch.get(i));
      totals.add(MessageClass.of(message), message.getSerializedSize());
    }
    batch = List.of();
    return totals;
  }

  private void write(ChannelHandlerContext ctx, ByteBuf piece, ClassTotals completed) {
    unwritten++;
    unflushedBytes += piece.readableBytes();
    ctx.write(piece).addListener((ChannelFutureListener) done -> written(completed, done.cause()));
  }

  private void written(ClassTotals written, @Nullable Throwable failure) {
    unwritten--;
    lastWrittenNanos = System.nanoTime();
    if (failure != null) {
      lost(written);
      broken(failure);
      return;
    }
    written.drain((type, messages, bytes) -> member.recorder().sent(kind, type, messages, bytes));
    terminateIfDrained();
  }

  private void lost(ClassTotals lost) {
    lost.drain(
        (type, messages, bytes) ->
            member.dropped(kind, type, DropReason.STREAM_LOST, messages, bytes));
  }

  /** Closes a stream that is given up or stalled, and writes a link heartbeat to an idle one. */
  public void tick() {
    ChannelHandlerContext ctx = context;
    if (terminated || ctx == null) {
      return;
    }
    if (isGivenUp()) {
      terminate(LinkFailure.of(kind, "write", Reason.BROKEN, "the peer has given the stream up"));
      return;
    }
    if (unwritten == 0 && pieces.isEmpty()) {
      try {
        protocol.encode(List.of(), ctx.alloc(), piece -> write(ctx, piece, NO_MESSAGES));
        ctx.flush();
      } catch (Throwable e) {
        cannotEncode(e);
      }
      return;
    }
    Duration stalled = Duration.ofNanos(System.nanoTime() - lastWrittenNanos);
    if (protocol.hasFailed(stalled)) {
      String detail = "no progress for " + stalled.toMillis() + " ms";
      terminate(LinkFailure.of(kind, "write", Reason.WRITE_STALLED, detail));
    }
  }

  // ---- events from the channel ------------------------------------------------------------------

  @Override
  public void handlerAdded(ChannelHandlerContext ctx) {
    context = ctx;
  }

  @Override
  public void channelWritabilityChanged(ChannelHandlerContext ctx) {
    drain();
  }

  @Override
  public void channelRead(ChannelHandlerContext ctx, Object message) {
    // A stream's request is the last thing its connection carries in this direction.
    ReferenceCountUtil.release(message);
    terminate(
        LinkFailure.of(kind, "read", Reason.PROTOCOL, "bytes after the request (expected: none)"));
  }

  @Override
  public void channelInactive(ChannelHandlerContext ctx) {
    terminate(connectionClosed());
    ctx.fireChannelInactive();
  }

  private LinkFailure connectionClosed() {
    return LinkFailure.of(kind, "write", Reason.CLOSED_BY_PEER, "the connection was closed");
  }

  @Override
  public void exceptionCaught(ChannelHandlerContext ctx, Throwable cause) {
    broken(cause);
  }

  private void broken(Throwable cause) {
    terminate(
        new LinkFailure(kind, "write", Reason.BROKEN, String.valueOf(cause.getMessage()), cause));
  }

  // ---- termination ------------------------------------------------------------------------------

  private void terminateIfDrained() {
    if (completed && unwritten == 0 && batch.isEmpty()) {
      terminate(LinkFailure.of(kind, "write", Reason.LOCAL, "the stream was closed locally"));
    }
  }

  private void terminate(LinkFailure cause) {
    if (terminated) {
      return;
    }
    terminated = true;
    if (ticks != null) {
      ticks.cancel(false);
    }
    if (subscription != null) {
      subscription.cancel();
    }
    boolean midMessage = !pieces.isEmpty();
    pieces.forEach(ByteBuf::release);
    pieces.clear();
    lost(finishBatch());
    // The peer takes a last chunk for a planned stop.
    close(midMessage || member.hasOwnerFailed());
    onClosed.accept(this, cause);
  }

  /** Closes the channel, after a last chunk if it is writable and the close is not abrupt. */
  private void close(boolean abrupt) {
    ChannelHandlerContext ctx = context;
    if (ctx == null || abrupt || !channel.isActive() || !channel.isWritable()) {
      channel.close();
      return;
    }
    ByteBuf lastChunk = ChunkWriter.lastChunk();
    ctx.writeAndFlush(lastChunk).addListener(ChannelFutureListener.CLOSE);
    // A stalled peer may never read the pending bytes, so the close has a deadline.
    long limit = member.config().linkTimeout().toNanos();
    ScheduledFuture<?> deadline =
        channel.eventLoop().schedule(() -> channel.close(), limit, TimeUnit.NANOSECONDS);
    channel.closeFuture().addListener(closed -> deadline.cancel(false));
  }
}
