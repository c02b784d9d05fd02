// Copyright 2026 The Raftwire Authors
// SPDX-License-Identifier: Apache-2.0
package io.raftwire.http.client.internal;

import static java.nio.charset.StandardCharsets.UTF_8;

import com.google.protobuf.ByteString;
import com.google.protobuf.UnsafeByteOperations;
import io.netty.buffer.ByteBuf;
import io.raftwire.MemberId;
import io.raftwire.PeerUrl;
import io.raftwire.group.CommandBurst;
import io.raftwire.group.GroupRequest;
import io.raftwire.group.GroupRequest.Command;
import io.raftwire.group.GroupRequest.Head;
import io.raftwire.group.GroupRequest.Kind;
import io.raftwire.group.GroupRequest.Session;
import io.raftwire.group.GroupResponse;
import io.raftwire.group.GroupResponse.Cluster;
import io.raftwire.group.GroupResponse.Status;
import java.nio.BufferUnderflowException;
import java.nio.ByteBuffer;
import java.time.Duration;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import org.jspecify.annotations.Nullable;

/**
 * Encodes and decodes the frames of an exchange; core/docs/client-protocol.md specifies them. A
 * frame has a header of 13 bytes: the length of its payload, its type, and the id of its request.
 * Numbers are big-endian. A {@code write} method writes all but the body, which it returns, so that
 * a large one can follow in parts.
 */
final class Frames {

  /** The media type of both bodies. It changes with the format. */
  static final String MEDIA_TYPE = "application/vnd.raftwire.frames.v2";

  /** Each side writes a keepalive after an interval in which it has written nothing. */
  static final Duration KEEPALIVE_INTERVAL = Duration.ofMillis(500);

  static final int HEADER_BYTES = 13;

  /** The max size of a request besides its body, and of an {@link #AUTHORIZATION}. */
  static final int MAX_HEAD_BYTES = 8192;

  static final int KEEPALIVE = 0;
  static final int RESPONSE = 1;
  static final int NEXT = 2;
  static final int CANCEL = 3;
  static final int AUTHORIZATION = 4;
  static final int RESPONSES = 5;

  // The type of a request is this plus the position of its kind.
  private static final int FIRST_REQUEST = 16;
  // A feed is a watch with a flag. A host without feeds refuses that, whereas an unknown type would
  // make it close the connection under all other requests.
  private static final List<Kind> KINDS =
      List.of(Kind.PING, Kind.LOCATE, Kind.COMMAND, Kind.QUERY, Kind.WATCH, Kind.CLOSE);
  private static final List<Status> STATUSES = List.of(Status.values());

  // The flags of a request.
  private static final int RETRIED = 1;
  private static final int HAS_SESSION = 2;
  private static final int HAS_AFTER = 4;
  private static final int HAS_MIN_INDEX = 8;
  private static final int HAS_VERSION = 16;
  private static final int IS_FEED = 32;
  private static final int IS_BURST = 64;
  private static final int KNOWN_FLAGS =
      RETRIED | HAS_SESSION | HAS_AFTER | HAS_MIN_INDEX | HAS_VERSION | IS_FEED | IS_BURST;
  private static final int MAX_SHARED_HEAD_BYTES = 256;

  // The flags of a response.
  private static final int INDETERMINATE = 1;
  private static final int HAS_BODY = 2;
  private static final int HAS_CLUSTER = 4;
  private static final int HAS_POSITION = 8;

  /** The response to the command at an offset in its burst. */
  record Numbered(int offset, GroupResponse response) {}

  private Frames() {}

  /** Returns the kind of request that a frame's type stands for, or null. */
  static @Nullable Kind kind(int type) {
    int position = type - FIRST_REQUEST;
    return position >= 0 && position < KINDS.size() ? KINDS.get(position) : null;
  }

  /** Writes a frame whose payload is only a body. */
  static ByteString write(ByteBuf out, int type, long id, ByteString body) {
    return finish(out, begin(out, type, id), body);
  }

  static ByteString write(ByteBuf out, long id, GroupRequest request) {
    boolean feed = request instanceof GroupRequest.Feed;
    int start = begin(out, FIRST_REQUEST + KINDS.indexOf(feed ? Kind.WATCH : request.kind()), id);
    Head head = request.head();
    RequestFields fields = RequestFields.of(request);
    Session session = fields.session();
    long after = session == null ? 0 : session.after();
    out.writeByte(
        (head.retried() ? RETRIED : 0)
            | (session != null ? HAS_SESSION : 0)
            | (after != 0 ? HAS_AFTER : 0)
            | (fields.minIndex() != 0 ? HAS_MIN_INDEX : 0)
            | (fields.version() != 0 ? HAS_VERSION : 0)
            | (feed ? IS_FEED : 0));
    out.writeLong(request.group()).writeLong(head.cluster());
    if (session != null) {
      out.writeLong(session.id()).writeLong(session.sequence());
      out.writeLong(session.floor()).writeLong(session.issuedAt());
    }
    if (after != 0) {
      out.writeLong(after);
    }
    if (fields.minIndex() != 0) {
      out.writeLong(fields.minIndex());
    }
    if (fields.version() != 0) {
      out.writeInt(fields.version());
    }
    writeText(out, fields.consistency());
    writeText(out, fields.requestId());
    writeMap(out, GroupProtocol.trace(head.trace()));
    return finish(out, start, RequestFields.body(request));
  }

