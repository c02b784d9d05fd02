// Copyright 2026 The Raftwire Authors
// SPDX-License-Identifier: Apache-2.0
package io.raftwire.spring;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import com.fasterxml.jackson.annotation.JsonIgnore;
import io.raftwire.RaftwireException;
import io.raftwire.raft.node.StateMachine.SnapshotWriter;
import java.nio.file.Path;
import java.time.DayOfWeek;
import java.time.Instant;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Collection;
import java.util.Collections;
import java.util.Comparator;
import java.util.Deque;
import java.util.EnumMap;
import java.util.EnumSet;
import java.util.HashMap;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.PriorityQueue;
import java.util.Queue;
import java.util.Set;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.concurrent.ArrayBlockingQueue;
import java.util.concurrent.ConcurrentSkipListMap;
import java.util.concurrent.LinkedBlockingQueue;
import java.util.concurrent.PriorityBlockingQueue;
import org.assertj.core.api.ThrowableAssert.ThrowingCallable;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.ExtendWith;
import org.junit.jupiter.api.io.TempDir;
import org.springframework.aop.framework.ProxyFactory;
import org.springframework.boot.test.system.CapturedOutput;
import org.springframework.boot.test.system.OutputCaptureExtension;

class JsonStateMachineTest {

  @Test
  void aSnapshotRestoresTheStateAsItWasCaptured(@TempDir Path directory) throws Exception {
    Machine<State> original = new Machine<State>(new State()) {};
    State state = original.get();
    Point shared = new Point(1, Instant.EPOCH);
    state.ordered.put("z", shared);
    state.ordered.put("a", shared);
    state.sorted.put(5L, Set.of("x", "y"));
    state.tags.addAll(List.of("b", "a"));
    state.heap.addAll(List.of(3, 1, 2));
    state.count = 7;
    SnapshotWriter writer = original.snapshot();
    state.count = 8;
    writer.write(directory.resolve("snapshot"));
    state.count = 7;

    Machine<State> restored = new Machine<State>(new State()) {};
    restored.restore(directory.resolve("snapshot"));
    assertThat(restored.get()).usingRecursiveComparison().isEqualTo(state);
    assertThat(restored.get().ordered.keySet()).containsExactly("z", "a");
  }

  // Spring creates such a proxy for an annotation like @Timed.
  @Test
  void aProxyPassesSnapshotsOnToItsTarget(@TempDir Path directory) throws Exception {
    Advised original = new Advised();
    original.get().count = 7;
    Advised restored = new Advised();

    proxy(original).snapshot().write(directory.resolve("snapshot"));
    proxy(restored).restore(directory.resolve("snapshot"));

    assertThat(restored.get().count).isEqualTo(7);
  }

  private static Advised proxy(Advised target) {
    ProxyFactory factory = new ProxyFactory(target);
    factory.setProxyTargetClass(true);
    return (Advised) factory.getProxy();
  }

  static class Advised extends Machine<State> {
    Advised() {
      super(new State());
    }
  }

  @Test
  void aTypeThatJsonCannotRestoreIsRefusedBeforeItHasAValue() {
    assertRefused(() -> new Machine<Map<String, Object>>(Map.of()) {}, "state[]", "specific type");
    assertRefused(() -> new Machine<List<Untyped>>(List.of()) {}, "state[]", "Untyped");
    assertRefused(() -> new Machine<List<Arguments>>(List.of()) {}, "state[]", "Arguments");
    assertRefused(() -> new Machine<Map<Point, Long>>(Map.of()) {}, "state", "Key deserializer");
  }

  @Test
  void anInitialStateThatWouldLoseItsOrderIsRefused() {
    assertRefused(() -> new Machine<Map<Long, Long>>(new TreeMap<>()) {}, "state", "TreeMap");
    Map<Long, Long> wrapped = Collections.synchronizedMap(new TreeMap<>());
    assertRefused(() -> new Machine<Map<Long, Long>>(wrapped) {}, "state", "SynchronizedMap");
    assertRefused(
        () -> new Machine<TreeSet<Long>>(new TreeSet<>(Comparator.<Long>reverseOrder())) {},
        "state",
        "comparator");
  }

  @Test
  void anInitialStateThatWouldBecomeAnotherKindOfCollectionIsRefused() {
    assertRefused(() -> new Machine<Collection<Long>>(new HashSet<>()) {}, "state", "HashSet");
    assertRefused(
        () -> new Machine<Set<DayOfWeek>>(EnumSet.noneOf(DayOfWeek.class)) {}, "state", "EnumSet");
    // A restored TreeMap would throw where apply removes entries while it iterates.
    assertRefused(
        () -> new Machine<SortedMap<Long, Long>>(new ConcurrentSkipListMap<>()) {},
        "state",
        "TreeMap");
    for (Queue<Long> queue :
        List.<Queue<Long>>of(
            new PriorityQueue<>(),
            new PriorityBlockingQueue<>(),
            Collections.asLifoQueue(new ArrayDeque<>()))) {
      assertRefused(() -> new Machine<Queue<Long>>(queue) {}, "state", "would become");
    }
  }

