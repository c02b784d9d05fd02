// Copyright 2026 The Raftwire Authors
// SPDX-License-Identifier: Apache-2.0
package io.raftwire.http.client.internal;

import static java.nio.charset.StandardCharsets.UTF_8;

import com.google.protobuf.ByteString;
import io.netty.buffer.ByteBuf;
import io.netty.channel.Channel;
import io.netty.channel.MaxMessagesRecvByteBufAllocator;
import io.netty.handler.codec.http.HttpHeaderNames;
import io.raftwire.group.GroupRequest;
import io.raftwire.group.GroupRequest.Kind;
import io.raftwire.group.GroupResponse;
import io.raftwire.group.GroupResponse.Status;
import io.raftwire.http.internal.netty.CorruptStreamException;
import io.raftwire.http.internal.netty.LateSignals;
import io.raftwire.http.internal.server.LingeringClose;
import io.raftwire.http.internal.server.ReceiveBudget;
import io.raftwire.http.tls.PeerTls;
import io.raftwire.internal.Wakeups;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.HashSet;
import java.util.Iterator;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Queue;
import java.util.Set;
import java.util.concurrent.Future;
import java.util.concurrent.TimeUnit;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;
import org.reactivestreams.Subscription;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;
import reactor.core.Disposable;
import reactor.core.publisher.BaseSubscriber;
import reactor.core.publisher.Flux;
import reactor.core.publisher.Mono;
import reactor.core.publisher.Sinks;
import reactor.netty.http.server.HttpServerRequest;
import reactor.netty.http.server.HttpServerResponse;
import reactor.util.context.Context;

/**
 * Serves the frames of one HTTP request, and writes the responses in the order in which they are
 * ready. A request is charged to the gate's budget from its first byte until its last response is
 * written. A watch requests a value only when the client has asked for it and the previous one is
 * written, so a stalled watch holds none.
 *
 * <p>It runs on the connection's event loop. Only the subscribers' {@code hookOnNext} is called on
 * other threads.
 */
final class ServerExchange implements FrameReader.Listener, FrameWriter.Source {

  private static final Logger log = LoggerFactory.getLogger(ServerExchange.class);

  // The heap of a pending request besides its frame. It also covers a small response.
  private static final int REQUEST_BYTES = 1024;
  // The heap of each host that a response describes.
  private static final long HOST_BYTES = 200;

  // With more unwritten responses, the connection is not read.
  private static final int MAX_QUEUED = 64;
  // Refusals are not charged, so a client that leaves more of them unread is disconnected.
  private static final int MAX_QUEUED_REFUSALS = 256;
  // This many may wait even when the unread refusals of all connections have reached their limit.
  private static final int FREE_REFUSALS = 8;
  private static final int MIN_TICKS = 5;
  // More frames between two ticks are a flood.
  private static final int FLOOD_FRAMES = 32;
  // A frame that is charged to the budget must grow by this much to count as progress.
  private static final int MIN_PROGRESS_BYTES = 2048;
  // A client has one session. With a new one for each command, it would displace those of others.
  private static final int MAX_SESSIONS_PER_TICK = 64;

  private final Gate gate;
  private final Gate.Caller caller;
  private final boolean forwarded;
  private final Channel channel;
  private final FrameReader reader = new FrameReader(this);
  private final FrameWriter writer;
  private final Map<Long, Call> calls = new HashMap<>();
  private final Sinks.Empty<Void> finished = Sinks.empty();
  private final Set<Long> recentSessions = new HashSet<>();
  private @Nullable String authorization;
  private @Nullable Call arriving;
  private @Nullable Call writing;
  private boolean responding;
  // Null unless the connection rests after a flood.
  private @Nullable Future<?> rest;
  private int frames;
  private int progressBytes;
  private boolean valueIsNext;
  private boolean bodyComplete;
  private boolean reading = true;
  private int silentTicks;
  private int refusals;

  // Guarded by this. The values of watches take turns with all other responses.
  private final Set<Call> responses = new LinkedHashSet<>();
  private final Set<Call> values = new LinkedHashSet<>();
  private long charged;

  ServerExchange(Gate gate, Gate.Caller caller, @Nullable String authorization, boolean forwarded) {
    this.forwarded = forwarded;
    this.gate = gate;
    this.caller = caller;
    this.authorization = authorization;
    this.channel = caller.connection.channel();
    this.writer = new FrameWriter(channel, this, FrameWriter.SMALL_CHUNK_BYTES);
  }