  static ByteString write(ByteBuf out, long id, GroupResponse response) {
    int start = begin(out, RESPONSE, id);
    return finish(out, start, writeFields(out, response));
  }

  /** Writes all of a burst, given its first command. */
  static ByteString writeBurst(ByteBuf out, long id, GroupRequest first, List<ByteString> bodies) {
    int start = out.writerIndex();
    write(out, id, first);
    out.setByte(start + HEADER_BYTES, out.getByte(start + HEADER_BYTES) | IS_BURST);
    for (ByteString body : bodies) {
      out.writeInt(body.size()).writeBytes(body.asReadOnlyByteBuffer());
    }
    return finish(out, start, ByteString.EMPTY);
  }

  /** Writes responses to a burst. Only the last one may be large. */
  static ByteString writeResponses(ByteBuf out, long id, List<Numbered> responses) {
    int start = begin(out, RESPONSES, id);
    ByteString body = ByteString.EMPTY;
    for (Numbered one : responses) {
      out.writeBytes(body.asReadOnlyByteBuffer()).writeByte(one.offset()).writeInt(0);
      int fields = out.writerIndex();
      body = writeFields(out, one.response());
      out.setInt(fields - Integer.BYTES, out.writerIndex() - fields + body.size());
    }
    return finish(out, start, body);
  }

  private static ByteString writeFields(ByteBuf out, GroupResponse response) {
    Cluster cluster = response.cluster();
    out.writeByte(STATUSES.indexOf(response.status()));
    out.writeByte(
        (response.indeterminate() ? INDETERMINATE : 0)
            | (response.body() != null ? HAS_BODY : 0)
            | (cluster != null ? HAS_CLUSTER : 0)
            | (response.position() != 0 ? HAS_POSITION : 0));
    out.writeLong(response.index()).writeLong(response.leader());
    if (response.position() != 0) {
      out.writeLong(response.position());
    }
    if (cluster != null) {
      out.writeLong(cluster.id());
      writeMap(out, cluster.urls());
    }
    return Objects.requireNonNullElse(response.body(), ByteString.EMPTY);
  }

  private static int begin(ByteBuf out, int type, long id) {
    int start = out.writerIndex();
    out.writeInt(0).writeByte(type).writeLong(id);
    return start;
  }

  private static ByteString finish(ByteBuf out, int start, ByteString body) {
    out.setInt(start, out.writerIndex() - start - HEADER_BYTES + body.size());
    return body;
  }

  private static void writeText(ByteBuf out, String text) {
    byte[] bytes = text.getBytes(UTF_8);
    out.writeInt(bytes.length).writeBytes(bytes);
  }

  private static void writeMap(ByteBuf out, Map<?, ?> map) {
    out.writeInt(map.size());
    map.forEach(
        (key, value) -> {
          writeText(out, key.toString());
          writeText(out, value.toString());
        });
  }

  /**
   * Returns the request in a payload, which it keeps.
   *
   * @throws IllegalArgumentException if the payload is malformed
   */
  static GroupRequest readRequest(Kind kind, byte[] payload) {
    ByteBuffer in = ByteBuffer.wrap(payload, 0, Math.min(payload.length, MAX_HEAD_BYTES));
    try {
      int flags = Byte.toUnsignedInt(in.get());
      // A later flag may announce a further field, which would be misread.
      if (flags > KNOWN_FLAGS) {
        throw new IllegalArgumentException(
            "flags: " + flags + " (expected: 0 to " + KNOWN_FLAGS + ")");
      }
      boolean feed = (flags & IS_FEED) != 0;
      if (feed && kind != Kind.WATCH) {
        throw new IllegalArgumentException("flags: " + flags + " (expected: 32 only in a WATCH)");
      } else if ((flags & IS_BURST) != 0 && kind != Kind.COMMAND) {
        throw new IllegalArgumentException("flags: " + flags + " (expected: 64 only in a COMMAND)");
      }
      long group = in.getLong();
      long cluster = in.getLong();
      Session session =
          (flags & HAS_SESSION) == 0
              ? null
              : new Session(in.getLong(), in.getLong(), in.getLong(), in.getLong());
      long after = (flags & HAS_AFTER) == 0 ? 0 : in.getLong();
      long minIndex = (flags & HAS_MIN_INDEX) == 0 ? 0 : in.getLong();
      int version = (flags & HAS_VERSION) == 0 ? 0 : in.getInt();
      String consistency = readText(in);
      String requestId = readText(in);
      Map<String, String> trace = GroupProtocol.trace(readMap(in));
      Session number = session == null ? null : session.withAfter(after);
      Head head = new Head(group, cluster, (flags & RETRIED) != 0, trace);
      return new RequestFields(version, requestId, number, consistency, minIndex)
          .toRequest(feed ? Kind.FEED : kind, head, rest(payload, in));
    } catch (BufferUnderflowException e) {
      throw new IllegalArgumentException(
          "request: truncated (expected: all fields within " + MAX_HEAD_BYTES + " bytes)", e);
    }
  }

