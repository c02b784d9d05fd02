// Copyright 2026 The Raftwire Authors
// SPDX-License-Identifier: Apache-2.0
package io.raftwire.examples.etcd.rpc;

import io.netty.buffer.ByteBuf;
import io.netty.buffer.UnpooledByteBufAllocator;
import io.netty.buffer.UnpooledHeapByteBuf;
import org.jspecify.annotations.Nullable;

/**
 * A chunk of a request body that counts against its call's account until it is released. Flow
 * control does not bound what Netty and Reactor Netty queue for a call without demand: a chunk of
 * one byte costs several objects, and pins the whole buffer that it was read into.
 */
public final class QueuedChunk extends UnpooledHeapByteBuf {

  /** Estimated memory use of the objects around a chunk. */
  private static final int OVERHEAD = 192;

  private final ClientMemory.Account account;
  private final int cost;

  private QueuedChunk(ClientMemory.Account account, int length) {
    super(UnpooledByteBufAllocator.DEFAULT, length, length);
    this.account = account;
    this.cost = length + OVERHEAD;
  }

  /**
   * Copies a chunk and releases the original.
   *
   * @return null if the call has been evicted
   */
  public static @Nullable ByteBuf of(ByteBuf chunk, ClientMemory.Account account) {
    try {
      int length = chunk.readableBytes();
      return account.addReceived(length + OVERHEAD)
          ? new QueuedChunk(account, length).writeBytes(chunk)
          : null;
    } finally {
      chunk.release();
    }
  }

  @Override
  protected void deallocate() {
    account.addBuffered(-cost);
    super.deallocate();
  }
}
