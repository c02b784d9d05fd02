// Copyright 2026 The Raftwire Authors
// SPDX-License-Identifier: Apache-2.0
package io.raftwire.http.multiplex.internal;

import io.netty.buffer.ByteBuf;
import io.netty.channel.Channel;
import io.netty.handler.codec.http.HttpResponseStatus;
import io.raftwire.MemberId;
import io.raftwire.MemberRemovedException;
import io.raftwire.PeerChannel;
import io.raftwire.PeerUrls;
import io.raftwire.group.ClientRecorder;
import io.raftwire.group.GroupService;
import io.raftwire.http.client.internal.FeedShare;
import io.raftwire.http.client.internal.FloodLimiter;
import io.raftwire.http.client.internal.Gate;
import io.raftwire.http.client.internal.GroupHandler;
import io.raftwire.http.config.RaftHttpConfig;
import io.raftwire.http.internal.headers.PeerHeaders;
import io.raftwire.http.internal.server.Endpoint;
import io.raftwire.http.internal.server.Quota;
import io.raftwire.http.internal.server.Refusal;
import io.raftwire.http.internal.server.RequestGuard;
import io.raftwire.http.internal.snapshot.IncomingPermits;
import io.raftwire.http.internal.snapshot.SnapshotHandler;
import io.raftwire.http.internal.stream.StreamHandshake;
import io.raftwire.multiplex.GroupMessage;
import io.raftwire.multiplex.MultiplexTransport;
import io.raftwire.multiplex.MultiplexTransport.SnapshotReceiver;
import java.util.Map;
import java.util.concurrent.atomic.AtomicLong;
import java.util.regex.Matcher;
import org.jspecify.annotations.Nullable;
import reactor.core.publisher.Flux;
import reactor.core.publisher.Mono;
import reactor.core.scheduler.Schedulers;
import reactor.netty.http.server.HttpServerRequest;
import reactor.netty.http.server.HttpServerResponse;

/** The endpoints under {@code /raftwire/groups/v2/}. */
public final class HostEndpoints {

  private final RaftHttpConfig config;
  private final String clusterName;
  private final RequestGuard guard;
  private final HostLinks hosts;
  private final SnapshotReceiver receiver;
  private final SnapshotHandler snapshots;

  /** Creates the endpoints of the local host. */
  public HostEndpoints(
      RaftHttpConfig config,
      MultiplexTransport.Context context,
      RequestGuard guard,
      HostLinks hosts) {
    this.config = config;
    this.clusterName = context.clusterName();
    this.guard = guard;
    this.hosts = hosts;
    this.receiver = context.snapshotReceiver();
    this.snapshots =
        new SnapshotHandler(
            config,
            guard,
            hosts,
            (request, caller) -> recipient(request),
            new IncomingPermits(context.maxConcurrentSnapshots()),
            true);
  }

  /** Returns the handler of each endpoint, given the service for forwarded requests. */
  public Map<Endpoint, Endpoint.Handler> handlers(GroupService service) {
    long bytes = Gate.defaultBytes(config.maxMessageBytes());
    Quota memory = new Quota(bytes);
    return Map.of(
        Endpoint.FORWARD,
        new GroupHandler(
            Endpoint.FORWARD,
            new Gate(
                principal -> service,
                (certificate, authorization) -> "",
                channel -> 0,
                new Quota(Math.max(config.maxConnections(), Gate.defaultMaxConnections())),
                new Quota(Gate.defaultMaxWatches()),
                memory,
                new FeedShare(memory),
                Gate.refusalsFor(bytes),
                new FloodLimiter(System::nanoTime),
                config.maxMessageBytes(),
                ClientRecorder.NONE,
                config.linkTimeout(),
                null),
            request -> {
              guard.checkTrust(request);
              checkName(request);
            }),
        Endpoint.HOST_CONTROL_STREAM,
        (request, response, body) -> stream(request, response, body.channel(), PeerChannel.MESSAGE),
        Endpoint.HOST_DATA_STREAM,
        (request, response, body) -> stream(request, response, body.channel(), PeerChannel.MSGAPP),
        Endpoint.GROUP_SNAPSHOT,
        snapshots::handle,
        Endpoint.OTHER_HOST_VERSION,
        (request, response, body) -> {
          String found =
              Endpoint.OTHER_HOST_VERSION.path().matcher(request.fullPath()).replaceFirst("$1");
          throw new Refusal(
              HttpResponseStatus.NOT_FOUND, "protocol version " + found + " (expected: 2)");
        });
  }

