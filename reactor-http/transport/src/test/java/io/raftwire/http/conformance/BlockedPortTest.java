// Copyright 2026 The Raftwire Authors
// SPDX-License-Identifier: Apache-2.0
package io.raftwire.http.conformance;

import static org.assertj.core.api.Assertions.assertThat;

import io.raftwire.LinkFailure.Reason;
import io.raftwire.PeerChannel;
import io.raftwire.PeerRecorder.Direction;
import io.raftwire.http.testkit.Await;
import io.raftwire.http.testkit.Certificates;
import io.raftwire.http.testkit.GoPeer;
import io.raftwire.http.testkit.RaftwirePeer;
import io.raftwire.http.testkit.TestMessages;
import io.raftwire.http.testkit.TestPeer;
import io.raftwire.http.testkit.TestRecorder.PeerRecords;
import io.raftwire.http.testkit.Warnings;
import io.raftwire.testkit.TcpProxy;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** A firewall drops the packets to a member's port, while the connections that it opens work. */
@Timeout(90)
class BlockedPortTest {

  private static final Duration LINK_TIMEOUT = Duration.ofSeconds(1);

  private final TcpProxy firewall = new TcpProxy();
  private final Warnings warnings = new Warnings("does not read its streams");
  private final List<TestPeer> started = new ArrayList<>();

  @AfterEach
  void stop() {
    firewall.close();
    started.forEach(TestPeer::stop);
    warnings.close();
  }

  @ParameterizedTest
  @CsvSource({"false, false", "true, true"})
  void theMemberPostsUntilThePortIsOpenAgain(boolean busy, boolean tls, @TempDir Path directory)
      throws Exception {
    Certificates authority = new Certificates(directory);
    List<RaftwirePeer> both = new ArrayList<>();
    for (int id = 1; id <= 2; id++) {
      TestPeer.Spec spec = TestPeer.Spec.of(id, directory.resolve("member-" + id));
      both.add(
          start(
              new RaftwirePeer(
                  tls ? spec.tls(authority.issue(true)) : spec,
                  config -> config.linkTimeout(LINK_TIMEOUT))));
    }
    RaftwirePeer member = both.get(0);
    RaftwirePeer peer = both.get(1);
    joinThroughFirewall(member, peer);

    firewall.stall();
    // This fills the socket's buffers and the lane.
    for (int i = 0; busy && i < 500; i++) {
      member.send(TestMessages.bulk(member.id(), peer.id(), i, 60_000));
    }
    awaitPost(member, peer);

    firewall.flow();
    Await.until("the streams are back", () -> member.connected(peer.id()));
    awaitArrival(member, peer, 2_000);
  }

  @Test
  void aPausedReaderIsNotTakenForABlockedOne() {
    RaftwirePeer member = start(new RaftwirePeer(1, config -> config.linkTimeout(LINK_TIMEOUT)));
    // Its own probes are rare, which must not matter.
    RaftwirePeer peer = start(RaftwirePeer.create(2));
    joinThroughFirewall(member, peer);
    peer.pauseReading();
    for (int i = 0; i < 500; i++) {
      member.send(TestMessages.bulk(member.id(), peer.id(), i, 60_000));
    }

    PeerRecords records = member.records(peer.id());
    long probes = records.probed.get();
    Await.until("three link timeouts have passed", () -> records.probed.get() >= probes + 4);
    assertThat(records.closedFor(PeerChannel.MESSAGE, Direction.SEND))
        .doesNotContain(Reason.BROKEN);
    assertThat(warnings.lines()).isEmpty();
  }

  @Test
  @Tag("interop")
  void aGoPeerGetsPostsFromABlockedMemberAndStreamsFromAnother(@TempDir Path directory) {
    TestPeer go = start(new GoPeer(TestPeer.Spec.of(2, directory)));
    RaftwirePeer open = start(new RaftwirePeer(3, RaftwirePeer::besideEtcd));
    open.addPeer(go.id(), go.url());
    go.addPeer(open.id(), open.url());
    Await.until("connected", () -> open.connected(go.id()));
    RaftwirePeer member = start(new RaftwirePeer(1, RaftwirePeer::besideEtcd));
    joinThroughFirewall(member, go);

    firewall.stall();
    awaitPost(member, go);
    assertThat(open.records(go.id()).closedFor(PeerChannel.MESSAGE, Direction.SEND))
        .doesNotContain(Reason.BROKEN);

    firewall.flow();
    Await.until("the streams are back", () -> member.connected(go.id()));
    awaitArrival(member, go, 2_000);
  }

  private <P extends TestPeer> P start(P peer) {
    started.add(peer);
    peer.start();
    return peer;
  }

  private void joinThroughFirewall(RaftwirePeer member, TestPeer peer) {
    firewall.target(member.port());
    member.addPeer(peer.id(), peer.url());
    String scheme = member.spec().tls() == null ? "http:" : "https:";
    peer.addPeer(member.id(), firewall.url().replace("http:", scheme));
    Await.until("connected", () -> member.connected(peer.id()) && peer.connected(member.id()));
  }

  private void awaitPost(RaftwirePeer member, TestPeer peer) {
    PeerRecords records = member.records(peer.id());
    Await.until(
        "both streams are closed",
        () ->
            records.open(PeerChannel.MESSAGE, Direction.SEND) == 0
                && records.open(PeerChannel.MSGAPP, Direction.SEND) == 0);
    awaitArrival(member, peer, 1_000);
    assertThat(warnings.lines()).hasSize(1);
  }

  private static void awaitArrival(RaftwirePeer member, TestPeer peer, long number) {
    Await.until(
        "a message arrives",
        () -> {
          member.send(TestMessages.numbered(member.id(), peer.id(), number));
          return peer.received().stream().anyMatch(message -> message.getIndex() == number);
        });
  }
}
