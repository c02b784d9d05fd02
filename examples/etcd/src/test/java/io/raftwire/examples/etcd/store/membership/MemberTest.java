// Copyright 2026 The Raftwire Authors
// SPDX-License-Identifier: Apache-2.0
package io.raftwire.examples.etcd.store.membership;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatIllegalArgumentException;

import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

class MemberTest {

  private static final Member BARE = new Member(1, List.of(), false, "", List.of());

  @Test
  void isEncodedAsInGo() {
    Member full = new Member(-1, List.of("http://a", "http://b"), true, "<é\"&\n>", List.of("c"));
    String json =
        "[{\"id\":1,\"peerURLs\":null},{\"id\":18446744073709551615,"
            + "\"peerURLs\":[\"http://a\",\"http://b\"],\"isLearner\":true,"
            + "\"name\":\"\\u003cé\\\"\\u0026\\n\\u003e\",\"clientURLs\":[\"c\"]}]\n";

    assertThat(Member.text(List.of(BARE, full))).isEqualTo(json);
    assertThat(Member.parseAll(json)).containsExactly(BARE, full);
  }

  @Test
  void ignoresUnknownFields() {
    assertThat(Member.parseAll("[{\"later\":{\"id\":[2.5,null,{}]},\"id\":1,\"name\":null}]"))
        .containsExactly(BARE);
  }

  @ParameterizedTest
  @ValueSource(strings = {"[", "[{\"id\":", "[{\"id\":1", "<html>"})
  void rejectsMalformedJson(String text) {
    assertThatIllegalArgumentException()
        .isThrownBy(() -> Member.parseAll(text))
        .withMessage("not JSON: " + text);
  }
}
