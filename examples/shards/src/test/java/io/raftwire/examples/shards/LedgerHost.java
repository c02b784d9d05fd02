// Copyright 2026 The Raftwire Authors
// SPDX-License-Identifier: Apache-2.0
package io.raftwire.examples.shards;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.raftwire.ClusterId;
import io.raftwire.MemberId;
import io.raftwire.PeerUrls;
import io.raftwire.http.client.RaftHttpClientPort;
import io.raftwire.http.multiplex.HttpMultiplexTransport;
import io.raftwire.raft.client.RequestException;
import io.raftwire.raft.host.RaftHost;
import io.raftwire.raft.host.RaftHostBuilder;
import io.raftwire.raft.node.Queryable;
import io.raftwire.raft.node.RaftNode;
import io.raftwire.raft.node.StateMachine;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Random;
import java.util.Scanner;
import java.util.Set;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.concurrent.atomic.AtomicLong;
import reactor.core.publisher.Flux;
import reactor.core.publisher.Mono;
import reactor.util.retry.Retry;

/**
 * A process of {@link HostFaultsTest}: a host that appends unique values to all of its groups, or
 * else serves a {@link LedgerClient}. It prints one {@link Report} per line. Each line of its
 * standard input requests a report, and it exits at the end of that input.
 */
final class LedgerHost {

  static final int GROUPS = 36;

  // The test kills, pauses and partitions hosts.
  private static final Retry PATIENTLY =
      Retry.fixedDelay(Long.MAX_VALUE, Duration.ofMillis(100))
          .filter(RequestException.class::isInstance);

  private final String name;
  private final Random random;
  private final AtomicLong writes = new AtomicLong();
  private final AtomicBoolean writing = new AtomicBoolean(true);

  private LedgerHost(String name, long seed) {
    this.name = name;
    this.random = new Random(seed);
  }

  /**
   * The arguments: host id, listen URL, advertised URL, initial hosts, a unique name, a seed,
   * whether this start founds the cluster and creates the groups, and a client URL or "none".
   */
  public static void main(String[] args) throws IOException {
    boolean writer = args[7].equals("none");
    RaftHostBuilder<String, Long, Ledger> builder =
        RaftHost.builder(
                MemberId.of(Long.parseLong(args[0])), group -> new Ledger(), LedgerClient.CODECS)
            .directory(Path.of("host-" + args[0]))
            .urls(PeerUrls.of(args[2]))
            .initialMembers(args[3])
            .transport(
                HttpMultiplexTransport.factory(
                    ClusterId.of(1), http -> http.listenUrls(PeerUrls.of(args[1]))))
            // Its own requests time out during a fault, and a client's must not.
            .requestTimeout(Duration.ofSeconds(writer ? 2 : 60))
            // A host that returns needs snapshots.
            .snapshotCount(30)
            .snapshotCatchUpEntries(5);
    if (!writer) {
      builder.clientPort(RaftHttpClientPort.at(args[7]));
    }
    RaftHost<String, Long, Ledger> host = builder.build();
    LedgerHost process = new LedgerHost(args[4], Long.parseLong(args[5]));
    host.onTermination().subscribe(null, Report::exit);
    host.start().block();
    if (Boolean.parseBoolean(args[6])) {
      Set<MemberId> first = Set.of(MemberId.of(1), MemberId.of(2), MemberId.of(3));
      host.found()
          .thenMany(Flux.range(0, writer ? GROUPS : 1).flatMap(id -> host.createGroup(id, first)))
          .retryWhen(PATIENTLY)
          .blockLast();
      Report.CREATED.print(0, "");
    }
    Flux.range(0, writer ? GROUPS : 0)
        .flatMap(
            group ->
                Mono.defer(() -> Mono.justOrEmpty(host.replica(group)))
                    .repeatWhenEmpty(attempts -> attempts.delayElements(Duration.ofMillis(100)))
                    .flatMap(node -> process.write(group, node)))
        .subscribe(null, Report::exit);

    for (Scanner in = new Scanner(System.in, UTF_8); in.hasNext(); ) {
      switch (Report.valueOf(in.next())) {
        case STOPPED -> process.writing.set(false);
        case MOVED ->
            host.admin()
                .moveReplica(0, MemberId.of(in.nextLong()), MemberId.of(in.nextLong()))
                .retryWhen(PATIENTLY)
                .subscribe(null, Report::exit, () -> Report.MOVED.print(0, ""));
        default -> host.replicas().forEach(LedgerHost::printLedger);
      }
    }
    System.exit(0);
  }

  private Mono<Void> write(long group, RaftNode<String, Long, Ledger> node) {
    return Mono.defer(() -> Mono.delay(Duration.ofMillis(random.nextInt(500))))
        .then(Mono.defer(() -> writeOnce(group, node)))
        .repeat(writing::get)
        .then(Mono.fromRunnable(() -> Report.STOPPED.print(group, "")));
  }

  private Mono<Void> writeOnce(long group, RaftNode<String, Long, Ledger> node) {
    String value = name + "-" + writes.incrementAndGet();
    return node.propose(value)
        .retry(random.nextInt(2))
        .doOnNext(position -> Report.ACKNOWLEDGED.print(group, value + " " + position))
        .doOnError(
            RequestException.class,
            e -> (e.isIndeterminate() ? Report.INDETERMINATE : Report.FAILED).print(group, value))
        .onErrorComplete(RequestException.class)
        .then();
  }

  private static void printLedger(long group, RaftNode<String, Long, Ledger> node) {
    node.read(ledger -> String.join(" ", ledger.values))
        .retryWhen(PATIENTLY)
        .subscribe(values -> Report.LEDGER.print(group, values), Report::exit);
  }

  /** A list of values. The result of a command is the position of its value. */
  private static final class Ledger
      implements StateMachine<String, Long>, Queryable<String, String> {

    private final List<String> values = new ArrayList<>();

    @Override
    public Long apply(String value, Context context) {
      values.add(value);
      return values.size() - 1L;
    }

    @Override
    public String query(String query) {
      return query.equals("size") ? "" + values.size() : String.join(" ", values);
    }

    @Override
    public SnapshotWriter snapshot() {
      List<String> captured = List.copyOf(values);
      return file -> Files.write(file, captured);
    }

    @Override
    public void restore(Path file) throws IOException {
      values.clear();
      values.addAll(Files.readAllLines(file));
    }
  }
}
