// Copyright 2026 The Raftwire Authors
// SPDX-License-Identifier: Apache-2.0
package io.raftwire.examples.etcd.store.mvcc;

import com.google.protobuf.ByteString;
import io.raftwire.examples.etcd.mvccpb.KeyValue;
import org.jspecify.annotations.Nullable;

/**
 * A write transaction. All its changes share one main revision, and it reads its own writes.
 * Closing it makes the changes visible to readers and notifies watches.
 */
public interface KvWrite extends KvRead, AutoCloseable {

  /** Returns the current state of a key, or null if it is absent. */
  @Nullable KeyValue get(ByteString key);

  /**
   * Puts a key.
   *
   * @param lease the lease to attach the key to; 0 for none
   * @return the transaction's main revision
   */
  long put(ByteString key, ByteString value, long lease);

  /**
   * Deletes the keys of a range; see {@link KvRead#range} for its end.
   *
   * @return the number of deleted keys
   */
  long deleteRange(ByteString key, ByteString end);

  @Override
  void close();
}
