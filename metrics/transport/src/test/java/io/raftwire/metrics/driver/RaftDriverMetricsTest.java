// Copyright 2026 The Raftwire Authors
// SPDX-License-Identifier: Apache-2.0
package io.raftwire.metrics.driver;

import static org.assertj.core.api.Assertions.assertThat;

import com.google.protobuf.ByteString;
import io.micrometer.core.instrument.Clock;
import io.micrometer.core.instrument.Meter;
import io.micrometer.core.instrument.MeterRegistry;
import io.micrometer.core.instrument.Tags;
import io.micrometer.core.instrument.Timer;
import io.micrometer.core.instrument.simple.SimpleConfig;
import io.micrometer.core.instrument.simple.SimpleMeterRegistry;
import io.raftwire.MemberId;
import io.raftwire.PeerUrls;
import io.raftwire.metrics.MemberMeter;
import io.raftwire.metrics.internal.report.Reports;
import io.raftwire.raft.MemoryStorage;
import io.raftwire.raft.RaftStatus;
import io.raftwire.raft.driver.ClusterChanges;
import io.raftwire.raft.driver.DriverRecorder;
import io.raftwire.raft.driver.DriverStatus;
import io.raftwire.raft.driver.RaftDriver;
import io.raftwire.raft.driver.UpgradeRequiredException;
import io.raftwire.raftpb.Message;
import io.raftwire.raftpb.MessageType;
import java.io.IOException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.concurrent.TimeUnit;
import java.util.function.Predicate;
import java.util.function.UnaryOperator;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;
import reactor.core.publisher.Mono;
import reactor.test.scheduler.VirtualTimeScheduler;
import tools.jackson.databind.JsonNode;
import tools.jackson.databind.ObjectMapper;

/**
 * Compares the meters of three drivers with their status and with known delays, in virtual time.
 */
class RaftDriverMetricsTest {

  private static final List<MemberId> FOUNDERS = Stream.of(1, 2, 3).map(MemberId::of).toList();

  private final VirtualTimeScheduler time = VirtualTimeScheduler.create();
  private long stalledNanos;
  private final Clock clock =
      new Clock() {
        @Override
        public long wallTime() {
          return time.now(TimeUnit.MILLISECONDS);
        }

        @Override
        public long monotonicTime() {
          return time.now(TimeUnit.NANOSECONDS) + stalledNanos;
        }
      };
  private final Map<Long, Member> members = new TreeMap<>();
  private Predicate<Message> lost = message -> false;
  private Member one;
  private Member two;
  private Member three;

  @BeforeEach
  void electMemberOne() {
    one = new Member(1, recorder -> recorder);
    two = new Member(2, recorder -> recorder);
    three = new Member(3, recorder -> recorder);
    pass(100);
    one.raft.campaign().subscribe();
    pass(500);
  }

  @Test
  void publishesEachMeterWithTheDriversStatus() {
    propose(two, 10, 100);

    for (Member member : members.values()) {
      RaftStatus status = member.status();
      assertThat(member.value(MemberMeter.TERM)).isEqualTo((double) status.term());
      assertThat(member.value(MemberMeter.COMMITTED))
          .isEqualTo((double) status.commit())
          .isEqualTo(14);
      assertThat(member.value(MemberMeter.APPLIED)).isEqualTo(14);
      assertThat(member.value(MemberMeter.READY)).isOne();
      assertThat(member.value(MemberMeter.UNREADY_TIME)).isZero();
      assertThat(member.value(MemberMeter.HAS_LEADER)).isOne();
      assertThat(member.value(MemberMeter.IS_LEADER)).isEqualTo(member == one ? 1 : 0);
      assertThat(member.value(MemberMeter.LEADER_CHANGES)).isOne();
      assertThat(member.value(MemberMeter.BACKLOG)).isZero();
      assertThat(member.byPeer(MemberMeter.LEADER)).containsExactly(1.0, 0.0, 0.0);
      assertThat(member.byPeer(MemberMeter.VOTER)).containsExactly(1.0, 1.0, 1.0);
    }
    assertThat(two.byPeer(MemberMeter.LOCAL)).containsExactly(0.0, 1.0, 0.0);
    assertThat(two.byPeer(MemberMeter.LAG)).containsExactly(null, null, null);
    assertThat(two.byPeer(MemberMeter.LAST_CONTACT).get(2)).as("between followers").isNull();
    assertThat(one.registry.getMeters())
        .map(meter -> meter.getId().getName())
        .containsAll(Stream.of(MemberMeter.values()).map(MemberMeter::getName).toList());
  }

