// Copyright 2026 The Raftwire Authors
// SPDX-License-Identifier: Apache-2.0
package io.raftwire.raft.storage.internal.snapshot;

import static java.nio.file.StandardCopyOption.ATOMIC_MOVE;
import static java.nio.file.StandardOpenOption.CREATE;
import static java.nio.file.StandardOpenOption.WRITE;

import com.google.protobuf.ByteString;
import io.raftwire.internal.file.DurableFiles;
import io.raftwire.internal.file.FreeSpace;
import io.raftwire.raft.storage.internal.file.CorruptedDataException;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.channels.FileChannel;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.HashSet;
import java.util.HexFormat;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/**
 * The files that a replica need not receive again. They are found by their digests, in these
 * directories:
 *
 * <ul>
 *   <li>{@code <index>.partial} is the one download that is not complete. Its files are named after
 *       their digests, so that any snapshot with the same content continues them.
 *   <li>{@code <index>.snap} is the latest snapshot with data.
 *   <li>{@code <index>.previous} is that snapshot after a checkpoint has replaced it.
 * </ul>
 *
 * <p>Nothing depends on their being intact or durable, since each is verified when it is reused.
 * Guarded by the {@link SnapshotDirectory}.
 */
final class ReusableFiles {

  static final String PARTIAL = "partial";
  static final String PREVIOUS = "previous";

  private final SnapshotDirectory snapshots;
  // The download that writes the partial directory.
  private volatile @Nullable SnapshotExtractor writer;
  // Whether the latest snapshot may be damaged, and so would fail each download that reuses it.
  private boolean suspect;
  // The index of the partial download, or 0 if there is none.
  private volatile long partialIndex;
  private volatile boolean hasPrevious;
  // The index of a complete download that the replica has yet to install, or 0.
  private long verifiedIndex;

  ReusableFiles(SnapshotDirectory snapshots) {
    this.snapshots = snapshots;
  }

  void recover() throws IOException {
    for (long index : snapshots.indexes(PARTIAL)) {
      deletePartial();
      partialIndex = index;
    }
    hasPrevious = !snapshots.indexes(PREVIOUS).isEmpty();
    deleteUnused(0, !snapshots.indexes(SnapshotDirectory.SNAPSHOT).isEmpty());
  }

  private Path partial() {
    return snapshots.path(partialIndex, PARTIAL);
  }

  /** Returns the encoded {@link Inventory}, with as many files as fit in a size. */
  ByteString inventory(int maxBytes) throws IOException {
    Map<String, Path> files = new LinkedHashMap<>();
    SnapshotDirectory.list(partial()).forEach(file -> files.put(DurableFiles.name(file), file));
    files.putAll(completeFiles());
    files.keySet().removeIf(name -> !name.matches("[0-9a-f]{64}"));
    int count = Math.min(files.size(), Inventory.MAX_FILES);
    ByteBuffer out = ByteBuffer.allocate(Math.min(maxBytes, count * Inventory.ITEM_BYTES));
    for (Map.Entry<String, Path> file : files.entrySet()) {
      if (out.remaining() >= Inventory.ITEM_BYTES) {
        out.put(HexFormat.of().parseHex(file.getKey())).putLong(Files.size(file.getValue()));
      }
    }
    return ByteString.copyFrom(out.flip());
  }

  /** Returns the files of the latest snapshot by their digests. */
  private Map<String, Path> completeFiles() throws IOException {
    Map<String, Path> files = new LinkedHashMap<>();
    String kind = hasPrevious ? PREVIOUS : SnapshotDirectory.SNAPSHOT;
    List<Long> indexes = snapshots.indexes(kind);
    if (suspect || indexes.isEmpty()) {
      return files;
    }
    long index = indexes.get(indexes.size() - 1);
    Path root = snapshots.path(index, kind);
    try (ManifestReader items = ManifestReader.open(root, index)) {
      for (Manifest.Item item;
          (item = items.next()) != null && files.size() < Inventory.MAX_FILES; ) {
        if (item.isReusable()) {
          files.put(item.digest(), item.in(root));
        }
      }
    }
    return files;
  }

