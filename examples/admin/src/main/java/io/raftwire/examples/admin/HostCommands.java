// Copyright 2026 The Raftwire Authors
// SPDX-License-Identifier: Apache-2.0
package io.raftwire.examples.admin;

import io.raftwire.ClusterId;
import io.raftwire.MemberId;
import io.raftwire.PeerUrl;
import io.raftwire.PeerUrls;
import io.raftwire.raft.admin.RaftAdmin;
import io.raftwire.raft.catalog.Move;
import java.io.IOException;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import java.util.stream.Collectors;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;
import reactor.core.publisher.Mono;

/** The commands that change all groups of a host. */
@Command(
    name = "host",
    description =
        "Remove, replace or admit a host, or give up a lost majority. HOST is a hexadecimal id or a host's URL.")
final class HostCommands {

  private final Terminal terminal;

  HostCommands(Terminal terminal) {
    this.terminal = terminal;
  }

  @Command(
      description = {
        "Move a host's replicas to the other hosts, and remove it.",
        "%nThe command shows the replicas that are left, and their obstacles. After Ctrl-C, the replicas still leave: repeat the command, or run \"host cancel-removal\". If the catalog needs the vote of this host, first remove the hosts that are down.",
        "%nThe command is refused if groups would have fewer replicas, unless you add --allow-fewer-replicas."
      })
  void remove(
      @Mixin Connection to,
      @Parameters(paramLabel = "HOST") String host,
      @Option(
              names = "--allow-fewer-replicas",
              description =
                  "Delete the replicas that no other host can take. Their groups get them back when a host joins.")
          boolean allowFewerReplicas)
      throws IOException {
    RaftAdmin admin = to.host();
    MemberId former = findFormer(admin, host);
    String successors =
        "the other hosts" + (allowFewerReplicas ? ", deletes those that none can take" : "");
    remove(admin, former, successors, admin.removeHost(former, allowFewerReplicas));
  }

  @Command(
      description = {
        "Move a host's replicas to one running host, and remove it.",
        "%nThe command shows the replicas that are left, and their obstacles. After Ctrl-C, the replicas still leave: repeat the command, or run \"host cancel-removal\". If the catalog needs the vote of this host, first remove the hosts that are down."
      })
  void replace(
      @Mixin Connection to,
      @Parameters(paramLabel = "HOST") String host,
      @Parameters(paramLabel = "NEW_HOST") String newHost)
      throws IOException {
    RaftAdmin admin = to.host();
    MemberId former = findFormer(admin, host);
    MemberId successor = find(admin, newHost);
    remove(admin, former, "host " + successor, admin.replaceHost(former, successor));
  }

  @Command(
      description = {
        "Let a removed host join again at its next start.",
        "%nFor a host that is not removed, the command fails and lists the removed hosts."
      })
  void admit(@Mixin Connection to, @Parameters(paramLabel = "HOST") String host)
      throws IOException {
    RaftAdmin admin = to.host();
    terminal.await(
        "admitting",
        host.contains(":")
            ? admin.admitHost(PeerUrls.parse(host))
            : admin.admitHost(MemberId.parse(host)));
    terminal.done("Host " + host + " may join.", Terminal.object().put("host", host));
  }

  @Command(
      description = {
        "Make the surviving hosts a new cluster, after the majority is lost for good. Start them first.",
        "%nThis can lose commands; follow core/docs/runbooks-hosts.md#lost-majority.",
        "%nNothing changes if a survivor does not respond, if the survivors are a running majority of the catalog, or if one is in contact with a host that you have not named. A known host whose log hangs counts as lost.",
        "%nIf you lose another survivor during the force, run \"status\" on each remaining one, and compare their cluster ids. If all show the same id, force again with that id. Otherwise stop the hosts that show the new id, and force the others with the old id. Keep the directories of the hosts that you stopped, because they may have the most advanced replicas."
      })
  void force(
      @Mixin Connection to,
      @Option(
              names = "--cluster",
              required = true,
              paramLabel = "ID",
              description = "The cluster that this ends, as \"status\" shows it.")
          ClusterId ended,
      @Parameters(
              paramLabel = "SURVIVOR",
              arity = "1..*",
              description = "The peer URL of each host that stays.")
          List<PeerUrl> survivors)
      throws IOException {
    RaftAdmin admin = to.host();
    terminal.confirm(
        "This keeps the hosts at %s, and removes all others for good. Changes to the catalog that only the removed hosts have are lost."
                .formatted(survivors)
            + " A removed host must never start with its directory again, or it may serve in a second cluster.");
    terminal.await("forcing the catalog", admin.forceHosts(ended, survivors));
    ClusterId next = to.host().cluster();
    terminal.done(
        "The survivors are now cluster %s. Run \"group force-all\" next.".formatted(next),
        Terminal.object().put("cluster", next.toString()));
  }

