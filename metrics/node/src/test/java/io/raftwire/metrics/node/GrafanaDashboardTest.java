// Copyright 2026 The Raftwire Authors
// SPDX-License-Identifier: Apache-2.0
package io.raftwire.metrics.node;

import static org.assertj.core.api.Assertions.assertThat;

import io.raftwire.MessageClass;
import io.raftwire.PeerChannel;
import io.raftwire.metrics.Documented;
import io.raftwire.metrics.MemberMeter;
import io.raftwire.metrics.RaftwireMeter;
import io.raftwire.metrics.docs.DocumentedMeter;
import java.awt.Color;
import java.awt.Rectangle;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Set;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;
import tools.jackson.databind.JsonNode;
import tools.jackson.databind.ObjectMapper;
import tools.jackson.databind.node.ObjectNode;

/** Checks {@code grafana-dashboard.json} without Grafana. */
class GrafanaDashboardTest {

  private static final Path FILE =
      Path.of("../transport/src/main/resources/META-INF/raftwire/grafana-dashboard.json")
          .toAbsolutePath();

  /** The parts of a query that only name a member, or hide a line. */
  private static final String NO_VALUE = "group by \\(.*?}\\)| unless on .*";

  private final ObjectMapper json = new ObjectMapper();
  private final List<JsonNode> charts = new ArrayList<>();
  private JsonNode dashboard;

  @BeforeEach
  void read() throws IOException {
    dashboard = json.readTree(FILE.toFile());
    for (JsonNode panel : dashboard.get("panels")) {
      if (panel.get("type").asString().equals("row")) {
        panel.get("panels").forEach(charts::add);
      } else {
        charts.add(panel);
      }
    }
    assertThat(charts).hasSizeGreaterThan(40);
  }

  @Test
  void atMostTwelvePanelsAreOpen() {
    assertThat(dashboard.get("panels"))
        .filteredOn(panel -> panel.has("targets"))
        .hasSizeBetween(1, 12);
    assertThat(dashboard.get("panels"))
        .filteredOn(row -> !row.path("panels").isEmpty())
        .allMatch(row -> row.get("collapsed").asBoolean());
  }

  @Test
  void everySelectorHasTheOneSelectedJob() {
    JsonNode job = dashboard.at("/templating/list/1");
    assertThat(job.get("name").asString()).isEqualTo("job");
    assertThat(job.get("multi").asBoolean()).isFalse();
    assertThat(job.get("includeAll").asBoolean()).isFalse();

    // Those of panels, annotations and the other variables.
    List<String> queries = new ArrayList<>(dashboard.findValuesAsString("expr"));
    for (JsonNode variable : dashboard.at("/templating/list")) {
      if (!variable.equals(job) && variable.has("definition")) {
        queries.add(variable.at("/query/query").asString());
      }
    }
    assertThat(queries)
        .allSatisfy(
            query ->
                assertThat(query)
                    .contains("{job=\"$job\"")
                    .doesNotContainPattern("(raftwire|etcd)_\\w++(?!\\{job=\"\\$job\")"));
  }

  @Test
  void everyChannelAndClassIsExplained() {
    assertThat(chart("Bytes by channel").get("description").asString())
        .contains(
            Stream.of(PeerChannel.values())
                .filter(channel -> channel != PeerChannel.REPORT) // not shown
                .map(channel -> "`" + channel.label() + "`: ")
                .toList());
    List<String> classes =
        Stream.of(MessageClass.values())
            .filter(messageClass -> messageClass != MessageClass.LOCAL) // never sent
            .map(messageClass -> "`" + messageClass.label() + "`: ")
            .toList();
    for (JsonNode chart : charts) {
      if (chart.findValuesAsString("legendFormat").toString().contains("{{class}}")) {
        assertThat(chart.get("description").asString()).contains(classes);
      }
    }
  }

  @Test
  void theDropsThatRaiseNoAlertAreGray() throws IOException {
    Matcher normal =
        Pattern.compile("dropped_messages_total\\{reason!~\"(.+?)\"")
            .matcher(Files.readString(FILE.resolveSibling("alerts.yml")));
    assertThat(normal.find()).isTrue();
    for (String title : List.of("Drops by reason", "Dropped bytes")) {
      JsonNode override = chart(title).at("/fieldConfig/overrides/0");
      assertThat(chart(title).at("/targets/0/legendFormat").asString()).endsWith(" {{reason}}");
      assertThat(override.at("/matcher/options").asString())
          .isEqualTo("/.* (" + normal.group(1) + ")$/");
      assertThat(override.at("/properties/0/value/fixedColor").asString()).isEqualTo("gray");
    }
  }

  @Test
  void aLegendWithTwoEndsNamesBothById() {
    assertThat(dashboard.findParents("legendFormat"))
        .filteredOn(target -> target.get("legendFormat").asString().contains("{{peer}}"))
        .isNotEmpty()
        .allSatisfy(
            target -> {
              assertThat(target.get("legendFormat").asString())
                  .contains("{{local}}")
                  .doesNotContain("{{instance}}");
              assertThat(target.get("expr").asString())
                  .doesNotContainPattern("sum by \\((?!instance, local, peer)");
            });
  }

