// Copyright 2026 The Raftwire Authors
// SPDX-License-Identifier: Apache-2.0
package io.raftwire.examples.etcd.store.bolt;

import com.google.protobuf.ByteString;
import java.io.Closeable;
import java.io.IOException;
import java.nio.ByteOrder;
import java.nio.channels.FileChannel;
import java.nio.file.Path;
import java.util.function.BiConsumer;
import org.jspecify.annotations.Nullable;

/**
 * Reads a bbolt file, the format of etcd's database snapshots. Any structural corruption results in
 * a {@link BoltException}. Holds one page per tree level and one value in memory.
 */
public final class BoltFile implements Closeable {

  /** A bucket header holds the root page and a sequence; root page 0 marks an inline bucket. */
  static final int BUCKET_HEADER = 16;

  /** With bbolt's minimum of two keys per page, a deeper tree would not fit on any disk. */
  private static final int MAX_DEPTH = 64;

  private final FileChannel file;
  private final Meta meta;

  /**
   * Opens a file, ignoring any data after its last page.
   *
   * @throws BoltException if the file is not a bbolt database or is truncated
   */
  public BoltFile(Path path) throws IOException {
    file = FileChannel.open(path);
    try {
      meta = meta(path);
    } catch (IOException | RuntimeException e) {
      file.close();
      throw e;
    }
  }

  private Meta meta(Path path) throws IOException {
    Meta newest = metaAt(0);
    if (newest == null) {
      // The second meta page's offset is the page size, which is unknown: try each valid size.
      for (int size = Meta.MIN_PAGE_SIZE; newest == null && size <= Meta.MAX_PAGE_SIZE; size *= 2) {
        newest = metaAt(size);
      }
    } else {
      Meta second = metaAt(newest.pageSize());
      if (second != null && second.transaction() > newest.transaction()) {
        newest = second;
      }
    }
    if (newest == null) {
      throw new BoltException(path + ": not a bbolt database, both meta pages are invalid");
    }
    long availablePages = file.size() / newest.pageSize();
    if (newest.pages() < 0 || newest.pages() > availablePages) {
      throw new BoltException(
          "%s: truncated, it has %d of its %s pages of %d bytes"
              .formatted(
                  path, availablePages, Long.toUnsignedString(newest.pages()), newest.pageSize()));
    }
    return newest;
  }

  private @Nullable Meta metaAt(long offset) throws IOException {
    Meta found = Meta.read(Page.read(file, offset + Page.HEADER, Meta.SIZE));
    return found != null
            && Integer.bitCount(found.pageSize()) == 1
            && found.pageSize() >= Meta.MIN_PAGE_SIZE
            && found.pageSize() <= Meta.MAX_PAGE_SIZE
        ? found
        : null;
  }

  /**
   * Visits all keys of a bucket with their values, in order.
   *
   * @throws BoltException if the bucket does not exist or a page is corrupt
   */
  public void scan(String bucket, BiConsumer<ByteString, ByteString> visitor) throws IOException {
    ByteString name = ByteString.copyFromUtf8(bucket);
    Page first = new Page(file, 0, 0, meta.pageSize());
    boolean[] found = {false};
    Walk names =
        new Walk(
            (page, index) -> {
              if (page.key(index).equals(name)) {
                found[0] = true;
                scan(root(page, index), visitor);
              }
            });
    Page root = follow(first, meta.root());
    names.visit(root, 0);
    if (!found[0]) {
      throw root.corruption("there is no bucket " + bucket);
    }
  }

  private void scan(Page root, BiConsumer<ByteString, ByteString> visitor) throws IOException {
    Walk keys =
        new Walk(
            (page, index) -> {
              if (page.isBucket(index)) {
                throw page.corruption("value %d is a bucket within a bucket".formatted(index));
              }
              visitor.accept(page.key(index), page.value(index));
            });
    keys.visit(root, 0);
  }

  /** Returns the root page of the bucket that an element of {@code names} describes. */
  private Page root(Page names, int index) throws IOException {
    ByteString header = names.value(index);
    if (!names.isBucket(index) || header.size() < BUCKET_HEADER) {
      throw names.corruption("value " + index + " is not a bucket");
    }
    long root = header.asReadOnlyByteBuffer().order(ByteOrder.LITTLE_ENDIAN).getLong(0);
    return root == 0 ? names.inlinePage(index, BUCKET_HEADER) : follow(names, root);
  }

  private Page follow(Page from, long id) throws IOException {
    if (id < 2 || id >= meta.pages()) {
      throw from.corruption(
          "it references page %s, expected 2 to %d"
              .formatted(Long.toUnsignedString(id), meta.pages() - 1));
    }
    Page page = new Page(file, id, id * meta.pageSize(), meta.pageSize());
    if (page.writtenId() != id) {
      throw page.corruption("its header has page ID " + Long.toUnsignedString(page.writtenId()));
    }
    if (id + page.overflow() >= meta.pages()) {
      throw page.corruption(
          "its %d overflow pages extend past the last page".formatted(page.overflow()));
    }
    return page;
  }

  @Override
  public void close() throws IOException {
    file.close();
  }

  /** Receives the elements of leaf pages. */
  private interface Visitor {
    void visit(Page leaf, int index) throws IOException;
  }

  /** A tree traversal. It requires ascending keys, so it terminates even on a corrupt file. */
  private final class Walk {

    private final Visitor visitor;
    private ByteString last = ByteString.EMPTY;

    Walk(Visitor visitor) {
      this.visitor = visitor;
    }

    void visit(Page page, int depth) throws IOException {
      if (page.count() == 0 && depth > 0) {
        throw page.corruption("it is empty");
      }
      if (depth > MAX_DEPTH) {
        throw page.corruption("it is %d levels below its bucket".formatted(depth));
      }
      if (page.flags() != Page.BRANCH && page.flags() != Page.LEAF) {
        throw page.corruption("flags %#x, expected a branch or a leaf".formatted(page.flags()));
      }
      page.checkLayout();
      if (page.flags() == Page.BRANCH) {
        for (int i = 0; i < page.count(); i++) {
          visit(follow(page, page.child(i)), depth + 1);
        }
        return;
      }
      for (int i = 0; i < page.count(); i++) {
        ByteString key = page.key(i);
        if (ByteString.unsignedLexicographicalComparator().compare(key, last) <= 0) {
          throw page.corruption("key %d is not greater than the previous key".formatted(i));
        }
        last = key;
        visitor.visit(page, i);
      }
    }
  }
}
