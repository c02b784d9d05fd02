// Copyright 2026 The Raftwire Authors
// SPDX-License-Identifier: Apache-2.0
package io.raftwire.simulation.internal.disk;

import io.raftwire.simulation.internal.kernel.SimulationLoop;
import io.raftwire.simulation.internal.kernel.Statistic;
import java.nio.ByteBuffer;
import java.nio.channels.FileLock;
import java.util.Arrays;
import java.util.BitSet;
import java.util.List;
import java.util.NavigableMap;
import java.util.TreeMap;
import org.jspecify.annotations.Nullable;

/** A file or directory of a {@link Disk}, as the page cache has it and as the medium has it. */
public final class Inode {

  static final int SECTOR = 512;
  private static final byte[] EMPTY = {};

  final boolean directory;
  public final NavigableMap<String, Inode> children = new TreeMap<>();
  final NavigableMap<String, Inode> durableChildren = new TreeMap<>();
  @Nullable Inode durableParent;
  String durableName = "";
  long durableSequence;
  @Nullable FileLock lock;

  // Both arrays have the same length, and are zero after their size.
  private byte[] cached = EMPTY;
  private byte[] durable = EMPTY;
  private int size;
  private int durableSize;
  private final BitSet dirty = new BitSet();

  Inode(boolean directory) {
    this.directory = directory;
  }

  public int size() {
    return size;
  }

  int read(ByteBuffer target, long position) {
    if (position >= size) {
      return target.hasRemaining() ? -1 : 0;
    }
    int length = Math.min(target.remaining(), size - (int) position);
    target.put(cached, (int) position, length);
    return length;
  }

  void write(ByteBuffer source, int position, int length) {
    if (length == 0) {
      return;
    }
    int end = position + length;
    if (end > cached.length) {
      int capacity = Math.max(sectors(end) * SECTOR, 2 * cached.length);
      cached = Arrays.copyOf(cached, capacity);
      durable = Arrays.copyOf(durable, capacity);
    }
    source.get(cached, position, length);
    dirty.set(position / SECTOR, sectors(end));
    size = Math.max(size, end);
  }

  public void truncate(int length) {
    if (length < size) {
      Arrays.fill(cached, length, size, (byte) 0);
      dirty.set(length / SECTOR, sectors(size));
      size = length;
    }
  }

  public void sync() {
    for (int i = dirty.nextSetBit(0); i >= 0; i = dirty.nextSetBit(i + 1)) {
      System.arraycopy(cached, i * SECTOR, durable, i * SECTOR, SECTOR);
    }
    dirty.clear();
    durableSize = size;
  }

  /**
   * Loses each unsynced sector, and the unsynced size, with a probability. Half of the time the
   * first sectors are spared, because otherwise the start of a long write would never survive.
   */
  void loseUnsynced(SimulationLoop loop, double probability) {
    int lost = 0;
    int first = Math.max(0, dirty.nextSetBit(0));
    if (probability < 1 && dirty.cardinality() > 1 && loop.chance(0.5)) {
      first = (int) loop.between(first, dirty.length() - 1);
    }
    for (int i = dirty.nextSetBit(first); i >= 0; i = dirty.nextSetBit(i + 1)) {
      if (loop.chance(probability)) {
        System.arraycopy(durable, i * SECTOR, cached, i * SECTOR, SECTOR);
        lost++;
      }
    }
    if (lost > 0 && lost < dirty.cardinality()) {
      loop.count(Statistic.TORN_WRITE);
    }
    if (size != durableSize && loop.chance(probability)) {
      size = durableSize;
    }
    Arrays.fill(cached, size, cached.length, (byte) 0);
    System.arraycopy(cached, 0, durable, 0, cached.length);
    dirty.clear();
    durableSize = size;
  }

  /** Returns the synced size without trailing zeros, which may be preallocated space. */
  public int usedBytes() {
    int used = Math.min(size, durableSize);
    while (used > 0 && durable[used - 1] == 0) {
      used--;
    }
    return used;
  }

  public void flip(int position, int bit) {
    cached[position] = (byte) (cached[position] ^ (1 << bit));
    durable[position] = (byte) (durable[position] ^ (1 << bit));
  }

  /** Returns this file, or all files below this directory. */
  public List<Inode> files() {
    return directory
        ? children.values().stream().flatMap(child -> child.files().stream()).toList()
        : List.of(this);
  }

  private static int sectors(int bytes) {
    return (bytes + SECTOR - 1) / SECTOR;
  }
}
