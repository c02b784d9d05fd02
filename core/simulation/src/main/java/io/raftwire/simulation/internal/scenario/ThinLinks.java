// Copyright 2026 The Raftwire Authors
// SPDX-License-Identifier: Apache-2.0
package io.raftwire.simulation.internal.scenario;

import io.raftwire.MemberId;
import io.raftwire.raft.client.RequestException;
import io.raftwire.raftpb.MessageType;
import io.raftwire.simulation.internal.kernel.SimulationLoop;
import io.raftwire.simulation.internal.kernel.Statistic;
import io.raftwire.simulation.internal.model.Cluster;
import io.raftwire.simulation.internal.model.Group;
import io.raftwire.simulation.internal.model.NodeInstance;
import java.util.ArrayList;
import java.util.List;

/**
 * Limits the bandwidth between all voters, and loses no message. Bytes that move are progress, so
 * no leader may fail and nothing may be sent twice. What does not fit must be refused.
 */
final class ThinLinks {

  private static final int COMMAND_BYTES = 4000;

  // Per election timeout.
  private static final int CARRIED_COMMANDS = 8;
  private static final int OFFERED_COMMANDS = 16;

  // In election timeouts. The overload outlasts the request timeout.
  private static final int OVERLOAD = 16;

  // The documented 90 %, less the headers and the commands that are under way.
  private static final int MIN_PERCENT = 80;

  private final Group group;
  private final Cluster cluster;
  private final SimulationLoop loop;
  private final Workload workload;
  private final List<NodeInstance> voters;
  private final List<MemberId> voterIds;
  private final List<RequestException.Reason> failures = new ArrayList<>();
  private int pending;
  private int succeeded;
  private boolean undisturbed = true;

  ThinLinks(Workload workload, List<NodeInstance> voters) {
    this.group = voters.get(0).group;
    this.cluster = group.cluster;
    this.loop = cluster.loop;
    this.workload = workload;
    this.voters = voters;
    this.voterIds = group.voters();
  }

  /** Sends one command that takes several election timeouts on each link. */
  void sendLargeEntry(NodeInstance via) {
    limit(Statistic.LASTING_LARGE_ENTRY, via, 2 * COMMAND_BYTES);
    // A follower's command crosses two links within the request timeout.
    write(via, loop.pick(via.leads() ? List.of(3, 8, 10) : List.of(2, 5)) * 2 * COMMAND_BYTES);
    // A command that exceeds the group's memory is refused at once while a client's is pending.
    undisturbed &= pending > 0;
    awaitWrites(via);
    if (undisturbed && succeeded == 0) {
      via.violation("a large command on a thin link has failed with " + failures);
    }
  }

  /** Offers twice what the links carry. */
  void overload(NodeInstance via) {
    limit(Statistic.LASTING_OVERLOAD, via, CARRIED_COMMANDS * COMMAND_BYTES);
    for (int i = 0; i < OVERLOAD * OFFERED_COMMANDS && !loop.failed(); i++) {
      write(via, COMMAND_BYTES);
      loop.run(cluster.timeouts(1) / OFFERED_COMMANDS);
    }
    int percent = 100 * succeeded / (OVERLOAD * CARRIED_COMMANDS);
    awaitWrites(via);
    failures.removeIf(RequestException.Reason.OVERLOADED::equals);
    if (undisturbed && !failures.isEmpty()) {
      via.violation(
          failures.size()
              + " commands that do not fit a thin link fail with "
              + failures.get(0)
              + " (expected: OVERLOADED)");
    } else if (undisturbed && percent < MIN_PERCENT) {
      via.violation(
          "its writes reach "
              + percent
              + " % of what the links carry (expected: at least "
              + MIN_PERCENT
              + ")");
    }
  }

  private void limit(Statistic fault, NodeInstance via, int bytesPerTimeout) {
    loop.count(fault);
    loop.note(fault + " through " + via);
    long bandwidth = bytesPerTimeout * 1_000_000_000L / cluster.timeouts(1);
    cluster.forEachLink(
        voters.stream().map(node -> node.host).toList(), link -> link.bandwidth = bandwidth);
    ResendChecker resends = new ResendChecker();
    group.onSend =
        (sender, message) -> {
          // The leadership may move for the sake of priority or balance. The successor then probes.
          undisturbed &=
              group.voters().equals(voterIds)
                  && !(message.getType() == MessageType.MsgTimeoutNow
                      && (cluster.settings.priorities || cluster.settings.balanceLeaders));

          if (undisturbed
              && voterIds.contains(MemberId.of(message.getTo()))
              && voters.contains(sender)) {
            resends.check(sender, message, true);
            if (message.getType() == MessageType.MsgVote) {
              sender.violation("starts an election, although the links are only thin");
            }
          }
        };
  }

  private void write(NodeInstance via, int bytes) {
    pending++;
    workload.write(
        via,
        bytes,
        failure -> {
          pending--;
          if (failure == null) {
            succeeded++;
          } else {
            failures.add(failure);
          }
        });
  }

  private void awaitWrites(NodeInstance via) {
    cluster.await(
        () -> "the writes on thin links do not terminate", () -> pending == 0 || !via.running);
  }
}
