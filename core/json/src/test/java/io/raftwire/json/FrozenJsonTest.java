// Copyright 2026 The Raftwire Authors
// SPDX-License-Identifier: Apache-2.0
package io.raftwire.json;

import static org.assertj.core.api.Assertions.assertThat;

import com.google.protobuf.ByteString;
import io.raftwire.json.Mapping.Use;
import io.raftwire.raft.client.Codec;
import java.io.IOException;
import java.math.BigDecimal;
import java.math.BigInteger;
import java.net.URI;
import java.time.DayOfWeek;
import java.time.Duration;
import java.time.Instant;
import java.time.LocalDate;
import java.time.LocalDateTime;
import java.time.LocalTime;
import java.time.Month;
import java.time.OffsetDateTime;
import java.time.Period;
import java.time.Year;
import java.time.YearMonth;
import java.time.ZoneId;
import java.time.ZonedDateTime;
import java.util.Currency;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.UUID;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.EnumSource;

/**
 * The JSON that 0.1.0 has stored in logs and snapshots. It has no version, so a release that reads
 * it as another value would diverge without an error. Add cases here, and never change one.
 */
class FrozenJsonTest {

  record Scalars(
      boolean a, long b, double c, BigDecimal d, BigInteger e, String f, char g, DayOfWeek h) {}

  record Texts(UUID a, URI b, Locale c, Currency d) {}

  record Times(
      Instant a,
      OffsetDateTime b,
      ZonedDateTime c,
      LocalDateTime d,
      LocalDate e,
      LocalTime f,
      Duration g,
      Period h,
      Year i,
      YearMonth j,
      Month k,
      ZoneId l) {}

  record Containers(
      List<Long> a, Set<String> b, Map<Long, String> c, Optional<Long> d, Optional<Long> e) {}

  record Stored(Containers containers, Scalars scalars, Texts texts, Times times) {}

  private static final String JSON =
      """
      {"containers":{"a":[2,1],"b":["x"],"c":{"7":"y"},"d":3,"e":null},\
      "scalars":{"a":true,"b":-9007199254740993,"c":0.1,"d":1.50,"e":18446744073709551616,\
      "f":"é\\n","g":"z","h":"MONDAY"},\
      "texts":{"a":"00000000-0000-0001-0000-000000000002","b":"urn:a:b","c":"de-DE","d":"EUR"},\
      "times":{"a":"1970-01-01T00:00:01.000000002Z","b":"2026-03-01T00:30:00+02:00",\
      "c":"2026-03-01T00:30:00+02:00[Europe/Athens]","d":"2026-03-01T00:30:00","e":"2026-03-01",\
      "f":"00:30:00","g":"PT1M30S","h":"P3D","i":"2026","j":"2026-03","k":"MARCH",\
      "l":"Europe/Athens"}}\
      """;

  private static final ZonedDateTime TIME =
      ZonedDateTime.of(2026, 3, 1, 0, 30, 0, 0, ZoneId.of("Europe/Athens"));

  private static final Stored VALUE =
      new Stored(
          new Containers(
              List.of(2L, 1L), Set.of("x"), Map.of(7L, "y"), Optional.of(3L), Optional.empty()),
          new Scalars(
              true,
              -9007199254740993L,
              0.1,
              new BigDecimal("1.50"),
              BigInteger.TWO.pow(64),
              "é\n",
              'z',
              DayOfWeek.MONDAY),
          new Texts(
              new UUID(1, 2), URI.create("urn:a:b"), Locale.GERMANY, Currency.getInstance("EUR")),
          new Times(
              Instant.ofEpochSecond(1, 2),
              TIME.toOffsetDateTime(),
              TIME,
              TIME.toLocalDateTime(),
              TIME.toLocalDate(),
              TIME.toLocalTime(),
              Duration.ofSeconds(90),
              Period.ofDays(3),
              Year.of(2026),
              YearMonth.of(2026, 3),
              Month.MARCH,
              TIME.getZone()));

  @ParameterizedTest
  @EnumSource
  void aValueKeepsItsBytes(Use use) throws IOException {
    Codec<Stored> codec = codec(Stored.class, use);

    // Earlier builds wrote every null.
    assertThat(codec.encode(VALUE).toStringUtf8())
        .isEqualTo(use == Use.RESULT ? JSON : JSON.replace(",\"e\":null", ""));
    assertThat(codec.decode(ByteString.copyFromUtf8(JSON))).isEqualTo(VALUE);
  }

  @ParameterizedTest
  @CsvSource({"COMMAND,xy", "STATE,yx"})
  void aCommandIteratesInSortedOrderAndAStateInItsStoredOrder(Use use, String order)
      throws IOException {
    String json = "{\"a\":[],\"b\":[\"y\",\"x\"],\"c\":{\"2\":\"y\",\"1\":\"x\"},\"d\":1,\"e\":1}";

    Containers value = codec(Containers.class, use).decode(ByteString.copyFromUtf8(json));

    assertThat(String.join("", value.b())).isEqualTo(order);
    assertThat(String.join("", value.c().values())).isEqualTo(order);
  }

  /** Its accessors have other names than its fields. */
  static final class Bean {
    private boolean isActive;
    private String mName = "";
    private int xCoord;
    private String note;

    public boolean isActive() {
      return isActive;
    }

    public void setActive(boolean active) {
      isActive = active;
    }

    public String getName() {
      return mName;
    }

    public void setName(String name) {
      mName = name;
    }

    public int getXCoord() {
      return xCoord;
    }

    public @Nullable String getNote() {
      return note;
    }
  }

  @ParameterizedTest
  @EnumSource
  void theAccessorsThatEarlierBuildsStoredBesideTheFieldsAreRead(Use use) throws IOException {
    String json =
        """
        {"active":true,"isActive":true,"mName":"a","name":"a","note":null,"xCoord":7}\
        """;

    Bean bean = codec(Bean.class, use).decode(ByteString.copyFromUtf8(json));

    assertThat(List.of(bean.isActive(), bean.getName(), bean.getXCoord()))
        .isEqualTo(List.of(true, "a", 7));
  }

  private static <T> Codec<T> codec(Class<T> type, Use use) {
    return switch (use) {
      case COMMAND -> Json.command(type);
      case RESULT -> Json.result(type);
      case STATE -> Json.state(type);
    };
  }

  @Test
  void subnormalNumbersKeepTheirSpelling() throws IOException {
    record Tiny(double a, double b, float c, float d) {}
    Tiny tiny =
        new Tiny(Double.MIN_VALUE, 2 * Double.MIN_VALUE, Float.MIN_VALUE, 2 * Float.MIN_VALUE);

    assertThat(Json.command(Tiny.class).encode(tiny).toStringUtf8())
        .isEqualTo("{\"a\":4.9E-324,\"b\":9.9E-324,\"c\":1.4E-45,\"d\":2.8E-45}");
  }
}
