// Copyright 2026 The Raftwire Authors
// SPDX-License-Identifier: Apache-2.0
package io.raftwire.http.internal.stream;

import io.netty.handler.codec.http.HttpHeaders;
import io.netty.handler.codec.http.HttpResponseStatus;
import io.raftwire.MemberId;
import io.raftwire.http.config.RaftHttpConfig;
import io.raftwire.http.internal.headers.PeerHeaders;
import io.raftwire.http.internal.server.AcceptedConnection;
import io.raftwire.http.internal.server.Callers;
import io.raftwire.http.internal.server.Refusal;
import io.raftwire.internal.LogLimiter;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;
import reactor.core.publisher.Mono;
import reactor.netty.http.server.HttpServerRequest;
import reactor.netty.http.server.HttpServerResponse;

/** Handles stream requests (rafthttp's {@code streamHandler}). */
public final class StreamHandler {

  private static final Logger log = LoggerFactory.getLogger(StreamHandler.class);

  /** Looks up the writer for a peer and a stream type. */
  @FunctionalInterface
  public interface Writers {
    /** Returns the writer, or null if the id is not a peer. */
    @Nullable StreamWriter writer(MemberId peer, StreamType type);
  }

  private final RaftHttpConfig config;
  private final Callers callers;
  private final Writers writers;
  private final StreamLoops loops;
  private final LogLimiter removed = new LogLimiter();
  private final LogLimiter wrongRecipient = new LogLimiter();

  /** Creates the handler of the local member. */
  public StreamHandler(RaftHttpConfig config, Callers callers, Writers writers, StreamLoops loops) {
    this.config = config;
    this.callers = callers;
    this.writers = writers;
    this.loops = loops;
  }

  /**
   * Handles one request under {@code /raft/stream/}.
   *
   * @return a mono that never completes, because the stream lasts as long as its connection; fails
   *     with a {@link Refusal} if the request is rejected
   */
  public Mono<Void> handle(HttpServerRequest request, HttpServerResponse response) {
    String path = request.fullPath();
    int slash = path.lastIndexOf('/');
    StreamType type = StreamType.ofPath(path.substring(0, slash));
    if (type == null) {
      throw new Refusal(HttpResponseStatus.NOT_FOUND, "invalid path");
    }
    MemberId caller;
    try {
      caller = MemberId.parse(path.substring(slash + 1));
    } catch (IllegalArgumentException e) {
      throw new Refusal(HttpResponseStatus.NOT_FOUND, "invalid from");
    }
    StreamWriter writer = writer(request.requestHeaders(), type, caller);
    boolean raftwire =
        loops
            .handshake()
            .accept(
                writer.member(),
                writer.attached(),
                request.requestHeaders(),
                response.responseHeaders(),
                AcceptedConnection.channel(request));
    return loops.accept(response, channel -> writer.attach(channel, raftwire));
  }

  private StreamWriter writer(HttpHeaders headers, StreamType type, MemberId caller) {
    String label = type.channel().label();
    if (callers.isRemoved(caller)) {
      removed.warn(
          log, "{}: refused {} stream to {}, which was removed", config.id(), label, caller);
      throw new Refusal(HttpResponseStatus.GONE, "removed member");
    }
    StreamWriter writer = writers.writer(caller, type);
    if (writer == null) {
      callers.learnRemote(caller, PeerHeaders.peerUrls(headers));
      log.debug("{}: refused {} stream to {}, which is not a peer", config.id(), label, caller);
      throw new Refusal(HttpResponseStatus.NOT_FOUND, "error sender not found");
    }
    String to = PeerHeaders.to(headers);
    if (!config.id().toString().equals(to)) {
      wrongRecipient.warn(
          log,
          "{}: refused {} stream to {}: the request is addressed to \"{}\"",
          config.id(),
          label,
          caller,
          to);
      throw new Refusal(HttpResponseStatus.PRECONDITION_FAILED, "to field mismatch");
    }
    return writer;
  }
}
