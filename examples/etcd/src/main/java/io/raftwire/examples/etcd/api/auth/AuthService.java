// Copyright 2026 The Raftwire Authors
// SPDX-License-Identifier: Apache-2.0
package io.raftwire.examples.etcd.api.auth;

import com.google.protobuf.ByteString;
import com.google.protobuf.Message;
import io.raftwire.examples.etcd.api.ApiContext;
import io.raftwire.examples.etcd.api.ApiSchedulers;
import io.raftwire.examples.etcd.api.Operations;
import io.raftwire.examples.etcd.api.RequestProposer;
import io.raftwire.examples.etcd.etcdserverpb.AuthStatusRequest;
import io.raftwire.examples.etcd.etcdserverpb.AuthStatusResponse;
import io.raftwire.examples.etcd.etcdserverpb.AuthUserAddRequest;
import io.raftwire.examples.etcd.etcdserverpb.AuthUserChangePasswordRequest;
import io.raftwire.examples.etcd.etcdserverpb.AuthenticateRequest;
import io.raftwire.examples.etcd.etcdserverpb.InternalAuthenticateRequest;
import io.raftwire.examples.etcd.etcdserverpb.InternalRaftRequest;
import io.raftwire.examples.etcd.etcdserverpb.Rpc;
import io.raftwire.examples.etcd.protocol.EtcdError.Status;
import io.raftwire.examples.etcd.rpc.Call;
import io.raftwire.examples.etcd.rpc.GrpcException;
import io.raftwire.examples.etcd.rpc.Method;
import io.raftwire.examples.etcd.rpc.Service;
import io.raftwire.examples.etcd.store.auth.Auth;
import io.raftwire.examples.etcd.store.auth.Passwords;
import java.security.SecureRandom;
import java.util.Base64;
import java.util.List;
import java.util.function.Function;
import java.util.stream.Collectors;
import reactor.core.publisher.Mono;

/** The Auth service (etcd's v3rpc/auth.go). Of a password, only the hash is written to the log. */
public final class AuthService {

  private static final String LETTERS = "abcdefghijklmnopqrstuvwxyzABCDEFGHIJKLMNOPQRSTUVWXYZ";
  private static final int TOKEN_LENGTH = 16;
  private static final int MAX_WAITING_PER_CONNECTION = 1_000;

  private final ApiContext context;
  private final RequestProposer proposer;
  private final SecureRandom random = new SecureRandom();
  private final FairQueue hashes =
      new FairQueue(
          ApiSchedulers.HASHES::schedule, ApiSchedulers.HASH_THREADS, MAX_WAITING_PER_CONNECTION);

  /** Creates the service of one member. */
  public AuthService(ApiContext context, Operations operations) {
    this.context = context;
    this.proposer = new RequestProposer(context, operations);
  }

  /** Returns the methods of the service. */
  public List<Method<?, ?>> methods() {
    Method.UnaryHandler<Message, Message> propose = proposer::proposeUnchanged;
    return new Service(Rpc.getDescriptor(), "Auth", "/v3/auth/")
        .unary("AuthEnable", propose, "enable")
        .unary("AuthDisable", propose, "disable")
        .unary("AuthStatus", this::status, "status")
        .unary("Authenticate", this::authenticate, "authenticate")
        .unary("UserAdd", this::addUser, "user/add")
        .unary("UserGet", propose, "user/get")
        .unary("UserList", propose, "user/list")
        .unary("UserDelete", propose, "user/delete")
        .unary("UserChangePassword", this::changePassword, "user/changepw")
        .unary("UserGrantRole", propose, "user/grant")
        .unary("UserRevokeRole", propose, "user/revoke")
        .unary("RoleAdd", propose, "role/add")
        .unary("RoleGet", propose, "role/get")
        .unary("RoleList", propose, "role/list")
        .unary("RoleDelete", propose, "role/delete")
        .unary("RoleGrantPermission", propose, "role/grant")
        .unary("RoleRevokePermission", propose, "role/revoke")
        .methods();
  }

  private Mono<AuthStatusResponse> status(Call call, AuthStatusRequest request) {
    return context.read(
        true,
        store -> {
          context.caller(call); // No token is needed, but an invalid one is rejected.
          return AuthStatusResponse.newBuilder()
              .setHeader(context.header())
              .setEnabled(store.auth().enabled())
              .setAuthRevision(store.auth().revision())
              .build();
        });
  }

  /** Issues a token. Retries if the auth revision has changed since the password was checked. */
  private Mono<Message> authenticate(Call call, AuthenticateRequest request) {
    return context
        .member()
        .barrier()
        .then(
            inTurn(
                call,
                auth -> auth.checkPassword(request.getNameBytes(), request.getPasswordBytes())))
        .flatMap(
            revision ->
                proposer
                    .propose(call, login(request.getNameBytes()))
                    .filter(token -> context.member().store().auth().revision() == revision))
        .switchIfEmpty(Mono.defer(() -> authenticate(call, request)));
  }

  private InternalRaftRequest.Builder login(ByteString name) {
    return InternalRaftRequest.newBuilder()
        .setAuthenticate(
            InternalAuthenticateRequest.newBuilder()
                .setNameBytes(name)
                .setSimpleToken(tokenPrefix()));
  }

  private String tokenPrefix() {
    return random
        .ints(TOKEN_LENGTH, 0, LETTERS.length())
        .mapToObj(letter -> LETTERS.substring(letter, letter + 1))
        .collect(Collectors.joining());
  }

  private Mono<Message> addUser(Call call, AuthUserAddRequest request) {
    if (request.getOptions().getNoPassword()) {
      return proposer.proposeUnchanged(call, request);
    }
    return hash(call, request.getPasswordBytes())
        .map(hash -> request.toBuilder().clearPassword().setHashedPassword(hash).build())
        .flatMap(hashed -> proposer.proposeUnchanged(call, hashed));
  }

  /**
   * An empty password removes the user's password, which disables password authentication for that
   * user.
   */
  private Mono<Message> changePassword(Call call, AuthUserChangePasswordRequest request) {
    if (request.getPasswordBytes().isEmpty()) {
      return proposer.proposeUnchanged(call, request);
    }
    return hash(call, request.getPasswordBytes())
        .map(hash -> request.toBuilder().clearPassword().setHashedPassword(hash).build())
        .flatMap(hashed -> proposer.proposeUnchanged(call, hashed));
  }

  /** Rejects a password that is too long for bcrypt. */
  public static void checkLength(ByteString password) {
    if (Passwords.isTooLong(password)) {
      throw new GrpcException(Status.UNKNOWN, "bcrypt: password length exceeds 72 bytes");
    }
  }

  private Mono<String> hash(Call call, ByteString password) {
    checkLength(password);
    return inTurn(
        call, auth -> Base64.getEncoder().encodeToString(auth.hash(password).toByteArray()));
  }

  /** Anyone can request a password check, so clients take turns. */
  private <T> Mono<T> inTurn(Call call, Function<Auth, T> task) {
    return hashes.run(
        call.client(), () -> context.member().read(store -> task.apply(store.auth())));
  }
}
