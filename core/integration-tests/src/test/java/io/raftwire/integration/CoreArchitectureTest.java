// Copyright 2026 The Raftwire Authors
// SPDX-License-Identifier: Apache-2.0
package io.raftwire.integration;

import static com.tngtech.archunit.base.DescribedPredicate.describe;
import static com.tngtech.archunit.base.DescribedPredicate.not;
import static com.tngtech.archunit.core.domain.JavaAccess.Predicates.target;
import static com.tngtech.archunit.core.domain.JavaClass.Predicates.ANNOTATIONS;
import static com.tngtech.archunit.core.domain.JavaClass.Predicates.assignableTo;
import static com.tngtech.archunit.core.domain.JavaClass.Predicates.belongToAnyOf;
import static com.tngtech.archunit.core.domain.JavaClass.Predicates.resideInAPackage;
import static com.tngtech.archunit.core.domain.JavaClass.Predicates.resideInAnyPackage;
import static com.tngtech.archunit.core.domain.properties.HasName.AndFullName.Predicates.fullNameMatching;
import static com.tngtech.archunit.core.domain.properties.HasName.Predicates.nameMatching;
import static com.tngtech.archunit.lang.syntax.ArchRuleDefinition.noClasses;
import static com.tngtech.archunit.library.dependencies.SlicesRuleDefinition.slices;
import static org.assertj.core.api.Assertions.assertThat;

import com.tngtech.archunit.base.DescribedPredicate;
import com.tngtech.archunit.core.domain.JavaClass;
import com.tngtech.archunit.core.domain.JavaClasses;
import com.tngtech.archunit.core.domain.JavaMethodCall;
import com.tngtech.archunit.core.importer.ClassFileImporter;
import com.tngtech.archunit.core.importer.ImportOption;
import com.tngtech.archunit.library.dependencies.SliceAssignment;
import com.tngtech.archunit.library.dependencies.SliceIdentifier;
import io.raftwire.DirectorySnapshotStore;
import io.raftwire.RaftTransport;
import io.raftwire.raft.RawNode;
import io.raftwire.raft.admin.RaftAdmin;
import io.raftwire.raft.client.RaftClient;
import io.raftwire.raft.driver.Commands;
import io.raftwire.raft.driver.RaftDriver;
import io.raftwire.raft.host.RaftHostBuilder;
import io.raftwire.raft.node.AbstractRaftBuilder;
import io.raftwire.raft.node.RaftNodeBuilder;
import io.raftwire.raft.node.internal.concurrent.Isolation;
import io.raftwire.raft.node.internal.runtime.SystemEnvironment;
import io.raftwire.raft.storage.DiskStorage;
import io.raftwire.simulation.Simulation;
import io.raftwire.testing.LogStorageContract;
import io.raftwire.testing.RaftTransportContract;
import io.raftwire.testing.TestCluster;
import java.time.Clock;
import java.time.Duration;
import java.util.ArrayDeque;
import java.util.Deque;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Random;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.concurrent.Executors;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import reactor.core.scheduler.Scheduler;
import reactor.core.scheduler.Schedulers;

@Timeout(value = 60, unit = TimeUnit.SECONDS)
@Tag("long")
class CoreArchitectureTest {

  private static final String STORAGE = "io.raftwire.raft.storage..";
  private static final String CLIENT = "io.raftwire.raft.client..";
  private static final String NODE = "io.raftwire.raft.(node|host|admin|catalog)..";
  private static final String INTERNAL = "io.raftwire.raft.(node|host|admin).internal..";
  private static final String DRIVER = "io.raftwire.raft.internal.driver";
  private static final String ADMIN = "io.raftwire.raft.admin";
  // The package-private classes with which RaftNodeBuilder assembles a node.
  private static final String SINGLE_NODE = ".*[.](SingleGroupHost|DefaultForeignNode)([$].*)?";

  private static final JavaClasses CLASSES =
      new ClassFileImporter()
          .withImportOption(ImportOption.Predefined.DO_NOT_INCLUDE_TESTS)
          .withImportOption(location -> !location.contains("-tests.jar"))
          // What protoc generates for the node is a fifth of the work. Its uses are still seen.
          .withImportOption(location -> !location.contains("/internal/proto/"))
          .importPackages("io.raftwire");

  @Test
  void importsClassesToCheck() {
    assertThat(CLASSES.contain(RaftTransport.class)).isTrue();
    assertThat(CLASSES.contain(DirectorySnapshotStore.class)).isTrue();
  }

