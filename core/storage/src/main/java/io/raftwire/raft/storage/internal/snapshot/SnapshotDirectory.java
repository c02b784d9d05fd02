// Copyright 2026 The Raftwire Authors
// SPDX-License-Identifier: Apache-2.0
package io.raftwire.raft.storage.internal.snapshot;

import static java.lang.Long.compareUnsigned;
import static java.lang.Long.toUnsignedString;
import static java.nio.file.StandardCopyOption.ATOMIC_MOVE;

import com.google.protobuf.ByteString;
import com.google.protobuf.UnsafeByteOperations;
import io.netty.buffer.ByteBuf;
import io.raftwire.SnapshotStore;
import io.raftwire.internal.SerialTasks;
import io.raftwire.internal.Writeback;
import io.raftwire.internal.file.DurableFiles;
import io.raftwire.raft.storage.internal.file.CorruptedDataException;
import io.raftwire.raft.storage.internal.file.Envelope;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.file.DirectoryNotEmptyException;
import java.nio.file.Files;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import java.time.Instant;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeSet;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.concurrent.atomic.AtomicLong;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;
import reactor.core.publisher.Flux;
import reactor.core.publisher.Mono;
import reactor.core.scheduler.Scheduler;

/**
 * A group's snapshots, by index. A snapshot has a header, which is the node's own state, and data,
 * which is the state machine's file or directory. A checkpoint is a snapshot without data, for a
 * state machine that is durable itself. Thread-safe; methods block on the disk unless they say
 * otherwise. The directory is created by the first write.
 */
public final class SnapshotDirectory {

  /** How a snapshot is transferred. */
  public enum Encoding {
    /** The header and all files, with their checksums. */
    ARCHIVE,
    /** Only the data, which is one file, as in etcd. A received snapshot has an empty header. */
    RAW
  }

  /** Creates a snapshot's data at a path that does not exist yet. */
  @FunctionalInterface
  public interface DataWriter {

    /** Creates a file or a directory. */
    void write(Path target) throws Exception;
  }

  private static final Logger log = LoggerFactory.getLogger(SnapshotDirectory.class);

  static final String SNAPSHOT = "snap";
  private static final String CHECKPOINT = "checkpoint";
  private static final String SKIPS = "skips";
  private static final String DIFFERENCE = "difference";
  private static final String COMPARED_STATE = "compared-state";
  private static final String TEMPORARY = ".tmp";
  private static final Pattern NAME = Pattern.compile("([0-9a-f]{16})\\.(snap|checkpoint)");

  // A DataWriter may outlive its node, while another node or process has opened the directory. So
  // the name of a temporary directory is never used twice.
  private static final String PROCESS =
      "%x-%x-%x"
          .formatted(
              ProcessHandle.current().pid(),
              ProcessHandle.current().info().startInstant().map(Instant::toEpochMilli).orElse(0L),
              System.identityHashCode(SnapshotDirectory.class));
  private static final AtomicLong TEMPORARIES = new AtomicLong();

  final ReusableFiles reusable = new ReusableFiles(this);

  private final Path directory;
  private final Set<Long> withData = ConcurrentHashMap.newKeySet(1);
  // These count as having no data. They stay until the next snapshot has been compared with them.
  private final Map<Long, CorruptedDataException> damaged = new ConcurrentHashMap<>();
  private volatile boolean closed;

  // Guarded by this.
  private final Map<Long, Integer> readers = new HashMap<>();
  private final Set<Long> obsolete = new HashSet<>();
  // Whether the directory and its entries are durable.
  private boolean prepared;
  private int replacements;

  private SnapshotDirectory(Path directory) {
    this.directory = directory;
  }

  /** Opens a directory, makes what it finds durable, and deletes the temporary files. */
  public static SnapshotDirectory open(Path directory) throws IOException {
    SnapshotDirectory snapshots = new SnapshotDirectory(directory);
    for (Path path : list(directory)) {
      // A power loss must not undo a killed process's rename after this one has acted on it.
      snapshots.prepare();
      Matcher name = NAME.matcher(DurableFiles.name(path));
      if (DurableFiles.name(path).endsWith(TEMPORARY)) {
        try {
          DurableFiles.deleteRecursively(path);
        } catch (DirectoryNotEmptyException | NoSuchFileException e) {
          // An earlier node's writer is still at work there. A later start deletes the rest.
        }
      } else if (name.matches() && name.group(2).equals(SNAPSHOT)) {
        snapshots.withData.add(indexOf(name));
      }
    }
    snapshots.reusable.recover();
    return snapshots;
  }