  /** Completes once the request's body has ended, and all its requests have their responses. */
  Mono<Void> run(HttpServerRequest request, HttpServerResponse response) {
    caller.connection.exempt();
    // Each connection gets one read per turn of the event loop, however much it sends.
    channel
        .config()
        .<MaxMessagesRecvByteBufAllocator>getRecvByteBufAllocator()
        .maxMessagesPerRead(1);
    Mono<Void> head =
        response
            .header(HttpHeaderNames.CONTENT_TYPE, Frames.MEDIA_TYPE)
            .header(GroupProtocol.STATUS, Status.OK.name())
            .header(GroupProtocol.NO_BUFFERING, "no")
            .then()
            .doOnSuccess(sent -> beginResponse());
    Mono<Void> body = request.receive().doOnNext(this::read).doOnComplete(this::endBody).then();
    // Once a response has begun, nginx may stop passing the request on.
    boolean duplex = !request.requestHeaders().contains(GroupProtocol.DUPLEX, "false", true);
    long interval = Frames.KEEPALIVE_INTERVAL.toNanos();
    return Mono.<Void, Future<?>>using(
            () ->
                channel
                    .eventLoop()
                    .scheduleWithFixedDelay(this::tick, interval, interval, TimeUnit.NANOSECONDS),
            ticks -> (duplex ? head.then(body) : body.then(head)).then(finished.asMono()),
            this::release)
        // The status may be sent already, so only the missing last chunk can report the failure.
        .onErrorResume(
            cause -> Mono.fromRunnable(() -> abort(cause.toString())).then(Mono.never()));
  }

  /** Returns whether the latest credentials are still those of all watches. */
  boolean isAuthenticated() {
    return caller.isAcceptedAs(
        calls.values().stream()
            .map(call -> call.watcher)
            .filter(Objects::nonNull)
            .collect(Collectors.toSet()),
        authorization);
  }

  private void beginResponse() {
    responding = true;
    writer.wake();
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
    silentTicks = (reading || withholdsResponses()) && !bodyComplete ? silentTicks + 1 : 0;
    if (silentTicks > Math.max(MIN_TICKS, 2 * ticksPerTimeout)) {
      abort("the client is silent");
    } else if (responding
        && writer.tick(gate.proofs().applyAsLong(channel))
            > Math.max(MIN_TICKS, 12 * ticksPerTimeout)) {
      abort("the client does not read");
    }
    recentSessions.clear();
    frames = 0;
  }

  // Without duplex, keepalives in a body that never ends would keep its requests charged for ever.
  private boolean withholdsResponses() {
    return !responding && calls.size() > (arriving == null ? 0 : 1);
  }

  // ---- reading

  private void read(ByteBuf part) {
    long start = System.nanoTime();
    progressBytes += part.readableBytes();
    Wakeups.batch(() -> reader.read(part));
    if (arriving != null && !arriving.admit(1, reader.heldBytes())) {
      reader.skip();
      arriving = null;
    }
    boolean progresses =
        reader.heldBytes() <= ReceiveBudget.FREE_BYTES || progressBytes >= MIN_PROGRESS_BYTES;
    if (progresses && !withholdsResponses()) {
      silentTicks = 0;
      progressBytes = 0;
    }
    long nanos = frames > FLOOD_FRAMES ? caller.restAfter(System.nanoTime() - start) : 0;
    if (nanos > 0) {
      // One read may have many parts, and the short rest after the first must not end the others.
      if (rest != null) {
        rest.cancel(false);
      }
      rest = channel.eventLoop().schedule(this::endRest, nanos, TimeUnit.NANOSECONDS);
      updateReading();
    }
    if (queued() > MAX_QUEUED || refusals > FREE_REFUSALS) {
      writer.drain();
    }
    // Without the common limit, the refusals of thousands of connections would fill the heap.
    if (refusals > MAX_QUEUED_REFUSALS
        || (refusals > FREE_REFUSALS && !gate.refusals().fits(caller.owner, 0))) {
      throw new CorruptStreamException(refusals + " unread refusals");
    }
  }

  private void endRest() {
    rest = null;
    updateReading();
  }

  private void updateReading() {
    boolean congested = writer.isBlocked() && queued() > MAX_QUEUED;
    boolean pauses = congested || (rest != null && !caller.connection.isTransferred());
    if (reading == pauses) {
      reading = !pauses;
      channel.config().setAutoRead(reading);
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
    endRest();
    List.copyOf(calls.values()).forEach(Call::requestIfWanted);
    writer.wake();
  }

  @Override
  public boolean accept(int type, long id, long length) {
    frames++;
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
      call.refuse(
          GroupResponse.failure(
              Status.TOO_LARGE, false, problem.formatted(length, gate.maxBodyBytes())));
      return false;
    }
    arriving = call;
    return true;
  }

