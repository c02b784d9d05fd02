// Copyright 2026 The Raftwire Authors
// SPDX-License-Identifier: Apache-2.0
package io.raftwire.raft.node.internal.runtime;

import static org.assertj.core.api.Assertions.assertThat;

import com.google.protobuf.ByteString;
import io.raftwire.MemberId;
import io.raftwire.PeerUrl;
import io.raftwire.raft.node.NodeStatus;
import io.raftwire.raft.node.internal.LoggedLines;
import io.raftwire.raft.node.internal.proto.MemberReport;
import io.raftwire.raft.node.internal.proto.Notice;
import io.raftwire.raftpb.Message;
import java.io.IOException;
import java.time.Instant;
import java.time.InstantSource;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.stream.LongStream;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** Host 1 with the peers 2 and 3. An election timeout has 10 ticks of 100 ms. */
class HostMonitorTest {

  private static final MemberId SELF = MemberId.of(1);
  private static final MemberId PEER = MemberId.of(2);
  private static final MemberId OTHER = MemberId.of(3);
  private static final MemberId NON_PEER = MemberId.of(9);

  @AutoClose private final LoggedLines lines = new LoggedLines(HostMonitor.class);
  private final ManualHost.Settings settings = new ManualHost.Settings();
  private final List<String> visits = new ArrayList<>();
  private ManualHost host;
  private HostMonitor monitor;
  private RunningGroups groups;
  private int checks;

  /** Starts with live peers, and with a group that sleeps on the second worker. */
  @BeforeEach
  void start() throws IOException {
    host = new ManualHost(settings);
    monitor = host.monitor;
    groups = host.groups;
    monitor.setPlace("here", 4);
    monitor.start(host.transport);
    Ticker.Target sleeper =
        new Ticker.Target() {
          @Override
          public void tick() {}

          @Override
          public void check(boolean sweep) {
            checks += sweep ? 0 : 1;
          }
        };
    host.workers.get(1).ticker.add(sleeper);
    host.workers.get(1).ticker.suspend(sleeper);
    host.report(2, "");
    host.report(3, "");
    host.tick(1);
    host.sent.clear();
    lines.take();
    checks = 0;
  }

  // ---- the own report

  @Test
  void eachPeerGetsAReportAtEachTickUntilTheMonitorStops() {
    host.replica.wallMillis = 77;
    host.receiveProgress = 5;
    host.tick(2);
    assertThat(monitor.isStopped()).isFalse();
    monitor.stop();
    host.report(2, "epoch: 1");
    host.tick(2);

    assertThat(monitor.isStopped()).isTrue();
    assertThat(host.sent).extracting(Message::getTo).containsExactly(2L, 3L, 2L, 3L);
    MemberReport report = PeerMessages.notice(host.sent.get(0)).getReport();
    assertThat(report.getElectionNanos()).isEqualTo(1_000_000_000);
    assertThat(report.getMaxSilenceNanos()).isEqualTo(300_000_000);
    assertThat(report.getClockMillis()).isEqualTo(77);
    assertThat(report.getReceiveProgress()).isEqualTo(5);
    assertThat(report.getPriority()).isEqualTo(4);
  }

  @Test
  void aChangeOfThisHostIsARevisionButOnlySomeConcernSleepingGroups() throws IOException {
    assertThat(monitor.own().getStarting()).isTrue();
    long revision = monitor.revision();
    groups.markStarted();
    host.tick(1);
    assertThat(monitor.own().getStarting()).isFalse();
    assertThat(monitor.revision()).isGreaterThan(revision);
    assertThat(checks).isZero();

    host.setFreeBytes(0);
    host.tick(1);
    assertThat(monitor.own().getShortOfSpace()).isTrue();
    assertThat(checks).isOne();
  }

  @ParameterizedTest(name = "{0} ticks")
  @CsvSource({"20, false, false", "21, true, false", "41, true, true"})
  void aWriteThatDoesNotCompleteStallsTheHost(int ticks, boolean stalled, boolean hung) {
    host.writer.write(() -> {}, 0, true, () -> {});
    host.tick(ticks);

    assertThat(monitor.own().getStalled()).isEqualTo(stalled);
    assertThat(monitor.own().getHung()).isEqualTo(hung);
    assertThat(lines.take()).hasSize(stalled ? 1 : 0).allMatch(line -> line.contains("log"));
  }

