// Copyright 2026 The Raftwire Authors
// SPDX-License-Identifier: Apache-2.0
package io.raftwire.metrics.internal;

import io.micrometer.core.instrument.MeterRegistry;
import io.micrometer.core.instrument.composite.CompositeMeterRegistry;
import java.util.stream.Stream;

/** Looks into composite registries, whose own meters read an arbitrary child. */
public final class Registries {

  private Registries() {}

  /** Returns the registries that hold the values: the children of a composite, or else itself. */
  public static Stream<MeterRegistry> leaves(MeterRegistry registry) {
    return registry instanceof CompositeMeterRegistry composite
        ? composite.getRegistries().stream().flatMap(Registries::leaves)
        : Stream.of(registry);
  }
}
