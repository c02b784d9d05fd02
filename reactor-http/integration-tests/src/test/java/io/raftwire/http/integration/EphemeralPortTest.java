// Copyright 2026 The Raftwire Authors
// SPDX-License-Identifier: Apache-2.0
package io.raftwire.http.integration;

import static io.raftwire.http.testkit.TestHost.BOUND;
import static org.assertj.core.api.Assertions.assertThat;

import io.raftwire.http.multiplex.HttpMultiplexTransport;
import io.raftwire.raft.client.Codec;
import io.raftwire.raft.host.RaftHost;
import io.raftwire.raft.node.RaftNode;
import io.raftwire.raft.node.StateMachine;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/** A host whose URL has port 0, so that it advertises another URL than the configured one. */
@Tag("long")
@Timeout(120)
class EphemeralPortTest {

  private static final String URL = "http://127.0.0.1:0";

  @TempDir Path directory;

  @Test
  void aSoleHostFoundsItsGroupAndResumesIt() {
    for (long sum : new long[] {5, 10}) {
      RaftHost<Long, Long, Sum> host =
          RaftHost.builder(group -> new Sum(), Codec.LONG, Codec.LONG)
              .directory(directory)
              .url(URL)
              .initialMembers(URL)
              .requestTimeout(BOUND)
              .transport(HttpMultiplexTransport::create)
              .build();
      try {
        RaftNode<Long, Long, Sum> node =
            host.start()
                .then(host.found())
                .then(host.createGroup(0))
                .map(created -> host.replica(0).orElseThrow())
                .blockOptional(BOUND)
                .orElseThrow();
        assertThat(node.propose(5L).block(BOUND)).isEqualTo(sum);
      } finally {
        host.stop().block(BOUND);
      }
    }
  }

  private static final class Sum implements StateMachine<Long, Long> {
    private long value;

    @Override
    public Long apply(Long command, StateMachine.Context context) {
      value += command;
      return value;
    }

    @Override
    public SnapshotWriter snapshot() {
      String text = Long.toString(value);
      return target -> Files.writeString(target, text);
    }

    @Override
    public void restore(Path snapshot) throws IOException {
      value = Long.parseLong(Files.readString(snapshot));
    }
  }
}