  /**
   * Returns the commands of a burst, or null if the request is none.
   *
   * @param request the result of {@link #readRequest} for the payload
   * @throws IllegalArgumentException if the burst is malformed
   */
  static @Nullable List<Command> readBurst(GroupRequest request, byte[] payload) {
    if ((payload[0] & IS_BURST) == 0 || !(request instanceof Command all)) {
      return null;
    }
    Session first = all.session();
    if (first == null || first.after() != 0 || !all.requestId().isEmpty()) {
      throw new IllegalArgumentException(
          "burst: unsuitable fields (expected: a session, and neither after nor a request id)");
    }
    List<Command> commands = new ArrayList<>();
    ByteBuffer in = all.body().asReadOnlyByteBuffer();
    do {
      int length = in.remaining() < Integer.BYTES ? -1 : in.getInt();
      if (length < 0 || length > in.remaining() || commands.size() == CommandBurst.MAX_COMMANDS) {
        throw new IllegalArgumentException(
            "burst: malformed (expected: 1 to " + CommandBurst.MAX_COMMANDS + " whole commands)");
      }
      long sequence = first.sequence() + commands.size();
      Session session = new Session(first.id(), sequence, first.floor(), first.issuedAt());
      // A view would let one command retain the whole burst, for which the node does not charge.
      ByteString body = ByteString.copyFrom(in, length);
      commands.add(new Command(all.head(), body, all.applicationVersion(), "", session));
    } while (in.hasRemaining());
    return commands;
  }

  /**
   * Returns the responses to a burst in a payload.
   *
   * @throws IllegalArgumentException if the payload is malformed
   */
  static List<Numbered> readResponses(byte[] payload) {
    List<Numbered> responses = new ArrayList<>();
    ByteBuffer in = ByteBuffer.wrap(payload);
    do {
      int offset = in.hasRemaining() ? Byte.toUnsignedInt(in.get()) : 0;
      int length = in.remaining() < Integer.BYTES ? -1 : in.getInt();
      if (length < 0 || length > in.remaining() || responses.size() == CommandBurst.MAX_COMMANDS) {
        throw new IllegalArgumentException("responses: truncated, or too many");
      }
      byte[] own = new byte[length];
      in.get(own);
      responses.add(new Numbered(offset, readResponse(own)));
    } while (in.hasRemaining());
    return responses;
  }

  /**
   * Returns the response in a payload, which it keeps.
   *
   * @throws IllegalArgumentException if the payload is malformed
   */
  static GroupResponse readResponse(byte[] payload) {
    ByteBuffer in = ByteBuffer.wrap(payload);
    try {
      Status status = STATUSES.get(in.get());
      int flags = in.get();
      long index = in.getLong();
      long leader = in.getLong();
      long position = (flags & HAS_POSITION) == 0 ? 0 : in.getLong();
      Cluster cluster = null;
      if ((flags & HAS_CLUSTER) != 0) {
        long id = in.getLong();
        Map<MemberId, PeerUrl> urls = new LinkedHashMap<>();
        readMap(in).forEach((member, url) -> urls.put(MemberId.parse(member), PeerUrl.parse(url)));
        cluster = new Cluster(id, urls);
      }
      ByteString body = (flags & HAS_BODY) == 0 ? null : rest(payload, in);
      return new GroupResponse(
          status, (flags & INDETERMINATE) != 0, body, index, leader, cluster, position);
    } catch (BufferUnderflowException | IndexOutOfBoundsException e) {
      throw new IllegalArgumentException("response: truncated, or with an unknown status", e);
    }
  }

  private static ByteString rest(byte[] payload, ByteBuffer in) {
    int length = payload.length - in.position();
    // The node charges a command's own size. A view would let it retain a padded head for free.
    return in.position() > MAX_SHARED_HEAD_BYTES
        ? ByteString.copyFrom(payload, in.position(), length)
        : UnsafeByteOperations.unsafeWrap(payload, in.position(), length);
  }

  private static String readText(ByteBuffer in) {
    int length = in.getInt();
    if (length < 0 || length > in.remaining()) {
      throw new BufferUnderflowException();
    } else if (length == 0) {
      return "";
    }
    ByteString text = ByteString.copyFrom(in, length);
    // With replacement characters, different request ids would be the same one.
    if (!text.isValidUtf8()) {
      throw new IllegalArgumentException("text: malformed (expected: UTF-8)");
    }
    return text.toStringUtf8();
  }

  private static Map<String, String> readMap(ByteBuffer in) {
    Map<String, String> map = new LinkedHashMap<>();
    for (int left = in.getInt(); left > 0; left--) {
      map.put(readText(in), readText(in));
    }
    return map;
  }
}
