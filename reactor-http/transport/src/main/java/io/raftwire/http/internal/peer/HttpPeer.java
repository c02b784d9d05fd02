// Copyright 2026 The Raftwire Authors
// SPDX-License-Identifier: Apache-2.0
package io.raftwire.http.internal.peer;

import io.raftwire.MemberId;
import io.raftwire.Peer;
import io.raftwire.PeerUrls;
import io.raftwire.SendOutcome;
import io.raftwire.http.internal.probe.Prober;
import io.raftwire.http.internal.queue.Lane;
import io.raftwire.http.internal.stream.StreamLoops;
import io.raftwire.http.internal.stream.StreamReader;
import io.raftwire.http.internal.stream.StreamType;
import io.raftwire.http.internal.stream.StreamWriter;
import io.raftwire.internal.flow.Admission;
import io.raftwire.internal.flow.Inbox;
import io.raftwire.raftpb.Message;
import io.raftwire.raftpb.MessageType;
import java.time.Duration;
import java.time.Instant;
import java.util.Optional;
import org.reactivestreams.Publisher;
import reactor.core.publisher.Mono;

/**
 * One peer: four streams, a pipeline, snapshots and probes (rafthttp's {@code peer.go}). A MsgApp
 * uses the msgapp stream and falls back to the message stream, which carries all other messages. A
 * MsgProp for another Raftwire transport travels like a MsgApp. A bulk payload uses no stream but
 * the msgapp stream. Without a suitable stream, a message falls back to the pipeline.
 */
public final class HttpPeer extends Remote implements Peer {

  private final StreamWriter appWriter;
  private final StreamWriter messageWriter;
  private final StreamReader appReader;
  private final StreamReader messageReader;
  private final Prober prober;

  /** Promotes a remote to a peer, which does not dial until {@link #start} is called. */
  public HttpPeer(Remote remote, StreamLoops loops, Inbox inbox) {
    super(remote);
    this.appWriter = new StreamWriter(StreamType.MSGAPP, member(), sink()::signal);
    this.messageWriter = new StreamWriter(StreamType.MESSAGE, member(), sink()::signal);
    this.appReader = StreamReader.of(StreamType.MSGAPP, member(), clients(), loops, inbox);
    this.messageReader = StreamReader.of(StreamType.MESSAGE, member(), clients(), loops, inbox);
    this.prober = new Prober(member(), clients());
    member().status().whenActive(this::wake);
  }

  @Override
  public void start() {
    super.start();
    appReader.start();
    messageReader.start();
    prober.start();
  }

  @Override
  public Mono<Void> stop(Duration drain) {
    return Mono.fromRunnable(
            () -> {
              sink().close();
              prober.stop();
              appReader.stop();
              messageReader.stop();
            })
        .then(Mono.whenDelayError(appWriter.stop(drain), messageWriter.stop(drain)))
        .then(super.stop(drain));
  }

  @Override
  public void wake() {
    super.wake();
    appReader.wake();
    messageReader.wake();
    sink().signal();
  }

  /** Returns the writer to which the peer's stream request attaches. */
  public StreamWriter writer(StreamType type) {
    return type == StreamType.MSGAPP ? appWriter : messageWriter;
  }

  @Override
  Lane lane(Message message) {
    // In the message stream's lane, a bulk payload would delay the urgent ones.
    if (message.getType() == MessageType.MsgBulkPayload) {
      return appWriter.attached() ? appWriter.lane() : super.lane(message);
    }
    // etcd's stream of appends carries only MsgApp.
    boolean bulk =
        member().terms().raftwire()
            ? Admission.isBulk(message.getType())
            : message.getType() == MessageType.MsgApp;
    if (bulk && appWriter.attached()) {
      return appWriter.lane();
    }
    return messageWriter.attached() ? messageWriter.lane() : super.lane(message);
  }

  // ---- Peer -------------------------------------------------------------------------------------

  @Override
  public MemberId id() {
    return member().id();
  }

  @Override
  public PeerUrls urls() {
    return member().urls().urls();
  }

  @Override
  public Optional<Instant> activeSince() {
    return member().status().activeSince();
  }

  @Override
  public long receiveProgress() {
    return member().receiveProgress();
  }

  @Override
  public long maxMessageBytes() {
    return member().maxMessageBytes();
  }

  @Override
  public Mono<Void> send(Publisher<Message> messages) {
    return sink().send(messages, this::enqueueIfActive, this::lane);
  }

  private SendOutcome enqueueIfActive(Message message) {
    Message addressed = Admission.addressed(message, id());
    return member().status().active() ? enqueue(addressed) : SendOutcome.FULL;
  }
}
