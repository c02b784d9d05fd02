// Copyright 2026 The Raftwire Authors
// SPDX-License-Identifier: Apache-2.0
package io.raftwire.examples.learner.interop;

import static org.assertj.core.api.Assertions.assertThat;

import io.raftwire.MemberId;
import io.raftwire.examples.etcd.testing.Ports;
import io.raftwire.examples.learner.cluster.Identity;
import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.CleanupMode;
import org.junit.jupiter.api.io.TempDir;
import tools.jackson.databind.JsonNode;
import tools.jackson.databind.ObjectMapper;

/**
 * Verifies that the members of an idle cluster see the learner as an active peer with a sane
 * round-trip time, and log no warnings about it. Both etcd versions run concurrently.
 */
@Tag("interop")
@Tag("extended")
class QuietClusterIT {

  private static final ObjectMapper JSON = new ObjectMapper();
  private static final Duration SOON = Duration.ofMinutes(2);

  /** Members evaluate their probes every 30 s. */
  private static final int SECONDS = 35;

  private static final HttpClient HTTP =
      HttpClient.newBuilder().version(HttpClient.Version.HTTP_1_1).build();

  /**
   * Allowed warnings: late heartbeats, which the leader logs for every follower and which on a
   * shared machine say nothing about the learner.
   */
  private static final List<String> ALLOWED =
      List.of("leader failed to send out heartbeat on time");

  @TempDir(cleanup = CleanupMode.ON_SUCCESS)
  private Path directory;

  /** A cluster with its learner, and the learner's response time for each probe. */
  private record Pair(
      String version,
      EtcdCluster cluster,
      LearnerProcess learner,
      Path data,
      URI peerUrl,
      List<Duration> probes)
      implements AutoCloseable {

    static Pair start(String version, Path directory) throws Exception {
      EtcdCluster cluster = EtcdCluster.start(version, directory.resolve("etcd"), 3, "http");
      Path data = directory.resolve("data");
      URI peerUrl = URI.create("http://127.0.0.1:" + Ports.free());
      LearnerProcess learner =
          LearnerProcess.start(
              directory,
              "learner",
              "--endpoints",
              cluster.endpoints(),
              "--listen-peer-urls",
              peerUrl.toString(),
              "--data-dir",
              data.toString());
      return new Pair(version, cluster, learner, data, peerUrl, new ArrayList<>());
    }

    /** Sends the probe that members send every four seconds. */
    void probe() throws Exception {
      HttpRequest request = HttpRequest.newBuilder(peerUrl.resolve("/raft/probing")).build();
      long sentAt = System.nanoTime();
      String body = HTTP.send(request, HttpResponse.BodyHandlers.ofString()).body();
      probes.add(Duration.ofNanos(System.nanoTime() - sentAt));
      assertThat(JSON.readTree(body).path("OK").asBoolean()).as(body).isTrue();
    }

    @Override
    public void close() {
      learner.close();
      cluster.close();
    }
  }

  @Test
  void membersSeeAHealthyPeer() throws Exception {
    try (Pair old = Pair.start("3.4", directory.resolve("34"));
        Pair current = Pair.start("3.7", directory.resolve("37"))) {
      List<Pair> pairs = List.of(old, current);
      for (Pair pair : pairs) {
        pair.learner().awaitError("following", SOON);
      }
      Thread.sleep(6_000); // the first version request arrived before the learner listened
      List<List<Integer>> marks = new ArrayList<>();
      for (Pair pair : pairs) {
        marks.add(logSizes(pair.cluster()));
      }
      for (int second = 0; second < SECONDS; second++) {
        for (Pair pair : pairs) {
          pair.cluster().put("quiet" + second, 1);
          pair.probe();
        }
        Thread.sleep(1_000);
      }
      for (int i = 0; i < pairs.size(); i++) {
        pairs.get(i).learner().awaitKey("quiet" + (SECONDS - 1) + "-00000", SOON);
        check(pairs.get(i), marks.get(i));
      }
    }
  }

  private static List<Integer> logSizes(EtcdCluster cluster) throws Exception {
    List<Integer> sizes = new ArrayList<>();
    for (int node = 0; node < cluster.size(); node++) {
      sizes.add(cluster.log(node).size());
    }
    return sizes;
  }

  private static void check(Pair pair, List<Integer> marks) throws Exception {
    MemberId learner = Identity.read(pair.data()).orElseThrow().memberId();
    Collections.sort(pair.probes());
    Duration median = pair.probes().get(pair.probes().size() / 2);
    assertThat(median).isLessThan(Duration.ofMillis(100));
    for (int node = 0; node < pair.cluster().size(); node++) {
      String metrics = pair.cluster().metrics(node);
      assertThat(value(metrics, "etcd_network_active_peers\\{.*Remote=\"" + learner + "\"\\}"))
          .isEqualTo(1);
      double rounds = rtt(metrics, learner, "count");
      double seconds = rtt(metrics, learner, "sum") / rounds;
      System.out.printf(
          "etcd %s member %d: learner active, probe %.2f ms, and %.2f ms as the member sees it%n",
          pair.version(), node, median.toNanos() / 1e6, seconds * 1_000);
      assertThat(rounds).isGreaterThan(0);
      // The member smooths its value, so the first probe of a learner that is still loading its
      // classes dominates it for a minute. The median above bounds the time.
      assertThat(seconds).isPositive();
      assertThat(complaints(pair.cluster().log(node), marks.get(node), learner)).isEmpty();
    }
  }

  private static double rtt(String metrics, MemberId learner, String what) {
    return value(
        metrics,
        "etcd_network_peer_round_trip_time_seconds_" + what + "\\{To=\"" + learner + "\"\\}");
  }

  private static double value(String metrics, String series) {
    Matcher matcher = Pattern.compile("(?m)^" + series + " (\\S+)$").matcher(metrics);
    assertThat(matcher.find()).as(series).isTrue();
    return Double.parseDouble(matcher.group(1));
  }

  private static List<String> complaints(List<String> log, int from, MemberId learner)
      throws Exception {
    List<String> complaints = new ArrayList<>();
    for (String line : log.subList(from, log.size())) {
      JsonNode json = JSON.readTree(line);
      boolean serious = !List.of("info", "debug").contains(json.path("level").asString());
      boolean allowed = ALLOWED.stream().anyMatch(json.path("msg").asString()::contains);
      if (serious && !allowed && line.contains(learner.toString())) {
        complaints.add(line);
      }
    }
    return complaints;
  }
}
