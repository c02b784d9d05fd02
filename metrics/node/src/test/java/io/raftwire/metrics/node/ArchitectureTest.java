// Copyright 2026 The Raftwire Authors
// SPDX-License-Identifier: Apache-2.0
package io.raftwire.metrics.node;

import static com.tngtech.archunit.lang.syntax.ArchRuleDefinition.noClasses;

import com.tngtech.archunit.core.importer.ImportOption.DoNotIncludeTests;
import com.tngtech.archunit.junit.AnalyzeClasses;
import com.tngtech.archunit.junit.ArchTest;
import com.tngtech.archunit.lang.ArchRule;

@AnalyzeClasses(packages = "io.raftwire.metrics", importOptions = DoNotIncludeTests.class)
class ArchitectureTest {

  /** The dashboard gets all its data from the registry and the members' reports. */
  @ArchTest
  static final ArchRule theDashboardKnowsNoRecorder =
      noClasses()
          .that()
          .resideInAPackage("io.raftwire.metrics.dashboard")
          .should()
          .dependOnClassesThat()
          .resideInAPackage("io.raftwire.metrics");

  @ArchTest
  static final ArchRule neverTouchesTheGlobalRegistry =
      noClasses()
          .should()
          .dependOnClassesThat()
          .haveFullyQualifiedName("io.micrometer.core.instrument.Metrics");
}
