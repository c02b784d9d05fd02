// Copyright 2026 The Raftwire Authors
// SPDX-License-Identifier: Apache-2.0
package io.raftwire.simulation.internal.check;

import com.google.protobuf.ByteString;
import io.raftwire.raft.client.Applied;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/**
 * Checks what one subscriber of a feed receives against the {@link History}. The subscriber may
 * resume any number of times, and on any member.
 */
public final class FeedChecker {

  private final History history;
  private final Consumer<String> onViolation;
  private long next;

  /** Creates the checker of a subscriber that needs everything from a position on. */
  public FeedChecker(History history, long from, Consumer<String> onViolation) {
    this.history = history;
    this.next = from;
    this.onViolation = onViolation;
  }

  /** Returns the position from which the subscriber resumes. */
  public long next() {
    return next;
  }

  /** Returns whether the subscriber has received everything up to a position. */
  public boolean hasReached(long position) {
    Applied<ByteString, @Nullable Void> expected = history.effectFrom(next);
    return expected == null || expected.position() > position;
  }

  public void emitted(Applied<ByteString, @Nullable Void> actual) {
    long at = actual.position();
    Applied<ByteString, @Nullable Void> expected = history.effectFrom(next);
    if (at < next) {
      fail("has a duplicate: it emitted position " + at + " (expected: at least " + next + ")");
    } else if (expected == null || at < expected.position()) {
      fail("emitted position " + at + ", at which nothing has taken effect");
    } else if (at > expected.position()) {
      fail("has a gap: it emitted position " + at + " (expected: " + expected.position() + ")");
    } else if (!actual.equals(expected)) {
      fail("emitted " + actual + " (expected: " + expected + ")");
    }
    next = at + 1;
  }

  /**
   * Checks the position that a failure names as gone. It may be later than {@link #next}, if the
   * feed has passed entries without an effect.
   */
  public void compacted(long position) {
    if (position < next || !hasReached(position - 1)) {
      fail("names position " + position + " as gone, but its subscriber needs " + next);
    }
  }

  /** Checks that a member can have lost a position that the group has reached. */
  public void requireSaved(long position) {
    Applied<ByteString, @Nullable Void> unsaved = history.effectFrom(history.savedPosition() + 1);
    if (unsaved != null && unsaved.position() < position) {
      fail(
          "names position "
              + position
              + " as gone, but no snapshot or store has even position "
              + unsaved.position());
    }
  }

  private void fail(String problem) {
    onViolation.accept("a feed " + problem);
  }
}
