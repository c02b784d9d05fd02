// Copyright 2026 The Raftwire Authors
// SPDX-License-Identifier: Apache-2.0
package io.raftwire.examples.bench.node;

import com.google.protobuf.ByteString;
import com.google.protobuf.UnsafeByteOperations;
import io.raftwire.raft.client.Applied;
import io.raftwire.raft.client.RaftClient;
import io.raftwire.raft.client.RaftGroup;
import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.Semaphore;
import java.util.concurrent.ThreadLocalRandom;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicLong;
import java.util.stream.Stream;
import org.HdrHistogram.Histogram;
import org.jspecify.annotations.Nullable;
import org.reactivestreams.Subscription;
import reactor.core.Disposable;
import reactor.core.publisher.BaseSubscriber;
import reactor.core.publisher.Flux;
import reactor.core.publisher.Mono;

/** The clients of {@link FeedCommand}, which share the subscribers. The first one also writes. */
final class FeedClient implements Cluster {

  // As in feed/main.go.
  private static final int CLIENTS = 10;
  private static final int IN_FLIGHT = 256;

  /** Lets the members open or release the idle feeds before the writers start. */
  private static final long SETTLE_MILLIS = 500;

  private final List<RaftClient<ByteString, Long, Long, Long>> clients;
  private final RaftGroup<ByteString, Long, Long, Long> written;
  // For each quiet group, the position from which a feed gets its only command.
  private final List<Long> quiet;
  private long backlogFrom;
  private int backlog;

  private FeedClient(String url) {
    clients = Stream.generate(() -> RaftwireClient.builder(url).build()).limit(CLIENTS).toList();
    written = clients.getFirst().group(0);
    quiet =
        Flux.range(1, FeedMembers.QUIET_GROUPS)
            .map(clients.getFirst()::group)
            .flatMapSequential(
                group -> nextPosition(group).delayUntil(from -> group.propose(ByteString.EMPTY)))
            .toStream()
            .toList();
  }

  /** Runs the clients' process; see {@link Cluster#serve}. */
  public static void main(String[] args) {
    Cluster.serve(args, (directory, ports) -> new FeedClient(Deployment.url(ports.getFirst())));
  }

  @Override
  public Optional<Proposer> leader(Operation operation) {
    return Optional.of(RaftwireClient.proposer(written));
  }

  @Override
  public List<Long> applied() {
    return List.of();
  }

  /**
   * Also responds to {@code write COMMANDS BYTES}, which writes a backlog. These measure, and
   * return a rate, and a p50 and p99 in milliseconds:
   *
   * <ul>
   *   <li>{@code catch-up SUBSCRIBERS MILLISECONDS} reads that backlog again and again.
   *   <li>{@code live SUBSCRIBERS BATCH MILLISECONDS} writes a batch of commands whenever all
   *       subscribers have the previous one.
   *   <li>{@code stalled FEEDS MILLISECONDS} writes beside feeds that have no demand.
   *   <li>{@code quiet FEEDS MILLISECONDS} writes beside feeds of groups that get no commands.
   * </ul>
   */
  @Override
  public String respond(String... request) throws IOException, InterruptedException {
    int[] numbers = Stream.of(request).skip(1).mapToInt(Integer::parseInt).toArray();
    return switch (request[0]) {
      case "write" -> {
        backlogFrom = nextPosition();
        backlog = numbers[0];
        write(backlog, numbers[1]).block();
        yield "written";
      }
      case "catch-up" -> repeat(numbers[0] * backlog, numbers[1], () -> catchUp(numbers[0]));
      case "live" -> live(numbers[0], numbers[1], numbers[2]);
      case "stalled" -> stalled(numbers[0], numbers[1]);
      case "quiet" -> quiet(numbers[0], numbers[1]);
      default -> Cluster.super.respond(request);
    };
  }

  private static Mono<Long> nextPosition(RaftGroup<?, ?, Long, Long> group) {
    return group.readWithPosition(0L).map(read -> read.position() + 1);
  }

  private long nextPosition() {
    return nextPosition(written).blockOptional().orElseThrow();
  }

  private Mono<Void> write(int commands, int bytes) {
    byte[] random = new byte[bytes];
    ThreadLocalRandom.current().nextBytes(random);
    ByteString command = UnsafeByteOperations.unsafeWrap(random);
    return Flux.range(0, commands).flatMap(i -> written.propose(command), IN_FLIGHT).then();
  }

  private void catchUp(int subscribers) throws IOException, InterruptedException {
    try (Feeds feeds = new Feeds(subscribers, backlog, Long.MAX_VALUE)) {
      feeds.open(subscribers, 0, backlogFrom);
      feeds.awaitBatch();
    }
  }

