// Copyright 2026 The Raftwire Authors
// SPDX-License-Identifier: Apache-2.0
package io.raftwire.simulation.internal.disk;

import io.raftwire.simulation.internal.kernel.InjectedFault;
import io.raftwire.simulation.internal.kernel.SimulatedProcess;
import io.raftwire.simulation.internal.kernel.Statistic;
import java.io.IOException;
import java.nio.file.FileStore;
import java.nio.file.FileSystem;
import java.nio.file.Path;
import java.nio.file.PathMatcher;
import java.nio.file.WatchService;
import java.nio.file.attribute.UserPrincipalLookupService;
import java.nio.file.spi.FileSystemProvider;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Set;

/** One process's view of a {@link Disk}. After a crash, every system call fails. */
public final class SimulatedFileSystem extends FileSystem {

  /** The size in bytes after which the log continues a write in another record. */
  public static final int LARGE_WRITE_BYTES = 64 << 10;

  /**
   * Called after a write of more than twice {@link #LARGE_WRITE_BYTES} that is not a preallocation.
   */
  public Runnable onLargeWrite = () -> {};

  final Disk disk;
  private final SimulatedProcess process;
  private int callsUntilCrash;
  private Runnable crash = () -> {};

  public SimulatedFileSystem(Disk disk, SimulatedProcess process) {
    this.disk = disk;
    this.process = process;
  }

  /** Runs an action, which must kill the process, instead of a later call that changes the disk. */
  public void crashAt(int call, Runnable action) {
    callsUntilCrash = call;
    crash = action;
  }

  public void cancelCrash() {
    callsUntilCrash = 0;
  }

  /** Begins a system call. To the disk, a crash in a read is the same as in the next write. */
  void enter(boolean writes) throws IOException {
    if (process.isOnRaftThread()) {
      process.violation("a Raft thread waits for the disk", new IllegalStateException());
    }
    if (writes && process.alive() && callsUntilCrash > 0 && --callsUntilCrash == 0) {
      process.loop.count(Statistic.CRASH_IN_SYSTEM_CALL);
      crash.run();
    }
    if (!process.alive()) {
      throw new InjectedFault("the process has crashed", true);
    }
  }

  @Override
  public SimulatedPath getPath(String first, String... more) {
    String text = more.length == 0 ? first : first + "/" + String.join("/", more);
    List<String> names = new ArrayList<>(Arrays.asList(text.split("/", -1)));
    names.removeIf(String::isEmpty);
    return new SimulatedPath(this, first.startsWith("/"), names);
  }

  @Override
  public FileSystemProvider provider() {
    return SimulatedFileSystemProvider.INSTANCE;
  }

  @Override
  public void close() {
    throw new UnsupportedOperationException();
  }

  @Override
  public boolean isOpen() {
    return process.alive();
  }

  @Override
  public boolean isReadOnly() {
    return false;
  }

  @Override
  public String getSeparator() {
    return "/";
  }

  @Override
  public Iterable<Path> getRootDirectories() {
    return List.of(getPath("/"));
  }

  @Override
  public Iterable<FileStore> getFileStores() {
    return List.of();
  }

  @Override
  public Set<String> supportedFileAttributeViews() {
    return Set.of("basic");
  }

  @Override
  public PathMatcher getPathMatcher(String syntaxAndPattern) {
    throw new UnsupportedOperationException();
  }

  @Override
  public UserPrincipalLookupService getUserPrincipalLookupService() {
    throw new UnsupportedOperationException();
  }

  @Override
  public WatchService newWatchService() {
    throw new UnsupportedOperationException();
  }
}