  @Test
  void thePanelsByClassAreStacked() {
    for (String title : List.of("Bytes sent by class", "Bytes received by class")) {
      assertThat(chart(title).at("/fieldConfig/defaults/custom/stacking/mode").asString())
          .isEqualTo("normal");
    }
  }

  @Test
  void everyWindowFollowsTheStepAndFitsAScrapeEveryMinute() {
    for (JsonNode target : dashboard.findParents("expr")) {
      String query = target.get("expr").asString();
      Set<String> windows = Scrapes.matches("(?:\\[|offset )([^])\\s]+)", query);
      assertThat(windows).as(query).isSubsetOf("$__interval", "$__rate_interval");
      assertThat(query).doesNotContainPattern("rate\\([^)]*\\$__interval");
      if (!windows.isEmpty()) {
        assertThat(target.path("interval").asString()).as("min step of %s", query).isEqualTo("1m");
      }
    }
  }

  @Test
  void everyWindowOfAnAlertHasTwoScrapesAtTheDefaultInterval() throws IOException {
    String rules = Files.readString(FILE.resolveSibling("alerts.yml"));
    assertThat(Scrapes.matches("\\[(\\d+\\w)]", rules))
        .isNotEmpty()
        .allMatch(window -> Duration.parse("PT" + window).toMinutes() >= 2);
  }

  /** Grafana's palettes all have red and orange, which they give to whichever series comes next. */
  @Test
  void onlyAThresholdOrAStateHasAWarmColor() {
    for (JsonNode chart : charts) {
      JsonNode config = chart.get("fieldConfig");
      assertThat(config.at("/defaults").has("color"))
          .as("%s has a color", chart.get("title"))
          .isTrue();
      for (JsonNode color : config.findParents("mode")) {
        assertThat(color.get("mode").asString()).doesNotContain("palette", "continuous");
      }
      assertThat(config.findValuesAsString("fixedColor"))
          .as("the colors of %s", chart.get("title"))
          .allMatch(GrafanaDashboardTest::isCool);
    }
  }

  private static boolean isCool(String name) {
    if (!name.startsWith("#")) {
      return List.of("gray", "purple", "text").contains(name);
    }
    Color color = Color.decode(name);
    float hue = 360 * Color.RGBtoHSB(color.getRed(), color.getGreen(), color.getBlue(), null)[0];
    return 100 < hue && hue < 280;
  }

  /**
   * Shades alone are too similar. So two parities of the digits in a legend choose one of four
   * hues, and a member has the same hue in each panel that names it by its address.
   */
  @ParameterizedTest
  @ValueSource(
      strings = {
        "1 2 3 4",
        "10.0.0.7:9100 10.0.0.8:9100 10.0.0.9:9100",
        "127.0.0.1:2379 127.0.0.1:12379 127.0.0.1:22379",
        "ledger-0.ledger:8080 ledger-1.ledger:8080 ledger-2.ledger:8080"
      })
  void membersWithConsecutiveNumbersHaveDifferentHues(String members) {
    assertThat(Stream.of(members.split(" ", -1)).map(legend -> color("Leader changes", legend)))
        .doesNotHaveDuplicates();
  }

  @Test
  void whatARestartOrARemovalCausesIsNotRed() {
    assertThat(
            List.of(
                color("Drops by reason", "1 → 2 post-failed"),
                color("Dropped bytes", "1 → 2 stream-lost"),
                color("Send and receive failures", "1 → 2 pipeline"),
                color("Send and receive failures", "1 ← unknown pipeline"),
                color("Disconnects by reason", "1 → 2 closed-by-peer"),
                color("Disconnects by reason", "1 → 2 local"),
                color("Snapshot failures by reason", "1 ↔ 2 busy"),
                color("Failed probes", "1 → 2"),
                color("Groups at risk", "a")))
        .doesNotContain("red");
    assertThat(
            List.of(
                color("Drops by reason", "1 → 2 full"),
                color("Send and receive failures", "1 ← 2 msgapp"),
                color("Disconnects by reason", "1 → 2 read-idle"),
                color("Stopped groups", "a")))
        .containsOnly("red");
  }

  /** Returns the color of a line that is above zero. The last matching override wins. */
  private String color(String title, String legend) {
    JsonNode config = chart(title).get("fieldConfig");
    String color =
        config
            .at("/defaults/color/fixedColor")
            .asString(config.at("/defaults/thresholds/steps/1/color").asString());
    for (JsonNode override : config.get("overrides")) {
      String regex = override.at("/matcher/options").asString().replaceAll("^/|/$", "");
      if (Pattern.compile(regex).matcher(legend).find()) {
        color = override.at("/properties/0/value/fixedColor").asString(color);
      }
    }
    return color;
  }

