// Copyright 2026 The Raftwire Authors
// SPDX-License-Identifier: Apache-2.0
package io.raftwire.examples.etcd.rpc;

import com.sun.management.UnixOperatingSystemMXBean;
import io.raftwire.examples.etcd.protocol.EtcdError;
import io.raftwire.examples.etcd.protocol.EtcdException;
import io.raftwire.internal.LogLimiter;
import java.lang.management.ManagementFactory;
import java.time.Duration;
import java.util.Comparator;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import java.util.concurrent.TimeUnit;
import java.util.function.BooleanSupplier;
import java.util.function.LongSupplier;
import java.util.function.Predicate;
import java.util.function.ToLongFunction;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Bounds the memory that the clients of one server hold. When a budget is exhausted, the largest or
 * longest-stalled consumers are evicted, so that no client can lock out the others. Thread-safe.
 *
 * <p>There are two budgets, so that a flood of data does not evict idle watches: one for the
 * overhead of open connections and calls, and one for buffered requests and unwritten responses.
 */
public final class ClientMemory {

  private static final Logger log = LoggerFactory.getLogger(ClientMemory.class);

  /** Estimated overhead of a connection: less when idle, more with TLS. */
  static final int CONNECTION_BYTES = 24 << 10;

  /** Estimated overhead of a call, without its headers. */
  static final int CALL_BYTES = 7 << 10;

  /** Less data than this is part of the overhead. */
  static final int MIN_DATA_BYTES = 2 << 10;

  /** A smaller request is rejected only at twice the data budget. */
  public static final int SMALL_BYTES = 32 << 10;

  /** File descriptors reserved for internal use, as in etcd. */
  private static final long RESERVED_FILES = 150;

  /** For this long, a connection or call is a newcomer, if the connection has few calls. */
  private static final long NEW_NANOS = TimeUnit.SECONDS.toNanos(1);

  private static final int FEW_CALLS = 8;

  /** For this long, a complete request is not evicted: the server is working on it. */
  private static final long PROCESSING_NANOS = TimeUnit.SECONDS.toNanos(10);

  /** For this long, data is in transit rather than stalled: it yields only at twice the budget. */
  private static final long TRANSIT_NANOS = TimeUnit.SECONDS.toNanos(2);

  private final long maxOverheadBytes;
  private final long maxDataBytes;
  private final LogLimiter logLimiter;
  private final long maxConnections;
  private final LongSupplier nanoTime;
  private final Set<Account> accounts = new HashSet<>();
  private final Set<Account> withData = new HashSet<>();
  private long overheadBytes;
  private long dataBytes;
  private long connections;

  /** Held by calls that were closed or evicted, until their event loops have cleaned up. */
  private long closingBytes;

  /**
   * Creates the budgets.
   *
   * @param heapBytes the heap size: 3/8 of it are for overhead, 1/8 for data, 1/8 for closing calls
   */
  public ClientMemory(long heapBytes, long maxConnections, LongSupplier nanoTime) {
    this.maxOverheadBytes = heapBytes / 8 * 3;
    this.maxDataBytes = heapBytes / 8;
    this.maxConnections = maxConnections;
    this.nanoTime = nanoTime;
    this.logLimiter = new LogLimiter(1, Duration.ofMinutes(1), nanoTime);
  }

  /** Derives the limits from this process's maximum heap size and file descriptor limit. */
  public static ClientMemory ofThisProcess() {
    long files =
        ManagementFactory.getOperatingSystemMXBean() instanceof UnixOperatingSystemMXBean system
            ? system.getMaxFileDescriptorCount()
            : -1;
    return new ClientMemory(
        Runtime.getRuntime().maxMemory(),
        files < 0 ? Long.MAX_VALUE : Math.max(1, files - RESERVED_FILES),
        System::nanoTime);
  }

  /** Returns the number of calls with typical headers that fit the budget. */
  public long maxCalls() {
    return Math.min(Integer.MAX_VALUE, maxOverheadBytes / (CALL_BYTES + (2 << 10)));
  }

  /** Returns whether calls are being closed faster than the event loops clean up after them. */
  public synchronized boolean isCongested() {
    return closingBytes > maxDataBytes;
  }

  /**
   * Opens the account of a new connection.
   *
   * @param evict closes the connection; called on any thread with a lock held, so it only schedules
   */
  public synchronized Account connection(Runnable evict) {
    connections++;
    return open(new Account(null, CONNECTION_BYTES, evict));
  }

