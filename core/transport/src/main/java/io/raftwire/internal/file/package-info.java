// Copyright 2026 The Raftwire Authors
// SPDX-License-Identifier: Apache-2.0
/** Durable files and free space, for the snapshot store and the storage of the node. Not API. */
@NullMarked
package io.raftwire.internal.file;

import org.jspecify.annotations.NullMarked;
