// Copyright 2026 The Raftwire Authors
// SPDX-License-Identifier: Apache-2.0
package io.raftwire.examples.bench.node;

import com.alipay.sofa.jraft.RouteTable;
import com.alipay.sofa.jraft.error.RemotingException;
import com.alipay.sofa.jraft.option.CliOptions;
import com.alipay.sofa.jraft.rpc.InvokeCallback;
import com.alipay.sofa.jraft.rpc.impl.cli.CliClientServiceImpl;
import com.alipay.sofa.jraft.util.Endpoint;
import java.io.IOException;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.TimeoutException;

/** SOFAJRaft's RPC client, which sends to the leader as in that library's counter example. */
final class SofaJraftClient implements Cluster {

  private static final int TIMEOUT_MILLIS = 10_000;

  private final CliClientServiceImpl client = new CliClientServiceImpl();
  private final RouteTable routes = RouteTable.getInstance();

  private SofaJraftClient(List<Integer> ports) {
    routes.updateConfiguration(SofaJraftCluster.GROUP, SofaJraftCluster.configuration(ports));
    client.init(new CliOptions());
  }

  /** Runs the client's process; see {@link Cluster#serve}. */
  public static void main(String[] args) {
    System.setProperty("org.slf4j.simpleLogger.defaultLogLevel", "error");
    System.setProperty("logging.path", args[0]); // Bolt's default is the home directory
    Cluster.serve(args, (directory, ports) -> new SofaJraftClient(ports));
  }

  @Override
  public Optional<Proposer> leader(Operation operation) {
    try {
      return routes.refreshLeader(client, SofaJraftCluster.GROUP, TIMEOUT_MILLIS).isOk()
          ? Optional.of(
              proposer(routes.selectLeader(SofaJraftCluster.GROUP).getEndpoint(), operation))
          : Optional.empty();
    } catch (InterruptedException | TimeoutException e) {
      throw new IllegalStateException(e);
    }
  }

  private Proposer proposer(Endpoint leader, Operation operation) {
    return (command, onSuccess, onFailure) -> {
      InvokeCallback done =
          (response, failure) -> {
            if (Boolean.TRUE.equals(response) || response instanceof Long) {
              onSuccess.run();
            } else {
              onFailure.accept(failure != null ? failure : new IOException("" + response));
            }
          };
      Object request = operation == Operation.READS ? Long.valueOf(0) : command;
      try {
        client.getRpcClient().invokeAsync(leader, request, done, TIMEOUT_MILLIS);
      } catch (InterruptedException | RemotingException e) {
        onFailure.accept(e);
      }
    };
  }

  @Override
  public List<Long> applied() {
    return List.of();
  }
}
