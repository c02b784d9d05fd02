// Copyright 2026 The Raftwire Authors
// SPDX-License-Identifier: Apache-2.0
package io.raftwire.json;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import com.fasterxml.jackson.annotation.JsonAlias;
import com.fasterxml.jackson.annotation.JsonCreator;
import com.fasterxml.jackson.annotation.JsonIgnore;
import com.fasterxml.jackson.annotation.JsonProperty;
import com.fasterxml.jackson.annotation.JsonSetter;
import com.fasterxml.jackson.annotation.JsonTypeInfo;
import com.fasterxml.jackson.annotation.JsonUnwrapped;
import com.fasterxml.jackson.annotation.JsonValue;
import com.fasterxml.jackson.annotation.Nulls;
import com.fasterxml.jackson.annotation.OptBoolean;
import com.google.protobuf.ByteString;
import io.raftwire.raft.client.Codec;
import java.io.IOException;
import java.lang.reflect.Type;
import java.math.BigDecimal;
import java.math.BigInteger;
import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.Arguments;
import org.junit.jupiter.params.provider.MethodSource;
import tools.jackson.databind.JavaType;
import tools.jackson.databind.JsonNode;
import tools.jackson.databind.type.TypeFactory;

/** What a client may send. Each row has ' in place of ". */
class StrictJsonTest {

  private static final TypeFactory TYPES = TypeFactory.createDefaultInstance();

  record Add(String job) {}

  record Count(int count) {}

  record Box<T>(T value) {}

  record Renamed(@JsonProperty("job_id") @JsonAlias("id") long jobId) {}

  record Flat(@JsonUnwrapped Add add) {}

  record Tags(@JsonValue List<String> tags) {
    @JsonCreator(mode = JsonCreator.Mode.DELEGATING)
    Tags {}
  }

  record Money(@JsonValue BigDecimal amount) {
    @JsonCreator(mode = JsonCreator.Mode.DELEGATING)
    Money {}
  }

  interface Other {
    @java.lang.annotation.Retention(java.lang.annotation.RetentionPolicy.RUNTIME)
    @interface Nullable {}
  }

  @JsonTypeInfo(use = JsonTypeInfo.Id.SIMPLE_NAME)
  sealed interface Command {}

  record Put(long amount) implements Command {}

  record Take() implements Command {}

  record Defaulted(String note) {
    Defaulted(@Nullable String note) {
      this.note = note == null ? "none" : note;
    }
  }

  record Chain(@Nullable Chain next) {}

  record Optionals(
      Optional<String> a,
      @Nullable String b,
      @Other.Nullable String c,
      @JsonProperty(isRequired = OptBoolean.FALSE) String d,
      @JsonSetter(nulls = Nulls.AS_EMPTY) List<String> e,
      @JsonSetter(nulls = Nulls.AS_EMPTY) int f) {
    Optionals {}
  }

  @SuppressWarnings("ArrayRecordComponent") // The codec must treat an array like a list.
  record Elements(
      @Nullable List<String> plain,
      @Nullable Map<String, List<@Nullable String>> nested,
      @Nullable String @Nullable [] array) {}

  static final class Fields {
    String name = "initial";
    long amount;
    Optional<String> note;
    @Nullable String comment;

    @JsonSetter(nulls = Nulls.SKIP)
    int retries = 3;

    @JsonIgnore String ignored;
    transient String cached;
  }

  @SuppressWarnings("UnusedVariable") // Only the codec reads the fields.
  static final class Setters {
    private List<String> names;
    private @Nullable String note;

    public void setNames(List<String> names) {
      this.names = names;
    }

    public void setNote(String note) {
      this.note = note;
    }
  }

