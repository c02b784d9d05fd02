// Copyright 2026 The Raftwire Authors
// SPDX-License-Identifier: Apache-2.0
package io.raftwire.http.client.internal;

import com.google.protobuf.ByteString;
import io.netty.buffer.ByteBuf;
import io.netty.channel.Channel;
import io.netty.channel.ChannelOption;
import io.netty.handler.codec.http.HttpHeaderNames;
import io.netty.handler.codec.http.HttpHeaders;
import io.raftwire.RaftwireException;
import io.raftwire.group.CommandBurst;
import io.raftwire.group.GroupRequest;
import io.raftwire.group.GroupRequest.Kind;
import io.raftwire.group.GroupResponse;
import io.raftwire.group.GroupResponse.Status;
import io.raftwire.group.QueryConsistency;
import io.raftwire.http.internal.netty.CorruptStreamException;
import io.raftwire.http.internal.netty.Failures;
import io.raftwire.http.internal.netty.LateSignals;
import io.raftwire.http.internal.server.Endpoint;
import io.raftwire.http.tls.PeerTls;
import io.raftwire.internal.ReadTurn;
import io.raftwire.internal.linkage.Linkage;
import java.nio.charset.StandardCharsets;
import java.util.BitSet;
import java.util.HashMap;
import java.util.Iterator;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.concurrent.Future;
import java.util.concurrent.TimeUnit;
import java.util.function.BiConsumer;
import java.util.function.Supplier;
import java.util.function.ToLongFunction;
import java.util.regex.Pattern;
import javax.net.ssl.SSLException;
import org.jspecify.annotations.Nullable;
import reactor.core.Disposable;
import reactor.core.Disposables;
import reactor.core.publisher.Flux;
import reactor.core.publisher.FluxSink;
import reactor.core.publisher.Mono;
import reactor.core.publisher.Operators;
import reactor.core.publisher.Sinks;
import reactor.netty.NettyOutbound;
import reactor.netty.http.client.HttpClient;
import reactor.netty.http.client.HttpClientRequest;
import reactor.netty.http.client.HttpClientResponse;

/**
 * One HTTP request that carries frames to a {@link ServerExchange}, and its response. A duplex
 * exchange writes frames only after the response has begun, so its failure to connect is definite.
 * Any other exchange has one request, which a proxy may buffer.
 *
 * <p>Requests are added and cancelled on any thread. All else runs on the connection's event loop.
 */
final class ClientExchange implements FrameReader.Listener, FrameWriter.Source {

  private static final int MAX_RESPONSE_BYTES =
      (int) Math.max(16L << 20, Math.min(1L << 30, Runtime.getRuntime().maxMemory() / 8));
  private static final int IDLE_TICKS = 120;
  // Fewer requests do not repay a round of Raft of their own.
  private static final int MIN_EARLY_WRITE = 64;
  // A younger exchange stays in use after a refusal, which limits the rate of new connections.
  private static final int RETIREMENT_TICKS = 2;

  // By name, because the native transport is optional. Other channels ignore it.
  private static final ChannelOption<Long> NOTSENT_LOWAT =
      ChannelOption.valueOf("io.netty.channel.epoll.EpollChannelOption#TCP_NOTSENT_LOWAT");

  // Both TLS providers name an alert of the peer only in the message. Which alert
  // stands for a refused certificate depends on the provider.
  private static final Pattern TLS_ALERT = Pattern.compile("Received fatal alert|_ALERT_");

  /**
   * What the exchanges of a client have in common.
   *
   * @param authorization returns the {@code Authorization} header of the next request, or null
   * @param silentTicks for how many keepalive intervals the server may be silent
   */
  record Settings(
      Endpoint endpoint,
      boolean duplex,
      Supplier<? extends @Nullable String> authorization,
      ToLongFunction<Channel> proofs,
      long silentTicks) {}

