// Copyright 2026 The Raftwire Authors
// SPDX-License-Identifier: Apache-2.0
package io.raftwire.metrics.node;

import static org.assertj.core.api.Assertions.assertThat;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.ObjectMapper;
import com.fasterxml.jackson.databind.node.ObjectNode;
import io.raftwire.MessageClass;
import io.raftwire.PeerChannel;
import io.raftwire.metrics.Documented;
import io.raftwire.metrics.MemberMeter;
import io.raftwire.metrics.RaftwireMeter;
import io.raftwire.metrics.docs.DocumentedMeter;
import java.awt.Rectangle;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Checks {@code grafana-dashboard.json} without Grafana. */
class GrafanaDashboardTest {

  private static final Path FILE =
      Path.of("../transport/src/main/resources/META-INF/raftwire/grafana-dashboard.json")
          .toAbsolutePath();

  private final ObjectMapper json = new ObjectMapper();
  private final List<JsonNode> charts = new ArrayList<>();
  private JsonNode dashboard;

  @BeforeEach
  void read() throws IOException {
    dashboard = json.readTree(FILE.toFile());
    for (JsonNode panel : dashboard.get("panels")) {
      if (panel.get("type").asText().equals("row")) {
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
    assertThat(job.get("name").asText()).isEqualTo("job");
    assertThat(job.get("multi").asBoolean()).isFalse();
    assertThat(job.get("includeAll").asBoolean()).isFalse();

    // Those of panels, annotations and the other variables.
    List<String> queries = new ArrayList<>(dashboard.findValuesAsText("expr"));
    for (JsonNode variable : dashboard.at("/templating/list")) {
      if (!variable.equals(job) && variable.has("definition")) {
        queries.add(variable.at("/query/query").asText());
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
    assertThat(chart("Bytes by channel").get("description").asText())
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
      if (chart.findValuesAsText("legendFormat").toString().contains("{{class}}")) {
        assertThat(chart.get("description").asText()).contains(classes);
      }
    }
  }

  @Test
  void theDropsThatRaiseNoAlertAreGray() throws IOException {
    Matcher normal =
        Pattern.compile("dropped_messages_total\\{reason!~\"(.+?)\"")
            .matcher(Files.readString(FILE.resolveSibling("alerts.yml")));
    assertThat(normal.find()).isTrue();
    for (String title : List.of("Drops by class and reason", "Dropped bytes")) {
      JsonNode override = chart(title).at("/fieldConfig/overrides/0");
      assertThat(chart(title).at("/targets/0/legendFormat").asText()).endsWith(" {{reason}}");
      assertThat(override.at("/matcher/options").asText())
          .isEqualTo("/.* (" + normal.group(1) + ")$/");
      assertThat(override.at("/properties/0/value/fixedColor").asText()).isEqualTo("gray");
    }
  }

  @Test
  void aLegendWithTwoEndsNamesBothById() {
    assertThat(dashboard.findParents("legendFormat"))
        .filteredOn(target -> target.get("legendFormat").asText().contains("{{peer}}"))
        .isNotEmpty()
        .allSatisfy(
            target -> {
              assertThat(target.get("legendFormat").asText())
                  .contains("{{local}}")
                  .doesNotContain("{{instance}}");
              assertThat(target.get("expr").asText())
                  .doesNotContainPattern("sum by \\((?!instance, local, peer)");
            });
  }

  @Test
  void thePanelsByClassAreStacked() {
    for (String title : List.of("Bytes sent by class", "Bytes received by class")) {
      assertThat(chart(title).at("/fieldConfig/defaults/custom/stacking/mode").asText())
          .isEqualTo("normal");
    }
  }

  private JsonNode chart(String title) {
    return charts.stream()
        .filter(chart -> chart.get("title").asText().equals(title))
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
      String title = panel.get("title").asText();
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
        if (!target.get("legendFormat").asText().equals("none")) {
          assertThat(chart.at("/fieldConfig/defaults/unit").asText())
              .as("the unit of %s", chart.get("title"))
              .isIn(units(target.get("expr").asText().replaceAll("group by \\(.*?}\\)", "")));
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
    assertThat(String.join("\n", dashboard.findValuesAsText("expr")))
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
