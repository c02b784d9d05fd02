// Copyright 2026 The Raftwire Authors
// SPDX-License-Identifier: Apache-2.0
package io.raftwire.examples.bench.node;

import com.alipay.sofa.jraft.Closure;
import com.alipay.sofa.jraft.Iterator;
import com.alipay.sofa.jraft.Node;
import com.alipay.sofa.jraft.RaftGroupService;
import com.alipay.sofa.jraft.Status;
import com.alipay.sofa.jraft.closure.ReadIndexClosure;
import com.alipay.sofa.jraft.conf.Configuration;
import com.alipay.sofa.jraft.core.StateMachineAdapter;
import com.alipay.sofa.jraft.entity.PeerId;
import com.alipay.sofa.jraft.entity.Task;
import com.alipay.sofa.jraft.option.NodeOptions;
import com.alipay.sofa.jraft.option.ReadOnlyOption;
import com.alipay.sofa.jraft.rpc.RpcContext;
import com.alipay.sofa.jraft.rpc.RpcProcessor;
import com.alipay.sofa.jraft.util.BytesUtil;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.function.Consumer;
import java.util.function.LongConsumer;

/** SOFAJRaft with its defaults: Bolt, RocksDB, pipelined replication and fsync. */
final class SofaJraftCluster implements Cluster {

  static final String GROUP = "bench";

  private final List<Node> nodes = new ArrayList<>();

  private SofaJraftCluster(Path directory, List<Integer> ports) throws IOException {
    for (int port : ports) {
      NodeOptions options = options(directory.resolve("member-" + port), ports);
      RaftGroupService service = new RaftGroupService(GROUP, peer(port), options);
      Node node = service.start();
      service.getRpcServer().registerProcessor(new Commands(proposer(node)));
      service.getRpcServer().registerProcessor(new Reads(node));
      nodes.add(node);
    }
  }

  static PeerId peer(int port) {
    return new PeerId("127.0.0.1", port);
  }

  static Configuration configuration(List<Integer> ports) {
    return new Configuration(ports.stream().map(SofaJraftCluster::peer).toList());
  }

  static NodeOptions options(Path home, List<Integer> ports) throws IOException {
    Files.createDirectories(home);
    NodeOptions options = new NodeOptions();
    options.setInitialConf(configuration(ports));
    options.setFsm(new Counter());
    options.setLogUri(home.resolve("log").toString());
    options.setRaftMetaUri(home.resolve("meta").toString());
    options.setElectionTimeoutMs(1000);
    options.getRaftOptions().setSync(true);
    options.getRaftOptions().setReadOnlyOptions(ReadOnlyOption.ReadOnlySafe); // the default
    return options;
  }

  /** Runs the contender's process; see {@link Cluster#serve}. */
  public static void main(String[] args) {
    System.setProperty("org.slf4j.simpleLogger.defaultLogLevel", "error");
    System.setProperty("logging.path", args[0]); // Bolt's default is the home directory
    Cluster.serve(args, SofaJraftCluster::new);
  }

  @Override
  public Optional<Proposer> leader(Operation operation) {
    return nodes.stream()
        .filter(Node::isLeader)
        .findFirst()
        .map(node -> operation == Operation.READS ? reader(node) : proposer(node));
  }

  @Override
  public List<Long> applied() {
    return nodes.stream().map(SofaJraftCluster::count).toList();
  }

  private static long count(Node node) {
    return ((Counter) node.getOptions().getFsm()).count;
  }

  private static Proposer reader(Node node) {
    return (unused, onSuccess, onFailure) -> read(node, count -> onSuccess.run(), onFailure);
  }

  private static void read(Node node, LongConsumer onSuccess, Consumer<Throwable> onFailure) {
    node.readIndex(
        BytesUtil.EMPTY_BYTES,
        new ReadIndexClosure() {
          @Override
          public void run(Status status, long index, byte[] context) {
            if (status.isOk()) {
              onSuccess.accept(count(node));
            } else {
              onFailure.accept(new IOException(status.toString()));
            }
          }
        });
  }

  static Proposer proposer(Node node) {
    return (command, onSuccess, onFailure) -> {
      Closure done =
          status -> {
            if (status.isOk()) {
              onSuccess.run();
            } else {
              onFailure.accept(new IOException(status.toString()));
            }
          };
      node.apply(new Task(ByteBuffer.wrap(command), done));
    };
  }

  /** Serves {@link SofaJraftClient}. The response is true, or the text of the failure. */
  private record Commands(Proposer proposer) implements RpcProcessor<byte[]> {

    @Override
    public void handleRequest(RpcContext context, byte[] command) {
      proposer.propose(
          command,
          () -> context.sendResponse(true),
          failure -> context.sendResponse(failure.toString()));
    }

    @Override
    public String interest() {
      return byte[].class.getName();
    }
  }

  /** Serves the client's reads. The response is the count, or the text of the failure. */
  private record Reads(Node node) implements RpcProcessor<Long> {

    @Override
    public void handleRequest(RpcContext context, Long unused) {
      read(node, context::sendResponse, failure -> context.sendResponse(failure.toString()));
    }

    @Override
    public String interest() {
      return Long.class.getName();
    }
  }

  private static final class Counter extends StateMachineAdapter {

    private volatile long count; // one thread writes it

    @Override
    public void onApply(Iterator entries) {
      for (; entries.hasNext(); entries.next()) {
        count++;
        if (entries.done() != null) {
          entries.done().run(Status.OK());
        }
      }
    }
  }
}
