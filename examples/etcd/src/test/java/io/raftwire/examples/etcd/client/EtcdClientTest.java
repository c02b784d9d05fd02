// Copyright 2026 The Raftwire Authors
// SPDX-License-Identifier: Apache-2.0
package io.raftwire.examples.etcd.client;

import static com.google.protobuf.ByteString.copyFromUtf8;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.awaitility.Awaitility.await;

import com.google.protobuf.Empty;
import com.google.protobuf.Message;
import com.google.protobuf.UnknownFieldSet;
import io.raftwire.examples.etcd.EtcdCluster;
import io.raftwire.examples.etcd.EtcdExtension;
import io.raftwire.examples.etcd.etcdserverpb.AuthEnableRequest;
import io.raftwire.examples.etcd.etcdserverpb.AuthUserAddRequest;
import io.raftwire.examples.etcd.etcdserverpb.AuthUserGrantRoleRequest;
import io.raftwire.examples.etcd.etcdserverpb.CompactionRequest;
import io.raftwire.examples.etcd.etcdserverpb.DeleteRangeRequest;
import io.raftwire.examples.etcd.etcdserverpb.LeaseGrantRequest;
import io.raftwire.examples.etcd.etcdserverpb.LeaseKeepAliveRequest;
import io.raftwire.examples.etcd.etcdserverpb.LeaseRevokeRequest;
import io.raftwire.examples.etcd.etcdserverpb.PutRequest;
import io.raftwire.examples.etcd.etcdserverpb.WatchCreateRequest;
import io.raftwire.examples.etcd.etcdserverpb.WatchResponse;
import io.raftwire.examples.etcd.protocol.EtcdError;
import io.raftwire.examples.etcd.rpc.client.GrpcClient;
import io.raftwire.examples.etcd.rpc.client.RefusedException;
import io.raftwire.examples.etcd.server.Internals;
import io.raftwire.examples.etcd.testing.Transactions;
import java.net.URI;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.extension.RegisterExtension;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;
import reactor.core.publisher.Flux;
import reactor.core.publisher.Mono;
import reactor.test.StepVerifier;

/** Verifies that a member behaves the same for in-process and network calls. */
@Timeout(120)
class EtcdClientTest {

  @RegisterExtension static final EtcdExtension etcd = EtcdExtension.members(1);

  private static final WatchCreateRequest WATCH =
      WatchCreateRequest.newBuilder().setKey(copyFromUtf8("a")).build();

  enum Mode {
    IN_PROCESS,
    NETWORK;

    EtcdClient client() {
      return this == IN_PROCESS
          ? etcd.cluster().member(0).client()
          : new EtcdClient(new GrpcClient(URI.create(etcd.endpoints().get(0)), null));
    }
  }

  @ParameterizedTest
  @EnumSource
  void keysAreWrittenReadAndDeleted(Mode mode) {
    EtcdClient client = mode.client();
    assertThat(client.put("a", "1").then(client.get("a")).block()).isEqualTo("1");
    client.deleteRange(DeleteRangeRequest.newBuilder().setKey(copyFromUtf8("a")).build()).block();
    assertThat(client.get("a").blockOptional()).isEmpty();
  }

  @ParameterizedTest
  @EnumSource
  void revokingALeaseDeletesItsKeys(Mode mode) {
    EtcdClient client = mode.client();
    long id = client.leaseGrant(LeaseGrantRequest.newBuilder().setTTL(600).build()).block().getID();
    client.put(PutRequest.newBuilder().setKey(copyFromUtf8("a")).setLease(id).build()).block();
    LeaseKeepAliveRequest renew = LeaseKeepAliveRequest.newBuilder().setID(id).build();
    assertThat(client.leaseKeepAlive(renew).block().getTTL()).isEqualTo(600);

    client.leaseRevoke(LeaseRevokeRequest.newBuilder().setID(id).build()).block();
    assertThat(client.get("a").blockOptional()).isEmpty();
    assertThat(client.leaseKeepAlive(renew).block().getTTL()).isZero();
  }

  @ParameterizedTest
  @EnumSource
  void aWatchLastsUntilItIsCancelled(Mode mode) {
    EtcdClient client = mode.client();
    StepVerifier.create(client.watch(WATCH))
        .expectNextMatches(WatchResponse::getCreated)
        .then(() -> client.put("a", "1").block())
        .expectNextMatches(
            response -> response.getEvents(0).getKv().getValue().equals(copyFromUtf8("1")))
        .thenCancel()
        .verify();
    await()
        .forever()
        .until(
            () -> Internals.host(etcd.cluster().member(0)).store().keys().watches().count() == 0);
  }

