// Copyright 2026 The Raftwire Authors
// SPDX-License-Identifier: Apache-2.0
package io.raftwire.metrics;

import io.micrometer.core.instrument.Meter;
import io.raftwire.metrics.docs.DocumentedMeter;
import java.util.List;

/** What the documentation says about the meters. */
public final class Documented {
  private Documented() {}

  /** Returns all meters of a naming scheme, in the order of {@code meters.md}. */
  static List<DocumentedMeter> meters(MeterNames names) {
    return names == MeterNames.ETCD ? List.of(EtcdMeter.values()) : List.of(RaftwireMeter.values());
  }

  /** Returns the name of the metric family in a Prometheus registry with default naming. */
  public static String prometheusName(DocumentedMeter meter) {
    if (meter instanceof EtcdMeter) {
      return meter.getName();
    }
    String base = meter.getName().replace('.', '_');
    String unit = meter.definition().baseUnit();
    String suffix = unit.isEmpty() || base.endsWith("_" + unit) ? "" : "_" + unit;
    return base + suffix + (meter.getType() == Meter.Type.COUNTER ? "_total" : "");
  }
}
