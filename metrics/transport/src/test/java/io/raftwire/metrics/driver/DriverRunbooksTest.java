// Copyright 2026 The Raftwire Authors
// SPDX-License-Identifier: Apache-2.0
package io.raftwire.metrics.driver;

import static org.assertj.core.api.Assertions.assertThat;

import io.raftwire.metrics.Documented;
import io.raftwire.metrics.MemberMeter;
import io.raftwire.metrics.RaftwireMeter;
import io.raftwire.metrics.docs.DocumentedMeter;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.TreeMap;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;

/**
 * Checks that the alerts of a composed service need nothing that only nodes and hosts have. A
 * sentence that starts by naming those is exempt.
 */
class DriverRunbooksTest {

  private static final Path ROOT = Path.of("../..");
  private static final Path ALERTS = Path.of("src/main/resources/META-INF/raftwire/alerts.yml");
  private static final String TRANSPORT_SETTINGS =
      "reactor-http/base/src/main/java/io/raftwire/http/config/RaftHttpConfig.java";
  private static final String METER = "\\b((?:raftwire|etcd)_\\w+)";

  private static final List<String> METERS =
      Stream.<DocumentedMeter[]>of(RaftwireMeter.values(), MemberMeter.values())
          .flatMap(Stream::of)
          .map(Documented::prometheusName)
          .toList();

  /** Returns the rules that read a meter of a transport or a driver, by their names. */
  private static Map<String, String> rules() throws IOException {
    Map<String, String> rules = new TreeMap<>();
    for (String rule : find("(?s)- alert: (.*?runbook: [^\n]*)", Files.readString(ALERTS))) {
      // Later meters only restrict the alert, or stand in for the first one on a host.
      if (isPublished(find("(?s)expr: .*?" + METER, rule).get(0))) {
        rules.put(rule.substring(0, rule.indexOf('\n')), rule);
      }
    }
    return rules;
  }

  static Stream<String> alerts() throws IOException {
    return rules().keySet().stream();
  }

  @Test
  void aDriverFiresTheAlertsOfTheTransportAndTwoOfTheNode() throws IOException {
    String documented =
        Files.readString(ROOT.resolve("core/docs/alerts.md")).split("\n## Nodes and hosts\n", 2)[0];
    assertThat(alerts())
        .contains("RaftwirePeerInactive", "RaftwireNotReady", "RaftwireFollowerLagging")
        .containsExactlyInAnyOrderElementsOf(find("\n### (\\w+)", documented));
  }

  @ParameterizedTest
  @MethodSource("alerts")
  void theRunbookWorksForAComposedService(String alert) throws IOException {
    String rule = rules().getOrDefault(alert, "");
    String guide = Files.readString(ROOT.resolve(find("runbook: \"(.*)#", rule).get(0)));
    String runbook = find("(?s)\n### " + alert + "\n(.*?)(?:\n#|$)", guide).get(0);
    String description = find("description: \"(.*)\"", rule).get(0);
    String settings = Files.readString(ROOT.resolve(TRANSPORT_SETTINGS));
    List<String> anchors = alerts().map(name -> "#" + name.toLowerCase(Locale.ROOT)).toList();

    for (String sentence : (description + "\n" + runbook).split("(?<=\\.)\\s+", -1)) {
      if (sentence.matches("(?s)(On|For) a (node|host)\\b.*")) {
        continue;
      }
      assertThat(sentence).doesNotContainPattern("admin (?!status --watch)");
      assertThat(find(METER, sentence)).allMatch(DriverRunbooksTest::isPublished);
      assertThat(find("`([a-z]+[A-Z]\\w*)`", sentence))
          .allMatch(name -> settings.contains("public Builder " + name + "("));
      if (!sentence.contains("](runbooks-composed.md#")) {
        assertThat(find("]\\((.*?)\\)", sentence))
            .as(sentence)
            .allMatch(
                link ->
                    anchors.contains(link)
                        || link.matches(
                            "(transport|security|troubleshooting|monitoring|settings)\\.md.*"));
      }
    }
  }

  private static boolean isPublished(String series) {
    return METERS.contains(series.replaceFirst("_bucket$", ""));
  }

  private static List<String> find(String regex, String text) {
    return Pattern.compile(regex).matcher(text).results().map(match -> match.group(1)).toList();
  }
}
