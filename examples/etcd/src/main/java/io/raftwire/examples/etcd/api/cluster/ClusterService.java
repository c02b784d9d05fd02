// Copyright 2026 The Raftwire Authors
// SPDX-License-Identifier: Apache-2.0
package io.raftwire.examples.etcd.api.cluster;

import io.raftwire.PeerUrl;
import io.raftwire.examples.etcd.api.ApiContext;
import io.raftwire.examples.etcd.api.Operations;
import io.raftwire.examples.etcd.etcdserverpb.MemberAddRequest;
import io.raftwire.examples.etcd.etcdserverpb.MemberAddResponse;
import io.raftwire.examples.etcd.etcdserverpb.MemberListRequest;
import io.raftwire.examples.etcd.etcdserverpb.MemberListResponse;
import io.raftwire.examples.etcd.etcdserverpb.MemberPromoteRequest;
import io.raftwire.examples.etcd.etcdserverpb.MemberPromoteResponse;
import io.raftwire.examples.etcd.etcdserverpb.MemberRemoveRequest;
import io.raftwire.examples.etcd.etcdserverpb.MemberRemoveResponse;
import io.raftwire.examples.etcd.etcdserverpb.MemberUpdateRequest;
import io.raftwire.examples.etcd.etcdserverpb.MemberUpdateResponse;
import io.raftwire.examples.etcd.etcdserverpb.Rpc;
import io.raftwire.examples.etcd.protocol.EtcdError;
import io.raftwire.examples.etcd.protocol.EtcdException;
import io.raftwire.examples.etcd.rpc.Call;
import io.raftwire.examples.etcd.rpc.Method;
import io.raftwire.examples.etcd.rpc.Service;
import io.raftwire.examples.etcd.store.apply.EtcdStore;
import io.raftwire.examples.etcd.store.membership.Member;
import io.raftwire.examples.etcd.store.membership.MemberChange;
import java.util.List;
import java.util.concurrent.ThreadLocalRandom;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import reactor.core.publisher.Mono;

/** The Cluster service (etcd's v3rpc/member.go). */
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

  /** Creates the service of one member. */
  public ClusterService(ApiContext context, Operations operations) {
    this.context = context;
    this.operations = operations;
  }

  /** Returns the methods of the service. */
  public List<Method<?, ?>> methods() {
    return new Service(Rpc.getDescriptor(), "Cluster", "/v3/cluster/member/")
        .unary("MemberList", this::list, "list")
        .unary("MemberAdd", this::add, "add")
        .unary("MemberRemove", this::remove, "remove")
        .unary("MemberUpdate", this::update, "update")
        .unary("MemberPromote", this::promote, "promote")
        .methods();
  }

  private Mono<MemberListResponse> list(Call call, MemberListRequest request) {
    return context.read(
        request.getLinearizable(),
        store -> {
          context.checkAuthenticated(call); // Auth may have been enabled during the barrier.
          // Membership has no revision.
          return MemberListResponse.newBuilder()
              .setHeader(context.header(0))
              .addAllMembers(all(store))
              .build();
        });
  }

  private Mono<MemberAddResponse> add(Call call, MemberAddRequest request) {
    List<String> urls = checked(request.getPeerURLsList());
    long id = ThreadLocalRandom.current().nextLong(1, Long.MAX_VALUE);
    Member member = new Member(id, urls, request.getIsLearner(), "", List.of());
    MemberAddResponse.Builder response = MemberAddResponse.newBuilder().setMember(message(member));
    return membersAfter(operations.changeMembers(MemberChange.add(member)))
        .map(members -> response.setHeader(context.header(0)).addAllMembers(members).build());
  }

  private Mono<MemberRemoveResponse> remove(Call call, MemberRemoveRequest request) {
    MemberRemoveResponse.Builder response = MemberRemoveResponse.newBuilder();
    return membersAfter(operations.changeMembers(MemberChange.remove(request.getID())))
        .map(members -> response.setHeader(context.header(0)).addAllMembers(members).build());
  }

  private Mono<MemberUpdateResponse> update(Call call, MemberUpdateRequest request) {
    MemberUpdateResponse.Builder response = MemberUpdateResponse.newBuilder();
    return membersAfter(
            operations.changeMembers(
                MemberChange.update(request.getID(), checked(request.getPeerURLsList()))))
        .map(members -> response.setHeader(context.header(0)).addAllMembers(members).build());
  }

  private Mono<MemberPromoteResponse> promote(Call call, MemberPromoteRequest request) {
    MemberPromoteResponse.Builder response = MemberPromoteResponse.newBuilder();
    return membersAfter(operations.promoteMember(request.getID(), ApiContext.token(call)))
        .map(members -> response.setHeader(context.header(0)).addAllMembers(members).build());
  }

  private Mono<List<io.raftwire.examples.etcd.etcdserverpb.Member>> membersAfter(
      Mono<Void> change) {
    return change.then(Mono.fromSupplier(() -> all(context.member().store())));
  }

  /** Returns all members as messages of the client API. */
  private static List<io.raftwire.examples.etcd.etcdserverpb.Member> all(EtcdStore store) {
    return store.members().all().stream().map(ClusterService::message).toList();
  }

  private static io.raftwire.examples.etcd.etcdserverpb.Member message(Member member) {
    return io.raftwire.examples.etcd.etcdserverpb.Member.newBuilder()
        .setID(member.id())
        .setName(member.name())
        .addAllPeerURLs(member.peerUrls())
        .addAllClientURLs(member.clientUrls())
        .setIsLearner(member.learner())
        .build();
  }

  /**
   * Returns peer URLs stripped and sorted.
   *
   * @throws EtcdException if there are none, or one is invalid
   */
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
