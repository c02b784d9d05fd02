// Copyright 2026 The Raftwire Authors
// SPDX-License-Identifier: Apache-2.0
package io.raftwire.examples.shards;

import io.raftwire.examples.shards.Api.Add;
import io.raftwire.examples.shards.Api.Get;
import io.raftwire.json.Json;
import io.raftwire.raft.client.Codec;
import io.raftwire.raft.node.Queryable;
import io.raftwire.raft.node.SimpleStateMachine;
import java.util.HashMap;
import java.util.Map;

/** The state machine: the counters of one shard. */
final class Shard extends SimpleStateMachine<Add, Long, Shard.State>
    implements Queryable<Get, Long> {

  record State(Map<String, Long> counters) {}

  static final Codec<State> SNAPSHOTS = Json.state(State.class);

  Shard() {
    super(new State(new HashMap<>()), SNAPSHOTS);
  }

  @Override
  public Long apply(Add add, Context context) {
    return state().counters().merge(add.key(), add.amount(), Long::sum);
  }

  @Override
  public Long query(Get get) {
    return state().counters().getOrDefault(get.key(), 0L);
  }
}
