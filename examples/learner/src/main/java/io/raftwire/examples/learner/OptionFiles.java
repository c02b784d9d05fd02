// Copyright 2026 The Raftwire Authors
// SPDX-License-Identifier: Apache-2.0
package io.raftwire.examples.learner;

import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;

/**
 * Expands option files, given as {@code @FILE}. Each line holds one option, and everything after
 * its name is the value, so a password may contain spaces and quotes. A line that starts with
 * {@code #} is a comment.
 *
 * <p>Neither of picocli's formats can replace this one. Its simplified format refuses the line
 * {@code --user root:secret}, and prints the password in the error. Its default format splits a
 * password at a space, and silently truncates it at a {@code #}.
 */
final class OptionFiles {

  private OptionFiles() {}

  /** Returns the arguments with each {@code @FILE} replaced by the options in that file. */
  static String[] expand(String... arguments) {
    List<String> all = new ArrayList<>();
    for (String argument : arguments) {
      if (argument.startsWith("@") && Files.exists(Path.of(argument.substring(1)))) {
        lines(Path.of(argument.substring(1))).forEach(line -> all.addAll(option(line)));
      } else {
        all.add(argument);
      }
    }
    return all.toArray(String[]::new);
  }

  private static List<String> lines(Path file) {
    try {
      return Files.readAllLines(file).stream()
          .map(line -> line.replaceFirst("^\uFEFF", "").stripLeading())
          .filter(line -> !line.isEmpty() && !line.startsWith("#"))
          .toList();
    } catch (IOException e) {
      throw new UncheckedIOException(
          "@" + file + " (expected: a readable file with one option per line): " + e, e);
    }
  }

  private static List<String> option(String line) {
    String[] parts = line.split("[ =]", 2);
    return List.of(parts);
  }
}
