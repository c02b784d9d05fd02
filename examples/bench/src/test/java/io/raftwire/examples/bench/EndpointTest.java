// Copyright 2026 The Raftwire Authors
// SPDX-License-Identifier: Apache-2.0
package io.raftwire.examples.bench;

import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.raftwire.ClusterId;
import io.raftwire.MemberId;
import io.raftwire.PeerUrls;
import io.raftwire.examples.etcd.testing.Ports;
import io.raftwire.http.RaftHttpTransport;
import io.raftwire.http.config.RaftHttpConfig;
import io.raftwire.raftpb.Message;
import io.raftwire.raftpb.MessageType;
import java.nio.file.Path;
import java.util.List;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class EndpointTest {

  @TempDir private Path directory;

  @Test
  @Tag("long")
  void aLostMessageFailsTheMeasurement() throws Exception {
    String localUrl = freeUrl();
    String peerUrl = freeUrl();
    RaftHttpTransport losing =
        RaftHttpTransport.create(
            RaftHttpConfig.builder(MemberId.of(2), ClusterId.of(1))
                .listenUrls(PeerUrls.of(peerUrl))
                .build());
    Message onlyOneArrived =
        Message.newBuilder()
            .setType(MessageType.MsgAppResp)
            .setFrom(2)
            .setTo(1)
            .setTerm(1)
            .setIndex(1)
            .build();
    losing.inbound().subscribe(message -> losing.offer(onlyOneArrived));
    losing.start().block();
    losing.addPeer(MemberId.of(1), PeerUrls.of(localUrl));
    Endpoint sender = new Endpoint(directory, localUrl, peerUrl, List.of("msgapp"));

    assertThatThrownBy(sender::connect).hasMessage("timed out: 2 messages sent, 1 acknowledged");
    losing.stop().block();
  }

  private static String freeUrl() {
    return "http://127.0.0.1:" + Ports.free();
  }
}
