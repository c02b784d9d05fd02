// Copyright 2026 The Raftwire Authors
// SPDX-License-Identifier: Apache-2.0
package io.raftwire.http.internal.remote;

import java.net.InetAddress;
import java.time.Duration;
import org.jspecify.annotations.Nullable;

/**
 * What is known about the reader of the streams to a member, from its latest accepted request.
 *
 * @param maxMessageBytes the size of the largest message that the reader accepts
 * @param idleTimeout the time within which the reader expects three link heartbeats
 * @param address the source of the request; null if it is not an IP address
 * @param raftwire whether the reader is known to be Raftwire, as opposed to etcd
 */
public record StreamTerms(
    long maxMessageBytes, Duration idleTimeout, @Nullable InetAddress address, boolean raftwire) {}
