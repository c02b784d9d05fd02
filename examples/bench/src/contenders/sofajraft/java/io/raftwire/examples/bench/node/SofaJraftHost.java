// Copyright 2026 The Raftwire Authors
// SPDX-License-Identifier: Apache-2.0
package io.raftwire.examples.bench.node;

import com.alipay.sofa.jraft.Node;
import com.alipay.sofa.jraft.NodeManager;
import com.alipay.sofa.jraft.RaftGroupService;
import com.alipay.sofa.jraft.entity.PeerId;
import com.alipay.sofa.jraft.option.NodeOptions;
import com.alipay.sofa.jraft.rpc.RaftRpcServerFactory;
import com.alipay.sofa.jraft.rpc.RpcServer;
import com.alipay.sofa.jraft.storage.impl.RocksDBLogStorage;
import com.alipay.sofa.jraft.util.StorageOptionsFactory;
import java.io.IOException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import org.rocksdb.RocksDB;

/** SOFAJRaft's groups on one RPC server and with shared timers, as in its own RheaKV. */
final class SofaJraftHost extends GroupHost {

  private final List<Node> nodes = new ArrayList<>();

  private SofaJraftHost(Path directory, int groups, int port, List<Integer> ports)
      throws IOException {
    super(groups);
    RocksDB.loadLibrary();
    // Each group has a RocksDB. With the default of 64 MiB, each allocates 140 MB of disk up front.
    StorageOptionsFactory.registerRocksDBColumnFamilyOptions(
        RocksDBLogStorage.class,
        StorageOptionsFactory.getDefaultRocksDBColumnFamilyOptions().setWriteBufferSize(8 << 20));
    PeerId self = SofaJraftCluster.peer(port);
    NodeManager.getInstance().addAddress(self.getEndpoint());
    RpcServer server = RaftRpcServerFactory.createAndStartRaftRpcServer(self.getEndpoint());
    for (int group = 0; group < groups; group++) {
      NodeOptions options = SofaJraftCluster.options(directory.resolve("group-" + group), ports);
      // With 1 s, the heartbeats of 100 groups saturate two cores.
      options.setElectionTimeoutMs(5000);
      // With pipelining, some groups stop replicating for good under this load.
      options.getRaftOptions().setReplicatorPipeline(false);
      options.setSharedTimerPool(true);
      options.setSharedElectionTimer(true);
      options.setSharedVoteTimer(true);
      options.setSharedStepDownTimer(true);
      options.setSharedSnapshotTimer(true);
      nodes.add(new RaftGroupService("group-" + group, self, options, server, true).start(false));
    }
  }

  /** Runs the host's process; see {@link GroupHost#serve}. */
  public static void main(String[] args) {
    // Members report each attempt to reach a group that another host has not started yet.
    System.setProperty("org.slf4j.simpleLogger.defaultLogLevel", "off");
    System.setProperty("logging.path", args[0]); // Bolt's default is the home directory
    serve(args, SofaJraftHost::new);
  }

  @Override
  boolean leads(int group) {
    return nodes.get(group).isLeader(false);
  }

  @Override
  Cluster.Proposer proposer(int group) {
    return SofaJraftCluster.proposer(nodes.get(group));
  }
}
