// Copyright 2026 The Raftwire Authors
// SPDX-License-Identifier: Apache-2.0
package io.raftwire.examples.journal;

import com.google.protobuf.ByteString;
import io.micrometer.core.instrument.MeterRegistry;
import io.raftwire.ClusterId;
import io.raftwire.MemberId;
import io.raftwire.PeerUrls;
import io.raftwire.RaftTransport;
import io.raftwire.http.RaftHttpTransport;
import io.raftwire.http.config.RaftHttpConfig;
import io.raftwire.http.tls.PeerTls;
import io.raftwire.metrics.MicrometerRecorder;
import io.raftwire.metrics.driver.RaftDriverMetrics;
import io.raftwire.raft.driver.Command;
import io.raftwire.raft.driver.Commands;
import io.raftwire.raft.driver.Committed;
import io.raftwire.raft.driver.RaftDriver;
import io.raftwire.raft.storage.DiskStorage;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import reactor.core.publisher.Mono;
import reactor.core.scheduler.Schedulers;

/**
 * One member of a replicated journal. A command is a line. Its result is its position, which no
 * other line has.
 */
final class Journal {

  final LineFile lines;
  final RaftDriver raft;
  final Commands<ByteString, Long> commands;
  final RaftTransport transport;
  private final DiskStorage storage;

  Journal(
      MemberId id, PeerUrls url, Map<MemberId, PeerUrls> founders, Path dir, MeterRegistry meters) {
    ClusterId cluster = ClusterId.of("journal", founders);
    lines = new LineFile(dir.resolve("lines"));
    storage = DiskStorage.create(dir.resolve("raft"), id, cluster);
    transport =
        RaftHttpTransport.create(
            secured(RaftHttpConfig.builder(id, cluster), url)
                .listenUrls(url)
                .electionTimeout(Duration.ofSeconds(1))
                .snapshotStore(storage.snapshotStore())
                .recorder(MicrometerRecorder.builder(meters).build())
                .build());
    raft = RaftDriver.builder(id, storage).recorder(new RaftDriverMetrics(meters)).build();
    commands = Commands.create(raft, Journal::decode);
  }

  /** Between machines, the members need a secret, or the statement that the network is trusted. */
  private static RaftHttpConfig.Builder secured(RaftHttpConfig.Builder config, PeerUrls url) {
    String file = System.getenv("RAFTWIRE_SECRET_FILE");
    if (file == null && url.urls().get(0).secure()) {
      throw new IllegalArgumentException("an https URL needs RAFTWIRE_SECRET_FILE");
    }
    config.allowUnauthenticated("true".equals(System.getenv("RAFTWIRE_ALLOW_UNAUTHENTICATED")));
    return file == null ? config : config.tls(PeerTls.fromSecret(Path.of(file)));
  }

  /** Opens the parts, and closes them after {@code raft.close()}, a failure or a cancellation. */
  Mono<Void> run() {
    Mono<Void> stages =
        Mono.when(
            raft.bind(transport).send(raft.messages()),
            raft.saveWith(storage::save),
            raft.applyBlocking(this::apply),
            raft.snapshotWith(
                count -> lines.length >= lines.snapshotDue,
                at -> storage.createSnapshot(at, lines.capture())));
    // The file is opened while the storage has its lock, so that no other process writes it.
    Mono<Void> withFile = Mono.using(lines::open, file -> stages);
    return raft.run(transport, withFile.subscribeOn(Schedulers.boundedElastic()));
  }

  /** Also runs before a line is proposed. If it throws, the line never reaches the log. */
  private static ByteString decode(ByteString line) {
    if (!line.isValidUtf8() || line.toStringUtf8().chars().anyMatch(c -> c == '\n' || c == '\r')) {
      throw new IllegalArgumentException("expected: UTF-8 without a line break");
    }
    return line.concat(ByteString.copyFromUtf8("\n"));
  }

  /** Applies what the file lacks. */
  private void apply(Committed work) throws IOException {
    if (work.index() <= lines.applied) {
      return;
    }
    if (work.snapshot().isPresent()) {
      lines.restore(work.snapshot().get());
      return;
    }
    List<Command<ByteString, Long>> added =
        commands.in(work).stream().filter(command -> command.index() > lines.applied).toList();
    added.forEach(command -> command.complete(command.position()));
    ByteString text = ByteString.copyFrom(added.stream().map(Command::value).toList());
    lines.append(text.newInput(), work.index(), lines.length + text.size());
  }
}
