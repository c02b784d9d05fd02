// Copyright 2026 The Raftwire Authors
// SPDX-License-Identifier: Apache-2.0
package io.raftwire.spring;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatIOException;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import com.fasterxml.jackson.annotation.JsonSubTypes;
import com.fasterxml.jackson.annotation.JsonTypeInfo;
import com.fasterxml.jackson.annotation.JsonValue;
import com.fasterxml.jackson.databind.JsonNode;
import com.google.protobuf.ByteString;
import io.raftwire.raft.client.Codec;
import java.io.IOException;
import java.lang.reflect.Type;
import java.math.BigDecimal;
import java.math.BigInteger;
import java.net.InetAddress;
import java.net.URL;
import java.nio.charset.Charset;
import java.nio.file.Path;
import java.time.DayOfWeek;
import java.time.Instant;
import java.time.LocalDateTime;
import java.time.Month;
import java.time.OffsetDateTime;
import java.time.Year;
import java.time.YearMonth;
import java.time.ZoneOffset;
import java.time.ZonedDateTime;
import java.util.ArrayList;
import java.util.Calendar;
import java.util.Collection;
import java.util.Collections;
import java.util.EnumSet;
import java.util.HashMap;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.FutureTask;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import javax.xml.datatype.XMLGregorianCalendar;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/** Each test runs with Jackson 2 and with Jackson 3, and expects the same bytes. */
class JsonCodecsTest {

  @JsonTypeInfo(use = JsonTypeInfo.Id.SIMPLE_NAME)
  @JsonSubTypes(@JsonSubTypes.Type(Group.class))
  sealed interface Shape {}

  record Group(Set<Shape> parts, List<Integer> order) implements Shape {}

  record Point(int y, int x) {}

  record Holder(Collection<String> texts, Optional<Set<DayOfWeek>> days, double number) {}

  @ParameterizedTest
  @ValueSource(ints = {2, 3})
  void nestedSetsAreSortedButListsAreNot(int jackson) throws IOException {
    Shape one = new Group(Set.of(), List.of(2, 1));
    Shape other = new Group(Set.of(), List.of(3));
    Codec<Shape> codec = codec(jackson, Shape.class);

    for (Set<Shape> parts : List.of(ordered(one, other), ordered(other, one))) {
      Shape shape = new Group(Set.of(new Group(parts, List.of())), List.of());
      assertThat(codec.encode(shape).toStringUtf8())
          .isEqualTo(
              """
              {"@type":"Group","order":[],"parts":[{"@type":"Group","order":[],"parts":[\
              {"@type":"Group","order":[2,1],"parts":[]},{"@type":"Group","order":[3],"parts":[]}]}]}\
              """);
      assertThat(codec.decode(codec.encode(shape))).isEqualTo(shape);
    }
  }

  record Booking(OffsetDateTime at, ZonedDateTime zoned, Map<DayOfWeek, Long> hours) {}

  @ParameterizedTest
  @ValueSource(ints = {2, 3})
  void timesKeepTheirZones(int jackson) throws IOException {
    String at = "2026-03-01T00:30:00+02:00";
    String zoned = at + "[Europe/Athens]";
    Booking booking = new Booking(OffsetDateTime.parse(at), ZonedDateTime.parse(zoned), Map.of());
    Codec<Booking> codec = codec(jackson, Booking.class);

    assertThat(codec.decode(codec.encode(booking))).isEqualTo(booking);
    assertThat(codec.encode(booking).toStringUtf8())
        .isEqualTo("{\"at\":\"%s\",\"hours\":{},\"zoned\":\"%s\"}", at, zoned);
  }

  @ParameterizedTest
  @ValueSource(ints = {2, 3})
  void aMapOfEnumsIteratesInTheOrderOfItsBytes(int jackson) throws IOException {
    ZonedDateTime time = Instant.EPOCH.atZone(ZoneOffset.UTC);
    Map<DayOfWeek, Long> hours = Map.of(DayOfWeek.MONDAY, 1L, DayOfWeek.FRIDAY, 2L);
    Codec<Booking> codec = codec(jackson, Booking.class);

    Booking decoded = codec.decode(codec.encode(new Booking(time.toOffsetDateTime(), time, hours)));

    assertThat(decoded.hours().keySet()).containsExactly(DayOfWeek.FRIDAY, DayOfWeek.MONDAY);
  }

  record Ledger(Map<YearMonth, Long> months) {}

