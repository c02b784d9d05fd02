// Copyright 2026 The Raftwire Authors
// SPDX-License-Identifier: Apache-2.0
package io.raftwire.http.testkit;

import com.google.protobuf.ByteString;
import io.raftwire.ClusterId;
import java.io.Closeable;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.net.InetAddress;
import java.net.ServerSocket;
import java.net.Socket;
import java.nio.charset.StandardCharsets;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;

/**
 * A fake peer on blocking sockets, with a thread for each connection. A test serves either whole
 * connections with a {@link Script}, or single requests with a {@link Handler}.
 */
public final class RawServer implements Closeable {

  /** Serves a connection after its request head has been read. */
  public interface Script {
    void serve(RawHttp connection, RawHttp.Head request) throws Exception;
  }

  /** Handles a request; runs on the connection's own thread, so it may block. */
  @FunctionalInterface
  public interface Handler {

    /** Handles the request, with or without a response. */
    void handle(Request request, Reply reply) throws Exception;
  }

  /** The first request of a connection. */
  public record Dial(String path, long nanos) {}

  /** The cluster that {@link #accepted} and {@link #refusal} name. */
  public static final ClusterId CLUSTER = ClusterId.parse("8e9e05c52164694d");

  private final ServerSocket listener;
  private final List<Request> requests;
  private final Set<RawHttp> connections = ConcurrentHashMap.newKeySet();
  private final List<Dial> dials = new CopyOnWriteArrayList<>();
  private final List<RawHttp.Head> heads = new CopyOnWriteArrayList<>();
  private final Function<RawHttp.Head, @Nullable Script> scripts;

  /** Chooses a script by a connection's first request. Without one, that request gets a 404. */
  public RawServer(Function<RawHttp.Head, @Nullable Script> scripts) {
    this(scripts, List.of());
  }

  private RawServer(Function<RawHttp.Head, @Nullable Script> scripts, List<Request> requests) {
    this.requests = requests;
    this.scripts = scripts;
    try {
      this.listener = new ServerSocket(0, 128, InetAddress.getLoopbackAddress());
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
    spawn(this::accept);
  }

  /** Serves streams of one kind with a script; every other request gets a 404. */
  public static RawServer streams(String type, Script script) {
    return new RawServer(
        head -> head.path().startsWith("/raft/stream/" + type + "/") ? script : null);
  }

  /** Reads each request of each connection in full, and passes it to a handler. */
  public static RawServer start(Handler handler) {
    List<Request> requests = new CopyOnWriteArrayList<>();
    Script script =
        (connection, first) -> {
          connection.timeout(0);
          for (RawHttp.Head head = first; ; head = connection.head()) {
            Request request = read(connection, head);
            requests.add(request);
            handler.handle(request, new Reply(connection, request));
          }
        };
    return new RawServer(head -> script, requests);
  }

  /** Returns a handler that delegates message POSTs and responds to anything else with 404. */
  public static Handler posts(Handler posts) {
    return (request, reply) -> {
      if (request.path().equals("/raft")) {
        posts.handle(request, reply);
      } else {
        reply.send(404, "", "not here\n");
      }
    };
  }

  public String url() {
    return "http://127.0.0.1:" + listener.getLocalPort();
  }

  public List<Dial> dials(String pathPrefix) {
    return dials.stream().filter(dial -> dial.path().startsWith(pathPrefix)).toList();
  }

  public List<RawHttp.Head> heads() {
    return heads;
  }

  /** Returns the requests to a path that a {@link Handler} has got, in the order of reading. */
  public List<Request> requests(String path) {
    return requests.stream().filter(request -> request.path().equals(path)).toList();
  }

  /** Returns the response head of an accepted stream. */
  public static String accepted() {
    return accepted(CLUSTER);
  }

  /** Returns the response head of a stream that a member of the given cluster has accepted. */
  public static String accepted(ClusterId cluster) {
    return "HTTP/1.1 200 OK\r\nX-Server-Version: 3.7.1\r\nX-Etcd-Cluster-ID: "
        + cluster
        + "\r\nTransfer-Encoding: chunked\r\n\r\n";
  }

  public static String refusal(int status, String text) {
    return "HTTP/1.1 "
        + status
        + " Refused\r\nX-Etcd-Cluster-ID: "
        + CLUSTER
        + "\r\nContent-Type: text/plain; charset=utf-8\r\nContent-Length: "
        + (text.length() + 1)
        + "\r\n\r\n"
        + text
        + "\n";
  }

  /** Closes all connections; new ones may come. */
  public void closeConnections() {
    connections.forEach(RawHttp::close);
  }

  @Override
  public void close() {
    try {
      listener.close();
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
    closeConnections();
  }

  private void accept() {
    while (true) {
      Socket socket;
      try {
        socket = listener.accept();
      } catch (IOException e) {
        return;
      }
      RawHttp connection = new RawHttp(socket);
      connections.add(connection);
      if (listener.isClosed()) {
        connection.close();
      }
      spawn(() -> serve(connection));
    }
  }

  private void serve(RawHttp connection) {
    try (connection) {
      RawHttp.Head head = connection.head();
      heads.add(head);
      dials.add(new Dial(head.path(), System.nanoTime()));
      Script script = scripts.apply(head);
      if (script == null) {
        connection.send(refusal(404, "no such stream here"));
      } else {
        script.serve(connection, head);
      }
    } catch (Exception e) {
      // The other side is gone, or the test is over.
    } finally {
      connections.remove(connection);
    }
  }

  private static Request read(RawHttp connection, RawHttp.Head head) {
    Map<String, String> headers = new LinkedHashMap<>();
    for (String field : head.fields()) {
      String[] parts = field.split(":", 2);
      headers.put(parts[0].toLowerCase(Locale.ROOT), parts[1].trim());
    }
    String method = head.first().split(" ", 2)[0];
    ByteString body = ByteString.copyFrom(connection.content(head));
    return new Request(method, head.path(), head.first(), headers, body, connection.remotePort());
  }

  private static void spawn(Runnable work) {
    Thread thread = new Thread(work, "test-raw-server");
    thread.setDaemon(true);
    thread.start();
  }

  /**
   * A request.
   *
   * @param headers by lower-case name
   * @param port the client's port, which identifies the connection
   */
  public record Request(
      String method,
      String path,
      String line,
      Map<String, String> headers,
      ByteString body,
      int port) {}

  /** Writes to a connection. */
  public static final class Reply {

    private final RawHttp connection;
    private final Request request;

    private Reply(RawHttp connection, Request request) {
      this.request = request;
      this.connection = connection;
    }

    /**
     * Sends a response. Like that of a member, a 204 names the cluster of the request.
     *
     * @param headers additional headers, each terminated by CR LF
     */
    public void send(int status, String headers, String body) {
      byte[] bytes = body.getBytes(StandardCharsets.UTF_8);
      String field =
          status == 204
              ? "X-Etcd-Cluster-ID: " + request.headers().get("x-etcd-cluster-id")
              : "Content-Length: " + bytes.length;
      connection
          .send("HTTP/1.1 " + status + " Whatever\r\n" + field + "\r\n" + headers + "\r\n")
          .send(bytes);
    }

    /** Sends raw data, which need not be a valid response. */
    public void raw(String text) {
      connection.send(text);
    }

    /** Closes the connection gracefully. */
    public void close() {
      connection.close();
    }

    /** Resets the connection, like a crashed process. */
    public void reset() throws IOException {
      connection.reset();
    }
  }
}
