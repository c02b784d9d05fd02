// Copyright 2026 The Raftwire Authors
// SPDX-License-Identifier: Apache-2.0
package io.raftwire.simulation.internal.scenario;

import io.raftwire.MemberId;
import io.raftwire.PeerUrls;
import io.raftwire.raft.client.RequestException;
import io.raftwire.raft.node.Members;
import io.raftwire.raft.node.Membership;
import io.raftwire.simulation.internal.check.ConsensusChecker;
import io.raftwire.simulation.internal.kernel.SimulatedProcess;
import io.raftwire.simulation.internal.kernel.SimulationLoop;
import io.raftwire.simulation.internal.kernel.Statistic;
import io.raftwire.simulation.internal.model.Cluster;
import io.raftwire.simulation.internal.model.Group;
import io.raftwire.simulation.internal.model.Machine;
import io.raftwire.simulation.internal.model.NodeInstance;
import io.raftwire.simulation.internal.network.Network;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.function.BooleanSupplier;
import java.util.function.Predicate;
import org.jspecify.annotations.Nullable;
import reactor.core.publisher.Mono;

/** Changes the membership, at random and to replace a member that has lost its data. */
final class Operator {

  private static final int MAX_HOSTS = 11;
  private static final int MAX_MEMBERS = 7;

  private final Cluster cluster;
  private final Group group;
  private final SimulationLoop loop;
  private final ConsensusChecker consensus;

  /** The member that has lost data and is not removed yet; there is at most one. */
  private @Nullable Machine doomed;

  Operator(Group group) {
    this.group = group;
    this.cluster = group.cluster;
    this.loop = cluster.loop;
    this.consensus = group.consensus;
  }

  void start(BooleanSupplier active) {
    int operations = loop.pick(List.of(0, 0, 0, 1, 3, 3, 10));
    if (operations > 0) {
      loop.repeat(cluster.settings.duration / operations, active, this::operate);
    }
    loop.repeat(cluster.timeouts(1), () -> true, this::remedy);
  }

  private void operate() {
    List<NodeInstance> up = group.up();
    if (!up.isEmpty()) {
      do {
        operate(loop.pick(up));
      } while (loop.chance(0.3));
    }
  }

  void operate(NodeInstance via) {
    Membership membership = via.raft().membership();
    List<MemberId> members = new ArrayList<>(consensus.latest().all().keySet());
    MemberId id =
        members.isEmpty() || loop.chance(0.1) ? loop.pick(cluster.hosts).id : loop.pick(members);
    boolean mayGrow = cluster.hosts.size() < MAX_HOSTS - 1 && members.size() < MAX_MEMBERS;
    int kind = loop.random.nextInt(10);
    if (kind < 3 && mayGrow) {
      add(via, kind);
    } else if (kind == 3 && doomed == null) {
      replace(via, Set.of(id), List.of());
    } else if (kind == 4 && doomed == null && mayGrow) {
      Set<MemberId> remove = new TreeSet<>(List.of(id, loop.pick(group.voters())));
      replace(via, remove, List.of(newHost(false), newHost(false)));
    } else if (kind == 5) {
      // Possibly a member, or a former one, whose id must not be used again.
      replace(via, Set.of(), List.of(loop.pick(cluster.hosts)));
    } else if (kind == 6) {
      call(
          via, "promote " + id, membership.promote(id), now -> now.voters().contains(id), () -> {});
    } else if (kind == 7 && cluster.host(id).started) {
      PeerUrls urls = Network.urls(id, 3000 + loop.random.nextInt(1000));
      Predicate<Members> updated =
          now -> now.all().containsKey(id) && now.all().get(id).urls().equals(urls);
      call(via, "updateUrls " + id, membership.updateUrls(id, urls), updated, () -> {});
    } else {
      call(via, "transfer to " + id, membership.transferLeadership(id), now -> true, () -> {});
    }
  }

