// Copyright 2026 The Raftwire Authors
// SPDX-License-Identifier: Apache-2.0
package io.raftwire.examples.etcd.backend;

import com.google.protobuf.ByteString;
import java.util.function.BiPredicate;
import org.jspecify.annotations.Nullable;

/**
 * Sorted keys and values in {@linkplain Bucket buckets}, on disk. One thread writes; what it has
 * written is seen at once by everybody who reads, and is there after a crash once it has been
 * {@linkplain #commit committed}: all of it since the last commit, or nothing.
 */
public interface Backend extends AutoCloseable {

  /** The value of a key, or null. From any thread. */
  @Nullable ByteString get(Bucket bucket, ByteString key);

  /**
   * Visits keys in order, as unsigned bytes. From any thread.
   *
   * @param from the first key, or where it would be
   * @param to the first key that is not visited; null for all
   * @param visitor gets key and value; returns false to end
   */
  void scan(
      Bucket bucket,
      ByteString from,
      @Nullable ByteString to,
      BiPredicate<ByteString, ByteString> visitor);

  /** Sets a key's value. By the writing thread. */
  void put(Bucket bucket, ByteString key, ByteString value);

  /** Removes a key, if it is there. By the writing thread. */
  void delete(Bucket bucket, ByteString key);

  /**
   * Makes durable what was written. By the writing thread.
   *
   * @throws BackendException if that fails. On disk all is as after the last commit; what was
   *     written is still read here, and the next commit tries again.
   */
  void commit();

  /**
   * What is committed, as it is now, for as long as the view is open. From any thread, and then for
   * one at a time.
   */
  View view();

  /** How many bytes the files have, and how many of them are in use, as of the last commit. */
  Size size();

  /** Ends all reads, open views among them. What was not committed is gone. */
  @Override
  void close();

  /**
   * What does not change any more. To be closed, since it keeps old pages from being used again.
   */
  interface View extends AutoCloseable {

    /** Visits keys in order, as {@link Backend#scan} does. */
    void scan(
        Bucket bucket,
        ByteString from,
        @Nullable ByteString to,
        BiPredicate<ByteString, ByteString> visitor);

    @Override
    void close();
  }

  /** Sizes in bytes. */
  record Size(long total, long inUse) {}
}
