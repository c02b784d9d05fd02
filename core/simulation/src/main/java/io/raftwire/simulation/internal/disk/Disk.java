// Copyright 2026 The Raftwire Authors
// SPDX-License-Identifier: Apache-2.0
package io.raftwire.simulation.internal.disk;

import io.raftwire.simulation.internal.kernel.InjectedFault;
import io.raftwire.simulation.internal.kernel.SimulationLoop;
import io.raftwire.simulation.internal.kernel.Statistic;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.Iterator;
import java.util.List;
import java.util.Objects;
import org.jspecify.annotations.Nullable;

/**
 * A member's disk, which outlives its processes. A power loss loses any subset of the unsynced
 * sectors and directory operations; a rename is atomic.
 */
public final class Disk {

  /** A directory operation that is not durable: a creation, a rename or a deletion. */
  private record Link(
      long sequence, Inode inode, @Nullable Inode from, @Nullable Inode to, String name) {}

  /** The capacity of a disk that no run can fill. */
  public static final long UNLIMITED = 1L << 40;

  public final Inode root = new Inode(true);
  private final SimulationLoop loop;
  private final List<Link> unsynced = new ArrayList<>();
  private long sequence;

  /** Whether files can neither be created nor grow. */
  public boolean full;

  /** The size of the volume in bytes. A write beyond it fails, which is not an injected fault. */
  public long capacity = UNLIMITED;

  /** The space that the files of other programs take. */
  public long foreignBytes;

  /** The space beyond the capacity that a write may take, for a store's temporary files. */
  public long temporaryBytes;

  /** Whether the next fsync fails. */
  public boolean failNextSync;

  /** Whether an operation has ever failed. */
  public boolean failed;

  /** Whether a durable state machine's store reports an index beyond the log. */
  public boolean storeAhead;

  /** The path of a durable state machine's store, or empty. */
  public List<String> store = List.of();

  public Disk(SimulationLoop loop) {
    this.loop = loop;
  }

  public @Nullable Inode find(List<String> names) {
    Inode inode = root;
    for (int i = 0; i < names.size() && inode != null; i++) {
      inode = inode.children.get(names.get(i));
    }
    return inode;
  }

  /** Durably copies a file or a directory from the root of another disk to that of this one. */
  public void copy(Disk source, String name, String newName) {
    put(root, newName, copy(Objects.requireNonNull(source.root.children.get(name), name)));
  }

  private Inode copy(Inode source) {
    Inode copy = new Inode(source.directory);
    ByteBuffer content = ByteBuffer.allocate(source.size());
    source.read(content, 0);
    copy.write(content.flip(), 0, source.size());
    copy.sync();
    source.children.forEach((name, child) -> put(copy, name, copy(child)));
    return copy;
  }

  private void put(Inode parent, String name, Inode inode) {
    parent.children.put(name, inode);
    persist(new Link(++sequence, inode, null, parent, name));
  }

  /** Returns the free space in bytes. */
  public long free() {
    return full ? 0 : Math.max(0, capacity - foreignBytes - used());
  }

  /** Returns the size of all files in bytes. */
  public long used() {
    return used(root);
  }

  /** Returns the size of the files at or below a path in bytes. */
  public long used(List<String> names) {
    Inode inode = find(names);
    return inode == null ? 0 : used(inode);
  }

  private static long used(Inode inode) {
    long bytes = inode.size();
    for (Inode child : inode.children.values()) {
      bytes += used(child);
    }
    return bytes;
  }

  Inode create(Inode parent, String name, boolean directory) throws IOException {
    checkSpace();
    Inode inode = new Inode(directory);
    parent.children.put(name, inode);
    unsynced.add(new Link(++sequence, inode, null, parent, name));
    return inode;
  }

  /** Renames an entry, or deletes it if there is no new parent. */
  void move(Inode parent, String name, @Nullable Inode newParent, String newName) {
    Inode inode = Objects.requireNonNull(parent.children.remove(name));
    if (newParent != null) {
      newParent.children.put(newName, inode);
    } else if (parent.durableName.equals("log")) {
      loop.count(Statistic.SEGMENT_DELETED);
    }
    unsynced.add(new Link(++sequence, inode, parent, newParent, newName));
  }

  void checkSpace() throws IOException {
    if (full) {
      failed = true;
      loop.count(Statistic.DISK_FULL);
      throw new InjectedFault("No space left on device", true);
    }
  }

  /** Fails unless a file can grow by a number of bytes. */
  void checkCapacity(long bytes) throws IOException {
    if (bytes > 0 && capacity != UNLIMITED && bytes > free() + temporaryBytes) {
      throw new IOException(
          "No space left on device: " + bytes + " more bytes, with " + free() + " free");
    }
  }

  void sync(Inode inode) throws IOException {
    if (failNextSync) {
      failNextSync = false;
      failed = true;
      loop.count(Statistic.FSYNC_FAILED);
      inode.loseUnsynced(loop, 0.5);
      throw new InjectedFault("Input/output error", true);
    }
    if (!inode.directory) {
      inode.sync();
      return;
    }
    for (Iterator<Link> links = unsynced.iterator(); links.hasNext(); ) {
      Link link = links.next();
      if (inode.equals(link.from) || inode.equals(link.to)) {
        persist(link);
        links.remove();
      }
    }
  }

  public void losePower() {
    double probability = loop.pick(List.of(0.1, 0.5, 0.5, 1.0));
    // A file system commits its journal before it reuses the space of deleted files.
    long deleted =
        unsynced.stream().filter(link -> link.to == null).mapToLong(link -> used(link.inode)).sum();
    boolean committed = deleted > capacity - foreignBytes - used();
    for (Link link : unsynced) {
      if (loop.chance(probability) && !committed) {
        loop.count(Statistic.DIRECTORY_OPERATION_LOST);
      } else {
        persist(link);
      }
    }
    unsynced.clear();
    revert(root, probability);
  }

  private void revert(Inode inode, double probability) {
    inode.loseUnsynced(loop, probability);
    inode.children.clear();
    inode.children.putAll(inode.durableChildren);
    inode.children.values().forEach(child -> revert(child, probability));
  }

  private static void persist(Link link) {
    Inode inode = link.inode;
    if (link.sequence < inode.durableSequence) {
      return;
    }
    if (inode.durableParent != null) {
      inode.durableParent.durableChildren.remove(inode.durableName, inode);
    }
    if (link.to != null) {
      link.to.durableChildren.put(link.name, inode);
    }
    inode.durableSequence = link.sequence;
    inode.durableParent = link.to;
    inode.durableName = link.name;
  }
}
