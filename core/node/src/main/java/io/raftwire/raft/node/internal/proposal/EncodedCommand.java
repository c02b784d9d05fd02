// Copyright 2026 The Raftwire Authors
// SPDX-License-Identifier: Apache-2.0
package io.raftwire.raft.node.internal.proposal;

import com.google.protobuf.ByteString;

/** A command's bytes, and the lowest version of the application that can apply it. */
public record EncodedCommand(ByteString data, int applicationVersion) {}
