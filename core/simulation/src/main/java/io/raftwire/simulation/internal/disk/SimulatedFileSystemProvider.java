// Copyright 2026 The Raftwire Authors
// SPDX-License-Identifier: Apache-2.0
package io.raftwire.simulation.internal.disk;

import java.io.IOException;
import java.net.URI;
import java.nio.channels.FileChannel;
import java.nio.channels.SeekableByteChannel;
import java.nio.file.AccessMode;
import java.nio.file.CopyOption;
import java.nio.file.DirectoryNotEmptyException;
import java.nio.file.DirectoryStream;
import java.nio.file.FileAlreadyExistsException;
import java.nio.file.FileStore;
import java.nio.file.FileSystem;
import java.nio.file.FileSystemException;
import java.nio.file.LinkOption;
import java.nio.file.NoSuchFileException;
import java.nio.file.NotDirectoryException;
import java.nio.file.OpenOption;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.nio.file.attribute.BasicFileAttributes;
import java.nio.file.attribute.FileAttribute;
import java.nio.file.attribute.FileAttributeView;
import java.nio.file.attribute.FileTime;
import java.nio.file.spi.FileSystemProvider;
import java.util.ArrayList;
import java.util.Iterator;
import java.util.List;
import java.util.Map;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/** The system calls on paths of a {@link SimulatedFileSystem}, with the semantics of POSIX. */
final class SimulatedFileSystemProvider extends FileSystemProvider {

  static final SimulatedFileSystemProvider INSTANCE = new SimulatedFileSystemProvider();

  private SimulatedFileSystemProvider() {}

  @Override
  public FileChannel newFileChannel(
      Path path, Set<? extends OpenOption> options, FileAttribute<?>... attributes)
      throws IOException {
    boolean append = options.contains(StandardOpenOption.APPEND);
    boolean write = append || options.contains(StandardOpenOption.WRITE);
    boolean createNew = write && options.contains(StandardOpenOption.CREATE_NEW);
    SimulatedPath file = enter(path, write);
    Disk disk = file.fileSystem().disk;
    Inode inode = disk.find(file.names());
    if (inode == null) {
      if (!createNew && !(write && options.contains(StandardOpenOption.CREATE))) {
        throw new NoSuchFileException(path.toString());
      }
      inode = disk.create(parent(file), file.lastName(), false);
    } else if (createNew) {
      throw new FileAlreadyExistsException(path.toString());
    } else if (write && inode.directory) {
      throw new FileSystemException(path.toString(), null, "Is a directory");
    } else if (write && options.contains(StandardOpenOption.TRUNCATE_EXISTING)) {
      inode.truncate(0);
    }
    boolean read = !write || options.contains(StandardOpenOption.READ);
    return new SimulatedFileChannel(file.fileSystem(), inode, read, write)
        .position(append ? inode.size() : 0);
  }

  @Override
  public SeekableByteChannel newByteChannel(
      Path path, Set<? extends OpenOption> options, FileAttribute<?>... attributes)
      throws IOException {
    return newFileChannel(path, options, attributes);
  }

  @Override
  public DirectoryStream<Path> newDirectoryStream(
      Path path, DirectoryStream.Filter<? super Path> filter) throws IOException {
    Inode inode = existing(enter(path, false));
    if (!inode.directory) {
      throw new NotDirectoryException(path.toString());
    }
    List<Path> entries = new ArrayList<>();
    // Descending, because callers must not rely on the order.
    for (String name : inode.children.descendingKeySet()) {
      Path entry = path.resolve(name);
      if (filter.accept(entry)) {
        entries.add(entry);
      }
    }
    return new DirectoryStream<>() {
      @Override
      public Iterator<Path> iterator() {
        return entries.iterator();
      }

      @Override
      public void close() {}
    };
  }

  @Override
  public void createDirectory(Path path, FileAttribute<?>... attributes) throws IOException {
    SimulatedPath directory = enter(path, true);
    Disk disk = directory.fileSystem().disk;
    if (disk.find(directory.names()) != null) {
      throw new FileAlreadyExistsException(path.toString());
    }
    disk.create(parent(directory), directory.lastName(), true);
  }

