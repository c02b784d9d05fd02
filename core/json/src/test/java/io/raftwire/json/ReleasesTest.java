// Copyright 2026 The Raftwire Authors
// SPDX-License-Identifier: Apache-2.0
package io.raftwire.json;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatIOException;
import static org.junit.jupiter.params.provider.Arguments.arguments;

import com.fasterxml.jackson.annotation.JsonAlias;
import com.fasterxml.jackson.annotation.JsonAnyGetter;
import com.fasterxml.jackson.annotation.JsonAnySetter;
import com.fasterxml.jackson.annotation.JsonBackReference;
import com.fasterxml.jackson.annotation.JsonCreator;
import com.fasterxml.jackson.annotation.JsonEnumDefaultValue;
import com.fasterxml.jackson.annotation.JsonIgnore;
import com.fasterxml.jackson.annotation.JsonIgnoreProperties;
import com.fasterxml.jackson.annotation.JsonManagedReference;
import com.fasterxml.jackson.annotation.JsonProperty;
import com.fasterxml.jackson.annotation.JsonSetter;
import com.fasterxml.jackson.annotation.JsonTypeInfo;
import com.fasterxml.jackson.annotation.JsonTypeName;
import com.fasterxml.jackson.annotation.JsonValue;
import com.fasterxml.jackson.annotation.Nulls;
import com.google.protobuf.ByteString;
import io.raftwire.raft.client.Codec;
import java.io.IOException;
import java.math.BigDecimal;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Collections;
import java.util.Deque;
import java.util.EnumSet;
import java.util.LinkedHashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.OptionalInt;
import java.util.Set;
import java.util.TreeMap;
import java.util.UUID;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.Consumer;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.Arguments;
import org.junit.jupiter.params.provider.MethodSource;
import tools.jackson.databind.PropertyNamingStrategies;
import tools.jackson.databind.annotation.JsonDeserialize;
import tools.jackson.databind.annotation.JsonNaming;
import tools.jackson.databind.annotation.JsonPOJOBuilder;

/** The rows of the README's table of changes. Most classes are a later release of {@link Add}. */
@SuppressWarnings({
  "UnusedVariable",
  "UnusedMethod",
  "ArrayRecordComponent"
}) // The codec uses them.
class ReleasesTest {

  record Add(String key, long amount) {}

  private static final Add OLD = new Add("a", 1);

  enum Color {
    RED,
    @Since(2)
    GREEN,
    @Since(3)
    BLUE {}
  }

  record WithNullable(String key, long amount, @Nullable String note) {}

  record WithOptional(String key, long amount, Optional<String> note, OptionalInt count) {}

  record WithEmpty(String key, long amount, @JsonSetter(nulls = Nulls.AS_EMPTY) int count) {}

  record WithText(String key, long amount, @Since(2) String note) {}

  record WithPrimitives(
      String key, long amount, @Since(2) int count, @Since(3) boolean urgent, @Since(2) double d) {}

  record WithContainers(
      String key,
      long amount,
      @Since(2) List<String> tags,
      @Since(2) Map<String, Long> sums,
      @Since(2) byte[] data) {}

  record WithNullableList(String key, long amount, @Since(2) @Nullable List<String> tags) {}

  record WithDefaults(String key, long amount, @Since(2) Color color, @Since(2) int retries) {
    WithDefaults {
      color = color == null ? Color.GREEN : color;
      retries = retries == 0 ? 3 : retries;
    }
  }

  record WithMethods(String key, long amount) {
    WithMethods(String key) {
      this(key, 1);
    }

    public boolean isLarge() {
      return amount > 100;
    }

    @JsonProperty
    public long getTwice() {
      return 2 * amount;
    }
  }

  record WithAccessor(String key, long amount) {
    @Override
    public String key() {
      return "***";
    }
  }

  record WithIgnored(String key, long amount, @JsonIgnore String cache, @JsonIgnore int hash) {}

  record Reordered(long amount, String key) {}

  record Widened(String key, BigDecimal amount) {}

  record Aliased(@JsonAlias("key") String account, long amount) {}

  record Named(@JsonProperty("key") String account, long amount) {}

  record WithSecondName(@JsonAlias({"key", "id"}) String key, long amount) {}

  static class Plain {
    String key = "a";
    long amount = 1;
  }

  static final class PlainAliased {
    @JsonAlias("key")
    String account = "a";

    long amount = 1;
  }

  static final class PlainWithFields extends Plain {
    @Nullable String note;
    Optional<String> comment = Optional.empty();
    transient String cache = "c";

    @Since(2)
    int count;

    @Since(2)
    int retries = 3;

    @Since(2)
    Deque<String> queue = new ArrayDeque<>();

    @Since(2)
    AtomicLong counter = new AtomicLong();

