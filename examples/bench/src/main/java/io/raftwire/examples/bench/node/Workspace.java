// Copyright 2026 The Raftwire Authors
// SPDX-License-Identifier: Apache-2.0
package io.raftwire.examples.bench.node;

import io.raftwire.examples.etcd.testing.Ports;
import java.io.IOException;
import java.net.URISyntaxException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.TimeUnit;
import java.util.jar.JarFile;
import java.util.stream.Stream;

/** A benchmark's temporary directory, ports and processes. Also cleans up after Ctrl-C. */
public final class Workspace implements AutoCloseable {

  private final Path directory;
  private final List<Process> processes = new CopyOnWriteArrayList<>();

  /** Creates the directory in a parent, which should be on a disk: on tmpfs, fsync is free. */
  public Workspace(Path parent) throws IOException {
    if (!Files.isDirectory(parent)) {
      throw new IOException("--directory: " + parent + " (expected: an existing directory)");
    }
    directory = Files.createTempDirectory(parent.toAbsolutePath(), "node");
    Runtime.getRuntime().addShutdownHook(new Thread(this::close));
  }

  /** Returns Maven's target directory, which contains this program. */
  public static Path target() {
    try {
      return Path.of(Workspace.class.getProtectionDomain().getCodeSource().getLocation().toURI())
          .resolveSibling("");
    } catch (URISyntaxException e) {
      throw new IllegalStateException(e);
    }
  }

  /**
   * Returns this program's class path, or the jar that the system property {@code baseline} names.
   */
  public static String classPath(boolean baseline) throws IOException {
    if (!baseline) {
      return System.getProperty("java.class.path");
    }
    String jar = System.getProperty("baseline", "");
    if (!Files.isRegularFile(Path.of(jar))) {
      throw new IOException(
          "-Dbaseline: \"" + jar + "\" (expected: the raftwire-bench.jar of another build)");
    }
    try (JarFile classes = new JarFile(jar)) {
      if (classes.getEntry(Deployment.class.getName().replace('.', '/') + ".class") == null) {
        throw new IOException(
            "-Dbaseline: " + jar + " (expected: a build that benchmarks with a secret)");
      }
    }
    return Path.of(jar).toAbsolutePath().toString();
  }

  /** Returns the temporary directory. */
  public Path directory() {
    return directory;
  }

  /** Returns unused ports of 127.0.0.1. */
  List<Integer> ports(int count) {
    return Stream.generate(Ports::free).limit(count).toList();
  }

  /** Starts a process of a library; see {@link Library#command}. */
  Jvm start(Library library, List<String> options, String mainClass, List<?> arguments)
      throws IOException {
    List<String> command = new ArrayList<>(library.command(options, mainClass));
    arguments.forEach(argument -> command.add(argument.toString()));
    ProcessBuilder builder = new ProcessBuilder(command);
    if (library.hasTls()) {
      builder.environment().putAll(Deployment.SECRETS);
    }
    return new Jvm(library, start(builder));
  }

  /** Starts a process that stops with this workspace. */
  Process start(ProcessBuilder builder) throws IOException {
    Process process = builder.redirectError(ProcessBuilder.Redirect.INHERIT).start();
    processes.add(process);
    return process;
  }

  /** Returns the fields of a process's next response, and copies other lines to standard error. */
  static List<String> receive(Process process, String name) throws IOException {
    while (true) {
      String line = process.inputReader().readLine();
      if (line == null) {
        throw new IOException("the process of " + name + " exited unexpectedly");
      }
      if (line.startsWith(Cluster.RESPONSE)) {
        return List.of(line.substring(Cluster.RESPONSE.length()).split(" ", -1));
      }
      System.err.println(line);
    }
  }

  /** Starts a JVM with a main class of this program, and without secrets. */
  public Process startJava(List<String> options, Class<?> mainClass, List<?> arguments)
      throws IOException {
    return start(Library.RAFTWIRE_PLAIN, options, mainClass.getName(), arguments).process();
  }

  /**
   * Lets the processes exit normally, so that profilers write their files, and deletes the data.
   */
  @Override
  public synchronized void close() {
    try {
      for (Process process : processes) {
        process.toHandle().destroy();
        if (!process.waitFor(30, TimeUnit.SECONDS)) {
          process.destroyForcibly().waitFor();
        }
      }
      if (Files.exists(directory)) {
        try (Stream<Path> files = Files.walk(directory)) {
          for (Path file : files.sorted(Comparator.reverseOrder()).toList()) {
            Files.delete(file);
          }
        }
      }
    } catch (IOException | InterruptedException e) {
      System.err.println("cannot delete " + directory + ": " + e);
    }
  }

  /** A process, and the library that it runs. */
  record Jvm(Library library, Process process) {

    void send(String request) throws IOException {
      process.outputWriter().append(request).append('\n').flush();
    }

    List<String> receive() throws IOException {
      return Workspace.receive(process, library.toString());
    }

    long cpuNanos() {
      return process.info().totalCpuDuration().orElseThrow().toNanos();
    }
  }
}
