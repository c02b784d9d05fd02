// Copyright 2026 The Raftwire Authors
// SPDX-License-Identifier: Apache-2.0
package io.raftwire.spring;

import java.time.Month;
import java.time.Year;
import java.time.YearMonth;
import java.time.format.DateTimeFormatter;
import java.util.List;
import java.util.Locale;
import java.util.function.Function;

/**
 * The one text of a type, as a value and as a map's key, where Jackson has several. For example, a
 * month counts from 0 with Jackson 2 and from 1 with Jackson 3, so members would diverge. And
 * neither reads the key that it writes for the month 20266-01, so snapshots would fail.
 *
 * @param parse throws if the text is invalid
 */
record TextForm<T>(Class<T> type, Function<T, String> format, Function<String, T> parse) {

  private static final DateTimeFormatter YEAR_MONTH =
      DateTimeFormatter.ofPattern("u-MM", Locale.ROOT);

  static final List<TextForm<?>> ALL =
      List.of(
          new TextForm<>(Month.class, Month::name, Month::valueOf),
          new TextForm<>(Year.class, Year::toString, text -> Year.of(Integer.parseInt(text))),
          new TextForm<>(
              YearMonth.class, YearMonth::toString, text -> YearMonth.parse(text, YEAR_MONTH)),
          new TextForm<>(
              Locale.class,
              Locale::toLanguageTag,
              tag -> new Locale.Builder().setLanguageTag(tag).build()));
}
