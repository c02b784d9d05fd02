// Copyright 2026 The Raftwire Authors
// SPDX-License-Identifier: Apache-2.0
package io.raftwire.examples.snippets;

import static org.assertj.core.api.Assertions.assertThat;

import io.raftwire.raft.client.Codec;
import io.raftwire.raft.node.RaftNode;
import io.raftwire.raft.node.StateMachine;
import io.raftwire.testing.TestCluster;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import reactor.core.publisher.Mono;

/** Runs the lines with which the root README shows a node. */
class ReadmeNodeTest {

  private static long readmeLines(RaftNode<Long, Long, Sum> node) {
    Mono<Long> written = node.propose(5L).retry(3); // adds 5 once, despite retries
    Mono<Long> read = node.read(Sum::value); // linearizable
    long sum = written.then(read).block();
    return sum;
  }

  @Test
  @Tag("long")
  void theLinesWorkOnEveryMember() {
    try (var cluster = new TestCluster<>(Sum::new, Codec.LONG, Codec.LONG).start(3)) {
      for (int id = 1; id <= 3; id++) {
        assertThat(readmeLines(cluster.node(id))).isEqualTo(5L * id);
      }
    }
  }

  @Test
  void theReadmeShowsTheseLines() throws IOException {
    Path file = Path.of("src/test/java/io/raftwire/examples/snippets/ReadmeNodeTest.java");
    String source = Files.readString(file);
    String lines = source.substring(source.indexOf("    Mono<"), source.indexOf("    return sum"));

    assertThat(Files.readString(Documents.ROOT.resolve("README.md")))
        .contains("```java\n" + lines.indent(-4) + "```");
  }

  private static final class Sum implements StateMachine<Long, Long> {
    private long value;

    @Override
    public Long apply(Long number, Context context) {
      return value += number;
    }

    @Override
    public SnapshotWriter snapshot() {
      String captured = Long.toString(value);
      return file -> Files.writeString(file, captured);
    }

    @Override
    public void restore(Path file) throws IOException {
      value = Long.parseLong(Files.readString(file));
    }

    long value() {
      return value;
    }
  }
}
