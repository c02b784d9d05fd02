// Copyright 2026 The Raftwire Authors
// SPDX-License-Identifier: Apache-2.0
/**
 * The legacy etcd v2 API at {@code /v2}, for scripts that still use it. It shares the v3 key space:
 * {@code /v2/keys/a/b} is the key {@code /a/b}, with the same value. {@link
 * io.raftwire.examples.etcd.v2.Tree} describes the rest of the mapping.
 *
 * <p>A key has one lease, so TTLs do not nest as in etcd. A key whose TTL ends after that of its
 * directory expires with the directory, even if that is refreshed beyond the key's own TTL. A key
 * that has a TTL of its own outlives a directory that gets a shorter one afterwards.
 */
@NullMarked
package io.raftwire.examples.etcd.v2;

import org.jspecify.annotations.NullMarked;