  @Test
  void soDoesAWorkerWhoseTickIsOverdueByAnElectionTimeout() {
    host.secondWorkerHangs = true;
    host.tick(11);
    assertThat(monitor.own().getStalled()).isFalse();
    host.tick(1);
    assertThat(monitor.own().getStalled()).isTrue();
    assertThat(lines.takeLevels()).isEqualTo("WARN");

    host.secondWorkerHangs = false;
    host.tick(3);
    assertThat(monitor.own().getStalled()).isFalse();
    assertThat(lines.takeLevels()).isEqualTo("INFO");
  }

  @Test
  void aHostHasJustResignedForTheRequestTimeout() {
    assertThat(monitor.hasJustResigned()).isFalse();
    lead(5);
    host.tick(1);
    assertThat(monitor.hasJustResigned()).isFalse();

    groups.setLeading(5, new Group(5), false);
    assertThat(monitor.hasJustResigned()).isTrue();
    host.tick(49);
    assertThat(monitor.hasJustResigned()).isTrue();
    host.tick(1);
    assertThat(monitor.hasJustResigned()).isFalse();
  }

  // ---- the peers' reports

  @ParameterizedTest(name = "{0}")
  @CsvSource(
      delimiter = '|',
      textBlock =
          """
          # the next report                           | is a revision | concerns sleepers | generation
          clock_millis: 9 receive_progress: 9         | false         | false             | same
          leaders: 9 spare_bytes: 9 busiest_group: 9  | false         | false             | same
          stopping: true                              | true          | false             | same
          short_of_space: true                        | true          | true              | same
          hung: true                                  | true          | true              | same
          silent: 9                                   | true          | true              | same
          broken: 9                                   | true          | true              | same
          verified: 9                                 | true          | true              | same
          epoch: 9                                    | true          | true              | new
          stalled: true                               | true          | true              | none
          """)
  void aReportIsComparedWithTheLast(String next, boolean revises, boolean wakes, String change) {
    long revision = monitor.revision();
    long generation = monitor.generation(2);
    host.report(2, next);
    host.tick(1);

    assertThat(monitor.revision() > revision).isEqualTo(revises);
    assertThat(checks).isEqualTo(wakes ? 1 : 0);
    long now = monitor.generation(2);
    assertThat(now == 0 ? "none" : now == generation ? "same" : "new").isEqualTo(change);
  }

  @Test
  void aReconnectAndTheEndOfAStallEachStartAGeneration() {
    List<Long> generations = new ArrayList<>(List.of(monitor.generation(2)));
    monitor.interrupted(PEER);
    host.tick(1);
    generations.add(monitor.generation(2));
    host.report(2, "stalled: true");
    host.report(2, "");
    generations.add(monitor.generation(2));

    assertThat(generations).doesNotHaveDuplicates().allMatch(generation -> generation > 0);
    assertThat(monitor.generation(1)).isZero();
  }

  @Test
  void aPeerThatHasRestartedGetsAReportAtOnce() {
    host.report(2, "epoch: 9");
    host.report(2, "epoch: 9");

    assertThat(host.sent).extracting(Message::getTo).containsExactly(2L);
    assertThat(lines.takeLevels()).isEqualTo("INFO");
  }

  @ParameterizedTest(name = "{0}")
  @CsvSource({"max_silence_nanos: 300000000, 10", "max_silence_nanos: 3000000000, 30"})
  void aPeerIsSilentAfterTheElectionTimeoutOrItsOwnLongerLimit(String report, int ticks) {
    host.report(2, report + " zone: 'there'");
    host.stopReports(2);
    host.tick(ticks);
    assertThat(monitor.liveHosts()).containsOnlyKeys(PEER, OTHER);

    host.tick(1);
    assertThat(monitor.liveHosts()).containsOnlyKeys(OTHER);
    assertThat(monitor.own().getSilentList()).containsExactly(2L);
    assertThat(monitor.report(PEER)).isNull();
    assertThat(monitor.generation(2)).isZero();
    assertThat(monitor.clockMillis(PEER)).isEmpty();
    assertThat(monitor.zone(PEER)).isEqualTo("there");
    host.tick(5);
    assertThat(lines.takeLevels()).isEqualTo("WARN");
  }

