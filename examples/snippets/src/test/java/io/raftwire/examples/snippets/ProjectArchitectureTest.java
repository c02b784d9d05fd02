// Copyright 2026 The Raftwire Authors
// SPDX-License-Identifier: Apache-2.0
package io.raftwire.examples.snippets;

import static com.tngtech.archunit.base.DescribedPredicate.describe;
import static com.tngtech.archunit.lang.syntax.ArchRuleDefinition.noClasses;
import static java.util.stream.Collectors.groupingBy;
import static org.assertj.core.api.Assertions.assertThat;

import com.tngtech.archunit.base.DescribedPredicate;
import com.tngtech.archunit.core.domain.JavaClass;
import com.tngtech.archunit.core.domain.JavaClasses;
import com.tngtech.archunit.core.domain.JavaCodeUnit;
import com.tngtech.archunit.core.domain.JavaMember;
import com.tngtech.archunit.core.domain.JavaMethod;
import com.tngtech.archunit.core.domain.JavaModifier;
import com.tngtech.archunit.core.domain.JavaType;
import com.tngtech.archunit.core.domain.properties.HasModifiers;
import com.tngtech.archunit.core.importer.ClassFileImporter;
import com.tngtech.archunit.core.importer.Location;
import io.raftwire.CheckReturnValue;
import io.raftwire.InternalApi;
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
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.reactivestreams.Publisher;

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

  /** The etcd example, the learner and the admin tool ship with the libraries, and share these. */
  private static final Set<String> SHARED_HELPERS =
      Set.of(
          "io.raftwire.http.tls.internal.Pem",
          "io.raftwire.http.tls.internal.PemFile",
          "io.raftwire.internal.LogLimiter",
          "io.raftwire.internal.Writeback",
          "io.raftwire.internal.file.DurableFiles");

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
    Pattern qualified = Pattern.compile("\\b(io\\.raftwire(?:\\.[a-z]\\w*)*)\\.[A-Z*]\\w*");
    List<Path> sources = mainSources("examples");
    assertThat(sources).hasSizeGreaterThan(100);
    for (Path source : sources) {
      boolean shares = source.toUri().getPath().matches(".*/examples/(admin|etcd|learner)/src/.*");
      assertThat(qualified.matcher(Files.readString(source)).results())
          .as(source.toString())
          .filteredOn(name -> !(shares && SHARED_HELPERS.contains(name.group())))
          .map(name -> name.group(1))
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
    DescribedPredicate<JavaClass> internal =
        describe("are not exported", type -> hidden.contains(type.getPackageName()));
    DescribedPredicate<JavaClass> unshared =
        describe("are not shared", type -> !SHARED_HELPERS.contains(type.getName()));
    noClasses().should().dependOnClassesThat(internal.and(unshared)).check(examples);
  }

  @Test
  @Tag("long")
  void noExampleUsesInternalApi() throws IOException {
    List<Path> sources =
        mainSources("examples").stream()
            .filter(file -> !file.endsWith("module-info.java"))
            .toList();

    assertThat(sources).hasSizeGreaterThan(100);
    assertThat(InternalApiUses.inFiles(sources)).isEmpty();
  }

  @Test
  void theseRulesSeeEveryLibrary() throws IOException {
    assertThat(mainSources("core", "reactor-http", "metrics"))
        .filteredOn(file -> file.endsWith("module-info.java"))
        .hasSameSizeAs(LIBRARIES);
  }

  @Test
  void aPackageIsEitherExportedOrInternal() {
    assertThat(hiddenPackages())
        .containsExactlyInAnyOrderElementsOf(
            LIBRARIES.stream()
                .flatMap(library -> library.descriptor().packages().stream())
                .filter(name -> name.matches(".*\\.internal(\\..*)?"))
                .toList());
  }

  /** The Javadoc tool knows only the tag, and japicmp only the annotation. */
  @Test
  void theJavadocHidesWhatIsMarkedAndNothingElse() throws IOException {
    Pattern both = Pattern.compile("(?s)\\* @hidden\\b(?:(?!\\*/).)*\\*/\\s*@InternalApi\\b");
    for (Path source : mainSources("core", "reactor-http", "metrics", "examples")) {
      String rest = both.matcher(Files.readString(source)).replaceAll("");
      assertThat(rest.lines())
          .as(source.toString())
          .filteredOn(line -> line.contains("@hidden") || line.contains("@InternalApi"))
          .isEmpty();
    }
  }

  /** The compiler cannot check this in a module that also exports internal packages to ours. */
  @Test
  @Tag("long")
  void noSignatureOfTheApiNamesAnInternalType() {
    Set<String> hidden = hiddenPackages();
    Map<String, Stream<JavaClass>> signatures = new TreeMap<>();
    Api.TYPES.forEach(type -> signatures.put(type.getName(), signature(type)));
    Api.MEMBERS.forEach(member -> signatures.put(member.getFullName(), signature(member)));
    List<String> leaks = new ArrayList<>();
    signatures.forEach(
        (name, types) ->
            types
                .filter(type -> hidden.contains(type.getPackageName()) || isMarked(type))
                .forEach(type -> leaks.add(name + " names " + type.getName())));

    assertThat(signatures).hasSizeGreaterThan(1000);
    assertThat(leaks).isEmpty();
  }

  @Test
  @Tag("long")
  void anOverrideOfAMarkedMethodIsMarked() {
    assertThat(Api.MEMBERS)
        .filteredOn(
            member ->
                member instanceof JavaMethod method
                    && method.getOwner().getAllClassesSelfIsAssignableTo().stream()
                        .flatMap(parent -> parent.getMethods().stream())
                        .filter(other -> other.getName().equals(method.getName()))
                        .filter(other -> other.getDescriptor().equals(method.getDescriptor()))
                        .anyMatch(other -> other.isAnnotatedWith(InternalApi.class)))
        .isEmpty();
  }

  /** The tools do not inherit the annotation, so an override needs it too. */
  @Test
  @Tag("long")
  void aMethodThatReturnsAPublisherOrACopyAsksToCheckItsResult() {
    assertThat(Api.MEMBERS)
        .filteredOn(
            member ->
                member instanceof JavaMethod method
                    && (Publisher.class.isAssignableFrom(method.getRawReturnType().reflect())
                        || method.getName().matches("with[A-Z].*")))
        .hasSizeGreaterThan(150)
        .filteredOn(member -> !member.isAnnotatedWith(CheckReturnValue.class))
        .isEmpty();
  }

  private static Stream<JavaClass> signature(JavaClass type) {
    List<JavaType> named = new ArrayList<>(type.getInterfaces());
    type.getSuperclass().ifPresent(named::add);
    type.getEnclosingClass().ifPresent(named::add);
    named.addAll(type.getTypeParameters());
    type.getAnnotations().forEach(annotation -> named.add(annotation.getRawType()));
    return named.stream().flatMap(each -> each.getAllInvolvedRawTypes().stream());
  }

  private static Stream<JavaClass> signature(JavaMember member) {
    List<JavaClass> named = new ArrayList<>(member.getAllInvolvedRawTypes());
    member.getAnnotations().forEach(annotation -> named.add(annotation.getRawType()));
    if (member instanceof JavaCodeUnit code) {
      named.addAll(code.getExceptionTypes());
      code.getParameterAnnotations().stream()
          .flatMap(Set::stream)
          .forEach(annotation -> named.add(annotation.getRawType()));
    }
    return named.stream();
  }

  /**
   * A nested type needs its own mark, because the Javadoc tool does not hide it with the outer one.
   */
  private static boolean isMarked(JavaClass type) {
    return type.isAnnotatedWith(InternalApi.class);
  }

  private static List<Path> mainSources(String... directories) throws IOException {
    List<Path> sources = new ArrayList<>();
    for (String directory : directories) {
      try (Stream<Path> files = Files.walk(Documents.ROOT.resolve(directory))) {
        files
            .filter(file -> file.toUri().getPath().matches(".*/src/main/java/.*\\.java"))
            .forEach(sources::add);
      }
    }
    return sources;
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

  /** What an application may use, except protobuf's classes. Only the long tests load it. */
  private static final class Api {

    static final List<JavaClass> TYPES = types();
    static final List<JavaMember> MEMBERS =
        TYPES.stream()
            .flatMap(type -> type.getMembers().stream())
            .filter(member -> isVisible(member) && !member.isAnnotatedWith(InternalApi.class))
            .filter(member -> !member.getModifiers().contains(JavaModifier.SYNTHETIC))
            .toList();

    private static List<JavaClass> types() {
      Set<String> hidden = hiddenPackages();
      return new ClassFileImporter()
              .withImportOption(
                  location -> !location.contains("/proto/") && !location.contains("pb/"))
              .importLocations(
                  LIBRARIES.stream()
                      .map(library -> Location.of(library.location().orElseThrow()))
                      .toList())
              .stream()
              .filter(type -> !hidden.contains(type.getPackageName()))
              .filter(type -> isReachable(type) && !isMarked(type))
              .toList();
    }

    private static boolean isReachable(JavaClass type) {
      return isVisible(type) && type.getEnclosingClass().map(Api::isReachable).orElse(true);
    }

    private static boolean isVisible(HasModifiers element) {
      return element.getModifiers().contains(JavaModifier.PUBLIC)
          || element.getModifiers().contains(JavaModifier.PROTECTED);
    }
  }
}
