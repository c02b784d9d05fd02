// Copyright 2026 The Raftwire Authors
// SPDX-License-Identifier: Apache-2.0
package io.raftwire.http.group;

import io.raftwire.internal.Wakeups;
import static java.nio.charset.StandardCharsets.UTF_8;

import com.google.protobuf.ByteString;
import io.netty.buffer.ByteBuf;
import io.netty.channel.Channel;
import io.netty.handler.codec.http.HttpHeaderNames;
import io.raftwire.GroupRequest;
import io.raftwire.GroupRequest.Kind;
import io.raftwire.GroupResponse;
import io.raftwire.GroupResponse.Status;
import io.raftwire.http.codec.CorruptStreamException;
import io.raftwire.http.exchange.LateSignals;
import io.raftwire.http.exchange.ReceiveBudget;
import io.raftwire.http.server.LingeringClose;
import java.util.HashMap;
import java.util.Iterator;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.concurrent.Future;
import java.util.concurrent.TimeUnit;
import org.jspecify.annotations.Nullable;
import org.reactivestreams.Subscription;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;
import reactor.core.publisher.BaseSubscriber;
import reactor.core.publisher.Mono;
import reactor.core.publisher.Sinks;
import reactor.netty.http.server.HttpServerRequest;
import reactor.netty.http.server.HttpServerResponse;
import reactor.util.context.Context;

/**
 * Serves the frames of one HTTP request, and writes the responses in the order in which they are
 * ready. A request is charged to the gate's budget from its header until its last response is
 * written. A watch requests a value only when the client has asked for it and the previous one is
 * written, so a stalled watch holds none.
 *
 * <p>It runs on the connection's event loop. Only {@link Call#hookOnNext} is called on other
 * threads.
 */
final class ServerExchange implements FrameReader.Listener, FrameWriter.Source {

  private static final Logger log = LoggerFactory.getLogger(ServerExchange.class);

  // The heap of a pending request besides its frame. It also covers a small response.
  private static final int REQUEST_BYTES = 1024;
  // With more unwritten responses, the connection is not read.
  private static final int MAX_QUEUED = 64;
  // Refusals are not charged, so a client that leaves more of them unread is disconnected.
  private static final int MAX_QUEUED_REFUSALS = 256;
  private static final int MIN_TICKS = 5;

  private final Gate gate;
  private final Gate.Caller caller;
  private final Channel channel;
  private final FrameReader reader = new FrameReader(this);
  private final FrameWriter writer;
  private final Map<Long, Call> calls = new HashMap<>();
  private final Sinks.Empty<Void> finished = Sinks.empty();
  private @Nullable String authorization;
  private @Nullable Call writing;
  private boolean valueIsNext;
  private boolean bodyComplete;
  private boolean reading = true;
  private int silentTicks;
  private int refusals;

  // Guarded by this. The values of watches take turns with all other responses.
  private final Set<Call> responses = new LinkedHashSet<>();
  private final Set<Call> values = new LinkedHashSet<>();
  private long charged;

  ServerExchange(Gate gate, Gate.Caller caller, @Nullable String authorization) {
    this.gate = gate;
    this.caller = caller;
    this.authorization = authorization;
    this.channel = caller.connection.channel();
    this.writer = new FrameWriter(channel, this);
  }

  /** Completes once the request's body has ended, and all its requests have their responses. */
  Mono<Void> run(HttpServerRequest request, HttpServerResponse response) {
    caller.connection.exempt();
    long interval = Frames.KEEPALIVE_INTERVAL.toNanos();
    Mono<Void> frames =
        request.receive().doOnNext(this::read).doOnComplete(this::endBody).then(finished.asMono());
    return response
        .header(HttpHeaderNames.CONTENT_TYPE, Frames.MEDIA_TYPE)
        .header(GroupProtocol.STATUS, Status.OK.name())
        .header(GroupProtocol.NO_BUFFERING, "no")
        .sendHeaders()
        .then()
        .then(
            Mono.<Void, Future<?>>using(
                () ->
                    channel
                        .eventLoop()
                        .scheduleWithFixedDelay(
                            this::tick, interval, interval, TimeUnit.NANOSECONDS),
                ticks -> frames,
                this::release))
        // The status is sent already, so only the missing last chunk can report the failure.
        .onErrorResume(
            cause -> Mono.fromRunnable(() -> abort(cause.toString())).then(Mono.never()));
  }

