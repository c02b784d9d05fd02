// Copyright 2026 The Raftwire Authors
// SPDX-License-Identifier: Apache-2.0
package io.raftwire.raft.node.internal.startup;

import io.raftwire.internal.LogLimiter;
import io.raftwire.raft.node.internal.runtime.NodeContext;
import java.util.Map;
import java.util.TreeMap;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;
import org.slf4j.event.Level;

/**
 * Logs what a member waits for, with the last problem of each peer: at first, when that changes,
 * and every 30 s. Only a wait that has lasted that long is a warning. Thread-safe.
 */
public final class WaitLog {

  private static final Logger log = LoggerFactory.getLogger(WaitLog.class);
  private static final long INTERVAL_NANOS = LogLimiter.INTERVAL.toNanos();

  private final NodeContext node;

  private final LogLimiter changes;
  private final long since;
  private final Map<String, String> problems = new TreeMap<>();
  private Map<String, String> logged = Map.of();
  private String awaited = "";
  private long loggedAt;

  /** Creates a log of a wait that begins now. */
  public WaitLog(NodeContext node) {
    this.node = node;

    this.changes = new LogLimiter(5, LogLimiter.INTERVAL, node::now);
    this.since = node.now();
    this.loggedAt = since;
  }

  /** Replaces a peer's last problem; an empty text means that it has none. */
  public synchronized void note(Object peer, String problem) {
    // The log line names the peer already, so its URL is removed from the start of the problem.
    String name = peer.toString();
    String text = withoutPrefix(withoutPrefix(problem, name + ": "), name + " ");
    if (text.isEmpty()) {
      problems.remove(name);
    } else {
      problems.put(name, text);
    }
  }

  private static String withoutPrefix(String text, String prefix) {
    return text.startsWith(prefix) ? text.substring(prefix.length()) : text;
  }

  /** Returns the last problems by peer, as the end of a sentence; empty if there are none. */
  synchronized String problems() {
    return problems.isEmpty() ? "" : "; last responses: " + problems;
  }

  /** Logs a line if one is due. */
  public synchronized void report(String what) {
    long now = node.now();
    if ((what.equals(awaited) && problems.equals(logged) && now - loggedAt < INTERVAL_NANOS)
        || !changes.tryAcquire()) {
      return;
    }
    logged = new TreeMap<>(problems);
    loggedAt = now;
    awaited = what;
    log.atLevel(now - since < INTERVAL_NANOS ? Level.INFO : Level.WARN)
        .log("{}: waiting {}{}", node, what, problems());
  }
}
