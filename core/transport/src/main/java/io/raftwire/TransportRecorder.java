// Copyright 2026 The Raftwire Authors
// SPDX-License-Identifier: Apache-2.0
package io.raftwire;

import io.raftwire.internal.RecorderGuard;
import java.time.Duration;
import java.time.Instant;
import java.util.function.BiPredicate;
import reactor.core.publisher.Mono;

/**
 * Records the metrics of a transport. Methods are called on I/O threads and on sending threads, so
 * implementations must be cheap and must not block. Whatever a method throws is logged and
 * otherwise ignored.
 */
public interface TransportRecorder {

  /** The maximum length of the JSON report that a member serves for dashboards. */
  int MAX_REPORT_CHARS = 1 << 20;

  /** Returns a recorder that does nothing. */
  static TransportRecorder noop() {
    return NoopRecorder.INSTANCE;
  }

  /**
   * Wraps a recorder so that its exceptions are logged instead of propagated and affect only the
   * metrics. A transport applies this to the recorder it is configured with.
   */
  static TransportRecorder safe(TransportRecorder recorder) {
    return RecorderGuard.of(TransportRecorder.class, recorder, noop(), "transport");
  }

  /**
   * Returns the recorder for a newly added peer or remote. It is used until it is closed; a peer
   * that is added again gets a new one.
   */
  PeerRecorder peer(MemberId local, MemberId peer);

  /**
   * Returns the recorder for a remote or host that the transport knows only from its requests. Any
   * client can invent such ids, so it should get no time series until {@link PeerRecorder#added}.
   */
  default PeerRecorder caller(MemberId local, MemberId peer) {
    return peer(local, peer);
  }

  /**
   * Returns the recorder for requests from members that are neither peers nor remotes. They share
   * one recorder, so that unknown senders cannot create new time series. A host, its transport and
   * its client port each call this method, and use the results at the same time.
   */
  PeerRecorder unknownPeers(MemberId local);

  /**
   * Records that messages are queued while the inbound flux has no demand or no subscriber. {@link
   * #inboundStalled} follows if and when the stall is over.
   */
  default void inboundStallBegan() {}

  /** Records the length of a stall that is over. */
  default void inboundStalled(Duration stall) {}

  /**
   * Records that changed certificates, keys or revocation lists were loaded for new connections. If
   * transports share them, only the one that detected the change records it.
   */
  default void certificatesReloaded() {}

  /**
   * Records that the current certificates, keys or revocation lists are unusable, so the previous
   * ones remain in effect. Called on every reload attempt until one succeeds.
   */
  default void certificateReloadFailed() {}

  /**
   * Records when the certificate that this member presents to its peers expires, or its CA if that
   * is earlier. Called when the transport starts and after each check of its certificates, unless
   * the expiry is unknown.
   *
   * @param validity the length of the certificate's whole validity period
   */
  default void certificateExpires(Instant notAfter, Duration validity) {}

  /**
   * Provides the partitions that a decorator of the transport injects. The connections stay open,
   * so no other measurement shows them. A later call replaces an earlier one.
   *
   * @param partitioned whether all messages to or from a peer are now dropped; it may be called on
   *     any thread
   * @hidden
   */
  @InternalApi
  default void partitions(BiPredicate<MemberId, PeerRecorder.Direction> partitioned) {}

  /**
   * Returns this member's current figures for the dashboards of its peers, as a JSON text of at
   * most {@link #MAX_REPORT_CHARS}. Any client that may connect to the peer port can request it. By
   * default the {@code Mono} is empty, and the request gets status 404.
   *
   * @hidden
   */
  @InternalApi
  default Mono<String> report() {
    return Mono.empty();
  }
}
