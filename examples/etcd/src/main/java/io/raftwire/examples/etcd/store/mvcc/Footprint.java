// Copyright 2026 The Raftwire Authors
// SPDX-License-Identifier: Apache-2.0
package io.raftwire.examples.etcd.store.mvcc;

import io.raftwire.examples.etcd.mvccpb.Event;
import io.raftwire.examples.etcd.mvccpb.KeyValue;

/**
 * Estimates the heap that decoded records occupy: many times their encoded size, if they are small.
 */
public final class Footprint {

  /** The maximum size in bytes of one response, and of the concurrent responses of one kind. */
  public static final long MAX_RESPONSE_BYTES = Runtime.getRuntime().maxMemory() / 8;

  /** The bytes that a small message occupies, with its byte strings or nested messages. */
  public static final int MESSAGE_BYTES = 160;

  private Footprint() {}

  /** Returns the approximate size in bytes. */
  public static long of(KeyValue keyValue) {
    return (long) MESSAGE_BYTES + keyValue.getKey().size() + keyValue.getValue().size();
  }

  static long of(Event event) {
    return of(event.getKv()) + (event.hasPrevKv() ? of(event.getPrevKv()) : 0);
  }
}
