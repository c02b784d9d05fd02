// Copyright 2026 The Raftwire Authors
// SPDX-License-Identifier: Apache-2.0
package io.raftwire.json;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatIOException;

import com.fasterxml.jackson.annotation.JsonCreator;
import com.fasterxml.jackson.annotation.JsonFormat;
import com.fasterxml.jackson.annotation.JsonSetter;
import com.fasterxml.jackson.annotation.JsonTypeInfo;
import com.fasterxml.jackson.annotation.JsonValue;
import com.fasterxml.jackson.annotation.Nulls;
import com.fasterxml.jackson.annotation.OptBoolean;
import com.google.protobuf.ByteString;
import io.raftwire.raft.client.Codec;
import java.io.IOException;
import java.lang.reflect.Type;
import java.math.BigDecimal;
import java.math.BigInteger;
import java.nio.charset.Charset;
import java.sql.Timestamp;
import java.time.DayOfWeek;
import java.time.Duration;
import java.time.Instant;
import java.time.LocalDate;
import java.time.LocalDateTime;
import java.time.LocalTime;
import java.time.OffsetDateTime;
import java.time.Period;
import java.time.Year;
import java.time.ZonedDateTime;
import java.util.Calendar;
import java.util.Date;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.OptionalDouble;
import java.util.OptionalInt;
import java.util.OptionalLong;
import java.util.TreeMap;
import java.util.UUID;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.concurrent.atomic.AtomicLong;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.Arguments;
import org.junit.jupiter.params.provider.MethodSource;
import org.junit.jupiter.params.provider.ValueSource;
import tools.jackson.core.JsonGenerator;
import tools.jackson.databind.JavaType;
import tools.jackson.databind.JsonNode;
import tools.jackson.databind.SerializationContext;
import tools.jackson.databind.ValueSerializer;
import tools.jackson.databind.annotation.JsonSerialize;
import tools.jackson.databind.node.ArrayNode;
import tools.jackson.databind.node.ObjectNode;
import tools.jackson.databind.type.TypeFactory;

/** Numbers, times, keys and encodings as clients send them. Each row has ' in place of ". */
class ClientInputTest {

  private static final TypeFactory TYPES = TypeFactory.createDefaultInstance();

  record Box<T>(T field) {}

  @JsonTypeInfo(use = JsonTypeInfo.Id.SIMPLE_NAME)
  sealed interface Command {}

  record Dim(byte level, float gain) implements Command {}

  record Deadline(@JsonValue Instant at) {
    @JsonCreator(mode = JsonCreator.Mode.DELEGATING)
    Deadline {}
  }

  record Ratio(@JsonValue double value) {}

  record Stock(Map<Integer, Map<Integer, Long>> shelves) implements Command {}

  record Counts(@JsonValue Map<Integer, Long> byId) {
    @JsonCreator(mode = JsonCreator.Mode.DELEGATING)
    Counts {}
  }

  record Sparse(@JsonSetter(contentNulls = Nulls.SKIP) Map<Integer, Long> v) {}

  record Day(@JsonFormat(pattern = "yyyyMMdd") LocalDate v) {}

  record DayOfEra(@JsonFormat(pattern = "dd.MM.yyyy G", locale = "en") LocalDate v) {}

  record Years(Map<Year, Long> v) {}

  record Days(@JsonFormat(pattern = "'day' d.M.yy") List<LocalDate> v) {}

  record Moment(@JsonFormat(pattern = "yyyy-MM-dd HH:mm", timezone = "UTC") Instant v) {}

  record OldDay(@JsonFormat(pattern = "yyyyMMdd") Date v) {}

  record Lenient(@JsonFormat(lenient = OptBoolean.TRUE) LocalDate v) {}

  record Timed(@JsonFormat(shape = JsonFormat.Shape.NUMBER) Date v) {}

  record Epoch(@JsonFormat(shape = JsonFormat.Shape.NUMBER) Instant v) {}

