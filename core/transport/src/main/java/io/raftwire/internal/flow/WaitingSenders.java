// Copyright 2026 The Raftwire Authors
// SPDX-License-Identifier: Apache-2.0
package io.raftwire.internal.flow;

import static java.util.Objects.requireNonNull;

import java.util.Comparator;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.function.Supplier;
import java.util.stream.Stream;

/**
 * The senders that wait for the lanes of one peer. Only the first of each lane is resumed, or small
 * messages would starve a large one. The senders of one group keep the order in which they began to
 * wait, and the groups of a lane take turns. So a signal costs the same for any number of senders
 * and groups. Thread-safe. No sender is resumed with the lock held.
 */
final class WaitingSenders {

  private static final Comparator<Place> ORDER = Comparator.comparingLong(place -> place.ticket);

  // Guarded by this. No value is empty. The messages of one type change their lane together, so the
  // first of each line stands for all.
  private final Map<Object, Map<Object, Line>> lanes = new LinkedHashMap<>();
  private long tickets;
  // Spares each signal the lock while no sender waits.
  private volatile boolean empty = true;

  /**
   * Adds a sender after the others of its group.
   *
   * @param type is equal for messages that change their lane together
   * @param currentLane identifies the lane of its message. It is called with the lock held.
   */
  synchronized Place add(Object type, long group, Supplier<Object> currentLane, Runnable resume) {
    // This comes first, or the signal for a change of the lane could pass unnoticed.
    empty = false;
    Place place = new Place(type, group, currentLane, resume);
    link(place);
    return place;
  }

  /** Removes a sender. If that makes another one the first of its lane, resumes that one. */
  void remove(Place place) {
    Place next;
    synchronized (this) {
      Place before = first(place.lane);
      unlink(place);
      empty = lanes.isEmpty();
      next = lanes.containsKey(place.lane) ? first(place.lane) : before;
      if (next.equals(before)) {
        return;
      }
    }
    next.resume.run();
  }

  /**
   * Resumes the first sender of each lane, and that of one further group. A group may be refused
   * for its own limit, which must not hold up the others.
   */
  void resumeEachLane() {
    if (empty) {
      return;
    }
    List<Place> firsts;
    synchronized (this) {
      List<Place> moved =
          lines()
              .filter(line -> !line.first().lane.equals(line.first().currentLane.get()))
              .flatMap(Line::places)
              .toList();
      for (Place place : moved) {
        unlink(place);
        place.lane = place.currentLane.get();
        link(place);
      }
      firsts =
          Stream.concat(
                  lanes.keySet().stream().map(this::first).sorted(ORDER),
                  lines().flatMap(line -> line.nextOther().stream()))
              .toList();
    }
    firsts.forEach(place -> place.resume.run());
  }

  private Stream<Line> lines() {
    return lanes.values().stream().flatMap(types -> types.values().stream());
  }

  private Place first(Object lane) {
    return types(lane).values().stream().map(Line::first).min(ORDER).orElseThrow();
  }

  private void link(Place place) {
    types(place.lane).computeIfAbsent(place.type, type -> new Line()).add(place);
  }

  private void unlink(Place place) {
    Map<Object, Line> types = types(place.lane);
    types.computeIfPresent(place.type, (type, line) -> line.remove(place) ? line : null);
    if (types.isEmpty()) {
      lanes.remove(place.lane);
    }
  }

  private Map<Object, Line> types(Object lane) {
    return lanes.computeIfAbsent(lane, absent -> new HashMap<>());
  }

  /** The senders of one type in one lane. */
  private static final class Line {
    // In the order of their turns. No value is empty.
    private final Map<Long, Set<Place>> groups = new LinkedHashMap<>();

    Place first() {
      return groups.values().iterator().next().iterator().next();
    }

    /** Returns the first sender of the second group, which then goes to the end. */
    Optional<Place> nextOther() {
      return groups.keySet().stream()
          .skip(1)
          .findFirst()
          .map(
              group -> {
                Set<Place> places = requireNonNull(groups.remove(group));
                groups.put(group, places);
                return places.iterator().next();
              });
    }

    Stream<Place> places() {
      return groups.values().stream().flatMap(Set::stream);
    }

    void add(Place place) {
      groups.computeIfAbsent(place.group, group -> new LinkedHashSet<>()).add(place);
    }

    /** Returns whether any sender is left. The turn of a group is over if its first one leaves. */
    boolean remove(Place place) {
      boolean hadTurn = place.equals(first());
      Set<Place> places = requireNonNull(groups.get(place.group));
      places.remove(place);
      if (hadTurn || places.isEmpty()) {
        groups.remove(place.group);
      }
      if (!places.isEmpty()) {
        groups.putIfAbsent(place.group, places);
      }
      return !groups.isEmpty();
    }
  }

  /** The place of one sender. */
  final class Place {
    private final long ticket = tickets++;
    private final Object type;
    private final long group;
    private final Supplier<Object> currentLane;
    private final Runnable resume;
    private Object lane; // The one in which it is listed.

    private Place(Object type, long group, Supplier<Object> currentLane, Runnable resume) {
      this.type = type;
      this.group = group;
      this.currentLane = currentLane;
      this.resume = resume;
      this.lane = currentLane.get();
    }
  }
}
