// Copyright 2026 The Raftwire Authors
// SPDX-License-Identifier: Apache-2.0
package io.raftwire.http.integration;

import static com.tngtech.archunit.base.DescribedPredicate.not;
import static com.tngtech.archunit.core.domain.JavaCall.Predicates.target;
import static com.tngtech.archunit.core.domain.JavaClass.Predicates.assignableTo;
import static com.tngtech.archunit.core.domain.JavaClass.Predicates.resideInAPackage;
import static com.tngtech.archunit.core.domain.JavaClass.Predicates.resideInAnyPackage;
import static com.tngtech.archunit.core.domain.properties.HasName.Predicates.nameMatching;
import static com.tngtech.archunit.core.domain.properties.HasOwner.Predicates.With.owner;
import static com.tngtech.archunit.lang.syntax.ArchRuleDefinition.noClasses;
import static org.assertj.core.api.Assertions.assertThat;

import com.tngtech.archunit.core.domain.JavaClass;
import com.tngtech.archunit.core.domain.JavaClasses;
import com.tngtech.archunit.core.domain.JavaMethodCall;
import com.tngtech.archunit.core.importer.ClassFileImporter;
import com.tngtech.archunit.core.importer.ImportOption;
import com.tngtech.archunit.library.dependencies.SliceAssignment;
import com.tngtech.archunit.library.dependencies.SliceIdentifier;
import com.tngtech.archunit.library.dependencies.SlicesRuleDefinition;
import io.netty.channel.Channel;
import io.netty.channel.ChannelHandler;
import io.netty.channel.ChannelOutboundInvoker;
import java.net.Socket;
import java.nio.channels.SelectableChannel;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import java.util.TreeSet;
import java.util.concurrent.TimeUnit;
import java.util.stream.Collectors;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

@Timeout(value = 60, unit = TimeUnit.SECONDS)
@Tag("long")
class ArchitectureTest {

  private static final String ROOT = "io.raftwire.http";

  /** The layers from the bottom up: each package depends only on packages of lower layers. */
  private static final List<Set<String>> LAYERS =
      List.of(
          Set.of("tls.internal"),
          Set.of("tls"),
          Set.of("config"),
          Set.of("internal.netty", "internal.headers"),
          Set.of("internal.dial", "internal.codec", "internal.queue"),
          Set.of("internal.server"),
          Set.of("internal.remote", "client.internal"),
          Set.of(
              "internal.stream",
              "internal.pipeline",
              "internal.snapshot",
              "internal.probe",
              "internal.control",
              "client"),
          Set.of("internal.peer"),
          Set.of("", "multiplex.internal"),
          Set.of("multiplex"));

  private static final JavaClasses CLASSES =
      new ClassFileImporter()
          .withImportOption(ImportOption.Predefined.DO_NOT_INCLUDE_TESTS)
          .withImportOption(location -> !location.contains("-tests.jar"))
          .importPackages(ROOT);

  @Test
  void eachPackageDependsOnlyOnLowerLayers() {
    Set<String> wrong = new TreeSet<>();
    Set<String> seen = new HashSet<>();
    for (JavaClass javaClass : CLASSES) {
      String from = packageName(javaClass);
      seen.add(from);
      javaClass.getDirectDependenciesFromSelf().stream()
          .map(dependency -> dependency.getTargetClass().getBaseComponentType())
          .filter(target -> target.getPackageName().startsWith(ROOT))
          .filter(
              target ->
                  !packageName(target).equals(from) && layer(packageName(target)) >= layer(from))
          .forEach(target -> wrong.add(javaClass.getName() + " -> " + target.getName()));
    }
    assertThat(wrong).isEmpty();
    assertThat(seen).isEqualTo(LAYERS.stream().flatMap(Set::stream).collect(Collectors.toSet()));
  }

  /** A nested class counts as a part of its top-level class. */
  @Test
  void theClassesOfTheMultiplexedTransportFormNoCycle() {
    SliceAssignment topLevelClasses =
        new SliceAssignment() {
          @Override
          public SliceIdentifier getIdentifierOf(JavaClass javaClass) {
            return javaClass.getPackageName().equals(ROOT + ".multiplex.internal")
                ? SliceIdentifier.of(javaClass.getName().replaceFirst("\\$.*", ""))
                : SliceIdentifier.ignore();
          }

          @Override
          public String getDescription() {
            return "the internal classes of multiplex";
          }
        };
    SlicesRuleDefinition.slices()
        .assignedFrom(topLevelClasses)
        .should()
        .beFreeOfCycles()
        .check(CLASSES);
  }

