// Copyright 2026 The Raftwire Authors
// SPDX-License-Identifier: Apache-2.0
package io.raftwire.examples.admin;

import static io.raftwire.TransportRecorder.MAX_REPORT_CHARS;
import static java.util.stream.Collectors.toMap;

import io.netty.handler.codec.http.HttpResponseStatus;
import io.netty.handler.ssl.SslHandshakeTimeoutException;
import io.raftwire.ClusterId;
import io.raftwire.PeerUrl;
import io.raftwire.PeerUrls;
import io.raftwire.http.RaftHttpTransport;
import java.io.IOException;
import java.nio.BufferOverflowException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.concurrent.CompletableFuture;
import java.util.function.Function;
import java.util.stream.Stream;
import javax.net.ssl.SSLException;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Help.Ansi;
import reactor.core.publisher.Flux;
import reactor.core.publisher.Mono;
import reactor.netty.http.client.HttpClient;
import tools.jackson.databind.JsonNode;
import tools.jackson.databind.ObjectMapper;
import tools.jackson.databind.node.ArrayNode;
import tools.jackson.databind.node.MissingNode;
import tools.jackson.databind.node.ObjectNode;

/**
 * Shows what the dashboard's "Cluster" section shows, from the same reports. It requests them from
 * every member, so it needs neither a leader nor the member that it has asked first.
 */
final class ClusterWatch {

  private static final Duration INTERVAL = Duration.ofSeconds(1);
  private static final Duration TIMEOUT = Duration.ofSeconds(3);
  private static final long START_POLL_MILLIS = 20;
  private static final String CLEAR_SCREEN = "\033[H\033[2J";
  private static final int BUSIEST_GROUPS = 10;
  private static final int MAX_LINKS = 128;
  private static final Set<HttpResponseStatus> REFUSALS =
      Set.of(HttpResponseStatus.UNAUTHORIZED, HttpResponseStatus.UPGRADE_REQUIRED);
  private static final List<String> UNITS = List.of("B", "KiB", "MiB", "GiB", "TiB");
  private static final ObjectMapper JSON = new ObjectMapper();

  // The cluster id of a member that still waits for a cluster.
  private static final String NO_CLUSTER = "0";

  /** The result of a request. If it has failed, the report is missing. */
  private record Response(
      String cluster, JsonNode report, long nanos, @Nullable String error, boolean refused) {

    static Response failed(@Nullable String error) {
      return new Response(NO_CLUSTER, MissingNode.getInstance(), 0, error, false);
    }
  }

  private final Function<PeerUrl, HttpClient> clients;
  private final boolean allowsHttp;
  private final PeerUrls given;
  private final Duration firstTimeout;
  private final Map<PeerUrl, CompletableFuture<Response>> pending = new LinkedHashMap<>();
  private final Map<PeerUrl, Response> responses = new LinkedHashMap<>();
  // The other maps have member IDs as their keys.
  private final Map<String, PeerUrls> urls = new TreeMap<>();
  private final Map<String, Long> reportedAt = new HashMap<>();
  private Map<String, JsonNode> reports = Map.of();
  private final Map<String, JsonNode> previous = new HashMap<>();
  private final Set<String> ids = new TreeSet<>();

  // The cluster of the first member that has reported one.
  private String cluster = NO_CLUSTER;
  // Why one of the latest responses was refused.
  private @Nullable String error;

  ClusterWatch(
      Function<PeerUrl, HttpClient> clients,
      boolean allowsHttp,
      PeerUrls given,
      Duration firstTimeout) {
    this.allowsHttp = allowsHttp;
    this.clients = clients;
    this.given = given;
    this.firstTimeout = firstTimeout;
  }

  /** Prints the cluster's state every second, until the thread is interrupted. */
  void run(Terminal terminal) throws IOException, InterruptedException {
    requestAll(firstTimeout);
    while (reports.isEmpty() && !pending.isEmpty()) {
      Thread.sleep(START_POLL_MILLIS);
      collect();
    }
    if (reports.isEmpty()) {
      String none =
          given + " has no report (expected: a member with the recorder of RaftwireMetrics)";
      throw new IOException("--url: " + Objects.requireNonNullElse(error, none));
    }
    while (true) {
      requestAll(TIMEOUT);
      Thread.sleep(INTERVAL.toMillis());
      collect();
      if (!terminal.json) {
        terminal.out.print(Ansi.AUTO.enabled() ? CLEAR_SCREEN : "\n");
      }
      terminal.print(describe());
      terminal.out.flush();
    }
  }

