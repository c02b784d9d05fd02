// Copyright 2026 The Raftwire Authors
// SPDX-License-Identifier: Apache-2.0
package io.raftwire.http.internal.stream;

import io.netty.channel.Channel;
import io.netty.handler.codec.http.HttpHeaders;
import io.netty.handler.codec.http.HttpResponseStatus;
import io.raftwire.PeerChannel;
import io.raftwire.http.config.RaftHttpConfig;
import io.raftwire.http.internal.headers.PeerHeaders;
import io.raftwire.http.internal.netty.PeerPipeline;
import io.raftwire.http.internal.remote.DialledPeer;
import io.raftwire.http.internal.remote.RemoteMember;
import io.raftwire.http.internal.remote.StreamTerms;
import io.raftwire.http.internal.server.Refusal;
import io.raftwire.internal.LogLimiter;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.nio.charset.StandardCharsets;
import java.security.MessageDigest;
import java.security.NoSuchAlgorithmException;
import java.time.Duration;
import java.util.HexFormat;
import java.util.List;
import java.util.Objects;
import java.util.UUID;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * The headers that Raftwire adds to a stream's request and response, and that etcd ignores.
 * Thread-safe.
 *
 * <p>The request names the reader's size limit and idle timeout, offers compression, and carries a
 * token that is secret and differs for each peer. The response carries the digest of the token that
 * the responder uses in its own requests to the caller. So when A has dialled B's URL, A can
 * recognize B's requests, but a client that dials B in A's name learns nothing with which it could
 * imitate them.
 */
public final class StreamHandshake {

  private static final Logger log = LoggerFactory.getLogger(StreamHandshake.class);

  private static final String TOKEN = "X-Raftwire-Token";
  private static final String TOKEN_DIGEST = "X-Raftwire-Token-Digest";
  private static final String MAX_MESSAGE_BYTES = "X-Raftwire-Max-Message-Bytes";
  private static final String IDLE_MILLIS = "X-Raftwire-Idle-Millis";

  // Not Accept-Encoding, to which a proxy might respond with an encoding of its own.
  private static final String ACCEPT_ENCODING = "X-Raftwire-Accept-Encoding";

  private final String secret = digest(UUID.randomUUID().toString());
  private final LogLimiter refused = new LogLimiter();

  StreamHandshake() {}

  /** Sets the headers of a request for a stream from a member. */
  void request(RemoteMember member, PeerChannel kind, HttpHeaders request) {
    if (kind == PeerChannel.MSGAPP) {
      request.set(ACCEPT_ENCODING, PeerHeaders.DEFLATE);
    }
    request.set(TOKEN, token(member));
    request.set(MAX_MESSAGE_BYTES, member.config().maxMessageBytes());
    request.set(IDLE_MILLIS, member.config().stallTimeout().toMillis());
  }

  /**
   * Remembers, until the connection closes, which process has accepted a request.
   *
   * @return how long the stream may be silent
   */
  Duration accepted(RemoteMember member, HttpHeaders response, Channel channel) {
    DialledPeer peer = new DialledPeer(response.get(TOKEN_DIGEST), address(channel));
    member.dialled().add(peer);
    PeerPipeline.compression(
        channel, PeerHeaders.isCompressed(response) ? ChunkDecompressor::new : null);
    channel.closeFuture().addListener(closed -> member.dialled().remove(peer));
    // etcd sends its link heartbeats at a fixed interval, whatever the request says.
    RaftHttpConfig config = member.config();
    return peer.tokenDigest() == null ? config.linkTimeout() : config.stallTimeout();
  }

  /**
   * Checks a request that claims to be a member's, adopts its terms, and sets the response headers.
   *
   * @param replaces whether the request would replace an open stream
   * @return whether the caller is Raftwire, and not etcd
   * @throws Refusal if the member is connected, and the caller is another process
   */
  public boolean accept(
      RemoteMember member,
      boolean replaces,
      HttpHeaders request,
      HttpHeaders response,
      Channel channel) {
    String token = request.get(TOKEN);
    InetAddress address = address(channel);
    if (replaces && isOtherProcess(member, token, address)) {
      String problem =
          "id: %s is in use by a connected peer (expected: an id of its own for each member or host)"
              .formatted(member.id());
      refused.warn(
          log, "{}: refused a stream to {}: {}", member.local(), channel.remoteAddress(), problem);
      throw new Refusal(HttpResponseStatus.CONFLICT, problem);
    }
    RaftHttpConfig config = member.config();
    long idleMillis =
        Math.max(
            RaftHttpConfig.MIN_STALL_TIMEOUT.toMillis(),
            positive(request, IDLE_MILLIS, Long.MAX_VALUE));
    member.terms(
        new StreamTerms(
            positive(request, MAX_MESSAGE_BYTES, config.maxMessageBytes()),
            Duration.ofMillis(Math.min(idleMillis, config.linkTimeout().toMillis())),
            address,
            token != null));
    if (token != null) {
      response.set(TOKEN_DIGEST, digest(token(member)));
    }
    boolean compresses =
        config.compression() && PeerHeaders.DEFLATE.equals(request.get(ACCEPT_ENCODING));
    if (compresses) {
      response.set(PeerHeaders.ENCODING, PeerHeaders.DEFLATE);
    }
    PeerPipeline.compression(
        channel, compresses ? () -> new ChunkCompressor(member.recorder()) : null);
    return token != null;
  }

  // A member that has restarted is accepted as soon as the streams from its former process have
  // closed or timed out.
  private static boolean isOtherProcess(
      RemoteMember member, @Nullable String token, @Nullable InetAddress address) {
    List<DialledPeer> peers = List.copyOf(member.dialled());
    String digest = token == null ? null : digest(token);
    return !peers.isEmpty()
        && peers.stream().noneMatch(peer -> mayBe(peer, member, digest, address));
  }

  private static boolean mayBe(
      DialledPeer peer,
      RemoteMember member,
      @Nullable String digest,
      @Nullable InetAddress address) {
    if (peer.tokenDigest() != null) {
      return peer.tokenDigest().equals(digest);
    }
    // etcd has no token. Its address identifies it only if it has called from that address before,
    // which it does not through a proxy or NAT.
    return Objects.equals(peer.address(), address)
        || !Objects.equals(peer.address(), member.terms().address());
  }

  private static long positive(HttpHeaders headers, String name, long absent) {
    String text = headers.get(name);
    if (text == null) {
      return absent;
    }
    if (!text.matches("[1-9][0-9]{0,17}")) {
      throw new Refusal(
          HttpResponseStatus.BAD_REQUEST, name + ": invalid (expected: a number > 0)");
    }
    return Long.parseLong(text);
  }

  private static @Nullable InetAddress address(Channel channel) {
    return channel.remoteAddress() instanceof InetSocketAddress ip ? ip.getAddress() : null;
  }

  private String token(RemoteMember member) {
    return digest(secret + "/" + member.id() + "/" + secret);
  }

  private static String digest(String text) {
    try {
      return HexFormat.of()
          .formatHex(
              MessageDigest.getInstance("SHA-256").digest(text.getBytes(StandardCharsets.UTF_8)));
    } catch (NoSuchAlgorithmException e) {
      throw new AssertionError("every JVM has SHA-256", e);
    }
  }
}
