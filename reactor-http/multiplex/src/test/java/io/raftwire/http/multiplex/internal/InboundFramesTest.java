// Copyright 2026 The Raftwire Authors
// SPDX-License-Identifier: Apache-2.0
package io.raftwire.http.multiplex.internal;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatIllegalStateException;

import io.raftwire.ClusterId;
import io.raftwire.MemberId;
import io.raftwire.http.config.RaftHttpConfig;
import io.raftwire.multiplex.GroupMessage;
import io.raftwire.multiplex.MultiplexTransport.Frame;
import io.raftwire.raftpb.Message;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.Test;
import reactor.test.StepVerifier;

/**
 * The bounds on the frames that wait for demand, which would take hundreds of connections to reach.
 */
class InboundFramesTest {

  private static final long MIB = 1 << 20;
  private static final Frame FRAME =
      new Frame(MemberId.of(2), List.of(new GroupMessage(1, 1, Message.getDefaultInstance())));

  private final InboundFrames inbound =
      new InboundFrames(
          RaftHttpConfig.builder(MemberId.of(1), ClusterId.of(1)).maxMessageBytes(MIB).build());

  @Test
  void unknownHostsShareALimitThatDoesNotConcernAddedOnes() {
    for (int host = 0; host < 18; host++) {
      inbound.new Backlog().add(FRAME, MIB, false);
    }
    InboundFrames.Backlog late = inbound.new Backlog();

    assertThatIllegalStateException().isThrownBy(() -> late.add(FRAME, 1, false));
    inbound.new Backlog().add(FRAME, MIB, true);

    StepVerifier.create(inbound.frames().take(19)).expectNextCount(19).verifyComplete();
    late.add(FRAME, MIB, false);
    assertThat(late.isFull()).isTrue();
  }

  @Test
  void aBacklogThatIsNoLongerFullResumesItsStream() {
    InboundFrames.Backlog backlog = inbound.new Backlog();
    List<Boolean> fullWhenResumed = new ArrayList<>();
    backlog.onCapacity(() -> fullWhenResumed.add(backlog.isFull()));
    for (int i = 0; i < 2; i++) {
      backlog.add(FRAME, MIB, true);
    }

    StepVerifier.create(inbound.frames(), 2)
        .expectNextCount(2)
        .then(inbound::complete)
        .verifyComplete();

    assertThat(fullWhenResumed).containsExactly(false);
  }
}
