// Copyright 2026 The Raftwire Authors
// SPDX-License-Identifier: Apache-2.0
package io.raftwire.raft.node.internal.runtime;

import io.raftwire.MemberId;
import java.util.random.RandomGenerator;
import org.jspecify.annotations.Nullable;

/**
 * The id of a member or host. One that the application did not give is read from the directory or
 * generated, so it is 0 before the start. It does not change once the member belongs to a cluster.
 * Thread-safe.
 */
public final class OwnId {

  private final boolean given;
  private volatile MemberId value;

  private OwnId(boolean given, MemberId value) {
    this.given = given;
    this.value = value;
  }

  /** Returns an id that the application has given, or one that is not known yet for null. */
  public static OwnId of(@Nullable MemberId given) {
    return new OwnId(given != null, given != null ? given : MemberId.of(0));
  }

  /** Returns an id that may still be exchanged for another. */
  public static OwnId proposed(MemberId value) {
    return new OwnId(false, value);
  }

  /** Returns a new id, which is valid for a member and for a host. */
  public static MemberId generate(RandomGenerator random) {
    return MemberId.of(random.nextLong(1L << 44, Addressing.MAX_HOST_ID + 1));
  }

  public boolean isGiven() {
    return given;
  }

  public MemberId get() {
    return value;
  }

  /** Returns the id for the public API, which does not expose the placeholder. */
  public MemberId require() {
    MemberId id = value;
    if (id.value() == 0) {
      throw new IllegalStateException("id: not known yet (expected: that start() has completed)");
    }
    return id;
  }

  public void set(MemberId value) {
    this.value = value;
  }

  @Override
  public String toString() {
    return value.toString();
  }
}
