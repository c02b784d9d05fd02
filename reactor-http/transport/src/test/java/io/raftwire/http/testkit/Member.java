// Copyright 2026 The Raftwire Authors
// SPDX-License-Identifier: Apache-2.0
package io.raftwire.http.testkit;

import io.raftwire.ClusterId;
import io.raftwire.MemberId;
import io.raftwire.Peer;
import io.raftwire.PeerUrls;
import io.raftwire.TransportEvent;
import io.raftwire.http.RaftHttpTransport;
import io.raftwire.http.config.RaftHttpConfig;
import io.raftwire.raftpb.Message;
import java.time.Duration;
import java.util.List;
import java.util.Queue;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.function.UnaryOperator;

/** A transport on a free local port, with short timeouts, that records what it receives. */
public final class Member implements AutoCloseable {

  /** The cluster of all members. */
  public static final ClusterId CLUSTER = ClusterId.of(0x1000);

  /** For waits that should be short. */
  public static final Duration WAIT = Duration.ofSeconds(15);

  /** How long a test's thread may be delayed on a busy machine. No timeout may expire earlier. */
  public static final Duration MAX_DELAY = Duration.ofSeconds(6);

  /**
   * A link timeout under which no dial, handshake or stream fails for {@link #MAX_DELAY}. The
   * shortest of their limits is the dial timeout, which is two fifths of it.
   */
  public static final Duration PATIENT_LINK_TIMEOUT = MAX_DELAY.multipliedBy(5).dividedBy(2);

  private final RaftHttpTransport transport;
  private final Queue<Message> inbound = new ConcurrentLinkedQueue<>();
  private final Queue<TransportEvent> events = new ConcurrentLinkedQueue<>();

  private Member(RaftHttpConfig config) {
    this.transport = RaftHttpTransport.create(config);
    transport.events().subscribe(events::add);
  }

  /** Returns a started member that consumes all messages. */
  public static Member start(long id) {
    return start(id, config -> config);
  }

  /** Returns a started member that consumes all messages. */
  public static Member start(long id, UnaryOperator<RaftHttpConfig.Builder> change) {
    return create(id, change).takingAll().started();
  }

  /** Returns a member that is neither started nor subscribed. */
  public static Member create(long id, UnaryOperator<RaftHttpConfig.Builder> change) {
    return create(id, "http", change);
  }

  /** Returns a member that is neither started nor subscribed. */
  public static Member create(
      long id, String scheme, UnaryOperator<RaftHttpConfig.Builder> change) {
    RaftHttpConfig.Builder builder =
        RaftHttpConfig.builder(MemberId.of(id), CLUSTER)
            .listenUrls(PeerUrls.of(scheme + "://127.0.0.1:0"))
            .drainTimeout(Duration.ofMillis(500));
    return new Member(change.apply(builder).build());
  }

  /** Subscribes to all messages and proposals. */
  public Member takingAll() {
    transport.inbound().subscribe(inbound::add);
    return this;
  }

  /** Starts the transport. */
  public Member started() {
    transport.start().block(WAIT);
    return this;
  }

  /** Adds the given members as peers. */
  public Member addPeers(Member... others) {
    for (Member other : others) {
      transport.addPeer(other.id(), other.urls());
    }
    return this;
  }

  /** Returns the transport. */
  public RaftHttpTransport transport() {
    return transport;
  }

  /** Returns the member id. */
  public MemberId id() {
    return transport.id();
  }

  /** Returns the member's address; valid once it is started. */
  public PeerUrls urls() {
    return transport.advertisedUrls().orElseThrow();
  }

  /** Returns the member's only URL. */
  public String url() {
    return urls().toString();
  }

  /** Returns the member's port. */
  public int port() {
    return urls().urls().get(0).port();
  }

  /** Returns the messages received so far. */
  public List<Message> inbound() {
    return List.copyOf(inbound);
  }

  /** Returns the events published so far. */
  public List<TransportEvent> events() {
    return List.copyOf(events);
  }

  /** Returns the events of one type published so far. */
  public <T extends TransportEvent> List<T> events(Class<T> type) {
    return events.stream().filter(type::isInstance).map(type::cast).toList();
  }

  /** Returns the number of messages reported as dropped so far. */
  public long droppedMessages() {
    return events(TransportEvent.MessagesDropped.class).stream()
        .mapToLong(TransportEvent.MessagesDropped::messages)
        .sum();
  }

  /** Returns whether the given peer is active. */
  public boolean active(Member other) {
    return activePeers().contains(other.id());
  }

  /** Returns the active peers. */
  public List<MemberId> activePeers() {
    return transport.peers().stream()
        .filter(peer -> peer.activeSince().isPresent())
        .map(Peer::id)
        .toList();
  }

  @Override
  public void close() {
    transport.stop().block(WAIT);
  }
}
