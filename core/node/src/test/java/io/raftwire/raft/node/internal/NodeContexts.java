// Copyright 2026 The Raftwire Authors
// SPDX-License-Identifier: Apache-2.0
package io.raftwire.raft.node.internal;

import io.raftwire.MemberId;
import io.raftwire.TransportFactory;
import io.raftwire.raft.client.Codec;
import io.raftwire.raft.node.RaftNode;
import io.raftwire.raft.node.StateMachine;
import io.raftwire.raft.node.internal.lifecycle.AbstractReplica;
import io.raftwire.raft.node.internal.runtime.NodeContext;
import io.raftwire.raft.node.spi.Environment;
import java.lang.reflect.Proxy;
import java.nio.file.Path;
import java.util.Random;
import java.util.function.LongSupplier;
import java.util.random.RandomGenerator;
import reactor.core.scheduler.Scheduler;
import reactor.core.scheduler.Schedulers;

/** Contexts for the tests of a node's single-threaded parts. */
public final class NodeContexts {

  private NodeContexts() {}

  /** Returns the context of member 1, with the default settings and a clock in nanoseconds. */
  public static NodeContext withClock(LongSupplier clock) {
    Random random = new Random(1);
    Environment environment =
        new Environment() {
          @Override
          public Scheduler scheduler(Pool pool) {
            return Schedulers.immediate();
          }

          @Override
          public long nanoTime() {
            return clock.getAsLong();
          }

          @Override
          public long currentTimeMillis() {
            return System.currentTimeMillis();
          }

          @Override
          public RandomGenerator random() {
            return random;
          }
        };
    @SuppressWarnings("unchecked") // It is never called.
    StateMachine<Long, Long> machine = unused(StateMachine.class);
    RaftNode<?, ?, ?> node =
        RaftNode.builder(MemberId.of(1), machine, Codec.LONG, Codec.LONG)
            .directory(Path.of("unused"))
            .url("http://a:1")
            .initialMembers("http://a:1")
            .transport(unused(TransportFactory.class))
            .environment(environment)
            .build();
    return ((AbstractReplica<?, ?, ?>) node).node;
  }

  /** Returns an instance of an interface that fails each call. */
  public static <T> T unused(Class<T> type) {
    return type.cast(
        Proxy.newProxyInstance(
            type.getClassLoader(),
            new Class<?>[] {type},
            (proxy, method, arguments) -> {
              throw new AssertionError("unexpected call of " + method);
            }));
  }
}
