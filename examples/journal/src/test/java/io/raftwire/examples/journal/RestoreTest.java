// Copyright 2026 The Raftwire Authors
// SPDX-License-Identifier: Apache-2.0
package io.raftwire.examples.journal;

import static org.assertj.core.api.Assertions.assertThat;

import com.google.protobuf.ByteString;
import io.micrometer.core.instrument.simple.SimpleMeterRegistry;
import io.raftwire.MemberId;
import io.raftwire.PeerUrls;
import io.raftwire.testkit.Ports;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Map;
import java.util.function.Function;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;
import reactor.core.publisher.Flux;
import reactor.core.publisher.Mono;

@Tag("long")
@Timeout(600)
class RestoreTest {

  private final MemberId id = MemberId.of(1);
  private final Map<MemberId, PeerUrls> founders = Map.of(id, PeerUrls.of(Ports.freeUrl()));
  @TempDir private Path directory;

  @Test
  void aSnapshotThatIsAheadOfItsCheckpointRepeatsNoLine() throws Exception {
    // The first line causes a snapshot. The others need more than one call of a replay.
    Flux<ByteString> lines =
        Flux.range(0, 300).map(i -> ByteString.copyFromUtf8("x".repeat(i == 0 ? 100_000 : 1)));
    run(
        journal ->
            journal
                .raft
                .found(founders)
                .then(journal.raft.readIndex())
                .thenMany(lines.concatMap(journal.commands::propose))
                .then());
    Path file = directory.resolve("lines");
    long size = Files.size(file);

    // The first call of this replay takes a snapshot, which has all lines.
    run(journal -> journal.raft.readIndex());
    Files.delete(file);
    run(journal -> journal.raft.readIndex());

    assertThat(file).hasSize(size);
  }

  @Test
  void concurrentLinesGetDifferentResults() {
    Flux<ByteString> lines = Flux.range(0, 250).map(i -> ByteString.copyFromUtf8("job " + i));
    run(
        journal ->
            journal
                .raft
                .found(founders)
                .thenMany(lines.flatMap(journal.commands::propose))
                .collectList()
                .doOnNext(results -> assertThat(results).hasSize(250).doesNotHaveDuplicates()));
  }

  private void run(Function<Journal, Mono<?>> work) {
    Journal journal =
        new Journal(id, founders.get(id), founders, directory, new SimpleMeterRegistry());
    Mono.when(journal.run(), work.apply(journal).then(journal.raft.stop())).block();
  }
}
