// Copyright 2026 The Raftwire Authors
// SPDX-License-Identifier: Apache-2.0
package io.raftwire.examples.microraft;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import com.google.protobuf.ByteString;
import io.microraft.QueryPolicy;
import io.microraft.RaftConfig;
import io.microraft.exception.IndeterminateStateException;
import io.microraft.exception.NotLeaderException;
import io.raftwire.Payloads;
import io.raftwire.PeerUrls;
import io.raftwire.raftpb.Message;
import io.raftwire.raftpb.MessageType;
import io.raftwire.testkit.Ports;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import reactor.core.publisher.Mono;
import reactor.util.retry.Retry;

@Timeout(180)
class MemberTest {

  private static final Duration BOUND = Duration.ofSeconds(60);

  private static final RaftConfig CONFIG =
      RaftConfig.newBuilder()
          .setCommitCountToTakeSnapshot(20)
          .setLeaderHeartbeatPeriodSecs(1)
          .setLeaderHeartbeatTimeoutSecs(5)
          .build();

  private final List<Member> members = new ArrayList<>();
  private long total;

  @BeforeEach
  void start() {
    List<String> urls = Stream.generate(Ports::freeUrl).limit(3).toList();
    Member.IDS.forEach(id -> members.add(Member.start(id, urls, CONFIG)));
  }

  @AfterEach
  void stopAll() {
    members.forEach(MemberTest::stop);
  }

  private static void stop(Member member) {
    Mono.fromFuture(member.node()::terminate).then(member.transport().stop()).block(BOUND);
  }

  @Test
  void aLaggingFollowerInstallsASnapshotAndAStoppedLeaderIsReplaced() {
    assertThat(add(1)).isEqualTo(1L);
    Member leader = leader();
    Member lagging = members.get((members.indexOf(leader) + 1) % 3);
    Member other = members.get((members.indexOf(leader) + 2) % 3);

    // Neither one of etcd's messages nor a malformed payload may terminate the inbound flux.
    leader
        .transport()
        .offer(
            Message.newBuilder()
                .setType(MessageType.MsgHeartbeat)
                .setTo(other.transport().id().value())
                .build());
    leader.transport().offer(Payloads.urgent(other.transport().id(), ByteString.copyFromUtf8("x")));
    List<Member> majority = List.of(leader, other);
    majority.forEach(member -> member.transport().removePeer(lagging.transport().id()));
    for (int i = 0; i < 100; i++) {
      add(1);
    }
    assertThat(sum(lagging)).isLessThan(101);
    PeerUrls urls = lagging.transport().advertisedUrls().orElseThrow();
    majority.forEach(member -> member.transport().addPeer(lagging.transport().id(), urls));
    await().atMost(BOUND).until(() -> sum(lagging) == 101);
    assertThat(lagging.node().getReport().join().getResult().getLog().getInstallSnapshotCount())
        .isPositive();

    Member stopped = leader();
    members.remove(stopped);
    stop(stopped);
    assertThat(add(10)).isEqualTo(111L);
    assertThat(leader()).isNotEqualTo(stopped);
    members.forEach(member -> await().atMost(BOUND).until(() -> sum(member) == 111));
  }

  /** Adds a number once, also if a pause of the machine causes an election. */
  private Object add(long number) {
    total += number;
    // A member that has just lost its leadership has not appended the number.
    Retry notLeader = Retry.max(10).filter(NotLeaderException.class::isInstance);
    Retry deposed = Retry.max(10).filter(IndeterminateStateException.class::isInstance);
    while (true) {
      try {
        return Member.add(members, number).retryWhen(notLeader).block(BOUND);
      } catch (IndeterminateStateException e) {
        // Once a later entry is committed, the number has been added or never will be.
        Object sum = Member.add(members, 0).retryWhen(notLeader).retryWhen(deposed).block(BOUND);
        if (!sum.equals(total - number)) {
          return sum;
        }
      }
    }
  }

  private Member leader() {
    return await()
        .atMost(BOUND)
        .until(
            () ->
                members.stream()
                    .filter(
                        m ->
                            m.node()
                                .getLocalEndpoint()
                                .equals(m.node().getTerm().getLeaderEndpoint()))
                    .findFirst(),
            Optional::isPresent)
        .orElseThrow();
  }

  private static long sum(Member member) {
    return member
        .node()
        .<Long>query(0L, QueryPolicy.EVENTUAL_CONSISTENCY, Optional.empty(), Optional.empty())
        .join()
        .getResult();
  }
}
