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
 * @param issuedAt an index that was committed before the command was first proposed
 * @param retained how many request ids to remember
 * @param requestId the caller's id, or empty
 * @param caller the session of a client or a host that may send the command to any replica. It
 *     follows the request id, in version 7 only.
 */
public record SessionCommand(
    long session,
    long sequence,
    long floor,
    long issuedAt,
    int retained,
    ByteString requestId,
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

  public static final int MAX_REQUEST_ID_BYTES = 256;
  public static final int MAX_HEADER_BYTES = 96 + MAX_REQUEST_ID_BYTES;
  private static final byte VERSION = 1;
  private static final byte CALLER_VERSION = 7;

  // Larger commands are not copied.
  private static final int MAX_COPY_BYTES = 4096;

  public ByteString encode() {
    boolean copy = command.size() <= MAX_COPY_BYTES;
    int size =
        1
            + Long.BYTES
            + CodedOutputStream.computeUInt64SizeNoTag(sequence)
            + CodedOutputStream.computeUInt64SizeNoTag(sequence - floor)
            + CodedOutputStream.computeUInt64SizeNoTag(issuedAt)
            + CodedOutputStream.computeUInt32SizeNoTag(retained)
            + CodedOutputStream.computeBytesSizeNoTag(requestId);
    if (caller != null) {
      Session number = caller.number();
      size +=
          Long.BYTES
              + CodedOutputStream.computeUInt64SizeNoTag(number.sequence())
              + CodedOutputStream.computeUInt64SizeNoTag(number.sequence() - number.floor())
              + CodedOutputStream.computeUInt64SizeNoTag(number.issuedAt())
              + CodedOutputStream.computeUInt64SizeNoTag(number.after())
              + CodedOutputStream.computeUInt32SizeNoTag(caller.limits().sessions())
              + CodedOutputStream.computeUInt32SizeNoTag(caller.limits().outcomes())
              + CodedOutputStream.computeUInt32SizeNoTag(caller.limits().timeoutMillis());
    }
    byte[] bytes = new byte[copy ? size + command.size() : size];
    CodedOutputStream out = CodedOutputStream.newInstance(bytes);
    try {
      out.writeRawByte(caller == null ? VERSION : CALLER_VERSION);
      out.writeFixed64NoTag(session);
      out.writeUInt64NoTag(sequence);
      out.writeUInt64NoTag(sequence - floor);
      out.writeUInt64NoTag(issuedAt);
      out.writeUInt32NoTag(retained);
      out.writeBytesNoTag(requestId);
      if (caller != null) {
        Session number = caller.number();
        out.writeFixed64NoTag(number.id());
        out.writeUInt64NoTag(number.sequence());
        out.writeUInt64NoTag(number.sequence() - number.floor());
        out.writeUInt64NoTag(number.issuedAt());
        out.writeUInt64NoTag(number.after());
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
      if (version != VERSION && version != CALLER_VERSION) {
        return null;
      }
      long session = in.readFixed64();
      long sequence = in.readUInt64();
      long floor = sequence - in.readUInt64();
      long issuedAt = in.readUInt64();
      int retained = Varints.readInt(in);
      ByteString requestId = readId(in);
      Caller caller = version == CALLER_VERSION ? readCaller(in) : null;
      ByteString command = data.substring(in.getTotalBytesRead());
      return retained < 1 || requestId.size() > MAX_REQUEST_ID_BYTES
          ? null
          : new SessionCommand(
              session, sequence, floor, issuedAt, retained, requestId, caller, command);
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
        new Session(id, sequence, sequence - in.readUInt64(), in.readUInt64(), in.readUInt64()),
        new Limits(Varints.readInt(in), Varints.readInt(in), Varints.readInt(in)));
  }

  /** Returns the version of data that cannot be decoded, and the supported ones. */
  public static String describeVersion(ByteString data) {
    return "format version %d (expected: %d or %d)"
        .formatted(
            data.isEmpty() ? 0 : Byte.toUnsignedInt(data.byteAt(0)), VERSION, CALLER_VERSION);
  }
}
