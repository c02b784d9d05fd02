// Copyright 2026 The Raftwire Authors
// SPDX-License-Identifier: Apache-2.0
package io.raftwire.examples.etcd.store.mvcc;

import com.google.protobuf.ByteString;
import io.raftwire.examples.etcd.mvccpb.KeyValue;
import java.util.ArrayList;
import java.util.List;
import java.util.function.Predicate;

/** A read view of the store. */
public interface KvRead {

  /** Returns the latest revision visible in this view. */
  long revision();

  /**
   * Returns the keys of a range, in order.
   *
   * @param end the exclusive range end; empty for the single key, a single zero byte for all keys
   *     from {@code key} on
   * @param options the revision, limit and projection
   * @throws CompactedException if that revision was compacted
   * @throws FutureRevisionException if that revision does not exist yet
   */
  default Result range(ByteString key, ByteString end, Options options) {
    List<KeyValue> found = new ArrayList<>();
    long count = scan(key, end, options, found::add);
    return new Result(found, count, revision());
  }

  /**
   * Like {@link #range}, but holds only one key at a time.
   *
   * @param visitor returns false to skip the remaining keys
   * @return the number of keys in the range, visited or not
   */
  long scan(ByteString key, ByteString end, Options options, Predicate<KeyValue> visitor);

  /**
   * The options of a range read.
   *
   * @param revision the revision to read at; 0 or less for the latest
   * @param limit the maximum number of keys to return; 0 or less for no limit
   * @param projection the data to return for each key
   */
  record Options(long revision, long limit, Projection projection) {

    /** Reads all keys at the latest revision. */
    public static final Options NEWEST = new Options(0, 0);

    /** Creates options that return keys with their values. */
    public Options(long revision, long limit) {
      this(revision, limit, Projection.VALUES);
    }
  }

  /** The data that a read returns for each key. */
  enum Projection {
    /** The key, its metadata and its value. */
    VALUES,
    /** Everything but the value, which may be large. */
    KEYS,
    /** Nothing: keys are only counted. */
    COUNT
  }

  /**
   * The result of a range read.
   *
   * @param keyValues the matching keys, up to the limit
   * @param count the number of matching keys, regardless of the limit
   * @param revision the latest revision at the time of the read
   */
  record Result(List<KeyValue> keyValues, long count, long revision) {}
}
