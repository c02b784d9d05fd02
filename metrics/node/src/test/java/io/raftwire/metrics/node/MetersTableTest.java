// Copyright 2026 The Raftwire Authors
// SPDX-License-Identifier: Apache-2.0
package io.raftwire.metrics.node;

import static org.assertj.core.api.Assertions.assertThat;

import io.raftwire.PeerChannel;
import io.raftwire.metrics.Documented;
import io.raftwire.metrics.EtcdMeter;
import io.raftwire.metrics.MemberMeter;
import io.raftwire.metrics.RaftwireMeter;
import io.raftwire.metrics.docs.DocumentedMeter;
import java.io.IOException;
import java.math.BigDecimal;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Locale;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;

/** Checks {@code meters.md}; {@code -Draftwire.updateMeters=true} regenerates it. */
class MetersTableTest {

  private static final Path TABLE =
      Path.of("../transport/src/main/resources/META-INF/raftwire/meters.md");

  @Test
  void tableMatchesTheEnums() throws IOException {
    String table = table();
    if (Boolean.getBoolean("raftwire.updateMeters")) {
      Files.writeString(TABLE, table);
    }
    assertThat(TABLE)
        .as("meters.md; run this test with -Draftwire.updateMeters=true to regenerate it")
        .hasContent(table);
  }

  private static String table() {
    StringBuilder text = new StringBuilder();
    text.append("<!-- Generated from the DocumentedMeter enums by MetersTableTest. -->\n");
    section(text, "Raftwire naming scheme", RaftwireMeter.values());
    text.append("\nThe values of `channel` are ")
        .append(
            Stream.of(PeerChannel.values())
                .map(one -> code(one.label()))
                .collect(Collectors.joining(", ")))
        .append(".\nAll clients share the `peer` `unknown`.\n");
    section(text, "Driver and node", MemberMeter.values());
    section(text, "Node, and in part a host", NodeMeter.values());
    section(text, "Host with many groups", HostMeter.values());
    text.append("\n## etcd naming scheme\n\n");
    text.append("| Meter | Type | Labels | Description |\n|---|---|---|---|\n");
    for (EtcdMeter meter : EtcdMeter.values()) {
      text.append(
          row(
              code(meter.getName()),
              meter.prometheusType().name().toLowerCase(Locale.ROOT) + buckets(meter),
              tags(meter),
              meter.description()));
    }
    return text.toString();
  }

  private static void section(StringBuilder text, String title, DocumentedMeter[] meters) {
    text.append("\n## ").append(title).append("\n\n");
    text.append("| Meter | In Prometheus | Type | Unit | Tags | Description |\n");
    text.append("|---|---|---|---|---|---|\n");
    for (DocumentedMeter meter : meters) {
      text.append(
          row(
              code(meter.getName()),
              code(Documented.prometheusName(meter)),
              type(meter),
              meter.getBaseUnit(),
              tags(meter),
              meter.description()));
    }
  }

  private static String row(String... cells) {
    return Stream.of(cells).collect(Collectors.joining(" | ", "| ", " |\n"));
  }

  private static String code(String text) {
    return '`' + text + '`';
  }

  private static String type(DocumentedMeter meter) {
    return meter.getType().name().toLowerCase(Locale.ROOT) + buckets(meter);
  }

  private static String buckets(DocumentedMeter meter) {
    List<Duration> buckets = meter.buckets();
    return buckets.isEmpty()
        ? ""
        : ", %d buckets %s s … %s s"
            .formatted(
                buckets.size(), seconds(buckets.get(0)), seconds(buckets.get(buckets.size() - 1)));
  }

  private static String seconds(Duration bound) {
    return BigDecimal.valueOf(bound.toNanos(), 9).stripTrailingZeros().toPlainString();
  }

  private static String tags(DocumentedMeter meter) {
    return Stream.of(meter.getKeyNames())
        .map(key -> code(key.asString()))
        .collect(Collectors.joining(" "));
  }
}
