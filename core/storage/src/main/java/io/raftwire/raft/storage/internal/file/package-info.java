// Copyright 2026 The Raftwire Authors
// SPDX-License-Identifier: Apache-2.0
/**
 * The checksummed frame of the files that are read as a whole, and the exception for a damaged
 * file. It has no state and no thread.
 */
@NullMarked
package io.raftwire.raft.storage.internal.file;

import org.jspecify.annotations.NullMarked;
