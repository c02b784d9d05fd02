// Copyright 2026 The Raftwire Authors
// SPDX-License-Identifier: Apache-2.0
package io.raftwire.http.internal.stream;

import io.netty.channel.Channel;
import io.netty.channel.WriteBufferWaterMark;
import io.raftwire.DropReason;
import io.raftwire.LinkFailure;
import io.raftwire.LinkFailure.Reason;
import io.raftwire.MessageClass;
import io.raftwire.Payloads;
import io.raftwire.PeerChannel;
import io.raftwire.PeerRecorder.Direction;
import io.raftwire.http.internal.queue.Lane;
import io.raftwire.http.internal.remote.RemoteMember;
import io.raftwire.internal.TransportThreads;
import io.raftwire.raftpb.Message;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;
import reactor.core.Disposable;
import reactor.core.Disposables;
import reactor.core.publisher.Flux;
import reactor.core.publisher.Mono;
import reactor.core.publisher.Sinks;
import reactor.core.scheduler.Scheduler;

/**
 * The sending side of one stream type to one peer: a long-lived lane and the stream that is
 * currently attached to it, if any. A new stream replaces the attached one.
 */
public final class StreamWriter {

  private static final Logger log = LoggerFactory.getLogger(StreamWriter.class);

  // Matches streamBufSize in rafthttp's peer.go.
  private static final int LANE_MESSAGES = 4096;

  // Large appends share a system call. The other stream has Netty's 64 KiB, and so keeps its
  // backlog in the lane, where a newer heartbeat replaces an older one.
  private static final WriteBufferWaterMark APPEND_BUFFER =
      new WriteBufferWaterMark(256 << 10, 512 << 10);

  private final StreamType type;
  private final RemoteMember member;
  private final Scheduler timer;
  private final Lane lane;
  private final Runnable onCapacity;
  private final Disposable.Swap clearing = Disposables.swap();
  private final Sinks.Empty<Void> stopped = Sinks.empty();

  private volatile @Nullable OutgoingStream<Message> current;
  // Guarded by this. Once it is set, new streams are rejected.
  private boolean stopping;

  /**
   * Creates a writer with no stream attached.
   *
   * @param onCapacity called when the lane has free capacity again, or a stream is attached
   */
  public StreamWriter(StreamType type, RemoteMember member, Runnable onCapacity) {
    this(type, member, onCapacity, TransportThreads.TIMER);
  }

  StreamWriter(StreamType type, RemoteMember member, Runnable onCapacity, Scheduler timer) {
    this.timer = timer;
    this.type = type;
    this.member = member;
    this.onCapacity = onCapacity;
    this.lane =
        new Lane(
            type.channel(),
            LANE_MESSAGES,
            member.config().laneBytes(),
            member.recorder(),
            onCapacity);
    member.recorder().lane(type.channel(), lane);
  }

  RemoteMember member() {
    return member;
  }

  /** Returns the queue of messages to write. */
  public Lane lane() {
    return lane;
  }

  /** Returns whether a stream is attached. */
  public boolean attached() {
    return current != null;
  }

  /**
   * Attaches the stream that the peer has just opened. Called on the connection's event loop.
   *
   * @param channel an HTTP/1.1 connection whose response head has been sent; nothing happens if it
   *     is closed already
   * @param raftwire whether the stream's reader is Raftwire, and not etcd
   */
  void attach(Channel channel, boolean raftwire) {
    if (!channel.isActive()) {
      return;
    }
    if (type.channel() == PeerChannel.MSGAPP) {
      channel.config().setWriteBufferWaterMark(APPEND_BUFFER);
    }
    OutgoingStream<Message> next =
        new OutgoingStream<>(
            type.channel(), member, channel, new MessageChunks(type, member), this::onStreamClosed);
    OutgoingStream<Message> previous;
    synchronized (this) {
      if (stopping) {
        channel.close();
        return;
      }
      previous = current;
      current = next;
    }
    member.seen();
    member.recorder().streamOpened(type.channel(), Direction.SEND);
    member
        .logLimiter()
        .info(
            log,
            "{}: {} stream to peer {} opened",
            member.local(),
            type.channel().label(),
            member.id());
    member.status().streamUp(type.channel(), Direction.SEND);
    Flux<List<Message>> batches =
        lane.batches(MessageChunks.BATCH_MESSAGES, MessageChunks.BATCH_BYTES, channel.eventLoop());
    next.start(raftwire ? batches : batches.map(this::dropPayloads));
    if (previous != null) {
      previous.terminate(Reason.REPLACED, "the peer opened a new stream");
    }
    // A publisher that waits for the full lane of a fallback channel can use this one now.
    onCapacity.run();
  }

