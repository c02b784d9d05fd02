// Copyright 2026 The Raftwire Authors
// SPDX-License-Identifier: Apache-2.0
package io.raftwire.raft.storage.internal.snapshot;

import static java.lang.Long.toUnsignedString;
import static java.nio.charset.StandardCharsets.UTF_8;
import static java.nio.file.LinkOption.NOFOLLOW_LINKS;
import static java.nio.file.StandardOpenOption.READ;
import static java.nio.file.StandardOpenOption.WRITE;
import static java.util.Objects.requireNonNull;

import com.google.protobuf.ByteString;
import com.google.protobuf.UnsafeByteOperations;
import io.raftwire.internal.file.DurableFiles;
import io.raftwire.raft.storage.internal.file.CorruptedDataException;
import io.raftwire.raft.storage.internal.file.Envelope;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.channels.FileChannel;
import java.nio.file.Files;
import java.nio.file.InvalidPathException;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import java.nio.file.attribute.BasicFileAttributes;
import java.security.MessageDigest;
import java.security.NoSuchAlgorithmException;
import java.util.ArrayList;
import java.util.HexFormat;
import java.util.List;
import java.util.Set;
import java.util.TreeSet;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.Consumer;
import java.util.zip.CRC32C;

/**
 * The files of a snapshot, in an {@link Envelope}. The first is {@code header}, the second {@code
 * data}; a directory precedes its content. An archive is the manifest followed by the content of
 * the files in this order. A stored manifest is read with a {@link ManifestReader}.
 *
 * <pre>
 * index (8)
 * for each item: size, or -1 for a directory (8)  checksum (4)  length (2)  path in UTF-8
 *                SHA-256 (32), if the highest bit of the length is set
 * </pre>
 */
public record Manifest(long index, List<Manifest.Item> items) {

  static final String FILE = "manifest";
  static final String HEADER = "header";
  static final String DATA = "data";
  static final int MAX_HEADER_BYTES = 1 << 29;
  static final int DIGEST_BYTES = 32;
  static final int HAS_DIGEST = 1 << 15;

  private static final int MAX_PATH_BYTES = 1024;

  // The limit of the common file systems.
  private static final int MAX_NAME_BYTES = 255;
  private static final int BUFFER_BYTES = 64 << 10;

  /**
   * A file or directory, with a path relative to the snapshot and separated by slashes.
   *
   * @param checksum detects damage
   * @param digest identifies the content, in hex digits. The checksum cannot: all files of one size
   *     that end with their own CRC32C have the same.
   */
  public record Item(String path, long size, int checksum, String digest) {

    public static final long DIRECTORY = -1;

    /** Creates an item without a digest, which is always transferred in full. */
    public Item(String path, long size, int checksum) {
      this(path, size, checksum, "");
    }

