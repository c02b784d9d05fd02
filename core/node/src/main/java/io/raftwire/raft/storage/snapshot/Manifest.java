// Copyright 2026 The Raftwire Authors
// SPDX-License-Identifier: Apache-2.0
package io.raftwire.raft.storage.snapshot;

import static java.lang.Long.toUnsignedString;
import static java.nio.charset.StandardCharsets.UTF_8;
import static java.nio.file.LinkOption.NOFOLLOW_LINKS;
import static java.nio.file.StandardOpenOption.READ;
import static java.nio.file.StandardOpenOption.WRITE;

import com.google.protobuf.ByteString;
import com.google.protobuf.UnsafeByteOperations;
import io.raftwire.internal.CorruptedDataException;
import io.raftwire.internal.DurableFiles;
import io.raftwire.raft.storage.file.Envelope;
import java.io.IOException;
import java.nio.BufferUnderflowException;
import java.nio.ByteBuffer;
import java.nio.channels.FileChannel;
import java.nio.file.Files;
import java.nio.file.InvalidPathException;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import java.nio.file.attribute.BasicFileAttributes;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.zip.CRC32C;

/**
 * The files of a snapshot, in an {@link Envelope}. The first is {@code header}, the second {@code
 * data}; a directory precedes its content. An archive is the manifest followed by the content of
 * the files in this order.
 *
 * <pre>
 * index (8)
 * for each item: size, or -1 for a directory (8)  checksum (4)  length (2)  path in UTF-8
 * </pre>
 */
public record Manifest(long index, List<Manifest.Item> items) {

  static final String FILE = "manifest";
  static final String HEADER = "header";
  static final String DATA = "data";
  static final int MAX_HEADER_BYTES = 1 << 29;

  private static final int MAX_PATH_BYTES = 1024;

  // The limit of the common file systems.
  private static final int MAX_NAME_BYTES = 255;
  private static final int BUFFER_BYTES = 64 << 10;

  /** A file or directory, with a path relative to the snapshot and separated by slashes. */
  public record Item(String path, long size, int checksum) {

    public static final long DIRECTORY = -1;

    boolean isDirectory() {
      return size == DIRECTORY;
    }

    /** Returns the location, which is inside the root on any file system. */
    Path in(Path root) throws CorruptedDataException {
      Path current = root;
      for (String name : path.split("/", -1)) {
        Path child;
        try {
          child = current.resolve(name);
        } catch (InvalidPathException e) {
          child = current;
        }
        if (name.equals(".")
            || name.equals("..")
            || name.getBytes(UTF_8).length > MAX_NAME_BYTES
            || !current.equals(child.getParent())
            || !DurableFiles.name(child).equals(name)) {
          throw new CorruptedDataException(root, "path: " + path + " (expected: plain names)");
        }
        current = child;
      }
      return current;
    }

    void check(Path root, CRC32C content) throws CorruptedDataException {
      Envelope.expect(in(root), "checksum", (int) content.getValue(), checksum);
    }
  }

  /** Makes the header and the data in a directory private and durable, and describes them. */
  static Manifest seal(Path root, long index) throws IOException {
    List<Item> items = new ArrayList<>();
    for (Item item : scan(root)) {
      Path path = item.in(root);
      DurableFiles.makePrivate(path, item.isDirectory());
      if (item.isDirectory()) {
        DurableFiles.syncDirectory(path);
        items.add(item);
      } else {
        // Windows needs write access for an fsync, but a hard-linked file may be read-only.
        try (FileChannel file =
            FileChannel.open(path, Files.isWritable(path) ? Set.of(READ, WRITE) : Set.of(READ))) {
          file.force(true);
          items.add(
              new Item(item.path(), item.size(), (int) checksum(file, item.size()).getValue()));
        }
      }
    }
    Manifest manifest = new Manifest(index, items);
    manifest.validate(root);
    return manifest;
  }

  static Manifest read(Path root, long index) throws IOException {
    return parse(root, Envelope.MANIFEST.read(root.resolve(FILE)), index);
  }

  static Manifest parse(Path root, ByteBuffer in, long index) throws CorruptedDataException {
    parseIndex(root, in, index);
    List<Item> items = new ArrayList<>();
    while (in.hasRemaining()) {
      items.add(parseItem(root, in));
    }
    Manifest manifest = new Manifest(index, items);
    manifest.validate(root);
    return manifest;
  }

  static void parseIndex(Path root, ByteBuffer in, long expected) throws CorruptedDataException {
    if (in.remaining() < Long.BYTES) {
      throw new CorruptedDataException(root, "the manifest ends within its index");
    }
    checkIndex(root, in.getLong(), expected);
  }

  static Item parseItem(Path root, ByteBuffer in) throws CorruptedDataException {
    try {
      long size = in.getLong();
      int checksum = in.getInt();
      byte[] path = new byte[in.getChar()];
      in.get(path);
      return new Item(new String(path, UTF_8), size, checksum);
    } catch (BufferUnderflowException e) {
      throw new CorruptedDataException(root, "the manifest ends within an item");
    }
  }

  static void checkIndex(Path file, long found, long expected) throws CorruptedDataException {
    if (found != expected) {
      throw new CorruptedDataException(
          file,
          "index: " + toUnsignedString(found) + " (expected: " + toUnsignedString(expected) + ")");
    }
  }