  @Test
  void aSilentMemberLagsAndItsLastContactAges() {
    isolate(3);
    propose(one, 25, 100);
    pass(4500);

    assertThat(one.byPeer(MemberMeter.LAG)).containsExactly(0.0, 0.0, 25.0);
    assertThat(one.value(MemberMeter.FOLLOWER_LAG)).isEqualTo(25);
    assertThat(one.byPeer(MemberMeter.LAST_CONTACT).get(1)).isLessThan(0.3);
    assertThat(one.byPeer(MemberMeter.LAST_CONTACT).get(2)).isBetween(4.8, 5.2);
    assertThat(three.value(MemberMeter.READY)).isZero();
    assertThat(three.value(MemberMeter.UNREADY_TIME)).isBetween(2.8, 4.2);
  }

  @Test
  void aMemberThatReconnectsCountsNoChangeOfTheLeader() {
    isolate(3);
    pass(4500);
    assertThat(three.value(MemberMeter.HAS_LEADER)).isZero();
    lost = message -> false;
    pass(1000);

    assertThat(three.value(MemberMeter.HAS_LEADER)).isOne();
    assertThat(three.value(MemberMeter.LEADER_CHANGES)).isOne();
  }

  @Test
  void aNewLeaderKnowsALagOnlyOnceThatMemberResponds() throws IOException {
    isolate(3);
    propose(one, 25, 100);
    one.raft.transferLeadership(MemberId.of(2)).subscribe();
    pass(500);
    assertThat(two.byPeer(MemberMeter.LAG)).containsExactly(0.0, 0.0, null);
    assertThat(one.byPeer(MemberMeter.LAG)).containsExactly(null, null, null);
    assertThat(one.value(MemberMeter.FOLLOWER_LAG)).isNull();

    // It rejects the first append, and receives none that would match its log.
    long last = three.storage.lastIndex();
    lost = message -> message.getType() == MessageType.MsgApp && message.getIndex() <= last;
    pass(500);

    assertThat(two.byPeer(MemberMeter.LAG)).containsExactly(0.0, 0.0, 26.0);
    assertThat(three.report().path("condition").asString()).isEqualTo("catching up");
    assertThat(one.value(MemberMeter.LEADER_CHANGES)).isEqualTo(2);
    assertThat(one.events()).startsWith("elected 1 2").endsWith("elected 2 3");
    assertThat(two.events()).startsWith("leader-found 1 2").endsWith("elected 2 3");
  }

  @Test
  void aFollowerThatReturnsWithinATermIsReadyOnceItHasCaughtUp() {
    isolate(3);
    propose(one, 25, 100);
    pass(3000);
    three.delays.put("apply", Mono.delay(Duration.ofSeconds(2), time));
    lost = message -> false;

    pass(1000);
    assertThat(three.value(MemberMeter.HAS_LEADER)).isOne();
    assertThat(three.value(MemberMeter.READY)).isZero();
    pass(8000);
    assertThat(three.value(MemberMeter.READY)).isOne();
    assertThat(three.value(MemberMeter.TERM)).isEqualTo(2);
  }

  @Test
  void theStatusExpiresWhileTheAlgorithmsThreadStandsStill() throws IOException {
    stalledNanos = TimeUnit.SECONDS.toNanos(3);

    assertThat(one.value(MemberMeter.READY)).isZero();
    assertThat(one.value(MemberMeter.UNREADY_TIME)).isEqualTo(3);
    assertThat(one.value(MemberMeter.IS_LEADER)).isZero();
    assertThat(one.byPeer(MemberMeter.LEADER)).containsExactly(0.0, 0.0, 0.0);
    assertThat(one.report().path("condition").asString()).isEqualTo("stalled");
    pass(100);
    assertThat(one.value(MemberMeter.READY)).isOne();
  }

  @Test
  void theStagesHaveTheDurationsOfTheirCalls() {
    Timer saves = one.timer("save");
    Timer applies = one.timer("apply");
    long before = saves.count();
    one.delays.put("save", Mono.delay(Duration.ofMillis(30), time));
    one.delays.put("apply", Mono.delay(Duration.ofMillis(70), time));

    propose(one, 1, 100);

    assertThat(saves.count()).isEqualTo(before + 1);
    assertThat(saves.totalTime(TimeUnit.MILLISECONDS)).isEqualTo(30);
    assertThat(applies.totalTime(TimeUnit.MILLISECONDS)).isEqualTo(70);
    assertThat(one.value(MemberMeter.STAGE_ACTIVE, "stage", "apply")).isZero();
  }

