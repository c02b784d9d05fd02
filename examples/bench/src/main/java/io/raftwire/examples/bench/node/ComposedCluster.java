// Copyright 2026 The Raftwire Authors
// SPDX-License-Identifier: Apache-2.0
package io.raftwire.examples.bench.node;

import static java.util.Objects.requireNonNull;

import com.google.protobuf.ByteString;
import com.google.protobuf.UnsafeByteOperations;
import io.raftwire.ClusterId;
import io.raftwire.MemberId;
import io.raftwire.PeerUrls;
import io.raftwire.RaftBinding;
import io.raftwire.RaftTransport;
import io.raftwire.http.RaftHttpTransport;
import io.raftwire.http.config.RaftHttpConfig;
import io.raftwire.raft.Checkpoint;
import io.raftwire.raft.RaftRole;
import io.raftwire.raft.driver.Committed;
import io.raftwire.raft.driver.RaftDriver;
import io.raftwire.raft.driver.RequestDroppedException;
import io.raftwire.raft.storage.DiskStorage;
import io.raftwire.raftpb.Entry;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.ThreadLocalRandom;
import java.util.concurrent.TimeoutException;
import java.util.concurrent.atomic.AtomicLong;
import org.jspecify.annotations.Nullable;
import reactor.core.publisher.Mono;
import reactor.core.publisher.Sinks;
import reactor.util.retry.Retry;

/** A service that is composed as core/raft/README.md shows, with the default settings. */
final class ComposedCluster implements Cluster {

  private static final ClusterId CLUSTER = ClusterId.of(1);
  private static final int SNAPSHOT_INTERVAL = 100_000;
  private static final Duration TIMEOUT = Duration.ofSeconds(10);
  private static final Mono<Long> TIMED_OUT =
      Mono.error(() -> new TimeoutException("the outcome is unknown"));
  private static final Retry WHILE_DROPPED =
      Retry.fixedDelay(Long.MAX_VALUE, Duration.ofMillis(100))
          .filter(RequestDroppedException.class::isInstance);

  private final List<Member> members;

  private ComposedCluster(Path directory, List<Integer> ports) {
    Map<MemberId, PeerUrls> founders = new HashMap<>();
    for (int port : ports) {
      founders.put(MemberId.of(founders.size() + 1L), PeerUrls.of(RaftwireCluster.url(port)));
    }
    members =
        founders.keySet().stream()
            .map(id -> new Member(id, directory.resolve("member-" + id), founders))
            .toList();
    members.forEach(member -> member.run().subscribe());
  }

  /** Runs the contender's process; see {@link Cluster#serve}. */
  public static void main(String[] args) {
    Cluster.serve(args, ComposedCluster::new);
  }

  @Override
  public Optional<Proposer> leader(Operation operation) {
    return members.stream()
        .filter(Member::leads)
        .findFirst()
        .map(
            leader ->
                (command, onSuccess, onFailure) ->
                    (operation == Operation.READS ? leader.read() : leader.write(command))
                        .subscribe(count -> onSuccess.run(), onFailure));
  }

  @Override
  public List<Long> applied() {
    return members.stream().map(member -> member.read().block()).toList();
  }

  /** Counts the commands. */
  private static final class Member {

    private record DueSnapshot(Checkpoint at, long count) {}

    private final DiskStorage storage;
    private final RaftTransport transport;
    private final RaftDriver raft;
    private final Map<Long, Sinks.One<Long>> waiting = new ConcurrentHashMap<>();
    private final AtomicLong count = new AtomicLong();
    private long snapshotIndex;

    Member(MemberId id, Path directory, Map<MemberId, PeerUrls> founders) {
      storage = requireNonNull(DiskStorage.open(directory, id, CLUSTER).block());
      transport =
          RaftHttpTransport.create(
              RaftHttpConfig.builder(id, CLUSTER)
                  .listenUrls(requireNonNull(founders.get(id)))
                  .electionTimeout(Duration.ofSeconds(1))
                  .snapshotStore(storage.snapshotStore())
                  .build());
      raft = RaftDriver.builder(id, storage).bootstrap(founders).build();
    }

    Mono<Void> run() {
      RaftBinding binding = raft.bind(transport);
      return transport
          .start()
          .then(
              Mono.when(
                  binding.send(raft.messages()),
                  raft.saveWith(storage::save),
                  raft.applyWith(work -> Mono.fromCallable(() -> apply(work)))
                      .onBackpressureLatest()
                      .concatMap(this::saveSnapshot, 0)));
    }

    private @Nullable DueSnapshot apply(Committed work) throws IOException {
      if (work.snapshot().isPresent()) {
        count.set(Long.parseLong(work.snapshot().get().read().toStringUtf8()));
      }
      for (Entry entry : work.commands()) {
        long result = count.incrementAndGet();
        Sinks.One<Long> caller = waiting.remove(entry.getData().asReadOnlyByteBuffer().getLong());
        if (caller != null) {
          caller.tryEmitValue(result);
        }
      }
      if (work.index() - snapshotIndex < SNAPSHOT_INTERVAL) {
        return null;
      }
      snapshotIndex = work.index();
      return new DueSnapshot(work.checkpoint(), count.get());
    }

    private Mono<Void> saveSnapshot(DueSnapshot due) {
      return storage
          .createSnapshot(due.at(), file -> Files.writeString(file, "" + due.count()))
          .onErrorComplete();
    }

    Mono<Long> write(byte[] command) {
      long key = ThreadLocalRandom.current().nextLong();
      ByteBuffer bytes = ByteBuffer.allocate(Long.BYTES + command.length).putLong(key).put(command);
      ByteString data = UnsafeByteOperations.unsafeWrap(bytes.array());
      Sinks.One<Long> result = Sinks.one();
      waiting.put(key, result);
      return raft.propose(data)
          .retryWhen(WHILE_DROPPED)
          .then(result.asMono())
          .timeout(TIMEOUT, TIMED_OUT)
          .doFinally(signal -> waiting.remove(key));
    }

    Mono<Long> read() {
      return raft.readIndex()
          .retryWhen(WHILE_DROPPED)
          .map(index -> count.get())
          .timeout(TIMEOUT, TIMED_OUT);
    }

    boolean leads() {
      return requireNonNull(raft.status().block()).softState().role() == RaftRole.LEADER;
    }
  }
}