  /** Without a report of its own, host 2 is silent here. */
  @ParameterizedTest(name = "2: {0}, 3: {1}")
  @CsvSource({
    "'',         silent: 2,     false, false",
    "hung: true, '',            true,  true",
    ",           '',            false, true",
    ",           silent: 2,     true,  true",
    ",           stalled: true, true,  true"
  })
  void aPeerIsDownIfItHangsOrNoLiveHostHearsIt(
      @Nullable String own, String other, boolean down, boolean lost) {
    host.report(3, other);
    if (own == null) {
      host.stopReports(2);
    } else {
      host.report(2, own);
    }
    host.tick(11);

    assertThat(monitor.isDown(PEER)).isEqualTo(down);
    assertThat(monitor.runs(PEER, 0)).isEqualTo(!down);
    assertThat(monitor.notLost()).isEqualTo(lost ? List.of(OTHER) : List.of(PEER, OTHER));
  }

  @Test
  void aNewPeerHasAnElectionTimeoutForItsFirstReport() {
    monitor.add(NON_PEER);
    host.report(2, "silent: 9");
    host.report(3, "silent: 9");
    host.tick(10);
    assertThat(monitor.isDown(NON_PEER)).isFalse();
    assertThat(monitor.notLost()).contains(NON_PEER);
    host.tick(1);
    assertThat(monitor.isDown(NON_PEER)).isTrue();
  }

  @Test
  void anUnknownCallerIsNotLostUntilItsNextRoundIsOverdue() {
    monitor.called(NON_PEER);
    monitor.called(PEER);
    host.tick(39);
    assertThat(monitor.notLost()).containsExactlyInAnyOrder(NON_PEER, PEER, OTHER);
    host.tick(1);
    assertThat(monitor.notLost()).containsExactly(PEER, OTHER);
  }

  @Test
  void theFactsOfALocalMemberAreThoseOfThisHost() {
    MemberId local = MemberId.of(Addressing.MAX_HOST_ID + 2);
    host.replica.wallMillis = 77;
    groups.setStopped(5, true);

    assertThat(monitor.report(local)).isEqualTo(monitor.own());
    assertThat(monitor.zone(local)).isEqualTo("here");
    assertThat(monitor.clockMillis(local)).hasValue(77);
    assertThat(monitor.runs(local, 4)).isTrue();
    assertThat(monitor.runs(local, 5)).isFalse();
  }

  @Test
  void nothingIsKnownOfARemovedPeer() {
    long revision = monitor.revision();
    groups.setStopped(5, true);
    monitor.remove(PEER);

    assertThat(monitor.revision()).isGreaterThan(revision);
    assertThat(monitor.report(PEER)).isNull();
    assertThat(monitor.zone(PEER)).isEmpty();
    assertThat(monitor.clockMillis(PEER)).isEmpty();
    assertThat(monitor.stoppedGroups(PEER)).isEmpty();
    assertThat(monitor.isDown(PEER)).isTrue();
  }

  @Test
  void anOversizedReportIsIgnored() {
    host.report(2, "zone: '" + "z".repeat(8 << 10) + "'");

    assertThat(monitor.zone(PEER)).isEmpty();
  }

  @Test
  void theClientUrlsAreThoseOfTheLiveHostsThatHaveOne() {
    monitor.setClientUrl(PeerUrl.parse("http://a:1"));
    host.report(2, "client_url: 'http://b:1'");
    host.report(4, "client_url: 'http://d:1' stalled: true");

    assertThat(monitor.clientUrls())
        .isEqualTo(Map.of(SELF, PeerUrl.parse("http://a:1"), PEER, PeerUrl.parse("http://b:1")));
  }

  @ParameterizedTest(name = "given: {0}")
  @CsvSource({"false, 77, 5200", "true, 42, 5000"})
  void aPeersClockRunsOnUnlessTheApplicationGivesTheTime(boolean given, long own, long peer)
      throws IOException {
    settings.clock = given ? InstantSource.fixed(Instant.ofEpochMilli(42)) : null;
    start();
    host.replica.wallMillis = 77;
    host.report(2, "clock_millis: 5000");
    host.replica.advance(200);

    assertThat(monitor.ownClockMillis()).isEqualTo(own);
    assertThat(monitor.clockMillis(PEER)).hasValue(peer);
  }

  // ---- links

