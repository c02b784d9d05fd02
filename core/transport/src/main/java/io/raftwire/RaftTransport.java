// Copyright 2026 The Raftwire Authors
// SPDX-License-Identifier: Apache-2.0
package io.raftwire;

import io.netty.buffer.ByteBuf;
import io.raftwire.raftpb.Message;
import java.nio.file.Path;
import java.util.Collection;
import java.util.Optional;
import java.util.concurrent.Executor;
import java.util.function.Predicate;
import org.reactivestreams.Publisher;
import reactor.core.publisher.Flux;
import reactor.core.publisher.Mono;

/**
 * Carries Raft messages between the members of one cluster. Each {@link Peer} is a sink for a
 * {@code Flux<Message>}, and {@link #inbound} emits the messages of all peers:
 *
 * <pre>{@code
 * transport.start().block();
 * transport.peer(id).send(outgoing).subscribe();
 * transport.inbound().subscribe(engine::step);
 * }</pre>
 *
 * <p>{@link RaftBinding} connects a whole Raft engine. Delivery is at most once, and in order
 * within one stream.
 *
 * <p>{@link #offer} acts at once. A method that returns a publisher does nothing until that is
 * subscribed to.
 *
 * <p>All methods may be called from any thread, none blocks, and the membership methods are
 * idempotent.
 *
 * <p><b>The application's code harms only itself, unless it blocks.</b> It runs under no lock of
 * the transport, and not within {@link #stop} or {@link #removePeer}. After about 2 ms on an event
 * loop, or in one call of {@code subscribe} or {@code request}, the transport continues on a
 * worker. The current call is not interrupted, nor is an operator that works off its prefetched
 * items. The transport uses none of Reactor's shared schedulers.
 *
 * <p>The sender accounts for each message that a publisher emits: the message is sent, counted as
 * dropped, or passed to {@code doOnDiscard}. A newer MsgHeartbeat replaces one that is still
 * queued.
 */
public interface RaftTransport {

  /** Returns this member's id. */
  MemberId id();

  /** Returns the cluster id. Requests with another one are rejected. */
  ClusterId clusterId();

  /** Returns the max serialized size of a message that this transport sends, in bytes. */
  long maxMessageBytes();

  /**
   * Returns the recorder of this transport, so that a decorator can record what it changes. By
   * default it does nothing.
   */
  default TransportRecorder recorder() {
    return TransportRecorder.noop();
  }

  /**
   * Binds the listen addresses and starts to dial the peers. Completes when every address is bound;
   * if one cannot be bound, fails and leaves nothing open. Only the first subscription does the
   * work. A stopped transport cannot be restarted. The result arrives on a worker.
   */
  @CheckReturnValue
  Mono<Void> start();

  /**
   * Drains the lanes within the configured timeout, then closes everything that {@link #start}
   * opened. Completes when all threads, sockets and buffers are released. The first subscription
   * starts the work, which cannot be cancelled. One log line has the number of dropped messages.
   * The stop does not wait until the subscribers have received their terminal signals.
   */
  @CheckReturnValue
  Mono<Void> stop();

  /**
   * Returns the received messages, including forwarded proposals, in order for each stream. The
   * streams take turns, so a heartbeat waits for no backlog of appends. Without demand, connections
   * are not read and TCP back-pressures the senders; no message is lost and no connection is closed
   * for that reason. A POST is acknowledged once its message has been emitted. Up to 4,096 POSTs or
   * 64 MiB of them wait for demand, and further ones fail. A POST that its sender abandons is
   * removed.
   *
   * <p>This flux and {@code deliveries(Selection.ALL)} together allow one subscriber at a time; a
   * second one receives an {@link IllegalStateException}. After a cancellation, the next subscriber
   * continues with the next message. If messages wait for 1 s without a subscriber, the transport
   * logs a warning. Signals arrive on event loops, on workers or on the requesting thread, so the
   * subscriber must not block. The flux completes when the transport stops, and passes the messages
   * that still wait to the discard hook.
   *
   * <p>A subscriber that throws is cancelled. {@link RaftBinding} continues with the next message
   * instead.
   */
  @CheckReturnValue
  Flux<Message> inbound();

  /**
   * Returns received messages with an explicit acknowledgement for each, and lets an engine hold
   * forwarded proposals back. The rules of {@link #inbound} apply, and each selection allows one
   * subscriber at a time. Subscribe to {@link Selection#PROPOSALS} first if you use both.
   */
  @CheckReturnValue
  Flux<Delivery> deliveries(Selection selection);

  /**
   * Returns a hot flux of link events, for any number of subscribers. Events are not signalled on
   * an event loop. For a slow subscriber, events of one kind about one peer merge into the latest,
   * so that none displaces another.
   */
  @CheckReturnValue
  Flux<TransportEvent> events();

  /**
   * Offers one message to the peer in its {@code to}, at once and without back-pressure. Network
   * failures are not thrown, because Raft retransmits. A {@code from} of 0 means this member.
   *
   * @return whether the message was queued, or why not
   * @see Peer#send(Publisher)
   */
  SendOutcome offer(Message message);