  /** Returns whether a member is running, but refuses this tool's credential or has a wrong one. */
  Mono<Boolean> refuses(PeerUrls member) {
    return Flux.fromIterable(member.urls())
        .flatMap(url -> request(url, TIMEOUT))
        .any(Response::refused);
  }

  /** Does not wait for the responses, so that a member that hangs delays no other. */
  private void requestAll(Duration timeout) {
    Set<PeerUrl> all = new LinkedHashSet<>(given.urls());
    urls.values().forEach(member -> all.addAll(member.urls()));
    pending.keySet().retainAll(all);
    responses.keySet().retainAll(all);
    all.forEach(url -> pending.computeIfAbsent(url, key -> request(url, timeout).toFuture()));
  }

  /** Derives the cluster's state from the latest response of each URL. */
  private void collect() {
    for (PeerUrl url : List.copyOf(pending.keySet())) {
      if (Objects.requireNonNull(pending.get(url)).isDone()) {
        responses.put(url, Objects.requireNonNull(pending.remove(url)).join());
      }
    }
    Map<String, JsonNode> before = reports;
    reports = new HashMap<>();
    error = null;
    responses.forEach(this::accept);
    // A rate needs two different reports, but a slow member's report is shown more than once.
    before.entrySet().stream()
        .filter(old -> !old.getValue().equals(reports.get(old.getKey())))
        .forEach(old -> previous.put(old.getKey(), old.getValue()));
    previous.keySet().retainAll(reports.keySet());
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
    // A removed member would otherwise be requested for ever.
    ids.removeIf(new ClusterState(reports)::wasRemoved);
    urls.keySet().retainAll(ids);
    reportedAt.keySet().retainAll(ids);
  }

  /** A member of another cluster that has taken over a URL would otherwise be shown in this one. */
  private void accept(PeerUrl url, Response response) {
    if (cluster.equals(NO_CLUSTER)) {
      cluster = response.cluster();
    }
    if (response.error() != null) {
      error = response.error();
    } else if (!response.cluster().equals(cluster) && !response.cluster().equals(NO_CLUSTER)) {
      error =
          "the report of %s is from cluster %s (expected: %s)"
              .formatted(url, response.cluster(), cluster);
    } else if (!response.report().isMissingNode()) {
      String id = response.report().path("id").asString("");
      reports.put(id, response.report());
      reportedAt.put(id, response.nanos());
    }
  }

  /** Throws if a URL is malformed. */
  private static Map<String, PeerUrls> peersIn(JsonNode report) {
    return report
        .path("links")
        .propertyStream()
        .collect(
            toMap(
                Map.Entry::getKey,
                link -> PeerUrls.parse(link.getValue().path("urls").asString(""))));
  }

  private Mono<Response> request(PeerUrl url, Duration timeout) {
    if (!url.secure() && !allowsHttp) {
      return Mono.just(
          Response.failed(url + " has no TLS (expected: https, or this URL in --url)"));
    }
    String tooLong =
        "the report of %s is too long (expected: at most %s characters)"
            .formatted(url, MAX_REPORT_CHARS);
    return clients
        .apply(url)
        .get()
        .uri(RaftHttpTransport.REPORT_PATH)
        .response(
            (response, body) -> {
              if (REFUSALS.contains(response.status())) {
                return Mono.just(refused(url, "status " + response.status()));
              }
              String id = response.responseHeaders().get("X-Etcd-Cluster-ID", NO_CLUSTER);
              return read(body.asString()).map(report -> received(id, report));
            })
        .singleOrEmpty()
        .timeout(timeout)
        .onErrorReturn(BufferOverflowException.class, Response.failed(tooLong))
        .onErrorResume(e -> Mono.justOrEmpty(tlsFailure(e).map(cause -> refused(url, cause))))
        .defaultIfEmpty(Response.failed(null));
  }

  // A member that hangs has refused nothing.
  private static Optional<String> tlsFailure(Throwable failure) {
    return Stream.iterate(failure, Objects::nonNull, Throwable::getCause)
        .filter(e -> e instanceof SSLException && !(e instanceof SslHandshakeTimeoutException))
        .findFirst()
        .map(Throwable::getMessage);
  }

  private static Response refused(PeerUrl url, String cause) {
    String error = "cannot authenticate with %s: %s; %s".formatted(url, cause, TlsOptions.REMEDY);
    return new Response(NO_CLUSTER, MissingNode.getInstance(), 0, error, true);
  }

  private static Response received(String header, JsonNode report) {
    // Clusters of hosts may share the transport's id, so a host's report names the catalog's.
    String id = report.path("cluster").asString(header);
    return new Response(ClusterId.parse(id).toString(), report, System.nanoTime(), null, false);
  }

