// Copyright 2026 The Raftwire Authors
// SPDX-License-Identifier: Apache-2.0
package io.raftwire.examples.admin;

import static io.raftwire.TransportRecorder.MAX_REPORT_CHARS;
import static java.util.stream.Collectors.toMap;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.ObjectMapper;
import com.fasterxml.jackson.databind.node.ArrayNode;
import com.fasterxml.jackson.databind.node.MissingNode;
import com.fasterxml.jackson.databind.node.ObjectNode;
import io.raftwire.ClusterId;
import io.raftwire.PeerUrl;
import io.raftwire.PeerUrls;
import io.raftwire.http.RaftHttpTransport;
import java.io.IOException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.HashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.function.Function;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Help.Ansi;
import reactor.core.publisher.Flux;
import reactor.core.publisher.Mono;
import reactor.netty.http.client.HttpClient;

/**
 * Shows what the dashboard's "Cluster" section shows, from the same reports. It requests them from
 * every member, so it needs neither a leader nor the member that it has asked first.
 */
final class ClusterWatch {

  private static final Duration INTERVAL = Duration.ofSeconds(1);
  private static final Duration TIMEOUT = Duration.ofSeconds(3);
  private static final String CLEAR_SCREEN = "\033[H\033[2J";
  private static final int BUSIEST_GROUPS = 10;
  private static final int MAX_LINKS = 128;
  private static final Set<String> FLOWING = Set.of("connected", "saturated");
  private static final List<String> UNITS = List.of("B", "KiB", "MiB", "GiB", "TiB");
  private static final ObjectMapper JSON = new ObjectMapper();

  // The cluster id of a member that still waits for a cluster.
  private static final String NO_CLUSTER = "0";

  private record Response(PeerUrl url, String cluster, JsonNode report) {}

  private final Function<PeerUrl, HttpClient> clients;
  private final PeerUrls given;
  // All maps have member IDs as their keys.
  private final Map<String, PeerUrls> urls = new TreeMap<>();
  private final Map<String, Long> reportedAt = new HashMap<>();
  private Map<String, JsonNode> reports = Map.of();
  private Map<String, JsonNode> previous = Map.of();
  private final Set<String> ids = new TreeSet<>();

  // The cluster of the first member that has reported one.
  private volatile String cluster = NO_CLUSTER;
  // Why a report of the latest poll was refused. An event loop writes it.
  private volatile @Nullable String error;

  ClusterWatch(Function<PeerUrl, HttpClient> clients, PeerUrls given) {
    this.clients = clients;
    this.given = given;
  }

  /** Prints the cluster's state every second, until the thread is interrupted. */
  void run(Terminal terminal) throws IOException, InterruptedException {
    poll();
    if (reports.isEmpty()) {
      String none = given + " has no report (expected: a member with raftwire-metrics' recorder)";
      throw new IOException("--url: " + Objects.requireNonNullElse(error, none));
    }
    while (true) {
      Thread.sleep(INTERVAL.toMillis());
      poll();
      if (!terminal.json) {
        terminal.out.print(Ansi.AUTO.enabled() ? CLEAR_SCREEN : "\n");
      }
      terminal.print(describe());
      terminal.out.flush();
    }
  }

  private void poll() {
    Set<PeerUrl> all = new LinkedHashSet<>(given.urls());
    urls.values().forEach(member -> all.addAll(member.urls()));
    previous = reports;
    error = null;
    reports =
        Flux.fromIterable(all)
            .flatMapSequential(this::request)
            .filter(this::accept)
            .map(Response::report)
            .collectMap(report -> report.path("id").asText())
            .blockOptional()
            .orElseThrow();
    reports.keySet().forEach(id -> reportedAt.put(id, System.nanoTime()));
    // The members would otherwise disappear from the output when none of them responds.
    if (!reports.isEmpty()) {
      ids.clear();
    }
    ids.addAll(reports.keySet());
    for (JsonNode report : reports.values()) {
      Map<String, PeerUrls> peers = peersIn(report);
      urls.putAll(peers);
      ids.addAll(peers.keySet());
    }
  }

