// Copyright 2026 The Raftwire Authors
// SPDX-License-Identifier: Apache-2.0
package io.raftwire.integration.formats;

import com.google.protobuf.ByteString;
import com.google.protobuf.InvalidProtocolBufferException;
import io.raftwire.RaftwireException;
import io.raftwire.TransportFactory;
import io.raftwire.integration.testkit.Sum;
import io.raftwire.raft.client.Codec;
import io.raftwire.raft.node.internal.proto.ControlRequest;
import io.raftwire.raft.node.internal.proto.ControlResponse;
import io.raftwire.testing.MemoryNetwork;
import io.raftwire.testing.TestCluster;
import java.time.Duration;
import reactor.core.publisher.Mono;

/**
 * A Jazzer target: a running single node responds to a control request or refuses it, and accepts a
 * write afterwards. The cluster id and the tickets, which a fuzzer cannot guess, are filled in.
 */
public final class ControlFuzzer {

  private static final Duration STALL = Duration.ofSeconds(25);
  private static final int MAX_MEMBERS = 8;

  private static TestCluster<Long, Long, Sum> cluster;
  private static volatile TransportFactory.Context context;

  private ControlFuzzer() {}

  public static void fuzzerTestOneInput(byte[] input) throws InvalidProtocolBufferException {
    if (cluster == null) {
      start();
    }
    // A cluster id in the input replaces this one, because the last value of a field wins.
    ByteString bytes =
        ControlRequest.newBuilder()
            .setClusterId(context.clusterId().value())
            .build()
            .toByteString()
            .concat(ByteString.copyFrom(input));
    ControlResponse response = send(bytes);
    for (int step = 0; step < 3 && response.hasTicket(); step++) {
      ControlRequest.Builder next = ControlRequest.parseFrom(bytes).toBuilder();
      next.getOperationBuilder().setTicket(response.getTicket());
      response = send(next.build().toByteString());
    }
    try {
      cluster.node(1).propose(1L).block(STALL);
    } catch (RuntimeException e) {
      fuzzerTearDown();
      throw new AssertionError("the node accepts no write", e);
    }
    if (cluster.node(1).status().members().all().size() > MAX_MEMBERS) {
      fuzzerTearDown();
    }
  }

  public static void fuzzerTearDown() {
    if (cluster != null) {
      cluster.close();
      cluster = null;
    }
  }

  private static void start() {
    cluster =
        new TestCluster<>(Sum::new, Codec.LONG, Codec.LONG)
            .configure(
                (id, builder) ->
                    builder.transport(
                        created -> {
                          context = created;
                          return new MemoryNetwork().create(created);
                        }))
            .start(1);
  }

  private static ControlResponse send(ByteString request) throws InvalidProtocolBufferException {
    return ControlResponse.parseFrom(
        Mono.defer(() -> context.controlHandler().apply(request).last())
            .onErrorReturn(ControlFuzzer::isRefusal, ByteString.EMPTY)
            .block(STALL));
  }

  private static boolean isRefusal(Throwable error) {
    return error instanceof InvalidProtocolBufferException
        || error instanceof IllegalArgumentException
        || error instanceof RaftwireException;
  }
}
