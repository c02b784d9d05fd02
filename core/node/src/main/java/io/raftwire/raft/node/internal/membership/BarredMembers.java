// Copyright 2026 The Raftwire Authors
// SPDX-License-Identifier: Apache-2.0
package io.raftwire.raft.node.internal.membership;

import io.raftwire.MemberId;
import io.raftwire.MemberRemovedException;
import io.raftwire.PeerUrls;
import io.raftwire.raft.node.Member;
import io.raftwire.raft.node.Members;
import io.raftwire.raft.node.internal.proto.MemberRecord;
import io.raftwire.raft.node.internal.runtime.Addressing;
import io.raftwire.raft.node.internal.runtime.HostConfig;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Optional;

/**
 * Keeps the members that an operator has removed out of the cluster; see {@link Members#barred}. A
 * process is recognized by its id, or by its URL if it has lost its id with its directory.
 */
public final class BarredMembers {

  private static final int MAX_BARRED = 256;

  private BarredMembers() {}

  /** Returns the barred members after a change, given its context. */
  static List<Member> barredAfter(MemberRecord change, Members before) {
    List<Member> barred = new ArrayList<>(before.barred());
    Member existing = before.all().get(MemberId.of(change.getId()));
    if (existing != null && change.getBarred()) {
      barred.add(existing);
    }
    // Only an operator adds a member without a directory.
    boolean added = existing == null && change.getDirectoryId() == 0;
    // Every release must apply an entry alike, so two spellings of an IPv6 address differ here.
    barred.removeIf(
        one ->
            change.getAdmittedList().contains(one.id().value())
                || (added
                    && !Collections.disjoint(
                        PeerUrls.split(one.urls().toString()), PeerUrls.split(change.getUrls()))));
    return barred.subList(Math.max(0, barred.size() - MAX_BARRED), barred.size());
  }

  /** Returns the barred member as which a process must stay out, if there is one. */
  public static Optional<MemberId> barredAs(
      Members members, Addressing addressing, MemberId id, PeerUrls urls) {
    List<Member> listed =
        members.all().values().stream().filter(one -> isAt(one, urls.toString())).toList();
    if (listed.stream().anyMatch(one -> one.directoryId() == 0)) {
      return Optional.empty();
    }
    // A member that has moved to a barred URL must still be replaced after the loss of its volume.
    return members.barred().stream()
        .filter(
            one ->
                addressing.hostOf(one.id()).equals(addressing.hostOf(id))
                    || (listed.isEmpty() && isAt(one, urls.toString())))
        .map(Member::id)
        .findFirst();
  }

  /** Returns the ids of the barred hosts' members that have a host's id or one of its URLs. */
  public static List<Long> named(Members members, MemberRecord host) {
    return members.barred().stream()
        .filter(
            one ->
                Addressing.BY_HOST.hostOf(one.id()).value() == host.getId()
                    || isAt(one, host.getUrls()))
        .map(one -> one.id().value())
        .toList();
  }

  private static boolean isAt(Member member, String urls) {
    return !urls.isEmpty()
        && !Collections.disjoint(member.urls().urls(), PeerUrls.parse(urls).urls());
  }

  /** Returns the error of a removed node or host, which names the act that admits it. */
  public static MemberRemovedException refusal(HostConfig config, MemberId removed, PeerUrls urls) {
    MemberId id = config.addressing().hostOf(removed);
    String act;
    if (config.addressing() == Addressing.BY_HOST) {
      act =
          "run \"raftwire-admin host admit %s\" or call admin().admitHost(), and start it"
              .formatted(id);
    } else if (config.ownId().isGiven()) {
      act =
          "run \"raftwire-admin member add --id NEW_ID %s\" or call membership().add(), and start it with that unused id and an empty directory"
              .formatted(urls);
    } else {
      act =
          "run \"raftwire-admin member add %s\" or call membership().add(), and start it"
              .formatted(urls);
    }
    return new MemberRemovedException(id, "to admit this " + config.noun() + " again, " + act);
  }
}
