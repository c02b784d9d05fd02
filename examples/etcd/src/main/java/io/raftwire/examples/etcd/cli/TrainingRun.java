// Copyright 2026 The Raftwire Authors
// SPDX-License-Identifier: Apache-2.0
package io.raftwire.examples.etcd.cli;

import io.raftwire.examples.etcd.client.EtcdClient;
import io.raftwire.examples.etcd.rpc.client.GrpcClient;
import io.raftwire.examples.etcd.testing.Ports;
import java.net.InetSocketAddress;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import reactor.util.retry.Retry;

/**
 * Loads the classes that a member needs for its start and its first requests, so that
 * bin/raftwire-etcd can archive them: runs two members on the loopback interface, with TLS between
 * them, and exits after a put and a read.
 */
final class TrainingRun {

  private static final Duration TIMEOUT = Duration.ofMinutes(2);

  private TrainingRun() {}

  /** Runs the members in the directory that the only argument names. */
  public static void main(String[] args) {
    new StopSignal().install();
    Logging.install();
    try {
      train(Path.of(args[0]));
    } catch (RuntimeException e) {
      System.err.println("raftwire-etcd: the training run failed: " + e);
      System.exit(1);
    }
    System.exit(0);
  }

  private static void train(Path directory) {
    SelfSigned tls = SelfSigned.in(directory, List.of("127.0.0.1"), 1);
    List<Integer> clients = List.of(Ports.free(), Ports.free());
    List<String> peers =
        List.of("https://127.0.0.1:" + Ports.free(), "https://127.0.0.1:" + Ports.free());
    for (int i = 0; i < peers.size(); i++) {
      List<String> flags =
          List.of(
              "--name=m" + i,
              "--data-dir=" + directory.resolve("m" + i),
              "--listen-client-urls=http://127.0.0.1:" + clients.get(i),
              "--listen-peer-urls=" + peers.get(i),
              "--initial-cluster=m0=%s,m1=%s".formatted(peers.get(0), peers.get(1)),
              "--peer-cert-file=" + tls.certificate(),
              "--peer-key-file=" + tls.key(),
              "--peer-trusted-ca-file=" + tls.certificate());
      new Thread(() -> Main.run(Map.of(), new StopSignal(), flags)).start();
    }
    for (int port : clients) {
      EtcdClient etcd = new EtcdClient(new GrpcClient(new InetSocketAddress(port)));
      etcd.put("key", "value")
          .then(etcd.get("key"))
          .retryWhen(Retry.fixedDelay(Long.MAX_VALUE, Duration.ofMillis(200)))
          .block(TIMEOUT);
    }
  }
}