  private final Settings settings;
  private final Runnable onFailure;
  private final FrameReader reader = new FrameReader(this);
  private final Disposable.Swap http = Disposables.swap();
  private final Disposable.Swap ticks = Disposables.swap();
  private final Sinks.Empty<Void> bodyComplete = Sinks.empty();
  // Null until frames may be written.
  private volatile @Nullable FrameWriter writer;
  private @Nullable String authorization;
  // Runs once the link has carried the request that was written last.
  private Runnable carried = () -> {};
  // When the exchange reaches its max age, by System.nanoTime; null unless the server has set one.
  private @Nullable Long expiry;
  private boolean uploading;
  // The connection, once its response has begun.
  private volatile @Nullable Channel responding;
  private boolean readingPaused;
  private int age;
  private int silentTicks;
  private int idleTicks;

  // Guarded by this.
  private final Map<Long, Call> calls = new HashMap<>();
  // The calls that have a frame to write.
  private final Set<Call> ready = new LinkedHashSet<>();
  private long lastId;
  private boolean retired;

  /** Creates an exchange, given what runs if its process turns out not to serve. */
  ClientExchange(Settings settings, Runnable onFailure) {
    this.onFailure = onFailure;
    this.settings = settings;
  }

  /**
   * Adds a request, unless this exchange takes no further ones.
   *
   * @param onCarried runs once the link has carried the request
   */
  boolean offer(GroupRequest request, FluxSink<GroupResponse> sink, Runnable onCarried) {
    Call call;
    synchronized (this) {
      if (retired) {
        return false;
      }
      retired = !settings.duplex();
      idleTicks = 0;
      call = new Call(++lastId, request, sink, onCarried);
      calls.put(call.id, call);
    }
    sink.onCancel(call::cancel);
    if (call.kind.isStream()) {
      sink.onRequest(call::demand);
    }
    // Only now, because onRequest omits the demand that an earlier response has used up.
    synchronized (this) {
      if (calls.containsKey(call.id)) {
        ready.add(call);
      }
    }
    wake();
    return true;
  }

  private void wake() {
    FrameWriter open = writer;
    if (open != null) {
      open.wake();
    }
  }

  // ---- the connection

  /** Sends the HTTP request, given what identifies the sender in its headers. Called once. */
  void connect(Supplier<HttpClient> client, BiConsumer<HttpHeaders, Channel> identify) {
    Channel[] channel = new Channel[1];
    Flux<?> exchange =
        Linkage.guard(
            () ->
                client
                    .get()
                    .post()
                    .uri(settings.endpoint().path().pattern())
                    .send(
                        (head, out) -> {
                          out.withConnection(connection -> channel[0] = connection.channel());
                          identify.accept(head.requestHeaders(), channel[0]);
                          return begin(head, out, channel[0]);
                        })
                    // Reactor Netty releases neither body nor connection if this function throws.
                    .response(
                        (response, body) -> Flux.defer(() -> read(response, body, channel[0]))));
    http.update(
        exchange
            .contextWrite(LateSignals.context())
            .subscribe(
                null,
                this::close,
                () -> close(new RaftwireException("the server has closed the exchange"))));
  }

  private Mono<Void> begin(HttpClientRequest head, NettyOutbound out, Channel channel) {
    HttpHeaders headers = head.requestHeaders().remove(HttpHeaderNames.USER_AGENT);
    headers.set(HttpHeaderNames.CONTENT_TYPE, Frames.MEDIA_TYPE);
    if (!settings.duplex()) {
      headers.set(GroupProtocol.DUPLEX, "false");
    }
    authorization = settings.authorization().get();
    if (authorization != null) {
      headers.set(HttpHeaderNames.AUTHORIZATION, authorization);
    }
    long interval = Frames.KEEPALIVE_INTERVAL.toNanos();
    Future<?> timer =
        channel
            .eventLoop()
            .scheduleWithFixedDelay(() -> tick(channel), interval, interval, TimeUnit.NANOSECONDS);
    ticks.update(() -> timer.cancel(false));
    // Reactor Netty would read the response only after the whole request.
    channel.config().setAutoRead(true);
    return out.then()
        .doOnSuccess(
            sent -> {
              if (!settings.duplex()) {
                uploading = true;
                open(channel);
              }
            })
        .then(bodyComplete.asMono());
  }