  @ParameterizedTest
  @ValueSource(strings = {"save", "apply"})
  void theMetersStayCurrentWhileAStageHangs(String stage) throws IOException {
    one.delays.put(stage, Mono.never());
    propose(one, 10, 10_000);
    assertThat(one.value(MemberMeter.BACKLOG)).isBetween(100_000.0, 103_000.0);
    pass(19_500);

    assertThat(one.value(MemberMeter.STAGE_ACTIVE, "stage", stage)).isEqualTo(20);
    assertThat(one.value(MemberMeter.APPLIED)).isEqualTo(4);
    assertThat(one.report().path("applied").asLong()).isEqualTo(4);
    assertThat(one.value(MemberMeter.COMMITTED))
        .isEqualTo((double) one.status().commit())
        .isGreaterThan(4);
    assertThat(one.value(MemberMeter.TERM))
        .isEqualTo((double) two.status().term())
        .isGreaterThan(2);
    assertThat(one.value(MemberMeter.IS_LEADER)).isZero();
    assertThat(one.value(MemberMeter.READY)).isZero();
    assertThat(one.report().path("condition").asString()).isEqualTo(stage + " stage hangs");
    assertThat(one.events()).containsOnlyOnce(stage + "-hangs  0");

    one.raft.stop().subscribe();
    pass(100);
    assertThat(one.value(MemberMeter.STAGE_ACTIVE, "stage", stage)).isZero();
  }

  @Test
  void aLeaderThatRequiresAnUpgradeIsNotReadyAndShowsNoHang() throws IOException {
    Exception cause = new IllegalArgumentException("unknown command");
    one.delays.put("apply", Mono.error(new UpgradeRequiredException("a later release", cause)));
    propose(two, 10, 100);
    pass(19_500);

    assertThat(one.value(MemberMeter.UPGRADE_REQUIRED)).isOne();
    assertThat(one.report().path("condition").asString()).isEqualTo("upgrade required");
    assertThat(one.value(MemberMeter.READY)).isZero();
    assertThat(one.value(MemberMeter.UNREADY_TIME)).isBetween(19.8, 20.2);
    assertThat(one.value(MemberMeter.IS_LEADER)).isOne();
    assertThat(one.value(MemberMeter.COMMITTED)).isEqualTo(14);
    assertThat(one.value(MemberMeter.APPLIED)).isEqualTo(4);
    assertThat(one.value(MemberMeter.STAGE_ACTIVE, "stage", "apply")).isZero();
    assertThat(one.value(MemberMeter.BACKLOG)).isNull();
    assertThat(one.events()).noneMatch(event -> event.contains("hangs"));
    assertThat(two.value(MemberMeter.UPGRADE_REQUIRED)).isZero();
    assertThat(two.value(MemberMeter.READY)).isOne();
  }

  @Test
  void aLearnerIsNotReadyWithoutItsLeaderAndLosesItsMetersWhenItIsRemoved() {
    Member four = new Member(4, recorder -> recorder);
    PeerUrls url = PeerUrls.of("http://four:2380");
    one.raft.proposeConfChange(ClusterChanges.addLearner(MemberId.of(4), url)).subscribe();
    pass(500);
    assertThat(one.value(MemberMeter.VOTER, "peer", "4")).isZero();
    assertThat(four.value(MemberMeter.READY)).isOne();

    isolate(4);
    one.raft.proposeConfChange(ClusterChanges.remove(MemberId.of(4))).subscribe();
    pass(2500);

    assertThat(four.value(MemberMeter.READY)).isZero();
    assertThat(one.registry.getMeters())
        .noneMatch(meter -> "4".equals(meter.getId().getTag("peer")));
  }

  @Test
  void aStoppedDriverIsNeitherReadyNorALeaderAndCloseRemovesItsMeters() throws IOException {
    one.raft.stop().subscribe();
    pass(3000);

    assertThat(one.value(MemberMeter.IS_LEADER)).isZero();
    assertThat(one.value(MemberMeter.HAS_LEADER)).isZero();
    assertThat(one.value(MemberMeter.UNREADY_TIME)).isEqualTo(3);
    assertThat(one.byPeer(MemberMeter.LAG)).containsExactly(null, null, null);
    assertThat(one.report().path("condition").asString()).isEqualTo("stopped");

    two.metrics.close();
    pass(500);
    assertThat(two.registry.getMeters()).isEmpty();
    assertThat(two.report().has("condition")).isFalse();
  }

  @Test
  void aRecorderThatThrowsDoesNotAffectTheDriver() {
    DriverRecorder faulty =
        new DriverRecorder() {
          @Override
          public void status(DriverStatus status) {
            throw new NoClassDefFoundError("planted");
          }

          @Override
          public void callStarted(StageName stage) {
            throw new IllegalStateException("planted");
          }

          @Override
          public void callEnded(StageName stage) {
            throw new IllegalStateException("planted");
          }
        };
    Member four = new Member(4, recorder -> faulty);
    PeerUrls url = PeerUrls.of("http://four:2380");
    one.raft.proposeConfChange(ClusterChanges.addVoter(MemberId.of(4), url)).subscribe();
    propose(one, 5, 100);

    assertThat(four.status().applied()).isEqualTo(10);
  }