  private void abort(String why) {
    log.debug("closing the exchange of {}: {}", channel.remoteAddress(), why);
    LingeringClose.closeAtOnce(channel);
  }

  private void release(Future<?> ticks) {
    ticks.cancel(false);
    writer.stop();
    List.copyOf(calls.values()).forEach(Call::forget);
  }

  private void tick() {
    long ticksPerTimeout = gate.timeout().toNanos() / Frames.KEEPALIVE_INTERVAL.toNanos();
    silentTicks = reading && !bodyComplete ? silentTicks + 1 : 0;
    if (silentTicks > Math.max(MIN_TICKS, 2 * ticksPerTimeout)) {
      abort("the client is silent");
    } else if (writer.tick() > Math.max(MIN_TICKS, 12 * ticksPerTimeout)) {
      abort("the client does not read");
    }
  }

  // ---- reading

  private void read(ByteBuf part) {
    silentTicks = 0;
    Wakeups.batch(() -> reader.read(part));
    if (queued() > MAX_QUEUED) {
      writer.drain();
    }
    if (refusals > MAX_QUEUED_REFUSALS) {
      throw new CorruptStreamException(refusals + " unread refusals");
    }
  }

  private synchronized int queued() {
    return responses.size();
  }

  private void endBody() {
    if (!reader.isBetweenFrames()) {
      throw new CorruptStreamException("the last frame is truncated");
    }
    bodyComplete = true;
    List.copyOf(calls.values()).forEach(Call::requestIfWanted);
    writer.wake();
  }

  @Override
  public boolean accept(int type, long id, long length) {
    Kind kind = Frames.kind(type);
    if (kind == null) {
      boolean empty = type == Frames.KEEPALIVE || type == Frames.NEXT || type == Frames.CANCEL;
      if (empty ? length > 0 : type != Frames.AUTHORIZATION || length > Frames.MAX_HEAD_BYTES) {
        throw new CorruptStreamException("a frame of type %d and %d bytes".formatted(type, length));
      }
      return true;
    }
    Call call = new Call(id, kind);
    if (calls.putIfAbsent(id, call) != null) {
      throw new CorruptStreamException("a second request with the id " + id);
    } else if (length > gate.maxBodyBytes() + Frames.MAX_HEAD_BYTES) {
      String problem = "request: %d bytes (expected: a body of at most %d bytes)";
      return call.refuse(
          GroupResponse.failure(
              Status.TOO_LARGE, false, problem.formatted(length, gate.maxBodyBytes())));
    }
    return call.admit(REQUEST_BYTES + length) || call.refuse(gate.noMemory(length, false));
  }

  @Override
  public void receive(int type, long id, byte[] payload) {
    Call call = calls.get(id);
    if (type == Frames.AUTHORIZATION) {
      authorization = payload.length == 0 ? null : new String(payload, UTF_8);
    } else if (call == null || type == Frames.KEEPALIVE) {
      // The request has completed while the frame was on its way.
    } else if (type == Frames.CANCEL) {
      call.cancelled();
    } else if (type == Frames.NEXT) {
      call.wanted = true;
      call.requestIfWanted();
    } else {
      call.start(payload);
    }
  }

  // ---- writing

  @Override
  public @Nullable ByteString next(ByteBuf out) {
    if (writing != null) {
      writing.written();
    }
    Call call = writing = poll();
    return call == null ? null : call.write(out);
  }

  private synchronized @Nullable Call poll() {
    valueIsNext = responses.isEmpty() || (!valueIsNext && !values.isEmpty());
    Iterator<Call> queue = (valueIsNext ? values : responses).iterator();
    if (!queue.hasNext()) {
      return null;
    }
    Call first = queue.next();
    queue.remove();
    return first;
  }

  @Override
  public void paused(boolean idle) {
    boolean congested = writer.isBlocked() && queued() > MAX_QUEUED;
    if (reading == congested) {
      reading = !congested;
      channel.config().setAutoRead(reading);
    }
    if (idle && bodyComplete && calls.isEmpty()) {
      finished.tryEmitEmpty();
    }
  }