  @Override
  public void receive(int type, long id, byte[] payload) {
    Call call = calls.get(id);
    if (type == Frames.AUTHORIZATION) {
      authorization = payload.length == 0 ? null : new String(payload, UTF_8);
    } else if (type == Frames.KEEPALIVE) {
      PeerTls.receiveProof(channel, id);
    } else if (call == null) {
      // The request has completed while the frame was on its way.
    } else if (type == Frames.CANCEL) {
      call.cancelled();
    } else if (type == Frames.NEXT) {
      call.wanted = true;
      call.requestIfWanted();
    } else {
      arriving = null;
      if (call.admit(1, payload.length)) {
        call.start(payload);
      }
    }
  }

  // ---- writing

  @Override
  public @Nullable ByteString next(ByteBuf out) {
    if (writing != null) {
      writing.written();
    }
    writing = responding ? poll() : null;
    return writing == null ? null : writing.write(out);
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
    updateReading();
    if (idle && responding && bodyComplete && calls.isEmpty()) {
      finished.tryEmitEmpty();
    }
  }

  /**
   * Charges bytes. The first few are free, so that a client at a full port still makes progress.
   */
  private synchronized boolean charge(long bytes) {
    long free = ReceiveBudget.FREE_BYTES;
    long more = Math.max(free, charged + bytes) - Math.max(free, charged);
    if (more < 0) {
      gate.bytes().add(caller.owner, more);
    } else if (more > 0 && !gate.bytes().tryAdd(caller.owner, more)) {
      return false;
    }
    charged += bytes;
    return true;
  }

  private static long chargeOf(GroupResponse response) {
    ByteString body = response.body();
    GroupResponse.Cluster cluster = response.cluster();
    long bytes =
        (body == null ? 0 : body.size())
            + (cluster == null ? 0 : cluster.urls().size() * HOST_BYTES);
    return bytes < REQUEST_BYTES ? 0 : bytes;
  }

  private boolean isAdmitted(GroupRequest.Session session) {
    // A host forwards the sessions of all its clients.
    return forwarded
        || recentSessions.contains(session.id())
        || (recentSessions.size() < MAX_SESSIONS_PER_TICK && recentSessions.add(session.id()));
  }

  /** One request. */
  private final class Call extends BaseSubscriber<GroupResponse> {
    final long id;
    // That of the frame's type, until the request shows that a watch is a feed.
    volatile Kind kind;
    // Whether the client has asked for another value of a watch, and whether the service may emit
    // it.
    boolean wanted;
    // The principal of a watch.
    @Nullable String watcher;
    private FeedShare.@Nullable Holder memory;
    private boolean requested = true;
    private boolean responded;
    private boolean last;
    private boolean refused;
    // Null unless the request is a burst that has started.
    private @Nullable BurstCall burst;

    // Guarded by the exchange.
    private @Nullable GroupResponse response;
    private long requestBytes;
    private long responseBytes;
    private boolean forgotten;

    Call(long id, Kind kind) {
      this.id = id;
      this.kind = kind;
    }

    /** Sets the charge for the part of the frame that has arrived, or else refuses the request. */
    boolean admit(int requests, int frameBytes) {
      boolean fits;
      synchronized (ServerExchange.this) {
        long bytes = (long) requests * REQUEST_BYTES + frameBytes;
        fits = charge(bytes - requestBytes);
        if (!fits) {
          charge(-requestBytes);
        }
        requestBytes = fits ? bytes : 0;
      }
      if (!fits) {
        refuse(gate.noMemory(frameBytes, false));
      }
      return fits;
    }

    private void refuse(GroupResponse refusal) {
      refused = true;
      refusals++;
      gate.refusals().add(caller.owner, 1);
      hookOnNext(refusal);
    }