    @Since(3)
    Plain nested = new Plain();

    @Since(2)
    Labels labels = new Labels();
  }

  public static final class PlainWithMethods extends Plain {
    PlainWithMethods() {}

    public PlainWithMethods(String other, int number) {
      throw new AssertionError();
    }

    public String getKey() {
      return "***";
    }

    public boolean isLarge() {
      return false;
    }

    @SuppressWarnings("DoNotCallSuggester") // The test shows that the codec never calls it.
    public void setAmount(String text) {
      throw new AssertionError();
    }

    public void setDeadline(long millis) {}

    public void setDeadline(Thread other) {}
  }

  static final class Immutable {
    private final String key;
    private final long amount;

    @Since(2)
    private final List<String> tags;

    Immutable(String key, long amount, List<String> tags) {
      this.key = key;
      this.amount = amount;
      this.tags = List.copyOf(tags);
    }
  }

  static final class WithInitializer {
    final String key;
    final long amount;

    @Since(2)
    boolean overwrite = true;

    WithInitializer(String key, long amount) {
      this.key = key;
      this.amount = amount;
    }

    WithInitializer keeping() {
      overwrite = false;
      return this;
    }
  }

  @SuppressWarnings("serial")
  static final class Labels extends TreeMap<String, String> {}

  static Stream<Object> compatible() {
    return Stream.of(
        new WithNullable("a", 1, null),
        new WithOptional("a", 1, Optional.empty(), OptionalInt.empty()),
        new WithEmpty("a", 1, 0),
        new WithText("a", 1, null),
        new WithPrimitives("a", 1, 0, false, 0),
        new WithContainers("a", 1, List.of(), Map.of(), new byte[0]),
        new WithNullableList("a", 1, null),
        new WithDefaults("a", 1, Color.GREEN, 3),
        new WithMethods("a", 1),
        new WithAccessor("a", 1),
        new WithIgnored("a", 1, null, 0),
        new Reordered(1, "a"),
        new Widened("a", BigDecimal.ONE),
        new Aliased("a", 1),
        new Named("a", 1),
        new WithSecondName("a", 1),
        new Plain(),
        new PlainAliased(),
        new PlainWithFields(),
        new PlainWithMethods(),
        new WithInitializer("a", 1),
        new Immutable("a", 1, List.of()));
  }

  @ParameterizedTest
  @MethodSource("compatible")
  void eachReleaseReadsTheCommandsStatesAndResultsOfTheOther(Object next) throws IOException {
    for (Mapping.Use use : Mapping.Use.values()) {
      Codec<Object> older = codec(OLD, use);
      Codec<Object> newer = codec(next, use);

      assertThat(older.decode(newer.encode(next))).as("%s", use).isEqualTo(OLD);
      assertSame(newer.decode(older.encode(OLD)), next);
      assertThat(newer.applicationVersion(next)).isZero();
    }
  }

  @Test
  void aCommandKeepsItsBytesSoThatItsRequestIdCanBeRepeatedOnAnUpgradedMember() throws IOException {
    for (Object next : compatible().toList()) {
      assertThat(command(next).encode(next)).isEqualTo(command(OLD).encode(OLD));
    }
  }

  private static PlainWithFields plain(Consumer<PlainWithFields> change) {
    PlainWithFields plain = new PlainWithFields();
    change.accept(plain);
    return plain;
  }

  static Stream<Arguments> used() {
    return Stream.of(
        arguments(new WithNullable("a", 1, ""), 0),
        arguments(new WithEmpty("a", 1, 1), 0),
        arguments(new WithText("a", 1, ""), 2),
        arguments(new WithPrimitives("a", 1, 1, false, 0), 2),
        arguments(new WithPrimitives("a", 1, 0, false, -0.0), 2),
        arguments(new WithPrimitives("a", 1, 1, true, 0), 3),
        arguments(new WithContainers("a", 1, List.of("x"), Map.of(), new byte[0]), 2),
        arguments(new WithContainers("a", 1, List.of(), Map.of(), new byte[1]), 2),
        arguments(new WithNullableList("a", 1, List.of()), 2),
        arguments(new WithDefaults("a", 1, Color.RED, 3), 2),
        arguments(new WithDefaults("a", 1, Color.GREEN, 4), 2),
        arguments(new WithInitializer("a", 1).keeping(), 2),
        arguments(plain(one -> one.labels.put("a", "b")), 2),
        arguments(plain(one -> one.retries = 0), 2),
        arguments(plain(one -> one.queue.add("x")), 2),
        arguments(plain(one -> one.counter.set(1)), 2),
        arguments(plain(one -> one.nested.amount = 2), 3),
        arguments(new Immutable("a", 1, List.of("x")), 2));
  }

