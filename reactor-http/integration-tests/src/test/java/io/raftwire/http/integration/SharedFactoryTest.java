// Copyright 2026 The Raftwire Authors
// SPDX-License-Identifier: Apache-2.0
package io.raftwire.http.integration;

import static io.raftwire.http.testkit.Member.CLUSTER;
import static io.raftwire.http.testkit.Member.WAIT;
import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import com.google.protobuf.ByteString;
import io.raftwire.MemberId;
import io.raftwire.PeerChannel;
import io.raftwire.PeerRecorder;
import io.raftwire.PeerUrl;
import io.raftwire.PeerUrls;
import io.raftwire.RaftTransport;
import io.raftwire.SnapshotStore;
import io.raftwire.TransportFactory;
import io.raftwire.TransportRecorder;
import io.raftwire.http.RaftHttpTransport;
import io.raftwire.http.testkit.RawServer;
import io.raftwire.raft.client.Codec;
import io.raftwire.raft.node.RaftNode;
import io.raftwire.testkit.Ports;
import java.io.IOException;
import java.nio.file.Path;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;
import reactor.test.StepVerifier;

/** For which member the bytes of a control request count, if several members share a factory. */
@Timeout(60)
class SharedFactoryTest {

  private final Set<MemberId> charged = ConcurrentHashMap.newKeySet();
  private final TransportFactory factory =
      RaftHttpTransport.factory(config -> config.recorder(new Charges()));

  private RawServer unavailable;

  @BeforeEach
  void listen() throws IOException {
    unavailable = RawServer.start((request, reply) -> reply.send(503, "", ""));
  }

  @AfterEach
  void close() throws IOException {
    unavailable.close();
  }

  @Test
  void aNodesRequestsCountForThatNode(@TempDir Path directory) {
    // The node asks the other member again and again whether their cluster exists.
    RaftNode<?, ?, ?> node =
        RaftNode.builder(MemberId.of(1), new AbusedCluster.Length(), Codec.STRING, Codec.LONG)
            .directory(directory)
            .initialMembers("1=" + Ports.freeUrl() + ",2=" + unavailable.url())
            .transport(factory)
            .build();
    node.start().onErrorComplete().subscribe();
    await().atMost(WAIT).until(() -> !charged.isEmpty());
    RaftTransport other = createOther();
    try {
      int before = requests();
      await().atMost(WAIT).until(() -> requests() >= before + 3);

      assertThat(charged).containsExactly(MemberId.of(1));
    } finally {
      node.stop().then(other.stop()).block(WAIT);
    }
  }

  @Test
  void aRequestWithoutASenderCountsForNoMember() {
    RaftTransport other = createOther();

    StepVerifier.create(factory.request(PeerUrl.parse(unavailable.url()), ByteString.EMPTY))
        .expectErrorMatches(e -> e.getMessage().contains("status 503"))
        .verify(WAIT);
    other.stop().block(WAIT);

    assertThat(charged).isEmpty();
  }

  private int requests() {
    return unavailable.requests("/raftwire/control").size();
  }

  private RaftTransport createOther() {
    return factory.create(
        new TransportFactory.Context(
            MemberId.of(3),
            CLUSTER,
            PeerUrls.of(Ports.freeUrl()),
            SnapshotStore.refusing(),
            TransportRecorder.noop(),
            1024,
            null,
            null));
  }

  private final class Charges implements TransportRecorder {
    @Override
    public PeerRecorder peer(MemberId local, MemberId peer) {
      return new PeerRecorder() {};
    }

    @Override
    public PeerRecorder unknownPeers(MemberId local) {
      return new PeerRecorder() {
        @Override
        public void transferred(PeerChannel channel, Direction direction, long bytes) {
          charged.add(local);
        }
      };
    }
  }
}
