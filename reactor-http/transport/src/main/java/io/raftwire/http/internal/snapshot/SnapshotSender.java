// Copyright 2026 The Raftwire Authors
// SPDX-License-Identifier: Apache-2.0
package io.raftwire.http.internal.snapshot;

import static io.raftwire.http.internal.snapshot.BandwidthLimiter.MAX_SLICE_BYTES;

import io.netty.buffer.ByteBuf;
import io.netty.buffer.Unpooled;
import io.netty.channel.Channel;
import io.netty.channel.EventLoop;
import io.netty.handler.codec.http.HttpHeaderNames;
import io.netty.handler.codec.http.HttpHeaders;
import io.netty.handler.codec.http.HttpResponseStatus;
import io.raftwire.LinkException;
import io.raftwire.LinkFailure;
import io.raftwire.LinkFailure.Reason;
import io.raftwire.MessageClass;
import io.raftwire.Payloads;
import io.raftwire.PeerChannel;
import io.raftwire.PeerRecorder;
import io.raftwire.PeerRecorder.Direction;
import io.raftwire.PeerUrl;
import io.raftwire.http.internal.codec.Compressor;
import io.raftwire.http.internal.codec.MessageBody;
import io.raftwire.http.internal.dial.HttpClients;
import io.raftwire.http.internal.headers.Extensions;
import io.raftwire.http.internal.headers.PeerHeaders;
import io.raftwire.http.internal.netty.Failures;
import io.raftwire.http.internal.netty.LateSignals;
import io.raftwire.http.internal.remote.PeerResponses;
import io.raftwire.http.internal.remote.ProgressTimeout;
import io.raftwire.http.internal.remote.RemoteMember;
import io.raftwire.http.internal.snapshot.SnapshotHandler.Part;
import io.raftwire.internal.LogLimiter;
import io.raftwire.internal.TransportThreads;
import io.raftwire.raftpb.Message;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import java.util.concurrent.atomic.AtomicLong;
import org.jspecify.annotations.Nullable;
import org.reactivestreams.Publisher;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;
import reactor.core.publisher.Flux;
import reactor.core.publisher.Mono;
import reactor.core.publisher.Operators;
import reactor.core.publisher.SignalType;
import reactor.netty.ByteBufFlux;
import reactor.netty.NettyOutbound;
import reactor.netty.http.client.HttpClientResponse;

/** Sends snapshots to one peer, each over a dedicated connection. */
public final class SnapshotSender {

  private static final Logger log = LoggerFactory.getLogger(SnapshotSender.class);
  private static final PeerChannel CHANNEL = PeerChannel.SNAPSHOT;
  private static final String PATH = "/raft/snapshot";
  // Where rafthttp expects a snapshot in its message.
  private static final String MESSAGE_PATH = "/raft";

  private final RemoteMember member;
  private final HttpClients clients;
  private final BandwidthLimiter limiter;
  private final String path;
  // Whether all lines are at debug level, because a host may transfer thousands of snapshots in a
  // row. A failure still reaches the sending group and both recorders.
  private final boolean quiet;
  // Raft repeats a snapshot that has failed or was rejected, which would flood the log.
  private final LogLimiter lines = new LogLimiter(10, LogLimiter.INTERVAL, System::nanoTime);
  private final LogLimiter failures = new LogLimiter();

  /** Creates the sender for a peer. */
  public SnapshotSender(RemoteMember member, HttpClients clients, BandwidthLimiter limiter) {
    this(member, clients, limiter, PATH);
  }

  /** Creates a sender for one of many groups, which has a path of its own and logs quietly. */
  public SnapshotSender(
      RemoteMember member, HttpClients clients, BandwidthLimiter limiter, String path) {
    this.path = path;
    this.quiet = !path.equals(PATH);
    this.member = member;
    this.clients = clients;
    this.limiter = limiter;
  }