  @ParameterizedTest
  @MethodSource("used")
  void aFieldInUseIsStoredAndNeverDroppedByAnOlderMember(Object next, int version)
      throws IOException {
    assertThat(command(next).applicationVersion(next)).isEqualTo(version);
    for (Mapping.Use use : List.of(Mapping.Use.COMMAND, Mapping.Use.STATE)) {
      ByteString bytes = codec(next, use).encode(next);

      assertSame(codec(next, use).decode(bytes), next);
      assertThatIOException()
          .isThrownBy(() -> codec(OLD, use).decode(bytes))
          .withMessageContaining("Unrecognized property");
    }
    assertThat(Json.result(Add.class).decode(codec(next, Mapping.Use.RESULT).encode(next)))
        .isEqualTo(OLD);
  }

  @JsonTypeInfo(use = JsonTypeInfo.Id.SIMPLE_NAME)
  sealed interface Step {}

  @JsonTypeName("Increment")
  record Raise() implements Step {}

  @Since(2)
  record Reset() implements Step {}

  @Since(4)
  sealed interface Admin extends Step {}

  record Freeze() implements Admin {}

  record Box(Object value) {}

  static Stream<Arguments> anyDepthCounts() {
    return Stream.of(
        arguments(new Raise(), 0),
        arguments(new Reset(), 2),
        arguments(new Freeze(), 4),
        arguments(Color.RED, 0),
        arguments(Color.GREEN, 2),
        arguments(Color.BLUE, 3),
        arguments(List.of(new Raise(), new Reset()), 2),
        arguments(new Step[] {new Reset()}, 2),
        arguments(EnumSet.allOf(Color.class), 3),
        arguments(Map.of(Color.GREEN, 1), 2),
        arguments(Map.entry(1, Color.GREEN), 2),
        arguments(Map.of(1, Set.of(Optional.of(new Box(Color.BLUE)))), 3),
        arguments(List.of(new WithText("a", 1, null)), 0),
        arguments(List.of(new WithText("a", 1, "x")), 2));
  }

  @ParameterizedTest
  @MethodSource
  void anyDepthCounts(Object value, int version) {
    assertThat(command(value).applicationVersion(value)).isEqualTo(version);
    assertThat(Json.command(Box.class).applicationVersion(new Box(value))).isEqualTo(version);
  }

  static Stream<Arguments> whatAClientSendsWithoutAVersionStopsNoOlderMember() {
    return Stream.of(
        arguments(WithText.class, "{'key':'a','amount':1,'note':null}"),
        arguments(WithNullable.class, "{'note':null,'key':'a','amount':1,'later':null}"),
        arguments(WithPrimitives.class, "{'key':'a','amount':1,'count':0,'urgent':false}"),
        arguments(WithContainers.class, "{'key':'a','amount':1,'tags':[],'sums':{}}"),
        arguments(WithEmpty.class, "{'key':'a','amount':1,'count':0}"),
        arguments(WithDefaults.class, "{'key':'a','amount':1,'color':'GREEN'}"),
        arguments(PlainWithFields.class, "{'key':'a','amount':1,'retries':3}"),
        arguments(Aliased.class, "{'account':'a','amount':1}"),
        arguments(WithSecondName.class, "{'id':'a','amount':1}"),
        arguments(WithInitializer.class, "{'key':'a','amount':1,'overwrite':true}"),
        arguments(WithMethods.class, "'a'"));
  }

  static final class WithRandomId {
    UUID id = UUID.randomUUID();
  }

  @Test
  void anInitializerRunsOnceForAClientsCommand() throws IOException {
    Codec<WithRandomId> codec = Json.command(WithRandomId.class);
    ByteString entry = codec.normalize(codec.decode(bytes("{}")), bytes("{}"));

    assertThat(codec.decode(entry).id).isEqualTo(codec.decode(entry).id);
  }

  @ParameterizedTest
  @MethodSource
  void whatAClientSendsWithoutAVersionStopsNoOlderMember(Class<Object> type, String json)
      throws IOException {
    Codec<Object> newer = Json.command(type);
    Object command = newer.decode(bytes(json));

    assertThat(newer.applicationVersion(command)).isZero();
    assertThat(command(OLD).decode(newer.normalize(command, bytes(json)))).isEqualTo(OLD);
  }

  @JsonIgnoreProperties("note")
  record WithoutNote(String key, long amount) {}

  @Test
  void aRemovedFieldIsDroppedOnlyIfTheClassNamesIt() throws IOException {
    ByteString entry = Json.command(WithNullable.class).encode(new WithNullable("a", 1, "x"));

    assertThat(Json.command(WithoutNote.class).decode(entry)).isEqualTo(new WithoutNote("a", 1));
    assertThatIOException().isThrownBy(() -> command(OLD).decode(entry));
  }