  @Test
  void onlyAPeersProbeIsReturned() {
    Notice probe = Notice.newBuilder().setProbe(ByteString.copyFromUtf8("abc")).build();
    monitor.receive(NON_PEER, probe);
    monitor.receive(PEER, probe);

    assertThat(host.sent).extracting(Message::getTo).containsExactly(2L);
    assertThat(PeerMessages.notice(host.sent.get(0)).getProbeResponse())
        .isEqualTo(probe.getProbe());
  }

  @Test
  void theFirstLossIsProbedAtOnceWithAsManyIncompressibleBytes() {
    monitor.lost(PEER, 5000);
    monitor.lost(PEER, 6000);

    assertThat(probes()).hasSize(1);
    assertThat(probes().get(0)).hasSize(5000).contains((byte) 1, (byte) 2, (byte) 3);
  }

  @Test
  void aLinkIsBrokenFromAnElectionTimeoutAfterALossUntilAProbeReturns() {
    monitor.lost(PEER, 5000);
    host.tick(10);
    assertThat(monitor.own().getBrokenList()).isEmpty();
    assertThat(monitor.own().getProbeBytes()).isEqualTo(5000);
    host.tick(1);
    assertThat(monitor.own().getBrokenList()).containsExactly(2L);
    assertThat(lines.takeLevels()).isEqualTo("WARN");

    host.tick(1);
    assertThat(host.sent)
        .anyMatch(sent -> sent.getTo() == 3 && PeerMessages.notice(sent).hasProbe());
    returnProbe(5000);
    host.tick(2);
    assertThat(monitor.own().getBrokenList()).isEmpty();
    assertThat(monitor.own().getProbeBytes()).isZero();
    assertThat(monitor.own().getVerifiedList()).isEmpty();
    assertThat(lines.take()).isEmpty();
  }

  @Test
  void aLinkIsNotBrokenWhileAppendsCrossIt() {
    monitor.lost(PEER, 0);
    for (int i = 0; i < 15; i++) {
      host.report(2, "receive_progress: " + ++host.receiveProgress);
      host.tick(1);
    }

    assertThat(monitor.own().getBrokenList()).isEmpty();
  }

  @Test
  void silenceExplainsALoss() {
    monitor.lost(PEER, 0);
    host.stopReports(2);
    host.tick(11);
    monitor.lost(PEER, 0);
    host.report(2, "");
    host.tick(11);

    assertThat(monitor.own().getBrokenList()).isEmpty();
  }

  @ParameterizedTest(name = "3: {0}")
  @CsvSource({
    "'', false",
    "silent: 9, false",
    "silent: 2, true",
    "silent: 1, true",
    "broken: 2, true"
  })
  void linksAreVerifiedWhileAPeerMissesAHostThatThisOneReaches(String report, boolean surveys) {
    host.report(3, report);
    host.tick(1);
    returnProbe(2048);
    host.tick(1);

    assertThat(probes()).hasSize(surveys ? 2 : 0);
    assertThat(monitor.own().getVerifiedList()).isEqualTo(surveys ? List.of(2L) : List.of());
  }

  @Test
  void oneProbeIsAsLargeAsThoseThatThePeerLoses() {
    host.report(2, "broken: 3 probe_bytes: 5000");
    host.tick(1);
    returnProbe(5000);
    host.tick(5);

    assertThat(probes()).extracting(ByteString::size).containsExactly(5000, 2048, 2048, 2048);
  }

  // ---- groups

  @Test
  void manyStoppedGroupsAreReportedInTurns() {
    LongStream.range(0, 40).forEach(group -> groups.setStopped(group, true));
    echo();
    assertThat(monitor.stoppedGroups(PEER)).hasSize(32);
    echo();
    assertThat(monitor.stoppedGroups(PEER)).hasSize(40);

    groups.setStopped(3, false);
    groups.setStopped(35, false);
    echo();
    assertThat(monitor.stoppedGroups(PEER)).hasSize(39).doesNotContain(3L);
    echo();
    assertThat(monitor.stoppedGroups(PEER)).isEqualTo(groups.stopped());
  }

