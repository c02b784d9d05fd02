// Copyright 2026 The Raftwire Authors
// SPDX-License-Identifier: Apache-2.0
package io.raftwire.json;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.junit.jupiter.api.Named.named;

import com.google.protobuf.ByteString;
import io.raftwire.RaftwireException;
import io.raftwire.raft.client.Codec;
import java.io.IOException;
import java.math.BigDecimal;
import java.time.Instant;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Collection;
import java.util.Collections;
import java.util.HashMap;
import java.util.HashSet;
import java.util.IdentityHashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.atomic.AtomicLong;
import java.util.concurrent.atomic.AtomicReference;
import java.util.function.Consumer;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.Named;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;

/** States whose decoded copy has equal values, but would behave differently. */
@SuppressWarnings({"AssignmentExpression", "IdentityHashMapBoxing", "IdentityHashMapUsage"})
class StateBehaviorTest {

  private static final Codec<State> CODEC = Json.state(State.class);

  record Order(String id, Instant at, BigDecimal sum, List<Long> items) {}

  enum Level {
    LOW;

    @SuppressWarnings("ImmutableEnumChecker") // A constant is the same object after a restore.
    final List<String> names = new ArrayList<>();
  }

  @SuppressWarnings("serial")
  static final class Lru extends LinkedHashMap<Long, Long> {
    Lru() {
      super(16, 0.75f, true);
    }

    @Override
    protected boolean removeEldestEntry(Map.Entry<Long, Long> eldest) {
      return size() > 2;
    }
  }

  @SuppressWarnings("serial")
  static final class Cache extends LinkedHashMap<Long, Long> {
    Cache() {}

    Cache(boolean accessOrder) {
      super(16, 0.75f, accessOrder);
    }
  }

  static final class Part {
    @Nullable List<Long> list;
    @Nullable Collection<Long> collection;
    @Nullable Set<Long> set;
    @Nullable Map<Long, Long> map;
    Long @Nullable [] array;
    byte @Nullable [] bytes;
    @Nullable AtomicLong counter;
    AtomicReference<List<Long>> reference = new AtomicReference<>();
    Optional<List<Long>> optional = Optional.empty();
    @Nullable Order order;
    @Nullable Level level;
    @Nullable Lru lru;
    @Nullable Cache cache;
  }

  static final class State {
    final Part a = new Part();
    final Part b = new Part();
  }

  static Stream<Named<Consumer<State>>> aMutableObjectInTwoPlacesIsRefused() {
    return Stream.of(
        named("list", s -> s.a.list = s.b.list = list()),
        named("empty list", s -> s.a.list = s.b.list = new ArrayList<>()),
        named("fixed size", s -> s.a.list = s.b.list = Arrays.asList(1L, 2L)),
        named("set", s -> s.a.set = s.b.set = new HashSet<>()),
        named("map", s -> s.a.map = s.b.map = new HashMap<>()),
        named("subclass", s -> s.a.lru = s.b.lru = new Lru()),
        named("array", s -> s.a.bytes = s.b.bytes = new byte[1]),
        named("counter", s -> s.a.counter = s.b.counter = new AtomicLong()),
        named("in a record", s -> s.a.order = s.b.order = order(list())),
        named("in an Optional", s -> s.a.optional = Optional.of(s.b.list = list())),
        named("in a reference", s -> s.a.reference = new AtomicReference<>(s.b.list = list())),
        named("keys", s -> s.a.set = (s.b.map = new HashMap<>()).keySet()),
        named("values", s -> s.b.collection = (s.a.map = new HashMap<>()).values()),
        named("view first", s -> s.a.list = Collections.unmodifiableList(s.b.list = list())),
        named("view last", s -> s.b.list = Collections.synchronizedList(s.a.list = list())),
        named(
            "two views",
            s -> {
              s.a.list = Collections.synchronizedList(list());
              s.b.list = Collections.unmodifiableList(s.a.list);
            }),
        named("view of an array", s -> s.b.list = Arrays.asList(s.a.array = new Long[] {1L})),
        named(
            "view of keys",
            s -> s.b.set = Collections.unmodifiableSet((s.a.map = new HashMap<>()).keySet())));
  }

  @ParameterizedTest
  @MethodSource
  void aMutableObjectInTwoPlacesIsRefused(Consumer<State> change) {
    assertRefused(change, "two places", "state.a.", "state.b.");
  }

