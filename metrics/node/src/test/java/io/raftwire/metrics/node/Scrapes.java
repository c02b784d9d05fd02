// Copyright 2026 The Raftwire Authors
// SPDX-License-Identifier: Apache-2.0
package io.raftwire.metrics.node;

import static io.raftwire.metrics.Readings.eventually;
import static java.util.stream.Collectors.joining;
import static java.util.stream.Collectors.toSet;
import static org.assertj.core.api.Assertions.assertThat;

import io.micrometer.prometheusmetrics.PrometheusMeterRegistry;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.regex.Pattern;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import tools.jackson.databind.JsonNode;
import tools.jackson.databind.ObjectMapper;

/**
 * A history of real scrapes, which count as 15 s apart however fast the machine is. {@code promtool
 * test rules} evaluates the shipped panels and alerts at the time of the last one. It does so with
 * all scrapes, and with every fourth, which is Prometheus's default interval.
 */
final class Scrapes {

  /** Stands for the value in a summary, if it depends on the real time. */
  static final String VALUE = "<value>";

  private static final int INTERVAL_SECONDS = 15;
  private static final ObjectMapper JSON = new ObjectMapper();

  private final Path directory;
  private final Set<String> tested;
  private final String rules;
  private final List<JsonNode> panels;
  private final Set<String> rated;
  private final Map<String, PrometheusMeterRegistry> targets = new TreeMap<>();
  private final List<Map<String, String>> history = new ArrayList<>();
  private String selectedPeers = ".*";

  /** Adds the title of each panel that it checks, and each alert that fires, to a set. */
  Scrapes(Path directory, Set<String> tested) throws IOException {
    this.directory = directory;
    this.tested = tested;
    this.rules = Dashboard.resource("alerts.yml");
    String dashboard = Dashboard.resource("grafana-dashboard.json");
    this.panels = JSON.readTree(dashboard).findParents("targets");
    this.rated = matches("(?:rate|increase|resets)\\((\\w+)", rules + dashboard);
  }

  /** Returns the first group of each match. */
  static Set<String> matches(String regex, String text) {
    return Pattern.compile(regex).matcher(text).results().map(m -> m.group(1)).collect(toSet());
  }

  /** Adds a target, or replaces it as a restart does. */
  Scrapes target(String instance, PrometheusMeterRegistry registry) {
    targets.put(instance, registry);
    return this;
  }

  /** Sets the dashboard's variable {@code peer}. */
  void selectPeers(String regex) {
    selectedPeers = regex;
  }

  /** Scrapes all targets. Fails if a rated counter is new and above 0, which no rate would show. */
  Scrapes scrape() {
    return scrapeWhen();
  }

  /** Scrapes once the targets have these lines, so that no later change can come in between. */
  Scrapes scrapeWhen(String... lines) {
    Map<String, String> texts = new TreeMap<>();
    eventually(
        () -> {
          targets.forEach((instance, registry) -> texts.put(instance, registry.scrape()));
          assertThat(texts.values().stream().flatMap(String::lines)).containsAll(List.of(lines));
        });
    Map<String, String> now = new TreeMap<>();
    texts.forEach((instance, text) -> parse(instance, text, now));
    if (!history.isEmpty()) {
      assertThat(now.keySet())
          .filteredOn(series -> rated.contains(name(series)) && !last().containsKey(series))
          .filteredOn(series -> Double.parseDouble(now.get(series)) != 0)
          .as("the rated counters that had no zero before their first increment")
          .isEmpty();
    }
    history.add(now);
    return this;
  }

  private static void parse(String instance, String scrape, Map<String, String> samples) {
    for (String line : scrape.lines().filter(each -> !each.startsWith("#")).toList()) {
      int space = line.lastIndexOf(' ');
      String series = line.substring(0, space);
      String target = "{job=\"job\",instance=\"" + instance + "\"";
      samples.put(
          series.contains("{") ? series.replace("{", target + ",") : series + target + "}",
          line.substring(space + 1));
    }
  }

  /** Lets time pass in which no meter changes. */
  Scrapes hold(Duration time) {
    for (int i = 0; i < time.toSeconds() / INTERVAL_SECONDS; i++) {
      history.add(last());
    }
    return this;
  }

  /** Runs an action before each of a number of scrapes. */
  Scrapes repeat(int scrapes, Runnable action) {
    for (int i = 0; i < scrapes; i++) {
      action.run();
      scrape();
    }
    return this;
  }

  /**
   * Asserts all lines of a panel.
   *
   * @param scale the factor for each value, which is then rounded
   * @param lines the figure for each rendered legend
   */
  void shows(String title, double scale, Map<String, ? extends Number> lines) throws Exception {
    tested.add(title);
    String all = lines(Dashboard.panel(title));
    List<Object> figures = new ArrayList<>();
    lines.forEach((legend, figure) -> figures.add(sample("{legend=\"" + legend + "\"}", figure)));
    expect(
        all,
        List.of(
            query("round(%s * sum by (legend) (%s))".formatted(scale, all), figures),
            query("count(" + all + ")", List.of(sample("{}", lines.size())))));
  }

