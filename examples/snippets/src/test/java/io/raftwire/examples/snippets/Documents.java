// Copyright 2026 The Raftwire Authors
// SPDX-License-Identifier: Apache-2.0
package io.raftwire.examples.snippets;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.stream.Stream;

/** Finds the repository's Markdown files. */
final class Documents {

  static final Path ROOT = Path.of("../..").toAbsolutePath().normalize();

  private Documents() {}

  /**
   * Returns the files below a directory, except in build output and in other tools' directories.
   */
  static List<Path> below(Path directory) throws IOException {
    return below(directory, ".md");
  }

  /** Returns the files with another suffix, in the same directories. */
  static List<Path> below(Path directory, String suffix) throws IOException {
    List<Path> documents = new ArrayList<>();
    try (Stream<Path> children = Files.list(directory)) {
      for (Path child : children.sorted().toList()) {
        String name = child.getFileName().toString();
        boolean hidden = name.startsWith(".") && !name.equals(".github");
        if (name.endsWith(suffix)) {
          documents.add(child);
        } else if (Files.isDirectory(child) && !name.equals("target") && !hidden) {
          documents.addAll(below(child, suffix));
        }
      }
    }
    return documents;
  }
}
