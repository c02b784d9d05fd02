// Copyright 2026 The Raftwire Authors
// SPDX-License-Identifier: Apache-2.0
package io.raftwire.examples.etcd.store.auth;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import com.google.protobuf.ByteString;
import io.raftwire.examples.etcd.etcdserverpb.AuthUserAddRequest;
import io.raftwire.examples.etcd.store.backend.MemoryBackend;
import java.nio.charset.StandardCharsets;
import java.util.Base64;
import java.util.List;
import java.util.Map;
import java.util.Set;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.Test;

/** Tests the auth store. */
class AuthTest {

  @Test
  void snapshotInvalidatesTheTokensOfChangedAndDeletedUsers() {
    Auth before = auth(null, Map.of("root", "1", "changed", "2", "deleted", "3"));
    before.users().grantRole(Access.ROOT, Access.ROOT);
    before.enable();
    String kept = before.authenticate(Access.ROOT, "a", 1);
    String changed = before.authenticate(ByteString.copyFromUtf8("changed"), "b", 2);
    String deleted = before.authenticate(ByteString.copyFromUtf8("deleted"), "c", 3);

    Auth after = auth(before, Map.of("root", "1", "changed", "4"));

    assertThat(after.caller(kept).user()).isEqualTo(Access.ROOT);
    for (String token : List.of(changed, deleted)) {
      assertThatThrownBy(() -> after.caller(token)).hasMessage("etcdserver: invalid auth token");
    }
  }

  /** Loads a store that has the given password hashes by user. */
  private static Auth auth(@Nullable Auth previous, Map<String, String> hashes) {
    MemoryBackend backend = new MemoryBackend();
    Users users = new Auth(backend, AuthSettings.DEFAULT, () -> 0, Set.of(), null).users();
    hashes.forEach(
        (name, hash) ->
            users.add(
                AuthUserAddRequest.newBuilder()
                    .setName(name)
                    .setHashedPassword(
                        Base64.getEncoder().encodeToString(hash.getBytes(StandardCharsets.UTF_8)))
                    .build()));
    return new Auth(backend, AuthSettings.DEFAULT, () -> 0, Set.of(), previous);
  }
}
