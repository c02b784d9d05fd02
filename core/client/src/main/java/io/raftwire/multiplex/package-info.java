// Copyright 2026 The Raftwire Authors
// SPDX-License-Identifier: Apache-2.0
/**
 * The contract of a transport whose peers are hosts of many groups. A user of one group does not
 * need this package.
 */
@NullMarked
package io.raftwire.multiplex;

import org.jspecify.annotations.NullMarked;
