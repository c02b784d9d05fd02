// Copyright 2026 The Raftwire Authors
// SPDX-License-Identifier: Apache-2.0
package io.raftwire.examples.etcd.api.auth;

import io.raftwire.examples.etcd.protocol.EtcdError;
import io.raftwire.examples.etcd.protocol.EtcdException;
import java.net.InetSocketAddress;
import java.net.SocketAddress;
import java.util.ArrayDeque;
import java.util.LinkedHashMap;
import java.util.Map;
import java.util.Queue;
import java.util.concurrent.Callable;
import java.util.concurrent.Executor;
import org.jspecify.annotations.Nullable;
import reactor.core.publisher.Mono;
import reactor.core.publisher.MonoSink;

/**
 * Runs slow tasks round-robin over the clients' hosts, and over the connections of each host, so
 * that a client with many tasks delays mostly itself. Thread-safe.
 */
final class FairQueue {

  private static final Object IN_PROCESS = new Object();

  private final Executor executor;
  private final int concurrency;
  private final int maxPerConnection;

  /** The waiting tasks by host and connection, in the order of their turns. Nothing is empty. */
  private final Map<Object, Map<Object, Queue<MonoSink<Void>>>> hosts = new LinkedHashMap<>();

  private int running;

  FairQueue(Executor executor, int concurrency, int maxPerConnection) {
    this.executor = executor;
    this.concurrency = concurrency;
    this.maxPerConnection = maxPerConnection;
  }

  /**
   * Runs a task on the executor, unless it is cancelled before its turn. Fails with "too many
   * requests" if the connection already has the maximum of waiting tasks.
   *
   * @param client the remote address of the connection; null for a caller in this process
   */
  <T> Mono<T> run(@Nullable SocketAddress client, Callable<T> task) {
    Object connection = client == null ? IN_PROCESS : client;
    Object host = client instanceof InetSocketAddress inet ? inet.getAddress() : connection;
    return Mono.<Void>create(
            turn -> {
              boolean idle = add(host, connection, turn);
              turn.onCancel(() -> remove(host, connection, turn));
              if (idle) {
                executor.execute(this::runNext);
              }
            })
        .then(Mono.fromCallable(task));
  }

  /** Returns whether the caller must start another worker. */
  private synchronized boolean add(Object host, Object connection, MonoSink<Void> turn) {
    Queue<MonoSink<Void>> waiting =
        hosts
            .computeIfAbsent(host, key -> new LinkedHashMap<>())
            .computeIfAbsent(connection, key -> new ArrayDeque<>());
    if (waiting.size() >= maxPerConnection) {
      throw new EtcdException(EtcdError.REQUEST_TOO_MANY_REQUESTS);
    }
    waiting.add(turn);
    if (running == concurrency) {
      return false;
    }
    running++;
    return true;
  }

  private synchronized void remove(Object host, Object connection, MonoSink<Void> turn) {
    Map<Object, Queue<MonoSink<Void>>> connections = hosts.get(host);
    if (connections == null) {
      return;
    }
    Queue<MonoSink<Void>> waiting = connections.get(connection);
    if (waiting != null && waiting.remove(turn) && waiting.isEmpty()) {
      connections.remove(connection);
    }
    if (connections.isEmpty()) {
      hosts.remove(host);
    }
  }

  /** Runs one task and then yields, since the executor has other users. */
  private void runNext() {
    MonoSink<Void> turn = poll();
    if (turn != null) {
      try {
        turn.success(); // Runs the task on this thread.
      } finally {
        executor.execute(this::runNext);
      }
    }
  }

  /** Takes the next task and moves its host and connection to the back, or stops the worker. */
  private synchronized @Nullable MonoSink<Void> poll() {
    if (hosts.isEmpty()) {
      running--;
      return null;
    }
    var host = removeFirst(hosts);
    var connection = removeFirst(host.getValue());
    MonoSink<Void> turn = connection.getValue().remove();
    if (!connection.getValue().isEmpty()) {
      host.getValue().put(connection.getKey(), connection.getValue());
    }
    if (!host.getValue().isEmpty()) {
      hosts.put(host.getKey(), host.getValue());
    }
    return turn;
  }

  private static <V> Map.Entry<Object, V> removeFirst(Map<Object, V> map) {
    Map.Entry<Object, V> first = Map.Entry.copyOf(map.entrySet().iterator().next());
    map.remove(first.getKey());
    return first;
  }
}
