// Copyright 2026 The Raftwire Authors
// SPDX-License-Identifier: Apache-2.0
package io.raftwire.simulation.internal.network;

import io.raftwire.MemberId;
import io.raftwire.PeerUrl;
import io.raftwire.group.GroupRequest;
import io.raftwire.group.GroupResponse;
import io.raftwire.group.GroupService;
import io.raftwire.raft.node.spi.Environment.Pool;
import io.raftwire.simulation.internal.kernel.SimulatedProcess;
import io.raftwire.simulation.internal.kernel.SimulationLoop;
import io.raftwire.simulation.internal.kernel.Statistic;
import java.io.IOException;
import java.util.function.BooleanSupplier;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;
import org.reactivestreams.Subscription;
import reactor.core.Disposable;
import reactor.core.Disposables;
import reactor.core.publisher.BaseSubscriber;
import reactor.core.publisher.Flux;
import reactor.core.publisher.FluxSink;

/**
 * A request to a group and its responses, on a connection of their own, which allows more orders of
 * events than a shared exchange does. A connection that breaks loses everything after that point.
 * The sender gets an error soon, or only from a keepalive. A request may arrive long after its
 * sender has given it up, and so after a later copy.
 */
final class Exchange {

  /** A service that listens in a process. */
  record Server(SimulatedProcess process, GroupService service, BooleanSupplier running) {}

  // Requests are few compared with Raft's messages, so the run's rates alone would rarely hit one.
  private static final double MIN_FAULT_RATE = 0.03;

  private final Network network;
  private final SimulationLoop loop;
  private final SimulatedProcess sender;
  private final PeerUrl url;
  private final Network.Link out;
  private final Network.Link back;
  private final FluxSink<GroupResponse> sink;
  private final Disposable.Swap serving = Disposables.swap();
  private long lastArrival;
  // Whether nothing further leaves the server, because it has completed or the connection is gone.
  private boolean closed;

  private Exchange(
      Network network,
      MemberId from,
      SimulatedProcess sender,
      PeerUrl url,
      FluxSink<GroupResponse> sink) {
    this.network = network;
    this.loop = network.loop;
    this.sender = sender;
    this.url = url;
    this.out = network.link(from, Network.host(url));
    this.back = network.link(Network.host(url), from);
    this.sink = sink;
  }

  /** Sends a request from a process on a machine, to the server that listens when it arrives. */
  static Flux<GroupResponse> send(
      Network network,
      MemberId from,
      SimulatedProcess sender,
      PeerUrl url,
      GroupRequest request,
      Supplier<@Nullable Server> listener) {
    return Flux.create(
        sink -> {
          if (sender.alive()) {
            new Exchange(network, from, sender, url, sink).start(request, listener);
          }
        });
  }

  private void start(GroupRequest request, Supplier<@Nullable Server> listener) {
    if (out.blocked && loop.chance(0.3)) {
      loop.after(loop.skewed(network.settings.electionTimeout), this::refuse);
      return;
    } else if (out.blocked || fault(network.settings.loss)) {
      reset();
      return;
    }
    long delay = network.delay(out);
    if (request.kind() == GroupRequest.Kind.COMMAND && fault(network.settings.reordering)) {
      loop.count(Statistic.REQUEST_LATE);
      delay += loop.skewed(10 * network.settings.electionTimeout);
      network.arrivesLate(delay);
      if (loop.chance(0.7)) {
        reset();
      }
    }
    loop.after(delay, () -> arrive(request, listener.get()));
  }

  private boolean fault(double rate) {
    return network.fault(Math.max(MIN_FAULT_RATE, rate));
  }

