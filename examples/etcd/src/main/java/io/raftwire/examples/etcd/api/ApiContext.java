// Copyright 2026 The Raftwire Authors
// SPDX-License-Identifier: Apache-2.0
package io.raftwire.examples.etcd.api;

import com.google.protobuf.ByteString;
import io.raftwire.examples.etcd.etcdserverpb.InternalRaftRequest;
import io.raftwire.examples.etcd.etcdserverpb.ResponseHeader;
import io.raftwire.examples.etcd.protocol.EtcdError;
import io.raftwire.examples.etcd.protocol.EtcdException;
import io.raftwire.examples.etcd.rpc.Call;
import io.raftwire.examples.etcd.store.apply.EtcdStore;
import io.raftwire.examples.etcd.store.apply.RequestCheck;
import io.raftwire.examples.etcd.store.auth.Auth;
import io.raftwire.examples.etcd.store.auth.Caller;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;
import reactor.core.publisher.Mono;
import reactor.core.scheduler.Scheduler;

/**
 * The context shared by all services: identifies callers, runs reads, and builds response headers.
 */
public final class ApiContext {

  /** The etcd version that this server implements. */
  public static final String VERSION = "3.7.1";

  private final LocalMember host;
  private final ApiSettings settings;

  /** Creates the context for one member. */
  public ApiContext(LocalMember host, ApiSettings settings) {
    this.host = host;
    this.settings = settings;
  }

  /** Returns the member. */
  public LocalMember host() {
    return host;
  }

  /** Returns the API settings. */
  public ApiSettings settings() {
    return settings;
  }

  /**
   * Reads from the store on a scheduler that allows blocking.
   *
   * @param linearizable whether to wait until the store has applied all entries committed so far
   */
  public <T> Mono<T> read(boolean linearizable, Function<EtcdStore, T> reader) {
    return read(linearizable, reader, ApiSchedulers.CALLS);
  }

  /** Reads from the store on the scheduler reserved for hashing. */
  public <T> Mono<T> hash(boolean linearizable, Function<EtcdStore, T> reader) {
    return read(linearizable, reader, ApiSchedulers.HASHES);
  }

  private <T> Mono<T> read(boolean linearizable, Function<EtcdStore, T> reader, Scheduler threads) {
    return (linearizable ? host.barrier() : Mono.<Void>empty())
        .then(Mono.fromCallable(() -> read(reader)).subscribeOn(threads));
  }

  /**
   * Reactor treats an OutOfMemoryError as fatal and does not signal it, so the client would hang.
   */
  private <T> T read(Function<EtcdStore, T> reader) {
    try {
      return host.read(reader);
    } catch (OutOfMemoryError e) {
      throw new EtcdException(EtcdError.REQUEST_TOO_MANY_REQUESTS);
    }
  }

  /**
   * Identifies the caller by its auth token or client certificate.
   *
   * @throws EtcdException if the token is invalid
   */
  public Caller caller(Call call) {
    Auth auth = host.store().auth();
    if (!auth.enabled()) {
      return Caller.ANONYMOUS;
    }
    String token = token(call);
    if (token == null) {
      String name = settings.clientCertAuth() ? call.certificateName() : null;
      return name == null
          ? Caller.ANONYMOUS
          : new Caller(ByteString.copyFromUtf8(name), auth.revision());
    }
    return auth.caller(token);
  }

  /**
   * Identifies the caller of a request. As in etcd, an invalid request is reported in preference to
   * an invalid token.
   */
  public Caller caller(Call call, InternalRaftRequest.Builder request) {
    try {
      return caller(call);
    } catch (EtcdException invalidToken) {
      RequestCheck.check(request.build(), settings.maxTransactionOperations());
      throw invalidToken;
    }
  }

  /** Returns the caller's auth token, or null if the call has none. */
  public static @Nullable String token(Call call) {
    String token = call.get("token") == null ? call.get("authorization") : call.get("token");
    return token != null && token.startsWith("Bearer ") ? token.substring(7) : token;
  }

  /** Returns whether the entry that issued the caller's token has not been applied locally yet. */
  public boolean isTokenPending(Call call) {
    String token = token(call);
    EtcdStore store = host.store();
    return token != null
        && store.auth().enabled()
        && Long.compareUnsigned(store.appliedIndex(), store.auth().index(token)) < 0;
  }

  /** Rejects unauthenticated callers if auth is enabled. */
  public void checkAuthenticated(Call call) {
    host.store().auth().access().checkAuthenticated(caller(call));
  }

  /** Rejects callers without the root role if auth is enabled. */
  public void checkAdmin(Call call) {
    host.store().auth().access().checkAdmin(caller(call));
  }

  public ResponseHeader header() {
    return header(host.store().keys().revision());
  }

  public ResponseHeader header(long revision) {
    return ResponseHeader.newBuilder()
        .setClusterId(host.clusterId())
        .setMemberId(host.memberId())
        .setRevision(revision)
        .setRaftTerm(host.term())
        .build();
  }
}
