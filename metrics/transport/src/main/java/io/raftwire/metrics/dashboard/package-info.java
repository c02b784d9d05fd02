// Copyright 2026 The Raftwire Authors
// SPDX-License-Identifier: Apache-2.0
/**
 * A live page that shows the Raftwire meters of a Micrometer registry; see {@link
 * io.raftwire.metrics.dashboard.RaftwireDashboard}. Each dashboard has one daemon thread, which
 * reads the registry and owns the history. Requests only read what that thread has published.
 *
 * <p>The thread samples once a second. A response is rendered on demand, once per sample for all
 * browsers. The page's own port has its own thread. A content security policy restricts the page,
 * and the check of the {@code Host} header prevents DNS rebinding.
 */
@NullMarked
package io.raftwire.metrics.dashboard;

import org.jspecify.annotations.NullMarked;