  @Test
  void theAlgorithmUsesOnlyRaftpbOfTheOtherModules() {
    String[] algorithm = {
      "io.raftwire.raft", "io.raftwire.raft.internal.event", "io.raftwire.raft.internal.quorum"
    };
    noClasses()
        .that(resideInAnyPackage(algorithm))
        .should()
        .dependOnClassesThat(
            resideInAPackage("io.raftwire..")
                .and(not(resideInAnyPackage(algorithm)))
                .and(not(ANNOTATIONS))
                .and(not(resideInAPackage("io.raftwire.raftpb"))))
        .check(CLASSES);
  }

  /**
   * The node's API and its SPI refer to each other, and count as one package. So do the algorithm
   * and its events. {@link Simulation} creates its implementation as the builders do.
   */
  @Test
  void packagesFormNoCyclesExceptThroughTheBuilders() {
    SliceAssignment packages =
        new SliceAssignment() {
          @Override
          public SliceIdentifier getIdentifierOf(JavaClass type) {
            String name = type.getPackageName();
            return name.startsWith("io.raftwire")
                ? SliceIdentifier.of(
                    name.replace(".node.spi", ".node").replace(".raft.internal.event", ".raft"))
                : SliceIdentifier.ignore();
          }

          @Override
          public String getDescription() {
            return "packages";
          }
        };
    slices()
        .assignedFrom(packages)
        .should()
        .beFreeOfCycles()
        .ignoreDependency(
            assignableTo(AbstractRaftBuilder.class).or(belongToAnyOf(AbstractRaftBuilder.class)),
            resideInAPackage(INTERNAL))
        .ignoreDependency(belongToAnyOf(RaftDriver.class, Commands.class), resideInAPackage(DRIVER))
        .ignoreDependency(belongToAnyOf(RaftAdmin.class), resideInAPackage(INTERNAL))
        .ignoreDependency(nameMatching(SINGLE_NODE), resideInAPackage(INTERNAL))
        .ignoreDependency(belongToAnyOf(RaftClient.class), resideInAPackage(CLIENT))
        .ignoreDependency(
            belongToAnyOf(Simulation.class), resideInAPackage("io.raftwire.simulation.."))
        .check(CLASSES);
  }

  @Test
  void theSharedRulesKnowNeitherLoopAndHaveNoClock() {
    noClasses()
        .that()
        .resideInAPackage("io.raftwire.raft.internal.rules")
        .should()
        .dependOnClassesThat(
            resideInAnyPackage(
                    NODE, STORAGE, "io.raftwire.raft.driver", DRIVER, "java.time..", "reactor..")
                .or(belongToAnyOf(System.class, Thread.class)))
        .check(CLASSES);
  }

  @Test
  void theStoragePackagesDependOnEachOtherInOneDirection() {
    assertDependencies(
        "io.raftwire.raft.storage",
        Map.of(
            "", Set.of("directory", "identity", "wal"),
            "directory", Set.of("file", "identity", "snapshot", "wal"),
            "wal", Set.of("file", "identity"),
            "snapshot", Set.of("file"),
            "identity", Set.of("file"),
            "file", Set.of()));
  }

  @Test
  void theSimulationPackagesDependOnEachOtherInOneDirection() {
    assertDependencies(
        "io.raftwire.simulation",
        Map.of(
            "",
            Set.of("scenario", "model"),
            "scenario",
            Set.of("model", "check", "network", "disk", "kernel"),
            "model",
            Set.of("check", "network", "disk", "kernel"),
            "check",
            Set.of("kernel"),
            "network",
            Set.of("kernel"),
            "disk",
            Set.of("kernel"),
            "kernel",
            Set.of()));
  }

  /**
   * Checks the internal packages of a root, whose own name is "", against those that each may use.
   */
  private static void assertDependencies(String root, Map<String, Set<String>> allowed) {
    Map<String, Set<String>> found = new TreeMap<>();
    DescribedPredicate<JavaClass> inside = resideInAPackage(root + "..");
    for (JavaClass from : CLASSES.that(inside)) {
      Set<String> used = found.computeIfAbsent(below(root, from), name -> new TreeSet<>());
      from.getDirectDependenciesFromSelf().stream()
          .map(dependency -> dependency.getTargetClass().getBaseComponentType())
          .filter(to -> inside.test(to) && !to.getPackageName().equals(from.getPackageName()))
          // The root has the API, whose types all may use.
          .filter(to -> !to.getName().startsWith(Simulation.class.getName()))
          .forEach(to -> used.add(below(root, to)));
    }
    assertThat(found.keySet()).isEqualTo(allowed.keySet());
    found.forEach((name, used) -> assertThat(used).as(name).isSubsetOf(allowed.get(name)));
  }

