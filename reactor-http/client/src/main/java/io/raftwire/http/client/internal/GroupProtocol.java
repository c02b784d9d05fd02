// Copyright 2026 The Raftwire Authors
// SPDX-License-Identifier: Apache-2.0
package io.raftwire.http.client.internal;

import static java.nio.charset.StandardCharsets.ISO_8859_1;
import static java.nio.charset.StandardCharsets.UTF_8;

import com.google.protobuf.ByteString;
import io.netty.buffer.ByteBuf;
import io.netty.buffer.Unpooled;
import io.netty.handler.codec.http.HttpHeaders;
import io.netty.handler.codec.http.HttpMethod;
import io.netty.handler.codec.http.HttpResponseStatus;
import io.raftwire.group.GroupRequest;
import io.raftwire.group.GroupRequest.Head;
import io.raftwire.group.GroupRequest.Kind;
import io.raftwire.group.GroupRequest.Session;
import io.raftwire.group.GroupResponse;
import io.raftwire.group.GroupResponse.Cluster;
import io.raftwire.http.internal.netty.Failures;
import io.raftwire.http.internal.server.Refusal;
import java.net.URLDecoder;
import java.util.Arrays;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.TreeMap;
import java.util.function.Function;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;

/** Converts a single HTTP request to a {@link GroupRequest}, and its responses to HTTP. */
final class GroupProtocol {

  static final String STATUS = "Raftwire-Status";
  static final String INDETERMINATE = "Raftwire-Indeterminate";

  /** The interval of a watch's keepalives, in milliseconds. */
  static final String KEEPALIVE = "Raftwire-Keepalive";

  /** With the value "no", nginx passes each part of a response on at once. */
  static final String NO_BUFFERING = "X-Accel-Buffering";

  /**
   * With the value "false", the response of an exchange begins only after its request has ended.
   */
  static final String DUPLEX = "Raftwire-Duplex";

  /** For how long a client may add requests to an exchange, in milliseconds. */
  static final String MAX_AGE = "Raftwire-Max-Age";

  /** Terminates a watch at the max age of its HTTP request. */
  static final GroupResponse EXPIRED =
      GroupResponse.failure(
          GroupResponse.Status.NOT_RUNNING,
          false,
          "the connection has reached its max age; resume the watch or the feed");

  private static final String REQUEST_ID = "Idempotency-Key";
  private static final String SESSION = "Raftwire-Session";
  private static final String MIN_INDEX = "Raftwire-Min-Index";
  private static final String VERSION = "Raftwire-Application-Version";
  private static final String CLUSTER = "Raftwire-Cluster";
  private static final String RETRIED = "Raftwire-Retried";
  private static final String INDEX = "Raftwire-Index";
  private static final String LEADER = "Raftwire-Leader";
  private static final String POSITION = "Raftwire-Position";
  private static final String LAST_EVENT_ID = "Last-Event-ID";
  // A polyfill of EventSource sends this in place of the header, which would need a preflight.
  private static final String LAST_EVENT_PARAMETER = "lastEventId";
  private static final String FROM = "from";
  private static final String CONSISTENCY = "consistency";
  private static final Map<Kind, Set<String>> PARAMETERS =
      Map.of(Kind.QUERY, Set.of(CONSISTENCY), Kind.FEED, Set.of(FROM, LAST_EVENT_PARAMETER));

  private static final Pattern TARGET =
      Pattern.compile(
          "/(?:groups/(-?[0-9]+)(?:/(commands|watch|queries|applied)(?:\\?([\\w%+.*=&-]+))?)?)?");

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
  // With more, the head of a forwarded request could exceed Frames.MAX_HEAD_BYTES.
  private static final int MAX_TRACE_CHARS = 2048;

  private GroupProtocol() {}

  // ---- requests ---------------------------------------------------------------------------------

  static HttpMethod method(Kind kind) {
    return kind == Kind.PING || kind == Kind.LOCATE || kind == Kind.FEED
        ? HttpMethod.GET
        : HttpMethod.POST;
  }

  /** Returns the kind of request at a target, or null if the target is unknown. */
  static @Nullable Kind kind(String target) {
    Matcher path = TARGET.matcher(target);
    return path.matches() ? kind(path) : null;
  }

  private static Kind kind(Matcher path) {
    return switch (Objects.requireNonNullElse(path.group(2), "")) {
      case "commands" -> Kind.COMMAND;
      case "queries" -> Kind.QUERY;
      case "watch" -> Kind.WATCH;
      case "applied" -> Kind.FEED;
      default -> path.group(1) == null ? Kind.PING : Kind.LOCATE;
    };
  }

  /** A single request whose body has yet to arrive. */
  record Pending(Kind kind, Function<ByteString, GroupRequest> withBody) {}

  /**
   * Reads the head of a request.
   *
   * @throws Refusal if the target or a header is invalid
   */
  static Pending readHead(String target, HttpHeaders headers) {
    Matcher path = TARGET.matcher(target);
    if (!path.matches()) {
      throw notFound(target);
    }
    Kind kind = kind(path);
    Map<String, String> parameters = parameters(target, kind, path.group(3));
    String cluster = header(headers, CLUSTER);
    Head head =
        new Head(
            kind == Kind.PING ? 0 : parse("group", path.group(1), Long::valueOf, "a 64-bit number"),
            cluster == null ? 0 : parse(CLUSTER, cluster, GroupProtocol::hex, "a hexadecimal id"),
            "true".equals(header(headers, RETRIED)),
            trace(headers::get));
    if (kind == Kind.FEED) {
      GroupRequest feed = new GroupRequest.Feed(head, start(parameters, headers));
      return new Pending(kind, _ -> feed);
    }
    RequestFields fields = fields(parameters.getOrDefault(CONSISTENCY, ""), headers);
    return new Pending(
        kind,
        body -> {
          try {
            return fields.toRequest(kind, head, body);
          } catch (IllegalArgumentException e) {
            throw new Refusal(HttpResponseStatus.BAD_REQUEST, String.valueOf(e.getMessage()));
          }
        });
  }