  /** Opens a directory that another process may be using. Changes no file, and refuses writes. */
  public static SnapshotDirectory readOnly(Path directory) throws IOException {
    SnapshotDirectory snapshots = new SnapshotDirectory(directory);
    snapshots.close();
    snapshots.withData.addAll(snapshots.indexes(SNAPSHOT));
    return snapshots;
  }

  /** Returns the indexes of the snapshots and checkpoints on the disk, in order. */
  public List<Long> indexes() throws IOException {
    return Stream.concat(indexes(SNAPSHOT).stream(), indexes(CHECKPOINT).stream())
        .distinct()
        .sorted()
        .toList();
  }

  List<Long> indexes(String kind) throws IOException {
    List<Path> files = list(directory);
    // A host starts thousands of replicas that have no snapshot.
    if (files.isEmpty()) {
      return List.of();
    }
    Pattern pattern = Pattern.compile("([0-9a-f]{16})\\." + kind);
    return files.stream()
        .map(path -> pattern.matcher(DurableFiles.name(path)))
        .filter(Matcher::matches)
        .map(SnapshotDirectory::indexOf)
        .toList();
  }

  /**
   * Saves a snapshot atomically and durably; after a failure nothing of it remains. If the index
   * has a snapshot with data already, that one stays.
   *
   * @param data null for a checkpoint
   * @throws Exception what the writer throws, or an {@link IOException}
   */
  public void save(long index, ByteString header, @Nullable DataWriter data) throws Exception {
    checkOpen();
    if (header.size() > Manifest.MAX_HEADER_BYTES) {
      throw new IllegalArgumentException(
          "header size: %s (expected: 0 to %s)"
              .formatted(header.size(), Manifest.MAX_HEADER_BYTES));
    }
    prepare();
    if (hasData(index)) {
      return;
    }
    // The checkpoint keeps the header if a crash interrupts the replacement of a damaged snapshot.
    if (data == null || damaged.containsKey(index)) {
      saveCheckpoint(index, header);
    }
    if (data == null) {
      return;
    }
    Path temporary = createTemporary();
    try {
      change(
          () ->
              DurableFiles.writeNew(
                  temporary.resolve(Manifest.HEADER), header.asReadOnlyByteBuffer()));
      Path target = temporary.resolve(Manifest.DATA);
      Writeback.during(target, () -> data.write(target));
      checkOpen();
      Manifest manifest = Manifest.seal(temporary, index);
      change(() -> manifest.write(temporary));
      publish(temporary, index);
    } catch (Throwable e) {
      DurableFiles.closeAfter(e, () -> discard(temporary));
      throw e;
    }
  }

  private void saveCheckpoint(long index, ByteString header) throws IOException {
    ByteBuffer frame = Envelope.CHECKPOINT.allocate((long) Long.BYTES + header.size());
    header.copyTo(frame.putLong(index));
    change(() -> DurableFiles.replace(checkpoint(index), Envelope.seal(frame)));
  }

  /**
   * Replaces a snapshot with a checkpoint. The caller's store must durably contain its data. A
   * snapshot that is being read stays.
   */
  public synchronized void deleteData(long index) throws IOException {
    if (hasData(index) && !readers.containsKey(index)) {
      saveCheckpoint(index, header(index));
      delete(index);
    }
  }

  /** Returns whether there is a durable snapshot with data at an index. Does not block. */
  public boolean hasData(long index) {
    return withData.contains(index);
  }

  /** Returns whether there is a snapshot with data before an index. Does not block. */
  public boolean hasDataBefore(long index) {
    return withData.stream().anyMatch(one -> compareUnsigned(one, index) < 0);
  }

  /** Returns whether a read has found damage since the last snapshot was saved. Does not block. */
  public boolean hasDamage() {
    return !damaged.isEmpty();
  }

  /** Returns the known damage that new data shares through a hard link, if there is any. */
  public @Nullable CorruptedDataException damageIn(Path data) throws IOException {
    for (CorruptedDataException damage : damaged.values()) {
      if (Files.isRegularFile(damage.file())) {
        AtomicBoolean shared = new AtomicBoolean();
        DurableFiles.walk(
            data,
            (path, found) -> shared.compareAndSet(false, Files.isSameFile(path, damage.file())));
        if (shared.get()) {
          return new CorruptedDataException(
              damage.file(), "the state machine's store shares this file, which fails its check");
        }
      }
    }
    return null;
  }

