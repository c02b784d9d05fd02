// Copyright 2026 The Raftwire Authors
// SPDX-License-Identifier: Apache-2.0
package io.raftwire.examples.etcd.store.apply;

import io.raftwire.examples.etcd.etcdserverpb.InternalRaftRequest;
import io.raftwire.examples.etcd.store.mvcc.KvRecorder;

/** Receives the measurements of an {@link EtcdStore}. Called on any thread; must not block. */
public interface StoreRecorder extends KvRecorder {

  /** Records nothing. */
  StoreRecorder NONE = new StoreRecorder() {};

  /** Records the duration of applying a request, in nanoseconds. */
  default void applied(InternalRaftRequest request, boolean success, long nanos) {}

  /** Records the duration of hashing the whole backend, in nanoseconds. */
  default void hashedBackend(long nanos) {}
}