  private void open(Channel channel) {
    // An upload counts as silent until a chunk is written, which takes long on a thin link.
    int chunkBytes =
        settings.duplex() ? FrameWriter.LARGE_CHUNK_BYTES : FrameWriter.SMALL_CHUNK_BYTES;
    // The socket would take megabytes, which can no longer be refused, and outlast the timeout.
    channel.config().setOption(NOTSENT_LOWAT, 256L << 10);
    writer = new FrameWriter(channel, this, chunkBytes);
    wake();
  }

  private Flux<?> read(HttpClientResponse response, Flux<ByteBuf> body, Channel channel) {
    HttpHeaders headers = response.responseHeaders();
    int code = response.status().code();
    String status = headers.get(GroupProtocol.STATUS);
    if (code == 200 && headers.contains(HttpHeaderNames.CONTENT_TYPE, Frames.MEDIA_TYPE, true)) {
      responding = channel;
      silentTicks = 0;
      Integer maxAge = headers.getInt(GroupProtocol.MAX_AGE);
      expiry = maxAge == null ? null : System.nanoTime() + TimeUnit.MILLISECONDS.toNanos(maxAge);
      if (settings.duplex()) {
        open(channel);
      } else {
        noteCarried();
      }
      return body.doOnNext(
              part -> {
                silentTicks = 0;
                ReadTurn.begin(channel.eventLoop());
                reader.read(part);
              })
          .ignoreElements()
          .flux();
    }
    // A proxy may respond like this after it has passed the request on.
    boolean foreign = status == null || code == 200;
    String other =
        "status %d without an exchange (expected: the response of a Raftwire client port or host)"
            .formatted(code);
    return body.next()
        .map(text -> Failures.printable(text.toString(StandardCharsets.UTF_8).strip()))
        .defaultIfEmpty("")
        .flatMapMany(
            text -> Flux.error(new Refused(scope(code, status), foreign ? other : text, !foreign)));
  }

  // Whatever else the server dislikes about the exchange, the requests are not at fault.
  private static Status scope(int code, @Nullable String status) {
    if (status == null ? code == 401 || code == 403 : status.equals(Status.FORBIDDEN.name())) {
      return Status.FORBIDDEN;
    }
    return Status.HOST_OVERLOADED.name().equals(status)
        ? Status.HOST_OVERLOADED
        : Status.NOT_RUNNING;
  }

  private void tick(Channel channel) {
    age++;
    FrameWriter open = writer;
    int blockedTicks = open == null ? 0 : open.tick(settings.proofs().applyAsLong(channel));
    silentTicks = uploading ? blockedTicks : readingPaused ? 0 : silentTicks + 1;
    // The response of a single request begins only once a proxy has passed all of that on.
    long limit = settings.silentTicks() * (settings.duplex() || responding != null ? 1 : 4);
    if (silentTicks > limit) {
      long millis = limit * Frames.KEEPALIVE_INTERVAL.toMillis();
      String advice =
          responding != null || !settings.duplex()
              ? ""
              : "; behind a proxy that buffers requests, such as nginx, set duplex(false) on the connector";
      close(new RaftwireException("no response or keepalive for " + millis + " ms" + advice));
    } else if (retireIfIdle()) {
      close(new RaftwireException("the exchange is idle"));
    } else if (expiry != null && System.nanoTime() - expiry >= 0) {
      expiry = null;
      retire();
    }
  }

  /** Lets the commands and queries finish, and makes the senders of the watches resume them. */
  private void retire() {
    List<Call> watches;
    synchronized (this) {
      retired = true;
      watches = calls.values().stream().filter(call -> call.kind.isStream()).toList();
    }
    watches.stream().filter(Call::cancel).forEach(call -> call.complete(GroupProtocol.EXPIRED));
  }