  /** Gives the partial directory to a download, and deletes the files that it does not continue. */
  void begin(SnapshotExtractor download, long index, ManifestReader items, Inventory inventory)
      throws IOException {
    // The receiver may notice a broken connection long after the sender has opened the next one.
    if (writer != null) {
      writer.supersede();
    }
    writer = download;
    Set<String> continued = new HashSet<>();
    for (Manifest.Item item; (item = items.next()) != null; ) {
      if (inventory.omitted(item) > 0) {
        continued.add(item.digest());
      }
    }
    items.rewind();
    for (Path file : SnapshotDirectory.list(partial())) {
      if (!continued.contains(DurableFiles.name(file))) {
        DurableFiles.deleteRecursively(file);
      }
    }
    Path renamed = snapshots.path(index, PARTIAL);
    if (!Files.isDirectory(partial())) {
      DurableFiles.createDirectory(renamed);
    } else if (index != partialIndex) {
      Files.move(partial(), renamed, ATOMIC_MOVE);
    }
    partialIndex = index;
  }

  /** Opens the file that receives an item. It is never a link to a file of a snapshot. */
  FileChannel open(Manifest.Item item) throws IOException {
    return DurableFiles.open(partial().resolve(item.digest()), CREATE, WRITE);
  }

  /** Puts the files of a complete download in their places, and verifies those that are reused. */
  void assemble(Path root, ManifestReader items, Inventory inventory, FreeSpace space)
      throws IOException {
    Map<String, Path> sources = completeFiles();
    suspect = true; // Until the result is published.
    for (Manifest.Item item; (item = items.next()) != null; ) {
      snapshots.checkOpen();
      if (!item.isReusable()) {
        continue;
      }
      Path target = item.in(root);
      SnapshotExtractor.requireUnused(target);
      Path received = partial().resolve(item.digest());
      Path source = sources.put(item.digest(), target);
      boolean moved =
          (source == null || inventory.omitted(item) < item.size()) && Files.exists(received);
      if (moved) {
        Files.move(received, target, ATOMIC_MOVE);
      } else if (source != null) {
        DurableFiles.linkOrCopy(source, target, space);
      }
      // A file that has arrived in one piece was verified on its way.
      boolean verified = moved ? inventory.omitted(item) == 0 : isVerifiedLink(source, target);
      if (!verified && !item.equals(Manifest.seal(root, item.path()))) {
        throw new CorruptedDataException(target, "a reused file does not match its checksum");
      }
    }
    items.rewind();
    verifiedIndex = partialIndex;
  }

  // A verification that outlasts the sender's timeout would otherwise fail each attempt, since the
  // leader may have a later snapshot each time.
  private boolean isVerifiedLink(@Nullable Path source, Path target) throws IOException {
    return source != null
        && source.startsWith(snapshots.snapshot(verifiedIndex))
        && Files.isSameFile(source, target);
  }

  /** Notes that the log refers to the snapshot at an index, whose files may be kept for long. */
  void recorded(long index) {
    if (verifiedIndex <= index) {
      verifiedIndex = 0;
    }
  }

  /**
   * Notes the end of a download.
   *
   * @param failed whether the cause was here, and not in the connection
   */
  void ended(SnapshotExtractor download, boolean failed) throws IOException {
    if (download.equals(writer)) {
      writer = null;
      if (failed) {
        deleteUnused(Long.MAX_VALUE, true);
      }
    }
  }

  /** Makes the next transfer a full one. */
  void distrust() throws IOException {
    suspect = true;
    deleteUnused(Long.MAX_VALUE, true);
  }

  /** Notes that there is a new snapshot with data. */
  void published() throws IOException {
    suspect = false;
    deleteUnused(0, true);
  }

  /** Keeps the files of a snapshot that is being deleted. */
  void keep(Path deleted, long index) throws IOException {
    deleteUnused(0, true);
    Files.move(deleted, snapshots.path(index, PREVIOUS), ATOMIC_MOVE);
    hasPrevious = true;
  }

  /** Returns whether {@link #deleteUnused} may have work. Needs no lock. */
  boolean hasUnused(long reached, boolean previous) {
    return (writer == null && partialIndex != 0 && partialIndex <= reached)
        || (previous && hasPrevious);
  }

  /** Deletes an interrupted download up to an index, and optionally the previous snapshot. */
  void deleteUnused(long reached, boolean previous) throws IOException {
    if (writer == null && partialIndex <= reached) {
      deletePartial();
    }
    if (previous && hasPrevious) {
      hasPrevious = false;
      for (long index : snapshots.indexes(PREVIOUS)) {
        DurableFiles.deleteRecursively(snapshots.path(index, PREVIOUS));
      }
    }
  }

  private void deletePartial() throws IOException {
    if (partialIndex != 0) {
      DurableFiles.deleteRecursively(partial());
      partialIndex = 0;
    }
  }
}
