// Copyright 2026 The Raftwire Authors
// SPDX-License-Identifier: Apache-2.0
package io.raftwire.spring;

import java.util.regex.MatchResult;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import org.springframework.boot.actuate.endpoint.SanitizableData;
import org.springframework.boot.actuate.endpoint.SanitizingFunction;
import org.springframework.core.Ordered;
import org.springframework.core.annotation.Order;

/** Hides secrets in the endpoints {@code env} and {@code configprops}, even if they show values. */
@Order(Ordered.HIGHEST_PRECEDENCE) // Only the first function that changes a value applies.
final class SecretSanitizer implements SanitizingFunction {

  private static final Pattern KEY = Pattern.compile("(?i)raftwire.*secret");

  // The source of a placeholder, a misspelled variable and JSON have a secret under another key.
  private static final Pattern VALUE = Pattern.compile("[A-Za-z0-9+/]{43}=");

  @Override
  public SanitizableData apply(SanitizableData data) {
    boolean secret =
        KEY.matcher(data.getKey()).matches() || hasSecret(String.valueOf(data.getValue()));
    return secret ? data.withSanitizedValue() : data;
  }

  /** Returns whether a text contains something in the format of a secret. */
  static boolean hasSecret(String text) {
    return secretsIn(text).findAny().isPresent();
  }

  static Stream<String> secretsIn(String text) {
    return VALUE.matcher(text).results().map(MatchResult::group);
  }
}
