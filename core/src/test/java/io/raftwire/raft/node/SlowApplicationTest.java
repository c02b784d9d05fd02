// Copyright 2026 The Raftwire Authors
// SPDX-License-Identifier: Apache-2.0
package io.raftwire.raft.node;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import com.google.protobuf.ByteString;
import io.raftwire.ClusterId;
import io.raftwire.MemberId;
import io.raftwire.PeerUrls;
import io.raftwire.testing.MemoryNetwork;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.HashMap;
import java.util.Map;
import java.util.concurrent.CountDownLatch;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** An application that is slower than the others' must not have its log grow without end. */
class SlowApplicationTest {

  private static final Duration SOON = Duration.ofSeconds(30);
  private static final int LOG_BYTES = 10_000;
  private static final ByteString LARGE = ByteString.copyFrom(new byte[100_000]);
  private static final MemberId SLOW = MemberId.of(3);

  @TempDir Path directory;

  private final MemoryNetwork network = new MemoryNetwork();
  private final Map<MemberId, RaftNode<String>> nodes = new HashMap<>();
  private final CountDownLatch goOn = new CountDownLatch(1);

  @AfterEach
  void stop() {
    goOn.countDown();
    nodes.values().forEach(node -> node.stop().block(SOON));
  }

  private RaftNode<String> start(MemberId id) throws IOException {
    RaftNodeConfig.Builder builder =
        RaftNodeConfig.in(directory.resolve(id.toString())).snapshots(0, 0);
    for (long member = 1; member <= 3; member++) {
      builder.initialMember(MemberId.of(member), PeerUrls.of("http://127.0.0.1:" + member));
    }
    if (id.equals(SLOW)) {
      builder.mayLead(false).logBytes(LOG_BYTES);
    }
    RaftNodeConfig config = builder.build();
    RaftNode<String> node =
        RaftNode.create(config, network.transport(id, ClusterId.of(1), config.snapshots()));
    nodes.put(id, node);
    node.committed().subscribe(next -> apply(id, next));
    node.start().block(SOON);
    return node;
  }

  private void apply(MemberId id, Committed<String> next) {
    if (next instanceof Committed.Command<String> command) {
      if (id.equals(SLOW)) {
        try {
          goOn.await();
        } catch (InterruptedException e) {
          Thread.currentThread().interrupt();
        }
      }
      command.done("done");
    }
  }

  private long match(RaftNode<String> leader) {
    return leader.progress().block(SOON).get(SLOW).match();
  }

  @Test
  void takesNoMoreThanItHasRoomFor() throws IOException {
    start(MemberId.of(1));
    start(MemberId.of(2));
    start(SLOW);
    await().atMost(SOON).until(() -> nodes.get(SLOW).leader().isPresent());
    RaftNode<String> leader = nodes.get(nodes.get(SLOW).leader().orElseThrow());

    long last = 0;
    for (int i = 0; i < 50; i++) {
      last = leader.propose(LARGE).block(SOON).index();
    }
    await().atMost(SOON).until(() -> match(leader) >= 5);
    assertThat(match(leader)).isLessThanOrEqualTo(30);

    goOn.countDown();
    long all = last;
    await().atMost(SOON).until(() -> match(leader) == all);
    await().atMost(SOON).until(() -> nodes.get(SLOW).status().appliedIndex() == all);
  }
}
