// Copyright 2026 The Raftwire Authors
// SPDX-License-Identifier: Apache-2.0
package io.raftwire.metrics.node;

import static org.assertj.core.api.Assertions.assertThat;

import io.raftwire.metrics.MicrometerRecorder;
import io.raftwire.metrics.node.Prometheus.Sample;
import java.io.IOException;
import java.io.InputStream;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import tools.jackson.databind.JsonNode;
import tools.jackson.databind.ObjectMapper;

/** Evaluates the variables and panels of the shipped dashboard the way Grafana does. */
public final class Dashboard {

  // The rows that have data only for some kinds of member.
  public static final String MEMBERS = "Members of a driver or node";
  public static final String DRIVER = "Driver of a composed service";
  public static final String NODE = "Node or host";
  public static final String GROUPS = "Groups of a host";
  public static final String CLIENT_PORT = "Client port";

  private static final Pattern LABEL_VALUES = Pattern.compile("label_values\\((.+), (\\w+)\\)");

  /** Marks a query that is meant to be empty at times, when another one of its panel is not. */
  private static final Pattern CONDITIONAL = Pattern.compile(" > 0| == 0| unless ");

  private final Prometheus prometheus;
  private final List<JsonNode> allPanels = new ArrayList<>();
  private final Map<String, List<String>> panels = new LinkedHashMap<>();
  private final Map<String, JsonNode> collapsedRows = new LinkedHashMap<>();
  private final Map<String, String> variables = new HashMap<>();
  private final Map<String, String> selection = new HashMap<>();

  /** Loads the dashboard for a job, with "All" selected in every other variable. */
  public Dashboard(Prometheus prometheus, String job) throws IOException {
    this.prometheus = prometheus;
    JsonNode dashboard = new ObjectMapper().readTree(resource("grafana-dashboard.json"));
    add(dashboard.at("/panels"));
    assertThat(panels).isNotEmpty();
    allPanels.addAll(dashboard.findParents("targets"));
    for (JsonNode variable : dashboard.at("/templating/list")) {
      if (variable.at("/type").asString().equals("query")) {
        variables.put(variable.at("/name").asString(), variable.at("/query/query").asString());
        selection.put(variable.at("/name").asString(), variable.at("/allValue").asString());
      }
    }
    selection.put("job", job);
    // These tests scrape every second, and cannot wait for Grafana's windows to pass.
    selection.put("__rate_interval", "1m");
    selection.put("__interval", "2s");
  }

  /** Returns one of the files that the jar has for Grafana and Prometheus. */
  static String resource(String name) throws IOException {
    try (InputStream in =
        MicrometerRecorder.class.getResourceAsStream("/META-INF/raftwire/" + name)) {
      return new String(in.readAllBytes(), StandardCharsets.UTF_8);
    }
  }

  /** Returns the panel with this title. */
  static JsonNode panel(String title) throws IOException {
    return new ObjectMapper()
        .readTree(resource("grafana-dashboard.json")).findParents("targets").stream()
            .filter(panel -> panel.at("/title").asString().equals(title))
            .findAny()
            .orElseThrow();
  }

  /** Returns the titles of the panels that are not in a collapsed row. */
  static Set<String> openPanels() throws IOException {
    Set<String> titles = new HashSet<>();
    for (JsonNode panel :
        new ObjectMapper().readTree(resource("grafana-dashboard.json")).at("/panels")) {
      if (panel.has("targets")) {
        titles.add(panel.at("/title").asString());
      }
    }
    return titles;
  }

  private void add(JsonNode list) {
    for (JsonNode panel : list) {
      String title = panel.at("/title").asString();
      if (panel.has("targets")) {
        panels.put(title, panel.at("/targets").findValuesAsString("expr"));
      } else if (panel.at("/collapsed").asBoolean()) {
        collapsedRows.put(title, panel.at("/panels"));
      }
    }
  }

  /** Expands a collapsed row, whose panels are not evaluated otherwise. */
  public void expand(String row) {
    assertThat(collapsedRows).containsKey(row);
    add(collapsedRows.remove(row));
  }

  /** Expands all collapsed rows but these. */
  public void expandAllExcept(String... rows) {
    assertThat(collapsedRows.keySet()).containsAll(List.of(rows));
    List<String> others = new ArrayList<>(collapsedRows.keySet());
    others.removeAll(List.of(rows));
    others.forEach(this::expand);
  }

  /**
   * Runs the queries of all panels, including the collapsed ones, and returns their samples. Fails
   * if a query does, or if a panel shows a channel or a class that its description lacks.
   */
  public List<Sample> runAllQueries() {
    List<Sample> all = new ArrayList<>();
    for (JsonNode panel : allPanels) {
      for (String query : panel.at("/targets").findValuesAsString("expr")) {
        for (Sample sample : run(query)) {
          Stream.of("channel", "class")
              .map(sample.labels()::get)
              .filter(Objects::nonNull)
              .forEach(
                  value ->
                      assertThat(panel.at("/description").asString())
                          .as("the description of %s", panel.at("/title"))
                          .contains("`" + value + "`: "));
          all.add(sample);
        }
      }
    }
    return all;
  }

  /** Returns the values that a variable's drop-down offers. */
  public List<String> options(String variable) {
    Matcher query = LABEL_VALUES.matcher(interpolate(variables.get(variable)));
    assertThat(query.matches()).as("%s is a label_values query", variable).isTrue();
    return prometheus.query(query.group(1)).stream()
        .map(sample -> sample.labels().get(query.group(2)))
        .distinct()
        .toList();
  }

  /** Selects one value of a variable, escaped for a regular expression in a PromQL string. */
  public void select(String variable, String value) {
    selection.put(variable, value.replace(".", "\\\\."));
  }

  /** Returns the samples of all queries of a panel. */
  public List<Sample> samples(String title) {
    assertThat(panels).containsKey(title);
    List<Sample> samples = new ArrayList<>();
    panels.get(title).forEach(query -> samples.addAll(run(query)));
    return samples;
  }

  /** Returns the titles of the panels that are empty, or have an empty unconditional query. */
  public List<String> panelsWithoutData() {
    return panels.keySet().stream().filter(this::lacksData).toList();
  }

  private boolean lacksData(String title) {
    return samples(title).isEmpty()
        || panels.get(title).stream()
            .anyMatch(query -> !CONDITIONAL.matcher(query).find() && run(query).isEmpty());
  }

  /** Returns the titles of the panels that show a value other than zero. */
  public List<String> nonZeroPanels() {
    return panels.keySet().stream()
        .filter(title -> samples(title).stream().anyMatch(sample -> sample.value() != 0))
        .toList();
  }

  private List<Sample> run(String query) {
    return prometheus.query(interpolate(query));
  }

  private String interpolate(String query) {
    String result = query;
    for (Map.Entry<String, String> variable : selection.entrySet()) {
      result = result.replace("$" + variable.getKey(), variable.getValue());
    }
    assertThat(result).as("query with all variables replaced").doesNotContain("$");
    return result;
  }
}