  /**
   * etcd would step a payload into its Raft. The check is made after the lane, because a queued
   * message may outlive the stream for which it was queued.
   */
  private List<Message> dropPayloads(List<Message> batch) {
    List<Message> kept = new ArrayList<>(batch.size());
    for (Message message : batch) {
      if (Payloads.isPayload(message)) {
        int size = message.getSerializedSize();
        member.dropped(
            type.channel(), MessageClass.of(message), DropReason.PAYLOAD_FOR_ETCD, 1, size);
      } else {
        kept.add(message);
      }
    }
    return kept;
  }

  /** Called once by each stream, on its event loop, when it has closed. */
  private void onStreamClosed(OutgoingStream<Message> stream, LinkFailure cause) {
    member.recorder().streamClosed(type.channel(), Direction.SEND, cause.reason(), stream.age());
    member.status().streamDown(Direction.SEND, cause);
    member
        .logLimiter()
        .info(log, "{}: stream to peer {} closed ({})", member.local(), member.id(), cause);
    // Both streams are given up together, and one warning is enough.
    if (type == StreamType.MESSAGE && cause.reason() == Reason.BROKEN && stream.isGivenUp()) {
      String line =
          "{}: peer {} does not read its streams, so messages go over the pipeline (expected: that"
              + " it can reach this member's port)";
      member.logLimiter().warn(log, line, member.local(), member.id());
    }
    boolean last;
    synchronized (this) {
      last = current == stream;
      current = last ? null : current;
      if (stopping) {
        if (last) {
          stopped.tryEmitEmpty();
        }
        return;
      }
    }
    // Bytes that the kernel accepted may not have reached the peer.
    member.unreachable(cause);
    if (last) {
      clearUnlessAttached();
    }
  }

  /** Drops queued messages if no stream is attached after the link timeout; Raft resends them. */
  private void clearUnlessAttached() {
    clearing.update(
        Mono.delay(member.config().linkTimeout(), timer)
            .subscribe(
                tick -> {
                  if (!attached()) {
                    report(DropReason.STREAM_LOST, lane.clear(DropReason.STREAM_LOST));
                  }
                }));
  }

  /**
   * Closes the stream once the lane is drained or the timeout expires, and drops the remaining
   * messages.
   *
   * @return a mono that completes when writing has stopped
   */
  public Mono<Void> stop(Duration drain) {
    return Mono.defer(
            () -> {
              OutgoingStream<Message> stream;
              synchronized (this) {
                stopping = true;
                stream = current;
              }
              if (stream == null) {
                return Mono.empty();
              }
              lane.completeWhenDrained();
              return stopped
                  .asMono()
                  .timeout(
                      drain,
                      Mono.fromRunnable(() -> stream.terminate(Reason.LOCAL, "stopped")),
                      timer);
            })
        .then(
            Mono.fromRunnable(
                () -> {
                  clearing.dispose();
                  report(DropReason.REMOVED, lane.close(DropReason.REMOVED));
                }));
  }

  private void report(DropReason reason, Lane.Dropped dropped) {
    member.reportDrops(type.channel(), reason, dropped.messages(), dropped.bytes());
  }
}
