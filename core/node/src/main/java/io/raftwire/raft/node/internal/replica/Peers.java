// Copyright 2026 The Raftwire Authors
// SPDX-License-Identifier: Apache-2.0
package io.raftwire.raft.node.internal.replica;

import io.raftwire.MemberId;
import io.raftwire.PeerUrls;
import io.raftwire.RaftTransport;
import io.raftwire.raft.node.Member;
import io.raftwire.raft.node.Members;
import io.raftwire.raft.node.internal.host.HostMonitor;
import io.raftwire.raft.node.internal.startup.Origin;
import io.raftwire.raft.node.internal.support.NodeContext;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.function.LongPredicate;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * The members as of the last entry passed to the applier, the transport's peers that follow from
 * them, and when each was last heard from. Accessed on the Raft thread.
 */
final class Peers {

  private static final Logger log = LoggerFactory.getLogger(Peers.class);

  // Bounds the peers that only a response has named.
  private static final int MAX_FOUND = 64;

  private final NodeContext node;
  private final HostMonitor monitor;
  private final RaftTransport transport;
  private final Origin.Known known;
  private final Map<MemberId, PeerUrls> added = new TreeMap<>();
  // The URLs that members have named themselves. They win until the log changes that member's.
  private final Map<MemberId, PeerUrls> found = new TreeMap<>();
  private final Map<Long, Long> lastContact = new HashMap<>();
  private Members members = Members.NONE;
  private List<MemberId> voters = List.of();
  private long configIndex;
  private boolean knownIsNewer;
  private volatile Set<MemberId> banned = Set.of();

  Peers(NodeContext node, HostMonitor monitor, RaftTransport transport, Origin.Known known) {
    this.monitor = monitor;
    this.node = node;
    this.transport = transport;
    this.known = known;
    this.knownIsNewer = known.index() > 0;
  }

  Members members() {
    return members;
  }

  List<MemberId> voters() {
    return voters;
  }

  /** Returns an index at or after the last change, and before the next one. */
  long configIndex() {
    return configIndex;
  }

  /** Adds and updates the transport's peers. Removed ones stay until {@link #ban}. */
  void update(Members next, long index) {
    found.keySet().removeIf(id -> !Objects.equals(storedUrls(members, id), storedUrls(next, id)));
    members = next;
    voters = next.voters();
    configIndex = index;
    knownIsNewer = index < known.index();
    updateTransport();
  }

  private static @Nullable PeerUrls storedUrls(Members members, MemberId id) {
    Member member = members.all().get(id);
    return member == null ? null : member.urls();
  }

  /**
   * Dials a member at the URLs that it has named, and returns whether they are new.
   *
   * @param mayAdd whether the member becomes a peer if the log does not have it yet
   */
  boolean found(MemberId id, PeerUrls urls, boolean mayAdd) {
    PeerUrls current = added.get(id);
    boolean isNew =
        current != null
            ? !current.equals(urls)
            : mayAdd
                && found.size() < MAX_FOUND
                && node.hostMode().hostOf(id).value() != 0
                && !isLocal(id)
                && !members.removed().contains(id);
    if (isNew) {
      log.atLevel(node.routine()).log("{}: member {} is at {}", node, id, urls);
      found.put(id, urls);
      updateTransport();
    }
    return isNew;
  }

  /** Notes that the log has been read up to an index. */
  void reached(long index) {
    if (knownIsNewer && index >= known.index()) {
      knownIsNewer = false;
      updateTransport();
    }
  }

  private void updateTransport() {
    Map<MemberId, PeerUrls> wanted = new TreeMap<>(known.urls());
    members.all().forEach((id, member) -> wanted.put(id, member.urls()));
    if (knownIsNewer) {
      wanted.putAll(known.urls());
    }
    wanted.putAll(found);
    wanted.keySet().removeIf(this::isLocal);
    wanted.keySet().removeAll(members.removed());

    wanted.forEach(
        (id, urls) -> {
          PeerUrls previous = added.put(id, urls);
          if (!urls.equals(previous)) {
            monitor(id, previous, urls);
            if (!transport.addPeer(id, urls)) {
              transport.updatePeer(id, urls);
            }
          }
        });
  }

  // The log of a replica that has joined again also names the earlier replicas on its host.
  private boolean isLocal(MemberId id) {
    return node.hostMode().hostOf(id).equals(node.settings().id());
  }

  private void monitor(MemberId id, @Nullable PeerUrls previous, @Nullable PeerUrls next) {
    if (next != null) {
      monitor.retain(id, next);
    }
    if (previous != null) {
      monitor.release(id, previous);
    }
  }

  /** Stops monitoring the peers' hosts. */
  void close() {
    added.forEach((id, urls) -> monitor(id, urls, null));
  }

  /** Disconnects removed members, and from now on makes them stop if they connect. */
  void ban(Set<MemberId> removed) {
    Set<MemberId> all = new TreeSet<>(banned);
    List<MemberId> fresh = removed.stream().filter(all::add).toList();
    banned = all.isEmpty() ? Set.of() : all;
    for (MemberId id : fresh) {
      monitor(id, added.remove(id), null);
      lastContact.remove(id.value());
      transport.removePeer(id);
    }
  }

  /** From any thread. */
  boolean isBanned(MemberId id) {
    return banned.contains(id);
  }

  /** Returns the transport's peers, which may include members that the log does not have yet. */
  Set<MemberId> ids() {
    return added.keySet();
  }

  /** Returns the URLs at which the peers are dialled. */
  List<PeerUrls> urls() {
    return List.copyOf(added.values());
  }

  /** Returns the URLs at which a peer is dialled, or null if it is unknown. */
  @Nullable PeerUrls urls(MemberId id) {
    return added.get(id);
  }

  void contact(long from, long now) {
    if (lastContact.replace(from, now) == null && added.containsKey(MemberId.of(from))) {
      lastContact.put(from, now);
    }
  }

  /** Returns the nanoseconds since a member's last message, or null if it has sent none. */
  @Nullable Long silentNanos(MemberId id) {
    Long last = lastContact.get(id.value());
    return last == null ? null : node.now() - last;
  }

  /** Returns whether a member is this one, or has sent a message within the election timeout. */
  boolean isActive(MemberId id) {
    return isActiveSince(id, node.now() - node.electionNanos());
  }

  /** Returns whether a member is active, and has also sent a message since a time. */
  boolean isActiveSince(MemberId id, long since) {
    Long last = lastContact.get(id.value());
    return id.equals(node.id())
        || (last != null && last - since >= 0 && node.now() - last <= node.electionNanos());
  }

  /** Returns a thread-safe test of whether the transport would accept an append of a size. */
  LongPredicate capacity(MemberId id) {
    return added.containsKey(id) ? transport.peer(id)::hasCapacity : bytes -> true;
  }

  /** Returns whether the transport has a connection, which it loses as soon as the peer stops. */
  boolean isConnected(MemberId id) {
    return added.containsKey(id) && transport.peer(id).activeSince().isPresent();
  }
}
