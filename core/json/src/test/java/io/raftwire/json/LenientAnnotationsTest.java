// Copyright 2026 The Raftwire Authors
// SPDX-License-Identifier: Apache-2.0
package io.raftwire.json;

import static com.fasterxml.jackson.annotation.JsonFormat.Feature.READ_UNKNOWN_ENUM_VALUES_AS_NULL;
import static com.fasterxml.jackson.annotation.JsonFormat.Feature.READ_UNKNOWN_ENUM_VALUES_USING_DEFAULT_VALUE;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatIOException;
import static org.junit.jupiter.params.provider.Arguments.arguments;

import com.fasterxml.jackson.annotation.JsonAlias;
import com.fasterxml.jackson.annotation.JsonEnumDefaultValue;
import com.fasterxml.jackson.annotation.JsonFormat;
import com.fasterxml.jackson.annotation.JsonIgnoreProperties;
import com.fasterxml.jackson.annotation.JsonIncludeProperties;
import com.fasterxml.jackson.annotation.JsonProperty;
import com.fasterxml.jackson.annotation.JsonSubTypes;
import com.fasterxml.jackson.annotation.JsonTypeInfo;
import com.fasterxml.jackson.annotation.JsonUnwrapped;
import com.google.protobuf.ByteString;
import io.raftwire.raft.client.Codec;
import java.io.IOException;
import java.util.List;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.Arguments;
import org.junit.jupiter.params.provider.MethodSource;
import tools.jackson.databind.annotation.JsonDeserialize;

/** No annotation lets a release read a command or a state without what a later one has added. */
@SuppressWarnings({"UnusedVariable", "UnusedMethod"}) // The codec uses them.
class LenientAnnotationsTest {

  record Plain(long amount) {}

  @JsonIgnoreProperties(ignoreUnknown = true)
  record Lenient(long amount) {}

  @JsonIgnoreProperties(ignoreUnknown = true)
  interface LenientInterface {}

  record Implementation(long amount) implements LenientInterface {}

  @JsonIgnoreProperties(ignoreUnknown = true)
  static class LenientBase {}

  static final class Subclass extends LenientBase {
    long amount;
  }

  record OnComponent(@JsonIgnoreProperties(ignoreUnknown = true) Plain one) {}

  static final class OnField {
    @JsonIgnoreProperties(ignoreUnknown = true)
    List<Plain> all = List.of();
  }

  @JsonDeserialize(builder = Builder.class)
  static final class Built {
    long amount;
  }

  @JsonIgnoreProperties(ignoreUnknown = true)
  static final class Builder {
    private final Built built = new Built();

    @JsonProperty
    Builder withAmount(long amount) {
      built.amount = amount;
      return this;
    }

    Built build() {
      return built;
    }
  }

  @JsonFormat(shape = JsonFormat.Shape.ARRAY)
  @JsonIgnoreProperties(ignoreUnknown = true)
  static final class AsArray {
    long amount;
  }

  @JsonIncludeProperties("amount")
  record Included(long amount) {}

  @JsonIncludeProperties("amount")
  static final class IncludedField {
    long amount;

    @SuppressWarnings("NullAway.Init") // It is excluded, so a command may lack it.
    String cache;
  }

  record IncludedOnComponent(@JsonIncludeProperties("amount") Plain one) {}

  record Unwrapped(@JsonUnwrapped Plain one) {}

  record UnwrappedWithPrefix(@JsonUnwrapped(prefix = "the_") Lenient one) {}

  static final class UnwrappedField {
    @JsonUnwrapped Plain one = new Plain(0);
  }

  @JsonTypeInfo(use = JsonTypeInfo.Id.SIMPLE_NAME, defaultImpl = Deposit.class)
  sealed interface Booking {}

  record Deposit(long amount) implements Booking {}

  @JsonTypeInfo(use = JsonTypeInfo.Id.SIMPLE_NAME, defaultImpl = Unlisted.class)
  interface Open {}

  record Unlisted(long amount) implements Open {}

  record DefaultOnComponent(
      @JsonTypeInfo(use = JsonTypeInfo.Id.SIMPLE_NAME, defaultImpl = Void.class)
          @Nullable Booking one) {}

  enum Kind {
    CASH,
    @JsonEnumDefaultValue
    OTHER
  }

  @JsonFormat(with = READ_UNKNOWN_ENUM_VALUES_USING_DEFAULT_VALUE)
  enum LenientKind {
    CASH,
    @JsonEnumDefaultValue
    OTHER
  }

  record KindOrDefault(
      @JsonFormat(with = READ_UNKNOWN_ENUM_VALUES_USING_DEFAULT_VALUE) Kind kind) {}

