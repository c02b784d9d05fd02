// Copyright 2026 The Raftwire Authors
// SPDX-License-Identifier: Apache-2.0
package io.raftwire.metrics;

/** The naming schemes in which a {@link MicrometerRecorder} can publish its meters. */
public enum MeterNames {
  /** Micrometer conventions: dotted names, base units and tags. See {@link RaftwireMeter}. */
  RAFTWIRE,
  /**
   * The names, labels and buckets that etcd's dashboards and alerts query. See {@link EtcdMeter}.
   */
  ETCD
}
