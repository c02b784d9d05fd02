// Copyright 2026 The Raftwire Authors
// SPDX-License-Identifier: Apache-2.0
package io.raftwire.examples.bench.node;

import java.io.File;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Arrays;
import java.util.Locale;
import picocli.CommandLine.ITypeConverter;
import picocli.CommandLine.TypeConversionException;

/** The contenders of the node and groups benchmarks. */
enum Library {
  RAFTWIRE("Raftwire"),
  SOFAJRAFT("SofaJraft"),
  RATIS("Ratis");

  private final String adapter;

  Library(String adapter) {
    this.adapter = adapter;
  }

  String mainClass() {
    return Library.class.getPackageName() + "." + adapter + "Cluster";
  }

  String hostClass() {
    return Library.class.getPackageName() + "." + adapter + "Host";
  }

  /** Returns the class path of its process. Those of the others contain none of our libraries. */
  String classPath() throws IOException {
    if (this == RAFTWIRE) {
      return System.getProperty("java.class.path");
    }
    Path built = Workspace.target().resolveSibling("src/contenders/" + this + "/target");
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
    return name().toLowerCase(Locale.ROOT);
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
