// Copyright 2026 The Raftwire Authors
// SPDX-License-Identifier: Apache-2.0
package io.raftwire.examples.admin;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.regex.Pattern;

/**
 * An {@code sh} block of a runbook, and the {@code text} block that directly follows it. A {@code
 * bash} block is no step.
 *
 * @param expected lines that the commands print, in any order
 */
record RunbookStep(String commands, List<String> expected) {

  private static final Pattern BLOCKS =
      Pattern.compile("(?ms)^ *```sh\n(.*?)^ *```\n(?:\n *```text\n(.*?)^ *```)?");

  static String page(String name) throws IOException {
    return Files.readString(Path.of("../../core/docs", name));
  }

  static List<RunbookStep> in(String page) {
    return BLOCKS
        .matcher(page)
        .results()
        .map(
            block ->
                new RunbookStep(
                    block.group(1).replaceAll("(?m)^ +| +#.*", ""),
                    block.group(2) == null
                        ? List.of()
                        : block.group(2).lines().filter(line -> !line.matches("[ .]*")).toList()))
        .toList();
  }

  /** Returns whether the step only shows a status, which may take a while to be as expected. */
  boolean isRepeatable() {
    return commands.matches("raftwire-admin status .*\n");
  }

  /** Returns the expected lines that an output lacks. Ids, ports, indexes and sizes may differ. */
  List<String> missingIn(String output) {
    List<String> printed = output.lines().map(RunbookStep::normalize).toList();
    return expected.stream()
        .filter(
            line -> {
              String id = "\\\\E[0-9a-f]+\\\\Q";
              String regex = Pattern.quote(normalize(line)).replaceAll("\\b[0-9a-f]{12,16}\\b", id);
              return printed.stream().noneMatch(Pattern.compile(regex).asMatchPredicate());
            })
        .toList();
  }

  private static String normalize(String line) {
    return line.strip()
        .replaceAll(" +", " ")
        .replaceAll("(?<=127\\.0\\.0\\.1:|index )\\d+|\\d+(?= bytes)", "N");
  }
}
