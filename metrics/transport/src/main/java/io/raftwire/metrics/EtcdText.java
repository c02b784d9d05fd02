// Copyright 2026 The Raftwire Authors
// SPDX-License-Identifier: Apache-2.0
package io.raftwire.metrics;

import java.math.BigDecimal;
import java.util.Map;
import java.util.regex.MatchResult;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/**
 * Rewrites Prometheus exposition text to match etcd's. A Prometheus registry already writes each
 * {@link EtcdMeter} with etcd's name and labels. This class corrects the {@code TYPE} of the six
 * families that must be registered as another type, formats bucket bounds as Go does ({@code
 * 0.0001}, not {@code 1.0E-4}) and removes the {@code _max} gauges that Micrometer adds to each
 * histogram. Families whose names do not start with {@code etcd_} are unchanged.
 *
 * <pre>{@code
 * byte[] body = EtcdText.of(registry.scrape()).getBytes(UTF_8);
 * }</pre>
 */
public final class EtcdText {

  /** The content type of the text. Like etcd, it does not use OpenMetrics. */
  public static final String CONTENT_TYPE = "text/plain; version=0.0.4; charset=utf-8";

  // UNIX_LINES (d): Java's other line terminators may occur in a label value.
  private static final Pattern MAXIMUM =
      Pattern.compile("(?dm)^(# (HELP|TYPE) )?etcd_\\w+_seconds_max[ {].*\n");
  private static final Pattern TYPE = Pattern.compile("(?dm)^# TYPE (etcd_\\w+) \\w+$");
  private static final Pattern BOUND =
      Pattern.compile("(?dm)^(?<start>etcd_\\w+_bucket\\{(?:.*,)?le=\")([0-9.E-]+)\"");

  // Families that end in _total but are gauges in etcd.
  private static final Pattern GAUGES_NAMED_TOTAL =
      Pattern.compile(
          "etcd_(server_proposals_(committed|applied)|debugging_mvcc_(keys|watcher))_total");

  private static final Map<String, String> TYPES =
      Stream.of(EtcdMeter.values())
          .collect(Collectors.toMap(EtcdMeter::getName, meter -> meter.prometheusType().label()));

  private EtcdText() {}

  /**
   * Returns the text as etcd would write it.
   *
   * @param prometheusText in the text format 0.0.4, as from {@code PrometheusMeterRegistry.scrape}
   */
  public static String of(String prometheusText) {
    String text = MAXIMUM.matcher(prometheusText).replaceAll("");
    text = TYPE.matcher(text).replaceAll(EtcdText::type);
    return BOUND.matcher(text).replaceAll(EtcdText::bound);
  }

  private static String type(MatchResult line) {
    String name = line.group(1);
    String type = GAUGES_NAMED_TOTAL.matcher(name).matches() ? "gauge" : TYPES.get(name);
    return type == null ? "$0" : "# TYPE $1 " + type;
  }

  private static String bound(MatchResult line) {
    return "${start}" + new BigDecimal(line.group(2)).stripTrailingZeros().toPlainString() + '"';
  }
}
