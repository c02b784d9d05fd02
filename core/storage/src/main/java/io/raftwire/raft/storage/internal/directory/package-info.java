// Copyright 2026 The Raftwire Authors
// SPDX-License-Identifier: Apache-2.0
/**
 * What a node or host keeps on disk: its owner, one write-ahead log with the entries, identities
 * and tombstones of all groups, and snapshots, all with checksums. Files are accessed only through
 * the {@link java.nio.file.Path} that the caller supplies, so any file system will do, including a
 * simulated one.
 *
 * <p>{@code DataDirectory} is thread-safe and joins the other packages, which depend on each other
 * in one direction: {@code wal} on {@code identity}, and these two and {@code snapshot} on {@code
 * file}.
 *
 * <p>The formats are frozen: every later version reads the files of release 0.1.0, which {@code
 * FrozenFormatsTest} holds. A change follows these rules:
 *
 * <ul>
 *   <li>Each file has a format version. Any change that an older reader would misread raises it,
 *       such as a new type of log record: a reader never skips a part of the log.
 *   <li>The frame of an {@code Envelope}, and the magic number, version and checksum of a segment's
 *       header, keep their places. So a reader can distinguish a newer file from a damaged one. It
 *       refuses the file, names both versions, and discards nothing.
 *   <li>The protobuf messages inside the files follow the rules in {@code node.proto}.
 * </ul>
 */
@NullMarked
package io.raftwire.raft.storage.internal.directory;

import org.jspecify.annotations.NullMarked;
