// Copyright 2026 The Raftwire Authors
// SPDX-License-Identifier: Apache-2.0
package io.raftwire.raft.node;

import io.raftwire.InternalApi;
import io.raftwire.MemberId;
import io.raftwire.raft.client.Codec;
import io.raftwire.raftpb.ConfState;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;

/**
 * The cluster's configuration at one point of the log. Immutable.
 *
 * @param all the voters and learners, in the order of their ids
 * @param removed the ids of former members, in order
 * @param barred the former members that an operator has removed, oldest first and at most the last
 *     256. No process joins with the id or the URL of one until it is admitted, by {@link
 *     Membership#add} or {@code RaftAdmin.admitHost}.
 * @param outgoing empty, except for a moment while voters are exchanged by joint consensus (Raft
 *     thesis, section 4.3): then the previous voters, of which a quorum needs a majority as well
 */
public record Members(
    Map<MemberId, Member> all,
    Set<MemberId> removed,
    List<Member> barred,
    List<MemberId> outgoing) {

  /** The configuration before the first log entry. */
  public static final Members NONE = new Members(Map.of(), Set.of());

  /**
   * Copies the collections.
   *
   * @hidden
   */
  @InternalApi
  public Members {
    all = Collections.unmodifiableMap(new TreeMap<>(all));
    removed =
        removed.isEmpty()
            ? Collections.emptySet()
            : Collections.unmodifiableSet(new TreeSet<>(removed));
    barred = List.copyOf(barred);
    outgoing = List.copyOf(outgoing);
  }

  /** Creates a configuration that bars no member, and is not joint. */
  public Members(Map<MemberId, Member> all, Set<MemberId> removed) {
    this(all, removed, List.of(), List.of());
  }

  /** Returns whether there are {@link #outgoing} voters. */
  public boolean isJoint() {
    return !outgoing.isEmpty();
  }

  /** Returns the ids of the voters, in order. */
  public List<MemberId> voters() {
    return all.values().stream().filter(Member::voter).map(Member::id).toList();
  }

  /** Returns the ids of the learners, in order. */
  public List<MemberId> learners() {
    return all.values().stream().filter(member -> !member.voter()).map(Member::id).toList();
  }

  /**
   * Returns the lowest {@linkplain AbstractRaftBuilder#applicationVersion application version} of
   * all voters and learners, whether or not they run. A command is sent only once this has reached
   * its {@linkplain Codec#applicationVersion version}. Use it to choose between an old and a new
   * kind of command:
   *
   * <pre>{@code
   * boolean upgraded = node.status().members().minApplicationVersion() >= 2;
   * }</pre>
   *
   * <p>A result of at least v guarantees that each member of this configuration has been started
   * with at least v, and had published no lower version since, up to this point of the log. It does
   * not prevent a later decrease:
   *
   * <ul>
   *   <li>A member counts as 0 until it has published its version. That applies to the founders of
   *       a new or restored cluster, and to a member that was added but has not started.
   *   <li>A member that joins with a lower version lowers the result with the entry that adds it.
   *   <li>A member that restarts with a lower version runs before it has published that.
   *   <li>A member that is not {@linkplain NodeStatus#ready ready} may have an old configuration.
   * </ul>
   *
   * <p>So never start a version that cannot read the commands and snapshots that exist already. A
   * state machine must not consult this value, because it differs between members while they apply
   * the same command.
   *
   * @return at least 0; 0 without members, and in a cluster of another implementation
   */
  public int minApplicationVersion() {
    return all.values().stream().mapToInt(Member::applicationVersion).min().orElse(0);
  }

  /** Returns the configuration in Raft's wire format. */
  public ConfState toConfState() {
    ConfState.Builder state = ConfState.newBuilder();
    voters().forEach(id -> state.addVoters(id.value()));
    outgoing.forEach(id -> state.addVotersOutgoing(id.value()));
    for (MemberId id : learners()) {
      if (outgoing.contains(id)) {
        state.addLearnersNext(id.value());
      } else {
        state.addLearners(id.value());
      }
    }
    return state.build();
  }
}
