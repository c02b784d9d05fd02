// Copyright 2026 The Raftwire Authors
// SPDX-License-Identifier: Apache-2.0
package io.raftwire.http.testkit;

import java.io.BufferedInputStream;
import java.io.ByteArrayOutputStream;
import java.io.Closeable;
import java.io.EOFException;
import java.io.IOException;
import java.io.InputStream;
import java.io.UncheckedIOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.Socket;
import java.net.SocketException;
import java.net.SocketTimeoutException;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import org.jspecify.annotations.Nullable;

/** HTTP/1.1 by hand over a plain socket, as either side. */
public final class RawHttp implements Closeable {

  private static final int TIMEOUT_MILLIS = 10_000;

  private final Socket socket;
  private final InputStream in;

  public RawHttp(Socket socket) {
    try {
      this.socket = socket;
      socket.setSoTimeout(TIMEOUT_MILLIS);
      socket.setTcpNoDelay(true);
      this.in = new BufferedInputStream(socket.getInputStream(), 1 << 16);
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
  }

  public static RawHttp connect(int port) {
    return connect(port, 0);
  }

  /** With a small receive buffer, so that a reader that stops is felt soon. */
  public static RawHttp connect(int port, int receiveBuffer) {
    try {
      Socket socket = new Socket();
      if (receiveBuffer > 0) {
        socket.setReceiveBufferSize(receiveBuffer);
      }
      socket.connect(new InetSocketAddress(InetAddress.getLoopbackAddress(), port), TIMEOUT_MILLIS);
      return new RawHttp(socket);
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
  }

  /** A request or response head. */
  public record Head(String first, List<String> fields, String raw) {

    public int status() {
      return Integer.parseInt(first.split(" ", 3)[1]);
    }

    public String path() {
      return first.split(" ", 3)[1];
    }

    public @Nullable String field(String name) {
      String prefix = name.toLowerCase(Locale.ROOT) + ":";
      for (String field : fields) {
        if (field.toLowerCase(Locale.ROOT).startsWith(prefix)) {
          return field.substring(prefix.length()).trim();
        }
      }
      return null;
    }
  }

  public RawHttp send(String text) {
    return send(text.getBytes(StandardCharsets.ISO_8859_1));
  }

  public RawHttp send(byte[] bytes) {
    try {
      socket.getOutputStream().write(bytes);
      socket.getOutputStream().flush();
      return this;
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
  }

  /** Sends bytes as one chunk. */
  public RawHttp sendChunk(byte[] bytes) {
    return send(chunk(bytes));
  }

  /** One chunk, a character a byte. */
  public static String chunk(byte[] bytes) {
    return Integer.toHexString(bytes.length)
        + "\r\n"
        + new String(bytes, StandardCharsets.ISO_8859_1)
        + "\r\n";
  }

  public Head head() {
    String first = line();
    StringBuilder raw = new StringBuilder(first).append("\r\n");
    List<String> fields = new ArrayList<>();
    for (String field = line(); !field.isEmpty(); field = line()) {
      fields.add(field);
      raw.append(field).append("\r\n");
    }
    return new Head(first, fields, raw.append("\r\n").toString());
  }

  /** The body that belongs to a head, as text. */
  public String body(Head head) {
    return new String(content(head), StandardCharsets.UTF_8);
  }

  /** The body that belongs to a head. */
  byte[] content(Head head) {
    String length = head.field("content-length");
    if (length != null) {
      return bytes(Integer.parseInt(length));
    }
    if (!"chunked".equals(head.field("transfer-encoding"))) {
      return new byte[0];
    }
    ByteArrayOutputStream body = new ByteArrayOutputStream();
    for (byte[] chunk = chunk(); chunk != null; chunk = chunk()) {
      body.writeBytes(chunk);
    }
    return body.toByteArray();
  }

  /** The next chunk's content, or null for the last chunk. */
  public byte @Nullable [] chunk() {
    int length = Integer.parseInt(line(), 16);
    byte[] bytes = bytes(length);
    if (!line().isEmpty()) {
      throw new IllegalStateException("a chunk without an end");
    }
    return length == 0 ? null : bytes;
  }

  public byte[] bytes(int length) {
    try {
      byte[] bytes = in.readNBytes(length);
      if (bytes.length < length) {
        throw new EOFException("after " + bytes.length + " of " + length + " bytes");
      }
      return bytes;
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
  }

  private String line() {
    ByteArrayOutputStream line = new ByteArrayOutputStream();
    try {
      for (int next = in.read(); next != '\n'; next = in.read()) {
        if (next < 0) {
          throw new EOFException("after \"" + line.toString(StandardCharsets.US_ASCII) + "\"");
        }
        line.write(next);
      }
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
    String text = line.toString(StandardCharsets.US_ASCII);
    return text.endsWith("\r") ? text.substring(0, text.length() - 1) : text;
  }

  /** Half-closes the connection: stops sending but still reads. */
  public RawHttp end() {
    try {
      socket.shutdownOutput();
      return this;
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
  }

  /** Reads to the end of the connection, one character per byte. */
  public String rest() {
    ByteArrayOutputStream rest = new ByteArrayOutputStream();
    try {
      in.transferTo(rest);
    } catch (SocketException e) {
      // A reset also ends the connection.
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
    return rest.toString(StandardCharsets.ISO_8859_1);
  }

  /** Reads to the end of the connection; false if it is still open after the time. */
  public boolean closedWithin(int millis) {
    try {
      socket.setSoTimeout(millis);
      byte[] sink = new byte[1 << 16];
      long deadline = System.nanoTime() + millis * 1_000_000L;
      while (System.nanoTime() < deadline) {
        if (in.read(sink) < 0) {
          return true;
        }
      }
      return false;
    } catch (SocketTimeoutException e) {
      return false;
    } catch (SocketException e) {
      return true;
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
  }

  /** Whether something can be read without waiting. */
  public boolean readable() {
    try {
      return in.available() > 0;
    } catch (IOException e) {
      return false;
    }
  }

  /** Sets the read timeout. */
  public RawHttp timeout(int millis) {
    try {
      socket.setSoTimeout(millis);
      return this;
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
  }

  /** Returns the other side's port. */
  int remotePort() {
    return socket.getPort();
  }

  /** Resets the connection, like a crashed process. */
  void reset() throws IOException {
    socket.setSoLinger(true, 0);
    socket.close();
  }

  @Override
  public void close() {
    try {
      socket.close();
    } catch (IOException e) {
      // Treat it as closed.
    }
  }
}
