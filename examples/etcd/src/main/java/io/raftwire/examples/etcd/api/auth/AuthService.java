// Copyright 2026 The Raftwire Authors
// SPDX-License-Identifier: Apache-2.0
package io.raftwire.examples.etcd.api.auth;

import com.google.protobuf.ByteString;
import com.google.protobuf.Message;
import io.raftwire.examples.etcd.api.ApiContext;
import io.raftwire.examples.etcd.api.ApiSchedulers;
import io.raftwire.examples.etcd.api.RequestProposer;
import io.raftwire.examples.etcd.etcdserverpb.AuthUserAddRequest;
import io.raftwire.examples.etcd.etcdserverpb.AuthUserChangePasswordRequest;
import io.raftwire.examples.etcd.etcdserverpb.AuthenticateRequest;
import io.raftwire.examples.etcd.etcdserverpb.InternalAuthenticateRequest;
import io.raftwire.examples.etcd.etcdserverpb.InternalRaftRequest;
import io.raftwire.examples.etcd.protocol.EtcdError.Status;
import io.raftwire.examples.etcd.rpc.Call;
import io.raftwire.examples.etcd.rpc.GrpcException;
import io.raftwire.examples.etcd.store.auth.Auth;
import io.raftwire.examples.etcd.store.auth.Passwords;
import java.security.SecureRandom;
import java.util.Base64;
import java.util.function.Function;
import reactor.core.publisher.Mono;

/** Serves requests that carry a password. Only its hash is written to the log. */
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

  public AuthService(ApiContext context, RequestProposer proposer) {
    this.context = context;
    this.proposer = proposer;
  }

  /** Issues a token. Retries if the auth revision has changed since the password was checked. */
  public Mono<Message> authenticate(Call call, AuthenticateRequest request) {
    return context
        .host()
        .barrier()
        .then(
            inTurn(
                call,
                auth -> auth.checkPassword(request.getNameBytes(), request.getPasswordBytes())))
        .flatMap(
            revision ->
                proposer
                    .propose(call, login(request.getNameBytes()))
                    .filter(token -> context.host().store().auth().revision() == revision))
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
        .collect(
            StringBuilder::new,
            (tokenPrefix, letter) -> tokenPrefix.append(LETTERS.charAt(letter)),
            StringBuilder::append)
        .toString();
  }

  public Mono<Message> addUser(Call call, AuthUserAddRequest request) {
    if (request.getOptions().getNoPassword()) {
      return proposer.propose(call, InternalRaftRequest.newBuilder().setAuthUserAdd(request));
    }
    return hash(call, request.getPasswordBytes())
        .map(hash -> request.toBuilder().clearPassword().setHashedPassword(hash).build())
        .map(InternalRaftRequest.newBuilder()::setAuthUserAdd)
        .flatMap(entry -> proposer.propose(call, entry));
  }

  /**
   * An empty password removes the user's password, which disables password authentication for that
   * user.
   */
  public Mono<Message> changePassword(Call call, AuthUserChangePasswordRequest request) {
    if (request.getPasswordBytes().isEmpty()) {
      return proposer.propose(
          call, InternalRaftRequest.newBuilder().setAuthUserChangePassword(request));
    }
    return hash(call, request.getPasswordBytes())
        .map(hash -> request.toBuilder().clearPassword().setHashedPassword(hash).build())
        .map(InternalRaftRequest.newBuilder()::setAuthUserChangePassword)
        .flatMap(entry -> proposer.propose(call, entry));
  }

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
    return hashes.run(call.client(), () -> context.host().read(store -> task.apply(store.auth())));
  }
}
