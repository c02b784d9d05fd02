// Copyright 2026 The Raftwire Authors
// SPDX-License-Identifier: Apache-2.0
package io.raftwire.raft.node.internal.apply;

import com.google.protobuf.ByteString;
import com.google.protobuf.CodedInputStream;
import com.google.protobuf.CodedOutputStream;
import com.google.protobuf.UnsafeByteOperations;
import io.raftwire.GroupRequest.Session;
import io.raftwire.internal.Varints;
import java.io.IOException;
import java.io.UncheckedIOException;
import org.jspecify.annotations.Nullable;

/**
 * A command in the log, with what {@link Sessions} needs to filter its duplicates. Encoded as a
 * version byte, the session in eight bytes, varints, and the length-prefixed request id; the
 * command takes the rest. A leader drops a proposal of an unknown version. A member stops at such a
 * committed entry, because it would differ from the others if it skipped the entry.
 *
 * @param session random for each start of the proposing node
 * @param sequence counts the session's commands, from 1
 * @param floor the session's lowest sequence number that is still pending
 * @param after the sequence number of a command that must have been applied before, or 0. It is
 *     absent in version 1, and otherwise the last varint.
 * @param issuedAt an index that was committed before the command was first proposed
 * @param retained how many request ids to remember
 * @param requestId the caller's id, or empty
 * @param stream null unless the stream has an id. It follows the request id, in version 4 only.
 * @param caller the session of a client or a host that may send the command to any replica. It
 *     follows the request id, in version 6 only.
 */
