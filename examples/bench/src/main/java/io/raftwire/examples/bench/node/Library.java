// Copyright 2026 The Raftwire Authors
// SPDX-License-Identifier: Apache-2.0
package io.raftwire.examples.bench.node;

import java.io.File;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Collections;
import java.util.List;
import java.util.Locale;
import picocli.CommandLine.ITypeConverter;
import picocli.CommandLine.TypeConversionException;

/** The contenders of the node, client and groups benchmarks. */
enum Library {
  RAFTWIRE("Raftwire"),
  SOFAJRAFT("SofaJraft"),
  RATIS("Ratis"),

  /** A service that is composed of Raftwire's parts, which only the node benchmark runs. */
  COMPOSED("Composed"),

  /** A Go program, which only the groups benchmark runs. */
  DRAGONBOAT("Dragonboat"),

  /** Raftwire with the JVM options that its guide recommends for many groups. */
  RAFTWIRE_TUNED("Raftwire"),

  /** Raftwire with Dragonboat's timers: a heartbeat per second, and an election timeout of five. */
  RAFTWIRE_PATIENT("Raftwire"),

  /** Raftwire without TLS. */
  RAFTWIRE_PLAIN("Raftwire"),

  /** Another build of Raftwire, whose benchmark jar the system property {@code baseline} names. */
  BASELINE("Raftwire"),

  /** The composed service of that other build. */
  COMPOSED_BASELINE("Composed");

  /** The system property with the election timeout of Raftwire's hosts. */
  static final String ELECTION_SECONDS = "election.seconds";

  /** As in core/docs/deploy.md#jvm-options. */
  static final List<String> TUNED_OPTIONS =
      List.of(
          "-XX:+UseParallelGC",
          "-XX:+UseTransparentHugePages",
          "-XX:FreqInlineSize=50",
          "-XX:InlineSmallCode=500",
          "-XX:Tier3DelayOn=1",
          "-XX:Tier3DelayOff=0");

  private final String adapter;

  Library(String adapter) {
    this.adapter = adapter;
  }

  boolean isOurs() {
    return this != SOFAJRAFT && this != RATIS && this != DRAGONBOAT;
  }

  /** Returns whether it gets secrets. The other libraries keep their default, which is no TLS. */
  boolean hasTls() {
    return isOurs() && this != RAFTWIRE_PLAIN;
  }

  String mainClass() {
    return Library.class.getPackageName() + "." + adapter + "Cluster";
  }

  String clientClass() {
    return adapterClass("Client");
  }

  String hostClass() {
    return adapterClass("Host");
  }

  private String adapterClass(String kind) {
    if (adapter.equals(COMPOSED.adapter)) {
      throw new IllegalArgumentException("--contenders: " + this + " (expected: only with node)");
    }
    return Library.class.getPackageName() + "." + adapter + kind;
  }

  /** Builds its Go program, or checks that Maven has built its classes. */
  void prepare() throws IOException, InterruptedException {
    if (this != DRAGONBOAT) {
      classPath();
      return;
    }
    buildGo(target().resolveSibling(""), target().resolve(toString()));
  }

  static void buildGo(Path source, Path program) throws IOException, InterruptedException {
    ProcessBuilder go =
        new ProcessBuilder(
            "go", "build", "-C", source.toString(), "-trimpath", "-o", program.toString(), ".");
    go.environment().put("CGO_ENABLED", "0"); // needs no C compiler
    String failure = "cannot build " + source + " (expected: Go 1.27 on the PATH)";
    int status;
    try {
      status = go.redirectError(ProcessBuilder.Redirect.INHERIT).start().waitFor();
    } catch (IOException e) {
      throw new IOException(failure, e);
    }
    if (status != 0) {
      throw new IOException(failure);
    }
  }

  /** Returns a line with its runtime and options. The user's options apply only to Raftwire. */
  String describe(List<String> options) {
    if (this == DRAGONBOAT) {
      return this + ": Go, without TLS";
    }
    List<String> all = jvmOptions(options);
    return "%s: Java %s, %s%s, with %s"
        .formatted(
            this,
            Runtime.version(),
            hasTls() ? "with a secret" : "without TLS",
            isOurs() ? ", with meters" : "",
            all.isEmpty() ? "default options" : String.join(" ", all));
  }

  private List<String> jvmOptions(List<String> given) {
    List<String> options = new ArrayList<>(this == RAFTWIRE_TUNED ? TUNED_OPTIONS : List.of());
    if (this == RAFTWIRE_PATIENT) {
      options.add("-D" + ELECTION_SECONDS + "=5");
    }
    options.addAll(isOurs() ? given : List.of());
    return options;
  }

  /** Returns the command that starts its process. A Go program has no options and no main class. */
  List<String> command(List<String> options, String mainClass) throws IOException {
    if (this == DRAGONBOAT) {
      return List.of(target().resolve(toString()).toString());
    }
    List<String> command = new ArrayList<>();
    command.add(Path.of(System.getProperty("java.home"), "bin", "java").toString());
    command.add("--enable-native-access=ALL-UNNAMED");
    command.add("-Draftwire.log=ERROR"); // a member dials before the others listen
    if (isOurs()) {
      command.add(Deployment.JDK_TLS);
    }
    if (this == SOFAJRAFT) {
      command.add("--add-opens=java.base/java.lang=ALL-UNNAMED"); // for Bolt's Hessian serializer
    }
    command.addAll(jvmOptions(options));
    Collections.addAll(command, "-cp", classPath(), mainClass);
    return command;
  }

  private Path target() {
    return Workspace.target().resolveSibling("src/contenders/" + this + "/target");
  }

  /** Returns the class path of its process. Those of the others contain none of our libraries. */
  private String classPath() throws IOException {
    if (isOurs()) {
      return Workspace.classPath(this == BASELINE || this == COMPOSED_BASELINE);
    }
    Path built = target();
    Path dependencies = built.resolve("classpath");
    if (!Files.exists(dependencies)) {
      throw new IOException(
          dependencies
              + ": missing (expected: a build with -Pcontenders, or --contenders raftwire)");
    }
    return built.resolve("classes") + File.pathSeparator + Files.readString(dependencies).strip();
  }

  @Override
  public String toString() {
    return name().toLowerCase(Locale.ROOT).replace('_', '-');
  }

  /** Parses a name. */
  static final class Converter implements ITypeConverter<Library> {
    @Override
    public Library convert(String name) {
      return Arrays.stream(values())
          .filter(library -> library.toString().equals(name))
          .findFirst()
          .orElseThrow(
              () ->
                  new TypeConversionException(
                      "\"" + name + "\" (expected: one of " + Arrays.toString(values()) + ")"));
    }
  }
}