  record Millis(
      @JsonFormat(without = JsonFormat.Feature.READ_DATE_TIMESTAMPS_AS_NANOSECONDS) Instant v) {}

  record Timeout(@JsonFormat(pattern = "SECONDS") Duration v) {}

  record Lease(@JsonFormat(pattern = "MINUTES") Duration v) {}

  static Stream<Arguments> aNumberThatWouldChangeIsRefused() {
    return Stream.of(
        row("1893456000000", Instant.class),
        row("1893456000.5", Instant.class),
        row("'1893456000000'", Instant.class),
        row("[1893456000000]", List.class, Instant.class),
        row("1893456000000", Optional.class, Instant.class),
        row("1893456000000", OffsetDateTime.class),
        row("1893456000000", ZonedDateTime.class),
        row("1893456000000", LocalDateTime.class),
        row("20300101", LocalDate.class),
        row("1230", LocalTime.class),
        row("5000", Duration.class),
        row("5", Period.class),
        row("1893456000", Date.class),
        row("'1893456000'", Date.class),
        row("1893456000", Timestamp.class),
        row("1893456000", Calendar.class),
        row("200", byte.class),
        row("200.0", byte.class),
        row("128", Byte.class),
        row("' 200'", Byte.class),
        row("[1,200]", byte[].class),
        row("[200]", Byte[].class),
        row("{'200':1}", Map.class, Byte.class, Long.class),
        row("{'level':200,'gain':1,'@type':'Dim'}", Command.class),
        row("{'level':1,'gain':1e40,'@type':'Dim'}", Command.class),
        row("40000", Short.class),
        row("3000000000", Integer.class),
        row("1.5", Integer.class),
        row("1.5", BigInteger.class),
        row("1.5", AtomicInteger.class),
        row("1.5", OptionalInt.class),
        row("1.5", OptionalLong.class),
        row("[1.5]", long[].class),
        row("1e40", Float.class),
        row("'1e40'", Float.class),
        row("1e-50", Float.class),
        row("[1e40]", float[].class),
        row("{'1e40':1}", Map.class, Float.class, Long.class),
        row("-1e999", Double.class),
        row("1e-999", Double.class),
        row("1e999", OptionalDouble.class),
        row("1e999", Ratio.class),
        row("7", Character.class),
        row("2", Boolean.class),
        row("[2]", boolean[].class),
        row("5", AtomicBoolean.class),
        row("1" + "0".repeat(39), Float.class),
        row("0." + "0".repeat(50) + "1", Float.class),
        row("{'v':1893456000000.0}", Millis.class),
        row("{'v':1.5}", Lease.class),
        row("{'v':20300101}", Day.class),
        row("1", DayOfWeek.class),
        row("{'1':1}", Map.class, DayOfWeek.class, Long.class));
  }

  @ParameterizedTest
  @MethodSource
  void aNumberThatWouldChangeIsRefused(Codec<Object> codec, ByteString json) {
    assertThatIOException().isThrownBy(() -> codec.decode(json)).withMessageContaining("field");
  }

  // A log has these if a long was widened, or if a member has proposed a BigDecimal as an Object.
  static Stream<Arguments> numbersThatALogMayHave() {
    return Stream.of(
        row("9007199254740993", Double.class),
        row("[9007199254740993]", double[].class),
        row("{'9007199254740993':1}", Map.class, Double.class, Long.class),
        row("16777217", Float.class),
        row("16777217.0", Float.class),
        row("9007199254740993.00", Double.class),
        row("{'a':1e400}", ObjectNode.class),
        row("[1e400]", ArrayNode.class),
        row("1E+999", Object.class),
        row("1E+999", Number.class),
        row("{'a':[1E+999]}", Object.class),
        row("{'a':[1E-999]}", JsonNode.class),
        row("1893456000000", Deadline.class),
        row("{'1893456000':1}", Map.class, Date.class, Long.class));
  }