  @ParameterizedTest
  @ValueSource(ints = {2, 3})
  void aMonthOfAnyYearCanBeAKey(int jackson) throws IOException {
    Ledger ledger = new Ledger(Map.of(YearMonth.of(20266, 1), 1L, YearMonth.of(-7, 2), 2L));
    Codec<Ledger> codec = codec(jackson, Ledger.class);

    assertThat(codec.decode(codec.encode(ledger))).isEqualTo(ledger);
  }

  record Sets(Set<Point> points, Set<Integer> numbers) {}

  @ParameterizedTest
  @ValueSource(ints = {2, 3})
  void aSetOfIntegersMayBeLargerThanASetOfRecords(int jackson) throws IOException {
    Sets sets = new Sets(new HashSet<>(), new HashSet<>());
    for (int i = 0; i < 16_384; i++) {
      sets.points().add(new Point(i / 16, 0));
      sets.numbers().add(i);
    }
    Codec<Sets> codec = codec(jackson, Sets.class);
    assertThat(codec.decode(codec.encode(sets))).isEqualTo(sets);

    sets.numbers().forEach(i -> sets.points().add(new Point(i, 0)));

    assertThatIOException()
        .isThrownBy(() -> codec.decode(codec.encode(sets)))
        .withMessageContaining("the sets inside it: 16384 (expected: at most");
  }

  record Task(int priority, int id, Optional<String> addedInALaterRelease)
      implements Comparable<Task> {
    @Override
    public int compareTo(Task other) {
      return Integer.compare(priority, other.priority);
    }
  }

  record Tasks(Set<Task> all) {}

  private static ByteString tasks(int count) {
    return ByteString.copyFromUtf8(
        IntStream.range(0, count)
            .mapToObj("{\"id\":%d,\"priority\":0}"::formatted)
            .collect(Collectors.joining(",", "{\"all\":[", "]}")));
  }

  @ParameterizedTest
  @ValueSource(ints = {2, 3})
  void anApplicationsOrderDoesNotLiftTheLimit(int jackson) {
    assertThatIOException()
        .isThrownBy(() -> codec(jackson, Tasks.class).decode(tasks(5000)))
        .withMessageContaining("the sets inside it: 5000 (expected: at most");
  }

  @ParameterizedTest
  @ValueSource(ints = {2, 3})
  void anOptionalFieldThatACommandLacksDoesNotCountForItsSets(int jackson) throws IOException {
    Codec<Tasks> codec = codec(jackson, Tasks.class);

    assertThat(codec.decode(tasks(2200)).all()).hasSize(2200);
  }

  record Outline(Set<Point> points, List<Integer> colors) {}

  record Drawing(Set<Outline> set, List<Outline> list) {}

  @ParameterizedTest
  @CsvSource(
      textBlock =
          """
          # in a set, outlines, points, colors, accepted
          true,  45,  45,   0,   true
          true,  60,  60,   0,   false
          true,  512, 0,    100, true
          true,  512, 0,    150, false
          false, 7,   1024, 0,   true
          false, 9,   1024, 0,   false
          """)
  void theSizesOfNestedSetsMultiplyWithThatOfTheRequest(
      boolean inSet, int outlines, int points, int colors, boolean accepted) throws IOException {
    Drawing drawing = new Drawing(new HashSet<>(), new ArrayList<>());
    for (int i = 0; i < outlines; i++) {
      Outline outline = new Outline(new HashSet<>(), Collections.nCopies(colors, i));
      for (int x = 0; x < points; x++) {
        outline.points().add(new Point(i, x));
      }
      (inSet ? drawing.set() : drawing.list()).add(outline);
    }

    for (int jackson : List.of(2, 3)) {
      Codec<Drawing> codec = codec(jackson, Drawing.class);
      ByteString json = codec.encode(drawing);
      if (accepted) {
        assertThat(codec.decode(json)).isEqualTo(drawing);
      } else {
        assertThatIOException()
            .isThrownBy(() -> codec.decode(json))
            .withMessageContaining("in a request of " + json.size() + " bytes");
      }
    }
  }

  record Times(Set<LocalDateTime> set, Map<LocalDateTime, Long> map) {}

