// Copyright 2026 The Raftwire Authors
// SPDX-License-Identifier: Apache-2.0
package io.raftwire.examples.etcd.replication;

import com.google.protobuf.ByteString;
import io.raftwire.MemberId;
import io.raftwire.PeerUrl;
import io.raftwire.PeerUrls;
import io.raftwire.examples.etcd.store.membership.JsonObject;
import io.raftwire.examples.etcd.store.membership.Member;
import io.raftwire.examples.etcd.store.membership.MemberChange;
import io.raftwire.raft.ConfChanges;
import io.raftwire.raft.node.Members;
import io.raftwire.raft.node.spi.MemberFormat;
import io.raftwire.raftpb.ConfChange;
import io.raftwire.raftpb.ConfChangeSingle;
import io.raftwire.raftpb.ConfChangeV2;
import io.raftwire.raftpb.ConfState;
import io.raftwire.raftpb.Snapshot;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.Supplier;
import java.util.function.UnaryOperator;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;
import tools.jackson.core.JacksonException;

/**
 * The membership encoding in etcd's log: a configuration change carries the member as JSON, and a
 * snapshot holds all members in the format of etcd's v2 store.
 */
public final class EtcdMemberFormat implements MemberFormat {

  /** Stands in for the URLs of a member that has none that Raftwire can dial. */
  public static final PeerUrls UNDIALABLE = PeerUrls.of("unix:///dev/null/undialable");

  private static final Logger log = LoggerFactory.getLogger(EtcdMemberFormat.class);

  private final UnaryOperator<PeerUrls> urlMapper;
  private final Map<MemberId, String> names;
  private final int maxLearners;
  private final Supplier<Optional<io.raftwire.examples.etcd.store.membership.Members>>
      storedMembers;

  /**
   * The URLs as the log spells them. etcd compares those, whereas the node knows only the ones that
   * it dials, which are normalized, mapped, and may be fewer.
   */
  private final Map<Dialled, List<String>> advertised = new ConcurrentHashMap<>();

  private record Dialled(MemberId id, PeerUrls urls) {}

  /**
   * Creates a format for one node.
   *
   * @param urlMapper maps a member's advertised URLs to the URLs to dial from this node
   * @param names the names of the initial members
   * @param maxLearners etcd's flag {@code --max-learners}
   * @param storedMembers supplies the store's member attributes, if snapshots are sent to other
   *     members
   */
  public EtcdMemberFormat(
      UnaryOperator<PeerUrls> urlMapper,
      Map<MemberId, String> names,
      int maxLearners,
      Supplier<Optional<io.raftwire.examples.etcd.store.membership.Members>> storedMembers) {
    this.urlMapper = urlMapper;
    this.names = names;
    this.maxLearners = maxLearners;
    this.storedMembers = storedMembers;
  }

  /** Creates a format for a node that follows an existing cluster. */
  public EtcdMemberFormat(UnaryOperator<PeerUrls> urlMapper, int maxLearners) {
    this(urlMapper, Map.of(), maxLearners, Optional::empty);
  }

  @Override
  public ByteString context(io.raftwire.raft.node.Member member, Members before) {
    return before.all().containsKey(member.id())
        ? MemberChange.promote(member.id().value()).context()
        : MemberChange.add(describe(member)).context();
  }

  @Override
  public io.raftwire.raft.node.@Nullable Member read(ConfChange raft, Members before) {
    MemberChange change = memberChange(ConfChanges.toV2(raft));
    change.check(
        before.all().values().stream().map(this::describe).toList(),
        id -> before.removed().contains(MemberId.of(id)),
        maxLearners);
    if (change.type() == MemberChange.Type.REMOVE) {
      return null;
    }
    MemberId id = MemberId.of(change.id());
    var present = before.all().get(id);
    if (change.promotes()) {
      // The URLs in a promotion are ignored.
      return io.raftwire.raft.node.Member.of(id, Objects.requireNonNull(present).urls(), true);
    }
    boolean voter = present == null ? change.type() == MemberChange.Type.ADD : present.voter();
    return member(id, Member.of(change.context()).peerUrls(), voter);
  }

