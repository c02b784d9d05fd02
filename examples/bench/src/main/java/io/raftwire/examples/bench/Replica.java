// Copyright 2026 The Raftwire Authors
// SPDX-License-Identifier: Apache-2.0
package io.raftwire.examples.bench;

import com.google.protobuf.ByteString;
import io.raftwire.PeerUrls;
import io.raftwire.examples.etcd.etcdserverpb.PutRequest;
import io.raftwire.examples.etcd.etcdserverpb.PutResponse;
import io.raftwire.examples.etcd.etcdserverpb.RangeRequest;
import io.raftwire.examples.etcd.etcdserverpb.RangeResponse;
import io.raftwire.examples.etcd.etcdserverpb.TxnRequest;
import io.raftwire.examples.etcd.etcdserverpb.TxnResponse;
import io.raftwire.examples.etcd.rpc.client.GrpcClient;
import io.raftwire.examples.etcd.server.EtcdReplica;
import io.raftwire.examples.learner.cluster.Enrolment;
import io.raftwire.examples.learner.cluster.EtcdApi;
import io.raftwire.examples.learner.node.LearnerConfig;
import io.raftwire.examples.learner.node.LearnerNode;
import java.lang.management.ManagementFactory;
import java.net.URI;
import java.nio.file.Path;
import java.util.List;
import java.util.Objects;
import java.util.concurrent.Callable;
import java.util.concurrent.ThreadLocalRandom;
import java.util.concurrent.TimeUnit;
import java.util.function.Supplier;
import org.HdrHistogram.ConcurrentHistogram;
import org.HdrHistogram.Histogram;
import picocli.CommandLine.Command;
import picocli.CommandLine.Option;
import reactor.core.publisher.Flux;
import reactor.core.publisher.Mono;

/** Measures reads from a replica, in process and over gRPC, and from a cluster member. */
@Command(
    name = "replica",
    description = {
      "Joins an etcd cluster as a learner and compares reads from its replica with reads from a"
          + " member. Writes a million keys with the prefix \"bench/\", and leaves the cluster"
          + " afterwards.",
      ""
    },
    sortOptions = false,
    mixinStandardHelpOptions = true)
final class Replica implements Callable<Integer> {

  private static final int KEYS = 1_000_000;
  private static final int KEYS_PER_TXN = 100;
  private static final ByteString VALUE = ByteString.copyFrom(new byte[100]);
  private static final int CLIENTS = 16;
  private static final int SECONDS = 5;
  private static final int PUTS = 1_000;

  @Option(
      names = "--endpoint",
      paramLabel = "URL",
      description = "Client URL of a member. Default: ${DEFAULT-VALUE}")
  private URI endpoint = URI.create("http://127.0.0.1:2379");

  @Option(
      names = "--listen",
      paramLabel = "URL",
      description = "Peer URL that the replica listens on. Default: ${DEFAULT-VALUE}")
  private PeerUrls listen = PeerUrls.of("http://127.0.0.1:2480");

  @Option(
      names = "--data-dir",
      paramLabel = "DIR",
      required = true,
      description = "Data directory of the replica; must be new.")
  private Path dataDir = Path.of("");

  @Override
  public Integer call() {
    EtcdApi api = new EtcdApi(List.of(endpoint), null, null);
    Enrolment enrolment = new Enrolment(api, dataDir);
    LearnerConfig config = LearnerConfig.of(dataDir, enrolment.join(listen), listen);
    LearnerNode learner = LearnerNode.open(config);
    try {
      learner.start();
      measure(learner.replica(), new GrpcClient(endpoint, null));
    } finally {
      learner.stop();
      enrolment.leave();
    }
    return 0;
  }

