// Copyright 2026 The Raftwire Authors
// SPDX-License-Identifier: Apache-2.0
package io.raftwire.json;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatIOException;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import com.fasterxml.jackson.annotation.JsonTypeInfo;
import com.fasterxml.jackson.annotation.JsonValue;
import com.google.protobuf.ByteString;
import io.raftwire.raft.client.Codec;
import java.io.IOException;
import java.lang.reflect.Type;
import java.math.BigDecimal;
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
import java.util.stream.IntStream;
import java.util.stream.Stream;
import javax.xml.datatype.XMLGregorianCalendar;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;
import tools.jackson.databind.JsonNode;

/** The form of values, and the guards of a command. */
class JsonTest {

  @JsonTypeInfo(use = JsonTypeInfo.Id.SIMPLE_NAME)
  sealed interface Shape {}

  record Group(Set<Shape> parts, List<Integer> order) implements Shape {}

  record Point(int y, int x) {}

  record Holder(Collection<String> texts, Optional<Set<DayOfWeek>> days, double number) {}

  @Test
  void nestedSetsAreSortedButListsAreNot() throws IOException {
    Shape one = new Group(Set.of(), List.of(2, 1));
    Shape other = new Group(Set.of(), List.of(3));
    Codec<Shape> codec = codec(Shape.class);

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

  @Test
  void timesKeepTheirZones() throws IOException {
    String at = "2026-03-01T00:30:00+02:00";
    String zoned = at + "[Europe/Athens]";
    Booking booking = new Booking(OffsetDateTime.parse(at), ZonedDateTime.parse(zoned), Map.of());
    Codec<Booking> codec = codec(Booking.class);

    assertThat(codec.decode(codec.encode(booking))).isEqualTo(booking);
    assertThat(codec.encode(booking).toStringUtf8())
        .isEqualTo("{\"at\":\"%s\",\"hours\":{},\"zoned\":\"%s\"}", at, zoned);
  }

  @Test
  void aMapOfEnumsIteratesInTheOrderOfItsBytes() throws IOException {
    ZonedDateTime time = Instant.EPOCH.atZone(ZoneOffset.UTC);
    Map<DayOfWeek, Long> hours = Map.of(DayOfWeek.MONDAY, 1L, DayOfWeek.FRIDAY, 2L);
    Codec<Booking> codec = codec(Booking.class);

    Booking decoded = codec.decode(codec.encode(new Booking(time.toOffsetDateTime(), time, hours)));

    assertThat(decoded.hours().keySet()).containsExactly(DayOfWeek.FRIDAY, DayOfWeek.MONDAY);
  }

  record Ledger(Map<YearMonth, Long> months) {}

  @Test
  void aMonthOfAnyYearCanBeAKey() throws IOException {
    Ledger ledger = new Ledger(Map.of(YearMonth.of(20266, 1), 1L, YearMonth.of(-7, 2), 2L));
    Codec<Ledger> codec = codec(Ledger.class);

    assertThat(codec.decode(codec.encode(ledger))).isEqualTo(ledger);
  }

  record Points(Set<Point> all, Map<LocalDateTime, Long> times) {}

  @Test
  void decodingHasNoLimitOfSize() throws IOException {
    Points points = new Points(new HashSet<>(), new HashMap<>());
    for (int i = 0; i < 5000; i++) {
      points.all().add(new Point(i, 0));
      points.times().put(LocalDateTime.of(i, 1, 1, 0, 0), 0L);
    }
    Codec<Points> codec = Json.command(Points.class);
    ByteString bytes = codec.encode(points);

    assertThat(codec.maxRequestBytes()).isEqualTo(65_536).isLessThan(bytes.size());
    assertThat(codec.decode(bytes)).isEqualTo(points);
    assertThatThrownBy(() -> Json.command(Points.class, 0))
        .hasMessage("maxRequestBytes: 0 (expected: at least 1)");
  }

  @JsonTypeInfo(use = JsonTypeInfo.Id.SIMPLE_NAME)
  sealed interface Chain {}

  record Link(Optional<Chain> next) implements Chain {}

  @Test
  void theDeepestStateFitsIntoHalfOfAThreadsStack() throws Exception {
    Codec<Chain> codec = Json.state(Chain.class);
    Chain deepest =
        Stream.iterate(new Link(Optional.empty()), next -> new Link(Optional.of(next)))
            .skip(Mapping.MAX_DEPTH - 1)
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
    assertThatThrownBy(() -> codec(type).decode(ByteString.copyFromUtf8("\"a\"")))
        .hasMessageContaining("type: " + type.getName() + " (expected: ");
  }

  record Note(@Nullable JsonNode meta) {}

  @Test
  void aRequestIsAppliedAsASnapshotWouldRestoreIt() throws IOException {
    Codec<Note> codec = codec(Note.class);

    Note note = codec.decode(ByteString.copyFromUtf8("{}"));

    Codec<Note> snapshots = Json.state(Note.class);
    assertThat(snapshots.decode(snapshots.encode(note))).isEqualTo(note);
  }

  record Bill(Month month, Year year, DayOfWeek day) {}

  @Test
  void monthsAndOtherEnumsAreNamesAndNeverNumbers() throws IOException {
    Codec<Bill> codec = codec(Bill.class);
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

  @Test
  void aTypeThatDependsOnTheMachineIsRefused() {
    Map.of(
            Upload.class,
            "{\"file\":\"/a\"}",
            Register.class,
            "{\"address\":\"127.0.0.1\"}",
            Links.class,
            "{\"visits\":{\"file:/a\":1}}")
        .forEach(
            (type, json) ->
                assertThatThrownBy(() -> codec(type).decode(ByteString.copyFromUtf8(json)))
                    .hasMessageContaining("(expected: a plain value"));
  }

  record Texts(Locale preferred, Map<Locale, String> texts) {}

  @Test
  void aLocaleIsALanguageTag() throws IOException {
    Locale locale = Locale.forLanguageTag("zh-Hant-TW");
    Texts texts = new Texts(locale, Map.of(locale, "a"));
    Codec<Texts> codec = codec(Texts.class);
    String json = "{\"preferred\":\"zh-Hant-TW\",\"texts\":{\"zh-Hant-TW\":\"a\"}}";

    assertThat(codec.encode(texts).toStringUtf8()).isEqualTo(json);
    assertThat(codec.decode(ByteString.copyFromUtf8(json))).isEqualTo(texts);
    assertThatIOException()
        .isThrownBy(() -> codec.decode(ByteString.copyFromUtf8(json.replace('-', '_'))));
  }

  record Pay(BigDecimal amount, Map<BigDecimal, String> parts) {
    Pay {
      // Arithmetic on such a number would take minutes.
      if (amount.scale() < 0 || parts.keySet().stream().anyMatch(part -> part.scale() < 0)) {
        throw new IllegalStateException("constructed");
      }
    }
  }

  @Test
  void aHugeNumberIsRefusedBeforeAConstructorGetsIt() {
    for (String json :
        List.of(
            "{\"amount\":1e300000000,\"parts\":{}}",
            "{\"amount\":1,\"parts\":{\"1e300000000\":\"\"}}")) {
      assertThatIOException()
          .isThrownBy(() -> codec(Pay.class).decode(ByteString.copyFromUtf8(json)))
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

  @Test
  void aHugeNumberIsRefusedBeforeTheConstructorOfANestedValueGetsIt() {
    assertThatIOException()
        .isThrownBy(
            () -> codec(Price.class).decode(ByteString.copyFromUtf8("{\"money\":1e300000000}")))
        .withMessageContaining("money: too many digits");
  }

  record Upload(Path file) {}

  static final class Add {
    long amount;
  }

  @Test
  void aFieldWithoutAGetterIsEncoded() throws IOException {
    Add add = new Add();
    add.amount = 5;
    Codec<Add> codec = codec(Add.class);

    assertThat(codec.decode(codec.encode(add)).amount).isEqualTo(5);
  }

  @Test
  void keysNeedNotBeComparable() throws IOException {
    Map<Object, Object> map = new LinkedHashMap<>();
    map.put(new Point(2, 0), ordered(new Point(1, 2), new Point(2, 1)));
    map.put(new Point(1, 0), ordered("b", 1, "a"));

    assertThat(codec(Object.class).encode(map).toStringUtf8())
        .isEqualTo(
            """
            {"Point[y=1, x=0]":["a","b",1],"Point[y=2, x=0]":[{"x":1,"y":2},{"x":2,"y":1}]}\
            """);
  }

  @Test
  void textsEnumsAndNumbersHaveOneForm() throws IOException {
    Codec<Holder> codec = codec(Holder.class);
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

  @Test
  void aValueMayExceedTheGeneratorsBuffer() throws IOException {
    Codec<Object> codec = codec(Object.class);
    var up = IntStream.range(0, 3000).mapToObj(i -> ordered(i, i + 1)).toList();
    var down = IntStream.range(0, 3000).mapToObj(i -> ordered(i + 1, i)).toList();

    assertThat(codec.encode(up)).isEqualTo(codec.encode(down));
    assertThat(codec.encode(5).toStringUtf8()).isEqualTo("5");
  }

  @Test
  void trailingTextIsRefused() {
    assertThatThrownBy(() -> codec(Long.class).decode(ByteString.copyFromUtf8("1 2")))
        .hasMessageContaining("Trailing token");
  }

  private static <T> Codec<T> codec(Type type) {
    return Json.command(type, 1);
  }

  @SafeVarargs
  @SuppressWarnings("varargs")
  private static <T> Set<T> ordered(T... elements) {
    Set<T> set = new LinkedHashSet<>();
    Collections.addAll(set, elements);
    return set;
  }
}
