// Copyright 2026 The Raftwire Authors
// SPDX-License-Identifier: Apache-2.0
package io.raftwire.metrics.node;

import io.micrometer.core.instrument.Counter;
import io.micrometer.core.instrument.Tags;
import io.raftwire.group.ClientPort.Resource;
import io.raftwire.group.GroupRequest.Kind;
import io.raftwire.group.GroupResponse.Status;
import io.raftwire.metrics.RaftwireMeter;
import io.raftwire.metrics.internal.MeterSet;
import io.raftwire.metrics.internal.SharedMeters;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.concurrent.atomic.AtomicReferenceArray;
import java.util.function.LongSupplier;

/** The meters of a client port. None is registered before the port is bound. Thread-safe. */
final class ClientMeters {

  private static final int STATUSES = Status.values().length;

  private final MeterSet meters;

  // A lookup in the set would allocate a key for each request.
  private final AtomicReferenceArray<Counter> requests =
      new AtomicReferenceArray<>(Kind.values().length * STATUSES);

  ClientMeters(SharedMeters registry) {
    this.meters = new MeterSet(registry, Tags.empty(), Map.of());
  }

  @SuppressWarnings("EnumOrdinal") // The index never leaves this object.
  Counter requests(Kind kind, Status status) {
    int index = kind.ordinal() * STATUSES + status.ordinal();
    Counter counter = requests.get(index);
    if (counter == null) {
      counter = meters.counter(RaftwireMeter.CLIENT_REQUESTS, label(kind), label(status));
      requests.set(index, counter);
    }
    return counter;
  }

  void limit(Resource resource, LongSupplier used, long limit) {
    meters.gaugeIfKnown(RaftwireMeter.CLIENT_USED, used, label(resource));
    meters.gaugeIfKnown(RaftwireMeter.CLIENT_LIMIT, () -> limit, label(resource));
    // Prometheus's rate() would miss the first failures of a counter that does not start at zero.
    for (Kind kind : List.of(Kind.COMMAND, Kind.QUERY, Kind.WATCH, Kind.FEED)) {
      for (Status status : Status.values()) {
        requests(kind, status);
      }
    }
  }

  /** Removes the gauges. The counters stay, or a push registry would lose their last step. */
  void stop() {
    for (Resource resource : Resource.values()) {
      meters.gaugeIfKnown(RaftwireMeter.CLIENT_USED, null, label(resource));
      meters.gaugeIfKnown(RaftwireMeter.CLIENT_LIMIT, null, label(resource));
    }
  }

  private static String label(Enum<?> value) {
    return value.name().toLowerCase(Locale.ROOT);
  }
}
