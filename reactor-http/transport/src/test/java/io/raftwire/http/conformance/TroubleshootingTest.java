// Copyright 2026 The Raftwire Authors
// SPDX-License-Identifier: Apache-2.0
package io.raftwire.http.conformance;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import ch.qos.logback.classic.Level;
import ch.qos.logback.classic.Logger;
import ch.qos.logback.classic.spi.ILoggingEvent;
import ch.qos.logback.core.AppenderBase;
import io.netty.buffer.Unpooled;
import io.raftwire.ClusterId;
import io.raftwire.LinkException;
import io.raftwire.MemberId;
import io.raftwire.PeerUrls;
import io.raftwire.SendOutcome;
import io.raftwire.http.RaftHttpTransport;
import io.raftwire.http.config.RaftHttpConfig;
import io.raftwire.http.testkit.Await;
import io.raftwire.http.testkit.Sample;
import io.raftwire.raftpb.Message;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CopyOnWriteArrayList;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.parallel.Isolated;
import org.slf4j.LoggerFactory;
import reactor.core.publisher.Mono;
import reactor.test.subscriber.TestSubscriber;

/** Provokes each symptom of the transport in troubleshooting.md, and finds the quoted lines. */
@Isolated
@Timeout(60)
class TroubleshootingTest {

  private static final MemberId TWO = MemberId.of(2);
  private static final Message APPEND = Sample.append(1, 2, 1, 100_000);

  private final Logger logger = (Logger) LoggerFactory.getLogger("io.raftwire");
  private final Level level = logger.getLevel();
  private final List<String> lines = new CopyOnWriteArrayList<>();
  private final AppenderBase<ILoggingEvent> appender =
      new AppenderBase<>() {
        @Override
        protected void append(ILoggingEvent event) {
          lines.add(event.getFormattedMessage());
        }
      };
  private final List<RaftHttpTransport> transports = new ArrayList<>();
  private final RaftHttpTransport one = create(1, 1);

  @BeforeEach
  void captureTheLog() {
    appender.start();
    logger.addAppender(appender);
    logger.setLevel(Level.INFO);
  }

  @AfterEach
  void stop() {
    logger.setLevel(level);
    logger.detachAppender(appender);
    transports.forEach(transport -> transport.stop().block());
  }

  @Test
  void nothingArrives() throws Exception {
    assertThat(one.offer(APPEND)).isEqualTo(SendOutcome.STOPPED);
    one.start().block();
    assertThat(one.offer(APPEND)).isEqualTo(SendOutcome.UNKNOWN_PEER);
    assertThat(lines).noneMatch(line -> line.contains("peer 2"));
    connect();

    assertThat(one.offer(APPEND)).isEqualTo(SendOutcome.QUEUED);

    assertQuotedAndLogged("inbound() has no subscriber");
  }

  @Test
  void nothingListensAtThePeersUrl() throws Exception {
    one.addPeer(TWO, PeerUrls.of("http://127.0.0.1:1"));
    one.start().block();
    assertQuotedAndLogged("peer 2 is not active yet", "Connection refused");
  }

  @Test
  void thePeerHasNotAddedThisMember() throws Exception {
    addPeer(create(2, 1));
    assertQuotedAndLogged("peer 2 is not active yet", "status 404: error sender not found");
  }

  @Test
  void theClusterIdsDiffer() throws Exception {
    addPeer(create(2, 2));
    assertQuotedAndLogged("peer 2 is inactive", "the peer's cluster is \"2\", not 1");
  }

  @Test
  void aPublisherPausesWithoutALineUntilTheReceiverHasDemand() throws Exception {
    RaftHttpTransport two = connect();
    TestSubscriber<Message> paused = TestSubscriber.builder().initialRequest(0).build();
    two.inbound().subscribe(paused);
    CompletableFuture<Void> sent = one.peer(TWO).send(Mono.just(APPEND).repeat(2000)).toFuture();

    Await.during("a silent pause", Duration.ofSeconds(2), () -> lines.isEmpty() && !sent.isDone());

    paused.cancel();
    two.inbound().subscribe();
    sent.join();
  }

  @Test
  void aLaneFills() throws Exception {
    connect();
    while (one.offer(APPEND).queued()) {
      Thread.onSpinWait();
    }
    assertQuotedAndLogged("dropped 1 message(s) for peer 2");
  }

  @Test
  void theReceiverHasNoSnapshotStore() throws Exception {
    connect().inbound().subscribe();
    Mono<Void> transfer =
        one.sendSnapshot(Sample.snapshot(1, 2, 1), Mono.just(Unpooled.wrappedBuffer(new byte[9])));
    assertThatThrownBy(transfer::block).isInstanceOf(LinkException.class);
    assertQuotedAndLogged(
        "snapshot from 1 refused", "no snapshot store is configured on this member");
  }

  private void assertQuotedAndLogged(String... fragments) throws IOException {
    List<String> parts = List.of(fragments);
    assertThat(Files.readString(Path.of("../../core/docs/troubleshooting.md")))
        .contains(parts.stream().map(part -> "`" + part + "`").toList());
    Await.until(
        "a line with " + parts,
        () -> lines.stream().anyMatch(line -> parts.stream().allMatch(line::contains)));
  }

  /** Connects member 1 to a new member 2, and forgets what was logged so far. */
  private RaftHttpTransport connect() {
    RaftHttpTransport two = create(2, 1);
    Mono.when(one.start(), two.start()).block();
    two.addPeer(one.id(), one.advertisedUrls().orElseThrow());
    addPeer(two);
    Await.until(
        "both ends of all four streams are open",
        () -> count("opened") == 8 && count("became active") == 2);
    lines.clear();
    return two;
  }

  private long count(String fragment) {
    return lines.stream().filter(line -> line.contains(fragment)).count();
  }

  private void addPeer(RaftHttpTransport two) {
    Mono.when(one.start(), two.start()).block();
    one.addPeer(TWO, two.advertisedUrls().orElseThrow());
  }

  private RaftHttpTransport create(int id, int cluster) {
    RaftHttpTransport transport =
        RaftHttpTransport.create(
            RaftHttpConfig.builder(MemberId.of(id), ClusterId.of(cluster))
                .listenUrls(PeerUrls.of("http://127.0.0.1:0"))
                .drainTimeout(Duration.ZERO)
                .build());
    transports.add(transport);
    return transport;
  }
}
