// Copyright 2026 The Raftwire Authors
// SPDX-License-Identifier: Apache-2.0
package io.raftwire.raft.node.internal.read;

import static org.assertj.core.api.Assertions.assertThat;

import io.raftwire.raft.client.ReadConsistency;
import io.raftwire.raft.node.internal.concurrent.Request;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.List;
import java.util.Queue;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** A step is the consistency of a read, or a turn of the Raft thread, which runs one task. */
class ReadBatcherTest {

  private final Queue<Runnable> tasks = new ArrayDeque<>();
  private final List<Request<?>> reads = new ArrayList<>();
  private final List<String> started = new ArrayList<>();
  private final ReadBatcher batcher =
      new ReadBatcher(
          tasks::add,
          () -> started.add("wake"),
          (batch, consistency) ->
              started.add(consistency + " " + batch.stream().map(reads::indexOf).toList()));

  @ParameterizedTest(name = "{0}")
  @CsvSource(
      delimiter = '|',
      textBlock =
          """
          reads share a turn                | LEASE LEASE turn            | wake; LEASE [0, 1]
          a later read needs another turn   | LEASE turn LEASE turn       | LEASE [0]; LEASE [1]
          a read keeps its consistency      | STALE LEASE turn turn       | STALE [0]; LEASE [1]
          a turn closes only its own batch  | STALE LEASE turn LEASE turn | STALE [0]; wake; LEASE [1, 2]
          """)
  void batches(String name, String steps, String expected) {
    for (String step : steps.split(" ", -1)) {
      if (step.equals("turn")) {
        tasks.remove().run();
      } else {
        Request<?> read = new Request<>((result, failure) -> {}, Runnable::run, null, 0);
        reads.add(read);
        batcher.add(read, ReadConsistency.valueOf(step));
      }
    }

    assertThat(String.join("; ", started)).isEqualTo(expected);
    assertThat(tasks).isEmpty();
  }
}
