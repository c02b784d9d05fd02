// Copyright 2026 The Raftwire Authors
// SPDX-License-Identifier: Apache-2.0
package io.raftwire.examples.etcd.grpc;

import com.google.protobuf.Message;
import reactor.core.publisher.Flux;

/** The way to a server's methods, over the network or inside this process. Any thread. */
public interface GrpcChannel {

  /** The same channel, with one more header in each call, such as etcd's {@code token}. */
  GrpcChannel with(String header, String value);

  /**
   * Calls a method, once for each subscriber. The end of the requests does not end the call. If the
   * server refuses it, the answers end with a {@link RefusedException}.
   *
   * @param method such as {@code etcdserverpb.KV/Range}
   * @param answer an empty one
   * @param requests must not block, and neither must whoever takes the answers
   */
  <O extends Message> Flux<O> call(String method, O answer, Flux<? extends Message> requests);
}
