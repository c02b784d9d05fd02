// Copyright 2026 The Raftwire Authors
// SPDX-License-Identifier: Apache-2.0
package io.raftwire.metrics.dashboard;

import static org.assertj.core.api.Assertions.assertThat;

import io.micrometer.core.instrument.Counter;
import io.micrometer.core.instrument.Gauge;
import io.micrometer.core.instrument.Meter;
import io.micrometer.core.instrument.MeterRegistry;
import io.micrometer.core.instrument.MockClock;
import io.micrometer.core.instrument.composite.CompositeMeterRegistry;
import io.micrometer.core.instrument.simple.CountingMode;
import io.micrometer.core.instrument.simple.SimpleConfig;
import io.micrometer.core.instrument.simple.SimpleMeterRegistry;
import io.raftwire.MemberId;
import io.raftwire.metrics.internal.report.Reports;
import java.io.IOException;
import java.time.Duration;
import java.util.Random;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.ToDoubleFunction;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.RepeatedTest;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;
import tools.jackson.databind.JsonNode;
import tools.jackson.databind.ObjectMapper;

/** From the meters of a registry to the JSON that the page reads. */
class SampleHistoryTest {

  private static final String SENT = "raftwire.sent.wire.bytes";

  private final MockClock clock = new MockClock();
  private final SampleHistory history = new SampleHistory();
  private long millis;

  @Test
  void onlyTheShownMetersAreServedAndAnyTagSurvives() throws IOException {
    MeterRegistry registry = new SimpleMeterRegistry();
    MeterSampler sampler = new MeterSampler(registry);
    registry.counter("account.balance").increment();
    sample(sampler);
    Counter sent = registry.counter(SENT, "a\"b", "\\\n</script>é");
    sent.increment(1L << 50);
    sample(sampler);
    registry.remove(sent);
    sample(sampler);

    JsonNode json = json(SampleHistory.SAMPLES);
    assertThat(json.path("times")).hasToString("[1000,2000,3000]");
    assertThat(json.path("series")).hasSize(1);
    assertThat(json.at("/series/0/tags/a\"b").asString()).isEqualTo("\\\n</script>é");
    assertThat(json.at("/series/0/values")).hasToString("[null,1125899906842624,null]");
  }

  @Test
  void aCounterByClassIsServedFromItsFirstIncrementOn() throws IOException {
    MeterRegistry registry = new SimpleMeterRegistry();
    MeterSampler sampler = new MeterSampler(registry);
    registry.counter("raftwire.sent.bytes", "class", "vote");
    Counter appends = registry.counter("raftwire.sent.bytes", "class", "append");
    sample(sampler);
    appends.increment(5);
    sample(sampler);

    JsonNode json = json(SampleHistory.SAMPLES);
    assertThat(json.path("series")).hasSize(1);
    assertThat(json.at("/series/0/values")).hasToString("[null,5]");
  }

  /** The order of a composite's children is that of their identity hash codes. */
  @RepeatedTest(20)
  void thePageAndTheReportReadTheChildThatHasValues() throws IOException {
    MeterRegistry exportOnly =
        new SimpleMeterRegistry() {
          @Override
          protected <T> Gauge newGauge(Meter.Id id, T state, ToDoubleFunction<T> value) {
            return super.newGauge(id, state, ignored -> Double.NaN);
          }
        };
    MeterRegistry registry =
        new CompositeMeterRegistry().add(new SimpleMeterRegistry()).add(exportOnly);
    Gauge.builder("raftwire.node.term", () -> 7).register(registry);
    registry.timer("raftwire.queue.time");
    sample(new MeterSampler(registry));

    assertThat(json(1).findValuesAsString("values")).contains("7");
    assertThat(Reports.of(registry).report(MemberId.of(1))).contains("\"node.term\":7");
  }

  @Test
  void missedSamplesAreUnknown() throws IOException {
    MeterRegistry registry = new SimpleMeterRegistry();
    MeterSampler sampler = new MeterSampler(registry);
    registry.counter("raftwire.node.events", "event", "stalled").increment();
    sample(sampler);
    millis += 900;
    sample(sampler);
    millis += 2000;
    sample(sampler);

    assertThat(json(5).path("times")).hasToString("[1000,2900,3900,4900,5900]");
    assertThat(json(5).at("/series/0/values")).hasToString("[1,1,null,null,1]");
    assertThat(json(5).path("changes")).isEmpty();
  }

  @Test
  void aStepRegistryIsAddedUp() throws IOException {
    MeterRegistry registry = stepRegistry();
    MeterSampler sampler = new MeterSampler(registry);
    Counter sent = registry.counter(SENT);
    sample(sampler);
    for (int bytes : new int[] {5, 7}) {
      sent.increment(bytes);
      clock.addSeconds(60);
      sample(sampler);
      sample(sampler);
    }
    assertThat(json(5).path("stepwise").asBoolean()).isTrue();
    assertThat(json(5).at("/series/0/values")).hasToString("[0,5,5,12,12]");
  }