  /** Sends a snapshot whose data is in its message, in the form of any other posted message. */
  public Mono<Void> send(Message snapshot) {
    Flux<ByteBuf> message =
        Flux.defer(() -> Flux.fromIterable(MessageBody.pieces(snapshot, MAX_SLICE_BYTES)));
    return Mono.defer(() -> new Transfer(snapshot, true, size(snapshot)).post(message));
  }

  /** Sends a snapshot with a body from a publisher. Releases every buffer. */
  public Mono<Void> send(Message snapshot, Publisher<ByteBuf> body) {
    return Mono.defer(() -> new Transfer(snapshot, false, null).post(body));
  }

  /** Sends a snapshot with a body from a file. */
  public Mono<Void> send(Message snapshot, Path file) {
    return Mono.fromCallable(() -> size(file))
        .subscribeOn(TransportThreads.WORKERS)
        .onErrorMap(cause -> new LinkException(member.id(), ofBody(cause)))
        .flatMap(
            size ->
                new Transfer(snapshot, false, size)
                    .post(ByteBufFlux.fromPath(file, limiter.sliceBytes())));
  }

  private static long size(Path file) throws IOException {
    if (!Files.isRegularFile(file)) {
      throw new IOException("snapshot body: " + file + " (expected: a regular file)");
    }
    return Files.size(file);
  }

  // protobuf returns the size as an int, so 2 to 4 GiB overflow to a negative value.
  private static long size(Message snapshot) {
    return Integer.toUnsignedLong(snapshot.getSerializedSize());
  }

  private void info(String format, Object... arguments) {
    if (quiet) {
      log.debug(format, arguments);
    } else {
      lines.info(log, format, arguments);
    }
  }

  private static LinkFailure ofBody(Throwable cause) {
    return new LinkFailure(CHANNEL, "post", Reason.LOCAL, Failures.text(cause), cause);
  }

  /** An outbound snapshot transfer. */
  private final class Transfer {

    private final Message snapshot;
    // Whether the message is itself the body, instead of a frame that precedes the body.
    private final boolean inMessage;
    private final @Nullable Long bodySize;
    private final PeerUrl url = member.urls().pick();
    private final boolean compresses;
    private final long startNanos = System.nanoTime();
    private final AtomicLong sentBytes = new AtomicLong();
    private volatile @Nullable Channel connection;
    private volatile PeerRecorder.Request request = PeerRecorder.Request.UNOBSERVED;
    // Whether the status is that of a host whose group refuses the snapshot, or cannot store it.
    private volatile boolean refusedByGroup;

    // Guarded by this.
    private boolean ended;

    /**
     * @param bodySize null if unknown in advance
     */
    Transfer(Message snapshot, boolean inMessage, @Nullable Long bodySize) {
      this.snapshot = snapshot;
      this.inMessage = inMessage;
      this.compresses = !inMessage && member.config().compression() && member.terms().raftwire();
      this.bodySize = bodySize;
    }

    Mono<Void> post(Publisher<ByteBuf> body) {
      member.recorder().snapshotStarted(Direction.SEND, bodySize == null ? -1 : bodySize);
      long limit = member.maxMessageBytes();
      if (inMessage && size(snapshot) > limit) {
        String owner = limit < member.config().maxMessageBytes() ? "the peer's" : "the local";
        return Mono.error(failed(tooLarge(Reason.LOCAL, owner + " maxMessageBytes is " + limit)));
      }
      info("{}: sending snapshot {} to peer {}", member.local(), index(), member.id());
      Mono<Void> exchange =
          clients
              .dedicated(url, CHANNEL)
              .headers(this::head)
              .post()
              .uri(uri())
              .send((request, out) -> out.send(content(body, attach(out))))
              .response(this::check)
              .then();
      return ProgressTimeout.limit(exchange, member, CHANNEL, this::progress)
          .doOnSuccess(ignored -> succeeded())
          .onErrorMap(cause -> failed(Failures.of(CHANNEL, "post", cause)))
          .doFinally(this::cancelled)
          // The caller's onErrorContinue would leave gaps in the body.
          .onErrorStop()
          .contextWrite(LateSignals.context());
    }

