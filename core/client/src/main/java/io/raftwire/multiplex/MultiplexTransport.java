// Copyright 2026 The Raftwire Authors
// SPDX-License-Identifier: Apache-2.0
package io.raftwire.multiplex;

import com.google.protobuf.ByteString;
import io.netty.buffer.ByteBuf;
import io.raftwire.CheckReturnValue;
import io.raftwire.InternalApi;
import io.raftwire.LinkFailure;
import io.raftwire.MemberId;
import io.raftwire.PeerUrl;
import io.raftwire.PeerUrls;
import io.raftwire.RaftTransport;
import io.raftwire.TransportEvent;
import io.raftwire.TransportFactory;
import io.raftwire.TransportRecorder;
import io.raftwire.group.GroupConnector;
import io.raftwire.group.GroupRequest;
import io.raftwire.group.GroupResponse;
import io.raftwire.group.GroupService;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;
import org.reactivestreams.Publisher;
import reactor.core.publisher.Flux;
import reactor.core.publisher.Mono;

/**
 * Carries the messages of many Raft groups between hosts, over one port and a fixed number of
 * connections per pair of hosts. Each {@link HostPeer} is a sink for a {@code Flux<GroupMessage>},
 * and {@link #inbound} emits the frames of all hosts:
 *
 * <pre>{@code
 * transport.start().block();
 * transport.addPeer(hostId, urls).send(outgoing).subscribe();
 * transport.inbound().subscribe(frame -> frame.messages().forEach(router::route));
 * }</pre>
 *
 * <p>The transport knows hosts only. Its owner routes by group, and checks each message's cluster
 * id and sender. All methods may be called from any thread, and none blocks.
 */
public interface MultiplexTransport {

  /**
   * Binds the listen addresses; if one cannot be bound, fails and leaves nothing open. Only the
   * first subscription does the work. A stopped transport cannot be restarted.
   */
  @CheckReturnValue
  Mono<Void> start();

  /**
   * Drains the queues within the configured timeout, then closes everything that {@link #start}
   * opened. Completes when all threads, sockets and buffers are released. The first subscription
   * starts the work, which cannot be cancelled.
   */
  @CheckReturnValue
  Mono<Void> stop();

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

  /** Returns the URLs at which other hosts reach this one; empty until they are known. */
  Optional<PeerUrls> advertisedUrls();

  /**
   * Adds a host, or replaces its URLs. The transport tries the URLs in turn until the host with
   * this id responds. If the transport has stopped, the returned peer accepts nothing.
   *
   * @return the peer, which stays the same object until {@link #removePeer}
   * @throws IllegalArgumentException for this host's own id or for 0
   */
  HostPeer addPeer(MemberId host, PeerUrls urls);

  /**
   * Removes a host, if it was added. The connections stay for a few seconds, so that the queued
   * messages are still sent.
   */
  void removePeer(MemberId host);

  /**
   * Returns a host that was added, or one that has connected to this host by itself. The latter
   * lets a lagging member respond to a leader that it does not know yet.
   *
   * @return empty if there is no such host
   */
  Optional<HostPeer> findPeer(MemberId host);

  /**
   * Returns the received frames, in order for each stream. Without demand, connections are not read
   * and TCP back-pressures the senders; no message is lost and no connection is closed for that
   * reason. The flux allows one subscriber at a time, signals on the threads of {@link
   * RaftTransport#inbound}, and completes when the transport stops. Any client can pose as a host
   * that was never added, so the connections of such a host may be closed if they are paused for
   * long.
   */
  @CheckReturnValue
  Flux<Frame> inbound();

  /** Returns the events of the links, with host ids, like {@link RaftTransport#events}. */
  @CheckReturnValue
  Flux<TransportEvent> events();

