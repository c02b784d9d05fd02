// Copyright 2026 The Raftwire Authors
// SPDX-License-Identifier: Apache-2.0
package io.raftwire.examples.admin;

import io.raftwire.ClusterId;
import io.raftwire.MemberId;
import io.raftwire.PeerUrl;
import io.raftwire.RaftwireException;
import io.raftwire.TransportFactory;
import io.raftwire.raft.admin.GroupStatus;
import io.raftwire.raft.admin.GroupStatus.MemberDetail;
import io.raftwire.raft.admin.Inspection.StoredReplica;
import io.raftwire.raft.admin.RaftAdmin;
import io.raftwire.raft.node.Member;
import java.io.FileNotFoundException;
import java.net.ConnectException;
import java.net.NoRouteToHostException;
import java.net.UnknownHostException;
import java.time.Duration;
import java.util.Arrays;
import java.util.List;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.stream.Stream;
import reactor.core.Exceptions;
import reactor.core.publisher.Flux;
import reactor.core.publisher.Mono;

/**
 * Prevents a force beside a running majority, which would leave two clusters that take writes.
 *
 * @param dialsHttp whether the transport dials URLs without TLS
 * @param composed whether the members are those of a composed service, which report no status. So
 *     each one that accepts a connection prevents the force.
 */
record MajorityCheck(
    TransportFactory transport, boolean dialsHttp, boolean composed, Terminal terminal) {

  private static final Duration TIMEOUT = Duration.ofSeconds(5);

  /**
   * Asks the members at their stored URLs, and blocks until each has responded or is unreachable.
   *
   * @param lost the members that the operator declares lost, whose errors are ignored
   * @throws RaftwireException if a member knows a leader, a majority is running, or a member
   *     responds with anything but its status
   */
  void requireLost(StoredReplica replica, Set<MemberId> lost) {
    List<MemberId> unknown =
        replica.membersWithoutUrls().stream().filter(id -> !id.equals(replica.member())).toList();
    if (!unknown.isEmpty()) {
      terminal.err.println(
          "warning: the members %s have no stored URL; make sure that they are stopped"
              .formatted(unknown));
    }
    List<GroupStatus> running =
        Flux.fromIterable(replica.members().all().values())
            .flatMap(member -> status(member, replica.cluster(), lost.contains(member.id())))
            .filter(GroupStatus::running)
            .takeUntil(one -> one.leader().isPresent())
            .toStream()
            .toList();
    Optional<MemberId> leader = running.stream().flatMap(one -> one.leader().stream()).findAny();
    // A majority in an election has all acknowledged writes, and the force would end it.
    if (leader.isPresent() || isMajority(running)) {
      throw new RaftwireException(
          "a majority of cluster %s is running, %s (expected: that it is lost for good; to replace this member, start it with an empty directory; to run a copy beside it, repeat this with --copy on a copy of the directory)"
              .formatted(
                  replica.cluster(),
                  leader.map(id -> "with the leader " + id).orElse("without a leader")));
    }
  }

  /** Returns whether the responders are a majority of the voters that any of them knows. */
  private static boolean isMajority(List<GroupStatus> running) {
    List<MemberId> responders = running.stream().map(GroupStatus::responder).toList();
    return running.stream()
        .map(one -> one.members().stream().filter(Verdict::votes).map(MemberDetail::id).toList())
        .anyMatch(
            voters -> 2 * voters.stream().filter(responders::contains).count() > voters.size());
  }

  private Mono<GroupStatus> status(Member member, ClusterId cluster, boolean declaredLost) {
    // The transport's refusal to dial would look like an unreachable member.
    if (!dialsHttp && !declaredLost && !member.urls().urls().stream().allMatch(PeerUrl::secure)) {
      return Mono.error(
          new RaftwireException(
              "member %s may be running at %s, which is not dialled with a credential (expected: no --secret-file, --cert, RAFTWIRE_SECRET_FILE or RAFTWIRE_SECRET, or --lost %1$s if you are sure that it is lost)"
                  .formatted(member.id(), member.urls())));
    }
    String doubt =
        composed
            ? "member %s may be running, since %3$s accepts connections (expected: that you stop all members first; give --lost %1$s if you are sure that it is lost, or --copy to run a copy beside its cluster)"
            : "member %s may be running: %s (expected: its status, or no connection; give --secret-file, or --cacert, --cert and --key for mutual TLS, or --lost %1$s if you are sure that it is lost)";
    return RaftAdmin.connect(transport, member.urls(), TIMEOUT)
        .onErrorResume(
            e -> declaredLost || isUnreachable(e),
            e -> {
              terminal.err.println(Terminal.printable("counted as lost: " + e.getMessage()));
              return Mono.empty();
            })
        .filter(admin -> admin.cluster().equals(cluster))
        .flatMap(RaftAdmin::members)
        .onErrorMap(
            e ->
                new RaftwireException(doubt.formatted(member.id(), e.getMessage(), member.urls())));
  }

  /** Returns whether each URL has failed without a connection. A Unix socket has no file then. */
  private static boolean isUnreachable(Throwable failure) {
    return Arrays.stream(failure.getSuppressed())
        .filter(atUrl -> !Exceptions.isTraceback(atUrl))
        .allMatch(
            atUrl ->
                Stream.iterate(atUrl, Objects::nonNull, Throwable::getCause)
                    .anyMatch(
                        cause ->
                            cause instanceof ConnectException
                                || cause instanceof NoRouteToHostException
                                || cause instanceof UnknownHostException
                                || cause instanceof FileNotFoundException));
  }
}
