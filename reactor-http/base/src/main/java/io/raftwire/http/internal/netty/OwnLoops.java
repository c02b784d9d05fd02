// Copyright 2026 The Raftwire Authors
// SPDX-License-Identifier: Apache-2.0
package io.raftwire.http.internal.netty;

import io.netty.channel.EventLoopGroup;
import io.raftwire.internal.TransportThreads;
import java.time.Duration;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.TimeUnit;
import reactor.core.publisher.Flux;
import reactor.core.publisher.Mono;
import reactor.netty.resources.LoopResources;

/**
 * Event loops that leave no thread behind. Reactor Netty's own disposal starts a thread of {@code
 * Schedulers.parallel()}, which would keep the application's class loader for good. Thread-safe.
 */
public final class OwnLoops implements LoopResources {

  private static final long CLOSE_SECONDS = 5;

  private final LoopResources loops;
  private final Set<EventLoopGroup> used = ConcurrentHashMap.newKeySet();

  /** Creates loops on daemon threads, which start with their first tasks. */
  public OwnLoops(String name, int threads) {
    this.loops = LoopResources.create(name, threads, true);
  }

  /** Returns a number of threads that leaves processors for Raft and the application. */
  public static int defaultThreads() {
    return Math.max(1, Runtime.getRuntime().availableProcessors() / 2);
  }

  @Override
  public EventLoopGroup onServer(boolean useNative) {
    EventLoopGroup group = loops.onServer(useNative);
    used.add(group);
    return group;
  }

  @Override
  public EventLoopGroup onClient(boolean useNative) {
    // The client's group is a view of the server's.
    used.add(loops.onServer(useNative));
    return loops.onClient(useNative);
  }

  /** Shuts the loops down at once, and fails if they have not terminated within five seconds. */
  @Override
  public Mono<Void> disposeLater() {
    return Flux.fromIterable(used)
        .flatMap(
            group ->
                Mono.<Void>create(
                    sink ->
                        group
                            .shutdownGracefully(0, CLOSE_SECONDS, TimeUnit.SECONDS)
                            .addListener(terminated -> sink.success())))
        .then()
        .timeout(Duration.ofSeconds(CLOSE_SECONDS), TransportThreads.TIMER);
  }
}