  /**
   * Sends a snapshot to a host's {@link SnapshotReceiver}, on a separate connection and with
   * back-pressure on {@code body}. A transfer may take any time as long as it makes progress.
   *
   * @param snapshot has a MsgSnap
   * @param body the snapshot's bytes; the transport releases each buffer
   * @return completes when the receiver has completed. Fails like {@link
   *     RaftTransport#sendSnapshot(io.raftwire.raftpb.Message, Publisher)}, and with {@link
   *     LinkFailure.Reason#BUSY} if the host is at its limit of concurrent transfers.
   */
  @CheckReturnValue
  Mono<Void> sendSnapshot(MemberId host, GroupMessage snapshot, Publisher<ByteBuf> body);

  /**
   * Sends a request to the {@linkplain Context#controlHandler control handler} of the host at a
   * URL, like {@link TransportFactory#request}. The host need not be a peer, and this transport
   * need not be started.
   */
  @CheckReturnValue
  Flux<ByteString> request(PeerUrl url, ByteString request);

  /** Sets the service for the requests that other hosts forward. Called before {@link #start}. */
  void serve(GroupService service);

  /**
   * Sends a request to the {@linkplain #serve service} of the host at a peer URL, like {@link
   * GroupConnector#exchange}. The host need not be a peer. A denied connection is always reported
   * as {@code NOT_RUNNING}.
   */
  @CheckReturnValue
  Flux<GroupResponse> forward(PeerUrl url, GroupRequest request);

  /**
   * The messages that a host has written together.
   *
   * @param host the sender's id
   * @param messages at least one, in the order in which they were sent
   */
  record Frame(MemberId host, List<GroupMessage> messages) {}

  /** Takes the snapshots that other hosts send. */
  @FunctionalInterface
  interface SnapshotReceiver {

    /**
     * Stores a snapshot, and passes its message to the group. May be called on an event loop, and
     * does not block.
     *
     * @param host the sender's id
     * @param snapshot has a MsgSnap
     * @param body the snapshot's bytes; the receiver releases each buffer. A receiver that refuses
     *     the snapshot need not subscribe.
     * @return fails with an {@link IllegalArgumentException} to refuse the snapshot. The sender
     *     gets the text of that error, and its link to this host is not affected.
     */
    @CheckReturnValue
    Mono<Void> receive(MemberId host, GroupMessage snapshot, Flux<ByteBuf> body);
  }

  /** Creates the transport of a host. */
  @FunctionalInterface
  interface Factory {

    /**
     * Creates a transport that is not started. The caller starts and stops it. May block.
     *
     * @throws IllegalArgumentException if the transport cannot meet the context's requirements
     */
    MultiplexTransport create(Context context);
  }

  /**
   * What a transport gets from its host.
   *
   * @param hostId differs from the id of every other host; not 0
   * @param urls the URLs at which other hosts reach this one; by default also those to listen on
   * @param recorder receives the totals of all groups, with hosts in the place of members
   * @param maxMessageBytes the size of the largest message, which the transport must accept
   * @param memoryBytes the budget for the outgoing messages of all groups
   * @param maxConcurrentSnapshots the limit of snapshots that are received at a time
   * @param electionTimeout Raft's election timeout, from which the transport derives how soon it
   *     replaces a stalled connection; null for the transport's defaults
   * @param controlHandler responds to {@linkplain #request control requests}; may be called on an
   *     event loop and does not block. Null if the transport must not accept any.
   * @param snapshotReceiver takes the snapshots that other hosts send
   * @param clusterName hosts with different names do not connect to each other. An empty name
   *     matches any, so that a name can be added one host at a time.
   */
  record Context(
      MemberId hostId,
      PeerUrls urls,
      TransportRecorder recorder,
      long maxMessageBytes,
      long memoryBytes,
      int maxConcurrentSnapshots,
      @Nullable Duration electionTimeout,
      @Nullable Function<ByteString, Flux<ByteString>> controlHandler,
      SnapshotReceiver snapshotReceiver,
      String clusterName) {

    /** Checks that the limits are positive. */
    public Context {
      positive("maxMessageBytes", maxMessageBytes);
      positive("memoryBytes", memoryBytes);
      positive("maxConcurrentSnapshots", maxConcurrentSnapshots);
    }

    private static void positive(String name, long value) {
      if (value < 1) {
        throw new IllegalArgumentException(name + ": " + value + " (expected: > 0)");
      }
    }
  }
}
