// Copyright 2026 The Raftwire Authors
// SPDX-License-Identifier: Apache-2.0
/**
 * Configuration of the HTTP transport. These types are plain values and open no resources. They are
 * immutable, apart from the builder.
 */
@NullMarked
package io.raftwire.http.config;

import org.jspecify.annotations.NullMarked;