  /**
   * Stops using a snapshot in which a reader has found damage, given what {@link #pin} returned.
   */
  synchronized void markDamaged(long index, int replacementsAtPin, CorruptedDataException damage) {
    // A reader whose files were replaced meanwhile says nothing about the new ones.
    if (replacementsAtPin == replacements && withData.remove(index)) {
      damaged.put(index, damage);
      log.warn("{}; taking a new snapshot; check the disk", damage.getMessage());
    }
  }

  /** Returns the bytes of the newest snapshot's files, or 0 if there is none. */
  public long bytes() throws IOException {
    Long newest = withData.stream().max(Long::compareUnsigned).orElse(null);
    return newest == null ? 0 : DurableFiles.bytes(snapshot(newest));
  }

  /** Returns the path of a snapshot's data. Does not block. */
  public Path data(long index) {
    return snapshot(index).resolve(Manifest.DATA);
  }

  /**
   * Reads the header of a snapshot or checkpoint.
   *
   * @throws CorruptedDataException if it is missing or damaged
   */
  public ByteString header(long index) throws IOException {
    if (hasData(index)) {
      return Manifest.readHeader(snapshot(index), index);
    }
    Path file = checkpoint(index);
    if (DurableFiles.attributes(file) == null) {
      throw missing(index);
    }
    ByteBuffer body = Envelope.CHECKPOINT.read(file);
    Manifest.checkIndex(file, body.getLong(), index);
    return UnsafeByteOperations.unsafeWrap(body);
  }

  /**
   * Verifies the names, sizes and checksums of a snapshot's data.
   *
   * @throws CorruptedDataException if it is missing or damaged
   */
  public void verify(long index) throws IOException {
    if (!hasData(index)) {
      throw missing(index);
    }
    Manifest.verify(snapshot(index), index, /* content= */ true);
  }

  /** Reads the replica's record of failed and skipped commands, which is empty if it has none. */
  public ByteString skips() throws IOException {
    return readRecord(SKIPS, Envelope.SKIPS);
  }

  /** Replaces the {@link #skips}, atomically and durably. */
  public void saveSkips(ByteString skips) throws IOException {
    saveRecord(SKIPS, Envelope.SKIPS, skips);
  }

  /** Reads where the replica's state has differed from the others'; empty if it does not differ. */
  public ByteString difference() throws IOException {
    return readRecord(DIFFERENCE, Envelope.DIFFERENCE);
  }

  /** Replaces the {@link #difference}, atomically and durably. */
  public void saveDifference(ByteString difference) throws IOException {
    saveRecord(DIFFERENCE, Envelope.DIFFERENCE, difference);
  }

  private ByteString readRecord(String name, Envelope envelope) throws IOException {
    Path file = directory.resolve(name);
    return DurableFiles.attributes(file) == null
        ? ByteString.EMPTY
        : UnsafeByteOperations.unsafeWrap(envelope.read(file));
  }

  private void saveRecord(String name, Envelope envelope, ByteString body) throws IOException {
    prepare();
    ByteBuffer frame = envelope.allocate(body.size());
    body.copyTo(frame);
    change(() -> DurableFiles.replace(directory.resolve(name), Envelope.seal(frame)));
  }

  /** Replaces the copy of the state that only an operator reads, and returns its path. */
  public Path saveComparedState(DataWriter state) throws Exception {
    prepare();
    Path file = directory.resolve(COMPARED_STATE);
    DurableFiles.deleteRecursively(file);
    state.write(file);
    DurableFiles.makePrivate(file, Files.isDirectory(file));
    return file;
  }

  /** Deletes the snapshots and checkpoints before an index; one that is being read, afterwards. */
  public void deleteBefore(long index) throws IOException {
    deleteBefore(index, Set.of());
  }

  /** Like {@link #deleteBefore(long)}, but keeps those at some indexes. */
  public synchronized void deleteBefore(long index, Set<Long> kept) throws IOException {
    checkOpen();
    reusable.recorded(index);
    for (Path path : list(directory)) {
      Matcher name = NAME.matcher(DurableFiles.name(path));
      if (!name.matches() || compareUnsigned(indexOf(name), index) >= 0) {
        continue;
      }
      if (name.group(2).equals(CHECKPOINT)) {
        Files.delete(path);
      } else if (kept.contains(indexOf(name)) || damaged.containsKey(indexOf(name))) {
        obsolete.remove(indexOf(name));
      } else if (readers.containsKey(indexOf(name))) {
        obsolete.add(indexOf(name));
      } else {
        delete(indexOf(name));
      }
    }
  }

