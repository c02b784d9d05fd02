// Copyright 2026 The Raftwire Authors
// SPDX-License-Identifier: Apache-2.0
package io.raftwire.simulation.internal.network;

import io.raftwire.MemberId;
import io.raftwire.multiplex.GroupMessage;
import io.raftwire.raftpb.Message;
import io.raftwire.raftpb.MessageType;
import io.raftwire.simulation.internal.kernel.Statistic;
import java.util.ArrayDeque;
import java.util.HashMap;
import java.util.List;
import java.util.Map;

/**
 * Keeps copies of a few delivered messages, and delivers them again at the worst moment. For
 * example, a member restarts and requests a read index, and then receives the response to the first
 * request of its previous start. A random delay hardly ever hits that moment.
 */
final class Stragglers {

  private static final int MAX_COPIES = 4;
  private static final List<MessageType> UNSOLICITED =
      List.of(
          MessageType.MsgProp,
          MessageType.MsgReadIndex,
          MessageType.MsgApp,
          MessageType.MsgVote,
          MessageType.MsgTimeoutNow);

  private record Key(MemberId host, long group, MessageType type) {}

  private record Copy(
      SimulatedEndpoint sender,
      SimulatedEndpoint receiver,
      MemberId to,
      GroupMessage message,
      int starts) {}

  private final Network network;
  private final Map<Key, ArrayDeque<Copy>> copies = new HashMap<>();
  private boolean repeating;

  Stragglers(Network network) {
    this.network = network;
  }

  /** Keeps the first message of each type that a start of a member receives, and a few others. */
  void delivered(
      SimulatedEndpoint sender, SimulatedEndpoint receiver, MemberId to, GroupMessage message) {
    // Copies of copies would let a stopped leader send appends forever, which prevents elections.
    if (!network.faulty || network.settings.stragglers == 0 || !sender.running()) {
      return;
    }
    // A request without a term always counts as old. In a large cluster, each delivery of its copy
    // would cause more than one further delivery.
    if (repeating && message.message().getTerm() == 0) {
      return;
    }
    Key key = new Key(receiver.address(), message.group(), message.message().getType());
    ArrayDeque<Copy> kept = copies.computeIfAbsent(key, any -> new ArrayDeque<>());
    Copy last = kept.peekLast();
    if (last == null
        || !last.receiver.equals(receiver)
        || hasRestarted(last)
        || network.loop.chance(0.1)) {
      kept.add(new Copy(sender, receiver, to, message, starts(sender, receiver, message)));
      if (kept.size() > MAX_COPIES) {
        // The oldest stays, since request numbers and terms are most alike at a member's start.
        Copy oldest = kept.remove();
        kept.remove();
        kept.addFirst(oldest);
      }
    }
  }

  private int starts(SimulatedEndpoint sender, SimulatedEndpoint receiver, GroupMessage message) {
    return network.starts(sender.address(), message.group())
        + network.starts(receiver.address(), message.group());
  }

  /** Returns whether the group has restarted on either host since the copy was made. */
  private boolean hasRestarted(Copy copy) {
    return copy.starts != starts(copy.sender, copy.receiver, copy.message);
  }

  /** Sometimes has an old message arrive before the response to one that a member is sending. */
  void sending(SimulatedEndpoint member, long group, Message message) {
    if (!network.fault(network.settings.stragglers)) {
      return;
    }
    MessageType type =
        switch (message.getType()) {
          case MsgReadIndex -> MessageType.MsgReadIndexResp;
          case MsgPreVote -> MessageType.MsgPreVoteResp;
          case MsgVote -> MessageType.MsgVoteResp;
          case MsgApp -> MessageType.MsgAppResp;
          case MsgHeartbeat -> MessageType.MsgHeartbeatResp;
          default -> network.loop.pick(UNSOLICITED);
        };
    ArrayDeque<Copy> kept = copies.get(new Key(member.address(), group, type));
    Copy copy = kept == null ? null : kept.peek();
    if (kept == null
        || copy == null
        || network.link(copy.sender.address(), member.address()).blocked) {
      return;
    }
    boolean restarted =
        !copy.receiver.equals(member) || !copy.sender.running() || hasRestarted(copy);
    if (restarted
        || (copy.message.message().getTerm() < message.getTerm() && network.loop.chance(0.2))) {
      kept.remove();
      if (restarted) {
        network.loop.count(Statistic.MESSAGE_FROM_BEFORE_RESTART);
      }
      long delay = network.loop.skewed(network.settings.networkLatency);
      network.arrivesLate(delay);
      network.loop.after(delay, () -> member.process().run(() -> repeat(copy, member)));
    }
  }

  private void repeat(Copy copy, SimulatedEndpoint receiver) {
    repeating = true;
    try {
      network.receive(copy.sender, receiver, copy.to, copy.message);
    } finally {
      repeating = false;
    }
  }
}
