// Copyright 2026 The Raftwire Authors
// SPDX-License-Identifier: Apache-2.0
package io.raftwire.examples.journal;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.micrometer.core.instrument.MeterRegistry;
import io.micrometer.core.instrument.simple.SimpleMeterRegistry;
import io.netty.channel.group.DefaultChannelGroup;
import io.netty.util.concurrent.GlobalEventExecutor;
import io.raftwire.MemberId;
import io.raftwire.MemberRemovedException;
import io.raftwire.PeerUrls;
import io.raftwire.metrics.dashboard.RaftwireDashboard;
import io.raftwire.raft.driver.ClusterChanges;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.HashMap;
import java.util.Map;
import reactor.core.publisher.Mono;
import reactor.netty.DisposableServer;
import reactor.netty.http.server.HttpServer;
import reactor.netty.http.server.HttpServerRequest;
import reactor.netty.http.server.HttpServerResponse;

/** Runs one member of the journal, with an HTTP API on the loopback address. */
public final class Main {

  private Main() {}

  /** Takes {@code ID PEER_URL PORT FOUNDER_URLS}. Founder n has the nth of those URLs. */
  public static void main(String[] args) throws IOException {
    if (args.length != 4) {
      throw new IllegalArgumentException("expected: the arguments ID PEER_URL PORT FOUNDER_URLS");
    }
    Map<MemberId, PeerUrls> founders = new HashMap<>();
    for (String url : args[3].split(",", -1)) {
      founders.put(MemberId.of(founders.size() + 1), PeerUrls.of(url));
    }
    MemberId id = MemberId.parse(args[0]);
    MeterRegistry registry = new SimpleMeterRegistry();
    Journal journal =
        new Journal(id, PeerUrls.of(args[1]), founders, Path.of("journal-" + id), registry);
    RaftwireDashboard dashboard = RaftwireDashboard.of(registry);
    DisposableServer server =
        HttpServer.create()
            .host("127.0.0.1")
            .port(Integer.parseInt(args[2]))
            .channelGroup(new DefaultChannelGroup(GlobalEventExecutor.INSTANCE))
            .route(
                routes -> {
                  dashboard.mount(routes, "/dashboard");
                  routes.route(
                      any -> true, (request, response) -> handle(journal, request, response));
                })
            .bindNow();
    // The requests in flight still need Raft, so the server shuts down first.
    Mono<Void> shutdown =
        Mono.fromRunnable(() -> server.disposeNow(Duration.ofSeconds(15))).then(journal.stop());
    Runtime.getRuntime().addShutdownHook(new Thread(() -> shutdown.onErrorComplete().block()));
    journal.running.onErrorComplete(MemberRemovedException.class).block();
  }

  private static Mono<Void> handle(Journal journal, HttpServerRequest in, HttpServerResponse out) {
    return in.receive()
        .aggregate()
        .asString(UTF_8)
        .defaultIfEmpty("")
        .flatMap(body -> route(journal, in.method() + " " + in.fullPath(), body, out))
        .onErrorResume(e -> send(out.status(e instanceof IllegalArgumentException ? 400 : 503), e));
  }

  private static Mono<Void> route(
      Journal journal, String request, String body, HttpServerResponse out) {
    if (request.equals("POST /lines")) {
      return journal.append(body).flatMap(index -> send(out, index));
    }
    if (request.equals("GET /lines")) {
      return journal
          .length()
          .flatMap(
              length -> out.sendFile(journal.lines.path, LineFile.HEADER_BYTES, length).then());
    }
    if (!request.matches("(PUT|DELETE) /members/.*")) {
      return out.sendNotFound();
    }
    MemberId id = MemberId.parse(request.replaceFirst(".*/", ""));
    return (request.startsWith("PUT")
            ? journal.change(
                ClusterChanges.addVoter(id, PeerUrls.parse(body)), now -> now.voters().contains(id))
            : journal.change(ClusterChanges.remove(id), now -> now.isRemoved(id)))
        .flatMap(members -> send(out, members));
  }

  private static Mono<Void> send(HttpServerResponse out, Object text) {
    return out.sendString(Mono.just(text + "\n"), UTF_8).then();
  }
}