  private static Mono<JsonNode> read(Flux<String> body) {
    return body.collect(StringBuilder::new, (text, more) -> requireBounded(text.append(more)))
        .flatMap(text -> Mono.fromCallable(() -> JSON.readTree(text.toString())))
        .filter(report -> report.has("links") && peersIn(report).size() <= MAX_LINKS);
  }

  /** An endless response would otherwise fill the heap. */
  private static void requireBounded(StringBuilder text) {
    if (text.length() > MAX_REPORT_CHARS) {
      throw new BufferOverflowException();
    }
  }

  private ObjectNode describe() {
    ObjectNode result = Terminal.object().put("reporting", reports.size() + " of " + ids.size());
    if (error != null) {
      result.put("error", error);
    }
    ClusterState state = new ClusterState(reports);
    ArrayNode members = result.putArray("members");
    ArrayNode matrix = result.putArray("links");
    for (String id : ids) {
      members.add(member(state, id));
      ObjectNode row = matrix.addObject().put("from", id);
      ids.forEach(to -> row.put("to " + to, to.equals(id) ? null : link(state, id, to)));
    }
    for (JsonNode report : reports.values()) {
      if (report.has("atRisk")) {
        result.set("groupsStopped", report.at("/stopped/count"));
        result.set("firstStopped", report.at("/stopped/first"));
        result.set("groupsAtRisk", report.at("/atRisk/count"));
        result.set("firstAtRisk", report.at("/atRisk/first"));
        result.set("runningMoves", report.at("/moves/running"));
        result.set("nextMoves", report.at("/moves/next"));
        result.putArray("busiest").addAll(busiest());
        break;
      }
    }
    return result;
  }

  private ObjectNode member(ClusterState state, String id) {
    JsonNode own = state.report(id).path("gauges");
    JsonNode free = own.path("node.disk.free");
    String leads =
        "leads " + own.path("host.leaders").asLong(0) + " of " + own.path("host.groups").asLong(0);
    return Terminal.object()
        .put("id", id)
        .put("state", (isRefusing(id) ? Verdict.REFUSING : state.member(id)) + silence(id))
        .put("url", urls.containsKey(id) ? urls.get(id).toString() : null)
        .put("role", own.has("host.groups") ? leads : state.role(id))
        .put("lag", state.lag(id))
        .put("freeDisk", free.isNumber() ? bytes(free.asDouble(0)) : null);
  }

  private boolean isRefusing(String id) {
    return !reports.containsKey(id)
        && urls.containsKey(id)
        && urls.get(id).urls().stream()
            .map(responses::get)
            .anyMatch(last -> last != null && last.refused());
  }

  private String silence(String id) {
    Long at = reportedAt.get(id);
    if (at == null) {
      return ", has not reported";
    }
    long seconds = Duration.ofNanos(System.nanoTime() - at).toSeconds();
    return reports.containsKey(id) ? "" : ", last report " + seconds + " s ago";
  }

  private String link(ClusterState cluster, String from, String to) {
    String state = cluster.link(from, to);
    if (!ClusterState.FLOWING.contains(state)) {
      return state;
    }
    JsonNode own = cluster.end(from, to);
    JsonNode other = cluster.end(to, from);
    JsonNode roundTrip = (own.isObject() ? own : other).path("rtt");
    double saved = own.path("saved").asDouble(0);
    // The sender's count includes what waits in its buffers, so it is only the fallback.
    return (state.equals("saturated") ? "saturated, " : "")
        + (other.isObject() ? rate(to, from, "received") : rate(from, to, "sent"))
        + (roundTrip.isNumber() ? format(", %.1f ms", 1e3 * roundTrip.asDouble(0)) : "")
        + (saved > 0 ? ", " + bytes(saved) + " saved" : "");
  }

  /** Returns the rate of one of a member's byte counts for a peer. */
  private String rate(String id, String peer, String count) {
    JsonNode now = report(reports, id);
    JsonNode link = now.path("links").path(peer);
    JsonNode before = report(previous, id);
    JsonNode earlier = before.path("links").path(peer).path(count);
    long added = link.path(count).asLong(0) - earlier.asLong(0);
    long millis = now.path("time").asLong(0) - before.path("time").asLong(0);
    return (earlier.isNumber() && added >= 0 && millis > 0 ? bytes(1e3 * added / millis) : "?")
        + "/s";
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
                    gauges.path("host.busiest.group/send/" + rank).asLong(0),
                    host,
                    gauges.path("host.busiest.bytes.per.second/send/" + rank).asDouble(0)));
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