  @Test
  void aRenamedSubtypeKeepsItsStoredName() throws IOException {
    assertThat(Json.command(Step.class).encode(new Raise()))
        .isEqualTo(bytes("{'@type':'Increment'}"));
  }

  enum Status {
    OPEN,
    @JsonEnumDefaultValue
    OTHER
  }

  @Test
  void onlyAResultReplacesAnUnknownConstantByTheDefault() throws IOException {
    assertThat(Json.result(Status.class).decode(bytes("'CLOSED'"))).isEqualTo(Status.OTHER);
    assertThatIOException().isThrownBy(() -> Json.command(Status.class).decode(bytes("'CLOSED'")));
  }

  record Ranking(Map<String, Integer> scores, Set<String> names) {}

  @Test
  void aResultKeepsItsOrder() throws IOException {
    ByteString json = bytes("{'scores':{'z':9,'a':1},'names':['z','a']}");
    Codec<Ranking> codec = Json.result(Ranking.class);

    assertThat(codec.encode(codec.decode(json))).isEqualTo(json);
  }

  record Id(@JsonValue UUID value) {}

  record Order(Id id, List<Add> lines, TreeMap<Long, Color> colors, LinkedHashSet<Long> ids) {}

  record Event(Map<String, Object> payload, List<Optional<String>> notes) {}

  @JsonNaming(PropertyNamingStrategies.SnakeCaseStrategy.class)
  record Snake(String firstName, @Since(2) int retryCount) {}

  static final class Created {
    private final String name;
    private final String note;

    @JsonCreator
    Created(@JsonProperty("name") String name, @JsonProperty("note") @Nullable String note) {
      this.name = name;
      this.note = note;
    }
  }

  @JsonDeserialize(builder = Built.Builder.class)
  static final class Built {
    private final String name;

    private Built(String name) {
      this.name = name;
    }

    @JsonPOJOBuilder(withPrefix = "")
    static final class Builder {
      private String name;

      public Builder name(String name) {
        this.name = name;
        return this;
      }

      public Built build() {
        return new Built(name);
      }
    }
  }

  static final class Open {
    private final Map<String, String> others = new LinkedHashMap<>();

    @JsonAnyGetter
    Map<String, String> getOthers() {
      return others;
    }

    @JsonAnySetter
    void put(String name, String value) {
      others.put(name, value);
    }
  }

  static final class Tree {
    @JsonManagedReference List<Tree> children = new ArrayList<>();
    @JsonBackReference Tree parent;
  }

  static final class Cleared {
    @Nullable String note = "initial";
    Optional<String> comment = Optional.of("initial");
  }

  static Stream<Object> anOrdinaryCommandIsAppliedAsItWasProposed() {
    Open open = new Open();
    open.put("a", "b");
    Tree tree = new Tree();
    tree.children.add(new Tree());
    tree.children.get(0).parent = tree;
    Cleared cleared = new Cleared();
    cleared.note = null;
    cleared.comment = Optional.empty();
    return Stream.of(
        new Order(
            new Id(new UUID(1, 2)),
            List.of(OLD),
            new TreeMap<>(Map.of(1L, Color.BLUE)),
            new LinkedHashSet<>(List.of(1L, 2L))),
        new Event(
            Map.of("user", Collections.singletonMap("email", null)), List.of(Optional.empty())),
        new Event(Collections.singletonMap("user", null), List.of()),
        new Snake("a", 0),
        new Snake("a", 1),
        new Created("a", null),
        new Built("a"),
        open,
        tree,
        cleared);
  }

  @ParameterizedTest
  @MethodSource
  void anOrdinaryCommandIsAppliedAsItWasProposed(Object command) throws IOException {
    assertSame(command(command).decode(command(command).encode(command)), command);
  }

  @Test
  void anEmptyObjectIsRefusedForEveryKindOfClass() {
    for (Class<?> type : List.of(Add.class, Immutable.class, Created.class, Built.class)) {
      assertThatIOException()
          .as(type.getName())
          .isThrownBy(() -> Json.command(type).decode(bytes("{}")))
          .withMessageContaining("missing or null");
    }
  }

  private static void assertSame(Object actual, Object expected) {
    assertThat(actual).usingRecursiveComparison().isEqualTo(expected);
  }

  private static Codec<Object> command(Object value) {
    return codec(value, Mapping.Use.COMMAND);
  }

  private static Codec<Object> codec(Object value, Mapping.Use use) {
    java.lang.reflect.Type type = value.getClass();
    return switch (use) {
      case COMMAND -> Json.command(type, 1);
      case RESULT -> Json.result(type);
      case STATE -> Json.state(type);
    };
  }

  private static ByteString bytes(String json) {
    return ByteString.copyFromUtf8(json.replace('\'', '"'));
  }
}
