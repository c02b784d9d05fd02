// Copyright 2026 The Raftwire Authors
// SPDX-License-Identifier: Apache-2.0
package io.raftwire.examples.journal;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatIllegalArgumentException;

import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** A member's id is the position of its URL in a list. */
class UrlListTest {

  @ParameterizedTest
  @ValueSource(strings = {"http://a:1,http://b:1,", "\uFEFFhttp://a:1,\r\n http://b:1, ,"})
  void aTrailingCommaAndWhiteSpaceAreIgnored(String list) {
    assertThat(Main.byPosition(list)).hasToString("{1=http://a:1, 2=http://b:1}");
  }

  @ParameterizedTest
  @ValueSource(strings = {",http://b:1", "http://a:1, ,http://c:1"})
  void anEmptyItemBeforeAUrlIsRefused(String list) {
    assertThatIllegalArgumentException()
        .isThrownBy(() -> Main.byPosition(list))
        .withMessageContaining("no empty item");
  }
}
