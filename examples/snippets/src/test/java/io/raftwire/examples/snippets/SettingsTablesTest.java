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
import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** Checks that each settings table has all settings of its builder, with the builder's defaults. */
class SettingsTablesTest {

  private static final String PROPERTY = "Spring property";
  private static final Pattern QUANTITY =
      Pattern.compile("([\\d,]+) ?(ms|s|min|m|KB|KiB|MB|MiB|GiB|GB|)");
  private static final Pattern SHARE =
      Pattern.compile(
          "(?:1/(\\d+) of |one less than )?the (heap|processors)(?:, (?:from (.+) )?up to (.+))?");
  private static final Pattern PER_HEAP = Pattern.compile("1 per (.+) of heap(, .+|)");
  private static final Pattern PART_OF_SETTING = Pattern.compile("1/(\\d+) of (\\w+)");

  @Test
  void node() throws Exception {
    assertSame(table("RaftNodeBuilder"), BuilderDefaults.node());
  }

  @Test
  void host() throws Exception {
    Map<String, String> defaults = BuilderDefaults.host();
    // The host's table lists only what differs from the node's.
    Map<String, String> table = table("RaftNodeBuilder");
    table.keySet().retainAll(defaults.keySet());
    table.putAll(table("RaftHostBuilder"));
    assertSame(table, defaults);
  }

  @Test
  void driver() throws Exception {
    assertSame(table("RaftDriver.Builder"), BuilderDefaults.driver());
  }

  @Test
  void transport() throws Exception {
    assertSame(table("RaftHttpConfig.Builder"), BuilderDefaults.transport());
  }

  @Test
  void tls() throws Exception {
    assertSame(table("PeerTls.Builder"), BuilderDefaults.tls());
  }

  @Test
  void metrics() throws Exception {
    assertSame(table("MicrometerRecorder.Builder"), BuilderDefaults.metrics());
  }

  @Test
  void clientPort() throws Exception {
    assertSame(table("RaftHttpClientPort.Builder"), BuilderDefaults.clientPort());
  }

  @Test
  void client() throws Exception {
    assertSame(table("RaftClient.Builder"), BuilderDefaults.client());
  }

  @Test
  void connector() throws Exception {
    assertSame(table("RaftHttpConnector.Builder"), BuilderDefaults.connector());
  }

  /** A property stands in the row of its builder's setting, or else in a table of its own. */
  @Test
  void starter() throws Exception {
    Map<String, String> properties = table(PROPERTY);
    for (String title : titlesWithProperties()) {
      for (String[] row : rows(title)) {
        String property = row[3].replace(" (required)", "");
        if (!property.isEmpty()) {
          // The node's row comes before the host's, whose default host() checks.
          properties.putIfAbsent(property, property.equals(row[3]) ? row[2] : "required");
        }
      }
    }
    Map<String, String> defaults = BuilderDefaults.starter();
    defaults.replaceAll((_, value) -> quantity(value));
    assertSame(properties, defaults);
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
      test.clientPort();
    }
  }

  private static void assertSame(Map<String, String> table, Map<String, String> defaults) {
    Map<String, String> documented = new TreeMap<>();
    table.forEach((setting, cell) -> documented.put(setting, evaluate(cell, table)));
    assertThat(documented).as("the documented table").containsExactlyInAnyOrderEntriesOf(defaults);
  }

  /** Returns the cell in the column "default" for each setting in the first column. */
  private static Map<String, String> table(String title) throws IOException {
    Map<String, String> table = new TreeMap<>();
    for (String[] row : rows(title)) {
      for (String setting : row[1].split(", ", -1)) {
        assertThat(table.put(setting, row[2])).as("an earlier row for %s", setting).isNull();
      }
    }
    return table;
  }

  private static List<String[]> rows(String title) throws IOException {
    List<String[]> rows =
        lines()
            .dropWhile(cells -> !isHeader(cells) || !cells[1].equals(title))
            .takeWhile(cells -> cells.length > 1)
            .skip(2)
            .toList();
    assertThat(rows).as("the table of %s", title).isNotEmpty();
    return rows;
  }

  private static List<String> titlesWithProperties() throws IOException {
    return lines()
        .filter(cells -> isHeader(cells) && cells[3].equals(PROPERTY))
        .map(cells -> cells[1])
        .toList();
  }

  private static boolean isHeader(String[] cells) {
    return cells.length > 3 && cells[2].equals("default");
  }

  /** Returns the cells of each line of the page. A row's first cell has the index 1. */
  private static Stream<String[]> lines() throws IOException {
    return Files.readAllLines(Documents.ROOT.resolve("core/docs/settings.md")).stream()
        .map(line -> line.replace("`", "").split(" *\\| *", -1));
  }

  /** Returns a cell's value in this JVM, in the notation of {@link BuilderDefaults}. */
  private static String evaluate(String cell, Map<String, String> table) {
    Matcher perHeap = PER_HEAP.matcher(cell);
    if (perHeap.matches()) {
      return evaluate("1/" + quantity(perHeap.group(1)) + " of the heap" + perHeap.group(2), table);
    }
    Matcher share = SHARE.matcher(cell);
    if (share.matches()) {
      Runtime runtime = Runtime.getRuntime();
      long all =
          share.group(2).equals("heap") ? runtime.maxMemory() : runtime.availableProcessors();
      long value = share.group(1) == null ? all : all / Long.parseLong(share.group(1));
      value -= cell.startsWith("one less") ? 1 : 0;
      long min = share.group(3) == null ? 0 : Long.parseLong(quantity(share.group(3)));
      long max = share.group(4) == null ? value : Long.parseLong(quantity(share.group(4)));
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
      case "KiB", "KB" -> Long.toString(number << 10);
      case "MiB", "MB" -> Long.toString(number << 20); // Spring's MB is binary.
      case "GiB", "GB" -> Long.toString(number << 30);
      default -> Long.toString(number);
    };
  }
}
