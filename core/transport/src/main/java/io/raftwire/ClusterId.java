// Copyright 2026 The Raftwire Authors
// SPDX-License-Identifier: Apache-2.0
package io.raftwire;

import static java.nio.charset.StandardCharsets.UTF_8;

import java.util.Map;
import java.util.Objects;
import java.util.StringJoiner;
import java.util.TreeMap;
import java.util.UUID;

/**
 * The id of a cluster. A member rejects requests that carry a different one (rafthttp's {@code
 * X-Etcd-Cluster-ID}).
 *
 * @param value an <em>unsigned</em> 64-bit number: negative values of the Java type are large ids
 */
public record ClusterId(long value) implements Comparable<ClusterId> {

  /** Returns the id with the given unsigned 64-bit value. */
  public static ClusterId of(long value) {
    return new ClusterId(value);
  }

  /**
   * Derives the id from a name and the founders, as etcd does from {@code --initial-cluster-token}
   * and {@code --initial-cluster}. A member that was given another name, or other ids or URLs,
   * belongs to another cluster. So pass the same values for good, also after the members have
   * changed or moved. The order of the founders and of their URLs does not matter. The spelling of
   * an IPv6 address does, as in etcd, although it does not for the equality of URLs.
   *
   * @param name distinguishes deployments that have the same URLs, such as staging and production
   * @throws IllegalArgumentException if there is no founder
   */
  public static ClusterId of(String name, Map<MemberId, PeerUrls> founders) {
    if (founders.isEmpty()) {
      throw new IllegalArgumentException("founders: none (expected: at least one)");
    }
    StringJoiner text = new StringJoiner("\n").add(Objects.requireNonNull(name, "name"));
    new TreeMap<>(founders)
        .forEach(
            (id, urls) ->
                urls.urls().stream().map(url -> id + "=" + url).sorted().forEach(text::add));
    UUID hash = UUID.nameUUIDFromBytes(text.toString().getBytes(UTF_8));
    return new ClusterId(hash.getMostSignificantBits() ^ hash.getLeastSignificantBits());
  }

  /**
   * Parses an id of 1 to 16 hex digits without a prefix, such as {@code 8e9e05c52164694d}.
   *
   * @throws IllegalArgumentException if the text is not a valid id
   */
  public static ClusterId parse(String text) {
    return new ClusterId(UnsignedHex.parse("cluster id", text));
  }

  /** Orders ids as unsigned numbers. */
  @Override
  public int compareTo(ClusterId other) {
    return Long.compareUnsigned(value, other.value);
  }

  /** Returns the wire format: lower-case hex without prefix or leading zeros. */
  @Override
  public String toString() {
    return UnsignedHex.format(value);
  }
}