  static Stream<Arguments> timesThatWouldChange() {
    return Stream.of(
        row("'2030-02-30'", Date.class),
        row("'2030-13-45T00:00:00Z'", Date.class),
        row("'2030-02-30T00:00:00Z'", Timestamp.class),
        row("'2030-02-30'", Calendar.class),
        row("{'2030-02-30':1}", Map.class, Date.class, Long.class),
        row("'2029-12-31T23:00:00.000Z'", LocalDate.class),
        row("['2030-01-01T23:30:00']", List.class, LocalDate.class),
        row("'2030-01-01T23:30:00Z'", LocalDateTime.class),
        row("'2030-01-01T23:30:00'", LocalTime.class),
        row("{'v':'20300230'}", Day.class),
        row("{'v':['day 30.2.30']}", Days.class),
        row("{'v':'2030-02-30 10:00'}", Moment.class),
        row("{'v':'20300230'}", OldDay.class),
        row("{'v':'2030-02-30'}", Timed.class));
  }

  static Stream<Arguments> keysWithTwoSpellings() {
    String id = "aaaaaaaa-0000-0000-0000-00000000000";
    return Stream.of(
        row("{'1':5,'01':7}", Map.class, Integer.class, Long.class),
        row("{'1':5,'1.0':7}", Map.class, Double.class, Long.class),
        row("{'1.0':5,'1.00':7}", TreeMap.class, BigDecimal.class, Long.class),
        row("{'" + id + "a':5,'" + id + "A':7}", Map.class, UUID.class, Long.class),
        row(
            "{'2030-01-01T00:00:00Z':5,'2030-01-01T00:00:00.000Z':7}",
            Map.class,
            Instant.class,
            Long.class),
        row("{'1':5,'01':7}", Counts.class),
        row("{'shelves':{'1':{},'01':{'1':5}},'@type':'Stock'}", Command.class),
        row("{'shelves':{'1':{'1':5,'01':7}},'@type':'Stock'}", Command.class));
  }

  @ParameterizedTest
  @MethodSource({"numbersThatALogMayHave", "timesThatWouldChange", "keysWithTwoSpellings"})
  void whatALogMayHaveIsRefusedOnlyBeforeTheLog(Codec<Object> codec, ByteString json)
      throws IOException {
    Object command = codec.decode(json);

    assertThatIOException()
        .isThrownBy(() -> codec.normalize(command, json))
        .withMessageContaining("field");
  }

  record Serial(@JsonValue long value) {
    @JsonCreator(mode = JsonCreator.Mode.DELEGATING)
    Serial {}
  }

  static Stream<Arguments> aNumberThatIsNotExactlyAnIntegerIsRefused() {
    return Stream.of(
        row("5.5", long.class),
        row("5.000000000000000000001", Long.class),
        row("1e-999999999", Integer.class),
        row("1e999999999", BigInteger.class),
        row("9007199254740992.0", long.class),
        row("3000000000.0", int.class),
        row("40000.0", short.class),
        row("5.5", OptionalLong.class),
        row("5.5", Serial.class),
        row("[5.0,5.5]", int[].class),
        row("{'shelves':{'1':{'1':5.000000000000000000001}},'@type':'Stock'}", Command.class));
  }

  @ParameterizedTest
  @MethodSource
  void aNumberThatIsNotExactlyAnIntegerIsRefused(Codec<Object> codec, ByteString json) {
    assertThatIOException().isThrownBy(() -> codec.decode(json));
  }