  /** Returns a member with those of its peer URLs that Raftwire can dial. */
  public io.raftwire.raft.node.Member member(MemberId id, List<String> peerUrls, boolean voter) {
    List<PeerUrl> dialable = new ArrayList<>();
    for (String url : peerUrls) {
      try {
        dialable.add(PeerUrl.parse(url));
      } catch (IllegalArgumentException e) {
        log.warn("member {} cannot be dialled: {}", id, e.getMessage());
      }
    }
    PeerUrls urls =
        dialable.isEmpty()
            ? UNDIALABLE
            : urlMapper.apply(PeerUrls.of(dialable.toArray(PeerUrl[]::new)));
    advertised.put(new Dialled(id, urls), List.copyOf(peerUrls));
    return io.raftwire.raft.node.Member.of(id, urls, voter);
  }

  private Member describe(io.raftwire.raft.node.Member member) {
    List<String> urls =
        advertised.getOrDefault(
            new Dialled(member.id(), member.urls()),
            member.urls().urls().stream().map(PeerUrl::toString).toList());
    String name = names.getOrDefault(member.id(), "");
    return new Member(member.id().value(), urls, !member.voter(), name, List.of());
  }

  /** Converts a Raft configuration change to the form that the store applies. */
  static MemberChange memberChange(ConfChangeV2 change) {
    ConfChangeSingle single = change.getChanges(0); // etcd makes one change at a time.
    MemberChange.Type type =
        switch (single.getType()) {
          case ConfChangeAddNode -> MemberChange.Type.ADD;
          case ConfChangeAddLearnerNode -> MemberChange.Type.ADD_LEARNER;
          case ConfChangeUpdateNode -> MemberChange.Type.UPDATE;
          case ConfChangeRemoveNode -> MemberChange.Type.REMOVE;
        };
    return new MemberChange(type, single.getNodeId(), change.getContext());
  }

  @Override
  public ByteString write(Members members) {
    V2Store root = V2Store.create();
    V2Store cluster = root.directory("0");
    V2Store present = cluster.directory("members");
    members
        .all()
        .forEach((id, member) -> write(describe(member), present.directory(id.toString())));
    V2Store removed = cluster.directory("removed_members");
    members.removed().forEach(id -> removed.put(id.toString(), ""));
    storedMembers
        .get()
        .map(io.raftwire.examples.etcd.store.membership.Members::version)
        .ifPresent(version -> cluster.put("version", version));
    return root.json();
  }

  private void write(Member described, V2Store to) {
    JsonObject raft =
        new JsonObject()
            .put("peerURLs", described.peerUrls())
            .putUnlessEmpty("isLearner", described.learner());
    to.put("raftAttributes", raft.toString());
    storedMembers
        .get()
        .map(store -> store.get(described.id()))
        .filter(member -> !member.name().isEmpty())
        .ifPresent(
            member -> {
              JsonObject attributes =
                  new JsonObject()
                      .put("name", member.name())
                      .put("clientURLs", member.clientUrls());
              to.put("attributes", attributes.toString());
            });
  }

  @Override
  public Members read(Snapshot snapshot) {
    try {
      return read(
          V2Store.parse(snapshot.getData()).find("0"), snapshot.getMetadata().getConfState());
    } catch (IllegalArgumentException e) {
      if (e.getCause() instanceof JacksonException cause) {
        throw new IllegalArgumentException(
            "members of a snapshot: " + cause.getOriginalMessage() + " (expected: etcd's v2 store)",
            cause);
      }
      throw e;
    }
  }

  private Members read(V2Store cluster, ConfState state) {
    Map<MemberId, io.raftwire.raft.node.Member> all = new TreeMap<>();
    for (List<Long> ids : List.of(state.getVotersList(), state.getLearnersList())) {
      for (long value : ids) {
        MemberId id = MemberId.of(value);
        String stored = cluster.find("members").find(id.toString()).get("raftAttributes");
        List<String> urls = JsonObject.parse(stored).strings("peerURLs");
        all.put(id, member(id, urls, state.getVotersList().contains(value)));
      }
    }
    Set<MemberId> removed = new TreeSet<>();
    cluster.find("removed_members").names().forEach(id -> removed.add(MemberId.parse(id)));
    return new Members(all, removed);
  }
}
