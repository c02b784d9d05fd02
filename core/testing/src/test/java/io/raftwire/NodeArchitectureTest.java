// Copyright 2026 The Raftwire Authors
// SPDX-License-Identifier: Apache-2.0
package io.raftwire;

import static com.tngtech.archunit.lang.syntax.ArchRuleDefinition.fields;
import static com.tngtech.archunit.lang.syntax.ArchRuleDefinition.noClasses;
import static com.tngtech.archunit.library.dependencies.SlicesRuleDefinition.slices;

import com.tngtech.archunit.core.domain.JavaAccess;
import com.tngtech.archunit.core.domain.JavaClass;
import com.tngtech.archunit.core.domain.JavaClasses;
import com.tngtech.archunit.core.importer.ClassFileImporter;
import com.tngtech.archunit.library.dependencies.SliceAssignment;
import com.tngtech.archunit.library.dependencies.SliceIdentifier;
import io.raftwire.raft.node.internal.state.RaftState;
import java.util.List;
import org.junit.jupiter.api.Test;

class NodeArchitectureTest {
  private static final String INTERNAL = "io.raftwire.raft.node.internal";
  private static final List<String> LAYERS =
      List.of(
          ".support",
          ".host",
          ".transport",
          ".apply",
          ".cluster",
          ".state",
          ".replication",
          ".proposal",
          ".read",
          ".membership",
          ".leadership",
          ".placement",
          ".startup",
          ".snapshot",
          ".replica",
          ".control",
          ".admin",
          "");
  private static final JavaClasses CLASSES =
      new ClassFileImporter()
          .withImportOption(location -> !location.contains("/internal/proto/"))
          .importPackages(INTERNAL);

  @Test
  void aLayerUsesOnlyTheLayersBeforeIt() {
    for (int i = 1; i < LAYERS.size(); i++) {
      String[] lower = LAYERS.subList(0, i).stream().map(INTERNAL::concat).toArray(String[]::new);
      noClasses()
          .that()
          .resideInAnyPackage(lower)
          .should()
          .dependOnClassesThat()
          .resideInAPackage(INTERNAL + LAYERS.get(i))
          .check(CLASSES);
    }
  }

  @Test
  void packagesFormNoCycle() {
    slices().matching("io.raftwire.raft.node.(**)").should().beFreeOfCycles().check(CLASSES);
  }

  @Test
  void classesFormNoCycle() {
    SliceAssignment topLevel =
        new SliceAssignment() {
          @Override
          public SliceIdentifier getIdentifierOf(JavaClass type) {
            return type.getName().startsWith(INTERNAL) && !type.getName().contains(".proto.")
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
  void onlyTheLoopChangesTheRaftState() {
    noClasses()
        .that()
        .doNotHaveSimpleName("ReadyLoop")
        .and()
        .doNotHaveSimpleName("RaftState")
        .should()
        .setFieldWhere(
            JavaAccess.Predicates.targetOwner(JavaClass.Predicates.type(RaftState.class)))
        .check(CLASSES);
  }

  @Test
  void theLoopExposesItsFieldsOnlyToTheMailbox() {
    fields()
        .that()
        .areDeclaredIn(INTERNAL + ".replica.ReadyLoop")
        .should()
        .notBePublic()
        .check(CLASSES);
  }

  @Test
  void noOperationIsUnsupported() {
    noClasses()
        .should()
        .dependOnClassesThat()
        .areAssignableTo(UnsupportedOperationException.class)
        .check(CLASSES);
  }
}
