// Copyright 2026 The Raftwire Authors
// SPDX-License-Identifier: Apache-2.0
package io.raftwire.json;

import static org.assertj.core.api.Assertions.assertThat;

import com.fasterxml.jackson.annotation.JsonAlias;
import com.fasterxml.jackson.annotation.JsonIdentityInfo;
import com.fasterxml.jackson.annotation.JsonIgnore;
import com.fasterxml.jackson.annotation.JsonIgnoreProperties;
import com.fasterxml.jackson.annotation.JsonProperty;
import com.fasterxml.jackson.annotation.JsonSetter;
import com.fasterxml.jackson.annotation.JsonSubTypes;
import com.fasterxml.jackson.annotation.JsonTypeInfo;
import com.fasterxml.jackson.annotation.Nulls;
import com.fasterxml.jackson.annotation.ObjectIdGenerators;
import com.google.protobuf.ByteString;
import io.raftwire.raft.client.Codec;
import io.raftwire.raft.client.StateDigest;
import java.io.IOException;
import java.lang.reflect.Type;
import java.math.BigDecimal;
import java.util.ArrayList;
import java.util.Collections;
import java.util.EnumSet;
import java.util.HashMap;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.SequencedMap;
import java.util.Set;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;
import tools.jackson.core.type.TypeReference;

/** Equal states have equal digests, in each release that the manual allows, and others do not. */
@SuppressWarnings("UnusedVariable") // The codec uses them.
class StateDigestTest {

  enum Kind {
    MAIL,
    CALL
  }

  record Job(String name, int attempts, Set<Kind> kinds) {}

  record Jobs(Map<String, Job> byId, List<String> order) {}

  private static final Jobs JOBS =
      new Jobs(
          Map.of("a", new Job("x", 3, Set.of(Kind.values())), "b", new Job("y", 0, Set.of())),
          List.of("b", "a"));

  enum Reordered {
    CALL,
    @Since(2)
    FAX,
    @JsonProperty("MAIL")
    LETTER
  }

  record Moved(
      EnumSet<Reordered> kinds,
      @JsonAlias("attempts") int tries,
      @JsonProperty("name") String title) {}

  record Wider(@Nullable String name, double attempts, Set<String> kinds) {}

  record Decimal(Optional<String> name, BigDecimal attempts, Set<Kind> kinds) {}

  record Lenient(
      String name,
      @JsonSetter(nulls = Nulls.AS_EMPTY) int attempts,
      @JsonSetter(nulls = Nulls.AS_EMPTY) Set<Kind> kinds,
      @JsonSetter(nulls = Nulls.AS_EMPTY) char grade) {}

  static final class Grown {
    String name;
    long attempts;
    Set<Kind> kinds;
    @Nullable String note;
    Optional<String> owner = Optional.empty();

    @Since(2)
    int limit = 5;

    @Since(2)
    List<String> tags = new ArrayList<>();

    transient long cached = System.nanoTime();
  }

  record Next<J>(List<String> order, HashMap<String, J> byId, @Since(2) Map<String, Long> sums) {}

  static Stream<Type> releases() {
    return Stream.of(
        new TypeReference<Next<Moved>>() {}.getType(),
        new TypeReference<Next<Wider>>() {}.getType(),
        new TypeReference<Next<Decimal>>() {}.getType(),
        new TypeReference<Next<Lenient>>() {}.getType(),
        new TypeReference<Next<Grown>>() {}.getType());
  }

  @ParameterizedTest
  @MethodSource("releases")
  void anAllowedChangeOfAClassKeepsTheDigest(Type next) throws IOException {
    assertThat(digestAfterRestore(next)).isEqualTo(digest(Jobs.class, JOBS));
  }

  @JsonIgnoreProperties("attempts")
  record Shrunk(String name, Set<Kind> kinds) {}

  record Hidden(String name, @JsonIgnore int attempts, Set<Kind> kinds) {}

  @Test
  void theRemovalOfAFieldChangesTheScheme() throws IOException {
    long before = digest(Jobs.class, JOBS).scheme();

    assertThat(digestAfterRestore(new TypeReference<Next<Shrunk>>() {}.getType()).scheme())
        .isNotEqualTo(before);
    assertThat(digestAfterRestore(new TypeReference<Next<Hidden>>() {}.getType()).scheme())
        .isNotEqualTo(before);
  }

  @JsonTypeInfo(use = JsonTypeInfo.Id.SIMPLE_NAME)
  sealed interface Closed {}

  @JsonIgnoreProperties("old")
  record One(int value) implements Closed {}

  @JsonTypeInfo(use = JsonTypeInfo.Id.SIMPLE_NAME)
  @JsonSubTypes(@JsonSubTypes.Type(Other.class))
  interface Open {}

  @JsonIgnoreProperties("old")
  record Other(int value) implements Open {}

  record WithClosed(@JsonProperty("all") List<Closed> elements) {}

  @SuppressWarnings("ArrayRecordComponent") // Users have such records.
  record WithOpen(Open[] all) {}

  @Test
  void soDoesOneInASubtypeThatTheStateDoesNotHaveNow() throws IOException {
    long plain = digest(Jobs.class, JOBS).scheme();

    assertThat(digest(WithClosed.class, new WithClosed(List.of())).scheme()).isNotEqualTo(plain);
    assertThat(digest(WithOpen.class, new WithOpen(new Open[0])).scheme()).isNotEqualTo(plain);
  }

  @JsonIgnoreProperties("old")
  record AlsoShrunk(List<Closed> all) {}

