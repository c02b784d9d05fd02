// Copyright 2026 The Raftwire Authors
// SPDX-License-Identifier: Apache-2.0

import io.raftwire.http.client.RaftHttpClientPort;
import io.raftwire.http.multiplex.HttpMultiplexTransport;
import io.raftwire.raft.client.Codec;
import io.raftwire.raft.host.RaftHost;
import io.raftwire.raft.node.StateMachine;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;

/** The service on which the runbooks for hosts are practiced. Each group keeps a sum. */
public final class Sums implements StateMachine<String, String> {

  private long sum;

  /** Adds a decimal number, and returns the sum. Any other text adds nothing. */
  @Override
  public String apply(String number, Context context) {
    sum += number.matches("-?\\d{1,9}") ? Long.parseLong(number) : 0;
    return Long.toString(sum);
  }

  @Override
  public SnapshotWriter snapshot() {
    String captured = Long.toString(sum);
    return file -> Files.writeString(file, captured);
  }

  @Override
  public void restore(Path file) throws IOException {
    sum = Long.parseLong(Files.readString(file));
  }

  /** Takes the directory, the peer URL, the client URL, the zone and the initial members. */
  public static void main(String[] args) {
    var host =
        RaftHost.builder(group -> new Sums(), Codec.STRING, Codec.STRING)
            .directory(Path.of(args[0]))
            .url(args[1])
            .clientPort(RaftHttpClientPort.at(args[2]))
            .zone(args[3])
            .initialMembers(args[4])
            .clusterName("practice")
            .transport(HttpMultiplexTransport::create)
            .build();
    Runtime.getRuntime().addShutdownHook(new Thread(() -> host.stop().block()));
    host.start().block();
    host.onTermination().block();
  }
}
