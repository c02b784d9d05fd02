// Copyright 2026 The Raftwire Authors
// SPDX-License-Identifier: Apache-2.0
package io.raftwire.http.internal.remote;

import io.netty.buffer.ByteBuf;
import io.netty.handler.codec.http.HttpHeaders;
import io.netty.handler.codec.http.HttpResponseStatus;
import io.raftwire.LinkException;
import io.raftwire.LinkFailure;
import io.raftwire.LinkFailure.Reason;
import io.raftwire.PeerChannel;
import io.raftwire.http.config.ProtocolVersion;
import io.raftwire.http.internal.headers.Extensions;
import io.raftwire.http.internal.headers.PeerHeaders;
import io.raftwire.http.internal.netty.Failures;
import java.nio.charset.StandardCharsets;
import reactor.core.publisher.Flux;
import reactor.core.publisher.Mono;
import reactor.netty.http.client.HttpClientResponse;

/**
 * Interprets a peer's responses. Streams and POSTs differ only in the statuses that mean "accepted"
 * and "member removed" (rafthttp's {@code checkPostResponse} and {@code streamReader.dial}). Unlike
 * etcd, this class believes those only if the response names the local member's cluster.
 */
public final class PeerResponses {

  private static final int MAX_TEXT_BYTES = 256;
  private static final String NO_MEMBER =
      ": no member of this cluster responds at this URL (expected: its X-Etcd-Cluster-ID)";

  private PeerResponses() {}

  /**
   * Checks the response to a POST: completes if the peer accepted the request, and fails with a
   * {@link LinkException} otherwise.
   */
  public static Mono<Void> checkPostResponse(
      RemoteMember member, PeerChannel channel, HttpClientResponse response, Flux<ByteBuf> body) {
    return isFromMember(member, response, HttpResponseStatus.NO_CONTENT)
        ? body.then()
        : refused(member, channel, response, HttpResponseStatus.FORBIDDEN, body);
  }

  /** Returns whether a response has the given status, and comes from a member of the cluster. */
  public static boolean isFromMember(
      RemoteMember member, HttpClientResponse response, HttpResponseStatus status) {
    return response.status().equals(status) && namesCluster(member, response);
  }

  private static boolean namesCluster(RemoteMember member, HttpClientResponse response) {
    return PeerHeaders.isOfCluster(response.responseHeaders(), member.config());
  }

  /**
   * Converts an unexpected response to a {@link LinkException}, and emits the corresponding events.
   *
   * @param removed the status with which a peer reports that the local member was removed
   * @param body the response body, of which only the first buffer is read
   */
  public static <T> Mono<T> refused(
      RemoteMember member,
      PeerChannel channel,
      HttpClientResponse response,
      HttpResponseStatus removed,
      Flux<ByteBuf> body) {
    int code = response.status().code();
    // The body of a web page explains nothing, and may never arrive.
    if (code < HttpResponseStatus.BAD_REQUEST.code() && !namesCluster(member, response)) {
      LinkFailure failure = failure(channel, Reason.PROTOCOL, "status " + code + NO_MEMBER);
      return Mono.error(new LinkException(member.id(), failure));
    }
    return text(body)
        .flatMap(
            text -> {
              LinkFailure failure = failure(member, channel, response, removed, text);
              return Mono.error(new LinkException(member.id(), failure));
            });
  }

  private static LinkFailure failure(
      RemoteMember member,
      PeerChannel channel,
      HttpClientResponse response,
      HttpResponseStatus removed,
      String text) {
    HttpResponseStatus status = response.status();
    HttpHeaders headers = response.responseHeaders();
    // A proxy or another service at a member's former address would otherwise stop all members.
    if (isFromMember(member, response, removed)) {
      LinkFailure failure =
          failure(
              channel,
              Reason.REMOVED,
              "the local member " + member.local() + " was removed from the cluster");
      member.reportRemoved(failure);
      return failure;
    }
    if (status.equals(HttpResponseStatus.PRECONDITION_FAILED)) {
      if (text.equals(PeerHeaders.CLUSTER_ID_MISMATCH)) {
        String remote = PeerHeaders.clusterId(headers);
        member.clusterIdMismatch(remote);
        return failure(
            channel,
            Reason.CLUSTER_ID,
            "the peer's cluster is \"" + remote + "\", not " + member.config().clusterId());
      }
      if (text.equals(PeerHeaders.INCOMPATIBLE_VERSION)) {
        String detail =
            "the peer, at version "
                + PeerHeaders.serverVersion(headers)
                + ", refuses version "
                + member.config().serverVersion()
                + " with minimum "
                + ProtocolVersion.MIN_CLUSTER;
        member.incompatibleVersion(detail);
        return failure(channel, Reason.VERSION, detail);
      }
    }
    if (status.equals(HttpResponseStatus.NOT_FOUND)
        && response.fullPath().startsWith(Extensions.PATH)) {
      return failure(
          channel, Reason.REFUSED, "status 404: only Raftwire accepts payloads and compression");
    }
    // A member names its cluster in these two, but not in an error that precedes its endpoints.
    boolean noEndpoint =
        status.equals(HttpResponseStatus.NOT_FOUND)
            || status.equals(HttpResponseStatus.METHOD_NOT_ALLOWED);
    if (noEndpoint && PeerHeaders.clusterId(headers).isEmpty()) {
      return failure(channel, Reason.REFUSED, "status " + status.code() + NO_MEMBER);
    }
    return failure(
        channel,
        channel == PeerChannel.SNAPSHOT && status.equals(HttpResponseStatus.TOO_MANY_REQUESTS)
            ? Reason.BUSY
            : Reason.REFUSED,
        "status " + status.code() + (text.isEmpty() ? "" : ": " + Failures.printable(text)));
  }

  private static LinkFailure failure(PeerChannel channel, Reason reason, String detail) {
    return LinkFailure.of(channel, "response", reason, detail);
  }

  private static Mono<String> text(Flux<ByteBuf> body) {
    return body.next()
        .map(
            bytes ->
                bytes
                    .toString(
                        bytes.readerIndex(),
                        Math.min(bytes.readableBytes(), MAX_TEXT_BYTES),
                        StandardCharsets.UTF_8)
                    .strip())
        .onErrorComplete()
        .defaultIfEmpty("");
  }
}
