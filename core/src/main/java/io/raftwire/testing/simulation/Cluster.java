// Copyright 2026 The Raftwire Authors
// SPDX-License-Identifier: Apache-2.0
package io.raftwire.testing.simulation;

import io.raftwire.MemberId;
import io.raftwire.PeerUrls;
import io.raftwire.raft.node.Members;
import io.raftwire.raftpb.Message;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.function.BooleanSupplier;
import java.util.function.Consumer;
import java.util.function.Supplier;
import java.util.stream.Collectors;

/** The hosts of a run, and what they share. */
final class Cluster {

  /** The time in which healthy members must serve, in election timeouts. */
  private static final int BOUND = 100;

  final EventLoop loop;
  final Application<?, ?, ?> application;
  final Settings settings;
  final History history;
  final Consensus consensus;
  final Network network;
  final RealFiles realFiles = new RealFiles();
  final Map<MemberId, PeerUrls> initialMembers = new TreeMap<>();
  final List<Host> hosts = new ArrayList<>();

  /** The nodes whose process is alive, including those that have terminated. */
  final List<Incarnation> incarnations = new ArrayList<>();

  /** Called when a node starts, before its first task. */
  Consumer<Incarnation> onStart = incarnation -> {};

  /** Called when a node records an event. */
  Consumer<Incarnation> onEvent = incarnation -> {};

  /** Called when a node sends a message. */
  Consumer<Message> onSend = message -> {};

  Cluster(EventLoop loop, Application<?, ?, ?> application) {
    this.loop = loop;
    this.application = application;
    this.settings = new Settings(loop, !application.realFiles());
    this.history = new History(loop, settings.retainedRequestIds);
    this.consensus = new Consensus(loop, settings);
    this.network = new Network(loop, settings, this::sent);
    for (int i = 1; i <= settings.size; i++) {
      Host host = newHost();
      initialMembers.put(host.id, host.urls);
    }
    consensus.requested(List.of(), initialMembers.keySet(), 1);
  }

  private void sent(Message message) {
    consensus.sent(message);
    onSend.accept(message);
  }

  /** Adds a host that is down. Only the second may have priority 0. */
  Host newHost() {
    int id = hosts.size() + 1;
    int priority = settings.priorities ? (int) loop.between(id == 2 ? 0 : 1, id == 2 ? 1 : 3) : 1;
    Host host = new Host(this, MemberId.of(id), priority);
    hosts.add(host);
    return host;
  }

  Host host(MemberId id) {
    return hosts.get((int) id.value() - 1);
  }

  /** Returns the nodes that are starting, running or stopping. */
  List<Incarnation> up() {
    List<Incarnation> up = new ArrayList<>();
    for (Host host : hosts) {
      if (host.current != null) {
        up.add(host.current);
      }
    }
    return up;
  }

  /** Returns the nodes that consider themselves the leader. */
  List<Incarnation> leaders() {
    return up().stream().filter(each -> each.node.status().isLeader()).toList();
  }

  /** Returns the latest configuration's voters, or the initial members until they are applied. */
  List<MemberId> voters() {
    return voters(consensus.latest());
  }

  List<MemberId> voters(Members members) {
    return members.all().size() + members.removed().size() < initialMembers.size()
        ? List.copyOf(initialMembers.keySet())
        : members.voters();
  }

  /** Returns a line for each host, each after a line break. */
  String describe() {
    return hosts.stream().map(host -> "\n  " + host.describe()).collect(Collectors.joining());
  }

  /** Returns a number of election timeouts. */
  long timeouts(long count) {
    return count * settings.electionTimeout;
  }

  void forEachLink(List<Host> hosts, Consumer<Network.Link> action) {
    for (Host from : hosts) {
      hosts.forEach(to -> action.accept(network.link(from.id, to.id)));
    }
  }

  /** Runs until a step, which is repeated every election timeout, returns true. */
  void await(Supplier<String> violation, BooleanSupplier step) {
    for (int i = 0; !loop.failed() && !step.getAsBoolean(); i++) {
      if (i == BOUND) {
        loop.violation(
            violation.get() + " (waited for " + BOUND + " election timeouts)" + describe());
      }
      loop.run(timeouts(1));
    }
  }
}
