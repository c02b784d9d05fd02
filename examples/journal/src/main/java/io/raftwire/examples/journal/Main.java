// Copyright 2026 The Raftwire Authors
// SPDX-License-Identifier: Apache-2.0
package io.raftwire.examples.journal;

import static com.google.protobuf.ByteString.EMPTY;
import static io.netty.handler.codec.http.HttpHeaderNames.CONTENT_LENGTH;
import static io.raftwire.examples.journal.LineFile.HEADER_BYTES;
import static java.nio.charset.StandardCharsets.UTF_8;
import static java.util.Objects.requireNonNull;

import com.google.protobuf.ByteString;
import io.micrometer.prometheusmetrics.PrometheusConfig;
import io.micrometer.prometheusmetrics.PrometheusMeterRegistry;
import io.netty.channel.group.DefaultChannelGroup;
import io.netty.util.concurrent.GlobalEventExecutor;
import io.raftwire.MemberId;
import io.raftwire.MemberRemovedException;
import io.raftwire.PeerUrls;
import io.raftwire.metrics.dashboard.RaftwireDashboard;
import io.raftwire.raft.driver.DriverStatus;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Map;
import java.util.TreeMap;
import java.util.regex.Pattern;
import reactor.core.publisher.Mono;
import reactor.netty.DisposableServer;
import reactor.netty.http.server.HttpServer;
import reactor.netty.http.server.HttpServerRequest;
import reactor.netty.http.server.HttpServerResponse;
import reactor.netty.http.server.HttpServerRoutes;

/** Runs one member of the journal, with an HTTP API on the loopback address. */
public final class Main {

  private static final Duration TIMEOUT = Duration.ofSeconds(10);
  private static final int MAX_URL_BYTES = 4096;

  // A comma at the start or after another one, with a URL after it.
  private static final Pattern GAP = Pattern.compile("(^|,)\\W*,.*\\w", Pattern.DOTALL);

  private Main() {}

  /** Takes {@code ID PEER_URL PORT FOUNDER_URLS}. Founder n has the nth of those URLs. */
  public static void main(String[] args) {
    if (args.length != 4) {
      throw new IllegalArgumentException("expected: the arguments ID PEER_URL PORT FOUNDER_URLS");
    }
    Map<MemberId, PeerUrls> founders = byPosition(args[3]);
    MemberId id = MemberId.parse(args[0]);
    PrometheusMeterRegistry meters = new PrometheusMeterRegistry(PrometheusConfig.DEFAULT);
    Journal journal =
        new Journal(id, PeerUrls.parse(args[1]), founders, Path.of("journal-" + id), meters);
    Membership members = new Membership(journal.raft);

    long maxLine = journal.transport.maxMessageBytes();
    Mono<DriverStatus> status = journal.raft.statuses().next();
    Mono<Long> length = journal.raft.query(() -> journal.lines.length).timeout(TIMEOUT);
    Path file = journal.lines.path;
    HttpServerRoutes routes = HttpServerRoutes.newRoutes();
    routes.post("/init", (in, out) -> send(out, journal.raft.found(founders)));
    routes.post("/force-voting", (in, out) -> send(out, journal.raft.forceVoting()));
    routes.post(
        "/lines", (in, out) -> send(out, body(in, maxLine).flatMap(journal.commands::propose)));
    routes.get("/lines", (in, out) -> length.flatMapMany(n -> out.sendFile(file, HEADER_BYTES, n)));
    routes.put(
        "/members/{id}", (in, out) -> send(out, url(in).flatMap(url -> members.add(id(in), url))));
    routes.put(
        "/members/{id}/url",
        (in, out) -> send(out, url(in).flatMap(url -> members.move(id(in), url))));
    routes.delete("/members/{id}", (in, out) -> send(out, members.remove(id(in))));
    routes.get("/ready", (in, out) -> status.flatMap(now -> ready(out, now)));
    routes.get("/metrics", (in, out) -> send(out, Mono.just(meters.scrape())));
    RaftwireDashboard.of(meters).mount(routes, "/dashboard");
    HttpServer http = HttpServer.create().host("127.0.0.1").port(Integer.parseInt(args[2]));
    DisposableServer server =
        http.channelGroup(new DefaultChannelGroup(GlobalEventExecutor.INSTANCE))
            .handle((in, out) -> Mono.from(routes.apply(in, out)).onErrorResume(e -> fail(out, e)))
            .bindNow();

    // The requests in flight still need Raft, so the server shuts down first.
    Mono<?> drained = Mono.fromRunnable(() -> server.disposeNow(Duration.ofSeconds(15)));
    Mono<Void> stopped = drained.then(journal.raft.close());
    Runtime.getRuntime().addShutdownHook(new Thread(stopped::block));
    members.promote(id).subscribe();
    // Any other failure is thrown here, so the process exits with status 1.
    journal.run().onErrorComplete(MemberRemovedException.class).block();
  }

  static Map<MemberId, PeerUrls> byPosition(String urls) {
    if (GAP.matcher(urls).find()) {
      throw new IllegalArgumentException(
          "FOUNDER_URLS: " + urls + " (expected: no empty item, because founder n has the nth)");
    }
    Map<MemberId, PeerUrls> founders = new TreeMap<>();
    for (String url : PeerUrls.split(urls)) {
      founders.put(MemberId.of(founders.size() + 1), PeerUrls.of(url));
    }
    return founders;
  }

  private static MemberId id(HttpServerRequest in) {
    return MemberId.parse(requireNonNull(in.param("id")));
  }

  private static Mono<PeerUrls> url(HttpServerRequest in) {
    return body(in, MAX_URL_BYTES).map(text -> PeerUrls.parse(text.toStringUtf8()));
  }

  /** Refuses a body by its declared length, or else discards the chunks past the limit. */
  private static Mono<ByteString> body(HttpServerRequest in, long maxBytes) {
    Mono<ByteString> tooLarge =
        Mono.error(() -> new IllegalArgumentException("expected: at most " + maxBytes + " bytes"));
    if (Long.parseLong(in.requestHeaders().get(CONTENT_LENGTH, "0")) > maxBytes) {
      return tooLarge;
    }
    // A client that is still sending would get a reset instead of the response.
    return in.receive()
        .map(chunk -> ByteString.copyFrom(chunk.nioBuffer()))
        .reduce(EMPTY, (body, chunk) -> body.size() > maxBytes ? body : body.concat(chunk))
        .flatMap(body -> body.size() > maxBytes ? tooLarge : Mono.just(body));
  }

  private static Mono<Void> ready(HttpServerResponse out, DriverStatus status) {
    return send(out.status(status.ready() ? 200 : 503), Mono.just(status.condition()));
  }

  private static Mono<Void> fail(HttpServerResponse out, Throwable e) {
    boolean refused = e instanceof IllegalArgumentException || e instanceof IllegalStateException;
    return send(out.status(refused ? 400 : 503), Mono.just(e));
  }

  private static Mono<Void> send(HttpServerResponse out, Mono<?> result) {
    out.header("Content-Type", "text/plain; charset=utf-8");
    return result.flatMap(text -> out.sendString(Mono.just(text + "\n"), UTF_8).then());
  }
}