  public ByteBuffer encode() throws IOException {
    long bytes = Long.BYTES;
    for (Item item : items) {
      bytes += 14L + item.path().getBytes(UTF_8).length;
    }
    ByteBuffer out = Envelope.MANIFEST.allocate(bytes).putLong(index);
    for (Item item : items) {
      byte[] path = item.path().getBytes(UTF_8);
      out.putLong(item.size()).putInt(item.checksum()).putChar((char) path.length).put(path);
    }
    return Envelope.seal(out);
  }

  ByteString readHeader(Path root) throws IOException {
    Item item = items.get(0);
    ByteBuffer bytes = ByteBuffer.allocate((int) item.size());
    try (FileChannel file = FileChannel.open(item.in(root), READ)) {
      checkSize(root, item, file.size());
      DurableFiles.read(file, bytes, 0);
    } catch (NoSuchFileException e) {
      throw missing(item.in(root));
    }
    CRC32C crc = new CRC32C();
    crc.update(bytes.array());
    item.check(root, crc);
    return UnsafeByteOperations.unsafeWrap(bytes.array());
  }

  /** Checks that exactly the listed files exist, with their sizes. */
  void verifyListing(Path root) throws IOException {
    Map<String, Long> found = new TreeMap<>();
    scan(root).forEach(item -> found.put(item.path(), item.size()));
    for (Item item : items) {
      Long size = found.remove(item.path());
      if (size == null) {
        throw missing(item.in(root));
      }
      checkSize(root, item, size);
    }
    if (!found.isEmpty()) {
      throw new CorruptedDataException(
          root, "files that are not in the manifest: " + found.keySet());
    }
  }

  void verify(Path root) throws IOException {
    verifyListing(root);
    for (Item item : items) {
      if (!item.isDirectory()) {
        try (FileChannel file = FileChannel.open(item.in(root), READ)) {
          item.check(root, checksum(file, item.size()));
        }
      }
    }
  }

  private void validate(Path root) throws CorruptedDataException {
    if (items.size() < 2) {
      throw noHeaderAndData(root);
    }
    Map<String, Item> seen = new HashMap<>();
    for (Item item : items) {
      validate(root, item, seen.size());
      String path = item.path();
      Item parent = seen.get(path.substring(0, Math.max(0, path.lastIndexOf('/'))));
      if ((seen.size() >= 2 && (parent == null || !parent.isDirectory()))
          || seen.put(path, item) != null) {
        throw misplaced(item.in(root));
      }
    }
  }

  /** Checks what does not depend on the other items, given the item's position in the list. */
  static void validate(Path root, Item item, long position) throws CorruptedDataException {
    String path = item.path();
    if ((position == 0 && (!path.equals(HEADER) || item.isDirectory()))
        || (position == 1 && !path.equals(DATA))) {
      throw noHeaderAndData(root);
    }
    long max = position == 0 ? MAX_HEADER_BYTES : Long.MAX_VALUE;
    if (item.size() < Item.DIRECTORY || item.size() > max) {
      throw new CorruptedDataException(
          root, "size of " + path + ": " + item.size() + " (expected: 0 to " + max + ")");
    }
    if (path.getBytes(UTF_8).length > MAX_PATH_BYTES) {
      throw new CorruptedDataException(root, "a path has more than " + MAX_PATH_BYTES + " bytes");
    }
    item.in(root);
  }

  private static CorruptedDataException noHeaderAndData(Path root) {
    return new CorruptedDataException(root, "the manifest does not start with header and data");
  }

  static CorruptedDataException misplaced(Path file) {
    return new CorruptedDataException(file, "it is listed twice, or not after its directory");
  }

  /** Lists the header and the data, without checksums. */
  private static List<Item> scan(Path root) throws IOException {
    List<Item> items = new ArrayList<>();
    scan(root.resolve(HEADER), HEADER, items);
    scan(root.resolve(DATA), DATA, items);
    return items;
  }

  private static void scan(Path path, String relative, List<Item> items) throws IOException {
    BasicFileAttributes found = DurableFiles.attributes(path, NOFOLLOW_LINKS);
    if (found == null) {
      throw missing(path);
    } else if (found.isRegularFile()) {
      items.add(new Item(relative, found.size(), 0));
    } else if (found.isDirectory()) {
      items.add(new Item(relative, Item.DIRECTORY, 0));
      for (Path child : DurableFiles.list(path)) {
        scan(child, relative + "/" + DurableFiles.name(child), items);
      }
    } else {
      throw new CorruptedDataException(
          path, "a symbolic link or special file (expected: a regular file or a directory)");
    }
  }

  static CRC32C checksum(FileChannel file, long size) throws IOException {
    CRC32C crc = new CRC32C();
    ByteBuffer buffer = ByteBuffer.allocate((int) Math.min(size, BUFFER_BYTES));
    for (long at = 0; at < size; at += buffer.capacity()) {
      DurableFiles.read(file, buffer.clear().limit((int) Math.min(size - at, BUFFER_BYTES)), at);
      crc.update(buffer.flip());
    }
    return crc;
  }

  private static void checkSize(Path root, Item item, long size) throws CorruptedDataException {
    if (size != item.size()) {
      throw new CorruptedDataException(
          item.in(root), "size: " + size + " (expected: " + item.size() + ")");
    }
  }

  private static CorruptedDataException missing(Path file) {
    return new CorruptedDataException(file, "the file is missing");
  }
}
