// Copyright 2026 The Raftwire Authors
// SPDX-License-Identifier: Apache-2.0
package io.raftwire.examples.bench.node;

import java.io.IOException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.UUID;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Executor;
import java.util.concurrent.Executors;
import java.util.concurrent.TimeUnit;
import java.util.function.BiConsumer;
import java.util.function.Consumer;
import org.apache.ratis.conf.RaftProperties;
import org.apache.ratis.grpc.GrpcConfigKeys;
import org.apache.ratis.protocol.ClientId;
import org.apache.ratis.protocol.Message;
import org.apache.ratis.protocol.RaftClientAsynchronousProtocol;
import org.apache.ratis.protocol.RaftClientReply;
import org.apache.ratis.protocol.RaftClientRequest;
import org.apache.ratis.protocol.RaftGroup;
import org.apache.ratis.protocol.RaftGroupId;
import org.apache.ratis.protocol.RaftPeer;
import org.apache.ratis.server.RaftServer;
import org.apache.ratis.server.RaftServerConfigKeys;
import org.apache.ratis.server.storage.RaftStorage;
import org.apache.ratis.statemachine.TransactionContext;
import org.apache.ratis.statemachine.impl.BaseStateMachine;
import org.apache.ratis.thirdparty.com.google.protobuf.UnsafeByteOperations;
import org.apache.ratis.util.TimeDuration;

/**
 * Ratis over gRPC. Local proposals go directly to the leader's server, without a client connection.
 */
final class RatisCluster implements Cluster {

  private final Submitter submitter = new Submitter();
  private final List<RaftServer.Division> members = new ArrayList<>();

  private RatisCluster(Path directory, List<Integer> ports) throws IOException {
    RaftGroup group = group(ports);
    for (int port : ports) {
      RaftServer server =
          RaftServer.newBuilder()
              .setServerId(peer(port).getId())
              .setGroup(group)
              .setProperties(properties(directory.resolve("member-" + port), port))
              .setStateMachine(new Counter())
              .setOption(RaftStorage.StartupOption.FORMAT)
              .build();
      server.start();
      members.add(server.getDivision(group.getGroupId()));
    }
  }

  /** Runs the contender's process; see {@link Cluster#serve}. */
  public static void main(String[] args) {
    System.setProperty("org.slf4j.simpleLogger.defaultLogLevel", "error");
    Cluster.serve(args, RatisCluster::new);
  }

  static RaftGroup group(List<Integer> ports) {
    return RaftGroup.valueOf(
        RaftGroupId.valueOf(new UUID(1, 0)), ports.stream().map(RatisCluster::peer).toList());
  }

  static RaftPeer peer(int port) {
    return RaftPeer.newBuilder().setId("member-" + port).setAddress("127.0.0.1:" + port).build();
  }

  static RaftProperties properties(Path directory, int port) {
    RaftProperties properties = new RaftProperties();
    RaftServerConfigKeys.setStorageDir(properties, List.of(directory.toFile()));
    GrpcConfigKeys.Server.setHost(properties, "127.0.0.1");
    GrpcConfigKeys.Server.setPort(properties, port);
    // The same election timeout as the other contenders; the default is 150 to 300 ms.
    RaftServerConfigKeys.Rpc.setTimeoutMin(properties, TimeDuration.valueOf(1, TimeUnit.SECONDS));
    RaftServerConfigKeys.Rpc.setTimeoutMax(properties, TimeDuration.valueOf(2, TimeUnit.SECONDS));
    // Both are the defaults: an entry is acknowledged after fsync.
    RaftServerConfigKeys.Log.setUnsafeFlushEnabled(properties, false);
    RaftServerConfigKeys.Log.setAsyncFlushEnabled(properties, false);
    // Apache Ozone's settings for performance: HDDS-9784 and HDDS-13281.
    RaftServerConfigKeys.Log.Appender.setWaitTimeMin(properties, TimeDuration.ZERO);
    RaftServerConfigKeys.Log.setLogMetadataEnabled(properties, false);
    // The default reads at the leader without confirming its leadership.
    RaftServerConfigKeys.Read.setOption(properties, RaftServerConfigKeys.Read.Option.LINEARIZABLE);
    return properties;
  }

  @Override
  public Optional<Proposer> leader(Operation operation) {
    return members.stream()
        .filter(member -> member.getInfo().isLeaderReady())
        .findFirst()
        .map(leader -> submitter.proposer(leader, operation));
  }

  @Override
  public List<Long> applied() {
    return members.stream().map(member -> ((Counter) member.getStateMachine()).count).toList();
  }

  static BiConsumer<RaftClientReply, Throwable> callback(
      Runnable onSuccess, Consumer<Throwable> onFailure) {
    return (reply, failure) -> {
      if (failure != null) {
        onFailure.accept(failure);
      } else if (reply.isSuccess()) {
        onSuccess.run();
      } else {
        onFailure.accept(new IOException(reply.toString()));
      }
    };
  }

  /** A submission takes the log's lock, so it must not run on the thread that applies commands. */
  static final class Submitter {

    private final ClientId clientId = ClientId.randomId();
    private final Executor thread = Executors.newSingleThreadExecutor();
    private long callId;

    Proposer proposer(RaftServer.Division leader, Operation operation) {
      return (command, onSuccess, onFailure) ->
          thread.execute(() -> submit(leader, operation, command, onSuccess, onFailure));
    }

    private void submit(
        RaftServer.Division leader,
        Operation operation,
        byte[] command,
        Runnable onSuccess,
        Consumer<Throwable> onFailure) {
      boolean read = operation == Operation.READS;
      RaftClientRequest request =
          RaftClientRequest.newBuilder()
              .setClientId(clientId)
              .setServerId(leader.getId())
              .setGroupId(leader.getMemberId().getGroupId())
              .setCallId(++callId)
              .setMessage(
                  read ? Message.EMPTY : Message.valueOf(UnsafeByteOperations.unsafeWrap(command)))
              .setType(
                  read ? RaftClientRequest.readRequestType() : RaftClientRequest.writeRequestType())
              .build();
      try {
        // RaftServer's method of this name makes the same call on another thread, and waits for it.
        ((RaftClientAsynchronousProtocol) leader)
            .submitClientRequestAsync(request)
            .whenComplete(callback(onSuccess, onFailure));
      } catch (IOException e) {
        onFailure.accept(e);
      }
    }
  }

  static final class Counter extends BaseStateMachine {

    private volatile long count; // one thread writes it

    @Override
    public CompletableFuture<Message> query(Message unused) {
      return CompletableFuture.completedFuture(Message.valueOf(Long.toString(count)));
    }

    @Override
    public CompletableFuture<Message> applyTransaction(TransactionContext transaction) {
      count++;
      updateLastAppliedTermIndex(
          transaction.getLogEntry().getTerm(), transaction.getLogEntry().getIndex());
      return CompletableFuture.completedFuture(Message.EMPTY);
    }
  }
}
