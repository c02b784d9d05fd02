// Copyright 2026 The Raftwire Authors
// SPDX-License-Identifier: Apache-2.0
package io.raftwire.raft.storage;

import static java.nio.file.StandardOpenOption.READ;
import static java.nio.file.StandardOpenOption.WRITE;

import com.google.protobuf.ByteString;
import io.raftwire.ClusterId;
import io.raftwire.MemberId;
import io.raftwire.internal.file.DurableFiles;
import io.raftwire.raft.LogStorage;
import io.raftwire.raft.storage.internal.directory.DataDirectory;
import io.raftwire.raft.storage.internal.identity.Identity;
import io.raftwire.raft.storage.internal.identity.Owner;
import io.raftwire.raftpb.ConfState;
import io.raftwire.raftpb.Entry;
import io.raftwire.raftpb.HardState;
import io.raftwire.raftpb.Snapshot;
import io.raftwire.raftpb.SnapshotMetadata;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.channels.FileChannel;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.HexFormat;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.stream.Stream;

/** Sample data, and ways to damage files. */
final class Fixtures {

  static final Identity IDENTITY =
      new Identity(MemberId.of(1), ClusterId.of(2), 3, ByteString.copyFromUtf8("c"));
  static final Owner OWNER = new Owner(Owner.Kind.HOST, MemberId.of(1), ClusterId.of(2), 3);

  private Fixtures() {}

  static DataDirectory openDirectory(Path directory, int segmentBytes, long cacheBytes)
      throws IOException {
    DataDirectory data = DataDirectory.open(directory, segmentBytes, cacheBytes);
    data.claim(OWNER);
    return data;
  }

  /** Returns entries whose data is zeros apart from one bit, the worst case for recovery. */
  static List<Entry> entries(long first, int count, long term, int bytes) {
    List<Entry> entries = new ArrayList<>();
    for (long index = first; index < first + count; index++) {
      byte[] data = new byte[bytes];
      if (bytes > 0) {
        data[bytes / 2] = (byte) (1 << (index % 8));
      }
      entries.add(
          Entry.newBuilder()
              .setIndex(index)
              .setTerm(term)
              .setData(ByteString.copyFrom(data))
              .build());
    }
    return entries;
  }

  static HardState hardState(long term, long commit) {
    return HardState.newBuilder().setTerm(term).setVote(1).setCommit(commit).build();
  }

  static Snapshot snapshot(long index, long term) {
    return Snapshot.newBuilder()
        .setData(ByteString.EMPTY)
        .setMetadata(
            SnapshotMetadata.newBuilder()
                .setIndex(index)
                .setTerm(term)
                .setConfState(ConfState.newBuilder().addVoters(1)))
        .build();
  }

  static List<Entry> all(LogStorage log) {
    return log.entries(log.firstIndex(), log.lastIndex() + 1, Long.MAX_VALUE);
  }

  static List<Path> segments(Path directory) throws IOException {
    return DurableFiles.list(directory.resolve("log")).stream()
        .filter(file -> file.toString().endsWith(".seg"))
        .toList();
  }

  /** Returns everything below a directory by relative path: files in hex, directories as "/". */
  static Map<String, String> contents(Path directory) throws IOException {
    Map<String, String> contents = new TreeMap<>();
    try (Stream<Path> walk = Files.walk(directory)) {
      for (Path path : walk.skip(1).toList()) {
        contents.put(
            directory.relativize(path).toString().replace('\\', '/'),
            Files.isDirectory(path) ? "/" : HexFormat.of().formatHex(Files.readAllBytes(path)));
      }
    }
    return contents;
  }

  static void copy(Path from, Path to) throws IOException {
    DurableFiles.deleteRecursively(to);
    try (Stream<Path> walk = Files.walk(from)) {
      for (Path path : walk.toList()) {
        Files.copy(path, to.resolve(from.relativize(path)));
      }
    }
  }

  static void flip(Path file, int offset, int bit) throws IOException {
    try (FileChannel channel = FileChannel.open(file, READ, WRITE)) {
      ByteBuffer one = ByteBuffer.allocate(1);
      channel.read(one, offset);
      channel.write(one.put(0, (byte) (one.get(0) ^ (1 << bit))).flip(), offset);
    }
  }

  static void zero(Path file, long from, long to) throws IOException {
    try (FileChannel channel = FileChannel.open(file, WRITE)) {
      channel.write(ByteBuffer.allocate((int) (to - from)), from);
    }
  }

  static void truncate(Path file, long size) throws IOException {
    try (FileChannel channel = FileChannel.open(file, WRITE)) {
      channel.truncate(size);
    }
  }
}
