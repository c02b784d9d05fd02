// Copyright 2026 The Raftwire Authors
// SPDX-License-Identifier: Apache-2.0
package io.raftwire.examples.etcd.store.apply;

import static io.raftwire.examples.etcd.store.apply.Store.hex;
import static io.raftwire.examples.etcd.store.apply.Store.put;
import static io.raftwire.examples.etcd.store.apply.Store.putOf;
import static io.raftwire.examples.etcd.store.apply.Store.utf8;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import com.google.protobuf.ByteString;
import io.raftwire.examples.etcd.authpb.Permission;
import io.raftwire.examples.etcd.etcdserverpb.AuthRoleGetResponse;
import io.raftwire.examples.etcd.etcdserverpb.AuthUserGetResponse;
import io.raftwire.examples.etcd.etcdserverpb.AuthUserListResponse;
import io.raftwire.examples.etcd.etcdserverpb.AuthenticateResponse;
import io.raftwire.examples.etcd.etcdserverpb.DeleteRangeRequest;
import io.raftwire.examples.etcd.etcdserverpb.InternalRaftRequest;
import io.raftwire.examples.etcd.etcdserverpb.RequestOp;
import io.raftwire.examples.etcd.etcdserverpb.TxnRequest;
import io.raftwire.examples.etcd.protocol.EtcdError;
import io.raftwire.examples.etcd.protocol.Quirk;
import io.raftwire.examples.etcd.store.auth.Caller;
import io.raftwire.examples.etcd.store.auth.Passwords;
import io.raftwire.examples.etcd.store.backend.Bucket;
import java.util.Base64;
import java.util.Set;
import java.util.function.Consumer;
import org.junit.jupiter.api.Test;

class AuthRequestsTest {

  private Store store = new Store();

  @Test
  void usersAndRolesAreStoredAsEtcdStoresThem() {
    store.apply(addUser("u", "h"));
    store.apply(r -> r.getAuthRoleAddBuilder().setName("s"));
    store.apply(r -> r.getAuthRoleAddBuilder().setName("r"));
    store.apply(grantRole("u", "s"));
    store.apply(grantRole("u", "r"));
    store.apply(grantPermission("r", "k", "m", Permission.Type.WRITE));
    store.apply(grantPermission("r", "a", "", Permission.Type.READ));
    store.apply(grantPermission("r", "k", "l", Permission.Type.READ));
    store.apply(grantPermission("r", "k", "m", Permission.Type.READWRITE));

    assertThat(hex(store.backend.get(Bucket.AUTH_USERS, utf8("u"))))
        .isEqualTo("0a0175" + "120168" + "1a0172" + "1a0173" + "2200");
    assertThat(hex(store.backend.get(Bucket.AUTH_ROLES, utf8("r"))))
        .isEqualTo("0a0172" + "1203120161" + "12080802" + "12016b1a016d" + "1206" + "12016b1a016c");
    assertThat(hex(store.backend.get(Bucket.AUTH, utf8("authRevision"))))
        .isEqualTo("000000000000000a");
    assertThat(store.backend.get(Bucket.AUTH, utf8("authEnabled"))).isNull();
  }

  @Test
  void rejectsInvalidRequestsWithEtcdsErrors() {
    store.refuse(EtcdError.NO_ROOT_USER, AuthRequestsTest::enable);
    store.refuse(EtcdError.AUTH_NOT_ENABLED, r -> r.getAuthenticateBuilder().setName("u"));
    store.apply(addUser("root", "h"));
    store.refuse(EtcdError.NO_ROOT_ROLE, AuthRequestsTest::enable);
    store.refuse(EtcdError.USER_EXISTS, addUser("root", "h"));
    store.refuse(EtcdError.USER_EMPTY, addUser("", "h"));
    store.refuse(EtcdError.NO_PASSWORD_USER, addHashed("u", "?"));
    store.refuse(EtcdError.ROLE_EMPTY, r -> r.getAuthRoleAddBuilder());
    store.refuse(EtcdError.ROLE_NOT_FOUND, grantRole("root", "r"));
    store.refuse(EtcdError.USER_NOT_FOUND, grantRole("u", "root"));
    store.refuse(EtcdError.ROLE_NOT_FOUND, grantPermission("r", "a", "", Permission.Type.READ));
    store.refuse(EtcdError.INVALID_AUTH_MGMT, grantPermission("r", "b", "a", Permission.Type.READ));
    store.refuse(EtcdError.PERMISSION_NOT_GIVEN, r -> r.getAuthRoleGrantPermissionBuilder());
    store.refuse(
        EtcdError.ROLE_NOT_GRANTED,
        r -> r.getAuthUserRevokeRoleBuilder().setName("root").setRole("r"));
    store.apply(r -> r.getAuthRoleAddBuilder().setName("r"));
    store.refuse(EtcdError.ROLE_EXISTS, r -> r.getAuthRoleAddBuilder().setName("r"));
    store.refuse(
        EtcdError.PERMISSION_NOT_GRANTED,
        r -> r.getAuthRoleRevokePermissionBuilder().setRole("r").setKey(utf8("a")));
    store.apply(grantRole("root", "root"));
    store.apply(AuthRequestsTest::enable);

    store.refuse(EtcdError.USER_EMPTY, put("a", "1"));
    store.refuse(EtcdError.USER_EMPTY, addUser("u", "h"));
    store.as("root");
    store.refuse(EtcdError.INVALID_AUTH_MGMT, r -> r.getAuthUserDeleteBuilder().setName("root"));
    store.refuse(EtcdError.INVALID_AUTH_MGMT, r -> r.getAuthRoleDeleteBuilder().setRole("root"));
    store.refuse(
        EtcdError.INVALID_AUTH_MGMT,
        r -> r.getAuthUserRevokeRoleBuilder().setName("root").setRole("root"));
  }