  static Stream<Arguments> refused() {
    return rows(
        row(Add.class, "{}", "job: missing or null (expected: a value of type String)"),
        row(Add.class, "{'job':null}", "job: missing or null"),
        row(Add.class, "null", "null (expected: "),
        row(Add.class, "", "No content"),
        row(Add.class, "{'job':'a'} {}", "Trailing token"),
        row(Add.class, "{'job':'a','job':'b'}", "Duplicate"),
        row(Count.class, "{}", "count: missing or null (expected: a value of type int)"),
        row(Count.class, "{'count':null}", "count: missing or null"),
        row(Count.class, "{'count':''}", "count"),
        row(Count.class, "{'count':19.99}", "19.99"),
        row(Renamed.class, "{}", "job_id: missing"),
        row(Flat.class, "{}", "job: missing"),
        row(Tags.class, "[null]", "tags[]: null"),
        row(Command.class, "{'@type':'Put'}", "amount: missing"),
        row(Fields.class, "{'name':null,'amount':1}", "name: missing"),
        row(Fields.class, "{'amount':null}", "amount"),
        row(Setters.class, "{}", "names: missing"),
        row(Setters.class, "{'names':[null]}", "names[]: null"),
        row(Elements.class, "{'plain':[null]}", "plain[]: null"),
        row(Elements.class, "{'nested':{'a':null}}", "nested[]: null"),
        row(String[].class, "[null]", "[]: null"),
        row(box(Add.class), "{'value':{}}", "job: missing"),
        row(box(Long.class), "{'value':''}", "value: missing or null"),
        row(box(Instant.class), "{'value':''}", "value"),
        row(box(int[].class), "{'value':[null]}", "value"),
        row(box(Set.class, String.class), "{'value':[null]}", "value[]: null"),
        row(box(Set.class, Command.class), "{'value':[{'@type':'Put'}]}", "amount: missing"),
        row(box(Optional.class, String[].class), "{'value':[null]}", "value[][]: null"),
        row(box(Object.class), "{}", "value: missing"),
        row(box(BigDecimal.class), "{'value':1e999999999}", "value: too many digits"),
        row(box(BigDecimal.class), "{'value':'1e-999999999'}", "value: too many digits"),
        row(box(BigInteger.class), "{'value':1e9999}", "1e9999"),
        row(Money.class, "1e999999999", "a number: too many digits"),
        row(Chain.class, chain(65), "nesting depth"));
  }

  @ParameterizedTest
  @MethodSource
  void refused(Type type, String json, String message) {
    assertThatThrownBy(() -> strict(type).decode(bytes(json))).hasMessageContaining(message);
  }

  static Stream<Arguments> accepted() {
    String empty = "{}";
    return rows(
        row(Optionals.class, "{}", empty),
        row(Optionals.class, "{'a':null,'b':null,'c':null,'d':null,'e':null,'f':null}", empty),
        row(Renamed.class, "{'id':1}", "{'job_id':1}"),
        row(Flat.class, "{'job':'a'}"),
        row(Tags.class, "['a']"),
        row(Money.class, "1.50"),
        row(Command.class, "{'@type':'Take'}"),
        row(Command.class, "{'amount':1,'@type':'Put'}", "{'@type':'Put','amount':1}"),
        row(Elements.class, "{'array':[null],'nested':{'a':[null]}}"),
        row(Setters.class, "{'names':[]}"),
        row(Fields.class, "{'name':'a','amount':1}", "{'amount':1,'name':'a','retries':3}"),
        row(Chain.class, chain(64)),
        row(Defaulted.class, "{}", "{'note':'none'}"),
        row(box(Object.class), "{'value':{'a':[null]}}"),
        row(box(JsonNode.class), "{'value':{'a':[1.5,null,'b']}}"),
        row(box(JsonNode.class), "{'value':1e999}", "{'value':'Infinity'}"),
        row(box(Double.class), "{'value':'Infinity'}"),
        row(box(Object.class), nested(7, "0,".repeat(100_000) + "0")),
        row(box(Object.class), nested(20, "'\\'" + "{".repeat(100_000) + "'")),
        row(Add.class, "{'job':'\\uD800 \\uDC00 \\u0000 \\\\uD800 \\\\\\uD800'}"),
        row(box(Map.class, String.class, Long.class), "{'value':{'\\uD800':1}}"),
        row(box(Double.class), "{'value':-0.0}"),
        row(box(BigDecimal.class), "{'value':0.10000000000000000000000010}"),
        row(box(BigDecimal.class), "{'value':1e999}", "{'value':1E+999}"),
        row(box(Instant.class), "{'value':'" + Instant.MAX + "'}"),
        row(box(Duration.class), "{'value':'" + Duration.ofSeconds(Long.MAX_VALUE) + "'}"));
  }

