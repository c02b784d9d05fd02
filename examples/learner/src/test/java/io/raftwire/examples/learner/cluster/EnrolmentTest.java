// Copyright 2026 The Raftwire Authors
// SPDX-License-Identifier: Apache-2.0
package io.raftwire.examples.learner.cluster;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.raftwire.MemberId;
import io.raftwire.PeerUrls;
import io.raftwire.examples.etcd.etcdserverpb.Member;
import io.raftwire.examples.etcd.etcdserverpb.MemberAddRequest;
import io.raftwire.examples.etcd.etcdserverpb.MemberAddResponse;
import io.raftwire.examples.etcd.etcdserverpb.MemberListRequest;
import io.raftwire.examples.etcd.etcdserverpb.MemberListResponse;
import io.raftwire.examples.etcd.etcdserverpb.StatusRequest;
import io.raftwire.examples.etcd.etcdserverpb.StatusResponse;
import io.raftwire.examples.etcd.rpc.Method;
import io.raftwire.examples.etcd.rpc.Routes;
import io.raftwire.examples.etcd.rpc.server.ApiServer;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CopyOnWriteArrayList;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import reactor.core.publisher.Mono;

/** Joins a cluster that has a learner already. */
class EnrolmentTest {

  private static final Duration SOON = Duration.ofSeconds(60);
  private static final PeerUrls URLS = PeerUrls.of("http://127.0.0.1:2");

  private final List<Member> members =
      new CopyOnWriteArrayList<>(List.of(learner(1, "http://127.0.0.1:1")));

  private final Routes routes =
      new Routes(
          1 << 20,
          List.of(
              Method.unary(
                  "etcdserverpb.Maintenance/Status",
                  StatusRequest.getDefaultInstance(),
                  (call, request) -> Mono.just(StatusResponse.getDefaultInstance())),
              Method.unary(
                  "etcdserverpb.Cluster/MemberList",
                  MemberListRequest.getDefaultInstance(),
                  (call, request) ->
                      Mono.just(MemberListResponse.newBuilder().addAllMembers(members).build())),
              Method.unary(
                  "etcdserverpb.Cluster/MemberAdd",
                  MemberAddRequest.getDefaultInstance(),
                  (call, request) -> Mono.just(add(request)))),
          Map.of());

  private final ApiServer server = ApiServer.start(routes, "127.0.0.1", 0, null).block(SOON);

  @TempDir private Path directory;

  private MemberAddResponse add(MemberAddRequest request) {
    Member added = learner(members.size() + 1, request.getPeerURLs(0));
    members.add(added);
    return MemberAddResponse.newBuilder().setMember(added).addAllMembers(members).build();
  }

  private static Member learner(long id, String url) {
    return Member.newBuilder().setID(id).setIsLearner(true).addPeerURLs(url).build();
  }

  @AfterEach
  void stop() {
    server.close().block(SOON);
  }

  @Test
  void joinRequiresTheMembersLearnerLimit() {
    EtcdApi api = EtcdApi.of("http://127.0.0.1:" + server.address().getPort());
    Enrolment enrolment = new Enrolment(api, directory);
    assertThatThrownBy(() -> enrolment.join(URLS))
        .isInstanceOf(ClusterException.class)
        .hasMessageContaining("learners in the cluster: 1 (expected: less than 1");
    assertThat(members).hasSize(1);

    assertThat(enrolment.join(URLS, 2).memberId()).isEqualTo(MemberId.of(2));
  }
}
