// Copyright 2026 The Raftwire Authors
// SPDX-License-Identifier: Apache-2.0
package io.raftwire.raft.node.internal.membership;

import io.raftwire.PeerUrls;
import io.raftwire.raft.node.internal.peers.KnownUrls;
import java.nio.file.Path;
import java.util.List;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * How an empty replica enters its cluster, and where any replica looks for its peers.
 *
 * @param initialMembers empty if the replica must not found a cluster
 * @param seeds further URLs at which members may be
 * @param voter whether the replica asks to be promoted if it joins
 * @param backup the state with which it founds the cluster
 */
public record Origin(
    InitialMembers initialMembers,
    List<PeerUrls> seeds,
    boolean voter,
    KnownUrls known,
    @Nullable Backup backup) {

  /**
   * A backup file.
   *
   * @param group the group to restore, or null if the file must have exactly one
   * @param placed whether the admin tool may have put it there; it is then optional, and deleted
   *     after its use
   */
  public record Backup(Path file, @Nullable Long group, boolean placed) {}

  /** Returns each of some URLs as that of a separate member. */
  public static List<PeerUrls> split(PeerUrls urls) {
    return urls.urls().stream().map(PeerUrls::of).toList();
  }

  /** Returns all configured URLs. */
  public List<PeerUrls> urls() {
    return Stream.concat(initialMembers.urls().stream(), seeds.stream()).distinct().toList();
  }
}
