// Copyright 2026 The Raftwire Authors
// SPDX-License-Identifier: Apache-2.0
package io.raftwire.simulation.internal.scenario;

import com.google.protobuf.ByteString;
import io.raftwire.MemberId;
import io.raftwire.raftpb.Entry;
import io.raftwire.raftpb.Message;
import io.raftwire.raftpb.MessageType;
import io.raftwire.simulation.internal.model.NodeInstance;
import java.util.HashMap;
import java.util.HashSet;
import java.util.Map;
import java.util.Set;

/**
 * Checks that a command crosses a live connection once, both to the leader and from it. The network
 * must neither reorder messages nor lose them by chance.
 */
final class ResendChecker {

  private record Command(long leader, long term, ByteString data) {}

  private record Follower(long id, long term) {}

  private final Set<Command> forwarded = new HashSet<>();
  private final Set<Command> replicated = new HashSet<>();
  private final Map<Follower, Long> lastSent = new HashMap<>();

  /**
   * Checks that no command is forwarded again to a leader that has it in its log.
   *
   * @param lossless whether nothing may be sent twice, because it was not lost and the leader stays
   */
  void check(NodeInstance sender, Message message, boolean lossless) {
    for (Entry entry : message.getEntriesList()) {
      if (message.getType() == MessageType.MsgProp) {
        Command command =
            new Command(message.getTo(), sender.raft().status().term(), entry.getData());
        if (!forwarded.add(command) && (lossless || replicated.contains(command))) {
          fail(sender, "a command", message);
        }
      } else if (message.getType() == MessageType.MsgApp) {
        replicated.add(new Command(message.getFrom(), message.getTerm(), entry.getData()));
        Long last =
            lastSent.put(new Follower(message.getTo(), message.getTerm()), entry.getIndex());
        if (lossless && last != null && entry.getIndex() <= last) {
          fail(sender, "entry " + entry.getIndex(), message);
        }
      }
    }
  }

  private static void fail(NodeInstance sender, String what, Message message) {
    sender.violation(
        "sends "
            + what
            + " again to "
            + MemberId.of(message.getTo())
            + ", although it was not lost and the leader has not changed");
  }
}