  @Test
  void aLeaderReportsTheSizesOfItsGroupsInTurns() {
    for (long group = 0; group < 40; group++) {
      lead(group);
      groups.setSize(group, group == 1 ? ReplicaSize.UNKNOWN : new ReplicaSize(100, group));
    }
    host.tick(1);
    assertThat(monitor.own().getGroupBytesMap()).hasSize(31).containsEntry(0L, 100L);
    assertThat(monitor.own().getStoreBytesMap()).hasSize(30).containsEntry(31L, 31L);
    assertThat(monitor.groupSize(39)).isEqualTo(ReplicaSize.UNKNOWN);
    host.tick(1);
    assertThat(monitor.groupSize(39)).isEqualTo(new ReplicaSize(100, 39));

    host.report(2, "group_bytes {key: 50 value: 7} store_bytes {key: 50 value: 3}");
    assertThat(monitor.groupSize(50)).isEqualTo(new ReplicaSize(7, 3));
  }

  @Test
  void eachTickMeasuresOneStore() {
    lead(5);
    lead(6);
    host.tick(3);

    assertThat(visits).containsExactly("measure 5", "measure 6", "measure 5");
  }

  @Test
  void reusableFilesAreDeletedOnceWhenAStartedHostIsHalfFull() throws IOException {
    groups.add(5, new Group(5));
    host.setFreeBytes(40 * ManualHost.MB);
    host.tick(2);
    assertThat(visits).isEmpty();

    groups.markStarted();
    host.tick(3);
    assertThat(visits).containsExactly("delete 5");
  }

  @Test
  void aHostSendsEachPeerItsPaceForThatPeersBusiestGroup() {
    host.report(2, "busiest_group: 6");
    groups.pace().meter(5).applied(1, 900);
    groups.pace().meter(6).applied(2, 600);
    host.tick(8);
    assertThat(monitor.own().getBusiestGroup()).isZero();
    host.tick(1);
    assertThat(monitor.own().getBusiestGroup()).isEqualTo(5);
    host.tick(1);
    assertThat(monitor.own().getCommandNanosMap()).containsEntry(6L, 300L);
  }

  /** A command takes 200 ms here. */
  @ParameterizedTest(name = "{0} and {1} ms")
  @CsvSource({"100, 100, false", "0, 0, false", "100, 2, true", "2, 100, true", "2, 0, true"})
  void aHostIsSlowInComparisonWithItsFastestPeer(long second, long third, boolean slow) {
    host.report(2, "command_nanos {key: 0 value: " + second * 1_000_000 + "}");
    host.report(3, "command_nanos {key: 0 value: " + third * 1_000_000 + "}");
    for (int period = 0; period < 4; period++) {
      groups.pace().meter(0).applied(1, 200_000_000);
      host.tick(10);
    }
    assertThat(monitor.own().getSlow()).isEqualTo(slow);
    assertThat(lines.take())
        .hasSize(slow ? 1 : 0)
        .allMatch(line -> line.matches("WARN .* 200000 .* 2000 .*"));

    host.tick(110);
    assertThat(monitor.own().getSlow()).isFalse();
    assertThat(lines.takeLevels()).isEqualTo(slow ? "INFO" : "");
  }

  // ---- fixtures

  private void lead(long group) {
    groups.setLeading(group, new Group(group), true);
  }

  /** Passes this host's next report back as that of host 2. */
  private void echo() {
    host.stopReports(2);
    host.tick(1);
    monitor.receive(PEER, Notice.newBuilder().setReport(monitor.own()).build());
  }

  private List<ByteString> probes() {
    return host.sent.stream()
        .map(PeerMessages::notice)
        .filter(Notice::hasProbe)
        .map(Notice::getProbe)
        .toList();
  }

  private void returnProbe(int bytes) {
    ByteString padding = ByteString.copyFrom(new byte[bytes]);
    monitor.receive(PEER, Notice.newBuilder().setProbeResponse(padding).build());
  }

  private final class Group implements HostedGroup {
    private final long id;

    Group(long id) {
      this.id = id;
    }

    @Override
    public void publishStall() {}

    @Override
    public void recordStall() {}

    @Override
    public void wake() {}

    @Override
    public void measureStore() {
      visits.add("measure " + id);
    }

    @Override
    public void deleteReusable() {
      visits.add("delete " + id);
    }

    @Override
    public NodeStatus status() {
      throw new UnsupportedOperationException();
    }

    @Override
    public long timeMillis() {
      throw new UnsupportedOperationException();
    }

    @Override
    public void offerLeadership(MemberId to) {
      throw new UnsupportedOperationException();
    }

    @Override
    public void shrinkLog() {
      throw new UnsupportedOperationException();
    }
  }
}