  /**
   * Sends a snapshot whose data is in the message itself, as Go's raftexample expects it. It has
   * the connection, progress timeout, bandwidth limit and meters of any snapshot. A message above
   * the {@code maxMessageBytes} of either member fails with a {@link LinkException}.
   *
   * @param snapshot a MsgSnap; a {@code from} of 0 means this member
   * @return as {@link #sendSnapshot(Message, Publisher)}
   */
  @CheckReturnValue
  Mono<Void> sendSnapshot(Message snapshot);

  /**
   * Sends a snapshot with a body to the peer in the message's {@code to}, on a separate connection
   * and with back-pressure on {@code body}. A transfer may take any time as long as it makes
   * progress.
   *
   * @param snapshot a MsgSnap; a {@code from} of 0 means this member
   * @param body the snapshot's bytes; the transport releases each buffer that it emits. The
   *     transport does not subscribe if it cannot reach the peer, so allocate buffers only on
   *     subscription. It subscribes and requests on a worker. After an abort, it cancels the body
   *     with its next buffer, or after a fifth of the link timeout, so a single {@code publishOn}
   *     leaks no buffer. An {@code onErrorContinue} on the result does not reach it.
   * @return completes when the peer has saved the body and accepted the message. Fails with {@link
   *     LinkException} (an error of the body is its cause), {@link UnknownPeerException}, {@link
   *     TransportStoppedException}, or {@link IllegalArgumentException} for another message type.
   *     Cold: each subscription is one transfer, and cancelling aborts it.
   */
  @CheckReturnValue
  Mono<Void> sendSnapshot(Message snapshot, Publisher<ByteBuf> body);

  /**
   * Sends a file as the body of a snapshot, in constant memory. The file must not change during the
   * transfer.
   *
   * @return as {@link #sendSnapshot(Message, Publisher)}
   */
  @CheckReturnValue
  Mono<Void> sendSnapshot(Message snapshot, Path body);

  /**
   * Adds a peer unless it exists. A remote with the same id becomes a peer, and its requests in
   * flight continue.
   *
   * @return whether the peer was added
   * @throws IllegalArgumentException for this member's own id or for 0
   */
  boolean addPeer(MemberId id, PeerUrls urls);

  /**
   * Adds a remote unless the id is already a peer or a remote. A remote receives messages by POST
   * and has no streams; an example is a member that this one does not know from its log yet.
   *
   * @return whether the remote was added
   */
  boolean addRemote(MemberId id, PeerUrls urls);

  /**
   * Replaces a peer's URLs, starting with the next connection attempt.
   *
   * @return whether the peer exists
   */
  boolean updatePeer(MemberId id, PeerUrls urls);

  /**
   * Removes a peer or remote, closes its channels and drops its queued messages. Its publishers
   * fail with {@link UnknownPeerException}, on another thread.
   *
   * @return whether it existed
   */
  boolean removePeer(MemberId id);

  /**
   * Returns the peer with this id.
   *
   * @throws UnknownPeerException if there is none
   */
  default Peer peer(MemberId id) {
    return findPeer(id).orElseThrow(() -> new UnknownPeerException(id));
  }

  /** Returns the peer with this id, or empty if there is none. A remote is not a peer. */
  Optional<Peer> findPeer(MemberId id);

  /** Returns a snapshot of the current peers, without remotes. */
  Collection<Peer> peers();

  /**
   * Adds a predicate for members that were permanently removed from the cluster. If any of the
   * predicates matches a member, its streams are rejected with status 410, which makes it stop. The
   * predicates are called on event loops and must not block.
   */
  void removedMembers(Predicate<MemberId> removed);

  /**
   * Puts all streams on one event loop, and returns it. A Raft engine that runs there saves two
   * changes of the thread for each message. Call it before {@link #start}, from a thread whose
   * context class loader and inheritable thread-local values the loop may keep.
   *
   * @return an executor whose tasks must not block. It runs each task that it accepts, and throws a
   *     {@link java.util.concurrent.RejectedExecutionException} once the transport stops. Empty if
   *     the transport has no event loop of its own, which is the default.
   * @hidden
   */
  @InternalApi
  default Optional<Executor> shareEventLoop() {
    return Optional.empty();
  }

  /**
   * Makes a later {@link #stop} close the streams as a crash would, so that the peers do not take
   * it for a planned one. By default, it does nothing.
   *
   * @hidden
   */
  @InternalApi
  default void markFailed() {}

  /**
   * Returns what decides which clients the peer port accepts, in a form that the client port of the
   * same protocol understands. By default, it is empty.
   *
   * @hidden
   */
  @InternalApi
  default Optional<Object> peerTrust() {
    return Optional.empty();
  }

  /** The messages that {@link #deliveries} emits. */
  enum Selection {
    /** The messages of {@link #inbound}: all that no subscriber of {@link #PROPOSALS} takes. */
    ALL,

    /**
     * The forwarded proposals (MsgProp), for an engine that holds them back without a leader while
     * all other messages must flow. For as long as this flux has a subscriber, proposals are
     * diverted to it, including those that are waiting already. Without demand they wait in a queue
     * for up to 4,096; on overflow a proposal is dropped and reported, and never blocks its stream.
     */
    PROPOSALS
  }
}