  @ParameterizedTest
  @EnumSource
  void aWatchOfCompactedHistoryIsCancelled(Mode mode) {
    EtcdClient client = mode.client();
    long revision = client.put("a", "1").block().getHeader().getRevision();
    client.compact(CompactionRequest.newBuilder().setRevision(revision).build()).block();
    StepVerifier.create(client.watch(WATCH.toBuilder().setStartRevision(1).build()))
        .expectNextMatches(WatchResponse::getCreated)
        .expectNextMatches(response -> response.getCompactRevision() == revision)
        .verifyComplete();
  }

  @ParameterizedTest
  @EnumSource
  void transactionsNestAsDeepAsInEtcd(Mode mode) {
    EtcdClient client = mode.client();
    assertThat(client.txn(Transactions.nestedPut(128, "a")).then(client.get("a")).blockOptional())
        .isPresent();
    assertRefused(client.txn(Transactions.nestedPut(129, "a")), EtcdError.TOO_MANY_OPS);
  }

  @ParameterizedTest
  @EnumSource
  void badRequestsAreRefused(Mode mode) {
    assertRefused(mode.client().put("", "1"), EtcdError.EMPTY_KEY);
    assertRefused(mode.client().put("a", "x".repeat(1_600_000)), EtcdError.REQUEST_TOO_LARGE);
  }

  @ParameterizedTest
  @EnumSource
  void usersMustLogIn(Mode mode) {
    EtcdClient client = mode.client();
    auth(client, "UserAdd", AuthUserAddRequest.newBuilder().setName("root").setPassword("p"));
    auth(
        client,
        "UserGrantRole",
        AuthUserGrantRoleRequest.newBuilder().setUser("root").setRole("root"));
    auth(client, "AuthEnable", AuthEnableRequest.newBuilder());

    EtcdClient root = client.authenticate("root", "p").block();
    assertThat(root.put("a", "1").then(root.get("a")).block()).isEqualTo("1");
    assertRefused(client.get("a"), EtcdError.USER_EMPTY);
  }

  @Test
  void aSlowSubscriberDoesNotBlockTheMember() {
    EtcdClient other = Mode.NETWORK.client();
    Mode.IN_PROCESS
        .client()
        .put("a", "1")
        .map(done -> other.put("a", "2").toFuture().join())
        .block();
    assertThat(other.get("a").block()).isEqualTo("2");
  }

  @Test
  void blockingInASubscriberIsRejected() {
    EtcdClient client = Mode.IN_PROCESS.client();
    assertThatThrownBy(() -> client.put("a", "1").map(done -> client.get("a").block()).block())
        .hasMessageContaining("not supported in thread etcd-client");
  }

  @Test
  void theStoreCanParseEverythingThatTheApiAccepts() {
    UnknownFieldSet nested = UnknownFieldSet.getDefaultInstance();
    for (int depth = 0; depth < 599; depth++) {
      nested =
          UnknownFieldSet.newBuilder()
              .addField(9, UnknownFieldSet.Field.newBuilder().addGroup(nested).build())
              .build();
    }
    AuthUserAddRequest.Builder add = AuthUserAddRequest.newBuilder().setName("ann");
    add.getOptionsBuilder().setNoPassword(true).setUnknownFields(nested);
    auth(Mode.NETWORK.client(), "UserAdd", add);

    assertThat(
            Internals.host(etcd.cluster().member(0)).store().auth().users().list().getUsersList())
        .containsExactly("ann");
  }

  @Test
  void callsFailWhenTheirMemberIsKilled(EtcdCluster cluster) {
    EtcdClient client = cluster.member(0).client();
    StepVerifier.create(client.watch(WATCH))
        .expectNextMatches(WatchResponse::getCreated)
        .then(() -> cluster.kill(0))
        .verifyError(RefusedException.class);
    assertRefused(client.put("a", "1"), EtcdError.STOPPED);
  }

  private static void auth(EtcdClient client, String method, Message.Builder request) {
    client
        .channel()
        .call("etcdserverpb.Auth/" + method, Empty.getDefaultInstance(), Flux.just(request.build()))
        .blockLast();
  }

  private static void assertRefused(Mono<?> call, EtcdError error) {
    assertThatThrownBy(call::block)
        .isInstanceOfSatisfying(
            RefusedException.class,
            refused -> {
              assertThat(refused.status()).isEqualTo(error.status().number());
              assertThat(refused.text()).isEqualTo(error.text());
            });
  }
}
