// Copyright 2026 The Raftwire Authors
// SPDX-License-Identifier: Apache-2.0
package io.raftwire.examples.etcd.store.lease;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import com.google.protobuf.ByteString;
import io.raftwire.examples.etcd.etcdserverpb.LeaseCheckpoint;
import io.raftwire.examples.etcd.protocol.EtcdError;
import io.raftwire.examples.etcd.store.backend.Bucket;
import io.raftwire.examples.etcd.store.backend.MemoryBackend;
import java.time.Duration;
import java.util.stream.LongStream;
import org.assertj.core.api.ThrowableAssert.ThrowingCallable;
import org.junit.jupiter.api.Test;

class LeasesTest {

  private static final Duration ELECTION = Duration.ofSeconds(1);

  private final MemoryBackend backend = new MemoryBackend();
  private long now = -5000;
  private Leases leases = open();

  private Leases open() {
    return new Leases(backend, 2, () -> now);
  }

  @Test
  void grantsWithinLimits() {
    assertThat(leases.grant(7, 60)).isEqualTo(60);
    assertThat(leases.grant(8, -1)).isEqualTo(2);
    assertThat(leases.grant(9, 9_000_000_000L)).isEqualTo(9_000_000_000L);

    refused(() -> leases.grant(7, 5), EtcdError.LEASE_EXISTS);
    refused(() -> leases.grant(10, 9_000_000_001L), EtcdError.LEASE_TTL_TOO_LARGE);
    refused(() -> leases.grant(0, 5), EtcdError.LEASE_NOT_FOUND);
    refused(() -> leases.revoke(11, () -> null), EtcdError.LEASE_NOT_FOUND);
  }

  @Test
  void theFootprintCountsAttachedKeysOnce() {
    Leases counted = open();
    counted.grant(77, 10);
    long before = counted.footprint();
    ByteString key = ByteString.copyFrom(new byte[10_000]);
    counted.attach(77, key);
    counted.attach(77, key);
    assertThat(counted.footprint() - before).isBetween(10_000L, 11_000L);
    counted.detach(77, key);
    assertThat(counted.footprint()).isEqualTo(before).isPositive();
  }

  @Test
  void persistsLeasesInEtcdsFormat() {
    leases.grant(0x0102, 60);
    leases.checkpoint(0x0102, 30, true);

    assertThat(backend.get(Bucket.LEASE, bytes(0, 0, 0, 0, 0, 0, 1, 2)))
        .isEqualTo(bytes(0x08, 0x82, 0x02, 0x10, 60, 0x18, 30));

    leases = open();
    assertThat(leases.deadlines().get(0x0102)).isEqualTo(new LeaseInfo(0x0102, 60, 30, 30));
  }

  @Test
  void onlyTheLeaderExpiresLeases() {
    leases.grant(1, 10);
    now += 20_000;
    assertThat(leases.deadlines().expired()).isEmpty();
    refused(() -> leases.deadlines().renew(1), EtcdError.NOT_LEADER);

    leases.deadlines().promote(ELECTION, Duration.ofMinutes(5));
    leases.grant(2, 5);
    now += 5_000;
    assertThat(leases.deadlines().expired()).containsExactly(2L);
    refused(() -> leases.deadlines().renew(2), EtcdError.LEASE_NOT_FOUND);
    assertThat(leases.deadlines().renew(1)).isEqualTo(10);
    now += 3_000;
    assertThat(leases.deadlines().expired()).as("not revoked yet").containsExactly(2L);
    now += 7_000;
    assertThat(leases.deadlines().ids()).containsExactly(2L, 1L);
    assertThat(leases.deadlines().expired()).containsExactly(1L, 2L);

    leases.deadlines().demote();
    now += 100_000;
    assertThat(leases.deadlines().expired()).isEmpty();
  }

  @Test
  void aNewLeaderGrantsTheRemainingTtlPlusTheElectionTimeout() {
    leases.grant(1, 600);
    leases.checkpoint(1, 100, false);
    leases.deadlines().promote(ELECTION, Duration.ofMinutes(5));

    now += 100_999;
    assertThat(leases.deadlines().expired()).isEmpty();
    now += 1;
    assertThat(leases.deadlines().expired()).containsExactly(1L);
  }

  @Test
  void longLeasesHaveACheckpointEveryFiveMinutes() {
    leases.deadlines().promote(ELECTION, Duration.ofMinutes(5));
    leases.grant(1, 1000);
    leases.grant(2, 300);

    now += 299_999;
    assertThat(leases.deadlines().checkpoints()).isEmpty();
    now += 1;
    assertThat(leases.deadlines().checkpoints())
        .containsExactly(LeaseCheckpoint.newBuilder().setID(1).setRemainingTTL(700).build());
    leases.checkpoint(1, 700, true);
    now += 300_000;
    assertThat(leases.deadlines().checkpoints())
        .containsExactly(LeaseCheckpoint.newBuilder().setID(1).setRemainingTTL(400).build());
  }

  @Test
  void withoutAnIntervalThereAreNoCheckpoints() {
    leases.deadlines().promote(ELECTION, Duration.ZERO);
    leases.grant(1, 1000);
    leases.grant(2, 300);

    now += 299_999;
    now += 1;
    assertThat(leases.deadlines().checkpoints()).isEmpty();
  }

  @Test
  void aCheckpointThatDoesNotReachTheLogIsDueAgain() {
    leases.deadlines().promote(ELECTION, Duration.ofMinutes(5));
    leases.grant(1, 400);

    now += 300_000;
    assertThat(leases.deadlines().checkpoints()).hasSize(1);
    now += 2_999;
    assertThat(leases.deadlines().checkpoints()).isEmpty();
    now += 1;
    assertThat(leases.deadlines().checkpoints())
        .containsExactly(LeaseCheckpoint.newBuilder().setID(1).setRemainingTTL(97).build());
    leases.checkpoint(1, 97, true);
    now += 3_000;
    assertThat(leases.deadlines().checkpoints()).isEmpty();
  }

  @Test
  void aNewLeaderSpreadsOutExpirations() {
    LongStream.rangeClosed(1, 3000).forEach(id -> leases.grant(id, 10));
    leases.deadlines().promote(Duration.ZERO, Duration.ZERO);

    now += 10_000;
    int first = leases.deadlines().expired().size() + leases.deadlines().expired().size();
    assertThat(first).isEqualTo(750);
    now += 1_500;
    assertThat(leases.deadlines().expired()).as("750 a second").hasSize(375);
    now += 2_500;
    assertThat(leases.deadlines().get(3000).left()).isZero();
  }

  private static void refused(ThrowingCallable call, EtcdError error) {
    assertThatThrownBy(call).hasFieldOrPropertyWithValue("error", error);
  }

  private static ByteString bytes(int... values) {
    byte[] bytes = new byte[values.length];
    for (int i = 0; i < values.length; i++) {
      bytes[i] = (byte) values[i];
    }
    return ByteString.copyFrom(bytes);
  }
}
