// Copyright 2026 The Raftwire Authors
// SPDX-License-Identifier: Apache-2.0
/**
 * Accepted connections, and the checks that a request passes before its endpoint: HTTP's rules,
 * timeouts, certificates, cluster id and version. A connection's state belongs to its event loop.
 *
 * <p>Bodies and incomplete frames are charged to the receive budget as they arrive. A posted
 * message is charged with its estimated size on the heap before it is parsed.
 *
 * <p>All three protocols route from the table {@code Endpoint}. {@code EndpointAbuseTest} runs the
 * same abuses against each row.
 */
@NullMarked
package io.raftwire.http.internal.server;

import org.jspecify.annotations.NullMarked;