  private static int layer(String packageName) {
    for (int layer = 0; layer < LAYERS.size(); layer++) {
      if (LAYERS.get(layer).contains(packageName)) {
        return layer;
      }
    }
    throw new AssertionError("a package without a layer: " + packageName);
  }

  /** Handlers run on their connection's event loop, and no other thread reads or writes. */
  @Test
  void noOtherThreadTouchesASocket() {
    noClasses()
        .that(not(assignableTo(ChannelHandler.class)))
        // It writes the endless body of an exchange, on the connection's event loop.
        .and()
        .doNotHaveSimpleName("FrameWriter")
        .should()
        .callMethodWhere(
            target(nameMatching("read|write|flush|writeAndFlush"))
                .and(target(owner(assignableTo(ChannelOutboundInvoker.class)))))
        .check(CLASSES);
    noClasses()
        .should()
        .callMethodWhere(
            target(nameMatching("unsafe")).and(target(owner(assignableTo(Channel.class)))))
        .check(CLASSES);
    // The JDK's trust managers have sockets in their signatures. UnixSockets creates addresses and
    // probes socket files, but transfers no data.
    noClasses()
        .that(not(resideInAPackage(ROOT + ".tls..")))
        .and()
        .doNotHaveSimpleName("UnixSockets")
        .should()
        .dependOnClassesThat(
            resideInAnyPackage(
                "io.netty.bootstrap..",
                "io.netty.channel.epoll..",
                "io.netty.channel.kqueue..",
                "io.netty.channel.nio..",
                "io.netty.channel.unix..",
                "io.netty.channel.uring.."))
        .orShould()
        .dependOnClassesThat(assignableTo(Socket.class))
        .orShould()
        .dependOnClassesThat(assignableTo(SelectableChannel.class))
        .check(CLASSES);
  }

  @Test
  void codecsDependOnlyOnBuffersAndProtobuf() {
    noClasses()
        .that(resideInAPackage(ROOT + ".internal.codec.."))
        .should()
        .dependOnClassesThat(
            resideInAnyPackage(
                "reactor..",
                "org.reactivestreams..",
                "io.netty.channel..",
                "io.netty.handler..",
                "io.netty.bootstrap..",
                "java.net.."))
        .check(CLASSES);
  }

  @Test
  void configurationDoesNotDependOnClientsOrServers() {
    noClasses()
        .that(resideInAPackage(ROOT + ".config.."))
        .should()
        .dependOnClassesThat(
            resideInAnyPackage(
                "reactor.netty.http..", "io.netty.handler.codec..", "reactor.core.."))
        .check(CLASSES);
  }

  /** An operator with a duration and without a scheduler runs on {@code Schedulers.parallel()}. */
  @Test
  void nothingRunsOnTheSharedSchedulers() {
    Set<String> wrong = new TreeSet<>();
    for (JavaClass javaClass : CLASSES) {

      for (JavaMethodCall call : javaClass.getMethodCallsFromSelf()) {
        String target = call.getTarget().getFullName();
        boolean timed =
            target.matches("reactor\\.core\\.publisher\\..*Duration.*")
                && !target.contains("Scheduler");
        if (timed || target.matches(".*\\.Schedulers\\.(parallel|boundedElastic|single)\\(\\)")) {
          wrong.add(call.getDescription());
        }
      }
    }
    assertThat(wrong).isEmpty();
  }

  @Test
  void nothingSleepsOrBlocks() {
    noClasses()
        .should()
        .callMethodWhere(
            target(nameMatching("sleep"))
                .or(
                    target(
                        nameMatching(
                            "block|blockFirst|blockLast|blockOptional|sync|syncUninterruptibly|awaitUninterruptibly|toIterable|toStream|bindNow|disposeNow|connectNow"))))
        .check(CLASSES);
    noClasses()
        .should()
        .dependOnClassesThat(resideInAPackage("java.util.logging.."))
        .check(CLASSES);
  }

  /** Returns the name of the subpackage, or "" for the root package. */
  private static String packageName(JavaClass javaClass) {
    String name = javaClass.getPackageName();
    return name.equals(ROOT) ? "" : name.substring(ROOT.length() + 1);
  }
}
