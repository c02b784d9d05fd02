// Copyright 2026 The Raftwire Authors
// SPDX-License-Identifier: Apache-2.0
package io.raftwire.http.client.internal;

import io.netty.channel.Channel;
import io.netty.handler.codec.http.HttpHeaders;
import io.raftwire.PeerRecorder;
import io.raftwire.PeerUrl;
import io.raftwire.group.CommandBurst;
import io.raftwire.group.GroupConnector;
import io.raftwire.group.GroupRequest;
import io.raftwire.group.GroupResponse;
import io.raftwire.group.GroupResponse.Status;
import io.raftwire.http.internal.dial.Connector;
import io.raftwire.http.internal.dial.HttpClients;
import io.raftwire.http.internal.dial.PeerResolver;
import io.raftwire.http.internal.netty.SocketMeter;
import io.raftwire.http.internal.server.Endpoint;
import java.time.Duration;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.Consumer;
import java.util.function.Function;
import java.util.function.Supplier;
import java.util.function.ToLongFunction;
import org.jspecify.annotations.Nullable;
import reactor.core.Disposable;
import reactor.core.Disposables;
import reactor.core.publisher.Flux;
import reactor.core.publisher.FluxSink;

/** Sends requests to other processes, over one {@link ClientExchange} per URL. Thread-safe. */
public final class GroupClient implements GroupConnector {

  private static final int USUAL_BURST_COMMANDS = 16;
  // A slow group would otherwise take all that a port grants to the client.
  private static final int MAX_PENDING_PER_GROUP = 8192;
  // For each URL, if each command and query has an exchange of its own. Further ones wait.
  private static final int MAX_POOLED = 512;
  private static final int MIN_SILENT_TICKS = 5;
  // An exchange has carried a request once it is written. A single POST has a socket buffer of its
  // own, so it counts until its response begins, and the window must cover a round trip.
  private static final int DUPLEX_WINDOW_BYTES = 256 << 10;
  private static final int SINGLE_WINDOW_BYTES = 2 << 20;
  private static final Runnable NOTHING = () -> {};

  /**
   * Who sends the requests.
   *
   * @param unknown gets the bytes of the connections that carry no exchange
   * @param recorders returns the recorder for the bytes of an exchange
   * @param identify adds the sender's ids to the headers of an exchange
   * @param authorization returns the credentials of the next request, on an event loop
   * @param proofs returns the result of {@code PeerTls.proveSecret} for a connection, or 0
   */
  public record Sender(
      PeerRecorder unknown,
      Function<PeerUrl, PeerRecorder> recorders,
      Consumer<HttpHeaders> identify,
      Supplier<? extends @Nullable String> authorization,
      ToLongFunction<Channel> proofs) {}

  private final Endpoint endpoint;
  private final Sender sender;
  private final ClientExchange.Settings settings;
  private final HttpClients pooled;
  private final HttpClients immediate;
  private final PeerResolver resolver;
  private final Map<PeerUrl, SendQueue> queues = new ConcurrentHashMap<>();
  private final Map<PeerUrl, ClientExchange> exchanges = new ConcurrentHashMap<>();
  private final Map<Long, Integer> pending = new ConcurrentHashMap<>();

  /**
   * Creates a client of {@link Endpoint#CLIENT_EXCHANGE} or {@link Endpoint#FORWARD}, whose
   * connections are closed with the connector.
   *
   * @param linkTimeout a connection fails after half of it without a byte, or after 2.5 s
   */
  public GroupClient(
      Endpoint endpoint, Connector connector, Sender sender, boolean duplex, Duration linkTimeout) {
    this.endpoint = endpoint;
    this.sender = sender;
    this.resolver = connector.resolver();
    long ticks = Math.max(MIN_SILENT_TICKS, linkTimeout.dividedBy(Frames.KEEPALIVE_INTERVAL) / 2);
    this.settings =
        new ClientExchange.Settings(
            endpoint, duplex, sender.authorization(), sender.proofs(), ticks);
    this.immediate = connector.newClients(sender.unknown());
    this.pooled = duplex ? immediate : connector.newClients(sender.unknown(), MAX_POOLED);
  }

