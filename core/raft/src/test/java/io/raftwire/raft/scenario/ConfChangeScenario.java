// Copyright 2026 The Raftwire Authors
// SPDX-License-Identifier: Apache-2.0
package io.raftwire.raft.scenario;

import io.raftwire.raft.RaftInternals;
import io.raftwire.raft.internal.quorum.Changer;
import io.raftwire.raft.internal.quorum.Changer.Change;
import io.raftwire.raft.internal.quorum.ConfChangeException;
import io.raftwire.raft.internal.quorum.Configuration;
import io.raftwire.raftpb.ConfChangeSingle;
import io.raftwire.raftpb.ConfChangeType;
import java.util.ArrayList;
import java.util.List;
import java.util.function.Function;

/** Steps from membership to membership, as in Go's {@code confchange/datadriven_test.go}. */
final class ConfChangeScenario implements Function<Directive, String> {

  private final RaftInternals.Members progress = new RaftInternals.Members();
  private Configuration members = Configuration.EMPTY;
  private long lastIndex;

  @Override
  public String apply(Directive directive) {
    try {
      Change change = change(directive);
      members = change.next();
      return GoText.members(members.toConfState())
          + "\n"
          + GoText.progress(progress.follow(change, lastIndex));
    } catch (ScenarioException e) {
      return e.getMessage();
    } catch (ConfChangeException e) {
      return error(e);
    } finally {
      lastIndex++;
    }
  }

  private Change change(Directive directive) {
    List<ConfChangeSingle> changes = parse(directive.input());
    return switch (directive.command()) {
      case "simple" -> Changer.simple(members, changes);
      case "enter-joint" ->
          Changer.enterJoint(
              members, Boolean.parseBoolean(directive.value("autoleave", "false")), changes);
      case "leave-joint" -> {
        if (!changes.isEmpty()) {
          throw new ScenarioException("this command takes no input");
        }
        yield Changer.leaveJoint(members);
      }
      default -> throw new ScenarioException("unknown command");
    };
  }

  private static String error(ConfChangeException e) {
    return switch (e.reason()) {
      case ALREADY_JOINT -> "config is already joint";
      case NOT_JOINT -> "can't leave a non-joint config";
      case SIMPLE_WHILE_JOINT -> "can't apply simple config change in joint config";
      case NO_VOTERS_YET -> "can't make a zero-voter config joint";
      case NO_VOTERS_LEFT -> "removed all voters";
      case NEEDS_JOINT -> "more than one voter changed without entering joint config";
      case IMPOSSIBLE -> throw e;
    };
  }

  /** Changes such as {@code v1 l2 r3 u4}: a voter, a learner, a member less, an update. */
  static List<ConfChangeSingle> parse(String input) {
    List<ConfChangeSingle> changes = new ArrayList<>();
    for (String token : input.isEmpty() ? new String[0] : input.split(" ", -1)) {
      if (token.length() < 2) {
        throw new ScenarioException("unknown token " + token);
      }
      ConfChangeType type =
          switch (token.charAt(0)) {
            case 'v' -> ConfChangeType.ConfChangeAddNode;
            case 'l' -> ConfChangeType.ConfChangeAddLearnerNode;
            case 'r' -> ConfChangeType.ConfChangeRemoveNode;
            case 'u' -> ConfChangeType.ConfChangeUpdateNode;
            default -> throw new ScenarioException("unknown input: " + token);
          };
      changes.add(
          ConfChangeSingle.newBuilder()
              .setType(type)
              .setNodeId(Long.parseUnsignedLong(token.substring(1)))
              .build());
    }
    return changes;
  }
}
