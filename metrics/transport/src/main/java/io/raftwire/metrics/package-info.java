// Copyright 2026 The Raftwire Authors
// SPDX-License-Identifier: Apache-2.0
/**
 * Micrometer meters for a Raftwire transport. {@link io.raftwire.metrics.MicrometerRecorder}
 * supports two naming schemes, each documented by an enum. The meter reference, a Grafana dashboard
 * and Prometheus alert rules are resources of this module under {@code META-INF/raftwire}.
 *
 * <p>An update is a map lookup and an atomic add per meter. Only registering a meter takes a lock.
 * A stream records sent bytes once per batch. Queue depths and stream ages are computed at scrape
 * time.
 */
@NullMarked
package io.raftwire.metrics;

import org.jspecify.annotations.NullMarked;
