// Copyright 2026 The Raftwire Authors
// SPDX-License-Identifier: Apache-2.0
package io.raftwire.examples.shards;

import io.raftwire.group.GroupConnector;
import io.raftwire.http.client.RaftHttpConnector;
import io.raftwire.raft.client.Codec;
import io.raftwire.raft.client.Codecs;
import io.raftwire.raft.client.RaftClient;
import io.raftwire.raft.client.RaftGroup;
import java.io.IOException;
import java.io.OutputStream;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.atomic.AtomicBoolean;
import reactor.core.publisher.Flux;
import reactor.core.publisher.Mono;

/**
 * A process of {@link HostFaultsTest}: a client that appends unique values to the group 0, and
 * watches their number. It has no retries of its own, and exits at any failure. Its first input
 * stops the writes, and it then prints the ledger. It exits at the end of that input.
 */
final class LedgerClient {

  static final Codecs<String, Long, String, String> CODECS =
      new Codecs<>(Codec.STRING, Codec.LONG, Codec.STRING, Codec.STRING);
  static final int WRITERS = 4;

  /** A class each of raftwire-node and raftwire-storage. */
  static final List<String> ABSENT =
      List.of("io/raftwire/raft/node/RaftNode.class", "io/raftwire/raft/storage/DiskStorage.class");

  private LedgerClient() {}

  /** The argument is the client URL of one host. */
  public static void main(String[] args) throws IOException {
    if (ABSENT.stream().anyMatch(name -> ClassLoader.getSystemResource(name) != null)) {
      throw new AssertionError("the class path has one of " + ABSENT);
    }
    RaftGroup<String, Long, String, String> group =
        RaftClient.builder(CODECS)
            .urls(args[0])
            .connector(reporting(RaftHttpConnector.create()))
            .requestTimeout(Duration.ofSeconds(90))
            .build()
            .group(0);
    AtomicBoolean writing = new AtomicBoolean(true);
    group.watch("size").subscribe(size -> Report.WATCHED.print(0, size), Report::exit);
    Flux.range(0, Integer.MAX_VALUE)
        .takeWhile(number -> writing.get())
        .flatMap(number -> write(group, "value-" + number), WRITERS)
        .then(group.read("values"))
        .subscribe(values -> Report.LEDGER.print(0, values), Report::exit);

    writing.set(System.in.read() < 0);
    System.in.transferTo(OutputStream.nullOutputStream());
    System.exit(0);
  }

  private static Mono<Long> write(RaftGroup<String, Long, String, String> group, String value) {
    return group
        .propose(value)
        .doOnNext(position -> Report.ACKNOWLEDGED.print(0, value + " " + position))
        .delaySubscription(Duration.ofMillis(10));
  }

  private static GroupConnector reporting(GroupConnector connector) {
    return (url, request) ->
        connector
            .exchange(url, request)
            .doOnNext(
                response -> {
                  if (response.isOk()) {
                    Report.SERVED.print(0, request.kind() + " " + url);
                  }
                });
  }
}
