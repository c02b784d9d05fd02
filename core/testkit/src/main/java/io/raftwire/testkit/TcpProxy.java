// Copyright 2026 The Raftwire Authors
// SPDX-License-Identifier: Apache-2.0
package io.raftwire.testkit;

import static java.nio.charset.StandardCharsets.ISO_8859_1;

import java.io.Closeable;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.ServerSocket;
import java.net.Socket;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Queue;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.concurrent.atomic.AtomicLong;
import java.util.concurrent.locks.LockSupport;
import java.util.function.BiPredicate;
import java.util.function.Predicate;

/**
 * A TCP proxy on 127.0.0.1 that counts bytes, and can delay, hold, swallow or close connections. A
 * test selects connections by their <i>head</i>, which is that of their first HTTP request.
 */
public final class TcpProxy implements Closeable {

  /** The way that bytes take. */
  public enum Direction {
    TO_SERVER,
    TO_CLIENT
  }

  private static final InetAddress LOOPBACK = InetAddress.getLoopbackAddress();
  private static final int BUFFER_BYTES = 64 << 10;
  private static final int MAX_HEAD_BYTES = 4 << 10;

  private final ServerSocket listener;
  // This includes the closed connections, whose bytes still count.
  private final Queue<Connection> connections = new ConcurrentLinkedQueue<>();
  private final AtomicInteger broken = new AtomicInteger();
  private volatile BiPredicate<String, Long> breaks = (head, carried) -> false;
  private volatile Predicate<String> brokenRequests = start -> false;
  private volatile boolean swallowing;
  private volatile boolean refusing;
  private volatile long delayNanos;
  private volatile int pieceBytes = BUFFER_BYTES;

  // These are guarded by this.
  private final List<BiPredicate<String, Direction>> holds = new ArrayList<>();
  private int target;

  /** Listens on a free port. Connections wait until there is a {@link #target}. */
  public TcpProxy() {
    this(0);
  }

