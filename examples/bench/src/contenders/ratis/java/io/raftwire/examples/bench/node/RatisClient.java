// Copyright 2026 The Raftwire Authors
// SPDX-License-Identifier: Apache-2.0
package io.raftwire.examples.bench.node;

import java.util.List;
import java.util.Optional;
import java.util.concurrent.TimeUnit;
import org.apache.ratis.client.RaftClient;
import org.apache.ratis.client.RaftClientConfigKeys;
import org.apache.ratis.conf.RaftProperties;
import org.apache.ratis.protocol.Message;
import org.apache.ratis.thirdparty.com.google.protobuf.UnsafeByteOperations;
import org.apache.ratis.util.TimeDuration;

/** Ratis's asynchronous client over gRPC, which finds the leader itself. */
final class RatisClient implements Cluster {

  private final RaftClient client;

  private RatisClient(List<Integer> ports) {
    RaftProperties properties = new RaftProperties();
    // With the default of 100, any further command would block the thread that sends it.
    RaftClientConfigKeys.Async.setOutstandingRequestsMax(properties, Integer.MAX_VALUE);
    // The same timeout as the other clients; the default is 3 s.
    RaftClientConfigKeys.Rpc.setRequestTimeout(
        properties, TimeDuration.valueOf(10, TimeUnit.SECONDS));
    client =
        RaftClient.newBuilder()
            .setRaftGroup(RatisCluster.group(ports))
            .setProperties(properties)
            .build();
  }

  /** Runs the client's process; see {@link Cluster#serve}. */
  public static void main(String[] args) {
    System.setProperty("org.slf4j.simpleLogger.defaultLogLevel", "error");
    Cluster.serve(args, (directory, ports) -> new RatisClient(ports));
  }

  @Override
  public Optional<Proposer> leader(Operation operation) {
    if (operation == Operation.READS) {
      return Optional.of(
          (unused, onSuccess, onFailure) ->
              client
                  .async()
                  .sendReadOnlyUnordered(Message.EMPTY)
                  .whenComplete(RatisCluster.callback(onSuccess, onFailure)));
    }
    return Optional.of(
        (command, onSuccess, onFailure) ->
            client
                .async()
                .send(Message.valueOf(UnsafeByteOperations.unsafeWrap(command)))
                .whenComplete(RatisCluster.callback(onSuccess, onFailure)));
  }

  @Override
  public List<Long> applied() {
    return List.of();
  }
}