  /** A member of another cluster that has taken over a URL would otherwise be shown in this one. */
  private boolean accept(Response response) {
    if (cluster.equals(NO_CLUSTER)) {
      cluster = response.cluster();
    }
    if (response.cluster().equals(cluster) || response.cluster().equals(NO_CLUSTER)) {
      return true;
    }
    error =
        "the report of %s is from cluster %s (expected: %s)"
            .formatted(response.url(), response.cluster(), cluster);
    return false;
  }

  /** Throws if a URL is malformed. */
  private static Map<String, PeerUrls> peersIn(JsonNode report) {
    return report
        .path("links")
        .propertyStream()
        .collect(
            toMap(
                Map.Entry::getKey, link -> PeerUrls.parse(link.getValue().path("urls").asText())));
  }

  private Mono<Response> request(PeerUrl url) {
    return clients
        .apply(url)
        .get()
        .uri(RaftHttpTransport.REPORT_PATH)
        .response(
            (response, body) -> {
              String id = response.responseHeaders().get("X-Etcd-Cluster-ID", NO_CLUSTER);
              return read(url, body.asString())
                  .map(report -> new Response(url, ClusterId.parse(id).toString(), report));
            })
        .singleOrEmpty()
        .timeout(TIMEOUT)
        .onErrorComplete();
  }

  private Mono<JsonNode> read(PeerUrl url, Flux<String> body) {
    return body.collect(StringBuilder::new, (text, more) -> requireBounded(url, text.append(more)))
        .flatMap(text -> Mono.fromCallable(() -> JSON.readTree(text.toString())))
        .filter(report -> report.has("links") && peersIn(report).size() <= MAX_LINKS);
  }

  /** An endless response would otherwise fill the heap. */
  private void requireBounded(PeerUrl url, StringBuilder text) {
    if (text.length() > MAX_REPORT_CHARS) {
      String limit = " is too long (expected: at most " + MAX_REPORT_CHARS + " characters)";
      error = "the report of " + url + limit;
      throw new IllegalArgumentException(error);
    }
  }

  private ObjectNode describe() {
    ObjectNode result = Terminal.object().put("reporting", reports.size() + " of " + ids.size());
    if (error != null) {
      result.put("error", error);
    }
    ArrayNode members = result.putArray("members");
    ArrayNode matrix = result.putArray("links");
    for (String id : ids) {
      members.add(member(id));
      ObjectNode row = matrix.addObject().put("from", id);
      ids.forEach(to -> row.put("to " + to, to.equals(id) ? null : link(id, to)));
    }
    for (JsonNode report : reports.values()) {
      if (report.has("atRisk")) {
        result.set("groupsAtRisk", report.at("/atRisk/count"));
        result.set("firstAtRisk", report.at("/atRisk/first"));
        result.putArray("busiest").addAll(busiest());
        break;
      }
    }
    return result;
  }

  private ObjectNode member(String id) {
    JsonNode own = report(reports, id).path("gauges");
    JsonNode lag = gauge("member.lag", id);
    JsonNode free = own.path("node.disk.free");
    return Terminal.object()
        .put("id", id)
        .put("state", state(id))
        .put("url", urls.containsKey(id) ? urls.get(id).toString() : null)
        .put("role", role(id, own))
        .put("lag", lag.isNumber() ? Long.valueOf(lag.asLong()) : null)
        .put("freeDisk", free.isNumber() ? bytes(free.asDouble()) : null);
  }

  private String state(String id) {
    if (reports.containsKey(id)) {
      return report(reports, id).path("condition").asText("running");
    }
    Long at = reportedAt.get(id);
    return (isDown(id) ? "down" : "unknown")
        + (at == null
            ? ", has not reported"
            : ", last report " + Duration.ofNanos(System.nanoTime() - at).toSeconds() + " s ago");
  }

