// Copyright 2026 The Raftwire Authors
// SPDX-License-Identifier: Apache-2.0
package io.raftwire.examples.etcd.store.mvcc;

import com.google.protobuf.ByteString;

/** Notified when the store attaches keys to leases or detaches them. */
public interface KeyLeases {

  /** Called when a key is put with a lease. */
  void attach(long lease, ByteString key);

  /** Called when a leased key is deleted, or overwritten without that lease. */
  void detach(long lease, ByteString key);
}
