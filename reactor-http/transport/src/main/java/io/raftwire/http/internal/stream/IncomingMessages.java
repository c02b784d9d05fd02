// Copyright 2026 The Raftwire Authors
// SPDX-License-Identifier: Apache-2.0
package io.raftwire.http.internal.stream;

import io.netty.buffer.ByteBuf;
import io.netty.channel.Channel;
import io.raftwire.DropReason;
import io.raftwire.LinkFailure;
import io.raftwire.MessageClass;
import io.raftwire.PeerRecorder.Direction;
import io.raftwire.http.internal.codec.MessageSink;
import io.raftwire.http.internal.codec.StreamDecoder;
import io.raftwire.http.internal.queue.Admission;
import io.raftwire.http.internal.queue.InboundMessage;
import io.raftwire.http.internal.queue.Inbox;
import io.raftwire.http.internal.remote.RemoteMember;
import io.raftwire.http.internal.server.ReceiveBudget;
import io.raftwire.raftpb.Message;
import java.time.Duration;
import java.util.Queue;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.concurrent.atomic.AtomicLong;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Decodes an etcd stream into messages for Raft. It reads from the connection only while the
 * messages that Raft has not yet consumed stay below a bound, so TCP flow control applies
 * back-pressure to the writer.
 */
final class IncomingMessages extends IncomingStream implements MessageSink, InboundMessage.Source {

  private static final Logger log = LoggerFactory.getLogger(IncomingMessages.class);

  // Reading is suspended while this many bytes of messages are queued for Raft.
  private static final long MAX_PENDING_BYTES = 1L << 20;

  private final Inbox inbox;
  private final Leftovers leftovers;
  private final StreamDecoder decoder;
  private final AtomicLong pendingBytes = new AtomicLong();
  private final long startNanos = System.nanoTime();
  private final ClassTotals read = new ClassTotals();

  IncomingMessages(
      StreamType type, RemoteMember member, Inbox inbox, Leftovers leftovers, Channel channel) {
    super(type.channel(), member, channel);
    this.inbox = inbox;
    this.leftovers = leftovers;
    this.decoder = type.decoder(member.local(), member.id(), member.config().maxMessageBytes());
  }

  @Override
  protected void onOpened() {
    member.seen();
    member.recorder().streamOpened(kind, Direction.RECEIVE);
    member.status().streamUp(kind, Direction.RECEIVE);
    member
        .logLimiter()
        .info(log, "{}: {} stream from peer {} opened", member.local(), kind.label(), member.id());
  }

  @Override
  protected void onClosed(LinkFailure cause) {
    leftovers.streams.add(pendingBytes);
    Duration age = Duration.ofNanos(System.nanoTime() - startNanos);
    member.recorder().streamClosed(kind, Direction.RECEIVE, cause.reason(), age);
    member.status().streamDown(Direction.RECEIVE, cause);
    member
        .logLimiter()
        .info(log, "{}: stream from peer {} closed ({})", member.local(), member.id(), cause);
  }

  @Override
  protected long heldBytes() {
    return decoder.heldBytes();
  }

  @Override
  protected ReceiveBudget.Share share() {
    return ReceiveBudget.Share.MEMBER_STREAM;
  }

  @Override
  protected void decode(ByteBuf content) {
    decoder.decode(content, this);
  }

  @Override
  protected boolean isMidFrame() {
    return !decoder.atFrameBoundary();
  }

  @Override
  public void message(Message message, long messageBytes) {
    read.add(MessageClass.of(message), messageBytes);

    int bytes = (int) messageBytes;
    DropReason refused = Admission.refuse(message, member.local(), member.id());
    if (refused != null) {
      drop(message, refused, bytes);
      return;
    }
    boolean backPressures = !inbox.diverts(message);
    InboundMessage.Source source = backPressures ? this : InboundMessage.Source.NOOP;
    if (backPressures) {
      pendingBytes.addAndGet(bytes);
    }
    if (inbox.offer(new InboundMessage(message, bytes, source)) == null) {
      source.emitted(bytes);
      drop(message, DropReason.FULL, bytes);
    }
  }

  private void drop(Message message, DropReason reason, int bytes) {
    member.recorder().receiveFailed(kind);
    member.dropped(kind, MessageClass.of(message), reason, 1, bytes);
  }

  @Override
  public void linkHeartbeat() {
    // Its bytes have already reset the idle timer.
  }

  @Override
  protected void afterRead() {
    if (read.drain(this::received)) {
      inbox.messages().drain(this::runAfterIo);
      inbox.proposals().drain(this::runAfterIo);
    }
  }

  private void received(MessageClass type, long messages, long bytes) {
    member.recorder().received(kind, type, messages, bytes);
  }

  @Override
  protected boolean hasDemand() {
    return pendingBytes.get() < MAX_PENDING_BYTES;
  }

  @Override
  public void emitted(int bytes) {
    pendingBytes.addAndGet(-bytes);
    resume();
  }

  /** The messages of a reader's closed streams that Raft has not yet consumed. Thread-safe. */
  static final class Leftovers {
    private final Queue<AtomicLong> streams = new ConcurrentLinkedQueue<>();

    boolean isFull() {
      streams.removeIf(bytes -> bytes.get() == 0);
      return streams.stream().mapToLong(AtomicLong::get).sum() >= MAX_PENDING_BYTES;
    }
  }
}