  @ParameterizedTest
  @ValueSource(ints = {2, 3})
  void aClassThatAHashMapCannotCompareIsLimitedAsAnElementAndAsAKey(int jackson)
      throws IOException {
    Map<LocalDateTime, Long> map = new HashMap<>();
    for (long i = 0; i < 1024; i++) {
      map.put(LocalDateTime.of(2026, 1, 1, 0, 0).plusSeconds(i), i);
    }
    Codec<Times> codec = codec(jackson, Times.class);
    Times largest = new Times(map.keySet(), map);
    assertThat(codec.decode(codec.encode(largest))).isEqualTo(largest);

    map.put(LocalDateTime.of(2025, 1, 1, 0, 0), 0L);

    assertThatIOException()
        .isThrownBy(() -> codec.decode(codec.encode(new Times(Set.of(), map))))
        .withMessageContaining("1025 map keys (expected: at most 1024");
    Set<LocalDateTime> set = new HashSet<>();
    IntStream.range(0, 6000).forEach(i -> set.add(LocalDateTime.of(i, 1, 1, 0, 0)));
    assertThatIOException()
        .isThrownBy(() -> codec.decode(codec.encode(new Times(set, Map.of()))))
        .withMessageContaining("the sets inside it: 6000 (expected: at most");
  }

  record Diary(Map<Calendar, Long> days) {}

  @ParameterizedTest
  @ValueSource(ints = {2, 3})
  void keysOfAnAbstractClassAreLimited(int jackson) {
    String json =
        IntStream.range(0, 1025)
            .mapToObj("\"%04d-01-01T00:00:00Z\":0"::formatted)
            .collect(Collectors.joining(",", "{\"days\":{", "}}"));

    assertThatIOException()
        .isThrownBy(() -> codec(jackson, Diary.class).decode(ByteString.copyFromUtf8(json)))
        .withMessageContaining("1025 map keys");
  }

  @JsonTypeInfo(use = JsonTypeInfo.Id.SIMPLE_NAME)
  @JsonSubTypes(@JsonSubTypes.Type(Link.class))
  sealed interface Chain {}

  record Link(Optional<Chain> next) implements Chain {}

  @ParameterizedTest
  @ValueSource(ints = {2, 3})
  void theDeepestStateFitsIntoHalfOfAThreadsStack(int jackson) throws Exception {
    JsonCodecs.Use use = JsonCodecs.Use.STATE;
    Codec<Chain> codec =
        jackson == 2 ? Jackson2.codec(Chain.class, use) : Jackson3.codec(Chain.class, use);
    Chain deepest =
        Stream.iterate(new Link(Optional.empty()), next -> new Link(Optional.of(next)))
            .skip(use.maxDepth - 1)
            .findFirst()
            .orElseThrow();
    var restore = new FutureTask<>(() -> codec.decode(codec.encode(deepest)));

    new Thread(null, restore, "small-stack", 512 << 10).start();

    assertThat(restore.get()).isInstanceOf(Link.class);
    assertThatThrownBy(() -> codec.encode(new Link(Optional.of(deepest))))
        .hasMessageContaining("nesting depth");
  }

  @ParameterizedTest
  @ValueSource(
      classes = {
        Pattern.class,
        Charset.class,
        XMLGregorianCalendar.class,
        ThreadGroup.class,
        RuntimeException.class
      })
  void aTypeOfTheJdkIsRefusedUnlessItIsListed(Class<?> type) {
    for (int jackson : List.of(2, 3)) {
      assertThatThrownBy(() -> codec(jackson, type).decode(ByteString.copyFromUtf8("\"a\"")))
          .hasStackTraceContaining("request: a " + type.getName() + " (expected: ");
    }
  }

  @ParameterizedTest
  @ValueSource(classes = {Instant.class, ZonedDateTime.class, BigInteger.class, Locale.class})
  void aLongTextIsRefusedBeforeItIsParsed(Class<?> type) {
    ByteString json = ByteString.copyFromUtf8("\"1." + "1".repeat(999) + "\"");

    for (int jackson : List.of(2, 3)) {
      assertThatIOException()
          .isThrownBy(() -> codec(jackson, type).decode(json))
          .withMessageContaining("1001 characters (expected: at most 1000");
    }
  }

  record Factors(Map<BigInteger, Long> powers) {}

  @ParameterizedTest
  @ValueSource(ints = {2, 3})
  void aLongKeyIsRefusedBeforeItIsParsed(int jackson) {
    ByteString json = ByteString.copyFromUtf8("{\"powers\":{\"" + "1".repeat(1001) + "\":0}}");

    assertThatIOException()
        .isThrownBy(() -> codec(jackson, Factors.class).decode(json))
        .withMessageContaining("a key: 1001 characters (expected: at most 1000");
  }

  record Note(@Nullable JsonNode meta) {}

  @Test
  void aRequestIsAppliedAsASnapshotWouldRestoreIt() throws IOException {
    Codec<Note> codec = codec(2, Note.class);

    Note note = codec.decode(ByteString.copyFromUtf8("{}"));

    assertThat(codec.decode(codec.encode(note))).isEqualTo(note);
  }

  record Bill(Month month, Year year, DayOfWeek day) {}