  /** Returns the calling host's id, after checking that it has reached the host that it wants. */
  private MemberId caller(HttpServerRequest request) {
    MemberId from = PeerHeaders.from(request.requestHeaders());
    if (from == null || from.value() == 0 || from.equals(config.id())) {
      throw new Refusal(
          HttpResponseStatus.BAD_REQUEST,
          "host id: " + from + " (expected: neither 0 nor this host's)");
    }
    String to = PeerHeaders.to(request.requestHeaders());
    if (!config.id().toString().equals(to)) {
      throw new Refusal(
          HttpResponseStatus.PRECONDITION_FAILED,
          "host at this URL: " + config.id() + " (expected: " + to + ")");
    }
    checkName(request);
    return from;
  }

  private void checkName(HttpServerRequest request) {
    if (!PeerHeaders.matchesName(request.requestHeaders(), clusterName)) {
      throw new Refusal(
          HttpResponseStatus.PRECONDITION_FAILED,
          "clusterName at this URL: " + clusterName + " (expected: that of the caller)");
    }
  }

  private Mono<Void> stream(
      HttpServerRequest request, HttpServerResponse response, Channel channel, PeerChannel kind) {
    StreamHandshake handshake = hosts.loops().handshake();
    return hosts
        .accept(
            caller(request),
            urls(request),
            member ->
                handshake.accept(
                    member, true, request.requestHeaders(), response.responseHeaders(), channel))
        .publishOn(Schedulers.fromExecutor(channel.eventLoop()))
        .switchIfEmpty(Mono.error(() -> new Refusal(HttpResponseStatus.NOT_FOUND, "unknown host")))
        .flatMap(host -> hosts.loops().accept(response, stream -> host.write(kind, stream)));
  }

  private static @Nullable PeerUrls urls(HttpServerRequest request) {
    String urls = PeerHeaders.peerUrls(request.requestHeaders());
    try {
      return urls == null ? null : PeerUrls.parse(urls);
    } catch (IllegalArgumentException e) {
      throw new Refusal(
          HttpResponseStatus.BAD_REQUEST, "X-PeerURLs: invalid (expected: peer URLs)");
    }
  }

  private SnapshotHandler.Recipient recipient(HttpServerRequest request) {
    Matcher path = Endpoint.GROUP_SNAPSHOT.path().matcher(request.fullPath());
    if (!path.matches()) {
      throw new Refusal(HttpResponseStatus.NOT_FOUND, "404 page not found");
    }
    MemberId host = caller(request);
    long group = Long.parseUnsignedLong(path.group(1), 16);
    long cluster = Long.parseUnsignedLong(path.group(2), 16);
    return new SnapshotHandler.Recipient(
        (head, body) -> save(host, new GroupMessage(group, cluster, head), body),
        head -> Mono.empty(),
        group,
        hosts.isMember(host));
  }

  // A refusal uses neither 403 nor 412, because the sender would attribute those to the whole host.
  private Mono<Long> save(MemberId host, GroupMessage snapshot, Flux<ByteBuf> body) {
    AtomicLong length = new AtomicLong();
    Flux<ByteBuf> counted = body.doOnNext(bytes -> length.addAndGet(bytes.readableBytes()));
    return Mono.defer(() -> receiver.receive(host, snapshot, counted))
        .onErrorMap(
            cause ->
                cause instanceof IllegalArgumentException
                    || cause instanceof MemberRemovedException,
            cause -> new Refusal(HttpResponseStatus.CONFLICT, String.valueOf(cause.getMessage())))
        .then(Mono.fromSupplier(length::get));
  }
}
