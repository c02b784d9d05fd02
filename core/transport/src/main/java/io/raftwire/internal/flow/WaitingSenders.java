// Copyright 2026 The Raftwire Authors
// SPDX-License-Identifier: Apache-2.0
package io.raftwire.internal.flow;

import io.raftwire.raftpb.MessageType;
import java.util.Comparator;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.NavigableSet;
import java.util.TreeSet;
import java.util.function.Supplier;

/**
 * The senders that wait for the lanes of one peer, in the order in which they began to wait. Only
 * the first of each lane is resumed, or small messages would starve a large one. Thread-safe. No
 * sender is resumed with the lock held.
 */
final class WaitingSenders {

  private static final Comparator<Place> ORDER = Comparator.comparingLong(place -> place.ticket);

  // Guarded by this. No value is empty. The messages of one type change their lane together, so the
  // first of each set stands for all.
  private final Map<Object, Map<MessageType, NavigableSet<Place>>> lanes = new LinkedHashMap<>();
  private long tickets;
  // Spares each signal the lock while no sender waits.
  private volatile boolean empty = true;

  /**
   * Adds a sender after all others.
   *
   * @param currentLane identifies the lane of its message. It is called with the lock held.
   */
  synchronized Place add(MessageType type, Supplier<Object> currentLane, Runnable resume) {
    // This comes first, or the signal for a change of the lane could pass unnoticed.
    empty = false;
    Place place = new Place(type, currentLane, resume);
    link(place);
    return place;
  }

  /** Removes a sender. If it was the first of its lane, resumes the next one. */
  void remove(Place place) {
    Place next;
    synchronized (this) {
      unlink(place);
      empty = lanes.isEmpty();
      next = lanes.containsKey(place.lane) ? first(place.lane) : null;
    }
    if (next != null && next.ticket > place.ticket) {
      next.resume.run();
    }
  }

  /** Resumes the first sender of each lane. */
  void resumeEachLane() {
    if (empty) {
      return;
    }
    List<Place> firsts;
    synchronized (this) {
      List<Place> moved =
          lanes.values().stream()
              .flatMap(types -> types.values().stream())
              .filter(places -> !places.first().lane.equals(places.first().currentLane.get()))
              .flatMap(NavigableSet::stream)
              .toList();
      for (Place place : moved) {
        unlink(place);
        place.lane = place.currentLane.get();
        link(place);
      }
      firsts = lanes.keySet().stream().map(this::first).sorted(ORDER).toList();
    }
    firsts.forEach(place -> place.resume.run());
  }

  private Place first(Object lane) {
    return types(lane).values().stream().map(NavigableSet::first).min(ORDER).orElseThrow();
  }

  private void link(Place place) {
    types(place.lane).computeIfAbsent(place.type, type -> new TreeSet<>(ORDER)).add(place);
  }

  private void unlink(Place place) {
    Map<MessageType, NavigableSet<Place>> types = types(place.lane);
    types.values().removeIf(places -> places.remove(place) && places.isEmpty());
    if (types.isEmpty()) {
      lanes.remove(place.lane);
    }
  }

  private Map<MessageType, NavigableSet<Place>> types(Object lane) {
    return lanes.computeIfAbsent(lane, absent -> new HashMap<>());
  }

  /** The place of one sender. */
  final class Place {
    private final long ticket = tickets++;
    private final MessageType type;
    private final Supplier<Object> currentLane;
    private final Runnable resume;
    private Object lane; // The one in which it is listed.

    private Place(MessageType type, Supplier<Object> currentLane, Runnable resume) {
      this.type = type;
      this.currentLane = currentLane;
      this.resume = resume;
      this.lane = currentLane.get();
    }
  }
}
