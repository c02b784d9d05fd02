// Copyright 2026 The Raftwire Authors
// SPDX-License-Identifier: Apache-2.0
package io.raftwire.http.internal.remote;

import java.net.InetAddress;
import org.jspecify.annotations.Nullable;

/**
 * The process that has accepted a stream at a member's URL, and therefore is that member.
 *
 * @param tokenDigest the digest of the token in that process's own stream requests; null for etcd
 * @param address the address that was dialled; null if it is not an IP address
 */
public record DialledPeer(@Nullable String tokenDigest, @Nullable InetAddress address) {}
