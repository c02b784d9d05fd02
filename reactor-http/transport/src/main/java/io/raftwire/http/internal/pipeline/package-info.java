// Copyright 2026 The Raftwire Authors
// SPDX-License-Identifier: Apache-2.0
/**
 * Both ends of the pipeline: one POST per message, for messages that have no stream. The handler
 * also receives a snapshot in its message. Responses and received messages are handled on the event
 * loops for requests.
 */
@NullMarked
package io.raftwire.http.internal.pipeline;

import org.jspecify.annotations.NullMarked;
