// Copyright 2026 The Raftwire Authors
// SPDX-License-Identifier: Apache-2.0
package io.raftwire.examples.snippets;

import static com.tngtech.archunit.base.DescribedPredicate.describe;
import static com.tngtech.archunit.lang.syntax.ArchRuleDefinition.noClasses;
import static java.util.stream.Collectors.groupingBy;
import static org.assertj.core.api.Assertions.assertThat;

import com.tngtech.archunit.core.domain.JavaClass;
import com.tngtech.archunit.core.domain.JavaClasses;
import com.tngtech.archunit.core.domain.JavaMember;
import com.tngtech.archunit.core.domain.JavaModifier;
import com.tngtech.archunit.core.importer.ClassFileImporter;
import com.tngtech.archunit.core.importer.Location;
import io.raftwire.RaftTransport;
import io.raftwire.http.RaftHttpTransport;
import io.raftwire.http.client.RaftHttpConnector;
import io.raftwire.http.config.RaftHttpConfig;
import io.raftwire.http.multiplex.HttpMultiplexTransport;
import io.raftwire.json.Json;
import io.raftwire.metrics.MicrometerRecorder;
import io.raftwire.metrics.node.RaftwireMetrics;
import io.raftwire.raft.RawNode;
import io.raftwire.raft.admin.RaftAdmin;
import io.raftwire.raft.client.RaftClient;
import io.raftwire.raft.host.RaftHost;
import io.raftwire.raft.node.RaftNode;
import io.raftwire.raft.storage.DiskStorage;
import io.raftwire.simulation.Simulation;
import io.raftwire.testing.TestCluster;
import java.io.IOException;
import java.lang.module.ModuleFinder;
import java.lang.module.ModuleReader;
import java.lang.module.ModuleReference;
import java.net.URI;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Collections;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** Rules that span modules. They are here because this module depends on the libraries. */
class ProjectArchitectureTest {

  private static final List<ModuleReference> LIBRARIES =
      Stream.of(
              RaftTransport.class,
              RawNode.class,
              DiskStorage.class,
              RaftClient.class,
              Json.class,
              RaftNode.class,
              RaftAdmin.class,
              RaftHost.class,
              TestCluster.class,
              Simulation.class,
              RaftHttpConfig.class,
              RaftHttpTransport.class,
              RaftHttpConnector.class,
              HttpMultiplexTransport.class,
              MicrometerRecorder.class,
              RaftwireMetrics.class)
          .map(type -> type.getProtectionDomain().getCodeSource().getLocation().toString())
          .flatMap(location -> ModuleFinder.of(Path.of(URI.create(location))).findAll().stream())
          .toList();

  @Test
  void noTwoLibraryClassesShareAName() throws IOException {
    List<String> classes = new ArrayList<>();
    for (ModuleReference library : LIBRARIES) {
      try (ModuleReader reader = library.open()) {
        reader.list().filter(name -> name.matches("io/[^$-]*\\.class")).forEach(classes::add);
      }
    }
    assertThat(classes).hasSizeGreaterThan(300);
    assertThat(classes.stream().collect(groupingBy(name -> name.replaceAll(".*/", ""))).values())
        .filteredOn(sameName -> sameName.size() > 1)
        .isEmpty();
  }

  /** Reads the sources, because this module cannot depend on every example. */
  @Test
  void noExampleNamesAPackageThatIsNotExported() throws IOException {
    Set<String> hidden = hiddenPackages();
    Pattern qualified = Pattern.compile("\\b(io\\.raftwire(?:\\.[a-z]\\w*)*)\\.[A-Z*]");
    List<Path> sources;
    try (Stream<Path> files =
        Files.find(
            Path.of(".."),
            Integer.MAX_VALUE,
            (file, attributes) -> file.toUri().getPath().matches(".*/src/main/java/.*\\.java"))) {
      sources = files.toList();
    }
    assertThat(sources).hasSizeGreaterThan(100);
    for (Path source : sources) {
      assertThat(qualified.matcher(Files.readString(source)).results().map(name -> name.group(1)))
          .as(source.toString())
          .noneMatch(hidden::contains);
    }
  }

  /** Reads the bytecode of the examples on this class path, which also shows inferred types. */
  @Test
  @Tag("long")
  void noExampleDependsOnAPackageThatIsNotExported() {
    Set<String> hidden = hiddenPackages();
    JavaClasses examples =
        new ClassFileImporter()
            .withImportOption(
                location ->
                    !location.contains("/test-classes/")
                        && !location.contains("-tests.jar")
                        && !location.contains("pb/"))
            .importPackages("io.raftwire.examples");
    noClasses()
        .should()
        .dependOnClassesThat(
            describe(
                "are not exported", (JavaClass type) -> hidden.contains(type.getPackageName())))
        .check(examples);
  }

  /** The compiler cannot check this in a module that also exports internal packages to ours. */
  @Test
  @Tag("long")
  void noPublicSignatureShowsAPackageThatIsNotExported() {
    Set<String> hidden = hiddenPackages();
    JavaClasses classes =
        new ClassFileImporter()
            .withImportOption(
                location -> !location.contains("/proto/") && !location.contains("pb/"))
            .importLocations(
                LIBRARIES.stream()
                    .map(library -> Location.of(library.location().orElseThrow()))
                    .toList());
    List<JavaMember> api =
        classes.stream()
            .filter(
                type ->
                    !hidden.contains(type.getPackageName())
                        && type.getModifiers().contains(JavaModifier.PUBLIC))
            // Its protected members serve only our two builders.
            .filter(type -> !type.getName().contains(".AbstractRaftBuilder"))
            .flatMap(type -> type.getMembers().stream())
            .filter(
                member ->
                    !Collections.disjoint(
                        member.getModifiers(), Set.of(JavaModifier.PUBLIC, JavaModifier.PROTECTED)))
            .toList();

    assertThat(api)
        .hasSizeGreaterThan(500)
        .filteredOn(
            member ->
                member.getAllInvolvedRawTypes().stream()
                    .map(JavaClass::getPackageName)
                    .anyMatch(hidden::contains))
        .isEmpty();
  }

  private static Set<String> hiddenPackages() {
    Set<String> hidden = new HashSet<>();
    for (ModuleReference library : LIBRARIES) {
      hidden.addAll(library.descriptor().packages());
      library.descriptor().exports().stream()
          .filter(exported -> !exported.isQualified())
          .forEach(exported -> hidden.remove(exported.source()));
    }
    assertThat(hidden)
        .contains("io.raftwire.raft.storage.internal.wal", "io.raftwire.http.internal.codec");
    return hidden;
  }
}
