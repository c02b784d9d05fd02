// Copyright 2026 The Raftwire Authors
// SPDX-License-Identifier: Apache-2.0
package io.raftwire.examples.etcd.cli;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.FileTime;
import java.nio.file.attribute.PosixFilePermissions;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.condition.DisabledOnOs;
import org.junit.jupiter.api.condition.OS;
import org.junit.jupiter.api.io.TempDir;

/** Runs bin/raftwire-etcd with a script in the place of java; LauncherIT uses the real one. */
@DisabledOnOs(value = OS.WINDOWS, disabledReason = "needs a POSIX shell")
class LauncherTest {

  private static final String ARCHIVE = "-XX:AOTCache=";

  /** Prints its process ID and its arguments. A dump is counted, and waits while it is held. */
  private static final String JAVA =
      """
      #!/bin/sh
      printf '%s\\n' $$ "$@"
      case "$*" in *-jar*) ;; *)
        printf %s "$JAVA_TOOL_OPTIONS$JDK_JAVA_OPTIONS$_JAVA_OPTIONS" >>"$JAVA_HOME/inherited"
      esac
      [ "$1" = -XX:AOTMode=create ] || exit 0
      printf x >>"$JAVA_HOME/dumps"
      while [ -e "$JAVA_HOME/hold" ]; do sleep 0.1; done
      : >"${3#*=}"
      [ ! -e "$JAVA_HOME/fail" ]
      """;

  private final Map<String, String> environment = new HashMap<>();
  private Path launcher;
  private Path jar;
  private Path jdk;
  private Path cache;

  @BeforeEach
  void install(@TempDir Path temporary) throws IOException {
    Path root = Files.createDirectory(temporary.toRealPath().resolve("with spaces"));
    mode(root, "rwxr-xr-x");
    Path bin = Files.createDirectory(root.resolve("bin"));
    Files.copy(Path.of("bin", "raftwire-etcd"), bin.resolve("raftwire-etcd"));
    launcher = Files.createSymbolicLink(root.resolve("etcd"), Path.of("bin", "raftwire-etcd"));
    jar = Files.createFile(bin.resolve("raftwire-etcd.jar"));
    jdk = Files.createDirectories(root.resolve("jdk/bin")).getParent();
    mode(Files.writeString(jdk.resolve("bin/java"), JAVA), "rwx------");
    cache = root.resolve("parent/cache");
    environment.put("JAVA_HOME", jdk.toString());
    environment.put("JAVA_OPTS", "");
    environment.put("RAFTWIRE_ETCD_CACHE", cache.toString());
  }

  @Test
  void becomesJavaAndPassesArgumentsUnchanged() throws Exception {
    environment.put("RAFTWIRE_ETCD_CACHE", "");
    environment.put("JAVA_OPTS", "-Xms1g  *");
    Process process = start("--name", "a b", "", "*");
    assertThat(output(process, 0))
        .startsWith(Long.toString(process.pid()))
        .contains("-Xms32m")
        .endsWith("-Xms1g", "*", "-jar", jar.toString(), "--name", "a b", "", "*");
  }

  @Test
  void concurrentStartsCreateOneArchiveWithoutWaitingForIt() throws Exception {
    Path hold = Files.createFile(jdk.resolve("hold"));
    try {
      List<Process> starts = new ArrayList<>();
      for (int i = 0; i < 4; i++) {
        starts.add(start());
      }
      for (Process start : starts) {
        assertThat(output(start, 0)).noneMatch(argument -> argument.startsWith(ARCHIVE));
      }
    } finally {
      Files.delete(hold);
    }
    Path archive = awaitOnlyArchive();
    assertThat(run()).contains(ARCHIVE + archive);
    assertThat(jdk.resolve("dumps")).hasContent("x");
  }

  @Test
  void changedJarOrJdkReplacesTheArchive() throws Exception {
    List<String> archives = new ArrayList<>(run("archive"));
    for (Path file : List.of(jar, jdk.resolve("bin/java"))) {
      Files.setLastModifiedTime(file, FileTime.fromMillis(1_000_000));
      assertThat(run()).noneMatch(argument -> argument.startsWith(ARCHIVE));
      Path before = Path.of(archives.get(archives.size() - 1));
      await().atMost(Duration.ofMinutes(1)).until(() -> Files.notExists(before));
      archives.add(awaitOnlyArchive().toString());
    }
    assertThat(archives).hasSize(3).doesNotHaveDuplicates();
  }

