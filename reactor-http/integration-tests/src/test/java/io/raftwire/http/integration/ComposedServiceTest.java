// Copyright 2026 The Raftwire Authors
// SPDX-License-Identifier: Apache-2.0
package io.raftwire.http.integration;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.awaitility.Awaitility.await;

import ch.qos.logback.classic.Level;
import ch.qos.logback.classic.Logger;
import ch.qos.logback.classic.spi.ILoggingEvent;
import ch.qos.logback.core.AppenderBase;
import com.google.protobuf.ByteString;
import io.raftwire.ClusterId;
import io.raftwire.MemberId;
import io.raftwire.MemberRemovedException;
import io.raftwire.PeerUrls;
import io.raftwire.http.RaftHttpTransport;
import io.raftwire.http.config.RaftHttpConfig;
import io.raftwire.raft.driver.ClusterChanges;
import io.raftwire.raft.driver.ClusterMembers;
import io.raftwire.raft.driver.Committed;
import io.raftwire.raft.driver.RaftDriver;
import io.raftwire.raft.storage.DiskStorage;
import io.raftwire.raftpb.ConfChange;
import io.raftwire.raftpb.Message;
import io.raftwire.testkit.Ports;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.Callable;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.TimeoutException;
import java.util.function.Consumer;
import java.util.function.Predicate;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;
import org.slf4j.LoggerFactory;
import reactor.core.publisher.Flux;
import reactor.core.publisher.Mono;
import reactor.netty.DisposableServer;
import reactor.netty.http.server.HttpServer;
import reactor.util.retry.Retry;

/** Drivers with a {@link DiskStorage}, over HTTP. The state is the latest command. */
@Tag("long")
@Timeout(180)
class ComposedServiceTest {

  private static final ClusterId CLUSTER = ClusterId.of(1);

  // Every request here is idempotent, and an election on a busy machine can lose one.
  private static final Retry WHILE_LOST =
      Retry.fixedDelay(Long.MAX_VALUE, Duration.ofMillis(50))
          .filter(TimeoutException.class::isInstance);

  private final Map<MemberId, PeerUrls> founders = new HashMap<>();
  private final Map<MemberId, PeerUrls> moved = new HashMap<>();
  private final List<Member> members = new ArrayList<>();
  private final List<String> warnings = new CopyOnWriteArrayList<>();
  private final Logger logger = (Logger) LoggerFactory.getLogger("io.raftwire");
  private final AppenderBase<ILoggingEvent> appender =
      new AppenderBase<>() {
        @Override
        protected void append(ILoggingEvent event) {
          if (event.getLevel().isGreaterOrEqual(Level.WARN)) {
            warnings.add(event.getFormattedMessage());
          }
        }
      };

  @TempDir private Path directory;
  private Member one;
  private Member two;
  private Member three;

  private final class Member {
    final MemberId id;
    PeerUrls url = PeerUrls.of(Ports.freeUrl());
    Consumer<RaftHttpConfig.Builder> http = config -> config.listenUrls(url);
    Predicate<MemberId> removed = member -> false;
    int maxMessageBytes = 1 << 20;
    volatile Predicate<Message> sends = message -> true;
    DiskStorage storage;
    RaftHttpTransport transport;
    RaftDriver raft;
    CompletableFuture<Void> running = CompletableFuture.completedFuture(null);
    volatile String state = "";
    volatile Committed last;

    Member(long id) {
      this.id = MemberId.of(id);
      members.add(this);
    }

    Member start() {
      storage = DiskStorage.open(directory.resolve("" + id), id, CLUSTER).block();
      RaftHttpConfig.Builder config = RaftHttpConfig.builder(id, CLUSTER);
      http.accept(config.snapshotStore(storage.snapshotStore()).maxMessageBytes(maxMessageBytes));
      transport = RaftHttpTransport.create(config.build());
      transport.removedMembers(removed);
      RaftDriver.Builder driver =
          RaftDriver.builder(id, storage).peerUrls(moved).snapshotCatchUpEntries(0);
      raft = driver.build();
      Mono<Void> stages =
          Mono.when(
              raft.bind(transport).send(raft.messages().filter(message -> sends.test(message))),
              raft.saveWith(storage::save),
              raft.applyWith(work -> Mono.fromRunnable(() -> apply(work))));
      running =
          Flux.concatDelayError(transport.start().then(stages), transport.stop(), storage.close())
              .then()
              .toFuture();
      return this;
    }