  @ParameterizedTest
  @ValueSource(ints = {2, 3})
  void monthsAndOtherEnumsAreNamesAndNeverNumbers(int jackson) throws IOException {
    Codec<Bill> codec = codec(jackson, Bill.class);
    Bill bill = new Bill(Month.MARCH, Year.of(2026), DayOfWeek.MONDAY);
    String json = "{\"day\":\"MONDAY\",\"month\":\"MARCH\",\"year\":\"2026\"}";

    assertThat(codec.encode(bill).toStringUtf8()).isEqualTo(json);
    assertThat(codec.decode(ByteString.copyFromUtf8(json))).isEqualTo(bill);
    for (String name : List.of("\"MARCH\"", "\"MONDAY\"")) {
      for (String number : List.of("3", "\"3\"")) {
        assertThatIOException()
            .isThrownBy(() -> codec.decode(ByteString.copyFromUtf8(json.replace(name, number))));
      }
    }
  }

  record Register(InetAddress address) {}

  record Links(Map<URL, Long> visits) {}

  @ParameterizedTest
  @ValueSource(ints = {2, 3})
  void aTypeThatDependsOnTheMachineIsRefused(int jackson) {
    Map.of(
            Upload.class,
            "{\"file\":\"/a\"}",
            Register.class,
            "{\"address\":\"127.0.0.1\"}",
            Links.class,
            "{\"visits\":{\"file:/a\":1}}")
        .forEach(
            (type, json) ->
                assertThatIOException()
                    .isThrownBy(() -> codec(jackson, type).decode(ByteString.copyFromUtf8(json)))
                    .withMessageContaining("(expected: a plain value"));
  }

  record Texts(Locale preferred, Map<Locale, String> texts) {}

  @ParameterizedTest
  @ValueSource(ints = {2, 3})
  void aLocaleIsALanguageTag(int jackson) throws IOException {
    Locale locale = Locale.forLanguageTag("zh-Hant-TW");
    Texts texts = new Texts(locale, Map.of(locale, "a"));
    Codec<Texts> codec = codec(jackson, Texts.class);
    String json = "{\"preferred\":\"zh-Hant-TW\",\"texts\":{\"zh-Hant-TW\":\"a\"}}";

    assertThat(codec.encode(texts).toStringUtf8()).isEqualTo(json);
    assertThat(codec.decode(ByteString.copyFromUtf8(json))).isEqualTo(texts);
    assertThatIOException()
        .isThrownBy(() -> codec.decode(ByteString.copyFromUtf8(json.replace('-', '_'))));
  }

  record Patch(Optional<String> name) {}

  record Batch(List<Patch> patches) {}

  @ParameterizedTest
  @ValueSource(ints = {2, 3})
  void aFloodOfEmptyObjectsIsRefused(int jackson) {
    ByteString json = ByteString.copyFromUtf8("{\"patches\":[" + "{},".repeat(131_071) + "{}]}");

    assertThatIOException()
        .isThrownBy(() -> codec(jackson, Batch.class).decode(json))
        .withMessageStartingWith("objects: 131073 (expected: at most 131072");
  }

  record Filter(
      Optional<String> aFieldWithALongName, @Nullable Filter not, @Nullable List<Filter> all) {}

  @ParameterizedTest
  @CsvSource({
    "2, 0, 130000, bytes",
    "3, 0, 130000, bytes",
    "2, 50, 10000, average depth",
    "3, 50, 10000, average depth"
  })
  void aRequestThatGrowsMuchWhenItIsWrittenBackIsRefused(
      int jackson, int depth, int count, String problem) {
    String all = "{\"all\":[" + "{},".repeat(count) + "{}]}";
    String json = "{\"not\":".repeat(depth) + all + "}".repeat(depth) + " ".repeat(100_000);

    assertThatIOException()
        .isThrownBy(() -> codec(jackson, Filter.class).decode(ByteString.copyFromUtf8(json)))
        .withMessageContaining(problem);
  }

  record Pay(BigDecimal amount, Map<BigDecimal, String> parts) {
    Pay {
      // Arithmetic on such a number would take minutes.
      if (amount.scale() < 0 || parts.keySet().stream().anyMatch(part -> part.scale() < 0)) {
        throw new IllegalStateException("constructed");
      }
    }
  }

  @ParameterizedTest
  @ValueSource(ints = {2, 3})
  void aHugeNumberIsRefusedBeforeAConstructorGetsIt(int jackson) {
    for (String json :
        List.of(
            "{\"amount\":1e300000000,\"parts\":{}}",
            "{\"amount\":1,\"parts\":{\"1e300000000\":\"\"}}")) {
      assertThatIOException()
          .isThrownBy(() -> codec(jackson, Pay.class).decode(ByteString.copyFromUtf8(json)))
          .withMessageContaining("digits");
    }
  }