  private Account open(Account account) {
    accounts.add(account);
    overheadBytes += account.overhead;
    // Evicts a little more than necessary, so that the accounts are not sorted for each newcomer.
    if (connections > maxConnections) {
      evict(
          accounts.stream().filter(other -> other.connection == other && other != account),
          overheadWeight(),
          () -> connections > maxConnections - maxConnections / 32);
    }
    if (overheadBytes > maxOverheadBytes) {
      evict(
          accounts.stream().filter(other -> other != account && other != account.connection),
          overheadWeight(),
          () -> overheadBytes > maxOverheadBytes - maxOverheadBytes / 32);
    }
    return account;
  }

  /**
   * Weighs an account by the size of the consumer that it belongs to. All calls that wait for their
   * request are one consumer, and so are all connections without a served call: spreading them
   * gains nothing. A served call belongs to its connection. Newcomers are spared unless they are a
   * flood.
   */
  private ToLongFunction<Account> overheadWeight() {
    long now = nanoTime.getAsLong();
    for (Account account : accounts) {
      if (account.connection != account && account.isServed()) {
        account.connection.servedAt = now;
      }
    }
    long idle = overhead(account -> account.connection == account && account.isWaiting(now));
    long waiting = overhead(account -> account.connection != account && account.isWaiting(now));
    long newcomers = overhead(account -> account.isNew(now));
    return account -> {
      if (account.isNew(now)) {
        return Math.max(0, newcomers - maxOverheadBytes / 8);
      }
      if (account.isWaiting(now)) {
        return account.connection == account ? idle : waiting;
      }
      return account.connection == account ? 1 : account.connection.callBytes;
    };
  }

  private long overhead(Predicate<Account> group) {
    return accounts.stream().filter(group).mapToLong(account -> account.overhead).sum();
  }

  /** Evicts while that is needed: by weight, then by the calls on the connection, then by age. */
  private void evict(
      Stream<Account> candidates, ToLongFunction<Account> weight, BooleanSupplier needed) {
    record Weighed(Account account, long weight) {}
    long now = nanoTime.getAsLong();
    List<Weighed> order =
        candidates
            .map(account -> new Weighed(account, weight.applyAsLong(account)))
            .sorted(
                Comparator.comparingLong(Weighed::weight)
                    .thenComparingInt(each -> each.account().connection.calls)
                    .thenComparingLong(each -> now - each.account().usedAt)
                    .reversed())
            .toList();
    if (!order.isEmpty() && logLimiter.tryAcquire()) {
      log.warn(
          "clients exceed the limits ({} connections, {} calls, {} bytes buffered):"
              + " evicting the largest and the stalled",
          connections,
          accounts.size() - connections,
          dataBytes);
    }
    for (int i = 0; i < order.size() && needed.getAsBoolean(); i++) {
      Account account = order.get(i).account();
      account.close();
      account.evict.run();
    }
  }

  /** The memory held by one connection or call. */
  public final class Account {

    private final Account connection;
    private final int overhead;
    private final Runnable evict;
    private final long openedAt = nanoTime.getAsLong();

    /** When this was opened, or for a connection, its latest call. */
    private long usedAt = openedAt;

    private volatile boolean requestComplete;
    private volatile boolean responding;
    private boolean closed;
    private long closing;
    private long dataSince;
    private volatile long requestBytes;
    private long bufferedBytes;

    /** The part of the buffered bytes that is on its way to the event loop. */
    private volatile long reservedBytes;

    // Of a connection: the number and overhead of its calls.
    private int calls;
    private long callBytes;

    /** Of a connection: the last time that weighing found a served call on it. */
    private long servedAt = openedAt - 1;

    private Account(@Nullable Account connection, int overhead, Runnable evict) {
      this.connection = connection == null ? this : connection;
      this.overhead = overhead;
      this.evict = evict;
    }

    /**
     * Opens the account of a new call on this connection.
     *
     * @param evictCall terminates the call; see {@link ClientMemory#connection}
     */
    public Account call(int headerBytes, Runnable evictCall) {
      Account call = new Account(this, CALL_BYTES + headerBytes, evictCall);
      synchronized (ClientMemory.this) {
        calls++;
        callBytes += call.overhead;
        usedAt = call.openedAt;
        return open(call);
      }
    }

    private boolean isServed() {
      return requestComplete || responding;
    }

    private boolean isNew(long now) {
      return now - openedAt < NEW_NANOS && connection.calls <= FEW_CALLS;
    }

    private boolean isWaiting(long now) {
      return connection == this ? servedAt != now : !isServed();
    }

    /** Records that the client has sent its entire request. */
    void requestComplete() {
      requestComplete = true;
    }

    /** Records that the server is writing a response, which takes the place of a reservation. */
    void responding() {
      responding = true;
      if (reservedBytes != 0) {
        synchronized (ClientMemory.this) {
          addBuffered(-reservedBytes);
          reservedBytes = 0;
        }
      }
    }