  private static String below(String root, JavaClass type) {
    return type.getPackageName().substring(root.length()).replaceFirst("^\\.internal\\.", "");
  }

  @Test
  void onlyTheBuildersAndTheAdminApiDependOnTheImplementationOfTheNode() {
    noClasses()
        .that(
            not(
                resideInAnyPackage(INTERNAL, ADMIN)
                    .or(nameMatching(SINGLE_NODE))
                    .or(
                        belongToAnyOf(
                            AbstractRaftBuilder.class,
                            RaftNodeBuilder.class,
                            RaftHostBuilder.class))))
        .should()
        .dependOnClassesThat(resideInAPackage(INTERNAL))
        .check(CLASSES);
  }

  /** Anything else would escape the simulation. */
  @Test
  void theNodeAndStorageGetTimeThreadsAndRandomnessFromTheEnvironment() {
    noClasses()
        // Isolation only inspects a thread, or clears its interrupt flag.
        .that(
            resideInAnyPackage(NODE, STORAGE, "io.raftwire.raft.client.internal")
                .and(not(belongToAnyOf(SystemEnvironment.class, Isolation.class))))
        // It is a client, which runs outside of any node.
        .and()
        .haveNameNotMatching(ADMIN + ".internal.DefaultRaftAdmin")
        // No node uses it.
        .and()
        .doNotBelongToAnyOf(DiskStorage.class)
        // It only interrupts a running writer, which no other task of a simulation can meet.
        .and()
        .doNotHaveSimpleName("InterruptibleWriter")
        .should()
        .dependOnClassesThat(
            assignableTo(Thread.class)
                .or(assignableTo(Random.class))
                .or(belongToAnyOf(Schedulers.class, Executors.class, Clock.class)))
        .orShould()
        .accessTargetWhere(
            target(
                fullNameMatching(
                    "java\\.(lang\\.System\\.(nanoTime|currentTimeMillis)|lang\\.Math\\.random"
                        + "|time\\.\\w+\\.now|util\\.UUID\\.randomUUID)\\(.*")))
        .orShould()
        .callMethodWhere(
            describe("Reactor's default timer is used", CoreArchitectureTest::usesDefaultTimer))
        .check(CLASSES);
  }

  private static boolean usesDefaultTimer(JavaMethodCall call) {
    List<JavaClass> parameters = call.getTarget().getRawParameterTypes();
    return call.getTargetOwner().getPackageName().equals("reactor.core.publisher")
        && parameters.stream().anyMatch(type -> type.isEquivalentTo(Duration.class))
        && parameters.stream().noneMatch(type -> type.isEquivalentTo(Scheduler.class));
  }

  @Test
  void theStateMachineHasNoClockNoThreadAndNoIo() {
    Set<JavaClass> machine = new LinkedHashSet<>();
    Deque<JavaClass> found = new ArrayDeque<>(List.of(CLASSES.get(RawNode.class)));
    while (!found.isEmpty()) {
      JavaClass next = found.remove();
      if (next.getPackageName().startsWith("io.raftwire.raft") && machine.add(next)) {
        next.getDirectDependenciesFromSelf().forEach(each -> found.add(each.getTargetClass()));
      }
    }
    assertThat(machine).hasSizeGreaterThan(30);
    noClasses()
        .that(describe("belong to RawNode", machine::contains))
        .and(not(resideInAPackage("io.raftwire.raftpb")))
        .should()
        .dependOnClassesThat(
            resideInAnyPackage(
                "java.io..",
                "java.nio.file..",
                "java.time..",
                "java.util.concurrent..",
                "reactor.."))
        .orShould()
        .dependOnClassesThat(assignableTo(Thread.class).or(assignableTo(Random.class)))
        .check(CLASSES);
  }

  @Test
  void noSleepingBlockingOrJdkLogging() {
    noClasses()
        .that(not(resideInAPackage("io.raftwire.raftpb..")))
        // These run on a test's thread, where waiting is the point.
        .and(
            not(
                belongToAnyOf(
                    TestCluster.class, LogStorageContract.class, RaftTransportContract.class)))
        .should()
        .callMethodWhere(
            target(
                nameMatching("sleep|block|blockFirst|blockLast|blockOptional|toIterable|toStream")))
        .check(CLASSES);
    noClasses()
        .should()
        .dependOnClassesThat(resideInAPackage("java.util.logging.."))
        .check(CLASSES);
  }
}
