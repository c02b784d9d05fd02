// Copyright 2026 The Raftwire Authors
// SPDX-License-Identifier: Apache-2.0
package io.raftwire.examples.etcd.api.cluster;

import io.raftwire.PeerUrl;
import io.raftwire.examples.etcd.api.ApiContext;
import io.raftwire.examples.etcd.api.Operations;
import io.raftwire.examples.etcd.etcdserverpb.MemberAddRequest;
import io.raftwire.examples.etcd.etcdserverpb.MemberAddResponse;
import io.raftwire.examples.etcd.etcdserverpb.MemberPromoteRequest;
import io.raftwire.examples.etcd.etcdserverpb.MemberPromoteResponse;
import io.raftwire.examples.etcd.etcdserverpb.MemberRemoveRequest;
import io.raftwire.examples.etcd.etcdserverpb.MemberRemoveResponse;
import io.raftwire.examples.etcd.etcdserverpb.MemberUpdateRequest;
import io.raftwire.examples.etcd.etcdserverpb.MemberUpdateResponse;
import io.raftwire.examples.etcd.protocol.EtcdError;
import io.raftwire.examples.etcd.protocol.EtcdException;
import io.raftwire.examples.etcd.rpc.Call;
import io.raftwire.examples.etcd.store.membership.Member;
import java.util.List;
import java.util.concurrent.ThreadLocalRandom;
import java.util.function.Function;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import reactor.core.publisher.Mono;

/** Serves membership changes (etcd's v3rpc/member.go). */
public final class ClusterService {

  private static final Pattern AUTHORITY = Pattern.compile("\\w+://([^/]*)");

  /**
   * A host and port that Go's url.Parse accepts: the port is a number, a zone is escaped, and an
   * embedded IPv4 address has no leading zeros. etcd panics on a member whose URL it cannot parse.
   */
  private static final Pattern GO_AUTHORITY =
      Pattern.compile(
          "([\\w.~-]*|\\[[\\p{XDigit}:]*:(\\p{XDigit}*|(0|[1-9]\\d*)(\\.(0|[1-9]\\d*)){3})"
              + "(%25[\\w.~-]+)?])(:\\d*)?");

  private final ApiContext context;
  private final Operations operations;

  public ClusterService(ApiContext context, Operations operations) {
    this.context = context;
    this.operations = operations;
  }

  public Mono<MemberAddResponse> add(Call call, MemberAddRequest request) {
    return Mono.defer(
        () -> {
          List<String> urls = checked(request.getPeerURLsList());
          long id = ThreadLocalRandom.current().nextLong(1, Long.MAX_VALUE);
          Member member = new Member(id, urls, request.getIsLearner(), "", List.of());
          return change(
              operations.addMember(member),
              members ->
                  MemberAddResponse.newBuilder()
                      .setHeader(context.header(0))
                      .setMember(ClusterReads.message(member))
                      .addAllMembers(members)
                      .build());
        });
  }

  public Mono<MemberRemoveResponse> remove(Call call, MemberRemoveRequest request) {
    return change(
        operations.removeMember(request.getID()),
        members ->
            MemberRemoveResponse.newBuilder()
                .setHeader(context.header(0))
                .addAllMembers(members)
                .build());
  }

  public Mono<MemberUpdateResponse> update(Call call, MemberUpdateRequest request) {
    return Mono.defer(
        () ->
            change(
                operations.updateMember(request.getID(), checked(request.getPeerURLsList())),
                members ->
                    MemberUpdateResponse.newBuilder()
                        .setHeader(context.header(0))
                        .addAllMembers(members)
                        .build()));
  }

  public Mono<MemberPromoteResponse> promote(Call call, MemberPromoteRequest request) {
    return change(
        operations.promoteMember(request.getID(), ApiContext.token(call)),
        members ->
            MemberPromoteResponse.newBuilder()
                .setHeader(context.header(0))
                .addAllMembers(members)
                .build());
  }

  private <T> Mono<T> change(
      Mono<Void> change,
      Function<List<io.raftwire.examples.etcd.etcdserverpb.Member>, T> toResponse) {
    return change.then(
        Mono.fromSupplier(() -> toResponse.apply(ClusterReads.all(context.host().store()))));
  }

  public static List<String> checked(List<String> texts) {
    List<String> urls = texts.stream().map(String::strip).sorted().toList();
    if (urls.isEmpty() || !urls.stream().allMatch(ClusterService::isAddress)) {
      throw new EtcdException(EtcdError.MEMBER_BAD_URLS);
    }
    return urls;
  }

  /** Returns whether the URL is a valid peer URL. etcd accepts no path, not even a slash. */
  private static boolean isAddress(String url) {
    try {
      PeerUrl.parse(url);
      Matcher authority = AUTHORITY.matcher(url);
      return !url.endsWith("/")
          && (!authority.lookingAt() || GO_AUTHORITY.matcher(authority.group(1)).matches());
    } catch (IllegalArgumentException e) {
      return false;
    }
  }
}