  record KindOrNull(@JsonFormat(with = READ_UNKNOWN_ENUM_VALUES_AS_NULL) @Nullable Kind kind) {}

  private static ByteString bytes(String json) {
    return ByteString.copyFromUtf8(json.replace('\'', '"'));
  }

  private static Arguments withFee(Class<?> type, String around) {
    return arguments(
        type, around.formatted("{'amount':1}"), around.formatted("{'amount':1,'fee':3}"), "fee");
  }

  private static Arguments replacing(Class<?> type, String own, String known, String added) {
    return arguments(type, own, own.replace(known, added), added);
  }

  static Stream<Arguments> additions() {
    return Stream.of(
        withFee(Lenient.class, "%s"),
        withFee(Implementation.class, "%s"),
        withFee(Subclass.class, "%s"),
        withFee(OnComponent.class, "{'one':%s}"),
        withFee(OnField.class, "{'all':[%s]}"),
        withFee(Built.class, "%s"),
        arguments(AsArray.class, "[1]", "[1,3]", "at most 1"),
        withFee(Included.class, "%s"),
        withFee(IncludedField.class, "%s"),
        withFee(IncludedOnComponent.class, "{'one':%s}"),
        withFee(Unwrapped.class, "%s"),
        withFee(UnwrappedField.class, "%s"),
        arguments(
            UnwrappedWithPrefix.class,
            "{'the_amount':1}",
            "{'the_amount':1,'the_fee':3}",
            "the_fee"),
        replacing(Booking.class, "{'@type':'Deposit','amount':1}", "Deposit", "Debit"),
        replacing(Open.class, "{'@type':'Unlisted','amount':1}", "Unlisted", "Debit"),
        replacing(
            DefaultOnComponent.class, "{'one':{'@type':'Deposit','amount':1}}", "Deposit", "Debit"),
        replacing(LenientKind.class, "'CASH'", "CASH", "CARD"),
        replacing(KindOrDefault.class, "{'kind':'CASH'}", "CASH", "CARD"),
        replacing(KindOrNull.class, "{'kind':'CASH'}", "CASH", "CARD"));
  }

  @ParameterizedTest(name = "{0}")
  @MethodSource("additions")
  <T> void onlyAResultMayDropAnAddition(Class<T> type, String own, String later, String added)
      throws IOException {
    for (Codec<T> codec : List.of(Json.command(type), Json.state(type))) {
      assertThat(codec.encode(codec.decode(bytes(own)))).isEqualTo(bytes(own));
      assertThatIOException()
          .as(type.getSimpleName())
          .isThrownBy(() -> codec.decode(bytes(later)))
          .withMessageContaining(added);
    }
    assertThat(Json.result(type).decode(bytes(later))).isNotNull();
  }

  @JsonIgnoreProperties(value = "fee", ignoreUnknown = true)
  record WithoutFee(long amount) {}

  @Test
  void theErrorForARemovedFieldNamesARemedyThatWorks() throws IOException {
    ByteString stored = bytes("{'amount':1,'fee':3,'unused':null}");

    for (var codec : List.of(Json.command(Lenient.class), Json.state(Lenient.class))) {
      assertThatIOException()
          .isThrownBy(() -> codec.decode(stored))
          .withMessageContaining("@JsonIgnoreProperties(\"fee\")");
    }
    for (var codec : List.of(Json.command(WithoutFee.class), Json.state(WithoutFee.class))) {
      assertThat(codec.decode(stored)).isEqualTo(new WithoutFee(1));
    }
  }

  @Test
  void anEntryFromBeforeTheSubtypesStillHasTheDefaultType() throws IOException {
    ByteString stored = Json.command(Plain.class).encode(new Plain(1));

    assertThat(Json.command(Booking.class).decode(stored)).isEqualTo(new Deposit(1));
    assertThat(Json.state(Booking.class).decode(stored)).isEqualTo(new Deposit(1));
  }

  @JsonTypeInfo(use = JsonTypeInfo.Id.SIMPLE_NAME, defaultImpl = Payment.class)
  @JsonSubTypes(
      @JsonSubTypes.Type(
          value = Payment.class,
          names = {"Payment", "Debit"}))
  sealed interface WithoutDebit {}

  record Payment(WithoutCard kind) implements WithoutDebit {}

  enum WithoutCard {
    @JsonAlias("CARD")
    OTHER
  }

  @Test
  void aRemovedSubtypeOrConstantIsReadAsTheOneThatNamesIt() throws IOException {
    for (var codec : List.of(Json.command(WithoutDebit.class), Json.state(WithoutDebit.class))) {
      assertThat(codec.encode(codec.decode(bytes("{'@type':'Debit','kind':'CARD'}"))))
          .isEqualTo(bytes("{'@type':'Payment','kind':'OTHER'}"));
    }
  }
}