  @Test
  void usersDoWhatTheirRolesPermit() {
    enableWithUser();
    store.apply(r -> r.setLeaseGrant(r.getLeaseGrantBuilder().setID(9).setTTL(60)));
    store.as("root");
    store.apply(r -> r.setPut(putOf("z", "").setLease(9)));

    store.as("u");
    store.apply(put("k", "1"));
    store.refuse(EtcdError.PERMISSION_DENIED, put("a", "1"));
    store.refuse(EtcdError.PERMISSION_DENIED, r -> r.setPut(putOf("k", "1").setPrevKv(true)));
    store.refuse(EtcdError.PERMISSION_DENIED, r -> r.setPut(putOf("k", "1").setLease(9)));
    store.refuse(EtcdError.PERMISSION_DENIED, r -> r.getLeaseRevokeBuilder().setID(9));
    store.refuse(EtcdError.PERMISSION_DENIED, addUser("v", ""));
    store.refuse(
        EtcdError.PERMISSION_DENIED,
        r ->
            r.setDeleteRange(
                DeleteRangeRequest.newBuilder().setKey(utf8("k")).setRangeEnd(utf8("n"))));
    TxnRequest otherBranch =
        TxnRequest.newBuilder()
            .addFailure(RequestOp.newBuilder().setRequestPut(putOf("a", "")))
            .build();
    store.refuse(EtcdError.PERMISSION_DENIED, r -> r.setTxn(otherBranch));
    assertThat(
            store
                .apply(AuthUserGetResponse.class, r -> r.getAuthUserGetBuilder().setName("u"))
                .getRolesList())
        .containsExactly("r");
    store.refuse(EtcdError.PERMISSION_DENIED, r -> r.getAuthUserGetBuilder().setName("root"));
    assertThat(
            store
                .apply(AuthRoleGetResponse.class, r -> r.getAuthRoleGetBuilder().setRole("r"))
                .getPermCount())
        .isEqualTo(1);

    store.restart();
    store.apply(put("k", "1"));
    store.refuse(EtcdError.PERMISSION_DENIED, put("a", "1"));
  }

  @Test
  void aRequestWithAStaleAuthRevisionIsRejected() {
    enableWithUser();
    long before = store.store().auth().revision();
    store.as("root");
    store.apply(r -> r.getAuthRoleDeleteBuilder().setRole("r"));
    assertThat(
            store.apply(AuthUserListResponse.class, r -> r.getAuthUserListBuilder()).getUsersList())
        .containsExactly("root", "u");

    store.as("u");
    store.refuse(EtcdError.PERMISSION_DENIED, put("k", "1"));
    store.refuse(
        EtcdError.AUTH_OLD_REVISION,
        r -> r.setPut(putOf("k", "1")).getHeaderBuilder().setAuthRevision(before));
  }

  @Test
  void tokensLastFiveMinutesAfterTheirLastUse() {
    enableWithUser();
    long index = store.store().appliedIndex();
    AuthenticateResponse response =
        store.apply(
            AuthenticateResponse.class,
            r -> r.getAuthenticateBuilder().setName("u").setSimpleToken("word"));
    assertThat(response.getToken()).isEqualTo("word." + index);

    Caller caller = new Caller(utf8("u"), store.store().auth().revision());
    assertThat(store.store().auth().caller("word." + index)).isEqualTo(caller);
    store.now += 299_999;
    assertThat(store.store().auth().caller("word." + index)).isEqualTo(caller);
    store.now += 300_000;
    assertThatThrownBy(() -> store.store().auth().caller("word." + index))
        .hasMessage("etcdserver: invalid auth token");
  }

