// Copyright 2026 The Raftwire Authors
// SPDX-License-Identifier: Apache-2.0
package io.raftwire.examples.etcd.store.apply;

import static org.assertj.core.api.Assertions.assertThat;

import com.google.protobuf.Message;
import io.raftwire.examples.etcd.Programs;
import io.raftwire.examples.etcd.RealMember;
import io.raftwire.examples.etcd.etcdserverpb.AlarmType;
import io.raftwire.examples.etcd.etcdserverpb.InternalRaftRequest;
import io.raftwire.examples.etcd.protocol.EtcdError;
import io.raftwire.examples.etcd.protocol.EtcdException;
import io.raftwire.examples.etcd.protocol.Quirk;
import io.raftwire.examples.etcd.store.auth.Caller;
import io.raftwire.examples.etcd.store.backend.Bucket;
import io.raftwire.examples.etcd.testing.RandomRequests;
import java.nio.file.Path;
import java.util.EnumSet;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Random;
import java.util.Set;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import tools.jackson.databind.JsonNode;
import tools.jackson.databind.node.JsonNodeFactory;
import tools.jackson.databind.node.ObjectNode;

/**
 * Verifies that etcd and the store respond identically to random requests, including invalid ones,
 * and that replaying etcd's log yields a byte-identical database.
 */
@Tag("interop")
class SameAsEtcdInteropTest {

  private static final Map<String, String> PATHS =
      Map.ofEntries(
          Map.entry("put", "kv/put"),
          Map.entry("range", "kv/range"),
          Map.entry("delete_range", "kv/deleterange"),
          Map.entry("txn", "kv/txn"),
          Map.entry("compaction", "kv/compaction"),
          Map.entry("lease_grant", "lease/grant"),
          Map.entry("lease_revoke", "lease/revoke"),
          Map.entry("alarm", "maintenance/alarm"),
          Map.entry("auth_enable", "auth/enable"),
          Map.entry("auth_disable", "auth/disable"),
          Map.entry("auth_user_add", "auth/user/add"),
          Map.entry("auth_user_delete", "auth/user/delete"),
          Map.entry("auth_user_get", "auth/user/get"),
          Map.entry("auth_user_list", "auth/user/list"),
          Map.entry("auth_user_change_password", "auth/user/changepw"),
          Map.entry("auth_user_grant_role", "auth/user/grant"),
          Map.entry("auth_user_revoke_role", "auth/user/revoke"),
          Map.entry("auth_role_add", "auth/role/add"),
          Map.entry("auth_role_delete", "auth/role/delete"),
          Map.entry("auth_role_get", "auth/role/get"),
          Map.entry("auth_role_list", "auth/role/list"),
          Map.entry("auth_role_grant_permission", "auth/role/grant"),
          Map.entry("auth_role_revoke_permission", "auth/role/revoke"));

  private final Random random = new Random(seed());
  private final RandomRequests requests = new RandomRequests(random);
  private final Store store = new Store();
  private final Map<String, String> tokens = new HashMap<>();

  @TempDir Path directory;

  private static long seed() {
    long seed = Long.getLong("seed", System.nanoTime());
    System.out.println("-Dseed=" + seed);
    return seed;
  }

  @Test
  void etcd37RespondsAndStoresTheSame() throws Exception {
    try (RealMember member = new RealMember(Programs.etcd("3.7"), directory)) {
      for (InternalRaftRequest request : RandomRequests.setup()) {
        compare(member, request, "", -1);
      }
      for (int round = 0; round < Integer.getInteger("rounds", 1000); round++) {
        compare(member, requests.next(store.store().keys().revision()), user(), round);
      }
      InternalRaftRequest.Builder open = InternalRaftRequest.newBuilder();
      open.getAuthDisableBuilder();
      compare(member, open.build(), "root", -1);
      assertThat(store.store().keys().hash(0)).isEqualTo(member.hash(0));
    }
    Store replica = new Store();
    EtcdFiles files = new EtcdFiles(Programs.stored(), directory.resolve("data"), replica);
    assertThat(files.database().get(Bucket.MEMBERS)).hasSize(1);
    assertThat(replica.content()).isEqualTo(files.database());
  }