  /**
   * Asserts that no alert has fired, and that no panel is empty, full of lines at zero, or has an
   * entry in its legend without a line.
   */
  void isHealthy(String... emptyPanels) throws Exception {
    neverFired(".*");
    List<Map<String, Object>> queries = new ArrayList<>();
    Set<String> open = Dashboard.openPanels();
    for (JsonNode panel : panels) {
      String all = lines(panel);
      queries.add(query("count((" + all + ") == 0) > 9", List.of()));
      // Grafana lists a series of NaN, but does not draw it.
      queries.add(query("(%s) unless (%1$s) > -Inf".formatted(all), List.of()));
      String title = panel.at("/title").asString();
      boolean needsData = open.contains(title) || all.contains("\"none\"");
      if (needsData && !List.of(emptyPanels).contains(title)) {
        queries.add(query("absent(" + all + ")", List.of()));
      }
    }
    expect(queries.toString(), queries);
  }

  /** Returns the union of a panel's queries, with the rendered legend as a label. */
  private String lines(JsonNode panel) {
    List<String> queries = new ArrayList<>();
    for (JsonNode target : panel.at("/targets")) {
      String query = TimeRange.HOUR.query(target, selectedPeers);
      // Literal text and the names of labels alternate.
      String[] parts = target.at("/legendFormat").asString().split("\\{\\{|}}", -1);
      for (int i = 0; i < parts.length; i += 2) {
        query = "label_replace(%s, \"text%s\", \"%s\", \"\", \"\")".formatted(query, i, parts[i]);
        parts[i] = "text" + i;
      }
      queries.add(
          "label_join(%s, \"legend\", \"\", \"%s\")".formatted(query, String.join("\",\"", parts)));
    }
    return String.join(" or ", queries);
  }

  /**
   * Asserts that exactly one alert of a name is firing.
   *
   * @param labels all its labels but the job, such as {@code severity=info instance=a}
   */
  void fires(String alert, String labels, String summary) throws Exception {
    tested.add(alert);
    Map<String, String> expected = new HashMap<>(Map.of("job", "job"));
    Stream.of(labels.split(" ", -1))
        .map(label -> label.split("=", -1))
        .forEach(pair -> expected.put(pair[0], pair[1]));
    assertThat(expected.keySet())
        .as("the labels that the description of %s uses", alert)
        .containsAll(
            matches(
                "\\$labels\\.(\\w+)",
                matches("(?s)alert: " + alert + "\n.*?description:([^\n]*)", rules).toString()));
    Object firing = Map.of("exp_labels", expected, "exp_annotations", Map.of("summary", summary));
    // promtool compares all annotations, so only the summaries remain.
    String summaries = rules.replaceAll(" +(description|runbook): .*\n", "");
    run(
        summary.contains(VALUE) ? summaries.replaceAll("\\{\\{ \\$value.*?}}", VALUE) : summaries,
        rules,
        "alert_rule_test",
        List.of(Map.of("alertname", alert, "exp_alerts", List.of(firing))));
  }

  /** Asserts that no alert whose name matches has fired so far. */
  void neverFired(String regex) throws Exception {
    String fired = "count_over_time(ALERTS{alertname=~'%s',alertstate='firing'}[1d])";
    run(rules, rules, "promql_expr_test", List.of(query(fired.formatted(regex), List.of())));
  }

  private void expect(String promql, List<Map<String, Object>> queries) throws Exception {
    run("groups: []", promql, "promql_expr_test", queries);
  }

  private void run(String ruleFile, String promql, String kind, List<Map<String, Object>> tests)
      throws Exception {
    Set<String> names = matches("(\\w+)", promql);
    Set<String> all = new TreeSet<>();
    history.forEach(scrape -> all.addAll(scrape.keySet()));
    all.removeIf(series -> !names.contains(name(series)));
    List<Object> groups = List.of(group(1, all, kind, tests), group(4, all, kind, tests));
    Files.writeString(directory.resolve("rules.yml"), ruleFile);
    Path file = directory.resolve("test.yml");
    JSON.writeValue(
        file.toFile(),
        Map.of(
            "rule_files",
            List.of("rules.yml"),
            "evaluation_interval",
            INTERVAL_SECONDS + "s",
            "tests",
            groups));
    assertThat(Program.run("promtool", "test", "rules", file.toString())).contains("SUCCESS");
  }

  /** Returns the tests for every nth scrape, counted from the last one. */
  private Object group(int nth, Set<String> series, String kind, List<Map<String, Object>> tests) {
    List<Map<String, String>> scrapes =
        IntStream.iterate((history.size() - 1) % nth, i -> i < history.size(), i -> i + nth)
            .mapToObj(history::get)
            .toList();
    List<Map<String, String>> input =
        series.stream()
            .map(each -> Map.of("series", each, "values", values(scrapes, each)))
            .toList();
    List<Object> timed = new ArrayList<>();
    for (Map<String, Object> test : tests) {
      Map<String, Object> copy = new HashMap<>(test);
      copy.put("eval_time", (scrapes.size() - 1) * nth * INTERVAL_SECONDS + "s");
      timed.add(copy);
    }
    return Map.of("interval", nth * INTERVAL_SECONDS + "s", "input_series", input, kind, timed);
  }

  private static String values(List<Map<String, String>> scrapes, String series) {
    return scrapes.stream().map(all -> all.getOrDefault(series, "stale")).collect(joining(" "));
  }

  private static Map<String, Object> query(String promql, List<Object> samples) {
    return Map.of("expr", promql, "exp_samples", samples);
  }

  private static Object sample(String labels, Number value) {
    return Map.of("labels", labels, "value", value);
  }

  private Map<String, String> last() {
    return history.get(history.size() - 1);
  }

  private static String name(String series) {
    return series.substring(0, series.indexOf('{'));
  }
}
