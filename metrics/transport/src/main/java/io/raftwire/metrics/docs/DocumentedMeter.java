// Copyright 2026 The Raftwire Authors
// SPDX-License-Identifier: Apache-2.0
package io.raftwire.metrics.docs;

import io.micrometer.common.docs.KeyName;
import io.micrometer.core.instrument.Meter;
import io.micrometer.core.instrument.docs.MeterDocumentation;
import io.raftwire.InternalApi;
import io.raftwire.metrics.MeterNames;
import java.time.Duration;
import java.util.List;

/**
 * The documentation of a meter of a node, of a host, or of one of the {@linkplain MeterNames naming
 * schemes}.
 */
public interface DocumentedMeter extends MeterDocumentation {

  /**
   * What a meter is registered with.
   *
   * @param baseUnit empty if the meter has none
   * @param description one sentence
   * @param buckets the upper bounds of the histogram buckets, excluding +Inf; empty without a
   *     histogram
   * @hidden
   */
  @InternalApi
  record Definition(
      String name,
      Meter.Type type,
      String baseUnit,
      String description,
      List<Duration> buckets,
      List<KeyName> tags) {}

  /**
   * Returns the meter's definition.
   *
   * @hidden
   */
  @InternalApi
  Definition definition();

  @Override
  default String getName() {
    return definition().name();
  }

  @Override
  default Meter.Type getType() {
    return definition().type();
  }

  @Override
  default String getBaseUnit() {
    return definition().baseUnit();
  }

  @Override
  default KeyName[] getKeyNames() {
    return definition().tags().toArray(KeyName[]::new);
  }

  /** Returns the meter's one-sentence description. */
  default String description() {
    return definition().description();
  }

  /**
   * Returns the upper bounds of the histogram buckets, excluding +Inf; empty without a histogram.
   */
  default List<Duration> buckets() {
    return definition().buckets();
  }
}
