// Copyright 2026 The Raftwire Authors
// SPDX-License-Identifier: Apache-2.0
package io.raftwire;

import java.util.Arrays;
import java.util.Collection;
import java.util.Collections;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.TreeMap;
import java.util.concurrent.ConcurrentHashMap;
import java.util.stream.Collectors;

/** The {@linkplain PeerUrl peer URLs} of one member: at least one, in order of preference. */
public final class PeerUrls {

  // Thousands of groups on a host name the same few peers, and share one parsed object for each.
  // The texts may come from the network, so their number and their length are bounded.
  private static final int MAX_SHARED = 1024;
  private static final int MAX_SHARED_LENGTH = 512;
  private static final Map<String, PeerUrls> SHARED = new ConcurrentHashMap<>();

  private final List<PeerUrl> urls;

  private PeerUrls(List<PeerUrl> urls) {
    this.urls = urls;
  }

  /**
   * Returns the given URLs in the given order, without duplicates.
   *
   * @throws IllegalArgumentException if no URL is given
   */
  public static PeerUrls of(PeerUrl... urls) {
    if (urls.length == 0) {
      throw new IllegalArgumentException("peer URLs: none given (expected: at least one)");
    }
    // Two spellings of an address both stay, because the ids of clusters are derived from them.
    Set<String> texts = new HashSet<>();
    return new PeerUrls(Arrays.stream(urls).filter(url -> texts.add(url.toString())).toList());
  }

  /**
   * Parses each URL, and removes duplicates.
   *
   * @throws IllegalArgumentException if a text is not a peer URL, or none is given
   */
  public static PeerUrls of(String... urls) {
    return of(Arrays.asList(urls));
  }

  /**
   * Parses each URL, and removes duplicates.
   *
   * @throws IllegalArgumentException if a text is not a peer URL, or none is given
   */
  public static PeerUrls of(List<String> urls) {
    return of(urls.stream().map(String::trim).map(PeerUrl::parse).toArray(PeerUrl[]::new));
  }

  /**
   * Parses a {@linkplain #split comma-separated list}, as in the {@code X-PeerURLs} header and in
   * etcd's flags.
   *
   * @throws IllegalArgumentException if a text is not a peer URL, or none is given
   */
  public static PeerUrls parse(String commaSeparated) {
    if (SHARED.size() > MAX_SHARED) {
      SHARED.clear();
    }
    return commaSeparated.length() > MAX_SHARED_LENGTH
        ? of(split(commaSeparated))
        : SHARED.computeIfAbsent(commaSeparated, text -> of(split(text)));
  }

  /**
   * Parses the URLs of several members, such as {@code 1=http://a:2380,2=http://b:2380}. As in
   * etcd's {@code --initial-cluster}, a member with several URLs is named once for each.
   *
   * @return an immutable map
   * @throws IllegalArgumentException if a part is not a hexadecimal id, an equals sign and a peer
   *     URL, or if there is none
   */
  public static Map<MemberId, PeerUrls> parseMembers(String commaSeparated) {
    Map<MemberId, PeerUrls> members = new TreeMap<>();
    for (String member : split(commaSeparated)) {
      String[] idAndUrl = member.split("=", 2);
      if (idAndUrl.length != 2) {
        throw new IllegalArgumentException("member: " + member + " (expected: id=url)");
      }
      members.merge(
          MemberId.parse(idAndUrl[0].trim()), of(idAndUrl[1]), (a, b) -> parse(a + "," + b));
    }
    if (members.isEmpty()) {
      throw new IllegalArgumentException("members: none given (expected: at least one id=url)");
    }
    return Collections.unmodifiableMap(members);
  }

  /**
   * Splits a list of URLs or members at its commas and line breaks. It ignores empty items, white
   * space around an item, and a byte order mark.
   *
   * @return an immutable list, which may be empty
   */
  public static List<String> split(String list) {
    return Arrays.stream(list.replace('\uFEFF', ' ').replace('\u00A0', ' ').split("[,\r\n]", -1))
        .map(String::strip)
        .filter(item -> !item.isEmpty())
        .toList();
  }

  /**
   * Refuses members that share a URL, since only one of them could run.
   *
   * @throws IllegalArgumentException which starts with the name, and has the URL
   * @hidden
   */
  @InternalApi
  public static void checkDisjoint(String name, Collection<PeerUrls> members) {
    Set<PeerUrl> taken = new HashSet<>();
    for (PeerUrls member : members) {
      for (PeerUrl url : member.urls) {
        if (taken.contains(url)) {
          throw new IllegalArgumentException(
              name + ": " + url + " twice (expected: each URL once)");
        }
      }
      taken.addAll(member.urls);
    }
  }

  /** Returns the URLs in order of preference; immutable and never empty. */
  public List<PeerUrl> urls() {
    return urls;
  }

  /** Returns the comma-separated list that {@link #parse} accepts. */
  @Override
  public String toString() {
    return urls.size() == 1
        ? urls.get(0).toString()
        : urls.stream().map(PeerUrl::toString).collect(Collectors.joining(","));
  }

  @Override
  public boolean equals(Object other) {
    return other instanceof PeerUrls that && urls.equals(that.urls);
  }

  @Override
  public int hashCode() {
    return Objects.hash(urls);
  }
}
