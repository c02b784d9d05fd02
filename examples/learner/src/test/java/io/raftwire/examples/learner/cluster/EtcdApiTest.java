// Copyright 2026 The Raftwire Authors
// SPDX-License-Identifier: Apache-2.0
package io.raftwire.examples.learner.cluster;

import static org.assertj.core.api.Assertions.assertThat;

import com.google.protobuf.ByteString;
import io.raftwire.examples.etcd.etcdserverpb.AuthenticateRequest;
import io.raftwire.examples.etcd.etcdserverpb.AuthenticateResponse;
import io.raftwire.examples.etcd.etcdserverpb.RangeRequest;
import io.raftwire.examples.etcd.etcdserverpb.RangeResponse;
import io.raftwire.examples.etcd.etcdserverpb.SnapshotRequest;
import io.raftwire.examples.etcd.etcdserverpb.SnapshotResponse;
import io.raftwire.examples.etcd.protocol.EtcdError;
import io.raftwire.examples.etcd.protocol.EtcdException;
import io.raftwire.examples.etcd.rpc.Method;
import io.raftwire.examples.etcd.rpc.Routes;
import io.raftwire.examples.etcd.rpc.server.ApiServer;
import java.net.URI;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.concurrent.atomic.AtomicInteger;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import reactor.core.publisher.Mono;

/** Tests the client against a server that requires re-authentication. */
class EtcdApiTest {

  private static final Duration SOON = Duration.ofSeconds(60);

  private final AtomicInteger logins = new AtomicInteger();

  private final Routes routes =
      new Routes(
          1 << 20,
          List.of(
              Method.unary(
                  "etcdserverpb.Auth/Authenticate",
                  AuthenticateRequest.getDefaultInstance(),
                  (call, login) ->
                      Mono.just(
                          AuthenticateResponse.newBuilder()
                              .setToken("token " + logins.incrementAndGet())
                              .build())),
              Method.unary(
                  "etcdserverpb.KV/Range",
                  RangeRequest.getDefaultInstance(),
                  (call, range) -> withNewToken(RangeResponse.getDefaultInstance())),
              Method.streaming(
                  "etcdserverpb.Maintenance/Snapshot",
                  SnapshotRequest.getDefaultInstance(),
                  (call, requests) ->
                      withNewToken(
                              SnapshotResponse.newBuilder()
                                  .setBlob(ByteString.copyFromUtf8("database"))
                                  .build())
                          .flux())),
          Map.of());

  @TempDir private Path directory;
  private ApiServer server;
  private EtcdApi api;

  /** As if users had changed after the first login. */
  private <T> Mono<T> withNewToken(T response) {
    return logins.get() == 2
        ? Mono.just(response)
        : Mono.error(new EtcdException(EtcdError.AUTH_OLD_REVISION));
  }

  @BeforeEach
  void start() {
    server = ApiServer.start(routes, "127.0.0.1", 0, null).block(SOON);
    URI url = URI.create("http://127.0.0.1:" + server.address().getPort());
    api = new EtcdApi(List.of(url), null, new EtcdApi.Login("root", "p"));
  }

  @AfterEach
  void stop() {
    server.close().block(SOON);
  }

  @Test
  void anOldTokenIsReplaced() {
    assertThat(api.revision()).isZero();
    assertThat(logins).hasValue(2);
  }

  @Test
  void anOldTokenIsReplacedForASnapshotToo() {
    Path file = directory.resolve("snapshot");
    api.snapshot(file);
    assertThat(file).hasContent("database");
  }
}
