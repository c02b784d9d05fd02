// Copyright 2026 The Raftwire Authors
// SPDX-License-Identifier: Apache-2.0
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.TreeMap;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Stream;

/** Prints the total of the latest build's tests, which Maven counts only for each module. */
class TestCount {

  // The root POM sets this property, so that the reports of earlier builds are not counted.
  private static final Pattern BUILD = Pattern.compile("name=\"build.start\" value=\"(.+?)\"");

  private record Count(long all, long failed, long skipped) {
    Count plus(Count other) {
      return new Count(all + other.all, failed + other.failed, skipped + other.skipped);
    }
  }

  public static void main(String[] args) throws IOException {
    TreeMap<String, Count> builds = new TreeMap<>();
    try (Stream<Path> files = Files.walk(Path.of("."), 5)) {
      for (Path file : files.filter(one -> one.toString().matches(".*TEST-.*\\.xml")).toList()) {
        String xml = Files.readString(file, StandardCharsets.ISO_8859_1);
        Matcher build = BUILD.matcher(xml);
        if (build.find()) {
          Count count =
              new Count(count(xml, "testcase"), count(xml, "failure|error"), count(xml, "skipped"));
          builds.merge(build.group(1), count, Count::plus);
        }
      }
    }
    if (builds.isEmpty()) {
      System.err.println(
          "no test reports (expected: to run in the project's root, after mvn test)");
      System.exit(1);
    }
    Count last = builds.lastEntry().getValue();
    System.out.printf(
        "%d passed, %d failed, %d skipped%n",
        last.all - last.failed - last.skipped, last.failed, last.skipped);
  }

  private static long count(String xml, String element) {
    return Pattern.compile("(?m)^ +<(" + element + ")\\b").matcher(xml).results().count();
  }
}
