// Copyright 2026 The Raftwire Authors
// SPDX-License-Identifier: Apache-2.0
package io.raftwire.examples.etcd.api;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import com.google.protobuf.ByteString;
import com.google.protobuf.Empty;
import com.google.protobuf.Message;
import io.raftwire.examples.etcd.api.routes.ApiRoutes;
import io.raftwire.examples.etcd.etcdserverpb.AuthEnableRequest;
import io.raftwire.examples.etcd.etcdserverpb.AuthRoleAddRequest;
import io.raftwire.examples.etcd.etcdserverpb.AuthUserAddRequest;
import io.raftwire.examples.etcd.etcdserverpb.Compare;
import io.raftwire.examples.etcd.etcdserverpb.MemberAddRequest;
import io.raftwire.examples.etcd.etcdserverpb.RequestOp;
import io.raftwire.examples.etcd.etcdserverpb.TxnRequest;
import io.raftwire.examples.etcd.rpc.client.GrpcClient;
import io.raftwire.examples.etcd.rpc.server.ApiServer;
import io.raftwire.examples.etcd.testing.Transactions;
import java.time.Duration;
import java.util.Collections;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;
import reactor.core.publisher.Flux;

/** Requests that must not reach the log. */
class RefusedProposalsTest {

  private static final Duration TIMEOUT = Duration.ofSeconds(30);

  private final TestMember member = new TestMember("http://localhost:2379");
  private final ApiServer server =
      ApiServer.start(
              ApiRoutes.forMember(member, member, ApiSettings.DEFAULT), "127.0.0.1", 0, null)
          .block(TIMEOUT);
  private final GrpcClient client = new GrpcClient(server.address());

  @AfterEach
  void close() {
    server.close().block(TIMEOUT);
  }

  @Test
  void textMustBeUtf8() {
    ByteString name = ByteString.copyFrom(new byte[] {-1});
    assertRefused(
        "Auth/RoleAdd", AuthRoleAddRequest.newBuilder().setNameBytes(name), "invalid UTF-8");
  }

  @Test
  void namesMustFitInABoltKey() {
    String longest = "n".repeat(32_768);
    call("Auth/RoleAdd", AuthRoleAddRequest.newBuilder().setName(longest));
    assertRefused(
        "Auth/RoleAdd", AuthRoleAddRequest.newBuilder().setName(longest + "n"), "32768 bytes");
    AuthUserAddRequest.Builder user = AuthUserAddRequest.newBuilder().setName("é".repeat(16_385));
    user.getOptionsBuilder().setNoPassword(true);
    assertRefused("Auth/UserAdd", user, "32768 bytes");
  }

  @ParameterizedTest
  @ValueSource(
      strings = {
        "http://[fe80::1%eth0]:2380",
        "http://[::ffff:01.2.3.4]:2380",
        "unix://a:b",
        "unix://%41"
      })
  void peerUrlsMustParseInGo(String url) {
    assertRefused(
        "Cluster/MemberAdd", MemberAddRequest.newBuilder().addPeerURLs(url), "URLs are invalid");
  }

  @ParameterizedTest
  @ValueSource(
      strings = {"http://[fe80::1%25eth0]:1", "https://[::1]:1", "unix://a:12", "unix:///tmp/a"})
  void unusualPeerUrlsAreAccepted(String url) {
    call("Cluster/MemberAdd", MemberAddRequest.newBuilder().addPeerURLs(url));
    assertThat(member.store().members().all()).hasSize(2);
  }

  @Test
  void expensiveWorkNeedsAuthentication() {
    member.apply(
        r -> r.getAuthUserAddBuilder().setName("root").getOptionsBuilder().setNoPassword(true));
    member.apply(r -> r.getAuthUserGrantRoleBuilder().setUser("root").setRole("root"));
    member.apply(r -> r.setAuthEnable(AuthEnableRequest.getDefaultInstance()));
    RequestOp chain =
        RequestOp.newBuilder().setRequestTxn(Transactions.nestedPut(50, "same")).build();

    TxnRequest.Builder large =
        TxnRequest.newBuilder().addAllSuccess(Collections.nCopies(50, chain));
    assertRefused("KV/Txn", large, "user name is empty");
    assertRefused(
        "Auth/UserAdd",
        AuthUserAddRequest.newBuilder().setName("a").setPassword("b"),
        "user name is empty");
  }

  @Test
  @Tag("long")
  void fewComparisonsOfRangesMayNotReadWithoutLimit() {
    ByteString value = ByteString.copyFrom(new byte[1 << 20]);
    for (int i = 0; i < 11; i++) {
      ByteString key = ByteString.copyFromUtf8("k" + i);
      member.apply(r -> r.getPutBuilder().setKey(key).setValue(value));
    }
    Compare differs =
        Compare.newBuilder()
            .setKey(ByteString.copyFromUtf8("k"))
            .setRangeEnd(ByteString.copyFromUtf8("l"))
            .setTarget(Compare.CompareTarget.VALUE)
            .setResult(Compare.CompareResult.NOT_EQUAL)
            .build();
    TxnRequest.Builder request =
        TxnRequest.newBuilder().addAllCompare(Collections.nCopies(100, differs));
    request.addSuccessBuilder().getRequestPutBuilder().setKey(ByteString.copyFromUtf8("a"));
    assertRefused("KV/Txn", request, "too many operations");
  }

  @Test
  @Tag("long")
  void comparisonsMayNotReadWithoutLimit() {
    ByteString key = ByteString.copyFromUtf8("k");
    member.apply(
        r -> r.getPutBuilder().setKey(key).setValue(ByteString.copyFrom(new byte[1 << 20])));
    Compare differs =
        Compare.newBuilder()
            .setKey(key)
            .setTarget(Compare.CompareTarget.VALUE)
            .setResult(Compare.CompareResult.NOT_EQUAL)
            .build();
    RequestOp.Builder nested = RequestOp.newBuilder();
    nested.getRequestTxnBuilder().addAllCompare(Collections.nCopies(60, differs));

    TxnRequest.Builder large =
        TxnRequest.newBuilder().addAllSuccess(Collections.nCopies(60, nested.build()));
    assertRefused("KV/Txn", large, "too many operations");
  }

  private void assertRefused(String method, Message.Builder request, String reason) {
    long before = member.committedIndex();
    assertThatThrownBy(() -> call(method, request)).hasMessageContaining(reason);
    assertThat(member.committedIndex()).isEqualTo(before);
  }

  private void call(String method, Message.Builder request) {
    client
        .call("etcdserverpb." + method, Empty.getDefaultInstance(), Flux.just(request.build()))
        .blockLast(TIMEOUT);
  }
}
