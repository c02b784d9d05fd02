// Copyright 2026 The Raftwire Authors
// SPDX-License-Identifier: Apache-2.0
package io.raftwire.raft.storage.internal.file;

import static java.nio.file.StandardOpenOption.READ;

import io.raftwire.internal.file.DurableFiles;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.channels.FileChannel;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import java.util.zip.CRC32C;

/**
 * The frame of a file that is read as a whole. Like all formats of the storage it is big-endian,
 * and its checksum is a CRC32C.
 *
 * <pre>
 * magic (4)  version (4)  length of the body (4)  body  checksum of all that (4)
 * </pre>
 */
public enum Envelope {
  IDENTITY(0x52574944, 4, 16 << 20), // RWID
  /**
   * The identity of a node or host with a log that begins at a mark, which a reader of {@link
   * #IDENTITY} would take for a lost snapshot. It has the same body.
   */
  MARKED_IDENTITY(0x52574944, 6, 16 << 20), // RWID
  /**
   * The identity of a {@code DiskStorage}, whose snapshot records have changed. It shares its
   * sequence of versions with {@link #IDENTITY}, so the next version of either is 7.
   */
  APPLICATION_IDENTITY(0x52574944, 5, 16 << 20), // RWID
  /** What {@link #APPLICATION_IDENTITY} has replaced. It has the same body, and is only read. */
  APPLICATION_IDENTITY_4(0x52574944, 4, 16 << 20), // RWID
  MANIFEST(0x5257534e, 1, 1 << 30), // RWSN
  CHECKPOINT(0x52574350, 1, 1 << 30), // RWCP
  SKIPS(0x5257534b, 1, 16 << 20), // RWSK
  DIFFERENCE(0x52574446, 1, 1 << 10), // RWDF
  BACKUP(0x5257424b, 3, 64 << 20); // RWBK

  public static final int PREFIX_BYTES = 12;

  private final int magic;
  private final int version;
  private final int maxBodyBytes;

  Envelope(int magic, int version, int maxBodyBytes) {
    this.magic = magic;
    this.version = version;
    this.maxBodyBytes = maxBodyBytes;
  }

  /** Returns a buffer into which the caller puts the body before calling {@link #seal}. */
  public ByteBuffer allocate(long bodyBytes) throws IOException {
    if (bodyBytes > maxBodyBytes) {
      throw new IOException(
          "size of " + this + ": " + bodyBytes + " (expected: at most " + maxBodyBytes + ")");
    }
    return ByteBuffer.allocate(PREFIX_BYTES + (int) bodyBytes + Integer.BYTES)
        .putInt(magic)
        .putInt(version)
        .putInt((int) bodyBytes);
  }

  public static ByteBuffer seal(ByteBuffer frame) {
    return frame.putInt(checksum(frame, 0, frame.position())).flip();
  }

  /** Returns whether at least four bytes start with this frame's magic number. */
  public boolean matches(ByteBuffer prefix) {
    return prefix.getInt(0) == magic;
  }

  /** Returns whether a frame has this version, given at least its prefix. */
  public boolean hasVersion(ByteBuffer prefix) {
    return prefix.getInt(4) == version;
  }

  /** Returns the size of a whole frame, given at least its prefix. */
  public int frameBytes(Path file, ByteBuffer prefix) throws CorruptedDataException {
    expect(file, "magic number at offset 0", prefix.getInt(0), magic);
    int length = prefix.getInt(8);
    if (length < 0 || length > maxBodyBytes) {
      throw new CorruptedDataException(
          file, "length at offset 8: " + length + " (expected: 0 to " + maxBodyBytes + ")");
    }
    return PREFIX_BYTES + length + Integer.BYTES;
  }

  /** Verifies the checksum and version of a frame that fills its array, and returns the body. */
  public ByteBuffer body(Path file, ByteBuffer frame) throws IOException {
    int end = frame.capacity() - Integer.BYTES;
    expect(file, "checksum at offset " + end, frame.getInt(end), checksum(frame, 0, end));
    checkVersion(file, frame);
    return frame.slice(PREFIX_BYTES, end - PREFIX_BYTES);
  }

  /** Checks the version of a frame whose checksum is correct, given at least its prefix. */
  public void checkVersion(Path file, ByteBuffer prefix) throws IOException {
    expectVersion(file, prefix.getInt(4), version);
  }

  /** Refuses an intact file of another format, but not as damage, whose remedy is to discard it. */
  public static void expectVersion(Path file, int found, int expected) throws IOException {
    if (found != expected) {
      throw new IOException(
          "%s was written by another version of Raftwire: format version %s (expected: %s)"
              .formatted(file, found, expected));
    }
  }

  /** Reads a file and returns the verified body. */
  public ByteBuffer read(Path file) throws IOException {
    return body(file, frame(file));
  }

  /** Reads a file and returns its frame, which only {@link #body} verifies. */
  public ByteBuffer frame(Path file) throws IOException {
    try (FileChannel channel = FileChannel.open(file, READ)) {
      ByteBuffer prefix = ByteBuffer.allocate(PREFIX_BYTES);
      long size = channel.size();
      int expected = DurableFiles.read(channel, prefix, 0) ? frameBytes(file, prefix) : -1;
      if (size != expected) {
        throw new CorruptedDataException(
            file, "its size of " + size + " bytes does not match the length at offset 8");
      }
      ByteBuffer frame = ByteBuffer.allocate(expected);
      DurableFiles.read(channel, frame, 0);
      return frame;
    } catch (NoSuchFileException e) {
      throw new CorruptedDataException(file, "the file is missing");
    }
  }

  public static int checksum(ByteBuffer bytes, int index, int length) {
    CRC32C crc = new CRC32C();
    crc.update(bytes.array(), bytes.arrayOffset() + index, length);
    return (int) crc.getValue();
  }

  public static void expect(Path file, String what, int found, int expected)
      throws CorruptedDataException {
    if (found != expected) {
      throw new CorruptedDataException(
          file, "%s: 0x%x (expected: 0x%x)".formatted(what, found, expected));
    }
  }
}
