// Copyright 2026 The Raftwire Authors
// SPDX-License-Identifier: Apache-2.0
package io.raftwire.raft.node.internal.session;

import com.google.protobuf.ByteString;
import io.raftwire.internal.Digests;
import io.raftwire.raft.node.internal.proto.OutcomeRecord;
import io.raftwire.raft.node.internal.proto.SnapshotHeader;
import java.util.ArrayDeque;
import java.util.List;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;
import org.jspecify.annotations.Nullable;

/**
 * The request ids that a group remembers, with their outcomes: the latest ones by count, and each
 * one for a min time. They depend only on the log, whose entries carry both limits and the time.
 * Accessed on the apply thread, except for {@link #contains}.
 */
public final class RequestIds {

  private record Remembered(ByteString id, ResultCache.Stored stored, long keptUntilMillis) {}

  private final ResultCache results;
  private final Map<ByteString, Remembered> byId = new ConcurrentHashMap<>();
  private final ArrayDeque<Remembered> oldestFirst = new ArrayDeque<>(0);
  // How many ids may outlast their min time, according to the latest command with an id.
  private int retained;
  private long idBytes;

  RequestIds(ResultCache results, SnapshotHeader header) {
    this.results = results;
    retained = header.hasRetainedRequests() ? header.getRetainedRequests() : Integer.MAX_VALUE;
    for (OutcomeRecord one : header.getRequestsList()) {
      add(one.getRequestId(), Outcome.of(one), one.getKeptUntilMillis());
    }
  }

  int count() {
    return oldestFirst.size();
  }

  /** Returns how many ids are kept only because their min time has not passed. */
  int surplus() {
    return Math.max(0, count() - retained);
  }

  long idBytes() {
    return idBytes;
  }

  /** From any thread. */
  boolean contains(ByteString id) {
    return byId.containsKey(id);
  }

  @Nullable Outcome find(ByteString id) {
    Remembered found = byId.get(id);
    return found == null ? null : found.stored.outcome;
  }

  /** Stores the outcome of a command with a new id, given its replicated time. */
  void record(SessionCommand command, long millis, Outcome outcome) {
    // An id without a min time must be stored as an older snapshot has it, or replicas would
    // differ.
    long keptUntil = command.requestIdMillis() == 0 ? 0 : millis + command.requestIdMillis();
    add(
        command.requestId(),
        new Outcome(outcome.kind(), outcome.data(), Digests.of(command.command())),
        keptUntil);
    retained = command.retained();
    expire(millis);
  }

  private void add(ByteString id, Outcome outcome, long keptUntilMillis) {
    add(new Remembered(id, results.retain(outcome), keptUntilMillis));
    idBytes += id.size();
  }

  private void add(Remembered remembered) {
    byId.put(remembered.id, remembered);
    oldestFirst.add(remembered);
  }

  /** Returns when the next id is forgotten without a further command, or {@link Long#MAX_VALUE}. */
  long nextExpiryMillis() {
    return surplus() == 0 ? Long.MAX_VALUE : oldestFirst.element().keptUntilMillis;
  }

  void expire(long millis) {
    while (nextExpiryMillis() <= millis) {
      Remembered oldest = oldestFirst.remove();
      byId.remove(oldest.id);
      idBytes -= oldest.id.size();
      results.release(oldest.stored);
    }
  }

  /** Follows a reset of the time. Ids from the future would otherwise keep new ones out. */
  public void timeReset(long millis) {
    long latest = millis + SessionBudget.REQUEST_ID_MILLIS;
    for (int left = count(); left > 0; left--) {
      Remembered one = oldestFirst.remove();
      add(new Remembered(one.id, one.stored, Math.min(one.keptUntilMillis, latest)));
    }
  }

  /** Captures the ids, and returns the task that adds them to a header later, on any thread. */
  Runnable capture(SnapshotHeader.Builder header) {
    header.setRetainedRequests(retained);
    List<Remembered> ids = List.copyOf(oldestFirst);
    List<Outcome> outcomes = ids.stream().map(one -> one.stored.outcome).toList();
    return () -> {
      for (int i = 0; i < ids.size(); i++) {
        Remembered one = ids.get(i);
        header.addRequests(
            outcomes
                .get(i)
                .toRecord()
                .setRequestId(one.id)
                .setKeptUntilMillis(one.keptUntilMillis));
      }
    };
  }
}
