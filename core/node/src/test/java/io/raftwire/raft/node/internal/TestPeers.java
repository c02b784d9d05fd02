// Copyright 2026 The Raftwire Authors
// SPDX-License-Identifier: Apache-2.0
package io.raftwire.raft.node.internal;

import io.raftwire.MemberId;
import io.raftwire.raft.node.Member;
import io.raftwire.raft.node.Members;
import io.raftwire.raft.node.internal.peers.HostTransport;
import io.raftwire.raft.node.internal.peers.KnownUrls;
import io.raftwire.raft.node.internal.peers.Peers;
import io.raftwire.raft.node.internal.proto.MemberReport;
import io.raftwire.raft.node.internal.proto.Notice;
import io.raftwire.raft.node.internal.runtime.HostConfig;
import io.raftwire.raft.node.internal.runtime.HostMonitor;
import io.raftwire.raft.node.internal.runtime.RaftWorker;
import io.raftwire.raft.node.internal.runtime.RunningClock;
import io.raftwire.raft.node.internal.runtime.RunningGroups;
import io.raftwire.raftpb.Message;
import java.lang.reflect.Proxy;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;

/**
 * The voters 2 and 3 beside a {@link TestReplica}. Their hosts are live until a test stalls them.
 */
public final class TestPeers {

  /** What the replica has sent through {@link #peers}. */
  public final List<Message> sent = new ArrayList<>();

  public final HostMonitor monitor;
  public final Peers peers;
  private long epoch;

  public TestPeers(TestReplica replica) {
    HostTransport transport =
        (HostTransport)
            Proxy.newProxyInstance(
                getClass().getClassLoader(),
                new Class<?>[] {HostTransport.class},
                (proxy, method, arguments) -> {
                  if (method.getName().equals("send")) {
                    sent.add((Message) arguments[1]);
                  }
                  return method.getReturnType() == long.class ? 0L : null;
                });
    HostConfig config = replica.node.settings();
    RaftWorker worker = new RaftWorker(config, new RunningClock(config), 0);
    monitor = new HostMonitor(config, List.of(worker), new RunningGroups(), null);
    monitor.start(transport);
    Map<MemberId, Member> voters = new TreeMap<>();
    for (long id = 1; id <= 3; id++) {
      voters.put(MemberId.of(id), Member.of(MemberId.of(id), TestReplica.urls(id), true));
    }
    peers = new Peers(replica.node, transport, null, KnownUrls.NONE);
    peers.update(new Members(voters, Set.of()), 1);
    restart(2);
    restart(3);
  }

  /** Makes a host live, with a new generation. */
  public void restart(long host) {
    report(host, MemberReport.newBuilder().setEpoch(++epoch));
  }

  /** Makes a host stop vouching for its member, as a silent one also does. */
  public void stall(long host) {
    report(host, MemberReport.newBuilder().setStalled(true));
  }

  private void report(long host, MemberReport.Builder report) {
    monitor.add(MemberId.of(host));
    monitor.receive(MemberId.of(host), Notice.newBuilder().setReport(report).build());
  }
}
