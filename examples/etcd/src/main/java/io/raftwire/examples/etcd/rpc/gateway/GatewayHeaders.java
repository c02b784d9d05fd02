// Copyright 2026 The Raftwire Authors
// SPDX-License-Identifier: Apache-2.0
package io.raftwire.examples.etcd.rpc.gateway;

import io.netty.handler.codec.http.DefaultHttpHeaders;
import io.netty.handler.codec.http.HttpHeaderNames;
import io.netty.handler.codec.http.HttpHeaders;
import io.raftwire.examples.etcd.protocol.EtcdError.Status;
import io.raftwire.examples.etcd.rpc.GrpcException;
import java.time.Duration;
import java.util.Map;
import java.util.concurrent.TimeUnit;
import reactor.core.publisher.Mono;

/** Interprets the headers of a JSON call (grpc-gateway's runtime/context.go). */
final class GatewayHeaders {

  private static final String PREFIX = "grpc-metadata-";

  private static final Map<Character, TimeUnit> UNITS =
      Map.of(
          'H', TimeUnit.HOURS,
          'M', TimeUnit.MINUTES,
          'S', TimeUnit.SECONDS,
          'm', TimeUnit.MILLISECONDS,
          'u', TimeUnit.MICROSECONDS,
          'n', TimeUnit.NANOSECONDS);

  private GatewayHeaders() {}

  /** Returns {@code Authorization}, and each {@code Grpc-Metadata-*} header without its prefix. */
  static HttpHeaders metadata(HttpHeaders headers) {
    HttpHeaders metadata = new DefaultHttpHeaders();
    metadata.add(HttpHeaderNames.AUTHORIZATION, headers.getAll(HttpHeaderNames.AUTHORIZATION));
    for (Map.Entry<String, String> header : headers) {
      String name = header.getKey();
      if (name.length() > PREFIX.length()
          && name.regionMatches(true, 0, PREFIX, 0, PREFIX.length())
          && header.getValue().chars().allMatch(c -> c >= ' ' && c <= '~')) {
        metadata.add(name.substring(PREFIX.length()), header.getValue().strip());
      }
    }
    return metadata;
  }

  /**
   * Returns a publisher that fails when {@code Grpc-Timeout} expires. Unlike in gRPC, the value is
   * a signed 64-bit number, and 0 means no timeout.
   *
   * @throws GrpcException if the header is malformed
   */
  static Mono<Void> deadline(HttpHeaders headers) {
    String timeout = headers.get("grpc-timeout", "");
    long nanos = timeout.isEmpty() ? 0 : nanos(timeout);
    if (nanos == 0) {
      return Mono.never();
    }
    Mono<Void> expired =
        Mono.error(() -> new GrpcException(Status.DEADLINE_EXCEEDED, "context deadline exceeded"));
    return nanos < 0 ? expired : Mono.delay(Duration.ofNanos(nanos)).then(expired);
  }

  private static long nanos(String timeout) {
    int end = timeout.length() - 1;
    TimeUnit unit = UNITS.get(timeout.charAt(end));
    try {
      if (unit != null) {
        return unit.toNanos(Long.parseLong(timeout.substring(0, end)));
      }
    } catch (NumberFormatException e) {
      // Reported below.
    }
    throw new GrpcException(Status.INVALID_ARGUMENT, "invalid grpc-timeout: " + timeout);
  }
}
