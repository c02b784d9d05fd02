// Copyright 2026 The Raftwire Authors
// SPDX-License-Identifier: Apache-2.0
package io.raftwire.http.group;

import static java.nio.charset.StandardCharsets.ISO_8859_1;
import static java.nio.charset.StandardCharsets.UTF_8;

import com.google.protobuf.ByteString;
import com.google.protobuf.UnsafeByteOperations;
import io.netty.buffer.ByteBuf;
import io.netty.buffer.Unpooled;
import io.netty.handler.codec.http.HttpHeaders;
import io.netty.handler.codec.http.HttpMethod;
import io.netty.handler.codec.http.HttpResponseStatus;
import io.raftwire.GroupRequest;
import io.raftwire.GroupRequest.Kind;
import io.raftwire.GroupRequest.Session;
import io.raftwire.GroupResponse;
import io.raftwire.GroupResponse.Cluster;
import io.raftwire.GroupResponse.Status;
import io.raftwire.MemberId;
import io.raftwire.PeerUrl;
import io.raftwire.http.exchange.Failures;
import io.raftwire.http.server.Refusal;
import java.net.URLDecoder;
import java.net.URLEncoder;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Objects;
import java.util.function.Function;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;

/** Converts requests and responses to HTTP and back. */
final class GroupProtocol {

  static final String STATUS = "Raftwire-Status";
  static final String INDETERMINATE = "Raftwire-Indeterminate";

  /** The interval of a watch's keepalives, in milliseconds. */
  static final String KEEPALIVE = "Raftwire-Keepalive";

  /** The media type of a watch in frames. */
  static final String FRAMES = "application/vnd.raftwire.watch";

  private static final String REQUEST_ID = "Idempotency-Key";
  private static final String SESSION = "Raftwire-Session";
  private static final String CLUSTER = "Raftwire-Cluster";
  private static final String RETRIED = "Raftwire-Retried";
  private static final String INDEX = "Raftwire-Index";
  private static final String LEADER = "Raftwire-Leader";

  private static final Pattern TARGET =
      Pattern.compile(
          "/(?:groups/(-?[0-9]+)(?:/(commands|watch|queries)(?:\\?consistency=([\\w%+.*-]*))?)?)?");

  // Spelled as the propagators of tracers look them up.
  private static final List<String> TRACE_HEADERS =
      List.of(
          "traceparent",
          "b3",
          "X-B3-TraceId",
          "X-B3-SpanId",
          "X-B3-ParentSpanId",
          "X-B3-Sampled",
          "X-B3-Flags",
          "tracestate",
          "baggage");
  // With more, the head of a forwarded request could exceed the receiver's limit of 8 KiB.
  private static final int MAX_TRACE_CHARS = 2048;

  // The first byte of a frame that is not a keepalive.
  private static final byte VALUE = 0;
  private static final byte FAILURE = 1;

  private GroupProtocol() {}

  // ---- requests ---------------------------------------------------------------------------------

  static HttpMethod method(Kind kind) {
    return kind == Kind.PING || kind == Kind.LOCATE ? HttpMethod.GET : HttpMethod.POST;
  }

  static String target(GroupRequest request) {
    String group = "/groups/" + request.group();
    return switch (request.kind()) {
      case PING -> "/";
      case LOCATE -> group;
      case COMMAND -> group + "/commands";
      case WATCH -> group + "/watch";
      case QUERY ->
          request.consistency().isEmpty()
              ? group + "/queries"
              : group + "/queries?consistency=" + URLEncoder.encode(request.consistency(), UTF_8);
    };
  }

  static void writeHead(GroupRequest request, HttpHeaders headers) {
    if (!request.requestId().isEmpty()) {
      headers.set(REQUEST_ID, URLEncoder.encode(request.requestId(), UTF_8).replace("+", "%20"));
    }
    Session s = request.session();
    if (s != null) {
      headers.set(
          SESSION,
          Long.toHexString(s.id()) + " " + s.sequence() + " " + s.floor() + " " + s.issuedAt());
    }
    if (request.cluster() != 0) {
      headers.set(CLUSTER, Long.toHexString(request.cluster()));
    }
    if (request.retried()) {
      headers.set(RETRIED, "true");
    }
    if (!request.trace().isEmpty()) {
      Map<String, String> given = new HashMap<>();
      request.trace().forEach((name, value) -> given.put(name.toLowerCase(Locale.ROOT), value));
      trace(name -> given.get(name.toLowerCase(Locale.ROOT))).forEach(headers::set);
    }
  }

