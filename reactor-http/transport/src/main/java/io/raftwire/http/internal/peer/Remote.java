// Copyright 2026 The Raftwire Authors
// SPDX-License-Identifier: Apache-2.0
package io.raftwire.http.internal.peer;

import io.netty.buffer.ByteBuf;
import io.raftwire.MessageClass;
import io.raftwire.SendOutcome;
import io.raftwire.http.internal.dial.HttpClients;
import io.raftwire.http.internal.pipeline.Pipeline;
import io.raftwire.http.internal.queue.Lane;
import io.raftwire.http.internal.remote.RemoteMember;
import io.raftwire.http.internal.snapshot.BandwidthLimiter;
import io.raftwire.http.internal.snapshot.SnapshotSender;
import io.raftwire.internal.Turns;
import io.raftwire.internal.flow.PeerSink;
import io.raftwire.raftpb.Message;
import java.nio.file.Path;
import java.time.Duration;
import org.reactivestreams.Publisher;
import reactor.core.publisher.Mono;

/**
 * A member that receives messages by POST only (rafthttp's {@code remote.go}). An {@link HttpPeer}
 * adds streams.
 */
public class Remote {

  private final RemoteMember member;
  private final HttpClients clients;
  private final Pipeline pipeline;
  private final SnapshotSender snapshots;
  private final PeerSink<Message> sink;

  /** Creates a remote whose pipeline is not started yet. */
  public Remote(RemoteMember member, HttpClients clients, BandwidthLimiter snapshotLimiter) {
    this.member = member;
    this.clients = clients;
    this.sink = new PeerSink<>(member.id(), Turns.TIMED, Message::getType);
    this.pipeline = new Pipeline(member, clients, sink::signal);
    this.snapshots = new SnapshotSender(member, clients, snapshotLimiter);
  }

  /** Takes over the state of a promoted remote; its in-flight requests continue. */
  Remote(Remote before) {
    this.member = before.member;
    this.clients = before.clients;
    this.sink = before.sink;
    this.pipeline = before.pipeline;
    this.snapshots = before.snapshots;
  }

  /** Returns the state that all channels to this member share. */
  public final RemoteMember member() {
    return member;
  }

  /** Returns the clients that own the outbound connections to this member. */
  public final HttpClients clients() {
    return clients;
  }

  /** Starts sending. Idempotent. */
  public void start() {
    pipeline.start();
  }

  /** Stops all channels once the queued messages are sent or the timeout expires. */
  public Mono<Void> stop(Duration drain) {
    return Mono.fromRunnable(sink::close)
        .then(pipeline.stop(drain))
        .then(Mono.fromRunnable(member.recorder()::close))
        .then(clients.close());
  }

  /** Records activity from the member. */
  public void wake() {
    member.seen();
  }

  // ---- messages ---------------------------------------------------------------------------------

  /** Queues a message, or returns the reason why it was rejected. */
  public final SendOutcome offer(Message message) {
    SendOutcome outcome = enqueue(message);
    if (outcome == SendOutcome.FULL) {
      member.refused(
          lane(message).channel(), MessageClass.of(message), message.getSerializedSize());
    }
    return outcome;
  }

  /** Like {@link #offer}, but does not record a rejection by a full lane. */
  final SendOutcome enqueue(Message message) {
    MessageClass messageClass = MessageClass.of(message);
    Message sent = withSender(message);
    SendOutcome invalid = member.validate(sent, messageClass, member.local());
    if (invalid != null) {
      return invalid;
    }
    return lane(sent).offer(sent, messageClass) ? SendOutcome.QUEUED : SendOutcome.FULL;
  }

  /** Returns the lane that currently carries the given message. */
  Lane lane(Message message) {
    return pipeline.lane(message);
  }

  final PeerSink<Message> sink() {
    return sink;
  }

  // ---- snapshots --------------------------------------------------------------------------------

  /** Sends a snapshot whose data is in its message. */
  public final Mono<Void> sendSnapshot(Message snapshot) {
    return sink.unlessClosed(snapshots.send(withSender(snapshot)));
  }

  /** Sends a snapshot with its body. */
  public final Mono<Void> sendSnapshot(Message snapshot, Publisher<ByteBuf> body) {
    return sink.unlessClosed(snapshots.send(withSender(snapshot), body));
  }

  /** Sends a snapshot with a file as its body. */
  public final Mono<Void> sendSnapshot(Message snapshot, Path body) {
    return sink.unlessClosed(snapshots.send(withSender(snapshot), body));
  }

  private Message withSender(Message message) {
    return message.getFrom() == 0
        ? message.toBuilder().setFrom(member.local().value()).build()
        : message;
  }
}
