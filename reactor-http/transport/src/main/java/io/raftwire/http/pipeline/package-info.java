// Copyright 2026 The Raftwire Authors
// SPDX-License-Identifier: Apache-2.0
/**
 * Both ends of the pipeline: one POST per message, for snapshots without a body and for messages
 * that have no stream. Responses and received messages are handled on the event loops for requests.
 */
@NullMarked
package io.raftwire.http.pipeline;

import org.jspecify.annotations.NullMarked;