  static Stream<Arguments> anOrdinaryValueIsStored() {
    return Stream.of(
        stored("-128", "-128", Byte.class),
        stored("5.0", "5", long.class),
        stored("-0.0", "0", Integer.class),
        stored("1.0E7", "10000000", Long.class),
        stored("5.00", "5", Byte.class),
        stored("5.0", "5", short.class),
        stored("1e3", "1000", BigInteger.class),
        stored("5.0", "5", OptionalLong.class),
        stored("5.0", "5", OptionalInt.class),
        stored("5.0", "5", AtomicLong.class),
        stored("5.0", "5", Serial.class),
        stored("[1,2.0,9007199254740991.0]", "[1,2,9007199254740991]", long[].class),
        stored("[2.0]", "[2]", Integer[].class),
        stored(
            "{'shelves':{'1':{'1':5.0}},'@type':'Stock'}",
            "{'@type':'Stock','shelves':{'1':{'1':5}}}",
            Command.class),
        stored("[127,-1]", "'f/8='", byte[].class),
        stored("'2000'", "'2000'", byte[].class),
        stored("3.141592653589793", "3.1415927", Float.class),
        stored("0.10000000000000001", "0.1", Double.class),
        stored("0e-999", "0.0", Double.class),
        stored("4.9e-324", "4.9E-324", Double.class),
        stored("1152921504606846976", "1.152921504606847E18", Double.class),
        stored("1152921504606847000", "1.152921504606847E18", Double.class),
        stored("'NaN'", "'NaN'", Double.class),
        stored("['-Infinity']", "['-Infinity']", float[].class),
        stored("[9007199254740993,'1e999']", "[9007199254740993,'1e999']", Object.class),
        stored("'7'", "'7'", Character.class),
        stored("1", "true", Boolean.class),
        stored("2030", "'2030'", Year.class),
        stored("{'v': {'2030': 1}}", "{'v':{'2030':1}}", Years.class),
        stored("{'v': '01.01.0044 BC'}", "{'v':'01.01.0044 BC'}", DayOfEra.class),
        stored("16777216.0", "1.6777216E7", Float.class),
        stored("{'a':[1.5]}", "{'a':[1.5]}", ObjectNode.class),
        stored("'2032-02-29'", "'2032-02-29T00:00:00.000Z'", Date.class),
        stored("'2030-01-01T01:00:00+01:00'", "'2030-01-01T00:00:00.000Z'", Date.class),
        stored("'2030-01-01T00:00:00.000Z'", "'2030-01-01T00:00:00Z'", Instant.class),
        stored("'2030-01-01T23:30'", "'2030-01-01T23:30:00'", LocalDateTime.class),
        stored("'23:30'", "'23:30:00'", LocalTime.class),
        stored("{'v':'20320229'}", "{'v':'20320229'}", Day.class),
        stored("{'v':['day 01.02.30']}", "{'v':['day 1.2.30']}", Days.class),
        stored("{'v':'2030-02-28 10:00'}", "{'v':'2030-02-28 10:00'}", Moment.class),
        stored("{'v':'20320229'}", "{'v':'20320229'}", OldDay.class),
        stored("{'v':'2030-01-01T23:30:00'}", "{'v':'2030-01-01'}", Lenient.class),
        stored("{'v':1893456000}", "{'v':1893456000.000000000}", Epoch.class),
        stored("{'v':1893456000000}", "{'v':'2030-01-01T00:00:00Z'}", Millis.class),
        stored("{'v':5}", "{'v':'PT5S'}", Timeout.class),
        stored("{'v':1.5}", "{'v':'PT1.5S'}", Timeout.class),
        stored("{'v':5}", "{'v':'PT5M'}", Lease.class),
        stored("{}", "{}", Counts.class),
        stored("{'01':5,'2':7}", "{'1':5,'2':7}", Counts.class),
        stored("{'v':{'1':5,'2':null}}", "{'v':{'1':5}}", Sparse.class),
        stored(
            "{'shelves':{'1':{'1':5,'2':7},'2':{},'3':{'1':5}},'@type':'Stock'}",
            "{'@type':'Stock','shelves':{'1':{'1':5,'2':7},'2':{},'3':{'1':5}}}",
            Command.class),
        stored("[2030,1,2]", "'2030-01-02'", LocalDate.class));
  }

  @ParameterizedTest
  @MethodSource
  void anOrdinaryValueIsStored(Codec<Object> codec, ByteString json, ByteString entry)
      throws IOException {
    ByteString spaced = json.concat(ByteString.copyFromUtf8("\n"));

    assertThat(codec.normalize(codec.decode(spaced), spaced)).isEqualTo(entry);
    assertThat(codec.encode(codec.decode(entry))).isEqualTo(entry);
  }

