// Copyright 2026 The Raftwire Authors
// SPDX-License-Identifier: Apache-2.0
package io.raftwire.raft.node.internal.session;

import com.google.protobuf.ByteString;
import com.google.protobuf.CodedInputStream;
import com.google.protobuf.CodedOutputStream;
import com.google.protobuf.InvalidProtocolBufferException;
import com.google.protobuf.UnsafeByteOperations;
import io.raftwire.group.GroupRequest.Session;
import io.raftwire.internal.Varints;
import io.raftwire.raft.client.internal.RequestId;
import io.raftwire.raft.node.Positions;
import io.raftwire.raft.node.internal.proto.LeaderEntry;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * A command in the log, with what {@link Sessions} needs to filter its duplicates. An entry has one
 * or more of them. Each is encoded as a version byte, the session in eight bytes, varints, and the
 * length-prefixed request id and command. A leader drops a proposal of an unknown version. A member
 * stops at such a committed entry, because it would differ from the others if it skipped the entry.
 *
 * @param session random for each start of the proposing node
 * @param sequence counts the session's commands, from 1
 * @param floor the session's lowest sequence number that is still pending
 * @param issuedAt an index that was committed before the command was first proposed
 * @param retained how many request ids to remember beyond their min time
 * @param requestId the caller's id, or empty
 * @param requestIdMillis the min time for which to remember that id. It follows an id that is not
 *     empty. Versions 8 and 9 lack it, and are still read.
 * @param caller the session of a client or a host that may send the command to any replica. It
 *     comes next, in the odd versions only.
 */