  /** Listens on a free port, and forwards to another one. */
  public TcpProxy(int targetPort) {
    target = targetPort;
    try {
      listener = new ServerSocket(0, 128, LOOPBACK);
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
    spawn(this::accept);
  }

  public String url() {
    return "http://127.0.0.1:" + listener.getLocalPort();
  }

  /** Forwards new connections to a port. */
  public synchronized void target(int port) {
    target = port;
    notifyAll();
  }

  // ---- counts

  /** Returns the number of connections so far. */
  public int accepted() {
    return connections.size();
  }

  /**
   * Returns the number of connections that {@link #breakAfter} and {@link #breakRequests} have
   * closed.
   */
  public int broken() {
    return broken.get();
  }

  /** Returns the bytes so far, in both directions. */
  public long forwarded() {
    return toServer() + toClient();
  }

  public long toServer() {
    return toServer(head -> true);
  }

  /** Returns the bytes that the clients of some connections have sent so far. */
  public long toServer(Predicate<String> heads) {
    return connections.stream()
        .filter(connection -> heads.test(connection.head))
        .mapToLong(connection -> connection.toServer.get())
        .sum();
  }

  public long toClient() {
    return connections.stream().mapToLong(connection -> connection.toClient.get()).sum();
  }

  // ---- faults

  /** Closes all connections; new ones may come. */
  public void closeConnections() {
    connections.forEach(Connection::close);
  }

  /** Closes each of some connections when its client sends more after a number of bytes. */
  public void breakAfter(long bytes, Predicate<String> heads) {
    breaks = (head, carried) -> carried >= bytes && heads.test(head);
  }

  /** Closes a connection when any of its requests starts with a text, until {@link #flow}. */
  public void breakRequests(String text) {
    brokenRequests = start -> start.startsWith(text);
  }

  /** Holds each read back for a time. */
  public void delay(Duration delay) {
    delayNanos = delay.toNanos();
  }

  /** Forwards a number of bytes at a time, and holds each such piece back. */
  public void trickle(int bytes, Duration delay) {
    pieceBytes = bytes;
    delay(delay);
  }

  /**
   * Makes some traffic wait until {@link #flow}, given its connection's head and its direction. As
   * in a real partition, no connection is closed: bytes, closes and new connections arrive late.
   */
  public synchronized void hold(BiPredicate<String, Direction> traffic) {
    holds.add(traffic);
  }

  /** Holds all traffic. */
  public void stall() {
    hold((head, direction) -> true);
  }

  /** Makes the open connections whose request line has a text pass nothing, not even a close. */
  public void swallow(String text) {
    for (Connection connection : connections) {
      if (connection.head.split("\r\n", 2)[0].contains(text)) {
        connection.swallowed = true;
      }
    }
  }

  /** Swallows the open connections, and those that are accepted until {@link #flow}. */
  public void swallowAll() {
    swallowing = true;
    swallow("");
  }

  /** Closes new connections at once, until {@link #flow}. */
  public void refuse() {
    refusing = true;
  }

  /** Releases what is held, and forwards new connections again. */
  public synchronized void flow() {
    swallowing = false;
    refusing = false;
    brokenRequests = start -> false;
    holds.clear();
    notifyAll();
  }

  @Override
  public void close() {
    closeQuietly(listener);
    closeConnections();
  }

  private void accept() throws IOException {
    while (true) {
      Socket client = listener.accept();
      if (refusing) {
        closeQuietly(client);
        continue;
      }
      Connection connection = new Connection(client);
      connections.add(connection);
      if (swallowing) {
        connection.swallowed = true;
      }
      if (listener.isClosed()) {
        connection.close();
      }
      spawn(() -> connection.pump(Direction.TO_SERVER));
    }
  }

  private synchronized boolean isHolding() {
    return !holds.isEmpty();
  }

  private final class Connection {
    final AtomicLong toServer = new AtomicLong();
    final AtomicLong toClient = new AtomicLong();
    volatile String head = "";
    volatile boolean swallowed;

    private final Socket client;
    private final Socket server = new Socket();

    Connection(Socket client) {
      this.client = client;
    }

    void pump(Direction direction) throws InterruptedException {
      Socket from = direction == Direction.TO_SERVER ? client : server;
      try {
        // Only the head can tell whether a new connection is held.
        if (!isHolding()) {
          connect();
        }
        byte[] buffer = new byte[BUFFER_BYTES];
        for (int read; (read = from.getInputStream().read(buffer)) >= 0; ) {
          if (!swallowed) {
            forward(direction, buffer, read);
          }
        }
      } catch (IOException e) {
        // One side is gone, and the other follows.
      }
      if (swallowed) {
        closeQuietly(from);
      } else {
        awaitFlow(direction);
        close();
      }
    }

    private void forward(Direction direction, byte[] buffer, int length)
        throws IOException, InterruptedException {
      boolean request = direction == Direction.TO_SERVER;
      if (request) {
        // A request starts with a read, because the clients do not pipeline requests.
        String start = new String(buffer, 0, Math.min(length, MAX_HEAD_BYTES), ISO_8859_1);
        noteHead(start);
        if (breaks.test(head, toServer.get()) || brokenRequests.test(start)) {
          broken.incrementAndGet();
          throw new IOException("the test breaks the connection");
        }
      }
      LockSupport.parkNanos(delayNanos);
      awaitFlow(direction);
      connect();
      // The bytes are counted first, so that a test that has seen their effect also sees them.
      (request ? toServer : toClient).addAndGet(length);
      for (int at = 0, piece = pieceBytes; at < length; at += piece) {
        LockSupport.parkNanos(at == 0 ? 0 : delayNanos);
        (request ? server : client)
            .getOutputStream()
            .write(buffer, at, Math.min(piece, length - at));
      }
    }

    private void noteHead(String read) {
      if (head.length() < MAX_HEAD_BYTES && !head.endsWith("\r\n\r\n")) {
        String text = head + read;
        int end = text.indexOf("\r\n\r\n");
        head = end < 0 ? text : text.substring(0, end + 4);
      }
    }

    private void connect() throws IOException, InterruptedException {
      if (!server.isConnected()) {
        server.connect(new InetSocketAddress(LOOPBACK, awaitTarget()));
        server.setTcpNoDelay(true);
        client.setTcpNoDelay(true);
        spawn(() -> pump(Direction.TO_CLIENT));
      }
    }

    private int awaitTarget() throws InterruptedException {
      synchronized (TcpProxy.this) {
        while (target == 0 && !client.isClosed()) {
          TcpProxy.this.wait();
        }
        return target;
      }
    }

    private void awaitFlow(Direction direction) throws InterruptedException {
      synchronized (TcpProxy.this) {
        while (!client.isClosed() && holds.stream().anyMatch(hold -> hold.test(head, direction))) {
          TcpProxy.this.wait();
        }
      }
    }

    void close() {
      closeQuietly(client);
      closeQuietly(server);
      synchronized (TcpProxy.this) {
        TcpProxy.this.notifyAll();
      }
    }
  }

  private interface Task {
    void run() throws IOException, InterruptedException;
  }

  private static void spawn(Task task) {
    Thread thread =
        new Thread(
            () -> {
              try {
                task.run();
              } catch (IOException | InterruptedException e) {
                // The proxy is closed.
              }
            },
            "test-proxy");
    thread.setDaemon(true);
    thread.start();
  }

  private static void closeQuietly(Closeable socket) {
    try {
      socket.close();
    } catch (IOException e) {
      // Treat it as closed.
    }
  }
}
