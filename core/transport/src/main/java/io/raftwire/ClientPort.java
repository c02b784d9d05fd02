// Copyright 2026 The Raftwire Authors
// SPDX-License-Identifier: Apache-2.0
package io.raftwire;

import reactor.core.publisher.Mono;

/**
 * The port at which a node or a host serves processes that are not members. It offers nothing but a
 * {@link GroupService}, so a client can neither join nor read a log.
 */
@FunctionalInterface
public interface ClientPort {

  /** Binds the port. If that fails, nothing stays open. Does not block. */
  Mono<Listener> bind(Context context);

  /**
   * What a port gets from its owner.
   *
   * @param id that of the node or the host
   * @param service serves the requests
   * @param recorder receives the measurements, like that of the owner's transport
   * @param maxBodyBytes the size of the largest command or query
   */
  record Context(MemberId id, GroupService service, TransportRecorder recorder, int maxBodyBytes) {}

  /**
   * A port that is bound.
   *
   * @param url where clients reach it
   * @param close closes the port and its connections, and completes when that is done
   */
  record Listener(PeerUrl url, Mono<Void> close) {}

  /** What a port has a limit for. At a limit, it sends clients to another host. */
  enum Resource {
    /** The connections that have carried an authorized request. */
    CONNECTIONS,
    /** The running watches. */
    WATCHES,
    /** The bytes of the pending requests, and of the responses that are not written yet. */
    BYTES
  }
}
