// Copyright 2026 The Raftwire Authors
// SPDX-License-Identifier: Apache-2.0
package io.raftwire.raft.node.internal.runtime;

import io.raftwire.MemberId;
import io.raftwire.PeerUrls;
import io.raftwire.RaftwireException;
import io.raftwire.raft.node.spi.Environment;
import io.raftwire.raft.node.spi.NodeRecorder;
import java.nio.file.Path;
import java.util.function.Function;
import java.util.random.RandomGenerator;
import org.slf4j.event.Level;
import reactor.core.scheduler.Scheduler;

/**
 * A node's identity, settings and clock. It gives no access to the log, the budgets or any other
 * resource of the host: a class receives those that it uses through its constructor.
 *
 * @param stateDirectory returns the directory of a durable state machine, given the member's id
 * @param remedy what to do if this member has lost what it acknowledged, and so must not vote
 */
public record NodeContext(
    HostConfig settings,
    long group,
    OwnId ownId,
    PeerUrls urls,
    int priority,
    NodeRecorder recorder,
    Function<MemberId, Path> stateDirectory,
    String remedy) {

  public MemberId id() {
    return ownId.get();
  }

  /** Returns the maximum size of a command. The application's limit would stop the catalog. */
  public int maxCommandBytes() {
    return group < 0 ? HostConfig.ALWAYS_ACCEPTED_BYTES : settings.maxCommandBytes();
  }

  /** Returns the name with which this node's log lines start. */
  @Override
  public String toString() {
    if (group < 0) {
      return "catalog, member " + id();
    }
    return (settings.addressing() == Addressing.BY_HOST
            ? "group " + group + ", member "
            : "member ")
        + id();
  }

  /**
   * Returns the level for one line that all groups of a host may log at the same time. Clients can
   * cause such lines, for example by transferring the leadership, so the level is DEBUG beyond a
   * rate limit.
   */
  public Level routine() {
    return !isQuiet() && settings.routineLines().tryAcquire() ? Level.INFO : Level.DEBUG;
  }

  /** Returns the level of what happens to a group once, but may happen to all groups of a host. */
  public Level notable() {
    return isQuiet() ? Level.INFO : Level.WARN;
  }

  private boolean isQuiet() {
    return group >= 0 && settings.routine() == Level.DEBUG;
  }

  /** Returns the error of a directory that this member must not use. */
  public RaftwireException refusal(String problem) {
    return new RaftwireException(
        "member %s cannot use %s: %s; %s".formatted(id(), settings.directory(), problem, remedy()));
  }

  /**
   * Returns whether this group refuses commands for lack of disk space. The catalog does not,
   * because its commands move and delete groups, which is how an operator frees space.
   */
  public boolean needsSpace() {
    return group >= 0;
  }

  public int electionTicks() {
    return (int) (electionNanos() / settings.heartbeatInterval().toNanos());
  }

  public long electionNanos() {
    return settings.electionTimeout().toNanos();
  }

  /** Returns the worker of the RAFT, IO or RESULTS pool to which this node is pinned. */
  public Scheduler scheduler(Environment.Pool pool) {
    return settings.scheduler(pool, group);
  }

  public RandomGenerator random() {
    return settings.environment().random();
  }

  /** See {@link Environment#limit}. */
  public int limit(String name, int usual) {
    return settings.environment().limit(name, usual);
  }

  /** See {@link Environment#probe}. */
  public void probe(String name, boolean reached) {
    settings.environment().probe(name, reached);
  }

  public long now() {
    return settings.environment().nanoTime();
  }
}