    private void apply(Committed work) {
      if (work.snapshot().isPresent()) {
        state = work.snapshot().get().read().toStringUtf8();
      }
      work.commands().forEach(command -> state = command.getData().toStringUtf8());
      last = work;
    }

    void write(String value) {
      Mono<Boolean> applied = raft.readIndex().map(index -> state.equals(value));
      until(() -> call(raft.propose(ByteString.copyFromUtf8(value)).then(applied)));
    }

    String read() {
      return call(raft.readIndex().map(index -> state));
    }

    void change(ConfChange change, Predicate<ClusterMembers> done) {
      call(raft.proposeConfChange(change).then(raft.members().any(done)));
    }

    /** Compacts the whole log, once the members that are down no longer count as responding. */
    void snapshot(boolean inFile, String content) {
      read();
      until(() -> last.checkpoint().compactable(1 << 20).block() == last.index());
      (inFile
              ? storage.createSnapshot(last.checkpoint(), file -> Files.writeString(file, content))
              : storage.createSnapshot(last.checkpoint(), ByteString.copyFromUtf8(content)))
          .block();
    }

    void stop() {
      if (raft != null) {
        raft.stop().then(Mono.fromFuture(running).onErrorComplete()).block();
      }
    }
  }

  private static <T> T call(Mono<T> request) {
    return request.timeout(Duration.ofSeconds(3)).retryWhen(WHILE_LOST).block();
  }

  private static void until(Callable<Boolean> condition) {
    await().forever().pollInSameThread().until(condition);
  }

  private long warnings(String text) {
    return warnings.stream().filter(line -> line.contains(text)).count();
  }

  /** Leaves member 3 with its first entries, and stops it. */
  @BeforeEach
  void foundAndStopAMember() {
    appender.start();
    logger.addAppender(appender);
    one = new Member(1);
    two = new Member(2);
    three = new Member(3);
    members.forEach(member -> founders.put(member.id, member.url));
    members.forEach(Member::start);
    one.raft.found(founders).block();
    three.write("first");
    three.raft.transferLeadership().block();
    three.stop();
  }

  @AfterEach
  void stopAll() {
    members.forEach(Member::stop);
    logger.detachAppender(appender);
  }

  @Test
  void aNewMemberWithoutPeersJoinsByAFileFromBeforeItsAddition() throws IOException {
    one.write("second");
    String large = "x".repeat(3 << 20);
    one.snapshot(true, large);
    two.snapshot(true, large);
    Member four = new Member(4).start();
    one.change(ClusterChanges.addLearner(four.id, four.url), now -> !now.learners().isEmpty());

    assertThat(four.read()).isEqualTo(large);
    until(() -> four.transport.peers().size() == 3);
    try (Stream<Path> files = Files.list(directory.resolve("4/snap"))) {
      assertThat(files).hasSize(1);
    }
  }

  @Test
  void aMemberWithANewUrlCatchesUpAlsoAfterTheOthersHaveRestarted() {
    three.url = PeerUrls.of(Ports.freeUrl());
    one.change(
        ClusterChanges.update(three.id, three.url),
        now -> now.urls(three.id).get().equals(three.url));
    for (Member member : List.of(one, two)) {
      member.snapshot(false, "moved");
      member.stop();
      member.start();
    }
    assertThat(three.start().read()).isEqualTo("moved");
  }