    private String uri() {
      boolean extended = compresses || Payloads.isPayload(snapshot);
      if (inMessage) {
        return extended ? Extensions.PATH : MESSAGE_PATH;
      }
      return extended && path.equals(PATH) ? Extensions.PATH + "/snapshot" : path;
    }

    private Mono<Void> check(HttpClientResponse response, Flux<ByteBuf> text) {
      HttpResponseStatus status = response.status();
      refusedByGroup =
          status.equals(HttpResponseStatus.CONFLICT)
              || status.equals(HttpResponseStatus.INTERNAL_SERVER_ERROR);
      return PeerResponses.checkPostResponse(member, CHANNEL, response, text)
          // The limit of a peer that has not opened a stream is known only from its response.
          .onErrorMap(
              cause -> inMessage && status.equals(HttpResponseStatus.REQUEST_ENTITY_TOO_LARGE),
              cause -> {
                String limit = Failures.of(CHANNEL, "post", cause).detail();
                return new LinkException(member.id(), tooLarge(Reason.REFUSED, limit));
              });
    }

    private LinkFailure tooLarge(Reason reason, String limit) {
      String detail =
          "a snapshot message of %s bytes is too large (%s); raise maxMessageBytes on all members,"
              + " or send the snapshot as a file";
      return LinkFailure.of(CHANNEL, "post", reason, detail.formatted(size(snapshot), limit));
    }

    private EventLoop attach(NettyOutbound out) {
      out.withConnection(opened -> connection = opened.channel());
      return Objects.requireNonNull(connection).eventLoop();
    }

    // Reactor Netty takes megabytes from the body at a time, and a thin link needs minutes for
    // them.
    private long progress() {
      Channel channel = connection;
      return sentBytes.get() - (channel == null ? 0 : channel.bytesBeforeWritable());
    }

    // Runs after the cancellation has propagated, so the recorder may remove the peer immediately.
    private void cancelled(SignalType signal) {
      if (signal == SignalType.CANCEL) {
        failed(LinkFailure.of(CHANNEL, "post", Reason.LOCAL, "it was cancelled"));
      }
    }

    private void head(HttpHeaders headers) {
      headers.set(
          HttpHeaderNames.CONTENT_TYPE,
          inMessage ? "application/protobuf" : "application/octet-stream");
      if (quiet) {
        PeerHeaders.to(headers, member.id());
      }
      if (compresses) {
        headers.set(PeerHeaders.ENCODING, PeerHeaders.DEFLATE);
      } else if (bodySize != null) {
        long frameBytes = inMessage ? 0 : Long.BYTES + size(snapshot);
        headers.set(HttpHeaderNames.CONTENT_LENGTH, frameBytes + bodySize);
      }
      request = member.recorder().request(CHANNEL, headers::set);
    }

    private Flux<ByteBuf> content(Publisher<ByteBuf> body, EventLoop loop) {
      Flux<ByteBuf> slices = compresses ? sliced(body).map(this::compress) : sliced(body);
      // A body that reads or computes on request would keep the event loop from its other channels.
      Flux<ByteBuf> limited = limiter.limit(slices.subscribeOn(TransportThreads.WORKERS), loop);
      return inMessage ? limited : Flux.concat(Mono.fromSupplier(this::frame), limited);
    }

    // Each slice has its own compressor, so that a cancellation leaves no native memory behind.
    private ByteBuf compress(ByteBuf slice) {
      int rawBytes = slice.readableBytes();
      ByteBuf compressed = Unpooled.buffer();
      try (Compressor compressor = new Compressor()) {
        compressor.compress(slice, compressed);
      } finally {
        slice.release();
      }
      member.recorder().compressed(CHANNEL, rawBytes, compressed.readableBytes());
      return compressed;
    }

    private ByteBuf frame() {
      return Unpooled.wrappedBuffer(
          Unpooled.copyLong(snapshot.getSerializedSize()),
          Unpooled.wrappedBuffer(snapshot.toByteArray()));
    }