  /** The responses of 3.4 differ in places, and it retains less of a compacted history. */
  @Test
  void etcd34StoresTheSame() throws Exception {
    try (RealMember member = new RealMember(Programs.etcd("3.4"), directory)) {
      for (InternalRaftRequest request : RandomRequests.setup()) {
        send(member, request, "");
      }
      for (int round = 0; round < Integer.getInteger("rounds", 1000); round++) {
        InternalRaftRequest request = requests.next(round / 8 + 1);
        if (!request.hasCompaction() && request.getAlarm().getAlarm() != AlarmType.CORRUPT) {
          String token = token(member, user());
          if (isInvalid(send(member, request, token))) {
            tokens.clear();
          }
        }
      }
    }
    // This member proposed all transactions itself.
    Set<Quirk> quirks = EnumSet.complementOf(EnumSet.of(Quirk.NO_RANGES_IN_TRANSACTIONS_OF_OTHERS));
    Store replica = new Store(new Rules(2, 1, quirks));
    EtcdFiles files = new EtcdFiles(Programs.stored(), directory.resolve("data"), replica);
    // Each member hashes passwords itself, and 3.4 stores less metadata about the log.
    for (Bucket bucket : List.of(Bucket.META, Bucket.AUTH_USERS)) {
      files.database().remove(bucket);
    }
    assertThat(replica.content()).containsAllEntriesOf(files.database());
  }

  /** Picks root most often, so that there is state to deny other users access to. */
  private String user() {
    int caller = random.nextInt(7);
    return caller < 3 ? RandomRequests.USERS.get(caller) : caller == 3 ? "" : "root";
  }

  private static JsonNode send(RealMember member, InternalRaftRequest request, String token)
      throws Exception {
    var field = request.getAllFields().entrySet().iterator().next();
    String path = "/v3/" + PATHS.get(field.getKey().getName());
    JsonNode body = ProtoJson.write((Message) field.getValue());
    return ProtoJson.normalize(member.tryPost(path, body, token));
  }

  private static boolean isInvalid(JsonNode response) {
    return response.path("message").asString().equals(EtcdError.INVALID_AUTH_TOKEN.text());
  }

  private void compare(RealMember member, InternalRaftRequest request, String user, int round)
      throws Exception {
    boolean named = store.store().auth().enabled() && !user.isEmpty();
    String token = named ? token(member, user) : "";
    if (named && token.isEmpty()) {
      return;
    }
    JsonNode real = send(member, request, token);
    if (isInvalid(real)) {
      tokens.remove(user);
      compare(member, request, user, round);
      return;
    }
    assertThat(ProtoJson.normalize(response(request, named ? user : "")))
        .as("round %d: %s by %s", round, request, user)
        .isEqualTo(real);
  }

  /** Returns a user's token; empty if the user cannot authenticate. */
  private String token(RealMember member, String user) throws Exception {
    String token = tokens.getOrDefault(user, "");
    if (token.isEmpty() && !user.isEmpty()) {
      Map<String, String> login = Map.of("name", user, "password", "p");
      token = member.tryPost("/v3/auth/authenticate", login, "").path("token").asString();
      tokens.put(user, token);
    }
    return token;
  }

  private ObjectNode response(InternalRaftRequest request, String user) {
    store.as(user);
    Caller caller =
        user.isEmpty()
            ? Caller.ANONYMOUS
            : new Caller(Store.utf8(user), store.store().auth().revision());
    Outcome outcome;
    try {
      outcome = outcome(request, caller);
    } catch (EtcdException e) {
      outcome = new Outcome(null, e.error());
    }
    EtcdError error = outcome.error();
    if (error != null) {
      return JsonNodeFactory.instance
          .objectNode()
          .put("code", error.status().number())
          .put("message", error.text());
    }
    return ProtoJson.write(outcome.response());
  }

  /** Handles a request as a member does. */
  private Outcome outcome(InternalRaftRequest request, Caller caller) {
    store.store().checkProposal(caller, request, 128);
    if (request.hasRange()) {
      return new Outcome(store.store().read(caller, request.getRange(), bytes -> {}), null);
    }
    if (request.hasTxn() && RequestCheck.isReadOnly(request.getTxn())) {
      return new Outcome(store.store().read(caller, request.getTxn(), bytes -> {}), null);
    }
    return store.outcome(
        entry -> {
          entry.mergeFrom(request);
          if (request.hasAuthUserAdd()) {
            entry.getAuthUserAddBuilder().clearPassword().setHashedPassword("eA==");
          }
          if (request.hasAuthUserChangePassword()) {
            entry.getAuthUserChangePasswordBuilder().clearPassword().setHashedPassword("eA==");
          }
        });
  }
}
