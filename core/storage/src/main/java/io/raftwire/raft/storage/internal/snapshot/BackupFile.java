// Copyright 2026 The Raftwire Authors
// SPDX-License-Identifier: Apache-2.0
package io.raftwire.raft.storage.internal.snapshot;

import static java.nio.file.StandardOpenOption.CREATE_NEW;
import static java.nio.file.StandardOpenOption.READ;
import static java.nio.file.StandardOpenOption.WRITE;

import io.raftwire.internal.Writeback;
import io.raftwire.internal.file.DurableFiles;
import io.raftwire.internal.file.FreeSpace;
import io.raftwire.raft.storage.internal.file.CorruptedDataException;
import io.raftwire.raft.storage.internal.file.Envelope;
import java.io.Closeable;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.channels.FileChannel;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Objects;
import java.util.zip.CRC32C;

/**
 * A backup: one snapshot for each of some groups, in a single file. Methods block on the disk.
 *
 * <pre>
 * +-------------------------------------------------------------------------+
 * | magic "RWBK" (4)  version (4)  length of the body (4)                   |
 * | body: id of the backup (8)                                              |
 * |       for each group: group (8)  index (8)  term (8)  replicas (4)      |
 * |                       length of its archive (8)  its checksum (4)       |
 * | checksum of all that (4)                                                |
 * +-------------------------------------------------------------------------+
 * | archive of the first group: manifest, header (request ids), data        |
 * +-------------------------------------------------------------------------+
 * | ... archive of the last group, which ends the file                      |
 * +-------------------------------------------------------------------------+
 * </pre>
 *
 * <p>The first part is an {@link Envelope}, and {@link Manifest} describes an archive. A backup has
 * no members and no cluster id, since the restored cluster has its own.
 *
 * @param id random and positive
 * @param sections in the order of the groups
 * @param omitted the groups that the cluster had besides these. The table has them with one
 *     replica, and otherwise with zeros.
 * @param deleted the groups that the cluster had deleted. The table has them with zeros.
 */