  private void arrive(GroupRequest request, @Nullable Server server) {
    if (server == null || !server.running.getAsBoolean()) {
      respond(this::refuse);
      return;
    }
    loop.hash(request.kind().name().hashCode() + 8 * request.group());
    if (loop.tracing()) {
      loop.print(
          "  %s>%s g%d %s %s"
              .formatted(
                  sender,
                  server.process,
                  request.group(),
                  request.kind(),
                  request instanceof GroupRequest.Command command ? command.session() : ""));
    }
    server.process.run(() -> serve(request, server));
    poll(server);
  }

  private void serve(GroupRequest request, Server server) {
    Responses responses = new Responses(request.kind(), server);
    serving.update(responses);
    server
        .service
        .exchange(request)
        .filter(response -> server.running.getAsBoolean())
        .subscribe(responses);
  }

  /** The server's end of the connection. */
  private final class Responses extends BaseSubscriber<GroupResponse> {
    private final GroupRequest.Kind kind;
    private final Server server;

    Responses(GroupRequest.Kind kind, Server server) {
      this.kind = kind;
      this.server = server;
    }

    /** Passes a feed's demand on to the server. The connection's buffers take a few more pages. */
    @Override
    protected void hookOnSubscribe(Subscription subscription) {
      if (kind != GroupRequest.Kind.FEED) {
        requestUnbounded();
        return;
      }
      request(loop.between(1, 3));
      sink.onRequest(
          pages -> loop.after(network.delay(out), () -> server.process.run(() -> request(pages))));
    }

    @Override
    protected void hookOnNext(GroupResponse response) {
      if (loop.tracing()) {
        String detail = response.isOk() ? "" : response.message();
        loop.print("  %s>%s %s %s".formatted(url, sender, response.status(), detail));
      }
      respond(() -> sink.next(response));
      if (!kind.isStream() || !response.isOk()) {
        close(sink::complete);
      }
    }

    @Override
    protected void hookOnError(Throwable error) {
      server.process.violation("its service has signalled an error", error);
    }

    @Override
    protected void hookOnComplete() {
      if (!closed && server.running.getAsBoolean()) {
        server.process.violation("its service has completed without a response");
      }
    }
  }

  /** Lets each end notice that the other one is gone. */
  private void poll(Server server) {
    loop.after(
        loop.between(0, 2 * network.settings.electionTimeout),
        () -> {
          if (!closed && sender.alive() && !sink.isCancelled() && isAlive(server)) {
            poll(server);
            return;
          }
          if (!closed && !sink.isCancelled()) {
            reset();
          }
          closed = true;
          server.process.run(serving::dispose);
        });
  }

  // A paused process and a cut link send no keepalives.
  private boolean isAlive(Server server) {
    return server.running.getAsBoolean() && !server.process.paused() && !back.blocked;
  }

  private void respond(Runnable signal) {
    if (closed) {
      return;
    } else if (back.blocked || fault(network.settings.loss)) {
      loop.count(Statistic.RESPONSE_LOST);
      reset();
      return;
    }
    lastArrival = Math.max(lastArrival, loop.now() + network.delay(back));
    loop.after(lastArrival - loop.now(), () -> signal(signal));
  }

  private void close(Runnable signal) {
    if (!closed) {
      closed = true;
      loop.after(lastArrival - loop.now(), () -> signal(signal));
    }
  }

  private void refuse() {
    signal(
        () -> {
          sink.next(GroupResponse.failure(GroupResponse.Status.NOT_RUNNING, false, "refused"));
          sink.complete();
        });
  }

  private void reset() {
    long timeout = network.settings.electionTimeout;
    long delay = loop.chance(0.7) ? loop.skewed(timeout) : loop.between(timeout, 10 * timeout);
    lastArrival = Math.max(lastArrival, loop.now() + delay);
    close(() -> sink.error(new IOException("connection reset")));
  }

  // A paused process gets its signals in order, which tasks that wait for the pause do not ensure.
  private void signal(Runnable signal) {
    sender
        .scheduler(Pool.RESULTS, -1)
        .schedule(
            () -> {
              if (!sink.isCancelled()) {
                signal.run();
              }
            });
  }
}