  @Test
  void jarThatChangesDuringTheTrainingGetsNoArchive() throws Exception {
    Path hold = Files.createFile(jdk.resolve("hold"));
    Process creation = start("archive");
    try {
      await().atMost(Duration.ofMinutes(1)).until(() -> Files.exists(jdk.resolve("dumps")));
      Files.writeString(jar, "rebuilt");
    } finally {
      Files.delete(hold);
    }
    assertThat(output(creation, 1)).last().asString().contains("failed to create");
    assertThat(cache).isEmptyDirectory();
  }

  @Test
  void refusesCacheThatOthersCanChange() throws Exception {
    String archive = ARCHIVE + run("archive").get(0);
    for (Path directory : List.of(cache, cache.getParent())) {
      for (String mode : List.of("rwxrwxr-x", "rwxr-xrwx")) {
        mode(directory, mode);
        assertThat(run()).doesNotContain(archive);
        assertThat(output(start("archive"), 1).get(0))
            .endsWith("(expected: a directory that no other user can change)");
      }
      mode(directory, "rwxr-xr-x");
    }
    assertThat(run()).contains(archive);
  }

  @Test
  void startsWithoutUsableCache() throws Exception {
    environment.put("RAFTWIRE_ETCD_CACHE", jar.resolve("cache").toString());
    assertThat(run()).endsWith("-jar", jar.toString());
  }

  @Test
  void theUsersOwnClassDataSharingWins() throws Exception {
    String archive = ARCHIVE + run("archive").get(0);
    for (String name : List.of("JAVA_OPTS", "JAVA_TOOL_OPTIONS", "JDK_JAVA_OPTIONS")) {
      for (String option : List.of("-Xshare:off", "-XX:SharedArchiveFile=a", "-XX:AOTCache=a")) {
        environment.put(name, "-Xmx1g " + option);
        assertThat(run()).doesNotContain(archive);
      }
      environment.put(name, "-Xmx1g");
    }
    assertThat(run()).contains(archive);
  }

  @Test
  void trainingDoesNotInheritAgentsOrTheirPorts() throws Exception {
    for (String name : List.of("JAVA_TOOL_OPTIONS", "JDK_JAVA_OPTIONS", "_JAVA_OPTIONS")) {
      environment.put(name, "-agentlib:jdwp=address=5005");
    }
    run("archive");
    assertThat(jdk.resolve("inherited")).isEmptyFile();
  }

  @Test
  void versionAndHelpStartNoTraining() throws Exception {
    for (String flag : List.of("--version", "-version", "-V", "--help", "-help", "--h", "-h")) {
      assertThat(run(flag)).endsWith(flag);
      assertThat(run("cluster", flag)).endsWith(flag);
    }
    assertThat(cache).isEmptyDirectory();
  }

  @Test
  void failedDumpLeavesNothing() throws Exception {
    Files.createFile(jdk.resolve("fail"));
    assertThat(output(start("archive"), 1)).last().asString().contains("failed to create");
    assertThat(cache).isEmptyDirectory();
  }

  /** Waits until the cache holds nothing but an archive. */
  private Path awaitOnlyArchive() {
    String[] names =
        await()
            .atMost(Duration.ofMinutes(1))
            .until(cache.toFile()::list, all -> all.length == 1 && all[0].endsWith(".aot"));
    return cache.resolve(names[0]);
  }

  private static void mode(Path file, String mode) throws IOException {
    Files.setPosixFilePermissions(file, PosixFilePermissions.fromString(mode));
  }

  private List<String> run(String... arguments) throws Exception {
    return output(start(arguments), 0);
  }

  private Process start(String... arguments) throws IOException {
    ProcessBuilder builder = new ProcessBuilder(launcher.toString()).redirectErrorStream(true);
    builder.command().addAll(List.of(arguments));
    builder.environment().putAll(environment);
    return builder.start();
  }

  private static List<String> output(Process process, int exitCode) throws Exception {
    List<String> lines = process.inputReader(StandardCharsets.UTF_8).lines().toList();
    assertThat(process.waitFor()).as("%s", lines).isEqualTo(exitCode);
    return lines;
  }
}