    boolean isReusable() {
      return size > 0 && !digest.isEmpty();
    }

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
      validate(root, item, items.size());
      items.add(seal(root, item.path()));
    }
    return new Manifest(index, items);
  }

  /** Makes one file or directory private and durable, and describes it. */
  static Item seal(Path root, String relative) throws IOException {
    Path path = new Item(relative, 0, 0).in(root);
    Item item = new Item(relative, sizeOf(path), 0);
    DurableFiles.makePrivate(path, item.isDirectory());
    if (item.isDirectory()) {
      DurableFiles.syncDirectory(path);
      return item;
    }
    // Windows needs write access for an fsync, but a hard-linked file may be read-only.
    try (FileChannel file =
        FileChannel.open(path, Files.isWritable(path) ? Set.of(READ, WRITE) : Set.of(READ))) {
      file.force(true);
      MessageDigest digest = MessageDigest.getInstance("SHA-256");
      int checksum = (int) checksum(file, 0, item.size(), digest::update).getValue();
      return new Item(relative, item.size(), checksum, HexFormat.of().formatHex(digest.digest()));
    } catch (NoSuchAlgorithmException e) {
      throw new IllegalStateException(e);
    }
  }

  static String readDigest(ByteBuffer in) {
    byte[] digest = new byte[DIGEST_BYTES];
    in.get(digest);
    return HexFormat.of().formatHex(digest);
  }

  void write(Path root) throws IOException {
    DurableFiles.writeNew(root.resolve(FILE), encode());
  }

  /** Durably changes the index in the verified manifest of a snapshot that is not published. */
  static void replaceIndex(Path root, long index) throws IOException {
    try (FileChannel file = FileChannel.open(root.resolve(FILE), READ, WRITE)) {
      DurableFiles.write(
          file, ByteBuffer.allocate(Long.BYTES).putLong(0, index), Envelope.PREFIX_BYTES);
      long end = file.size() - Integer.BYTES;
      int checksum = (int) checksum(file, 0, end).getValue();
      DurableFiles.write(file, ByteBuffer.allocate(Integer.BYTES).putInt(0, checksum), end);
      file.force(true);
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
      bytes += 14L + item.path().getBytes(UTF_8).length + item.digest().length() / 2;
    }
    ByteBuffer out = Envelope.MANIFEST.allocate(bytes).putLong(index);
    for (Item item : items) {
      byte[] path = item.path().getBytes(UTF_8);
      out.putLong(item.size()).putInt(item.checksum());
      out.putChar((char) (path.length | (item.digest().isEmpty() ? 0 : HAS_DIGEST)));
      out.put(path).put(HexFormat.of().parseHex(item.digest()));
    }
    return Envelope.seal(out);
  }

  static ByteString readHeader(Path root, long index) throws IOException {
    Item item;
    try (ManifestReader items = ManifestReader.open(root, index)) {
      item = requireNonNull(items.next());
    }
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

  /** Checks that exactly the listed files exist, with their sizes and optionally their content. */
  static void verify(Path root, long index, boolean content) throws IOException {
    long listed = 0;
    try (ManifestReader items = ManifestReader.open(root, index)) {
      for (Item item; (item = items.next()) != null; listed++) {
        checkSize(root, item, sizeOf(item.in(root)));
        if (content && !item.isDirectory()) {
          try (FileChannel file = FileChannel.open(item.in(root), READ)) {
            item.check(root, checksum(file, 0, item.size()));
          }
        }
      }
    }
    // The count starts with the header.
    AtomicLong found = new AtomicLong(1);
    DurableFiles.walk(root.resolve(DATA), (path, attributes) -> found.incrementAndGet());
    if (found.get() != listed) {
      throw new CorruptedDataException(
          root, "files that are not in the manifest: " + unlisted(root, index));
    }
  }

  private static Set<String> unlisted(Path root, long index) throws IOException {
    Set<String> paths = new TreeSet<>();
    scan(root).forEach(item -> paths.add(item.path()));
    try (ManifestReader items = ManifestReader.open(root, index)) {
      for (Item item; (item = items.next()) != null; ) {
        paths.remove(item.path());
      }
    }
    return paths;
  }

  /** Checks what does not depend on the other items, given the item's position in the list. */
  static void validate(Path root, Item item, long position) throws CorruptedDataException {
    String path = item.path();
    if ((position == 0 && (!path.equals(HEADER) || item.isDirectory()))
        || (position == 1 && !path.equals(DATA))) {
      throw noHeaderAndData(root);
    } else if (position > 1 && !path.startsWith(DATA + "/")) {
      throw new CorruptedDataException(root, "path: " + path + " (expected: one below data)");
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

  static CorruptedDataException noHeaderAndData(Path root) {
    return new CorruptedDataException(root, "the manifest does not start with header and data");
  }

  /** Lists the header and the data, without checksums. */
  private static List<Item> scan(Path root) throws IOException {
    List<Item> items = new ArrayList<>();
    scan(root.resolve(HEADER), HEADER, items);
    scan(root.resolve(DATA), DATA, items);
    return items;
  }

  private static void scan(Path path, String relative, List<Item> items) throws IOException {
    Item item = new Item(relative, sizeOf(path), 0);
    items.add(item);
    if (item.isDirectory()) {
      for (Path child : DurableFiles.list(path)) {
        scan(child, relative + "/" + DurableFiles.name(child), items);
      }
    }
  }

  private static long sizeOf(Path path) throws IOException {
    BasicFileAttributes found = DurableFiles.attributes(path, NOFOLLOW_LINKS);
    if (found == null) {
      throw missing(path);
    } else if (!found.isRegularFile() && !found.isDirectory()) {
      throw new CorruptedDataException(
          path, "a symbolic link or special file (expected: a regular file or a directory)");
    }
    return found.isDirectory() ? Item.DIRECTORY : found.size();
  }

  static CRC32C checksum(FileChannel file, long start, long size) throws IOException {
    return checksum(file, start, size, part -> {});
  }

  private static CRC32C checksum(
      FileChannel file, long start, long size, Consumer<ByteBuffer> parts) throws IOException {
    CRC32C crc = new CRC32C();
    ByteBuffer buffer = ByteBuffer.allocate((int) Math.min(size, BUFFER_BYTES));
    for (long at = 0; at < size; at += buffer.capacity()) {
      DurableFiles.read(
          file, buffer.clear().limit((int) Math.min(size - at, BUFFER_BYTES)), start + at);
      crc.update(buffer.flip());
      parts.accept(buffer.rewind());
    }
    return crc;
  }

  private static void checkSize(Path root, Item item, long size) throws CorruptedDataException {
    if (size != item.size()) {
      throw new CorruptedDataException(
          item.in(root), "size: " + size + " (expected: " + item.size() + ")");
    }
  }

  static CorruptedDataException missing(Path file) {
    return new CorruptedDataException(file, "the file is missing");
  }
}