  private String live(int subscribers, int batch, int millis)
      throws IOException, InterruptedException {
    try (Feeds feeds = new Feeds(subscribers, batch, Long.MAX_VALUE)) {
      feeds.open(subscribers, 0, nextPosition());
      Step step =
          () -> {
            write(batch, Load.BYTES).subscribe(null, feeds::fail);
            feeds.awaitBatch();
          };
      step.run(); // the feeds have started
      return repeat(subscribers * batch, millis, step);
    }
  }

  private String stalled(int count, int millis) throws IOException, InterruptedException {
    try (Feeds feeds = new Feeds(count, 1, 1)) {
      feeds.open(count, 0, nextPosition());
      write(1, Load.BYTES).block();
      return writeBeside(feeds, millis);
    }
  }

  private String quiet(int count, int millis) throws IOException, InterruptedException {
    try (Feeds feeds = new Feeds(count, 1, Long.MAX_VALUE)) {
      for (int i = 0; i < count; i++) {
        feeds.open(1, 1L + i % quiet.size(), quiet.get(i % quiet.size()));
      }
      return writeBeside(feeds, millis);
    }
  }

  private String writeBeside(Feeds feeds, int millis) throws IOException, InterruptedException {
    feeds.awaitBatch(); // its first event proves that a member serves a feed
    // A feed without demand is idle only once it has prefetched its next pages.
    Load.atRate(RaftwireClient.proposer(written), 100, SETTLE_MILLIS);
    Load load = Load.start(RaftwireClient.proposer(written), IN_FLIGHT, Load.BYTES);
    Thread.sleep(millis);
    Load.Result result = load.stop();
    return response(result.count(), result.nanos(), result.latencies());
  }

  private static String repeat(int events, int millis, Step step)
      throws IOException, InterruptedException {
    Histogram times = new Histogram(3);
    long start = System.nanoTime();
    while (System.nanoTime() - start < TimeUnit.MILLISECONDS.toNanos(millis)) {
      long before = System.nanoTime();
      step.run();
      times.recordValue(System.nanoTime() - before);
    }
    return response(events * times.getTotalCount(), System.nanoTime() - start, times);
  }

  private static String response(long count, long nanos, Histogram times) {
    return "%s %s %s"
        .formatted(
            count * 1e9 / nanos,
            times.getValueAtPercentile(50) / 1e6,
            times.getValueAtPercentile(99) / 1e6);
  }

  private interface Step {
    void run() throws IOException, InterruptedException;
  }

  /** Subscribers that each must get every batch of commands, with increasing positions. */
  private final class Feeds implements AutoCloseable {

    private final int batch;
    private final long demand;
    private final int count;
    private final List<Disposable> subscribers = new ArrayList<>();
    private final AtomicLong arrivals = new AtomicLong();
    private final Semaphore batches = new Semaphore(0);
    private volatile @Nullable Throwable failure;

    Feeds(int count, int batch, long demand) {
      this.count = count;
      this.batch = batch;
      this.demand = demand;
    }

    void open(int feeds, long group, long from) {
      for (int i = 0; i < feeds; i++) {
        Flux<Applied<ByteString, Void>> feed =
            clients.get(subscribers.size() % CLIENTS).group(group).applied(from);
        subscribers.add(feed.subscribeWith(new Verifier(from)));
      }
    }

    void fail(Throwable cause) {
      failure = cause;
    }

    void awaitBatch() throws IOException, InterruptedException {
      if (count > 0 && !batches.tryAcquire(1, TimeUnit.MINUTES)) {
        throw new IOException("a feed did not receive its events within a minute");
      }
    }

    @Override
    public void close() throws IOException {
      subscribers.forEach(Disposable::dispose);
      if (failure != null) {
        throw new IOException("a feed or its writer failed", failure);
      }
    }

    private final class Verifier extends BaseSubscriber<Applied<ByteString, Void>> {

      private long next;
      private long received;

      Verifier(long from) {
        next = from;
      }

      @Override
      protected void hookOnSubscribe(Subscription subscription) {
        request(demand);
      }

      @Override
      protected void hookOnNext(Applied<ByteString, Void> event) {
        if (event.position() < next) {
          throw new IllegalStateException(
              "position " + event.position() + " (expected: at least " + next + ")");
        }
        next = event.position() + 1;
        // Only the last subscriber wakes the measuring thread.
        if (++received % batch == 0 && arrivals.incrementAndGet() % count == 0) {
          batches.release();
        }
      }

      @Override
      protected void hookOnError(Throwable cause) {
        fail(cause);
      }
    }
  }
}
