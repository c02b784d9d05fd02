// Copyright 2026 The Raftwire Authors
// SPDX-License-Identifier: Apache-2.0
package io.raftwire.examples.etcd.store.membership;

import com.google.protobuf.ByteString;
import java.util.List;

/** The Raft configuration after a membership change, mirroring raft's {@code ConfState}. */
public record ConfState(
    List<Long> voters,
    List<Long> learners,
    List<Long> votersOutgoing,
    List<Long> learnersNext,
    boolean autoLeave) {

  /** Copies the lists. */
  public ConfState {
    voters = List.copyOf(voters);
    learners = List.copyOf(learners);
    votersOutgoing = List.copyOf(votersOutgoing);
    learnersNext = List.copyOf(learnersNext);
  }

  /** Returns a configuration that is not joint. */
  public static ConfState of(List<Long> voters, List<Long> learners) {
    return new ConfState(voters, learners, List.of(), List.of(), false);
  }

  /** Parses etcd's storage format. */
  public static ConfState parse(ByteString stored) {
    JsonObject json = JsonObject.parse(stored);
    return new ConfState(
        json.numbers("voters"),
        json.numbers("learners"),
        json.numbers("voters_outgoing"),
        json.numbers("learners_next"),
        json.isTrue("auto_leave"));
  }

  /** Returns this configuration in etcd's storage format. */
  public ByteString stored() {
    return new JsonObject()
        .putUnlessEmpty("voters", voters)
        .putUnlessEmpty("learners", learners)
        .putUnlessEmpty("voters_outgoing", votersOutgoing)
        .putUnlessEmpty("learners_next", learnersNext)
        .put("auto_leave", autoLeave)
        .toBytes();
  }
}