  private static void measure(EtcdReplica replica, GrpcClient member) {
    Flux.range(0, KEYS)
        .map(Replica::key)
        .buffer(KEYS_PER_TXN)
        .flatMap(keys -> putAll(member, keys), CLIENTS)
        .reduce(Math::max)
        .flatMap(replica::reached)
        .block();
    System.gc();
    System.out.printf(
        "%,d keys of %d bytes: %d MiB of heap, %d MiB in the store's file%n",
        KEYS,
        VALUE.size(),
        ManagementFactory.getMemoryMXBean().getHeapMemoryUsage().getUsed() >> 20,
        replica.storeBytes() >> 20);
    System.out.printf("%-28s%12s%12s%12s%n", "", "reads/s", "median, µs", "p99, µs");
    read("replica, in this process", 1, () -> replica.get(randomKey()));
    GrpcClient client =
        new GrpcClient(Objects.requireNonNull(replica.serve("127.0.0.1", 0).block()));
    read("replica, over gRPC", CLIENTS, () -> get(client));
    read("member, over gRPC", CLIENTS, () -> get(member));
    Histogram delays = new Histogram(3);
    Flux.range(0, PUTS)
        .concatMap(
            i ->
                put(member, randomKey())
                    .flatMap(revision -> timed(() -> replica.reached(revision), delays)))
        .blockLast();
    System.out.printf(
        "replication delay after a put's response: %.0f µs (median), %.0f µs (p99)%n",
        micros(delays, 50), micros(delays, 99));
  }

  /** Warms up, measures for the same duration, and prints the result. */
  private static <T> void read(String label, int clients, Supplier<Mono<T>> read) {
    readOnce(clients, read);
    Histogram times = readOnce(clients, read);
    System.out.printf(
        "%-28s%,12d%12.1f%12.1f%n",
        label, times.getTotalCount() / SECONDS, micros(times, 50), micros(times, 99));
  }

  private static <T> Histogram readOnce(int clients, Supplier<Mono<T>> read) {
    Histogram times = new ConcurrentHistogram(3);
    long deadline = System.nanoTime() + TimeUnit.SECONDS.toNanos(SECONDS);
    Flux.range(0, clients)
        .flatMap(
            client -> timed(read, times).repeat(() -> System.nanoTime() < deadline).then(), clients)
        .blockLast();
    return times;
  }

  private static <T> Mono<T> timed(Supplier<Mono<T>> work, Histogram times) {
    return Mono.defer(
        () -> {
          long start = System.nanoTime();
          return work.get().doOnSuccess(done -> times.recordValue(System.nanoTime() - start));
        });
  }

  private static double micros(Histogram times, double percentile) {
    return times.getValueAtPercentile(percentile) / 1e3;
  }

  private static ByteString randomKey() {
    return key(ThreadLocalRandom.current().nextInt(KEYS));
  }

  private static ByteString key(int number) {
    return ByteString.copyFromUtf8("bench/%08d".formatted(number));
  }

  /** Puts a key and emits the resulting revision. */
  private static Mono<Long> put(GrpcClient member, ByteString key) {
    PutRequest request = PutRequest.newBuilder().setKey(key).setValue(VALUE).build();
    return member
        .call("etcdserverpb.KV/Put", PutResponse.getDefaultInstance(), Flux.just(request))
        .next()
        .map(response -> response.getHeader().getRevision());
  }

  /** Puts the keys in one transaction and emits the resulting revision. */
  private static Mono<Long> putAll(GrpcClient member, List<ByteString> keys) {
    TxnRequest.Builder request = TxnRequest.newBuilder();
    keys.forEach(
        key -> request.addSuccessBuilder().getRequestPutBuilder().setKey(key).setValue(VALUE));
    return member
        .call("etcdserverpb.KV/Txn", TxnResponse.getDefaultInstance(), Flux.just(request.build()))
        .next()
        .map(response -> response.getHeader().getRevision());
  }

  /** Reads a random key with a serializable read. */
  private static Mono<RangeResponse> get(GrpcClient server) {
    RangeRequest request =
        RangeRequest.newBuilder().setKey(randomKey()).setSerializable(true).build();
    return server
        .call("etcdserverpb.KV/Range", RangeResponse.getDefaultInstance(), Flux.just(request))
        .next();
  }
}