  private synchronized boolean retireIfIdle() {
    boolean idle = settings.duplex() && calls.isEmpty() && (retired || ++idleTicks > IDLE_TICKS);
    retired |= idle;
    return idle;
  }

  /** Closes the connection, and fails all requests. Idempotent; from any thread. */
  private void close(Throwable cause) {
    List<Call> pending;
    synchronized (this) {
      retired = true;
      pending = List.copyOf(calls.values());
      calls.clear();
      ready.clear();
    }
    ticks.dispose();
    http.dispose();
    if (!pending.isEmpty()) {
      onFailure.run();
    }
    String text = Failures.text(cause);
    Refused refused =
        cause instanceof Refused given
            ? given
            : new Refused(
                isTlsAlert(cause) ? Status.FORBIDDEN : Status.NOT_RUNNING,
                "cannot connect: " + text,
                false);
    for (Call call : pending) {
      if (call.isSent() && !refused.definite) {
        call.sink.error(new RaftwireException(text, cause));
      } else {
        call.complete(
            GroupResponse.failure(
                statusOf(call, refused), false, String.valueOf(refused.getMessage())));
      }
    }
  }

  /**
   * A denied request is not sent to another host, so one host that denies the connection would stop
   * the client. Only the client's ping reports that denial. That of a host is not its client's.
   */
  private Status statusOf(Call call, Refused refused) {
    boolean reportsDenial = call.kind == Kind.PING && settings.endpoint() != Endpoint.FORWARD;
    return refused.status == Status.FORBIDDEN && !reportsDenial
        ? Status.NOT_RUNNING
        : refused.status;
  }

  private static boolean isTlsAlert(@Nullable Throwable cause) {
    return cause != null
        && ((cause instanceof SSLException
                && TLS_ALERT.matcher(String.valueOf(cause.getMessage())).find())
            || isTlsAlert(cause.getCause()));
  }

  /** A failure to open an exchange. It is definite if the server has served none of its frames. */
  private static final class Refused extends RuntimeException {
    private static final long serialVersionUID = 1;

    final Status status;
    final boolean definite;

    Refused(Status status, String message, boolean definite) {
      super(message, null, false, false);
      this.status = status;
      this.definite = definite;
    }
  }

  // ---- frames

  @Override
  public @Nullable ByteString next(ByteBuf out) {
    Call call;
    GroupRequest request;
    int type;
    if (settings.duplex()) {
      noteCarried();
    }
    synchronized (this) {
      Iterator<Call> queue = ready.iterator();
      if (!queue.hasNext()) {
        return null;
      }
      call = queue.next();
      queue.remove();
      request = call.unsent;
      call.unsent = null;
      type = calls.containsKey(call.id) ? Frames.NEXT : Frames.CANCEL;
    }
    if (request == null) {
      return Frames.write(out, type, call.id, ByteString.EMPTY);
    }
    carried = call.onCarried;
    String present;
    try {
      present = settings.authorization().get();
    } catch (RuntimeException e) {
      if (remove(call.id)) {
        call.complete(
            GroupResponse.failure(
                Status.NOT_RUNNING, false, "no authorization: " + Failures.text(e)));
      }
      return ByteString.EMPTY;
    }
    if (!Objects.equals(present, authorization)) {
      authorization = present;
      ByteString text = ByteString.copyFromUtf8(Objects.requireNonNullElse(present, ""));
      out.writeBytes(Frames.write(out, Frames.AUTHORIZATION, 0, text).asReadOnlyByteBuffer());
    }
    if (call.burst == null) {
      return Frames.write(out, call.id, request);
    }
    List<ByteString> bodies = call.burst.seal();
    call.awaited.set(0, bodies.size());
    return Frames.writeBurst(out, call.id, request, bodies);
  }

  private void noteCarried() {
    Runnable task = carried;
    carried = () -> {}; // The task refers to the request's body.
    task.run();
  }

