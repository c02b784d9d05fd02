// Copyright 2026 The Raftwire Authors
// SPDX-License-Identifier: Apache-2.0
package io.raftwire.examples.raftexample;

import static io.raftwire.raftpb.ConfChangeType.ConfChangeRemoveNode;
import static java.nio.charset.StandardCharsets.ISO_8859_1;
import static java.nio.charset.StandardCharsets.UTF_8;

import com.google.protobuf.ByteString;
import io.raftwire.MemberId;
import io.raftwire.Peer;
import io.raftwire.PeerUrl;
import io.raftwire.PeerUrls;
import io.raftwire.http.RaftHttpTransport;
import io.raftwire.raft.driver.ClusterChanges;
import io.raftwire.raft.driver.ClusterMembers;
import io.raftwire.raft.driver.RaftDriver;
import io.raftwire.raftpb.ConfChange;
import java.time.Duration;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import reactor.core.publisher.Mono;
import reactor.netty.http.server.HttpServerRequest;
import reactor.netty.http.server.HttpServerResponse;

/**
 * The clients' API (Go: {@code httpapi.go}). Unlike Go's, it acknowledges a write only after
 * applying it, and its reads are linearizable.
 *
 * <ul>
 *   <li>{@code PUT /key} stores the body, which is UTF-8 of up to 16 MiB.
 *   <li>{@code GET /key} returns the value, or 404.
 *   <li>{@code POST /id} adds a member, whose peer URL is the body. Start that member with {@code
 *       join}. If the quorum would need it, start it before this request.
 *   <li>{@code DELETE /id} removes a member, which then exits.
 * </ul>
 *
 * <p>204 means that the change is committed and applied. An invalid request gets 400, and never
 * reaches the log. After a 503, the outcome is unknown.
 *
 * <p>The API does not authenticate its clients, so a Java member serves it only on loopback. Go's
 * program serves it on all interfaces.
 */
record HttpApi(RaftDriver raft, RaftLoop loop, KeyValueStore store, RaftHttpTransport transport) {

  private record Response(int status, String body) {}

  private static final Response DONE = new Response(204, "");
  private static final Response NOT_FOUND = new Response(404, "Failed to GET\n");
  private static final Response TIMED_OUT = new Response(503, "timeout; the outcome is unknown\n");

  private static final int MAX_BODY_BYTES = 16 << 20;
  private static final Duration TIMEOUT = Duration.ofSeconds(3);

  Mono<Void> handle(HttpServerRequest request, HttpServerResponse out) {
    out.header("Allow", "PUT, GET, POST, DELETE");
    return body(request)
        .flatMap(body -> route(request, body).timeout(TIMEOUT, Mono.just(TIMED_OUT)))
        .onErrorResume(IllegalArgumentException.class, e -> error(400, e.getMessage()))
        .onErrorResume(e -> error(503, e.getMessage()))
        .flatMap(r -> out.status(r.status()).sendString(Mono.just(r.body()), UTF_8).then());
  }

  private Mono<Response> route(HttpServerRequest request, String body) {
    // Netty returns each byte of the path as one character.
    String path = text("path", ByteString.copyFrom(request.uri(), ISO_8859_1));
    require(path.startsWith("/"), "path: %s (expected: a leading slash)", path);
    return switch (request.method().name()) {
      case "PUT" -> put(new Put(path, body).encode());
      case "GET" -> get(path);
      case "POST" -> change(ClusterChanges.addVoter(memberId(path), peerUrl(memberId(path), body)));
      case "DELETE" -> change(ClusterChanges.remove(memberId(path)));
      default -> error(405, "Method not allowed");
    };
  }

  private Mono<Response> put(ByteString data) {
    return loop.whenApplied(data).and(raft.propose(data)).thenReturn(DONE);
  }

  private Mono<Response> get(String key) {
    return raft.query(
        () -> store.get(key).map(value -> new Response(200, value)).orElse(NOT_FOUND));
  }

  private Mono<Response> change(ConfChange change) {
    MemberId id = MemberId.of(change.getNodeId());
    // A Go member panics at the removal of a member that it does not know.
    boolean removes = change.getType() == ConfChangeRemoveNode;
    String message = "id: %s (expected: " + (removes ? "one" : "none") + " of the members %s)";
    return raft.readIndex()
        .then(raft.members().map(ClusterMembers::voters).next())
        .doOnNext(voters -> require(voters.contains(id) == removes, message, id, voters))
        .then(raft.proposeConfChange(change))
        .then(raft.members().any(members -> members.voters().contains(id) != removes))
        .thenReturn(DONE);
  }

  private static MemberId memberId(String path) {
    String id = path.substring(1);
    require(id.matches("[1-9]\\d{0,17}"), "id: %s (expected: a positive decimal number)", id);
    return MemberId.of(Long.parseLong(id));
  }

  private PeerUrls peerUrl(MemberId id, String body) {
    PeerUrl url = PeerUrl.parse(body.strip());
    boolean secure = transport.config().tls() != null;
    String form = "peer URL: %s (expected: " + (secure ? "https" : "http") + "://host:port)";
    require(url.secure() == secure && url.port() != 0, form, url);
    // A voter that can never start would count against the quorum.
    Stream<PeerUrls> others =
        transport.peers().stream().filter(peer -> !peer.id().equals(id)).map(Peer::urls);
    boolean free =
        Stream.concat(others, transport.advertisedUrls().stream())
            .noneMatch(PeerUrls.of(url)::equals);
    require(free, "peer URL: %s (expected: one that no member has)", url);
    return PeerUrls.of(url);
  }

  private static Mono<String> body(HttpServerRequest request) {
    String tooLarge = "the body is too large (expected: at most %s bytes)";
    // The excess is read and discarded. Otherwise a client that still sends could get a reset.
    return request
        .receive()
        .map(buffer -> ByteString.copyFrom(buffer.nioBuffer()))
        .reduce(
            ByteString.EMPTY, (all, part) -> all.size() > MAX_BODY_BYTES ? all : all.concat(part))
        .doOnNext(body -> require(body.size() <= MAX_BODY_BYTES, tooLarge, MAX_BODY_BYTES))
        .map(body -> text("body", body));
  }

  // The JSON of a snapshot would replace any other bytes.
  private static String text(String name, ByteString bytes) {
    require(bytes.isValidUtf8(), "the %s is binary (expected: UTF-8)", name);
    return bytes.toStringUtf8();
  }

  private static Mono<Response> error(int status, @Nullable String message) {
    return Mono.just(new Response(status, message + "\n"));
  }

  @SuppressWarnings("AnnotateFormatMethod")
  static void require(boolean condition, String message, Object... values) {
    if (!condition) {
      throw new IllegalArgumentException(message.formatted(values));
    }
  }
}