  private void add(NodeInstance via, int kind) {
    Machine host = newHost(kind == 1);
    if (kind == 0) {
      replace(via, Set.of(), List.of(host));
    } else if (kind == 1 && loop.chance(0.5)) {
      List<MemberId> added = List.of(host.id);
      consensus.requested(List.of(), added, 1);
      call(
          via,
          "addLearner " + host.id,
          via.raft().membership().addLearner(host.id, host.urls),
          now -> now.all().containsKey(host.id),
          () -> consensus.requested(List.of(), added, -1));
    }
  }

  /** Adds a host whose node joins soon, with or without having been added. */
  private Machine newHost(boolean learner) {
    Machine host = cluster.newHost();
    host.learner = learner;
    host.downUntil = loop.now() + loop.skewed(cluster.timeouts(8));
    loop.after(host.downUntil - loop.now(), host::supervise);
    return host;
  }

  void replace(NodeInstance via, Set<MemberId> remove, List<Machine> hosts) {
    Map<MemberId, PeerUrls> add = new TreeMap<>();
    hosts.forEach(host -> add.put(host.id, host.urls));
    consensus.requested(remove, add.keySet(), 1);
    call(
        via,
        "remove " + remove + " add " + add.keySet(),
        via.raft().membership().replace(remove, add),
        now ->
            now.voters().containsAll(add.keySet())
                && Collections.disjoint(now.all().keySet(), remove),
        () -> consensus.requested(remove, add.keySet(), -1));
  }

  private void call(
      NodeInstance via,
      String name,
      Mono<Void> operation,
      Predicate<Members> result,
      Runnable onDefiniteFailure) {
    SimulatedProcess process = via.process;
    loop.note(process + " " + name);
    via.outstanding++;
    operation
        .doFinally(signal -> via.outstanding--)
        .subscribe(
            null,
            error -> {
              if (!(error instanceof RequestException e)) {
                process.violation(name + " failed with an undocumented error", error);
              } else if (process.alive()) {
                loop.note(process + " " + name + " failed: " + Workload.describe(e));
                loop.print("  " + e.getMessage());
                if (e.reason() == RequestException.Reason.REJECTED) {
                  loop.count(Statistic.MEMBERSHIP_REJECTED);
                }
                if (!e.isIndeterminate()) {
                  onDefiniteFailure.run();
                }
              }
            },
            () -> {
              loop.note(process + " " + name + " succeeded");
              loop.count(Statistic.MEMBERSHIP_SUCCEEDED);
              if (!consensus.reached(result)) {
                process.violation(name + " succeeded without taking effect");
              }
            });
  }

  /**
   * Decides whether a member may lose data, and if so replaces it later. The others must be a
   * majority that can lead, in every configuration that is or may become active.
   */
  boolean doom(Machine host) {
    Members latest = consensus.latest();
    Set<MemberId> voters = new TreeSet<>(group.voters());
    // A learner may still be promoted, on the strength of what it has acknowledged before.
    voters.add(host.id);
    long able =
        voters.stream().filter(id -> !id.equals(host.id) && cluster.host(id).priority > 0).count();
    if (doomed != null
        || able <= voters.size() / 2
        || !latest.all().containsKey(host.id)
        || !cluster.hosts.stream().allMatch(other -> settled(other, latest))) {
      return false;
    }
    doomed = host;
    host.damaged = true;
    return true;
  }

  private boolean settled(Machine host, Members latest) {
    if (latest.removed().contains(host.id)) {
      return true;
    }
    NodeInstance current = group.node(host);
    return !consensus.mayBeRemoved(host.id)
        && (!latest.all().containsKey(host.id)
            || (current != null
                && current.running
                && current.raft().status().members().equals(latest)));
  }

  boolean remedied() {
    return doomed == null;
  }

  private void remedy() {
    Machine host = doomed;
    if (host == null) {
      return;
    }
    if (consensus.latest().removed().contains(host.id)) {
      loop.count(Statistic.MEMBER_REPLACED);
      doomed = null;
      newHost(false);
    } else if ((host.retired || !cluster.network.faulty) && !group.up().isEmpty()) {
      replace(loop.pick(group.up()), Set.of(host.id), List.of());
    }
  }
}
