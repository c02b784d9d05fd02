// Copyright 2026 The Raftwire Authors
// SPDX-License-Identifier: Apache-2.0
package io.raftwire.examples.etcd.store.mvcc;

import java.util.Arrays;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/**
 * An interval tree of watches, ordered by range start. Each node stores the maximum range end of
 * its subtree, so a lookup skips subtrees that cannot contain the key. The tree is a treap,
 * balanced by random priorities, and its nodes are immutable.
 */
final class WatchTree {

  private final Watch watch;
  private final byte[] start;

  /** The exclusive range end; null if the range is unbounded. */
  private final byte @Nullable [] end;

  private final byte @Nullable [] farthestEnd;
  private final @Nullable WatchTree left;
  private final @Nullable WatchTree right;

  private WatchTree(Watch watch) {
    this.watch = watch;
    this.start = watch.key().toByteArray();
    this.end = Watch.isOpen(watch.end()) ? null : watch.end().toByteArray();
    this.farthestEnd = end;
    this.left = null;
    this.right = null;
  }

  private WatchTree(@Nullable WatchTree left, WatchTree node, @Nullable WatchTree right) {
    this.watch = node.watch;
    this.start = node.start;
    this.end = node.end;
    this.farthestEnd = farther(farther(end, left), right);
    this.left = left;
    this.right = right;
  }

  static WatchTree add(@Nullable WatchTree tree, Watch watch) {
    return add(tree, new WatchTree(watch));
  }

  private static WatchTree add(@Nullable WatchTree tree, WatchTree one) {
    if (tree == null) {
      return one;
    }
    if (one.compareTo(tree) < 0) {
      WatchTree below = add(tree.left, one);
      return below.isAbove(tree)
          ? new WatchTree(below.left, below, new WatchTree(below.right, tree, tree.right))
          : new WatchTree(below, tree, tree.right);
    }
    WatchTree below = add(tree.right, one);
    return below.isAbove(tree)
        ? new WatchTree(new WatchTree(tree.left, tree, below.left), below, below.right)
        : new WatchTree(tree.left, tree, below);
  }

  /** Returns the tree without the watch, or null if the result is empty. */
  static @Nullable WatchTree remove(@Nullable WatchTree tree, Watch watch) {
    return remove(tree, new WatchTree(watch));
  }

  private static @Nullable WatchTree remove(@Nullable WatchTree tree, WatchTree one) {
    if (tree == null) {
      return null;
    }
    int order = one.compareTo(tree);
    if (order == 0) {
      return join(tree.left, tree.right);
    }
    return order < 0
        ? new WatchTree(remove(tree.left, one), tree, tree.right)
        : new WatchTree(tree.left, tree, remove(tree.right, one));
  }

  private static @Nullable WatchTree join(@Nullable WatchTree left, @Nullable WatchTree right) {
    if (left == null || right == null) {
      return left == null ? right : left;
    }
    return left.isAbove(right)
        ? new WatchTree(left.left, left, join(left.right, right))
        : new WatchTree(join(left, right.left), right, right.right);
  }

  /** Visits the watches whose ranges contain a key. */
  static void find(@Nullable WatchTree tree, byte[] key, Consumer<Watch> visitor) {
    if (tree == null || !isAfter(tree.farthestEnd, key)) {
      return;
    }
    find(tree.left, key, visitor);
    if (Arrays.compareUnsigned(tree.start, key) <= 0) {
      if (isAfter(tree.end, key)) {
        visitor.accept(tree.watch);
      }
      find(tree.right, key, visitor);
    }
  }

  /** Visits all watches. */
  static void forEach(@Nullable WatchTree tree, Consumer<Watch> visitor) {
    if (tree != null) {
      forEach(tree.left, visitor);
      visitor.accept(tree.watch);
      forEach(tree.right, visitor);
    }
  }

  private int compareTo(WatchTree other) {
    int order = Arrays.compareUnsigned(start, other.start);
    return order != 0 ? order : Long.compare(watch.id(), other.watch.id());
  }

  private boolean isAbove(WatchTree other) {
    return priority() > other.priority();
  }

  private long priority() {
    // Scrambles the sequential IDs (Fibonacci hashing).
    return watch.id() * 0x9E3779B97F4A7C15L;
  }

  private static byte @Nullable [] farther(byte @Nullable [] end, @Nullable WatchTree tree) {
    return tree == null || end == null || !isAfter(tree.farthestEnd, end) ? end : tree.farthestEnd;
  }

  private static boolean isAfter(byte @Nullable [] end, byte[] key) {
    return end == null || Arrays.compareUnsigned(end, key) > 0;
  }
}
