// Copyright 2026 The Raftwire Authors
// SPDX-License-Identifier: Apache-2.0
package io.raftwire.http.testkit;

import io.raftwire.DropReason;
import io.raftwire.LinkFailure;
import io.raftwire.MemberId;
import io.raftwire.MessageClass;
import io.raftwire.PeerChannel;
import io.raftwire.PeerRecorder;
import io.raftwire.TransportRecorder;
import java.time.Duration;
import java.util.EnumMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.concurrent.atomic.AtomicLong;

/** Stores a transport's metrics for tests to inspect. */
public final class TestRecorder implements TransportRecorder {

  private final Map<MemberId, PeerRecords> peers = new ConcurrentHashMap<>();
  private final PeerRecords unknownPeers = new PeerRecords();
  public final AtomicInteger stalls = new AtomicInteger();

  public PeerRecords peer(MemberId peer) {
    return peers.computeIfAbsent(peer, id -> new PeerRecords());
  }

  public PeerRecords peer(long peer) {
    return peer(MemberId.of(peer));
  }

  @Override
  public PeerRecorder peer(MemberId local, MemberId peer) {
    return peer(peer);
  }

  @Override
  public PeerRecorder unknownPeers(MemberId local) {
    return unknownPeers;
  }

  @Override
  public void inboundStalled(Duration stall) {
    stalls.incrementAndGet();
  }

  /** One stream that ended. */
  record Closed(PeerChannel channel, PeerRecorder.Direction direction, LinkFailure.Reason reason) {}

  /** Messages that were dropped. */
  public record Drop(
      PeerChannel channel, MessageClass messageClass, DropReason reason, long messages) {}

  /** The metrics of one peer. */
  public static final class PeerRecords implements PeerRecorder {

    public final Map<PeerChannel, AtomicLong> sent = counters();
    public final Map<PeerChannel, AtomicLong> received = counters();
    final Map<PeerChannel, AtomicLong> sendFailed = counters();
    public final Map<PeerChannel, AtomicLong> receiveFailed = counters();
    public final Map<PeerChannel, Lane> lanes = new ConcurrentHashMap<>();
    public final Map<String, AtomicInteger> open = new ConcurrentHashMap<>();
    public final Map<String, AtomicInteger> opened = new ConcurrentHashMap<>();
    public final List<Closed> closed = new CopyOnWriteArrayList<>();
    public final List<Drop> drops = new CopyOnWriteArrayList<>();
    public final AtomicLong dropped = new AtomicLong();
    public final AtomicLong probed = new AtomicLong();

    private static Map<PeerChannel, AtomicLong> counters() {
      Map<PeerChannel, AtomicLong> counters = new EnumMap<>(PeerChannel.class);
      for (PeerChannel channel : PeerChannel.values()) {
        counters.put(channel, new AtomicLong());
      }
      return counters;
    }

    public int open(PeerChannel channel, Direction direction) {
      return open.computeIfAbsent(channel.label() + direction.label(), key -> new AtomicInteger())
          .get();
    }

    public int opened(PeerChannel channel, Direction direction) {
      return opened
          .computeIfAbsent(channel.label() + direction.label(), key -> new AtomicInteger())
          .get();
    }

    /** Whether both kinds of streams are open both ways. */
    public boolean connected() {
      for (PeerChannel channel : List.of(PeerChannel.MSGAPP, PeerChannel.MESSAGE)) {
        for (Direction direction : Direction.values()) {
          if (open(channel, direction) < 1) {
            return false;
          }
        }
      }
      return true;
    }

    public long dropped(DropReason reason) {
      return drops.stream().filter(drop -> drop.reason() == reason).mapToLong(Drop::messages).sum();
    }

    public List<LinkFailure.Reason> closedFor(PeerChannel channel, Direction direction) {
      return closed.stream()
          .filter(end -> end.channel() == channel && end.direction() == direction)
          .map(Closed::reason)
          .toList();
    }

    @Override
    public void sent(
        PeerChannel channel, MessageClass messageClass, long messages, long messageBytes) {
      sent.get(channel).addAndGet(messages);
    }

    @Override
    public void received(
        PeerChannel channel, MessageClass messageClass, long messages, long messageBytes) {
      received.get(channel).addAndGet(messages);
    }

    @Override
    public void sendFailed(PeerChannel channel) {
      sendFailed.get(channel).incrementAndGet();
    }

    @Override
    public void receiveFailed(PeerChannel channel) {
      receiveFailed.get(channel).incrementAndGet();
    }

    @Override
    public void dropped(
        PeerChannel channel,
        MessageClass messageClass,
        DropReason reason,
        long messages,
        long bytes) {
      if (drops.size() < 10_000) {
        drops.add(new Drop(channel, messageClass, reason, messages));
      }
      // This comes last, because tests await the count and then assert on the list.
      dropped.addAndGet(messages);
    }

    @Override
    public void lane(PeerChannel channel, Lane lane) {
      lanes.put(channel, lane);
    }

    @Override
    public void streamOpened(PeerChannel channel, Direction direction) {
      String key = channel.label() + direction.label();
      open.computeIfAbsent(key, k -> new AtomicInteger()).incrementAndGet();
      opened.computeIfAbsent(key, k -> new AtomicInteger()).incrementAndGet();
    }

    @Override
    public void streamClosed(
        PeerChannel channel, Direction direction, LinkFailure.Reason reason, Duration age) {
      closed.add(new Closed(channel, direction, reason));
      open.get(channel.label() + direction.label()).decrementAndGet();
    }

    @Override
    public void probed(PeerChannel over, Duration roundTrip, Duration clockDifference) {
      probed.incrementAndGet();
    }
  }
}