    // Reactor Netty's discard hook releases what is not sent. Hooks add up, so a further one for
    // buffers would release each of those buffers twice.
    private Flux<ByteBuf> sliced(Publisher<ByteBuf> body) {
      Duration maxDelay = member.config().linkTimeout().dividedBy(5);
      return Flux.from(body)
          .hide() // With fusion, discarding a generated body would generate all of it.
          .transform(
              Operators.<ByteBuf, ByteBuf>lift(
                  (source, actual) -> new BodySubscriber(actual, maxDelay)))
          // concatMapIterable discards an item twice if that arrives during its cancellation.
          .map(bytes -> new Part(null, bytes))
          .concatMapIterable(part -> slices(part.take(), limiter.sliceBytes()), 1)
          .doOnDiscard(Part.class, Part::drop)
          .doOnNext(this::count)
          .onErrorMap(cause -> new LinkException(member.id(), ofBody(cause)));
    }

    private synchronized void count(ByteBuf slice) {
      // The body's thread may still emit a slice, which would remain in the progress for ever.
      if (!ended) {
        sentBytes.addAndGet(slice.readableBytes());
        member.recorder().snapshotProgress(Direction.SEND, slice.readableBytes());
      }
    }

    /** Stops counting and returns true, unless the transfer has already terminated. */
    private synchronized boolean terminate() {
      boolean first = !ended;
      ended = true;
      return first;
    }

    private void succeeded() {
      if (!terminate()) {
        return;
      }
      Duration elapsed = Duration.ofNanos(System.nanoTime() - startNanos);
      long bytes = (inMessage ? 0 : size(snapshot)) + sentBytes.get();
      member.seen();
      member.status().postSucceeded(CHANNEL);
      member.recorder().sent(CHANNEL, MessageClass.SNAPSHOT, 1, bytes);
      member.recorder().snapshotEnded(Direction.SEND, sentBytes.get(), elapsed, null);
      request.ended(null);
      info(
          "{}: sent snapshot {} of {} bytes to peer {} in {} ms",
          member.local(),
          index(),
          sentBytes,
          member.id(),
          elapsed.toMillis());
    }

    private LinkException failed(LinkFailure cause) {
      if (terminate()) {
        // A local failure does not indicate that the peer is unhealthy. Neither does a host's
        // refusal, which concerns one group.
        boolean refused = cause.reason() == Reason.REFUSED || cause.reason() == Reason.BUSY;
        if (cause.reason() != Reason.LOCAL && !(quiet && refused)) {
          member.urls().failed(url);
          member.status().failed(cause);
        } else if (cause.reason() == Reason.REFUSED && !refusedByGroup) {
          // Another host or a proxy may have responded. Open streams would never leave its URL.
          member.urls().failed(url);
        }
        Duration elapsed = Duration.ofNanos(System.nanoTime() - startNanos);
        member.recorder().sendFailed(CHANNEL);
        member.recorder().snapshotEnded(Direction.SEND, sentBytes.get(), elapsed, cause.reason());
        request.ended(cause);
        String line = "{}: failed to send snapshot {} to peer {} ({})";
        if (quiet) {
          log.debug(line, member.local(), index(), member.id(), cause);
        } else {
          failures.warn(log, line, member.local(), index(), member.id(), cause);
        }
      }
      return new LinkException(member.id(), cause);
    }

    private String index() {
      return Long.toUnsignedString(snapshot.getSnapshot().getMetadata().getIndex());
    }
  }

  private static List<ByteBuf> slices(ByteBuf bytes, int sliceBytes) {
    if (bytes.readableBytes() <= sliceBytes) {
      return List.of(bytes);
    }
    List<ByteBuf> slices = new ArrayList<>();
    while (bytes.isReadable()) {
      slices.add(bytes.readRetainedSlice(Math.min(sliceBytes, bytes.readableBytes())));
    }
    bytes.release();
    return slices;
  }
}