    void start(byte[] payload) {
      GroupRequest request;
      List<GroupRequest.Command> commands;
      try {
        request = Frames.readRequest(kind, payload);
        commands = Frames.readBurst(request, payload);
      } catch (IllegalArgumentException e) {
        hookOnNext(GroupResponse.failure(Status.INVALID, false, String.valueOf(e.getMessage())));
        return;
      }
      kind = request.kind();
      GroupRequest.Session session = RequestFields.of(request).session();
      if (session != null && !isAdmitted(session)) {
        hookOnNext(
            GroupResponse.failure(
                Status.HOST_OVERLOADED, false, "too many sessions on one connection"));
      } else if (commands != null) {
        // Each command counts like a request of its own.
        frames += commands.size() - 1;
        if (admit(commands.size(), payload.length)) {
          burst = new BurstCall(this);
          commands.forEach(burst::start);
        }
      } else {
        memory = kind == Kind.FEED ? caller.newPageMemory() : null;
        Flux<GroupResponse> served = caller.exchange(request, memory, authorization);
        watcher = kind.isStream() ? caller.principal() : null;
        served.subscribe(this);
      }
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
      // The gate has charged a page to the feeds' share.
      long bytes = kind == Kind.FEED ? 0 : chargeOf(next);
      synchronized (ServerExchange.this) {
        if (forgotten) {
          return;
        }
        boolean fits = bytes == 0 || charge(bytes);
        responseBytes = fits ? bytes : 0;
        response = fits ? next : gate.noMemory(bytes, kind == Kind.COMMAND);
        (kind.isStream() && fits && next.isOk() ? values : responses).add(this);
      }
      writer.wake();
    }

    ByteString write(ByteBuf out) {
      if (burst != null) {
        return burst.write(out);
      }
      GroupResponse next;
      synchronized (ServerExchange.this) {
        next = Objects.requireNonNull(response);
        response = null;
      }
      if (!responded) {
        responded = true;
        caller.responded(kind, next);
      }
      last = !kind.isStream() || !next.isOk();
      return Frames.write(out, id, next);
    }

    void written() {
      if (last) {
        forget();
        return;
      } else if (burst != null) {
        burst.written();
        return;
      }
      synchronized (ServerExchange.this) {
        charge(-responseBytes);
        responseBytes = 0;
      }
      if (memory != null) {
        memory.release();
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
      if (refused) {
        refusals--;
        gate.refusals().add(caller.owner, -1);
      }
      // A single response is followed by its completion, which a cancellation could overtake.
      if (burst != null) {
        burst.cancel();
      } else if (!last || kind.isStream()) {
        dispose();
      }
    }
  }

  /**
   * The commands of a burst. The service gets each one alone, so each is authorized and fails on
   * its own. The responses that are ready share a frame, and none waits for another.
   */
  private final class BurstCall {
    private final Call call;
    // By offset; null once the command's response is in a frame.
    private final List<@Nullable Disposable> running = new ArrayList<>();
    private int unwritten;
    private long writingBytes;

    // Guarded by the exchange.
    private final Queue<Frames.Numbered> ready = new ArrayDeque<>();

    BurstCall(Call call) {
      this.call = call;
    }

    void start(GroupRequest.Command command) {
      int offset = unwritten++;
      running.add(
          caller
              .exchange(command, null, authorization)
              .subscribe(next -> add(offset, next), null, null, LateSignals.context()));
    }

    private void add(int offset, GroupResponse next) {
      long bytes = chargeOf(next);
      synchronized (ServerExchange.this) {
        if (call.forgotten) {
          return;
        }
        boolean fits = bytes == 0 || charge(bytes);
        call.responseBytes += fits ? bytes : 0;
        ready.add(new Frames.Numbered(offset, fits ? next : gate.noMemory(bytes, true)));
        responses.add(call);
      }
      writer.wake();
    }

    ByteString write(ByteBuf out) {
      List<Frames.Numbered> frame = new ArrayList<>();
      synchronized (ServerExchange.this) {
        // Only the last response of a frame may be large enough to be charged.
        while (writingBytes == 0 && !ready.isEmpty()) {
          frame.add(ready.remove());
          writingBytes = chargeOf(frame.getLast().response());
        }
        if (ready.isEmpty()) {
          responses.remove(call);
        } else {
          responses.add(call);
        }
      }
      for (Frames.Numbered one : frame) {
        running.set(one.offset(), null);
        caller.responded(Kind.COMMAND, one.response());
      }
      unwritten -= frame.size();
      call.last = unwritten == 0;
      return Frames.writeResponses(out, call.id, frame);
    }

    void written() {
      synchronized (ServerExchange.this) {
        charge(-writingBytes);
        call.responseBytes -= writingBytes;
      }
      writingBytes = 0;
    }

    void cancel() {
      running.stream().filter(Objects::nonNull).forEach(Disposable::dispose);
    }
  }
}