  @Test
  void soDoesTheRemovalOfANameThatAnotherClassHasLost() throws IOException {
    assertThat(digest(AlsoShrunk.class, new AlsoShrunk(List.of())).scheme())
        .isNotEqualTo(digest(WithClosed.class, new WithClosed(List.of())).scheme());
  }

  record Any(Map<String, Set<Long>> sets, Map<String, @Nullable String> texts, List<String> list) {}

  @Test
  void theOrderOfMapsAndSetsDoesNotMatter() throws IOException {
    SequencedMap<String, Set<Long>> forward = new LinkedHashMap<>();
    forward.put("a", new LinkedHashSet<>(List.of(1L, 20L)));
    forward.put("b", Set.of());
    Map<String, Set<Long>> backward = new LinkedHashMap<>(forward.reversed());
    backward.put("a", new LinkedHashSet<>(List.of(20L, 1L)));

    assertThat(digest(Any.class, new Any(backward, Map.of(), List.of())))
        .isEqualTo(digest(Any.class, new Any(forward, Map.of(), List.of())));
  }

  @Test
  void differentStatesHaveDifferentHashes() throws IOException {
    List<Any> states =
        List.of(
            new Any(Map.of(), Map.of(), List.of()),
            new Any(Map.of("a", Set.of()), Map.of(), List.of()),
            new Any(Map.of("a", Set.of(10L)), Map.of(), List.of()),
            new Any(Map.of("a", Set.of(100L)), Map.of(), List.of()),
            new Any(Map.of("a", Set.of(-10L)), Map.of(), List.of()),
            new Any(Map.of("a", Set.of(Long.MAX_VALUE)), Map.of(), List.of()),
            new Any(Map.of("a", Set.of(Long.MAX_VALUE - 1)), Map.of(), List.of()),
            new Any(Map.of(), Collections.singletonMap("a", null), List.of()),
            new Any(Map.of(), Map.of("a", ""), List.of()),
            new Any(Map.of(), Map.of("a", "1.0"), List.of()),
            new Any(Map.of(), Map.of("a", "1"), List.of()),
            new Any(Map.of(), Map.of("a", "\":null"), List.of()),
            new Any(Map.of(), Map.of("a", "ı"), List.of()),
            new Any(Map.of(), Map.of(), List.of("a", "b")),
            new Any(Map.of(), Map.of(), List.of("b", "a")),
            new Any(Map.of(), Map.of(), List.of("a\",\"b")));
    Set<StateDigest> digests = new HashSet<>();

    for (Any state : states) {
      assertThat(digests.add(digest(Any.class, state))).as("%s", state).isTrue();
    }
    assertThat(digests)
        .extracting(StateDigest::scheme)
        .containsOnly(digest(Jobs.class, JOBS).scheme());
  }

  static final class Switch {
    @Since(2)
    boolean enabled = true;
  }

  @Test
  void anEmptyValueDiffersFromTheDefaultOfANewField() throws IOException {
    Switch off = new Switch();
    off.enabled = false;

    assertThat(digest(Switch.class, off)).isNotEqualTo(digest(Switch.class, new Switch()));
  }

  @JsonTypeInfo(use = JsonTypeInfo.Id.SIMPLE_NAME, include = JsonTypeInfo.As.WRAPPER_OBJECT)
  sealed interface Phase {}

  record Running() implements Phase {}

  record Done() implements Phase {}

  record Task(Phase phase) {}

  @Test
  void subtypesWithoutFieldsDiffer() throws IOException {
    assertThat(digest(Task.class, new Task(new Running())))
        .isNotEqualTo(digest(Task.class, new Task(new Done())));
  }

  @JsonIgnoreProperties("old")
  static final class Box<T> {
    @Nullable T value;
    @JsonIgnore int cached;
  }

  record OneBox(Box<String> text) {}

  record TwoBoxes(Box<String> text, @Nullable Box<Long> number) {}

  @Test
  void aFurtherUseOfAClassKeepsTheScheme() throws IOException {
    assertThat(digest(TwoBoxes.class, new TwoBoxes(new Box<>(), null)))
        .isEqualTo(digest(OneBox.class, new OneBox(new Box<>())));
  }

  @Test
  void theDigestOfAStateIsFrozen() throws IOException {
    // The log has digests, against which every later release checks its replay.
    String text =
        """
        {"byId":{"a":{"attempts":3,"kinds":["CALL","MAIL"],"name":"x"},\
        "b":{"name":"y"}},"order":["b","a"]}""";

    assertThat(digest(Jobs.class, JOBS))
        .isEqualTo(
            new StateDigest(
                0xe3b0c44298fc1c14L, StateDigest.of(ByteString.copyFromUtf8(text)).hash()));
  }

  @JsonIdentityInfo(generator = ObjectIdGenerators.IntSequenceGenerator.class)
  static final class Shared {
    int value;
  }

  record Graph(Map<String, Shared> nodes) {}

  @Test
  void aStateWithObjectIdsHasNoDigest() throws IOException {
    assertThat(Json.state(Graph.class).digest(new Graph(Map.of()))).isEmpty();
  }

  private static <T> StateDigest digest(Class<T> type, T state) throws IOException {
    return Json.state(type).digest(state).orElseThrow();
  }

  private static StateDigest digestAfterRestore(Type release) throws IOException {
    Codec<Object> codec = Json.state(release);
    return codec.digest(codec.decode(Json.state(Jobs.class).encode(JOBS))).orElseThrow();
  }
}
