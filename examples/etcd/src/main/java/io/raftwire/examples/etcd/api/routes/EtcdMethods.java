// Copyright 2026 The Raftwire Authors
// SPDX-License-Identifier: Apache-2.0
package io.raftwire.examples.etcd.api.routes;

import com.google.protobuf.Message;
import io.raftwire.examples.etcd.rpc.Call;
import io.raftwire.examples.etcd.rpc.Method;
import java.util.function.BiFunction;
import java.util.stream.Stream;
import reactor.core.publisher.Mono;

/** Creates the methods of etcd's own services, which share a name prefix and a path prefix. */
public final class EtcdMethods {

  private static final String SERVICES = "etcdserverpb.";

  private EtcdMethods() {}

  public static <I extends Message, O extends Message> Method<I, O> unary(
      String name, I request, BiFunction<Call, I, Mono<O>> handler, String... paths) {
    return Method.unary(SERVICES + name, request, handler, fullPaths(paths));
  }

  static <I extends Message, O extends Message> Method<I, O> streaming(
      String name, I request, Method.Handler<I, O> handler, String... paths) {
    return Method.streaming(SERVICES + name, request, handler, fullPaths(paths));
  }

  private static String[] fullPaths(String[] paths) {
    return Stream.of(paths).map(path -> "/v3/" + path).toArray(String[]::new);
  }
}
