// Copyright 2026 The Raftwire Authors
// SPDX-License-Identifier: Apache-2.0
package io.raftwire.raft.node.internal.membership;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatIllegalArgumentException;

import io.raftwire.MemberId;
import io.raftwire.PeerUrls;
import java.util.Map;
import org.junit.jupiter.api.Test;

/** Founders compare the texts of their initial members, so equal lists need equal texts. */
class InitialMembersTest {

  private static final String SHORT = "http://[fd00::1]:1";
  private static final String LONG = "http://[fd00:0:0:0:0:0:0:1]:1";

  @Test
  void emptyItemsAndWhiteSpaceAreIgnored() {
    assertThat(InitialMembers.parse("\uFEFF,http://a:1,,\r\n http://b:1,"))
        .hasToString("[http://a:1, http://b:1]");
    assertThat(InitialMembers.parse("1 = http://a:1,")).hasToString("[1=http://a:1]");
    assertThatIllegalArgumentException().isThrownBy(() -> InitialMembers.parse(","));
  }

  @Test
  void theSpellingOfAnAddressHasNoEffect() {
    InitialMembers members = InitialMembers.parse(LONG + ",http://[fd00:0:0:0:0:0:0:2]:1");

    assertThat(members)
        .hasToString(InitialMembers.parse(SHORT + ",http://[fd00:0::2]:1").toString());
    assertThat(members.includes(MemberId.of(1), PeerUrls.of(SHORT))).isTrue();
  }

  @Test
  void onlyOneMemberMayHaveAnAddress() {
    assertThatIllegalArgumentException()
        .isThrownBy(() -> InitialMembers.parse(SHORT + "," + LONG))
        .withMessageContaining("each URL once");
    assertThat(InitialMembers.of(Map.of(MemberId.of(1), PeerUrls.of(SHORT, LONG))).voters())
        .hasSize(1);
  }
}
