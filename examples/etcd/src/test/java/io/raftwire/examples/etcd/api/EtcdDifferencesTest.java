// Copyright 2026 The Raftwire Authors
// SPDX-License-Identifier: Apache-2.0
package io.raftwire.examples.etcd.api;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import com.google.protobuf.ByteString;
import com.google.protobuf.Empty;
import com.google.protobuf.Message;
import io.raftwire.examples.etcd.api.lease.LeaseService;
import io.raftwire.examples.etcd.api.routes.ApiRoutes;
import io.raftwire.examples.etcd.authpb.Permission;
import io.raftwire.examples.etcd.etcdserverpb.AuthStatusRequest;
import io.raftwire.examples.etcd.etcdserverpb.DowngradeRequest;
import io.raftwire.examples.etcd.etcdserverpb.InternalRaftRequest;
import io.raftwire.examples.etcd.etcdserverpb.LeaseTimeToLiveRequest;
import io.raftwire.examples.etcd.etcdserverpb.PutRequest;
import io.raftwire.examples.etcd.etcdserverpb.RangeRequest;
import io.raftwire.examples.etcd.etcdserverpb.RangeResponse;
import io.raftwire.examples.etcd.mvccpb.KeyValue;
import io.raftwire.examples.etcd.protocol.EtcdError;
import io.raftwire.examples.etcd.protocol.GoSort;
import io.raftwire.examples.etcd.rpc.client.GrpcClient;
import io.raftwire.examples.etcd.rpc.server.ApiServer;
import io.raftwire.examples.etcd.store.mvcc.KvHash;
import io.raftwire.examples.etcd.testing.RandomRequests;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import reactor.core.publisher.Flux;

/** Corner cases in which the differential fuzzer compares this server with etcd 3.7. */
class EtcdDifferencesTest {

  private static final Duration TIMEOUT = Duration.ofSeconds(30);

  private final TestMember member = new TestMember("http://localhost:2379");
  private final ApiServer server =
      ApiServer.start(
              ApiRoutes.forMember(member, member, ApiSettings.DEFAULT), "127.0.0.1", 0, null)
          .block(TIMEOUT);
  private GrpcClient client = new GrpcClient(server.address());

  @AfterEach
  void close() {
    server.close().block(TIMEOUT);
  }

  @Test
  void theTimeToLiveThatALeaderSendsToAFollowerHasAHeader() {
    member.apply(r -> r.getLeaseGrantBuilder().setID(1).setTTL(1_000));
    LeaseTimeToLiveRequest request = LeaseTimeToLiveRequest.newBuilder().setID(1).build();
    assertThat(LeaseService.known(member.store(), request).hasHeader()).isTrue();
  }

  @Test
  void keysOnlyOmitsTheLeaseUnlessItSortsByValue() {
    member.apply(r -> r.getLeaseGrantBuilder().setID(1).setTTL(1_000));
    member.apply(r -> r.getPutBuilder().setKey(utf8("a")).setLease(1));
    RangeRequest.Builder range = RangeRequest.newBuilder().setKey(utf8("a")).setKeysOnly(true);
    assertThat(range(range).getKvs(0).getLease()).isZero();
    assertThat(range(range.setSortTarget(RangeRequest.SortTarget.VALUE)).getKvs(0).getLease())
        .isOne();
  }

