// Copyright 2026 The Raftwire Authors
// SPDX-License-Identifier: Apache-2.0
package io.raftwire.examples.snippets;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** Checks that each settings table has all settings of its builder, with the builder's defaults. */
class SettingsTablesTest {

  private static final Pattern QUANTITY = Pattern.compile("([\\d,]+) ?(ms|s|min|m|MB|MiB|GiB|GB|)");
  private static final Pattern SHARE =
      Pattern.compile("(?:1/(\\d+) of )?the (heap|processors), (?:from (.+) )?up to (.+)");
  private static final Pattern PART_OF_SETTING = Pattern.compile("1/(\\d+) of (\\w+)");

  @Test
  void node() throws Exception {
    assertSame(table("core/node/REFERENCE.md", "RaftNodeBuilder"), BuilderDefaults.node());
  }

  @Test
  void host() throws Exception {
    Map<String, String> defaults = BuilderDefaults.host();
    // The host's table lists only what differs from the node's.
    Map<String, String> table = table("core/node/REFERENCE.md", "RaftNodeBuilder");
    table.keySet().retainAll(defaults.keySet());
    table.putAll(table("core/host/REFERENCE.md", "RaftHostBuilder"));
    assertSame(table, defaults);
  }

  @Test
  void transport() throws Exception {
    assertSame(
        table("reactor-http/base/README.md", "RaftHttpConfig.Builder"),
        BuilderDefaults.transport());
  }

  @Test
  void tls() throws Exception {
    assertSame(table("reactor-http/base/README.md", "PeerTls.Builder"), BuilderDefaults.tls());
  }

  @Test
  void metrics() throws Exception {
    assertSame(
        table("metrics/transport/README.md", "MicrometerRecorder.Builder"),
        BuilderDefaults.metrics());
  }

  @Test
  void starter() throws Exception {
    assertSame(
        table("examples/spring-boot-starter/README.md", "raftwire."), BuilderDefaults.starter());
  }

  /** One JVM shows only one part of a default such as "1/8 of the heap, up to 192 MiB". */
  @ParameterizedTest
  @CsvSource({"128m, 1", "1g, 4", "16g, 16"})
  @Tag("long")
  void defaultsThatDependOnTheMachine(String heap, int processors) throws Exception {
    Process process =
        new ProcessBuilder(
                Path.of(System.getProperty("java.home"), "bin", "java").toString(),
                "-Xms16m",
                "-Xmx" + heap,
                "-XX:ActiveProcessorCount=" + processors,
                "-XX:+UseSerialGC",
                "-XX:TieredStopAtLevel=1",
                "-cp",
                System.getProperty("java.class.path"),
                OtherJvm.class.getName())
            .redirectErrorStream(true)
            .start();
    String output = new String(process.getInputStream().readAllBytes(), UTF_8);
    assertThat(process.waitFor()).as("%s", output).isZero();
  }

  /** Repeats the tests whose defaults depend on the heap or the processors. */
  static final class OtherJvm {
    private OtherJvm() {}

    public static void main(String[] args) throws Exception {
      SettingsTablesTest test = new SettingsTablesTest();
      test.node();
      test.host();
      test.transport();
    }
  }

  private static void assertSame(Map<String, String> table, Map<String, String> defaults) {
    Map<String, String> documented = new TreeMap<>();
    table.forEach((setting, cell) -> documented.put(setting, evaluate(cell, table)));
    assertThat(documented).as("the documented table").containsExactlyInAnyOrderEntriesOf(defaults);
  }

  /** Returns the cell in the column "default" for each setting in the first column. */
  private static Map<String, String> table(String document, String title) throws IOException {
    List<String> rows =
        Files.readAllLines(Documents.ROOT.resolve(document)).stream()
            .map(line -> line.replace("`", ""))
            .dropWhile(line -> !line.startsWith("| " + title + " | default |"))
            .takeWhile(line -> line.startsWith("|"))
            .skip(2)
            .toList();
    assertThat(rows).as("the table of %s in %s", title, document).isNotEmpty();
    Map<String, String> table = new TreeMap<>();
    for (String row : rows) {
      String[] cells = row.split(" *\\| *", -1);
      for (String setting : cells[1].split(", ", -1)) {
        assertThat(table.put(setting, cells[2])).as("an earlier row for %s", setting).isNull();
      }
    }
    return table;
  }

  /** Returns a cell's value in this JVM, in the notation of {@link BuilderDefaults}. */
  private static String evaluate(String cell, Map<String, String> table) {
    Matcher share = SHARE.matcher(cell);
    if (share.matches()) {
      Runtime runtime = Runtime.getRuntime();
      long all =
          share.group(2).equals("heap") ? runtime.maxMemory() : runtime.availableProcessors();
      long value = share.group(1) == null ? all : all / Long.parseLong(share.group(1));
      long min = share.group(3) == null ? 0 : Long.parseLong(quantity(share.group(3)));
      long max = Long.parseLong(quantity(share.group(4)));
      return Long.toString(Math.max(min, Math.min(max, value)));
    }
    Matcher part = PART_OF_SETTING.matcher(cell);
    if (part.matches()) {
      Duration whole = Duration.parse(quantity(table.getOrDefault(part.group(2), cell)));
      return whole.dividedBy(Long.parseLong(part.group(1))).toString();
    }
    return quantity(cell);
  }

  /** Converts a size to bytes and a duration to ISO 8601. Returns other text as it is. */
  private static String quantity(String text) {
    Matcher quantity = QUANTITY.matcher(text);
    if (!quantity.matches()) {
      return text;
    }
    long number = Long.parseLong(quantity.group(1).replace(",", ""));
    return switch (quantity.group(2)) {
      case "ms" -> Duration.ofMillis(number).toString();
      case "s" -> Duration.ofSeconds(number).toString();
      case "min", "m" -> Duration.ofMinutes(number).toString();
      case "MiB", "MB" -> Long.toString(number << 20); // Spring's MB is binary.
      case "GiB", "GB" -> Long.toString(number << 30);
      default -> Long.toString(number);
    };
  }
}