  @Test
  void checksPasswords() {
    String hash = base64(Passwords.hash(utf8("secret"), 4));
    enableWithUser();
    store.as("root");
    store.apply(r -> r.getAuthUserChangePasswordBuilder().setName("u").setHashedPassword(hash));
    store.apply(
        r ->
            r.getAuthUserAddBuilder()
                .setName("tls")
                .setOptions(
                    io.raftwire.examples.etcd.authpb.UserAddOptions.newBuilder()
                        .setNoPassword(true)));

    assertThat(store.store().auth().checkPassword(utf8("u"), utf8("secret")))
        .isEqualTo(store.store().auth().revision());
    assertThatThrownBy(() -> store.store().auth().checkPassword(utf8("u"), utf8("guess")))
        .hasFieldOrPropertyWithValue("error", EtcdError.AUTH_FAILED);
    assertThatThrownBy(() -> store.store().auth().checkPassword(utf8("tls"), utf8("")))
        .hasFieldOrPropertyWithValue("error", EtcdError.NO_PASSWORD_USER);
  }

  @Test
  void aPlaintextPasswordInTheLogIsHashedAtMinimumCost() {
    store.apply(r -> r.getAuthUserAddBuilder().setName("old").setPassword("p"));
    assertThat(store.text(Bucket.AUTH_USERS, "old")).contains("$2a$04$");
  }

  @Test
  void reproducesTheQuirksOfOlderMembers() {
    store = new Store(new Rules(2, 1, Set.of(Quirk.values())));
    enableWithUser();
    store.as("u");
    TxnRequest.Builder inner = TxnRequest.newBuilder();
    inner.addSuccessBuilder().setRequestPut(putOf("a", ""));
    store.apply(r -> r.getTxnBuilder().addSuccessBuilder().setRequestTxn(inner));
    store.apply(
        r -> r.getTxnBuilder().addSuccessBuilder().setRequestPut(putOf("k", "").setPrevKv(true)));
    store.apply(
        r -> {
          r.getTxnBuilder().addSuccessBuilder().setRequestPut(putOf("k", ""));
          r.getTxnBuilder().addSuccessBuilder().getRequestRangeBuilder().setKey(utf8("a"));
        });
    store.refuse(EtcdError.PERMISSION_DENIED, addUser("v", ""));

    store.as("root");
    store.apply(r -> r.getLeaseGrantBuilder().setID(3).setTTL(10));
    store.apply(r -> r.setPut(putOf("k", "").setLease(3)));
    store.refuse(
        EtcdError.AUTH_OLD_REVISION,
        r -> {
          r.getLeaseRevokeBuilder().setID(3);
          r.getHeaderBuilder().setAuthRevision(store.store().auth().revision() - 1);
        });
    store.as("u");

    store.apply(r -> r.getAlarmBuilder().setActionValue(1).setAlarmValue(1));
    store.apply(addUser("v", ""));
    store.apply(grantPermission("r", "b", "a", Permission.Type.READ));
    store.apply(r -> r.getTxnBuilder().addSuccessBuilder().setRequestTxn(inner));
    store.refuse(EtcdError.NO_SPACE, put("k", ""));
  }

  /** The user u may write k and l, and read nothing. */
  private void enableWithUser() {
    store.apply(addUser("root", ""));
    store.apply(grantRole("root", "root"));
    store.apply(addUser("u", ""));
    store.apply(r -> r.getAuthRoleAddBuilder().setName("r"));
    store.apply(grantRole("u", "r"));
    store.apply(grantPermission("r", "k", "m", Permission.Type.WRITE));
    store.apply(AuthRequestsTest::enable);
  }

  private static void enable(InternalRaftRequest.Builder request) {
    request.getAuthEnableBuilder();
  }

  private static Consumer<InternalRaftRequest.Builder> addUser(String name, String hash) {
    return addHashed(name, base64(utf8(hash)));
  }

  private static Consumer<InternalRaftRequest.Builder> addHashed(String name, String hash) {
    return r -> r.getAuthUserAddBuilder().setName(name).setHashedPassword(hash);
  }

  private static String base64(ByteString bytes) {
    return Base64.getEncoder().encodeToString(bytes.toByteArray());
  }

  private static Consumer<InternalRaftRequest.Builder> grantRole(String user, String role) {
    return r -> r.getAuthUserGrantRoleBuilder().setUser(user).setRole(role);
  }

  private static Consumer<InternalRaftRequest.Builder> grantPermission(
      String role, String key, String end, Permission.Type type) {
    return r ->
        r.getAuthRoleGrantPermissionBuilder()
            .setName(role)
            .setPerm(
                Permission.newBuilder().setKey(utf8(key)).setRangeEnd(utf8(end)).setPermType(type));
  }
}