  /**
   * Returns a request without its body.
   *
   * @throws Refusal if the target or a header is invalid
   */
  static GroupRequest readHead(String target, HttpHeaders headers) {
    Matcher path = TARGET.matcher(target);
    if (!path.matches() || (path.group(3) != null && !"queries".equals(path.group(2)))) {
      throw new Refusal(
          HttpResponseStatus.NOT_FOUND,
          "target: %s (expected: /groups/{id} and /commands, /queries[?consistency=...] or /watch)"
              .formatted(Failures.printable(target)));
    }
    Kind kind =
        switch (Objects.requireNonNullElse(path.group(2), "")) {
          case "commands" -> Kind.COMMAND;
          case "queries" -> Kind.QUERY;
          case "watch" -> Kind.WATCH;
          default -> path.group(1) == null ? Kind.PING : Kind.LOCATE;
        };
    String id = header(headers, REQUEST_ID);
    String session = header(headers, SESSION);
    String cluster = header(headers, CLUSTER);
    return new GroupRequest(
        kind,
        kind == Kind.PING ? 0 : parse("group", path.group(1), Long::valueOf, "a 64-bit number"),
        ByteString.EMPTY,
        Objects.requireNonNullElse(path.group(3), ""),
        id == null ? "" : parse(REQUEST_ID, id, GroupProtocol::requestId, "percent-encoded UTF-8"),
        session == null ? null : parse(SESSION, session, GroupProtocol::session, "four numbers"),
        cluster == null ? 0 : parse(CLUSTER, cluster, GroupProtocol::hex, "a hexadecimal id"),
        "true".equals(header(headers, RETRIED)),
        trace(headers::get));
  }

  // To ignore an empty or a second idempotency key could apply a command twice.
  private static @Nullable String header(HttpHeaders headers, String name) {
    String value = headers.get(name);
    if (value != null && (value.isEmpty() || headers.getAll(name).size() > 1)) {
      throw new Refusal(
          HttpResponseStatus.BAD_REQUEST, name + ": empty or repeated (expected: one value)");
    }
    return value;
  }

  private static <T> T parse(String name, String text, Function<String, T> parser, String form) {
    try {
      return parser.apply(text);
    } catch (IllegalArgumentException e) {
      throw new Refusal(
          HttpResponseStatus.BAD_REQUEST,
          "%s: %s (expected: %s)".formatted(name, Failures.printable(text), form));
    }
  }

  // Netty has made each byte a character, so curl may also send UTF-8 as it is.
  private static String requestId(String text) {
    ByteString id =
        ByteString.copyFrom(URLDecoder.decode(text.replace("+", "%2B"), ISO_8859_1), ISO_8859_1);
    if (!id.isValidUtf8()) {
      throw new IllegalArgumentException();
    }
    return id.toStringUtf8();
  }

  private static Session session(String text) {
    String[] parts = text.split(" ", 5);
    if (parts.length != 4) {
      throw new IllegalArgumentException();
    }
    return new Session(
        hex(parts[0]),
        Long.parseLong(parts[1]),
        Long.parseLong(parts[2]),
        Long.parseLong(parts[3]));
  }

  private static long hex(String text) {
    return Long.parseUnsignedLong(text, 16);
  }

  /** Returns the trace headers that fit. No request fails because of its trace. */
  private static Map<String, String> trace(Function<String, @Nullable String> headers) {
    Map<String, String> trace = new LinkedHashMap<>();
    int left = MAX_TRACE_CHARS;
    for (String name : TRACE_HEADERS) {
      String value = headers.apply(name);
      if (value != null
          && value.length() <= left
          && value.chars().allMatch(c -> c >= ' ' && c <= '~')) {
        left -= value.length();
        trace.put(name, value.strip());
      }
    }
    return trace;
  }

  // ---- responses --------------------------------------------------------------------------------

  static int code(GroupResponse response) {
    return switch (response.status()) {
      case OK -> response.body() == null && response.cluster() == null ? 204 : 200;
      case INVALID -> 400;
      case FORBIDDEN -> 403;
      case UNKNOWN_GROUP -> 404;
      case COMMAND_REJECTED, REJECTED -> 409;
      case SESSION_EXPIRED, RESULT_UNAVAILABLE -> 410;
      case TOO_LARGE -> 413;
      case OVERLOADED -> 429;
      case QUERY_FAILED -> 500;
      case NO_LEADER, NOT_RUNNING -> 503;
      case TIMEOUT -> 504;
    };
  }

