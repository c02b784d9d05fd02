// Copyright 2026 The Raftwire Authors
// SPDX-License-Identifier: Apache-2.0
package io.raftwire.integration.formats;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.netty.buffer.ByteBuf;
import io.netty.buffer.Unpooled;
import io.raftwire.internal.file.DurableFiles;
import io.raftwire.raft.storage.internal.file.CorruptedDataException;
import io.raftwire.raft.storage.internal.file.Envelope;
import io.raftwire.raft.storage.internal.snapshot.Manifest;
import io.raftwire.raft.storage.internal.snapshot.SnapshotDirectory;
import io.raftwire.raftpb.Message;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.file.FileSystemException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.stream.Stream;
import java.util.zip.CRC32C;
import reactor.core.publisher.Flux;
import reactor.core.scheduler.Schedulers;

/**
 * A Jazzer target: a received archive either becomes a snapshot that verifies, or is refused as
 * corrupted and leaves no file. The first byte selects which checksums are computed for the fuzzer,
 * and the second one the size of the buffers.
 */
public final class ArchiveFuzzer {

  private static final long INDEX = 7;

  private ArchiveFuzzer() {}

  public static void fuzzerTestOneInput(byte[] input) throws IOException {
    if (input.length < 2) {
      return;
    }
    ByteBuffer in = ByteBuffer.wrap(input, 2, input.length - 2);
    ByteBuf archive =
        switch (input[0] & 3) {
          case 0 -> Unpooled.wrappedBuffer(in);
          case 1 ->
              Unpooled.wrappedBuffer(
                  Envelope.seal(
                      Envelope.MANIFEST.allocate(8L + in.remaining()).putLong(INDEX).put(in)));
          default -> archiveOfItems(in);
        };
    List<ByteBuf> pieces = new ArrayList<>();
    while (archive.isReadable()) {
      byte[] piece = new byte[Math.min(1 + (input[1] & 255), archive.readableBytes())];
      archive.readBytes(piece);
      pieces.add(Unpooled.wrappedBuffer(piece));
    }
    Path sandbox = Files.createTempDirectory("archive");
    try {
      receive(sandbox, pieces);
    } finally {
      DurableFiles.deleteRecursively(sandbox);
    }
  }

  private static void receive(Path sandbox, List<ByteBuf> pieces) throws IOException {
    Path directory = Files.createDirectories(sandbox.resolve("a/b/snapshots"));
    SnapshotDirectory snapshots = SnapshotDirectory.open(directory);
    Message.Builder message = Message.newBuilder();
    message.getSnapshotBuilder().getMetadataBuilder().setIndex(INDEX);
    Long saved =
        snapshots
            .receiver(SnapshotDirectory.Encoding.ARCHIVE, Schedulers.immediate())
            .save(message.build(), Flux.fromIterable(pieces))
            .onErrorComplete(ArchiveFuzzer::isRefusal)
            .block(Duration.ofSeconds(25));
    if (saved != null) {
      snapshots.verify(INDEX);
    }
    Path snapshot = snapshots.data(INDEX).getParent();
    try (Stream<Path> files = Files.walk(sandbox)) {
      List<Path> stray =
          files
              .filter(file -> !directory.startsWith(file))
              .filter(file -> saved == null || !file.startsWith(snapshot))
              .toList();
      if (!stray.isEmpty()) {
        throw new AssertionError("stray files: " + stray);
      }
    }
  }

  // The maximum length of a name is up to the file system.
  private static boolean isRefusal(Throwable error) {
    return error instanceof CorruptedDataException
        || String.valueOf(error.getMessage()).startsWith("not enough free space")
        || (error instanceof FileSystemException e && "File name too long".equals(e.getReason()));
  }

  /** Reads items of the form: flags, length and path, length and content. */
  private static ByteBuf archiveOfItems(ByteBuffer in) throws IOException {
    List<Manifest.Item> items = new ArrayList<>();
    ByteBuf contents = Unpooled.buffer();
    while (in.hasRemaining()) {
      int flags = in.get();
      String path = new String(field(in), UTF_8);
      byte[] content = field(in);
      CRC32C crc = new CRC32C();
      crc.update(content);
      long size = (flags & 1) != 0 ? Manifest.Item.DIRECTORY : content.length + (flags >> 2);
      items.add(new Manifest.Item(path, size, (int) crc.getValue() ^ (flags & 2)));
      contents.writeBytes(content);
    }
    return Unpooled.buffer().writeBytes(new Manifest(INDEX, items).encode()).writeBytes(contents);
  }

  private static byte[] field(ByteBuffer in) {
    int length = in.hasRemaining() ? in.get() & 255 : 0;
    byte[] bytes = new byte[Math.min(length, in.remaining())];
    in.get(bytes);
    return bytes;
  }
}