public record SessionCommand(
    long session,
    long sequence,
    long floor,
    long after,
    long issuedAt,
    int retained,
    ByteString requestId,
    @Nullable StreamTag stream,
    @Nullable Caller caller,
    ByteString command) {

  /**
   * A caller's number for its command, and the proposer's limits for the sessions of all callers.
   * The entry carries the limits, so that all members evict the same sessions.
   */
  public record Caller(Session number, Limits limits) {

    /** The number of owners. Owner 0 is the hosts, and principals may share one of the others. */
    public static final int OWNERS = 256;

    /** Returns the owner of a session, which is the first byte of its id. */
    static int owner(long session) {
      return (int) (session >>> 56);
    }

    /** Returns the id of an owner's session, given a random number. */
    public static long sessionOf(int owner, long random) {
      return (long) owner << 56 | random >>> 8;
    }

    /** Returns the caller of an entry without a command, which closes a session. */
    public static Caller closing(long session, Limits limits) {
      return new Caller(new Session(session, Long.MAX_VALUE, Long.MAX_VALUE, 0), limits);
    }

    boolean closes() {
      return number.floor() == Long.MAX_VALUE;
    }
  }

  /**
   * What a group keeps for its callers.
   *
   * @param sessions the max number of sessions
   * @param outcomes the max number of outcomes in all sessions together
   * @param timeoutMillis how long this command's session lasts without a further command
   */
  public record Limits(int sessions, int outcomes, int timeoutMillis) {}

  /**
   * Names the subscription of a stream that has an id.
   *
   * @param token random for each subscription
   * @param fence whether the entry has no command, and excludes all tokens but this one
   */
  public record StreamTag(ByteString id, long token, boolean fence) {}

  public static final int MAX_REQUEST_ID_BYTES = 256;
  // A command of a stream has neither a request id nor a caller's session.
  public static final int MAX_HEADER_BYTES = 96 + MAX_REQUEST_ID_BYTES;
  private static final byte VERSION = 1;
  private static final byte ORDERED_VERSION = 2;
  private static final byte STREAM_VERSION = 4;
  private static final byte CALLER_VERSION = 6;

  // Larger commands are not copied.
  private static final int MAX_COPY_BYTES = 4096;

  public ByteString encode() {
    boolean copy = command.size() <= MAX_COPY_BYTES;
    byte version = after == 0 ? VERSION : ORDERED_VERSION;
    version = stream != null ? STREAM_VERSION : caller != null ? CALLER_VERSION : version;
    int size =
        1
            + Long.BYTES
            + CodedOutputStream.computeUInt64SizeNoTag(sequence)
            + CodedOutputStream.computeUInt64SizeNoTag(sequence - floor)
            + CodedOutputStream.computeUInt64SizeNoTag(issuedAt)
            + CodedOutputStream.computeUInt32SizeNoTag(retained)
            + (version == VERSION ? 0 : CodedOutputStream.computeUInt64SizeNoTag(sequence - after))
            + CodedOutputStream.computeBytesSizeNoTag(requestId)
            + (stream == null
                ? 0
                : CodedOutputStream.computeBytesSizeNoTag(stream.id()) + Long.BYTES + 1);
    if (caller != null) {
      Session number = caller.number();
      size +=
          Long.BYTES
              + CodedOutputStream.computeUInt64SizeNoTag(number.sequence())
              + CodedOutputStream.computeUInt64SizeNoTag(number.sequence() - number.floor())
              + CodedOutputStream.computeUInt64SizeNoTag(number.issuedAt())
              + CodedOutputStream.computeUInt32SizeNoTag(caller.limits().sessions())
              + CodedOutputStream.computeUInt32SizeNoTag(caller.limits().outcomes())
              + CodedOutputStream.computeUInt32SizeNoTag(caller.limits().timeoutMillis());
    }
    byte[] bytes = new byte[copy ? size + command.size() : size];
    CodedOutputStream out = CodedOutputStream.newInstance(bytes);
    try {
      out.writeRawByte(version);
      out.writeFixed64NoTag(session);
      out.writeUInt64NoTag(sequence);
      out.writeUInt64NoTag(sequence - floor);
      out.writeUInt64NoTag(issuedAt);
      out.writeUInt32NoTag(retained);
      if (version != VERSION) {
        out.writeUInt64NoTag(sequence - after);
      }
      out.writeBytesNoTag(requestId);
      if (stream != null) {
        out.writeBytesNoTag(stream.id());
        out.writeFixed64NoTag(stream.token());
        out.writeBoolNoTag(stream.fence());
      } else if (caller != null) {
        Session number = caller.number();
        out.writeFixed64NoTag(number.id());
        out.writeUInt64NoTag(number.sequence());
        out.writeUInt64NoTag(number.sequence() - number.floor());
        out.writeUInt64NoTag(number.issuedAt());
        out.writeUInt32NoTag(caller.limits().sessions());
        out.writeUInt32NoTag(caller.limits().outcomes());
        out.writeUInt32NoTag(caller.limits().timeoutMillis());
      }
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
    if (!copy) {
      return UnsafeByteOperations.unsafeWrap(bytes).concat(command);
    }
    command.copyTo(bytes, size);
    return UnsafeByteOperations.unsafeWrap(bytes);
  }

  /** Decodes an entry's data; returns null if it is malformed. */
  public static @Nullable SessionCommand decode(ByteString data) {
    CodedInputStream in = data.newCodedInput();
    try {
      byte version = in.readRawByte();
      if (version != VERSION
          && version != ORDERED_VERSION
          && version != STREAM_VERSION
          && version != CALLER_VERSION) {
        return null;
      }
      long session = in.readFixed64();
      long sequence = in.readUInt64();
      long floor = sequence - in.readUInt64();
      long issuedAt = in.readUInt64();
      int retained = Varints.readInt(in);
      long after = version == VERSION ? 0 : sequence - in.readUInt64();
      ByteString requestId = readId(in);
      StreamTag stream =
          version == STREAM_VERSION
              ? new StreamTag(readId(in), in.readFixed64(), in.readBool())
              : null;
      Caller caller = version == CALLER_VERSION ? readCaller(in) : null;
      ByteString command = data.substring(in.getTotalBytesRead());
      int idBytes = requestId.size() + (stream == null ? 0 : stream.id().size());
      return retained < 1 || idBytes > MAX_REQUEST_ID_BYTES
          ? null
          : new SessionCommand(
              session, sequence, floor, after, issuedAt, retained, requestId, stream, caller,
              command);
    } catch (IOException e) {
      return null;
    }
  }

  private static ByteString readId(CodedInputStream in) throws IOException {
    byte[] id = Varints.readBytes(in);
    return id.length == 0 ? ByteString.EMPTY : UnsafeByteOperations.unsafeWrap(id);
  }

  private static Caller readCaller(CodedInputStream in) throws IOException {
    long id = in.readFixed64();
    long sequence = in.readUInt64();
    return new Caller(
        new Session(id, sequence, sequence - in.readUInt64(), in.readUInt64()),
        new Limits(Varints.readInt(in), Varints.readInt(in), Varints.readInt(in)));
  }

  /** Returns the version of data that cannot be decoded, and the supported ones. */
  public static String describeVersion(ByteString data) {
    return "format version %d (expected: %d, %d, %d or %d)"
        .formatted(
            data.isEmpty() ? 0 : Byte.toUnsignedInt(data.byteAt(0)),
            VERSION,
            ORDERED_VERSION,
            STREAM_VERSION,
            CALLER_VERSION);
  }
}
