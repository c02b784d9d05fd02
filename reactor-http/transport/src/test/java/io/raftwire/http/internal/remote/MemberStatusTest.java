// Copyright 2026 The Raftwire Authors
// SPDX-License-Identifier: Apache-2.0
package io.raftwire.http.internal.remote;

import static org.assertj.core.api.Assertions.assertThat;

import ch.qos.logback.classic.Level;
import ch.qos.logback.classic.Logger;
import ch.qos.logback.classic.spi.ILoggingEvent;
import ch.qos.logback.core.filter.Filter;
import ch.qos.logback.core.read.ListAppender;
import ch.qos.logback.core.spi.FilterReply;
import io.raftwire.LinkFailure;
import io.raftwire.LinkFailure.Reason;
import io.raftwire.MemberId;
import io.raftwire.PeerChannel;
import io.raftwire.PeerRecorder.Direction;
import io.raftwire.TransportEvent;
import io.raftwire.http.testkit.Recording;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.atomic.AtomicLong;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.slf4j.LoggerFactory;
import reactor.test.StepVerifier;

@Timeout(30)
class MemberStatusTest {

  private static final MemberId ME = MemberId.of(1);
  private static final MemberId PEER = MemberId.of(2);

  private static LinkFailure failure(PeerChannel channel) {
    return LinkFailure.of(channel, "test", Reason.BROKEN, "broken");
  }

  private final EventBus bus = new EventBus();
  private final Recording recording = new Recording();
  private final MemberStatus status = new MemberStatus(ME, PEER, recording.peer(ME, PEER), bus);

  @Test
  void aNewOrStoppedPeerCausesOneWarningAfterAWhileAndACrashedOneAtOnce() {
    AtomicLong now = new AtomicLong();
    MemberId late = MemberId.of(0xabcde);
    MemberStatus added = new MemberStatus(ME, late, recording.peer(ME, late), bus, now::get);
    LinkFailure refused = LinkFailure.of(PeerChannel.MESSAGE, "dial", Reason.CONNECT, "refused");
    Logger logger = (Logger) LoggerFactory.getLogger(MemberStatus.class);
    ListAppender<ILoggingEvent> logged = new ListAppender<>();
    logged.addFilter(
        new Filter<>() {
          @Override
          public FilterReply decide(ILoggingEvent event) {
            return event.getLevel().equals(Level.WARN)
                    && event.getFormattedMessage().contains("abcde")
                ? FilterReply.ACCEPT
                : FilterReply.DENY;
          }
        });
    logged.start();
    logger.addAppender(logged);
    try {
      added.failed(refused);
      added.failed(refused);
      assertThat(logged.list).isEmpty();

      now.set(Duration.ofMinutes(1).toNanos());
      added.failed(refused);
      added.failed(refused);
      assertThat(logged.list).hasSize(1);

      LinkFailure closed =
          LinkFailure.of(PeerChannel.MESSAGE, "test", Reason.CLOSED_BY_PEER, "closed");
      added.streamUp(PeerChannel.MESSAGE, Direction.RECEIVE);
      added.streamUp(PeerChannel.MESSAGE, Direction.SEND);
      added.streamDown(Direction.RECEIVE, closed);
      added.streamDown(Direction.SEND, failure(PeerChannel.MESSAGE));
      added.failed(refused);
      assertThat(logged.list).hasSize(1);
      now.set(Duration.ofMinutes(2).toNanos());
      added.failed(refused);
      assertThat(logged.list).hasSize(2);

      added.streamUp(PeerChannel.MESSAGE, Direction.RECEIVE);
      added.streamUp(PeerChannel.MESSAGE, Direction.SEND);
      added.streamDown(Direction.RECEIVE, failure(PeerChannel.MESSAGE));
      added.streamDown(Direction.SEND, closed);
      assertThat(logged.list).hasSize(3);
    } finally {
      logger.detachAppender(logged);
    }
  }

  @Test
  void aPeerIsActiveWhileAnyStreamIsUp() {
    assertThat(status.active()).isFalse();
    status.streamUp(PeerChannel.MSGAPP, Direction.RECEIVE);
    status.streamUp(PeerChannel.MESSAGE, Direction.SEND);
    assertThat(status.activeSince()).isPresent();
    status.failed(failure(PeerChannel.PIPELINE));
    status.streamDown(Direction.RECEIVE, failure(PeerChannel.MSGAPP));
    assertThat(status.active()).isTrue();
    status.streamDown(Direction.SEND, failure(PeerChannel.MESSAGE));
    assertThat(status.active()).isFalse();
    status.failed(failure(PeerChannel.MESSAGE));
    status.failed(failure(PeerChannel.MSGAPP));
    status.postSucceeded(PeerChannel.PIPELINE);
    assertThat(status.active()).isTrue();
    status.failed(failure(PeerChannel.MSGAPP));
    assertThat(status.active()).as("its POSTs succeed").isTrue();
    status.failed(failure(PeerChannel.PIPELINE));
    assertThat(status.active()).isFalse();
    assertThat(recording.log())
        .containsExactly("open 2", "active 2", "inactive 2", "active 2", "inactive 2");
  }

  @Test
  void aReadTimeoutOnTheLastInboundStreamOverridesOutboundStreams() {
    LinkFailure silence = LinkFailure.of(PeerChannel.MSGAPP, "read", Reason.READ_IDLE, "nothing");
    for (PeerChannel channel : List.of(PeerChannel.MSGAPP, PeerChannel.MESSAGE)) {
      status.streamUp(channel, Direction.SEND);
      status.streamUp(channel, Direction.RECEIVE);
    }
    status.streamDown(Direction.RECEIVE, silence);
    assertThat(status.active()).as("the other inbound stream is still up").isTrue();
    status.streamDown(Direction.RECEIVE, silence);
    assertThat(status.active()).isFalse();
    status.failed(failure(PeerChannel.MSGAPP));
    assertThat(status.active()).isFalse();
    status.streamUp(PeerChannel.MESSAGE, Direction.RECEIVE);
    assertThat(status.active()).as("active again").isTrue();
    status.streamDown(Direction.RECEIVE, failure(PeerChannel.MESSAGE));
    assertThat(status.active()).as("closed is not silent, and streams to it are up").isTrue();
    assertThat(recording.log()).containsExactly("open 2", "active 2", "inactive 2", "active 2");
  }

  @Test
  void aPeerThatWasNeverActiveIsReportedInactiveOnce() {
    LinkFailure first = failure(PeerChannel.MESSAGE);
    StepVerifier.create(bus.events())
        .then(() -> status.failed(first))
        .expectNext(new TransportEvent.PeerInactive(PEER, first))
        .then(() -> status.failed(failure(PeerChannel.MSGAPP)))
        .then(() -> status.failed(failure(PeerChannel.PIPELINE)))
        .then(bus::complete)
        .verifyComplete();
  }
}