  /** Durably deletes the snapshots with data after an index. None of them may be in use. */
  public synchronized void deleteAfter(long index) throws IOException {
    checkOpen();
    for (long later : new TreeSet<>(withData)) {
      if (compareUnsigned(later, index) > 0) {
        delete(later);
      }
    }
  }

  /**
   * Returns a snapshot as the body of a MsgSnap, read on demand in constant memory. Does not block.
   * The subscriber releases each buffer. Fails with a {@link CorruptedDataException} instead of
   * emitting the last buffer if a checksum does not match.
   *
   * @param scheduler runs the file operations, one buffer per task
   */
  public Flux<ByteBuf> read(long index, Encoding encoding, Scheduler scheduler) {
    return read(index, encoding, Inventory.EMPTY, scheduler);
  }

  /** Like {@link #read(long, Encoding, Scheduler)}, but omits what the receiver has. */
  public Flux<ByteBuf> read(
      long index, Encoding encoding, Inventory inventory, Scheduler scheduler) {
    // A discard hook here would add to the transport's, and release a buffer twice. The buffers are
    // on the heap, so a subscriber without a hook leaks nothing.
    return Flux.create(
        sink -> new SnapshotUpload(this, index, encoding, inventory, scheduler, sink).start());
  }

  /** Returns the encoded {@link Inventory} of this replica, with as many files as fit in a size. */
  public synchronized ByteString inventory(int maxBytes) throws IOException {
    checkOpen();
    try {
      return reusable.inventory(maxBytes);
    } catch (IOException e) {
      reusable.distrust();
      return ByteString.EMPTY;
    }
  }

  /** Returns whether {@link #deleteReusable} may have work. Does not block. */
  public boolean hasReusable(long reached, boolean all) {
    return reusable.hasUnused(all ? Long.MAX_VALUE : reached, all);
  }

  /**
   * Deletes an interrupted download if the replica has reached its index.
   *
   * @param all whether to delete all that is only kept to shorten a transfer
   */
  public synchronized void deleteReusable(long reached, boolean all) throws IOException {
    checkOpen();
    reusable.deleteUnused(all ? Long.MAX_VALUE : reached, all);
  }

  /**
   * Returns a snapshot's archive, after reading it once. So damage is signalled before any buffer.
   */
  public Flux<ByteBuf> readVerified(long index, Scheduler scheduler) {
    Flux<ByteBuf> archive = read(index, Encoding.ARCHIVE, scheduler);
    Mono<Void> unpin =
        Mono.<Void>fromCallable(
                () -> {
                  unpin(index);
                  return null;
                })
            .subscribeOn(scheduler);
    // Without the cache, a cancellation during the pin would drop it, and keep the snapshot.
    return Flux.usingWhen(
        Mono.fromSupplier(() -> Mono.fromCallable(() -> pin(index)).subscribeOn(scheduler).cache()),
        pinned -> pinned.thenMany(archive.doOnNext(ByteBuf::release)).thenMany(archive),
        pinned -> pinned.onErrorComplete().flatMap(done -> unpin));
  }

  /**
   * Returns a store that saves received bodies like {@link #save}, and rejects malformed ones. Does
   * not block. An archive can be resumed if the context of its message is an {@link Inventory}.
   *
   * @param scheduler runs the file operations
   */
  public SnapshotStore receiver(Encoding encoding, Scheduler scheduler) {
    return (message, body) -> {
      long index = message.getSnapshot().getMetadata().getIndex();
      Inventory inventory =
          encoding == Encoding.ARCHIVE && message.hasContext() && index > 0
              ? Inventory.parse(message.getContext())
              : null;
      return Mono.create(
          result ->
              new SnapshotDownload(this, index, encoding, inventory, scheduler, result)
                  .start(body));
    };
  }

  /** Makes running and later writes fail, so that none changes the directory after this returns. */
  public void close() {
    // Set first, so that a running extraction of many files gives up its lock.
    closed = true;
    awaitChanges();
  }

  private synchronized void awaitChanges() {}

  public boolean isClosed() {
    return closed;
  }

