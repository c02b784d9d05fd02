// Copyright 2026 The Raftwire Authors
// SPDX-License-Identifier: Apache-2.0
package io.raftwire.simulation;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.raftwire.raft.client.Codec;
import io.raftwire.raft.client.CommandRejectedException;
import io.raftwire.raft.node.DurableStateMachine;
import io.raftwire.raft.node.StateMachine;
import io.raftwire.simulation.internal.kernel.Probe;
import java.io.File;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.Supplier;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

class SimulationTest {

  @Test
  void theNodePassesSomeSeeds() {
    Simulation.builtIn().run(1, 2).assertNoViolations();
  }

  @Test
  @Tag("long")
  void theNodePassesManySeeds() {
    Simulation.builtIn().withThreads(2).run(3, 48).assertNoViolations();
  }

  @Test
  @Tag("long")
  @Tag("extended")
  void theNodePassesAThousandSeedsWhichReachEveryRareState() {
    Simulation.Report report = Simulation.builtIn().withThreads(2).run(1001, 1000);

    report.assertNoViolations();
    assertThat(report.counters()).allSatisfy((name, count) -> assertThat(count).isPositive());
  }

  @Test
  void aThousandRunsFailIfTheyMissAProbe() {
    Map<String, Long> probes = Map.of("REACHED", 1L, "MISSED", 0L);

    new Simulation.Report(999, List.of(), 0, Map.of(), probes).assertNoViolations();
    assertThatThrownBy(
            new Simulation.Report(1000, List.of(), 0, Map.of(), probes)::assertNoViolations)
        .hasMessage("1000 runs never reached the probes [MISSED]");
  }

  @Test
  void eachProbeOfTheNodeIsExpectedOfSomeRun() throws IOException {
    Pattern call = Pattern.compile("probe(?:\\.accept)?\\(\\s*\"(\\w+)\"");
    List<Probe> marked = new ArrayList<>();
    try (Stream<Path> node = Files.walk(Path.of("../node/src/main/java"));
        Stream<Path> host = Files.walk(Path.of("../host/src/main/java"))) {
      for (Path file : Stream.concat(node, host).filter(Files::isRegularFile).toList()) {
        call.matcher(Files.readString(file))
            .results()
            .forEach(found -> marked.add(Probe.valueOf(found.group(1))));
      }
    }

    assertThat(marked)
        .containsExactlyInAnyOrderElementsOf(
            Stream.of(Probe.Run.values())
                .flatMap(run -> run.probes().stream())
                .distinct()
                .toList());
  }

  @Test
  @Tag("long")
  void aSeedAlwaysGivesTheSameRun() {
    List<String> first = new ArrayList<>();
    List<String> second = new ArrayList<>();
    Simulation.Report report = Simulation.builtIn().withTrace(first::add).run(100, 3);
    Simulation.builtIn().withTrace(second::add).run(100, 3);

    assertThat(first).isNotEmpty().isEqualTo(second);
    assertThat(Simulation.builtIn().withThreads(2).run(100, 3)).isEqualTo(report);
    assertThat(Simulation.builtIn().run(101, 3).digest()).isNotEqualTo(report.digest());
  }

  @Test
  void aCorrectStateMachinePasses() {
    simulation(Sum::new).run(1, 5).assertNoViolations();
  }

  @Test
  @Tag("long")
  void aDurableStateMachineGetsRealFilesWhichAreDeleted() {
    List<DurableSum> stores = new ArrayList<>();
    Supplier<Sum> supplier =
        () -> {
          stores.add(new DurableSum());
          return stores.get(stores.size() - 1);
        };

    simulation(supplier).run(1, 8).assertNoViolations();

    assertThat(stores).anyMatch(store -> store.recovered);
    assertThat(stores).noneMatch(store -> store.open || store.file.exists());
  }

  @Test
  void aNonDeterministicApplyIsCaught() {
    AtomicLong clock = new AtomicLong();
    Supplier<Sum> supplier =
        () ->
            new Sum() {
              @Override
              public Long apply(Long amount, Context context) {
                return super.apply(amount + clock.incrementAndGet(), context);
              }
            };

    assertThatThrownBy(simulation(supplier).run(1, 5)::assertNoViolations)
        .isInstanceOf(AssertionError.class)
        .hasMessageContaining("apply is not deterministic")
        .hasMessageMatching("(?s).*seed (\\d+): .*Replay it with .*run\\(\\1L, 1\\)");
  }

  @Test
  void anIncompleteSnapshotIsCaught() {
    Supplier<Sum> supplier =
        () ->
            new Sum() {
              @Override
              public void restore(Path snapshot) throws IOException {
                super.restore(snapshot);
                index = 0;
              }
            };

    assertThat(simulation(supplier).run(1, 10).violations())
        .isNotEmpty()
        .allMatch(violation -> violation.message().contains("the snapshot is incomplete"));
  }

  @Test
  @Tag("long")
  void anUpgradeMustChangeItsRulesWithAVersion() {
    assertThat(simulation(Sum::new).withUpgrade(() -> new SumWithFee(0)).run(1, 4).violations())
        .anyMatch(
            violation -> violation.message().contains("changes a rule without a rulesVersion"));

    simulation(Sum::new).withUpgrade(() -> new SumWithFee(1)).run(1, 8).assertNoViolations();
  }

  /** Charges a fee from a version of the rules on. */
  private static final class SumWithFee extends Sum {
    private final int since;

    SumWithFee(int since) {
      this.since = since;
    }

    @Override
    public int rulesVersion() {
      return since;
    }

    @Override
    public Long apply(Long amount, Context context) {
      return super.apply(context.rulesVersion() >= since ? amount - 1 : amount, context);
    }
  }

  @Test
  void aMissingSettingIsNamed() {
    assertThatThrownBy(() -> Simulation.of(Sum::new, Codec.LONG, Codec.LONG).run(1, 1))
        .hasMessage("commands: not set (expected: a function)");
  }

  private static Simulation<Long, Long, Sum> simulation(Supplier<Sum> stateMachines) {
    return Simulation.of(stateMachines, Codec.LONG, Codec.LONG)
        .withCommands(random -> random.nextLong(-100, 100))
        .withState(sum -> List.of(sum.index, sum.value));
  }

  /** Uses {@link Path#toFile}, which only the default file system supports. */
  private static class Sum implements StateMachine<Long, Long> {
    long index;
    long value;

    @Override
    public Long apply(Long amount, Context context) {
      if (value + amount < 0) {
        throw new CommandRejectedException("insufficient funds");
      }
      index = context.position();
      value += amount;
      return value;
    }

    @Override
    public SnapshotWriter snapshot() {
      String text = index + " " + value;
      return target -> Files.writeString(target.toFile().toPath(), text);
    }

    @Override
    public void restore(Path snapshot) throws IOException {
      String[] fields = Files.readString(snapshot.toFile().toPath()).split(" ", -1);
      index = Long.parseLong(fields[0]);
      value = Long.parseLong(fields[1]);
    }
  }

  private static final class DurableSum extends Sum implements DurableStateMachine<Long, Long> {
    File file = new File("not opened");
    boolean open;
    boolean recovered;

    @Override
    public long open(Path directory) throws IOException {
      file = new File(directory.toFile(), "store");
      open = true;
      recovered = file.exists();
      if (recovered) {
        restore(file.toPath());
      }
      return index;
    }

    @Override
    public void sync() throws Exception {
      snapshot().write(file.toPath());
    }

    @Override
    public void close() {
      open = false;
    }
  }
}
