// Copyright 2026 The Raftwire Authors
// SPDX-License-Identifier: Apache-2.0
package io.raftwire.metrics;

import static com.tngtech.archunit.lang.syntax.ArchRuleDefinition.classes;
import static com.tngtech.archunit.lang.syntax.ArchRuleDefinition.noClasses;

import com.tngtech.archunit.core.importer.ImportOption.DoNotIncludeTests;
import com.tngtech.archunit.junit.AnalyzeClasses;
import com.tngtech.archunit.junit.ArchTest;
import com.tngtech.archunit.lang.ArchRule;

@AnalyzeClasses(packages = "io.raftwire.metrics", importOptions = DoNotIncludeTests.class)
class ArchitectureTest {

  /** Netty's buffers are part of core's API; the rest of Netty is not. */
  @ArchTest
  static final ArchRule dependsOnlyOnCoreAndMicrometer =
      classes()
          .that()
          .resideInAPackage("io.raftwire.metrics")
          .should()
          .onlyDependOnClassesThat()
          .resideInAnyPackage(
              "java..",
              "org.jspecify.annotations",
              "io.micrometer..",
              "io.netty.buffer",
              "reactor.core..",
              "reactor.util.context",
              "io.raftwire",
              "io.raftwire.group",
              "io.raftwire.internal..",
              "io.raftwire.raft.catalog",
              "io.raftwire.raft.client",
              "io.raftwire.raft.node.internal.runtime",
              "io.raftwire.raft.node",
              "io.raftwire.raft.node.spi",
              "io.raftwire.metrics",
              "io.raftwire.metrics.report");

  /** The dashboard gets all its data from the registry and the members' reports. */
  @ArchTest
  static final ArchRule theDashboardKnowsNeitherNodesNorRecorders =
      noClasses()
          .that()
          .resideInAPackage("io.raftwire.metrics.dashboard")
          .should()
          .dependOnClassesThat()
          .resideInAnyPackage("io.raftwire.raft..", "io.raftwire.http..", "io.raftwire.metrics");

  @ArchTest
  static final ArchRule neverTouchesTheGlobalRegistry =
      noClasses()
          .should()
          .dependOnClassesThat()
          .haveFullyQualifiedName("io.micrometer.core.instrument.Metrics");
}
