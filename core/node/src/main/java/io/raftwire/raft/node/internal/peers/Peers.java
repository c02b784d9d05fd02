// Copyright 2026 The Raftwire Authors
// SPDX-License-Identifier: Apache-2.0
package io.raftwire.raft.node.internal.peers;

import io.netty.buffer.ByteBuf;
import io.raftwire.MemberId;
import io.raftwire.PeerUrls;
import io.raftwire.internal.Outlined;
import io.raftwire.raft.node.Member;
import io.raftwire.raft.node.Members;
import io.raftwire.raft.node.internal.proto.Notice;
import io.raftwire.raft.node.internal.runtime.NodeContext;
import io.raftwire.raft.node.internal.runtime.PeerMessages;
import io.raftwire.raftpb.Message;
import io.raftwire.raftpb.MessageType;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.function.Predicate;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;
import reactor.core.publisher.Flux;

/**
 * The members as of the last entry passed to the applier, the transport's peers that follow from
 * them, and when each was last heard from. Accessed on the Raft thread.
 */
public final class Peers implements Roster {

  private static final Logger log = LoggerFactory.getLogger(Peers.class);

  // Bounds the peers that only a response has named.
  private static final int MAX_FOUND = 64;

  /** A peer's last message. It is mutable, so that a message allocates nothing here. */
  private static final class Contact {
    final long member;
    long time;
    boolean campaigning;

    Contact(long member) {
      this.member = member;
    }
  }

  private final NodeContext node;
  private final HostTransport transport;
  private final ReplicaEndpoint self;
  private final KnownUrls known;
  private final Map<MemberId, PeerUrls> added = new TreeMap<>();
  // The URLs that members have named themselves. They win until the log changes that member's.
  private final Map<MemberId, PeerUrls> found = new TreeMap<>();
  // A group has so few peers that a search is faster than a map.
  private final List<Contact> contacts = new ArrayList<>(0);
  private Members members = Members.NONE;
  private List<MemberId> voters = List.of();
  private List<MemberId> allVoters = List.of();
  private long configIndex;
  private boolean knownIsNewer;
  private volatile Set<MemberId> banned = Set.of();

  public Peers(NodeContext node, HostTransport transport, ReplicaEndpoint self, KnownUrls known) {
    this.self = self;
    this.node = node;
    this.transport = transport;
    this.known = known;
    this.knownIsNewer = known.index() > 0;
  }

  @Override
  public Members members() {
    return members;
  }

  public List<MemberId> voters() {
    return voters;
  }

  /** Returns the voters, and in a joint configuration also the outgoing ones. */
  public List<MemberId> allVoters() {
    return allVoters;
  }

  /** Returns whether a condition holds for a quorum. */
  public boolean isQuorum(Predicate<MemberId> condition) {
    return isMajority(voters, condition)
        && (!members.isJoint() || isMajority(members.outgoing(), condition));
  }

  private static boolean isMajority(List<MemberId> ids, Predicate<MemberId> condition) {
    int count = 0;
    for (MemberId id : ids) {
      count += condition.test(id) ? 1 : 0;
    }
    return count > ids.size() / 2;
  }

  @Override
  public long configIndex() {
    return configIndex;
  }

