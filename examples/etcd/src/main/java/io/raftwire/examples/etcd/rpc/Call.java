// Copyright 2026 The Raftwire Authors
// SPDX-License-Identifier: Apache-2.0
package io.raftwire.examples.etcd.rpc;

import io.netty.handler.codec.http.HttpHeaders;
import io.netty.handler.codec.http.QueryStringDecoder;
import java.net.SocketAddress;
import java.util.List;
import java.util.Map;
import java.util.function.LongConsumer;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;
import reactor.netty.http.server.HttpServerRequest;

/** The context of a call, including its gRPC metadata (the request headers). */
public final class Call {

  private final String uri;
  private final HttpHeaders headers;
  private final Supplier<@Nullable String> certificateName;
  private final LongConsumer reserve;
  private final @Nullable SocketAddress client;

  /** Creates the context of a call from this process. */
  public Call(String uri, HttpHeaders headers, Supplier<@Nullable String> certificateName) {
    this(uri, headers, certificateName, bytes -> {}, null);
  }

  private Call(
      String uri,
      HttpHeaders headers,
      Supplier<@Nullable String> certificateName,
      LongConsumer reserve,
      @Nullable SocketAddress client) {
    this.client = client;
    this.reserve = reserve;
    this.uri = uri;
    this.headers = headers;
    this.certificateName = certificateName;
  }

  /** Returns the context of a plain HTTP request, which no client certificate authenticates. */
  public static Call of(HttpServerRequest request) {
    return of(request, request.requestHeaders(), () -> null, bytes -> {});
  }

  /**
   * Returns the context of a call over the network.
   *
   * @param reserve implements {@link #reserve}
   */
  public static Call of(
      HttpServerRequest request,
      HttpHeaders metadata,
      Supplier<@Nullable String> certificateName,
      LongConsumer reserve) {
    return new Call(
        request.uri(), metadata, certificateName, reserve, request.connectionRemoteAddress());
  }

  /** Returns the remote address of the connection, or null for a caller in this process. */
  public @Nullable SocketAddress client() {
    return client;
  }

  /** Returns the first value of a header, or null. */
  public @Nullable String get(String name) {
    return headers.get(name);
  }

  /**
   * Reserves memory for a response that the handler is about to emit, and could also produce later.
   * Without this, a burst of large responses would evict those that clients are still reading.
   *
   * @throws io.raftwire.examples.etcd.protocol.EtcdException "too many requests", if the response
   *     is large and others in transit use the budget
   */
  public void reserve(long bytes) {
    reserve.accept(bytes);
  }

  /** Returns the query parameters, each with its values. */
  public Map<String, List<String>> query() {
    return new QueryStringDecoder(uri).parameters();
  }

  /** Returns the common name of the client certificate, or null if none was presented. */
  public @Nullable String certificateName() {
    return certificateName.get();
  }
}