  @ParameterizedTest
  @MethodSource
  void accepted(Type type, String json, String encoded) throws IOException {
    Object command = strict(type).decode(bytes(json));
    assertThat(strict(type).encode(command).toStringUtf8())
        .isEqualTo(bytes(encoded).toStringUtf8());

    Codec<Object> snapshots =
        snapshots(TYPES.constructCollectionType(List.class, TYPES.constructType(type)));
    assertThat(snapshots.decode(snapshots.encode(List.of(command))))
        .usingRecursiveComparison()
        .isEqualTo(List.of(command));
  }

  static Stream<Arguments> aSnapshotRestores() {
    Type map = box(TreeMap.class, String.class, Long.class);
    BigDecimal sum = new BigDecimal("1e999").add(new BigDecimal("1e-999"));
    TreeMap<String, Long> colliding = new TreeMap<>();
    // Jackson's hash of a name adds up its later groups of four bytes, in any order.
    for (int i = 0; i < 1 << 16; i++) {
      if (Integer.bitCount(i) == 8) {
        String bits = Integer.toBinaryString(i | 1 << 16);
        colliding.put("twelve bytes" + bits.replace("0", "aaaa").replace("1", "bbbb"), 1L);
      }
    }
    return rows(
        new Object[] {map, new Box<>(new TreeMap<>(Map.of("k".repeat(60_000), 1L)))},
        new Object[] {map, new Box<>(new TreeMap<>(Map.of("\uD800", 1L, "\uDC00a", 2L, "", 3L)))},
        new Object[] {map, new Box<>(colliding)},
        new Object[] {box(String.class), new Box<>("a".repeat(20_000_001))},
        new Object[] {box(BigDecimal.class), new Box<>(sum)},
        new Object[] {box(BigInteger.class), new Box<>(BigInteger.TEN.pow(2000))},
        new Object[] {box(Double.class), new Box<>(Double.POSITIVE_INFINITY)},
        new Object[] {box(Add.class), new Box<>(new Add(null))});
  }

  @ParameterizedTest(name = "{index}: {0}")
  @MethodSource
  void aSnapshotRestores(Type type, Object state) throws IOException {
    Codec<Object> codec = snapshots(type);
    assertThat(state.equals(codec.decode(codec.encode(state)))).isTrue();
  }

  @Test
  void invalidUtf8IsRefused() {
    assertThatThrownBy(() -> strict(String.class).decode(ByteString.fromHex("22ff22")))
        .hasMessageContaining("UTF-8");
  }

  private static Codec<Object> strict(Type type) {
    return Json.command(type, 1);
  }

  // Without the checks of declared types, which some of the rows would not pass.
  private static Codec<Object> snapshots(Type type) {
    Mapping<Object> mapping = new Mapping<>(type, Mapping.Use.STATE);
    return Codec.of(mapping::write, mapping::read);
  }

  private static Type box(Class<?> type, Class<?>... arguments) {
    JavaType value =
        arguments.length == 0
            ? TYPES.constructType(type)
            : TYPES.constructParametricType(type, arguments);
    return TYPES.constructParametricType(Box.class, value);
  }

  private static String chain(int depth) {
    return "{'next':".repeat(depth - 1) + "{}" + "}".repeat(depth - 1);
  }

  /** Returns a box that has an array inside a number of further objects. */
  private static String nested(int depth, String elements) {
    return "{'value':" + "{'a':".repeat(depth) + "[" + elements + "]" + "}".repeat(depth + 1);
  }

  private static ByteString bytes(String json) {
    return ByteString.copyFromUtf8(json.replace('\'', '"'));
  }

  private static Object[] row(Type type, String json) {
    return row(type, json, json);
  }

  private static Object[] row(Type type, String json, String expected) {
    return new Object[] {type, json, expected};
  }

  private static Stream<Arguments> rows(Object[]... rows) {
    return Stream.of(rows).map(Arguments::of);
  }
}
