// Copyright 2026 The Raftwire Authors
// SPDX-License-Identifier: Apache-2.0
package io.raftwire.examples.learner;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.regex.Pattern;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Model.OptionSpec;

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

  private static final Pattern SEPARATOR = Pattern.compile("=|\\h+(=\\h+)?");
  private static final Pattern SECOND_OPTION = Pattern.compile("(^|\\h)\\p{Pd}+\\p{Alpha}");
  private static final String WITH_PASSWORD = "--user";

  private OptionFiles() {}

  /**
   * Returns the arguments with each {@code @FILE} replaced by the options in that file.
   *
   * @throws IllegalArgumentException if a file is unreadable, or a line is not one option. The
   *     message does not quote the line, as picocli would.
   */
  static String[] expand(CommandSpec command, String... arguments) {
    List<String> all = new ArrayList<>();
    for (String argument : arguments) {
      if (argument.startsWith("@") && !Files.notExists(Path.of(argument.substring(1)))) {
        all.addAll(options(command.optionsMap(), Path.of(argument.substring(1))));
      } else {
        all.add(argument);
      }
    }
    return all.toArray(String[]::new);
  }

  private static List<String> options(Map<String, OptionSpec> known, Path file) {
    List<String> options = new ArrayList<>();
    int number = 0;
    for (String whole : lines(file)) {
      number++;
      String line = whole.replaceFirst("^[\uFEFF\\h]+", "");
      if (line.isEmpty() || line.startsWith("#")) {
        continue;
      }
      String[] parts = SEPARATOR.split(line, 2);
      OptionSpec previous = options.isEmpty() ? null : known.get(options.getLast());
      if (!known.containsKey(parts[0]) && previous != null && previous.arity().min() > 0) {
        // The value is on a line of its own.
        parts = new String[] {options.removeLast(), line};
      }
      String name = parts[0];
      String value = parts.length > 1 ? parts[1] : "";
      OptionSpec option = known.get(name);
      if (option == null) {
        throw invalid(file, number, "it does not begin with the name of an option");
      } else if (!name.equals(WITH_PASSWORD) && SECOND_OPTION.matcher(value).find()) {
        throw invalid(file, number, "it has a second option");
      } else if (option.arity().max() == 0 && !value.matches("(?i)|true|false")) {
        throw invalid(file, number, name + " takes no value");
      }
      options.add(value.isEmpty() && !line.endsWith("=") ? name : name + "=" + value);
    }
    return options;
  }

  private static List<String> lines(Path file) {
    try {
      return Files.readAllLines(file);
    } catch (IOException e) {
      throw new IllegalArgumentException(
          "@" + file + " (expected: a readable file with one option per line): " + e, e);
    }
  }

  private static IllegalArgumentException invalid(Path file, int line, String problem) {
    return new IllegalArgumentException(
        "@%s, line %d: %s (expected: one option, such as --count 3)"
            .formatted(file, line, problem));
  }
}
