// Copyright 2026 The Raftwire Authors
// SPDX-License-Identifier: Apache-2.0
package io.raftwire.examples.etcd.store.mvcc;

import com.google.protobuf.ByteString;
import io.raftwire.examples.etcd.mvccpb.KeyValue;
import java.util.HashMap;
import java.util.Map;

/** Tracks each key's lease, and fails on a duplicate or inconsistent notification. */
final class LeasedKeys implements KeyLeases {

  final Map<ByteString, Long> leases = new HashMap<>();

  static Map<ByteString, Long> of(Iterable<KeyValue> keyValues) {
    LeasedKeys keys = new LeasedKeys();
    for (KeyValue keyValue : keyValues) {
      if (keyValue.getLease() != 0) {
        keys.attach(keyValue.getLease(), keyValue.getKey());
      }
    }
    return keys.leases;
  }

  @Override
  public void attach(long lease, ByteString key) {
    if (leases.put(key, lease) != null) {
      throw new AssertionError(key + " has a lease already");
    }
  }

  @Override
  public void detach(long lease, ByteString key) {
    if (!leases.remove(key, lease)) {
      throw new AssertionError(key + " does not have lease " + lease);
    }
  }

  LeasedKeys cleared() {
    leases.clear();
    return this;
  }
}