  @Test
  void gapsAndZerosAreDrawnPlainly() {
    // A tooltip would show this text for each series that has a gap.
    assertThat(dashboard.findValues("noValue")).isEmpty();
    // Grafana gives a line of zeros an axis up to 100, whatever its unit is.
    assertThat(charts)
        .filteredOn(chart -> chart.get("type").asString().equals("timeseries"))
        .allMatch(chart -> chart.at("/fieldConfig/defaults/custom/axisSoftMax").asDouble() > 0);
  }

  private JsonNode chart(String title) {
    return charts.stream()
        .filter(chart -> chart.get("title").asString().equals(title))
        .findFirst()
        .orElseThrow();
  }

  @Test
  void noPanelsOverlap() {
    assertNoOverlap(dashboard.get("panels"), 0);
  }

  private static void assertNoOverlap(JsonNode panels, int top) {
    List<Rectangle> taken = new ArrayList<>();
    for (JsonNode panel : panels) {
      JsonNode at = panel.get("gridPos");
      Rectangle area =
          new Rectangle(
              at.get("x").asInt(), at.get("y").asInt(), at.get("w").asInt(), at.get("h").asInt());
      String title = panel.get("title").asString();
      assertThat(new Rectangle(0, top, 24, 10_000).contains(area))
          .as("%s is within the grid, and below its row", title)
          .isTrue();
      assertThat(taken).as("the areas before %s at %s", title, area).noneMatch(area::intersects);
      taken.add(area);
      // Grafana moves the later panels down when it expands a collapsed row.
      assertNoOverlap(panel.path("panels"), area.y + area.height);
    }
  }

  @Test
  void everyPanelHasAUnitThatFitsItsQueries() {
    for (JsonNode chart : charts) {
      assertThat(chart.get("targets")).isNotEmpty();
      for (JsonNode target : chart.get("targets")) {
        // The line "none" is always 0, and the series that name a member are always 1.
        if (!target.get("legendFormat").asString().equals("none")) {
          assertThat(chart.at("/fieldConfig/defaults/unit").asString())
              .as("the unit of %s", chart.get("title"))
              .isIn(units(target.get("expr").asString().replaceAll(NO_VALUE, "")));
        }
      }
    }
  }

  private static List<String> units(String query) {
    boolean rate = query.contains("rate(") || query.contains("_per_second");
    if (query.contains("_bytes") || query.contains("resource=\"bytes\"")) {
      return List.of(rate ? "Bps" : "bytes");
    }
    if (query.contains("_seconds") && !query.matches("[^/]*_seconds_count[^/]*")) {
      return rate && !query.contains("_bucket") && !query.contains("_count")
          ? List.of("percentunit")
          : List.of("s");
    }
    return rate ? List.of("mps", "cps", "ops") : List.of("none", "short");
  }

  @Test
  void idsAndTitlesAreUnique() {
    assertThat(dashboard.get("panels").findParents("gridPos"))
        .extracting(panel -> panel.get("id"))
        .hasSizeGreaterThan(charts.size())
        .doesNotHaveDuplicates();
    assertThat(charts).extracting(chart -> chart.get("title")).doesNotHaveDuplicates();
  }

  @Test
  void everyMeterHasAPanel() {
    assertThat(String.join("\n", dashboard.findValuesAsString("expr")))
        .contains(
            Stream.<DocumentedMeter[]>of(
                    RaftwireMeter.values(),
                    MemberMeter.values(),
                    NodeMeter.values(),
                    HostMeter.values())
                .flatMap(Stream::of)
                .map(Documented::prometheusName)
                // Only groups that the user has selected have these.
                .filter(name -> !name.startsWith("raftwire_group_"))
                .toList());
  }

  @Test
  @Tag("interop")
  void grafanasSdkDecodesItStrictlyAndRefusesUnknownFields(@TempDir Path directory)
      throws Exception {
    Program.require("go", "golang-go");
    List<String> command =
        new ArrayList<>(
            List.of("go", "-C", "src/test/go/grafana", "run", "-trimpath", ".", FILE.toString()));
    List<String> places =
        List.of(
            "",
            "/templating/list/1",
            "/panels/1",
            "/panels/1/options/legend",
            "/panels/1/targets/0",
            "/panels/1/fieldConfig/defaults",
            "/panels/" + (dashboard.get("panels").size() - 1) + "/gridPos");
    for (int i = 0; i < places.size(); i++) {
      JsonNode broken = dashboard.deepCopy();
      ((ObjectNode) broken.at(places.get(i))).put("misspelled" + i, true);
      Path file = directory.resolve(i + ".json");
      json.writeValue(file.toFile(), broken);
      command.add(file.toString());
    }

    String output = Program.run(command.toArray(String[]::new));

    assertThat(output).contains(FILE + ": ok");
    for (int i = 0; i < places.size(); i++) {
      assertThat(output).as("an unknown field in '%s'", places.get(i)).contains("misspelled" + i);
    }
  }
}