  @Override
  public Flux<GroupResponse> exchange(PeerUrl url, GroupRequest request) {
    return request.kind().responses(sink -> admit(url, request, sink));
  }

  private void admit(PeerUrl url, GroupRequest request, FluxSink<GroupResponse> sink) {
    if (immediate.isClosed()) {
      sink.next(GroupResponse.failure(Status.NOT_RUNNING, false, "the connector is closed"))
          .complete();
      return;
    }
    if (!isCounted(request)) {
      send(url, request, sink, NOTHING);
      return;
    }
    Long group = request.group();
    int count = pending.merge(group, 1, Integer::sum);
    Disposable.Swap queued = Disposables.swap();
    sink.onDispose(
        () -> {
          pending.computeIfPresent(group, (key, held) -> held == 1 ? null : held - 1);
          queued.dispose();
        });
    if (count > MAX_PENDING_PER_GROUP) {
      // A host forwards for many clients, which may find the capacity at another one.
      Status full = endpoint == Endpoint.FORWARD ? Status.HOST_OVERLOADED : Status.OVERLOADED;
      String problem =
          "%d requests to group %d are pending; retry later"
              .formatted(MAX_PENDING_PER_GROUP, group);
      sink.next(GroupResponse.failure(full, false, problem)).complete();
    } else if (sink.contextView().getOrDefault(MAX_WAIT, null) instanceof Duration maxWait) {
      int bytes = RequestFields.body(request).size();
      // A burst still grows while it waits, so its size is an estimate.
      if (sink.contextView().hasKey(CommandBurst.class)) {
        bytes = Math.min(CommandBurst.MAX_BYTES, USUAL_BURST_COMMANDS * bytes);
      }
      Runnable entry =
          queue(url)
              .add(
                  bytes,
                  maxWait.toNanos(),
                  carried -> send(url, request, sink, carried),
                  refusal -> sink.next(refusal).complete());
      queued.update(entry::run);
    } else {
      send(url, request, sink, NOTHING);
    }
  }

  private static boolean isCounted(GroupRequest request) {
    return request instanceof GroupRequest.Command || request instanceof GroupRequest.Query;
  }

  private SendQueue queue(PeerUrl url) {
    long window = settings.duplex() ? DUPLEX_WINDOW_BYTES : SINGLE_WINDOW_BYTES;
    return queues.computeIfAbsent(url, any -> new SendQueue(window, System::nanoTime));
  }

  private ClientExchange newExchange(PeerUrl url) {
    // The name in a peer URL stands for one process.
    Runnable nextAddress = endpoint == Endpoint.FORWARD ? NOTHING : resolver.failover(url.host());
    return new ClientExchange(
        settings,
        () -> {
          nextAddress.run();
          queue(url).abort();
        });
  }

  private void send(
      PeerUrl url, GroupRequest request, FluxSink<GroupResponse> sink, Runnable carried) {
    if (!settings.duplex()) {
      ClientExchange single = newExchange(url);
      single.offer(request, sink, carried);
      connect(single, isCounted(request) ? pooled : immediate, url);
      return;
    }
    ClientExchange current = exchanges.get(url);
    while (current == null || !current.offer(request, sink, carried)) {
      ClientExchange next = newExchange(url);
      if (current == null
          ? exchanges.putIfAbsent(url, next) == null
          : exchanges.replace(url, current, next)) {
        next.offer(request, sink, carried);
        connect(next, immediate, url);
        return;
      }
      current = exchanges.get(url);
    }
  }

  private void connect(ClientExchange exchange, HttpClients clients, PeerUrl url) {
    exchange.connect(
        () -> clients.bare(url),
        (headers, channel) -> {
          SocketMeter.assign(channel, sender.recorders().apply(url), endpoint.channel());
          sender.identify().accept(headers);
        });
  }
}