  /** Adds and updates the transport's peers. Removed ones stay until {@link #ban}. */
  public void update(Members next, long index) {
    found.keySet().removeIf(id -> !Objects.equals(storedUrls(members, id), storedUrls(next, id)));
    members = next;
    voters = next.voters();
    allVoters =
        next.isJoint()
            ? Stream.concat(voters.stream(), next.outgoing().stream()).distinct().toList()
            : voters;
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
  public boolean found(MemberId id, PeerUrls urls, boolean mayAdd) {
    PeerUrls current = added.get(id);
    boolean isNew =
        current != null
            ? !current.equals(urls)
            : mayAdd
                && found.size() < MAX_FOUND
                && node.settings().addressing().hostOf(id).value() != 0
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
  public void reached(long index) {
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
            transport.retain(self, id, urls);
            release(id, previous);
          }
        });
  }

  // The log of a replica that has joined again also names the earlier replicas on its host.
  private boolean isLocal(MemberId id) {
    return node.settings().addressing().hostOf(id).equals(node.settings().id());
  }

  private void release(MemberId id, @Nullable PeerUrls urls) {
    if (urls != null) {
      transport.release(self, id, urls);
    }
  }

  /** Stops dialling the peers. */
  public void close() {
    added.forEach(this::release);
  }

  /** Disconnects removed members, and from now on makes them stop if they connect. */
  public void ban(Set<MemberId> removed) {
    Set<MemberId> all = new TreeSet<>(banned);
    List<MemberId> fresh = removed.stream().filter(all::add).toList();
    banned = all.isEmpty() ? Set.of() : all;
    for (MemberId id : fresh) {
      PeerUrls urls = added.remove(id);
      // A restart must not send a notice to each member that the group has ever removed.
      if (urls != null) {
        transport.ban(self, id);
        transport.release(self, id, urls);
      }
      stopped(id.value());
    }
  }

  /** From any thread. */
  public boolean isBanned(MemberId id) {
    return banned.contains(id);
  }

  /** Returns the transport's peers, which may include members that the log does not have yet. */
  public Set<MemberId> ids() {
    return added.keySet();
  }

  /** Returns the URLs at which the peers are dialled. */
  public List<PeerUrls> urls() {
    return List.copyOf(added.values());
  }

  @Override
  public @Nullable PeerUrls urls(MemberId id) {
    return added.get(id);
  }

  /** Sends a message or drops it, which the transport then reports. */
  public void send(Message message) {
    Outlined.call(Peers::transmit, this, message);
  }

  /** Sends a notice in a term, or drops it. */
  public void send(MemberId to, long term, Notice.Builder notice) {
    send(PeerMessages.of(node.id(), to, notice).setTerm(term).build());
  }

  private void transmit(Message message) {
    transport.send(self, message);
  }

  public void sendSnapshot(Message snapshot, Flux<ByteBuf> body) {
    transport.sendSnapshot(self, snapshot, body);
  }

  /** Notes that a member has stopped, although its host may keep running. */
  public void stopped(long member) {
    contacts.removeIf(contact -> contact.member == member);
  }

  private @Nullable Contact lastContact(long member) {
    for (int i = 0; i < contacts.size(); i++) {
      if (contacts.get(i).member == member) {
        return contacts.get(i);
      }
    }
    return null;
  }

  public void contact(long from, long now) {
    Contact last = lastContact(from);
    if (last == null && added.containsKey(MemberId.of(from))) {
      last = new Contact(from);
      contacts.add(last);
    }
    if (last != null) {
      last.time = now;
    }
  }

  /** Notes a member's message. */
  public void received(Message message, long now) {
    contact(message.getFrom(), now);
    Contact last = lastContact(message.getFrom());
    if (last != null) {
      MessageType type = message.getType();
      last.campaigning = type == MessageType.MsgPreVote || type == MessageType.MsgVote;
    }
  }

  @Override
  public boolean isCampaigning(MemberId id) {
    Contact last = lastContact(id.value());
    return last != null && last.campaigning;
  }

  /** Returns the nanoseconds since a member's last message, or null if it has sent none. */
  public @Nullable Long silentNanos(MemberId id) {
    Contact last = lastContact(id.value());
    return last == null ? null : node.now() - last.time;
  }

  /** Returns whether a member's last message is at most some nanoseconds old. */
  public boolean hasSentWithin(MemberId id, long nanos) {
    Contact last = lastContact(id.value());
    return last != null && node.now() - last.time <= nanos;
  }

  @Override
  public boolean isActive(MemberId id) {
    return isActiveSince(id, node.now() - node.electionNanos());
  }

  @Override
  public boolean isActiveSince(MemberId id, long since) {
    Contact last = lastContact(id.value());
    return id.equals(node.id())
        || (last != null && last.time - since >= 0 && hasSentWithin(id, node.electionNanos()));
  }

  /** Returns whether the transport would accept an append of a size. From any thread. */
  public boolean hasCapacity(MemberId id, long bytes) {
    return transport.hasCapacity(self, id, bytes);
  }

  /** Returns whether the transport has a connection, which it loses as soon as the peer stops. */
  public boolean isConnected(MemberId id) {
    return transport.isConnected(id);
  }
}