  record Money(@JsonValue BigDecimal amount) {
    Money {
      if (amount.scale() < 0) {
        throw new IllegalStateException("constructed");
      }
    }
  }

  record Price(Money money) {}

  @ParameterizedTest
  @ValueSource(ints = {2, 3})
  void aHugeNumberIsRefusedBeforeTheConstructorOfANestedValueGetsIt(int jackson) {
    assertThatIOException()
        .isThrownBy(
            () ->
                codec(jackson, Price.class)
                    .decode(ByteString.copyFromUtf8("{\"money\":1e300000000}")))
        .withMessageContaining("money: too many digits");
  }

  record Upload(Path file) {}

  static final class Add {
    long amount;
  }

  @ParameterizedTest
  @ValueSource(ints = {2, 3})
  void aFieldWithoutAGetterIsEncoded(int jackson) throws IOException {
    Add add = new Add();
    add.amount = 5;
    Codec<Add> codec = codec(jackson, Add.class);

    assertThat(codec.decode(codec.encode(add)).amount).isEqualTo(5);
  }

  @ParameterizedTest
  @ValueSource(ints = {2, 3})
  void keysNeedNotBeComparable(int jackson) throws IOException {
    Map<Object, Object> map = new LinkedHashMap<>();
    map.put(new Point(2, 0), ordered(new Point(1, 2), new Point(2, 1)));
    map.put(new Point(1, 0), ordered("b", 1, "a"));

    assertThat(codec(jackson, Object.class).encode(map).toStringUtf8())
        .isEqualTo(
            """
            {"Point[y=1, x=0]":["a","b",1],"Point[y=2, x=0]":[{"x":1,"y":2},{"x":2,"y":1}]}\
            """);
  }

  @ParameterizedTest
  @ValueSource(ints = {2, 3})
  void textsEnumsAndNumbersHaveOneForm(int jackson) throws IOException {
    Codec<Holder> codec = codec(jackson, Holder.class);
    Set<String> texts = ordered("é😀", "}\\", "],\"[", "/");
    Set<DayOfWeek> days = EnumSet.of(DayOfWeek.MONDAY, DayOfWeek.FRIDAY, DayOfWeek.SUNDAY);

    var bytes = codec.encode(new Holder(texts, Optional.of(days), Double.parseDouble("2e23")));

    assertThat(bytes.toStringUtf8())
        .isEqualTo(
            """
            {"days":["FRIDAY","MONDAY","SUNDAY"],"number":2.0E23,\
            "texts":["/","],\\"[","}\\\\","é\\uD83D\\uDE00"]}\
            """);
    Holder decoded = codec.decode(bytes);
    assertThat(decoded.texts()).containsExactlyInAnyOrderElementsOf(texts);
    assertThat(decoded.days().orElseThrow())
        .isInstanceOf(LinkedHashSet.class)
        .containsExactly(DayOfWeek.FRIDAY, DayOfWeek.MONDAY, DayOfWeek.SUNDAY);
  }

  @ParameterizedTest
  @ValueSource(ints = {2, 3})
  void aValueMayExceedTheGeneratorsBuffer(int jackson) throws IOException {
    Codec<Object> codec = codec(jackson, Object.class);
    var up = IntStream.range(0, 3000).mapToObj(i -> ordered(i, i + 1)).toList();
    var down = IntStream.range(0, 3000).mapToObj(i -> ordered(i + 1, i)).toList();

    assertThat(codec.encode(up)).isEqualTo(codec.encode(down));
    assertThat(codec.encode(5).toStringUtf8()).isEqualTo("5");
  }

  @ParameterizedTest
  @ValueSource(ints = {2, 3})
  void trailingTextIsRefused(int jackson) {
    assertThatThrownBy(() -> codec(jackson, Long.class).decode(ByteString.copyFromUtf8("1 2")))
        .hasMessageContaining("Trailing token");
  }

  private static <T> Codec<T> codec(int jackson, Type type) {
    return jackson == 2
        ? Jackson2.codec(type, JsonCodecs.Use.REQUEST)
        : Jackson3.codec(type, JsonCodecs.Use.REQUEST);
  }

  @SafeVarargs
  @SuppressWarnings("varargs")
  private static <T> Set<T> ordered(T... elements) {
    Set<T> set = new LinkedHashSet<>();
    Collections.addAll(set, elements);
    return set;
  }
}