  record Inboxes(Map<String, List<Order>> byUser) {}

  @Test
  void anObjectInTwoElementsIsNamedWithTheirCollection() {
    Order order = order(list());
    Inboxes state = new Inboxes(Map.of("a", List.of(order), "b", List.of(order)));

    assertThatThrownBy(() -> Json.state(Inboxes.class).encode(state))
        .hasMessageContainingAll("state.byUser[][].items:", "in two elements of state.byUser[],");
  }

  static Stream<Named<Consumer<State>>> anOrdinaryStateIsRestored() {
    return Stream.of(
        named("equal lists", s -> s.a.list = new ArrayList<>(s.b.list = list())),
        named("List.of", s -> s.a.list = s.b.list = List.of(1L)),
        named("toList", s -> s.a.list = s.b.list = list().stream().toList()),
        named("emptyList", s -> s.a.list = s.b.list = Collections.emptyList()),
        named("singleton", s -> s.a.set = s.b.set = Collections.singleton(1L)),
        named("nCopies", s -> s.a.list = s.b.list = Collections.nCopies(2, 1L)),
        named("Map.of", s -> s.a.map = s.b.map = Map.of(1L, 1L, 2L, 2L)),
        named("its keys", s -> s.a.set = s.b.set = (s.a.map = Map.of(1L, 1L)).keySet()),
        named("emptyMap", s -> s.a.map = s.b.map = Collections.emptyMap()),
        named("read-only", s -> s.a.list = s.b.list = Collections.unmodifiableList(list())),
        named("read-only map", s -> s.a.map = s.b.map = Collections.unmodifiableMap(map(false))),
        named("only a view", s -> s.a.set = new HashMap<>(Map.of(1L, 1L)).keySet()),
        named("empty array", s -> s.a.bytes = s.b.bytes = new byte[0]),
        named("record", s -> s.a.order = s.b.order = order(List.of(1L))),
        named("constant", s -> s.a.level = s.b.level = Level.LOW),
        named("insertion order", s -> s.a.map = map(false)),
        named("a subclass that sets its order", s -> (s.a.lru = new Lru()).putAll(map(false))));
  }

  @ParameterizedTest
  @MethodSource
  void anOrdinaryStateIsRestored(Consumer<State> change) throws IOException {
    State state = new State();
    change.accept(state);

    ByteString snapshot = CODEC.encode(state);

    assertThat(CODEC.encode(state)).isEqualTo(snapshot);
    assertThat(CODEC.encode(CODEC.decode(snapshot))).isEqualTo(snapshot);
  }

  @Test
  void aMapInAccessOrderIsRefusedAndKeepsItsOrder() {
    Map<Long, Long> used = map(true);

    assertRefused(s -> s.a.map = used, "state.a.map", "access order");
    assertRefused(s -> s.a.map = Collections.unmodifiableMap(used), "state.a.map", "access order");
    assertRefused(s -> s.a.map = Collections.synchronizedMap(used), "state.a.map");
    assertRefused(s -> s.a.map = new LinkedHashMap<>(1, 1, true), "state.a.map", "access order");
    assertRefused(s -> s.a.map = new Lru(), "state.a.map", "Lru would become");
    assertRefused(s -> (s.a.cache = new Cache(true)).putAll(used), "state.a.cache", "access order");
    assertThat(used.keySet()).containsExactly(2L, 1L);
  }

  @Test
  void aMapThatComparesByIdentityIsRefused() {
    assertRefused(s -> s.a.map = new IdentityHashMap<>(), "state.a.map", "IdentityHashMap");
  }

  private static void assertRefused(Consumer<State> change, String... message) {
    State state = new State();
    change.accept(state);
    assertThatThrownBy(() -> CODEC.encode(state))
        .isInstanceOf(RaftwireException.class)
        .hasMessageContainingAll(message);
  }

  private static Order order(List<Long> items) {
    return new Order("a", Instant.EPOCH, BigDecimal.ONE, items);
  }

  private static List<Long> list() {
    return new ArrayList<>(List.of(1L));
  }

  private static Map<Long, Long> map(boolean accessOrder) {
    Map<Long, Long> map = new LinkedHashMap<>(16, 0.75f, accessOrder);
    map.put(2L, 0L);
    map.put(1L, 0L);
    return map;
  }
}
