// Copyright 2026 The Raftwire Authors
// SPDX-License-Identifier: Apache-2.0

/** The reports that members exchange for their dashboards. Not API. */
@NullMarked
package io.raftwire.metrics.internal.report;

import org.jspecify.annotations.NullMarked;
