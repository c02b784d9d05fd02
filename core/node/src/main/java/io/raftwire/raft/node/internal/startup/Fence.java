// Copyright 2026 The Raftwire Authors
// SPDX-License-Identifier: Apache-2.0
package io.raftwire.raft.node.internal.startup;

import io.raftwire.ClusterId;
import io.raftwire.MemberId;
import io.raftwire.RaftwireException;
import io.raftwire.raft.node.Members;
import io.raftwire.raft.node.internal.proto.EndedClusters;
import io.raftwire.raft.node.internal.proto.HelloResponse;
import io.raftwire.raft.node.internal.runtime.Addressing;
import io.raftwire.raft.node.internal.runtime.HostConfig;
import io.raftwire.raft.storage.internal.identity.Identity;
import java.util.List;
import java.util.stream.Stream;

/**
 * Keeps a cluster that a force has ended from serving again. Each member of the forced cluster
 * stores the ended ones in its identity, and names them in its response to any hello. A member that
 * finds its own cluster there stores the successor's id, terminates, and never starts again.
 *
 * <p>A request proves nothing, so only the response to a member's own hello counts. It must come
 * from a URL that the member has for its peers, or from a member with its recorded directory.
 */
public final class Fence {

  private Fence() {}

  /** Describes one force, given the last members of the cluster and those that follow the force. */
  public static EndedClusters of(ClusterId ended, Members members, List<MemberId> survivors) {
    return EndedClusters.newBuilder()
        .addClusters(ended.value())
        .addAllUrls(members.all().values().stream().map(one -> one.urls().toString()).toList())
        .addAllSurvivors(survivors.stream().map(MemberId::value).toList())
        .build();
  }

  /** Adds a force to the earlier ones of a member, whose lost members may still return. */
  public static EndedClusters after(Identity member, EndedClusters force) {
    EndedClusters earlier = LocalIdentity.stored(member).getEnded();
    return EndedClusters.newBuilder()
        .addAllClusters(union(earlier.getClustersList(), force.getClustersList()))
        .addAllUrls(union(earlier.getUrlsList(), force.getUrlsList()))
        .addAllSurvivors(force.getSurvivorsList())
        .build();
  }

  private static <T> List<T> union(List<T> some, List<T> others) {
    return Stream.concat(some.stream(), others.stream()).distinct().toList();
  }

  /** Returns whether a response states that a force has left a member of a cluster behind. */
  public static boolean excludes(HelloResponse response, ClusterId cluster, MemberId member) {
    // The hosts follow a force one at a time, and the first would otherwise stop the others.
    return response.getEnded().getClustersList().contains(cluster.value())
        && !response.getEnded().getSurvivorsList().contains(member.value());
  }

  /** Returns the error of a member of an ended cluster, which names the remedy. */
  public static RaftwireException refusal(HostConfig config, ClusterId ended, ClusterId successor) {
    boolean needsId = config.addressing() != Addressing.BY_HOST && config.ownId().isGiven();
    return new RaftwireException(
        "a force has ended cluster %s, which continues as cluster %s; to join that, move %s away, and start this %s with an empty directory%s (to read the old data, run \"raftwire-admin force-new-cluster --copy\" on a copy of the directory, and start the copy at a spare URL)"
            .formatted(
                ended,
                successor,
                config.directory(),
                config.noun(),
                needsId ? " and an unused id" : ""));
  }
}
