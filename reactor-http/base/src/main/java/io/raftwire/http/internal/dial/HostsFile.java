// Copyright 2026 The Raftwire Authors
// SPDX-License-Identifier: Apache-2.0
package io.raftwire.http.internal.dial;

import io.netty.resolver.DefaultHostsFileEntriesResolver;
import io.netty.resolver.HostsFileEntriesResolver;
import io.raftwire.internal.TransportThreads;
import java.time.Duration;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.function.Supplier;
import reactor.core.publisher.Mono;

/**
 * The latest contents of the hosts file. Netty reads that file only once, or else on the event
 * loop. Here a lookup has it read again in the background, for the benefit of the next lookup,
 * since a dial that fails is repeated. Thread-safe.
 */
final class HostsFile {

  static final HostsFile SYSTEM =
      new HostsFile(
          HostsFileEntriesResolver.DEFAULT,
          DefaultHostsFileEntriesResolver::new,
          Duration.ofSeconds(1));

  private final Supplier<HostsFileEntriesResolver> reader;
  private final long maxAgeNanos;
  private final AtomicBoolean reading = new AtomicBoolean();
  private volatile HostsFileEntriesResolver entries;
  private volatile long readAt;

  HostsFile(
      HostsFileEntriesResolver initial,
      Supplier<HostsFileEntriesResolver> reader,
      Duration maxAge) {
    this.entries = initial;
    this.reader = reader;
    this.maxAgeNanos = maxAge.toNanos();
    this.readAt = System.nanoTime();
  }

  /** Returns the entries that were read last. Does not block. */
  HostsFileEntriesResolver entries() {
    if (System.nanoTime() - readAt >= maxAgeNanos && reading.compareAndSet(false, true)) {
      readAt = System.nanoTime();
      Mono.fromSupplier(reader)
          .subscribeOn(TransportThreads.WORKERS)
          .doFinally(signal -> reading.set(false))
          .subscribe(read -> entries = read);
    }
    return entries;
  }
}
