// Copyright 2026 The Raftwire Authors
// SPDX-License-Identifier: Apache-2.0
package io.raftwire.simulation.internal.disk;

import io.raftwire.raft.node.StateMachine;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.LinkOption;
import java.nio.file.Path;
import java.util.IdentityHashMap;
import java.util.List;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * A run's temporary directory, for state machines that cannot use a simulated file system. Their
 * snapshots are copied to and from a simulated directory that also holds the replica's position.
 */
public final class RealFiles implements AutoCloseable {

  private final IdentityHashMap<Disk, Path> stores = new IdentityHashMap<>();
  private @Nullable Path root;
  private int names;

  /** Returns the real directory that stands for the store on a disk. */
  public Path store(Disk disk) throws IOException {
    Path store = stores.get(disk);
    if (store == null) {
      store = Files.createDirectory(newPath());
      stores.put(disk, store);
    }
    return store;
  }

  public void write(Path target, StateMachine.SnapshotWriter writer, long position)
      throws Exception {
    Path real = newPath();
    try {
      writer.write(real);
      Files.createDirectory(target);
      Files.writeString(target.resolve("position"), Long.toString(position));
      copy(real, target.resolve("data"));
    } finally {
      delete(real);
    }
  }

  /** Restores a snapshot and returns its position. */
  public long restore(Path snapshot, StateMachine<?, ?> machine) throws Exception {
    long position = Long.parseLong(Files.readString(snapshot.resolve("position")));
    Path real = newPath();
    try {
      copy(snapshot.resolve("data"), real);
      machine.restore(real);
    } finally {
      delete(real);
    }
    return position;
  }

  private Path newPath() throws IOException {
    if (root == null) {
      root = Files.createTempDirectory("raftwire-simulation");
    }
    return root.resolve(Integer.toString(names++));
  }

  private static void copy(Path from, Path to) throws IOException {
    if (Files.isDirectory(from)) {
      Files.createDirectory(to);
      for (Path child : children(from)) {
        copy(child, to.resolve(from.relativize(child).toString()));
      }
    } else {
      Files.write(to, Files.readAllBytes(from));
    }
  }

  private static void delete(Path path) throws IOException {
    if (Files.isDirectory(path, LinkOption.NOFOLLOW_LINKS)) {
      for (Path child : children(path)) {
        delete(child);
      }
    }
    Files.deleteIfExists(path);
  }

  private static List<Path> children(Path directory) throws IOException {
    try (Stream<Path> children = Files.list(directory)) {
      return children.sorted().toList();
    }
  }

  @Override
  public void close() throws IOException {
    if (root != null) {
      delete(root);
    }
  }
}