  @Override
  public void paused(boolean idle) {
    if (idle && uploading) {
      uploading = false;
      Objects.requireNonNull(writer).stop();
      bodyComplete.tryEmitEmpty();
    }
  }

  @Override
  public boolean accept(int type, long id, long length) {
    boolean responds = type == Frames.RESPONSE || type == Frames.RESPONSES;
    if (!responds && (type != Frames.KEEPALIVE || length > 0)) {
      throw new CorruptStreamException("a frame of type %d and %d bytes".formatted(type, length));
    } else if (type == Frames.KEEPALIVE) {
      PeerTls.receiveProof(Objects.requireNonNull(responding), id);
      return false;
    } else if (length <= MAX_RESPONSE_BYTES) {
      return true;
    }
    Call call = find(id);
    if (call != null && call.cancel()) {
      boolean command = call.kind == Kind.COMMAND;
      // After an error, the sender would request the same response again.
      call.complete(
          GroupResponse.failure(
              command ? Status.RESULT_UNAVAILABLE : Status.QUERY_FAILED,
              command,
              "response: %d bytes (expected: at most %d, which a larger heap raises)"
                  .formatted(length, MAX_RESPONSE_BYTES)));
    }
    return false;
  }

  @Override
  public void receive(int type, long id, byte[] payload) {
    if (type == Frames.RESPONSES) {
      receiveBurst(id, Frames.readResponses(payload));
      return;
    }
    GroupResponse response = Frames.readResponse(payload);
    Call call = find(id);
    if (call == null) {
      return;
    } else if (call.burst != null && response.isOk()) {
      throw new CorruptStreamException("one outcome for a whole burst");
    } else if (call.kind.isStream() && response.isOk()) {
      call.receive(response);
      return;
    }
    // Behind a load balancer or a shared name, only another connection can reach another host.
    boolean unfit =
        call.kind == Kind.PING ? !response.isOk() : response.status() == Status.HOST_OVERLOADED;
    boolean leaves =
        unfit && (settings.duplex() ? age >= RETIREMENT_TICKS : call.kind == Kind.PING);
    synchronized (this) {
      retired |= leaves;
      if (!remove(id)) {
        return;
      }
    }
    // The rest of the body must still be read.
    if (readingPaused) {
      readingPaused = false;
      Objects.requireNonNull(responding).config().setAutoRead(true);
    }
    if (leaves) {
      onFailure.run();
      if (!settings.duplex()) {
        close(new RaftwireException("the connection must not return to the pool"));
      }
    }
    call.complete(call.explain(response));
    writeEarly(MIN_EARLY_WRITE);
  }

  private void receiveBurst(long id, List<Frames.Numbered> responses) {
    Call call = find(id);
    if (call == null) {
      return;
    }
    for (Frames.Numbered one : responses) {
      if (call.burst == null || !call.awaited.get(one.offset())) {
        throw new CorruptStreamException("a response to no command of a burst");
      }
      call.awaited.clear(one.offset());
      call.burst.respond(one.offset(), one.response());
    }
    if (call.awaited.isEmpty() && remove(id)) {
      long leader = responses.getLast().response().leader();
      call.complete(new GroupResponse(Status.OK, false, null, 0, leader, null));
    }
    if (responses.size() >= MIN_EARLY_WRITE && isBurstReady()) {
      writeEarly(1);
    }
  }

  // The response to a single early request could wait for the subscribers of this turn.
  private synchronized boolean isBurstReady() {
    return ready.stream().anyMatch(call -> call.burst != null);
  }

  // The server works on the subscribers' next requests while the other responses are signalled.
  // Otherwise all requests would form one batch, and each process would wait for the other.
  private void writeEarly(int minRequests) {
    synchronized (this) {
      if (ready.size() < Math.max(minRequests, calls.size() / 2)) {
        return;
      }
    }
    Objects.requireNonNull(writer).drain();
  }

  private synchronized @Nullable Call find(long id) {
    return calls.get(id);
  }