  public static boolean hasSnapshots(Path directory) throws IOException {
    return DurableFiles.list(directory).stream()
        .anyMatch(path -> NAME.matcher(DurableFiles.name(path)).matches());
  }

  Path snapshot(long index) {
    return path(index, SNAPSHOT);
  }

  Path path(long index, String kind) {
    return directory.resolve("%016x.%s".formatted(index, kind));
  }

  /** Runs an operation that changes files, unless the directory is closed. */
  synchronized void change(SerialTasks.Step step) throws IOException {
    checkOpen();
    step.run();
  }

  synchronized Path createTemporary() throws IOException {
    checkOpen();
    Path temporary = nextTemporary();
    DurableFiles.createDirectory(temporary);
    return temporary;
  }

  /** Turns a temporary directory, whose files are durable, into a snapshot. */
  synchronized void publish(Path temporary, long index) throws IOException {
    checkOpen();
    if (hasData(index)) {
      obsolete.remove(index);
      DurableFiles.deleteRecursively(temporary);
      return;
    }
    DurableFiles.syncDirectory(temporary);
    // An idle group replaces a damaged snapshot at the same index.
    if (DurableFiles.attributes(snapshot(index)) != null) {
      replacements++;
      delete(index);
    }
    Files.move(temporary, snapshot(index), ATOMIC_MOVE);
    try {
      DurableFiles.syncDirectory(directory);
    } catch (IOException e) {
      DurableFiles.closeAfter(e, () -> delete(index));
      throw e;
    }
    obsolete.remove(index);
    withData.add(index);
    damaged.clear();
    reusable.published();
  }

  /** Closes a download that was not published, given whether it has failed on this side. */
  synchronized void discard(SnapshotExtractor download, boolean failed) throws IOException {
    try (download) {
      reusable.ended(download, failed && !closed);
    } finally {
      discard(download.root());
    }
  }

  /** Deletes a temporary directory; after {@link #close} that is left to the next owner. */
  synchronized void discard(Path temporary) throws IOException {
    if (!closed) {
      DurableFiles.deleteRecursively(temporary);
    }
  }

  /** Defers a snapshot's deletion, or frequent snapshots could abort every slow transfer. */
  synchronized int pin(long index) throws CorruptedDataException {
    if (!hasData(index)) {
      throw missing(index);
    }
    readers.merge(index, 1, Integer::sum);
    return replacements;
  }

  synchronized void unpin(long index) throws IOException {
    readers.computeIfPresent(index, (key, count) -> count == 1 ? null : count - 1);
    if (!readers.containsKey(index) && obsolete.remove(index) && hasData(index) && !closed) {
      delete(index);
    }
  }

  // The rename is durable first, so a crash never leaves a part under the snapshot's name.
  private void delete(long index) throws IOException {
    Path temporary = nextTemporary();
    Files.move(snapshot(index), temporary, ATOMIC_MOVE);
    withData.remove(index);
    DurableFiles.syncDirectory(directory);
    // A durable state machine has no other snapshot. A single file changes with each command.
    if (withData.isEmpty()
        && Files.isDirectory(temporary.resolve(Manifest.DATA))
        && !indexes(CHECKPOINT).isEmpty()) {
      reusable.keep(temporary, index);
    } else {
      DurableFiles.deleteRecursively(temporary);
    }
  }

  /** Creates the directory unless it exists, and makes it durable. */
  private synchronized void prepare() throws IOException {
    checkOpen();
    if (!prepared) {
      DurableFiles.createDirectories(directory);
      DurableFiles.syncDirectory(directory);
      prepared = true;
    }
  }

  public static List<Path> list(Path directory) throws IOException {
    return DurableFiles.attributes(directory) == null ? List.of() : DurableFiles.list(directory);
  }

  private Path nextTemporary() throws IOException {
    prepare();
    return directory.resolve(
        "%016x-%s%s".formatted(TEMPORARIES.incrementAndGet(), PROCESS, TEMPORARY));
  }

  private Path checkpoint(long index) {
    return path(index, CHECKPOINT);
  }

  private static long indexOf(Matcher name) {
    return Long.parseUnsignedLong(name.group(1), 16);
  }

  private CorruptedDataException missing(long index) {
    return new CorruptedDataException(
        snapshot(index), "the snapshot at index " + toUnsignedString(index) + " is missing");
  }

  void checkOpen() throws IOException {
    if (closed) {
      throw new IOException(directory + " is closed");
    }
  }
}