  static final class Seconds extends ValueSerializer<Instant> {
    @Override
    public void serialize(Instant time, JsonGenerator out, SerializationContext context) {
      out.writeNumber(time.getEpochSecond());
    }
  }

  record Formats(
      @JsonFormat(shape = JsonFormat.Shape.NUMBER) List<Instant> a,
      @JsonFormat(
              shape = JsonFormat.Shape.NUMBER_INT,
              without = {
                JsonFormat.Feature.READ_DATE_TIMESTAMPS_AS_NANOSECONDS,
                JsonFormat.Feature.WRITE_DATE_TIMESTAMPS_AS_NANOSECONDS
              })
          Instant b,
      @JsonFormat(pattern = "yyyyMMdd") LocalDate c,
      @JsonFormat(shape = JsonFormat.Shape.NUMBER_INT, pattern = "MINUTES") Duration d,
      @JsonSerialize(using = Seconds.class) Instant e,
      @JsonFormat(shape = JsonFormat.Shape.NUMBER) Deadline f,
      Timestamp g,
      java.sql.Date h,
      Calendar i) {}

  @Test
  void theTimesThatTheReleaseHasStoredKeepTheirMeaning() throws IOException {
    ByteString entry =
        bytes(
            """
            {'a':[1893456000.000000000],'b':1893456000000,'c':'20300101','d':5,'e':1893456000,\
            'f':1893456000.000000000,'g':'2030-01-01T00:00:00.000Z','h':'2030-01-01T00:00:00.000Z',\
            'i':'2030-01-01T00:00:00.000Z'}\
            """);
    Codec<Formats> codec = Json.command(Formats.class);

    Formats read = codec.decode(entry);

    assertThat(List.of(read.a().get(0), read.b(), read.e(), read.f().at(), read.g().toInstant()))
        .containsOnly(Instant.parse("2030-01-01T00:00:00Z"));
    assertThat(read.d()).hasMinutes(5);
    assertThat(codec.normalize(read, entry).toStringUtf8()).isEqualTo(entry.toStringUtf8());
  }

  record Add(String key) {}

  @Test
  void aByteOrderMarkIsNotStored() throws IOException {
    Codec<Add> codec = Json.command(Add.class);
    ByteString file = bytes("\uFEFF{'key': '\uFEFFa'}\r\n");

    assertThat(codec.normalize(codec.decode(file), file).toString(UTF_8))
        .isEqualTo("{\"key\":\"\uFEFFa\"}");
  }

  @ParameterizedTest
  @ValueSource(strings = {"UTF-16", "x-UTF-16LE-BOM", "UTF-16LE", "UTF-16BE"})
  void utf16IsNamed(String charset) {
    ByteString file = ByteString.copyFrom("{\"key\":\"a\"}", Charset.forName(charset));

    assertThatIOException()
        .isThrownBy(() -> Json.command(Add.class).decode(file))
        .withMessageContaining("UTF-16");
  }

  private static Arguments row(String json, Class<?> type, Class<?>... arguments) {
    return Arguments.argumentSet(
        type.getSimpleName() + " " + json, codec(type, arguments), boxed(json));
  }

  private static Arguments stored(String json, String entry, Class<?> type) {
    return Arguments.argumentSet(
        type.getSimpleName() + " " + json, codec(type), boxed(json), boxed(entry));
  }

  private static Codec<Object> codec(Class<?> type, Class<?>... arguments) {
    JavaType field =
        arguments.length == 0
            ? TYPES.constructType(type)
            : TYPES.constructParametricType(type, arguments);
    Type box = TYPES.constructParametricType(Box.class, field);
    return Json.command(box, Json.DEFAULT_MAX_REQUEST_BYTES);
  }

  private static ByteString boxed(String json) {
    return bytes("{'field':" + json + "}");
  }

  private static ByteString bytes(String json) {
    return ByteString.copyFromUtf8(json.replace('\'', '"'));
  }
}
