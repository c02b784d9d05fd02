// Copyright 2026 The Raftwire Authors
// SPDX-License-Identifier: Apache-2.0
package io.raftwire.simulation.driver;

import static java.nio.charset.StandardCharsets.ISO_8859_1;

import com.google.protobuf.ByteString;
import io.raftwire.raft.driver.CommandFailedException;
import io.raftwire.raftpb.Entry;
import io.raftwire.simulation.driver.DriverSimulation.Probe;
import java.time.Duration;
import java.util.HashMap;
import java.util.HashSet;
import java.util.Map;
import java.util.Set;
import java.util.regex.Pattern;
import reactor.core.Disposable;

/** Proposes commands, and checks their outcomes against the {@link History}. */
final class Writers {

  private static final int FIRST_ID = 100_000;
  private static final int ID_BYTES = 6;
  private static final Pattern ID = Pattern.compile("\\d{" + ID_BYTES + "}");
  // A few of these fill a driver's backlog.
  private static final ByteString PADDING = ByteString.copyFrom(new byte[2 << 20]);

  /** Whether the members use {@code Commands}, and not the plain {@code propose}. */
  final boolean useCommands;

  final Duration timeout;

  /** The id of the latest command. */
  int lastId = FIRST_ID;

  private final DriverSimulation cluster;
  private final Map<Integer, ComposedService> pending = new HashMap<>();
  private final Set<Integer> skipped = new HashSet<>();

  Writers(DriverSimulation cluster) {
    this.cluster = cluster;
    useCommands = !cluster.oneIn(5);
    timeout = Duration.ofSeconds(cluster.oneOf(2, 10, 10, 10));
  }

  static int idOf(ByteString command) {
    return Integer.parseInt(command.substring(0, ID_BYTES).toStringUtf8());
  }

  /** Proposes a new command. Without {@code Commands}, it succeeds once it is accepted. */
  void write(SimulatedMember at, boolean large, Runnable onSuccess) {
    int id = ++lastId;
    ByteString text = ByteString.copyFromUtf8(Integer.toString(id));
    ByteString command = large ? text.concat(PADDING) : text;
    ComposedService service = at.service;
    if (!useCommands) {
      service.driver.propose(command).subscribe(null, cluster::refused, onSuccess);
      return;
    }
    pending.put(id, service);
    Disposable call =
        service
            .commands
            .propose(command)
            .single()
            .doFinally(signal -> pending.remove(id))
            .subscribe(
                position -> {
                  succeeded(service, id, position);
                  onSuccess.run();
                },
                error -> failed(id, error));
    if (cluster.oneIn(30)) {
      cluster.after(cluster.random.nextInt(cluster.oneOf(5, 2_000)), call::dispose);
    }
    // The timeout is counted in ticks, each of which may be a tenth late. A pause has none.
    long start = cluster.now;
    cluster.after(
        timeout.toMillis() * 11 / 10 + 300,
        () ->
            cluster.check(
                !isPending(id) || at.pausedUntil > start,
                "command %s has no outcome after its timeout",
                id));
  }

  private void succeeded(ComposedService service, int id, int position) {
    cluster.history.acknowledged(id, position);
    cluster.check(
        position < service.completedCommands,
        "the result of command %s has arrived before its call of apply has completed",
        id);
    cluster.count(Probe.RESULT, true);
    cluster.count(Probe.REPEATED_IN_LATER_TERM, skipped.contains(id));
  }

  private void failed(int id, Throwable error) {
    if (!(error instanceof CommandFailedException failure)) {
      cluster.fail(error);
      return;
    }
    if (!failure.isIndeterminate()) {
      cluster.count(Probe.DEFINITE_FAILURE, true);
      cluster.history.refused(id);
    }
    if (failure.getCause() != null) {
      cluster.count(Probe.FAILED_BY_TERMINATION, true);
      cluster.refused(failure.getCause());
    } else if (failure.getMessage().contains("snapshot")) {
      cluster.count(Probe.UNKNOWN_AFTER_SNAPSHOT, true);
    } else if (failure.getMessage().contains("timed out")) {
      cluster.count(Probe.UNKNOWN_AFTER_TIMEOUT, failure.isIndeterminate());
    } else {
      cluster.fail(failure);
    }
  }

  /** Notes the commands of an entry that has no effect, since it is in another term. */
  void skipped(Entry entry) {
    cluster.count(Probe.SKIPPED_ENTRY, true);
    if (entry.getData().size() < PADDING.size()) {
      ID.matcher(entry.getData().toString(ISO_8859_1))
          .results()
          .forEach(id -> skipped.add(Integer.valueOf(id.group())));
    }
  }

  /** Returns whether a member that has not crashed since still owes an outcome. */
  boolean isAnyPending() {
    return pending.keySet().stream().anyMatch(this::isPending);
  }

  private boolean isPending(int id) {
    return pending.containsKey(id) && !pending.get(id).crashed;
  }
}