  /** Charges bytes. A few always fit, so that a client at a full port can still make progress. */
  private synchronized boolean charge(long bytes) {
    if (bytes <= 0 || charged + bytes <= ReceiveBudget.FREE_BYTES) {
      gate.bytes().add(caller.owner, bytes);
    } else if (!gate.bytes().tryAdd(caller.owner, bytes)) {
      return false;
    }
    charged += bytes;
    return true;
  }

  /** One request. */
  private final class Call extends BaseSubscriber<GroupResponse> {
    final long id;
    final Kind kind;
    // Whether the client has asked for another value of a watch, and whether the service may emit
    // it.
    boolean wanted;
    private boolean requested = true;
    private boolean responded;
    private boolean last;
    private boolean refused;

    // Guarded by the exchange.
    private @Nullable GroupResponse response;
    private long requestBytes;
    private long responseBytes;
    private boolean forgotten;

    Call(long id, Kind kind) {
      this.id = id;
      this.kind = kind;
    }

    boolean admit(long bytes) {
      synchronized (ServerExchange.this) {
        requestBytes = charge(bytes) ? bytes : 0;
        return requestBytes > 0;
      }
    }

    /** Responds without reading the request, and returns false. */
    boolean refuse(GroupResponse refusal) {
      refused = true;
      refusals++;
      hookOnNext(refusal);
      return false;
    }

    void start(byte[] payload) {
      GroupRequest request;
      try {
        request = Frames.readRequest(kind, payload);
      } catch (IllegalArgumentException e) {
        hookOnNext(GroupResponse.failure(Status.INVALID, false, String.valueOf(e.getMessage())));
        return;
      }
      caller.exchange(request, authorization).subscribe(this);
    }

    @Override
    public Context currentContext() {
      return LateSignals.context();
    }

    @Override
    protected void hookOnSubscribe(Subscription subscription) {
      request(1);
    }

    @Override
    protected void hookOnNext(GroupResponse next) {
      ByteString body = next.body();
      long bytes = body == null || body.size() < REQUEST_BYTES ? 0 : body.size();
      synchronized (ServerExchange.this) {
        if (forgotten) {
          return;
        }
        boolean fits = bytes == 0 || charge(bytes);
        responseBytes = fits ? bytes : 0;
        response = fits ? next : gate.noMemory(bytes, kind == Kind.COMMAND);
        (kind == Kind.WATCH && fits && next.isOk() ? values : responses).add(this);
      }
      writer.wake();
    }

    ByteString write(ByteBuf out) {
      GroupResponse next;
      synchronized (ServerExchange.this) {
        next = Objects.requireNonNull(response);
        response = null;
      }
      if (!responded) {
        responded = true;
        caller.responded(kind, next);
      }
      last = kind != Kind.WATCH || !next.isOk();
      return Frames.write(out, id, next);
    }

    void written() {
      if (last) {
        forget();
        return;
      }
      synchronized (ServerExchange.this) {
        charge(-responseBytes);
        responseBytes = 0;
      }
      requested = false;
      requestIfWanted();
    }

    // After the body has ended, only the socket can slow a watch down.
    void requestIfWanted() {
      if (!requested && (wanted || bodyComplete)) {
        requested = true;
        wanted = false;
        request(1);
      }
    }

    @SuppressWarnings("ReferenceEquality") // The writer holds the response of one call.
    void cancelled() {
      // The rest of a response that is being written stays charged.
      if (this == writing) {
        last = true;
      } else {
        forget();
      }
    }

    /** Cancels the request if it is still running, and releases everything. */
    void forget() {
      synchronized (ServerExchange.this) {
        if (forgotten) {
          return;
        }
        forgotten = true;
        responses.remove(this);
        values.remove(this);
        charge(-requestBytes - responseBytes);
        responseBytes = 0;
      }
      calls.remove(id);
      refusals -= refused ? 1 : 0;
      // A single response is followed by its completion, which a cancellation could overtake.
      if (!last || kind == Kind.WATCH) {
        dispose();
      }
    }
  }
}
