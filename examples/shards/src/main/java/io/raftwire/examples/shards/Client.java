// Copyright 2026 The Raftwire Authors
// SPDX-License-Identifier: Apache-2.0
package io.raftwire.examples.shards;

import io.raftwire.examples.shards.Api.Add;
import io.raftwire.examples.shards.Api.Get;
import io.raftwire.http.client.RaftHttpConnector;
import io.raftwire.raft.client.RaftClient;
import reactor.core.publisher.Flux;

/** A process that is not a member. It needs neither raftwire-node nor raftwire-raft. */
public final class Client {

  private Client() {}

  /** Adds 1 to the named counter a hundred times, and prints what a watch sees meanwhile. */
  public static void main(String[] args) {
    String key = args.length > 0 ? args[0] : "visits";
    var builder = RaftClient.builder(Api.CODECS).urls(Api.url(1) + "," + Api.url(2));
    try (var client = builder.connector(RaftHttpConnector.create()).build()) {
      var shard = client.group(Math.floorMod(key.hashCode(), Api.SHARDS));
      var watch = shard.watch(new Get(key)).subscribe(value -> System.out.println("saw " + value));
      Flux.range(0, 100).concatMap(i -> shard.propose(new Add(key, 1))).blockLast();
      watch.dispose();
      System.out.println(key + " is " + shard.read(new Get(key)).block());
    }
  }
}
