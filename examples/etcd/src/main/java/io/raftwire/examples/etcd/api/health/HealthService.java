// Copyright 2026 The Raftwire Authors
// SPDX-License-Identifier: Apache-2.0
package io.raftwire.examples.etcd.api.health;

import com.google.protobuf.Int32Value;
import com.google.protobuf.StringValue;
import io.raftwire.examples.etcd.protocol.EtcdError.Status;
import io.raftwire.examples.etcd.rpc.Call;
import io.raftwire.examples.etcd.rpc.GrpcException;
import io.raftwire.examples.etcd.rpc.Method;
import java.util.List;
import reactor.core.publisher.Flux;
import reactor.core.publisher.Mono;

/**
 * gRPC's health service (grpc.health.v1). Like etcd, it knows only the empty service name, which
 * stands for the whole server. The wrapper types have the same encoding as {@code
 * HealthCheckRequest} and {@code HealthCheckResponse}.
 */
public final class HealthService {

  private static final Int32Value SERVING = Int32Value.of(1);
  private static final Int32Value SERVICE_UNKNOWN = Int32Value.of(3);

  private HealthService() {}

  /** Returns the methods of the service. */
  public static List<Method<?, ?>> methods() {
    StringValue request = StringValue.getDefaultInstance();
    return List.of(
        Method.unary("grpc.health.v1.Health/Check", request, HealthService::check),
        Method.streaming("grpc.health.v1.Health/Watch", request, HealthService::watch));
  }

  private static Mono<Int32Value> check(Call call, StringValue service) {
    return service.getValue().isEmpty()
        ? Mono.just(SERVING)
        : Mono.error(new GrpcException(Status.NOT_FOUND, "unknown service"));
  }

  /** Emits the status, which never changes, and stays open. */
  private static Flux<Int32Value> watch(Call call, Flux<StringValue> requests) {
    return requests
        .next()
        .map(service -> service.getValue().isEmpty() ? SERVING : SERVICE_UNKNOWN)
        .flatMapMany(status -> Flux.just(status).concatWith(Flux.never()));
  }
}
