// Copyright 2026 The Raftwire Authors
// SPDX-License-Identifier: Apache-2.0
package io.raftwire.examples.journal;

import static java.util.Objects.requireNonNull;

import com.google.protobuf.ByteString;
import io.micrometer.core.instrument.MeterRegistry;
import io.raftwire.ClusterId;
import io.raftwire.MemberId;
import io.raftwire.PeerUrls;
import io.raftwire.RaftTransport;
import io.raftwire.http.RaftHttpTransport;
import io.raftwire.http.config.RaftHttpConfig;
import io.raftwire.metrics.MicrometerRecorder;
import io.raftwire.metrics.driver.RaftDriverMetrics;
import io.raftwire.raft.driver.ClusterMembers;
import io.raftwire.raft.driver.Committed;
import io.raftwire.raft.driver.RaftDriver;
import io.raftwire.raft.driver.RequestDroppedException;
import io.raftwire.raft.storage.DiskStorage;
import io.raftwire.raftpb.ConfChange;
import io.raftwire.raftpb.Entry;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.TreeSet;
import java.util.UUID;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.TimeoutException;
import java.util.function.Predicate;
import org.jspecify.annotations.Nullable;
import reactor.core.publisher.Flux;
import reactor.core.publisher.Mono;
import reactor.core.publisher.Sinks;
import reactor.util.retry.Retry;

/** One member of a replicated journal. A command is a request id, followed by a line. */
final class Journal {

  private static final int ID_BYTES = 36;
  private static final Duration TIMEOUT = Duration.ofSeconds(10);

  // A dropped request has had no effect. After any other failure, a retry could apply it twice.
  private static final Retry WHILE_DROPPED =
      Retry.fixedDelay(Long.MAX_VALUE, Duration.ofMillis(100))
          .filter(RequestDroppedException.class::isInstance);

  final LineFile lines;

  /** Runs the member until it is stopped or removed, and then closes its parts. */
  final Mono<Void> running;

  private final DiskStorage storage;
  private final RaftDriver raft;
  private final Map<ByteString, Sinks.One<Long>> waiting = new ConcurrentHashMap<>();
  private long snapshotLength;

  Journal(
      MemberId id,
      PeerUrls url,
      Map<MemberId, PeerUrls> founders,
      Path directory,
      MeterRegistry registry)
      throws IOException {
    // As in etcd, a member that was given other founders belongs to another cluster.
    ClusterId cluster = ClusterId.of(new TreeSet<>(founders.keySet()).toString().hashCode());
    storage = requireNonNull(DiskStorage.open(directory.resolve("raft"), id, cluster).block());
    lines = new LineFile(directory.resolve("lines"));
    RaftTransport transport =
        RaftHttpTransport.create(
            RaftHttpConfig.builder(id, cluster)
                .listenUrls(url)
                .electionTimeout(Duration.ofSeconds(1))
                .snapshotStore(storage.snapshotStore())
                .recorder(MicrometerRecorder.builder(registry).build())
                .build());
    RaftDriver.Builder driver =
        RaftDriver.builder(id, storage).recorder(new RaftDriverMetrics(registry));
    raft = (founders.containsKey(id) ? driver.bootstrap(founders) : driver).build();
    Mono<Void> stages =
        Mono.when(
            raft.bind(transport).send(raft.messages()),
            raft.saveWith(storage::save),
            raft.applyWith(work -> Mono.fromCallable(() -> apply(work)))
                .onBackpressureLatest()
                .concatMap(snapshot -> snapshot.onErrorComplete(), 0));
    running =
        Flux.concatDelayError(
                transport.start().then(stages), raft.stop(), transport.stop(), storage.close())
            .then()
            .cache();
  }

  /** Applies what the file lacks, and returns the next snapshot if one is due. */
  private @Nullable Mono<Void> apply(Committed work) throws IOException {
    if (work.snapshot().isPresent()) {
      snapshotLength = work.snapshot().get().size();
    }
    if (work.index() <= lines.applied) {
      return null;
    }
    if (work.snapshot().isPresent()) {
      lines.restore(work.snapshot().get(), work.index());
      return null;
    }
    List<Entry> commands =
        work.commands().stream().filter(command -> command.getIndex() > lines.applied).toList();
    List<ByteString> added = commands.stream().map(c -> c.getData().substring(ID_BYTES)).toList();
    lines.append(ByteString.copyFrom(added).newInput(), work.index());
    for (Entry command : commands) {
      Sinks.One<Long> result = waiting.remove(command.getData().substring(0, ID_BYTES));
      if (result != null) {
        result.tryEmitValue(command.getIndex());
      }
    }
    // Each snapshot copies all lines, so the intervals grow with the journal.
    if (lines.length - snapshotLength < Math.max(64 << 10, snapshotLength / 4)) {
      return null;
    }
    snapshotLength = lines.length;
    return storage.createSnapshot(work.checkpoint(), lines.capture());
  }

  /** Appends a line, and returns its index in the log. After a timeout, the outcome is unknown. */
  Mono<Long> append(String line) {
    ByteString id = ByteString.copyFromUtf8(UUID.randomUUID().toString());
    Sinks.One<Long> result = Sinks.one();
    return withTimeout(
            raft.propose(id.concat(ByteString.copyFromUtf8(line + "\n"))), result.asMono())
        .doFirst(() -> waiting.put(id, result))
        .doFinally(signal -> waiting.remove(id));
  }

  /** Returns a length of the file that includes every line that any member has acknowledged. */
  Mono<Long> length() {
    return withTimeout(raft.readIndex(), Mono.fromSupplier(() -> lines.length));
  }

  /** Changes the members, and returns them once they show the change. */
  Mono<ClusterMembers> change(ConfChange change, Predicate<ClusterMembers> done) {
    return withTimeout(raft.proposeConfChange(change), raft.members().filter(done).next());
  }

  private static <T> Mono<T> withTimeout(Mono<?> request, Mono<T> result) {
    Mono<T> timedOut = Mono.error(() -> new TimeoutException("the outcome is unknown"));
    return request.retryWhen(WHILE_DROPPED).then(result).timeout(TIMEOUT, timedOut);
  }

  /** Lets another member lead, and completes when all parts are closed. */
  Mono<Void> stop() {
    return raft.transferLeadership().then(raft.stop()).then(running);
  }
}
