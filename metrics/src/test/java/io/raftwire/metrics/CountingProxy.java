// Copyright 2026 The Raftwire Authors
// SPDX-License-Identifier: Apache-2.0
package io.raftwire.metrics;

import io.raftwire.PeerUrl;
import java.io.Closeable;
import java.io.IOException;
import java.io.InputStream;
import java.net.InetAddress;
import java.net.ServerSocket;
import java.net.Socket;
import java.util.List;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.atomic.AtomicLong;

/** A TCP proxy that counts the bytes of each direction. */
final class CountingProxy implements Closeable {

  final AtomicLong toServer = new AtomicLong();
  final AtomicLong toClient = new AtomicLong();

  private final ServerSocket listener = new ServerSocket(0, 50, InetAddress.getLoopbackAddress());
  private final List<Socket> sockets = new CopyOnWriteArrayList<>();

  /** Listens on a free port. Connections wait in the backlog until {@link #forwardTo} is called. */
  CountingProxy() throws IOException {}

  String url() {
    return "http://127.0.0.1:" + listener.getLocalPort();
  }

  void forwardTo(String url) {
    int port = PeerUrl.parse(url).port();
    spawn(
        () -> {
          while (!listener.isClosed()) {
            Socket client = listener.accept();
            sockets.add(client);
            Socket server = new Socket(listener.getInetAddress(), port);
            sockets.add(server);
            spawn(() -> copy(client, server, toServer));
            spawn(() -> copy(server, client, toClient));
          }
        });
  }

  private static void copy(Socket from, Socket to, AtomicLong count) throws IOException {
    byte[] buffer = new byte[1 << 16];
    InputStream in = from.getInputStream();
    for (int read = in.read(buffer); read >= 0; read = in.read(buffer)) {
      count.addAndGet(read);
      to.getOutputStream().write(buffer, 0, read);
    }
    to.shutdownOutput();
  }

  @Override
  public void close() throws IOException {
    listener.close();
    for (Socket socket : sockets) {
      socket.close();
    }
  }

  private interface Task {
    void run() throws IOException;
  }

  private static void spawn(Task task) {
    Thread thread =
        new Thread(
            () -> {
              try {
                task.run();
              } catch (IOException e) {
                // The proxy or one side of the connection has closed.
              }
            },
            "counting-proxy");
    thread.setDaemon(true);
    thread.start();
  }
}
