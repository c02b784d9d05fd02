// Copyright 2026 The Raftwire Authors
// SPDX-License-Identifier: Apache-2.0
package io.raftwire.examples.etcd.server.peer;

import static org.assertj.core.api.Assertions.assertThat;

import io.raftwire.PeerUrls;
import io.raftwire.examples.etcd.etcdserverpb.LeaseKeepAliveRequest;
import java.time.Duration;
import org.junit.jupiter.api.Test;
import reactor.core.publisher.Flux;
import reactor.core.publisher.Mono;
import reactor.netty.DisposableServer;
import reactor.netty.http.server.HttpServer;

class PeerClientTest {

  private static final Duration SOON = Duration.ofSeconds(60);

  @Test
  void allConcurrentRequestsGetAResponse() {
    DisposableServer leader =
        HttpServer.create()
            .host("127.0.0.1")
            .port(0)
            .handle((request, response) -> response.send(request.receive().retain()))
            .bindNow();
    PeerClient client = new PeerClient(null);
    PeerUrls urls = PeerUrls.of("http://127.0.0.1:" + leader.port());
    LeaseKeepAliveRequest request = LeaseKeepAliveRequest.newBuilder().setID(7).build();
    try {
      Flux<byte[]> responses =
          Flux.range(0, 1000)
              .flatMap(i -> client.post(urls, LeaseRequests.RENEW, request, null, SOON), 1000);
      assertThat(responses.count().block(SOON)).isEqualTo(1000);
    } finally {
      client.close().block(SOON);
      leader.disposeNow();
    }
  }

  /** Without the token, a Go leader rejects a forwarded user request. */
  @Test
  void forwardsUserTokenToLeader() {
    DisposableServer leader =
        HttpServer.create()
            .host("127.0.0.1")
            .port(0)
            .handle(
                (request, response) ->
                    response.sendString(
                        Mono.just(request.requestHeaders().get("Authorization", "none"))))
            .bindNow();
    PeerClient client = new PeerClient(null);
    PeerUrls urls = PeerUrls.of("http://127.0.0.1:" + leader.port());
    LeaseKeepAliveRequest request = LeaseKeepAliveRequest.getDefaultInstance();
    try {
      assertThat(client.post(urls, Reconfiguration.PROMOTE, request, "word.7", SOON).block(SOON))
          .asString()
          .isEqualTo("word.7");
    } finally {
      client.close().block(SOON);
      leader.disposeNow();
    }
  }
}
