// Copyright 2026 The Raftwire Authors
// SPDX-License-Identifier: Apache-2.0
package io.raftwire.http.multiplex.internal;

import io.raftwire.MemberId;
import io.raftwire.MessageClass;
import io.raftwire.PeerChannel;
import io.raftwire.SendOutcome;
import io.raftwire.http.internal.remote.RemoteMember;
import io.raftwire.internal.Turns;
import io.raftwire.internal.flow.Admission;
import io.raftwire.internal.flow.PeerSink;
import io.raftwire.multiplex.GroupMessage;
import io.raftwire.multiplex.HostPeer;
import io.raftwire.raftpb.Message;
import org.jspecify.annotations.Nullable;
import org.reactivestreams.Publisher;
import reactor.core.publisher.Mono;

/** The sending side of a link, from when its host is added or has connected until it is removed. */
final class LinkPeer implements HostPeer {

  /** What a peer uses of its link, on any thread. */
  interface Link {
    RemoteMember member();

    /**
     * Returns the lane of appends and proposals for MSGAPP, and that of other messages otherwise.
     */
    FairLane lane(PeerChannel channel);

    boolean isUp();
  }

  private final MemberId id;
  private final PeerSink<GroupMessage> sink;
  private final Runnable signal;

  // Null once the peer is closed.
  private volatile @Nullable Link link;
  private volatile boolean removed;

  /**
   * Creates a peer.
   *
   * @param link null for a peer that the caller closes at once
   */
  LinkPeer(MemberId id, @Nullable Link link) {
    this.id = id;
    this.link = link;
    this.sink =
        new PeerSink<>(id, Turns.TIMED, record -> record.message().getType(), GroupMessage::group);
    this.signal = sink::signal;
  }

  @Override
  public MemberId id() {
    return id;
  }

  @Override
  public boolean isConnected() {
    Link current = link;
    return current != null && current.isUp();
  }

  @Override
  public long receiveProgress() {
    Link current = link;
    return current == null ? 0 : current.member().receiveProgress();
  }

  @Override
  public boolean hasCapacity(long group, long bytes) {
    Link current = link;
    return current != null
        && current.isUp()
        && current.lane(PeerChannel.MSGAPP).hasCapacity(group, bytes);
  }

  @Override
  public SendOutcome offer(GroupMessage record) {
    SendOutcome outcome = enqueue(record);
    Link current = link;
    if (outcome == SendOutcome.FULL && current != null && current.isUp()) {
      Message message = record.message();
      current
          .member()
          .refused(channel(message), MessageClass.of(message), message.getSerializedSize());
    }
    return outcome == SendOutcome.STOPPED && removed ? SendOutcome.UNKNOWN_PEER : outcome;
  }

  @Override
  public Mono<Void> send(Publisher<GroupMessage> messages) {
    return sink.send(messages, this::enqueueOrAwait, record -> channel(record.message()));
  }

  private SendOutcome enqueueOrAwait(GroupMessage record) {
    SendOutcome outcome = enqueue(record);
    Link current = link;
    if (outcome != SendOutcome.FULL || current == null || !current.isUp()) {
      return outcome;
    }
    current.lane(channel(record.message())).awaitCapacity(signal);
    // The lane may have been drained before the callback was registered.
    return enqueue(record);
  }

  private SendOutcome enqueue(GroupMessage record) {
    Link current = link;
    if (current == null) {
      return SendOutcome.STOPPED;
    }
    Message message = record.message();
    // The transport does not know the members of a group, so it accepts any sender.
    SendOutcome invalid =
        current
            .member()
            .validate(message, MessageClass.of(message), MemberId.of(message.getFrom()));
    if (invalid != null) {
      return invalid;
    }
    return current.isUp() && current.lane(channel(message)).offer(record)
        ? SendOutcome.QUEUED
        : SendOutcome.FULL;
  }

  private static PeerChannel channel(Message message) {
    return Admission.isBulk(message.getType()) ? PeerChannel.MSGAPP : PeerChannel.MESSAGE;
  }

  /** Returns a mono that mirrors a transfer, but fails when the peer is closed. */
  Mono<Void> unlessClosed(Mono<Void> transfer) {
    return sink.unlessClosed(transfer);
  }

  /** Resumes the publishers that wait for the link. */
  void onLinkUp() {
    sink.signal();
  }

  /** Closes the peer because its host was removed or has expired, while the transport runs. */
  void remove() {
    removed = true;
    sink.markRemoved();
    close();
  }

  /** Refuses further messages, and fails the publishers and transfers. */
  void close() {
    link = null;
    sink.close();
  }
}