  @Test
  void aVoterIsAddedBesideADeadOneOnlyOnceItRuns() {
    Member four = new Member(4);
    ConfChange change = ClusterChanges.addVoter(four.id, four.url);
    // After a restart, no response of the stopped member counts any more.
    for (Member member : List.of(one, two)) {
      member.stop();
      member.start();
    }
    for (Member proposer : List.of(one, two)) {
      assertThatThrownBy(() -> proposer.raft.proposeConfChange(change).block())
          .hasMessageContaining("would lose the quorum");
      until(() -> proposer.transport.findPeer(four.id).isEmpty());
    }
    one.write("second");

    four.start();
    until(
        () ->
            two.raft
                .proposeConfChange(change)
                .then(two.raft.members().any(now -> now.voters().size() == 4))
                .timeout(Duration.ofSeconds(10))
                .onErrorReturn(false)
                .block());
    four.write("third");
  }

  @Test
  void aProposalThatAnotherMemberCannotReceiveIsRefused() {
    one.stop();
    one.maxMessageBytes = 4 << 20;
    one.start().write("second");
    until(() -> one.transport.peer(two.id).maxMessageBytes() == two.maxMessageBytes);

    assertThatThrownBy(() -> one.raft.propose(ByteString.copyFrom(new byte[2 << 20])).block())
        .isInstanceOf(IllegalArgumentException.class)
        .hasMessageContaining("maxMessageBytes of the transport of member 2");
    one.write("third");
  }

  @Test
  void allMembersCanMoveWhileTheyAreDown() {
    one.snapshot(true, "first");
    for (Member member : members) {
      member.stop();
      member.url = PeerUrls.of(Ports.freeUrl());
      moved.put(member.id, member.url);
    }
    members.forEach(Member::start);
    members.forEach(member -> assertThat(member.read()).isEqualTo("first"));
  }

  @Test
  void aMemberThatWasRemovedWhileItWasDownTerminates() {
    one.change(ClusterChanges.remove(three.id), now -> now.isRemoved(three.id));
    assertThatThrownBy(three.start().running::join)
        .hasCauseInstanceOf(MemberRemovedException.class);
    assertThat(one.transport.peers()).hasSize(1);
  }

  @Test
  void theApplicationsOwnRemovedMembersStayInForce() {
    one.stop();
    one.removed = three.id::equals;
    one.start();
    assertThatThrownBy(three.start().running::join)
        .hasCauseInstanceOf(MemberRemovedException.class);
  }

  @Test
  void aMemberThatCannotRespondToItsLeaderWarns() {
    Member four = new Member(4);
    four.http = config -> {};
    DisposableServer server =
        HttpServer.create()
            .host("127.0.0.1")
            .port(four.url.urls().get(0).port())
            .route(four.start().transport.routes())
            .bindNow();
    try {
      one.change(ClusterChanges.addVoter(four.id, four.url), now -> now.voters().size() == 4);
      // Whichever member leads, member 3 cannot learn the new URL from the log.
      one.sends = message -> message.getTo() != 3;
      two.sends = one.sends;
      three.start();
      until(
          () -> {
            one.raft.transferLeadership(four.id).block();
            return warnings("3: cannot respond to member 4, whose URL is unknown") > 0;
          });
      assertThat(three.transport.peers()).hasSize(2);
    } finally {
      four.stop();
      server.disposeNow();
    }
  }

  @Test
  void aSnapshotThatExceedsItsMessageCausesFewWarningsUntilAFileReplacesIt() {
    one.write("second");
    String large = "x".repeat(2 << 20);
    one.snapshot(false, large);
    two.snapshot(false, large);
    three.start();
    until(() -> warnings("member 3 has not installed") > 0);
    assertThat(warnings("send the snapshot as a file")).isBetween(1L, 4L);

    one.write("third");
    one.snapshot(true, large);
    two.snapshot(true, large);
    assertThat(three.read()).isEqualTo(large);
  }

  @Test
  void theLargestProposalCommitsAndALargerOneIsRefused() {
    int max = (1 << 20) - 256;
    assertThatThrownBy(() -> one.write("x".repeat(max + 1)))
        .isInstanceOf(IllegalArgumentException.class);
    one.write("x".repeat(max));
    two.write("y".repeat(max));
  }
}