  /** Sets the headers of a response, and returns its body. */
  static ByteString write(GroupResponse response, HttpHeaders headers) {
    headers.set(STATUS, response.status().name());
    if (response.index() != 0) {
      headers.set(INDEX, Long.toString(response.index()));
    }
    if (response.leader() != 0) {
      headers.set(LEADER, Long.toHexString(response.leader()));
    }
    Cluster cluster = response.cluster();
    if (!response.isOk()) {
      headers.set(INDETERMINATE, Boolean.toString(response.indeterminate()));
      return ByteString.copyFromUtf8(response.message() + "\n");
    } else if (cluster == null) {
      return Objects.requireNonNullElse(response.body(), ByteString.EMPTY);
    }
    // The URLs of many hosts would not fit into a header.
    headers.set(CLUSTER, Long.toHexString(cluster.id()));
    StringBuilder lines = new StringBuilder();
    cluster.urls().forEach((id, url) -> lines.append(id).append(' ').append(url).append('\n'));
    return ByteString.copyFromUtf8(lines.toString());
  }

  /**
   * Returns the response that has a {@link #STATUS}.
   *
   * @throws IllegalArgumentException if it is malformed
   */
  static GroupResponse read(int code, HttpHeaders headers, byte[] bytes) {
    Status status = Status.valueOf(headers.get(STATUS));
    if ((status == Status.OK) != (code == 200 || code == 204)) {
      throw new IllegalArgumentException("status " + code + " with " + STATUS + ": " + status);
    }
    boolean failed = status != Status.OK;
    ByteString body = UnsafeByteOperations.unsafeWrap(bytes);
    String cluster = failed ? null : headers.get(CLUSTER);
    return new GroupResponse(
        status,
        failed && !"false".equals(headers.get(INDETERMINATE)),
        code == 204 || cluster != null
            ? null
            : failed ? body.substring(0, Math.max(0, bytes.length - 1)) : body,
        Long.parseLong(headers.get(INDEX, "0")),
        hex(headers.get(LEADER, "0")),
        cluster == null ? null : new Cluster(hex(cluster), urls(body.toStringUtf8())));
  }

  private static Map<MemberId, PeerUrl> urls(String lines) {
    Map<MemberId, PeerUrl> urls = new LinkedHashMap<>();
    for (String line : lines.lines().toList()) {
      int space = Math.max(0, line.indexOf(' '));
      urls.put(MemberId.parse(line.substring(0, space)), PeerUrl.parse(line.substring(space + 1)));
    }
    return urls;
  }

  // ---- watches ----------------------------------------------------------------------------------

  /** Returns a value or a failure as a line. In JSON, a line break is only white space. */
  static ByteBuf line(GroupResponse response) {
    String prefix = response.isOk() ? "" : "error: " + response.status() + ": ";
    ByteBuf line = join(prefix.getBytes(UTF_8), response, new byte[] {'\n'});
    for (int i = 0; i < line.writerIndex() - 1; i++) {
      if (line.getByte(i) == '\n' || line.getByte(i) == '\r') {
        line.setByte(i, ' ');
      }
    }
    return line;
  }

  /** Returns a value or a failure as a frame. */
  static ByteBuf frame(GroupResponse response) {
    String status = response.isOk() ? "" : response.status() + " ";
    // The first nine bytes are replaced by the length and the type.
    ByteBuf frame = join(("\0".repeat(9) + status).getBytes(UTF_8), response, new byte[0]);
    return frame
        .setLong(0, frame.readableBytes() - Long.BYTES)
        .setByte(Long.BYTES, response.isOk() ? VALUE : FAILURE);
  }

  // Unpooled: Reactor Netty does not release a buffer that it cannot send on a closed connection.
  private static ByteBuf join(byte[] head, GroupResponse response, byte[] tail) {
    ByteString body = Objects.requireNonNullElse(response.body(), ByteString.EMPTY);
    return Unpooled.wrappedBuffer(new byte[head.length + body.size() + tail.length])
        .clear()
        .writeBytes(head)
        .writeBytes(body.asReadOnlyByteBuffer())
        .writeBytes(tail);
  }

  /**
   * Returns the response in the content of a frame that is not a keepalive.
   *
   * @throws IllegalArgumentException if it is malformed
   */
  static GroupResponse readFrame(byte[] frame) {
    ByteString content = UnsafeByteOperations.unsafeWrap(frame, 1, frame.length - 1);
    if (frame[0] == VALUE) {
      return GroupResponse.ok(content);
    }
    String[] parts = content.toStringUtf8().split(" ", 2);
    if (frame[0] != FAILURE || parts.length != 2 || parts[0].equals(Status.OK.name())) {
      throw new IllegalArgumentException("a frame of the watch is malformed");
    }
    return GroupResponse.failure(Status.valueOf(parts[0]), false, parts[1]);
  }
}
