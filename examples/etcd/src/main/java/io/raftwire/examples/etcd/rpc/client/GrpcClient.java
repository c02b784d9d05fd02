// Copyright 2026 The Raftwire Authors
// SPDX-License-Identifier: Apache-2.0
package io.raftwire.examples.etcd.rpc.client;

import com.google.protobuf.Message;
import io.netty.buffer.ByteBuf;
import io.netty.channel.ChannelOption;
import io.netty.handler.codec.http.HttpHeaders;
import io.netty.handler.ssl.SslContext;
import io.raftwire.examples.etcd.rpc.grpc.GrpcExchange;
import io.raftwire.examples.etcd.rpc.grpc.MessageReader;
import java.net.InetSocketAddress;
import java.net.URI;
import org.jspecify.annotations.Nullable;
import reactor.core.publisher.Flux;
import reactor.core.publisher.Mono;
import reactor.netty.http.HttpProtocol;
import reactor.netty.http.client.HttpClient;

/** Calls a gRPC server over the network. Responses are emitted on an event loop. */
public final class GrpcClient implements GrpcChannel {

  private static final int CONNECT_MILLIS = 3_000;

  private final HttpClient http;

  /** Creates a plaintext client for a server on the loopback interface. */
  public GrpcClient(InetSocketAddress server) {
    this(URI.create("http://127.0.0.1:" + server.getPort()), null);
  }

  /**
   * Creates a client for the server at a URL.
   *
   * @param tls for https, with ALPN for "h2"
   */
  public GrpcClient(URI server, @Nullable SslContext tls) {
    this(
        (tls == null
                ? HttpClient.create().protocol(HttpProtocol.H2C)
                : HttpClient.create()
                    .protocol(HttpProtocol.H2)
                    .secure(spec -> spec.sslContext(tls)))
            .baseUrl(server.toString())
            .option(ChannelOption.CONNECT_TIMEOUT_MILLIS, CONNECT_MILLIS)
            .disableRetry(true)
            .headers(headers -> headers.set("content-type", "application/grpc")));
  }

  private GrpcClient(HttpClient http) {
    this.http = http;
  }

  @Override
  public GrpcClient with(String header, String value) {
    return new GrpcClient(http.headers(headers -> headers.set(header, value)));
  }

  @Override
  public <O extends Message> Flux<O> call(
      String method, O responseType, Flux<? extends Message> requests) {
    return send(method, responseType, requests.map(GrpcExchange::frame));
  }

  public <O extends Message> Flux<O> send(String method, O responseType, Flux<ByteBuf> requests) {
    return http.post()
        .uri("/" + method)
        .send(requests)
        .response(
            (response, body) ->
                MessageReader.read(
                        responseType,
                        GrpcExchange.isGzip(response.responseHeaders()),
                        body.asByteArray())
                    .concatWith(check(response.responseHeaders()))
                    .concatWith(response.trailerHeaders().flatMap(GrpcClient::check)));
  }

  private static <O> Mono<O> check(HttpHeaders headers) {
    int status = Integer.parseInt(headers.get("grpc-status", "0"));
    return status == 0
        ? Mono.empty()
        : Mono.error(new RefusedException(status, headers.get("grpc-message", "")));
  }
}
