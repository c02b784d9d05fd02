// Copyright 2026 The Raftwire Authors
// SPDX-License-Identifier: Apache-2.0
package io.raftwire.http;

import io.netty.channel.EventLoop;
import io.raftwire.http.client.OwnLoops;
import io.raftwire.http.config.RaftHttpConfig;
import org.jspecify.annotations.Nullable;
import reactor.core.publisher.Flux;
import reactor.core.publisher.Mono;
import reactor.core.scheduler.Scheduler;
import reactor.netty.resources.LoopResources;

/**
 * The event loops of a transport: one group for streams, another for request-response exchanges.
 * Loops supplied by the application serve both purposes, and the application disposes them. The
 * connector starts the loops for requests, and those start the loops for streams when they move a
 * connection, so no thread inherits a caller's context.
 */
final class EventLoops {

  private final @Nullable LoopResources provided;
  private final LoopResources requests;
  private final LoopResources streams;
  private final LinkThread links;

  EventLoops(RaftHttpConfig config) {
    this.provided = config.loopResources();
    int loops = OwnLoops.defaultThreads();
    String name = "raftwire-" + config.id();
    this.requests = provided != null ? provided : new OwnLoops(name + "-http", loops);
    this.streams = provided != null ? provided : new OwnLoops(name + "-stream", loops);
    this.links = new LinkThread(name + "-link");
  }

  Scheduler linkScheduler() {
    return links.asScheduler();
  }

  LoopResources requests() {
    return requests;
  }

  EventLoop nextForStream() {
    return streams.onServer(LoopResources.DEFAULT_NATIVE).next();
  }

  Mono<Void> close() {
    // Streams first: Reactor Netty is notified of a stream's close on its request's event loop.
    return provided != null
        ? links.stop()
        : Flux.concatDelayError(links.stop(), streams.disposeLater(), requests.disposeLater())
            .then();
  }
}
