// Copyright 2026 The Raftwire Authors
// SPDX-License-Identifier: Apache-2.0
package io.raftwire;

import com.google.protobuf.ByteString;
import java.time.Duration;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;
import reactor.core.publisher.Flux;

/**
 * Creates a member's transport once its cluster id is known, and carries the control requests that
 * members exchange outside of Raft, such as the request to join a cluster.
 *
 * <p>Methods may be called from any thread. Only {@link #create} may block.
 */
@FunctionalInterface
public interface TransportFactory {

  /**
   * The maximum size of a control request, and of each element of its response, in bytes.
   *
   * @hidden
   */
  @InternalApi int MAX_CONTROL_BYTES = 1 << 20;

  /**
   * A key in the subscriber's context that marks a {@link #request} whose response may last long.
   * Such a request neither waits for other requests nor delays them. The value is ignored.
   *
   * @hidden
   */
  @InternalApi String LONG_RUNNING = "io.raftwire.control.longRunning";

  /**
   * A key in the subscriber's context that names the member that sends a {@link #request}, because
   * several members may share a factory. The value is that member's {@link Context#urls}. From the
   * creation of the member's transport until it stops, its recorder counts the request's bytes. A
   * request without this key counts for no sender.
   *
   * @hidden
   */
  @InternalApi String SENDER = "io.raftwire.control.sender";

  /**
   * Creates a transport that is not started. The caller starts and stops it.
   *
   * @throws IllegalArgumentException if the transport cannot meet the context's requirements
   */
  RaftTransport create(Context context);

  /**
   * Sends a control request to the {@link Context#controlHandler} of the started transport at a
   * URL, regardless of its cluster. Needs no local transport. Not part of etcd's protocol.
   *
   * @return a cold {@code Flux} that sends the request at most once per subscription and emits the
   *     handler's elements on demand. It completes only if the handler has completed, so a
   *     truncated response is an error. It has no timeout, and may wait for other requests to
   *     finish. Cancelling it closes the connection and cancels the handler, so read a response of
   *     one element with {@link Flux#single()}, not with {@link Flux#next()}.
   */
  @CheckReturnValue
  default Flux<ByteString> request(PeerUrl url, ByteString request) {
    return Flux.error(new UnsupportedOperationException("this transport has no control requests"));
  }

  /**
   * What a transport gets from its owner.
   *
   * @param id this member's id
   * @param clusterId the cluster's id. A node that has yet to found or join a cluster passes 0 and
   *     a control handler. That transport serves only control requests, and the node stops it
   *     before it creates the next one.
   * @param urls the URLs at which peers reach this member; by default also those to listen on
   * @param snapshotStore stores the bodies of received snapshots
   * @param recorder receives the transport's measurements
   * @param maxMessageBytes the size of the largest message, which the transport must accept
   * @param controlHandler responds to control requests; may be called on an event loop and does not
   *     block. Its {@code Flux} gets the client's demand, and is cancelled when the connection
   *     closes. An empty one is sent as one empty element. Null if the transport must not accept
   *     any.
   * @param electionTimeout Raft's election timeout, from which the transport derives how soon it
   *     replaces a stalled connection; null for the transport's defaults
   */
  record Context(
      MemberId id,
      ClusterId clusterId,
      PeerUrls urls,
      SnapshotStore snapshotStore,
      TransportRecorder recorder,
      long maxMessageBytes,
      @Nullable Function<ByteString, Flux<ByteString>> controlHandler,
      @Nullable Duration electionTimeout) {

    /**
     * Only Raftwire creates instances.
     *
     * @hidden
     */
    @InternalApi
    public Context {}
  }
}
