// Copyright 2026 The Raftwire Authors
// SPDX-License-Identifier: Apache-2.0
package io.raftwire.raft.scenario;

import io.raftwire.raft.internal.quorum.IdSet;
import io.raftwire.raft.internal.quorum.JointConfig;
import io.raftwire.raft.internal.quorum.MajorityConfig;
import io.raftwire.raft.internal.quorum.Vote;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.function.Function;

/** Majorities' decisions, as in Go's {@code quorum/datadriven_test.go}. */
final class QuorumScenario implements Function<Directive, String> {

  @Override
  public String apply(Directive directive) {
    List<Long> incoming = ids(directive, "cfg");
    List<Long> outgoing = ids(directive, "cfgj");
    boolean votes = directive.command().equals("vote");
    List<String> inputs = directive.values(votes ? "votes" : "idx");

    // An input for each voter in the order of mention, "_" for none.
    Map<Long, String> input = new HashMap<>();
    List<Long> mentioned = new ArrayList<>(incoming);
    mentioned.addAll(outgoing);
    List<Long> voters = mentioned.stream().distinct().toList();
    if (voters.size() != inputs.size()) {
      return mismatch(voters, inputs);
    }
    for (int i = 0; i < inputs.size(); i++) {
      if (!inputs.get(i).equals("_")) {
        input.put(voters.get(i), inputs.get(i));
      }
    }
    JointConfig config = new JointConfig(IdSet.of(incoming), IdSet.of(outgoing));
    JointConfig swapped = new JointConfig(config.outgoing(), config.incoming());
    return votes
        ? voteResult(config, input)
            + symmetry(voteResult(config, input), voteResult(swapped, input))
        : describe(config.voters(), input)
            + committed(config, input)
            + symmetry(committed(config, input), committed(swapped, input));
  }

  private static List<Long> ids(Directive directive, String key) {
    return directive.values(key).stream()
        .filter(id -> !id.equals("zero"))
        .map(Long::parseUnsignedLong)
        .toList();
  }

  // Which half is which must not matter.
  private static String symmetry(String result, String swapped) {
    return result.equals(swapped) ? "" : swapped + " <-- via symmetry\n";
  }

  private static String committed(JointConfig config, Map<Long, String> input) {
    long index = config.committedIndex(id -> Long.parseLong(input.getOrDefault(id, "0")));
    return (index == MajorityConfig.NO_LIMIT ? "∞" : GoText.dec(index)) + "\n";
  }

  private static String voteResult(JointConfig config, Map<Long, String> input) {
    return switch (config.voteResult(
        id ->
            switch (input.getOrDefault(id, "_")) {
              case "y" -> Vote.GRANTED;
              case "n" -> Vote.REJECTED;
              default -> Vote.MISSING;
            })) {
      case PENDING -> "VotePending\n";
      case LOST -> "VoteLost\n";
      case WON -> "VoteWon\n";
    };
  }

  // A bar for each voter; the longer, the more voters are behind it.
  private static String describe(IdSet voters, Map<Long, String> input) {
    if (voters.isEmpty()) {
      return "<empty majority quorum>";
    }
    int size = voters.size();
    List<Long> indexes =
        voters.toList().stream()
            .map(id -> Long.parseLong(input.getOrDefault(id, "0")))
            .sorted(Comparator.naturalOrder())
            .toList();
    StringBuilder text = new StringBuilder(" ".repeat(size) + "    idx\n");
    for (long id : voters.toList()) {
      long index = Long.parseLong(input.getOrDefault(id, "0"));
      int bar = indexes.indexOf(index);
      text.append(
          input.containsKey(id)
              ? "x".repeat(bar) + ">" + " ".repeat(size - bar)
              : "?" + " ".repeat(size));
      text.append(String.format(" %5d    (id=%x)%n", index, id));
    }
    return text.toString();
  }

  private static String mismatch(List<Long> voters, List<String> inputs) {
    StringBuilder values = new StringBuilder();
    for (String input : inputs) {
      String value =
          switch (input) {
            case "_" -> "0";
            case "y" -> "2";
            case "n" -> "1";
            default -> input;
          };
      values.append(values.isEmpty() ? "" : " ").append(value);
    }
    StringBuilder ids = new StringBuilder();
    for (long id : IdSet.of(voters).toList()) {
      ids.append(ids.isEmpty() ? "" : " ").append(GoText.dec(id)).append(":{}");
    }
    return "error: mismatched input (explicit or _) for voters map[" + ids + "]: [" + values + "]";
  }
}
