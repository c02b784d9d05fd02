// Copyright 2026 The Raftwire Authors
// SPDX-License-Identifier: Apache-2.0
package io.raftwire.integration.node;

import static org.assertj.core.api.Assertions.assertThat;

import io.raftwire.RaftwireException;
import io.raftwire.integration.testkit.ClusterFixture;
import io.raftwire.integration.testkit.Sum;
import io.raftwire.internal.file.DurableFiles;
import io.raftwire.raft.client.RequestException;
import io.raftwire.raft.node.NodeStatus;
import io.raftwire.raft.node.RaftNode;
import io.raftwire.raftpb.Entry;
import io.raftwire.raftpb.Message;
import io.raftwire.raftpb.MessageType;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** A member whose committed log differs from its leader's, although both have one cluster id. */
class NodeDivergenceTest extends ClusterFixture {

  @TempDir Path copies;

  @Test
  void aMemberStopsIfItsCommittedEntriesHaveAnotherTerm() throws IOException {
    forkLeader();
    // The additional election gives the leader's entries a higher term than those of member 2.
    read(1);
    cluster.restart(1);
    addOneByOne(1, 30);

    assertStops("has term");
  }

  @Test
  void aMemberStopsIfItsCommittedLogIsLongerThanTheLeaders() throws IOException {
    forkLeader();
    read(1);

    assertStops("commit index");
  }

  @Test
  void aReadOnAMemberWithALongerLogFails() throws IOException {
    forkLeader();
    read(1);

    get(cluster.create(2, builder -> {}).start().onErrorComplete());

    assertFails(node(2).read(Sum::value), RequestException.Reason.NOT_RUNNING);
  }

  @Test
  void oldMessagesOfTheLeaderStopNoMember() {
    startWithoutElections(1, 0);
    addOneByOne(2, 10);
    NodeStatus status = node(2).status();
    long index = status.commitIndex() - 5;
    Message.Builder old =
        Message.newBuilder().setFrom(1).setTo(2).setTerm(status.term()).setCommit(index);
    Entry.Builder entry = Entry.newBuilder().setIndex(index + 1).setTerm(status.term());

    cluster.transport(1).offer(old.setType(MessageType.MsgHeartbeat).build());
    old.setType(MessageType.MsgApp).setIndex(index).setLogTerm(status.term());
    cluster.transport(1).offer(old.clone().addEntries(entry).build());
    // A deposed leader's entries may differ from the committed ones.
    long before = status.term() - 1;
    old.setTerm(before).setLogTerm(before).addEntries(entry.setTerm(before));
    cluster.transport(1).offer(old.build());

    assertThat(add(2, 1)).isEqualTo(11);
    assertThat(read(2)).isEqualTo(11);
  }

  /**
   * Lets learner 2 commit 20 entries, and then starts the only voter from an older copy of its
   * directory. It is elected for the same term as before. Member 2 is stopped.
   */
  private void forkLeader() throws IOException {
    cluster.start(1);
    get(node(1).membership().addLearner(id(2), cluster.urls(2)));
    cluster.restart(2);
    add(2, 100);
    cluster.stop(1);
    Path copy = copies.resolve("1");
    copy(cluster.directory(1), copy);
    cluster.restart(1);
    addOneByOne(1, 20);
    assertThat(read(2)).isEqualTo(120);
    cluster.stop(2);
    cluster.stop(1);
    DurableFiles.deleteRecursively(cluster.directory(1));
    copy(copy, cluster.directory(1));
    cluster.restart(1);
  }

  private void assertStops(String proof) {
    RaftNode<Long, Long, Sum> node = cluster.create(2, builder -> {});

    assertFails(node.start().then(node.onTermination()))
        .isInstanceOf(RaftwireException.class)
        .hasMessageContainingAll("the log contradicts that of leader 1", proof);
    assertThat(cluster.stateMachine(2).value).isLessThanOrEqualTo(120);
    add(1, 1);
  }

  private static void copy(Path from, Path to) throws IOException {
    try (Stream<Path> files = Files.walk(from)) {
      for (Path file : files.toList()) {
        Files.copy(file, to.resolve(from.relativize(file)));
      }
    }
  }
}