  @Override
  public void delete(Path path) throws IOException {
    SimulatedPath file = enter(path, true);
    if (!existing(file).children.isEmpty()) {
      throw new DirectoryNotEmptyException(path.toString());
    }
    file.fileSystem().disk.move(parent(file), file.lastName(), null, "");
  }

  @Override
  public void move(Path source, Path target, CopyOption... options) throws IOException {
    SimulatedPath from = enter(source, true);
    SimulatedPath to = SimulatedPath.of(target);
    Disk disk = from.fileSystem().disk;
    Inode inode = existing(from);
    Inode replaced = disk.find(to.names());
    if (replaced != null) {
      if (options.length == 0 || replaced.directory != inode.directory) {
        throw new FileAlreadyExistsException(target.toString());
      }
      if (!replaced.children.isEmpty()) {
        throw new DirectoryNotEmptyException(target.toString());
      }
    }
    disk.move(parent(from), from.lastName(), parent(to), to.lastName());
  }

  @Override
  public void checkAccess(Path path, AccessMode... modes) throws IOException {
    existing(enter(path, false));
  }

  @Override
  public <A extends BasicFileAttributes> A readAttributes(
      Path path, Class<A> type, LinkOption... options) throws IOException {
    if (type != BasicFileAttributes.class) {
      throw new UnsupportedOperationException(type.getName());
    }
    Inode inode = existing(enter(path, false));
    return type.cast(new Attributes(inode.directory, inode.size()));
  }

  @Override
  public Map<String, Object> readAttributes(Path path, String attributes, LinkOption... options) {
    throw new UnsupportedOperationException();
  }

  @Override
  public boolean isSameFile(Path first, Path second) {
    return first.equals(second);
  }

  @Override
  public boolean isHidden(Path path) {
    return false;
  }

  @Override
  public String getScheme() {
    return "simulated";
  }

  @Override
  public void copy(Path source, Path target, CopyOption... options) {
    throw new UnsupportedOperationException();
  }

  @Override
  public FileSystem newFileSystem(URI uri, Map<String, ?> environment) {
    throw new UnsupportedOperationException();
  }

  @Override
  public FileSystem getFileSystem(URI uri) {
    throw new UnsupportedOperationException();
  }

  @Override
  public Path getPath(URI uri) {
    throw new UnsupportedOperationException();
  }

  @Override
  public FileStore getFileStore(Path path) {
    return new SimulatedFileStore(((SimulatedFileSystem) path.getFileSystem()).disk);
  }

  @Override
  public <V extends FileAttributeView> @Nullable V getFileAttributeView(
      Path path, Class<V> type, LinkOption... options) {
    return null;
  }

  @Override
  public void setAttribute(Path path, String attribute, Object value, LinkOption... options) {
    throw new UnsupportedOperationException();
  }

  private static SimulatedPath enter(Path path, boolean writes) throws IOException {
    SimulatedPath simulated = SimulatedPath.of(path);
    simulated.fileSystem().enter(writes);
    return simulated;
  }

  private static Inode existing(SimulatedPath path) throws IOException {
    Inode inode = path.fileSystem().disk.find(path.names());
    if (inode == null) {
      throw new NoSuchFileException(path.toString());
    }
    return inode;
  }

  private static Inode parent(SimulatedPath path) throws IOException {
    Inode parent = path.fileSystem().disk.find(path.names().subList(0, path.getNameCount() - 1));
    if (parent == null || !parent.directory) {
      throw new NoSuchFileException(path.toString());
    }
    return parent;
  }

  private record Attributes(boolean isDirectory, long size) implements BasicFileAttributes {
    @Override
    public FileTime lastModifiedTime() {
      return FileTime.fromMillis(0);
    }

    @Override
    public FileTime lastAccessTime() {
      return lastModifiedTime();
    }

    @Override
    public FileTime creationTime() {
      return lastModifiedTime();
    }

    @Override
    public boolean isRegularFile() {
      return !isDirectory;
    }

    @Override
    public boolean isSymbolicLink() {
      return false;
    }

    @Override
    public boolean isOther() {
      return false;
    }

    @Override
    public @Nullable Object fileKey() {
      return null;
    }
  }
}
