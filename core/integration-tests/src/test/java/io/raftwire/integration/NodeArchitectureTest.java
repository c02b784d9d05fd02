// Copyright 2026 The Raftwire Authors
// SPDX-License-Identifier: Apache-2.0
package io.raftwire.integration;

import static com.tngtech.archunit.core.domain.JavaClass.Predicates.resideInAnyPackage;
import static com.tngtech.archunit.core.domain.JavaClass.Predicates.resideOutsideOfPackage;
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
import io.raftwire.raft.node.internal.peers.RaftState;
import java.util.List;
import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

@Tag("long")
class NodeArchitectureTest {
  private static final String INTERNAL = "io.raftwire.raft.node.internal";

  // As in the Javadoc of that package, from the lowest layer up.
  private static final List<String> LEVELS =
      List.of(
          ".concurrent",
          ".runtime",
          ".session .peers",
          ".membership .time",
          ".apply .foreign",
          ".proposal .startup .log .compare",
          ".leadership .snapshot .read",
          ".loop",
          ".control",
          ".lifecycle",
          ".serve");
  private static final JavaClasses CLASSES =
      new ClassFileImporter()
          .withImportOption(ImportOption.Predefined.DO_NOT_INCLUDE_TESTS)
          .withImportOption(location -> !location.contains("/internal/proto/"))
          .importPackages(
              "io.raftwire.raft.node", "io.raftwire.raft.host", "io.raftwire.raft.admin");

  private static String[] packagesOf(List<String> levels) {
    return Stream.of(String.join(" ", levels).split(" ", -1))
        .map(INTERNAL::concat)
        .toArray(String[]::new);
  }

  @Test
  void aPackageUsesOnlyLowerLevels() {
    classes()
        .that()
        .resideInAPackage(INTERNAL + "..")
        .and()
        .doNotHaveSimpleName("package-info")
        .should()
        .resideInAnyPackage(packagesOf(LEVELS))
        .check(CLASSES);
    for (int i = 0; i < LEVELS.size(); i++) {
      String[] notLower = packagesOf(LEVELS.subList(i, LEVELS.size()));
      for (String own : packagesOf(LEVELS.subList(i, i + 1))) {
        noClasses()
            .that()
            .resideInAPackage(own)
            .should()
            .dependOnClassesThat(resideInAnyPackage(notLower).and(resideOutsideOfPackage(own)))
            .check(CLASSES);
      }
    }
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
