// Copyright 2026 The Raftwire Authors
// SPDX-License-Identifier: Apache-2.0
package io.raftwire;

import static com.tngtech.archunit.lang.syntax.ArchRuleDefinition.classes;
import static com.tngtech.archunit.lang.syntax.ArchRuleDefinition.fields;
import static com.tngtech.archunit.lang.syntax.ArchRuleDefinition.noClasses;
import static com.tngtech.archunit.library.dependencies.SlicesRuleDefinition.slices;

import com.tngtech.archunit.core.domain.JavaAccess;
import com.tngtech.archunit.core.domain.JavaClass;
import com.tngtech.archunit.core.domain.JavaClasses;
import com.tngtech.archunit.core.importer.ClassFileImporter;
import com.tngtech.archunit.core.importer.ImportOption;
import com.tngtech.archunit.library.dependencies.SliceAssignment;
import com.tngtech.archunit.library.dependencies.SliceIdentifier;
import io.raftwire.raft.node.internal.raft.RaftState;
import java.util.List;
import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

@Tag("long")
class NodeArchitectureTest {
  private static final String INTERNAL = "io.raftwire.raft.node.internal";
  private static final String HOST = "io.raftwire.raft.host..";
  private static final String ADMIN = "io.raftwire.raft.admin..";

  // As in core/README.md. Two spaces enclose the empty name, which is the package INTERNAL itself.
  private static final List<String> LAYERS =
      List.of(
          ".concurrent .config",
          ".runtime .transport",
          ".raft .time .apply .membership .interop .log .proposal .read .leadership .snapshot .startup",
          ".loop",
          ".rpc .backup  .client .single");
  private static final JavaClasses CLASSES =
      new ClassFileImporter()
          .withImportOption(ImportOption.Predefined.DO_NOT_INCLUDE_TESTS)
          .withImportOption(location -> !location.contains("/internal/proto/"))
          .importPackages(
              "io.raftwire.raft.node", "io.raftwire.raft.host", "io.raftwire.raft.admin");

  private static String[] packagesOf(List<String> layers) {
    return Stream.of(String.join(" ", layers).split(" ", -1))
        .map(INTERNAL::concat)
        .toArray(String[]::new);
  }

  @Test
  void aLayerUsesOnlyTheLayersBeforeIt() {
    classes()
        .that()
        .resideInAPackage(INTERNAL + "..")
        .should()
        .resideInAnyPackage(packagesOf(LAYERS))
        .check(CLASSES);
    for (int i = 1; i < LAYERS.size(); i++) {
      noClasses()
          .that()
          .resideInAnyPackage(packagesOf(LAYERS.subList(0, i)))
          .should()
          .dependOnClassesThat()
          .resideInAnyPackage(packagesOf(LAYERS.subList(i, i + 1)))
          .check(CLASSES);
    }
  }

  @Test
  void neitherTheNodeNorTheAdministrationKnowsTheHost() {
    noClasses()
        .that()
        .resideOutsideOfPackage(HOST)
        .should()
        .dependOnClassesThat()
        .resideInAPackage(HOST)
        .check(CLASSES);
  }

  /** The recorders only pass a list of moves on. */
  @Test
  void onlyTheAssemblyOfASingleNodeKnowsTheAdministration() {
    noClasses()
        .that()
        .resideOutsideOfPackages(HOST, ADMIN, INTERNAL + ".single")
        .and()
        .haveNameNotMatching(".*[.](HostRecorder|IsolatedRecorder)([$].*)?")
        .should()
        .dependOnClassesThat()
        .resideInAPackage(ADMIN)
        .check(CLASSES);
  }

  @Test
  void classesFormNoCycle() {
    SliceAssignment topLevel =
        new SliceAssignment() {
          @Override
          public SliceIdentifier getIdentifierOf(JavaClass type) {
            return type.getName().contains(".internal.") && !type.getName().contains(".proto.")
                ? SliceIdentifier.of(type.getName().replaceFirst("[$].*", ""))
                : SliceIdentifier.ignore();
          }

          @Override
          public String getDescription() {
            return "top-level classes";
          }
        };
    slices().assignedFrom(topLevel).should().beFreeOfCycles().check(CLASSES);
  }

  @Test
  void publicFieldsAreFinal() {
    fields()
        .that()
        .arePublic()
        .and()
        .areNotDeclaredIn(RaftState.class)
        .should()
        .beFinal()
        .check(CLASSES);
  }

  @Test
  void onlyTheCommitsChangeTheRaftState() {
    noClasses()
        .that()
        .doNotHaveSimpleName("Commits")
        .and()
        .doNotHaveSimpleName("RaftState")
        .should()
        .setFieldWhere(
            JavaAccess.Predicates.targetOwner(JavaClass.Predicates.type(RaftState.class)))
        .check(CLASSES);
  }

  @Test
  void theReplicaExposesItsFieldsOnlyToTheMailbox() {
    fields().that().areDeclaredIn(INTERNAL + ".loop.Replica").should().notBePublic().check(CLASSES);
  }

  @Test
  void noOperationIsUnsupported() {
    noClasses()
        .that()
        .resideInAPackage("..internal..")
        .should()
        .dependOnClassesThat()
        .areAssignableTo(UnsupportedOperationException.class)
        .check(CLASSES);
  }
}
