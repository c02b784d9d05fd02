// Copyright 2026 The Raftwire Authors
// SPDX-License-Identifier: Apache-2.0
package io.raftwire.examples.etcd.api;

import io.raftwire.examples.etcd.protocol.EtcdError;
import io.raftwire.examples.etcd.protocol.EtcdException;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.LongConsumer;

/**
 * Accounts for the memory that reads hold until their responses are sent. A read that exceeds the
 * limit is rejected, so that the process does not run out of memory.
 */
public final class ReadMemory {

  private final long maxBytes;
  private final AtomicLong usedBytes = new AtomicLong();

  /**
   * Creates the memory budget for one API instance.
   *
   * @param maxBytes the limit in bytes for all concurrent reads together
   */
  public ReadMemory(long maxBytes) {
    this.maxBytes = maxBytes;
  }

  /** Begins a read. The caller closes it once the response has been sent. */
  public Read begin() {
    return new Read();
  }

  /** One read. If the client cancels, it is closed while still in progress. */
  public final class Read implements LongConsumer, AutoCloseable {

    private long bytes;
    private boolean closed;

    /**
     * Accounts for additional bytes that were read.
     *
     * @throws EtcdException if the limit is exceeded, or the read was cancelled
     */
    @Override
    public synchronized void accept(long more) {
      if (closed) {
        throw new EtcdException(EtcdError.CANCELED);
      }
      bytes += more;
      if (usedBytes.addAndGet(more) > maxBytes) {
        throw new EtcdException(EtcdError.REQUEST_TOO_MANY_REQUESTS);
      }
    }

    /** Returns whether the bytes so far would be within the limit without the other reads. */
    public synchronized boolean fitsAlone() {
      return bytes <= maxBytes;
    }

    @Override
    public synchronized void close() {
      usedBytes.addAndGet(closed ? 0 : -bytes);
      closed = true;
    }
  }
}
