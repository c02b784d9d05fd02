// Copyright 2026 The Raftwire Authors
// SPDX-License-Identifier: Apache-2.0
package io.raftwire.simulation.internal.disk;

import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.MappedByteBuffer;
import java.nio.channels.ClosedChannelException;
import java.nio.channels.FileChannel;
import java.nio.channels.FileLock;
import java.nio.channels.NonReadableChannelException;
import java.nio.channels.NonWritableChannelException;
import java.nio.channels.ReadableByteChannel;
import java.nio.channels.WritableByteChannel;
import java.util.Objects;
import org.jspecify.annotations.Nullable;

/** An open file or directory of a {@link SimulatedFileSystem}. */
final class SimulatedFileChannel extends FileChannel {

  private final SimulatedFileSystem fileSystem;
  private final Inode inode;
  private final boolean readable;
  private final boolean writable;
  private long position;

  SimulatedFileChannel(
      SimulatedFileSystem fileSystem, Inode inode, boolean readable, boolean writable) {
    this.fileSystem = fileSystem;
    this.inode = inode;
    this.readable = readable;
    this.writable = writable;
  }

  private void enter(boolean writes) throws IOException {
    if (!isOpen()) {
      throw new ClosedChannelException();
    }
    fileSystem.enter(writes);
  }

  @Override
  public int read(ByteBuffer target, long offset) throws IOException {
    enter(false);
    if (!readable) {
      throw new NonReadableChannelException();
    }
    return inode.read(target, offset);
  }

  @Override
  public int read(ByteBuffer target) throws IOException {
    int length = read(target, position);
    position += Math.max(0, length);
    return length;
  }

  @Override
  public long read(ByteBuffer[] targets, int offset, int length) {
    throw new UnsupportedOperationException();
  }

  @Override
  public int write(ByteBuffer source, long offset) throws IOException {
    enter(true);
    if (!writable) {
      throw new NonWritableChannelException();
    }
    int length = source.remaining();
    if (fileSystem.disk.full && offset + length > inode.size()) {
      // A short write up to the end of the allocated space, then the error.
      length = (int) (inode.size() - offset);
      if (length <= 0) {
        fileSystem.disk.checkSpace();
      }
    }
    fileSystem.disk.checkCapacity(offset + length - inode.size());
    boolean large =
        length > 2 * SimulatedFileSystem.LARGE_WRITE_BYTES
            && source.getLong(source.position()) != 0;
    inode.write(source, Math.toIntExact(offset), length);
    if (large) {
      fileSystem.onLargeWrite.run();
    }
    return length;
  }

  @Override
  public int write(ByteBuffer source) throws IOException {
    int length = write(source, position);
    position += length;
    return length;
  }

  @Override
  public long write(ByteBuffer[] sources, int offset, int length) throws IOException {
    long written = 0;
    for (int i = offset; i < offset + length; i++) {
      while (sources[i].hasRemaining()) {
        written += write(sources[i]);
      }
    }
    return written;
  }

  @Override
  public long position() {
    return position;
  }

  @Override
  public FileChannel position(long newPosition) {
    position = newPosition;
    return this;
  }

  @Override
  public long size() throws IOException {
    enter(false);
    return inode.size();
  }

  @Override
  public FileChannel truncate(long size) throws IOException {
    enter(true);
    if (!writable) {
      throw new NonWritableChannelException();
    }
    inode.truncate(Math.toIntExact(size));
    position = Math.min(position, size);
    return this;
  }

  @Override
  public void force(boolean metadata) throws IOException {
    enter(true);
    fileSystem.disk.sync(inode);
  }

  @Override
  public @Nullable FileLock tryLock(long offset, long size, boolean shared) throws IOException {
    enter(false);
    if (inode.lock != null && inode.lock.isValid()) {
      return null;
    }
    inode.lock =
        new FileLock(this, offset, size, shared) {
          private boolean released;

          @Override
          public boolean isValid() {
            return !released && isOpen() && fileSystem.isOpen();
          }

          @Override
          public void release() {
            released = true;
          }
        };
    return inode.lock;
  }

  @Override
  public FileLock lock(long offset, long size, boolean shared) throws IOException {
    return Objects.requireNonNull(tryLock(offset, size, shared), "a simulated lock cannot wait");
  }

  @Override
  public long transferTo(long offset, long count, WritableByteChannel target) throws IOException {
    // Newer JDKs call this when they copy a file to a stream.
    ByteBuffer buffer = ByteBuffer.allocate((int) Math.min(count, 8192));
    return read(buffer, offset) <= 0 ? 0 : target.write(buffer.flip());
  }

  @Override
  public long transferFrom(ReadableByteChannel source, long offset, long count) {
    throw new UnsupportedOperationException();
  }

  @Override
  public MappedByteBuffer map(MapMode mode, long offset, long size) {
    throw new UnsupportedOperationException();
  }

  @Override
  protected void implCloseChannel() {}
}
