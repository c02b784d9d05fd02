// Copyright 2026 The Raftwire Authors
// SPDX-License-Identifier: Apache-2.0
package io.raftwire.examples.etcd.store.bolt;

import com.google.protobuf.ByteString;
import io.raftwire.internal.file.DurableFiles;
import java.io.Closeable;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.ByteOrder;
import java.nio.channels.FileChannel;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.NavigableMap;
import java.util.TreeMap;
import org.jspecify.annotations.Nullable;

/**
 * Writes a bbolt file bucket by bucket, each from sorted keys. Leaf and branch pages are written as
 * they fill. The two meta pages, without which the file is invalid, are written last.
 */
public final class BoltWriter implements Closeable {

  private static final int PAGE = 4096;
  private static final int MAX_KEY_SIZE = 32768;

  private final FileChannel file;
  private final NavigableMap<ByteString, ByteString> buckets =
      new TreeMap<>(ByteString.unsignedLexicographicalComparator());
  private ByteString name = ByteString.EMPTY;
  private ByteString last = ByteString.EMPTY;
  private @Nullable Level leaves;
  private long pages = 2;

  /** Creates a new file. */
  public BoltWriter(Path path) throws IOException {
    file = DurableFiles.open(path, StandardOpenOption.CREATE_NEW, StandardOpenOption.WRITE);
  }

  /** Finishes the current bucket and starts a new one. */
  public void bucket(String label) throws IOException {
    endBucket();
    name = ByteString.copyFromUtf8(label);
    last = ByteString.EMPTY;
    leaves = new Level(Page.LEAF);
  }

  /**
   * Appends an entry to the current bucket.
   *
   * @param key 1 to 32768 bytes, greater than the previous key
   */
  public void put(ByteString key, ByteString value) throws IOException {
    if (key.size() > MAX_KEY_SIZE
        || ByteString.unsignedLexicographicalComparator().compare(key, last) <= 0) {
      throw new IllegalArgumentException(
          "%s: a key of %d bytes (expected: 1 to %d, and greater than the previous key)"
              .formatted(name.toStringUtf8(), key.size(), MAX_KEY_SIZE));
    }
    if (leaves == null) {
      throw new IllegalStateException("no bucket has been started");
    }
    last = key;
    leaves.add(new Element(key, value, 0, 0));
  }

  /** Completes the file and fsyncs it. */
  public void finish() throws IOException {
    endBucket();
    Level names = new Level(Page.LEAF);
    for (Map.Entry<ByteString, ByteString> bucket : buckets.entrySet()) {
      names.add(new Element(bucket.getKey(), bucket.getValue(), Page.BUCKET, 0));
    }
    long root = names.finish();
    long freelist = write(page(Page.FREELIST, 0, PAGE));
    file.force(false);
    for (int id = 0; id < 2; id++) {
      // bbolt writes its next transaction, the third, to page 1.
      Meta meta = new Meta(PAGE, root, freelist, pages, 2 - id);
      ByteBuffer page = page(Page.META, 0, PAGE).putLong(0, id);
      writeAt(page.put(Page.HEADER, meta.bytes(), 0, Meta.SIZE), id);
    }
    file.force(false);
  }

  /** Closes the file, which is invalid unless {@link #finish} was called. */
  @Override
  public void close() throws IOException {
    file.close();
  }

  private void endBucket() throws IOException {
    if (leaves != null) {
      ByteBuffer header = ByteBuffer.allocate(BoltFile.BUCKET_HEADER);
      header.order(ByteOrder.LITTLE_ENDIAN).putLong(0, leaves.finish());
      buckets.put(name, ByteString.copyFrom(header));
      leaves = null;
    }
  }

  /** Allocates a page with as many overflow pages as {@code size} requires. */
  private static ByteBuffer page(int flags, int count, long size) {
    int whole = Math.toIntExact((size + PAGE - 1) / PAGE);
    ByteBuffer page = ByteBuffer.allocate(Math.multiplyExact(whole, PAGE));
    page.order(ByteOrder.LITTLE_ENDIAN).putShort(8, (short) flags).putShort(10, (short) count);
    return page.putInt(12, whole - 1);
  }

  private long write(ByteBuffer page) throws IOException {
    long id = pages;
    writeAt(page.putLong(0, id), id);
    pages += page.capacity() / PAGE;
    return id;
  }

  private void writeAt(ByteBuffer page, long id) throws IOException {
    page.clear();
    while (page.hasRemaining()) {
      file.write(page, id * PAGE + page.position());
    }
  }

  /** A leaf's key and value, or a branch's key and the child page that starts with it. */
  private record Element(ByteString key, ByteString value, int flags, long child) {

    long size() {
      return (long) Page.ELEMENT + key.size() + value.size();
    }
  }

  /** The pages at one level of a bucket's tree. */
  private final class Level {

    private final int type;
    private final List<Element> page = new ArrayList<>();
    private long size = Page.HEADER;
    private @Nullable Level above;

    Level(int type) {
      this.type = type;
    }

    /**
     * Appends an element. A full page moves its last element to the next page, so that every page
     * has at least two: bbolt cannot delete from a page that is its parent's only child.
     */
    void add(Element element) throws IOException {
      if (page.size() > 2 && size + element.size() > PAGE) {
        Element kept = page.remove(page.size() - 1);
        if (above == null) {
          above = new Level(Page.BRANCH);
        }
        above.add(write());
        append(kept);
      }
      append(element);
    }

    private void append(Element element) {
      page.add(element);
      size += element.size();
    }

    /** Writes the remaining elements and returns the ID of the root page. */
    long finish() throws IOException {
      Element rest = write();
      if (above == null) {
        return rest.child();
      }
      above.add(rest);
      return above.finish();
    }

    private Element write() throws IOException {
      long bytes = Page.HEADER;
      for (Element element : page) {
        bytes += element.size();
      }
      ByteBuffer out = page(type, page.size(), bytes);
      int header = Page.HEADER;
      out.position(header + page.size() * Page.ELEMENT);
      for (Element element : page) {
        int position = out.position() - header;
        if (type == Page.LEAF) {
          out.putInt(header, element.flags()).putInt(header + 4, position);
          out.putInt(header + 8, element.key().size());
          out.putInt(header + 12, element.value().size());
        } else {
          out.putInt(header, position).putInt(header + 4, element.key().size());
          out.putLong(header + 8, element.child());
        }
        element.key().copyTo(out);
        element.value().copyTo(out);
        header += Page.ELEMENT;
      }
      ByteString first = page.isEmpty() ? ByteString.EMPTY : page.get(0).key();
      long id = BoltWriter.this.write(out);
      page.clear();
      size = Page.HEADER;
      return new Element(first, ByteString.EMPTY, 0, id);
    }
  }
}