    /** See {@link Call#reserve}. */
    public void reserve(long bytes) {
      if (bytes < SMALL_BYTES) {
        return;
      }
      synchronized (ClientMemory.this) {
        if (evictData() > maxDataBytes) {
          throw new EtcdException(EtcdError.REQUEST_TOO_MANY_REQUESTS);
        }
        reservedBytes += bytes;
        addBuffered(bytes);
      }
    }

    /**
     * Sets the number of request bytes that the call currently holds.
     *
     * @throws EtcdException if the request grew and evicting others does not free enough memory
     */
    public void hold(long bytes) {
      long counted = bytes < MIN_DATA_BYTES ? 0 : bytes;
      if (counted == requestBytes) {
        return;
      }
      synchronized (ClientMemory.this) {
        long more = counted - requestBytes;
        if (!closed) {
          addData(more);
          requestBytes = counted;
        }
        if (more > 0 && (closed || !fits(counted))) {
          throw new EtcdException(EtcdError.REQUEST_TOO_MANY_REQUESTS);
        }
      }
    }

    private boolean fits(long bytes) {
      long limit = bytes < SMALL_BYTES ? 2 * maxDataBytes : maxDataBytes;
      if (bytes > limit || closingBytes > 2 * limit) {
        return false;
      }
      return evictData() <= limit;
    }

    /**
     * Adds a chunk of the request. Evicts this call instead if it has a backlog and earlier
     * evictions have not yet taken effect.
     *
     * @return false if this account has been closed or evicted
     */
    public boolean addReceived(long bytes) {
      synchronized (ClientMemory.this) {
        if (!closed && bufferedBytes >= SMALL_BYTES && closingBytes > 2 * maxDataBytes) {
          close();
          evict.run();
        }
        addBuffered(bytes);
        return !closed;
      }
    }

    /**
     * Adds bytes that wait to be read by the client or by the call, or subtracts them afterwards.
     * They are already in memory, so it is others that are evicted.
     */
    public void addBuffered(long bytes) {
      synchronized (ClientMemory.this) {
        if (!closed) {
          addData(bytes);
          bufferedBytes += bytes;
          if (bytes > 0) {
            evictData();
          } else if (requestBytes == 0) {
            // Progress. A trickle of chunks does not renew an incomplete request.
            dataSince = nanoTime.getAsLong();
          }
        }
      }
    }

    private long data() {
      return requestBytes + bufferedBytes;
    }

    private void addData(long bytes) {
      if (data() + bytes == 0) {
        withData.remove(this);
      } else if (withData.add(this)) {
        dataSince = nanoTime.getAsLong();
      }
      dataBytes += bytes;
    }

    /**
     * Evicts others by the product of how much data they hold and for how long, and returns the
     * bytes that then count against the budget. The largest buffer does not, so that a response of
     * any size can be sent.
     */
    private long evictData() {
      if (dataBytes <= maxDataBytes) {
        return dataBytes;
      }
      long exempt = withData.stream().mapToLong(other -> other.bufferedBytes).max().orElse(0);
      evictData(maxDataBytes + exempt, TRANSIT_NANOS);
      evictData(2 * maxDataBytes + exempt, 0);
      return dataBytes - exempt;
    }

    private void evictData(long limit, long minAgeNanos) {
      if (dataBytes > limit) {
        long now = nanoTime.getAsLong();
        evict(
            withData.stream()
                .filter(other -> other != this && !other.isProcessing(now))
                .filter(other -> now - other.dataSince >= minAgeNanos),
            other -> other.data() * TimeUnit.NANOSECONDS.toMillis(now - other.dataSince),
            () -> dataBytes > limit - maxDataBytes / 32);
      }
    }

    private boolean isProcessing(long now) {
      return requestComplete && !responding && now - dataSince < PROCESSING_NANOS;
    }

    /** Frees the budgets. The memory counts as closing until {@link #release}. Idempotent. */
    public void close() {
      synchronized (ClientMemory.this) {
        if (closed) {
          return;
        }
        closed = true;
        // One large response is not congestion.
        closing = Math.min(overhead + data(), maxDataBytes / 2);
        closingBytes += closing;
        addData(-data());
        accounts.remove(this);
        overheadBytes -= overhead;
        if (connection == this) {
          connections--;
        } else {
          connection.calls--;
          connection.callBytes -= overhead;
        }
      }
    }

    /** Closes the account and records that its memory is unreachable. Idempotent. */
    public void release() {
      synchronized (ClientMemory.this) {
        close();
        closingBytes -= closing;
        closing = 0;
      }
    }
  }
}
