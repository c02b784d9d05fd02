// Copyright 2026 The Raftwire Authors
// SPDX-License-Identifier: Apache-2.0
package io.raftwire.raft.node.internal.apply;

import io.raftwire.MemberId;
import io.raftwire.raft.node.internal.proto.Comparison;
import io.raftwire.raft.node.internal.proto.ComparisonOrBuilder;
import io.raftwire.raft.node.internal.proto.DigestRecord;
import io.raftwire.raft.node.internal.proto.DigestReport;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.function.Predicate;
import org.jspecify.annotations.Nullable;

/** Pure functions that draw the conclusions from the digests of one position. */
public final class Verdicts {

  private Verdicts() {}

  /**
   * Finds the state on which a majority of the voters agree.
   *
   * <p>A member that has yet to agree after it has received a snapshot only repeats the claim of
   * that snapshot's source, so they count as one. A member that is known to differ does not count.
   * Either could otherwise outvote a healthy member. Both count if all voters are equal.
   */
  public static Comparison.Builder of(List<DigestReport> reports, List<MemberId> voters) {
    List<DigestReport> votes =
        reports.stream()
            .filter(one -> one.hasDigest() && voters.contains(MemberId.of(one.getMember())))
            .toList();
    List<DigestReport> trusted = votes.stream().filter(one -> !one.getDiffers()).toList();
    Comparison.Builder verdict = Comparison.newBuilder().addAllReports(reports);
    for (DigestReport candidate : trusted) {
      Predicate<DigestReport> equal = one -> one.getDigest().equals(candidate.getDigest());
      long sources = trusted.stream().filter(equal).map(DigestReport::getSource).distinct().count();
      if (sources > voters.size() / 2 || votes.stream().filter(equal).count() == voters.size()) {
        return verdict.setAgreed(candidate.getDigest());
      }
    }
    return verdict.setDisputed(hasDissent(trusted));
  }

  /** Returns whether some of the reports prove that two states differ. */
  static boolean hasDissent(List<DigestReport> reports) {
    List<DigestRecord> digests =
        reports.stream().filter(DigestReport::hasDigest).map(DigestReport::getDigest).toList();
    return digests.stream().distinct().count()
        > digests.stream().map(DigestRecord::getScheme).distinct().count();
  }

  /** Returns a member's digest in a comparison, or null if it has reported none. */
  public static @Nullable DigestRecord digestOf(ComparisonOrBuilder comparison, long member) {
    return comparison.getReportsList().stream()
        .filter(one -> one.getMember() == member && one.hasDigest())
        .map(DigestReport::getDigest)
        .findAny()
        .orElse(null);
  }

  /** Returns the reported hashes, with the members that have each. */
  public static String describe(Comparison comparison) {
    Map<String, List<MemberId>> members = new TreeMap<>();
    for (DigestReport one : comparison.getReportsList()) {
      String hash = one.hasDigest() ? "%016x".formatted(one.getDigest().getHash()) : "none";
      members.computeIfAbsent(hash, _ -> new ArrayList<>()).add(MemberId.of(one.getMember()));
    }
    return members.toString();
  }
}
