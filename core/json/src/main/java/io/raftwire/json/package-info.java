// Copyright 2026 The Raftwire Authors
// SPDX-License-Identifier: Apache-2.0
/**
 * JSON codecs for classes that change between the releases of an application. {@link
 * io.raftwire.json.Json} creates them, and {@link io.raftwire.json.Since} marks what a release
 * adds.
 */
@NullMarked
package io.raftwire.json;

import org.jspecify.annotations.NullMarked;
