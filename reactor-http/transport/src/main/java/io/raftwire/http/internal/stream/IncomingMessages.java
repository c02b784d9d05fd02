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
import io.raftwire.http.internal.remote.RemoteMember;
import io.raftwire.http.internal.server.ReceiveBudget;
import io.raftwire.internal.flow.Admission;
import io.raftwire.internal.flow.Inbox;
import io.raftwire.raftpb.Message;
import java.time.Duration;
import java.util.concurrent.atomic.AtomicBoolean;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Decodes an etcd stream into messages for Raft. It reads from the connection only while the
 * messages that Raft has not yet consumed stay below a bound, so TCP flow control applies
 * back-pressure to the writer.
 */
final class IncomingMessages extends IncomingStream implements MessageSink {

  private static final Logger log = LoggerFactory.getLogger(IncomingMessages.class);

  // With Netty's default of 16, the responses to thousands of messages would wait for the last one.
  private static final int READS_PER_TURN = 1;

  private final Inbox inbox;
  private final Inbox.Stream backlog;
  private final StreamDecoder decoder;
  private final long startNanos = System.nanoTime();
  private final ClassTotals read = new ClassTotals();
  // Whether the peer's status counts this stream.
  private final AtomicBoolean up = new AtomicBoolean();

  IncomingMessages(
      StreamType type, RemoteMember member, Inbox inbox, Inbox.Stream backlog, Channel channel) {
    super(type.channel(), member, channel, READS_PER_TURN);
    this.inbox = inbox;
    this.backlog = backlog;
    this.decoder = type.decoder(member.local(), member.id(), member.config().maxMessageBytes());
  }

  @Override
  protected void onOpened() {
    backlog.onCapacity(this::resume);
    member.seen();
    member.recorder().streamOpened(kind, Direction.RECEIVE);
    onPeerActive();
    member
        .logLimiter()
        .info(log, "{}: {} stream from peer {} opened", member.local(), kind.label(), member.id());
  }

  @Override
  protected void onClosed(LinkFailure cause) {
    Duration age = Duration.ofNanos(System.nanoTime() - startNanos);
    member.recorder().streamClosed(kind, Direction.RECEIVE, cause.reason(), age);
    onPeerSilent(cause);
    member
        .logLimiter()
        .info(log, "{}: stream from peer {} closed ({})", member.local(), member.id(), cause);
  }

  @Override
  protected void onPeerActive() {
    up.set(true);
    member.status().streamUp(kind, Direction.RECEIVE);
  }

  @Override
  protected void onPeerSilent(LinkFailure cause) {
    if (up.getAndSet(false)) {
      member.status().streamDown(Direction.RECEIVE, cause);
    }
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
    } else if (!backlog.add(message, bytes)) {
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
      inbox.drain();
    }
  }

  private void received(MessageClass type, long messages, long bytes) {
    member.recorder().received(kind, type, messages, bytes);
  }

  @Override
  protected boolean hasDemand() {
    return !backlog.isFull();
  }
}
