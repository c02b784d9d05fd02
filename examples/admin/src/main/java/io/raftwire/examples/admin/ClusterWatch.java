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
import io.raftwire.PeerUrl;
import io.raftwire.PeerUrls;
import io.raftwire.http.RaftHttpTransport;
import java.io.IOException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.HashMap;
import java.util.HashSet;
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

  private final Function<PeerUrl, HttpClient> clients;
  private final PeerUrls given;
  // All maps have member IDs as their keys.
  private final Map<String, PeerUrls> urls = new TreeMap<>();
  private final Map<String, Long> reportedAt = new HashMap<>();
  private Map<String, JsonNode> reports = Map.of();
  private Map<String, JsonNode> previous = Map.of();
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
    Set<PeerUrl> all = new HashSet<>(given.urls());
    urls.values().forEach(member -> all.addAll(member.urls()));
    previous = reports;
    error = null;
    reports =
        Flux.fromIterable(all)
            .flatMap(this::request)
            .collectMap(report -> report.path("id").asText())
            .blockOptional()
            .orElseThrow();
    reports.keySet().forEach(id -> reportedAt.put(id, System.nanoTime()));
    for (JsonNode report : reports.values()) {
      urls.putAll(peersIn(report));
    }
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

  private Mono<JsonNode> request(PeerUrl url) {
    return clients
        .apply(url)
        .get()
        .uri(RaftHttpTransport.REPORT_PATH)
        .response((response, body) -> body.asString())
        .collect(StringBuilder::new, (text, more) -> requireBounded(url, text.append(more)))
        .flatMap(text -> Mono.fromCallable(() -> JSON.readTree(text.toString())))
        .filter(report -> report.has("links") && peersIn(report).size() <= MAX_LINKS)
        .timeout(TIMEOUT)
        .onErrorComplete();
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
    Set<String> ids = new TreeSet<>(reports.keySet());
    reports
        .values()
        .forEach(report -> report.path("links").fieldNames().forEachRemaining(ids::add));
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
    return !reports.containsKey(id)
        && reports.values().stream()
            .allMatch(report -> report.at("/links/" + id + "/state").asText("cut").equals("cut"));
  }

  private String link(String from, String to) {
    JsonNode now = report(reports, from);
    JsonNode link = now.path("links").path(to);
    String state = link.path("state").asText("unknown");
    String back = report(reports, to).at("/links/" + from + "/state").asText();
    if (isDown(from) || isDown(to)) {
      return "down";
    } else if (!FLOWING.contains(state)) {
      return state.equals("cut") && FLOWING.contains(back) ? "one-way" : state;
    }
    JsonNode before = report(previous, from);
    JsonNode sentBefore = before.at("/links/" + to + "/sent");
    long sent = link.path("sent").asLong() - sentBefore.asLong();
    long millis = now.path("time").asLong() - before.path("time").asLong();
    return (state.equals("saturated") ? "saturated, " : "")
        + (sentBefore.isNumber() && sent >= 0 && millis > 0 ? bytes(1e3 * sent / millis) : "?")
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
