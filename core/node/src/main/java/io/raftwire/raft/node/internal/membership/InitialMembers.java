// Copyright 2026 The Raftwire Authors
// SPDX-License-Identifier: Apache-2.0
package io.raftwire.raft.node.internal.membership;

import static java.util.stream.Collectors.joining;

import io.raftwire.MemberId;
import io.raftwire.PeerUrl;
import io.raftwire.PeerUrls;
import io.raftwire.raft.node.Member;
import io.raftwire.raft.node.Members;
import io.raftwire.raft.node.internal.runtime.Arguments;
import java.util.ArrayList;
import java.util.Collection;
import java.util.Collections;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.TreeMap;
import org.jspecify.annotations.Nullable;

/**
 * The members with which a cluster is founded, as configured. Either all have an id or none has.
 */
public record InitialMembers(List<InitialMembers.Seed> seeds) {

  public static final InitialMembers NONE = new InitialMembers(List.of());

  /** One initial member. Without an id, it is whichever member responds at the URLs. */
  public record Seed(@Nullable MemberId id, PeerUrls urls) {
    public boolean is(MemberId member, PeerUrls at) {
      return id != null ? id.equals(member) : !Collections.disjoint(urls.urls(), at.urls());
    }

    // The founders compare this text, so it must not depend on the spelling of an address.
    @Override
    public String toString() {
      String text = urls.urls().stream().map(PeerUrl::canonicalText).collect(joining(","));
      return id == null ? text : id + "=" + text;
    }
  }

  /** Checks the members, and sorts them, so that their order in the configuration has no effect. */
  public InitialMembers {
    seeds = seeds.stream().sorted(Comparator.comparing(Seed::toString)).toList();
    PeerUrls.checkDisjoint("initial members", seeds.stream().map(Seed::urls).toList());
    List<MemberId> ids = seeds.stream().map(Seed::id).filter(Objects::nonNull).toList();
    Arguments.check(
        ids.isEmpty() || ids.size() == seeds.size(),
        "initial members",
        seeds,
        "only URLs, such as http://a:2380, or an id for each, such as 1=http://a:2380");
    Arguments.check(Set.copyOf(ids).size() == ids.size(), "initial members", seeds, "each id once");
  }

  public static InitialMembers of(Map<MemberId, PeerUrls> members) {
    return new InitialMembers(
        members.entrySet().stream().map(one -> new Seed(one.getKey(), one.getValue())).toList());
  }

  /** Parses {@code url,url} or {@code id=url,id=url}. */
  public static InitialMembers parse(String text) {
    List<Seed> seeds = new ArrayList<>();
    for (String member : PeerUrls.split(text)) {
      String[] parts = member.split("=", 2);
      MemberId id = parts.length == 2 ? MemberId.parse(parts[0].strip()) : null;
      seeds.add(new Seed(id, PeerUrls.of(parts[parts.length - 1])));
    }
    Arguments.check(!seeds.isEmpty(), "initial members", "none given", "at least one URL");
    return new InitialMembers(seeds);
  }

  /** Returns the members that have ids. */
  public Map<MemberId, PeerUrls> byId() {
    Map<MemberId, PeerUrls> members = new TreeMap<>();
    for (Seed seed : seeds) {
      if (seed.id() != null) {
        members.put(seed.id(), seed.urls());
      }
    }
    return members;
  }

  /** Returns the members that have ids, as voters. */
  public List<Member> voters() {
    return byId().entrySet().stream()
        .map(one -> Member.of(one.getKey(), one.getValue(), true))
        .toList();
  }

  public boolean includes(MemberId member, PeerUrls at) {
    return seeds.stream().anyMatch(seed -> seed.is(member, at));
  }

  /** Returns whether all were removed, so that a member with an empty directory finds no peer. */
  public boolean areRemovedFrom(Members members) {
    return !seeds.isEmpty()
        && seeds.stream()
            .allMatch(
                seed -> isAmong(seed, members.barred()) && !isAmong(seed, members.all().values()));
  }

  private static boolean isAmong(Seed seed, Collection<Member> members) {
    return members.stream()
        .anyMatch(member -> !Collections.disjoint(seed.urls().urls(), member.urls().urls()));
  }

  /** Replaces a member's own URL with port 0 by the one that it has bound. */
  public InitialMembers bind(PeerUrls configured, PeerUrls bound) {
    return new InitialMembers(
        seeds.stream()
            .map(seed -> seed.urls().equals(configured) ? new Seed(seed.id(), bound) : seed)
            .toList());
  }

  public List<PeerUrls> urls() {
    return seeds.stream().map(Seed::urls).toList();
  }

  public boolean isEmpty() {
    return seeds.isEmpty();
  }

  @Override
  public String toString() {
    return seeds.toString();
  }
}