  private static Refusal notFound(String target) {
    return new Refusal(
        HttpResponseStatus.NOT_FOUND,
        "target: %s (expected: /groups/{id} and /commands, /queries[?consistency=...], /watch or /applied[?from=...])"
            .formatted(Failures.printable(target)));
  }

  private static Map<String, String> parameters(String target, Kind kind, @Nullable String query) {
    Map<String, String> parameters = new HashMap<>();
    for (String parameter : query == null ? new String[0] : query.split("&", -1)) {
      String[] parts = parameter.split("=", 2);
      if (parts.length < 2
          || !PARAMETERS.getOrDefault(kind, Set.of()).contains(parts[0])
          || parameters.put(parts[0], parts[1]) != null) {
        throw notFound(target);
      }
    }
    return parameters;
  }

  private static RequestFields fields(String consistency, HttpHeaders headers) {
    String id = header(headers, REQUEST_ID);
    String session = header(headers, SESSION);
    String minIndex = header(headers, MIN_INDEX);
    String version = header(headers, VERSION);
    return new RequestFields(
        version == null ? 0 : parse(VERSION, version, Integer::valueOf, "a 32-bit number"),
        id == null ? "" : parse(REQUEST_ID, id, GroupProtocol::requestId, "percent-encoded UTF-8"),
        session == null
            ? null
            : parse(SESSION, session, GroupProtocol::session, "four or five numbers"),
        consistency,
        minIndex == null ? 0 : parse(MIN_INDEX, minIndex, Long::valueOf, "a 64-bit number"));
  }

  // A browser resumes with the URL that it has started with, so the last id takes precedence.
  private static long start(Map<String, String> parameters, HttpHeaders headers) {
    String header = header(headers, LAST_EVENT_ID);
    String last = header != null ? header : parameters.getOrDefault(LAST_EVENT_PARAMETER, "");
    if (!last.isEmpty()) {
      String name = header != null ? LAST_EVENT_ID : LAST_EVENT_PARAMETER;
      return parse(name, last, text -> position(text, 1), "the id of an event");
    }
    String from = parameters.get(FROM);
    return from == null ? 0 : parse(FROM, from, text -> position(text, 0), "a position from 1");
  }

  private static long position(String text, int offset) {
    long position = Long.parseLong(text) + offset;
    if (position < 1) {
      throw new IllegalArgumentException();
    }
    return position;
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
    String[] parts = text.split(" ", 6);
    if (parts.length != 4 && parts.length != 5) {
      throw new IllegalArgumentException();
    }
    return new Session(
        hex(parts[0]),
        Long.parseLong(parts[1]),
        Long.parseLong(parts[2]),
        Long.parseLong(parts[3]),
        parts.length == 5 ? Long.parseLong(parts[4]) : 0);
  }

  private static long hex(String text) {
    return Long.parseUnsignedLong(text, 16);
  }

  /** Returns those of a frame's trace headers that a single request could have. */
  static Map<String, String> trace(Map<String, String> headers) {
    if (headers.isEmpty()) {
      return Map.of();
    }
    Map<String, String> given = new TreeMap<>(String.CASE_INSENSITIVE_ORDER);
    given.putAll(headers);
    return trace(given::get);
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
      case SESSION_EXPIRED, RESULT_UNAVAILABLE, COMPACTED -> 410;
      case OUT_OF_ORDER -> 412;
      case TOO_LARGE -> 413;
      case REQUEST_ID_REUSED -> 422;
      case OVERLOADED -> 429;
      case QUERY_FAILED -> 500;
      case NO_LEADER, NOT_RUNNING, HOST_OVERLOADED -> 503;
      case TIMEOUT -> 504;
    };
  }

  /** Sets the headers of a response, and returns its body. */
  static ByteString write(GroupResponse response, HttpHeaders headers) {
    headers.set(STATUS, response.status().name());
    if (response.index() != 0) {
      headers.set(INDEX, Long.toString(response.index()));
    }
    if (response.position() != 0) {
      headers.set(POSITION, Long.toString(response.position()));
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

  // ---- watches ----------------------------------------------------------------------------------

  /** Returns a value or a failure as a line. In JSON, a line break is only white space. */
  static ByteBuf line(GroupResponse response) {
    byte[] prefix = (response.isOk() ? "" : "error: " + response.status() + ": ").getBytes(UTF_8);
    ByteString body = Objects.requireNonNullElse(response.body(), ByteString.EMPTY);
    byte[] line = Arrays.copyOf(prefix, prefix.length + body.size() + 1);
    body.copyTo(line, prefix.length);
    for (int i = prefix.length; i < line.length; i++) {
      line[i] = line[i] == '\n' || line[i] == '\r' ? (byte) ' ' : line[i];
    }
    line[line.length - 1] = '\n';
    // Unpooled: Reactor Netty does not release a buffer that it cannot send on a closed connection.
    return Unpooled.wrappedBuffer(line);
  }
}
