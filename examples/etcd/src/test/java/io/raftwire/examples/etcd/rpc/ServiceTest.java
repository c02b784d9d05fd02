// Copyright 2026 The Raftwire Authors
// SPDX-License-Identifier: Apache-2.0
package io.raftwire.examples.etcd.rpc;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatIllegalArgumentException;
import static org.assertj.core.api.Assertions.assertThatIllegalStateException;

import io.raftwire.examples.etcd.v3lockpb.LockRequest;
import io.raftwire.examples.etcd.v3lockpb.V3Lock;
import org.junit.jupiter.api.Test;
import reactor.core.publisher.Flux;
import reactor.core.publisher.Mono;

class ServiceTest {

  private final Service service =
      new Service(V3Lock.getDescriptor(), "Lock", "/v3/lock/")
          .unary("Lock", (call, request) -> Mono.empty(), "lock");

  @Test
  void derivesAMethodFromItsDescriptor() {
    Method<?, ?> lock = service.unary("Unlock", (call, request) -> Mono.empty()).methods().get(0);

    assertThat(lock.name()).isEqualTo("v3lockpb.Lock/Lock");
    assertThat(lock.paths()).containsExactly("/v3/lock/lock");
    assertThat(lock.request()).isSameAs(LockRequest.getDefaultInstance());
    assertThat(lock.streams()).isFalse();
  }

  @Test
  void rejectsAMethodWithoutAHandler() {
    assertThatIllegalStateException().isThrownBy(service::methods).withMessageContaining("Unlock");
  }

  @Test
  void rejectsABindingThatDoesNotMatchTheDescriptor() {
    assertThatIllegalArgumentException()
        .isThrownBy(() -> service.unary("Steal", (call, request) -> Mono.empty()));
    assertThatIllegalArgumentException()
        .isThrownBy(() -> service.unary("Lock", (call, request) -> Mono.empty()));
    assertThatIllegalArgumentException()
        .isThrownBy(() -> service.serverStreaming("Unlock", (call, request) -> Flux.empty()));
  }
}
