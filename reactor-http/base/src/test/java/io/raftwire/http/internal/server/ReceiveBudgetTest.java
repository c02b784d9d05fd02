// Copyright 2026 The Raftwire Authors
// SPDX-License-Identifier: Apache-2.0
package io.raftwire.http.internal.server;

import static io.raftwire.http.internal.server.ReceiveBudget.FREE_BYTES;
import static io.raftwire.http.internal.server.ReceiveBudget.Share.MEMBER_REQUEST;
import static io.raftwire.http.internal.server.ReceiveBudget.Share.MEMBER_STREAM;
import static io.raftwire.http.internal.server.ReceiveBudget.Share.UNKNOWN;
import static org.assertj.core.api.Assertions.assertThat;

import org.junit.jupiter.api.Test;

class ReceiveBudgetTest {

  private final ReceiveBudget budget = new ReceiveBudget(100);

  @Test
  void eachShareKeepsWhatLesserKnownSendersCannotTake() {
    for (ReceiveBudget.Share share : ReceiveBudget.Share.values()) {
      assertThat(budget.open().hold(share, FREE_BYTES + 100)).isTrue();
      assertThat(budget.open().hold(share, FREE_BYTES + 1)).isFalse();
    }
    assertThat(budget.open().hold(UNKNOWN, FREE_BYTES)).isTrue();
  }

  @Test
  void aMemberMayUseTheOtherShares() {
    assertThat(budget.open().hold(MEMBER_STREAM, FREE_BYTES + 300)).isTrue();
    assertThat(budget.open().hold(MEMBER_REQUEST, FREE_BYTES + 1)).isFalse();
  }

  @Test
  void aRefusedOrClosedAccountReturnsItsBytes() {
    ReceiveBudget.Account first = budget.open();
    ReceiveBudget.Account second = budget.open();
    assertThat(first.hold(UNKNOWN, FREE_BYTES + 50)).isTrue();
    assertThat(second.hold(UNKNOWN, FREE_BYTES + 50)).isTrue();

    assertThat(first.hold(UNKNOWN, FREE_BYTES + 100)).isFalse();
    assertThat(second.hold(UNKNOWN, FREE_BYTES + 100)).isTrue();

    second.close();
    assertThat(second.hold(UNKNOWN, FREE_BYTES + 1)).isFalse();
    assertThat(first.hold(UNKNOWN, FREE_BYTES + 100)).isTrue();
  }

  @Test
  void anOwnerTakesOverWhatAnAccountHoldsAlready() {
    Quota quota = new Quota(100);
    ReceiveBudget.Account account = new ReceiveBudget(quota).open();
    assertThat(account.hold(UNKNOWN, FREE_BYTES + 1)).isTrue();

    account.chargeTo("eve");

    assertThat(account.hold(UNKNOWN, FREE_BYTES + 80)).isTrue();
    assertThat(quota.fits("eve", 1)).isFalse();
    assertThat(quota.fits("alice", 20)).isTrue();
    account.close();
    assertThat(quota.used()).isZero();
    assertThat(quota.fits("eve", 100)).isTrue();
  }
}
