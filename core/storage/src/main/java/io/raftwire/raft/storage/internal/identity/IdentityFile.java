// Copyright 2026 The Raftwire Authors
// SPDX-License-Identifier: Apache-2.0
package io.raftwire.raft.storage.internal.identity;

import static java.util.Objects.requireNonNull;

import io.raftwire.ClusterId;
import io.raftwire.MemberId;
import io.raftwire.internal.file.DurableFiles;
import io.raftwire.raft.storage.internal.file.CorruptedDataException;
import io.raftwire.raft.storage.internal.file.Envelope;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.file.Path;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * The file {@code raft.identity}, an {@link Envelope} whose version depends on the kind of owner.
 * Thread-safe.
 *
 * <pre>
 * kind (4; 0 for a node, 1 for a host, 2 for an application)
 * id (8)  cluster (8)  directory id (8)
 * first segment (4)  last segment (4)  offset (4)  checksum (4)
 * promise in nanoseconds (8; omitted if it is 0)
 * </pre>
 */
public final class IdentityFile {
  /** The name of the file in its directory. */
  public static final String NAME = "raft.identity";

  private static final int BYTES = 44;
  private static final List<Owner.Kind> KINDS =
      List.of(Owner.Kind.NODE, Owner.Kind.HOST, Owner.Kind.APPLICATION);

  private final Path file;
  private volatile @Nullable Owner owner;
  private volatile @Nullable LogExtent extent;
  private volatile long promiseNanos;
  private volatile boolean outdated;
  private volatile boolean marked;

  public IdentityFile(Path directory) throws IOException {
    file = directory.resolve(NAME);
    if (DurableFiles.attributes(file) == null) {
      return;
    }
    ByteBuffer frame = Envelope.IDENTITY.frame(file);
    int code = frame.getInt(Envelope.PREFIX_BYTES);
    marked = Envelope.MARKED_IDENTITY.hasVersion(frame);
    outdated =
        envelope(code) == Envelope.APPLICATION_IDENTITY
            && Envelope.APPLICATION_IDENTITY_4.hasVersion(frame);
    ByteBuffer in = (outdated ? Envelope.APPLICATION_IDENTITY_4 : envelope(code)).body(file, frame);
    if (in.remaining() != BYTES && in.remaining() != BYTES + Long.BYTES) {
      throw new CorruptedDataException(file, "unexpected length " + in.remaining());
    }
    in.position(Integer.BYTES);
    if (code < 0 || code >= KINDS.size()) {
      throw new IOException(file + ": kind of owner: " + code + " (expected: 0 to 2)");
    }
    Owner.Kind kind = KINDS.get(code);
    Owner read =
        new Owner(kind, MemberId.of(in.getLong()), ClusterId.of(in.getLong()), in.getLong());
    extent = new LogExtent(read.directoryId(), in.getInt(), in.getInt(), in.getInt(), in.getInt());
    promiseNanos = in.hasRemaining() ? in.getLong() : 0;
    owner = read;
  }

  private Envelope envelope(int code) {
    if (code == KINDS.indexOf(Owner.Kind.APPLICATION)) {
      return Envelope.APPLICATION_IDENTITY;
    }
    return marked ? Envelope.MARKED_IDENTITY : Envelope.IDENTITY;
  }

  public Path path() {
    return file;
  }

  public @Nullable Owner owner() {
    return owner;
  }

  public @Nullable LogExtent extent() {
    return extent;
  }

  public long promiseNanos() {
    return promiseNanos;
  }

  /** Returns whether the directory is that of a {@code DiskStorage} of format 4. */
  public boolean needsMigration() {
    return outdated;
  }

  /**
   * Raises a {@code DiskStorage} from format 4 to 5, in one atomic and durable step. Every log and
   * snapshot of format 4 is valid in format 5, so no other file changes. This must precede any
   * other write, because the first builds of format 4 would take a later snapshot for an empty one.
   */
  public synchronized void migrate() throws IOException {
    if (outdated) {
      write(requireNonNull(owner), requireNonNull(extent));
      outdated = false;
    }
  }

  /** Raises a node or host that has an owner from format 4 to 6, in one atomic and durable step. */
  public synchronized void allowMarks() throws IOException {
    if (!marked) {
      marked = true;
      write(requireNonNull(owner), requireNonNull(extent));
    }
  }

  /** Replaces the promise of a directory that has an owner. */
  public synchronized void writePromise(long nanos) throws IOException {
    promiseNanos = nanos;
    write(requireNonNull(owner), requireNonNull(extent));
  }

  public synchronized void write(LogExtent next) throws IOException {
    if (!next.equals(extent)) {
      write(requireNonNull(owner), next);
    }
  }

  public synchronized void write(Owner of, LogExtent log) throws IOException {
    int code = KINDS.indexOf(of.kind());
    ByteBuffer out = envelope(code).allocate(promiseNanos == 0 ? BYTES : BYTES + Long.BYTES);
    out.putInt(code);
    out.putLong(of.id().value()).putLong(of.cluster().value()).putLong(of.directoryId());
    out.putInt(log.firstSegment()).putInt(log.lastSegment());
    out.putInt(log.offset()).putInt(log.checksum());
    if (promiseNanos != 0) {
      out.putLong(promiseNanos);
    }
    DurableFiles.replace(file, Envelope.seal(out));
    extent = log;
    owner = of;
  }
}