  @Test
  @ExtendWith(OutputCaptureExtension.class)
  void aValueThatWouldChangeIsLoggedAtOnceAndFailsTheSnapshot(CapturedOutput output) {
    Machine<Deque<Job>> machine = new Machine<Deque<Job>>(new ArrayDeque<>()) {};
    Job job = new Job();
    machine.get().add(job);
    job.ignored = 1;
    machine.flush();
    assertThat(output).contains("will fail: JSON cannot restore state[].ignored");
    assertRefused(machine::snapshot, "state[].ignored", "another value");

    job.ignored = 0;
    machine.get().add(job);
    assertRefused(machine::snapshot, "state[]", "two places");

    machine.get().clear();
    machine.get().add(new UrgentJob());
    assertRefused(machine::snapshot, "state[]", "UrgentJob would become");
  }

  @Test
  void theElementsOfAHashSetAndTheKeysOfAMapAreComparedToo() throws Exception {
    Machine<Tasks> machine = new Machine<Tasks>(new Tasks()) {};
    Task task = new Task("a");
    machine.get().running.add(task);
    assertThat(machine.snapshot()).isNotNull();

    machine.get().all.add(task);
    assertRefused(machine::snapshot, "state.running[]", "two places");

    machine.get().all.clear();
    machine.get().running.clear();
    machine.get().owners.put(task, "b");
    assertThat(machine.snapshot()).isNotNull();
    task.attempts = 1;
    assertRefused(machine::snapshot, "state.owners[].attempts", "another value");
  }

  @Test
  void anInitialStateThatWouldLoseItsCapacityIsRefused() throws Exception {
    assertRefused(
        () -> new Machine<LinkedBlockingQueue<Long>>(new LinkedBlockingQueue<>(9)) {},
        "state",
        "capacity");
    assertRefused(
        () -> new Machine<ArrayBlockingQueue<Long>>(new ArrayBlockingQueue<>(1)) {},
        "state",
        "capacity");
    assertThat(new Machine<LinkedBlockingQueue<Long>>(new LinkedBlockingQueue<>()) {}.snapshot())
        .isNotNull();
  }

  @Test
  void aRelativePathIsRefusedBecauseItWouldBecomeAbsolute() {
    assertRefused(
        () -> new Machine<List<Path>>(List.of(Path.of("a"))) {}, "state[]", "another value");
  }

  record User(boolean swapped, Set<String> roles) {
    User {
      List<String> two = List.copyOf(roles);
      roles = Set.of(two.get(swapped ? 1 : 0), two.get(swapped ? 0 : 1));
    }
  }

  // Half of all JVMs iterate such a set in reverse, so one of the two users changes its order.
  @Test
  void anImmutableSetMayBeRestoredInAnotherOrder() throws Exception {
    List<User> users = List.of(new User(false, Set.of("a", "b")), new User(true, Set.of("a", "b")));

    assertThat(new Machine<List<User>>(users) {}.snapshot()).isNotNull();
  }

  record Tags(Set<String> tags) {
    Tags {
      tags = Collections.unmodifiableSet(new HashSet<>(tags));
    }
  }

  // A hash table keeps elements with equal hashes in a tree, whose root depends on their order.
  @Test
  void aWrappedHashSetMayBeRestoredInAnotherOrder() throws Exception {
    Set<String> tags = new TreeSet<>();
    for (int i = 0; i < 18; i++) {
      tags.add(Integer.toBinaryString(32 + i).replace("0", "Aa").replace("1", "BB"));
    }

    assertThat(new Machine<Tags>(new Tags(tags)) {}.snapshot()).isNotNull();
  }

  private static void assertRefused(ThrowingCallable call, String path, String problem) {
    assertThatThrownBy(call)
        .isInstanceOf(RaftwireException.class)
        .hasMessageContainingAll("JSON cannot restore " + path + ":", problem);
  }

  abstract static class Machine<T> extends JsonStateMachine<Long, Long, T> {
    Machine(T initial) {
      super(initial);
    }

    T get() {
      return state();
    }

    @Override
    public Long apply(Long command, Context context) {
      return command;
    }
  }

  record Point(int x, Instant time) {}

  static final class State {
    final Map<String, Point> ordered = new LinkedHashMap<>();
    final Map<String, Point> unordered = new HashMap<>();
    final TreeMap<Long, Set<String>> sorted = new TreeMap<>();
    final Set<String> tags = new HashSet<>();
    final EnumSet<DayOfWeek> days = EnumSet.of(DayOfWeek.FRIDAY);
    final EnumMap<DayOfWeek, Long> hours = new EnumMap<>(Map.of(DayOfWeek.MONDAY, 8L));
    final PriorityQueue<Integer> heap = new PriorityQueue<>();
    final List<JobQueue.Command> commands = new ArrayList<>(List.of(new JobQueue.Add("a")));
    final byte[] bytes = {1, 2};
    long count;
  }

  interface Untyped {}

  static final class Arguments {
    final int sum;

    Arguments(int first, int second) {
      sum = first + second;
    }

    Arguments(long first, long second) {
      sum = (int) (first + second);
    }
  }

  static class Job {
    int attempts;
    @JsonIgnore int ignored;
  }

  static final class UrgentJob extends Job {}

  static final class Task {
    String id = "";
    int attempts;

    Task() {}

    Task(String id) {
      this.id = id;
    }

    @Override
    public boolean equals(Object other) {
      return other instanceof Task task && id.equals(task.id);
    }

    @Override
    public int hashCode() {
      return id.hashCode();
    }

    @Override
    public String toString() {
      return id;
    }
  }

  static final class Tasks {
    final List<Task> all = new ArrayList<>();
    final HashSet<Task> running = new HashSet<>();
    final Map<Task, String> owners = new HashMap<>();
  }
}