  private @Nullable String role(String id, JsonNode own) {
    JsonNode voter = gauge("member.voter", id);
    if (own.has("host.groups")) {
      return "leads "
          + own.path("host.leaders").asLong()
          + " of "
          + own.path("host.groups").asLong();
    } else if (gauge("member.leader", id).asInt() == 1) {
      return "leader";
    }
    return !voter.isNumber() ? null : voter.asInt() == 1 ? "follower" : "learner";
  }

  /** Returns the first known value of a member's gauge, preferring the member's own report. */
  private JsonNode gauge(String name, String id) {
    return Stream.concat(Stream.of(report(reports, id)), reports.values().stream())
        .map(report -> report.path("gauges").path(name + "/" + id))
        .filter(JsonNode::isNumber)
        .findFirst()
        .orElse(MissingNode.getInstance());
  }

  private boolean isDown(String id) {
    // Without any report, this tool may be the one that is cut off.
    return !reports.isEmpty()
        && !reports.containsKey(id)
        && reports.values().stream()
            .allMatch(report -> report.at("/links/" + id + "/state").asText("cut").equals("cut"));
  }

  private String link(String from, String to) {
    JsonNode link = report(reports, from).path("links").path(to);
    JsonNode other = report(reports, to).path("links").path(from);
    String state = link.path("state").asText("unknown");
    String back = other.path("state").asText();
    if (isDown(from) || isDown(to)) {
      return "down";
    } else if (link.isMissingNode() && !other.isMissingNode()) {
      return back.equals("cut") ? "cut" : traffic(to, from, "received");
    } else if (!FLOWING.contains(state)) {
      return state.equals("cut") && FLOWING.contains(back) ? "one-way" : state;
    }
    double saved = link.path("saved").asDouble();
    return (state.equals("saturated") ? "saturated, " : "")
        + traffic(from, to, "sent")
        + (saved > 0 ? ", " + bytes(saved) + " saved" : "");
  }

  /** Returns the rate of one of a member's byte counts for a peer, and the round-trip time. */
  private String traffic(String id, String peer, String count) {
    JsonNode now = report(reports, id);
    JsonNode link = now.path("links").path(peer);
    JsonNode before = report(previous, id);
    JsonNode earlier = before.path("links").path(peer).path(count);
    long added = link.path(count).asLong() - earlier.asLong();
    long millis = now.path("time").asLong() - before.path("time").asLong();
    return (earlier.isNumber() && added >= 0 && millis > 0 ? bytes(1e3 * added / millis) : "?")
        + "/s"
        + (link.has("rtt") ? format(", %.1f ms", 1e3 * link.path("rtt").asDouble()) : "");
  }

  private List<ObjectNode> busiest() {
    record Group(long id, String host, double rate) {}
    List<Group> groups = new ArrayList<>();
    reports.forEach(
        (host, report) -> {
          for (int rank = 1; rank <= BUSIEST_GROUPS; rank++) {
            JsonNode gauges = report.path("gauges");
            groups.add(
                new Group(
                    gauges.path("host.busiest.group/send/" + rank).asLong(),
                    host,
                    gauges.path("host.busiest.bytes.per.second/send/" + rank).asDouble()));
          }
        });
    return groups.stream()
        .filter(group -> group.rate() > 0)
        .sorted(Comparator.comparingDouble(Group::rate).reversed())
        .limit(BUSIEST_GROUPS)
        .map(
            group ->
                Terminal.object()
                    .put("busiestGroup", group.id())
                    .put("host", group.host())
                    .put("sent", bytes(group.rate()) + "/s"))
        .toList();
  }

  private static JsonNode report(Map<String, JsonNode> all, String id) {
    return all.getOrDefault(id, MissingNode.getInstance());
  }

  private static String bytes(double count) {
    int unit = (int) Math.min(4, Math.log(Math.max(1, count)) / Math.log(1024));
    return format("%.1f ", count / Math.pow(1024, unit)) + UNITS.get(unit);
  }

  private static String format(String pattern, double value) {
    return String.format(Locale.ROOT, pattern, value);
  }
}
