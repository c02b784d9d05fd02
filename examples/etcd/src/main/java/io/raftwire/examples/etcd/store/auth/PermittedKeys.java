// Copyright 2026 The Raftwire Authors
// SPDX-License-Identifier: Apache-2.0
package io.raftwire.examples.etcd.store.auth;

import com.google.protobuf.ByteString;
import java.util.Comparator;
import org.jspecify.annotations.Nullable;

/**
 * The keys that a user may read, or write.
 *
 * <p>An inverted range, whose end does not follow its start, has no keys. etcd permits it if a
 * search of its interval tree (pkg/adt) finds the start, but that search prunes subtrees by the
 * end, so the result depends on the shape of the tree. All members must agree, since the range may
 * be part of a transaction that writes, so this class builds the same red-black tree.
 */
final class PermittedKeys {

  private static final Comparator<Range> RANGES =
      Comparator.comparing(Range::start, KeyRanges.ENDS).thenComparing(Range::end, KeyRanges.ENDS);

  private final KeyRanges union = new KeyRanges();
  private @Nullable Node root;

  /** Adds a range in request notation. The order of the calls determines the shape of the tree. */
  void add(ByteString key, ByteString end) {
    union.add(key, end);
    root = insert(root, new Range(key, KeyRanges.end(key, end))).colored(false);
  }

  /** Returns whether a range in request notation is permitted. */
  boolean contain(ByteString key, ByteString end) {
    return KeyRanges.isValid(key, end) ? union.contain(key, end) : finds(root, key, end);
  }

  private static boolean finds(@Nullable Node node, ByteString key, ByteString end) {
    if (node == null) {
      return false;
    }
    if (precedes(key, node.range.start)) {
      return finds(node.left, key, end);
    }
    return precedes(key, node.range.end)
        || (precedes(key, node.maxEnd)
            && precedes(node.range.start, end)
            && (finds(node.left, key, end) || finds(node.right, key, end)));
  }

  private static Node insert(@Nullable Node node, Range range) {
    if (node == null) {
      return Node.of(range, true, null, null);
    }
    boolean left = RANGES.compare(range, node.range) < 0;
    Node child = insert(node.child(left), range);
    Node outer = child.child(left);
    Node inner = child.child(!left);
    Node uncle = node.child(!left);
    if (!child.red || !(isRed(outer) || isRed(inner))) {
      return node.with(left, child);
    }
    if (uncle != null && uncle.red) {
      return node.with(left, child.colored(false)).with(!left, uncle.colored(false)).colored(true);
    }
    if (inner != null && inner.red) {
      child = inner.with(left, child.with(!left, inner.child(left)));
    }
    return child.with(!left, node.with(left, child.child(!left)).colored(true)).colored(false);
  }

  private static boolean isRed(@Nullable Node node) {
    return node != null && node.red;
  }

  private static boolean precedes(ByteString one, ByteString other) {
    return KeyRanges.ENDS.compare(one, other) < 0;
  }

  private record Range(ByteString start, ByteString end) {}

  private record Node(
      Range range, boolean red, @Nullable Node left, @Nullable Node right, ByteString maxEnd) {

    static Node of(Range range, boolean red, @Nullable Node left, @Nullable Node right) {
      return new Node(range, red, left, right, maxEnd(left, maxEnd(right, range.end)));
    }

    private static ByteString maxEnd(@Nullable Node node, ByteString end) {
      return node != null && precedes(end, node.maxEnd) ? node.maxEnd : end;
    }

    @Nullable Node child(boolean isLeft) {
      return isLeft ? left : right;
    }

    Node with(boolean isLeft, @Nullable Node child) {
      return of(range, red, isLeft ? child : left, isLeft ? right : child);
    }

    Node colored(boolean isRed) {
      return new Node(range, isRed, left, right, maxEnd);
    }
  }
}
