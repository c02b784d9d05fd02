// Copyright 2026 The Raftwire Authors
// SPDX-License-Identifier: Apache-2.0
package io.raftwire.examples.etcd.rpc.client;

import com.google.protobuf.Message;
import reactor.core.publisher.Flux;

/** A channel for calling a server's methods, over the network or in process. Thread-safe. */
public interface GrpcChannel {

  /** Returns a channel that adds a header, such as etcd's {@code token}, to every call. */
  GrpcChannel with(String header, String value);

  /**
   * Calls a method, once per subscriber. Completion of the requests does not terminate the call. If
   * the server rejects the call, the responses terminate with a {@link RefusedException}.
   *
   * @param method such as {@code etcdserverpb.KV/Range}
   * @param responseType the default instance of the response message
   * @param requests must not block; neither may the subscriber to the responses
   */
  <O extends Message> Flux<O> call(String method, O responseType, Flux<? extends Message> requests);
}
