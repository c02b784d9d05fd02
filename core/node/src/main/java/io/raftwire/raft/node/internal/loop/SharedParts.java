// Copyright 2026 The Raftwire Authors
// SPDX-License-Identifier: Apache-2.0
package io.raftwire.raft.node.internal.loop;

import io.raftwire.internal.LogLimiter;
import io.raftwire.raft.node.internal.concurrent.Permits;
import io.raftwire.raft.node.internal.proposal.LinkWindows;
import io.raftwire.raft.node.internal.runtime.HostMemory;
import io.raftwire.raft.node.internal.runtime.HostMonitor;
import io.raftwire.raft.node.internal.runtime.LogReader;
import io.raftwire.raft.node.internal.runtime.LogWriter;
import io.raftwire.raft.node.internal.time.ClockWatch;

/**
 * What the loops of all replicas of a host share. A loop gives each of its parts what that uses.
 */
public record SharedParts(
    LogWriter log,
    LogReader reader,
    HostMemory memory,
    LinkWindows windows,
    Permits snapshotsTaken,
    Permits snapshotsSent,
    HostMonitor monitor,
    ClockWatch clocks,
    LogLimiter remoteLines) {}