  @Command(
      name = "cancel-removal",
      description = "Keep a host whose removal is unfinished. It gets replicas again.")
  void cancelRemoval(@Mixin Connection to, @Parameters(paramLabel = "HOST") String host)
      throws IOException {
    RaftAdmin admin = to.host();
    MemberId id = find(admin, host);
    terminal.await("cancelling the removal", admin.cancelRemoval(id));
    terminal.done("Host " + id + " stays.", Terminal.object().put("host", id.toString()));
  }

  private void remove(RaftAdmin admin, MemberId former, String successors, Mono<Void> work)
      throws IOException {
    terminal.confirm(
        "This moves the replicas of host %s to %s, and removes it. It stays out until \"host admit\"."
            .formatted(former, successors));
    terminal.await(progress(admin, former), work);
    terminal.done("Removed host " + former + ".", Terminal.object().put("host", former.toString()));
  }

  /** Describes what keeps a host from being removed. */
  private static Mono<String> progress(RaftAdmin admin, MemberId former) {
    Mono<String> obstacles =
        admin
            .moves()
            .filter(move -> move.from().equals(Optional.of(former)) && move.obstacle().isPresent())
            .collectMultimap(move -> move.obstacle().orElseThrow(), Move::group, TreeMap::new)
            .flatMapIterable(Map::entrySet)
            .map(
                one ->
                    "; groups "
                        + Terminal.shorten(List.copyOf(one.getValue()))
                        + ": "
                        + one.getKey())
            .collect(Collectors.joining());
    return admin
        .replicaCounts()
        .map(counts -> "replicas left on host " + former + ": " + counts.getOrDefault(former, 0))
        .zipWith(obstacles, String::concat)
        // The removal goes on, for example through another host if this one is being removed.
        .onErrorResume(e -> Mono.just("the progress is unknown: " + e.getMessage()));
  }

  /** Also finds a removed host, so that a removal whose response was lost can be repeated. */
  private static MemberId findFormer(RaftAdmin admin, String host) {
    Map<MemberId, PeerUrls> hosts = admin.hosts().blockOptional().orElseThrow();
    return onlyAt(hosts, host)
        .or(() -> at(admin.removedHosts().blockOptional().orElseThrow(), host).stream().findFirst())
        .orElseThrow(() -> unknown(host, hosts));
  }

  /** Returns the host with a URL, or parses an id, which the catalog checks. */
  static MemberId find(RaftAdmin admin, String host) {
    Map<MemberId, PeerUrls> hosts = admin.hosts().blockOptional().orElseThrow();
    return onlyAt(hosts, host).orElseThrow(() -> unknown(host, hosts));
  }

  // A running host may have taken the address of a lost one, and must not be removed in its place.
  static Optional<MemberId> onlyAt(Map<MemberId, PeerUrls> hosts, String host) {
    List<MemberId> found = at(hosts, host);
    if (found.size() > 1) {
      throw new IllegalArgumentException(
          "host: %s (expected: one of the ids %s, which all have that URL)".formatted(host, found));
    }
    return found.stream().findFirst();
  }

  private static List<MemberId> at(Map<MemberId, PeerUrls> hosts, String host) {
    if (!host.contains(":")) {
      return List.of(MemberId.parse(host));
    }
    return hosts.entrySet().stream()
        .filter(one -> !Collections.disjoint(one.getValue().urls(), PeerUrls.parse(host).urls()))
        .map(Map.Entry::getKey)
        .toList();
  }

  private static IllegalArgumentException unknown(String host, Map<MemberId, PeerUrls> hosts) {
    return new IllegalArgumentException(
        "host: %s (expected: an id or URL of %s)".formatted(host, hosts));
  }
}