  @Test
  void driversThatShareARegistryAreDistinguishedByTags() throws IOException {
    MeterRegistry shared = new SimpleMeterRegistry(SimpleConfig.DEFAULT, clock);
    RaftDriverMetrics ofFour = new RaftDriverMetrics(shared, Tags.of("cluster", "a"));
    RaftDriverMetrics ofFive = new RaftDriverMetrics(shared, Tags.of("cluster", "b"));
    Member four = new Member(4, recorder -> ofFour);
    Member five = new Member(5, recorder -> ofFive);
    PeerUrls url = PeerUrls.of("http://four:2380");
    one.raft.proposeConfChange(ClusterChanges.addVoter(four.id, url)).subscribe();
    propose(one, 5, 100);

    assertThat(five.status().applied()).isZero();
    assertThat(shared.get(MemberMeter.APPLIED.getName()).functionCounters())
        .map(counter -> counter.getId().getTag("cluster") + " " + counter.count())
        .containsExactlyInAnyOrder("a 10.0", "b 0.0");
    ofFive.close();
    assertThat(shared.getMeters()).allMatch(meter -> "a".equals(meter.getId().getTag("cluster")));
    assertThat(shared.get(MemberMeter.READY.getName()).gauge().value()).isOne();
    pass(200);
    JsonNode report = new ObjectMapper().readTree(Reports.of(shared).report(four.id));
    assertThat(report.path("conditionName").asString()).isEqualTo("READY");
    assertThat(report.path("applied").asInt()).isEqualTo(10);
  }

  private void isolate(long id) {
    lost = message -> message.getFrom() == id || message.getTo() == id;
  }

  /** Proposes commands of a size, and lets half a second pass. */
  private void propose(Member member, int count, int bytes) {
    for (int i = 0; i < count; i++) {
      member.raft.propose(ByteString.copyFrom(new byte[bytes])).subscribe();
    }
    pass(500);
  }

  private void pass(long millis) {
    time.advanceTimeBy(Duration.ofMillis(millis));
  }

  private final class Member {
    final MeterRegistry registry = new SimpleMeterRegistry(SimpleConfig.DEFAULT, clock);
    final RaftDriverMetrics metrics = new RaftDriverMetrics(registry);
    final MemoryStorage storage = new MemoryStorage();
    final Map<String, Mono<?>> delays = new TreeMap<>();
    final MemberId id;
    final RaftDriver raft;

    Member(long number, UnaryOperator<DriverRecorder> recorder) {
      id = MemberId.of(number);
      RaftDriver.Builder driver =
          RaftDriver.builder(id, storage).scheduler(time).recorder(recorder.apply(metrics));
      raft = driver.build();
      if (FOUNDERS.contains(id)) {
        raft.bootstrap(FOUNDERS).subscribe();
      }
      members.put(number, this);
      raft.messages()
          .filter(message -> !lost.test(message))
          .flatMap(message -> members.get(message.getTo()).raft.process(message).onErrorComplete())
          .subscribe();
      raft.saveWith(write -> delay("save").then(storage.save(write))).subscribe();
      raft.applyWith(work -> delay("apply").then()).subscribe();
    }

    private Mono<?> delay(String stage) {
      return delays.getOrDefault(stage, Mono.empty());
    }

    RaftStatus status() {
      return raft.status().toFuture().getNow(null);
    }

    Timer timer(String stage) {
      return registry.get(MemberMeter.STAGE_DURATION.getName()).tag("stage", stage).timer();
    }

    @Nullable Double value(MemberMeter name, String... tags) {
      Meter meter = registry.find(name.getName()).tags(tags).meter();
      return meter == null ? null : meter.measure().iterator().next().getValue();
    }

    List<@Nullable Double> byPeer(MemberMeter name) {
      return FOUNDERS.stream().map(peer -> value(name, "peer", peer.toString())).toList();
    }

    JsonNode report() throws IOException {
      return new ObjectMapper().readTree(Reports.of(registry).report(id));
    }

    List<String> events() throws IOException {
      List<String> events = new ArrayList<>();
      for (JsonNode event : report().path("events")) {
        events.add(
            "%s %s %s"
                .formatted(
                    event.get("name").asString(),
                    event.get("peer").asString(),
                    event.get("amount")));
      }
      return events;
    }
  }
}
