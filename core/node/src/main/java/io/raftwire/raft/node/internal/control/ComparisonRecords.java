// Copyright 2026 The Raftwire Authors
// SPDX-License-Identifier: Apache-2.0
package io.raftwire.raft.node.internal.control;

import io.raftwire.raft.node.StateComparison;
import io.raftwire.raft.node.internal.proto.ComparisonRecord;
import java.time.Instant;
import java.util.Optional;

/** Converts a {@link StateComparison} for the responses to admin requests. */
public final class ComparisonRecords {

  private ComparisonRecords() {}

  public static ComparisonRecord toRecord(StateComparison comparison) {
    ComparisonRecord.Builder record =
        ComparisonRecord.newBuilder()
            .setOutcome(ComparisonRecord.Outcome.valueOf(comparison.outcome().name()))
            .setAgreedPosition(comparison.agreedPosition());
    comparison.comparedAt().ifPresent(time -> record.setComparedMillis(time.toEpochMilli()));
    return record.build();
  }

  public static StateComparison toComparison(ComparisonRecord record) {
    return new StateComparison(
        record.getOutcome() == ComparisonRecord.Outcome.UNRECOGNIZED
            ? StateComparison.Outcome.NOT_COMPARED
            : StateComparison.Outcome.valueOf(record.getOutcome().name()),
        record.getAgreedPosition(),
        record.hasComparedMillis()
            ? Optional.of(Instant.ofEpochMilli(record.getComparedMillis()))
            : Optional.empty());
  }
}