public record BackupFile(
    Path path, long id, List<BackupFile.Section> sections, List<Long> omitted, List<Long> deleted) {
  private static final int SECTION_BYTES = 40;
  private static final int BUFFER_BYTES = 64 << 10;

  /**
   * A group's snapshot, and the bytes of the file that hold its archive.
   *
   * @param replicas how many a host's group should have; 0 for a node
   */
  public record Section(
      long group, long index, long term, int replicas, long offset, long length, int checksum) {}

  private interface Chunks {
    void accept(ByteBuffer chunk) throws IOException;
  }

  /** Reads and verifies the table of groups and the file's size, but not the archives. */
  public static BackupFile open(Path path) throws IOException {
    try (FileChannel file = FileChannel.open(path, READ)) {
      ByteBuffer prefix = ByteBuffer.allocate(Envelope.PREFIX_BYTES);
      requireSize(path, file, Envelope.PREFIX_BYTES);
      if (!DurableFiles.read(file, prefix, 0) || !Envelope.BACKUP.matches(prefix)) {
        throw new IOException(path + " is not a backup (expected: a file that starts with RWBK)");
      }
      int frameBytes = Envelope.BACKUP.frameBytes(path, prefix);
      requireSize(path, file, frameBytes);
      ByteBuffer frame = ByteBuffer.allocate(frameBytes);
      DurableFiles.read(file, frame, 0);
      ByteBuffer body = Envelope.BACKUP.body(path, frame);
      if (body.remaining() % SECTION_BYTES != Long.BYTES || body.getLong(0) <= 0) {
        throw new CorruptedDataException(path, "the table of groups is malformed");
      }
      long id = body.getLong();
      List<Section> sections = new ArrayList<>();
      List<Long> omitted = new ArrayList<>();
      List<Long> deleted = new ArrayList<>();
      long end = frameBytes;
      while (body.hasRemaining()) {
        Section next =
            new Section(
                body.getLong(),
                body.getLong(),
                body.getLong(),
                body.getInt(),
                end,
                body.getLong(),
                body.getInt());
        if (next.equals(new Section(next.group(), 0, 0, next.replicas(), end, 0, 0))) {
          (next.replicas() == 0 ? deleted : omitted).add(next.group());
        } else if (next.index() <= 0 || next.term() <= 0 || end + next.length() <= end) {
          throw new CorruptedDataException(path, next + " (expected: positive numbers)");
        } else {
          sections.add(next);
          end += next.length();
        }
      }
      requireSize(path, file, end);
      if (file.size() > end) {
        throw new CorruptedDataException(
            path, "it has trailing bytes, size: " + file.size() + " (expected: " + end + ")");
      }
      sections.sort(Comparator.comparingLong(Section::group));
      return new BackupFile(
          path, id, List.copyOf(sections), List.copyOf(omitted), List.copyOf(deleted));
    }
  }

  private static void requireSize(Path path, FileChannel file, long size) throws IOException {
    if (file.size() < size) {
      throw new CorruptedDataException(
          path, "it is truncated, size: " + file.size() + " (expected: at least " + size + ")");
    }
  }

  /** Verifies the checksum of a group's archive. */
  public void verify(Section section) throws IOException {
    read(section, chunk -> {});
  }

  /** Opens the list of files with which a group's archive starts. The caller closes it. */
  public ManifestReader manifest(Section section) throws IOException {
    return new ManifestReader(path, path, section.offset(), section.index());
  }

  /**
   * Saves a group's snapshot under a new index, atomically and durably; after a failure nothing of
   * it remains.
   */
  public void extract(Section section, SnapshotDirectory snapshots, long index) throws IOException {
    Path temporary = snapshots.createTemporary();
    try (SnapshotExtractor extractor =
        new SnapshotExtractor(
            temporary, section.index(), SnapshotDirectory.Encoding.ARCHIVE, snapshots::isClosed)) {
      read(section, extractor::write);
      extractor.finish();
      snapshots.change(() -> Manifest.replaceIndex(temporary, index));
      snapshots.publish(temporary, index);
    } catch (Throwable e) {
      DurableFiles.closeAfter(e, () -> snapshots.discard(temporary));
      throw e;
    }
  }

  private void read(Section section, Chunks chunks) throws IOException {
    CRC32C crc = new CRC32C();
    ByteBuffer buffer = ByteBuffer.allocate((int) Math.min(BUFFER_BYTES, section.length()));
    try (FileChannel file = FileChannel.open(path, READ)) {
      for (long at = 0; at < section.length(); at += BUFFER_BYTES) {
        buffer.clear().limit((int) Math.min(BUFFER_BYTES, section.length() - at));
        if (!DurableFiles.read(file, buffer, section.offset() + at)) {
          throw new CorruptedDataException(path, "it is truncated");
        }
        crc.update(buffer.flip().duplicate());
        chunks.accept(buffer);
      }
    }
    Envelope.expect(
        path, "checksum of group " + section.group(), (int) crc.getValue(), section.checksum());
  }

  /** Writes a backup under a temporary name, and renames it when it is complete. Thread-safe. */
  public static final class Writer implements Closeable {
    private final Path path;
    private final Path temporary;
    private final ByteBuffer table;
    private final FileChannel file;
    private final FreeSpace space;
    private final Writeback writeback;
    private final CRC32C crc = new CRC32C();
    private long sectionStart;
    private long position;

    /** Creates the temporary file, beside the path, for an exact number of groups. */
    public Writer(Path path, long id, int groups) throws IOException {
      this.path = path;
      temporary = path.resolveSibling("%s.%x.tmp".formatted(path.getFileName(), id));
      table = Envelope.BACKUP.allocate(Long.BYTES + (long) SECTION_BYTES * groups).putLong(id);
      sectionStart = table.capacity();
      position = sectionStart;
      // The volume may be that of a member's log.
      space = new FreeSpace(Objects.requireNonNull(temporary.toAbsolutePath().getParent()));
      writeback = new Writeback(temporary);
      file = DurableFiles.open(temporary, CREATE_NEW, WRITE);
    }

    /** Appends bytes to the current group's archive. */
    public synchronized void write(ByteBuffer bytes) throws IOException {
      int length = bytes.remaining();
      space.take(length);
      crc.update(bytes.duplicate());
      DurableFiles.write(file, bytes, position);
      position += length;
      writeback.written(file, length);
    }

    /** Discards the current group's archive. */
    public synchronized void discardGroup() throws IOException {
      file.truncate(sectionStart);
      position = sectionStart;
      crc.reset();
    }

    /** Ends the current group's archive. */
    public synchronized void endGroup(long group, long index, long term, int replicas) {
      table.putLong(group).putLong(index).putLong(term).putInt(replicas);
      table.putLong(position - sectionStart).putInt((int) crc.getValue());
      sectionStart = position;
      crc.reset();
    }

    /** Makes the backup durable under its name, given whether to verify all its bytes before. */
    public synchronized void commit(boolean readBack) throws IOException {
      DurableFiles.write(file, Envelope.seal(table), 0);
      writeback.force(file);
      file.close();
      if (readBack) {
        BackupFile written = open(temporary);
        for (Section section : written.sections()) {
          written.verify(section);
        }
      }
      DurableFiles.rename(temporary, path);
    }

    /** Deletes the file unless it is committed. */
    @Override
    public synchronized void close() throws IOException {
      try {
        file.close();
      } finally {
        Files.deleteIfExists(temporary);
      }
    }
  }
}
