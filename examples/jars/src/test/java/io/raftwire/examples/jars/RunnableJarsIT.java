// Copyright 2026 The Raftwire Authors
// SPDX-License-Identifier: Apache-2.0
package io.raftwire.examples.jars;

import static java.nio.charset.StandardCharsets.UTF_8;
import static java.util.stream.Collectors.groupingBy;
import static java.util.stream.Collectors.mapping;
import static java.util.stream.Collectors.toSet;
import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.raftwire.testkit.Ports;
import java.io.IOException;
import java.lang.classfile.ClassFile;
import java.lang.classfile.constantpool.ClassEntry;
import java.lang.classfile.constantpool.PoolEntry;
import java.nio.file.Files;
import java.nio.file.Path;
import java.security.KeyPairGenerator;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Base64;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeSet;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.zip.ZipEntry;
import java.util.zip.ZipFile;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/** The other tests run on a class path, which may have classes and options that a jar lacks. */
@Tag("long")
class RunnableJarsIT {

  private static final String ETCD = "--listen-client-urls={url} --listen-peer-urls={url}";

  /** The libraries that consist of several jars. Two jars of theirs have versions of their own. */
  private static final Pattern PART_OF_A_LIBRARY =
      Pattern.compile(
          "BOOT-INF/lib/(jackson(?!-annotations)|netty(?!-tcnative)|logback|micrometer|prometheus"
              + "|protobuf|reactor-netty|spring-boot|log4j)[-a-z0-9]*?-(\\d+\\.[.0-9]*\\d).*");

  @TempDir private Path directory;

  @ParameterizedTest
  @CsvSource(
      delimiter = '|',
      textBlock =
          """
          admin       | status --url {url}                                   | refused
          bench       | --help                                               | Usage
          counter     | 1 {url}                                              | waiting for a cluster
          etcd        | --listen-client-urls={url} --listen-peer-urls={url}  | ready to serve
          journal     | 1 {url} {port} {url}                                 | waits for a leader
          learner     | --endpoints {url} --listen-peer-urls {url} --data-dir data | refused
          ledger      | --server.port=0 --raftwire.url={url}                 | Started
          locks       | --server.port=0 --raftwire.url={url}                 | Started
          microraft   | ''                                                   | 2
          raftexample | 1 {url} {port}                                       | became LEADER
          shards      | 1                                                    | started
          transport   | ''                                                   | consumed 100
          """)
  void aJarStartsWithoutAWarningOfTheJvmOrOfLogback(String name, String arguments, String expected)
      throws Exception {
    assertThat(outputUntil(expected, name, arguments)).doesNotContain("WARNING:", "|-WARN");
  }

  @ParameterizedTest
  @CsvSource({"RSA, 2048, RS256", "EC, 256, ES256", "Ed25519, 255, EdDSA"})
  void etcdDerivesThePublicKeyOfItsTokens(String algorithm, int bits, String method)
      throws Exception {
    KeyPairGenerator keys = KeyPairGenerator.getInstance(algorithm);
    keys.initialize(bits);
    byte[] key = keys.generateKeyPair().getPrivate().getEncoded();
    Files.writeString(
        directory.resolve("key.pem"),
        "-----BEGIN PRIVATE KEY-----\n%s\n-----END PRIVATE KEY-----\n"
            .formatted(Base64.getMimeEncoder().encodeToString(key)));

    String token = " --auth-token=jwt,priv-key=key.pem,sign-method=" + method;
    assertThat(outputUntil("ready to serve", "etcd", ETCD + token)).doesNotContain("WARNING:");
  }

  @ParameterizedTest
  @ValueSource(
      strings = {
        "admin",
        "bench",
        "counter",
        "etcd",
        "journal",
        "learner",
        "microraft",
        "raftexample",
        "shards",
        "transport"
      })
  void aJarHasEachClassThatRaftwireUsesOfItsLibraries(String name) throws IOException {
    Set<String> used = new TreeSet<>();
    try (ZipFile jar = new ZipFile(jar(name).toFile())) {
      Set<String> present = jar.stream().map(ZipEntry::getName).collect(toSet());
      for (String file : present) {
        if (file.startsWith("io/raftwire/") && file.endsWith(".class")) {
          byte[] bytes = jar.getInputStream(jar.getEntry(file)).readAllBytes();
          for (PoolEntry entry : ClassFile.of().parse(bytes).constantPool()) {
            if (entry instanceof ClassEntry type) {
              used.add(type.asInternalName() + ".class");
            }
          }
        }
      }
      // An optional library or module may be missing as a whole.
      Set<String> libraries = present.stream().map(RunnableJarsIT::library).collect(toSet());
      used.removeIf(type -> type.startsWith("io/raftwire/") || !libraries.contains(library(type)));

      assertThat(used).isNotEmpty().filteredOn(type -> !present.contains(type)).isEmpty();
    }
  }

  @ParameterizedTest
  @ValueSource(strings = {"ledger", "locks"})
  void aSpringBootJarHasOneVersionOfEachLibrary(String name) throws IOException {
    try (ZipFile jar = new ZipFile(jar(name).toFile())) {
      Map<String, Set<String>> versions =
          jar.stream()
              .map(entry -> PART_OF_A_LIBRARY.matcher(entry.getName()))
              .filter(Matcher::matches)
              .collect(groupingBy(part -> part.group(1), mapping(part -> part.group(2), toSet())));

      assertThat(versions)
          .containsKeys("jackson", "logback", "netty")
          .allSatisfy((library, found) -> assertThat(found).as(library).hasSize(1));
    }
  }

  private static String library(String file) {
    return file.replaceFirst("^([^/]+/[^/]+)/.*", "$1");
  }

  private static Path jar(String name) {
    return Path.of("..", name, "target", "raftwire-" + name + ".jar").toAbsolutePath();
  }

  /** Runs a jar until it prints a text. Each {@code {url}} and {@code {port}} gets a free port. */
  private String outputUntil(String expected, String name, String arguments) throws Exception {
    String java = Path.of(System.getProperty("java.home"), "bin", "java").toString();
    List<String> command =
        new ArrayList<>(List.of(java, "-XX:TieredStopAtLevel=1", "-jar", jar(name).toString()));
    Pattern.compile("\\S+")
        .matcher(arguments)
        .results()
        .map(word -> word.group().replace("{url}", Ports.freeUrl()))
        .forEach(word -> command.add(word.replace("{port}", "" + Ports.free())));
    Path log = directory.resolve("output.log");
    ProcessBuilder builder = new ProcessBuilder(command);
    builder.environment().remove("JAVA_TOOL_OPTIONS");
    Process process =
        builder
            .directory(directory.toFile())
            .redirectErrorStream(true)
            .redirectOutput(log.toFile())
            .start();
    try {
      await()
          .atMost(Duration.ofMinutes(2))
          .until(() -> !process.isAlive() || read(log).contains(expected));
    } finally {
      process.destroyForcibly().waitFor();
    }
    String output = read(log);
    assertThat(output).contains(expected);
    return output;
  }

  // Unlike Files.readString, this accepts a character that is only partly written.
  private static String read(Path log) throws IOException {
    return new String(Files.readAllBytes(log), UTF_8);
  }
}