public record SessionCommand(
    long session,
    long sequence,
    long floor,
    long issuedAt,
    int retained,
    ByteString requestId,
    int requestIdMillis,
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

    public boolean closes() {
      return number.floor() == Long.MAX_VALUE;
    }
  }

  /**
   * What a group keeps for its callers.
   *
   * @param sessions the max number of sessions
   * @param outcomes the max number of outcomes in all sessions together
   * @param timeoutMillis how long each session lasts without a further command
   */
  public record Limits(int sessions, int outcomes, int timeoutMillis) {}

  public static final int MAX_HEADER_BYTES = 128 + RequestId.MAX_BYTES;
  private static final byte MIN_VERSION = 8;
  private static final byte VERSION = 10;
  private static final byte CALLER_VERSION = 11;
  // Like VERSION, for an entry of the leader that no member may ignore.
  private static final byte MAX_VERSION = 12;

  // A command that was issued before any index counts as expired.
  private static final long OF_LEADER = -1;

  // Larger commands are not copied into an entry, and have one of their own.
  private static final int MAX_COPY_BYTES = 4096;
  // A received entry is a view of its message, of which a larger command is the main part.
  private static final int MAX_VIEW_COPY_BYTES = 1 << 20;
  // Beyond this size, the cost of an entry no longer matters.
  private static final int MAX_SHARED_BYTES = 64 << 10;

  /**
   * Returns the data of an entry that the leader adds on its own. It has the form of an expired
   * command without a session, which every release filters without any effect.
   *
   * @param optional if false, a release that does not know such entries stops at it instead
   */
  public static ByteString ofLeader(ByteString content, boolean optional) {
    ByteString data =
        new SessionCommand(0, 0, 0, OF_LEADER, 1, ByteString.EMPTY, 0, null, content).encode();
    return optional
        ? data
        : ByteString.copyFrom(new byte[] {MAX_VERSION}).concat(data.substring(1));
  }

  /** Returns whether this is {@link #ofLeader}, so that its command is a {@code LeaderEntry}. */
  public boolean isOfLeader() {
    return issuedAt == OF_LEADER && session == 0;
  }

  /** Returns the content of an entry that {@link #isOfLeader}. */
  public LeaderEntry leaderEntry() {
    try {
      return LeaderEntry.parseFrom(command);
    } catch (InvalidProtocolBufferException e) {
      throw new UncheckedIOException(e);
    }
  }

  public ByteString encode() {
    boolean copy = command.size() <= MAX_COPY_BYTES;
    int size =
        1
            + Long.BYTES
            + CodedOutputStream.computeUInt64SizeNoTag(sequence)
            + CodedOutputStream.computeUInt64SizeNoTag(sequence - floor)
            + CodedOutputStream.computeUInt64SizeNoTag(issuedAt)
            + CodedOutputStream.computeUInt32SizeNoTag(retained)
            + CodedOutputStream.computeBytesSizeNoTag(requestId)
            + (requestId.isEmpty() ? 0 : CodedOutputStream.computeUInt32SizeNoTag(requestIdMillis))
            + CodedOutputStream.computeUInt32SizeNoTag(command.size());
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
      if (!requestId.isEmpty()) {
        out.writeUInt32NoTag(requestIdMillis);
      }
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
      out.writeUInt32NoTag(command.size());
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
    if (!copy) {
      return UnsafeByteOperations.unsafeWrap(bytes).concat(command);
    }
    command.copyTo(bytes, size);
    return UnsafeByteOperations.unsafeWrap(bytes);
  }

  /** Joins encoded commands, in order, and returns the data of the entries. */
  public static List<ByteString> join(List<ByteString> commands) {
    List<ByteString> entries = new ArrayList<>(1);
    for (int from = 0, to = 0; from < commands.size(); from = to) {
      int bytes = commands.get(to++).size();
      while (to < commands.size()
          && to - from < Positions.PER_ENTRY
          && Math.max(commands.get(from).size(), commands.get(to).size()) <= MAX_COPY_BYTES
          && bytes + commands.get(to).size() <= MAX_SHARED_BYTES) {
        bytes += commands.get(to++).size();
      }
      entries.add(to - from == 1 ? commands.get(from) : copy(commands.subList(from, to), bytes));
    }
    return entries;
  }

  private static ByteString copy(List<ByteString> commands, int bytes) {
    ByteBuffer data = ByteBuffer.allocate(bytes);
    commands.forEach(command -> command.copyTo(data));
    return UnsafeByteOperations.unsafeWrap(data.array());
  }

  /** Decodes the commands of an entry's data; returns none if it is malformed. */
  public static List<SessionCommand> decode(ByteString data) {
    CodedInputStream in = data.newCodedInput();
    List<SessionCommand> commands = new ArrayList<>();
    try {
      // Further commands would have the positions of the previous entry.
      while (commands.size() < Positions.PER_ENTRY) {
        SessionCommand next = read(in, data);
        commands.add(next);
        if (in.getTotalBytesRead() + next.command.size() == data.size()) {
          return commands;
        }
        in.skipRawBytes(next.command.size());
      }
      return List.of();
    } catch (IOException e) {
      return List.of();
    }
  }

  // It stops before the command's bytes.
  private static SessionCommand read(CodedInputStream in, ByteString data) throws IOException {
    byte version = in.readRawByte();
    if (version < MIN_VERSION || version > MAX_VERSION) {
      throw new IOException("an unknown version");
    }
    long session = in.readFixed64();
    long sequence = in.readUInt64();
    long floor = sequence - in.readUInt64();
    long issuedAt = in.readUInt64();
    int retained = Varints.readInt(in);
    ByteString requestId = readId(in);
    int requestIdMillis = version >= VERSION && !requestId.isEmpty() ? Varints.readInt(in) : 0;
    Caller caller = version % 2 == 1 ? readCaller(in) : null;
    int size = Varints.readInt(in);
    int start = in.getTotalBytesRead();
    if (retained < 1 || requestId.size() > RequestId.MAX_BYTES || size > data.size() - start) {
      throw new IOException("a field is out of range");
    }
    ByteString command = data.substring(start, start + size);
    return new SessionCommand(
        session, sequence, floor, issuedAt, retained, requestId, requestIdMillis, caller, command);
  }

  /** Returns the command for the application, which must not keep other commands on the heap. */
  public ByteString ownCommand() {
    return command.size() <= MAX_VIEW_COPY_BYTES
        ? UnsafeByteOperations.unsafeWrap(command.toByteArray())
        : command;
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
    return "format version %d (expected: %d to %d)"
        .formatted(
            data.isEmpty() ? 0 : Byte.toUnsignedInt(data.byteAt(0)), MIN_VERSION, MAX_VERSION);
  }
}