  /** Returns whether the call was pending. Only the thread that removes a call signals its end. */
  private synchronized boolean remove(long id) {
    Call call = calls.remove(id);
    ready.remove(call);
    return call != null;
  }

  /** One request. Its mutable fields are guarded by the exchange. */
  private final class Call {
    final long id;
    final Kind kind;
    final @Nullable QueryConsistency consistency;
    final FluxSink<GroupResponse> sink;
    final Runnable onCarried;
    final @Nullable CommandBurst burst;
    // The offsets of a burst's commands that have no response yet. Confined to the event loop.
    final BitSet awaited = new BitSet(0);
    @Nullable GroupRequest unsent;
    // The demand of a watch, and whether the server may send a value. The request asks for one.
    private long demand;
    private boolean asked = true;

    Call(long id, GroupRequest request, FluxSink<GroupResponse> sink, Runnable onCarried) {
      this.onCarried = onCarried;
      this.id = id;
      this.kind = request.kind();
      this.consistency = request instanceof GroupRequest.Query query ? query.consistency() : null;
      this.burst = sink.contextView().getOrDefault(CommandBurst.class, null);
      this.unsent = request;
      this.sink = sink;
    }

    boolean isSent() {
      synchronized (ClientExchange.this) {
        return unsent == null;
      }
    }

    void complete(GroupResponse last) {
      sink.next(last);
      sink.complete();
    }

    void demand(long count) {
      synchronized (ClientExchange.this) {
        demand = demand < 0 ? demand + count : Operators.addCap(demand, count);
      }
      askIfWanted();
    }

    /** Names the cause if a host of release 0.1.0 has refused a request that it does not know. */
    GroupResponse explain(GroupResponse response) {
      boolean bounded = consistency instanceof QueryConsistency.MaxAge;
      boolean unknown =
          response.status() == Status.INVALID
              && (kind == Kind.FEED || bounded || consistency == QueryConsistency.Level.POSITIONED)
              && response.message().matches("(flags|consistency): .*");
      if (!unknown) {
        return response;
      }
      String lacks = kind == Kind.FEED ? "feeds" : bounded ? "readStale" : "readWithPosition";
      return GroupResponse.failure(
          Status.REJECTED,
          false,
          "the host runs a release of Raftwire without " + lacks + "; upgrade the hosts");
    }

    void receive(GroupResponse value) {
      sink.next(value);
      synchronized (ClientExchange.this) {
        // A watch skips the values for which it has no demand, and a feed keeps them.
        demand = kind == Kind.FEED ? demand - 1 : Math.max(0, demand - 1);
        asked = false;
      }
      askIfWanted();
    }

    /** Without duplex, the host gets no {@code NEXT}, so only the socket can stop a feed. */
    private void readIfWanted() {
      Channel open = responding;
      if (open == null) {
        return;
      } else if (!open.eventLoop().inEventLoop()) {
        open.eventLoop().execute(this::readIfWanted);
        return;
      }
      synchronized (ClientExchange.this) {
        // After the feed's last response, the connection may belong to another request.
        if (!calls.containsKey(id)) {
          return;
        }
        readingPaused = demand <= 0;
      }
      open.config().setAutoRead(!readingPaused);
    }

    private void askIfWanted() {
      if (kind == Kind.FEED && !settings.duplex()) {
        readIfWanted();
        return;
      }
      synchronized (ClientExchange.this) {
        if (asked || demand == 0 || !calls.containsKey(id)) {
          return;
        }
        asked = true;
        ready.add(this);
      }
      wake();
    }

    /** Returns whether the call was pending. */
    boolean cancel() {
      synchronized (ClientExchange.this) {
        if (calls.remove(id) == null) {
          return false;
        } else if (unsent == null) {
          ready.add(this);
        } else {
          ready.remove(this);
        }
      }
      if (settings.duplex()) {
        wake();
      } else {
        close(new RaftwireException("the request was cancelled"));
      }
      return true;
    }
  }
}
