// Copyright 2026 The Raftwire Authors
// SPDX-License-Identifier: Apache-2.0
package io.raftwire.examples.etcd;

import static com.tngtech.archunit.base.DescribedPredicate.not;
import static com.tngtech.archunit.lang.syntax.ArchRuleDefinition.noClasses;
import static org.assertj.core.api.Assertions.assertThat;

import com.tngtech.archunit.base.DescribedPredicate;
import com.tngtech.archunit.core.domain.JavaClass;
import com.tngtech.archunit.core.domain.JavaClasses;
import com.tngtech.archunit.core.domain.JavaMember;
import com.tngtech.archunit.core.domain.JavaModifier;
import com.tngtech.archunit.core.importer.ClassFileImporter;
import com.tngtech.archunit.core.importer.ImportOption;
import io.raftwire.http.tls.internal.Pem;
import io.raftwire.http.tls.internal.PemFile;
import io.raftwire.internal.LogLimiter;
import io.raftwire.internal.Writeback;
import io.raftwire.internal.file.DurableFiles;
import java.util.Arrays;
import java.util.List;
import java.util.Set;
import java.util.TreeSet;
import java.util.stream.Collectors;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** Enforces the layout and the public API that the root package's Javadoc describes. */
@Tag("long")
class ArchitectureTest {

  private static final String ROOT = "io.raftwire.examples.etcd";

  /** The layers from the top down: each package depends only on those of later lines. */
  private static final List<List<String>> LAYERS =
      """
      cli
      .
      server
      server.bootstrap server.tasks
      server.peer server.migration server.replica
      console
      api.routes metrics v2
      api.concurrency
      api.kv api.watch api.lease api.auth api.cluster api.maintenance api.health
      api
      replication client rpc.server
      store.apply rpc.gateway rpc.client
      store.lease rpc.grpc
      store.mvcc store.auth store.membership store.bolt store.wal rpc
      store.backend testing
      protocol
      """
          .lines()
          .map(line -> List.of(line.split(" ")))
          .toList();

  private static final Set<String> PUBLIC_API =
      Arrays.stream(
              """
              EtcdCluster EtcdExtension store.backend.BackendException
              client.EtcdClient rpc.client.GrpcChannel rpc.client.GrpcClient rpc.client.RefusedException
              server.EtcdServer server.ServerConfig server.AuthTokens server.Faults
              server.EtcdReplica server.ReplicaConfig server.ReplicaException
              """
                  .strip()
                  .split("\\s+"))
          .map(name -> ROOT + "." + name)
          .collect(Collectors.toSet());

  // Generated messages are in packages such as etcdserverpb.
  private static final JavaClasses CLASSES =
      new ClassFileImporter()
          .withImportOption(ImportOption.Predefined.DO_NOT_INCLUDE_TESTS)
          .withImportOption(location -> !location.asURI().toString().matches(".*pb/[^/]*"))
          .importPackages(ROOT);

  @Test
  void eachPackageDependsOnlyOnLowerLayers() {
    Set<String> wrong = new TreeSet<>();
    for (JavaClass from : CLASSES) {
      from.getDirectDependenciesFromSelf().stream()
          .map(dependency -> dependency.getTargetClass().getBaseComponentType())
          .filter(to -> isHandWritten(to) && !packageOf(to).equals(packageOf(from)))
          .filter(to -> layerOf(to) <= layerOf(from))
          .forEach(to -> wrong.add(from.getName() + " -> " + to.getName()));
    }
    assertThat(wrong).isEmpty();
    assertThat(CLASSES.stream().map(ArchitectureTest::packageOf).distinct())
        .containsExactlyInAnyOrderElementsOf(LAYERS.stream().flatMap(List::stream).toList());
  }

  @Test
  void theStoreAndRpcDoNotKnowEachOther() {
    forbid(List.of(".store..", ".replication.."), ROOT + ".rpc..", ROOT + ".client..");
    forbid(List.of(".rpc..", ".client.."), ROOT + ".store..", ROOT + ".replication..");
  }

  @Test
  void theStoreKnowsNeitherRaftNorTheNetwork() {
    forbid(List.of(".store.."), "io.raftwire.raft.node..", "io.raftwire.http", "reactor.netty..");
  }

  @Test
  void usesOnlyThePublicApiOfTheLibrariesAndTheirSharedHelpers() {
    DescribedPredicate<JavaClass> helpers =
        JavaClass.Predicates.belongToAnyOf(
            DurableFiles.class, LogLimiter.class, Pem.class, PemFile.class, Writeback.class);
    forbid(List.of(".."), "io.raftwire.testing..");
    noClasses()
        .should()
        .dependOnClassesThat(
            JavaClass.Predicates.resideInAPackage("io.raftwire..internal..").and(not(helpers)))
        .check(CLASSES);
    noClasses()
        .should()
        .dependOnClassesThat(
            JavaClass.Predicates.resideInAPackage("io.raftwire.http.*..")
                .and(
                    JavaClass.Predicates.resideOutsideOfPackages(
                        "io.raftwire.http.config", "io.raftwire.http.tls"))
                .and(not(helpers)))
        .check(CLASSES);
  }

  @Test
  void thePublicApiExposesNoOtherType() {
    assertThat(CLASSES.stream().map(JavaClass::getName)).containsAll(PUBLIC_API);
    Set<String> exposed = new TreeSet<>();
    for (JavaClass type : CLASSES) {
      if (isApi(type) && type.getModifiers().contains(JavaModifier.PUBLIC)) {
        for (JavaMember member : type.getMembers()) {
          if (member.getModifiers().contains(JavaModifier.PUBLIC)) {
            member.getAllInvolvedRawTypes().stream()
                .filter(used -> isHandWritten(used) && !isApi(used))
                .forEach(used -> exposed.add(member.getFullName() + ": " + used.getName()));
          }
        }
      }
    }
    assertThat(exposed).isEmpty();
  }

  private static void forbid(List<String> packages, String... targets) {
    noClasses()
        .that()
        .resideInAnyPackage(packages.stream().map(ROOT::concat).toArray(String[]::new))
        .should()
        .dependOnClassesThat()
        .resideInAnyPackage(targets)
        .check(CLASSES);
  }

  private static boolean isApi(JavaClass type) {
    return PUBLIC_API.contains(type.getName().replaceFirst("\\$.*", ""));
  }

  private static boolean isHandWritten(JavaClass type) {
    return type.getPackageName().startsWith(ROOT) && !type.getPackageName().endsWith("pb");
  }

  private static String packageOf(JavaClass type) {
    String name = type.getPackageName();
    return name.equals(ROOT) ? "." : name.substring(ROOT.length() + 1);
  }

  private static int layerOf(JavaClass type) {
    for (int layer = 0; layer < LAYERS.size(); layer++) {
      if (LAYERS.get(layer).contains(packageOf(type))) {
        return layer;
      }
    }
    throw new AssertionError("a package without a layer: " + packageOf(type));
  }
}
