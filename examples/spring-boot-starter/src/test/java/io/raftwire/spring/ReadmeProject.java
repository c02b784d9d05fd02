// Copyright 2026 The Raftwire Authors
// SPDX-License-Identifier: Apache-2.0
package io.raftwire.spring;

import static java.util.stream.Collectors.joining;
import static org.assertj.core.api.Assertions.assertThat;

import java.io.File;
import java.io.IOException;
import java.lang.ProcessBuilder.Redirect;
import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpRequest.BodyPublishers;
import java.net.http.HttpResponse;
import java.net.http.HttpResponse.BodyHandlers;
import java.nio.file.DirectoryStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import javax.tools.ToolProvider;

/** The application of core/docs/spring.md in a directory, and the processes that run there. */
final class ReadmeProject {

  static final HttpClient HTTP = HttpClient.newHttpClient();

  private static final String CLASS_PATH = System.getProperty("java.class.path");
  // The guide's application has only WebFlux.
  private static final Pattern SERVLET_STACK =
      Pattern.compile("(webmvc|tomcat|servlet)[^/\\\\]*\\.jar$");
  private static final List<String> CLASSES =
      List.of("CounterApplication", "FeedController", "CounterTest", "Jobs", "JobService");

  private final Path directory;
  private final List<Process> processes = new ArrayList<>();

  ReadmeProject(Path directory) {
    this.directory = directory;
  }

  /** Writes the guide's files, and compiles the Java of both pages about the starter. */
  void compile() throws IOException {
    Files.writeString(directory.resolve("application.properties"), blocks("properties").getFirst());
    Path pages = Files.createDirectory(directory.resolve("static"));
    Files.writeString(pages.resolve("index.html"), blocks("html").getFirst());
    List<String> java = blocks("java");
    assertThat(java).hasSameSizeAs(CLASSES);
    List<String> arguments =
        new ArrayList<>(
            List.of("-parameters", "-proc:none", "-cp", CLASS_PATH, "-d", directory.toString()));
    for (int i = 0; i < java.size(); i++) {
      Path source = directory.resolve(CLASSES.get(i) + ".java");
      arguments.add(Files.writeString(source, java.get(i)).toString());
    }
    String[] array = arguments.toArray(String[]::new);
    assertThat(ToolProvider.getSystemJavaCompiler().run(null, null, null, array)).isZero();
  }

  Process start(int member, String... settings) throws IOException {
    return start(member, List.of(), settings);
  }

  Process start(int member, List<String> jvmOptions, String... settings) throws IOException {
    // Without the tests' own classes and logging configuration.
    String libraries =
        Stream.of(CLASS_PATH.split(File.pathSeparator))
            .filter(entry -> !Files.exists(Path.of(entry, "logback-test.xml")))
            .filter(entry -> !SERVLET_STACK.matcher(entry).find())
            .collect(joining(File.pathSeparator));
    List<String> command =
        new ArrayList<>(
            List.of(
                Path.of(System.getProperty("java.home"), "bin", "java").toString(),
                "-XX:TieredStopAtLevel=1",
                "-XX:+UseSerialGC",
                "-XX:+UnlockDiagnosticVMOptions",
                "-XX:-BytecodeVerificationRemote",
                "-Xmx256m",
                "-cp",
                directory + File.pathSeparator + libraries,
                "com.example.CounterApplication",
                "--member=" + member));
    command.addAll(1, jvmOptions);
    command.addAll(List.of(settings));
    return run(Integer.toString(member), command);
  }

  /** Starts a process, and appends its output to the log with that name. */
  Process run(String name, List<String> command) throws IOException {
    Process process =
        new ProcessBuilder(command)
            .directory(directory.toFile())
            .redirectErrorStream(true)
            .redirectOutput(Redirect.appendTo(directory.resolve(name + ".log").toFile()))
            .start();
    processes.add(process);
    return process;
  }

  String log(int member) throws IOException {
    return Files.readString(directory.resolve(member + ".log"));
  }

  /** Kills the processes that still run. */
  void stop() throws IOException, InterruptedException {
    for (Process process : processes) {
      process.destroyForcibly().waitFor();
    }
    // The directory is deleted, and a failure could not be explained without the logs.
    try (DirectoryStream<Path> logs = Files.newDirectoryStream(directory, "*.log")) {
      for (Path log : logs) {
        System.out.println(log.getFileName() + ":\n" + Files.readString(log));
      }
    }
  }

  static HttpResponse<String> send(String method, String url)
      throws IOException, InterruptedException {
    return HTTP.send(
        HttpRequest.newBuilder(URI.create(url))
            .timeout(Duration.ofMinutes(1))
            .method(method, BodyPublishers.noBody())
            .build(),
        BodyHandlers.ofString());
  }

  /** Returns the blocks in a language from both pages about the starter, in their order. */
  static List<String> blocks(String language) throws IOException {
    return Stream.concat(
            blocks("spring.md", language).stream(),
            blocks("spring-operations.md", language).stream())
        .toList();
  }

  /** Returns the blocks in a language from one page of the manual. */
  static List<String> blocks(String page, String language) throws IOException {
    return Pattern.compile("(?ms)^ *```" + language + "\\R(.*?)^ *```")
        .matcher(Files.readString(Path.of("../../core/docs", page)))
        .results()
        .map(block -> block.group(1))
        .toList();
  }
}