  @Test
  void rangesAndPermissionsAreSortedAsGoSortsThem() {
    member.apply(r -> r.getAuthRoleAddBuilder().setName("r"));
    List<Permission> granted = new ArrayList<>();
    List<KeyValue> keys = new ArrayList<>();
    for (int i = 0; i < 30; i++) {
      KeyValue key =
          KeyValue.newBuilder().setKey(utf8("k" + (10 + i))).setValue(utf8("a" + i % 3)).build();
      member.apply(r -> r.getPutBuilder().setKey(key.getKey()).setValue(key.getValue()));
      keys.add(key);
      Permission permission =
          Permission.newBuilder().setKey(key.getValue()).setRangeEnd(key.getKey()).build();
      member.apply(r -> r.getAuthRoleGrantPermissionBuilder().setName("r").setPerm(permission));
      granted.add(permission);
      GoSort.sort(granted, Comparator.comparing(one -> one.getKey().toStringUtf8()));
    }
    GoSort.sort(keys, Comparator.comparing(key -> key.getValue().toStringUtf8()));

    RangeRequest.Builder all = RangeRequest.newBuilder().setKey(utf8("k")).setRangeEnd(utf8("l"));
    assertThat(range(all.setSortTarget(RangeRequest.SortTarget.VALUE)).getKvsList())
        .extracting(KeyValue::getKey)
        .isEqualTo(keys.stream().map(KeyValue::getKey).toList());
    assertThat(member.store().auth().roles().get(utf8("r")).getPermList()).isEqualTo(granted);
  }

  @Test
  void theHashUpToANegativeRevisionCoversNoKeys() {
    int empty = member.store().hash(1).value();
    member.apply(r -> r.getPutBuilder().setKey(utf8("a")));
    member.apply(r -> r.getCompactionBuilder().setRevision(2));
    assertThat(member.store().hash(-2)).isEqualTo(new KvHash(empty, -2, 2));
  }

  @Test
  void hashedPasswordsAreDecodedAsGoDecodesBase64() {
    RandomRequests.setup()
        .subList(0, 9)
        .forEach(request -> member.apply(r -> r.mergeFrom(request)));
    assertThat(setHash("QQ")).isEqualTo(EtcdError.NO_PASSWORD_USER);
    assertThat(setHash("Q\r\nQ=\n=\n")).isNull();
    // The result is not a bcrypt hash.
    member.apply(InternalRaftRequest.Builder::getAuthEnableBuilder);
    assertThatThrownBy(() -> member.store().auth().checkPassword(utf8("u"), utf8("p")))
        .hasMessage(EtcdError.AUTH_FAILED.text());
  }

  private EtcdError setHash(String hash) {
    return member
        .apply(r -> r.getAuthUserChangePasswordBuilder().setName("u").setHashedPassword(hash))
        .error();
  }

  @Test
  void anInvalidTokenFailsAuthStatusButAnInvalidRequestIsReportedFirst() {
    RandomRequests.setup().forEach(request -> member.apply(r -> r.mergeFrom(request)));
    client = client.with("token", "invalid.1");
    assertThatThrownBy(() -> call("Auth/AuthStatus", AuthStatusRequest.newBuilder()))
        .hasMessageContaining(EtcdError.INVALID_AUTH_TOKEN.text());
    assertThatThrownBy(() -> call("KV/Put", PutRequest.newBuilder()))
        .hasMessageContaining(EtcdError.EMPTY_KEY.text());
    assertThatThrownBy(() -> range(RangeRequest.newBuilder()))
        .hasMessageContaining(EtcdError.EMPTY_KEY.text());
  }

  @Test
  void aDowngradeTargetIsASemanticVersion() {
    call("Maintenance/Downgrade", DowngradeRequest.newBuilder().setVersion("3.6.1-rc.1"));
    call("Maintenance/Downgrade", DowngradeRequest.newBuilder().setVersion("03.06"));
    DowngradeRequest.Builder huge = DowngradeRequest.newBuilder().setVersion("3.99999999999");
    assertThatThrownBy(() -> call("Maintenance/Downgrade", huge))
        .hasMessageContaining(EtcdError.INVALID_DOWNGRADE_TARGET_VERSION.text());
  }

  private RangeResponse range(RangeRequest.Builder request) {
    return client
        .call(
            "etcdserverpb.KV/Range", RangeResponse.getDefaultInstance(), Flux.just(request.build()))
        .blockLast(TIMEOUT);
  }

  private void call(String method, Message.Builder request) {
    client
        .call("etcdserverpb." + method, Empty.getDefaultInstance(), Flux.just(request.build()))
        .blockLast(TIMEOUT);
  }

  private static ByteString utf8(String text) {
    return ByteString.copyFromUtf8(text);
  }
}