  @ParameterizedTest
  @ValueSource(booleans = {false, true})
  void theTotalOutlastsTheCountersOfRemovedPeers(boolean stepwise) throws IOException {
    MeterRegistry registry = stepwise ? stepRegistry() : new SimpleMeterRegistry();
    MeterSampler sampler = new MeterSampler(registry);
    Random random = new Random(7);
    long sent = 0;
    for (int second = 1; second <= 2000; second++) {
      // Some peers return soon, some after their total has joined that of all removed ones.
      if (second % 10 == 0) {
        Counter counter = registry.counter(SENT, "peer", "" + random.nextInt(30));
        counter.increment(second);
        sent += second;
        clock.addSeconds(60);
        sample(sampler);
        registry.remove(counter);
      }
      sample(sampler);
      assertThat(json(1).findValues("values").stream().mapToLong(JsonNode::asLong).sum())
          .isEqualTo(sent);
    }
    assertThat(json(1).findValuesAsString("peer")).contains("removed").hasSizeGreaterThan(1);
    assertThat(json(1).path("series")).allMatch(series -> series.path("gone").asBoolean());

    for (int i = 0; i < SampleHistory.SAMPLES; i++) {
      sample(sampler);
    }
    assertThat(json(1).findValuesAsString("peer")).containsExactly("removed");
    assertThat(json(1).at("/series/0/values").asLong()).isEqualTo(sent);
  }

  @Test
  void aCompositeIsReadThroughItsCumulativeChild() throws IOException {
    CompositeMeterRegistry registry = new CompositeMeterRegistry();
    for (int i = 0; i < 10; i++) {
      registry.add(i == 5 ? new SimpleMeterRegistry() : stepRegistry());
    }
    registry.counter(SENT).increment(5);
    registry.timer("raftwire.queue.time").record(Duration.ofMillis(250));
    sample(new MeterSampler(registry));

    assertThat(json(1).path("stepwise").asBoolean()).isFalse();
    assertThat(json(1).path("series"))
        .extracting(series -> series.path("name").asString() + "=" + series.path("values"))
        .containsOnly(SENT + "=5", "raftwire.queue.time.count=1", "raftwire.queue.time.sum=0.25");
  }

  @Test
  void samplesChangesAndSeriesAreBounded() throws IOException {
    MeterRegistry registry = new SimpleMeterRegistry();
    MeterSampler sampler = new MeterSampler(registry);
    AtomicInteger failed = new AtomicInteger();
    registry.gauge("raftwire.host.failed.groups", failed);
    Counter frequent = registry.counter("raftwire.node.events", "event", "lease_read");
    while (failed.incrementAndGet() <= 400) {
      frequent.increment();
      sample(sampler);
    }
    JsonNode json = json(SampleHistory.SAMPLES);
    assertThat(json.path("times")).hasSize(SampleHistory.SAMPLES);
    assertThat(json.path("changes"))
        .hasSize(SampleHistory.CHANGES)
        .last()
        .hasToString(
            "{\"name\":\"raftwire.host.failed.groups\",\"tags\":{},\"time\":400000,\"from\":399,\"to\":400}");
    assertThat(json(5).path("changes")).hasSize(5);

    for (int peer = 0; peer < MeterSampler.MAX_SERIES; peer++) {
      registry.counter(SENT, "peer", "" + peer);
    }
    sample(sampler);
    assertThat(json(2).path("series")).hasSize(MeterSampler.MAX_SERIES);
    assertThat(json(2).path("omitted").asInt()).isEqualTo(2);
  }

  @Test
  void readingsShareTheirSeriesWhenAMeterIsAdded() {
    MeterRegistry registry = new SimpleMeterRegistry();
    MeterSampler sampler = new MeterSampler(registry);
    registry.counter(SENT, "peer", "1").increment();
    MeterSampler.Series first = sampler.read().series().get(0);
    registry.counter(SENT, "peer", "2").increment();

    assertThat(sampler.read().series())
        .hasSize(2)
        .anySatisfy(series -> assertThat(series).isSameAs(first));
  }

  private void sample(MeterSampler sampler) {
    millis += 1000;
    history.add(millis, sampler.read());
  }

  private JsonNode json(int samples) throws IOException {
    return new ObjectMapper().readTree(history.toJson(samples, 0));
  }

  private MeterRegistry stepRegistry() {
    return new SimpleMeterRegistry(
        new SimpleConfig() {
          @Override
          public @Nullable String get(String key) {
            return null;
          }

          @Override
          public CountingMode mode() {
            return CountingMode.STEP;
          }
        },
        clock);
  }
}
