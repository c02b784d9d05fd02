// Copyright 2026 The Raftwire Authors
// SPDX-License-Identifier: Apache-2.0
package io.raftwire.examples.bench.node;

import java.io.IOException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.UUID;
import java.util.concurrent.TimeUnit;
import org.apache.ratis.conf.RaftProperties;
import org.apache.ratis.protocol.ClientId;
import org.apache.ratis.protocol.GroupManagementRequest;
import org.apache.ratis.protocol.RaftClientReply;
import org.apache.ratis.protocol.RaftGroup;
import org.apache.ratis.protocol.RaftGroupId;
import org.apache.ratis.protocol.RaftPeer;
import org.apache.ratis.server.RaftServer;
import org.apache.ratis.server.RaftServerConfigKeys;
import org.apache.ratis.util.TimeDuration;

/** Ratis's groups as divisions of one server, with the settings of {@link RatisCluster}. */
final class RatisHost extends GroupHost {

  private final RatisCluster.Submitter submitter = new RatisCluster.Submitter();
  private final List<RaftServer.Division> members = new ArrayList<>();

  private RatisHost(Path directory, int groups, int port, List<Integer> ports) throws IOException {
    super(groups);
    List<RaftPeer> peers = ports.stream().map(RatisCluster::peer).toList();
    RaftProperties properties = RatisCluster.properties(directory, port);
    // As for SOFAJRaft, and as in Apache Ozone: fewer heartbeats, and no elections under load.
    RaftServerConfigKeys.Rpc.setTimeoutMin(properties, TimeDuration.valueOf(5, TimeUnit.SECONDS));
    RaftServerConfigKeys.Rpc.setTimeoutMax(properties, TimeDuration.valueOf(10, TimeUnit.SECONDS));
    RaftServer server =
        RaftServer.newBuilder()
            .setServerId(RatisCluster.peer(port).getId())
            .setProperties(properties)
            .setStateMachineRegistry(group -> new RatisCluster.Counter())
            .build();
    server.start();
    ClientId admin = ClientId.randomId();
    for (int group = 0; group < groups; group++) {
      RaftGroupId id = RaftGroupId.valueOf(new UUID(1, group));
      RaftClientReply reply =
          server.groupManagement(
              GroupManagementRequest.newAdd(
                  admin, server.getId(), group, RaftGroup.valueOf(id, peers)));
      if (!reply.isSuccess()) {
        throw new IOException(reply.toString());
      }
      members.add(server.getDivision(id));
    }
  }

  /** Runs the host's process; see {@link GroupHost#serve}. */
  public static void main(String[] args) {
    // Members report each attempt to reach a group that another host has not started yet.
    System.setProperty("org.slf4j.simpleLogger.defaultLogLevel", "off");
    serve(args, RatisHost::new);
  }

  @Override
  boolean leads(int group) {
    return members.get(group).getInfo().isLeaderReady();
  }

  @Override
  Cluster.Proposer proposer(int group) {
    return submitter.proposer(members.get(group), Cluster.Operation.COMMANDS);
  }
}
